// SPDX-License-Identifier: MIT
/* Shared by the two halves of the agent: agent.c (session and orders) and agent_report.c
 * (results). */
#ifndef QUORATE_PROBE_AGENT_INTERNAL_H
#define QUORATE_PROBE_AGENT_INTERNAL_H

#include "probe/link/agent.h"
#include "probe/link/backlog.h"
#include "probe/link/report_delay.h"

/* Old results in one report; the coordinator needs some milliseconds to read them. */
#define HISTORY_MAX 250

enum agent_state { AGENT_WAITING, AGENT_HELLO, AGENT_OPEN };

struct agent {
	struct loop *loop;
	struct link_client *link;
	struct agent_config config;
	struct agent_hooks hooks;
	struct id boot;
	struct backlog backlog;
	struct spool *spool; /* NULL: none */
	struct timer write;  /* the next write to the spool */

	enum agent_state state;
	struct timer retry; /* WAITING: the next hello */
	int attempts;       /* attempts that got a response, since the last session that lasted */
	int silences;       /* consecutive hellos, or reports in a session, without a response */
	bool silence_told;
	char *refusal; /* the last refusal that was logged */

	/* These are valid in the state OPEN. */
	char session[SESSION_TEXT_SIZE];
	int64_t opened_at_ms, heartbeat_ms;
	int64_t revision;    /* revision of the last orders */
	bool has_orders;     /* orders have arrived in this session */
	struct timer report; /* the next report */
	struct timer poll;   /* the next request for orders, after an invalid response */
	int64_t reported_at_ms, flush_at_ms, not_before_ms, seen_retry_at_ms;
	/* The coordinator may have no vote from the results up to this instant. */
	int64_t troubled_at_ms;
	int64_t unanswered_at_ms; /* when the first report without a response was sent */
	int64_t took_ms;          /* how long the last response took */
	size_t batch_max, batch;  /* results in a report: the limit, and those in the present one */
	/* Limit for old results; lower when the coordinator responds slowly. */
	size_t history_max;

	struct suspicion suspicion[SUSPICIONS_PER_REPORT_MAX]; /* to be sent with the next report */
	size_t n_suspicions;
	struct trace trace[TRACES_MAX]; /* for the next report */
	size_t n_traces;
	struct picture picture[PICTURE_ORDERS_MAX]; /* each gets a report of its own */
	size_t n_pictures;
	bool sent_picture; /* with the last report */
	/* Whether the next report confirms that the pins are stored, and whether the one in flight
	 * does. */
	bool pins_kept, pins_said;
	enum self_test self_test;
	int64_t lag_us, clock_offset_ms;
	bool clock_off;
	void (*drained)(void *arg);
	void *drained_arg;
};

/* ---- agent.c */
/* Ends the session, and opens a new one after a pause. */
void agent_lose_session(struct agent *a, const char *why);
void agent_note_clock(struct agent *a, int64_t now_wall_ms);
void agent_look_drained(struct agent *a);

/* ---- agent_report.c */
/* Sets the timer of the next report. If a report is under way, this happens when it ends. */
void agent_plan_report(struct agent *a);
void agent_report_cb(void *arg);
/* Frees the traces that wait for the next report. */
void agent_drop_traces(struct agent *a);
void agent_drop_pictures(struct agent *a);
void agent_on_receipt(struct agent *a, const struct receipt *receipt);
/* Results may have missed the coordinator, or its votes may be stale. So nothing is held back now,
 * and neither is the next result of each monitor. */
void agent_note_trouble(struct agent *a);
void agent_write_cb(void *arg);

#endif
