// SPDX-License-Identifier: MIT
/*
 * Runs the planner (core/planner/planner.h) for the alerts in memory: at each event, and whenever the review
 * finds that an input has changed or the planner's time has come. The review compares inputs instead
 * of listening for changes, so no source of changes can be forgotten.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/companions.h"
#include "coordinator/alerts/routing.h"
#include "coordinator/alerts/stand_ins.h"
#include "coordinator/core/planner/waking.h"
#include "coordinator/registry/objectives.h"
#include "coordinator/registry/customer_routes.h"
#include "coordinator/messages/outage_facts.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define SOURCE_WAIT_MS 30000
#define STRIDE         64 /* so many unchanged alerts take less than a millisecond */

/* The routing of one organization. */
struct cached_routing {
	char *organization;
	struct planner_routing *routing;
	uint64_t source; /* a fingerprint of what it was made from */
	uint64_t number; /* unique among all routings */
	int64_t made_wall_ms;
	UT_hash_handle hh;
};

/* ---- fingerprints (FNV-1a) */

#define FINGERPRINT_START UINT64_C(14695981039346656037)

static uint64_t mix(uint64_t sum, const void *bytes, size_t size_bytes)
{
	for (size_t i = 0; i < size_bytes; i++)
		sum = (sum ^ ((const unsigned char *)bytes)[i]) * UINT64_C(1099511628211);
	return sum;
}

static uint64_t mix_number(uint64_t sum, uint64_t number)
{
	return mix(sum, &number, sizeof(number));
}

static uint64_t mix_text(uint64_t sum, const char *text)
{
	return text ? mix(sum, text, strlen(text) + 1) : mix_number(sum, 0);
}

static uint64_t mix_labels(uint64_t sum, const struct pairs *labels)
{
	for (size_t i = 0; i < labels->n; i++)
		sum = mix_text(mix_text(sum, labels->item[i].name), labels->item[i].value);
	return sum;
}

/* ---- routings */

static uint64_t mix_receivers(uint64_t sum, const struct receivers *rc)
{
	if (!rc)
		return sum;
	sum = mix_number(mix(sum, &rc->id, sizeof(rc->id)), (uint64_t)rc->revision);
	return mix_text(sum, rc->zone);
}

/* All of the provider's receivers count, because finding the routes that select an organization takes too long for each review. */
static uint64_t source_of(const struct alerts *a, const struct receivers *rc)
{
	uint64_t sum = mix_number(FINGERPRINT_START, notify_revision(a->notify));

	sum = mix_receivers(mix(sum, &a->delays, sizeof(a->delays)), rc);
	return mix_receivers(
		sum, a->registry ? registry_receivers(a->registry, ORGANIZATION_DEFAULT) : NULL);
}

static bool is_current(const struct cached_routing *c, int64_t wall_ms)
{
	return wall_ms >= c->made_wall_ms && wall_ms - c->made_wall_ms < ROUTING_LIFE_MS;
}

static void drop_routing(struct alerts *a, struct cached_routing *c)
{
	HASH_DEL(a->routings, c);
	routing_free(c->routing);
	free(c->organization);
	free(c);
}

/* Borrowed until the next call. */
static const struct cached_routing *routing_of(
	struct alerts *a, const char *organization, int64_t wall_ms)
{
	const struct receivers *rc =
		a->registry ? registry_receivers(a->registry, organization) : NULL;
	uint64_t source = source_of(a, rc);
	struct cached_routing *c;

	HASH_FIND_STR(a->routings, organization, c);
	if (c && c->source == source && is_current(c, wall_ms))
		return c;
	if (c)
		drop_routing(a, c);
	c = mem_alloc(sizeof(*c));
	c->organization = mem_strdup(organization);
	c->routing = routing_new(a->notify, organization, rc, a->delays, wall_ms);
	if (a->registry)
		routing_add_provider(
			c->routing, organization, customer_routes_of(a->registry, organization));
	c->source = source;
	c->number = ++a->n_routings;
	c->made_wall_ms = wall_ms;
	HASH_ADD_KEYPTR(hh, a->routings, c->organization, strlen(c->organization), c);
	return c;
}

static struct planner_wake shortest_wake(struct alerts *a, const char *organization)
{
	const struct planner_routing *routing =
		routing_of(a, organization, clock_wall_ms())->routing;
	struct planner_wake wake = {0};

	for (size_t i = 0; i < routing->n_routes; i++) {
		const struct planner_wake *own = &routing->routes[i].wake;
		if (own->is_set && (!wake.is_set || own->after_ms < wake.after_ms))
			wake = *own;
	}
	return wake;
}

struct planner_wake alerts_wake_after(struct alerts *a, const struct monitor *m)
{
	int64_t after_ms =
		m->alert.wake_after_ms != UNSET ? m->alert.wake_after_ms : a->delays.wake_after_ms;

	return after_ms != UNSET ? (struct planner_wake){true, after_ms}
				 : shortest_wake(a, m->organization);
}

void alerts_plan_end(struct alerts *a)
{
	struct cached_routing *c, *next;

	HASH_ITER (hh, a->routings, c, next)
		drop_routing(a, c);
	alerts_forget_outages(a, true);
}

/* ---- the inputs of one alert */

struct inputs {
	struct planner_alert alert; /* without services and labels */
	const struct planner_routing *routing;
	const struct monitor *monitor; /* NULL: the alert is about something else, or it is gone */
	int64_t muted_until_wall_ms;   /* 0: it is not muted */
	uint64_t routing_number;
	struct id root;
	size_t n_spared; /* channels on which another alert stands in for this one */
};

/* Covers all that can change without an event of the alert. */
static uint64_t fingerprint_of(const struct inputs *in)
{
	const struct outage *o = &in->alert.outage;
	const struct planner_causes *causes = &in->alert.causes;
	const bool flags[] = {o->unconfirmed, o->in_maintenance, o->parent_handled, o->has_votes,
		o->is_target_fault, o->is_unattended, causes->handled > 0, causes->unconfirmed > 0,
		causes->unhandled > 0};
	const uint64_t numbers[] = {in->routing_number, in->n_spared, o->phase, o->damped,
		o->distant, o->view, (uint64_t)in->muted_until_wall_ms,
		(uint64_t)in->alert.remind_ms,
		in->monitor ? (uint64_t)in->monitor->alert.wake_after_ms : 0};
	uint64_t sum = mix(mix(FINGERPRINT_START, numbers, sizeof(numbers)), flags, sizeof(flags));

	return in->monitor ? mix_labels(mix_text(sum, in->monitor->service), &in->monitor->labels)
			   : sum;
}

/* No watch confirms an alert that is not decided by votes, so its source gets a fixed time after a start to close it. */
static bool awaits_source(const struct alerts *a, const struct open_alert *alert)
{
	return alert->kind >= ALERT_VOTED_COUNT && alert->opened_at_ms == 0 &&
	       clock_now_ms() - a->started_at_ms < SOURCE_WAIT_MS;
}

/* Whether the regional alert about SUBJECT is acknowledged, or has woken somebody. One that only informs replaces no escalation. */
static bool has_regional_taken_over(const struct alerts *a, const struct id *subject)
{
	const struct open_alert *regional = alert_find(a->open, ALERT_REGIONAL, subject);

	return regional && (regional->doc.state == ALERT_ACKNOWLEDGED ||
				   history_woken_wall_ms(regional->history) != 0);
}

static struct inputs gather(struct alerts *a, const struct open_alert *alert, int64_t wall_ms)
{
	const struct cached_routing *cached =
		routing_of(a, alert->doc.organization ? alert->doc.organization : "", wall_ms);
	const struct objective *objective =
		a->registry && alert_traits(alert->kind)->follows_outages
			? objects_get(a->registry, &objective_type, &alert->subject)
			: NULL;
	const struct subject_state subject = alerts_subject_state(a, &alert->subject, wall_ms);
	struct inputs in = {.routing = cached->routing,
		.routing_number = cached->number,
		.n_spared = stand_ins_find(a, alert, cached->routing, wall_ms, NULL),
		.monitor = subject.monitor,
		.root = subject.condition.parent ? *subject.condition.parent : alert->subject,
		.muted_until_wall_ms = subject.muted_until_wall_ms,
		.alert = {.kind = alert->kind,
			.outage = subject.condition.outage,
			.remind_ms = subject.condition.remind_ms}};

	in.alert.outage.unconfirmed |= awaits_source(a, alert);
	if (in.alert.outage.has_expired && has_regional_taken_over(a, &alert->subject))
		in.alert.outage.damped |= 1U << ALERT_CERTIFICATE;
	if (objective)
		in.alert.causes = alerts_count_causes(a, objective, !alert->history, wall_ms);
	return in;
}

/* Completes IN->alert, which then needs routing_forget(). Routes see the monitor as it is now. */
static void describe(struct inputs *in, const struct open_alert *alert)
{
	const struct alert *doc = &alert->doc;

	in->alert.state = doc->state;
	in->alert.severity = doc->severity;
	bool is_ban_over = outage_facts_follows_ban(doc);
	bool has_got_quorum = doc->opening.kind == ALERT_UNDETERMINED && alert->kind == ALERT_DOWN;
	in->alert.reason = doc->opening.wall_ms != UNSET && !is_ban_over && !has_got_quorum
				   ? doc->opening.reason.code
				   : doc->reason.code;
	in->alert.blocked = doc->reason.blocked;
	in->alert.informs_only =
		doc->reason.unconfirmed || text_same(doc->reason.code, "probe.unproven");
	in->alert.blind = alert->kind == ALERT_UNDETERMINED;
	in->alert.covered = alert->covered;
	in->alert.was_critical = alert->announced.severity == SEVERITY_CRITICAL;
	in->alert.got_worse = alert->got_worse;
	in->alert.began_wall_ms =
		doc->started_wall_ms != UNSET ? doc->started_wall_ms : doc->opened_wall_ms;
	in->alert.wall_ahead_ms = clock_to_wall_ms(0);
	in->alert.opened_wall_ms = doc->opened_wall_ms;
	if (in->monitor)
		routing_describe_monitor(&in->alert, in->monitor);
	else
		routing_describe_document(&in->alert, doc);
}

/* ---- the result. The functions show_*() return whether the document has changed. */

static bool show_flag(bool *flag, bool value)
{
	bool changed = *flag != value;

	*flag = value;
	return changed;
}

static bool show_time(int64_t *wall_ms, int64_t value)
{
	bool changed = *wall_ms != value;

	*wall_ms = value;
	return changed;
}

/* A time that the document has is kept, since the conversion varies by a millisecond. */
static bool show_down_since(struct alert *doc, const struct outage *outage)
{
	if (!outage_is_down(outage))
		return show_time(&doc->down_since_wall_ms, UNSET);
	return doc->down_since_wall_ms == UNSET &&
	       show_time(&doc->down_since_wall_ms, clock_to_wall_ms(outage->since_at_ms));
}

static bool show_result(
	struct open_alert *alert, const struct inputs *in, const struct planner_result *result)
{
	struct alert *doc = &alert->doc;
	bool changed = json_block_take(&doc->receivers, history_own_recipients(alert->history));

	if (alert_traits(alert->kind)->stands_for_down)
		changed |= show_down_since(doc, &in->alert.outage);
	if (doc->state == ALERT_CLOSED) /* it keeps the record of its open time */
		return changed;
	changed |= show_flag(&doc->reaches_nobody, result->reaches_nobody);
	changed |=
		show_flag(&doc->follows_outages, result->follows_causes && !in->alert.informs_only);
	changed |= show_time(&doc->muted_until_wall_ms,
		in->alert.outage.muted ? in->muted_until_wall_ms : UNSET);
	return changed;
}

/* The names are borrowed from H. */
static void list_messages(struct alert_plan *out, const struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		struct strings *to = &out->to[one->due][one->wakes];
		if (one->due == MESSAGE_NONE)
			continue;
		if (!to->item)
			to->item = mem_array(h->n_recipients, sizeof(*to->item));
		// NOLINTNEXTLINE(clang-analyzer-unix.Malloc): OUT owns the array
		to->item[to->n++] = (char *)(uintptr_t)one->channel;
	}
}

/* The end of the regional delay, while it runs and a channel waits for it; otherwise UNSET. */
static int64_t delayed_until(const struct planner_history *h)
{
	if (h->stopped_wall_ms != 0 || h->quiet_wall_ms <= h->run_wall_ms)
		return UNSET;
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (!one->notified && one->target->waits && one->at_wall_ms >= h->quiet_wall_ms)
			return h->quiet_wall_ms;
	}
	return UNSET;
}

static struct alert_plan run(
	struct alerts *a, struct open_alert *alert, struct inputs *in, int64_t wall_ms)
{
	struct planner_history h = history_borrow(alert->history);
	struct alert_plan plan = {0};

	if (alert->reviewed_wall_ms >
		h.run_wall_ms) /* so a step of the clock backwards loses no time */
		h.run_wall_ms = alert->reviewed_wall_ms;
	alert->reviewed_wall_ms = wall_ms;
	describe(in, alert);
	(void)stand_ins_find(a, alert, in->routing, wall_ms, &in->alert.spared);
	plan.result = routing_run(in->routing, &in->alert, &h, wall_ms);
	routing_forget(&in->alert);
	struct planner_history *next = history_copy(&h);
	list_messages(&plan, next);
	plan.changed = show_time(&alert->doc.delayed_until_wall_ms, delayed_until(&h));
	routing_clear_history(&h);
	/* An event stores the alert in any case. */
	plan.changed |=
		in->alert.has_news || !alert->history || !history_same(alert->history, next);
	free(alert->history);
	alert->history = next;
	stand_ins_follow(a, alert, in->routing, wall_ms);
	alert->covered = false;
	alert->root = in->root;
	if (!next->withheld)
		alert->announced = (struct planner_cover){alert->kind, alert->doc.severity};
	alert->fingerprint = fingerprint_of(in);
	alert->next_wall_ms = plan.result.next_wall_ms;
	alert->wakes_somebody = plan.result.wakes_somebody;
	alert->clock = in->alert.outage.clock;
	alert->recheck_at_ms = plan.result.recheck_wall_ms
				       ? plan.result.recheck_wall_ms - in->alert.wall_ahead_ms
				       : 0;
	if (alert->recheck_at_ms != 0 && a->recheck)
		a->recheck(a->condition_arg, &alert->subject, alert->recheck_at_ms);
	if (plan.result.lapsed)
		alert_lapse_acknowledgement(alert);
	if (plan.result.restored)
		alert_restore_acknowledgement(alert);
	plan.changed |= show_result(alert, in, &plan.result);
	alert_count_unreached(a, alert);
	return plan;
}

struct alert_plan alert_plan_event(
	struct alerts *a, struct open_alert *alert, const struct transition *t)
{
	struct inputs in = gather(a, alert, t->wall_ms);

	in.alert.has_news = true;
	in.alert.by_person = t->by_person;
	in.alert.lapsed = t->lapsed;
	return run(a, alert, &in, t->wall_ms);
}

void alert_plan_clear(struct alert_plan *plan)
{
	for (size_t i = 0; i < ARRAY_LEN(plan->to); i++) {
		free(plan->to[i][false].item);
		free(plan->to[i][true].item);
	}
}

/* ---- questions, which change nothing */

/* Runs the planner on H, a copy of the history of ALERT, which then needs routing_clear_history(). */
static struct planner_result try_run(struct alerts *a, const struct open_alert *alert,
	const char *passed_on_by, struct planner_history *h)
{
	int64_t wall_ms = clock_wall_ms();
	struct inputs in = gather(a, alert, wall_ms);

	*h = history_borrow(alert->history);
	describe(&in, alert);
	in.alert.passed_on_by = passed_on_by;
	struct planner_result result = routing_run(in.routing, &in.alert, h, wall_ms);
	routing_forget(&in.alert);
	return result;
}

void alert_plan_ahead(struct alerts *a, const struct open_alert *alert, int64_t wall_ms,
	struct planner_history *h)
{
	struct inputs in = gather(a, alert, clock_wall_ms());
	struct outage *o = &in.alert.outage;

	*h = history_borrow(alert->history);
	describe(&in, alert);
	if (wall_ms != 0) {
		in.alert.has_news = true;
		o->view = alert->kind;
		o->phase = in.alert.blind ? o->phase : OUTAGE_DOWN;
		o->least_wait_ms = 0;
		o->rechecked_at_ms = INT64_MAX;
	}
	(void)routing_run(in.routing, &in.alert, h, wall_ms != 0 ? wall_ms : clock_wall_ms());
	routing_forget(&in.alert);
}

/* In a large outage, the last review is used. */
bool alert_needs(struct alerts *a, const struct open_alert *alert, const char *channel)
{
	const struct planner_recipient *one = history_find(alert->history, channel);
	struct planner_history h;

	if (alert->doc.state != ALERT_OPEN)
		return false;
	if (HASH_COUNT(a->open) > FRESH_RUNS_MAX)
		return one && !one->relieved;
	(void)try_run(a, alert, NULL, &h);
	one = history_find(&h, channel);
	bool needed = one && !one->relieved;
	routing_clear_history(&h);
	return needed;
}

/* NULL: CHANNEL is unrouted, or its route is gone. */
static const struct planner_route *route_to(
	const struct planner_routing *routing, const struct open_alert *alert, const char *channel)
{
	const struct planner_recipient *one = history_find(alert->history, channel);

	for (size_t i = 0; one && i < routing->n_routes; i++)
		if (text_same(routing->routes[i].name, one->route))
			return &routing->routes[i];
	return NULL;
}

bool alert_has_wake_after(struct alerts *a, const struct open_alert *alert, const char *channel)
{
	if (a->delays.wake_after_ms != UNSET)
		return true;
	if (!alert) {
		char *owner =
			mem_strndup(channel, strchr(channel, '/') ? strcspn(channel, "/") : 0);
		bool is_set = shortest_wake(a, owner).is_set;
		free(owner);
		return is_set;
	}
	const struct inputs in = gather(a, alert, clock_wall_ms());
	const struct planner_route *route = route_to(in.routing, alert, channel);
	return (in.monitor && in.monitor->alert.wake_after_ms != UNSET) ||
	       (route && route->wake.is_set);
}

/* The outbox may report a channel before it marks its recipients as unreachable. Programs, which have no address, never are. */
static bool wakes_somebody(struct alerts *a, const struct open_alert *alert)
{
	struct open_alert copy = *alert;
	struct planner_history h;

	copy.history = history_copy(alert->history);
	for (size_t i = 0; i < copy.history->n_recipients; i++) {
		struct planner_recipient *one = &copy.history->recipients[i];
		one->unreachable |=
			one->address != 0 && notify_has_trouble(a->notify, one->channel);
	}
	bool wakes = try_run(a, &copy, NULL, &h).wakes_somebody;
	routing_clear_history(&h);
	free(copy.history);
	return wakes;
}

/* The planner requests no recheck for an alert that only reaches chats, so this does. */
bool alert_lacks_waking(struct alerts *a, const struct open_alert *alert, const char *channel)
{
	if (alert->wakes_somebody && HASH_COUNT(a->open) > FRESH_RUNS_MAX)
		return false;
	int64_t now_wall_ms = clock_wall_ms();
	struct inputs in = gather(a, alert, now_wall_ms);
	const struct waking_way way = {.routing = in.routing,
		.route = route_to(in.routing, alert, channel),
		.channel = &(struct planner_target){0}};

	describe(&in, alert);
	int64_t wall_ms = waking_wall_ms(&in.alert, &way);
	bool is_due = wall_ms <= now_wall_ms && !outage_suspends(&in.alert.outage, alert->kind),
	     awaits = is_due && a->recheck && waking_awaits_recheck(&in.alert, wall_ms);
	if (awaits)
		a->recheck(a->condition_arg, &alert->subject, wall_ms - in.alert.wall_ahead_ms);
	routing_forget(&in.alert);
	return is_due && !awaits && !wakes_somebody(a, alert);
}

bool alerts_has_next_step(struct alerts *a, const char *id_or_case, const char *channel)
{
	const struct open_alert *alert = alert_find_named(a, id_or_case);
	struct planner_history h;

	if (!alert || alert->dismissed)
		return false;
	bool has_next = try_run(a, alert, channel, &h).passed_on;
	routing_clear_history(&h);
	return has_next;
}

/* ---- the review */

static void leave_out(struct alert_plan *plan, enum planner_message type)
{
	plan->to[type][false].n = plan->to[type][true].n = 0;
}

/* Sends the updates of PLAN, and removes them from it. */
static void commit_catch_up(
	struct alerts *a, struct open_alert *alert, struct alert_plan *plan, int64_t wall_ms)
{
	struct alert_plan updates = {.result = plan->result};

	memcpy(updates.to[MESSAGE_UPDATE], plan->to[MESSAGE_UPDATE], sizeof(plan->to[0]));
	memcpy(updates.to[MESSAGE_CLOSING], plan->to[MESSAGE_CLOSING], sizeof(plan->to[0]));
	leave_out(plan, MESSAGE_UPDATE);
	leave_out(plan, MESSAGE_CLOSING);
	plan->result.caught_up_lapse = false;
	alert_log(alert, event_type_names[EVENT_CHANGED], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_CHANGED, &updates, wall_ms);
}

static void commit_step(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	if (plan.result.reminded) /* they belong to the event that follows */
		leave_out(&plan, MESSAGE_REMINDER);
	alert_log(alert, event_type_names[EVENT_ESCALATED], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_ESCALATED, &plan, wall_ms);
}

static void commit_reminder(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	struct alert *doc = &alert->doc;

	leave_out(&plan, MESSAGE_OPENING);
	leave_out(&plan, MESSAGE_WAKING);
	doc->reminded_wall_ms = wall_ms;
	doc->reminders = doc->reminders == UNSET ? 1 : doc->reminders + 1;
	alert_log(alert, event_type_names[EVENT_REMINDER], NULL, NULL);
	alert_commit_plan(a, alert, EVENT_REMINDER, &plan, wall_ms);
}

/* Whether the wait may end earlier than at the last run. A later end needs no run: one follows at the planned time. */
static bool is_wait_shorter(const struct open_alert *alert, const struct outage *o)
{
	const struct outage_reading *old = &alert->clock;

	return (alert->recheck_at_ms != 0 && o->rechecked_at_ms >= alert->recheck_at_ms) ||
	       (o->clock.failing_at_ms != 0 && o->clock.failing_at_ms != old->failing_at_ms) ||
	       (o->clock.certain_at_ms != 0 && o->clock.certain_at_ms != old->certain_at_ms);
}

/*
 * Whether IN differs from the inputs of the last run. The beginning of a recovery is no change: it only withholds what becomes due,
 * and the planner runs at that time anyway. So the end of a large outage does not run it twice for each alert.
 */
static bool has_changed(const struct open_alert *alert, struct inputs in)
{
	if (is_wait_shorter(alert, &in.alert.outage))
		return true;
	if (fingerprint_of(&in) == alert->fingerprint)
		return false;
	if (alert_traits(alert->kind)->relation != RELATION_OUTAGE ||
		in.alert.outage.phase != OUTAGE_ENDING)
		return true;
	in.alert.outage.phase = OUTAGE_DOWN;
	return fingerprint_of(&in) != alert->fingerprint;
}

/* Before a step wakes the backup, a message that waits in a digest for an earlier recipient is sent. */
static void keep_order(struct alerts *a, const struct open_alert *alert)
{
	const struct planner_recipient *first = alert->history->recipients,
				       *end = first + alert->history->n_recipients;
	char id[ID_TEXT_SIZE];

	for (const struct planner_recipient *next = first; next < end; next++)
		for (const struct planner_recipient *one = first;
			next->wakes && next->wakes_wall_ms != 0 && one < end; one++)
			if (!one->unwoken && !one->joined && one->wakes_wall_ms != 0 &&
				one->wakes_wall_ms < next->wakes_wall_ms &&
				notify_hurry(
					a->notify, one->channel, id_format(&alert->doc.id, id)))
				notify_hold(a->notify, next->channel);
}

/* Takes PLAN. */
static void commit_due(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms)
{
	if (plan.result.stepped)
		keep_order(a, alert);
	if (a->restate && (plan.result.caught_up || plan.result.stepped || plan.result.reminded))
		a->restate(a->condition_arg, alert->kind, &alert->subject);
	if (plan.result.caught_up)
		commit_catch_up(a, alert, &plan, wall_ms);
	if (plan.result.stepped)
		commit_step(a, alert, plan, wall_ms);
	if (plan.result.reminded)
		commit_reminder(a, alert, plan, wall_ms);
	if (plan.changed && !plan.result.stepped && !plan.result.reminded)
		alert_save(a, alert);
	alert_plan_clear(&plan);
}

/* Runs the planner without an event, also for the companions of ALERT, and commits what has become due. */
static void carry_out(
	struct alerts *a, struct open_alert *alert, struct inputs *in, int64_t wall_ms)
{
	struct alert_plan plan = run(a, alert, in, wall_ms);
	struct companions c;

	companions_find(a, alert, &c);
	struct alert_plan *plans = mem_array(c.n + 1, sizeof(*plans));
	for (size_t i = 0; i < c.n; i++) {
		struct inputs other = gather(a, c.alert[i], wall_ms);
		other.alert.joins = c.channels;
		plans[i] = run(a, c.alert[i], &other, wall_ms);
		c.alert[i]->next_wall_ms =
			0; /* this run has planned later steps as if they joined, too */
	}
	companions_share_incidents(a, alert, &c);
	commit_due(a, alert, plan, wall_ms);
	for (size_t i = 0; i < c.n; i++)
		commit_due(a, c.alert[i], plans[i], wall_ms);
	free(plans);
	free(c.channels.item);
}

void alerts_pass_on(struct alerts *a, const char *id_or_case, const char *channel)
{
	struct open_alert *alert = alert_find_named(a, id_or_case);
	int64_t wall_ms = clock_wall_ms();

	if (!alert || alert->dismissed)
		return;
	struct inputs in = gather(a, alert, wall_ms);
	in.alert.passed_on_by = channel;
	carry_out(a, alert, &in, wall_ms);
}

/* Returns whether this took more than a few lookups. */
static bool review(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	bool is_due = wall_ms < alert->reviewed_wall_ms || wall_ms >= alert->next_wall_ms;
	int64_t pause_s = HASH_COUNT(a->open) / REVIEWS_PER_S;

	if (pause_s > REVIEW_MAX_S)
		pause_s = REVIEW_MAX_S;
	if (!is_due && wall_ms - alert->reviewed_wall_ms < pause_s * 1000)
		return false;
	companions_recheck(a, alert, wall_ms);
	struct inputs in = gather(a, alert, wall_ms);

	alert->root = in.root;
	if (!is_due && !has_changed(alert, in)) {
		alert->reviewed_wall_ms = wall_ms;
		return alert_traits(alert->kind)->follows_outages;
	}
	carry_out(a, alert, &in, wall_ms);
	return true;
}

static void drop_old_routings(struct alerts *a, int64_t wall_ms)
{
	struct cached_routing *c, *next;

	HASH_ITER (hh, a->routings, c, next)
		if (!is_current(c, wall_ms))
			drop_routing(a, c);
}

bool alerts_review(struct alerts *a, int64_t wall_ms)
{
	struct open_alert *alert = a->next_look ? a->next_look : a->open;

	for (int i = 0; alert && i < STRIDE; i++, alert = a->next_look) {
		a->next_look = alert->hh.next;
		if (review(a, alert, wall_ms))
			break;
	}
	if (a->next_look)
		return true;
	drop_old_routings(a, wall_ms);
	alerts_forget_outages(a, false);
	return false;
}

/* ---- the start */

static void recover_history(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	struct inputs in = gather(a, alert, wall_ms);

	describe(&in, alert);
	alert->history = history_recover(&alert->doc, &in.alert, in.routing, wall_ms);
	routing_forget(&in.alert);
	alert_save(a, alert);
}

void alerts_set_registry(struct alerts *a, struct registry *registry)
{
	a->registry = registry;
	for (struct open_alert *alert = a->cases; alert; alert = alert->hh_case.next)
		if (!alert->history)
			recover_history(a, alert, clock_wall_ms());
}

void alerts_set_delays(struct alerts *a, int64_t regional_ms, int64_t wake_after_ms)
{
	a->delays = (struct routing_delays){regional_ms, wake_after_ms};
}

struct routing_delays alerts_delays(const struct alerts *a)
{
	return a->delays;
}

void alerts_set_conditions(struct alerts *a, alert_condition_fn condition, alert_restate_fn restate,
	alert_recheck_fn recheck, void *arg)
{
	a->condition = condition;
	a->restate = restate;
	a->recheck = recheck;
	a->condition_arg = arg;
}
