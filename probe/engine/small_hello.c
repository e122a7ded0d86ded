// SPDX-License-Identifier: MIT
#include "probe/engine/small_hello.h"

#include "probe/tls/certs.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>

static bool may_be_caused_by_size(enum reason reason)
{
	return reason == REASON_TCP_RESET || reason == REASON_TCP_CLOSED_EARLY ||
	       reason == REASON_TLS_HANDSHAKE || reason == REASON_TLS_TIMEOUT ||
	       reason == REASON_TLS_ALERT || reason == REASON_TLS_CLOSED_EARLY;
}

void small_hello_note(
	struct check *check, const struct cert_check *cert, const char *address, enum reason reason)
{
	if (!cert->post_quantum || cert->seen || !may_be_caused_by_size(reason) ||
		!check->job->rests || check->failed_hello != nullptr)
		return;
	char timeout[DURATION_TEXT_SIZE];
	bool is_name = address_family_of(cert->host) == FAMILY_AUTO;

	check->failed_hello = json_pack("{ss ss ss ss ss s{sb sb ss* ss*}}", "name", "hello",
		"type", "tls", "target", address, "interval", "1h", "timeout",
		duration_format(check->monitor->timeout_ms, timeout), "request", "post_quantum",
		false, "verify", false, "server_name", is_name ? cert->host : nullptr, "source",
		check->monitor->request->source);
}

static void tried_cb([[maybe_unused]] void *arg, struct job *attempt, struct result *result)
{
	struct job *job = attempt->explains;

	/* A certificate shows that the server has answered, even if it then wants the client's. */
	job->small_hello =
		result->certificate.not_after_wall_ms > 0 ? SMALL_HELLO_WORKS : SMALL_HELLO_FAILS;
}

static void try_small(const struct check *check)
{
	struct problems problems = {};
	struct monitor m;

	if (monitor_decode(check->failed_hello, SCHEMA_WIRE, "", &m, &problems) != 0) {
		monitor_clear(&m);
		check->job->small_hello = SMALL_HELLO_FAILS;
		return;
	}
	struct job *attempt = job_new(&m, 0);

	attempt->explains = job_ref(check->job);
	check->job->small_hello = SMALL_HELLO_RUNS;
	/* Round 0 would be a scheduled check, whose lateness is reported to the coordinator. */
	engine_run(check->engine, attempt, 1, tried_cb, nullptr);
	job_unref(attempt);
}

static void add_finding(struct result *r)
{
	const char *detail = r->detail != nullptr ? r->detail : reason_text_en(r->reason);
	char *cut = utf8_clean(
		detail, strlen(detail), RESULT_DETAIL_MAX_BYTES - sizeof(SAY_SMALL_HELLO_WORKS));

	free(r->detail);
	r->detail = mem_printf(SAY_SMALL_HELLO_WORKS, cut);
	free(cut);
}

void small_hello_explain(struct check *check)
{
	struct job *job = check->job;

	if (check->failed_hello == nullptr || !may_be_caused_by_size(check->result.reason))
		return;
	job->hello_has_failed = true;
	if (job->small_hello == SMALL_HELLO_UNTRIED)
		try_small(check);
	else if (job->small_hello == SMALL_HELLO_WORKS)
		add_finding(&check->result);
}

void small_hello_end_check(struct job *job, const struct result *r)
{
	bool works = r->verdict == VERDICT_UP || r->verdict == VERDICT_WARNING;

	if (works && !job->hello_has_failed && job->small_hello != SMALL_HELLO_RUNS)
		job->small_hello = SMALL_HELLO_UNTRIED;
	job->hello_has_failed = false;
}
