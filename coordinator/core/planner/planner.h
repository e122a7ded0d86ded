// SPDX-License-Identifier: MIT
/*
 * Decides who is notified of an alert. Pure: planner_run() takes the alert, the routing, the
 * history (what each recipient has received) and the time. It updates the history, marks the
 * messages that are due, and returns when to run again. It has to run after every event of the
 * alert, after every change of an input, and at that time. Any further run is harmless.
 *
 * An alert is a view of the outage of its monitor (outage.h). Routes and channels match the kind
 * and the severity of both. An alert is *suspended* by a mute, a maintenance, the handled outage of
 * a parent, and, if it is about a symptom, an outage of its own monitor. It is *active* while it is
 * open, neither acknowledged nor suspended, and not idle because of its causes (law 5).
 *
 * An *opening* is a recipient's first message about an alert, and a *closing* its last. To *wake*
 * is to page; to *inform* is to notify quietly. The *provider* is the organization that runs the
 * monitoring for a customer; its routes and channels are *foreign* to that customer. A *program* is
 * a channel that software reads, such as a webhook.
 *
 * Code and tests refer to the following rules as laws 1 to 15.
 *
 * 1. While an alert is active, every channel that a matching route names now has received an
 *    opening, once the delay of the step is over (but see law 10). Openings and reminders are sent
 *    only while it is active.
 * 2. A recipient's first message is an opening. Each opening gets exactly one closing, unless all
 *    routes that have named the recipient say `recoveries: false`. Nothing follows the closing,
 *    until the alert is reopened. A renamed channel is the same recipient, and one with another
 *    address a new one. A removed channel gets nothing but its closing.
 *    A pager stays the same recipient if its name or its address changes, and gets its opening
 *    again when it is on duty. It gets its closing early if the failure is over (law 13), and the
 *    alert would no longer reach it; or if it was removed, and no other pager holds the key of its
 *    incident. It is then a new recipient.
 * 3. An acknowledgement covers the kind and the severity that it was given for, and lower
 *    severities. It lapses when the alert gets worse, but applies again if the alert returns to
 *    what it covered while law 7 still withholds that change. It ceases to cover a critical
 *    threshold when its incident ends (law 13), or would have ended if it had paged
 *    (critical_phase.h).
 * 4. Each route has a clock, which starts at 0 when the route begins to match, and is discarded
 *    when it ceases to. A route is known by its name. Clocks stand still while the alert is not
 *    active, and a step of the wall clock backwards takes no time. A step other than the first one
 *    sends a reminder to those of its channels that have the alert already. Periodic reminders go
 *    only to channels that a step whose delay is over names now. Only those are on duty: an update
 *    wakes no other recipient.
 * 5. An alert that has causes (the outages behind an SLO alert) *follows* them: it is not active
 *    while all of them are acknowledged, closed by hand, muted or in maintenance. If the last ones
 *    end in that condition, it stays so until it gets worse or has a new cause. If they end
 *    unhandled, only first steps are still carried out, and after them the alert follows its causes
 *    in the same way. An alert that only informs also has only first steps, of each route whenever
 *    it matches. Its clocks stand still while none is to come. The first step that wakes leaves out
 *    those whom a cause has woken, unless the kind is named.
 * 6. An alert that nobody has received, and that no step is going to send, is reported as reaching
 *    nobody. A channel on which another alert stands in for it gets no opening, and counts as
 *    reached. An outage that neither a route nor an unrouted channel for people takes goes to the
 *    channels of *last resort*: quietly to those that inform, and if there is none, to those that
 *    wake, after UNINFORMED_WAKE_MS, unless a route takes it at other hours. A channel that only
 *    other routes name is an *outsider*, and gets no details.
 * 7. While an alert is suspended, its recipients get only actions of people, such as comments, and
 *    its closing. If it has changed meanwhile, they get one update when that ends.
 * 8. An alert that opens as `regional` is delayed for people. For a channel that `waits`, no clock
 *    starts until the alert has been active for the regional delay, or has become another kind.
 *    This does not apply to the steps of a route that names `regional`, nor to an alert that only
 *    informs.
 * 9. While the votes support neither an alert nor an unhandled cause of it, its recipients get only
 *    what they would get if it were suspended. Its clocks run, so overdue steps follow a
 *    confirmation at once.
 * 10. A channel that can wake is woken no earlier than waking.h permits, and only after a recheck
 *     of that instant (recheck.h). If it can do nothing else, its opening waits for that time. It
 *     is woken once, and again by a later step, a reminder, or a change for the worse.
 *     The first step of a route that wakes somebody delays the pages of all later steps
 *     by as much as it had to wait, so that each person has the whole time of a step.
 * 11. The next step that reaches somebody else is due at once if a recipient passes the alert on,
 *    or if all recipients of the current step are unreachable. Those who are woken count first.
 * 12. An alert *joins* a wake-up that another alert of its cause sends: for that
 *     channel alone, its wait is over, and its first waking step may be up to JOIN_AHEAD_MS early.
 *     Other channels still wait as law 10 says. A pager's incident is *abandoned* if none of its
 *     remaining alerts would have paged it by now (shared_incidents.h). These then send their
 *     closings early, and the pager is a new recipient.
 * 13. A wake-up for an outage or a critical threshold begins an episode
 *     (episode.h). Until it ends, the routes that have woken keep their clocks, and the woken
 *     recipients get no recovery. Without one, a failure is over when it ceases to be critical.
 * 14. An alert that only its customer handles stays active for the provider: for foreign routes,
 *     other than those with `shared_ack`, and for the unrouted channels that people read. The
 *     clocks of the other routes stand still, and their recipients get only updates. Her mute has
 *     the same effect, except that law 7 applies to those recipients, and that all unrouted
 *     channels are notified.
 * 15. An alert that is silent for the organization, or for its provider, matches none of their
 *     routes, and gets no new recipient among their channels. Law 6 does not apply to it.
 *
 * A message counts as received when the channel's service has accepted it. Until then it is in the
 * outbox, which asks due.h before each attempt, and corrects the history if the message is not
 * sent.
 */
#ifndef QUORATE_CORE_PLANNER_H
#define QUORATE_CORE_PLANNER_H

#include "coordinator/core/planner/critical_phase.h"
#include "coordinator/core/planner/due.h"
#include "coordinator/core/planner/episode.h"
#include "coordinator/core/outage/outage.h"
#include "quorate/duration.h"
#include "quorate/list.h"
#include "quorate/verdict.h"

#include <stddef.h>
#include <stdint.h>

/* The default of the regional delay (law 8). Most faults of a path are over by then. */
#define REGIONAL_DELAY_DEFAULT_MS (15 * MINUTE_MS)
/*
 * How early a step may join another alert's page (law 12). The monitors of one server notice its
 * failure up to an interval apart, and this is twice the default interval.
 */
#define JOIN_AHEAD_MS (2 * MINUTE_MS)

/* The wake_after of a route or a monitor, which overrides that of the installation. */
struct planner_wake {
	bool is_set;
	int64_t after_ms;
};

/* ---- the routing of one organization. All is borrowed, and strings are compared bytewise. */

/* A period: hours of a route, or a shift of a rota. Lists of them are sorted and do not overlap. */
struct planner_span {
	int64_t from_wall_ms, to_wall_ms; /* the end is exclusive */
	size_t target;                    /* of a shift: the channel or group that is on call */
};
struct planner_spans {
	const struct planner_span *item;
	size_t n;
};

/* Indexes into planner_routing.targets. */
struct planner_indexes {
	const size_t *item;
	size_t n;
};

enum planner_target_type { TARGET_CHANNEL, TARGET_GROUP, TARGET_ROTA };
/* A recipient that a step can name: a channel, a group, or an on-call schedule (rota). */
struct planner_target {
	enum planner_target_type type;
	const char *name;
	/* The fields from here to `person` apply to channels. These are its earlier names. */
	struct strings formerly;
	unsigned ignored_kinds; /* 1 << kind for each kind that the channel does not accept */
	/* The kinds that it accepts only from a route that names them. */
	unsigned optional_kinds;
	bool unrouted; /* it gets alerts regardless of routes (coordinator.yml) */
	/* The regional delay applies (law 8): people read it, and it does not name `regional`. */
	bool waits;
	/* It gets the outages that no route takes (law 6). */
	bool is_last_resort;
	bool is_routed; /* a route names it, which may be one for another organization */
	bool foreign;   /* it belongs to the provider, and only foreign routes name it */
	bool is_pager;  /* it opens an incident for each alert */
	enum planner_reach reach;
	unsigned named_kinds; /* 1 << kind for each kind in its option `kinds` */
	uint32_t address;     /* a hash of its destination; 0: unknown */
	size_t person;        /* equal for all channels of one person; 0: it is not personal */
	struct planner_indexes members; /* of a group */
	struct planner_spans shifts;    /* of a rota; outside of them nobody is on call */
};

struct planner_step {
	int64_t delay_ms; /* on the clock of the route; not less than that of the step before */
	struct planner_indexes to;
};

struct planner_route {
	const char *name;
	bool fallback; /* it matches exactly when no route without this flag does */
	bool foreign;  /* it is the provider's, and the organization's own routing ignores it */
	/* Selectors; an empty one matches everything. */
	unsigned kinds, severities; /* 1 << value for each one */
	struct strings services;    /* the alert has one of them */
	struct pairs labels;        /* the alert has all of them */
	struct strings reasons;     /* codes, "CLASS.*" for all codes of a class, and "blocked" */
	bool has_hours;
	struct planner_spans hours; /* adjacent periods are joined */
	const struct planner_step *steps;
	size_t n_steps;
	bool recoveries, reminders, customer_links;
	bool shared_ack; /* the customer's acknowledgement also stops this route (law 14) */
	struct planner_wake wake;
};

/* If the organization has no route of its own, each of its channels is unrouted. */
struct planner_routing {
	const struct planner_target *targets;
	size_t n_targets;
	const struct planner_route *routes;
	size_t n_routes;
	int64_t regional_delay_ms; /* how long regional alerts are delayed for people (law 8) */
	int64_t wake_after_ms;     /* of the installation */
	bool wakes_at_once;        /* for a dry run that asks whom an alert reaches at all */
};

/* ---- the alert */

/* How many outages cause an SLO alert, by their state. */
struct planner_causes {
	size_t handled;
	/* Not handled; `unconfirmed` if known only from before a restart. */
	size_t unconfirmed, unhandled;
};

/* Which channels of last resort an alert may use (law 6). */
enum planner_last_resort { LAST_RESORT_NONE, LAST_RESORT_INFORMS, LAST_RESORT_ALL };

struct planner_alert {
	enum alert_state state;
	enum alert_kind kind;
	enum severity severity;
	/* The reason code at the opening, which a later one does not replace; NULL: none. */
	const char *reason;
	bool blocked;      /* the target bans all seats, so the reason "blocked" matches too */
	bool informs_only; /* the alert never pages or escalates (law 5) */
	bool blind;        /* the alert is of the kind `undetermined` */
	/*
	 * The alert inherits the acknowledgement of its cause after this run, so it pages nobody.
	 */
	bool covered;
	/* The current or inherited acknowledgement is the customer's (law 14). */
	bool by_customer;
	/* Notifications are off for the organization [0], or for its provider [1] (law 15). */
	bool is_silent[2];
	/* Only the customer handles the outage of the monitor's parent (law 14). */
	bool customer_handles_parent;
	/* The customer has muted the monitor, or the parent that holds it back (law 14). */
	bool is_own_side_muted;
	enum planner_last_resort last_resort;
	struct planner_wake wake; /* the wake_after of its monitor */
	int64_t began_wall_ms;    /* when its cause began */
	int64_t opened_wall_ms;
	struct strings joins;  /* channels that another alert is paging now (law 12) */
	struct strings awake;  /* channels that its causes have paged (law 5) */
	struct strings spared; /* channels that need no opening, see stand_in.h */
	/*
	 * For each target, until when deliveries to it failed, or 0. NULL unless the coordinator's
	 * own loss of its network may have caused the alert.
	 */
	int64_t *failed_wall_ms;
	struct strings services;
	struct pairs labels;
	struct outage outage;  /* of its monitor */
	int64_t wall_ahead_ms; /* the wall clock minus the clock of `outage` */
	struct planner_causes causes;
	int64_t remind_ms; /* 0: never */
	/*
	 * This run is for an event (a change, an acknowledgement, a comment), which all recipients
	 * get.
	 */
	bool has_news;
	bool by_person;    /* the event is an action of a person */
	bool was_critical; /* the alert was critical in the last update that was sent */
	bool got_worse;    /* it has become worse since that update */
	bool only_resumed; /* `got_worse` means only that the failure of the episode has resumed */
	bool lapsed; /* the event has ended an acknowledgement for a reason other than law 3 */
	const char *passed_on_by; /* the channel that escalates it by hand (law 11); NULL: none */
};

/* ---- the history of one alert; all zero before the first run */

enum planner_message {
	MESSAGE_NONE,
	MESSAGE_OPENING,
	MESSAGE_UPDATE, /* the event of this run; it also replaces the reminder of a step */
	MESSAGE_REMINDER,
	MESSAGE_WAKING, /* a page that repeats the current state (law 10) */
	MESSAGE_CLOSING
};

/* The `address` of a pager that has an incident, and whose name or address has changed since. */
#define ADDRESS_CHANGED UINT32_MAX

struct planner_recipient {
	/* These members have to be kept between runs, for recipients that are `notified`. */
	const char *channel;
	const char *route;  /* the route of the sent or planned opening; NULL: unrouted */
	bool notified;      /* it has received an opening; false: one is planned */
	int64_t at_wall_ms; /* when the opening was sent, or is planned */
	/* When it was woken for the present state, or is going to be; 0: never. */
	int64_t wakes_wall_ms;
	uint32_t address;
	bool recoveries, reminders, customer_links;
	bool foreign;
	bool unwoken;     /* it can be paged, but was not for the current state of the alert */
	bool unreachable; /* the last delivery to it was rejected */
	bool is_outsider; /* it gets no details (law 6) */
	bool joined;      /* it was paged early, together with another alert (law 12) */
	bool is_early;    /* it has joined, and the alert's own wait is still not over */
	/* For the caller: the key of a pager incident that several alerts share; 0: none. */
	int64_t incident;
	/* An input of a run: it is a pager that was removed, and can still get its closing. */
	bool is_removed_pager;
	bool is_abandoned; /* an input of a run: so is its incident (law 12) */
	/* These are results of a run. */
	bool is_left;         /* the outage has paged it, but is no longer routed to it */
	bool has_new_address; /* this run has found that of a pager changed */
	bool repeats_opening; /* the opening that is due is for an incident that the pager has */
	bool invites;         /* other alerts may join the page that is due (law 12) */
	bool wakes;           /* the message that is due is a page */
	/* A step that is due names it now, or it is unrouted (law 4). */
	bool on_duty;
	/*
	 * It reaches the provider's staff, for whom the customer's acknowledgement does not count
	 * (law 14).
	 */
	bool is_provider_staff;
	bool relieved; /* a message that is still in the outbox must no longer page it */
	enum planner_message due;
	const struct planner_target *target; /* NULL: the channel was removed */
	const struct planner_target *rota;   /* the rota that selected it for an opening; or NULL */
	const struct planner_span *shift;    /* of that rota */
};

static inline bool planner_is_woken(const struct planner_recipient *one)
{
	return one->notified && !one->unwoken && one->wakes_wall_ms != 0;
}

/* The escalation timer of one route (law 4). */
struct planner_clock {
	const char *route;
	int64_t zero_wall_ms; /* the start of the timer, moved forward by each stop */
	int64_t done_ms;   /* steps with a delay up to this one have been executed; -1: none has */
	int64_t ahead_ms;  /* its steps were brought forward by this time (law 11) */
	int64_t late_ms;   /* its first page had to wait this long, so later ones do too (law 10) */
	int64_t paused_ms; /* its value while it is paused (law 14) */
	bool is_paused;
	bool has_woken;
	bool can_wake; /* a result of a run: one of its steps wakes, or is going to */
};

/* What an acknowledgement was given for. */
struct planner_cover {
	enum alert_kind kind;
	enum severity severity; /* SEVERITY_NONE: there is no acknowledgement */
};

/*
 * After a run, the strings point into the routing, so the caller must copy them before it frees the
 * routing. Before a run, `recipients` needs a capacity of n_recipients + n_targets, and `clocks` of
 * n_clocks + n_routes.
 */
struct planner_history {
	struct planner_recipient *recipients;
	size_t n_recipients;
	struct planner_clock *clocks; /* of the routes that match, in their order */
	size_t n_clocks;
	enum alert_state state;   /* after the last run */
	int64_t run_wall_ms;      /* the time of the last run; an older value is harmless */
	int64_t stopped_wall_ms;  /* since when the clocks stand still; 0: they run */
	int64_t resumed_wall_ms;  /* when they last started again; it need not be stored */
	int64_t reminded_wall_ms; /* the last periodic reminder, or when the alert became open */
	/* The end of the regional delay (law 8), which is shifted with the clocks; 0: none. */
	int64_t quiet_wall_ms;
	/* What the acknowledgement covers. It is kept while law 7 withholds its lapse. */
	struct planner_cover acknowledged;
	/* The kind and severity up to which the alert stays idle because of its causes (law 5). */
	struct planner_cover followed;
	struct episode episode;         /* the incident (law 13) */
	struct critical_phase critical; /* of a threshold (laws 3 and 10) */
	bool withheld;                  /* law 7: an event was not sent */
	bool withheld_lapse;            /* that event has ended an acknowledgement */
	bool pages_at_other_hours;      /* a result of a run: a route would wake somebody then */
	bool withheld_own_side;         /* law 14: an event was sent only to the provider */
};

/* ---- a run */

/* Working memory of planner_run(), one entry for each target. It needs no initialization. */
struct planner_mark {
	struct planner_recipient *recipient;
	size_t visit;
	bool named, can_wake;
	bool is_reached;     /* a step leads to it, even if the channel is left out in this run */
	bool is_named_later; /* by a route that selects the alert at other hours */
};

struct planner_result {
	int64_t next_wall_ms;    /* later than now; INT64_MAX: time alone changes nothing */
	int64_t recheck_wall_ms; /* a page waits for the recheck of this time (law 10); 0: none */
	bool active;
	bool lapsed;    /* the acknowledgement has lapsed: the caller reopens the alert (law 3) */
	bool restored;  /* the acknowledgement applies again: the caller restores it (law 3) */
	bool stepped;   /* an opening, a page, or the reminder of a step is due */
	bool passed_on; /* a step was brought forward for passed_on_by (law 11) */
	bool reminded;  /* the periodic reminder is due, even if no recipient gets it */
	bool caught_up; /* law 7: updates are due for events that were withheld */
	bool caught_up_lapse; /* one of them has ended an acknowledgement */
	bool episode_ended;   /* the incident has ended in this run (law 13) */
	/* The failure of the episode has become a continuous outage, and pages again. */
	bool unbroken;
	/* The alert is idle because of its causes, or because it only informs (law 5). */
	bool follows_causes;
	/* A reachable channel of a current step, or an unrouted one, is or was woken. */
	bool wakes_somebody;
	bool lacks_route;    /* it is left to the channels of last resort (law 6) */
	bool reaches_nobody; /* false for a closed alert */
};

/* Returns the route NAME, or NULL if there is none or NAME is NULL. */
const struct planner_route *planner_find_route(
	const struct planner_routing *routing, const char *name);

/*
 * Whether ALERT has recipients that a customer's mute does not stop. Otherwise that mute suspends
 * it. The unrouted channels share the mute if all of the provider's routes that match do.
 */
bool planner_has_provider_side(const struct planner_alert *alert,
	const struct planner_routing *routing, int64_t now_wall_ms);

/* Runs the planner. MARKS has an entry for each target. NOW_WALL_MS must be positive. */
struct planner_result planner_run(const struct planner_alert *alert,
	const struct planner_routing *routing, struct planner_history *history,
	struct planner_mark *marks, int64_t now_wall_ms);

#endif
