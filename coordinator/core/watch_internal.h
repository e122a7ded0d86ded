// SPDX-License-Identifier: MIT
/*
 * Private to the watch: watch.c takes votes in, burst.c confirms, and alerting.c turns what is
 * confirmed into states and alerts. A struct evaluation is what the scheduled votes say at one
 * instant. It lives on the stack.
 *
 * Each *_next_at() function lowers *NEXT_MS to the time at which its module needs the next
 * evaluation, as next_at() does.
 */
#ifndef QUORATE_CORE_WATCH_INTERNAL_H
#define QUORATE_CORE_WATCH_INTERNAL_H

#include "coordinator/core/watch.h"

struct evaluation {
	int64_t now_ms;
	struct ballot ballot[VOTERS_MAX];
	enum fate fate[VOTERS_MAX];
	struct tally tally;
	enum decision decision;
	/* A bit for each voter with a fresh down vote, and with a fresh up or warning vote. */
	uint64_t down, working;
	struct watch_actions *actions;
	/* The action of this evaluation for each kind of alert; NULL: there is none. */
	struct watch_action *reported[ALERT_VOTED_COUNT];
};
static_assert(VOTERS_MAX <= 64, "a bit for each voter");

/* Whether voter I has a fresh down vote (DOWN false: a fresh up or warning vote). */
static inline bool evaluation_has_vote(const struct evaluation *s, int i, bool down)
{
	return (down ? s->down : s->working) >> i & 1;
}

/* Whether a condition that began at SINCE_MS (0: it does not hold) has lasted for AFTER_MS. */
static inline bool lasted(int64_t since_ms, int64_t after_ms, int64_t now_ms)
{
	return since_ms != 0 && now_ms - since_ms >= after_ms;
}

/* ---- watch.c */
/* The revision and the age limit by which quorum_count() selects the votes of W. */
struct quorum_view watch_view(const struct watch *w, int64_t now_ms);
/* Appends a zeroed action of TYPE to s->actions, and returns it for the caller to fill in. */
struct watch_action *evaluation_act(struct evaluation *s, enum watch_action_type type);
/* The decision from the votes whose checks began after SINCE_MS. */
enum decision evaluation_decision_since(
	const struct watch *w, const struct evaluation *s, int64_t since_ms);
/* Sets *NEXT_MS to AT_MS if that is earlier, and later than NOW_MS. */
void next_at(int64_t at_ms, int64_t now_ms, int64_t *next_ms);

/* ---- notes.c */
#define NOTES_SIZE(votes) (sizeof(struct watch_notes) + (votes) * sizeof(struct vote))
/* Copies the notes of FROM, except the votes of rounds, to NOTES and RARE, and makes W use them. */
void notes_copy(struct watch *w, struct watch_notes *notes, struct rare_notes *rare,
	const struct watch *from);

/* ---- remembered.c: how silent voters count while an alert is open */
/*
 * How long the last vote of a silent voter holds against a quorum of fresh ones. A shorter time
 * risks a false recovery; a longer one keeps an alert open after its probes are gone.
 */
#define REMEMBERED_MS 3600000
/* Whether a vote with this fate is fresh and valid, even if its seat outvotes it. */
bool fate_is_valid_vote(enum fate fate);
/* Remembers what each voter says now, for the time when it is silent. */
void remembered_record_votes(struct watch *w, const struct evaluation *s);
/*
 * Like quorum_decide(). But while W is down, a silent seat whose last vote was down still counts as
 * down. If that prevents a recovery, the decision is UNDETERMINED.
 */
enum decision remembered_decide(const struct watch *w, const struct quorum_view *view,
	const struct ballot *ballots, const enum fate *fates, const struct tally *tally);
/* The number of seats that say down now, or are silent and said so last. */
int remembered_count_down_seats(const struct watch *w, const struct evaluation *s);
/*
 * Returns the severity that BALLOTS justify for the alert KIND, and whether it may close. KIND is
 * ALERT_FAILURES or the kind of a threshold. While the alert is open, silent voters count with
 * their last votes, so that silence neither closes it nor lowers its severity.
 */
struct alert_signal remembered_signal(const struct watch *w, int64_t now_ms, enum alert_kind kind,
	const struct ballot *ballots, const enum fate *fates);

/* ---- burst.c: confirmation */
#define ROUND_SLACK_MS 2000 /* added to the timeout, for the delivery of order and result */
enum burst_outcome { BURST_GOING_ON, BURST_CONFIRMED, BURST_FAILED };
/* When the last voter begins ROUND of the newest burst. */
int64_t burst_round_at(const struct watch *w, int round);
/* The instant from which ROUND of the running burst waits for no more results. */
int64_t burst_deadline(const struct watch *w, int round);
/* Evaluates the running burst and the scheduled votes. A confirmed change toggles w->down. */
void burst_advance(struct watch *w, struct evaluation *s);
/* Orders a burst if a vote needs confirmation. */
void burst_begin(struct watch *w, struct evaluation *s);
void burst_cancel(struct watch *w);
void burst_next_at(const struct watch *w, const struct evaluation *s, int64_t *next_ms);

/* ---- outage_times.c */
void outage_times_record(const struct watch *w, struct watch_voter *v, const struct vote *vote);
/* Tracks the start of an outage. Call in each evaluation, before w->down may change. */
void outage_times_update(struct watch *w, const struct evaluation *s);
/* Sets the start or end of the outage. Call when w->down has just changed. */
void outage_times_record_change(struct watch *w, int64_t now_ms);
/* AT_MS, or the end of the last maintenance or pause if that is later. */
int64_t outage_times_clamp_start(const struct watch *w, int64_t at_ms);

/* ---- dispute.c */
/*
 * Applies the rules for disputes to the running burst towards DOWN. OUTCOME is the result of its
 * rounds alone. Returns the final outcome.
 */
enum burst_outcome dispute_decide_burst(
	struct watch *w, struct evaluation *s, enum burst_outcome outcome);
/* Whether scheduled votes that would confirm an outage without a burst have to wait. */
bool dispute_delays_confirmation(struct watch *w, const struct evaluation *s);
/* Ends a dispute when the outage is confirmed, or the votes show that the target works. */
void dispute_end_if_over(struct watch *w, const struct evaluation *s);
void dispute_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

/* ---- shared_fault.c */
/*
 * Reports a shared fault in the regional alert. Call after each decision about that alert.
 * WAS_OPEN: it was open before the decision.
 */
void shared_fault_report(struct watch *w, struct evaluation *s, bool was_open);

/* ---- second_opinion.c: only for a watch that has `opinions` */
/* Requests a second opinion for each seat whose entry in VOTERS is not 0, once per burst. */
void second_opinion_request(
	struct watch *w, struct evaluation *s, const uint32_t voters[SEATS_MAX]);

/* ---- confirm_pace.c */
/*
 * Returns false if VOTE of V in ROUND must be discarded. A status 429 may instead lose its verdict,
 * and may cancel the burst.
 */
bool confirm_pace_filter_vote(struct watch *w, const struct watch_voter *v, int64_t round,
	struct vote *vote, int64_t now_ms);
/*
 * Whether a new burst at AT_MS must be omitted. It must if an earlier burst has failed, and
 * scheduled checks are due to override the bursts within an interval (confirm_pace.h).
 */
bool confirm_pace_blocks_burst(const struct watch *w, int64_t at_ms);
/*
 * Updates the pace and the timer of the override. Returns true if scheduled checks have
 * contradicted w->down for long enough to change it without a burst.
 */
bool confirm_pace_update_override(struct watch *w, const struct evaluation *s);
void confirm_pace_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

/* ---- flapping.c */
/* Records a change of w->down. The times of the outage must be set already. */
void flapping_record_change(struct watch *w, int64_t now_ms);
/*
 * Counts the present outage if its down alert is due. Not to be called while the votes show a
 * recovery.
 */
void flapping_count_outage(struct watch *w, int64_t now_ms);
/* Restarts the stable period that ends flapping. Call while w->held is set. */
void flapping_restart_hold_down(struct watch *w, int64_t now_ms);
/* Forgets all changes; an open alert ends in the usual way. */
void flapping_forget(struct watch *w);
/* Once the votes on a new revision agree with the known state, a change is no longer the edit's. */
void flapping_accept_revision(struct watch *w, const struct evaluation *s);
void flapping_end_if_stable(struct watch *w, const struct evaluation *s);
void flapping_update_alert(struct watch *w, struct evaluation *s);
void flapping_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

/* ---- trends.c: the rate of failures */
/* Counts a scheduled result, which has become the vote of V. */
void failures_count_check(struct watch *w, struct watch_voter *v, int64_t now_ms);
/*
 * Removes the failures that led to a confirmed outage from the rates, because the down alert
 * reports them.
 */
void failures_discount_outage(struct watch *w);
void failures_forget(struct watch *w);
void failures_update_alert(struct watch *w, struct evaluation *s);
void trends_next_at(const struct watch *w, const struct evaluation *s, int64_t *next_ms);

/* ---- thresholds.c */
void thresholds_update_alerts(struct watch *w, struct evaluation *s);
/* The reason of the fresh votes that cross T; REASON_OK: none does. */
int thresholds_reason(const struct watch *w, const struct evaluation *s, enum threshold t);
/* Whether an open alert of a threshold explains all votes that say down. If a target is slow, some
 * of its checks time out. */
bool thresholds_explain_failures(const struct watch *w, const struct evaluation *s);

/* ---- certificate_alert.c */
/*
 * Records the certificates in the new votes (sightings.h). SIGNAL comes in as the quorum's result
 * for the threshold. An expiring certificate that is still served can raise its severity, and keeps
 * the alert from closing.
 */
void certificate_alert_evaluate(
	struct watch *w, const struct evaluation *s, struct alert_signal *signal);
/* Whether no certificate is tracked. */
bool certificate_alert_is_idle(const struct watch *w);
void certificate_alert_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms);

/* ---- worsening.c */
/* Adds a WATCH_CHANGE for the open alert of KIND; see watch_action.worse_since_ms. */
struct watch_action *worsening_report(
	const struct watch *w, struct evaluation *s, enum alert_kind kind, int64_t worse_since_ms);

/* ---- unjudged.c */
/*
 * Until when missing votes are awaited before an outage is reported without them; INT64_MAX: none
 * are missing.
 */
int64_t unjudged_awaits_votes_until(const struct watch *w);
/*
 * Returns the severity that the `undetermined` alert should have; NONE: it is not due. May schedule
 * a recheck.
 */
enum severity unjudged_decide_alert_severity(struct watch *w, const struct evaluation *s);

/* ---- alerting.c: states and alerts */
/* Updates the state of W, and opens, changes or closes each of its alerts. */
void alerting_apply(struct watch *w, struct evaluation *s);
/* Passes SIGNAL to the alert of KIND. Returns the resulting action; NULL: none. */
struct watch_action *alerting_report(struct watch *w, struct evaluation *s, enum alert_kind kind,
	const struct alert_signal *signal, int64_t after_ms);
/* The most frequent reason among the votes that say down (DOWN false: that the target works). */
int alerting_reason(const struct watch *w, const struct evaluation *s, bool down);
/*
 * Gives a PENDING monitor its first state if the votes allow it, but opens no alert. Replaces
 * alerting_apply() during the grace period after a start (w->held).
 */
void alerting_learn(struct watch *w, struct evaluation *s);
void alerting_next_at(const struct watch *w, const struct evaluation *s, int64_t *next_ms);

#endif
