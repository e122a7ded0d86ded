// SPDX-License-Identifier: MIT
/*
 * One cause, one alert. Each row of the table is something that happens to a target, as five voters
 * tell it, and the alerts that may come of it. Two kinds stand in one row only where people have to
 * mend two things.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/watch_kit.h"

#define VOTERS     5
#define KIND(name) (1U << ALERT_##name)

/* What one check finds. */
static const struct finding {
	char letter;
	int verdict, reason;
	int slow, certificate, loss, value;
} findings[] = {
	{'U', VERDICT_UP, REASON_OK, 0, 0, 0, 0},
	{'T', VERDICT_DOWN, REASON_HTTP_TIMEOUT, SEVERITY_CRITICAL, 0, 0, 0},
	{'R', VERDICT_DOWN, REASON_TCP_REFUSED, 0, 0, 0, 0},
	{'S', VERDICT_DOWN, REASON_HTTP_STATUS, SEVERITY_WARNING, 0, 0, 0},
	{'E', VERDICT_DOWN, REASON_TLS_EXPIRED, 0, SEVERITY_CRITICAL, 0, 0},
	{'C', VERDICT_DOWN, REASON_HTTP_STATUS, 0, SEVERITY_WARNING, 0, 0},
	{'N', VERDICT_DOWN, REASON_L3_NO_REPLY, 0, 0, SEVERITY_CRITICAL, 0},
	{'V', VERDICT_DOWN, REASON_HTTP_STATUS, 0, 0, 0, SEVERITY_WARNING},
	{'s', VERDICT_WARNING, REASON_SLOW_RESPONSE, SEVERITY_CRITICAL, 0, 0, 0},
	{'k', VERDICT_WARNING, REASON_SLOW_CONNECT, SEVERITY_CRITICAL, 0, 0, 0},
	{'c', VERDICT_WARNING, REASON_TLS_EXPIRES_SOON, 0, SEVERITY_WARNING, 0, 0},
	{'l', VERDICT_WARNING, REASON_L3_LOSS, 0, 0, SEVERITY_WARNING, 0},
	{'v', VERDICT_WARNING, REASON_CONTENT_VALUE, 0, 0, 0, SEVERITY_WARNING},
	{'b', VERDICT_WARNING, REASON_SLOW_RESPONSE, SEVERITY_CRITICAL, SEVERITY_WARNING, 0, 0},
};

static const struct finding *find(char letter)
{
	for (size_t i = 0; i < ARRAY_LEN(findings); i++)
		if (findings[i].letter == letter)
			return &findings[i];
	fail_msg("no finding '%c'", letter);
	return NULL;
}

static void tell(struct kit *k, uint32_t key, int64_t round, char letter)
{
	const struct finding *f = find(letter);
	struct vote vote = kit_vote(k, f->verdict);

	vote.reason = f->reason;
	vote.severity[THRESHOLD_SLOW] = (uint8_t)f->slow;
	vote.severity[THRESHOLD_CERTIFICATE] = (uint8_t)f->certificate;
	vote.severity[THRESHOLD_LOSS] = (uint8_t)f->loss;
	vote.severity[THRESHOLD_VALUE] = (uint8_t)f->value;
	watch_vote(k->w, key, round, &vote, k->now_ms, &k->actions);
}

struct seen {
	unsigned opened;
	int reason[ALERT_KIND_COUNT];
};

static void look(struct kit *k, struct seen *seen)
{
	for (int i = 0; i < k->actions.n; i++) {
		const struct watch_action *a = &k->actions.item[i];
		if (a->type != WATCH_OPEN)
			continue;
		seen->opened |= 1U << a->kind;
		seen->reason[a->kind] = a->reason;
	}
	k->actions.n = 0;
}

/* Everybody says its letter once an interval, in turn, and in every round at once. */
static void live(struct kit *k, const char *letters, int intervals, struct seen *seen)
{
	for (int i = 0; i < intervals * VOTERS; i++) {
		int64_t until_ms = k->now_ms + k->w->rule.interval_ms / VOTERS;
		while (k->now_ms < until_ms) {
			int64_t next_ms = watch_tick(k->w, k->now_ms, &k->actions);
			look(k, seen);
			k->now_ms = next_ms < until_ms ? next_ms : until_ms;
		}
		if (letters[i % VOTERS] != '-')
			tell(k, (uint32_t)(i % VOTERS) + 1, 0, letters[i % VOTERS]);
		look(k, seen);
		for (int r = 0; r < 2 && k->w->burst.goal != BURST_NONE; r++)
			for (uint32_t v = 0; v < VOTERS; v++) {
				k->now_ms += 10;
				if (letters[v] != '-')
					tell(k, v + 1, k->w->burst.first_round + r, letters[v]);
				look(k, seen);
			}
	}
}

static const struct {
	const char *what, *letters, *then; /* THEN: what comes of it later; NULL: it lasts */
	unsigned alerts;
	int q, u;         /* 0: 3 and 2 */
	int64_t after_ms; /* undetermined_after; 0: 2m */
} table[] = {
	{"refuses connections", "RRRRR", NULL, KIND(DOWN), 0, 0, 0},
	{"times out, which is slow", "TTTTT", NULL, KIND(DOWN), 0, 0, 0},
	{"answers with an error, slowly", "SSSSS", NULL, KIND(DOWN), 0, 0, 0},
	{"no ping comes back", "NNNNN", NULL, KIND(DOWN), 0, 0, 0},
	{"its certificate has expired", "EEEEE", NULL, KIND(DOWN), 0, 0, 0},
	{"an error, and a certificate to renew", "CCCCC", NULL, KIND(DOWN) | KIND(CERTIFICATE), 0,
		0, 0},
	{"is slow", "sssss", NULL, KIND(SLOW), 0, 0, 0},
	{"is so slow that some time out", "TTsss", NULL, KIND(SLOW), 0, 0, 0},
	{"slow, and a certificate to renew", "bbbbb", NULL, KIND(SLOW) | KIND(CERTIFICATE), 0, 0,
		0},
	{"loses pings", "lllll", NULL, KIND(LOSS), 0, 0, 0},
	{"a number is high", "vvvvv", NULL, KIND(VALUE), 0, 0, 0},
	{"times out for one region", "TUUUU", NULL, KIND(REGIONAL), 0, 0, 0},
	{"times out for one region, then for all", "TUUUU", "TTTTT", KIND(REGIONAL) | KIND(DOWN), 0,
		0, 0},
	{"nobody looks", "-----", NULL, KIND(UNDETERMINED), 0, 0, 0},
	{"nobody looks any more at what was down", "RRRRR", "-----", KIND(DOWN), 0, 0, 0},
	{"one sees it down, and the probes of most are gone", "R---U", NULL,
		KIND(REGIONAL) | KIND(UNDETERMINED), 0, 0, 0},
	{"one sees it down, where all have to say up", "RUUUU", NULL, KIND(UNDETERMINED), 0, 5, 0},
	{"the same, and undetermined later", "RUUUU", NULL, KIND(REGIONAL), 0, 5, 300000},
	{"an error, and a number is high", "VVVVV", NULL, KIND(DOWN) | KIND(VALUE), 0, 0, 0},
	{"loses pings, for some all", "NNlll", NULL, KIND(LOSS), 0, 0, 0},
	{"refuses two, and is slow for the others", "RRsss", NULL, KIND(DOWN) | KIND(SLOW), 2, 0,
		0},
};

/* Returns whether anything is wrong. No alert of a threshold says that all is well. */
static bool check(const char *what, const struct seen *seen, unsigned alerts)
{
	bool wrong = false;

	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		bool opened = seen->opened >> kind & 1;
		if (opened != (alerts >> kind & 1)) {
			print_error("%s: %s %s\n", what, alert_kind_names[kind],
				opened ? "opened, too" : "did not open");
			wrong = true;
		}
		if (opened && kind < ALERT_FAILURES && seen->reason[kind] == REASON_OK) {
			print_error("%s: %s has the reason 'ok'\n", what, alert_kind_names[kind]);
			wrong = true;
		}
	}
	return wrong;
}

static void test_causes(void **state)
{
	bool wrong = false;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct seen seen = {0};
		struct kit k;
		kit_start(&k, VOTERS, table[i].q ? table[i].q : 3, table[i].u ? table[i].u : 2);
		if (table[i].after_ms)
			k.w->rule.undetermined_after_ms = table[i].after_ms;
		live(&k, "UUUUU", 2, &seen);
		live(&k, table[i].letters, 10, &seen);
		if (table[i].then)
			live(&k, table[i].then, 10, &seen);
		wrong |= check(table[i].what, &seen, table[i].alerts);
		kit_clear(&k);
	}
	assert_false(wrong);
}

/* A target that goes up and down fails many checks, too: its flapping alert stands for both. */
static void test_flapping_is_no_rate_of_failures(void **state)
{
	struct seen seen = {0};
	struct kit k;

	(void)state;
	kit_start(&k, VOTERS, 3, 2);
	k.w->rule.flap_changes = 4;
	k.w->rule.flap_window_ms = 3600000;
	k.w->rule.failures = (struct failure_rule){1200000, 5, 50};
	k.w->rule.rounds = 0;
	live(&k, "UUUUU", 20, &seen);
	for (int i = 0; i < 12; i++) {
		live(&k, "RRRRR", 2, &seen);
		live(&k, "UUUUU", 2, &seen);
	}
	assert_false(check("goes up and down", &seen, KIND(DOWN) | KIND(FLAPPING)));
	kit_clear(&k);
}

/* The checks that find an outage are no rate of failures either, without bursts too. */
static void test_outage_is_no_rate_of_failures(void **state)
{
	(void)state;
	for (int rounds = 0; rounds <= 2; rounds += 2) {
		struct seen seen = {0};
		struct kit k;
		kit_start(&k, VOTERS, 3, 2);
		k.w->rule.failures = (struct failure_rule){1200000, 5, 50};
		k.w->rule.rounds = rounds;
		live(&k, "UUUUU", 20, &seen);
		live(&k, "RRRRR", 5, &seen);
		live(&k, "UUUUU", 20, &seen);
		assert_false(check("an outage", &seen, KIND(DOWN)));
		kit_clear(&k);
	}
}

/* An alert has the reason of its own threshold, whatever else its votes say. */
static void test_reasons(void **state)
{
	static const struct {
		const char *letters;
		enum alert_kind kind;
		int reason;
	} rows[] = {
		{"sssss", ALERT_SLOW, REASON_SLOW_RESPONSE},
		{"TTsss", ALERT_SLOW, REASON_SLOW_RESPONSE},
		{"kksUU", ALERT_SLOW, REASON_SLOW_CONNECT},
		{"bbbbb", ALERT_CERTIFICATE, REASON_TLS_EXPIRES_SOON},
		{"CCCCC", ALERT_CERTIFICATE, REASON_TLS_EXPIRES_SOON},
		{"lllll", ALERT_LOSS, REASON_L3_LOSS},
		{"vvvvv", ALERT_VALUE, REASON_CONTENT_VALUE},
		{"CCCCC", ALERT_DOWN, REASON_HTTP_STATUS},
		{"EEEEE", ALERT_DOWN, REASON_TLS_EXPIRED},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct seen seen = {0};
		struct kit k;
		kit_start(&k, VOTERS, 3, 2);
		live(&k, rows[i].letters, 3, &seen);
		assert_true(seen.opened >> rows[i].kind & 1);
		assert_int_equal(seen.reason[rows[i].kind], rows[i].reason);
		kit_clear(&k);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_causes),
		cmocka_unit_test(test_flapping_is_no_rate_of_failures),
		cmocka_unit_test(test_outage_is_no_rate_of_failures),
		cmocka_unit_test(test_reasons),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
