// SPDX-License-Identifier: MIT
/* http: checks that a URL answers as expected. Redirects are followed or not, and the last answer
 * is judged. */
#include "probe/engine/check.h"
#include "probe/http/http_judge.h"
#include "probe/http/http_same.h"
#include "proto/base/text.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

static void show_body(struct check *check, const struct http_hop *hop)
{
	if (http_coding_is_compressed(hop)) /* a compressed body is not readable */
		return;
	check->result.body_excerpt = http_body_excerpt(&hop->body);
}

/* Adds that the body was only read in part. No expectation depends on the rest. */
static void note_cut(const struct http_body *body, char *end)
{
	if (body->total_bytes > (int64_t)body->bytes)
		snprintf(end, 100, "; of the body's %lld bytes, the first %zu were read",
			(long long)body->total_bytes, body->bytes);
	else
		snprintf(end, 100, "; the first %zu bytes of the body were read", body->bytes);
}

static void judge(
	struct check *check, struct http_chain *chain, enum reason reason, const char *detail)
{
	char seen[RESULT_DETAIL_MAX_BYTES] = "";
	http_chain_judge(chain, reason == REASON_OK);
	if (reason != REASON_OK) {
		check_end(check, reason, "%s", detail != NULL ? detail : reason_text_en(reason));
		return;
	}
	reason = http_judge(chain, seen);
	if (reason != REASON_OK) {
		show_body(check, &chain->hop);
		check_end(check, reason, "%s", seen);
	} else {
		char *end = text_put_number(stpcpy(seen, "status "), chain->hop.status);
		if (!isnan(check->result.value))
			end += snprintf(end, 40, ", value %.10g", check->result.value);
		if (chain->hop.body.cut)
			note_cut(&chain->hop.body, end);
		if (same_rule_is_set(&check->monitor->expect->same))
			http_same_record(check, &chain->hop);
		check_end(check, REASON_OK, "%s", seen);
	}
}

static void http_start(struct check *check)
{
	const struct expect *expect = check->monitor->expect;
	struct chain_rules rules = {
		.follow = expect->follow > 0 ? expect->follow : 0,
		.allow_downgrade = expect->allow_downgrade,
		.honours_hsts = true,
		.expect = expect,
		.extends_body = true,
	};
	http_chain_start(check->state, check, &rules, judge);
}

static void http_stop(struct check *check)
{
	http_chain_stop(check->state);
}

static enum reason http_expired(struct check *check)
{
	return http_chain_expired(check->state);
}

const struct check_type check_http = {
	.kind = CHECK_HTTP,
	.state_bytes = sizeof(struct http_chain),
	.memory_kib = HTTP_CHAIN_MEMORY_KIB,
	.memory_with_tls_kib = HTTP_CHAIN_MEMORY_KIB,
	.anchor_request = "{}",
	.start = http_start,
	.stop = http_stop,
	.expired = http_expired,
};
