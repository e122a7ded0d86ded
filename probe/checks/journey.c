// SPDX-License-Identifier: MIT
/*
 * journey: several requests, one after another, as a visitor makes them. Each has expectations of
 * its own, and may save values from its response for the steps that follow. They share cookies and
 * connections, and the one deadline. The first step that fails ends the check, and its name begins
 * the result's message.
 */
#include "probe/checks/journey_pages.h"
#include "probe/checks/journey_request.h"
#include "probe/checks/journey_save.h"
#include "probe/checks/journey_step.h"
#include "probe/engine/check.h"
#include "probe/http/http_judge.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"
#include "proto/base/utf8.h"
#include "proto/monitor/journey.h"
#include "quorate/sentence.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define URL_SHOWN_MAX 200 /* the limit in the schema of a result */

struct journey {
	struct http_chain chain; /* of the present step */
	size_t at;               /* its number */
	/* Of the step, without the time that the check has lost on failed addresses. */
	int64_t began_at_us;
	struct phases before; /* of the steps before it, as the result has them */
	struct journey_request request;
	char *shown; /* its URL in results: see shown_url() */
	struct filled_step filled;
	struct journey_pages pages;
	struct journey_values values;
	struct step_facts *facts; /* moved to the result at the end */
};

static void begin_step(struct journey *j);

static const struct journey_step *step_of(const struct journey *j)
{
	return (const struct journey_step *)j->chain.check->monitor->steps.item + j->at;
}

/* ---- evidence */

/* The time that a step has added to a phase. UNSET if it added none, such as the connect time on a
 * reused connection. */
static int64_t phase_delta_us(int64_t sum_us, int64_t before_us)
{
	if (sum_us == before_us)
		return UNSET;
	return sum_us - (before_us != UNSET ? before_us : 0);
}

/* What this step has added to the phases of the result. */
static struct phases own_phases(const struct journey *j)
{
	const struct phases *sum = &j->chain.check->result.phases, *before = &j->before;
	return (struct phases){
		.resolve_us = phase_delta_us(sum->resolve_us, before->resolve_us),
		.connect_us = phase_delta_us(sum->connect_us, before->connect_us),
		.tls_us = phase_delta_us(sum->tls_us, before->tls_us),
		.first_byte_us = phase_delta_us(sum->first_byte_us, before->first_byte_us),
		.transfer_us = phase_delta_us(sum->transfer_us, before->transfer_us),
		.total_us = UNSET,
	};
}

/* The URL as written in the monitor. It contains no saved value, so all probes report the same
 * one. */
static char *shown_url(const struct journey *j)
{
	const char *url = step_of(j)->url, *why;
	char *whole = url != NULL && *url != '{'
			      ? http_url_normalize(j->chain.target_url, url, &why)
			      : NULL;
	const char *shown = whole != NULL ? whole : url != NULL ? url : j->chain.target_url;
	char *cut = utf8_clean(shown, strlen(shown), URL_SHOWN_MAX);
	free(whole);
	return cut;
}

/* Records the current step. SENT: its request was made, so the chain has its outcome. */
static void record(struct journey *j, bool sent)
{
	const struct result *r = &j->chain.check->result;
	j->facts = mem_resize(j->facts, j->at + 1, sizeof(*j->facts));
	j->facts[j->at] = (struct step_facts){
		.name = mem_strdup(step_of(j)->name),
		.url = mem_strdup(j->shown),
		.status = sent ? j->chain.hop.status : UNSET,
		.redirects = sent && r->hops.n > 1 ? (int64_t)r->hops.n - 1 : UNSET,
		.bytes = sent ? j->chain.hop.bytes : UNSET,
		.total_us = clock_now_us() - j->chain.check->lost_us - j->began_at_us,
		.phases = own_phases(j),
	};
	j->before = r->phases;
}

/* Only the redirects of the failed step are of interest. */
static void drop_hops(struct result *r)
{
	struct hop *hops = r->hops.item;
	for (size_t i = 0; i < r->hops.n; i++) {
		free(hops[i].url);
		free(hops[i].location);
		free(hops[i].address);
		free(hops[i].certificate_subject);
	}
	free(hops);
	r->hops = (struct list){0};
}

/* ---- the end */

static void move_steps_to_result(struct journey *j)
{
	j->chain.check->result.steps = (struct list){.item = j->facts, .n = j->at + 1};
	j->facts = NULL;
}

/* Ends the check at the present step. */
static void fail(struct journey *j, enum reason reason, const char *detail)
{
	struct check *check = j->chain.check;
	struct hop *hops = check->result.hops.item;
	if (hops != NULL)
		mem_set(&hops[0].url, j->shown);
	move_steps_to_result(j);
	check_end(check, reason, "step '%s': %s", step_of(j)->name,
		detail != NULL ? detail : reason_text_en(reason));
}

static void succeed(struct journey *j)
{
	struct check *check = j->chain.check;
	http_chain_judge(&j->chain, true);
	move_steps_to_result(j);
	char value[48] = "";
	if (!isnan(check->result.value))
		snprintf(value, sizeof(value), ", value %.10g", check->result.value);
	check_end(check, REASON_OK, "%zu step%s, final status %lld%s", check->monitor->steps.n,
		PLURAL_S(check->monitor->steps.n), (long long)j->chain.hop.status, value);
}

/* ---- steps */

static void evaluate_step_time(struct journey *j)
{
	char what[JOURNEY_NAME_MAX_BYTES + 16];
	snprintf(what, sizeof(what), SAY_STEP, step_of(j)->name);
	check_judge_time(j->chain.check, THRESHOLD_SLOW, &step_of(j)->expect.response_time,
		j->facts[j->at].total_us, REASON_SLOW_RESPONSE, what);
}

static void keep_body_excerpt(struct journey *j)
{
	if (!http_coding_is_compressed(&j->chain.hop))
		j->chain.check->result.body_excerpt = http_body_excerpt(&j->chain.hop.body);
}

static void on_step_response(
	struct check *check, struct http_chain *chain, enum reason reason, const char *detail)
{
	struct journey *j = check->state;
	char words[RESULT_DETAIL_MAX_BYTES] = "";
	record(j, true);
	evaluate_step_time(j);
	journey_hide_cookies(chain);
	if (reason == REASON_OK) {
		detail = words;
		reason = http_judge(chain, words);
		if (reason == REASON_OK)
			reason = journey_save(chain, j->filled.step, &j->values, words);
		if (reason != REASON_OK)
			keep_body_excerpt(j);
	}
	if (reason != REASON_OK) {
		http_chain_judge(chain, false);
		fail(j, reason, detail);
	} else if (j->at + 1 == check->monitor->steps.n) {
		succeed(j);
	} else {
		drop_hops(&check->result);
		journey_pages_add(&j->pages, chain, step_of(j));
		j->at++;
		begin_step(j);
	}
}

static void begin_step(struct journey *j)
{
	const struct journey_step *step = step_of(j);
	struct check *check = j->chain.check;
	char detail[RESULT_DETAIL_MAX_BYTES] = "";
	j->began_at_us = clock_now_us() - j->chain.check->lost_us;
	journey_request_clear(&j->request);
	check_trace(check, "step '%s' begins", step->name);
	free(j->shown);
	j->shown = shown_url(j);
	filled_step_clear(&j->filled);
	enum reason reason =
		filled_step_make(&j->filled, check->monitor, j->at, &j->values, detail);
	if (reason == REASON_OK)
		reason = journey_request_make(&j->request, check->monitor, j->filled.step,
			j->chain.target_url, &j->chain.hsts, &j->values, detail);
	if (reason != REASON_OK) {
		record(j, false);
		fail(j, reason, detail);
		return;
	}
	journey_pages_refer(&j->pages, step, &j->request);
	const struct chain_rules rules = {
		.follow = step->expect.follow > 0 ? step->expect.follow : 0,
		.allow_downgrade = check->monitor->expect->allow_downgrade,
		.honours_hsts = true,
		.expect = &j->filled.expect,
		.extends_body = true};
	const struct chain_request request = {.url = j->request.url,
		.shown = j->shown,
		.method = journey_method(step),
		.body = j->request.body,
		.body_is_secret = j->request.body_is_secret,
		.headers = &j->request.headers,
		.keeps_body = journey_saves_from_body(step),
		.url_from_response = j->request.url_from_response};
	http_chain_ask(&j->chain, &rules, &request, on_step_response);
}

static void journey_start(struct check *check)
{
	struct journey *j = check->state;
	j->before = check->result.phases;
	if (http_chain_open(&j->chain, check) == 0)
		begin_step(j);
}

static void journey_stop(struct check *check)
{
	struct journey *j = check->state;
	http_chain_stop(&j->chain);
	journey_request_clear(&j->request);
	filled_step_clear(&j->filled);
	journey_pages_clear(&j->pages);
	journey_values_clear(&j->values);
	free(j->shown);
	for (size_t i = 0; j->facts != NULL && i < j->at;
		i++) { /* the check was stopped before its end */
		free(j->facts[i].name);
		free(j->facts[i].url);
	}
	free(j->facts);
}

static enum reason journey_expired(struct check *check)
{
	struct journey *j = check->state;
	char detail[RESULT_DETAIL_MAX_BYTES];
	enum reason reason = http_chain_expired(&j->chain);
	record(j, true);
	snprintf(detail, sizeof(detail), "%s (%lld ms for all steps)", reason_text_en(reason),
		(long long)check->monitor->timeout_ms);
	fail(j, reason, detail);
	return reason;
}

const struct check_type check_journey = {
	.kind = CHECK_JOURNEY,
	.state_bytes = sizeof(struct journey),
	.memory_kib = HTTP_CHAIN_MEMORY_KIB + 64,
	.memory_with_tls_kib = HTTP_CHAIN_MEMORY_KIB + 64,
	.start = journey_start,
	.stop = journey_stop,
	.expired = journey_expired,
};
