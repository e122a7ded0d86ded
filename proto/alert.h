// SPDX-License-Identifier: MIT
/*
 * An alert, and an event about one. The table in alert.c describes the released JSON document, in
 * which the API, the store and the outbox hold an alert. Programs decode that document once, and
 * work with the struct.
 *
 * A time that is not set is UNSET, and a string NULL. Evidence, which is passed on but rarely read,
 * stays JSON text (block.h). Each object keeps the members that its table lacks in `others`, so a
 * document of another version loses nothing.
 */
#ifndef QUORATE_ALERT_H
#define QUORATE_ALERT_H

#include "proto/alert_view.h"
#include "proto/schema/block.h"
#include "quorate/id.h"

/* The subject of an alert is one of the following three. The others have a zero id. */
struct alert_monitor {
	struct id id;
	char *name, *type, *target, *service, *external_id, *memo;
	struct strings other_hosts;
	struct json_block others;
};

struct alert_probe {
	struct id id;
	char *name, *region, *fault;
	int64_t silent, total; /* numbers of probes, with the fault "sight"; otherwise 0 */
	struct json_block others;
};

struct alert_objective {
	struct id id;
	char *name, *title; /* the latter may be NULL */
	double target;
	char *period;
	struct json_block services;
	bool exhausted;
	struct json_block others;
};

#define PATTERN_PARTIAL_OUTAGE "partial_outage"
#define PATTERN_INTERMITTENT   "intermittent"

struct alert_reason {
	/* Of a check (quorate/reason.h), or of the coordinator, such as "quorum.flapping". */
	char *code;
	char *text;       /* a description of the finding */
	char *pattern;    /* of a failures alert, one of the above; NULL: 0.6.0 or older wrote it */
	int64_t status;   /* of the reason http.status; 0: it is another reason, or not known */
	bool packet_loss; /* a failures alert is about lost pings */
	bool blocked;     /* the target blocks all seats */
	/* The alert only informs: one seat saw its certificate, or its seats fail together. */
	bool unconfirmed;
	char *class, *ja; /* of the reason of a check: its class, and its Japanese sentence */
	struct json_block others;
};

/* The certificate that a certificate alert is about. The last members are those of struct sighting
 * (core/thresholds/sightings.h). */
struct alert_certificate {
	char *fingerprint; /* NULL: the alert names no certificate */
	char *name;
	int64_t expires_wall_ms;
	char *probe, *region; /* of the only seat that has seen it; NULL: it is confirmed */
	bool partial, intermittent;
	int64_t longest_gap;
	struct json_block others;
};

/* The facts with which an alert has opened. They are kept when the alert first changes. */
struct alert_opening {
	int64_t wall_ms; /* UNSET: the alert has not changed, and the other members mean nothing */
	enum alert_kind kind;
	enum severity severity;
	struct alert_reason reason;
	struct json_block quorum, votes, others;
};

/* The latest action of one type that a person has taken on the alert. */
struct alert_action {
	int64_t wall_ms;
	char *by;
};

/* An action that a later one of the same type has replaced. */
struct alert_past_action {
	char *what; /* "acknowledged", "closed" or "reopened" */
	struct alert_action action;
	struct json_block others;
};

struct alert_comment {
	struct alert_action action;
	char *text;
	struct json_block others;
};

struct alert {
	struct id id;
	char *case_id; /* "K7F-2QX" */
	char *organization;
	enum alert_state state;
	enum severity severity; /* SEVERITY_NONE: a partial document lacks it */
	enum alert_kind kind;  /* ALERT_KIND_COUNT: a partial document lacks it, or it is unknown */
	bool lacks_route;      /* it is an outage that no route takes */
	bool lacks_details;    /* only in messages to a channel that is meant for other alerts */
	bool reaches_nobody;   /* no channel has been or will be notified */
	bool follows_outages;  /* it does not escalate, because its outages are handled */
	bool seen_by_customer; /* its latest acknowledgement does not count for the provider */
	bool still_failing;    /* the monitor is no longer down, but its partial outage continues */
	bool muted_by_customer; /* only in the message that reports this to the provider */
	bool own_group; /* it has a groupKey of its own; false: 0.8.0 or older has opened it */
	struct alert_monitor monitor;
	struct alert_probe probe;
	struct alert_objective objective;
	struct alert_reason reason;
	struct alert_certificate certificate;
	char *url;

	int64_t started_wall_ms; /* when its cause began */
	int64_t ended_wall_ms;   /* when its cause ended; UNSET: it lasts, or that is not known */
	int64_t opened_wall_ms, changed_wall_ms;
	int64_t held_ms;            /* how long its opening was held back */
	int64_t down_since_wall_ms; /* of a flapping alert, while the monitor is down */
	int64_t muted_until_wall_ms, delayed_until_wall_ms;
	int64_t reminded_wall_ms, reminders; /* the latest periodic reminder, and their number */

	struct alert_action acknowledged, reopened, action_requested;
	struct alert_action closed; /* `by` is NULL unless a person has closed it */
	char *closed_because;       /* NULL: it is open, or its cause has ended */
	struct list past_actions;   /* of struct alert_past_action */
	struct list comments;       /* of struct alert_comment */
	struct strings holds_back;  /* names of monitors whose alerts this one suppresses */

	struct json_block observed, quorum, votes, labels;
	struct json_block monitors; /* names that the alert of a probe lists */
	struct json_block paths, picture;
	/* The regions that see the outage, and the changes that preceded it. */
	struct json_block regions, changes;
	struct alert_opening opening;
	struct json_block recovery; /* the quorum and the votes that have closed it */
	/* former names and severities, for receivers that identify alerts by them */
	struct json_block superseded;
	/* The organization's channels that have received the alert, or will receive it. */
	struct json_block receivers;
	char *time_zone; /* only in messages: that of the organization */
	struct json_block others;
};
extern const struct schema alert_schema, alert_monitor_schema, alert_probe_schema,
	alert_objective_schema, alert_certificate_schema;

/* Makes A an open alert in which nothing is set. */
void alert_init(struct alert *a);
/* DOCUMENT may be NULL, or lack any member. Returns whether all of its members were valid; OUT
 * needs alert_clear() in any case. */
bool alert_decode(const json_t *document, struct alert *out);
/* The same without the fields that alert_former.h derives, for an alert that is stored again. */
bool alert_decode_unchanged(const json_t *document, struct alert *out);
void alert_clear(struct alert *a);
/* The document as a new reference, and as text that the caller frees. A has a kind. */
json_t *alert_encode(const struct alert *a);
char *alert_text(const struct alert *a);

/* The id and the name of the monitor, probe or objective that A is about. The id is zero and the
 * name NULL if A lacks them. */
const struct id *alert_subject_id(const struct alert *a);
const char *alert_subject_name(const struct alert *a);

/* Whether only the customer has acknowledged A. */
bool alert_awaits_provider(const struct alert *a);
/* The state of A for its customer, or else for the provider. */
enum alert_state alert_state_for(const struct alert *a, bool customer);

/* An event of the stream, or a message of the outbox: {"type", "timestamp", "data", …}. */
struct alert_event {
	enum event_type type;
	enum event_topic topic;
	int64_t wall_ms;
	struct alert alert;      /* the data of TOPIC_ALERT; otherwise nothing is set in it */
	const json_t *data;      /* borrowed: the data of other topics */
	const json_t *mass_flip; /* borrowed: the mass flip that has held it back; NULL: none */
	/* Borrowed: the incident that the alert shares on a pager, as its "key" and its numbers of
	 * "open" and "acknowledged" alerts. NULL: none. */
	const json_t *incident;
	bool lapsed; /* it ends an acknowledgement */
	bool brief;  /* a closing whose recipient has not received the opening */
	/* An opening for a pager that has the incident already, under another name or address. */
	bool repeats_trigger;
	/* It is marked as a message that wakes its recipient, or as one that does not, whatever its
	 * type. */
	bool wakes, quiet;
};
#define EVENT_WAKES_MEMBER "wakes"

/* OUT borrows from MESSAGE, which may be NULL, and needs alert_event_clear(). */
void alert_event_decode(const json_t *message, struct alert_event *out);
void alert_event_clear(struct alert_event *e);
/* The text of E, whose data has the JSON text DATA. The caller frees it. */
char *alert_event_text(const struct alert_event *e, const char *data);

#endif
