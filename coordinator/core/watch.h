// SPDX-License-Identifier: MIT
/*
 * A watch follows one monitor: its voters and their votes, the confirmation of what they say, the
 * state of the monitor, and its alerts. Pure: no input or output, no clock, no memory allocation.
 * Functions take values and now_ms, and return actions for the caller to carry out: order a burst,
 * open or close an alert, publish a state. The simulator runs exactly this code.
 *
 * CONFIRMATION. A vote that contradicts the confirmed state (`down`) calls for a burst: all voters
 * check again at once, in several rounds. enum burst_goal says what the burst has to confirm.
 *
 *   from      event                                   to      effect
 *   --------  --------------------------------------  ------  -----------------------------------
 *   NONE      not down, and a new vote says down      DOWN    a burst is ordered
 *   NONE      down, and a new vote says up            UP      a burst is ordered
 *   DOWN      q seats say down in every round         NONE    `down` is set; the down alert opens
 *                                                             after after_ms
 *   UP        every round says that the target works  NONE    `down` is cleared; the down alert
 *             (u seats; fewer than q say down)                closes after recovered_after_ms
 *   DOWN, UP  a round ends without that               NONE    the next burst has to wait (back-off)
 *
 * - A new vote is one whose check began after the last confirmed decision.
 * - The back-off is one interval, and doubles up to 8 intervals. It is forgotten when no vote has
 *   called for a burst during 8 intervals. So a target that fails for a single probe does not cause
 *   burst after burst. While the scheduled votes themselves reach the goal, it is 60 s at most.
 * - A round ends when all seats have answered; or 500 ms after the missing answers cannot change
 *   its result any more; or timeout + 2 s after its start.
 * - With rounds = 0 no burst is ordered. The scheduled votes must then give the same decision at
 *   two evaluations that are at least gap_ms apart. They also decide in this way after a burst that
 *   nobody answered, until a burst is answered again: results arrive, but orders seem to be lost.
 * - If a seat says up against the quorum, the outage may need more evidence (see dispute.h and shared_fault.h).
 * - Bursts are slowed down for a target that needs it, and never veto for long (see confirm_pace.h).
 * - A vote that crosses a critical threshold of rule.counts_as_down counts as down from the start.
 *
 * DOWN. Only a confirmed up closes a down alert. When votes vanish, the state becomes UNDETERMINED,
 * and after some time the severity of the open alert becomes UNKNOWN. There is no second alert. A
 * new revision of the monitor makes the state PENDING until the first decision; open alerts stay
 * open.
 *
 * FLAPPING. When `down` changes flap_changes times within flap_window_ms, one flapping alert opens.
 * No down alert opens until nothing has changed for a sixth of the window; then a monitor that is
 * down gets its alert, and the flapping alert stays open until it does. While a down alert is open, no flapping alert opens.
 * An outage is *brief* if it ends before its down alert is due (after_ms). Its two changes do not
 * count, unless the brief outages of the last fifteen minutes add up to five (downtime.h): that is
 * a crash loop, and all of them count. A change that the first votes on a new revision show
 * does not count either, since the edit has caused it. Once the monitor flaps, every change counts.
 *
 * WAKING. outage_clock.h measures how long the monitor has failed, recheck.h ends a wait with new
 * checks, and worsening.h reports a failure that an open alert would hide.
 *
 * DAMPING. With the same two settings, every other alert stays open while its condition comes and
 * goes (see damping.h). A new revision begins without that memory.
 *
 * FAILURES (see failures.h). Only scheduled checks count, and none while down is confirmed. The
 * alert opens only while the monitor is not down. Its severity never falls. It closes when the
 * rates have been below the thresholds for half of the window; no regional alert opens until then.
 * Counting begins anew with a new revision, for a new probe, and after a restart. Without
 * rule.failures, failure_share.h applies instead.
 *
 * MAINTENANCE. Votes are counted and decisions made as usual, and open alerts change and close, but
 * no alert opens. After the end the voters check once more (watch_wants_look()), and only checks
 * from then on can open an alert. The counts of failures and changes begin anew, since the
 * maintenance caused them.
 *
 * UNDETERMINED. This alert reports a monitor that cannot be judged (see unjudged.h).
 *
 * REGIONAL. A warning opens when some seats say down, but fewer than q, for 2 x interval + timeout,
 * and no burst is under way. If the monitor is later confirmed as down, the regional alert becomes
 * the down alert: its CLOSE has .promoted set, and the OPEN of the down alert follows.
 *
 * EXPLAINED. An open alert about a probe (enum suspect) can explain a regional alert. If it does so
 * for each voter that says down, the action has .explained set, and the caller opens no alert. When
 * the explanation ends but the condition lasts, the monitor gets its own alert after the full time.
 * An open alert that becomes explained closes, and is reported as explained.
 */
#ifndef QUORATE_CORE_WATCH_H
#define QUORATE_CORE_WATCH_H

#include "coordinator/core/alert.h"
#include "coordinator/core/damping.h"
#include "coordinator/core/outage/downtime.h"
#include "coordinator/core/partial/failure_share.h"
#include "coordinator/core/partial/failures.h"
#include "coordinator/core/outage/outage.h"
#include "coordinator/core/partial/partial.h"
#include "coordinator/core/probe_health.h"
#include "coordinator/core/probes/proof.h"
#include "coordinator/core/quorum.h"
#include "coordinator/core/outage/recheck.h"
#include "coordinator/core/partial/sampling.h"
#include "coordinator/core/thresholds/sightings.h"
#include "coordinator/core/outage/worsening.h"

#include <stddef.h>

/* What second opinions can do to the alert of a disputed outage. */
enum opinion_rule { OPINIONS_NONE, OPINIONS_DELAY, OPINIONS_DECIDE };

/* The settings of the monitor that matter here. rule_of() makes them. */
struct watch_rule {
	struct quorum_rule quorum; /* for the seats that count, see proof.h */
	struct proof_rule proof;
	int64_t revision; /* of the monitor: votes about another one do not count */
	int64_t interval_ms, timeout_ms;
	int rounds; /* rounds of a burst, 0 … ROUNDS_MAX */
	enum opinion_rule opinions;
	int64_t dispute_ms; /* how long a dispute has to last without second opinions */
	int64_t gap_ms;     /* between the starts of two rounds */
	int64_t after_ms, recovered_after_ms; /* delays before a down alert opens and closes */
	int64_t flap_window_ms;
	int flap_changes; /* so many changes of `down` within the window are flapping; 0: never */
	unsigned counts_as_down; /* a bit for each threshold whose critical severity means down */
	bool witnessed;          /* the coordinator itself votes, whenever its finding changes */
	bool waits_for_shared;   /* see shared_fault.h */
	bool takes_samples;      /* see sampling.h */
	struct failure_rule failures;
	int64_t undetermined_after_ms; /* WATCH_NEVER_MS: it has no such alert */
};
#define WATCH_NEVER_MS (INT64_MAX / 4)

/* Why no alert may open. The reasons are in ascending order. */
enum watch_block {
	BLOCK_NONE,
	BLOCK_ASKED,      /* a parent is being checked first */
	BLOCK_PARENT,     /* a parent is down */
	BLOCK_MAINTENANCE /* the monitor is in maintenance */
};

enum burst_goal { BURST_NONE, BURST_DOWN, BURST_UP };

/* How the voters check in a burst: at the same instant, one after the other, or not at all. */
enum confirm_pace : uint8_t { PACE_TOGETHER, PACE_STAGGERED, PACE_SCHEDULED };

/* The confirmation burst under way, or the last one. Only burst.c changes it, except for
 * `answered`, which watch_take() sets. */
struct burst {
	enum burst_goal goal; /* NONE: it is over */
	int64_t revision;     /* of the monitor; if that changes, the burst is cancelled */
	int64_t first_round; /* number of its first round; a monitor's rounds have unique numbers */
	int rounds;
	bool early;    /* only late checks called for it, no vote */
	bool answered; /* a result of one of its rounds has arrived */
	bool asked;    /* no vote called for the burst, but a child or a recheck */
	bool rechecks;
	bool reached; /* the scheduled votes reached the goal when the burst began */
	int64_t started_at_ms;
	int32_t stagger_ms; /* between the checks of two voters; 0: they check together */
	uint8_t ordered;    /* number of voters that have their order, if it is staggered */
	uint8_t throttled; /* number of its checks that got status 429; confirm_pace.c counts them */
	/* When the result of each round became certain, whatever is missing; 0: it is not. */
	int64_t settled_at_ms[ROUNDS_MAX];
};

/* The newest unbroken series of a voter's checks that failed, or that did not: the starts of its first and last check. 0: none. */
struct streak {
	int64_t first_ms, last_ms;
};

/* One voter: a probe on a seat, and what it has said. */
struct watch_voter {
	/* The caller sets these members, through watch_seat(), watch_place(), watch_suspect() and
	 * watch_exclude(). */
	int16_t seat;
	/* Voters of one watch with the same number are at one provider, or on one host; 0: unknown. */
	uint8_t provider, host;
	uint32_t key; /* the caller's number for the probe */
	enum suspect suspect : 8;
	enum exclusion excluded : 8; /* why its votes do not count */

	/* failure_share.c: failed scheduled checks in a row; and what the next evaluation has to count. */
	unsigned share_run : 3, share_ended : 2;
	bool share_worked : 1;
	enum proof proof : 2;                 /* changed by proof.c */
	bool is_unsighted : 1;                /* the sightings have not counted `scheduled` yet */
	unsigned unchecked : THRESHOLD_COUNT; /* see watch_record_unchecked() */
	uint32_t
		certificate; /* the fingerprint in its result, see watch_record_certificate(); 0: none */

	/* watch_take() sets these from the results of the probe, and watch_suspicion() the last. */
	struct vote scheduled;         /* the newest vote, of a round or not */
	struct vote *round;            /* its votes in the rounds of `burst`; in the notes */
	struct failure_ring *failures; /* behind the voters; NULL: the rule counts none */
	int64_t waits_since_ms; /* start of a late check that has no result yet; 0: none is late */
	/* Of the newest check that was no round, for this revision. */
	int64_t regular_started_ms;
	uint8_t regular_verdict;
	bool inherited; /* `scheduled` is from the probe that had the place before */

	/* burst.c sets these. */
	bool called;  /* called for the present or last burst */
	bool in_vain; /* said the same as a burst that failed: has to wait before its next call */

	/* partial.c sets these, from samples too. */
	bool is_in_run;
	uint8_t runs,
		run_reason;    /* recent ones, at most 2; the enum reason that began the newest */
	int64_t changed_at_ms; /* start of the check that began or ended that run */

	/* packet_loss.c sets these. */
	uint16_t lost_per_mille;
	uint8_t lossy_checks; /* since the loss began */

	/* remembered.c sets these. While an alert is open and the voter is silent, it counts as
	 * what they say. */
	enum severity last_failing; /* severity of its rate of failures */
	struct vote last_counted;

	struct streak failing, working; /* outage_times.c sets these */
};

/* Changed by certificate_alert.c. */
struct certificate_notes {
	struct sightings sightings;
	bool has_lead;
	uint8_t lead;        /* index into the sightings */
	bool is_unconfirmed; /* the alert rests on a certificate that only one seat has seen */
	bool is_missed;      /* the newest checks have got other certificates */
	bool is_expired;     /* a fresh vote says down because the lead has expired */
	bool awaits;         /* a decision waits for the next checks of some voters */
	uint64_t to_check;   /* a bit for each voter that should check now; the caller clears it */
	/* A renewal is verified with RENEWAL_ROUNDS checks of each voter. The caller orders them if `to_verify` is set, and clears it. */
	bool to_verify;
	int64_t verify_from_ms, verify_until_ms; /* of the last verification; 0: none */
};

/* Changed by flapping.c, like the next one. */
struct flapping_notes {
	int64_t changed_at_ms
		[FLAPPING_CHANGES_MAX]; /* the changes of `down` that count, the newest first */
	int64_t undecided_at_ms; /* the change that began an outage which may yet be brief; 0: none */
};

/* The brief outages that are over. */
struct brief_outages {
	int64_t changed_at_ms[FLAPPING_CHANGES_MAX]; /* the newest first */
	struct downtime downtime;
};

struct watch_timing {
	struct outage_clock clock;
	struct partial partial;
	struct sampling sampling;
	struct recheck recheck;
	struct worsening worsening;
};

/* The part of a watch that is all zero while its monitor has no trouble. It is half of the watch, so the caller may keep it
 * apart, and only while it is needed: see watch_set_notes(). */
struct watch_notes {
	struct alert_slot slot[ALERT_VOTED_COUNT];
	struct flapping_notes flaps;
	struct failure_share share;
	struct watch_timing timing;
	struct vote round[]; /* `round_room` entries for each voter */
};

/* The notes that stay all zero in a plain outage. The caller may keep them apart, too. */
struct rare_notes {
	struct damper damper[ALERT_VOTED_COUNT];
	struct certificate_notes certificate;
	struct brief_outages brief;
};

#define WAKE_AFTER_DEFAULT_MS (2 * MINUTE_MS)

/*
 * The whole state of a watch. The caller sets `rule` through watch_init(), `wake_after_ms`, `held`, and once
 * `next_round`. Everything else is changed by functions of the core only, as the groups say. Other
 * code may read it.
 */
struct watch {
	struct watch_rule rule;
	int64_t wake_after_ms; /* of the monitor, or else of the installation */
	/* Room for second opinions, which the caller owns, and watch_carry() passes on. It is needed
	 * from the order of a burst towards DOWN on. NULL: none are wanted. */
	struct second_opinions *opinions;
	struct damper forecast_damper; /* for the caller, which decides about that alert */

	/* The result: alerting.c sets these in each evaluation. */
	struct alert_slot *slot;  /* by kind; in the notes */
	struct damper *damper;    /* by kind; in the rare notes */
	enum monitor_state state; /* PENDING, UP, DEGRADED, DOWN or UNDETERMINED */
	bool explained;           /* alerts about probes replace the regional alert */
	bool has_votes;           /* some seat has a fresh vote */

	/* Set by the caller after a start, until enough probes have reported. Meanwhile no alert
	 * opens or closes and no burst begins. The caller calls watch_tick() when it ends. */
	bool held;

	/* The confirmed state: burst.c sets it when a burst, or the scheduled votes, confirm a
	 * change. */
	bool down;
	bool restored; /* it has alerts from before a restart, and no decision has agreed with `down` since */
	int confirmed_rounds; /* number of rounds that confirmed the change; 0: scheduled votes did */
	int64_t confirmed_first; /* number of the first of these rounds */
	int64_t decided_at_ms;   /* last change of `down`; INT64_MIN: none yet */
	int64_t suspected_at_ms; /* start of the burst or agreement that led to `down` */

	/* The times of outages: changed by outage_times.c. 0: there is none. */
	int64_t down_since_ms, up_since_ms; /* beginning and end of the present or last one */
	/* Since when q seats have failed, confirmed or not, and when their results had arrived. */
	int64_t onset_ms, onset_noticed_ms;
	int64_t failed_at_ms;     /* q seats failed then or later, even if their voters are gone */
	int64_t excused_until_ms; /* no outage and no alert starts earlier */

	/* Bursts: changed by burst.c. */
	struct burst burst;
	/* The number of the next burst's first round: 1 at first. After watch_init() the caller may
	 * set a higher one, so that numbers are not used again after a restart. */
	int64_t next_round;
	int64_t backoff_ms, no_burst_before_ms;
	int64_t no_early_before_ms; /* the last early burst found nothing */
	int64_t denied_until_ms;    /* the budget had no room for the last burst */
	int64_t calm_since_ms;      /* since when no vote has called for a burst; 0: one does */
	/* Without bursts: since when the scheduled votes have called for a change of `down`; 0:
	 * they do not. */
	int64_t agreed_since_ms;
	bool unanswered; /* nobody answered the last burst, so scheduled votes decide */

	/* Changed by dispute.c and shared_fault.c. */
	struct {
		bool has_held : 1;     /* the present dispute has waited for a shared fault */
		bool is_reported : 1;  /* the regional alert has said so */
		bool informs_only : 1; /* the open regional alert has reported such a fault */
	} shared;
	bool is_disputed; /* a dispute holds back a confirmation */

	/* The fingerprint of the last confirmed lead; 0: none. The caller keeps it for later watches of the monitor. */
	uint32_t confirmed_certificate;

	/* Changed by confirm_pace.c. */
	enum confirm_pace pace;
	bool was_throttled; /* status 429 in a round is among the reasons for that pace */
	int64_t paced_at_ms;
	int64_t steady_since_ms; /* since when the scheduled checks contradict `down`; 0: they do not */

	/* Timers towards an alert: alerting.c starts and stops them. 0: the condition is not
	 * met. */
	int64_t split_since_ms;        /* some seats say down, but down is not confirmed */
	int64_t split_started_ms;      /* start of the earliest of these votes */
	int64_t undetermined_since_ms; /* it cannot be judged */

	/* Mass flips: watch_tick() sets `turning` when the newest votes contradict the known state.
	 * watch_doubt() begins a doubt, and alerting.c ends it. */
	bool turning;
	int64_t doubt_since_ms; /* 0: no doubt */

	/* Parents and maintenance: set by watch_block() and watch_ask(), and cleared when a check
	 * has given the answer. */
	int64_t released_at_ms; /* end of a block whose effect still lasts; 0: none */
	int64_t looked_at_ms;   /* start of the last burst that did not find the monitor down */
	enum watch_block block;
	bool check_after_maintenance; /* a maintenance has ended: all voters are to check at once */
	bool asked;                   /* a child needs to know the state */
	bool is_invited; /* set by the caller for one tick: a wake-up for its host is under way */

	/* Flapping and failures: changed by flapping.c and trends.c. */
	bool flapping;
	bool is_revised;              /* no decision on the present revision has been made yet */
	struct flapping_notes *flaps; /* in the notes */
	int64_t flap_from_ms;     /* start of the calm: the newest change, or the end of a hold */
	int64_t failures_from_ms; /* when the rings began to count; 0: nothing is counted yet */

	int round_room; /* entries of each voter's `round` */
	int n_voters;
	struct watch_voter voter[]; /* n_voters entries */
};

enum watch_action_type {
	WATCH_ORDER_BURST, /* tell all voters to check in `rounds` rounds: first_round, gap_ms */
	WATCH_STATE,       /* the state has changed: from -> to */
	WATCH_OPEN,
	WATCH_CHANGE,
	WATCH_CLOSE,
	WATCH_ASK_OPINIONS, /* ask for the second opinions from first_opinion on */
	WATCH_ORDER_SAMPLE, /* as ORDER_VOTER; the caller may leave it out to save checks */
	WATCH_ORDER_VOTER   /* as ORDER_BURST, for the one `voter` whose turn has come */
};

struct watch_action {
	enum watch_action_type type;
	enum alert_kind kind;   /* OPEN, CHANGE, CLOSE */
	enum severity severity; /* OPEN, CHANGE */
	/* For the alerts about probes (see EXPLAINED above); no alert of the monitor's own. */
	bool explained;
	/* CLOSE of a regional alert: it continues as the down alert that opens in the same call */
	bool promoted;
	enum monitor_state from, to;
	int64_t started_at_ms; /* OPEN: when the cause began */
	int64_t ended_at_ms;   /* CLOSE: when it ended; 0: it goes on under another alert */
	int64_t held_ms;       /* OPEN: for how long the alert was held back, for any reason */
	/* CHANGE: since then the failure is a worse one than before; 0: it is the same. */
	int64_t worse_since_ms;
	bool is_relapse; /* it is worse only in that the monitor had worked before */
	/* ORDER_BURST: rounds to run. OPEN and CLOSE: rounds that confirmed it; 0: scheduled votes
	 * did. */
	int rounds;
	int64_t first_round, gap_ms;
	bool staggered; /* ORDER_BURST: no voter checks yet; an ORDER_VOTER follows for each */
	int voter;      /* its index */
	int first_opinion;
	enum reason reason; /* the most frequent one among the votes for the alert */
};

#define WATCH_ACTIONS_MAX 24
struct watch_actions {
	struct watch_action item[WATCH_ACTIONS_MAX];
	int n;
};

/* The size in bytes of a watch with N_VOTERS (at most VOTERS_MAX) that has room for any rule. */
#define WATCH_SIZE(n_voters)                                                                       \
	(sizeof(struct watch) + sizeof(struct watch_notes) + sizeof(struct rare_notes) +           \
		(n_voters) * (sizeof(struct watch_voter) + ROUNDS_MAX * sizeof(struct vote) +      \
				     sizeof(struct failure_ring)))
size_t watch_size(int n_voters);
/* Initializes W, which must have watch_size(n_voters) bytes. All voters have seat 0 and key 0 until
 * watch_seat() is called for each. */
void watch_init(struct watch *w, const struct watch_rule *rule, int n_voters);
/*
 * Copies the state, alerts and timers of OLD to W, which may have another rule and another number
 * of voters. The voters of W must have their seats already. Each one gets the votes that it had in
 * OLD. A new probe inherits the vote of the probe that left its seat.
 */
void watch_carry(struct watch *w, const struct watch *old);
/* Copies W to COPY, which has watch_copy_size(W) bytes. The copy has room only for the rounds and failures that W can need, so
 * its rule must not change. A watch points into itself, and cannot be moved in another way. */
void watch_copy(struct watch *copy, const struct watch *w);
size_t watch_copy_size(const struct watch *w);
/* The same, with the notes in other memory. COPY has watch_bare_size(W) bytes, and NOTES watch_notes_size(W). */
void watch_copy_apart(struct watch *copy, struct watch_notes *notes, struct rare_notes *rare,
	const struct watch *w);
size_t watch_bare_size(const struct watch *w);
size_t watch_notes_size(const struct watch *w);
/* Makes such a copy use NOTES and RARE, which the caller owns. For NULL it gets empty ones that are read-only: watch_tick(),
 * watch_block(), watch_restore() and watch_seat() must not be called then. */
void watch_set_notes(struct watch *w, struct watch_notes *notes, struct rare_notes *rare);
/* The notes of W; NULL: it has the read-only ones. */
struct watch_notes *watch_notes(const struct watch *w);
struct rare_notes *watch_rare_notes(const struct watch *w);
static inline const struct watch_timing *watch_timing(const struct watch *w)
{
	return &((const struct watch_notes *)(const void *)w->slot)->timing;
}
/* Whether the notes say anything that can still have an effect. */
bool watch_needs_notes(const struct watch *w, int64_t now_ms);
/* Whether the rare notes say anything at all. */
bool watch_has_rare_notes(const struct watch *w);
/*
 * Puts probe KEY (not 0) into the place of voter INDEX, on SEAT. The vote of the probe that was
 * there before counts until the first result of the new one, unless that probe was excluded. If KEY
 * has another place already, the two voters change places.
 */
void watch_seat(struct watch *w, int index, int seat, uint32_t key);
/* The index of the voter KEY, or -1. */
int watch_find(const struct watch *w, uint32_t key);
/* Says where probe KEY runs. PROVIDER and HOST are at most 255. Both are unknown for a probe that has just got its place. */
void watch_place(struct watch *w, uint32_t key, unsigned provider, unsigned host);
void watch_exclude(struct watch *w, uint32_t key, enum exclusion why);
void watch_suspect(struct watch *w, uint32_t key, enum suspect suspect);
/* Restores an alert that was open before a restart. After a down alert the monitor counts as
 * confirmed down, so the alert closes in the usual way. */
void watch_restore(
	struct watch *w, enum alert_kind kind, enum severity severity, int64_t opened_at_ms);
/* Restores when the outage began that a down alert reports, or a flapping alert in its place. */
void watch_restore_down(struct watch *w, int64_t since_ms);

/* Restores what probe KEY last said before a restart, and the severity of its rate of failures,
 * which were stored with an open alert. If there are several such votes, the newest one counts. */
void watch_restore_vote(
	struct watch *w, uint32_t key, const struct vote *vote, enum severity failing);

/*
 * Returns a normalized copy of VOTE: times in the future become NOW_MS, and crossing a critical
 * threshold with `counts_as: down` makes it a down vote.
 */
struct vote watch_admit(const struct watch *w, const struct vote *vote, int64_t now_ms);

/* Returns ASKED_MS, or the default if that is negative: two intervals, at least 120 s. */
int64_t watch_undetermined_after_ms(int64_t interval_ms, int64_t asked_ms);
/*
 * Notes that W has changed its state in a mass flip, whose cause may be a short common fault of the
 * probes. Therefore checks that begin at least DOUBT_PAUSE_MS later have to confirm the change
 * before the down alert opens or closes. After DOUBT_MAX_MS it opens or closes without that.
 */
#define DOUBT_PAUSE_MS 10000
#define DOUBT_MAX_MS   60000
void watch_doubt(struct watch *w, int64_t now_ms);
/* Whether all voters should be asked to check once more, because the pause of a doubt or a
 * maintenance is over and no burst is under way. */
bool watch_wants_look(const struct watch *w, int64_t now_ms);

/* How long a vote is fresh: interval + timeout + 5 s. */
int64_t watch_fresh_ms(const struct watch_rule *rule);

/* The tolerance for clocks when a vote claims to have started before its round was ordered. */
#define ROUND_SKEW_MS 1000
/*
 * Takes a result of probe KEY. ROUND is the number of a burst's round, or 0. The vote whose check
 * started last counts. Votes about another revision are ignored, and votes of unknown rounds count
 * as scheduled ones. A result of a probe that could not look (verdict NONE) replaces an older vote
 * like any other. Instants after NOW_MS are taken as NOW_MS. Returns whether the result became a
 * vote, or counted as a sample. If it did, or was throttled, the caller has to call watch_tick(), now or soon.
 */
bool watch_take(
	struct watch *w, uint32_t key, int64_t round, const struct vote *vote, int64_t now_ms);
/*
 * Notes that a scheduled check of probe KEY for REVISION takes much longer than usual. This is no
 * vote, but it calls for a burst towards DOWN as a vote would. It is forgotten when the result
 * arrives or is overdue. An early burst that finds nothing prevents only further early bursts, for
 * 8 intervals. Returns whether the note was accepted.
 */
bool watch_suspicion(struct watch *w, uint32_t key, int64_t revision, int64_t now_ms);
/* Calls watch_take() and watch_tick(), and appends to ACTIONS, which the caller has zeroed. For
 * tests. */
bool watch_vote(struct watch *w, uint32_t key, int64_t round, const struct vote *vote,
	int64_t now_ms, struct watch_actions *actions);
/* Says that the burst just ordered cannot be run, because its budget is used up. It counts as a
 * burst that nobody answered. The caller has to call watch_tick() again. */
void watch_deny_burst(struct watch *w, int64_t now_ms);
/* Evaluates W at NOW_MS. Returns when to call again if no vote arrives before: later than NOW_MS,
 * or INT64_MAX for never. */
int64_t watch_tick(struct watch *w, int64_t now_ms, struct watch_actions *actions);

/* ---- certificates, see sightings.h */

/* Gives VOTE, which watch_take() has just taken from probe KEY, the FINGERPRINT of its certificate. */
void watch_record_certificate(
	struct watch *w, uint32_t key, const struct vote *vote, uint32_t fingerprint);
const struct certificate_notes *watch_certificate(const struct watch *w);
/* The lead at the last evaluation; NULL: there was none. */
const struct sighting *watch_leading_certificate(const struct watch *w);
/* Whether the newest vote of voter INDEX is a hit of the lead. */
bool watch_sees_certificate(const struct watch *w, int index);
#define RENEWAL_ROUNDS ROUNDS_MAX
int64_t watch_renewal_gap_ms(const struct watch_rule *rule);
/* Says that the checks of `to_verify` cannot be ordered, so the alert does not wait for them. The caller has to call watch_tick() again. */
void watch_deny_verification(struct watch *w);
/* Follows watch_restore() for an alert of the kind certificate. */
void watch_restore_certificate(struct watch *w, const struct sighting *stored, int64_t now_ms);

/* ---- dependencies and maintenance, see parents.h */

/* Sets why no alert may open, from NOW_MS on. The caller has to call watch_tick() afterwards. */
void watch_block(struct watch *w, enum watch_block block, int64_t now_ms);
/* Since when W has needed to know the state of its parents, because it may be down and has no
 * alert. INT64_MAX: it does not need to know. */
int64_t watch_suspects_since(const struct watch *w);
/* Whether a burst of W still has to show that it worked after SINCE_MS. This is not so if W is
 * down, was checked since then, or can have no burst. */
bool watch_owes_look(const struct watch *w, int64_t since_ms);
/* Asks for such a burst of W, unless one is under way. Returns whether the caller has to call
 * watch_tick(). */
bool watch_ask(struct watch *w, int64_t since_ms);
/* Whether a burst that is under way, or asked for, will show if W is down. */
bool watch_is_looking(const struct watch *w);
/* Whether the down alert of W still waits for a new confirmation after a parent's outage or a
 * maintenance. */
bool watch_is_released(const struct watch *w);
/* Whether a parent or a maintenance holds back the outage of W, or did until its newest checks. */
bool watch_is_blocked(const struct watch *w);
/* Whether W explains the failures of its children: it is down, or too few seats vote to confirm that. */
bool watch_holds_children(const struct watch *w);

/* How long nothing may change before flapping ends. */
int64_t watch_hold_down_ms(const struct watch_rule *rule);
struct damping watch_damping(const struct watch_rule *rule);
/* The number of changes between up and down in the flapping window that ends at NOW_MS. */
int watch_changes(const struct watch *w, int64_t now_ms);
/*
 * THRESHOLDS has 1 << threshold for each open alert about one host that the newest result of the
 * voter KEY could not check. That vote then does not count for closing the alert.
 */
void watch_record_unchecked(struct watch *w, uint32_t key, unsigned thresholds);
/* The scheduled checks of voter INDEX in the failures window that ends at NOW_MS. */
struct failure_sum watch_failures(const struct watch *w, int index, int64_t now_ms);

/* For people: returns the decision of the scheduled votes at NOW_MS, with the fate of each voter's
 * vote (n_voters entries, may be NULL) and the tally. */
enum decision watch_explain(
	const struct watch *w, int64_t now_ms, enum fate *fates, struct tally *tally);
/* The reason (enum reason) that the fresh votes give for the alert KIND; REASON_OK: none of them supports it. */
int watch_reason(const struct watch *w, enum alert_kind kind, int64_t now_ms);
/* Writes the ballots of the round with this NUMBER to OUT (n_voters entries). If NUMBER is 0 or
 * unknown, these are the scheduled votes. */
void watch_ballots(const struct watch *w, int64_t number, struct ballot *out);
/* Whether each voter that may vote has a fresh vote. */
bool watch_heard_all(const struct watch *w, int64_t now_ms);
/*
 * Compares each voter (n_voters entries) with the decision. A voter dissents when the decision is
 * UP or DEGRADED and it freshly says down, or when the decision is DOWN and it freshly says that
 * the target works. NONE: there is no decision, the fault is shared, or the voter has no fresh vote of its own. A voter
 * in quarantine is compared with what the others decided. TALLY is the same as from
 * watch_explain(). If second opinions that decide have overruled the quorum, the decision is UP.
 */
enum stance { STANCE_NONE, STANCE_AGREES, STANCE_DISSENTS };
void watch_stances(
	const struct watch *w, int64_t now_ms, enum stance *stances, struct tally *tally);

#endif
