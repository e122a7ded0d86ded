// SPDX-License-Identifier: MIT
/*
 * Private declarations of this directory: the alerts in memory, and how their changes are
 * committed.
 *
 * An alert passes through these files:
 *
 *   alerts.c    opens, changes and closes it, as verdicts/carry_out.c requests
 *   plan.c      runs the planner, which decides who is informed or paged, and when
 *   review.c    runs the planner again when a wait ends or an input changes
 *   publish.c   commits the event with its notifications, and releases them to the outbox
 *   people.c    applies acknowledgements, comments and manual closes
 *   episodes.c  keeps the incident open after the alert has closed, until the failure is over
 *
 * The "history" of an alert is the planner's record of what each recipient has received. An
 * "opening" is a recipient's first notification of an alert, and a "closing" is its last. A "law"
 * is one of the numbered rules in core/planner/planner.h.
 */
#ifndef QUORATE_ALERTS_INTERNAL_H
#define QUORATE_ALERTS_INTERNAL_H

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/cause_index.h"
#include "coordinator/alerts/routing.h"

#include <uthash.h>

#define ALERT_CASE_SIZE 8 /* a case id such as K7F-2QX, and its terminator */

/*
 * The indexes of alerts by cause (causes.h). Alerts with the same cause form a circular list. A
 * host can have thousands of customers, so the RING_OWN_ lists are separate for each organization.
 */
enum cause_ring { RING_PARENT, RING_OWN_HOST, RING_OWN_DOMAIN, RING_HOST, RING_COUNT };

/*
 * An alert in memory: open, or dismissed. A dismissed alert was closed by a person while its cause
 * lasts. It counts as closed everywhere, and is kept here so that the same cause does not open a
 * second alert, not even after a restart. alerts.c changes alerts for the verdicts, people.c for
 * people.
 */
struct open_alert {
	enum alert_kind kind; /* kind and subject form the hash key */
	struct id subject;
	struct id opening_event; /* zero: the alert opened before this process started */
	bool dismissed;
	bool unreached; /* no channel gets it; see alerts.n_unreached */
	/* The alert has worsened since its recipients were last updated. */
	bool got_worse;
	/* That worsening was more than the same failure resuming. */
	bool is_worse_than_relapse;
	/* The first page is planned, but no delivery attempt has begun. */
	bool is_first_page_pending;
	bool wakes_somebody; /* the last planner run found a reachable, paged recipient */
	/*
	 * The alert is about to inherit an acknowledgement from its cause or episode, so the next
	 * planner run must not page.
	 */
	bool covered;
	bool covered_by_customer; /* that acknowledgement is the customer's */
	bool kept;                /* the store has a dismissal marker for the alert */
	/* When the alert opened or changed to its current kind; 0: before this process started. */
	int64_t opened_at_ms;
	struct planner_history *history; /* see history.c; NULL: the planner has not run yet */
	struct planner_cover announced;  /* the kind and severity last notified */
	uint64_t fingerprint;            /* plan_fingerprint() at the last planner run */
	struct outage_reading clock;     /* the outage clock at the last planner run */
	int64_t reviewed_wall_ms; /* when the review last found nothing due, or the planner ran */
	int64_t next_wall_ms;     /* when the planner has to run again */
	/* The planner also runs when the recheck requested for this time is complete; 0: none. */
	int64_t recheck_at_ms;
	int64_t ended_wall_ms; /* see cause_end.h; 0: the cause is not known to have ended */
	/*
	 * The boot time, for alert_adjust_for_clock_step(); 0: the alert opened before this process
	 * started.
	 */
	int64_t booted_wall_ms;
	/* When a recheck was last requested because a failing channel delays the page. */
	int64_t refreshed_at_ms;
	/* The root cause at the last review: the parent that is down, or else the subject. */
	struct id root;
	struct cause_member member[RING_COUNT];
	struct incident_share *shares; /* see shared_incidents.c */
	UT_hash_handle hh;
	UT_hash_handle hh_case;
	UT_hash_handle hh_id;
	struct alert doc; /* the alert as the API shows it */
};

/* All open and dismissed alerts, their indexes, and the event listeners. */
struct alerts {
	struct store *store;
	struct notify *notify;
	struct registry *registry; /* for the organizations' channels and routes; may be NULL */
	char *url;                 /* of this coordinator, for links in alerts */
	int64_t started_at_ms;
	int64_t refresh_debt_ms;      /* leaky bucket for rechecks of delayed pages */
	struct open_alert *open;      /* by key */
	struct open_alert *dismissed; /* by key */
	/* The next open alert that alerts_review() visits; NULL: the first. */
	struct open_alert *review_cursor;
	struct open_alert *planned_scan_cursor; /* the same for alerts_scan_planned() */
	struct open_alert *cases;               /* open and dismissed alerts, by case id */
	struct open_alert *ids;                 /* open and dismissed alerts, by id */
	size_t n_unreached;                     /* open alerts that reach nobody */
	alert_condition_fn condition;
	alert_restate_fn restate;
	alert_recheck_fn recheck;
	alert_invite_fn invite;
	void *condition_arg; /* passed to the four callbacks above */
	struct cause_index *causes[RING_COUNT], *incidents_by_host;
	struct shared_incident *incidents; /* by key */
	/* The alert whose page is being grouped with others now (companions.h), or NULL. */
	const struct open_alert *leader;
	int64_t companions_debt_ms;                     /* leaky bucket for companions_recheck() */
	struct detached_episode *detached_episodes;     /* see episodes.c */
	struct former_alert *former_cases, *former_ids; /* see former_alerts.h */
	int64_t formers_pruned_at_ms;
	struct known_outage *outages;    /* by monitor, see outages.c */
	int64_t outages_pruned_at_ms;    /* when ended outages were last freed */
	struct cached_routing *routings; /* by organization */
	struct routing_delays delays;    /* from coordinator.yml */
	uint64_t n_routings;             /* routings built since startup */
	/* Holds the shallow copy that find_as_announced() in lists.c returns. */
	struct alert repeated;
	struct channel_stand_in *stand_ins; /* by channel */
	struct alert_listener *listeners;
	struct acknowledgement *acknowledgements; /* jobs in progress, see acknowledge.c */
	/* Events that the store is committing. Listeners receive them after the commit. */
	struct publication *publications;
	size_t n_publications;
	bool ahead_of_store; /* the last event was published without a commit */
	json_t *positions;   /* {organization or "": the sequence of its last event} */
};

/* ---- document.c */
/* Copies the fields that F sets into the document of ALERT. */
void alert_fill_document(struct alerts *a, struct open_alert *alert, const struct alert_facts *f);
/*
 * If the wall clock was stepped since the last call, shifts the start times of ALERT by that step,
 * so that its duration stays correct.
 */
void alert_adjust_for_clock_step(struct open_alert *alert);
/*
 * Like alert_fill_document(), but first saves the original evidence in doc.opening. Also updates
 * got_worse.
 */
void alert_change_document(struct alerts *a, struct open_alert *alert, const struct alert_facts *f);
/*
 * Copies the reason, objective and monitors of F into ALERT. Returns false, and copies nothing, if
 * the reason and the objective are unchanged.
 */
bool alert_refresh_document(struct open_alert *alert, const struct alert_facts *f);

/* ---- history.c. A history returned by pointer is a single allocation; release it with free(). */
struct planner_history *history_copy(const struct planner_history *h);
/*
 * Returns a working copy of H, which may be NULL, for routing_run(). The copy borrows the names
 * from H, and needs routing_clear_history().
 */
struct planner_history history_working_copy(const struct planner_history *h);
/* Returns the stored form of H as a new reference. */
json_t *history_encode(const struct planner_history *h);
/* The recipients that belong to the organization, a new reference; NULL: there are none. */
json_t *history_organization_recipients(const struct planner_history *h);
struct planner_history *history_decode(const json_t *stored);
/* Whether OLD and NEW have the same stored form, apart from the time of the last run. */
bool history_same(const struct planner_history *old, const struct planner_history *new);
/*
 * Returns a history with the escalation clocks of H and no recipients, for an alert that replaces
 * that of H.
 */
struct planner_history *history_copy_escalation(const struct planner_history *h);
/*
 * Returns a copy of H, which may be NULL, merged with the episode of FROM, its recipients, and the
 * escalation clocks of its routes that have paged. FROM takes precedence.
 */
struct planner_history *history_merge(
	const struct planner_history *h, const struct planner_history *from, int64_t wall_ms);
/* Returns the recipient CHANNEL in H, or NULL. H may be NULL. */
struct planner_recipient *history_find(const struct planner_history *h, const char *channel);
bool history_has_notified(const struct planner_history *h, const char *channel);
/* When a recipient in H, which may be NULL, was last woken; 0: none was. */
int64_t history_woken_wall_ms(const struct planner_history *h);
/* Reconstructs the history of ALERT, which an earlier release stored as DOC without one. */
struct planner_history *history_recover(const struct alert *doc, const struct planner_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms);

/* ---- outages.c */
struct objective;
/* The current state of an alert's subject. All pointers are borrowed. */
struct subject_state {
	struct alert_condition condition; /* including mutes and acknowledgements */
	const struct monitor *monitor;    /* NULL: the subject is not a monitor, or was removed */
	/* The alert that reports the subject's outage, or else its parent's; NULL: none. */
	const struct open_alert *view;
	int64_t muted_until_wall_ms; /* 0: it is not muted */
	bool muted_by_customer;
	/* A mute of the subject, or of the parent that holds it back, stops only the customer. */
	bool is_own_side_muted;
	/*
	 * The parent's outage is acknowledged only by the customer, and is not otherwise
	 * suppressed.
	 */
	bool customer_handles_parent;
};
struct subject_state alerts_subject_state(
	const struct alerts *a, const struct id *subject, int64_t wall_ms);
/* Whether ALERT reports the outage of its monitor now. */
bool alert_carries_outage(const struct alerts *a, const struct open_alert *alert);
/* Whether an alert of KIND and SEVERITY would report the outage of SUBJECT. */
bool alerts_would_carry_outage(const struct alerts *a, enum alert_kind kind,
	const struct id *subject, enum severity severity);
/*
 * Counts the outages of the monitors in OBJECTIVE. OPENS means that its alert is opening; recently
 * ended outages then count too.
 */
struct planner_causes alerts_count_causes(
	const struct alerts *a, const struct objective *objective, bool opens, int64_t wall_ms);
/*
 * Adds to OUT the channels that were paged in an open episode of a monitor in OBJECTIVE. The names
 * are borrowed.
 */
void alerts_list_woken(
	const struct alerts *a, const struct objective *objective, struct strings *out);
/* Frees all outage records if ALL is set. Otherwise, periodically frees the expired ones. */
void alerts_prune_outages(struct alerts *a, bool all);

/* ---- plan.c, review.c, routing_cache.c */
/*
 * The review compares the planner inputs of about REVIEWS_PER_S alerts per second, but those of
 * each alert at least every REVIEW_MAX_S. Both trade CPU time in a large outage against the delay
 * in noticing a changed input. Planned steps and reminders are not delayed.
 */
#define REVIEWS_PER_S 12000
#define REVIEW_MAX_S  10
/*
 * With more open alerts than this, the results of the last review are reused, because running the
 * planner for each alert of a digest would block the event loop.
 */
#define LARGE_OUTAGE_ALERTS 2000
#define MESSAGE_TYPES       (MESSAGE_CLOSING + 1)
/* The result of a planner run, with the notifications that are due. */
struct alert_plan {
	struct planner_result result;
	/*
	 * The channels to notify, indexed by message type and by whether the message pages. The
	 * names are borrowed until the next run.
	 */
	struct strings to[MESSAGE_TYPES][2];
	bool changed; /* the alert has to be stored */
};
struct transition;
/* Runs the planner for the event T of ALERT, and updates its document and its history. */
struct alert_plan alert_plan_event(
	struct alerts *a, struct open_alert *alert, const struct transition *t);
/* Commits the notifications of PLAN, the result of a run without an event, and clears PLAN. */
void alert_commit_due(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms);
/* Whether a queued notification of ALERT may still page CHANNEL. */
bool alert_may_still_page(struct alerts *a, const struct open_alert *alert, const char *channel);
/*
 * Whether ALERT has lasted long enough to page, by the wake_after of its route to CHANNEL, but its
 * current escalation steps page no working channel.
 */
bool alert_lacks_working_pager(
	struct alerts *a, const struct open_alert *alert, const char *channel);
/*
 * A dry run of the planner. H receives the resulting history of ALERT, and needs
 * routing_clear_history(). If WALL_MS is not 0, the run assumes an event at that time which makes
 * ALERT report the outage of its monitor.
 */
void alert_plan_dry_run(struct alerts *a, const struct open_alert *alert, int64_t wall_ms,
	struct planner_history *h);
void alert_plan_clear(struct alert_plan *plan);
void alerts_plan_cleanup(struct alerts *a);

/* ---- outbox.c */
/*
 * Call before closing ALERT. Recipients whose opening is still queued get the closing even if their
 * routes disable recoveries, so that the outbox merges both into one past-tense message.
 */
void alert_force_closings(const struct alerts *a, struct open_alert *alert);

/* ---- people.c */
/* The open or dismissed alert with this id or case; NULL: there is none. */
struct open_alert *alert_find_by_id_or_case(const struct alerts *a, const char *id_or_case);
/*
 * Like alert_find_by_id_or_case(), but a closed alert resolves to the alert that continues its
 * episode (former_alerts.h).
 */
struct open_alert *alert_find_current(const struct alerts *a, const char *id_or_case);
/* An acknowledgement that an alert gets from its cause or its episode. */
struct inherited_ack {
	char *by; /* owned; NULL: there is none */
	bool by_customer;
	bool of_episode; /* inherited from the episode, not from the cause */
	bool is_known;   /* the paged recipients already know of this acknowledgement */
};
/* Marks ALERT as acknowledged in memory. The caller commits the change. */
void alert_set_acknowledged(
	struct alerts *a, struct open_alert *alert, const char *by, bool by_customer);
void alert_rename_person(struct alert *doc, const char *person, const char *somebody);
/* Cancels the acknowledgement of ALERT, because the alert has become worse. */
void alert_lapse_acknowledgement(struct open_alert *alert);
/* Undoes alert_lapse_acknowledgement(). No other action may have occurred in between. */
void alert_restore_acknowledgement(struct open_alert *alert);

/* ---- publish.c */
/* An event of an alert that is about to be committed. */
struct transition {
	enum event_type type;
	int64_t wall_ms;               /* when it happens */
	struct id event;               /* the basis of the message keys; zero: generate an id */
	json_t *mass_flip;             /* borrowed; NULL: no mass flip delayed the event */
	const struct alert_plan *plan; /* who gets which message */
	bool by_person;                /* a user's action, which a mute does not suppress */
	/*
	 * The event cancels an acknowledgement, for a reason other than a worse kind or severity
	 * (which the planner detects itself).
	 */
	bool lapsed;
	alert_done_fn done; /* called after the commit; may be NULL */
	void *arg;
};
/*
 * Adds the event T of ALERT and its notifications to B, and submits B. DATA is the alert as JSON
 * text. Listeners receive the event after the commit.
 */
void alerts_publish(struct alerts *a, struct store_batch *b, const struct alert *alert,
	const char *data, const struct transition *t);
/* Commits MESSAGE for CHANNELS, without an event. */
void alerts_post(
	struct alerts *a, const struct alert_event *message, const struct strings *channels);
/* Frees the listeners and the events whose commit is pending. */
void alerts_publish_cleanup(struct alerts *a);

/* ---- alerts.c, open_alerts.c */
/* Returns the alert of KIND about SUBJECT, or NULL. TABLE is alerts.open or alerts.dismissed. */
struct open_alert *alert_find(
	struct open_alert *table, enum alert_kind kind, const struct id *subject);
/* Returns the open `down` or `regional` alert of the monitor SUBJECT, or NULL. */
struct open_alert *alert_find_outage(struct alerts *a, const struct id *subject);
/*
 * Adds a copy of DOCUMENT to the open alerts, without an event. NULL after logging that it is
 * unreadable.
 */
struct open_alert *alert_load(struct alerts *a, const struct id *id, const json_t *document);
/* Commits ALERT with the event T. T->plan must be set. */
void alert_publish(struct alerts *a, struct open_alert *alert, struct transition *t);
/*
 * Moves the open episode of its monitor to ALERT, outside of an event (episodes.h). Returns false
 * if there is none to continue.
 */
bool alert_continue_episode(struct alerts *a, struct open_alert *alert);
/* Closes and frees ALERT; WHY becomes its "closed_because". */
void alert_withdraw(struct alerts *a, struct open_alert *alert, const char *why);
/*
 * Copies the monitor's current name and memo from C into ALERT. The target is not updated, because
 * it belongs to the evidence.
 */
void alert_rename_monitor(
	const struct alerts *a, struct open_alert *alert, const struct alert_condition *c);
/* Updates alerts.n_unreached. Call when doc.reaches_nobody of ALERT may have changed. */
void alert_update_unreached_count(struct alerts *a, struct open_alert *alert);
/*
 * The first function removes ALERT from the table of open alerts, and the second inserts it. Its
 * kind is part of the hash key, so the kind may change only between these calls.
 */
void alert_unlink_open(struct alerts *a, struct open_alert *alert);
void alert_link_open(struct alerts *a, struct open_alert *alert);
/* Move ALERT from the open alerts to the dismissed ones, and back. */
void alert_dismiss(struct alerts *a, struct open_alert *alert);
void alert_undismiss(struct alerts *a, struct open_alert *alert);
/*
 * Logs the event named WHAT. FROM is the alert's previous kind and BY the acting person; both may
 * be NULL.
 */
void alert_log(const struct open_alert *alert, const char *what, const char *from, const char *by);
/*
 * Runs the planner for a user's action, and commits the document, event, notifications and
 * dismissal marker in one transaction. DONE may be NULL.
 */
void alert_commit(struct alerts *a, struct open_alert *alert, enum event_type type,
	alert_done_fn done, void *arg);
/* Commits an event that the planner itself has caused. PLAN is the result of that run. */
void alert_commit_plan(struct alerts *a, struct open_alert *alert, enum event_type type,
	const struct alert_plan *plan, int64_t wall_ms);
void alert_put_history(struct store_batch *b, const struct open_alert *alert);
/* Stores ALERT without an event. */
void alert_save(struct alerts *a, struct open_alert *alert);

/* ---- open_alerts.c, for load.c */
/*
 * Adds to B the marker by which the coordinator finds a dismissed alert at startup. The marker is
 * empty, because a copy of the alert would miss later changes to the alert's row, such as an
 * anonymized name.
 */
void alert_put_dismissal(struct store_batch *b, const struct id *alert);
void alert_free_open(struct alerts *a, struct open_alert *alert);
/*
 * Adds an open alert, which takes ownership of the contents of DOC. DOC must have an id, a case and
 * a kind.
 */
struct open_alert *alert_add_open(
	struct alerts *a, const struct id *subject, const struct alert *doc);

#endif
