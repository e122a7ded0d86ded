// SPDX-License-Identifier: MIT
/* Private to playing one monitor: play.c plays it, seats.c determines its voters, and judge.c
 * compares the outcome with the truth. */
#ifndef QUORATE_TESTS_FLEET_PLAY_H
#define QUORATE_TESTS_FLEET_PLAY_H

#include "coordinator/core/assign.h"
#include "coordinator/core/outage/second_opinion.h"
#include "tests/fleet/fleet.h"
#include "tests/outages/routing.h"

#include <stddef.h>

#define PENDING_MAX 64
#define BURSTS_KEPT 4
#define SERVED_KEPT 16
#define VOTERS      (SEATS + 1) /* one more for a probe that was replaced */

/* A result that has not arrived yet. */
struct arrival {
	int64_t at_ms, started_at_ms, ended_at_ms, round;
	int probe;
	bool down;
	enum failure how;
	bool suspicion; /* not a result, but the notice that the check is late */
	bool opinion;   /* a second opinion for the burst that began with `round` */
};

/* What all monitors of a thread have in common. */
struct notes {
	struct totals *totals;
	const struct quarantines *quarantines; /* they do not change during a stretch */
	/* For each network: how many of its monitors a probe votes on, and how many contradict
	 * it. */
	uint8_t (*heard)[PROBES], (*against)[PROBES];
	struct evidence *evidence; /* for the decisions about quarantine */
	int n_evidence, room;
};

/* A voter. The index is the same as in the watch. */
struct seated {
	int probe, seat;
	bool shadow; /* it was replaced, and only goes on checking */
	int64_t next_start_ms;
	/* Start of its next check with another result; valid if not before next_start_ms. */
	int64_t next_other_ms;
	enum view newest;         /* of the newest scheduled check */
	enum stance stance;       /* at the last session */
	int64_t counted_since_ms; /* since when its votes have counted; -1: they do not */
	/* Start and end of the last time in which they did not count. */
	int64_t excluded_since_ms, excluded_until_ms;
	int64_t liar_asked_at_ms; /* for a second opinion about its seat; 0: never */
};

struct paged_outage {
	int64_t from_ms, until_ms; /* INT64_MAX: there is none */
	bool is_paged[METHODS];
};

struct play {
	const struct fleet_setup *s;
	struct notes *notes;
	int monitor;
	struct seated voter[VOTERS]; /* as many as the watch has */
	/* The probe whose votes do not count; NOBODY: there is none. */
	int excluded_probe;
	bool replaced;                /* another probe has its seat */
	struct assigned right[SEATS]; /* the voters without any quarantine */
	int n_right;
	int64_t now_ms, tick_at_ms;
	/* The newest evaluation that is not reported yet; -1: there is none. */
	int64_t evaluated_ms;
	struct arrival pending[PENDING_MAX]; /* sorted, the next one at the end */
	int n_pending;
	struct {
		int64_t first_round, at_ms;
	} burst[BURSTS_KEPT]; /* a ring with the newest bursts */
	int n_bursts;
	struct rivals rivals;
	int64_t served_at_ms[SERVED_KEPT]; /* a ring with the checks that a rate limit let pass */
	int n_served;
	unsigned requests; /* that the balancer has passed on while a back end was broken */
	struct routing routing;
	bool is_false;        /* the last down alert */
	int64_t outage_at_ms; /* the present or next long outage; -1: there is none */
	bool detected[METHODS];
	struct paged_outage outage; /* the first one that pages.c has not counted */
	struct second_opinions opinions;
	uint8_t opinion_stance[PROBES]; /* enum stance, at the last session */
	struct watch *w;
	alignas(max_align_t) unsigned char room[WATCH_SIZE(VOTERS)];
};

int play_network(int monitor);
int play_organization(int monitor);
/* P must not be moved afterwards. */
void play_begin(struct play *p, const struct fleet_setup *s, int monitor, struct notes *notes);
/* Plays everything up to UNTIL_MS, a whole second, inclusive. */
void play_until(struct play *p, int64_t until_ms);
/* Whether play_until() would change nothing. */
bool play_is_idle(const struct play *p, int64_t until_ms);
/* Applies quarantines that changed in the session at NOW_MS, up to which P was played. */
void play_quarantine(struct play *p, const struct quarantines *quarantines, int64_t now_ms);
void play_end(struct play *p);
/* Writes the stance of PROBE in the last session to T. Returns 1, or 0 if it has none. */
size_t play_contradiction(const struct play *p, int probe, struct contradiction *t);

/* ---- between play.c and seats.c */
uint32_t play_key(int probe);
/* Whether each check repeats what its probe said before. */
bool play_is_calm(const struct play *p);
/* Ends a calm. At AT_MS or later the first check starts that says something else. */
void play_land(struct play *p, int64_t at_ms);
void play_evaluate(struct play *p);
/* Notes in SESSION that the stance of PROBE towards this monitor has changed. */
void play_report_stance(
	struct play *p, int probe, enum stance from, enum stance to, int32_t session);

/* The first s->probes probes, of which those in quarantine for this monitor are barred. */
void play_candidates(
	const struct play *p, const struct quarantines *quarantines, struct candidate c[PROBES]);
/* Queues the result of a second opinion that PROBE begins at START_MS, if it will arrive. */
void play_push_opinion(struct play *p, int probe, int64_t start_ms);

/* ---- opinions.c */
void opinions_ask(struct play *p, int first);
/* Notes in SESSION the stances that have changed. */
void opinions_report(struct play *p, int32_t session);
/* Has the monitor evaluated when such a stance lapses. */
void opinions_wake(struct play *p);

/* ---- pages.c */
/* Only the outages that begin after AT_MS will be counted. */
void pages_begin(struct play *p, int64_t at_ms);
/* Counts a page that METHOD sends now, during or just after a long outage. */
void pages_take(struct play *p, enum method method);
/* Counts the outages that are over at AT_MS. */
void pages_settle(struct play *p, int64_t at_ms);

/* ---- judge.c */
/* Counts an alert that METHOD raises now. It rests on ROUNDS rounds, the first of which began at
 * FIRST_MS, or on scheduled votes if ROUNDS is 0. */
void judge_alert(struct play *p, enum method method, int rounds, int64_t first_ms);
/* Counts the messages that p->routing has just sent. */
void judge_messages(struct play *p);
/* Counts a burst towards down whose first round begins at FIRST_MS. */
void judge_burst(struct play *p, int64_t first_ms);
/* Counts the outages that are over at AT_MS. */
void judge_outages(struct play *p, int64_t at_ms);

#endif
