// SPDX-License-Identifier: MIT
/* What the files of the alerts share: the alerts in memory, and how a change of one is committed. */
#ifndef QUORATE_ALERTS_INTERNAL_H
#define QUORATE_ALERTS_INTERNAL_H

#include "coordinator/alerts/alerts.h"

#include <uthash.h>

#define ALERT_KEY_BYTES 56
#define ALERT_CASE_SIZE 8

/*
 * An alert in memory: open, or hushed. A hushed alert was closed by a person while its cause lasts.
 * It counts as closed everywhere, and is kept here so that the same cause does not open a second
 * alert, not even after a restart. alerts.c changes alerts for the verdicts, people.c for people.
 */
struct open_alert {
	char key[ALERT_KEY_BYTES]; /* "down:UUID of its subject" */
	enum alert_kind kind;
	struct id id, subject;
	char case_id[ALERT_CASE_SIZE];
	bool hushed;
	bool kept;            /* the store has it as hushed */
	int64_t opened_at_ms; /* when it became an alert of its kind in this run; 0: in an earlier one */
	int64_t told_wall_ms; /* when the last message about it was sent; 0: the document says it */
	int64_t escalate_wall_ms; /* when the next of its receivers is to be told; 0: the document says it */
	json_t *document; /* the alert as the API shows it */
	UT_hash_handle hh;
	UT_hash_handle hh_case;
};

/* All alerts that are open or hushed, and who listens to their events. */
struct alerts {
	struct store *store;
	struct notify *notify;
	struct registry *registry; /* has the receivers of organizations; NULL: there are none */
	char *url;                 /* of this coordinator, for links in alerts */
	struct open_alert *open;   /* by key */
	struct open_alert *hushed; /* by key */
	/* where alerts_remind() goes on in `open`; NULL: with the first one */
	struct open_alert *next_look;
	struct open_alert *cases; /* both, by case id */
	struct alert_listener *listeners;
	/* Given to the store; listeners get them after the commit. */
	struct publication *publications;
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

/* ---- publish.c */
struct transition {
	const char *type;   /* "alert.opened" */
	int64_t wall_ms;    /* when it happens */
	const char *kind;   /* as channels choose by */
	struct id id;       /* the alert's; zero: of none */
	const json_t *data; /* the alert's document as it is now */
	json_t *mass_flip;  /* borrowed; NULL: of none */
	/* which channels of organizations get it; NULL: see notify_add() */
	const struct notify_choice *choice;
	alert_done_fn done; /* NULL: nobody waits for it */
	void *arg;
};
/* Takes B and commits it together with the event and the messages of T. Listeners get the event after the commit. */
void alerts_publish(struct alerts *a, struct store_batch *b, const struct transition *t);
/* Frees the listeners and what is still being committed. */
void alerts_publish_end(struct alerts *a);

/* ---- route.c */
/* More channels get an alert that is still open. The stream has events of this type; channels get "alert.opened". */
#define ALERT_ESCALATED "alert.escalated"
/* Decides which channels of organizations get an event of TYPE about ALERT, and notes it in the document. The names in OUT are
 * borrowed from there; the list itself is the caller's. */
void alert_choose(struct alerts *a, struct open_alert *alert, const char *type, int64_t wall_ms,
	struct notify_choice *out);
/* Tells those whose time has come by WALL_MS, if ALERT is still open. */
void alert_escalate(struct alerts *a, struct open_alert *alert, int64_t wall_ms);

/* ---- alerts.c */
/* Move ALERT from the open alerts to the hushed ones, and back. */
void alert_hush(struct alerts *a, struct open_alert *alert);
void alert_unhush(struct alerts *a, struct open_alert *alert);
/* FROM: the kind it had; BY: who did it; both may be NULL. */
void alert_log(const struct open_alert *alert, const char *type, const char *from, const char *by);
/* Document, event, messages, and whether it is hushed: one transaction. DONE may be NULL. */
void alert_commit(struct alerts *a, struct open_alert *alert, const char *type, alert_done_fn done,
	void *arg);

/* The same for an ALERT_ESCALATED at WALL_MS. */
void alert_commit_step(struct alerts *a, struct open_alert *alert, int64_t wall_ms);

#endif
