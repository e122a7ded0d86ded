// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/outage/timing_store.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

enum member_type { MEMBER_INSTANT, MEMBER_DURATION, MEMBER_NUMBER, MEMBER_FLAG };

// clang-format off
#define AT(member) offsetof(struct watch_timing, member)
static const struct member {
	const char *name;
	enum member_type type;
	size_t offset;
} members[] = {
	{"failing_from_wall_ms", MEMBER_INSTANT, AT(clock.failing.from_ms)},
	{"failing_until_wall_ms", MEMBER_INSTANT, AT(clock.failing.until_ms)},
	{"failing_level_ms", MEMBER_DURATION, AT(clock.failing.level_ms)},
	{"certain_from_wall_ms", MEMBER_INSTANT, AT(clock.certain.from_ms)},
	{"certain_until_wall_ms", MEMBER_INSTANT, AT(clock.certain.until_ms)},
	{"certain_level_ms", MEMBER_DURATION, AT(clock.certain.level_ms)},
	{"partial_from_wall_ms", MEMBER_INSTANT, AT(clock.partial.from_ms)},
	{"partial_until_wall_ms", MEMBER_INSTANT, AT(clock.partial.until_ms)},
	{"partial_level_ms", MEMBER_DURATION, AT(clock.partial.level_ms)},
	{"partial_since_wall_ms", MEMBER_INSTANT, AT(partial.since_ms)},
	{"partial_worked_wall_ms", MEMBER_INSTANT, AT(partial.worked_at_ms)},
	{"partial_phase", MEMBER_NUMBER, AT(partial.phase)},
	{"severe_wall_ms", MEMBER_INSTANT, AT(worsening.severe_since_ms)},
	{"recovered_wall_ms", MEMBER_INSTANT, AT(worsening.recovered_at_ms)},
	{"was_full", MEMBER_FLAG, AT(clock.was_full)},
	{"unsteady", MEMBER_FLAG, AT(clock.was_unsteady)},
	{"muted", MEMBER_FLAG, AT(clock.is_muted)},
	{"ban", MEMBER_FLAG, AT(worsening.is_ban)},
	{"disputed", MEMBER_FLAG, AT(worsening.is_disputed)},
	{"announced", MEMBER_FLAG, AT(worsening.is_announced)},
};
// clang-format on

static int64_t get_timing_member(const struct watch_timing *t, const struct member *m)
{
	const void *at = (const char *)t + m->offset;

	/*
	 * Omit the time of the last success, except while a partial outage may be turning total.
	 * Otherwise each success would cause a write.
	 */
	if (at == &t->partial.worked_at_ms &&
		(t->clock.failing.from_ms == 0 || t->partial.phase == PARTIAL_NONE))
		return 0;
	return m->type == MEMBER_FLAG ? *(const bool *)at : *(const int64_t *)at;
}

static void set_timing_member(struct watch_timing *t, const struct member *m, int64_t value)
{
	void *at = (char *)t + m->offset;

	if (m->type == MEMBER_FLAG)
		*(bool *)at = value != 0;
	else
		*(int64_t *)at = value;
}

/* ---- writing */

static bool needs_stored_timing(const struct watched_monitor *wd, int64_t now_ms)
{
	const struct watch *w = wd->w;
	const struct watch_timing *t = watch_timing(w);
	int64_t from_ms = t->clock.failing.from_ms;

	if (t->worsening.is_ban || t->worsening.is_disputed || t->worsening.is_announced ||
		t->worsening.recovered_at_ms != 0)
		return true;
	if (t->clock.partial.from_ms != 0 || t->clock.partial.level_ms != 0 ||
		t->partial.phase == PARTIAL_OUTAGE)
		return true;
	if (wd->stored_timing != 0)
		return !outage_clock_is_empty(w, now_ms);
	if (from_ms == 0 || w->burst.goal != BURST_NONE)
		return false;
	int64_t certain_ms = outage_clock_read(w).certain_at_ms;
	if (certain_ms == 0)
		return t->clock.reached_at_ms > from_ms;
	return certain_ms != from_ms || w->state == STATE_UNDETERMINED ||
	       (wd->lacks_quorum && !w->down);
}

/* A hash of the stored fields. It is never 0, which means that nothing is stored. */
static uint64_t fingerprint_of(const struct watch_timing *t)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		sum = sum * UINT64_C(1099511628211) + (uint64_t)get_timing_member(t, &members[i]);
	return sum << 1 | 1;
}

static json_t *encode_timing(const struct watch_timing *t)
{
	json_t *out = json_object();

	for (const struct member *m = members; m < members + ARRAY_LEN(members); m++) {
		int64_t value = get_timing_member(t, m);
		if (value != 0)
			json_object_set_new(out, m->name,
				json_integer(m->type == MEMBER_INSTANT ? clock_to_wall_ms(value)
								       : value));
	}
	return out;
}

void timing_store_remove(struct watched_monitor *wd)
{
	if (wd->stored_timing != 0)
		store_remove(ledger_batch(wd->v), STORE_OUTAGE_CLOCK, &wd->id);
	wd->stored_timing = 0;
}

void timing_store_update(struct watched_monitor *wd, int64_t now_ms)
{
	const struct watch_timing *t = watch_timing(wd->w);

	if (!needs_stored_timing(wd, now_ms)) {
		timing_store_remove(wd);
	} else if (fingerprint_of(t) != wd->stored_timing) {
		wd->stored_timing = fingerprint_of(t);
		store_put_new(
			ledger_batch(wd->v), STORE_OUTAGE_CLOCK, &wd->id, NULL, encode_timing(t));
	}
}

/* ---- reading */

static void load_timing(void *arg, const struct id *monitor, const json_t *document)
{
	struct watched_monitor *wd = verdicts_find(arg, monitor);
	int64_t wall_ms = clock_wall_ms();

	if (!wd) {
		store_remove(ledger_batch(arg), STORE_OUTAGE_CLOCK, monitor);
		return;
	}
	seating_acquire_notes(wd);
	struct watch_timing *t = &watch_notes(wd->w)->timing;
	for (const struct member *m = members; m < members + ARRAY_LEN(members); m++) {
		int64_t value = json_integer_value(json_object_get(document, m->name));
		if (value > wall_ms) /* the wall clock was set back */
			value = wall_ms;
		set_timing_member(t, m,
			value <= 0                  ? 0
			: m->type == MEMBER_INSTANT ? clock_from_wall_ms(value)
						    : value);
	}
	/* The check times are not stored, so assume that the stored state held until startup. */
	t->clock.failed_at_ms = wd->v->started_at_ms;
	if (t->clock.failing.from_ms != t->clock.certain.from_ms)
		t->clock.reached_at_ms = wd->v->started_at_ms;
	partial_resume(wd->w, wd->v->started_at_ms);
	wd->stored_timing = fingerprint_of(t);
}

void timing_store_load(struct verdicts *v)
{
	if (store_each(v->c->store, STORE_OUTAGE_CLOCK, load_timing, v) == -1)
		log_error("clocks.load detail=\"cannot read how long monitors have failed; "
			  "deriving this from their alerts\"");
}
