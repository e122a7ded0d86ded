// SPDX-License-Identifier: MIT
/*
 * Decides which of several coordinators is active. They share only a database.
 *
 * The active coordinator owns all slots; there are several because released versions, which may use
 * the same database, expect these rows. The database has a row for each run (process) of a
 * coordinator, with a counter that the run increments regularly (its beat), and a row for each
 * slot, with its owner. A run whose beat succeeded may act for some seconds: this is its lease. A
 * run whose beat is unchanged for longer than a lease is gone, and another takes its slots. A run
 * increments its counter only while its main loop makes progress, so the others treat a hung loop
 * like a frozen process.
 *
 * No clocks are compared: each coordinator measures durations, by a clock that also runs while the
 * machine sleeps. A run that is slow itself, or has just reconnected to the database, declares no
 * other run gone. The lease only determines when a run must stop acting. The database prevents a
 * replaced run from making changes: each transaction checks that the row of its run is still there.
 *
 * lease.c decides and does not act. Its caller carries out the moves in one transaction, which
 * fails if any row differs from what the move says.
 */
#ifndef QUORATE_LEASE_H
#define QUORATE_LEASE_H

#include "quorate/attr.h"
#include "quorate/id.h"

#include <stdint.h>

/* The number of rows that released versions expect. */
#define LEASE_SLOTS 64
/* Bounds the tables below. Only one run is active, so more standbys would add little. */
#define LEASE_RUNS_MAX 16

struct lease_rules {
	int64_t beat_ms;  /* from one beat to the next */
	int64_t valid_ms; /* the duration of a lease, from the sending of a successful beat */
	/*
	 * A run is gone if its beat has not changed for unchanged_ms, and meanwhile
	 * timely_beats_needed of the observer's own beats have each succeeded within
	 * timely_beat_ms.
	 */
	int64_t unchanged_ms;
	int64_t timely_beat_ms;
	int timely_beats_needed;
	int64_t stall_ms; /* a main loop without an iteration for this long stops the counter */
	int hang_beats;   /* after this many beats without an iteration, the loop counts as hung */
};
extern const struct lease_rules lease_rules_standard;

/*
 * A run's row in the database. A run is identified by its boot ID, which is random and never zero.
 */
struct lease_run {
	struct id boot;
	int64_t beat;
	bool unfit; /* it reports that it cannot take over now */
};
struct lease_slot {
	struct id owner; /* a boot ID, whose run may be gone; zero: no owner */
	int64_t epoch;   /* rises with each change of the owner */
};
struct lease_table {
	int n_runs;
	struct lease_run run[LEASE_RUNS_MAX];
	struct lease_slot slot[LEASE_SLOTS];
};

/* The lease state of one run. Only lease.c changes it. */
struct lease {
	const struct lease_rules *rules;
	struct id boot;
	int64_t valid_until_ms;     /* the end of its lease */
	int64_t loop_checked_at_ms; /* when it last checked its main loop */
	int64_t turned_at_ms; /* time of the main loop's last iteration, as of the last beat */
	int stalled_beats;    /* consecutive beats without an iteration */
	bool awaits_loop;     /* lease_check_main_loop() has asked for a retry */
	bool may_increment;   /* the beat may increment the counter */
	int n_seen;
	struct lease_seen {
		struct lease_run run;
		int64_t since_ms; /* when this beat was first seen */
		int timely_beats; /* own beats that succeeded in time since then */
	} seen[LEASE_RUNS_MAX];   /* the other runs */
};

void lease_init(struct lease *l, const struct lease_rules *rules, const struct id *boot);
/*
 * Call before each beat. TURNED_AT_MS is the time of the main loop's last iteration. Returns false
 * if the whole process seems to have been frozen, and, for one retry, if this beat would declare
 * the loop hung. The caller then gives the loop a moment to run before the beat, and calls this
 * again.
 */
MUST_CHECK bool lease_check_main_loop(struct lease *l, int64_t turned_at_ms, int64_t now_ms);
/*
 * Whether the beat may increment the run's counter. Otherwise it only reads the table, and does not
 * extend the lease.
 */
bool lease_may_increment(const struct lease *l);
/*
 * Records that the beat sent at SENT_MS returned TABLE at NOW_MS. Returns false if the run was
 * replaced: it must exit without any further action.
 */
MUST_CHECK bool lease_record_beat(
	struct lease *l, const struct lease_table *table, int64_t sent_ms, int64_t now_ms);
/* Discards earlier observations, after a beat got no response or the connection was replaced. */
void lease_forget_observations(struct lease *l);
/* Whether the run may act at NOW_MS. */
bool lease_is_valid(const struct lease *l, int64_t now_ms);
/*
 * Whether the main loop hangs while the beat thread still runs. The run must then exit, so that
 * another takes over immediately. This counts beats rather than time, so a freeze of the whole
 * process is not a hang.
 */
bool lease_is_loop_hung(const struct lease *l);

struct lease_moves {
	int n_gone;
	struct lease_run gone[LEASE_RUNS_MAX]; /* runs to be removed, with their sessions */
	/* The slots to take or to hand over, with their present epochs. */
	int n_slots;
	struct {
		int number;
		int64_t epoch;
	} slot[LEASE_SLOTS];
	struct id to; /* their new owner: this run, unless it hands over */
};
/* Computes the changes to make to TABLE, the last response. Returns false if there are none. */
bool lease_decide(const struct lease *l, const struct lease_table *table, int64_t now_ms,
	struct lease_moves *out);

/*
 * Whether the counter of the other run BOOT has changed within the last few seconds. False does not
 * yet mean that the run is gone.
 */
bool lease_is_responsive(const struct lease *l, const struct id *boot, int64_t now_ms);
/*
 * Plans the handover at shutdown: all slots of this run go to the first run that is responsive and
 * fit. Returns false if there is no such run.
 */
bool lease_hand_over(const struct lease *l, const struct lease_table *table, int64_t now_ms,
	struct lease_moves *out);

/*
 * ---- without the database
 *
 * A run whose lease has expired cannot know whether another one has taken over. So it periodically
 * makes its probes try the other coordinators, and they move to an active one. The run may report
 * an outage from memory if, long after any takeover, more than half of the seats still report to it
 * and the quorum is down. A probe reports to one coordinator at a time, so two coordinators never
 * both have more than half of the seats.
 */
struct watch;
struct db_outage_rules {
	/*
	 * Probes first search for another coordinator this long after the database's last response.
	 */
	int64_t search_after_ms;
	int64_t search_max_interval_ms; /* the longest interval between further searches */
	int64_t tell_ms; /* outages are reported from memory this long after the last response */
};
extern const struct db_outage_rules db_outage_rules_standard;
/* The state of an outage of the database. */
struct away {
	int64_t since_ms;       /* when the database last responded; 0: it is responding */
	int64_t searched_at_ms; /* when the probes last had to search; 0: not yet */
};
struct db_outage_steps {
	bool ask;  /* let the probes look for another coordinator now */
	bool tell; /* an outage may be reported from memory if db_outage_confirms_down() holds */
};
/* Call about once a second. ANSWERED_AT_MS: when the last successful beat or commit was sent. */
struct db_outage_steps db_outage_step(struct away *a, const struct db_outage_rules *rules,
	int64_t answered_at_ms, int64_t now_ms);
/* Whether a quorum of seats is down and a majority has voted, in checks from FROM_MS on. */
bool db_outage_confirms_down(const struct watch *w, int64_t from_ms, int64_t now_ms);

#endif
