// SPDX-License-Identifier: MIT
/* Lists and counts of the open alerts. */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/provider.h"
#include "coordinator/alerts/routing.h"
#include "coordinator/registry/registry.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* KIND and MONITOR are parsed from F. ALERT_KIND_COUNT matches any kind. */
static bool matches_filter(const struct open_alert *alert, const struct alert_filter *f,
	enum alert_kind kind, const struct id *monitor)
{
	if (kind != ALERT_KIND_COUNT && alert->kind != kind)
		return false;
	if (!id_is_zero(&f->before) && id_compare(&alert->doc.id, &f->before) >= 0)
		return false;
	if (f->monitor_id && (alert_traits(alert->kind)->subject != SUBJECT_MONITOR ||
				     !id_equal(&alert->subject, monitor)))
		return false;
	return registry_owns(f->scope, alert->doc.organization);
}

/* Counts the ids that are newer than ID, by binary search. IDS is sorted newest first. */
static size_t count_newer(const struct id *ids, size_t n, const struct id *id)
{
	size_t newer = 0;

	while (newer < n) {
		size_t middle = (newer + n) / 2;
		if (id_compare(&ids[middle], id) > 0)
			newer = middle + 1;
		else
			n = middle;
	}
	return newer;
}

/*
 * Sorting all alerts of a large outage would block the event loop. The table is nearly in id order,
 * so an insertion sort that reads it backwards is fast.
 */
json_t *alerts_open_ids(const struct alerts *a, const struct alert_filter *f)
{
	enum alert_kind kind = name_index(alert_kind_names, f->kind, ALERT_KIND_COUNT);
	const struct open_alert *alert =
		a->open ? ELMT_FROM_HH(a->open->hh.tbl, a->open->hh.tbl->tail) : NULL;
	size_t n = 0, limit = (size_t)f->limit;
	struct id *ids = mem_array(limit + 1, sizeof(*ids)), monitor = {0};
	json_t *list = json_array();
	char text[ID_TEXT_SIZE];

	ensure(!f->monitor_id || id_parse(f->monitor_id, &monitor) == 0);
	for (; alert; alert = alert->hh.prev) {
		if (!matches_filter(alert, f, kind, &monitor))
			continue;
		size_t at = count_newer(ids, n, &alert->doc.id);
		memmove(&ids[at + 1], &ids[at], (n - at) * sizeof(*ids));
		ids[at] = alert->doc.id;
		n += n < limit;
	}
	for (size_t i = 0; i < n; i++)
		json_array_append_new(list, json_string(id_format(&ids[i], text)));
	free(ids);
	return list;
}

struct id *alerts_all_open_ids(const struct alerts *a, size_t *n)
{
	struct id *ids = mem_array(HASH_COUNT(a->open), sizeof(*ids));

	*n = 0;
	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		ids[(*n)++] = alert->doc.id;
	return ids;
}

json_t *alerts_open_cases(const struct alerts *a, const char *channel)
{
	json_t *list = json_array();

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		if (!channel || history_has_notified(alert->history, channel))
			json_array_append_new(list, json_string(alert->doc.case_id));
	return list;
}

static json_t *list_cases(void *a, const char *channel)
{
	return alerts_open_cases(a, channel);
}

/*
 * The kind and severity that the recipients of ALERT were last notified of. These are not stored,
 * so after a restart the values before its last change are assumed.
 */
static struct planner_cover last_announced(const struct open_alert *alert)
{
	if (alert->announced.severity != SEVERITY_NONE)
		return alert->announced;
	json_t *superseded = json_block_load(&alert->doc.superseded);
	struct alert_view last =
		alert_view_of(json_array_get(superseded, json_array_size(superseded) - 1));

	json_decref(superseded);
	return last.severity != SEVERITY_NONE && last.kind != ALERT_KIND_COUNT
		       ? (struct planner_cover){last.kind, last.severity}
		       : (struct planner_cover){alert->kind, alert->doc.severity};
}

/*
 * Returns the alert as its recipients know it, for the outbox to resend. A suppressed change must
 * not appear there, because the receiver would treat it as a new alert.
 */
static const struct alert *find_as_announced(void *arg, const char *id_or_case)
{
	struct alerts *a = arg;
	const struct open_alert *alert = alert_find_by_id_or_case(a, id_or_case);

	if (!alert || !alert->history || !alert->history->withheld)
		return alert ? &alert->doc : NULL;
	const struct planner_cover announced = last_announced(alert);
	a->repeated = alert->doc;
	a->repeated.kind = announced.kind;
	a->repeated.severity = announced.severity;
	return &a->repeated;
}

void alerts_register_with_outbox(struct alerts *a)
{
	notify_set_open_alerts(a->notify, list_cases, find_as_announced, a);
}

static bool is_critical_and_unacknowledged(const struct open_alert *alert, const char *channel)
{
	return alert->doc.severity == SEVERITY_CRITICAL &&
	       provider_state_for_recipient(alert, history_find(alert->history, channel)) ==
		       ALERT_OPEN;
}

static bool needs_fallback_page(
	struct alerts *a, const struct open_alert *alert, const char *channel)
{
	return is_critical_and_unacknowledged(alert, channel) &&
	       history_has_notified(alert->history, channel) &&
	       alert_lacks_working_pager(a, alert, channel);
}

const struct alert *alerts_find_needing_fallback(
	struct alerts *a, const char *channel, const char *preferred)
{
	const struct alert *found = NULL;

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		if ((!found || strcmp(alert->doc.case_id, preferred) == 0) &&
			needs_fallback_page(a, alert, channel))
			found = &alert->doc;
	return found;
}

json_t *alerts_provider_channels(const struct alerts *a, const char *scope)
{
	static const char prefix[] = ORGANIZATION_DEFAULT "/";
	json_t *names = json_object();

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next) {
		const struct planner_history *h = alert->history;
		if (!h || registry_sees(scope, alert->doc.organization))
			continue;
		for (size_t i = 0; i < h->n_recipients; i++)
			if (strncmp(h->recipients[i].channel, prefix, strlen(prefix)) == 0)
				json_object_set_new(names,
					h->recipients[i].channel + strlen(prefix), json_true());
	}
	return names;
}

size_t alerts_count_owned(const struct alerts *a, const char *scope, size_t *unreached)
{
	size_t n = 0;

	*unreached = 0;
	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next) {
		if (!registry_owns(scope, alert->doc.organization))
			continue;
		n++;
		*unreached += alert->unreached;
	}
	return n;
}

size_t alerts_count_open(const struct alerts *a)
{
	return HASH_COUNT(a->open);
}

size_t alerts_count_unreached(const struct alerts *a)
{
	return a->n_unreached;
}

json_t *alerts_recipients(const struct alerts *a, const char *id_or_case)
{
	const struct open_alert *alert = alert_find_by_id_or_case(a, id_or_case);
	const struct planner_history *h = alert ? alert->history : NULL;
	json_t *list = json_array();

	for (size_t i = 0; h && i < h->n_recipients; i++) {
		struct planner_recipient one = h->recipients[i];
		bool woken = one.notified && !one.unwoken && one.wakes_wall_ms != 0;
		/*
		 * A channel that only pages was paged by its opening, even if `unwoken` was set
		 * again since, by a cancelled call or a later change.
		 */
		if (one.notified && one.unwoken && notify_only_wakes(a->notify, one.channel)) {
			one.wakes_wall_ms = one.at_wall_ms;
			woken = true;
		}
		/* While the escalation is paused, the planned times are not valid. */
		if (h->stopped_wall_ms != 0 && !one.notified)
			continue;
		if (h->stopped_wall_ms != 0 && !woken)
			one.wakes_wall_ms = 0;
		json_t *item = routing_recipient_json(&one);
		json_object_set_new(item, "told", json_boolean(one.notified));
		json_object_set_new(item, "woken", json_boolean(woken));
		json_array_append_new(list, item);
	}
	return list;
}
