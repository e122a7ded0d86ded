// SPDX-License-Identifier: MIT
/*
 * What the judge of waking knows: what each site has done to each seat, and what has woken people. No law reads an alert.
 *
 * Checks are samples, and a confirmation takes some seconds. So each fact has two forms: what the coordinator surely knows, and
 * what it may believe. A law uses the form that is in the coordinator's favor.
 */
#ifndef QUORATE_TESTS_WAKING_BENCH_H
#define QUORATE_TESTS_WAKING_BENCH_H

#include "tests/whole/waking/guarantees.h"

// clang-format off
#define CHECKS_S  60 /* for jitter, timeouts, the confirmation and the check before the page */
#define CONFIRM_S 30 /* after which a change that all seats show is confirmed */
#define TIMEOUT_S 10 /* by which a result can be later than the start of its check */
#define RETURN_S  30 /* after something was unavailable, until probes have connected or a message is retried */
#define DAMPED_S  600 /* for which the third improvement of a threshold has to last */
#define PARTIAL_RUNS 4 /* the fewest runs of failed checks that make a partial outage likely */
#define LONG_AGO  (-HISTORY_MAX_S)
// clang-format on

/* The traits of a failure. One that gains a trait has become worse. */
enum { IS_OUTAGE = 1, IS_NO_BAN = 2, IS_UNDISPUTED = 4, ALL_TRAITS = 7 };

/* Failures that follow each other closely enough to add up. */
struct series {
	int from_s, until_s, calm_s;
};

/* A member that ends in _at_s is the last second in which something held; others count for how long it has held now. */
struct target {
	enum finding found[PROBES_MAX]; /* by the last check */
	enum finding voted[PROBES_MAX]; /* by the last one that was no sample */
	/* What the coordinator surely knows. */
	int failing_s, failed_at_s;
	int working_s, worked_at_s;
	bool is_confirmed; /* a seat has had two successful votes in a row since the last failure */
	int recovered_at_s; /* it worked, and that was confirmed */
	int crawling_s, crawled_at_s, below_critical_s;
	int relieved_at_s; /* it had been below the threshold long enough to end an incident */
	/* It has been critical for at least WAVE_S and a warning for at most as long, in turn. */
	int wavering_s, wave_s;
	bool is_unsteady; /* the last failure began less than wake_after behind another one */
	bool is_covered;  /* the present failure is acknowledged in quorate */
	/* What it may believe. */
	int may_fail_at_s, may_fail_from_s, may_crawl_s, may_crawl_at_s;
	int may_be_down_at_s, may_be_down_from_s; /* until votes can confirm a recovery */
	int partly_at_s;                          /* only some seats failed */
	int level, falls;                         /* of the response time */
	int relapsed_at_s;                        /* a failure began soon after another one */
	int no_ban_at_s,
		seen_at_s; /* of an error that is no ban, and of a check that newly failed */
	unsigned had, lacked, acknowledged; /* traits since the last recovery */
	int healthy_s, failures, banned_at_s;
	int runs;           /* of failed checks of each seat, in the present series */
	int undecided_at_s; /* it may have looked partial, and no quorum could show it as total */
	int restarted_at_s; /* the coordinator started during an outage that spared a seat */
	int all_banned_at_s,
		partly_banned_at_s; /* all running seats got status 403, or only some */
	bool had_quorum;            /* since the failure began */
	bool was_last_seen_down;    /* by the probes that run, or that ran last */
	struct series series, unmuted, before_outage;

	bool is_hindered; /* the failure has met something that must not hold its page back */
	int acknowledged_at_s;
};

enum receiver { PAGER, PUSH, RECEIVERS };
enum problem { PROBLEM_OUTAGE, PROBLEM_THRESHOLD, PROBLEMS, PROBLEM_NO_VOTES = PROBLEMS };

/* The page that a guarantee demands. */
struct debt {
	int waited_s, bound_s;
	int seen_s;      /* for how long the checks have shown the outage, in total */
	int steady_s;    /* and without a break */
	bool has_paused; /* checks have seen a recovery since then */
};

/* What the person behind a receiver knows of one problem of one monitor. */
struct concern {
	enum receiver receiver;
	int monitor;
	enum problem problem;
	bool is_woken;             /* and has not been told that it is over */
	bool is_vague;             /* the receiver does not show whether that is still so */
	bool was_told, is_overdue; /* the end of the last failure has come, or should have */
	int alarmed_at_s;          /* by a wake-up for this monitor or its server */
	bool was_left_out;         /* of a wake-up for its server, during the present failure */
	bool was_included;         /* in a loud digest, before it had failed for the wait */
	bool is_resolved_by_hand;
	int no_votes_paged_s; /* the last page because no seat voted; 0: none */
	/* A page of her incident was for an outage that had been total for the wait: surely, or possibly. */
	bool knows_total, may_know_total;
	bool is_half_replaced; /* a request to resolve her incident has failed, and may have had its effect */
	int ready_s;     /* for how long the coordinator has been able and allowed to tell her */
	const char *key; /* of the incident; borrowed from the record */
	int told_at_s;   /* when the last end has come */
	int over_at_s;   /* when the end could last have been sent */
	int first_woken_at_s, woken_at_s, reminded_s;
	unsigned had, lacked; /* traits */
	struct debt total, majority;
};

struct bench {
	struct ruling *ruling;
	const struct history *history;
	bool traces;
	struct world world;
	int now_s;
	struct target target[MONITORS];
	struct concern concern[RECEIVERS][MONITORS][PROBLEMS];
	json_t *incidents; /* the second at which each open one began, by key */
	int quorum_at_s, no_quorum_at_s;
	int blind_until_s, stopped_until_s, refused_until_s[RECEIVERS];
	int cut_off_until_s;  /* from all probes and channels */
	int pushed_at_s;      /* loudly */
	bool has_page_failed; /* during this cut-off */
};

static inline int bench_wait_s(const struct bench *b)
{
	return b->world.given[GIVEN_WAKE_AFTER_S];
}

static inline int bench_interval_s(const struct bench *b)
{
	return b->world.given[GIVEN_INTERVAL_S];
}

static inline bool bench_is_watching(const struct bench *b)
{
	return b->now_s >= b->blind_until_s && b->now_s >= b->stopped_until_s;
}

static inline bool bench_is_muted(const struct bench *b, int monitor)
{
	return b->now_s < b->world.set.monitor[monitor].muted_until_s;
}

/* ---- judge.c */

/* The ruling names the receiver and the monitor of C. */
void bench_require(struct bench *b, const struct concern *c, enum law law, bool holds,
	const char *rule, ...) PRINTF_LIKE(5, 6);

/* ---- targets.c; FINDINGS has an item for each seat */

/* Numbers of the seats whose probes run. */
struct seats {
	int running, failing, banned, slow, crawling; /* slow: beyond either threshold */
	bool certain;                                 /* one has an error that no path causes */
	bool shared;                                  /* all that fail have one provider */
};

struct seats targets_count(const struct world *w, const enum finding *findings);
unsigned targets_traits(const struct world *w, const enum finding *findings);
/* The longest time for which a value has to stay below the critical threshold to end an incident. */
int targets_threshold_hold_s(const struct bench *b, const struct target *t);
void targets_init(struct target *t);
void targets_follow(struct bench *b, int monitor);

/* ---- receivers.c */

/* Reads the entry INDEX of RECORD, if it is for PagerDuty or ntfy. */
void receivers_take(struct bench *b, const json_t *record, size_t index);

/* ---- laws_pages.c: what must not wake */

void pages_judge(struct bench *b, const struct concern *c, bool is_reminder);
/* The part of that which also applies if no seat votes. */
void pages_judge_length(struct bench *b, const struct concern *c);
/* A wake-up includes C. */
void pages_note(struct bench *b, struct concern *c);

/* ---- laws_debts.c: what must wake */

/* Ends the debts of C if its failure is covered now. */
void debts_settle(const struct bench *b, struct concern *c);
void debts_each_second(struct bench *b, struct concern *c);

/* ---- laws_endings.c: when it is over */

void endings_take(struct bench *b, struct concern *c);
/* A message such as "The alert about shop is closed" can mean the end, if the time for that has come. */
void endings_take_hint(const struct bench *b, struct concern *c);
/* Whether the end can have waited for a digest, in which the next wake-up has replaced it. */
bool endings_may_be_merged(const struct bench *b, const struct concern *c);
/* An alert of C is "closed without recovery", which can be an end that a digest has delayed. */
void endings_take_withdrawal(const struct bench *b, struct concern *c);
void endings_each_second(struct bench *b, struct concern *c);

#endif
