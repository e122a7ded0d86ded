// SPDX-License-Identifier: MIT
/*
 * Compares the value that each seat sees with those of the other seats and with the accepted one,
 * for monitors with expect.same. core/thresholds/agreement.c decides. For other monitors, these
 * functions do nothing.
 */
#ifndef QUORATE_VERDICTS_AGREEMENTS_H
#define QUORATE_VERDICTS_AGREEMENTS_H

#include "coordinator/core/thresholds/agreement.h"
#include "coordinator/verdicts/internal.h"

#include <openssl/sha.h>

/*
 * The comparison state of one monitor. Unlike the watch, it survives a pause, so that a change
 * during the pause is detected.
 */
struct comparison {
	struct id id;
	int64_t revision; /* of the monitor */
	/*
	 * A hash of the options that determine the value. If it changes, the comparison starts
	 * over.
	 */
	uint8_t source[SHA256_DIGEST_LENGTH];
	struct agreement_rule rule;
	struct agreement a;
	/*
	 * The value that changes are measured against, and the new value that the `changed` alert
	 * reports; NULL: none. The field `a` has their hashes.
	 */
	json_t *accepted, *announced;
	json_t *seen; /* an array with the last value of each voter, or null */
	UT_hash_handle hh;
};

/* ---- agreements.c */
/*
 * Updates the comparison from the monitor's definition. Call at startup and after each change,
 * before a pause withdraws the monitor's alerts.
 */
void agreements_update_monitor(struct verdicts *v, const struct registered *entry);
void agreements_remove(struct verdicts *v, const struct id *monitor);
/*
 * At startup, the first function loads the accepted values, and the second then restores each
 * `differs` or `changed` ALERT.
 */
void agreements_load(struct verdicts *v);
void agreements_restore(struct verdicts *v, const struct alert *alert);
void agreements_clear(struct verdicts *v);
/* Records the value SEEN by the probe KEY. Call after watch_take() has accepted its VOTE. */
void agreements_record_value(struct watched_monitor *wd, uint32_t key, const struct vote *vote,
	const struct seen_value *seen);
/*
 * Returns a sentence that describes the seats' current values, and sets *VOTES; both are new
 * references. Returns NULL if the values do not differ.
 */
json_t *agreements_describe_difference(struct watched_monitor *wd, json_t **votes);
/*
 * Opens, changes or closes the `differs` and `changed` alerts. Call after each evaluation of WD.
 * Returns the time of the next evaluation, which is NEXT_MS or earlier.
 */
int64_t agreements_evaluate(struct watched_monitor *wd, int64_t now_ms, int64_t next_ms);
/* Returns the comparison of WD, updated to the current voters, or NULL if it has none. */
struct comparison *agreements_get_comparison(const struct watched_monitor *wd);
/* Whether the alert of KIND about MONITOR is open, closed manually, or absent. */
enum agreement_alert agreements_alert_state(
	const struct verdicts *v, enum alert_kind kind, const struct id *monitor);

/* ---- agreement_evidence.c: all functions return new references */
/* {"region", "seen"} for each seat that has a value in VIEW. */
json_t *agreement_evidence_seats(const struct watched_monitor *wd, const struct comparison *c,
	const struct agreement_view *view);
/*
 * The findings for `quorate explain`: {"agreed", "accepted", "findings"}. NULL if WD has no
 * expect.same.
 */
json_t *agreement_evidence_explain(const struct watched_monitor *wd, int64_t now_ms);

#endif
