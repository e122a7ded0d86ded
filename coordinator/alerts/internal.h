// SPDX-License-Identifier: MIT
/* What the files of the alerts share: the alerts in memory, and how a change of one is committed. */
#ifndef QUORATE_ALERTS_INTERNAL_H
#define QUORATE_ALERTS_INTERNAL_H

#include "coordinator/alerts/alerts.h"
#include "coordinator/core/planner.h"

#include <uthash.h>

#define ALERT_CASE_SIZE 8

/*
 * An alert in memory: open, or hushed. A hushed alert was closed by a person while its cause lasts.
 * It counts as closed everywhere, and is kept here so that the same cause does not open a second
 * alert, not even after a restart. alerts.c changes alerts for the verdicts, people.c for people.
 */
struct open_alert {
	enum alert_kind kind; /* this and the subject are its key */
	struct id subject, id;
	struct id opening_event; /* zero: it was opened in an earlier run */
	char case_id[ALERT_CASE_SIZE];
	bool hushed;
	bool unreached;       /* it counts in alerts.n_unreached */
	bool kept;            /* the store has it as hushed */
	int64_t opened_at_ms; /* when it became an alert of its kind in this run; 0: in an earlier one */
	json_t *history;      /* of the planner, see history.c; NULL: it has not run yet */
	uint64_t fingerprint;     /* of the inputs of its last run */
	int64_t reviewed_wall_ms; /* when the review last found nothing due, or the planner ran */
	int64_t next_wall_ms;     /* when the planner has to run again */
	json_t *document;         /* the alert as the API shows it */
	char *organization;       /* as in the document */
	struct packed_alert
		*packed; /* not NULL: it has `document` and `history`, which are NULL here */
	struct open_alert *prev, *next; /* neighbours in alerts.unpacked, unless it is packed */
	UT_hash_handle hh;
	UT_hash_handle hh_case;
	UT_hash_handle hh_id;
};

/* The document and the history of an alert as compressed text, and what is asked about all alerts at once. See packing.c. */
struct packed_alert {
	enum alert_state state;
	bool is_urgent;    /* see alert_is_urgent() */
	bool names_people; /* somebody has acted on it */
	uint32_t notified_bytes, text_bytes;
	char data[]; /* the channels that have got an opening, each with a NUL; then the text */
};
#define PACKING_FROM 12000
#define UNPACKED_MAX 2048

/* All alerts that are open or hushed, and who listens to their events. */
struct alerts {
	struct store *store;
	struct notify *notify;
	struct registry *registry; /* has the receivers of organizations; NULL: there are none */
	char *url;                 /* of this coordinator, for links in alerts */
	int64_t started_at_ms;
	struct open_alert *open;   /* by key */
	struct open_alert *hushed; /* by key */
	/* where alerts_review() goes on in `open`; NULL: with the first one */
	struct open_alert *next_look;
	struct open_alert *cases;    /* both, by case id */
	struct open_alert *ids;      /* both, by id */
	struct open_alert *unpacked; /* the least recently used one first */
	size_t n_unpacked;
	size_t packing_from; /* with fewer alerts, none is packed */
	size_t n_unreached;  /* open ones whose document has reaches_nobody */
	alert_condition_fn condition;
	alert_restate_fn restate;
	void *condition_arg;             /* of both */
	struct known_outage *outages;    /* by monitor, see outages.c */
	struct cached_routing *routings; /* by organization */
	int64_t regional_delay_ms;       /* that they are made with */
	uint64_t n_routings;             /* how many were ever made */
	struct alert_listener *listeners;
	/* Given to the store; listeners get them after the commit. */
	struct publication *publications;
	size_t n_publications;
	bool ahead_of_store; /* the last event was published without a commit */
};

/* ---- document.c */
/* Writes what F knows into ALERT's document; the order of a new document's members is the
 * specification's. */
void alert_fill_document(
	const struct alerts *a, struct open_alert *alert, const struct alert_facts *f);
/* The same, and what it was opened with is kept beside what it says now. */
void alert_change_document(
	const struct alerts *a, struct open_alert *alert, const struct alert_facts *f);
/* Returns whether the reason or the objective of F is new. */
bool alert_refresh_document(struct open_alert *alert, const struct alert_facts *f);

/* ---- history.c */
json_t *history_encode(const struct planner_history *h);
/* STORED may be NULL. The texts are borrowed from it; routing_clear_history() frees the rest. */
struct planner_history history_decode(const json_t *stored);
/* Whether NEW need not be stored if OLD is. May change OLD. */
bool history_same(json_t *old, const json_t *new);
/* The history of an alert that continues the escalation of STORED, and has no recipients yet; a new reference. */
json_t *history_continue(const json_t *stored);
bool history_has_notified(const json_t *stored, const char *channel);
/* The history of ALERT, which an earlier release has stored as DOCUMENT; a new reference. */
json_t *history_recover(const json_t *document, const struct planner_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms);

/* ---- packing.c */
/* Gives ALERT, which may be NULL, its document and its history, and returns it. They stay until hundreds of others were used. */
struct open_alert *alert_unpack(struct alerts *a, struct open_alert *alert);
/* Packs ALERT unless somebody else holds its document, or it is of a kind that is never packed. Returns whether it did. */
bool alert_pack(struct alerts *a, struct open_alert *alert);
/* To be called when ALERT is new, and before it is freed. */
void alert_packing_add(struct alerts *a, struct open_alert *alert);
void alert_packing_remove(struct alerts *a, struct open_alert *alert);
/* The following ones leave a packed alert as it is. */
/* The document, which is only to be read; a new reference. */
json_t *alert_peek(const struct open_alert *alert);
enum alert_state alert_state_of(const struct open_alert *alert);
/* Whether ALERT is critical, and is neither acknowledged nor muted. */
bool alert_is_urgent(const struct open_alert *alert);
bool alert_has_notified(const struct open_alert *alert, const char *channel);

/* ---- outages.c */
struct objective;
/* The present state of what an alert is about. All pointers are borrowed. */
struct subject_state {
	struct alert_condition condition; /* with all that handles its outage */
	const struct monitor *monitor;    /* NULL: it is something else, or it is gone */
	const struct open_alert
		*view; /* reports its outage, or that of its parent; NULL: none does */
	int64_t muted_until_wall_ms; /* 0: it is not muted */
};
struct subject_state alerts_subject_state(
	const struct alerts *a, const struct id *subject, int64_t wall_ms);
/* The outages that OBJECTIVE covers. If its alert OPENS, those that have just ended count, too. */
struct planner_causes alerts_count_causes(
	const struct alerts *a, const struct objective *objective, bool opens, int64_t wall_ms);
/* Frees those that no longer count, or ALL. */
void alerts_forget_outages(struct alerts *a, bool all);

/* ---- plan.c */
/* The inputs of so many alerts are compared in a second, and those of each alert at least every REVIEW_MAX_S. */
#define REVIEWS_PER_S 2000
#define REVIEW_MAX_S  10
#define SPARES_FROM   500 /* alerts, see json_spares.h */
#define MESSAGE_TYPES (MESSAGE_CLOSING + 1)
/* What a run of the planner has found. */
struct alert_plan {
	struct planner_result result;
	struct strings to[MESSAGE_TYPES]; /* channels; the names are borrowed until the next run */
	bool changed;                     /* the alert has to be stored */
};
/* Runs the planner for an event of ALERT, and updates its document and its history. */
struct alert_plan alert_plan_event(
	struct alerts *a, struct open_alert *alert, bool by_person, int64_t wall_ms);
void alert_plan_clear(struct alert_plan *plan);
void alerts_plan_end(struct alerts *a);

/* ---- people.c */
/* The open or hushed alert with this id or case, which may be packed; NULL: there is none. */
struct open_alert *alert_find_named(const struct alerts *a, const char *id_or_case);
/* ALERT has become worse than what was acknowledged, and is open again. */
void alert_lapse_acknowledgement(struct open_alert *alert);

/* ---- publish.c */
#define EVENT_TREES_MAX 1000 /* further events wait for their commit as text */
struct transition {
	enum event_type type;
	int64_t wall_ms;    /* when it happens */
	const char *kind;   /* as channels choose by */
	struct id id;       /* the alert's; zero: of none */
	struct id event;    /* the keys of its messages follow from it; zero: a new one */
	const json_t *data; /* the alert's document as it is now */
	json_t *mass_flip;  /* borrowed; NULL: of none */
	const struct alert_plan *plan; /* who gets which message; NULL: see notify_add() */
	bool by_person;                /* a mute does not withhold it */
	bool lapsed; /* it ends an acknowledgement, for a reason that the planner does not know */
	alert_done_fn done; /* NULL: nobody waits for it */
	void *arg;
};
/* Takes B and commits it together with the event and the messages of T. Listeners get the event after the commit. */
void alerts_publish(struct alerts *a, struct store_batch *b, const struct transition *t);
/* Frees the listeners and what is still being committed. */
void alerts_publish_end(struct alerts *a);

/* ---- alerts.c */
/* The alert of KIND about SUBJECT in TABLE, which is that of the open or of the hushed ones. It may be packed. NULL: there is none. */
struct open_alert *alert_find(
	struct open_alert *table, enum alert_kind kind, const struct id *subject);
/* The open alert about the monitor SUBJECT being down, everywhere or in some regions; NULL: there is none. */
struct open_alert *alert_find_outage(struct alerts *a, const struct id *subject);
/* Adds a copy of DOCUMENT to the open alerts, without an event. NULL after logging that it is unreadable. */
struct open_alert *alert_load(struct alerts *a, const struct id *id, const json_t *document);
/* Commits ALERT with the event T, which has a plan. */
void alert_publish(struct alerts *a, struct open_alert *alert, struct transition *t);
/* Closes and frees ALERT; WHY becomes its "closed_because". */
void alert_withdraw(struct alerts *a, struct open_alert *alert, const char *why);
/* Gives the monitor in the document of ALERT its present NAME, which may be NULL. The evidence stays. */
void alert_rename_monitor(const struct alerts *a, struct open_alert *alert, const char *name);
/* To be called when reaches_nobody in the document of ALERT may have changed. */
void alert_count_unreached(struct alerts *a, struct open_alert *alert);
/* Move ALERT from the open alerts to the hushed ones, and back. */
void alert_hush(struct alerts *a, struct open_alert *alert);
void alert_unhush(struct alerts *a, struct open_alert *alert);
/* Logs WHAT, the name of an event. FROM: the kind it had; BY: who did it; both may be NULL. */
void alert_log(const struct open_alert *alert, const char *what, const char *from, const char *by);
/* Document, event, messages, and whether it is hushed: one transaction. DONE may be NULL. */
void alert_commit(struct alerts *a, struct open_alert *alert, enum event_type type,
	alert_done_fn done, void *arg);
/* The same for an event that PLAN, the last run of the planner, has caused. */
void alert_commit_plan(struct alerts *a, struct open_alert *alert, enum event_type type,
	const struct alert_plan *plan, int64_t wall_ms);
/* Stores ALERT without an event. */
void alert_save(struct alerts *a, struct open_alert *alert);

/* ---- alerts.c, for load.c */
/* The member NAME of what the alert is about; NULL: there is none. */
const char *alert_text_of_subject(const json_t *document, const char *name);
/*
 * The mark lets the coordinator find a hushed alert at the next start. It has no content: a copy of
 * the alert would miss what the store changes in the alert's row, such as a forgotten name.
 */
void alert_put_hush_mark(struct store_batch *b, const struct id *alert);
void alert_free_open(struct alerts *a, struct open_alert *alert);
struct open_alert *alert_add_open(struct alerts *a, enum alert_kind kind, const struct id *subject,
	const struct id *id, const char *case_id, json_t *take);

#endif
