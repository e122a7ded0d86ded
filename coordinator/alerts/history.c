// SPDX-License-Identifier: MIT
/*
 * Copies, encodes and decodes the planner's history of an alert. It is stored as STORE_NOTIFIED,
 * apart from the alert's document, because it names the operator's channels, which customers must
 * not see.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/routing.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/monitor.h"

#include <string.h>

static int64_t read_integer(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static bool read_flag(const json_t *object, const char *name)
{
	return json_is_true(json_object_get(object, name));
}

/* Returns 0 if the field is missing or is not a time. */
static int64_t read_wall_ms_field(const json_t *object, const char *name)
{
	const char *text = member_text(object, name);
	int64_t wall_ms;

	return text && time_parse(text, &wall_ms) == 0 ? wall_ms : 0;
}

/* ---- in memory */

static size_t name_size_bytes(const char *name)
{
	return name ? strlen(name) + 1 : 0;
}

static const char *copy_name(char **end, const char *name)
{
	char *copy = *end;

	if (!name)
		return NULL;
	*end = stpcpy(copy, name) + 1;
	return copy;
}

struct planner_history *history_copy(const struct planner_history *h)
{
	size_t size_bytes = sizeof(*h) + h->n_recipients * sizeof(*h->recipients) +
			    h->n_clocks * sizeof(*h->clocks);

	for (size_t i = 0; i < h->n_recipients; i++)
		size_bytes += name_size_bytes(h->recipients[i].channel) +
			      name_size_bytes(h->recipients[i].route);
	for (size_t i = 0; i < h->n_clocks; i++)
		size_bytes += name_size_bytes(h->clocks[i].route);
	struct planner_history *out = mem_alloc(size_bytes);
	*out = *h;
	out->recipients = (void *)(out + 1);
	out->clocks = (void *)(out->recipients + h->n_recipients);
	char *names = (char *)(out->clocks + h->n_clocks);
	for (size_t i = 0; i < h->n_recipients; i++) {
		struct planner_recipient *one = &out->recipients[i];
		*one = h->recipients[i];
		one->channel = copy_name(&names, one->channel);
		one->route = copy_name(&names, one->route);
		one->target = one->rota = NULL; /* the copy can outlive the routing */
		one->shift = NULL;
	}
	for (size_t i = 0; i < h->n_clocks; i++) {
		out->clocks[i] = h->clocks[i];
		out->clocks[i].route = copy_name(&names, h->clocks[i].route);
	}
	return out;
}

static void *copy_items(const void *items, size_t n, size_t size_bytes)
{
	return n > 0 ? memcpy(mem_array(n, size_bytes), items, n * size_bytes) : NULL;
}

struct planner_history history_working_copy(const struct planner_history *h)
{
	struct planner_history out = h ? *h : (struct planner_history){0};

	out.recipients = copy_items(out.recipients, out.n_recipients, sizeof(*out.recipients));
	out.clocks = copy_items(out.clocks, out.n_clocks, sizeof(*out.clocks));
	return out;
}

struct planner_history *history_copy_escalation(const struct planner_history *h)
{
	return history_copy(&(struct planner_history){.clocks = h->clocks,
		.n_clocks = h->n_clocks,
		.run_wall_ms = h->run_wall_ms,
		.stopped_wall_ms = h->stopped_wall_ms});
}

static void merge_clock(struct planner_history *h, struct planner_clock clock)
{
	size_t i = 0;

	while (i < h->n_clocks && strcmp(h->clocks[i].route, clock.route) != 0)
		i++;
	h->n_clocks += i == h->n_clocks;
	h->clocks[i] = clock;
}

static int64_t stopped_or_now_wall_ms(const struct planner_history *h, int64_t wall_ms)
{
	return h->stopped_wall_ms != 0 ? h->stopped_wall_ms : wall_ms;
}

struct planner_history *history_merge(
	const struct planner_history *h, const struct planner_history *from, int64_t wall_ms)
{
	struct planner_history all = history_working_copy(h);

	all.episode = from->episode;
	all.recipients = mem_resize(
		all.recipients, all.n_recipients + from->n_recipients + 1, sizeof(*all.recipients));
	all.clocks = mem_resize(all.clocks, all.n_clocks + from->n_clocks + 1, sizeof(*all.clocks));
	for (size_t i = 0; i < from->n_recipients; i++) {
		struct planner_recipient *one = history_find(&all, from->recipients[i].channel);
		*(one ? one : &all.recipients[all.n_recipients++]) = from->recipients[i];
	}
	for (size_t i = 0; i < from->n_clocks; i++) {
		struct planner_clock clock = from->clocks[i];
		clock.zero_wall_ms += stopped_or_now_wall_ms(&all, wall_ms) -
				      stopped_or_now_wall_ms(from, wall_ms);
		if (clock.has_woken)
			merge_clock(&all, clock);
	}
	struct planner_history *out = history_copy(&all);
	routing_clear_history(&all);
	return out;
}

struct planner_recipient *history_find(const struct planner_history *h, const char *channel)
{
	for (size_t i = 0; h && i < h->n_recipients; i++)
		if (strcmp(h->recipients[i].channel, channel) == 0)
			return &h->recipients[i];
	return NULL;
}

bool history_has_notified(const struct planner_history *h, const char *channel)
{
	const struct planner_recipient *one = history_find(h, channel);

	return one && one->notified;
}

int64_t history_woken_wall_ms(const struct planner_history *h)
{
	int64_t wall_ms = 0;

	for (size_t i = 0; h && i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (one->notified && !one->unwoken && one->wakes_wall_ms > wall_ms)
			wall_ms = one->wakes_wall_ms;
	}
	return wall_ms;
}

/* ---- writing */

static json_t *cover_json(const struct planner_cover *cover)
{
	if (cover->severity == SEVERITY_NONE)
		return NULL;
	return json_pack("{s:s, s:s}", "kind", alert_kind_names[cover->kind], "severity",
		severity_names[cover->severity]);
}

static void put_flag(json_t *object, const char *name, bool value)
{
	if (value)
		json_object_set_new(object, name, json_true());
}

static json_t *recipient_json(const struct planner_recipient *one)
{
	json_t *out = routing_recipient_json(one);

	json_object_set_new(out, "told", json_boolean(one->notified));
	put_flag(out, "customer_links", one->customer_links);
	return out;
}

static json_t *stored_recipient(const struct planner_recipient *one)
{
	json_t *out = recipient_json(one);

	if (one->address != 0)
		json_object_set_new(out, "address", json_integer(one->address));
	if (one->incident != 0)
		json_object_set_new(out, "incident", json_integer(one->incident));
	put_flag(out, "joined", one->joined);
	put_flag(out, "early", one->is_early);
	put_flag(out, "outsider", one->is_outsider);
	put_flag(out, "foreign", one->foreign);
	put_flag(out, "provider", one->is_provider_staff);
	put_flag(out, "unwoken", one->unwoken);
	put_flag(out, "unreachable", one->unreachable);
	return out;
}

static json_t *clock_json(const struct planner_clock *clock)
{
	return json_pack("{s:s, s:I, s:I, s:o*, s:o*, s:o*}", "route", clock->route, "zero_wall_ms",
		(json_int_t)clock->zero_wall_ms, "done_ms", (json_int_t)clock->done_ms, "ahead_ms",
		clock->ahead_ms ? json_integer(clock->ahead_ms) : NULL, "late_ms",
		clock->has_woken ? json_integer(clock->late_ms) : NULL, "paused_ms",
		clock->is_paused ? json_integer(clock->paused_ms) : NULL);
}

static json_t *episode_json(const struct episode *e)
{
	if (e->woken_wall_ms == 0)
		return e->is_unknown ? NULL : json_object();
	return json_pack("{s:b, s:b, s:I, s:I, s:I, s:I, s:I}", "open", e->is_open, "total",
		e->was_total, "known_wall_ms", (json_int_t)e->known_wall_ms, "woken_wall_ms",
		(json_int_t)e->woken_wall_ms, "calm_ms", (json_int_t)e->calm_ms, "works_wall_ms",
		(json_int_t)e->works_wall_ms, "resumed_wall_ms", (json_int_t)e->resumed_wall_ms);
}

static json_t *critical_phase_json(const struct critical_phase *p)
{
	if (!p->is_open && !p->is_paused && p->skipped_ms == 0)
		return NULL;
	return json_pack("{s:b, s:b, s:I, s:I, s:I, s:I}", "open", p->is_open, "paused",
		p->is_paused, "counted_ms", (json_int_t)p->counted_ms, "skipped_ms",
		(json_int_t)p->skipped_ms, "calm_ms", (json_int_t)p->calm_ms, "below_wall_ms",
		(json_int_t)p->below_wall_ms);
}

json_t *history_organization_recipients(const struct planner_history *h)
{
	json_t *list = NULL;

	for (size_t i = 0; i < h->n_recipients; i++) {
		if (!strchr(h->recipients[i].channel, '/') || h->recipients[i].foreign)
			continue;
		if (!list)
			list = json_array();
		json_array_append_new(list, recipient_json(&h->recipients[i]));
	}
	return list;
}

json_t *history_encode(const struct planner_history *h)
{
	json_t *recipients = json_array(), *clocks = json_array();

	for (size_t i = 0; i < h->n_recipients; i++)
		json_array_append_new(recipients, stored_recipient(&h->recipients[i]));
	for (size_t i = 0; i < h->n_clocks; i++)
		json_array_append_new(clocks, clock_json(&h->clocks[i]));
	return json_pack(
		"{s:s, s:I, s:I, s:I, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, s:o, s:o}",
		"state", alert_state_names[h->state], "run_wall_ms", (json_int_t)h->run_wall_ms,
		"stopped_wall_ms", (json_int_t)h->stopped_wall_ms, "reminded_wall_ms",
		(json_int_t)h->reminded_wall_ms, "quiet_wall_ms",
		h->quiet_wall_ms ? json_integer(h->quiet_wall_ms) : NULL, "acknowledged",
		cover_json(&h->acknowledged), "followed", cover_json(&h->followed), "withheld",
		h->withheld ? json_true() : NULL, "withheld_lapse",
		h->withheld_lapse ? json_true() : NULL, "withheld_own_side",
		h->withheld_own_side ? json_true() : NULL, "episode", episode_json(&h->episode),
		"critical_phase", critical_phase_json(&h->critical), "recipients", recipients,
		"clocks", clocks);
}

/* The stored forms are compared, so that a new field cannot be forgotten here. */
bool history_same(const struct planner_history *old, const struct planner_history *new)
{
	struct planner_history old_at_new_time = *old;

	old_at_new_time.run_wall_ms = new->run_wall_ms;
	json_t *a = history_encode(&old_at_new_time), *b = history_encode(new);
	bool same = json_equal(a, b);
	json_decref(a);
	json_decref(b);
	return same;
}

/* ---- reading */

static struct planner_cover decode_cover(const json_t *object)
{
	return (struct planner_cover){member_enum(object, "kind", alert_kind_names, ALERT_DOWN),
		member_enum(object, "severity", severity_names, SEVERITY_NONE)};
}

static struct episode decode_episode(const json_t *object)
{
	return (struct episode){.is_open = read_flag(object, "open"),
		.is_unknown = !object,
		.woken_wall_ms = read_integer(object, "woken_wall_ms"),
		.was_total = read_flag(object, "total"),
		.known_wall_ms = read_integer(object, "known_wall_ms"),
		.calm_ms = read_integer(object, "calm_ms"),
		.works_wall_ms = read_integer(object, "works_wall_ms"),
		.resumed_wall_ms = read_integer(object, "resumed_wall_ms")};
}

static struct critical_phase decode_critical_phase(const json_t *object)
{
	return (struct critical_phase){.is_open = read_flag(object, "open"),
		.is_paused = read_flag(object, "paused"),
		.counted_ms = read_integer(object, "counted_ms"),
		.skipped_ms = read_integer(object, "skipped_ms"),
		.calm_ms = read_integer(object, "calm_ms"),
		.below_wall_ms = read_integer(object, "below_wall_ms")};
}

static void add_recipients(struct planner_history *h, const json_t *list)
{
	const json_t *one;
	size_t i;

	h->recipients = mem_resize(
		h->recipients, h->n_recipients + json_array_size(list) + 1, sizeof(*h->recipients));
	json_array_foreach (list, i, one)
		h->recipients[h->n_recipients++] =
			(struct planner_recipient){.channel = member_text_or_empty(one, "channel"),
				.route = member_text(one, "route"),
				.notified = read_flag(one, "told"),
				.at_wall_ms = read_wall_ms_field(one, "at"),
				.wakes_wall_ms = read_wall_ms_field(one, "wakes_at"),
				.address = (uint32_t)read_integer(one, "address"),
				.incident = read_integer(one, "incident"),
				.joined = read_flag(one, "joined"),
				.is_early = read_flag(one, "early"),
				.is_outsider = read_flag(one, "outsider"),
				.foreign = read_flag(one, "foreign"),
				.is_provider_staff = read_flag(one, "provider"),
				.unwoken = read_flag(one, "unwoken"),
				.unreachable = read_flag(one, "unreachable"),
				.recoveries = read_flag(one, "recoveries"),
				.reminders = read_flag(one, "reminders"),
				.customer_links = read_flag(one, "customer_links")};
}

struct planner_history *history_decode(const json_t *stored)
{
	const json_t *clocks = json_object_get(stored, "clocks"), *one;
	struct planner_history h = {
		.state = member_enum(stored, "state", alert_state_names, ALERT_OPEN),
		.run_wall_ms = read_integer(stored, "run_wall_ms"),
		.stopped_wall_ms = read_integer(stored, "stopped_wall_ms"),
		.reminded_wall_ms = read_integer(stored, "reminded_wall_ms"),
		.quiet_wall_ms = read_integer(stored, "quiet_wall_ms"),
		.acknowledged = decode_cover(json_object_get(stored, "acknowledged")),
		.followed = decode_cover(json_object_get(stored, "followed")),
		.episode = decode_episode(json_object_get(stored, "episode")),
		.critical = decode_critical_phase(json_object_get(stored, "critical_phase")),
		.withheld = read_flag(stored, "withheld"),
		.withheld_lapse = read_flag(stored, "withheld_lapse"),
		.withheld_own_side = read_flag(stored, "withheld_own_side"),
		.clocks = mem_array(json_array_size(clocks) + 1, sizeof(*h.clocks)),
		.n_clocks = json_array_size(clocks)};
	size_t i;

	add_recipients(&h, json_object_get(stored, "recipients"));
	json_array_foreach (clocks, i, one)
		h.clocks[i] = (struct planner_clock){.route = member_text_or_empty(one, "route"),
			.zero_wall_ms = read_integer(one, "zero_wall_ms"),
			.done_ms = read_integer(one, "done_ms"),
			.ahead_ms = read_integer(one, "ahead_ms"),
			.late_ms = read_integer(one, "late_ms"),
			.paused_ms = read_integer(one, "paused_ms"),
			.is_paused = json_object_get(one, "paused_ms") != NULL,
			.has_woken = json_object_get(one, "late_ms") != NULL};
	struct planner_history *out = history_copy(&h);
	routing_clear_history(&h);
	return out;
}

/* ---- alerts that were stored without a history, by release 0.1.1 and earlier */

static bool same_route(const char *a, const char *b)
{
	return a && b && strcmp(a, b) == 0;
}

/*
 * Estimates when ROUTE began to match from the times in the alert's RECEIVERS. FRESH is the history
 * after a first planner run, which gives each channel's delay. Returns 0 if RECEIVERS does not
 * mention the route.
 */
static int64_t route_start_wall_ms(const char *route, const struct alert *doc,
	const json_t *receivers, const struct planner_history *fresh)
{
	int64_t zero_wall_ms = 0;
	const json_t *one;
	size_t i;

	json_array_foreach (receivers, i, one) {
		if (!same_route(member_text(one, "route"), route))
			continue;
		zero_wall_ms = doc->opened_wall_ms;
		for (size_t k = 0; k < fresh->n_recipients; k++) {
			const struct planner_recipient *now = &fresh->recipients[k];
			if (same_route(now->route, route) &&
				strcmp(now->channel, member_text_or_empty(one, "channel")) == 0)
				return read_wall_ms_field(one, "at") -
				       (now->at_wall_ms - fresh->run_wall_ms);
		}
	}
	return zero_wall_ms;
}

static void recover_clocks(
	struct planner_history *h, const struct alert *doc, const json_t *receivers)
{
	int64_t read_wall_ms = h->stopped_wall_ms != 0 ? h->stopped_wall_ms : h->run_wall_ms;

	for (size_t i = 0; i < h->n_clocks; i++) {
		struct planner_clock *clock = &h->clocks[i];
		clock->zero_wall_ms = route_start_wall_ms(clock->route, doc, receivers, h);
		if (clock->zero_wall_ms <= 0 || clock->zero_wall_ms > read_wall_ms)
			clock->zero_wall_ms = read_wall_ms;
		clock->done_ms = read_wall_ms - clock->zero_wall_ms;
	}
}

/*
 * Those releases did not record the channels of coordinator.yml, which received every alert that
 * passed their filters.
 */
static void recover_recipients(struct planner_history *h, const json_t *receivers)
{
	size_t kept = 0;

	for (size_t i = 0; i < h->n_recipients; i++)
		if (h->recipients[i].target->unrouted)
			h->recipients[kept++] = h->recipients[i];
	h->n_recipients = kept;
	add_recipients(h, receivers);
}

struct planner_history *history_recover(const struct alert *doc, const struct planner_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms)
{
	const int64_t reminder_start_times[] = {
		doc->opened_wall_ms, doc->reopened.wall_ms, doc->reminded_wall_ms};
	const int64_t stopped_wall_ms = doc->acknowledged.wall_ms != UNSET
						? doc->acknowledged.wall_ms
						: doc->closed.wall_ms;
	json_t *receivers = json_block_load(&doc->receivers);
	struct planner_alert opened = *alert;
	struct planner_routing undelayed = *routing; /* those releases had no delays */
	struct planner_history h = {0};

	opened.state = ALERT_OPEN;
	opened.outage.unconfirmed = false;
	undelayed.regional_delay_ms = 0;
	undelayed.wakes_at_once = true;
	(void)routing_run(&undelayed, &opened, &h, wall_ms);
	h.state = alert->state;
	if (alert->state == ALERT_ACKNOWLEDGED)
		h.acknowledged = (struct planner_cover){alert->kind, alert->severity};
	if (alert->state != ALERT_OPEN)
		h.stopped_wall_ms = stopped_wall_ms != UNSET ? stopped_wall_ms : 0;
	h.reminded_wall_ms = 0;
	for (size_t i = 0; i < ARRAY_LEN(reminder_start_times); i++)
		if (reminder_start_times[i] > h.reminded_wall_ms)
			h.reminded_wall_ms = reminder_start_times[i];
	recover_clocks(&h, doc, receivers);
	recover_recipients(&h, receivers);
	struct planner_history *out = history_copy(&h);
	routing_clear_history(&h);
	json_decref(receivers);
	return out;
}
