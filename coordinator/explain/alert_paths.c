// SPDX-License-Identifier: MIT
#include "coordinator/explain/alert_paths.h"

#include "coordinator/explain/paths.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

/* Results name the router only in their detail, which ends with "reported by ADDRESS". */
static json_t *report_in(const char *code, const char *detail)
{
	static const char marker[] = ", reported by ";
	const char *at = code && detail ? strstr(detail, marker) : NULL;

	if (!at || !paths_can_locate(reason_find(code)))
		return NULL;
	at += strlen(marker);
	char *router = mem_strndup(at, strspn(at, "0123456789abcdef.:"));
	json_t *report = address_family_of(router) != FAMILY_AUTO
				 ? json_pack("{s:s, s:s}", "by", router, "reason", code)
				 : NULL;

	free(router);
	return report;
}

/* The reason of a regional alert only names its regions, and one that is a timeout names nobody. */
static json_t *find_report(const struct alert *alert)
{
	json_t *report = report_in(alert->reason.code, alert->reason.text), *vote;
	json_t *votes = report ? NULL : json_block_load(&alert->votes);
	size_t i;

	json_array_foreach (votes, i, vote)
		if (!report)
			report =
				report_in(member_text(vote, "reason"), member_text(vote, "detail"));
	json_decref(votes);
	return report;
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
