// SPDX-License-Identifier: MIT
/* What the files of the alerts share: the alerts in memory, and how a change of one is committed. */
#ifndef QUORATE_ALERTS_INTERNAL_H
#define QUORATE_ALERTS_INTERNAL_H

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/cause_index.h"
#include "coordinator/alerts/routing.h"

#include <uthash.h>

#define ALERT_CASE_SIZE 8

/* The causes under which an alert is indexed, see causes.h. A host can have thousands of customers, so each has a ring of its own. */
enum cause_ring { RING_PARENT, RING_OWN_HOST, RING_OWN_DOMAIN, RING_HOST, RING_COUNT };

/*
 * An alert in memory: open, or dismissed. A dismissed alert was closed by a person while its cause lasts.
 * It counts as closed everywhere, and is kept here so that the same cause does not open a second
 * alert, not even after a restart. alerts.c changes alerts for the verdicts, people.c for people.
 */
struct open_alert {
	enum alert_kind kind; /* this and the subject are its key */
	struct id subject;
	struct id opening_event; /* zero: it was opened in an earlier run */
	bool dismissed;
	bool unreached;           /* it counts in alerts.n_unreached */
	bool got_worse;           /* since the last update that its recipients have got */
	bool is_graver;           /* that was more than a relapse */
	bool owes_waking;         /* its first wake-up has been planned, but no attempt has begun */
	bool wakes_somebody;      /* the result of the last run */
	bool covered;             /* for the next run of the planner, see struct planner_alert */
	bool covered_by_customer; /* that cover is the customer's */
	bool kept;                /* the store has it as dismissed */
	int64_t opened_at_ms; /* when it became an alert of its kind in this run; 0: in an earlier one */
	struct planner_history *history; /* see history.c; NULL: the planner has not run yet */
	struct planner_cover announced;  /* the kind and severity that its recipients know */
	uint64_t fingerprint;            /* of the inputs of its last run */
	struct outage_reading clock;     /* at its last run */
	int64_t reviewed_wall_ms; /* when the review last found nothing due, or the planner ran */
	int64_t next_wall_ms;     /* when the planner has to run again */
	int64_t recheck_at_ms;    /* it also runs when this instant is rechecked; 0: none */
	int64_t ended_wall_ms;    /* see cause_end.h; 0: the cause is not known to have ended */
	int64_t booted_wall_ms;   /* see alert_follow_clock(); 0: it is from an earlier run */
	int64_t refreshed_at_ms;  /* the last request of a recheck for a delayed wake-up */
	struct id root; /* at its last review: the parent that is down, or else its subject */
	struct cause_member member[RING_COUNT];
	struct incident_share *shares; /* see shared_incidents.c */
	UT_hash_handle hh;
	UT_hash_handle hh_case;
	UT_hash_handle hh_id;
	struct alert doc; /* the alert as the API shows it */
};

/* All alerts that are open or dismissed, and who listens to their events. */
struct alerts {
	struct store *store;
	struct notify *notify;
	struct registry *registry; /* has the receivers of organizations; NULL: there are none */
	char *url;                 /* of this coordinator, for links in alerts */
	int64_t started_at_ms;
	int64_t refresh_debt_ms;      /* a leaky bucket for the rechecks of delayed wake-ups */
	struct open_alert *open;      /* by key */
	struct open_alert *dismissed; /* by key */
	/* where alerts_review() goes on in `open`; NULL: with the first one */
	struct open_alert *next_look;
	struct open_alert *next_read; /* the same for alerts_read_owed() */
	struct open_alert *cases;     /* both, by case id */
	struct open_alert *ids;       /* both, by id */
	size_t n_unreached;           /* open ones that reach nobody */
	alert_condition_fn condition;
	alert_restate_fn restate;
	alert_recheck_fn recheck;
	alert_invite_fn invite;
	void *condition_arg; /* of these four */
	struct cause_index *causes[RING_COUNT], *incidents_by_host;
	struct shared_incident *incidents;    /* by key */
	const struct open_alert *leader;      /* while its wake-up gathers its companions */
	int64_t companions_debt_ms;           /* a leaky bucket for their rechecks */
	struct loose_episode *loose_episodes; /* see episodes.c */
	struct former_alert *former_cases, *former_ids;
	int64_t formers_read_at_ms;
	struct known_outage *outages;       /* by monitor, see outages.c */
	int64_t forgot_at_ms;               /* when the ended ones were last freed */
	struct cached_routing *routings;    /* by organization */
	struct routing_delays delays;       /* that they are made with */
	uint64_t n_routings;                /* how many were ever made */
	struct alert repeated;              /* a shallow copy, see lists.c */
	struct channel_stand_in *stand_ins; /* by channel */
	struct alert_listener *listeners;
	struct acknowledgement *acknowledgements; /* that are under way, see acknowledge.c */
	/* Given to the store; listeners get them after the commit. */
	struct publication *publications;
	size_t n_publications;
	bool ahead_of_store; /* the last event was published without a commit */
	json_t *positions;   /* {organization or "": the sequence of its last event} */
};

/* ---- document.c */
/* Writes what F knows into the document of ALERT. */
void alert_fill_document(struct alerts *a, struct open_alert *alert, const struct alert_facts *f);
/* Moves the start of ALERT by any step of the wall clock since the last call, so that its duration stays true. */
void alert_follow_clock(struct open_alert *alert);
/* The same, and what it was opened with is kept beside what it says now. */
void alert_change_document(struct alerts *a, struct open_alert *alert, const struct alert_facts *f);
/* Returns whether the reason or the objective of F is new. */
bool alert_refresh_document(struct open_alert *alert, const struct alert_facts *f);

/* ---- history.c. A history from one of these functions is one allocation with its lists and names, which free() releases. */
struct planner_history *history_copy(const struct planner_history *h);
/* H, which may be NULL, as the input of routing_run(). The names are borrowed from it; routing_clear_history() frees the rest. */
struct planner_history history_borrow(const struct planner_history *h);
/* A new reference. */
json_t *history_encode(const struct planner_history *h);
/* The recipients that belong to the organization, a new reference; NULL: there are none. */
json_t *history_own_recipients(const struct planner_history *h);
struct planner_history *history_decode(const json_t *stored);
/* Whether NEW need not be stored if OLD is. */
bool history_same(const struct planner_history *old, const struct planner_history *new);
/* The history of an alert that continues the escalation of H, and has no recipients yet. */
struct planner_history *history_continue(const struct planner_history *h);
/* H, which may be NULL, with the episode, the recipients and the running escalations of FROM in the place of its own. */
struct planner_history *history_merge(
	const struct planner_history *h, const struct planner_history *from, int64_t wall_ms);
/* NULL: CHANNEL is no recipient in H, which may be NULL. */
struct planner_recipient *history_find(const struct planner_history *h, const char *channel);
bool history_has_notified(const struct planner_history *h, const char *channel);
/* When a recipient in H, which may be NULL, was last woken; 0: none was. */
int64_t history_woken_wall_ms(const struct planner_history *h);
/* The history of ALERT, which an earlier release has stored as DOC without one. */
struct planner_history *history_recover(const struct alert *doc, const struct planner_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms);

/* ---- outages.c */
struct objective;
/* The present state of what an alert is about. All pointers are borrowed. */
struct subject_state {
	struct alert_condition condition; /* with all that handles its outage */
	const struct monitor *monitor;    /* NULL: it is something else, or it is gone */
	const struct open_alert
		*view; /* reports its outage, or that of its parent; NULL: none does */
	int64_t muted_until_wall_ms; /* 0: it is not muted */
	bool muted_by_customer;
	bool customer_has_parent; /* only the customer's acknowledgement handles its parent */
};
struct subject_state alerts_subject_state(
	const struct alerts *a, const struct id *subject, int64_t wall_ms);
/* Whether ALERT reports the outage of its monitor now. */
bool alert_carries_outage(const struct alerts *a, const struct open_alert *alert);
/* The same for an alert of KIND that gets SEVERITY. */
bool alerts_would_carry_outage(const struct alerts *a, enum alert_kind kind,
	const struct id *subject, enum severity severity);
/* The outages that OBJECTIVE covers. If its alert OPENS, those that have just ended count, too. */
struct planner_causes alerts_count_causes(
	const struct alerts *a, const struct objective *objective, bool opens, int64_t wall_ms);
/* Adds to OUT the channels that an open episode of these outages has woken. The names are borrowed. */
void alerts_list_woken(
	const struct alerts *a, const struct objective *objective, struct strings *out);
/* Frees ALL, or now and then those that no longer count. */
void alerts_forget_outages(struct alerts *a, bool all);

/* ---- plan.c, review.c, routing_cache.c */
/* The inputs of so many alerts are compared in a second, and those of each alert at least every REVIEW_MAX_S. */
#define REVIEWS_PER_S 12000
#define REVIEW_MAX_S  10
/* With more open alerts, a digest cannot run the planner for each one within a turn of the loop. */
#define FRESH_RUNS_MAX 2000
#define MESSAGE_TYPES  (MESSAGE_CLOSING + 1)
/* What a run of the planner has found. */
struct alert_plan {
	struct planner_result result;
	/* The channels for each type of message, and whether it wakes them. The names are borrowed until the next run. */
	struct strings to[MESSAGE_TYPES][2];
	bool changed; /* the alert has to be stored */
};
struct transition;
/* Runs the planner for the event T of ALERT, and updates its document and its history. */
struct alert_plan alert_plan_event(
	struct alerts *a, struct open_alert *alert, const struct transition *t);
/* Commits what PLAN, a run without an event, has found due. Takes PLAN. */
void alert_commit_due(
	struct alerts *a, struct open_alert *alert, struct alert_plan plan, int64_t wall_ms);
/* Whether a message that waits for CHANNEL may still wake it for ALERT. */
bool alert_needs(struct alerts *a, const struct open_alert *alert, const char *channel);
/* Whether wake_after applies to ALERT on CHANNEL. Without an ALERT (NULL), any route of the channel's organization counts. */
bool alert_has_wake_after(struct alerts *a, const struct open_alert *alert, const char *channel);
/* Whether ALERT may wake by the route that has led to CHANNEL, but no working channel of its current steps does. */
bool alert_lacks_waking(struct alerts *a, const struct open_alert *alert, const char *channel);
/* Runs the planner on H, a copy of the history of ALERT, which then needs routing_clear_history(). Unless WALL_MS is 0, the run is
 * for an event at that time, from which on ALERT reports the outage of its monitor. */
void alert_plan_ahead(struct alerts *a, const struct open_alert *alert, int64_t wall_ms,
	struct planner_history *h);
void alert_plan_clear(struct alert_plan *plan);
void alerts_plan_end(struct alerts *a);

/* ---- outbox.c */
/* Precedes the closing of ALERT. People whose opening still waits get the closing whatever their routes say, so that both become one
 * message in the past tense. */
void alert_owe_closings(const struct alerts *a, struct open_alert *alert);

/* ---- people.c */
/* The open or dismissed alert with this id or case; NULL: there is none. */
struct open_alert *alert_find_named(const struct alerts *a, const char *id_or_case);
/* The same, or else the result of former_alerts_find_holder(). */
struct open_alert *alert_find_current(const struct alerts *a, const char *id_or_case);
/* An acknowledgement that an alert gets from its cause or its episode. */
struct inherited_ack {
	char *by; /* owned; NULL: there is none */
	bool by_customer;
	bool of_episode;
	bool is_known; /* those whom the episode has woken were notified of it */
};
/* Commits nothing. */
void alert_set_acknowledged(
	struct alerts *a, struct open_alert *alert, const char *by, bool by_customer);
void alert_rename_person(struct alert *doc, const char *person, const char *somebody);
/* ALERT has become worse than what was acknowledged, and is open again. */
void alert_lapse_acknowledgement(struct open_alert *alert);
/* Takes that back. No other action may have followed it. */
void alert_restore_acknowledgement(struct open_alert *alert);

/* ---- publish.c */
struct transition {
	enum event_type type;
	int64_t wall_ms;   /* when it happens */
	struct id event;   /* the keys of its messages follow from it; zero: a new one */
	json_t *mass_flip; /* borrowed; NULL: of none */
	const struct alert_plan *plan; /* who gets which message */
	bool by_person;                /* a mute does not withhold it */
	bool lapsed; /* it ends an acknowledgement, for a reason that the planner does not know */
	alert_done_fn done; /* NULL: nobody waits for it */
	void *arg;
};
/* Takes B and commits it together with the event T of ALERT, which has the JSON text DATA, and with its messages. Listeners get the
 * event after the commit. */
void alerts_publish(struct alerts *a, struct store_batch *b, const struct alert *alert,
	const char *data, const struct transition *t);
/* Commits MESSAGE for CHANNELS, without an event. */
void alerts_post(
	struct alerts *a, const struct alert_event *message, const struct strings *channels);
/* Frees the listeners and what is still being committed. */
void alerts_publish_end(struct alerts *a);

/* ---- alerts.c, open_alerts.c */
/* The alert of KIND about SUBJECT in TABLE, which is that of the open or of the dismissed ones. NULL: there is none. */
struct open_alert *alert_find(
	struct open_alert *table, enum alert_kind kind, const struct id *subject);
/* The open alert about the monitor SUBJECT being down, everywhere or in some regions; NULL: there is none. */
struct open_alert *alert_find_outage(struct alerts *a, const struct id *subject);
/* Adds a copy of DOCUMENT to the open alerts, without an event. NULL after logging that it is unreadable. */
struct open_alert *alert_load(struct alerts *a, const struct id *id, const json_t *document);
/* Commits ALERT with the event T, which has a plan. */
void alert_publish(struct alerts *a, struct open_alert *alert, struct transition *t);
/* Lets ALERT, which has no event now, continue the episode of its monitor (episodes.h). False: there is none. */
bool alert_continue_episode(struct alerts *a, struct open_alert *alert);
/* Closes and frees ALERT; WHY becomes its "closed_because". */
void alert_withdraw(struct alerts *a, struct open_alert *alert, const char *why);
/* Gives the monitor in the document of ALERT the present name and memo in C. The evidence, and so the target, stays. */
void alert_rename_monitor(struct open_alert *alert, const struct alert_condition *c);
/* To be called when reaches_nobody in the document of ALERT may have changed. */
void alert_count_unreached(struct alerts *a, struct open_alert *alert);
/* The kind of ALERT is a part of its key, so it may change only while ALERT is taken out of the open alerts. */
void alert_take_out(struct alerts *a, struct open_alert *alert);
void alert_put_in(struct alerts *a, struct open_alert *alert);
/* Move ALERT from the open alerts to the dismissed ones, and back. */
void alert_dismiss(struct alerts *a, struct open_alert *alert);
void alert_undismiss(struct alerts *a, struct open_alert *alert);
/* Logs WHAT, the name of an event. FROM: the kind it had; BY: who did it; both may be NULL. */
void alert_log(const struct open_alert *alert, const char *what, const char *from, const char *by);
/* Document, event, messages, and whether it is dismissed: one transaction. DONE may be NULL. */
void alert_commit(struct alerts *a, struct open_alert *alert, enum event_type type,
	alert_done_fn done, void *arg);
/* The same for an event that PLAN, the last run of the planner, has caused. */
void alert_commit_plan(struct alerts *a, struct open_alert *alert, enum event_type type,
	const struct alert_plan *plan, int64_t wall_ms);
void alert_put_history(struct store_batch *b, const struct open_alert *alert);
/* Stores ALERT without an event. */
void alert_save(struct alerts *a, struct open_alert *alert);

/* ---- open_alerts.c, for load.c */
/*
 * The mark lets the coordinator find a dismissed alert at the next start. It has no content: a copy of
 * the alert would miss what the store changes in the alert's row, such as a forgotten name.
 */
void alert_put_dismissal(struct store_batch *b, const struct id *alert);
void alert_free_open(struct alerts *a, struct open_alert *alert);
/* Takes the contents of DOC, which has an id, a case and a kind. */
struct open_alert *alert_add_open(
	struct alerts *a, const struct id *subject, const struct alert *doc);

#endif
