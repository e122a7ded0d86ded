// SPDX-License-Identifier: MIT
/*
 * A comparison with its watch and its two alerts, on virtual time. A letter stands for a result: a to z are values, M is a mixed
 * one, D a failed check, ? a check without a value, and - silence.
 */
#ifndef QUORATE_TESTS_AGREEMENT_KIT_H
#define QUORATE_TESTS_AGREEMENT_KIT_H

#include "coordinator/core/thresholds/agreement.h"
#include "tests/unit/watch_kit.h"

struct jury {
	struct kit k;
	struct agreement_rule rule;
	struct agreement a;
	struct agreement_voter voter[VOTERS_MAX];
	enum agreement_alert differs, changed;
	int64_t due_ms;
	char log[512]; /* "differs", "agrees", "changed b", "alternates b", "back" and "accept a", joined by blanks */
};

static inline void jury_init(struct jury *j, int seats, int per_seat, int64_t interval_ms)
{
	struct watch_rule rule = kit_rule(seats, seats / 2 + 1, seats / 2 + 1);

	memset(j, 0, sizeof(*j));
	rule.interval_ms = interval_ms;
	rule.flap_changes = 6;
	rule.flap_window_ms = 3600000;
	kit_init(&j->k, &rule, seats * per_seat);
	j->rule = (struct agreement_rule){DIFFERS_AFTER_DEFAULT_MS, true};
	agreement_set_voters(&j->a, j->k.w, j->voter, j->k.now_ms);
}

static inline void jury_say(struct jury *j, const char *word, const struct seen_hash *value)
{
	size_t n = strlen(j->log);

	snprintf(j->log + n, sizeof(j->log) - n, "%s%s%s%.1s", n ? " " : "", word, value ? " " : "",
		value ? (const char *)value->byte : "");
}

static inline void jury_tick(struct jury *j)
{
	struct agreement_actions did;

	j->due_ms =
		agreement_tick(&j->a, &j->rule, j->k.w, j->differs, j->changed, j->k.now_ms, &did);
	if (did.accepted_agreed || did.accepted_announced)
		jury_say(j, "accept", &j->a.accepted);
	if (did.differs != ALERT_STEP_NONE) {
		j->differs = did.differs == ALERT_STEP_OPEN ? AGREEMENT_OPEN : AGREEMENT_NO_ALERT;
		jury_say(j, j->differs == AGREEMENT_OPEN ? "differs" : "agrees", NULL);
	}
	if (did.changed == ALERT_STEP_CLOSE) {
		j->changed = AGREEMENT_NO_ALERT;
		jury_say(j, "back", NULL);
	} else if (did.changed != ALERT_STEP_NONE) {
		assert_int_equal(did.changed == ALERT_STEP_CHANGE, j->changed == AGREEMENT_OPEN);
		j->changed = AGREEMENT_OPEN;
		jury_say(j, j->a.alternating ? "alternates" : "changed", &j->a.announced);
	}
}

/* A check of VOTER ends now. VERSION tells values with the same LETTER apart. */
static inline void jury_sees(struct jury *j, int voter, char letter, uint32_t version)
{
	struct vote vote = kit_vote(&j->k, letter == 'D' ? VERDICT_DOWN : VERDICT_UP);
	struct seen_value seen = {
		.hash = {{letter == '?' ? 0 : (uint8_t)letter}}, .mixed = letter == 'M'};

	memcpy(seen.hash.byte + 4, &version, sizeof(version));
	if (letter != '-') {
		assert_true(watch_take(j->k.w, j->k.w->voter[voter].key, 0, &vote, j->k.now_ms));
		(void)agreement_record_value(&j->a, j->k.w, voter, &seen, j->k.now_ms);
	}
	jury_tick(j);
}

/* All voters check once in each of INTERVALS, and see LETTERS. Returns what has happened. */
static inline const char *jury_live(struct jury *j, const char *letters, int intervals)
{
	j->log[0] = '\0';
	for (int n = 0; n < intervals; n++) {
		j->k.now_ms += j->k.w->rule.interval_ms;
		for (int i = 0; letters[i]; i++)
			jury_sees(j, i, letters[i], 0);
	}
	return j->log;
}

#endif
