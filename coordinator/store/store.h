// SPDX-License-Identifier: MIT
/*
 * The store persists the coordinator's state. Its interface has domain operations, and no SQL. An object
 * is a JSON document, stored with the few fields that queries search by.
 *
 * The store reads and writes in its own threads, so the loop never waits for a disk. State (objects,
 * alerts, events, messages) and raw results have separate files and threads, so losing results never loses
 * an alert. State survives a power failure, and results survive kill -9. Every callback is called exactly
 * once, in the loop's thread, after the call has returned.
 *
 * If the disk is full or broken, a STORE_EVENTUALLY batch stays in memory and is retried every second, in
 * order. Its callback gets STORE_DEGRADED at the first failure, and is not called again. A STORE_OR_FAIL
 * batch is dropped. A batch whose content cannot be stored, for example because of a duplicate message
 * key, ends with STORE_FAILED in both modes; other batches are not affected.
 *
 * A commit that misses its deadline counts as a disk failure. Only a STORE_OR_FAIL batch that is part of
 * that commit waits for its outcome. The pending batches have a limit: see backlog.h.
 */
#ifndef QUORATE_STORE_H
#define QUORATE_STORE_H

#include "coordinator/store/disk_levels.h"
#include "proto/base/loop.h"
#include "quorate/id.h"

#include <jansson.h>
#include <stdint.h>

struct store;
struct store_batch;

enum store_kind {
	STORE_REGION,
	STORE_PROBE,
	STORE_MONITOR,
	STORE_KEY,
	STORE_SECRET,
	STORE_PAUSE,     /* of a monitor; has the monitor's id */
	STORE_DISMISSED, /* manually closed alerts whose cause persists */
	STORE_MAINTENANCE,
	STORE_QUARANTINE, /* of a probe; has the probe's id */
	STORE_ORGANIZATION,
	STORE_CENSUS, /* of an organization, which need not be registered */
	STORE_FORMER, /* a monitor that was removed; has its id */
	STORE_EXCLUSION,
	STORE_RECEIVERS, /* of an organization: its channels, groups and routes */
	STORE_OBJECTIVE, /* of a service level */
	STORE_STATUS_PAGE,
	STORE_JOB,      /* of a heartbeat: its job's URL and last reports; has the monitor's id */
	STORE_LINK,     /* a URL with a secret, see registry/access/secret_urls.h */
	STORE_INCIDENT, /* a problem of the coordinator that was announced and has not ended */
	STORE_NOTIFIED, /* of an open or dismissed alert: who has got what; has the alert's id */
	STORE_FORMER_ORGANIZATION, /* see registry/organizations/past.h */
	STORE_TENURE,              /* of a registered monitor, see registry/reporting/former.h */
	STORE_SEAL,                /* of a month in reports, see registry/reporting/seals.h */
	STORE_DIGEST_WINDOW,       /* until when a channel gathers messages */
	STORE_MUTE,
	STORE_SHARED_GRAPH,
	STORE_SUBSCRIBER, /* of a status page */
	STORE_MAILING, /* what the subscribers of a status page were notified of; has the page's id */
	STORE_ENROLMENT_KEY,
	STORE_PICTURE,     /* the screenshot of an alert; has the alert's id */
	STORE_ACCEPTED,    /* the value that `alert.changed` compares with; has the monitor's id */
	STORE_MAIL_BUDGET, /* how many mails a channel has sent to subscribers lately */
	STORE_PROOFS, /* the domains that have reached the target of a monitor; has the monitor's id */
	STORE_OUTAGE_CLOCK,  /* how long a monitor has failed; has the monitor's id */
	STORE_REMOVED_PAGER, /* that has incidents left to resolve, see notify/pagers.h */
	STORE_KIND_COUNT
};
enum store_error { STORE_OK = 0, STORE_DEGRADED = -1, STORE_FAILED = -2 };
enum store_mode { STORE_OR_FAIL, STORE_EVENTUALLY };

/* The parts of the store whose health store_health_fn reports. It is called when commits of state or
 * results begin to fail, when the disk reaches another level (disk_levels.h), when results arrive faster
 * than they can be written, when a damaged file has cost the history, and when the pending state nears or
 * exceeds its limit. DETAIL is NULL when the part has recovered. */
enum store_part {
	STORE_PART_STATE,
	STORE_PART_RESULTS,
	STORE_PART_DISK,
	STORE_PART_SPEED,
	STORE_PART_HISTORY,
	STORE_PART_BACKLOG,
	STORE_PART_COUNT
};
extern const char *const store_part_names[];
typedef void (*store_health_fn)(void *arg, enum store_part part, const char *detail);
#define STORE_STATE_DAMAGED "state.db is damaged"
/* Whether DETAIL of STORE_PART_HISTORY, which may be NULL, is damage that only a restore repairs. */
bool store_needs_restore(const char *detail);
/* Whether PART fails because the server of the database does not respond. */
bool store_is_unreachable(const struct store *store, enum store_part part);
/* Whether the integrity check has had a result since the start. */
bool store_is_verified(const struct store *store);
/* Whether the disk is so full that no results are written. */
bool store_is_full(const struct store *store);

/*
 * Opens the store at LOCATION: "sqlite:" and a directory, which is created if it is missing, or "memory:".
 * A database of an older version is migrated, and one of a newer version is rejected. The call blocks.
 * Returns 0, or -1 after logging the error.
 */
MUST_CHECK int store_open(struct store **out, struct loop *loop, const char *location,
	store_health_fn health, void *arg);
/* Commits the pending batches (on PostgreSQL for at most a second), and stops the threads. No further
 * callback is called. */
void store_close(struct store *store);
/* Sets the retention of raw results. They are deleted AGE_MS after they were stored, and the oldest ones
 * earlier if results use more than SIZE_BYTES on disk. There is no default: before the first call, the
 * store neither deletes nor rolls up anything. */
void store_set_retention(struct store *store, int64_t age_ms, int64_t size_bytes);

/* The disk space at the last measurement. total_bytes is 0 before the first measurement, and if there is
 * no disk. */
struct disk_space store_disk(const struct store *store);

/* The maximum age and disk usage of raw results: see store_set_retention(). */
struct retention {
	int64_t age_ms, size_bytes;
};
/* The disk usage of raw results at the last measurement. */
struct results_room {
	int64_t used_bytes;    /* 0: not measured yet, or there is no disk */
	int64_t rollups_bytes; /* approximate size of the roll-ups, which the limit does not cover */
	int64_t oldest_wall_ms; /* when the oldest result came, within 10 s; 0: there is none */
	struct retention limit; /* zero before store_set_retention() */
};
struct results_room store_results_room(const struct store *store);

/* The probe id and region of results that the coordinator produces itself. */
#define STORE_WITNESS_ID                                                                           \
	{                                                                                          \
		{                                                                                  \
			0, 0, 0, 0, 0, 0, 0x70, 0, 0x80, 0, 'j', 'o', 'b', 's', 0, 0               \
		}                                                                                  \
	}
#define STORE_WITNESS_REGION "coordinator"

/* ---- reading at startup. These calls block. FN receives borrowed values in the order of their ids;
 * messages come in the order of their events. */
MUST_CHECK int store_each(struct store *store, enum store_kind kind,
	void (*fn)(void *arg, const struct id *id, const json_t *document), void *arg);
MUST_CHECK int store_each_open_alert(struct store *store,
	void (*fn)(void *arg, const struct id *id, const json_t *document), void *arg);

/* A message about an event for one channel. */
struct store_message {
	int64_t sequence; /* the number of its event; 0: the last event before it in the same batch */
	const char *channel;
	const char *key; /* the idempotency key; unique */
	/* the body to send; "" in a new message: the document of its event */
	const char *body;
	int64_t created_wall_ms;
	int64_t attempts;
	int64_t waits_since_wall_ms; /* start of the period allowed for delivery */
	const char *last_error;      /* NULL: none */
	/* messages with the same id are sent as one; zero: the message is sent by itself */
	struct id bundle;
	bool claimed; /* read at the start: the message was being sent when the last run ended */
};
enum message_state {
	OUTBOX_PENDING, /* the message waits */
	OUTBOX_SENT,
	OUTBOX_DEAD,
	OUTBOX_CLAIMED /* the message is being sent; after a crash it is not known whether it arrived */
};
/* Calls FN with each message that is neither sent nor dead. */
MUST_CHECK int store_each_pending_message(
	struct store *store, void (*fn)(void *arg, const struct store_message *m), void *arg);
/* The number of the newest event; 0: there is none. */
int64_t store_last_sequence(struct store *store);
/* How many messages are dead. */
int64_t store_count_dead(struct store *store);

/* ---- writing. A batch is one transaction. Documents are borrowed during the call. */
struct store_batch *store_batch_new(struct store *store);
void store_batch_free(struct store_batch *b); /* of one that is not submitted */
bool store_batch_is_empty(const struct store_batch *b);
void store_put(struct store_batch *b, enum store_kind kind, const struct id *id, const char *name,
	const json_t *document);
/* Like store_put(), but takes ownership of DOCUMENT. */
void store_put_new(struct store_batch *b, enum store_kind kind, const struct id *id,
	const char *name, json_t *document);
void store_remove(struct store_batch *b, enum store_kind kind, const struct id *id);
/* TEXT is the document of ALERT (proto/alert.h). */
struct alert;
void store_put_alert(struct store_batch *b, const struct alert *alert, const char *text);
/* TEXT is the document of EVENT. An event gets its number when it is committed: numbers rise by one, in the order of the commits. */
struct alert_event;
void store_add_event(struct store_batch *b, const struct alert_event *event, const char *text);
void store_add_message(struct store_batch *b, const struct store_message *m);
/* Whether B adds the message KEY. The store rejects a batch that repeats a key. */
bool store_batch_has_message(const struct store_batch *b, const char *key);
void store_mark_message(struct store_batch *b, const char *key, enum message_state state,
	int64_t attempts, const char *last_error);
/* Assigns the pending message KEY to BUNDLE. */
void store_bundle_message(struct store_batch *b, const char *key, const struct id *bundle);
/* Requeues the dead message KEY, as if it had been created at WALL_MS. */
void store_revive_message(struct store_batch *b, const char *key, int64_t wall_ms);
/* Deletes the dead message KEY. */
void store_forget_message(struct store_batch *b, const char *key);
/* Moves the unsent messages of the channel FROM, including dead ones, to the channel TO. */
void store_move_messages(struct store_batch *b, const char *from, const char *to);

/* Adds an audit entry. DOCUMENT describes a change of OBJECT, which belongs to ORGANIZATION (NULL: to
 * none). */
void store_add_audit(struct store_batch *b, int64_t wall_ms, const char *organization,
	const struct id *object, const json_t *document);

/*
 * Replaces the name PERSON with SOMEBODY in alerts, events, pending messages and the audit log. This
 * affects the fields that name an actor: acknowledged_by, closed_by, reopened_by and by.
 */
void store_rename_person(struct store_batch *b, const char *person, const char *somebody);
/* Replaces the string FROM with TO in the audit entries that contain MARKER. Entries are compact JSON, and
 * must remain valid JSON. */
void store_replace_in_audit(
	struct store_batch *b, const char *marker, const char *from, const char *to);

/* Deletes ORGANIZATION's audit entries from before WALL_MS. Also removes comments and personal names from
 * its closed alerts that opened before WALL_MS. */
void store_expire_people(struct store_batch *b, const char *organization, int64_t wall_ms);
/* Removes the objects STORE_PICTURE of alerts from before WALL_MS, and all but the newest 200 of those whose name is
 * ORGANIZATION, which may be "". */
void store_expire_pictures(struct store_batch *b, const char *organization, int64_t wall_ms);

/* Moves the alerts, events, messages and audit entries that began up to UNTIL_WALL_MS from the
 * organization FROM to TO. */
void store_rename_organization(
	struct store_batch *b, const char *from, const char *to, int64_t until_wall_ms);
/* Deletes some hundred audit entries and alerts of ORGANIZATION, with their events and messages. */
void store_purge_records(struct store_batch *b, const char *organization);
/* Deletes the messages of ORGANIZATION's channels, and its events that belong to no alert. */
void store_purge_channels(struct store_batch *b, const char *organization);
void store_purge_ledger(struct store_batch *b, const struct id *monitor);
/* Deletes the raw results and the history of MONITOR. B is a batch of results. */
void store_purge_results(struct store_batch *b, const struct id *monitor);

struct store_result {
	struct id probe, boot, monitor;
	int64_t sequence;
	int64_t started_wall_ms;
	int verdict, reason;
	bool late;            /* it came too late to be a vote */
	const char *document; /* the result as JSON text */
};
void store_add_result(struct store_batch *b,
	/* a result with the same probe, boot and sequence is stored once */
	const struct store_result *r);

typedef void (*store_done_fn)(void *arg, enum store_error error);
/* Takes ownership of B and commits it. A batch contains results or state, never both. DONE may be NULL. */
void store_submit(struct store *store, struct store_batch *b, enum store_mode mode,
	store_done_fn done, void *arg);
/* Submits B as STORE_EVENTUALLY and without a callback, or frees it if it is empty. */
void store_submit_later(struct store *store, struct store_batch *b);
/* store_submit_event() is like store_submit(), but DONE also receives the number of the last event in B.
 * With STORE_DEGRADED it is 0, because the event has no number yet. */
typedef void (*store_event_fn)(void *arg, enum store_error error, int64_t sequence);
void store_submit_event(struct store *store, struct store_batch *b, enum store_mode mode,
	store_event_fn done, void *arg);
/* The memory used by state that is pending because commits fail; 0 while they succeed. */
int64_t store_backlog_bytes(const struct store *store);
/* How many results wait for their commit. */
int64_t store_results_queued(const struct store *store);
#define RESULTS_QUEUED_MAX 200000
/* Whether the queue can accept another result. While it is full, the probes buffer their results. */
bool store_takes_results(struct store *store);

/* ---- queries. The callback receives a borrowed list; NULL: the query failed. */
typedef void (*store_list_fn)(void *arg, enum store_error error, const json_t *list);

/* Queries the objects of KIND whose ids come after AFTER (zero: all), in the order of their ids: [{"id",
 * "document"}]. */
void store_query_objects(struct store *store, enum store_kind kind, const struct id *after,
	int limit, store_list_fn done, void *arg);

/* Like store_query_objects(), but for one object: the one with ID, or else the next one. */
void store_query_object(struct store *store, enum store_kind kind, const struct id *id,
	store_list_fn done, void *arg);

struct alert_filter {
	int state;              /* 1 open (or acknowledged), 0 closed, -1 any */
	const char *kind;       /* NULL: any */
	const char *monitor_id; /* NULL: any */
	/* organization names, one per line, of which the document must name one; NULL: any */
	const char *scope;
	struct id before; /* cursor: ids smaller than this; zero: from the newest */
	/* alerts whose messages were sent together, see store_message; zero: any */
	struct id bundle;
	int limit;
};
/* Queries the documents of alerts, newest first. */
void store_query_alerts(
	struct store *store, const struct alert_filter *filter, store_list_fn done, void *arg);
/* Queries the alert with this id or case id. The list has one element or none. */
void store_query_alert(struct store *store, const char *id_or_case, store_list_fn done, void *arg);
/* Queries the events after AFTER_SEQUENCE, in order: [{"sequence", "type", "document"}]. SCOPE, as in
 * alert_filter, omits events that are known to concern alerts of other organizations (data.organization);
 * the caller has to check the rest. */
void store_query_events(struct store *store, const char *scope, int64_t after_sequence, int limit,
	store_list_fn done, void *arg);
struct result_filter {
	struct id monitor;
	int64_t from_wall_ms,
		to_wall_ms; /* the check started between these instants, both included; `to` 0: until now */
	/* Cursor: only results after this row of an earlier response; 0: from the newest. */
	int64_t after_started_wall_ms, after_row;
	int limit;
};
/* Queries the results of a monitor, latest start first: [{"probe", "started_wall_ms", "row", "late",
 * "document"}]. */
void store_query_results(
	struct store *store, const struct result_filter *filter, store_list_fn done, void *arg);
struct dead_filter {
	const char *channel; /* NULL: any */
	const char *key;     /* NULL: any */
	/* cursor: only those that come after the message with this key; NULL: from the first */
	const char *after;
	/* the sequence of that message, which keeps the position if the message was removed */
	int64_t after_sequence;
	bool oldest_first; /* else the newest is the first */
	int limit;
};
/* Queries the messages that could not be delivered: [{"sequence", "channel", "key", "body" (string),
 * "created_wall_ms", "attempts", "last_error"}]. */
void store_query_dead(
	struct store *store, const struct dead_filter *filter, store_list_fn done, void *arg);
/* Queries the alerts and audit entries that name PERSON in a field listed at store_rename_person():
 * [{"alert"} or {"change"}], newest first; at most LIMIT of each. */
void store_query_person(
	struct store *store, const char *person, int limit, store_list_fn done, void *arg);
/* Responds with the number of dead messages, in a list of one. */
void store_query_dead_count(struct store *store, store_list_fn done, void *arg);
/* Responds with the organizations that have alerts or audit entries, and then with the removals of organizations in the audit log,
 * oldest first: [{"organization", "removed_wall_ms" (0 in the first part), "later": 1 if that name has a later entry}]. */
void store_query_organizations(struct store *store, store_list_fn done, void *arg);
struct audit_filter {
	const char *scope; /* as in alert_filter */
	struct id object;  /* zero: any */
	int64_t before;    /* cursor: numbers smaller than this; 0: from the newest */
	int limit;
};
/* Queries the entries of store_add_audit(), newest first: [{"number", "document"}]. Entries are kept for
 * 400 days. */
void store_query_audit(
	struct store *store, const struct audit_filter *filter, store_list_fn done, void *arg);

#endif
