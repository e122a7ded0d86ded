// SPDX-License-Identifier: MIT
/*
 * Requests through an HTTP proxy, which must be configured in the probe's configuration. For https,
 * WebSocket and gRPC the proxy gets a CONNECT, for http the request itself. Only the proxy may know
 * the name of the target. If the probe can find its addresses, or the URL has one, the address
 * policy is applied before anything is sent. The addresses of the proxy itself need no permission,
 * because the configuration names it.
 */
#include "probe/http/http_hop.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void on_found(void *arg, enum reason reason, const struct addresses *found)
{
	struct http_hop *hop = arg;
	char host[NET_HOST_SIZE], detail[RESULT_DETAIL_MAX_BYTES];
	int port;
	hop->query = NULL;
	if (reason != REASON_OK) {
		snprintf(detail, sizeof(detail), "the proxy %.80s (%.100s): %s",
			hop->check->monitor->request->proxy, hop->proxy, reason_text_en(reason));
		http_hop_finish(hop, REASON_INTERNAL_PROXY, detail);
		return;
	}
	ensure(http_url_split(hop->proxy, host, &port) == 0);
	http_hop_connect(hop, found, port);
}

void http_proxy_find(struct http_hop *hop)
{
	char host[NET_HOST_SIZE];
	int port;
	/* Cannot happen, since the schema has checked the address. */
	if (http_url_split(hop->proxy, host, &port) != 0) {
		http_hop_finish(hop, REASON_INTERNAL_PROXY, "the proxy's address cannot be used");
		return;
	}
	check_trace(hop->check, "connecting through the proxy %s at %s",
		hop->check->monitor->request->proxy, hop->proxy);
	hop->query = resolver_find_within(engine_resolver(hop->check->engine), host, FAMILY_AUTO,
		hop->check->monitor->timeout_ms, on_found, hop);
}

/* A proxy that gets the request itself forwards neither an upgrade to WebSocket nor HTTP/2. */
static bool needs_tunnel(const struct http_hop *hop)
{
	return hop->https || hop->request.talk != NULL || hop->request.http_version == HTTP_2;
}

void http_proxy_set(struct http_hop *hop)
{
	curl_easy_setopt(hop->easy, CURLOPT_HTTPPROXYTUNNEL, needs_tunnel(hop) ? 1L : 0L);
	curl_easy_setopt(hop->easy, CURLOPT_PROXY, hop->proxy);
	curl_easy_setopt(hop->easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
}

/* ---- errors of the proxy and of the target */

static long connect_status(const struct http_hop *hop)
{
	long status = 0;
	curl_easy_getinfo(hop->easy, CURLINFO_HTTP_CONNECTCODE, &status);
	return status;
}

/* Whether the proxy has rejected the request by its rules, or for lack of a login. That says
 * nothing about the target. */
static bool is_refusal(int64_t status)
{
	return status == 401 || status == 403 || status == 405 || status == 407;
}

static bool header_contains(const struct http_hop *hop, const char *name, const char *text)
{
	char *value = http_hop_header(hop, name);
	bool found = value != NULL && strstr(value, text) != NULL;
	free(value);
	return found;
}

/* Whether Via has several entries. A comma in a comment counts too, which errs towards the target's
 * response. */
static bool has_several_proxies(const struct http_hop *hop)
{
	struct curl_header *via;
	return curl_easy_header(hop->easy, "Via", 0, CURLH_HEADER, -1, &via) == CURLHE_OK &&
	       (via->amount > 1 || strchr(via->value, ',') != NULL);
}

/*
 * For plain http, only headers distinguish an error of the proxy from a response of the target:
 * that of RFC 9209, or those of Squid and Tinyproxy. After several proxies they may come from the
 * target's own reverse proxy.
 */
static bool is_error_of_proxy(const struct http_hop *hop)
{
	return hop->status >= 400 && !has_several_proxies(hop) &&
	       (header_contains(hop, "Proxy-Status", "error=") ||
		       header_contains(hop, "X-Squid-Error", "ERR_") ||
		       header_contains(hop, "Server", "tinyproxy"));
}

static enum reason reason_of_plain(const struct http_hop *hop, enum reason reason)
{
	bool asked = hop->address[0] != '\0';
	if (hop->status == 407 || (reason != REASON_OK && !asked))
		return REASON_INTERNAL_PROXY;
	if (is_error_of_proxy(hop))
		return is_refusal(hop->status) ? REASON_INTERNAL_PROXY : REASON_HTTP_PROXY;
	return reason;
}

enum reason http_proxy_reason(const struct http_hop *hop, enum reason reason)
{
	if (hop->proxy == NULL || hop->easy == NULL)
		return reason;
	if (!needs_tunnel(hop))
		return reason_of_plain(hop, reason);
	long status = connect_status(hop);
	bool has_tunnel = hop->reused || (hop->https ? hop->tls_at_us != 0 : status / 100 == 2);
	if (reason == REASON_OK || has_tunnel)
		return reason;
	bool target = status > 0 ? !is_refusal(status) : hop->fd != -1;
	return target ? REASON_HTTP_PROXY : REASON_INTERNAL_PROXY;
}

void http_proxy_explain(const struct http_hop *hop, enum reason reason, char *out, size_t room)
{
	const char *name = hop->check->monitor->request->proxy;
	long status = needs_tunnel(hop) ? connect_status(hop)
		      : hop->status > 0 ? (long)hop->status
					: 0;
	if (status > 0)
		snprintf(out, room, "the proxy %.80s (%s) responds with %ld for %.80s:%d", name,
			hop->tried, status, hop->to, hop->port);
	else
		snprintf(out, room, "the proxy %.80s (%s): %s%s%.100s", name, hop->tried,
			reason_text_en(reason), hop->error[0] != '\0' ? ": " : "", hop->error);
}
