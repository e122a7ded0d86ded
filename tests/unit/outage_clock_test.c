// SPDX-License-Identifier: MIT
/* When a watch and the planner page, for scripted results of the probes: outage_clock.h, recheck.h and worsening.h. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/parents.h"
#include "tests/outages/routing.h"
#include "tests/unit/watch_kit.h"

#define ZERO_MS (1000 * MINUTE_MS)
#define END_S   1800

/*
 * A script is "SECOND:LETTERS …", with a letter for what each probe sees from then on: U up, D a refused connection, 5 status 502,
 * B a ban, S a critical response time, - nothing. Before it, all see U.
 */
struct row {
	const char *name, *script, *expected;
	int interval_s, after_s, recovered_after_s, edit_at_s, stall_at_s, parent_until_s;
	bool no_rounds, no_wait, shared;
};

struct play {
	const struct row *row;
	struct kit k;
	struct routing routing;
	struct watch_action order;
	int ordered_s;
};

static char letter_at(const char *script, int voter, int second)
{
	char letter = 'U', *end;

	for (const char *at = script; at && strtol(at, &end, 10) <= second; at = strchr(end, ' '))
		letter = end[1 + voter];
	return letter;
}

static void evaluate(struct play *p, int second)
{
	struct watch_actions actions = {0};
	char text[64];

	p->k.next_ms = watch_tick(p->k.w, p->k.now_ms, &actions);
	for (const struct watch_action *a = actions.item; a < actions.item + actions.n; a++) {
		if (a->type == WATCH_ORDER_BURST) {
			p->order = *a;
			p->ordered_s = second;
		}
		if (a->type != WATCH_CHANGE || (!a->worse_since_ms && a->kind != ALERT_FLAPPING))
			continue;
		snprintf(text, sizeof(text), "%d %s", second, a->worse_since_ms ? "worse" : "news");
		kit_say(&p->k, text);
	}
	int64_t planned_ms = routing_follow(&p->routing, p->k.w, &actions, p->k.now_ms);
	if (planned_ms < p->k.next_ms)
		p->k.next_ms = planned_ms;
	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		if (!(p->routing.sent[PAGER] >> kind & 1))
			continue;
		snprintf(text, sizeof(text), "%d %s!%s", second, alert_kind_names[kind],
			recheck_has_timed_out(p->k.w) ? " unchecked" : "");
		kit_say(&p->k, text);
	}
}

static void check(struct play *p, int voter, int64_t round, int second)
{
	char letter = letter_at(p->row->script, voter, second);
	struct vote vote = kit_vote(&p->k, letter == 'U'   ? VERDICT_UP
					   : letter == 'S' ? VERDICT_WARNING
							   : VERDICT_DOWN);

	if (letter == '5' || letter == 'B')
		vote.reason = REASON_HTTP_STATUS;
	vote.refusal = letter == 'B' ? REFUSAL_FORBIDDEN : REFUSAL_NONE;
	vote.severity[THRESHOLD_SLOW] = letter == 'S' ? SEVERITY_CRITICAL : SEVERITY_NONE;
	if (letter != '-' && watch_take(p->k.w, (uint32_t)voter + 1, round, &vote, p->k.now_ms))
		evaluate(p, second);
}

static void edit(struct play *p, int second)
{
	struct watch *old = p->k.w;
	struct watch_rule rule = old->rule;
	struct kit next;

	rule.revision++;
	kit_init(&next, &rule, old->n_voters);
	watch_carry(next.w, old);
	free(old);
	p->k.w = next.w;
	evaluate(p, second);
	for (int i = 0; i < next.w->n_voters; i++)
		check(p, i, 0, second);
}

/* The first probe checks at second 0, and the others are spread over the interval. An order takes a second. */
static void play_second(struct play *p, int second)
{
	int n = p->k.w->n_voters, interval_s = (int)(p->k.w->rule.interval_ms / 1000);
	int late_s = second - p->ordered_s - 1, stall_s = p->row->stall_at_s;
	bool was_held = p->k.w->held;
	const struct watch_action order = p->order;

	p->k.now_ms = ZERO_MS + second * SECOND_MS;
	p->k.w->held = stall_s != 0 && second >= stall_s && second < stall_s + 30;
	if (p->row->parent_until_s != 0 && (second == 0 || second == p->row->parent_until_s)) {
		watch_block(p->k.w, second == 0 ? BLOCK_PARENT : BLOCK_NONE, p->k.now_ms);
		evaluate(p, second);
	}
	if (second == p->row->edit_at_s && second != 0)
		edit(p, second);
	for (int i = 0; i < n; i++) {
		if (late_s >= 0 && late_s % 3 == 0 && late_s / 3 < order.rounds)
			check(p, i, order.first_round + late_s / 3, second);
		else if ((second - i * interval_s / n) % interval_s == 0)
			check(p, i, 0, second);
	}
	if (p->k.now_ms >= p->k.next_ms || p->k.w->held != was_held)
		evaluate(p, second);
}

static bool play(const struct row *row)
{
	int n = (int)strcspn(strchr(row->script, ':') + 1, " ");
	struct watch_rule rule = kit_rule(n, n / 2 + 1, n == 3 || n == 5 ? 2 : 1);
	struct play p = {.row = row, .routing.wake_after_ms = row->no_wait ? 0 : 2 * MINUTE_MS};

	rule.interval_ms = row->interval_s ? row->interval_s * SECOND_MS : MINUTE_MS;
	rule.undetermined_after_ms = watch_undetermined_after_ms(rule.interval_ms, UNSET);
	rule.after_ms = row->after_s * SECOND_MS;
	rule.recovered_after_ms = row->recovered_after_s * SECOND_MS;
	rule.rounds = row->no_rounds ? 0 : 2;
	rule.dispute_ms = MINUTE_MS;
	rule.waits_for_shared = true;
	rule.flap_changes = 6;
	rule.flap_window_ms = HOUR_MS;
	kit_init(&p.k, &rule, n);
	p.k.check_ms = 0;
	for (uint32_t key = 1; row->shared && key <= 2; key++)
		watch_place(p.k.w, key, 1, 0);
	for (int second = -END_S; second < END_S; second++)
		play_second(&p, second);
	bool is_right = strcmp(p.k.log, row->expected) == 0;
	if (!is_right)
		print_error("%s: \"%s\"\n", row->name, p.k.log);
	kit_clear(&p.k);
	return is_right;
}

#define DEPLOYS "-900:555 -880:UUU -600:555 -580:UUU -300:555 -280:UUU "

static void pages_follow_the_votes(void **state UNUSED)
{
	// clang-format off
	static const struct row rows[] = {
		{"all fail", "0:DDD", .expected = "122 down!"},
		{"all fail briefly", "0:DDD 119:UUU", .expected = ""},
		{"rare checks, long outage", "0:D", "121 down!", .interval_s = 600},
		{"rare checks, a restart", "0:D 20:U", "", .interval_s = 600},
		{"rare checks, a restart and a broken path", "-900:DUU 200:DDD 220:DUU", "", .interval_s = 600},
		{"rare checks, a restart and a broken server", "-900:5UU 200:555 220:5UU", "", .interval_s = 600},
		{"no extra checks", "0:D 20:U", "120 down!", .interval_s = 600, .no_rounds = true},
		{"nobody can check again", "0:DDD 30:---", .expected = "133 down! unchecked"},
		{"wake_after: 0s", "0:DDD", "4 down!", .no_wait = true},
		{"slow for long", "0:S", "122 slow!", .interval_s = 600},
		{"slow briefly", "0:S 20:U", "", .interval_s = 600},
		{"most see an error of the target", "0:55U", .expected = "122 down!"},
		{"disputed", "0:DDU", .expected = "482 down!"},
		{"disputed, with an edit", "0:DDU", "482 down!", .edit_at_s = 50},
		{"disputed, with a stall", "0:DDU", "482 down!", .stall_at_s = 50},
		{"disputed, with a recovery of 20 s", "0:DDU 300:UUU 320:DDU", .expected = "523 down!"},
		{"disputed, and the third probe reboots", "0:DDU 180:DD- 300:DDU 400:UUU", .expected = ""},
		{"a brief outage next to two broken paths", "0:DDU 150:DDD 240:UUU", .expected = ""},
		{"one provider", "0:DDU", "905 down!", .shared = true},
		{"one provider, with a recovery of a minute", "0:DDU 600:UUU 660:DDU", "1065 down!", .shared = true},
		{"alert.after, with a stall", "0:DDD", "304 down!", .after_s = 300, .stall_at_s = 200},
		{"alert.after, with an edit", "0:DDD", "304 down!", .after_s = 300, .edit_at_s = 200},
		{"it recovers after its parent", "0:DDD 390:UUU", "", .parent_until_s = 300},
		{"it outlasts its parent", "0:DDD", "421 down!", .parent_until_s = 300},
		{"an outage under the alert of a deploy", "0:555 20:UUU 180:DDD", "302 worse; 302 down!", .recovered_after_s = 300},
		{"slow before and after an outage", "0:S 60:D 300:S 400:U", .expected = "180 down!"},
		{"a crash loop", "0:555 80:UUU 100:555 180:UUU", .expected = "147 down!"},
		{"a restart after an outage", "0:555 600:UUU 660:555 720:UUU", .expected = "122 down!"},
		{"a second outage", "0:555 600:UUU 660:555", .expected = "122 down!; 782 down!"},
		{"deploys", DEPLOYS "0:555 20:UUU", .expected = ""},
		{"an outage after deploys", DEPLOYS "0:555 480:UUU", .expected = "122 worse; 122 flapping!; 484 news"},
		{"two outages after deploys", DEPLOYS "0:555 180:UUU 300:555 480:UUU", .expected = "122 worse; 122 flapping!; 184 news; 422 worse; 422 flapping!; 484 news"},
		{"an outage after a ban", "0:BBB 600:555 900:BBB 1200:555", .expected = "122 down!; 741 worse; 741 down!"},
		{"a deploy during a ban", "0:BBB 600:555 660:BBB", .expected = "122 down!"},
		{"a ban becomes an outage before the page", "0:BBB 60:555", .expected = "122 down!; 201 worse"},
		{"a dispute ends", "0:DDU 640:DDD", .expected = "482 down!; 761 worse; 761 down!"},
		{"one of two is dead", "-900:U-", .expected = ""},
		{"and the other one reboots", "-900:U- 0:-- 100:U-", .expected = ""},
		{"and the other one dies", "-900:U- 0:--", .expected = "132 worse; 132 undetermined! unchecked"},
		{"and the target restarts", "-900:U- 0:D- 100:U-", .expected = ""},
		{"and the target fails twice", "-900:U- 0:D- 300:U- 600:D-", .expected = "120 worse; 120 undetermined!; 720 worse; 720 undetermined!"},
		{"a probe dies with the target", "0:D-", .expected = "120 undetermined!"},
		{"one of two fails", "0:DU", .expected = ""},
		{"two of the remaining three fail", "-900:UUU- 0:DDU-", .expected = "482 worse; 482 undetermined!"},
	};
	// clang-format on
	int wrong = 0;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		wrong += !play(&rows[i]);
	assert_int_equal(wrong, 0);
}

static void a_banned_parent_explains_only_bans(void **state UNUSED)
{
	for (int bans = 0; bans < 4; bans++) { /* a bit for the parent, and one for the child */
		struct kit k[2];
		for (int i = 0; i < 2; i++) {
			kit_start_down(&k[i]);
			k[i].w->wake_after_ms = 2 * MINUTE_MS;
			for (int v = 0; v < 3 && bans >> i & 1; v++)
				k[i].w->voter[v].scheduled.refusal = REFUSAL_FORBIDDEN;
		}
		const struct watch *parent = k[0].w;
		assert_int_equal(parents_find_block(k[1].w, &parent, 1, NULL),
			bans == 1 ? BLOCK_NONE : BLOCK_PARENT);
		kit_clear(&k[0]);
		kit_clear(&k[1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(pages_follow_the_votes),
		cmocka_unit_test(a_banned_parent_explains_only_bans)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
