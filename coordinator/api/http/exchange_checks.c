// SPDX-License-Identifier: MIT
/*
 * Takes one request from evhttp to its handler. What holds for every request (route, key, body,
 * ceilings) is checked here, in this order. Each check returns false after it has sent the error
 * response.
 */
#include "coordinator/api/http/cookie.h"
#include "coordinator/api/http/server.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/task.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/version.h"

#include <event2/buffer.h>
#include <event2/http.h>
#include <event2/http_struct.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <utlist.h>

static const char *method_name(enum evhttp_cmd_type type)
{
	switch (type) {
	case EVHTTP_REQ_GET:
		return "GET";
	case EVHTTP_REQ_POST:
		return "POST";
	case EVHTTP_REQ_HEAD:
		return "HEAD";
	case EVHTTP_REQ_PUT:
		return "PUT";
	case EVHTTP_REQ_DELETE:
		return "DELETE";
	case EVHTTP_REQ_OPTIONS:
		return "OPTIONS";
	case EVHTTP_REQ_TRACE:
		return "TRACE";
	case EVHTTP_REQ_CONNECT:
		return "CONNECT";
	case EVHTTP_REQ_PATCH:
		return "PATCH";
	}
	return "?";
}

/* libevent serves HTTP/1.1 without Host, which RFC 9112, section 3.2, wants refused. */
static bool check_host(struct exchange *rq)
{
	bool optional = rq->ev->major == 1 && rq->ev->minor == 0;

	if (optional || api_header(&rq->r, "Host"))
		return true;
	exchange_refuse(rq, 400, "bad-request", "an HTTP/1.1 request needs a Host header");
	return false;
}

static bool check_target(struct exchange *rq)
{
	const struct evhttp_uri *uri = evhttp_request_get_evhttp_uri(rq->ev);
	const char *path = uri ? evhttp_uri_get_path(uri) : NULL;
	char *mounted =
		rq->api->setup.mount ? rq->api->setup.mount(&rq->r, path ? path : "") : NULL;
	enum target_error error = target_parse(mounted ? mounted
					       : path  ? path
						       : "",
		uri ? evhttp_uri_get_query(uri) : NULL, &rq->target);
	char allow[ALLOW_TEXT_SIZE];

	free(mounted);
	if (error != TARGET_OK) {
		exchange_refuse(rq, 400, "bad-address", "%s", target_error_text(error));
		return false;
	}
	rq->r.path = rq->target.path;
	rq->route =
		route_find(rq->api->setup.routes, rq->r.method, &rq->target, rq->r.params, allow);
	if (rq->route && rq->route->private_path)
		rq->r.path = rq->route->pattern; /* the log shows it */
	if (rq->route)
		return true;
	if (allow[0]) {
		api_set_header(&rq->r, "Allow", allow);
		exchange_refuse(rq, 405, "method-not-allowed",
			"method %s is not allowed here; accepted: %s", rq->r.method, allow);
	} else if (!rq->api->setup.not_found || !rq->api->setup.not_found(&rq->r)) {
		exchange_refuse(rq, 404, "not-found",
			"there is no such path; /api/v1/openapi.json lists all paths");
	}
	return false;
}

static bool word_in(const char *words, const char *word)
{
	size_t size = strlen(word);

	for (const char *p = words; p && *p; p += strcspn(p, " "), p += strspn(p, " "))
		if (strcspn(p, " ") == size && memcmp(p, word, size) == 0)
			return true;
	return false;
}

static bool check_query(struct exchange *rq)
{
	if (rq->route->query && strcmp(rq->route->query, ANY_QUERY) == 0)
		return true;
	for (size_t i = 0; i < rq->target.n_query; i++) {
		const char *name = rq->target.query[i].name;

		if (!word_in(rq->route->query, name)) {
			exchange_refuse(rq, 400, "bad-query",
				"unknown query parameter '%.64s'; accepted: %s", name,
				rq->route->query ? rq->route->query : "none");
			return false;
		}
	}
	return true;
}

bool exchange_key_permits(struct exchange *rq, const struct api_key *key, char why[KEY_WHY_SIZE])
{
	const struct translation *previous = i18n_use(api_catalog(&rq->r));
	bool permits = registry_key_permits(key, &rq->r.client, clock_wall_ms(), why);

	i18n_use(previous);
	return permits;
}

/* Answers that nobody is known who may do this. Returns false. */
static bool exchange_refuse_key(struct exchange *rq, const char *detail)
{
	int held_back = log_ratelimit("api.unauthorized", 10000);

	rq->api->counts.unauthorized++;
	if (held_back >= 0)
		log_warning("api.unauthorized client=%s method=%s path=%s held_back=%d",
			rq->client_text, rq->r.method, log_quote(rq->r.path), held_back);
	api_set_header(&rq->r, "WWW-Authenticate", "Bearer realm=\"quorate\"");
	api_problem(&rq->r, 401, "unauthorized", detail, NULL);
	return false;
}

static bool only_reads(const struct exchange *rq)
{
	return strcmp(rq->r.method, "GET") == 0 || strcmp(rq->r.method, "HEAD") == 0;
}

/* Whether the value of an Origin header has the scheme, host and port of URL. "null" has no
 * scheme. */
static bool is_origin_of(const char *origin, const char *url)
{
	if (!url_is_http(origin) || !url_is_http(url) || url_is_https(origin) != url_is_https(url))
		return false;
	const struct url from = url_split(origin), own = url_split(url);

	return !from.user.at && !from.path.at[0] && from.host.n == own.host.n &&
	       strncasecmp(from.host.at, own.host.at, own.host.n) == 0 &&
	       url_port(&from, -1) == url_port(&own, -1);
}

/* Browsers send Sec-Fetch-Site only to HTTPS sites and to localhost. Elsewhere, Origin names the
 * page. */
bool exchange_from_own_page(struct exchange *rq)
{
	const char *site = api_header(&rq->r, "Sec-Fetch-Site"),
		   *origin = api_header(&rq->r, "Origin"), *url = rq->api->coordinator->conf.url;

	if (only_reads(rq) || (site ? strcmp(site, "same-origin") == 0 : is_origin_of(origin, url)))
		return true;
	if (!site && origin)
		exchange_refuse(rq, 403, "forbidden",
			"the request comes from '%.200s'; accepted: a page at '%.200s'; behind a proxy, url in coordinator.yml must be set to the address that browsers use",
			origin, url);
	else
		exchange_refuse(rq, 403, "forbidden",
			"with a session cookie, only same-origin requests can make changes");
	return false;
}

/* Whether the dashboard's overview uses ROUTE. */
static bool is_on_wall(const struct route *route)
{
	static const char *const patterns[] = {API_V1 "/session", API_V1 "/overview",
		API_V1 "/overview/figures", API_V1 "/overview/checks", API_V1 "/overview/regions",
		API_V1 "/stream", API_V1 "/status", API_V1 "/probes", API_V1 "/regions",
		API_V1 "/organizations"};

	for (size_t i = 0; i < ARRAY_LEN(patterns); i++)
		if (strcmp(route->pattern, patterns[i]) == 0)
			return true;
	return false;
}

/* Records the use of a stored session. Anybody may stand in front of a wall screen, so its session
 * reads only what it shows. */
static bool use_stored_session(struct exchange *rq, const char *cookies)
{
	struct coordinator *c = rq->api->coordinator;
	char header[COOKIE_HEADER_SIZE];
	struct browser_session s;

	if (!cookie_stored(c->links, cookies, &s))
		return true;
	if (cookie_used(c->links, c->store, cookies, &s, header))
		api_set_header(&rq->r, "Set-Cookie", header);
	if (s.kind != SESSION_WALL || (only_reads(rq) && is_on_wall(rq->route)))
		return true;
	exchange_refuse(
		rq, 403, "forbidden", "the session of a wall screen can only read the overview");
	return false;
}

/* Finds the key of the browser's session. */
static bool read_cookie(struct exchange *rq, const char *cookies)
{
	const struct cookie_places places = {
		rq->api->coordinator->registry, rq->api->coordinator->links};
	char text[COOKIE_TEXT_SIZE];

	rq->r.key =
		cookie_key(&places, cookies, clock_wall_ms(), &rq->access.session_until_wall_ms);
	if (!rq->r.key || !cookie_session(cookies, text))
		return exchange_refuse_key(
			rq, "this needs an API key, or a session that has not expired");
	mem_set(&rq->access.session, text);
	return exchange_from_own_page(rq) && use_stored_session(rq, cookies);
}

static bool read_bearer(struct exchange *rq, const char *header)
{
	if (strncasecmp(header, "Bearer ", 7) != 0)
		return exchange_refuse_key(
			rq, "the Authorization header must be 'Bearer' and an API key");
	rq->r.key =
		registry_key(rq->api->coordinator->registry, header + 7 + strspn(header + 7, " "));
	return rq->r.key ||
	       exchange_refuse_key(rq, "the API key is not known; it may have been removed");
}

/* Finds the key that the request came with. */
static bool read_key(struct exchange *rq)
{
	struct registry *registry = rq->api->coordinator->registry;
	const char *header = api_header(&rq->r, "Authorization");
	const char *cookies = api_header(&rq->r, "Cookie");
	char why[KEY_WHY_SIZE];

	if (!rq->user && !header && !cookies)
		return exchange_refuse_key(
			rq, "this needs an API key: send the header 'Authorization: Bearer qk_…'");
	if (!(rq->user       ? sign_on_find_key(rq)
		    : header ? read_bearer(rq, header)
			     : read_cookie(rq, cookies)))
		return false;
	if (!exchange_key_permits(rq, rq->r.key, why))
		return exchange_refuse_key(rq, why);
	registry_key_used(registry, rq->r.key, clock_wall_ms());
	return true;
}

/* Refuses what is about all organizations to a key of some. */
static bool refuse_scope(struct exchange *rq)
{
	char *words = scope_words(rq->scope);

	exchange_refuse(rq, 403, "forbidden",
		"this operation concerns all organizations, and the key belongs to %s, '%.200s'",
		scope_is_wide(rq->scope) ? "some" : "one", words);
	free(words);
	return false;
}

static bool check_key(struct exchange *rq)
{
	if (rq->route->role < 0)
		return true;
	if (!read_key(rq))
		return false;
	access_grant(&rq->access, &rq->r);
	mem_set(&rq->scope, rq->r.key->scope);
	rq->r.scope = rq->scope;
	mem_set(&rq->by, rq->r.key->name);
	rq->r.by = rq->by;
	rq->r.rights = (int)rq->r.key->rights;
	if ((int)rq->r.key->rights < rq->route->role) {
		exchange_refuse(rq, 403, "forbidden",
			"this needs a key of role %s or higher; this key's role is %s",
			role_names[rq->route->role], role_names[rq->r.key->role]);
		return false;
	}
	return !rq->scope || rq->route->by_organization || refuse_scope(rq);
}

void exchange_handle(struct exchange *rq)
{
	struct registry *registry = rq->api->coordinator->registry;

	rq->r.body = rq->body;
	if (!check_key(rq) || replay_answer(rq))
		return;
	struct stopwatch *busy = rq->busy;
	stopwatch_begin(busy);
	if (rq->by)
		registry_set_author(registry, &(struct author){rq->by, rq->client_text, rq->scope});
	const struct translation *previous = i18n_use(api_catalog(&rq->r));
	rq->r.view = rq->route->view;
	rq->r.variant = rq->route->variant;
	rq->r.status = rq->route->status;
	rq->route->handle(&rq->r);
	i18n_use(previous);
	registry_set_author(registry, NULL);
	stopwatch_end(busy);
}

void exchange_arrived(struct evhttp_request *ev, void *arg)
{
	struct api *api = arg;
	struct exchange *rq = mem_alloc(sizeof(*rq));

	rq->api = api;
	rq->ev = ev;
	rq->conn = conn_find(api, evhttp_request_get_connection(ev));
	ensure(rq->conn);
	rq->conn->request = rq;
	rq->conn->account = NULL;
	rq->body_bytes = evbuffer_get_length(evhttp_request_get_input_buffer(ev));
	rq->r.client = rq->conn->client;
	snprintf(rq->client_text, sizeof(rq->client_text), "%s", rq->conn->client_text);
	rq->r.client_text = rq->client_text;
	conn_set_phase(rq->conn, CONN_ANSWERING);
	rq->r.coordinator = api->coordinator;
	rq->r.method = method_name(evhttp_request_get_command(ev));
	rq->r.private_data = rq;
	DL_APPEND(api->requests, rq);
	api->counts.requests++;
	if (sign_on_take(rq) && check_host(rq) && check_target(rq) && check_key(rq) &&
		check_query(rq) && account_open(rq))
		exchange_take_body(rq);
}
