// SPDX-License-Identifier: MIT
#include "coordinator/alerts/prospect.h"

#include "coordinator/alerts/episodes.h"
#include "coordinator/notify/notify.h"
#include "proto/base/clock.h"
#include "quorate/minmax.h"

/*
 * Returns a shallow copy of EXISTING, which may be NULL, as it will be at the time of P. An
 * acknowledgement from before NEW_FAILURE_WALL_MS is dropped.
 */
static struct open_alert predict_alert(const struct open_alert *existing, const struct monitor *m,
	const struct prospect *p, int64_t new_failure_wall_ms)
{
	struct open_alert alert = {.kind = p->kind, .subject = m->id};

	if (existing) {
		alert = *existing;
	} else {
		alert_init(&alert.doc);
		alert.doc.kind = p->kind;
		alert.doc.organization = m->organization;
		alert.doc.opened_wall_ms = p->wall_ms;
	}
	if (p->wall_ms == 0)
		return alert;
	alert.got_worse = p->worse_wall_ms > history_woken_wall_ms(alert.history);
	alert.is_worse_than_relapse = alert.got_worse && !p->is_relapse;
	if (new_failure_wall_ms > 0 && new_failure_wall_ms > alert.doc.acknowledged.wall_ms)
		alert.doc.state = ALERT_OPEN;
	alert.doc.severity = SEVERITY_CRITICAL;
	alert.doc.reason = (struct alert_reason){
		.code = (char *)(uintptr_t)p->reason_code, .blocked = p->blocked};
	return alert;
}

static void list_paged_recipients(const struct alerts *a, const struct open_alert *alert,
	const struct planner_history *h, json_t *out)
{
	char id[ID_TEXT_SIZE];

	id_format(&alert->doc.id, id);
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (one->wakes_wall_ms == 0)
			continue;
		json_t *item = routing_recipient_json(one);
		json_object_set_new(item, "woken",
			json_boolean(one->notified && !one->unwoken &&
				     one->wakes_wall_ms < h->run_wall_ms));
		if (notify_has_waking(a->notify, one->channel, id))
			json_object_set_new(item, "queued", json_true());
		json_array_append_new(out, item);
	}
}

/*
 * Returns P, unless the failure has resumed within the acknowledged incident of EXISTING. In that
 * case, returns the alert as it will be when the failure has lasted long enough to page again.
 */
static struct prospect with_worsening(
	const struct open_alert *existing, const struct outage *o, const struct prospect *p)
{
	int64_t wall_ms =
		existing && existing->history
			? episode_worse_wall_ms(&existing->history->episode, o, clock_to_wall_ms(0))
			: INT64_MAX;

	if (wall_ms == INT64_MAX || existing->doc.state != ALERT_ACKNOWLEDGED ||
		(p->wall_ms != 0 && !p->is_relapse))
		return *p;
	return (struct prospect){.kind = p->kind,
		.wall_ms = max_i64(wall_ms, clock_wall_ms()),
		.worse_wall_ms = wall_ms,
		.reason_code = existing->doc.reason.code,
		.blocked = existing->doc.reason.blocked};
}

enum waking_status alerts_predict_pages(
	struct alerts *a, const struct monitor *m, const struct prospect *p, json_t *out)
{
	const struct subject_state subject = alerts_subject_state(a, &m->id, clock_wall_ms());
	const struct outage o = subject.condition.outage;
	const struct open_alert *existing = alert_find(a->open, p->kind, &m->id),
				*closed = alert_find(a->dismissed, p->kind, &m->id);
	const struct prospect next = o.is_partial ? *p : with_worsening(existing, &o, p);

	p = &next;
	bool resumes_episode = existing && episodes_is_open(existing) && p->is_relapse;
	int64_t new_failure_wall_ms = p->wall_ms == 0 || resumes_episode ? 0 : p->worse_wall_ms;
	struct planner_history h;

	if (o.muted)
		return WAKING_MUTED;
	if (o.parent_handled && !subject.customer_handles_parent)
		return WAKING_PARENT;
	if (!existing &&
		(closed ? new_failure_wall_ms <= closed->doc.closed.wall_ms : p->wall_ms == 0))
		return closed ? WAKING_CLOSED : WAKING_MINORITY;
	const struct open_alert alert = predict_alert(existing, m, p, new_failure_wall_ms);
	alert_plan_dry_run(a, &alert, p->wall_ms, &h);
	bool is_open = h.state == ALERT_OPEN;
	for (size_t i = 0; alert_awaits_provider(&alert.doc) && i < h.n_recipients; i++)
		if (h.recipients[i].is_provider_staff)
			is_open = true;
	if (is_open)
		list_paged_recipients(a, &alert, &h, out);
	bool awaits_hours = is_open && h.pages_at_other_hours && json_array_size(out) == 0;
	routing_clear_history(&h);
	if (subject.is_own_side_muted && json_array_size(out) == 0)
		return WAKING_MUTED;
	if (awaits_hours)
		return WAKING_AT_OTHER_HOURS;
	return is_open ? WAKING_PLANNED : WAKING_ACKNOWLEDGED;
}
