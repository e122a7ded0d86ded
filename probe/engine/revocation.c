// SPDX-License-Identifier: MIT
#include "probe/engine/revocation.h"

#include "probe/engine/engine_internal.h"
#include "probe/net/waits.h"
#include "probe/tls/crl.h"
#include "probe/tls/crl_cache.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WAIT_MAX_US 3000000

struct revocation_query {
	struct crl_question question;
	char host[81];
};

void revocation_note(struct check *check, const struct cert_check *cert)
{
	struct list *all = &check->revocation_queries;
	if (!cert->verify || !cert->crl.asked || cert->facts.ocsp.status == OCSP_GOOD ||
		check->job->download != NULL)
		return;
	all->item = mem_resize(all->item, all->n + 1, sizeof(struct revocation_query));
	struct revocation_query *query = (struct revocation_query *)all->item + all->n++;
	query->question = cert->crl;
	snprintf(query->host, sizeof(query->host), "%s", cert->host);
}

/* ---- downloads */

static void downloaded_cb(void *arg, struct job *job, struct result *result)
{
	struct engine *engine = arg;
	const struct download *d = job->download;
	if (result->verdict == VERDICT_UP)
		crl_cache_store(certs_crls(engine->certs), d->source, d->body.data,
			d->body.size_bytes, clock_now_ms(), certs_now_wall_ms(engine->certs));
	else
		crl_source_fail(d->source,
			result->detail != NULL ? result->detail : reason_text_en(result->reason),
			clock_now_ms());
	engine_resume_waiting(engine);
}

/* The download uses the proxy of the monitor that needs the list, since there may be no direct
 * route. */
static void download(const struct check *check, struct crl_source *source, const char *url)
{
	struct engine *engine = check->engine;
	struct problems problems = {0};
	struct monitor m;
	json_t *in = json_pack("{ssssssssss s{ss*}}", "name", "crl", "type", "http", "target", url,
		"interval", "60s", "timeout", "30s", "request", "proxy",
		check->monitor->request->proxy);
	int error = monitor_decode(in, SCHEMA_WIRE, "", &m, &problems);
	json_decref(in);
	if (error != 0) {
		monitor_clear(&m);
		crl_source_fail(source, "its URL cannot be used", clock_now_ms());
		return;
	}
	struct job *job = job_new(&m, 0);
	job->download = mem_alloc(sizeof(*job->download));
	job->download->source = source;
	buf_init(&job->download->body, CRL_MAX_BYTES);
	job->check_bytes += (uint32_t)engine->limits.body_max_bytes;
	/* Round 0 would be a scheduled check, whose lateness is reported to the coordinator. */
	engine_run(engine, job, 1, downloaded_cb, engine);
	job_unref(job);
}

/* Returns whether a list is worth waiting for. */
static bool start_downloads(const struct check *check)
{
	const struct revocation_query *query = check->revocation_queries.item;
	struct crl_cache *cache = certs_crls(check->engine->certs);
	int64_t now_ms = clock_now_ms();
	bool expected = false;
	for (size_t i = 0; i < check->revocation_queries.n; i++) {
		struct crl_source *source = crl_cache_find(cache, &query[i].question, now_ms);
		if (source == NULL)
			continue;
		const char *url = crl_source_begin(source, now_ms);
		if (url != NULL)
			download(check, source, url);
		expected |= crl_source_is_loading_without_failure(source);
	}
	return expected;
}

/* ---- the finding */

static void set_detail(struct check *check, char *take)
{
	free(check->result.detail);
	check->result.detail = utf8_clean(take, strlen(take), RESULT_DETAIL_MAX_BYTES);
	free(take);
	check_trace(check, "after the revocation lists: %s", check->result.detail);
}

static void conclude(struct check *check)
{
	const struct revocation_query *query = check->revocation_queries.item;
	struct certs *certs = check->engine->certs;
	struct result *r = &check->result;
	const char *unknown = NULL, *why;
	for (size_t i = 0; i < check->revocation_queries.n; i++) {
		const struct crl_question *q = &query[i].question;
		enum crl_answer answer =
			crl_source_answer(crl_cache_find(certs_crls(certs), q, clock_now_ms()), q,
				certs_now_wall_ms(certs), &why);
		if (answer == CRL_UNKNOWN)
			unknown = why;
		if (answer != CRL_REVOKED)
			continue;
		r->verdict = VERDICT_DOWN;
		r->reason = REASON_TLS_REVOKED;
		set_detail(check,
			mem_printf(
				"the certificate of %s has been revoked: it is in its issuer's list (CRL)",
				query[i].host));
		return;
	}
	if (unknown != NULL)
		set_detail(check, mem_printf("%s; the revocation list was not checked: %s",
					  r->detail != NULL ? r->detail : "up", unknown));
}

int64_t revocation_judge(struct check *check)
{
	const struct result *r = &check->result;
	if (r->verdict != VERDICT_UP && r->verdict != VERDICT_WARNING)
		return 0;
	int64_t until_us = check->started_at_us + check->lost_us + r->phases.total_us +
			   waits_stretch(WAIT_MAX_US, check->monitor->timeout_ms);
	if (until_us > check->deadline_at_us)
		until_us = check->deadline_at_us;
	if (start_downloads(check) && clock_now_us() < until_us)
		return until_us;
	conclude(check);
	return 0;
}
