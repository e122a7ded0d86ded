// SPDX-License-Identifier: MIT
/*
 * Sends results: decides which report carries them, what the coordinator's response means for them,
 * and when they are written to the spool. Results that can still be votes go first, and old ones
 * fill the rest of the report.
 */
#include "probe/link/agent_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/minmax.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The coordinator responds within 1 s, and within 3 s to a probe that sends too much. */
#define REPORT_WAIT_MS     2000
#define REPORT_WAIT_MAX_MS 5000
#define SEEN_RETRY_MS      5000
/* After a report that exceeded the limits, which count by the second. */
#define BUSY_PAUSE_MS 4000
/* If the response takes longer, the next report has fewer old results. */
#define HISTORY_SLOW_MS 400
#define HISTORY_MIN     20
#define SPOOL_TURN_MS   10 /* pause between two writes while there are more results */
#define AGE_MAX_MS      (INT64_C(365) * 86400000) /* the coordinator's limit is a little higher */

static void lower_to(int64_t *at_ms, int64_t candidate_at_ms)
{
	if (candidate_at_ms < *at_ms)
		*at_ms = candidate_at_ms;
}

/* ---- the spool */

/* Sets the timer of the next write: when the oldest result that is neither stored nor on disk is
 * old enough, but not before NOT_BEFORE_MS. An earlier timer stays. */
static void plan_write(struct agent *a, int64_t not_before_ms)
{
	int64_t at_ms = max_i64(backlog_spool_at_ms(&a->backlog), not_before_ms);
	if (at_ms != INT64_MAX && (!timer_is_set(&a->write) || at_ms * 1000 < a->write.due_at_us))
		timer_set_at(&a->write, at_ms * 1000);
}

/* A result that is held back until FLUSH_AT_MS gets as much time for its receipt as others. */
static int64_t write_at_ms(int64_t flush_at_ms)
{
	return flush_at_ms - REPORT_DELAY_USUAL_MS + BACKLOG_SPOOL_MS;
}

void agent_write_cb(void *arg)
{
	struct agent *a = arg;
	int64_t now_ms = clock_now_ms();
	if (backlog_spool_at_ms(&a->backlog) <= now_ms)
		backlog_spool(&a->backlog, now_ms);
	plan_write(a, clock_now_ms() + SPOOL_TURN_MS);
}

/* ---- reports */

void agent_add(struct agent *a, struct result *take, int64_t ended_at_ms)
{
	const struct backlog_entry *e = backlog_newest(&a->backlog, &take->monitor);
	struct predecessor previous = {};
	if (e)
		previous = (struct predecessor){.result = e->result,
			.before_ms = ended_at_ms - e->ended_at_ms,
			.is_known = agent_is_heard(a) && e->ended_at_ms > a->troubled_at_ms};
	int64_t flush_at_ms = ended_at_ms + report_delay_ms(take, &previous);
	if (!a->backlog.waiting || flush_at_ms < a->flush_at_ms)
		a->flush_at_ms = flush_at_ms;
	if (take->loop_lag_us > a->lag_us)
		a->lag_us = take->loop_lag_us;
	backlog_add(&a->backlog, take, ended_at_ms);
	plan_write(a, write_at_ms(flush_at_ms));
	agent_plan_report(a);
}

void agent_note_trouble(struct agent *a)
{
	a->troubled_at_ms = clock_now_ms();
	lower_to(&a->flush_at_ms, a->troubled_at_ms + REPORT_DELAY_USUAL_MS);
	plan_write(a, 0);
}

void agent_plan_report(struct agent *a)
{
	if (a->state != AGENT_OPEN || link_client_busy(a->link, LINK_REPORT))
		return;
	const struct backlog *b = &a->backlog;
	int64_t now_ms = clock_now_ms();
	int64_t at_ms = a->reported_at_ms + a->heartbeat_ms;
	if (a->n_suspicions > 0 || a->n_traces > 0 || a->n_pictures > 0)
		lower_to(&at_ms, now_ms);
	if (b->waiting &&
		(backlog_urgent(b, now_ms) || b->n_waiting >= (int64_t)a->batch_max || a->drained))
		lower_to(&at_ms, now_ms);
	else if (b->waiting)
		lower_to(&at_ms, a->flush_at_ms);
	if (b->seen || (spool_waiting(a->spool) > 0 && !a->drained))
		lower_to(&at_ms, a->seen_retry_at_ms);
	if (at_ms < a->not_before_ms)
		at_ms = a->not_before_ms;
	timer_set(&a->report, at_ms > now_ms ? at_ms - now_ms : 0);
}

/* Encodes the report with up to N results. NULL: it would be too large. */
static char *encode_report(
	struct agent *a, struct backlog_entry **entry, size_t n, size_t *size_bytes)
{
	int64_t now_ms = clock_now_ms();
	struct result *results = mem_array(n ? n : 1, sizeof *results);
	for (size_t i = 0; i < n; i++) {
		int64_t age_ms = now_ms - entry[i]->ended_at_ms;
		entry[i]->result->age_ms = age_ms < 0            ? 0
					   : age_ms < AGE_MAX_MS ? age_ms
								 : AGE_MAX_MS;
		results[i] = *entry[i]->result; /* borrowed */
	}
	struct report report = {.session = a->session,
		.sent_wall_ms = clock_wall_ms(),
		.loop_lag_us = a->lag_us,
		.spooled = backlog_count(&a->backlog) + a->backlog.n_lent - (int64_t)n,
		.dropped = backlog_dropped(&a->backlog),
		.spool_error = mem_strdup(spool_error(a->spool)),
		.address = mem_strdup(a->hooks.address ? a->hooks.address(a->hooks.arg) : NULL),
		.pins_kept = a->pins_kept,
		.self_test = (int)a->self_test,
		.suspicions = {.item = a->suspicion, .n = a->n_suspicions},
		.traces = {.item = a->trace, .n = a->n_traces},
		.pictures = {.item = a->picture, .n = a->sent_picture},
		.results = {.item = results, .n = n}};
	a->pins_said = report.pins_kept;
	char *text = message_encode(MESSAGE_REPORT, &report, size_bytes);
	free(report.spool_error);
	free(report.address);
	free(results);
	return text;
}

/*
 * How long to wait for the response to this report. A lost packet can stall a connection for
 * many seconds. The next report triggers its retransmission, since the peer reports the gap as
 * soon as it gets later bytes. A coordinator that responds slowly is given more time.
 */
static int64_t patience_ms(const struct agent *a)
{
	int64_t ms = REPORT_WAIT_MS + 2 * a->took_ms + a->silences * REPORT_WAIT_MS;
	return ms < REPORT_WAIT_MAX_MS ? ms : REPORT_WAIT_MAX_MS;
}

void agent_report_cb(void *arg)
{
	struct agent *a = arg;
	struct backlog_entry *entry[RESULTS_PER_REPORT_MAX];
	if (a->hooks.reporting) {
		a->hooks.reporting(a->hooks.arg);
		timer_stop(&a->report); /* the hook may have added results */
	}
	int64_t now_ms = clock_now_ms(), lag_us = loop_lag_us(a->loop);
	size_t n_history = now_ms >= a->seen_retry_at_ms ? a->history_max : 0;
	if (lag_us > a->lag_us)
		a->lag_us = lag_us;

	size_t size_bytes = 0;
	char *text;
	/* A screenshot takes half of a message. It goes without results, and alternates with
	 * them. */
	a->sent_picture = a->n_pictures > 0 && !a->sent_picture;
	for (;;) {
		a->batch = a->sent_picture ? 0
					   : backlog_take(&a->backlog, entry, a->batch_max,
						     n_history, now_ms);
		text = encode_report(a, entry, a->batch, &size_bytes);
		if (text)
			break;
		if (a->batch == 1) {
			log_error("agent.result_too_large sequence=%" PRId64,
				entry[0]->result->sequence);
			backlog_flight_drop(&a->backlog);
			continue;
		}
		backlog_flight_return(&a->backlog);
		a->batch_max = (a->batch + 1) / 2;
	}
	ensure(link_client_send(a->link, LINK_REPORT, text, size_bytes, patience_ms(a)) == 0);
	explicit_bzero(text, size_bytes);
	free(text);
	a->reported_at_ms = now_ms;
	if (a->silences == 0)
		a->unanswered_at_ms = now_ms;
	a->flush_at_ms = now_ms + REPORT_DELAY_USUAL_MS;
	/* Not repeated if they are lost, since the result of the check follows. */
	a->n_suspicions = 0;
	agent_drop_traces(a);
	if (a->sent_picture) {
		free(a->picture[0].jpeg);
		memmove(a->picture, a->picture + 1, --a->n_pictures * sizeof(a->picture[0]));
	}
	a->lag_us = 0;
}

void agent_set_self_test(struct agent *a, enum self_test state)
{
	a->self_test = state;
}

void agent_suspect(struct agent *a, const struct suspicion *s)
{
	if (a->state != AGENT_OPEN || a->n_suspicions == SUSPICIONS_PER_REPORT_MAX)
		return;
	struct suspicion *kept = &a->suspicion[a->n_suspicions++];
	*kept = *s;
	/* A probe that was frozen has waited for longer, and a coordinator would reject its whole
	 * report. */
	if (kept->waited_ms > TIMEOUT_MAX_MS)
		kept->waited_ms = TIMEOUT_MAX_MS;
	agent_plan_report(a);
}

void agent_send_trace(struct agent *a, struct trace *take)
{
	if (a->state != AGENT_OPEN || a->n_traces == TRACES_MAX) {
		trace_clear(take);
		return;
	}
	a->trace[a->n_traces++] = *take;
	*take = (struct trace){.address = NULL};
	agent_plan_report(a);
}

void agent_drop_traces(struct agent *a)
{
	while (a->n_traces > 0)
		trace_clear(&a->trace[--a->n_traces]);
}

void agent_send_picture(struct agent *a, struct picture *take)
{
	if (a->state == AGENT_OPEN && a->n_pictures < PICTURE_ORDERS_MAX) {
		a->picture[a->n_pictures++] = *take;
		agent_plan_report(a);
	} else {
		free(take->jpeg);
	}
	take->jpeg = NULL;
}

void agent_drop_pictures(struct agent *a)
{
	while (a->n_pictures > 0)
		free(a->picture[--a->n_pictures].jpeg);
}

/* The coordinator could not read the report. It must not be sent again for ever, so the number of
 * results is halved until the bad one is found. */
static void on_invalid(struct agent *a, const char *detail)
{
	log_warning("agent.report_invalid results=%zu detail=%s", a->batch, log_quote(detail));
	if (a->batch <= 1) {
		backlog_flight_drop(&a->backlog);
	} else {
		backlog_flight_return(&a->backlog);
		a->batch_max = a->batch / 2;
	}
	a->not_before_ms = clock_now_ms() + REPORT_DELAY_USUAL_MS;
}

/* New votes have to wait for the response to the previous report. So if that takes long, there are
 * fewer old results in the next one. */
static void adapt_history(struct agent *a, int64_t took_ms)
{
	if (took_ms > HISTORY_SLOW_MS)
		a->history_max =
			a->history_max / 2 > HISTORY_MIN ? a->history_max / 2 : HISTORY_MIN;
	else
		a->history_max += a->history_max / 4;
	if (a->history_max > HISTORY_MAX)
		a->history_max = HISTORY_MAX;
}

static void on_report_accepted(struct agent *a, bool stored)
{
	if (stored) {
		backlog_flight_stored(&a->backlog);
		bool holds = a->backlog.waiting && !a->backlog.seen &&
			     a->flush_at_ms > clock_now_ms() + REPORT_DELAY_USUAL_MS;
		timer_stop(&a->write); /* it was set for these results */
		plan_write(a, holds ? write_at_ms(a->flush_at_ms) : 0);
		if (a->batch > 0)
			/* The store works, so the other results can follow at once. */
			a->seen_retry_at_ms = 0;
	} else {
		backlog_flight_seen(&a->backlog);
		a->seen_retry_at_ms = clock_now_ms() + SEEN_RETRY_MS;
	}
	adapt_history(a, a->took_ms);
	if (a->batch == a->batch_max && a->batch_max < RESULTS_PER_REPORT_MAX)
		a->batch_max = a->batch_max + a->batch_max / 4 + 1;
	if (a->batch_max > RESULTS_PER_REPORT_MAX)
		a->batch_max = RESULTS_PER_REPORT_MAX;
}

/* The coordinator has accepted nothing, because the probe sends too much. */
static void on_busy(struct agent *a, const char *detail)
{
	int skipped = log_ratelimit("agent.busy", 60000);

	if (skipped >= 0)
		log_warning("agent.busy results=%zu detail=%s skipped=%d", a->batch,
			log_quote(detail), skipped);
	backlog_flight_return(&a->backlog);
	a->not_before_ms = clock_now_ms() + BUSY_PAUSE_MS;
}

void agent_on_receipt(struct agent *a, const struct receipt *receipt)
{
	agent_note_clock(a, receipt->now_wall_ms);
	a->silence_told = false;
	a->took_ms = clock_now_ms() - a->reported_at_ms;
	if (receipt->status != RECEIPT_STORED)
		agent_note_trouble(a);
	switch ((enum receipt_status)receipt->status) {
	case RECEIPT_STALE_SESSION:
		agent_lose_session(a, "stale session");
		return;
	case RECEIPT_INVALID:
		on_invalid(a, receipt->detail);
		break;
	case RECEIPT_BUSY:
		on_busy(a, receipt->detail);
		break;
	case RECEIPT_STORED:
	case RECEIPT_SEEN:
		a->pins_kept = a->pins_kept && !a->pins_said;
		on_report_accepted(a, receipt->status == RECEIPT_STORED);
		break;
	}
	agent_plan_report(a);
	agent_look_drained(a);
}
