// SPDX-License-Identifier: MIT
/*
 * The probe's side of the protocol: opens a session with the coordinator, sends results and
 * heartbeats, polls for orders, and starts over when the session is lost. docs/protocol.md
 * describes the messages.
 */
#ifndef QUORATE_PROBE_AGENT_H
#define QUORATE_PROBE_AGENT_H

#include "proto/base/loop.h"
#include "proto/link/link.h"
#include "proto/messages.h"

struct agent;

struct agent_config { /* borrowed as long as the agent exists */
	const char *probe, *token, *software;
	const char *host;                  /* see host_id.h; NULL: unknown */
	const struct reload_state *reload; /* sent with each hello; NULL: nothing is pending */
	const char *report_address, *orders_address;
	int64_t results_max;
	const char *state_dir;   /* the directory of the spool */
	int64_t spool_max_bytes; /* 0: no spool */
};

struct agent_hooks {
	/* New orders have arrived; borrowed. Never called with stale_session. */
	void (*orders)(void *arg, const struct orders *orders);
	/* Fills OUT, which is zeroed, before each hello. The caller owns the content, which is used
	 * until the next call. */
	void (*capabilities)(void *arg, struct capabilities *out);
	/* The coordinator has sent its present and next pins over this link. Returns whether they
	 * are stored, or need not be. May be NULL. */
	bool (*pins)(void *arg, const struct strings *pins);
	/* The coordinator has sent the addresses of all coordinators. May be NULL. */
	void (*addresses)(void *arg, const struct strings *addresses);
	/* Returns the address of the door that the reports go to, borrowed, or NULL. May be
	 * NULL. */
	const char *(*address)(void *arg);
	/* STREAM has had no response for longer than a working coordinator needs, so the caller
	 * should reconnect. May be NULL. */
	void (*silent)(void *arg, enum link_stream stream);
	/* A response on the report stream is late. The coordinator may be slow, or another one
	 * may have taken over. May be NULL. */
	void (*late)(void *arg);
	/* A report is about to be made. This is the last moment for agent_age(). May be NULL. */
	void (*reporting)(void *arg);
	void *arg;
};

/* Connects at once. Returns 0, or -1 after logging why. */
MUST_CHECK int agent_open(struct agent **out, struct loop *loop, const struct agent_config *config,
	const struct agent_hooks *hooks);
void agent_close(struct agent *a); /* unsent results are lost, unless there is a spool */

/* Adds a result, whose content now belongs to the agent. ENDED_AT_MS is the monotonic time at which
 * its check ended. */
void agent_add(struct agent *a, struct result *take, int64_t ended_at_ms);
/* Reports that a check takes longer than usual for its target. Without a session the report is
 * dropped. */
void agent_suspect(struct agent *a, const struct suspicion *s);
/* Reports a traceroute, whose content now belongs to the agent. Without a session it is dropped. */
void agent_send_trace(struct agent *a, struct trace *take);
/* Like agent_send_trace(), for a screenshot. */
void agent_send_picture(struct agent *a, struct picture *take);
/* The probe does not check MONITOR any more. */
void agent_forget(struct agent *a, const struct id *monitor);
/* The capabilities have changed: opens a new session. */
void agent_renew(struct agent *a);
/* The token has changed: opens a new session without waiting for the end of a pause. */
void agent_retry(struct agent *a);
void agent_set_self_test(struct agent *a, enum self_test state); /* sent with each report */
void agent_set_results_max(struct agent *a, int64_t results_max);
/* Changes the size limit of the spool. Enabling or disabling the spool requires a restart. */
void agent_set_spool_max(struct agent *a, int64_t max_bytes);
/* The probe was disturbed. If the machine slept, results are GAP_MS older than the monotonic clock
 * says; otherwise it is 0. */
void agent_age(struct agent *a, int64_t gap_ms);
/* Sends all remaining results. DONE is called once, when they are stored or at least seen by the
 * coordinator, or when there is no session. */
void agent_drain(struct agent *a, void (*done)(void *arg), void *arg);

bool agent_in_session(const struct agent *a);
/* Like agent_in_session(), but also false while a response is overdue, since a session outlasts
 * its connections. */
bool agent_is_heard(const struct agent *a);
/* The coordinator's wall clock minus this machine's, as of the last message; 0: unknown. */
int64_t agent_clock_offset_ms(const struct agent *a);

/* How long to wait before attempt N (0, 1, …) to open a session: not at all, twice 300 ms, then 1
 * s, doubled each time up to 60 s. RANDOM, any number, varies this by ±20 %. */
int64_t agent_backoff_ms(int attempt, uint64_t random);

#endif
