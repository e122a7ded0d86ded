// SPDX-License-Identifier: MIT
/* Shared by the parts of the world: world.c (time, events, probes) and coordinator.c. */
#ifndef QUORATE_TESTS_WORLD_PARTS_H
#define QUORATE_TESTS_WORLD_PARTS_H

#include "tests/sim/world.h"

#include "coordinator/core/assign.h"
#include "coordinator/core/dispute.h"
#include "coordinator/core/mass_flip.h"
#include "coordinator/core/mass_silence.h"
#include "coordinator/core/participation.h"
#include "coordinator/core/second_opinion.h"
#include "probe/clock_jump.h"

#define EPOCH_MS        1000000000
#define LINK_MS         20 /* one way, of a link that is not slow */
#define HEARTBEAT_MS    10000
#define GONE_MS         300000
#define HOLD_MS         30000
#define PROBE_HEALTH_MS 1000
#define LATE_MS         10000
#define STOPPED_LOOK_MS 100
#define SUSPECT_MS      1500 /* delay after which a hanging check counts as late */

enum world_event_type {
	EV_STEP,
	EV_CHECK,
	EV_END,
	EV_ARRIVE,
	EV_SUSPECT,
	EV_ORDER,
	EV_HEARTBEAT,
	EV_HEARD,
	EV_ASSIGN,
	EV_START
};

struct event {
	int64_t at_ms;
	uint64_t order;
	enum world_event_type type;
	int probe, monitor;
	int64_t round, revision;
	int generation; /* number of the chain of scheduled checks; an older chain has ended */
	int rounds;     /* EV_ORDER */
	int64_t gap_ms; /* EV_ORDER */
	int step;       /* EV_STEP */
	int64_t started_at_ms, ended_at_ms;
	int64_t link_ms; /* EV_ARRIVE: time from the probe to the coordinator */
	struct scn_view view;
	bool opinion; /* the check is a second opinion for the burst that began with `round` */
};

struct sim_probe {
	bool cut, stopped, blind, flaps, excluded, deaf, lies, available;
	enum probe_fault stored; /* the fault in its open alert, which is stored */
	int64_t link_ms;         /* one way */
	struct scn_view lie;
	int checks;
	struct probe_health health;
	struct organization_case cases[SCN_ORGS_MAX]; /* by organization */
	int64_t everywhere_since_ms;
	bool fails_self_test;
	bool quarantined, in_mass_silence;
	int ripe; /* number of quarantines that are so old that other probes get the seats */
	struct clock_jump clock_jump;
	/* Checks that began before jumped_at_ms are disturbed. */
	int64_t wall_ahead_ms, jumped_at_ms;
	bool busy;
};

/* One monitor at one probe. */
struct sim_pair {
	int generation;
	int64_t revision; /* as the probe knows it */
	bool has_own_view;
	struct scn_view own_view;
	bool has_newest; /* a result could not be sent */
	struct event newest;
};

struct sim_monitor {
	const struct scn_monitor *m;
	uint64_t hash;
	int64_t revision;
	struct scn_view view;
	int64_t served_at_ms; /* the last check that a target with a rate limit has served */
	struct watch *w;
	struct second_opinions opinions;
	struct assigned seats[VOTERS_MAX];
	int n_voters, n_seated, n_seats; /* the shadows follow after the n_seated voters */
	bool seated[SCN_PROBES_MAX];     /* the seats as recorded last */
	int64_t seated_at_ms, next_ms, hold_until_ms;
	int64_t maintenance_until_ms; /* a maintenance continues over a restart */
	struct scn_vote {             /* what each probe had said when an alert was last stored */
		struct vote vote;
		enum severity failing;
	} stored[SCN_PROBES_MAX];
	enum proof proof[SCN_PROBES_MAX]; /* by region; stored, so it survives a restart */
	bool turning, looked_again;
	int64_t turned_at_ms;
};

struct world {
	const struct scn *s;
	struct outcome *out;
	bool verbose;
	int64_t now_ms;
	uint64_t random, order;
	struct event *heap;
	int n_events, room;
	bool coordinator_up;
	int64_t hold_from_ms, probe_health_at_ms;
	struct mass_flip flip;
	struct mass_silence silence;
	bool mass; /* a mass flip is under way */
	struct sim_probe probe[SCN_PROBES_MAX];
	struct sim_monitor monitor[SCN_MONITORS_MAX];
	struct sim_pair pair[SCN_MONITORS_MAX][SCN_PROBES_MAX];
};

/* ---- world.c */
/* Reports that a rule which must hold in every world was broken. */
void world_broken(struct world *wo, const char *format, ...) PRINTF_LIKE(2, 3);
void world_tell(struct world *wo, const char *format, ...) PRINTF_LIKE(2, 3); /* if verbose */
void world_push(struct world *wo, struct event e);

/* PROBE is connected again. */
void world_reconnect(struct world *wo, int probe);

/* ---- steps.c */
void steps_take(struct world *wo, const struct scn_step *step);

/* ---- records.c */
void record_open(
	struct world *wo, enum alert_kind kind, int monitor, int probe, enum severity severity);
void record_change(
	struct world *wo, enum alert_kind kind, int monitor, int probe, enum severity severity);
void record_close(struct world *wo, enum alert_kind kind, int monitor, int probe, bool promoted);
void record_state(struct world *wo, int monitor, enum monitor_state state);
/* Records which probes have a seat. Shadows have none. */
void record_seats(struct world *wo, int monitor);

/* ---- coordinator.c */
void coordinator_start(struct world *wo); /* restores the open alerts, and holds */
void coordinator_stop(struct world *wo);
void coordinator_hold(struct world *wo, int64_t at_most_ms);
void coordinator_evaluate(struct world *wo, int monitor, struct watch_actions *actions);
void coordinator_candidates(
	const struct world *wo, int monitor, struct candidate c[SCN_PROBES_MAX]);
/* What PROBE says about MONITOR, as a voter or in a second opinion, compared with the decision. */
enum stance coordinator_stance(const struct world *wo, int monitor, int probe);
void coordinator_seat(struct world *wo, int monitor, bool revised);
/* Tells PROBE its assignment to MONITOR, or that it has none any more. */
void coordinator_tell(struct world *wo, int monitor, int probe);
void coordinator_judge_probes(struct world *wo);
/* Tells all watches whether PROBE is a suspect, and whether its votes count. */
void coordinator_mark(struct world *wo, int probe);
void coordinator_heard(struct world *wo, int probe);

/* ---- quarantine.c */
/* Tells the watch of MONITOR which votes count. */
void quarantine_apply(struct world *wo, int monitor);
/* Gives the seats of probes that have been in quarantine for long to others. Returns the number of
 * voters, including shadows. */
int quarantine_reseat(struct world *wo, int monitor, struct candidate *c, int n);
/* Since when PROBE has been in quarantine for MONITOR; 0: it is not. */
int64_t quarantine_since(const struct world *wo, int probe, int monitor);
enum quarantine_change { QUARANTINE_SAME, QUARANTINE_CHANGED, QUARANTINE_RESEATS };
/* Updates the quarantine of one probe. */
enum quarantine_change quarantine_judge(struct world *wo, int probe, bool held);
/* Restores the quarantine of PROBE after a restart of the coordinator, without its evidence. */
void quarantine_restart(struct world *wo, int probe);

/* ---- opinions.c */
void opinions_ask(struct world *wo, int monitor, int first);
enum stance opinions_stance(const struct world *wo, int monitor, int probe);

/* ---- mass_silence.c */
/* Finds out whether most probes are silent, which is a single alert. */
void mass_silence_look(struct world *wo);

/* ---- clock_jump.c */
void clock_jump_begin(struct world *wo, int probe);
/* Notes that the probe ran without interruption until now. */
void clock_jump_rest(struct world *wo, int probe);
/* Notes that its clock has just jumped, or that it was stopped until now. */
void clock_jump_judge(struct world *wo, int probe);
/* Replaces the finding of check E, which ends now. If the clock jumped during the check, the result
 * is wrong, and does not count. */
void clock_jump_discard(const struct world *wo, struct event *e);

#endif
