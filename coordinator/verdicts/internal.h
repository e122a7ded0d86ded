// SPDX-License-Identifier: MIT
/* Shared by the files of this folder: the monitors that are watched, and what is known about the
 * probes. */
#ifndef QUORATE_VERDICTS_INTERNAL_H
#define QUORATE_VERDICTS_INTERNAL_H

#include "coordinator/coordinator.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/cause_index.h"
#include "coordinator/registry/registry.h"
#include "coordinator/verdicts/views/diagnosis.h"
#include "coordinator/verdicts/probes/offline.h"
#include "coordinator/verdicts/views/measured.h"
#include "coordinator/verdicts/probes/proofs.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/messages.h"
#include "coordinator/core/probes/concentration.h"
#include "coordinator/core/assign.h"
#include "coordinator/core/budget.h"
#include "coordinator/core/availability/ledger.h"
#include "coordinator/core/probe_health.h"
#include "coordinator/core/probes/mass_flip.h"
#include "coordinator/core/probes/quarantine.h"
#include "coordinator/core/probes/mass_silence.h"
#include "coordinator/core/probes/participation.h"
#include "coordinator/core/watch.h"
#include "proto/base/task.h"

/* The newest result of one voter. */
struct evidence {
	char *compact;    /* see compact_result.h; NULL: there is none */
	uint64_t network; /* hash of the network that it connected to; 0: it did not connect */
	enum address_family family : 8; /* of that address; FAMILY_AUTO: there is none */
	bool has_failed;
	uint16_t failed_hosts; /* hash of the hosts or addresses that are not up */
	uint32_t failure; /* the reason and status of its newest failure, as one number; 0: none */
	struct measured measured;
	int64_t previous_response_us; /* of the result before; UNSET: none */
	struct diagnosis diagnosis;
};

/* A mass flip, as messages about it describe it. */
struct mass {
	struct id id;    /* zero: there is none */
	bool everywhere; /* it was noticed over all organizations together, not in a single one */
	int64_t since_wall_ms;
	int changed, monitors; /* their numbers when it was noticed */
};

/*
 * A monitor with its watch. The files of this folder change it; each group of members says which.
 * Everybody else uses the functions of verdicts.h.
 */
struct watched_monitor {
	struct id id;
	const struct registered *entry; /* the registry's, which lives longer */
	struct verdicts *v;
	struct watch *w; /* what the votes mean; seating.c replaces it when the voters change */

	/* The voters: set by seating.c. */
	/* in the order of the watch's voters, then the shadows */
	struct assigned *seats;
	int n_seated; /* voters, without the shadows */
	int n_seats;
	int64_t seated_at_ms; /* when the voters or the monitor last changed */
	bool by_name;         /* its checks need the probe's resolver */
	bool has_vacancy;     /* even a probe that is not available could get a seat */
	/* A voter, counted from 1, at the place that holds a quorum; 0: none does. Set by
	 * places.c. */
	uint8_t quorum_holder[PLACE_KIND_COUNT];
	int browser_load; /* on each voter, see browser_load.h */

	/* The keys of the probes that cannot reach the target: changed by unreachable.c. */
	uint32_t *unreachable;
	size_t n_unreachable;
	int64_t unreachable_since_ms;
	struct {
		bool is_known;    /* the policy of some of these probes refuses the target */
		uint32_t address; /* of the target at that time, as a hash; 0: not known */
		/* since when some voters refuse it, but not all; 0: they do not */
		int64_t since_ms;
	} refusal;
	struct proofs proofs;

	/* Results and evaluation: changed by intake.c and verdicts.c. */
	struct evidence *evidence; /* the newest result of each voter, in their order */
	char *last_failure;        /* compact, and kept with the notes; see failed_response.h */
	struct timer timer;        /* the next evaluation that no vote causes */
	int64_t revised_at_ms; /* when the check of the monitor last changed; 0: not in this run */
	bool open_when_revised[ALERT_KIND_COUNT]; /* the alerts that have been open since then */
	int64_t forecast_within_ms;               /* of alert.forecast, to notice its changes */
	int forecast_value;
	bool ready;             /* waits in the queue verdicts.ready */
	bool is_excused;        /* of a heartbeat: its failure only informs */
	bool fails_differently; /* a voter has reported another failure since the last evaluation */
	bool lacks_quorum;      /* unjudged_lacks_quorum() at the last session */
	int margin;             /* tolerance_margin() at the last session */
	/* What it adds to the counts of the verdicts: set by counts.c. */
	struct counted_as {
		uint8_t state;
		bool exists, held, blind, margin_0, margin_1, margin_more, margin_chosen;
	} counted_as;
	/* No decisions before hold_until_ms. It follows from verdicts.hold_from_ms, as it was at
	 * held_from_ms. */
	int64_t hold_until_ms, held_from_ms;

	/* Actions of the watch: noted by carry_out.c. */
	int64_t state_since_wall_ms;
	/* When the coordinator started; 0 after the first state, and for later monitors. */
	int64_t restarted_wall_s;
	int64_t denied_at_ms; /* when the budgets did not allow the last burst; 0: they did */
	bool is_unjudged;     /* it is part of counted->unjudged */

	uint32_t address_hash;         /* of the target, for samples.c; 0: not known */
	int64_t partial_until_wall_ms; /* when shown_state_is_partial() last held; 0: never */

	/* Mass flips: changed by mass_flip.c. */
	bool looked_again; /* was checked once more since the doubt began */
	/* Neighbours in verdicts.looks, while the budgets do not allow that check. */
	bool waits_for_look;
	struct watched_monitor *look_prev, *look_next;
	int64_t look_round, look_ordered_at_ms; /* of the last such check; 0: none was ordered */
	struct mass_flips *counted;             /* where it counts as enabled */
	int64_t turned_at_ms;                   /* when it last counted for a mass flip; 0: never */
	struct mass mass; /* the mass flip in which it changed, until that is announced */

	/* Its host: set by hosts.c. */
	struct cause_member host;
	int64_t invited_at_ms;
	bool is_failing; /* it has an outage that is going to wake, or has */

	/* Parents: set by ancestry.c and parents.c. */
	struct watched_monitor *prev_outdated, *next_outdated; /* in verdicts.outdated */
	struct dependency *dependencies;   /* from which its ancestors were found */
	struct watched_monitor **ancestor; /* none while it is outdated */
	int n_ancestors;
	bool has_parents;
	bool listed; /* named in the alert of the parent that holds it back */

	/* Maintenance: set by maintenance_now.c. */
	bool maintained;
	int64_t maintained_until_wall_ms; /* valid while `maintained` */
	int64_t excused_from_ms;       /* the same; a failure that was seen earlier is an outage */
	int64_t excused_until_wall_ms; /* end of the last maintenance that was no outage; 0: none */
	/* The watch began within a window at this time, and has not found the target up; 0: not
	 * so. */
	int64_t joined_window_wall_s;
	bool missed_windows; /* those that ended before the start have not been looked up yet */
	/* In the verdicts' lists `maintained` and `unplaced`; `prev` is NULL outside of the
	 * list. */
	struct watched_monitor *maintained_prev, *maintained_next, *unplaced_prev, *unplaced_next;

	/* What the ledger says about it: changed by ledger.c. */
	enum ledger_state written;
	bool written_case; /* with the case of its down alert */
	/* No later knowledge changes what the ledger says before this time: then it was not
	 * watched, or in maintenance. */
	int64_t written_from_s;
	struct backfill *backfill; /* of backfill.c; NULL: no buffered failure waits */

	uint64_t stored_timing; /* a fingerprint of what timing_store.c has stored; 0: nothing */
	/* Of failed_hosts.c; NULL without an `addresses` alert. */
	struct reported_hosts *reported_hosts;
	struct baseline *baseline; /* of baselines.c; NULL without alert.unusual */

	struct watched_monitor *prev, *next; /* neighbours in verdicts.ready */
	UT_hash_handle hh;                   /* verdicts.watched */
};

/* What the verdicts know about a probe. It exists while the probe is registered. */
struct probe_record {
	uint32_t key;
	struct probe_health health; /* changed through the functions of core/probe_health.h */
	bool available;             /* false: other probes are preferred for its seats */
	bool was_seated;            /* it has been a voter in this run; set by seating.c */
	/* for checks beyond the schedule; taken by bursts.c */
	struct budget budget[BUDGET_PURPOSE_COUNT];
	/* When its capabilities or its policy last changed; 0: not in this run. */
	int64_t announced_at_ms;
	bool in_mass_silence;               /* its silence is explained; set by mass_silence.c */
	struct quarantine_case *quarantine; /* NULL: no evidence against it; see quarantine.c */
	struct offline_period offline;

	/* probe_health.c collects these anew in each session. */
	struct probe_health_facts facts, gathered; /* of the last session, and of the running one */
	int64_t scheduled_per_1000_s,              /* rate of its scheduled checks */
		gathered_per_1000_s;
	int64_t browser_load; /* the sum over its monitors */
	struct participation participation;
	bool self_test_failed; /* as its last report says */
	enum reason obstacle;  /* why it is excluded, by the last session; REASON_OK: it votes */
	enum reason last_obstacle; /* the same, kept for the message that closes the alert */
	json_t *undetermined;      /* names of the monitors in facts.undetermined; NULL: none */
	enum mark {
		UNMARKED,
		MARKED,
		MARKED_AGAIN
	} mark; /* see probe_health_queue_watch_update() */
	UT_hash_handle hh;
};

struct maintenance;

/* What a walk through all watched monitors is for. There is one walk of each kind. */
enum walk_purpose {
	WALK_SEATS,     /* determines their voters anew */
	WALK_VACANCIES, /* the same, only of those that have a vacancy */
	WALK_HOLD,      /* evaluates them after a long delay of the loop */
	WALK_FACTS,     /* collects what the session needs to know about the probes */
	WALK_CASES,     /* the same, when a quarantine case opens */
	WALK_LEDGER,    /* begins the ledger anew */
	WALK_MARKS,     /* tells their watches which probes are suspects, or excluded */
	N_WALKS,
};

/* A walk through all watched monitors, which must not hold the loop. */
struct walk {
	struct task task;
	struct verdicts *v;
	void (*visit)(struct watched_monitor *wd);
	void (*done)(struct verdicts *v); /* NULL: nothing follows */
	struct watched_monitor *next;     /* to be visited; NULL: all were */
	bool walks, again;
};

/* The alerts that traces.c has handled since `since_ms`, by the class of their outage. */
struct trace_budget {
	int64_t since_ms;
	struct trace_spending {
		int examined, charged;
	} total, disputed;
};

/* The verdicts of one coordinator. */
struct verdicts {
	struct coordinator *c;
	struct verdicts_hooks hooks;     /* ways to the connected probes */
	struct watched_monitor *watched; /* all enabled monitors, by id */
	struct cause_index *hosts;       /* of these, see hosts.h */
	int n_failing;
	struct probe_record *probes;   /* by key */
	struct mass_flips *flips;      /* by organization */
	struct watched_monitor *looks; /* wait for a check in a mass flip; changed by mass_flip.c */
	struct target_budget *targets; /* by host; only those that are not full */
	struct sampled_address *sampled; /* see samples.c */

	struct timer session;      /* once a second: judges the probes and counts */
	struct timer session_rest; /* the second half of that, in a turn of its own */
	struct timer reseat;       /* soon: determines the voters of all monitors anew */
	bool reseats_all;          /* false: only of those that have a vacancy */
	int n_vacant;              /* monitors that have one */
	struct walk walk[N_WALKS];
	struct outage_lookup *outage_lookups; /* queries of maintenance_now.c in the store */
	struct since_lookup *since_lookups;   /* the queue of state_since.c */
	struct watched_monitor *maintained;   /* those that are in maintenance */
	struct watched_monitor *unplaced;     /* those that a changed maintenance may affect */
	struct task placing;                  /* works through `unplaced` */
	struct task reminders;                /* looks through the open alerts; see carry_out.c */
	struct watched_monitor *ready;        /* the queue of monitors to be evaluated */
	struct timer evaluate;                /* evaluates the next slice of the queue */
	int64_t hold_from_ms;                 /* start of the last pause without decisions */
	int64_t started_at_ms; /* start of the first one, which begins with the program */
	int64_t session_at_ms; /* when the running session of probe_health.c has begun */
	bool cases_open;       /* and whether it judges quarantines */

	struct backfill *backfills; /* those that wait for their ledger, see backfill.c */

	/* The ledger: changed by ledger.c. */
	struct store_batch *notes; /* what is not submitted yet; NULL: nothing */
	size_t n_notes;
	int64_t ledger_wall_s, beat_at_ms; /* time of the last session, and of the last beat */
	int64_t worked_at_ms; /* when the store last answered to a batch of the ledger */
	ledger_fn follow;     /* NULL: nobody follows it */
	void *follow_arg;

	int silence_probes;          /* how many probes the last test for a mass silence expected */
	struct forecasts *forecasts; /* NULL until the start; see forecasts.c */
	struct learner *learner;     /* NULL until a monitor has alert.unusual; see baselines.c */
	/* Of monitors with expect.same, by id; see agreements.c. */
	struct comparison *comparisons;

	struct mass_silence silence;
	struct offline_period offline;
	int n_unseen;   /* monitors that are undetermined because of the mass silence */
	json_t *unseen; /* their names; NULL: none */

	struct all_proofs proofs;
	int n_quorum_holders; /* over all monitors; counted by places.c */

	bool started;
	/* The monitors whose ancestors have to be found again, and the index of ancestry.c. */
	struct watched_monitor *outdated;
	struct dependents *dependents;
	struct verdict_counts counts;
	int64_t n_held; /* watches */
	struct {
		struct inquiry *inquiries;
		struct recent_trace *recent; /* the oldest first */
		struct trace_budget budget;
	} traces;                                 /* see traces.c */
	int n_findings;                           /* of diagnosis.c */
	struct opinion_request *opinion_requests; /* see second_opinions.c */
	struct picture_request *picture_requests; /* see pictures.c */
};

/* The registered probe KEY, or the coordinator as a voter; NULL: it was removed. */
const struct probe *verdicts_voter(const struct verdicts *v, uint32_t key);
/* NULL: there is none. */
struct watched_monitor *verdicts_find(const struct verdicts *v, const struct id *monitor);
struct probe_record *verdicts_probe_record(const struct verdicts *v, uint32_t key);
/* The vote in R, which has arrived at NOW_MS. */
struct vote verdicts_vote_of(const struct result *r, int64_t now_ms);
/* Queues WD for an evaluation, in one of the next turns of the loop. */
void verdicts_evaluate(struct watched_monitor *wd);
/* Evaluates WD before it returns. No evaluation of WD may be under way. */
void verdicts_evaluate_now(struct watched_monitor *wd);

/* ---- counts.c */
/* To be called when the state, maintenance, hold or margin of WD may have changed. */
void counts_update(struct watched_monitor *wd);
/* To be called before WD is removed. */
void counts_remove_monitor(struct watched_monitor *wd);

/* ---- walk.c */
/* Starts to load the watch and evidence of WD. With many monitors they have left the cache, and are
 * best loaded at once. */
void walk_prefetch(const struct watched_monitor *wd);
/* Soon calls VISIT for each monitor, and then DONE. If such a walk is under way, another one
 * follows it. */
void walk_start(struct verdicts *v, enum walk_purpose purpose,
	void (*visit)(struct watched_monitor *wd), void (*done)(struct verdicts *v));
/* To be called before WD is removed. */
void walks_remove_monitor(struct verdicts *v, const struct watched_monitor *wd);
void walks_stop(struct verdicts *v);

/* ---- carry_out.c */
/* Carries out the actions that the watch of WD returned. */
void carry_out_actions(struct watched_monitor *wd, const struct watch_actions *actions);
/* Lets an open `addresses` alert name the hosts that fail now. It sends no message. */
void carry_out_refresh_hosts(struct watched_monitor *wd);
/* The same, with a message to the recipients. */
void carry_out_report_hosts(struct watched_monitor *wd);
/* Carries out a WATCH_CHANGE that the watch has not decided. */
void carry_out_change(struct watched_monitor *wd, const struct watch_action *change);
/* The members "monitor" and "labels" of an alert about M; new references. */
json_t *carry_out_monitor_json(const struct monitor *m);
json_t *carry_out_labels_json(const struct monitor *m);
/* The alert_condition_fn of the alerts; ARG is the verdicts. */
struct alert_condition carry_out_get_subject_state(void *arg, const struct id *subject);
/* Their alert_restate_fn. */
void carry_out_refresh_evidence(void *arg, enum alert_kind kind, const struct id *subject);
/* An alert_recheck_fn; ARG is the verdicts. */
void carry_out_recheck(void *arg, const struct id *subject, int64_t at_ms);
/* Begins a review of the open alerts, which sends later steps and reminders. */
void carry_out_start_alert_review(struct verdicts *v);

/* ---- state_since.c */
/*
 * WD has just changed to STATE. If that is its first state since the start, and the ledger has the
 * same one before, corrects state_since_wall_ms later, and the beginning or the end of its outage.
 */
void state_since_restore(struct watched_monitor *wd, enum monitor_state state);
/* Frees the queries that the store, which is closed next, will not complete. */
void state_since_stop(struct verdicts *v);

/* ---- traces.c */
/* To be called when an outage's alert has opened with VOTES (evidence_votes()), which are
 * borrowed. */
void traces_ask(struct watched_monitor *wd, const json_t *votes);
void traces_clear(struct verdicts *v);

/* ---- pictures.c */
/* An alert about the browser monitor of WD has opened with FACTS. Asks the probes that say down for
 * a screenshot. */
void pictures_ask(struct watched_monitor *wd, const struct alert_facts *facts);
void pictures_clear(struct verdicts *v);

/* ---- mass_flip.c */
/* The changes in one organization, or ("") in all of them. */
struct mass_flips {
	char *organization;
	struct mass_flip flip;
	int enabled;      /* monitors that are watched */
	int unjudged;     /* those that could not be judged at the last session */
	int64_t since_ms; /* start of the present mass flip; 0: there is none */
	struct mass mass;
	UT_hash_handle hh;
};
/* To be called after each evaluation of WD. WAS_TURNING is w->turning before it. */
void mass_flips_update(struct watched_monitor *wd, bool was_turning, int64_t now_ms);
/* Dates VOTE, which is of ROUND, after its order if it answers the last recheck of WD. */
void mass_flips_date_recheck(const struct watched_monitor *wd, int64_t round, struct vote *vote);
void mass_flips_tick(struct verdicts *v, int64_t now_ms); /* once a second */
/* To be called when WD is new, or its monitor has changed, and before WD is removed. */
void mass_flips_add_monitor(struct watched_monitor *wd);
void mass_flips_remove_monitor(struct watched_monitor *wd);
void mass_flips_set_undetermined(struct watched_monitor *wd, bool is_unjudged);
void mass_flips_clear(struct verdicts *v);
/* Describes the mass flip in which WD changed: {"id", "of", "since", "changed", "monitors"}, a new
 * reference. NULL: there was none. */
json_t *mass_flips_json(const struct watched_monitor *wd);

/* ---- bursts.c */
/* Checks beyond the schedule. */
struct burst_cost {
	enum budget_purpose purpose;
	int rounds;
	uint64_t voters; /* bit I: the voter with the index I checks */
};
#define BURST_ALL_VOTERS UINT64_MAX
static_assert(VOTERS_MAX <= 64, "each voter has a bit");
/* Takes the checks from the budgets of the voters of WD and of its target. Returns false, and takes
 * nothing, if a budget does not have them. */
bool bursts_try_charge(struct watched_monitor *wd, const struct burst_cost *cost);
/* The same for one check by the probe KEY, which is no voter. */
bool bursts_try_charge_opinion(struct watched_monitor *wd, uint32_t key);
/* Orders ROUNDS checks of VOTERS, a bit for each, if the pace and the budgets allow it, and returns
 * whether they do. They are not paid from the probes' budget for confirmations. */
bool bursts_order_checks(struct watched_monitor *wd, uint64_t voters, int rounds, int64_t gap_ms);
/* Drops full budgets; to be called about once a second. */
void bursts_sweep(struct verdicts *v, int64_t now_ms);
void bursts_clear(struct verdicts *v);

/* ---- parents.c */
/* Before WD is evaluated: tells its watch whether parents hold its alerts back. */
void parents_set_block(struct watched_monitor *wd, int64_t now_ms);
/* Call once a second, because the end of a mute can release WD without a vote. */
void parents_review_block(struct watched_monitor *wd);
/* The id of the ancestor whose outage holds back the alerts of WD; NULL: none is down. */
const struct id *parents_find_down_ancestor(struct watched_monitor *wd);
/* After WD was evaluated: asks for checks of its parents, and evaluates its children if their
 * parent has changed. */
void parents_propagate(struct watched_monitor *wd, bool held_children, bool was_looking);
/* Describes what holds back the alerts of WD: {"by", "since", "case", "words"}. JSON null: nothing
 * does. */
json_t *parents_explain(struct watched_monitor *wd);

/* ---- mass_silence.c */
/* To be called once a second, before the probes are judged one by one. */
void mass_silence_evaluate(struct verdicts *v, bool held, int64_t now_ms);
/* Whether the alert is about a mass silence. */
bool mass_silence_is_subject(const struct id *subject);

/* ---- unreachable.c */
/* Unseats the voters of WD that lack the address family of its target, or whose policy refuses it,
 * and lets them try again later. To be called once a second. */
void unreachable_update(struct watched_monitor *wd, int64_t now_ms);
bool unreachable_has(const struct watched_monitor *wd, uint32_t key);
/* A refusal for the explanation if PROBE has lost its seat in this way; otherwise NULL. */
json_t *unreachable_explain(const struct watched_monitor *wd, const struct probe *probe);

/* ---- quarantine.c */
/* All evidence against one probe. */
struct quarantine_case {
	/* Since when its votes have not counted anywhere; 0: they count. */
	int64_t everywhere_since_ms;
	struct organization_case *cases; /* the case of each organization, n entries */
	size_t n;
	/* Number of quarantines that are so old that other probes get the seats. */
	int ripe;
	bool changed;                         /* its extent has changed in the running session */
	struct contradiction *contradictions; /* what the running session has collected */
	size_t n_contradictions, room;
};
/* Hash of the network of ADDRESS (IPv4 /24, IPv6 /48), to which a check has connected. 0 for
 * NULL. */
uint64_t quarantine_network_hash(const char *address);
/* Hash of the organization NAME; "" stands for the operator's canaries. The second function finds
 * the name again while the organization has monitors; otherwise it returns NULL. */
uint64_t quarantine_organization_hash(const char *name);
const char *quarantine_organization_name(const struct verdicts *v, uint64_t organization);
/*
 * Once a second: quarantine_reset_evidence() drops the evidence, and quarantine_add_evidence() adds
 * that of each monitor to the open cases. quarantine_open_cases() opens further cases; HELD: the
 * time does not count. If it returns true, the evidence has to be collected again, by
 * quarantine_gather(). Then quarantine_evaluate() returns whether seats may change.
 */
void quarantine_reset_evidence(struct verdicts *v);
void quarantine_add_evidence(const struct watched_monitor *wd, const enum stance *stance);
bool quarantine_open_cases(struct verdicts *v, bool held);
void quarantine_gather(struct watched_monitor *wd);
bool quarantine_evaluate(struct verdicts *v, int64_t now_ms);
/* Since when S has been in quarantine as far as monitor M is concerned; 0: it is not. */
int64_t quarantine_since(const struct probe_record *s, const struct monitor *m);
/* Determines which voters of WD are excluded, for whatever reason, and tells the watch. */
void quarantine_apply(struct watched_monitor *wd);
/* Gives seats of probes that have been in quarantine for long to other probes. SEATS has the N
 * voters of M that assign_seats() has just found among C. Replaced voters come last, as shadows.
 * Returns the number of entries in SEATS. */
int quarantine_reseat(const struct verdicts *v, const struct monitor *m, struct candidate *c,
	size_t n_candidates, struct assigned seats[VOTERS_MAX], int n, int n_seats);
void quarantine_clear(struct probe_record *s);

/* ---- quarantine_state.c */
#define QUARANTINE_WORDS_SIZE 256
/* Whether the votes of S do not count, at least for some organizations. quarantine_scope_text()
 * says for which ones, as the end of a sentence; "" without a quarantine. */
bool quarantine_is_active(const struct probe_record *s);
void quarantine_scope_text(
	const struct verdicts *v, const struct probe_record *s, char *text, size_t room);
/* Lists the voters of WD that are in quarantine: [{"probe", "region", "since", "set_aside",
 * "replaced", "words"}], a new reference. */
json_t *quarantine_explain(const struct watched_monitor *wd);
/* Stores the quarantine of S, which continues after a restart of the coordinator. LASTED says that
 * an earlier state is in the store. */
void quarantine_save(const struct verdicts *v, const struct probe_record *s, bool lasted);
void quarantine_load(struct verdicts *v);
/* To be called when PROBE is removed. */
void quarantine_delete_stored(const struct verdicts *v, const struct probe *probe);

/* ---- silent_votes.c */
#define SILENT_REGIONS_SIZE 512
/* Adds to VOTE what the silent voter V counts as while an alert is open: "crossed" (severities by
 * kind of alert), and "last_said". FATE is the fate of its vote. */
void silent_votes_write(const struct watch_voter *v, enum fate fate, json_t *vote);
/* Restores what the voters of WD said last from the VOTES of an alert that was open before the
 * restart. */
void silent_votes_load(struct watched_monitor *wd, const json_t *votes);
/* Writes a list of the regions whose voters are silent to TEXT. Returns their number. */
int silent_votes_format_regions(
	const struct watched_monitor *wd, int64_t now_ms, char *text, size_t room);

/* ---- unjudged_voters.c */
/* Lists the voters of WD that cannot judge their own network: {"not_judged": [names], "words"}.
 * JSON null: there are none. */
json_t *unjudged_voters_explain(const struct watched_monitor *wd);

/* ---- maintenance_now.c */
/* Before WD is evaluated: tells its watch whether a maintenance, or a parent, holds its alerts
 * back. */
void maintenance_now_set_block(struct watched_monitor *wd, int64_t now_ms);
/* Whether WD is in a maintenance that accounts for its state. An outage that began earlier stays
 * one. */
bool maintenance_now_excuses_failures(const struct watched_monitor *wd);
/* After WD is evaluated: recovers from the ledger whether its outage is older than its
 * maintenance. */
void maintenance_now_find_older_outage(struct watched_monitor *wd);
/* Frees the queries that the store, which is closed next, will not complete. */
void maintenance_now_stop(struct verdicts *v);
/* Finds out whether WD is in maintenance now. M is its monitor. */
void maintenance_now_update(struct watched_monitor *wd, const struct monitor *m);
/* To be called when a maintenance was added or removed, begins or ends. */
void maintenance_now_changed(struct verdicts *v, const struct maintenance *mt);
/* Before a failure counts after a restart: excuses the windows that ended before it, since buffered
 * results reach back into them. */
void maintenance_now_apply_past_windows(struct watched_monitor *wd);
/* WD is about to be freed. */
void maintenance_now_remove_monitor(struct watched_monitor *wd);

/* ---- ledger.c */
/* After WD was evaluated at NOW_MS: notes its state if it has changed. */
void ledger_record_state(struct watched_monitor *wd, int64_t now_ms);
/* The batch for one more write, which is submitted within a second; borrowed. */
struct store_batch *ledger_batch(struct verdicts *v);
/* The monitor is paused or disabled from now on; or it is removed, and no longer watched. */
void ledger_record_paused(struct verdicts *v, const struct id *monitor);
void ledger_record_unwatched(struct verdicts *v, const struct id *monitor);
/* The second of the past instant AT_MS, or the end of the last sealed month, whose figures must not
 * change. */
int64_t ledger_clamp_to_unsealed_s(struct verdicts *v, int64_t at_ms);
/* Replaces the ledger of WD from FROM_S on by the N SPANS, which have no gaps. The last one is the
 * present state. */
void ledger_rewrite(struct watched_monitor *wd, const struct span *spans, size_t n, int64_t from_s);
/* At the start: ends what the ledger had open when the last run ended. */
void ledger_start(struct verdicts *v);
/* Once a second: writes what was noted, and how far the ledger is complete. */
void ledger_tick(struct verdicts *v, int64_t now_ms);
void ledger_stop(struct verdicts *v);

/* ---- revised.c */
/* To be called at the start and after each change of a monitor, before its watch gets the
 * definition M. */
void revised_record_edit(struct watched_monitor *wd, const struct monitor *m);
/* To be called before the alert of KIND is resolved. Withdraws it if its end is due to a change of
 * the monitor. */
void revised_withdraw_if_edited(struct watched_monitor *wd, enum alert_kind kind, int64_t now_ms);

/* ---- forecasts.c */
void forecasts_start(struct verdicts *v);
/* Looks at the monitors that want forecasts in a few seconds, since one of them has changed. */
void forecasts_schedule_round(struct verdicts *v);
void forecasts_stop(struct verdicts *v);

/* ---- seating.c */
/* Lists the probes that may check M, with their failure domains at LEVEL. The caller frees *OUT. */
size_t seating_candidates(const struct verdicts *v, const struct monitor *m,
	enum failure_domain level, struct candidate **out);
/* Determines the voters of WD anew, and tells the fleet what has changed. REVISED: the monitor
 * itself has changed, so all voters are informed. */
void seating_assign(struct watched_monitor *wd, const struct registered *entry, bool revised);

/* The watch of WD has notes only while it needs them (core/watch.h). Whoever may write to them
 * calls the first function before. */
void seating_acquire_notes(struct watched_monitor *wd);
void seating_release_notes(struct watched_monitor *wd, int64_t now_ms);
void seating_free_watch(struct watched_monitor *wd);
/* Whether one of the probes LEAVING would keep its seat for lack of a replacement. *HAS_OTHERS:
 * another probe would vote, and is not lost. */
bool seating_would_keep(
	struct watched_monitor *wd, const uint32_t *leaving, size_t n_leaving, bool *has_others);

/* ---- probe_health.c */
/* Gathers facts about all probes in the next turns of the loop, judges them, and sets the timer
 * session_rest. */
void probe_health_evaluate_all(struct verdicts *v, int64_t now_ms);
/* What an open alert about the probe KEY explains. */
enum suspect probe_health_suspect_status(const struct verdicts *v, uint32_t key);
enum exclusion probe_health_exclusion(const struct verdicts *v, uint32_t key);
/*
 * Soon tells all watches in which the probe votes whether it is a suspect, and whether its votes
 * count. probe_health_update_watch() tells one of them at once, for all marked probes; it returns
 * whether any of them votes.
 */
void probe_health_queue_watch_update(struct verdicts *v, uint32_t key);
bool probe_health_update_watch(struct watched_monitor *wd);
void probe_health_load(struct verdicts *v);
void probe_health_withdraw_alert(struct verdicts *v, const struct probe *probe);

/* ---- evidence.c: all functions return new references */
json_t *evidence_monitor(const struct monitor *m);
/* The newest result of probe KEY; NULL: there is none. */
json_t *evidence_result(const struct watched_monitor *wd, uint32_t key);
void evidence_clear(struct watched_monitor *wd, struct evidence *e);
json_t *evidence_tally(const struct tally *t);
struct failure_sum evidence_count_failures(
	const struct watched_monitor *wd, int64_t now_ms, int64_t *period_ms);
/* The votes of round NUMBER (0: the newest votes) with their fates. The newest votes replace a
 * round that has become stale. */
json_t *evidence_votes(const struct watched_monitor *wd, int64_t number, int64_t now_ms);
/* The same for an alert, which only passes on what the checks found. That stays text, so only
 * wire_tree() can write these votes. */
json_t *evidence_votes_verbatim(const struct watched_monitor *wd, int64_t number, int64_t now_ms);
/* Whether those votes are down because the target refuses every seat that has voted. */
bool evidence_blocked(const struct watched_monitor *wd, int64_t number, int64_t now_ms);
json_t *evidence_quorum(
	const struct watched_monitor *wd, int64_t number, int rounds, int64_t now_ms);
/* What the voter found whose reason is REASON. TEXT receives its detail. */
json_t *evidence_observed(const struct watched_monitor *wd, enum alert_kind kind, int reason,
	char *text, size_t room);
/* Whether a failures alert is about lost pings rather than about failed checks. */
bool evidence_is_packet_loss(const struct watched_monitor *wd, int64_t now_ms);
/* In words: "11 of 75 checks failed in 15m", "changed 6 times between up and down in 1h". */
void evidence_failures(const struct watched_monitor *wd, int64_t now_ms, char *text, size_t room);
void evidence_flapping(const struct watched_monitor *wd, int64_t now_ms, char *text, size_t room);

/* ---- verdicts.c, for lifecycle.c and intake.c */
#define SESSION_MS 1000
void verdicts_hold(struct watched_monitor *wd);
void verdicts_unready(struct watched_monitor *wd);
void verdicts_evaluate_slice(void *arg);
void verdicts_evaluate_due(void *arg);
void verdicts_session(void *arg);
/* Follows when the probes were judged. */
void verdicts_session_rest(void *arg);

/* ---- lifecycle.c */
void verdicts_reseat_soon(struct verdicts *v);

#endif
