// SPDX-License-Identifier: MIT
#include "probe/browser/requests.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/member.h"
#include "proto/base/utf8.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <strings.h>

#define IN_FLIGHT_MAX 2000

char *requests_shown_url(const char *url)
{
	char *shown = utf8_clean(url, strcspn(url, "?#"), URL_MAX_BYTES);
	const struct url parts = url_split(shown);
	if (parts.scheme.at != NULL && parts.user.at != NULL)
		memmove(shown + (parts.user.at - shown), parts.host_port.at,
			strlen(parts.host_port.at) + 1);
	shown[strnlen(shown, BROWSER_TEXT_MAX_BYTES)] = '\0';
	return utf8_trim(shown);
}

static void clear_request(struct browser_request *request)
{
	free(request->url);
	free(request->error);
	*request = (struct browser_request){.status = UNSET, .total_us = UNSET};
}

static void set_request(struct browser_request *to, const json_t *request, const char *error)
{
	int64_t status = value_int(request, "status", UNSET);
	clear_request(to);
	to->url = mem_strdup(value_text(request, "url", ""));
	to->status = status >= 0 && status <= STATUS_MAX ? status : UNSET;
	to->error = error != NULL ? utf8_clean(error, strlen(error), BROWSER_TEXT_MAX_BYTES) : NULL;
}

void requests_init(struct requests *r, const char *frame, const char *site)
{
	*r = (struct requests){.frame = frame, .site = site, .in_flight = json_object()};
	clear_request(&r->document);
}

void requests_open(struct requests *r, const char *url)
{
	size_t n = strcspn(url, "#");
	clear_request(&r->document);
	if (url[n] == '#' && r->url != NULL && strlen(r->url) == n && strncmp(r->url, url, n) == 0)
		return;
	mem_set(&r->url, NULL);
	r->challenge = NULL;
	r->downgraded = false;
}

void requests_clear(struct requests *r)
{
	json_decref(r->in_flight);
	free(r->url);
	clear_request(&r->document);
	for (size_t i = 0; i < r->n_failures; i++)
		clear_request(&r->failures[i]);
}

/* A missing script explains more than a missing image, and a server's error more than a connection
 * that was not made: most of those are advertisements that request.hosts leaves out. */
static int weight_of(const json_t *request, const char *error)
{
	return (member_is_true(request, "passive") ? 0 : 2) +
	       (error == NULL || strstr(error, "ERR_SOCKS_") == NULL);
}

/* The browser asks for /favicon.ico by itself, and many sites have none. */
static void add_failure(struct requests *r, const json_t *request, const char *error)
{
	const char *url = value_text(request, "url", "");
	int weight = weight_of(request, error);
	size_t at = 0;
	for (size_t i = 0; i < r->n_failures; i++) {
		if (strcmp(r->failures[i].url, url) == 0)
			return;
		at += r->weights[i] >= weight;
	}
	if (at == FAILED_REQUESTS_MAX || text_same(strrchr(url, '/'), "/favicon.ico"))
		return;
	if (r->n_failures == FAILED_REQUESTS_MAX)
		clear_request(&r->failures[--r->n_failures]);
	for (size_t i = r->n_failures++; i > at; i--) {
		r->failures[i] = r->failures[i - 1];
		r->weights[i] = r->weights[i - 1];
	}
	r->failures[at] = (struct browser_request){0};
	r->weights[at] = weight;
	set_request(&r->failures[at], request, error);
}

/* Whether the host of URL is that of SITE_URL without "www.", or a name below it. */
static bool is_below(const char *url, const char *site_url)
{
	char host[URL_HOST_SIZE], site[URL_HOST_SIZE];
	url_host(url, host);
	url_host(site_url, site);
	return host_ends_in(host, site + (strncmp(site, "www.", 4) == 0 ? 4 : 0));
}

static void navigate(struct requests *r, const char *url)
{
	if (url_is_https(r->url) && url_scheme_is(url, "http"))
		r->downgraded = true;
	mem_set(&r->url, url);
}

/* A redirect begins the same id again, with its new URL. */
static void begin(struct requests *r, const char *id, const json_t *params, bool is_socket)
{
	const char *url = value_text(params, is_socket ? "url" : "request.url", "");
	const char *type = value_text(params, "type", "");
	bool is_document = text_same(type, "Document") &&
			   text_same(value_text(params, "frameId", ""), r->frame);
	if (is_document && strncmp(url, "http", 4) == 0)
		navigate(r, url);
	if (json_object_size(r->in_flight) >= IN_FLIGHT_MAX ||
		(!is_socket && strncmp(url, "http", 4) != 0))
		return;
	bool is_passive = text_has_line("Image\nFont\nMedia\nPing\nManifest\nOther\n", type);
	bool is_stream = is_socket || text_same(type, "EventSource");
	/* A worker's script has no loader, and its end is reported only to the worker. */
	const char *loader = value_text(params, "loaderId", "");
	bool is_own = !is_passive && !is_stream && loader[0] != '\0' &&
		      (is_below(url, r->site) || (r->url != NULL && is_below(url, r->url)));
	char *shown = requests_shown_url(url);
	r->own_events += is_own;
	json_object_set_new(r->in_flight, id,
		json_pack("{ss ss sb sb sb sb}", "url", shown, "loader", loader, "document",
			is_document, "passive", is_passive, "stream", is_stream, "own", is_own));
	free(shown);
}

/* Chromium joins the lines of a header, and leaves Set-Cookie out. */
static const char *header_of(const char *name, size_t index, const void *headers)
{
	const char *key;
	json_t *value;
	json_object_foreach ((json_t *)(uintptr_t)headers, key, value) {
		if (index == 0 && strcasecmp(key, name) == 0)
			return json_string_value(value);
	}
	return NULL;
}

static void respond(struct requests *r, json_t *request, const json_t *response)
{
	int64_t status = value_int(response, "status", UNSET);
	json_object_set_new(request, "status", json_integer(status));
	/* Many applications read an event stream with fetch(), because EventSource cannot send
	 * headers. */
	if (text_same(value_text(response, "mimeType", ""), "text/event-stream")) {
		r->own_events += member_is_true(request, "own");
		json_object_set_new(request, "own", json_false());
		json_object_set_new(request, "stream", json_true());
	}
	if (member_is_true(request, "document")) {
		set_request(&r->document, request, NULL);
		r->challenge =
			challenge_find(status, header_of, json_object_get(response, "headers"));
	}
	if (status >= 400)
		add_failure(r, request, NULL);
}

static void fail(struct requests *r, const json_t *request, const char *error)
{
	if (member_is_true(request, "document"))
		set_request(&r->document, request, error);
	add_failure(r, request, error);
}

/* Requests of a page that was left do not always get a last event. */
static void drop_other_loaders(struct requests *r, const char *loader)
{
	const char *id;
	json_t *request;
	void *next;
	json_object_foreach_safe (r->in_flight, next, id, request) {
		if (!text_same(value_text(request, "loader", ""), loader))
			json_object_del(r->in_flight, id);
	}
}

static const char *error_of(const json_t *params)
{
	const char *error = value_text(params, "errorText", "");
	return error[0] != '\0' ? error : "blocked by the browser";
}

/* Returns whether REQUEST is over. */
static bool update_request(
	struct requests *r, json_t *request, const char *method, const json_t *params)
{
	if (text_same(method, "Network.responseReceived") ||
		text_same(method, "Network.webSocketHandshakeResponseReceived"))
		respond(r, request, json_object_get(params, "response"));
	else if (text_same(method, "Network.webSocketFrameError"))
		fail(r, request, value_text(params, "errorMessage", "failed"));
	else if (text_same(method, "Network.loadingFailed") && !member_is_true(params, "canceled"))
		fail(r, request, error_of(params));
	return text_same(method, "Network.loadingFailed") ||
	       text_same(method, "Network.loadingFinished") ||
	       text_same(method, "Network.webSocketClosed");
}

void requests_note(struct requests *r, const json_t *event)
{
	const char *method = value_text(event, "method", "");
	const json_t *params = json_object_get(event, "params");
	const char *id = value_text(params, "requestId", "");
	json_t *request = json_object_get(r->in_flight, id);
	r->events++;
	if (text_same(method, "Network.requestWillBeSent"))
		begin(r, id, params, false);
	else if (text_same(method, "Network.webSocketCreated"))
		begin(r, id, params, true);
	else if (text_same(method, "Page.frameNavigated") &&
		 text_same(value_text(params, "frame.id", ""), r->frame))
		drop_other_loaders(r, value_text(params, "frame.loaderId", ""));
	else if (request != NULL && update_request(r, request, method, params)) {
		r->own_events += member_is_true(request, "own");
		json_object_del(r->in_flight, id);
	}
}

size_t requests_in_flight(const struct requests *r, bool with_streams)
{
	const char *id;
	json_t *request;
	size_t n = 0;
	json_object_foreach (r->in_flight, id, request) {
		n += with_streams || !member_is_true(request, "stream");
	}
	return n;
}

size_t requests_own_in_flight(const struct requests *r)
{
	const char *id;
	json_t *request;
	size_t n = 0;
	json_object_foreach (r->in_flight, id, request) {
		n += member_is_true(request, "own");
	}
	return n;
}

const char *requests_next_document(const struct requests *r)
{
	const char *id;
	json_t *request;
	json_object_foreach (r->in_flight, id, request) {
		if (member_is_true(request, "document") &&
			json_object_get(request, "status") == NULL)
			return value_text(request, "url", "");
	}
	return NULL;
}

void requests_give_up(struct requests *r)
{
	const char *id;
	json_t *request;
	json_object_foreach (r->in_flight, id, request) {
		if (json_object_get(request, "status") == NULL)
			add_failure(r, request, "no response");
	}
}
