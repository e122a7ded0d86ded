// SPDX-License-Identifier: MIT
/* What the files of the planner share during one run. */
#ifndef QUORATE_CORE_PLANNER_PASS_H
#define QUORATE_CORE_PLANNER_PASS_H

#include "coordinator/core/planner/waking.h"

/* The arguments and the result of planner_run(). */
struct planner_pass {
	const struct planner_alert *alert;
	const struct planner_routing *routing;
	struct planner_history *history;
	struct planner_mark *marks;
	int64_t now_wall_ms;
	/* Since when the outage is unbroken, if that wakes now; otherwise 0. */
	int64_t unbroken_wall_ms;
	size_t visit;       /* counts the steps, so that a step follows each target once */
	bool has_update;    /* the recipients get an update in this run */
	bool worse;         /* that update wakes those on duty */
	bool wakes_again;   /* also those who were woken already */
	bool wakes;         /* the alert is active, and the votes support it */
	bool needs_people;  /* it is neither handled nor recovering */
	bool is_open;       /* at least for the provider */
	bool only_provider; /* law 14 */
	bool has_own_routes;
	/* These two have one element for the organization's own recipients, and one for the foreign ones. */
	bool informs[2];        /* one of them can be informed */
	bool informs_nobody[2]; /* an earlier pass over the routes has found none */
	bool withholds_waking;  /* a channel is not woken for an alert like this one, or later */
	const struct planner_target *passer; /* law 11; NULL: nobody passes the alert on */
	bool has_only_joined;       /* law 12: it has woken somebody, but nobody by itself */
	bool is_represented;        /* law 6: another alert stands in for it on a channel */
	bool outlasts_causes;       /* law 5: only first steps are carried out */
	bool awaits_first_step;     /* a first step is still to come */
	unsigned kinds, severities; /* that selectors match: 1 << value for each one */
	/* For people, selectors also match the outage that the alert carries. Programs get only `kinds`. */
	unsigned people_kinds;
	bool carries_outage;
	bool skips_programs, skips_people; /* the route that is being followed */
	struct planner_result result;
};

/* Law 8 can make a step due at two times, each for a part of its channels. */
enum lead_part { TO_ALL, TO_PROMPT, TO_WAITING };

/* Whom a step reaches in one way: by waking or by informing. */
struct step_audience {
	int64_t at_wall_ms; /* the earliest time; 0: it reaches nobody in this way */
	bool has_other; /* one of them is reachable, and is not the person who passes the alert on */
};

struct step_summary {
	struct step_audience woken, informed;
	bool has_passer;
};

/* A step on its way to the channels. */
struct planner_lead {
	enum lead_part part;
	const struct planner_route *route; /* NULL: to an unrouted channel */
	const struct planner_clock *clock; /* of that route */
	int64_t at_wall_ms;                /* when it is due */
	int64_t late_ms;                   /* law 10: it wakes so much later */
	bool due;                          /* the alert wakes, and the delay is over */
	bool follows_waking;               /* an earlier step wakes */
	bool joins;                        /* law 12 has ended its wait */
	bool is_later;                     /* it is not the first step */
	bool may_advance; /* law 11: it is due now if it reaches somebody else now */
	bool repeats;     /* it is a later step, and carried out in this run */
	const struct planner_target *rota;
	const struct planner_span *shift;
	struct step_summary *summary;
};

static inline void next_at(struct planner_pass *r, int64_t wall_ms)
{
	if (wall_ms > r->now_wall_ms && wall_ms < r->result.next_wall_ms)
		r->result.next_wall_ms = wall_ms;
}

/* The span that contains WALL_MS, or else the next one; NULL: there is neither. */
static inline const struct planner_span *span_from(
	const struct planner_spans *spans, int64_t wall_ms)
{
	for (size_t i = 0; i < spans->n; i++)
		if (spans->item[i].to_wall_ms > wall_ms)
			return &spans->item[i];
	return NULL;
}

static inline const struct planner_span *span_at(const struct planner_spans *spans, int64_t wall_ms)
{
	const struct planner_span *span = span_from(spans, wall_ms);

	return span && span->from_wall_ms <= wall_ms ? span : NULL;
}

static inline void wake_at_boundary(struct planner_pass *r, const struct planner_spans *spans)
{
	const struct planner_span *span = span_from(spans, r->now_wall_ms);

	if (!span)
		return;
	next_at(r, span->from_wall_ms);
	next_at(r, span->to_wall_ms);
}

/* Whether CHANNEL hears of the outage through another alert. */
static inline bool is_absorbed_for(
	const struct planner_pass *r, const struct planner_target *channel)
{
	return channel->reach != REACH_PROGRAM &&
	       outage_absorbs(&r->alert->outage, r->alert->kind, r->alert->severity);
}

/* The instant at which the clocks are read. */
static inline int64_t reading_wall_ms(const struct planner_pass *r)
{
	return r->result.active ? r->now_wall_ms : r->history->stopped_wall_ms;
}

/* Law 14. ROUTE leads to CHANNEL, and is NULL if that is unrouted. */
static inline bool reaches_provider(
	const struct planner_route *route, const struct planner_target *channel)
{
	return channel->reach != REACH_PROGRAM &&
	       (channel->unrouted || (channel->foreign && !(route && route->shared_ack)));
}

/* ---- planner_recipients.c */
/* The channel that has the name NAME, or else had it; NULL: there is none. */
const struct planner_target *planner_find_channel(
	const struct planner_routing *routing, const char *name);
/* Keeps the recipients that have got an opening, under the present names of their channels. */
void planner_recall_recipients(struct planner_pass *r);
/* Follows LEAD to the channels of the target INDEX. */
void planner_follow_lead(struct planner_pass *r, size_t index, const struct planner_lead *lead);
void planner_reach_unrouted(struct planner_pass *r);

/* ---- planner_episode.c */
void planner_follow_episode(struct planner_pass *r);
/* Whether CHANNEL, which the episode has not woken, waits until the resumed outage has lasted like a new one. */
bool planner_episode_spares(const struct planner_pass *r, const struct planner_target *channel);
/* Whether ONE gets no update in this run, because it would read as the end of the failure, or would disturb for nothing new. */
bool planner_episode_withholds(const struct planner_pass *r, const struct planner_recipient *one);
/* Notifies the woken recipients, other than pagers, of the present state, and lets the next failure wake them. */
void planner_end_episode(struct planner_pass *r);

/* ---- planner_routes.c */
/* Follows the unrouted channels, and all routes that match. */
void planner_reach_all(struct planner_pass *r);

#endif
