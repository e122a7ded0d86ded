// SPDX-License-Identifier: MIT
/* Every kind of alert about a monitor, with three seats, default settings, and a target that alternates about its condition. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/thresholds/forecast.h"
#include "coordinator/core/outage/outage.h"
#include "coordinator/core/thresholds/unusual.h"
#include "quorate/duration.h"
#include "tests/unit/agreement_kit.h"

/*
 * A letter is what a voter finds: D down, - nothing, w and C a warning and a critical severity of the row's threshold, u a response
 * that is slower than usual, f a certificate that is not renewed. Any other letter is a value for expect.same.
 */
static const struct row {
	enum alert_kind kind;
	const char *bad, *good; /* the two phases */
	int minutes;            /* of each phase */
	int events; /* openings, changes and closings of the kind until the target is steady */
	int closes_minutes; /* from the end of the last bad phase */
} rows[] = {
	{ALERT_DOWN, "DDD", "aaa", 3, 6, 0},
	{ALERT_FLAPPING, "DDD", "aaa", 3, 96,
		11}, /* it reports each outage that lasts, and its end */
	{ALERT_SLOW, "www", "aaa", 1, 5, 11},
	{ALERT_SLOW, "wwa", "waa", 9, 5, 11},
	{ALERT_SLOW, "CCC", "www", 1, 5, 11},
	{ALERT_SLOW, "uuu", "aaa", 8, 5, 14},
	{ALERT_CERTIFICATE, "www", "aaa", 2, 3, 10}, /* it is intermittent after its first return */
	{ALERT_LOSS, "CCC", "aaa", 2, 5, 11},
	{ALERT_VALUE, "www", "aaa", 2, 5, 11},
	{ALERT_ADDRESSES, "www", "aaa", 2, 5, 11},
	{ALERT_FAILURES, "DDD", "aaa", 1, 1, 28},
	{ALERT_REGIONAL, "Daa", "aaa", 5, 5, 11},
	{ALERT_UNDETERMINED, "---", "aaa", 5, 53, 11}, /* and each loss of all votes that lasts */
	{ALERT_FORECAST, "fff", "aaa", 40, 5, 181},
	{ALERT_DIFFERS, "baa", "aaa", 5, 5, 11},
	{ALERT_CHANGED, "bbb", "aaa", 2, 2, 31},
};

struct site {
	const struct row *row;
	struct jury j;
	struct unusual_voter unusual[3];
	bool open;
	int events;
};

static void site_note(struct site *s, bool open, bool changed)
{
	s->events += changed || open != s->open;
	s->open = open;
}

static void site_tick(struct site *s)
{
	struct kit *k = &s->j.k;

	k->actions.n = 0;
	k->next_ms = watch_tick(k->w, k->now_ms, &k->actions);
	for (int i = 0; i < k->actions.n; i++) {
		const struct watch_action *a = &k->actions.item[i];
		if (a->type >= WATCH_OPEN && a->type <= WATCH_CLOSE && a->kind == s->row->kind)
			site_note(s, a->type != WATCH_CLOSE, true);
	}
}

static void site_vote(struct site *s, int i, char letter, int64_t round)
{
	struct kit *k = &s->j.k;
	struct vote vote = kit_vote(k, letter == 'D' ? VERDICT_DOWN : VERDICT_UP);
	const struct unusual_sample sample = {letter == 'u' ? 2 : 0, 1, 3 * MINUTE_MS};

	if (letter == '-')
		return;
	if (letter == 'w' || letter == 'C') {
		vote.verdict = VERDICT_WARNING;
		vote.severity[s->row->kind - ALERT_SLOW] =
			letter == 'w' ? SEVERITY_WARNING : SEVERITY_CRITICAL;
	}
	unusual_evaluate(&s->unusual[i], k->w, &sample, round == 0, &vote);
	watch_take(k->w, k->w->voter[i].key, round, &vote, k->now_ms);
	site_tick(s);
}

static void site_compare(struct site *s, const char *letters)
{
	bool changed = s->row->kind == ALERT_CHANGED;
	const char *log = jury_live(&s->j, letters, 1);

	site_note(s, (changed ? s->j.changed : s->j.differs) == AGREEMENT_OPEN,
		changed && strstr(log, "alternates"));
}

static void site_minute(struct site *s, const char *letters)
{
	struct kit *k = &s->j.k;
	struct damping damping = watch_damping(&k->w->rule);
	int64_t end_ms = k->now_ms + MINUTE_MS;

	if (s->row->kind == ALERT_DIFFERS || s->row->kind == ALERT_CHANGED) {
		site_compare(s, letters);
		return;
	}
	for (int i = 0; i < 3; i++)
		site_vote(s, i, letters[i], 0);
	/* The failures of a rate are those that no confirmation sees. */
	for (int r = 0; k->w->burst.goal != BURST_NONE && r < k->w->burst.rounds; r++) {
		k->now_ms += r == 0 ? 200 : k->w->rule.gap_ms;
		for (int i = 0; i < 3; i++)
			site_vote(s, i, (s->row->kind == ALERT_FAILURES ? "aaa" : letters)[i],
				k->w->burst.first_round + r);
	}
	if (s->row->kind == ALERT_FORECAST)
		site_note(s,
			forecast_damp_alert(&k->w->forecast_damper, &damping, s->open,
				letters[0] == 'f', k->now_ms),
			false);
	while (k->next_ms < end_ms) {
		k->now_ms = k->next_ms;
		site_tick(s);
	}
	k->now_ms = end_ms;
}

static void site_live(struct site *s, const char *letters, int minutes)
{
	while (minutes-- > 0)
		site_minute(s, letters);
}

static void site_init(struct site *s, const struct row *row)
{
	*s = (struct site){.row = row};
	jury_init(&s->j, 3, 1, MINUTE_MS);
	s->j.rule.differs_after_ms = 2 * MINUTE_MS;
	if (row->kind == ALERT_FAILURES)
		s->j.k.w->rule.failures = (struct failure_rule){20 * MINUTE_MS, 10, -1};
	site_live(s, "aaa", 10);
}

static void site_alternate(struct site *s, int times)
{
	for (int n = 0; n < times; n++) {
		site_live(s, s->row->good, s->row->minutes);
		site_live(s, s->row->bad, s->row->minutes);
	}
}

static void alternation_causes_few_events(void **state UNUSED)
{
	int wrong = 0;

	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct site s;
		int minutes = 0;
		site_init(&s, row);
		site_live(&s, row->bad, row->minutes);
		site_alternate(&s, 50);
		int events = s.events;
		for (; s.open && minutes < 1000; minutes++)
			site_minute(&s, "aaa");
		if (events != row->events || minutes != row->closes_minutes) {
			print_error("%s %s/%s: %d events, closed after %d minutes\n",
				alert_kind_names[row->kind], row->bad, row->good, events, minutes);
			wrong++;
		}
		kit_clear(&s.j.k);
	}
	assert_int_equal(wrong, 0);
}

static void every_kind_of_a_monitor_has_a_row(void **state UNUSED)
{
	unsigned kinds = 1U << ALERT_PROBE | 1U << ALERT_OBJECTIVE;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		kinds |= 1U << rows[i].kind;
	assert_int_equal(kinds, (1U << ALERT_KIND_COUNT) - 1);
}

/* Makes the alert of KIND a damped one that is open. */
static void site_damp(struct site *s, enum alert_kind kind)
{
	const struct row *row = rows;

	while (row->kind != kind)
		row++;
	site_init(s, row);
	site_alternate(s, 5);
	site_minute(s, "aaa");
	assert_true(s->open);
	s->events = 0;
}

static void damping_delays_nothing_worse(void **state UNUSED)
{
	static const struct {
		enum alert_kind kind;
		const char *letters;
		enum alert_kind critical;
	} table[] = {
		{ALERT_SLOW, "CCC", ALERT_SLOW},
		{ALERT_REGIONAL, "DDD", ALERT_DOWN},
		{ALERT_UNDETERMINED, "DDD", ALERT_DOWN},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct site s;
		site_damp(&s, table[i].kind);
		site_live(&s, table[i].letters, 2);
		assert_int_equal(s.j.k.w->slot[table[i].critical].severity, SEVERITY_CRITICAL);
		assert_int_equal(s.open, table[i].kind == table[i].critical);
		kit_clear(&s.j.k);
	}
}

static void a_damped_alert_wakes_only_while_its_cause_is_there(void **state UNUSED)
{
	struct site s;

	site_damp(&s, ALERT_SLOW);
	struct outage outage = outage_of(s.j.k.w, 0, s.j.k.now_ms);
	assert_false(outage_supports(&outage, ALERT_SLOW));
	site_minute(&s, "www");
	outage = outage_of(s.j.k.w, 0, s.j.k.now_ms);
	assert_true(outage_supports(&outage, ALERT_SLOW));
	kit_clear(&s.j.k);
}

static void damping_ends(void **state UNUSED)
{
	struct site s;

	site_damp(&s, ALERT_SLOW);
	site_live(&s, "aaa", 60);
	site_alternate(&s, 1);
	site_minute(&s, "aaa");
	assert_false(s.open); /* the window has passed */
	s.j.k.w->rule.flap_changes = 0;
	s.events = 0;
	site_alternate(&s, 10);
	assert_int_equal(s.events, 19);
	kit_clear(&s.j.k);
}

static void the_calm_time_covers_three_intervals(void **state UNUSED)
{
	assert_int_equal(damping_of(6, HOUR_MS, MINUTE_MS).calm_ms, 10 * MINUTE_MS);
	assert_int_equal(damping_of(6, HOUR_MS, HOUR_MS).calm_ms, 3 * HOUR_MS);
	assert_int_equal(damping_of(6, HOUR_MS, HOUR_MS).window_ms, 18 * HOUR_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(alternation_causes_few_events),
		cmocka_unit_test(every_kind_of_a_monitor_has_a_row),
		cmocka_unit_test(damping_delays_nothing_worse),
		cmocka_unit_test(a_damped_alert_wakes_only_while_its_cause_is_there),
		cmocka_unit_test(damping_ends),
		cmocka_unit_test(the_calm_time_covers_three_intervals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
