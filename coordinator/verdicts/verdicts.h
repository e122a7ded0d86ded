// SPDX-License-Identifier: MIT
/*
 * Runs the watches of all monitors on real time: takes votes, orders bursts, and raises alerts. The
 * decisions are made in coordinator/core.
 */
#ifndef QUORATE_VERDICTS_H
#define QUORATE_VERDICTS_H

#include "coordinator/core/availability/ledger.h"
#include "coordinator/core/probe_health.h"
#include "coordinator/registry/registry.h"
#include "proto/messages.h"
#include "quorate/result.h"
#include "quorate/verdict.h"

struct verdicts;
struct coordinator;

/* COORDINATOR is borrowed, and must have its store, registry and alerts already. */
MUST_CHECK struct verdicts *verdicts_new(struct coordinator *coordinator);
void verdicts_free(struct verdicts *v);
/* The operations that the verdicts need from the connected probes. The fleet sets these functions
 * before verdicts_start(), so that the verdicts do not depend on it. */
struct verdicts_hooks {
	void (*assign)(void *arg, uint32_t probe_key, const struct id *monitor, int seat,
		int n_seats, int64_t early_in_ms);
	void (*drop)(void *arg, uint32_t probe_key, const struct id *monitor);
	void (*burst)(void *arg, uint32_t probe_key, const struct burst_order *order);
	/* Lets the probe check M, which is not registered, at once. M is borrowed until drop(). */
	void (*check_once)(void *arg, uint32_t probe_key, struct monitor *m);
	bool (*connected)(void *arg, uint32_t probe_key); /* whether it has a session */
	/* Asks the probe for the path to a host. */
	void (*trace)(void *arg, uint32_t probe_key, const struct trace_order *order);
	/* Asks the probe for the screenshot of a failure. */
	void (*picture)(void *arg, uint32_t probe_key, const struct picture_order *order);
	bool (*floods)(void *arg, uint32_t probe_key);
	/* Whether the probe has reported since the start, and has too few anchors to judge its own
	 * network. */
	bool (*not_judged)(void *arg, uint32_t probe_key);
	/* Whether the probe has closed its connection, as at its end or a restart, and has not
	 * opened another one. */
	bool (*hung_up)(void *arg, uint32_t probe_key);
	void *arg;
};
void verdicts_set_hooks(struct verdicts *v, const struct verdicts_hooks *hooks);
/* Assigns the voters of all monitors to seats, restores open alerts, and begins the startup
 * pause. */
void verdicts_start(struct verdicts *v);

/* ---- from the fleet */
enum vote_outcome { VOTE_TAKEN, VOTE_LATE, VOTE_NOT_ASSIGNED };
/* A message from PROBE has arrived. */
void verdicts_record_contact(struct verdicts *v, const struct probe *probe);
/* The report of PROBE says whether its self-test has FAILED. */
void verdicts_record_self_test(struct verdicts *v, const struct probe *probe, bool failed);
/* The abilities of PROBE have become known, or have changed. */
void verdicts_capabilities_changed(struct verdicts *v, const struct probe *probe);
bool verdicts_has_voter(const struct verdicts *v, const struct id *monitor, uint32_t probe_key);
/* The key of the voter number I of MONITOR; 0: it has no more. */
uint32_t verdicts_voter_key(const struct verdicts *v, const struct id *monitor, int i);
/* Takes a RESULT that has just arrived from PROBE. TEXT is its JSON, which is kept as evidence. A
 * result that was delayed does not vote. */
enum vote_outcome verdicts_handle_result(struct verdicts *v, const struct probe *probe,
	const struct result *result, const char *text);
/* Takes the RESULT of a sample (core/partial/sampling.h). */
void verdicts_handle_sample(
	struct verdicts *v, const struct probe *probe, const struct result *result);
/* Takes a RESULT about no registered monitor. It counts only if PROBE was asked for it as a second
 * opinion. */
void verdicts_handle_second_opinion(
	struct verdicts *v, const struct probe *probe, const struct result *result);
/* Like verdicts_handle_result(), for the coordinator's own observation of a monitor that no probe
 * checks. */
void verdicts_handle_local_result(
	struct verdicts *v, const struct result *result, const char *text);
/* The coordinator as the probe of such results: it has a name and a region, and is not
 * registered. */
extern const struct probe verdicts_local_probe;
/* Whether the coordinator itself may have lost its network: most probes fell silent at the same
 * time. */
bool verdicts_most_probes_are_silent(const struct verdicts *v);
/* A check of PROBE takes longer than usual for its target. */
void verdicts_handle_slow_check(
	struct verdicts *v, const struct probe *probe, const struct suspicion *suspicion);
/* PROBE has traced a path that hooks.trace() asked for. */
void verdicts_trace(struct verdicts *v, const struct probe *probe, const struct trace *trace);
/* PROBE has responded to hooks.picture(). */
void verdicts_picture(struct verdicts *v, const struct probe *probe, const struct picture *picture);
/* The session of PROBE has gone back to a program that had lost it before. */
void verdicts_record_session_takeover(struct verdicts *v, const struct probe *probe);
/* PROBE has a new token. */
void verdicts_record_new_token(struct verdicts *v, const struct probe *probe);
/* Whether two processes use the probe's token, so that the token is rejected. */
bool verdicts_token_is_shared(const struct verdicts *v, uint32_t probe_key);
/* The fault of a probe: the one that its open alert is about; LOST during a mass silence of which
 * it is a part; or FAULT_NONE. */
enum probe_fault verdicts_probe_fault(const struct verdicts *v, uint32_t probe_key);

/* Why the probe does not vote although it is connected (see core/probes/participation.h);
 * REASON_OK: it votes. */
enum reason verdicts_exclusion_reason(const struct verdicts *v, uint32_t probe_key);
/* Whether the votes of the probe do not count anywhere. */
bool verdicts_quarantined(const struct verdicts *v, uint32_t probe_key);

/* The state of MONITOR, and since when. PAUSED: it is disabled. MAINTENANCE: it is in maintenance,
 * whatever its checks say. */
enum monitor_state verdicts_state(
	struct verdicts *v, const struct id *monitor, int64_t *since_wall_ms);
/* Whether a partial outage makes MONITOR degraded. */
bool verdicts_is_partial(const struct verdicts *v, const struct id *monitor);
/*
 * Like verdicts_state(), but as visitors of the target experience it. DEGRADED: the target is slow,
 * loses packets or has a partial outage; with other warnings it is UP. DOWN includes an outage that
 * is older than the current maintenance, but no job whose missing report is excused.
 */
enum monitor_state verdicts_public_state(
	struct verdicts *v, const struct id *monitor, int64_t *since_wall_ms);
/* Describes the maintenance that MONITOR is in now, as a new reference: {"id", "from", "until",
 * "reason", "by", "finds": the state that its checks show, "words"}. NULL: it is in none. */
json_t *verdicts_maintenance(struct verdicts *v, const struct id *monitor);
/*
 * Explains the state of MONITOR, as a new reference:
 *
 *   {"monitor": {id, name}, "state", "since",
 *    "rule": {seats, down, up, domain, words}, "decision", "tally": {…},
 *    "votes": [{probe, region, seat, verdict, reason, detail, at, age_ms, fate, why}],
 *    "quarantine": [{probe, region, since, set_aside, replaced, words}],
 *    "burst": {…} | null, "failures": {window, checks, failed, words} | null,
 *    "flapping": {changes, words} | null, "held_back": {by, since, case, words} | null,
 *    "maintenance": as above | null, "self_test": {not_judged, words} | null,
 *    "alerts": [case ids], "closed_by_hand": [case ids whose cause lasts],
 *    "held": bool, "sentence": "…"}
 *
 * A paused monitor has only "monitor", "state", "since", "votes": [], "alerts", "held" and
 * "sentence". NULL: there is no such monitor.
 */
json_t *verdicts_explain(struct verdicts *v, const struct id *monitor);
/* The newest result of each voter of MONITOR, with the members "probe" and "region", as a new
 * reference. */
json_t *verdicts_results(struct verdicts *v, const struct id *monitor);
/* Brings the members "regions" and "changes" up to date in ALERT, a copy of an open alert. */
void verdicts_update_diagnosis(struct verdicts *v, json_t *alert);
/* verdicts_each_result() calls FN with each result of verdicts_results(), and is many times faster.
 * All pointers are borrowed. */
typedef void (*voter_result_fn)(
	void *arg, const char *probe, const char *region, const struct result *result);
void verdicts_each_result(
	struct verdicts *v, const struct id *monitor, voter_result_fn fn, void *arg);

/* Receives each future ledger entry: MONITOR (NULL: every monitor) is in STATE from FROM_S on,
 * which overrides earlier entries for that time. */
typedef void (*ledger_fn)(
	void *arg, const struct id *monitor, int64_t from_s, enum ledger_state state);
void verdicts_set_ledger_listener(struct verdicts *v, ledger_fn fn, void *arg);
/* Writes the ledger entries that were passed to FN, and then calls DONE. */
void verdicts_flush_ledger(struct verdicts *v, store_done_fn done, void *arg);

/* Whether the quorum has found MONITOR down since FROM_MS, see db_outage_confirms_down(). If not,
 * all voters check at once, but at most every few seconds. */
bool verdicts_confirm_down(struct verdicts *v, const struct id *monitor, int64_t from_ms);

/* The last time (monotonic clock) at which monitors were judged and the store responded
 * afterwards. */
int64_t verdicts_last_progress_at_ms(const struct verdicts *v);

struct verdict_counts {
	int64_t by_state[STATE_MAINTENANCE + 1];
	int64_t votes, bursts, bursts_denied, transitions;
	/* Results that begin or end the failures of a voter, or that belong to a confirmation. */
	int64_t turning_votes;
	int64_t opinions, overruling_opinions; /* second opinions that were requested; successes */
	/* The number of monitors whose quorum cannot be reached now (blind), or could not if one
	 * more seat, two more, or even more seats fell silent. Counted once a second, without
	 * monitors that were never checked. */
	int64_t blind, margin_0, margin_1, margin_more;
	int64_t margin_chosen; /* those of margin_0 whose own settings leave no seat to spare */
	int64_t unproven; /* monitors with seats that cannot reach the target, and do not count */
	bool sight_lost;  /* most probes fell silent at the same time */
	bool held;        /* the pause after a start */
	/* Many monitors changed at once, so each change is checked once more. */
	bool mass_flip;
	int64_t lag_us; /* the loop's greatest recent delay */
};
void verdicts_counts(struct verdicts *v, struct verdict_counts *out);
/* Whether most probes fell silent at the same time, as `sight_lost` says. */
bool verdicts_is_blind(const struct verdicts *v);

#endif
