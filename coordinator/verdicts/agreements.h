// SPDX-License-Identifier: MIT
/* Runs core/agreement.c for the monitors with expect.same. For other monitors, these functions do nothing. */
#ifndef QUORATE_VERDICTS_AGREEMENTS_H
#define QUORATE_VERDICTS_AGREEMENTS_H

#include "coordinator/core/agreement.h"
#include "coordinator/verdicts/internal.h"

#include <openssl/sha.h>

/* The state of one monitor. Unlike its watch it outlasts a pause, so that a change during the pause is noticed. */
struct comparison {
	struct id id;
	int64_t revision; /* of the monitor */
	uint8_t source
		[SHA256_DIGEST_LENGTH]; /* a hash of the options that determine the value; another one begins anew */
	struct agreement_rule rule;
	struct agreement a;
	json_t *accepted, *announced; /* the values of `a` as in results; NULL: there is none */
	json_t *seen;                 /* an array with the last value of each voter, or null */
	UT_hash_handle hh;
};

/* ---- agreements.c */
/* To be called for each monitor at the start, and when it has changed, before a pause withdraws its alerts. */
void agreements_follow(struct verdicts *v, const struct registered *entry);
void agreements_remove(struct verdicts *v, const struct id *monitor);
/* At the start: reads the accepted values, and then takes each ALERT of the kinds differs and changed. */
void agreements_load(struct verdicts *v);
void agreements_restore(struct verdicts *v, const struct alert *alert);
void agreements_clear(struct verdicts *v);
/* The watch of WD has just taken VOTE of probe KEY, whose result has SEEN. */
void agreements_take(struct watched_monitor *wd, uint32_t key, const struct vote *vote,
	const struct seen_value *seen);
/* The sentence about the values that the seats see now, and their VOTES, as new references. NULL: the values do not differ. */
json_t *agreements_difference(struct watched_monitor *wd, json_t **votes);
/* To be called after each evaluation of WD. Returns the next instant for one, which is NEXT_MS or earlier. */
int64_t agreements_judge(struct watched_monitor *wd, int64_t now_ms, int64_t next_ms);
/* The comparison of WD, with the voters of its watch; NULL: it has none. */
struct comparison *agreements_of(const struct watched_monitor *wd);
enum agreement_alert agreements_alert(
	const struct verdicts *v, enum alert_kind kind, const struct id *monitor);

/* ---- agreement_evidence.c: all functions return new references */
/* {"region", "seen"} for each seat that has a value in VIEW. */
json_t *agreement_evidence_seats(const struct watched_monitor *wd, const struct comparison *c,
	const struct agreement_view *view);
/* {"agreed", "accepted", "findings"}; NULL: WD compares nothing. */
json_t *agreement_evidence_explain(const struct watched_monitor *wd, int64_t now_ms);

#endif
