// SPDX-License-Identifier: MIT
/*
 * What the fleet's files share: fleet.c has the members, their orders and the link; session.c opens
 * and ends sessions; report.c takes results and answers with receipts; limits.c bounds how much a
 * probe may send, and about which monitors.
 */
#ifndef QUORATE_FLEET_INTERNAL_H
#define QUORATE_FLEET_INTERNAL_H

#include "coordinator/core/allowance.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/registry/registry.h"
#include "coordinator/verdicts/verdicts.h"
#include "coordinator/coordinator.h"
#include "coordinator/fleet/orders.h"

#define WINDOW              8192 /* sequences of one boot that are told apart */
#define SESSION_INDEX_BYTES 16
#define PAST_BOOTS          8 /* of a probe that are told apart */
#define SESSION_SILENT_MS   (3 * HEARTBEAT_MS)
#define TENURES_MAX         50000
#define TENURE_GRACE_MS     60000 /* checks that still ran when the seat was taken away */

/* A monitor that was assigned to the probe until then: its late results are still accepted as
 * history. */
struct probe_tenure {
	struct id monitor;
	int64_t until_ms;
	UT_hash_handle hh;
};

/*
 * One probe as the link knows it, made when the probe is first mentioned and kept until the
 * coordinator ends. fleet.c changes the orders, session.c the session, report.c the results'
 * window, limits.c the allowance.
 */
struct connected_probe {
	uint32_t key; /* of the probe in the registry */
	struct fleet *fleet;
	struct order_log orders; /* what the probe has to check, as a log of changes */

	char session[SESSION_TEXT_SIZE]; /* the secret of the open session; "": there is none */
	char session_index[SESSION_INDEX_BYTES + 1];
	uint32_t pipe; /* the connection that opened the session; reports have to come on it */
	bool reset;    /* the next orders begin anew: the probe forgets what it had */
	bool snapshot; /* the probe has not got the whole of its first orders yet */
	/* The probe's request for orders, held until there are some; or NULL. */
	struct link_held *poll;
	int64_t poll_revision;
	struct timer answer; /* answers the held request at the latest */
	char *token_hash;    /* of the token that opened the last session */
	struct id boot;      /* the probe's process that opened the last session */
	/* its processes before that one: if one returns, two share a token */
	struct id past[PAST_BOOTS];
	unsigned next_past;
	struct list bursts;   /* of struct burst_order */
	int64_t burst_at_ms;  /* of the oldest in bursts */
	struct list traces;   /* of struct trace_order */
	struct list pictures; /* of struct picture_order */

	/* The pin of the door's next key, as sent in this session; NULL: not yet. */
	char *pins_told;

	/* What the probe said of itself when it opened the last session; the token is wiped. */
	struct hello hello;
	bool seen;         /* the probe has opened a session since the coordinator started */
	bool hung_up;      /* the probe ended its last session; its network did not just fail */
	int looked_around; /* how often it had to, see fleet_look_around() */
	int64_t heard_wall_ms;
	int64_t opened_at_ms, reported_at_ms; /* the last session, and the last report in it */
	int64_t loop_lag_us, spooled, dropped, results;
	char *spool_error;
	char *address; /* of the door, from the last report; NULL: the probe has not said */
	enum self_test self_test;

	struct allowance allowance; /* what the probe may send; a new session does not renew it */
	int links;                  /* connections through the door, which counts their bytes */
	int64_t refused;            /* messages refused since the probe did not wait */
	struct timer silence; /* ends the session when no report has come for SESSION_SILENT_MS */
	struct probe_tenure
		*tenures; /* monitors that were assigned to the probe before, oldest first */

	/* Which results of hello.boot have come, so that a repeated one is dropped: a bit for each
	 * of the WINDOW sequence numbers up to window_top. */
	int64_t window_top;
	uint8_t window[WINDOW / 8];

	UT_hash_handle hh;         /* by key */
	UT_hash_handle hh_session; /* by session_index */
};

/* A report whose receipt waits until the store has committed the results. */
struct receiving {
	struct fleet *fleet;
	/* the probe's request; NULL: it was answered with "seen" meanwhile */
	struct link_held *held;
	bool incomplete; /* the store's queue had no room for some of the results */
	bool committed;  /* the store is done; the receipt waits for hold_until_ms only */
	enum receipt_status status;
	int64_t hold_until_ms; /* later than now when the probe has exceeded its limits */
	struct timer patience; /* answers "seen" when the store takes too long */
	struct receiving *prev, *next;
};

/* All probes as the link knows them. */
struct fleet {
	struct coordinator *c;
	struct fleet_wire wire;   /* functions of the door; all NULL: there is no door */
	struct link_server *link; /* receives all messages of probes; fleet.c dispatches them */
	struct connected_probe *members; /* by key; fleet_member() adds to them */
	struct connected_probe
		*sessions; /* those with an open session, by session_index; see session.c */
	/* Reports that are not answered yet, because the store is working; see report.c. */
	struct receiving *receiving;
	struct trial *trials; /* those that are under way; see trial.c */
	int look_around;      /* how often the probes had to look for another coordinator */
	struct timer rephase; /* regularly sends the start times of checks again */
	struct fleet_counts counts;
};

/* ---- fleet.c */
struct connected_probe *fleet_find(const struct fleet *f, uint32_t key); /* NULL: none */
struct connected_probe *fleet_member(struct fleet *f, uint32_t key);     /* makes one */

/* Forgets the requests for paths that wait for the next orders. */
void fleet_drop_requests(struct connected_probe *m);
/* There is something to send. All changes of one turn of the loop go out together. */
void fleet_wake(struct connected_probe *m);

/* ---- trial.c */
/* Whether R, which comes from PROBE, belongs to a trial. */
bool trial_take(struct fleet *f, const struct probe *probe, const struct result *r);

/* ---- session.c */
/* Opens the session, or refuses. */
void session_hello(struct fleet *f, struct link_held *held, struct hello *hello, size_t size_bytes);
/* Fills OUT (with ROOM behind it) with the pins of the door's keys when the next orders for M have
 * to carry them: once in each session, and after a change. */
void session_pins(struct connected_probe *m, struct strings *out, char *room[FLEET_PINS]);
/* The timer of a session in which no report came for SESSION_SILENT_MS: it is over, and its
 * connections are cut. */
void session_silent(void *arg);
void session_end(struct connected_probe *m); /* no harm without a session */
/* The member whose session this is, compared in constant time; NULL: a stale or invented one. */
struct connected_probe *session_member(struct fleet *f, const char *session);
/* Answers that the session is over, so that the probe opens a new one. */
void session_say_stale(struct link_held *held);
void session_reply(struct link_held *held, enum message_type type, const void *message);

/* ---- report.c */
void report_take(struct fleet *f, struct link_held *held, struct report *report, size_t size_bytes);
void report_receipt(struct link_held *held, enum receipt_status status, const char *detail);
void report_forget(struct receiving *w);

/* ---- limits.c */
extern const char limits_words[]; /* a sentence for a probe that is refused */
/* A message of SIZE_BYTES. False: its sender does not wait for answers, and this one is not to be
 * looked at. */
bool limits_admit(struct connected_probe *m, size_t size_bytes);
/* N more of KIND; reading stops while the probe is above its limits. Returns how long that is. */
int64_t limits_take(struct connected_probe *m, enum allowance_kind kind, int64_t n);
int64_t limits_wait_ms(const struct connected_probe *m);
/* Notes that MONITOR is no longer assigned to the probe. Results of checks that began before now
 * are still stored. */
void tenure_add(struct connected_probe *m, const struct id *monitor);
/* Forgets a removed MONITOR for all probes, because its late results have no history. */
void tenure_forget(struct fleet *f, const struct id *monitor);
void tenure_clear(struct connected_probe *m);
/* Whether R is about a monitor that is assigned to the probe, or was when the check began. */
bool tenure_covers(const struct connected_probe *m, const struct result *r);

#endif
