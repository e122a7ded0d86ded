// SPDX-License-Identifier: MIT
#include "coordinator/explain/alert_paths.h"

#include "coordinator/explain/paths.h"
#include "proto/alert_former.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

/* BY is the result's `reported_by`; NULL: it has none, or is of a former version. */
static json_t *report_in(const char *code, const char *by, const char *detail)
{
	if (!code || !paths_can_locate(reason_find(code)))
		return NULL;
	char *router = by ? mem_strdup(by) : alert_former_router(detail);
	json_t *report = router && address_family_of(router) != FAMILY_AUTO
				 ? json_pack("{s:s, s:s}", "by", router, "reason", code)
				 : NULL;

	free(router);
	return report;
}

/* The reason of a regional alert only names its regions, and one that is a timeout names nobody. */
static json_t *find_report(const struct alert *alert)
{
	json_t *votes = json_block_load(&alert->votes), *report = NULL, *vote;
	size_t i;

	json_array_foreach (votes, i, vote)
		if (!report)
			report = report_in(member_text(vote, "reason"),
				member_text(vote, "reported_by"), member_text(vote, "detail"));
	json_decref(votes);
	return report ? report : report_in(alert->reason.code, NULL, alert->reason.text);
}

json_t *alert_paths_load(const struct alert *alert)
{
	json_t *paths = json_block_load(&alert->paths), *report = paths ? find_report(alert) : NULL;

	if (report) {
		json_object_set_new(paths, "reported", report);
		paths_set_stop(paths, NOTIFICATION_ENGLISH);
	}
	return paths;
}
