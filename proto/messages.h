// SPDX-License-Identifier: MIT
/*
 * The messages of the link, each a struct and a table of its fields. docs/protocol.md is the
 * specification; its field lists are printed from these tables. JSON, at most MESSAGE_MAX_BYTES,
 * first member "type".
 *
 *   report stream   hello  -> welcome | refused            opens the probe's one session
 *                   report -> receipt                      results and heartbeat
 *   orders stream   poll   -> orders (held up to 25 s)     assignments, confirmation bursts
 */
#ifndef QUORATE_PROTO_MESSAGES_H
#define QUORATE_PROTO_MESSAGES_H

#include "proto/schema/schema.h"
#include "proto/capabilities.h"
#include "proto/picture.h"
#include "proto/reload_state.h"
#include "proto/trace.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

#define LINK_VERSION 1
#define HEARTBEAT_MS 10000
/* The interval with several coordinators, so that a probe soon notices when the active one is
 * frozen. */
#define HEARTBEAT_SHORT_MS 3000
#define ORDERS_HOLD_MS     25000
#define SESSION_TEXT_SIZE  33 /* 128 random bits in hex and NUL */

enum message_type {
	MESSAGE_HELLO,
	MESSAGE_WELCOME,
	MESSAGE_REFUSED,
	MESSAGE_REPORT,
	MESSAGE_RECEIPT,
	MESSAGE_POLL,
	MESSAGE_ORDERS,
	MESSAGE_TYPE_COUNT
};
extern const char *const message_type_names[];

struct hello {
	int64_t version;
	char *probe;    /* name */
	char *token;    /* secret: never logged */
	struct id boot; /* of this run of the probe; (probe, boot, sequence) identifies a result */
	char *software; /* "quorate-probe/0.1.0" */
	char *host;     /* equal for the probes of one host; NULL: unknown */
	struct capabilities capabilities;
	struct reload_state reload;
};

struct welcome {
	char *session; /* secret */
	struct id probe_id;
	int64_t heartbeat_ms;
	int64_t now_wall_ms;
	struct strings pins;      /* of the door's current and next key; empty: no update */
	struct strings addresses; /* of the doors of all coordinators; empty: no update */
};

struct refused {
	char *code;   /* "unauthorized", "version", "twins", "busy" */
	char *detail; /* a sentence for the probe's operator */
};

/*
 * A scheduled check that has waited for much longer than its target usually takes, and is still
 * waiting. It is not a vote, but a reason for other probes to check now.
 */
struct suspicion {
	struct id monitor;
	int64_t monitor_revision;
	int64_t waited_ms;
};

/* Whether the probe's own network works, judged by its anchors. The values go from best to
 * worst. */
enum self_test : int { SELF_NOT_JUDGED, SELF_OK, SELF_FAILED };
extern const char *const self_test_names[]; /* not_judged ok failed */

struct report {
	char *session;
	int64_t sent_wall_ms;
	int64_t loop_lag_us;    /* worst since the last report */
	int64_t spooled;        /* results waiting on the probe */
	int64_t dropped;        /* results lost to limits since the probe started */
	char *spool_error;      /* why results cannot be kept on the probe's disk; NULL: they can */
	struct list results;    /* of struct result */
	struct list suspicions; /* of struct suspicion */
	struct list traces;     /* of struct trace: responses to the requests in orders */
	struct list pictures;   /* of struct picture: likewise, one at most */
	/* True if the probe has stored the pins that it last received, or does not need them. */
	bool pins_kept;
	enum self_test self_test;
	char *address; /* of the door, as the probe has dialled it; NULL: unknown */
};

enum receipt_status {
	RECEIPT_STORED,
	RECEIPT_SEEN,
	RECEIPT_STALE_SESSION,
	RECEIPT_INVALID,
	RECEIPT_BUSY
};

struct receipt {
	int status;
	char *detail;
	int64_t now_wall_ms;
};

struct poll {
	char *session;
	int64_t revision; /* of the last orders that were applied in this session; 0: none */
};

struct assignment {
	json_t *monitor; /* a monitor's wire form; borrowed while encoding, owned after decoding */
	int64_t assignment;  /* its revision: results carry it back */
	int64_t next_in_ms;  /* first start from now */
	int64_t early_in_ms; /* delay of the early check; a new value other than 0 repeats it */
};

struct burst_order {
	struct id monitor;
	int64_t monitor_revision;
	int64_t first_round, rounds, gap_ms;
};

/*
 * Changes to a probe's assignments, in revision order. A reply carries as many as fit, and
 * `revision` is that of the last one. The first reply of a session has `reset`, which marks the
 * probe's earlier assignments as unconfirmed. The last part of the snapshot has `complete`,
 * which makes the probe drop those that were not confirmed.
 */
struct orders {
	int64_t revision;
	bool reset, complete, stale_session;
	struct list assign;   /* of struct assignment */
	struct strings drop;  /* ids of monitors */
	struct list bursts;   /* of struct burst_order */
	struct list traces;   /* of struct trace_order */
	struct list pictures; /* of struct picture_order */
	struct strings pins;  /* as in welcome, when they changed since */
	/* The addresses at which the probe should reach the door. Unlike with welcome.addresses,
	 * the probe keeps its working address until one of these works. */
	struct strings door_addresses;
};

extern const struct schema hello_schema, welcome_schema, refused_schema, report_schema,
	receipt_schema, poll_schema, orders_schema;
const struct schema *message_schema(enum message_type type);

/*
 * Encodes MESSAGE (the struct of TYPE) into a malloc()ed string of *SIZE_BYTES. Returns NULL when it
 * would be larger than MESSAGE_MAX_BYTES; the caller then sends less.
 */
char *message_encode(enum message_type type, const void *message, size_t *size_bytes);

/* A decoded message of any type; free with message_free. */
struct message {
	enum message_type type;
	union {
		struct hello hello;
		struct welcome welcome;
		struct refused refused;
		struct report report;
		struct receipt receipt;
		struct poll poll;
		struct orders orders;
	} u;
};
/*
 * Decodes untrusted DATA, and validates its size, depth, UTF-8, types and bounds. Returns NULL,
 * with an error in PROBLEMS, for an unusable message. That includes a message type of a newer
 * version, which the caller counts.
 */
struct message *message_decode(const void *data, size_t size_bytes, struct problems *problems);
/* Like message_decode(). REPAIR may change an invalid report, which is then decoded again. */
typedef void (*message_repair_fn)(void *arg, json_t *report);
struct message *message_decode_repairing(const void *data, size_t size_bytes,
	message_repair_fn repair, void *arg, struct problems *problems);
void message_free(struct message *message);

#endif
