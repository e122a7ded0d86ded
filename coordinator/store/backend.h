// SPDX-License-Identifier: MIT
/*
 * The interface of a backend, which commits batches of operations and runs queries. Private to
 * coordinator/store and its tests. A backend knows nothing of the loop, queues or retries.
 *
 * Threads: the thread that opens a backend calls open and close, and reads with start_reader. The writer
 * of a queue calls commit and prune, and the reader of a queue calls query. All of these may run
 * concurrently.
 *
 * A backend does not log. It writes an error message to WHY, and the loop's thread logs it.
 */
#ifndef QUORATE_STORE_BACKEND_H
#define QUORATE_STORE_BACKEND_H

#include "coordinator/store/disk_levels.h"
#include "coordinator/store/history.h"
#include "coordinator/store/ledger.h"
#include "coordinator/store/place.h"
#include "coordinator/store/store.h"

#include <limits.h>
#include <stddef.h>

#define WHY_SIZE 320

enum op_kind {
	OP_PUT,
	OP_REMOVE,
	OP_ALERT,
	OP_EVENT,
	OP_MESSAGE,
	OP_MARK,
	OP_BUNDLE,
	OP_REVIVE,
	OP_FORGET,
	OP_MOVE,
	OP_AUDIT,
	OP_PERSON,
	OP_PERSON_WAYS,
	OP_PERSON_KEYS,
	OP_AUDIT_REPLACE,
	OP_EXPIRE,
	OP_SPAN_END, /* unless it has the state that follows */
	OP_SPAN_ADD, /* unless one lasts */
	OP_SPAN_NAME,
	OP_BEAT,
	OP_SPANS_END,
	OP_RENAME,
	OP_PURGE_RECORDS,
	OP_PURGE_CHANNELS,
	OP_PURGE_LEDGER,
	OP_EXPIRE_PICTURES,
	OP_MIN_VERSION,
	OP_RESULT,
	OP_PURGE_RESULTS,
	OP_KIND_COUNT
};

#define OP_OWNED_MAX 5

/* One write of a batch. owned[] holds copies of all strings, and the members of the union point to them. */
struct op {
	enum op_kind kind;
	bool dropped; /* see store_batch_sweep() */
	union {
		struct {
			enum store_kind kind;
			struct id id;
			const char *name, *document;
		} object; /* PUT, REMOVE, EXPIRE_PICTURES */
		struct {
			struct id id;
			const char *case_id, *kind, *monitor_id, *organization, *document;
			bool open;
			bool is_new; /* set by condense.c: the database has no row of the alert */
			int64_t opened_wall_ms;
		} alert;
		struct {
			int64_t wall_ms;
			const char *type, *organization, *document;
			struct id alert;
		} event;
		struct store_message message;
		struct {
			const char *key, *last_error;
			enum message_state state;
			int64_t attempts;
			int woke; /* 0 or 1 */
		} mark;
		struct {
			const char *key;
			struct id id;
		} bundle;
		struct {
			const char *key;
			int64_t wall_ms;
		} revive; /* REVIVE, FORGET */
		struct {
			const char *from, *to;
		} move; /* MOVE; PERSON */
		struct {
			const char *marker, *from, *to;
		} replace;
		struct {
			int64_t wall_ms;
			const char *organization, *document;
			struct id object;
		} audit; /* AUDIT; EXPIRE: without document and object */
		struct {
			const char *name, *to;
			int64_t until_wall_ms;
			struct id no_alert; /* zero */
		} organization; /* RENAME; PURGE_RECORDS and PURGE_CHANNELS have only the name */
		struct store_span span; /* SPAN_x; BEAT has only its time */
		struct store_result result;
		int min_version; /* see min_version.h */
	} u;
	char *owned[OP_OWNED_MAX];
	size_t n_owned;
};

enum queue_kind { QUEUE_STATE, QUEUE_RESULTS, QUEUE_COUNT };

/* One transaction. The loop's thread fills it, and then it belongs to the writer of its queue. */
struct store_batch {
	struct store_batch *next;
	struct op *ops;
	size_t n_ops, room_ops;
	size_t *owners; /* how many batches share ops; the last one frees them */
	char *spare;    /* room for the documents of further results, which an earlier op owns */
	size_t spare_bytes;
	int min_version; /* the highest of its OP_MIN_VERSION */
	enum queue_kind queue;
	enum store_mode mode;
	store_done_fn done; /* at most one of the two */
	store_event_fn event_done;
	void *arg;
	bool answered;          /* the callback's completion was sent, or there is no callback */
	bool tried;             /* a commit has had the batch, so it must stay as it is */
	size_t size_bytes;      /* see store_batch_size(); 0: not measured yet */
	enum store_error error; /* set by commit: whether the content of this batch was refused */
	int64_t sequence;       /* set by commit: the number of its last event; 0: it has none */
	int64_t attempt; /* set by the backend: the transaction that may have committed the batch, though its response was lost; 0: none */
};

/* A new batch with the operations of B, to which nothing may be added any more. One thread has to free both. */
struct store_batch *store_batch_share(const struct store_batch *b);

/* About how much memory B takes. Nothing may be added to it afterwards. */
size_t store_batch_size(struct store_batch *b);
/* Frees the operations of B that are marked as dropped, and returns their number. B must not be shared. */
size_t store_batch_sweep(struct store_batch *b);

/* Commits of state that the database had confirmed, and has lost. */
struct lost_commits {
	int64_t repeated; /* how many were made again */
	bool incomplete;  /* others could not be made again */
};

enum query_kind {
	QUERY_ALERTS,
	QUERY_ALERT,
	QUERY_EVENTS,
	QUERY_RESULTS,
	QUERY_DEAD,
	QUERY_AUDIT,
	QUERY_PERSON,
	QUERY_SPANS,
	QUERY_LEDGERS,
	QUERY_OBJECTS,
	QUERY_HISTORY,
	QUERY_DELIVERIES,
	QUERY_DEAD_COUNT,
	QUERY_ORGANIZATIONS
};

struct query {
	struct query *next;
	enum query_kind kind;
	int state;        /* ALERTS; OBJECTS: the kind */
	struct id before; /* ALERTS; ALERT: the id; AUDIT: the object; OBJECTS: the cursor */
	struct id bundle; /* ALERTS */
	struct result_filter results;  /* RESULTS */
	struct span_filter spans;      /* SPANS, LEDGERS */
	struct id last;                /* LEDGERS */
	struct history_filter history; /* HISTORY */
	bool oldest_first;             /* DEAD */
	int64_t after_sequence;        /* EVENTS; AUDIT: the cursor */
	int limit;                     /* 1 … QUERY_LIMIT_MAX */
	char *text; /* ALERTS: kind; ALERT: case id, or NULL; DEAD: channel; PERSON; owned */
	char *monitor_text;    /* ALERTS; owned */
	char *scope;           /* ALERTS, AUDIT, EVENTS; owned */
	char *key, *after_key; /* DEAD; owned */
	store_list_fn done;
	void *arg;
};
#define QUERY_LIMIT_MAX 10000

typedef void (*document_fn)(void *arg, const struct id *id, const json_t *document);
typedef void (*message_fn)(void *arg, const struct store_message *m);

/* The limits beyond which data is deleted. The cutoffs come from the retention clock: a backend computes
 * no age itself. */
struct expiry {
	int64_t results_wall_ms; /* of raw results, and of messages that were sent */
	int64_t audit_wall_ms;
	int64_t hours_wall_ms; /* of hourly roll-ups */
	int64_t size_bytes;    /* the oldest results beyond it are removed, whatever their age */
	bool short_of_room;    /* the disk is nearly full */
	int64_t now_wall_ms;   /* only to tell what is being written, or lies in the future */
};

struct sql_reader;
struct verification;
struct backend_ops {
	/* Opens the backend. The location in PLACE is the part after the backend's prefix. */
	int (*open)(void **out, const struct store_place *place, char why[WHY_SIZE]);
	void (*close)(void *backend);
	/*
	 * Commits a list of batches of one queue together. Returns 0 once the transaction is durable. A
	 * batch whose content was rejected, for example because of a duplicate key, gets the error
	 * STORE_FAILED, and nothing of it is stored. Returns -1 and WHY if a disk failure prevented the
	 * commit; the caller retries later. An empty list still causes a write, to test whether commits
	 * work.
	 */
	int (*commit)(void *backend, enum queue_kind queue, struct store_batch *first,
		char why[WHY_SIZE]);
	/* Returns whether the database has lost commits since the last call. The writer of state calls it after a commit that has
	 * succeeded. The member is NULL if the database cannot go backwards while it is open. */
	bool (*take_loss)(void *backend, struct lost_commits *out);
	/* Whether the commit of QUEUE that has just failed lost its connection, or got none. The member is NULL for a local store. */
	bool (*is_disconnected)(void *backend, enum queue_kind queue);
	/* Deletes some of the expired rows of QUEUE. Returns whether more remain. */
	bool (*prune)(void *backend, enum queue_kind queue, const struct expiry *expiry);
	/* Sums up some results for the history, for some milliseconds. Returns whether there are more. The writer of results calls it.
	 * The member is NULL if the backend keeps results only. */
	bool (*roll_up)(void *backend, int64_t now_wall_ms);
	/* Measures the disk space; returns -1 if it is unknown. The writer of results calls it every few
	 * seconds. The member is NULL if the backend has no disk. */
	int (*space)(void *backend, struct disk_space *out);
	/* Measures the disk usage of results, without changing the limits in OUT. The writer of results
	 * calls it after space(). */
	void (*measure_results)(void *backend, struct results_room *out);
	/* Returns a static sentence while damaged results that were put aside wait for the operator, and otherwise NULL. The writer of
	 * results calls it after space(). The member may be NULL. */
	const char *(*damage)(void *backend);
	/* Reads everything, in a thread and with a connection of its own, and notes damage in V (verifier.h). -1: it could not read to the
	 * end for another reason. The member is NULL if the backend has no disk. */
	int (*verify)(void *backend, struct verification *v);
	/* Runs Q and returns the resulting list as a new reference; NULL: the query failed. */
	json_t *(*query)(void *backend, const struct query *q);
	/* The means to read state at the start, see sql.h. */
	struct sql_reader (*start_reader)(void *backend);
	/* How long a stop waits for the last commits. 0: without a limit of its own, so until the service manager kills the process. */
	int64_t stop_ms;
	/* A commit of state that takes longer degrades the store. MEDIUM names what it has waited for. */
	int deadline_s;
	const char *medium;
};
extern const struct backend_ops sqlite_backend, memory_backend, postgres_backend;

#define AUDIT_KEPT_MS (400 * INT64_C(24) * 3600 * 1000)

/* A row of the response to QUERY_RESULTS. DOCUMENT is a JSON text. */
json_t *row_result(const struct id *probe, int64_t started_wall_ms, int64_t row, bool late,
	const char *document);
/* Parses TEXT as JSON; returns JSON null if it is invalid. */
json_t *row_document(const char *text, size_t size_bytes);

/* ---- person.c: fragments of documents, in jansson's compact format */
#define PERSON_MEMBERS 4
/* The string `"MEMBER":"PERSON"` for the I-th field that names an actor. The caller frees it. */
char *person_text(int i, const char *person);
/* SQL for the text by which an alert lists a recipient that is one WAY to the person in the parameter NAME. */
#define PERSON_WAY(name, way) "'/' || " name "::text || '." way "\",\"route\":'"

/* For tests: the next TIMES commits of QUEUE fail as on a full disk, without reaching the backend. */
#define FAULT_LASTING INT_MAX
#define FAULT_HANGING (-1) /* commits block until the next call */
void store_inject_fault(struct store *store, enum queue_kind queue, int times);
/* For tests: does what the store does once a second. */
void store_watch(void *store);
/* For tests: replaces BACKLOG_BYTES (backlog.h). */
void store_limit_backlog(struct store *store, size_t limit_bytes);

#endif
