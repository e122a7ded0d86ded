// SPDX-License-Identifier: MIT
#include "probe/checks/dns_https.h"

#include "probe/checks/dns_judge.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>

#define USUAL_PATH "/dns-query"

static char content_type[] = "Content-Type", accept_type[] = "Accept",
	    media_type[] = "application/dns-message";
static struct pair header_items[] = {
	{.name = content_type, .value = media_type}, {.name = accept_type, .value = media_type}};
static const struct pairs headers = {.item = header_items, .n = ARRAY_LEN(header_items)};

/* The time in an HTTP cache counts against the time to live (RFC 8484, section 5.1). */
static void subtract_age(const struct http_hop *hop, struct dns_answer *a)
{
	char *text = http_hop_header(hop, "Age");
	int64_t age_s = text != NULL ? strtoll(text, NULL, 10) : 0;
	free(text);
	if (age_s <= 0 || a->ttl_min_s == UNSET)
		return;
	a->ttl_min_s = a->ttl_min_s > age_s ? a->ttl_min_s - age_s : 0;
	a->ttl_max_s = a->ttl_max_s > age_s ? a->ttl_max_s - age_s : 0;
}

static void evaluate_doh_body(struct check *check, struct dns_https *h)
{
	const struct http_hop *hop = &h->chain.hop;
	struct dns_answer a;
	const char *why = "it is truncated";
	size_t n;
	const char *body = http_body_text(&hop->body, &n);
	enum dns_parsed parsed = dns_answer_parse(&h->question, body, n, &a, &why);
	if (parsed == DNS_PARSED && !a.tc) {
		mem_set(&check->result.dns.transport, dns_transport_names[TRANSPORT_HTTPS]);
		subtract_age(hop, &a);
		dns_judge(check, &h->question, &a, hop->address);
	} else {
		check_end(check, REASON_DNS_BAD_RESPONSE, "the response of %s is invalid: %s",
			hop->address,
			parsed == DNS_FOREIGN ? "it is not a DNS message for this query" : why);
	}
	dns_answer_clear(&a);
}

static void response_cb(
	struct check *check, struct http_chain *chain, enum reason reason, const char *detail)
{
	const struct http_hop *hop = &chain->hop;
	http_chain_judge(chain, reason == REASON_OK);
	if (reason != REASON_OK)
		check_end(check, reason, "%s", detail != NULL ? detail : reason_text_en(reason));
	else if (hop->status / 100 != 2)
		check_end(check, REASON_HTTP_STATUS, SAY_STATUS_EXPECTED, (long long)hop->status,
			chain->url, "2xx");
	else if (hop->body.cut)
		check_end(check, REASON_HTTP_TOO_LARGE, "the response has more than %zu bytes",
			hop->body.bytes);
	else
		evaluate_doh_body(check, (struct dns_https *)chain);
}

/* Returns the normalized URL of the monitor's server, or NULL. */
static char *server_url(const struct monitor *m, const char **why)
{
	char host[MONITOR_HOST_SIZE];
	int port;
	if (url_has_scheme(m->request->server))
		return http_url_normalize(NULL, m->request->server, why);
	monitor_destination(m, host, &port);
	char *written = mem_printf(strchr(host, ':') != NULL ? "https://[%s]:%d" USUAL_PATH
							     : "https://%s:%d" USUAL_PATH,
		host, port);
	char *url = http_url_normalize(NULL, written, why);
	free(written);
	return url;
}

void dns_https_start(struct dns_https *h, struct check *check, const struct dns_question *question)
{
	static const struct chain_rules rules = {0};
	const char *why = "";
	h->question = *question;
	h->question.id = 0; /* RFC 8484, section 4.1 */
	h->question.edns = true;
	h->chain.target_url = server_url(check->monitor, &why);
	if (h->chain.target_url == NULL) {
		check_end(check, REASON_INTERNAL_ERROR, "request.server cannot be used: %s", why);
		return;
	}
	if (http_chain_open(&h->chain, check) == -1)
		return;
	const struct chain_request request = {.url = h->chain.target_url,
		.method = METHOD_POST,
		.body = (const char *)h->query,
		.body_bytes = dns_question_write(&h->question, h->query),
		.headers = &headers,
		.keeps_body = true,
		/* TLS may still negotiate HTTP/1.1. See RESUME_INTERVAL_US in http_socket.c. */
		.http_version = HTTP_2};
	http_chain_ask(&h->chain, &rules, &request, response_cb);
}

void dns_https_stop(struct dns_https *h)
{
	http_chain_stop(&h->chain);
}

enum reason dns_https_expired(struct dns_https *h)
{
	return http_chain_expired(&h->chain);
}
