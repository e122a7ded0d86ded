// SPDX-License-Identifier: MIT
/* The state that the planner's files share during one run. planner.h has the numbered laws. */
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
	/* The start of a continuous outage that pages again in this run; otherwise 0. */
	int64_t worse_since_wall_ms;
	size_t visit;       /* numbers the steps, so that each step visits a target only once */
	bool has_update;    /* the recipients get an update in this run */
	bool worse;         /* the update reports a worse state, and pages those on duty */
	bool wakes_again;   /* the run also pages recipients that were paged before */
	bool may_notify;    /* the alert is active, and the votes support it */
	bool needs_action;  /* the alert is neither handled nor recovering */
	bool is_open;       /* the alert is unacknowledged, at least for the provider */
	bool only_provider; /* the customer handles it, so only the provider is paged (law 14) */
	bool only_muted;    /* she has muted it, and neither it nor its parent is acknowledged */
	/* The organization has routes other than its provider's. */
	bool has_own_routes;
	/* In both arrays, [0] is for the organization's recipients and [1] for the provider's. */
	bool informs[2];        /* some recipient can be notified quietly */
	bool informs_nobody[2]; /* the first pass over the routes found no such recipient */
	/* A page is omitted or delayed, on the assumption that somebody is notified quietly. */
	bool withholds_waking;
	/* The channel that passes the alert on to the next step (law 11); NULL: none. */
	const struct planner_target *escalated_by;
	bool phase_ended;       /* the critical phase of a threshold has ended in this run */
	bool has_only_joined;   /* all its pages so far were part of another alert's (law 12) */
	bool has_substitute;    /* another alert reports it on some channel (law 6) */
	bool is_taken;          /* a route or an unrouted channel for people accepts it (law 6) */
	bool is_taken_later;    /* a route selects it at other hours (law 6) */
	bool only_first_steps;  /* law 5: only first steps are carried out */
	bool awaits_first_step; /* a first step is still to come */
	/* The kinds and severities by which routes select the alert: 1 << value for each. */
	unsigned kinds, severities;
	/*
	 * Replaces `kinds` for channels that people read, as opposed to *programs*, such as
	 * webhooks. It also includes `down` for a partial outage, and for an outage without a
	 * quorum.
	 */
	unsigned people_kinds;
	/* The alert reports an outage in place of a down alert. */
	bool carries_outage;
	bool skips_programs, skips_people; /* the current route omits the channels of this type */
	struct planner_result result;
};

/*
 * The channels of a step that are being visited: all, those without the regional delay, or those
 * with it (law 8).
 */
enum channel_subset { TO_ALL, TO_UNDELAYED, TO_DELAYED };

/* Summarizes either the paged or the informed recipients of a step. */
struct step_audience {
	int64_t at_wall_ms; /* when the first one is notified; 0: there is none */
	/* One of them is reachable, and is not the person who passes the alert on. */
	bool has_responder;
};

struct step_summary {
	struct step_audience woken, informed;
	bool has_escalating_person;
};

/* An escalation step with its timing, as it is passed through groups and rotas to channels. */
struct step_visit {
	enum channel_subset subset;
	const struct planner_route *route; /* NULL: to an unrouted channel */
	const struct planner_clock *clock; /* of that route */
	int64_t at_wall_ms;                /* when it is due */
	int64_t late_ms;                   /* its pages are delayed by this time (law 10) */
	bool due;                          /* the alert may notify, and the delay is over */
	bool is_after_paging_step;         /* an earlier step of the route pages somebody */
	bool joins;       /* it pages early, together with another alert (law 12) */
	bool is_early;    /* without that alert, it would still wait */
	bool is_later;    /* it is not the first step */
	bool may_advance; /* it is brought forward if it reaches another person now (law 11) */
	/*
	 * This run executes the step, and it is not the first, so recipients that already have the
	 * alert get a reminder.
	 */
	bool repeats;
	const struct planner_target *rota;
	const struct planner_span *shift;
	struct step_summary *summary;
};

/* Requests another run no later than WALL_MS, if that is in the future. */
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

static inline void rerun_at_boundary(struct planner_pass *r, const struct planner_spans *spans)
{
	const struct planner_span *span = span_from(spans, r->now_wall_ms);

	if (!span)
		return;
	next_at(r, span->from_wall_ms);
	next_at(r, span->to_wall_ms);
}

/* Whether CHANNEL does not need this alert, because the `failures` alert reports the outage. */
static inline bool is_redundant_for(
	const struct planner_pass *r, const struct planner_target *channel)
{
	return channel->reach != REACH_PROGRAM &&
	       outage_makes_redundant(&r->alert->outage, r->alert->kind, r->alert->severity);
}

/* Whether the votes, and not only damping, make the threshold ALERT critical. */
static inline bool is_beyond_critical(const struct planner_alert *alert)
{
	return alert->severity == SEVERITY_CRITICAL &&
	       !(alert->outage.overstated & 1U << alert->kind);
}

/* The current time for the escalation clocks: now, or when they were stopped. */
static inline int64_t clocks_now_wall_ms(const struct planner_pass *r)
{
	return r->result.active ? r->now_wall_ms : r->history->stopped_wall_ms;
}

/*
 * Whether CHANNEL is still notified during a customer's mute (law 14). ROUTE leads to CHANNEL, and
 * is NULL if that is unrouted.
 */
static inline bool is_on_provider_side(
	const struct planner_route *route, const struct planner_target *channel)
{
	return channel->unrouted || (channel->foreign && !(route && route->shared_ack));
}

/* Whether people read such a channel. They are also paged after her acknowledgement. */
static inline bool reaches_provider(
	const struct planner_route *route, const struct planner_target *channel)
{
	return channel->reach != REACH_PROGRAM && is_on_provider_side(route, channel);
}

/* ---- planner_recipients.c */
/* The channel that has the name NAME, or else had it; NULL: there is none. */
const struct planner_target *planner_find_channel(
	const struct planner_routing *routing, const char *name);
/*
 * Prepares the history for a run: keeps the recipients that have received an opening, under the
 * current names of their channels.
 */
void planner_prepare_recipients(struct planner_pass *r);
/* Whether a customer's mute stops the messages to RECIPIENT, which must have its `target`. */
bool planner_is_own_side(const struct planner_pass *r, const struct planner_recipient *recipient);
/* Plans the messages of VISIT for all channels of the target INDEX. */
void planner_visit_target(struct planner_pass *r, size_t index, const struct step_visit *visit);
void planner_visit_unrouted(struct planner_pass *r);
/* Call after the routes have been visited. */
void planner_visit_last_resort(struct planner_pass *r);

/* ---- planner_pagers.c */
/* Notes the pagers that have a new name or address. The recipients must have their `target`. */
void planner_follow_pagers(struct planner_pass *r);
/* Makes the opening of RECIPIENT due again if it is such a pager, and returns whether it is. */
bool planner_repeat_opening(struct planner_pass *r, struct planner_recipient *recipient);
/* Call after planner_visit_all(), which adds the pagers that are going to hold a key. */
void planner_close_removed_pagers(struct planner_pass *r);
/* Sets `is_left`, and sends the closings for abandoned incidents (law 12). */
void planner_leave_abandoned_incidents(struct planner_pass *r);

/* ---- planner_episode.c */
void planner_update_episode(struct planner_pass *r);
/*
 * Whether the page for CHANNEL, which the episode has not paged yet, waits until the resumed outage
 * has lasted as long as a new one would have to.
 */
bool planner_episode_delays_page(
	const struct planner_pass *r, const struct planner_target *channel);
/*
 * Whether RECIPIENT gets no update in this run, because it would look like the end of the failure,
 * or would be a page without news.
 */
bool planner_episode_withholds_update(
	const struct planner_pass *r, const struct planner_recipient *recipient);
/*
 * Notifies the woken recipients, other than pagers, of the present state, and lets the next failure
 * wake them.
 */
void planner_end_episode(struct planner_pass *r);

/* ---- planner_threshold.c */
void planner_update_critical_phase(struct planner_pass *r);
/* Call after planner_visit_all(), since the routes that match determine the hold-down time. */
void planner_begin_critical_phase(struct planner_pass *r);

/* ---- planner_routes.c */
/* Whether routes of the provider match. *HAS_UNSHARED: one of them has no `shared_ack`. */
bool planner_matches_provider_route(struct planner_pass *r, bool *has_unshared);
/* Plans the messages of the unrouted channels, and of all routes that match. */
void planner_visit_all(struct planner_pass *r);

#endif
