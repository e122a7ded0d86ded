// SPDX-License-Identifier: MIT
#include "coordinator/alerts/former_alerts.h"

#include "coordinator/alerts/episodes.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct former_alert {
	struct id id;
	char case_id[ALERT_CASE_SIZE];
	enum alert_kind kind;
	struct id monitor;
	int64_t woken_wall_ms; /* identifies the episode */
	int64_t added_at_ms;
	UT_hash_handle hh, hh_id;
};
/*
 * The lifetime of an entry. Without a limit, an endless crash loop would accumulate entries; with a
 * shorter one, the link in a page would expire sooner.
 */
#define FORMER_ALERT_MS (24 * 60 * MINUTE_MS)

static struct former_alert *find_former(const struct alerts *a, const char *text)
{
	char case_id[ALERT_CASE_SIZE] = "";
	struct former_alert *former = NULL;
	struct id id;

	if (id_parse(text, &id) == 0) {
		HASH_FIND(hh_id, a->former_ids, &id, sizeof(id), former);
	} else if (strlen(text) == ALERT_CASE_SIZE - 1) {
		for (size_t i = 0; text[i]; i++)
			case_id[i] = (char)toupper((unsigned char)text[i]);
		HASH_FIND_STR(a->former_cases, case_id, former);
	}
	return former;
}

static void forget_former(struct alerts *a, struct former_alert *former)
{
	HASH_DEL(a->former_cases, former);
	HASH_DELETE(hh_id, a->former_ids, former);
	free(former);
}

void former_alerts_add(struct alerts *a, const struct open_alert *alert)
{
	struct former_alert *former = find_former(a, alert->doc.case_id);

	if (former)
		forget_former(a, former);
	former = mem_alloc(sizeof(*former));
	former->id = alert->doc.id;
	snprintf(former->case_id, sizeof(former->case_id), "%s", alert->doc.case_id);
	former->kind = alert->kind;
	former->monitor = alert->subject;
	former->woken_wall_ms = alert->history->episode.woken_wall_ms;
	former->added_at_ms = clock_now_ms();
	HASH_ADD_STR(a->former_cases, case_id, former);
	HASH_ADD(hh_id, a->former_ids, id, sizeof(former->id), former);
}

static struct open_alert *holder_of(const struct alerts *a, const struct former_alert *former)
{
	return episodes_find_current_alert(
		a, former->kind, &former->monitor, former->woken_wall_ms);
}

struct open_alert *former_alerts_find_holder(const struct alerts *a, const char *id_or_case)
{
	const struct former_alert *former = find_former(a, id_or_case);

	return former ? holder_of(a, former) : NULL;
}

void former_alerts_prune(struct alerts *a)
{
	struct former_alert *former, *next;
	int64_t now_ms = clock_now_ms();

	if (now_ms - a->formers_pruned_at_ms < MINUTE_MS)
		return;
	a->formers_pruned_at_ms = now_ms;
	HASH_ITER (hh, a->former_cases, former, next)
		if (now_ms - former->added_at_ms > FORMER_ALERT_MS || !holder_of(a, former))
			forget_former(a, former);
}

void former_alerts_clear(struct alerts *a)
{
	struct former_alert *former, *next;

	HASH_ITER (hh, a->former_cases, former, next)
		forget_former(a, former);
}
