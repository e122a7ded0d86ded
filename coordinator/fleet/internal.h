// SPDX-License-Identifier: MIT
/*
 * Private to the fleet. fleet.c has the probes (members), their orders and the link; session.c
 * opens and ends sessions; report.c handles results and responds with receipts; limits.c bounds how
 * much a probe may send, and about which monitors. A *boot* is the random id of one probe process.
 */
#ifndef QUORATE_FLEET_INTERNAL_H
#define QUORATE_FLEET_INTERNAL_H

#include "coordinator/core/probes/allowance.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/registry/registry.h"
#include "coordinator/verdicts/verdicts.h"
#include "coordinator/coordinator.h"
#include "coordinator/fleet/orders.h"

/* Duplicates are detected among this many sequence numbers: 16 full reports, in 1 KiB. */
#define SEQUENCE_WINDOW 8192
/* The prefix of a session's secret that is its hash key. The whole is compared in constant time. */
#define SESSION_INDEX_BYTES 16
/*
 * Earlier boots that are remembered to detect a shared token. Two processes need only one entry;
 * the others allow for more processes, and for restarts.
 */
#define PAST_BOOTS 8
/* A session survives two missing heartbeats. */
#define SESSION_SILENT_MS (3 * HEARTBEAT_MS)
/* Bounds the memory for the former assignments of one probe. The oldest is dropped first. */
#define FORMER_ASSIGNMENTS_MAX 50000
/*
 * A check may begin this long after its seat was removed, since the order takes time to arrive. A
 * longer time would accept more results that nobody has ordered.
 */
#define ASSIGNMENT_GRACE_MS 60000

/* A former assignment of a monitor to the probe. Its late results are still stored as history. */
struct former_assignment {
	struct id monitor;
	int64_t until_ms;
	UT_hash_handle hh;
};

/*
 * The connection state of one probe, created on first use and kept across sessions. fleet.c changes
 * the orders, session.c the session, report.c the sequence window, and limits.c the allowance.
 */
struct connected_probe {
	uint32_t key; /* of the probe in the registry */
	struct fleet *fleet;
	struct order_log orders; /* what the probe has to check, as a log of changes */

	char session[SESSION_TEXT_SIZE]; /* the secret of the open session; "": there is none */
	char session_index[SESSION_INDEX_BYTES + 1];
	uint32_t pipe; /* the connection that opened the session; reports have to come on it */
	bool reset;    /* the next orders replace all that the probe has */
	bool snapshot; /* the probe has not yet received all of its initial orders */
	/* The probe's request for orders, held until there are some; or NULL. */
	struct link_held *poll;
	int64_t poll_revision;
	struct timer answer; /* expires when `poll` must get its response */
	char *token_hash;    /* of the token that opened the last session */
	struct id boot;      /* the probe's process that opened the last session */
	/* Earlier processes. If one of them returns, two processes share the token. */
	struct id past[PAST_BOOTS];
	unsigned next_past;
	struct list bursts;   /* of struct burst_order */
	int64_t burst_at_ms;  /* when the oldest entry of `bursts` was queued */
	struct list traces;   /* of struct trace_order */
	struct list pictures; /* of struct picture_order */

	/* The pin of the door's next key, as sent in this session; NULL: not yet. */
	char *pins_told;

	/* The hello message of the last session, with the token erased. */
	struct hello hello;
	bool seen;    /* the probe has opened a session since the coordinator started */
	bool hung_up; /* the probe ended its last session; its network did not just fail */
	/* The value of fleet.searches_requested that was last applied to this probe. */
	int searches_applied;
	int64_t heard_wall_ms;
	int64_t opened_at_ms, reported_at_ms; /* the last session, and the last report in it */
	int64_t loop_lag_us, spooled, dropped, results;
	char *spool_error;
	char *address; /* the door's address according to the last report; NULL: unknown */
	enum self_test self_test;

	struct allowance allowance; /* what the probe may send; a new session does not renew it */
	int links;                  /* its open connections through the door */
	int64_t refused;            /* messages rejected because the probe ignored its throttling */
	struct timer silence; /* ends the session when no report has come for SESSION_SILENT_MS */
	struct former_assignment *former_assignments; /* oldest first */

	/* Which results of hello.boot have arrived, so that none votes twice: a bit for each of
	 * the SEQUENCE_WINDOW sequence numbers up to window_top. */
	int64_t window_top;
	uint8_t window[SEQUENCE_WINDOW / 8];

	UT_hash_handle hh;         /* by key */
	UT_hash_handle hh_session; /* by session_index */
};

/* A report whose receipt waits until the store has committed the results. */
struct receiving {
	struct fleet *fleet;
	/* The probe's request; NULL: it already got the receipt "seen", or was dropped. */
	struct link_held *held;
	bool incomplete; /* the store's queue had no room for some of the results */
	bool committed;  /* the store is done; the receipt waits for hold_until_ms only */
	enum receipt_status status;
	int64_t hold_until_ms; /* later than now when the probe has exceeded its limits */
	/* Sends "seen" if the store takes too long, or the final receipt at hold_until_ms. */
	struct timer receipt_timer;
	struct receiving *prev, *next;
};

/* The connection state of all probes. */
struct fleet {
	struct coordinator *c;
	struct fleet_wire wire;   /* functions of the door; all NULL: there is no door */
	struct link_server *link; /* receives all messages of probes; fleet.c dispatches them */
	struct connected_probe *members; /* by key; fleet_member() adds to them */
	/* The probes with an open session, by session_index; see session.c. */
	struct connected_probe *sessions;
	/* Reports that wait for their commit or their receipt; see report.c. */
	struct receiving *receiving;
	struct trial *trials;   /* the running trials; see trial.c */
	int searches_requested; /* counts the requests that probes search for another coordinator */
	struct timer rephase;   /* regularly sends the start times of checks again */
	struct fleet_counts counts;
};

/* ---- fleet.c */
/* Returns the probe KEY, or NULL. */
struct connected_probe *fleet_find(const struct fleet *f, uint32_t key);
/* Returns the probe KEY, and creates it if necessary. */
struct connected_probe *fleet_member(struct fleet *f, uint32_t key);

/* Discards the unsent orders for bursts, traces and pictures. */
void fleet_drop_requests(struct connected_probe *m);
/*
 * Schedules the response to the probe's request for orders. All changes of one loop iteration are
 * sent together.
 */
void fleet_wake(struct connected_probe *m);

/* ---- trial.c */
/* Passes R from PROBE to its trial. Returns false if it belongs to none. */
bool trial_handle_result(struct fleet *f, const struct probe *probe, const struct result *r);

/* ---- session.c */
/* Opens a session, or rejects the probe. */
void session_handle_hello(
	struct fleet *f, struct link_held *held, struct hello *hello, size_t size_bytes);
/*
 * Sets OUT to the pins of the door's keys if M needs them: once in each session, and after a
 * change. OUT then points into STORAGE.
 */
void session_add_unsent_pins(
	struct connected_probe *m, struct strings *out, char *storage[FLEET_PINS]);
/*
 * Timer callback: ends a session without a report for SESSION_SILENT_MS, and closes its
 * connections.
 */
void session_timeout_cb(void *arg);
void session_end(struct connected_probe *m); /* does nothing without a session */
/* The probe that has SESSION, compared in constant time; NULL: it is expired or unknown. */
struct connected_probe *session_find_probe(struct fleet *f, const char *session);
/* Responds that the session has ended, so that the probe opens a new one. */
void session_reply_stale(struct link_held *held);
void session_reply(struct link_held *held, enum message_type type, const void *message);

/* ---- report.c */
void report_handle(
	struct fleet *f, struct link_held *held, struct report *report, size_t size_bytes);
void report_send_receipt(struct link_held *held, enum receipt_status status, const char *detail);
/* Unlinks and frees W without sending its receipt. */
void report_forget(struct receiving *w);

/* ---- repair.c */
/*
 * A message_repair_fn. Removes impossible durations from the results. A result that is still
 * invalid becomes one without a vote that says why, or is dropped if its identity is invalid.
 */
void repair_report(void *fleet, json_t *report);

/* ---- limits.c */
extern const char limits_exceeded_text[]; /* the error text for a probe that exceeds its limits */
/*
 * Charges a message of SIZE_BYTES. Returns false if it must be rejected, because the probe keeps
 * sending without waiting for responses.
 */
bool limits_charge_message(struct connected_probe *m, size_t size_bytes);
/*
 * Charges N units of KIND. Reading stops while the probe exceeds its limits. Returns the length of
 * that pause in ms.
 */
int64_t limits_charge(struct connected_probe *m, enum allowance_kind kind, int64_t n);
int64_t limits_wait_ms(const struct connected_probe *m);
/*
 * Records that MONITOR is no longer assigned to the probe. Results of checks that begin up to
 * ASSIGNMENT_GRACE_MS from now are still stored.
 */
void limits_add_former_assignment(struct connected_probe *m, const struct id *monitor);
/* Forgets a removed MONITOR for all probes, because its late results are not stored. */
void limits_forget_monitor(struct fleet *f, const struct id *monitor);
void limits_clear_former_assignments(struct connected_probe *m);
/* Whether R is about a monitor that is assigned to the probe, or was when the check began. */
bool limits_was_assigned(const struct connected_probe *m, const struct result *r);

#endif
