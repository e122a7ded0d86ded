// SPDX-License-Identifier: MIT
/*
 * grpc: queries the health of a server, or of one of its services, with
 * grpc.health.v1.Health/Check. gRPC is a POST over HTTP/2 whose result follows the body, in the
 * trailer `grpc-status`. So this is one request of http_chain.c, with its limits, its certificates
 * and its address policy.
 */
#include "probe/checks/grpc_health.h"
#include "probe/engine/check.h"
#include "probe/http/http_chain.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>

#define METHOD "/grpc.health.v1.Health/Check"

/* Statuses of gRPC with a reason of their own. */
#define STATUS_NOT_FOUND     5
#define STATUS_UNIMPLEMENTED 12

struct grpc_state {
	struct http_chain chain;
	char *url;
	struct pairs headers;
	unsigned char question[GRPC_REQUEST_BYTES];
};

/* ---- the response */

static const char *service_of(const struct check *check)
{
	const char *service = check->monitor->request->grpc_service;
	return service != NULL ? service : "";
}

/* Names the subject of the request: "the service shop.Cart", or "the server". */
static const char *subject_of(const struct check *check, char out[160])
{
	const char *service = service_of(check);
	if (*service == '\0')
		return "the server";
	snprintf(out, 160, "the service %.120s", service);
	return out;
}

static void evaluate_serving_status(struct check *check, const struct http_hop *hop)
{
	static const char *const status_names[] = {[GRPC_UNKNOWN] = "UNKNOWN",
		[GRPC_NOT_SERVING] = "NOT_SERVING",
		[GRPC_SERVICE_UNKNOWN] = "SERVICE_UNKNOWN"};
	enum grpc_serving serving;
	char subject[160];
	size_t n;
	const char *body = http_body_text(&hop->body, &n);
	if (!grpc_response_read(body, n, &serving))
		check_end(check, REASON_GRPC_MALFORMED,
			"the response (%zu bytes) is not a health check status", n);
	else if (serving == GRPC_SERVING)
		check_end(check, REASON_OK, "%s is SERVING", subject_of(check, subject));
	else
		check_end(check,
			serving == GRPC_SERVICE_UNKNOWN ? REASON_GRPC_UNKNOWN_SERVICE
							: REASON_GRPC_NOT_SERVING,
			"%s is %s", subject_of(check, subject), status_names[serving]);
}

static void report_grpc_error(struct check *check, const struct http_hop *hop, int status)
{
	enum reason reason = status == STATUS_NOT_FOUND       ? REASON_GRPC_UNKNOWN_SERVICE
			     : status == STATUS_UNIMPLEMENTED ? REASON_GRPC_UNIMPLEMENTED
							      : REASON_GRPC_STATUS;
	const char *name = grpc_status_name(status);
	char *message = http_hop_header(hop, "grpc-message"), subject[160];
	check_end(check, reason, "for %s, the server reports %s (%d)%s%.100s",
		subject_of(check, subject), name != NULL ? name : "an unknown gRPC status", status,
		message != NULL ? ": " : "", message != NULL ? message : "");
	free(message);
}

static void evaluate_grpc_response(struct check *check, const struct http_hop *hop)
{
	char *text = http_hop_header(hop, "grpc-status"), *end = text;
	long status = text != NULL ? strtol(text, &end, 10) : 0;
	if (hop->status != 200)
		check_end(check, REASON_HTTP_STATUS,
			"HTTP status %lld; a gRPC server responds with 200",
			(long long)hop->status);
	else if (hop->body.cut)
		check_end(check, REASON_HTTP_TOO_LARGE,
			"the response has more than %zu bytes (body_max)", hop->body.bytes);
	else if (end == text || *end != '\0')
		check_end(check, REASON_GRPC_MALFORMED,
			"the response has no grpc-status: the server does not support gRPC");
	else if (status == 0)
		evaluate_serving_status(check, hop);
	else
		report_grpc_error(check, hop, (int)(status > 0 && status < 1000 ? status : -1));
	free(text);
}

static void on_grpc_response(
	struct check *check, struct http_chain *chain, enum reason reason, const char *detail)
{
	http_chain_judge(chain, reason == REASON_OK);
	if (reason == REASON_OK)
		evaluate_grpc_response(check, &chain->hop);
	else
		check_end(check, reason, "%s", detail != NULL ? detail : reason_text_en(reason));
}

/* ---- the request */

/* The headers of the monitor are what gRPC calls metadata. */
static void add_headers(struct grpc_state *s, const struct pairs *own)
{
	pairs_add(&s->headers, "Content-Type", mem_strdup("application/grpc"));
	pairs_add(&s->headers, "TE", mem_strdup("trailers"));
	for (size_t i = 0; i < own->n; i++)
		if (own->item[i].value != NULL)
			pairs_add(&s->headers, own->item[i].name, mem_strdup(own->item[i].value));
}

static void grpc_start(struct check *check)
{
	static const struct chain_rules rules = {0};
	struct grpc_state *s = check->state;
	const struct monitor *m = check->monitor;
	const char *scheme = m->request->tls ? "https" : "http", *why;
	char *base = mem_printf("%s://%s/", scheme, m->target);
	s->chain.target_url = http_url_normalize(NULL, base, &why);
	free(base);
	if (http_chain_open(&s->chain, check) == -1)
		return;
	s->url = http_url_normalize(s->chain.target_url, METHOD, &why);
	add_headers(s, &m->request->headers);
	const struct chain_request request = {.url = s->url,
		.method = METHOD_POST,
		.body = (const char *)s->question,
		.body_bytes = grpc_request_write(service_of(check), s->question),
		.headers = &s->headers,
		.keeps_body = true,
		.http_version = HTTP_2};
	http_chain_ask(&s->chain, &rules, &request, on_grpc_response);
}

static void grpc_stop(struct check *check)
{
	struct grpc_state *s = check->state;
	http_chain_stop(&s->chain);
	free(s->url);
	pairs_clear(&s->headers);
}

static enum reason grpc_expired(struct check *check)
{
	struct grpc_state *s = check->state;
	return http_chain_expired(&s->chain);
}

const struct check_type check_grpc = {
	.kind = CHECK_GRPC,
	.state_bytes = sizeof(struct grpc_state),
	.memory_kib = HTTP_CHAIN_MEMORY_KIB,
	.memory_with_tls_kib = HTTP_CHAIN_MEMORY_KIB,
	.start = grpc_start,
	.stop = grpc_stop,
	.expired = grpc_expired,
};
