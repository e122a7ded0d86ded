// SPDX-License-Identifier: MIT
/*
 * Handles the reports of probes. Their results vote at once, and the store keeps them as history.
 * The receipt says "stored" after the commit, or "seen" when the store takes longer than a second
 * or is broken.
 */
#include "coordinator/fleet/internal.h"

#include "coordinator/store/expect.h"
#include "coordinator/core/partial/sampling.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/result_text.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* Less than the 2 s after which a probe sends its next report without a receipt. */
#define STORE_TIMEOUT_MS 1000
/* The longest delay of a receipt by throttling. It is below the probe's timeout of 5 s. */
#define RECEIPT_DELAY_MAX_MS 3000

/* ---- reports */

void report_send_receipt(struct link_held *held, enum receipt_status status, const char *detail)
{
	struct receipt receipt = {
		.status = status, .detail = mem_strdup(detail), .now_wall_ms = clock_wall_ms()};

	session_reply(held, MESSAGE_RECEIPT, &receipt);
	free(receipt.detail);
}

/*
 * Whether SEQUENCE is new; marks it as known. Numbers below the window count as new: results that
 * old do not vote, and the store counts a repeated one once.
 */
static bool record_sequence(struct connected_probe *m, int64_t sequence)
{
	uint8_t bit = (uint8_t)(1u << (sequence % 8));
	uint8_t *byte = &m->window[sequence % SEQUENCE_WINDOW / 8];

	if (sequence <= m->window_top - SEQUENCE_WINDOW)
		return true;
	for (; m->window_top < sequence && sequence - m->window_top <= SEQUENCE_WINDOW;
		m->window_top++) {
		int64_t next = m->window_top + 1;
		m->window[next % SEQUENCE_WINDOW / 8] &= (uint8_t) ~(1u << (next % 8));
	}
	if (m->window_top < sequence) {
		memset(m->window, 0, sizeof(m->window));
		m->window_top = sequence;
	}
	if (*byte & bit)
		return false;
	*byte |= bit;
	return true;
}

/* Returns whether R belongs in the history, although PROBE does not vote on its monitor. */
static bool accept_without_seat(struct fleet *f, const struct connected_probe *m,
	const struct probe *probe, const struct result *r)
{
	if (!registry_monitor(f->c->registry, &r->monitor)) {
		/* This is a second opinion, or its monitor was removed. Neither is stored. */
		verdicts_handle_second_opinion(f->c->verdicts, probe, r);
		return false;
	}
	if (limits_was_assigned(m, r))
		return true;
	f->counts.foreign_results++; /* the probe was not asked to check this monitor */
	return false;
}

/*
 * Returns false when the store's queue is full. A repeated result does not vote again, but is
 * given to the store again, which counts it once: the first receipt may have been lost, or
 * the first commit have failed.
 */
static bool handle_result(struct fleet *f, struct connected_probe *m, const struct probe *probe,
	const struct result *r, struct store_batch *b, struct buf *text)
{
	bool is_earlier_boot = !id_is_zero(&r->boot) && !id_equal(&r->boot, &m->hello.boot);
	struct store_result row = {.probe = probe->id,
		.boot = is_earlier_boot ? r->boot : m->hello.boot,
		.monitor = r->monitor,
		.sequence = r->sequence,
		.started_wall_ms = r->started_wall_ms,
		.verdict = r->verdict,
		.reason = r->reason};
	bool is_duplicate = !is_earlier_boot && !record_sequence(m, r->sequence);

	f->counts.results++;
	m->results++;
	f->counts.duplicate_results += is_duplicate;
	if (trial_handle_result(f, probe, r))
		return true;
	if (round_is_sample(r->round)) {
		if (!is_earlier_boot && !is_duplicate)
			verdicts_handle_sample(f->c->verdicts, probe, r);
		return true;
	}
	/*
	 * Test for a voter first: nearly all results come from one, and the other lookups would
	 * cause cache misses.
	 */
	if (!verdicts_has_voter(f->c->verdicts, &r->monitor, probe->key) &&
		!accept_without_seat(f, m, probe, r))
		return true;
	result_write(text, r);
	/* The age of a result from an earlier boot is not known for sure. */
	row.late = is_earlier_boot || is_duplicate ||
		   verdicts_handle_result(f->c->verdicts, probe, r, text->data) != VOTE_TAKEN;
	f->counts.late_results += row.late && !is_duplicate;
	row.document = text->data;
	bool has_capacity = store_takes_results(f->c->store);
	if (has_capacity)
		store_add_result(b, &row);
	else
		f->counts.unstored_results++;
	return has_capacity;
}

void report_forget(struct receiving *w)
{
	DL_DELETE(w->fleet->receiving, w);
	timer_clear(&w->receipt_timer);
	free(w);
}

static void finish_report(struct receiving *pending)
{
	if (pending->held)
		report_send_receipt(pending->held, pending->status, NULL);
	report_forget(pending);
}

static void results_committed(void *arg, enum store_error error)
{
	struct receiving *pending = arg;

	int64_t wait_ms = pending->hold_until_ms - clock_now_ms();

	pending->committed = true;
	pending->status = error == STORE_OK && !pending->incomplete ? RECEIPT_STORED : RECEIPT_SEEN;
	if (pending->held && wait_ms > 0)
		timer_set(&pending->receipt_timer, wait_ms);
	else
		finish_report(pending);
}

static void receipt_timer_cb(void *arg)
{
	struct receiving *pending = arg;

	if (pending->committed) {
		finish_report(pending);
		return;
	}
	if (pending->held)
		report_send_receipt(pending->held, RECEIPT_SEEN, NULL);
	/* The commit may still succeed, but the probe no longer waits for it. */
	pending->held = NULL;
}

static void record_spool_error(
	struct connected_probe *m, const struct probe *probe, const char *error)
{
	if (error && !m->spool_error)
		log_warning(
			"probe.spool name=%s error=%s", log_quote(probe->name), log_quote(error));
	mem_set(&m->spool_error, error);
}

static void record_self_test(
	struct connected_probe *m, const struct probe *probe, enum self_test state)
{
	if (state != m->self_test && (state == SELF_FAILED || m->self_test == SELF_FAILED))
		log_warning("probe.self_test name=%s state=%s", log_quote(probe->name),
			self_test_names[state]);
	m->self_test = state;
}

void report_handle(
	struct fleet *f, struct link_held *held, struct report *report, size_t size_bytes)
{
	struct connected_probe *m = session_find_probe(f, report->session);
	struct probe *probe = m ? registry_probe_by_key(f->c->registry, m->key) : NULL;
	const struct result *results = report->results.item;
	const struct suspicion *suspicions = report->suspicions.item;
	struct receiving *pending;
	struct store_batch *b;
	struct buf text = {0};
	int64_t wait_ms;

	if (!probe || link_pipe(held) != m->pipe) {
		report_send_receipt(held, RECEIPT_STALE_SESSION, NULL);
		return;
	}
	timer_set(&m->silence, SESSION_SILENT_MS);
	m->heard_wall_ms = clock_wall_ms();
	m->reported_at_ms = clock_now_ms();
	m->loop_lag_us = report->loop_lag_us;
	m->spooled = report->spooled;
	m->dropped = report->dropped;
	mem_set(&m->address, report->address);
	record_spool_error(m, probe, report->spool_error);
	record_self_test(m, probe, (enum self_test)report->self_test);
	verdicts_record_self_test(f->c->verdicts, probe, m->self_test == SELF_FAILED);
	if (report->pins_kept && m->pins_told)
		registry_probe_pinned(f->c->registry, probe, m->pins_told);
	verdicts_record_contact(f->c->verdicts, probe);
	if (!limits_charge_message(m, size_bytes)) {
		report_send_receipt(held, RECEIPT_BUSY, limits_exceeded_text);
		return;
	}
	for (size_t i = 0; i < report->suspicions.n; i++)
		verdicts_handle_slow_check(f->c->verdicts, probe, &suspicions[i]);
	for (size_t i = 0; i < report->traces.n; i++)
		verdicts_trace(
			f->c->verdicts, probe, (const struct trace *)report->traces.item + i);
	if (report->pictures.n > 0)
		verdicts_picture(f->c->verdicts, probe, report->pictures.item);
	/* If a search was requested, send no receipt, so the probe tries the other coordinators. */
	if (m->searches_applied != f->searches_requested) {
		m->searches_applied = f->searches_requested;
		link_drop(held);
		held = NULL;
	}
	if (report->results.n == 0) {
		if (held)
			report_send_receipt(held, RECEIPT_STORED, NULL);
		return;
	}
	pending = mem_alloc(sizeof(*pending));
	pending->fleet = f;
	b = store_batch_new(f->c->store);
	store_batch_expect(b, report->results.n);
	for (size_t i = 0; i < report->results.n; i++)
		if (!handle_result(f, m, probe, &results[i], b, &text))
			pending->incomplete = true;
	buf_clear(&text);
	pending->held = held;
	wait_ms = limits_charge(m, ALLOWANCE_RESULTS, (int64_t)report->results.n);
	pending->hold_until_ms = clock_now_ms() + min_i64(wait_ms, RECEIPT_DELAY_MAX_MS);
	timer_init(&pending->receipt_timer, f->c->loop, receipt_timer_cb, pending);
	timer_set(&pending->receipt_timer, STORE_TIMEOUT_MS);
	DL_APPEND(f->receiving, pending);
	store_submit(f->c->store, b, STORE_OR_FAIL, results_committed, pending);
}
