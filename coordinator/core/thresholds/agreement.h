// SPDX-License-Identifier: MIT
/*
 * Compares the values that the seats of a monitor see (expect.same), and decides about the alerts
 * `differs` and `changed`. Pure. The watch of the monitor says who votes, and whose votes count.
 *
 * A seat has the value that more than half of its voters see in fresh, successful checks. The
 * AGREED value is that of more than half of all seats, including silent ones. A mixed value (the
 * addresses of one check differ) is never agreed.
 *
 * A voter is APART while its seat has its value, that value is not agreed, and it is mixed or
 * another seat has another one. The time counts from the first such evaluation. It begins anew when
 * the voter's value changes or is agreed, and runs on during silence and failed checks.
 *
 * DIFFERS opens when two checks saw different values, and both began differs_after_ms or more after
 * one of the voters became APART. The other one must have the agreed value or, if there is none,
 * have been apart as long. For a mixed value, one such check is enough. So only checks open the
 * alert, and the passing of time does not. It closes when a value is agreed and no seat has another
 * one. A silent voter holds it open for REMEMBERED_MS, unless it last saw the agreed value.
 *
 * CHANGED opens when the agreed value has not been the accepted one for after_ms, and closes when
 * it is again. These are accepted: the first agreed value, one that is first agreed during a
 * maintenance, and that of an alert which a person has closed.
 *
 * A voter ALTERNATES when it has twice returned to a value that it had left, until its value has
 * been steady for half of the window of the damping. `changed` neither closes nor moves on to a
 * value to which a voter has returned, until that voter has seen it in three checks in a row and
 * does not alternate. So two servers with different values open one alert, which says so.
 *
 * Laws (tests/prop/agreement_prop.c):
 * 1. A release that reaches all seats within differs_after_ms opens no `differs`.
 * 2. A seat that keeps an old value opens `differs` within two more intervals.
 * 3. Half of the seats, or fewer, cannot open `changed` or get a value accepted.
 * 4. A value that changes with each check opens nothing.
 * 5. Silence closes no `changed`, and no `differs` before REMEMBERED_MS.
 * 6. Once `changed` says that values alternate, nothing more happens while they do.
 */
#ifndef QUORATE_CORE_AGREEMENT_H
#define QUORATE_CORE_AGREEMENT_H

#include "coordinator/core/watch.h"
#include "quorate/seen.h"

struct agreement_rule {
	int64_t differs_after_ms;
	bool changed; /* the alert `changed` is enabled */
};

/* With the current value, this recognizes a rotation of eight servers. More costs memory. */
#define AGREEMENT_PAST 7

/* The last values that a voter has seen. */
struct agreement_voter {
	uint32_t key;
	struct seen_hash value; /* zero: none so far */
	bool mixed;
	bool current;    /* the newest result has `value`; false: it failed, or has no value */
	uint8_t changes; /* checks in a row that saw another value than the one before */
	uint8_t repeats; /* checks in a row that saw the same value as the one before */
	uint8_t returns; /* how often it has returned to a value of `past` */
	bool returned;   /* it had seen `value` before, with other values in between */
	/* The other values since it was last steady, the newest first. */
	struct seen_hash past[AGREEMENT_PAST];
	int64_t changed_at_ms; /* arrival of the first result with `value` */
	int64_t checked_at_ms; /* start of the check */
	/* Arrival of its result; without a value, when the voter got its seat. */
	int64_t heard_at_ms;
	int64_t apart_since_ms; /* 0: it is not apart */
};

struct agreement {
	struct seen_hash accepted;  /* zero: none so far */
	struct seen_hash announced; /* the new value in the alert `changed` */
	/* The last agreed value, which is announced after alert.after. */
	struct seen_hash candidate;
	int64_t candidate_since_ms;
	/* The alert `changed` says that its value alternates with the accepted one. */
	bool alternating;
	struct damper differs;
	int n_voters;
	struct agreement_voter *voter; /* owned by the caller; in the order of the watch's voters */
};

/* The state of an alert. DISMISSED: a person has closed it, and its cause has not ended. */
enum agreement_alert { AGREEMENT_NO_ALERT, AGREEMENT_OPEN, AGREEMENT_DISMISSED };

/* What the seats see at one instant. */
struct agreement_view {
	int agreed;              /* a voter that has the agreed value; -1: none is agreed */
	int agreeing;            /* the number of seats with that value */
	int speaker[SEATS_MAX];  /* for each seat, a voter that has its value; -1: it has none */
	bool counts[VOTERS_MAX]; /* the voter has a fresh value, and is not excluded */
};

struct agreement_actions {
	struct agreement_view view;
	/* `accepted` has changed: to the value of the dismissed alert, or to the agreed one. */
	bool accepted_announced, accepted_agreed;
	enum alert_step differs, changed;
	bool same_value; /* the CHANGE of `changed` reports only that the values alternate */
	int64_t differs_since_ms; /* if `differs` opens: when the difference began */
};

/* Whether the voters of A are those of W. If not, call agreement_set_voters(). */
bool agreement_has_same_voters(const struct agreement *a, const struct watch *w);
/* Makes A use the array VOTERS (w->n_voters entries). Voters that stay keep their values. */
void agreement_set_voters(
	struct agreement *a, const struct watch *w, struct agreement_voter *voters, int64_t now_ms);
/*
 * Records SEEN, the value in the result that has just become the newest vote of voter INDEX in W.
 * Returns false if the check failed or has no value.
 */
bool agreement_record_value(struct agreement *a, const struct watch *w, int index,
	const struct seen_value *seen, int64_t now_ms);
void agreement_get_view(const struct agreement *a, const struct watch *w, int64_t now_ms,
	struct agreement_view *view);
/* Whether the value of V changes too often to be compared. */
bool agreement_is_volatile(const struct agreement_voter *v);
bool agreement_alternates(const struct agreement_voter *v, const struct watch *w, int64_t now_ms);
/* Whether voter INDEX, whose seat has no value now, keeps an open `differs` from closing. */
bool agreement_is_awaited(const struct agreement *a, const struct watch *w,
	const struct agreement_view *view, int index, int64_t now_ms);
/*
 * Evaluates A, given the states of its two alerts. Returns when to call again if no result arrives;
 * INT64_MAX: never.
 */
int64_t agreement_tick(struct agreement *a, const struct agreement_rule *rule,
	const struct watch *w, enum agreement_alert differs, enum agreement_alert changed,
	int64_t now_ms, struct agreement_actions *out);

#endif
