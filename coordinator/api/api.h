// SPDX-License-Identifier: MIT
/*
 * The REST API. Handlers use our own request and response types; only server.c knows evhttp. Each resource
 * has one file, which ends with its routes; routes.c lists the resources.
 *
 * An object is returned as is, and a list as {"items": [...], "next_cursor": "..." or null}. Clients
 * request the next page with ?cursor=; ?limit= is 1 … 500, default 100. The secret of a new probe or key
 * is returned once, as "token" (probe) or "secret" (key). Errors are RFC 9457 problem documents {"type",
 * "title", "status", "detail", "errors": [{"path", "message"}]}. The status is 400 for a request that
 * cannot be parsed, 422 for one that fails validation (a duplicate name, for example), and 409 (apply) or
 * 412 (If-Match) for a monitor that somebody else has changed.
 */
#ifndef QUORATE_API_H
#define QUORATE_API_H

#include "coordinator/coordinator.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/door/door.h"
#include "coordinator/door/join.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/registry/registry.h"
#include "coordinator/verdicts/verdicts.h"
#include "coordinator/notify/notify.h"

#include <netinet/in.h>

struct api;
struct buf;
struct translation;
/*
 * Opens the configured listeners: loopback TCP and a unix socket, since the configuration rejects anything
 * else. Returns 0, or -1 after logging the error.
 */
MUST_CHECK int api_open(struct api **out, struct coordinator *coordinator);
void api_close(struct api *api);
/* The rate limiter for join attempts, per network and in total. */
struct join_gate *api_join_gate(struct api *api);

/*
 * A request, which lives until its response is sent. A handler responds exactly once: before it returns,
 * or later if it keeps the request. It need not handle a client that disconnects meanwhile.
 */
struct api_request {
	struct coordinator *coordinator;
	const char *method;    /* "GET" */
	const char *path;      /* decoded, without the query */
	const char *params[2]; /* decoded captures of the route's {…} */
	const json_t *body;    /* parsed object or array of POST/PUT/PATCH; NULL for others */
	/* For a route with a `text` body: the end of the body, unparsed; NULL: there is none. */
	const char *text;
	size_t text_bytes;
	/* The client's address. IPv4 is mapped; ::1 for local programs; :: if unknown. */
	struct in6_addr client;
	const char *client_text; /* for display: "192.0.2.1", "local", "gone" */
	/* The API key; NULL on routes that need none. Valid only until the handler returns. */
	const struct api_key *key;
	int rights;                     /* of the key, also after it was removed */
	const char *scope;              /* of the key, see registry_sees() */
	const char *by;                 /* name of the key */
	const char *user;               /* the single sign-on user; NULL: unknown */
	const struct object_view *view; /* of the route */
	int variant;                    /* of the route */
	int status;                     /* of success, as the route says */
	json_t *warnings;   /* {"warnings"} that were found before a commit; owned; may be NULL */
	bool alters_check;  /* the monitor that is being stored has no result yet */
	void *private_data; /* the server's */
	void *context;      /* the handler's own while it keeps the request … */
	void (*context_free)(void *context); /* … released with the request, also when the server
						closes first; may be NULL */
};

/* A query parameter's decoded value; NULL: absent. */
const char *api_query(const struct api_request *r, const char *name);
/* A request header's value; NULL: absent. */
const char *api_header(const struct api_request *r, const char *name);
/* Whether the client asks for HTML (Accept). */
bool api_is_browser(const struct api_request *r);
/* Whether the client prefers Japanese to English (Accept-Language). */
bool api_prefers_japanese(const struct api_request *r);
/* The catalog of the client's language; NULL: English. It is the current catalog while the handler or a
 * task of R runs. */
const struct translation *api_catalog(const struct api_request *r);
/* Sets a response header; call it before responding. Names and values must come from our own code, not
 * from the client. */
void api_set_header(struct api_request *r, const char *name, const char *value);

/* Attaches CONTEXT to R and returns it. An earlier context is released. RELEASE may be NULL. */
void *api_keep(struct api_request *r, void *context, void (*release)(void *context));
/* Like api_keep(), for SIZE_BYTES of new zeroed memory, which is wiped before it is freed. */
void *api_keep_secret(struct api_request *r, size_t size_bytes);
/* Like api_keep(), for a JSON value, of which it takes ownership. */
void api_keep_json(struct api_request *r, json_t *take);

/* Restarts the client's timeout. A long-running handler calls it periodically. */
void api_still_working(struct api_request *r);

struct task;
/* As task_start(), for work that ends with R's response: it counts as time that R has kept the loop
 * busy, and each step restarts the client's timeout. */
void api_start_task(struct api_request *r, struct task *c, bool (*step)(void *arg), void *arg);

/* Each of these functions sends the response and ends the request. api_reply_json() takes ownership of
 * BODY. */
void api_reply_json(struct api_request *r, int status, json_t *body);
void api_reply_text(struct api_request *r, int status, const char *content_type, const char *text);
/* Responds with the concatenation of the N buffers of PARTS, which may be large. Takes ownership of their
 * memory. */
void api_reply_parts(
	struct api_request *r, int status, const char *content_type, struct buf *parts, size_t n);
void api_reply_empty(struct api_request *r, int status);
/* Redirects to LOCATION, and takes ownership of it. The URL may contain a secret, so the response forbids
 * a referrer. */
void api_redirect(struct api_request *r, int status, char *location);
/* RFC 9457 problem document: TYPE is a short word ("not-found") that becomes a URI; DETAIL is a
 * sentence; PROBLEMS (may be NULL) become "errors": [{"path", "message"}]. DETAIL is translated
 * if the client's catalog has it. PROBLEMS are in the client's language already (proto/base/i18n.h). */
void api_problem(struct api_request *r, int status, const char *type, const char *detail,
	const struct problems *problems);
/* Like api_problem(), with a detail formatted from FORMAT or its translation. */
void api_refuse(struct api_request *r, int status, const char *type, const char *format, ...)
	PRINTF_LIKE(4, 5);

/* 503: the change is in effect and waits for the store (STORE_EVENTUALLY), so a restart or a failover would lose it. */
void reply_not_stored(struct api_request *r);
/* ROWS is the result of a query to the store. Returns false after responding with 503 if that has failed. */
bool require_rows(struct api_request *r, const json_t *rows);
/*
 * Calls DONE with R when everything that was submitted to the store so far is committed, or cannot be committed now. A request
 * that finds its change in memory already needs this before it succeeds, since the first attempt may still be uncommitted.
 */
void when_stored(struct api_request *r, store_done_fn done);

/* A stream of server-sent events, which replaces a single response. */
struct api_stream;
/*
 * Ends the request and begins the stream. CLOSED is called once, when the client disconnects. Returns NULL
 * if it has sent an ordinary response instead (HEAD, too many streams).
 */
struct api_stream *api_stream_begin(struct api_request *r, void (*closed)(void *arg), void *arg);
/* Returns -1 when the client reads too slowly and was dropped; CLOSED follows. */
int api_stream_event(struct api_stream *s, int64_t id, const char *type, const char *data);
void api_stream_end(struct api_stream *s); /* no CLOSED afterwards */

#define API_V1           "/api/v1"
#define NO_KEY           (-1) /* as the role of a route */
#define BODY_SMALL_BYTES ((size_t)16 * 1024)
#define BODY_LARGE_BYTES ((size_t)256 * 1024)
#define ANY_QUERY        "*"
#define BODY_TEXT_BYTES  16384

/* One operation of the API. Rows give the first five members by position, and the others by name. */
struct route {
	const char *method;
	const char *pattern; /* "/api/v1/monitors/{monitor}" */
	/* The operationId: the name of a function in generated clients, so it never changes. */
	const char *id;
	int role; /* the lowest enum role that may use the route, or NO_KEY */
	void (*handle)(struct api_request *r);
	/* Keys that are limited to some organizations may also use the route, and see only their objects. */
	bool by_organization;
	size_t body_max_bytes; /* 0: has no body */
	bool body_optional;    /* request.body is NULL when there is none */
	bool form; /* the body is a form; request.body is an object of its fields as strings */
	bool text; /* the body is anything, and the last BODY_TEXT_BYTES of it are request.text */
	bool trailing_slash; /* the path may end with a slash */
	bool private_path;   /* the path has a secret, and is not logged */
	/* for openapi.json */
	const char *summary; /* one sentence */
	const char *takes;   /* name of the body's schema; NULL: none */
	/* Name of the response's schema; "[x]": a list of x; NULL: no body (204). */
	const char *gives;
	/* Names of the query parameters, separated by spaces; others are refused; NULL: none. ANY_QUERY: the script of
	 * the page reads them. */
	const char *query;
	int status; /* of success; 0: 200, or 204 without `gives` */
	/*
	 * Other status codes of its responses, separated by spaces, besides those that the row implies
	 * (400 and 503; with a key 401 and 403; with a name in the path 404; with a body 413 and 415).
	 */
	const char *statuses;
	const char *tag;                /* NULL: that of its resource */
	const struct object_view *view; /* for the handlers of objects.h */
	int variant;                    /* for a handler that serves several routes */
};

struct api_resource {
	const char *tag; /* groups the operations in openapi.json; one of tags[] in openapi.c */
	const struct route *routes; /* the last row is {0} */
};

/* The routes of all resources, with `status` and `tag` filled in. The last row is {0}. */
const struct route *api_routes(void);

#endif
