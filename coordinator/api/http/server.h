// SPDX-License-Identifier: MIT
/*
 * Internals of the API server, shared by server_listen.c (listeners), server.c (connections) and exchange*.c
 * (requests, responses, streams). These files are the only ones that know evhttp.
 * Handlers include handlers.h instead.
 *
 * evhttp 2.1.12 has no total deadline, no connection limit and no hook for a new connection, so
 * each connection is tracked from its bufferevent's creation to evhttp's close callback; see server.c.
 */
#ifndef QUORATE_API_SERVER_H
#define QUORATE_API_SERVER_H

#include "coordinator/api/api.h"
#include "coordinator/api/http/access.h"
#include "coordinator/api/http/router.h"

struct buf;
struct bufferevent;
struct evbuffer;
struct event;
struct evconnlistener;
struct evhttp;
struct evhttp_connection;
struct evhttp_request;

#define LISTENERS_MAX 3
#define SOCKETS_MAX   2

/* The settings that differ between the production server and a test server. */
struct api_setup {
	const struct route *routes; /* the last row is {0} */
	/* The path that PATH (not decoded) means for a host of its own; the caller frees it. NULL: it is PATH itself. May be
	 * NULL. */
	char *(*mount)(const struct api_request *r, const char *path);
	/* May respond to a request for a path that no route has, and then returns true. May be NULL. */
	bool (*not_found)(struct api_request *r);
	/* Responds to a browser with an error outside of the API. DETAIL is translated. NULL: it gets a problem document. */
	void (*problem_page)(struct api_request *r, int status, const char *detail);
	int64_t request_ms; /* The timeout from a request's first byte to its last, and again until the end of its response. */
	int64_t idle_ms;        /* the timeout of an idle connection */
	int64_t heartbeat_ms;   /* the keep-alive interval of streams */
	int64_t sweep_ms;       /* the resolution of these timers */
	size_t connections_max; /* without streams */
	size_t streams_max;
	size_t buffered_max_bytes; /* of all requests that are not complete yet */
	size_t backlog_max_bytes;  /* of a stream that is not read */
	/* Of all streams together. When they have more, a stream may have its share of it at most. */
	size_t backlogs_max_bytes;
};
extern const struct api_setup api_setup_default;

/* api_open with another set-up; SETUP is copied, its routes borrowed. */
MUST_CHECK int api_open_with(
	struct api **out, struct coordinator *coordinator, const struct api_setup *setup);
/* The TCP port really bound; 0: none. */
int api_port(const struct api *api);

enum conn_phase { CONN_IDLE, CONN_READING, CONN_ANSWERING, CONN_STREAMING };

struct account; /* accounts.c */
struct replay;  /* exchange_replay.c */

struct conn {
	struct api *api;
	struct bufferevent *bev; /* a reference is held until adopted */
	struct evhttp_connection *evcon;
	struct in6_addr client;
	char client_text[INET6_ADDRSTRLEN];
	enum conn_phase phase;
	bool adopted, doomed;
	bool foreign; /* evhttp wrote something that is not ours */
	bool vouched; /* it is from the proxy for single sign-on */
	int64_t deadline_at_ms;
	size_t received_bytes;    /* of the request being read */
	size_t unread_bytes;      /* of a stream: sent, but not taken by the client yet */
	struct exchange *request; /* with a handler */
	struct api_stream *stream;
	struct account *account; /* of its latest request; NULL: no customer's */
	struct conn *prev, *next;
};

/* The server's state of one request. struct api_request is its first member. */
struct exchange {
	struct api_request r;
	struct api *api;
	struct conn *conn;         /* NULL: the client is gone */
	struct evhttp_request *ev; /* owned until the response is sent */
	char client_text[INET6_ADDRSTRLEN];
	char *scope, *by; /* of the key, which may be removed before the response */
	char *user;       /* r.user */
	const struct route *route;
	struct target target;
	json_t *body;
	struct parsing *parsing; /* of the body, in a thread; NULL: none goes on */
	struct api_stream *stream;
	bool in_parts;          /* a response in parts has begun */
	struct stopwatch *busy; /* of the key's organization; NULL: not counted */
	struct access access;
	struct account *account; /* NULL: the key is no customer's */
	size_t body_bytes;       /* as received */
	/* The same for each attempt of a request with an Idempotency-Key; NULL: it has none. */
	char *replay_id;
	struct exchange *prev, *next;
};

struct api_stream {
	struct api *api;
	struct conn *conn; /* NULL: the client is gone */
	struct evhttp_request *ev;
	void (*closed)(void *arg);
	void *arg;
	int64_t sent_at_ms;
	struct access access;
	struct api_stream *prev, *next;
};

struct api_counts {
	int64_t requests;
	int64_t answers[6]; /* by hundreds of the status */
	int64_t unauthorized;
	int64_t cut; /* connections ended by a deadline or a limit of the server */
	int64_t streams_dropped;
	size_t connections, streams;
};
void api_counts(const struct api *api, struct api_counts *out);

struct api {
	struct coordinator *coordinator;
	struct api_setup setup;
	struct evhttp *http;
	struct evconnlistener *listener[LISTENERS_MAX]; /* evhttp's */
	int n_listeners;
	bool paused;                    /* not accepting: too many connections */
	char *socket_path[SOCKETS_MAX]; /* NULL: there are fewer */
	int port;
	struct event *attend; /* adopts new connections, ends the doomed */
	struct timer sweep;   /* deadlines and heartbeats */
	struct conn *conns;
	struct exchange *requests; /* with handlers */
	struct api_stream *streams;
	struct account *accounts;
	struct replay *replays; /* the oldest first */
	size_t n_replays, replays_bytes;
	size_t buffered_bytes;
	size_t unread_bytes; /* of all streams */
	struct api_counts counts;
	struct join_gate join_gate; /* limits how often joining is tried */
	/* The last count of all monitors by api/reach.c, which may be NULL, and what it is valid for. */
	json_t *reach;
	uint64_t reach_source;
};

/* server.c */
struct conn *conn_find(struct api *api, struct evhttp_connection *evcon);
/* Schedules C to be closed from the event loop. */
void conn_doom(struct conn *c);
/* Sets the deadline that goes with PHASE; after READING the request's bytes are no longer counted.
 */
void conn_set_phase(struct conn *c, enum conn_phase phase);
/* Called when the response has been sent; the next request may already have arrived. */
void conn_answered(struct conn *c);

/* exchange.c, exchange_checks.c */
void exchange_arrived(struct evhttp_request *ev, void *arg);
void exchange_free(struct exchange *rq);
/*
 * Counts RQ for the organization of its key, before its body is parsed. Returns false after sending an error response: the organization has used up its
 * quota or its share.
 */
bool account_open(struct exchange *rq);
/* Like account_open(), for a stream that RQ is about to become. */
bool account_open_stream(struct exchange *rq);
void accounts_free(struct api *api);
/* Returns true after responding, because RQ repeats an earlier request (exchange_replay.c). */
bool replay_answer(struct exchange *rq);
/* Keeps a copy of the response to RQ, if its client may ask for it again. */
void replay_keep(struct exchange *rq, int status, const char *content_type, struct evbuffer *body);
void replays_expire(struct api *api, int64_t now_ms);
void replays_free(struct api *api);
/* Of exchange.c, for exchange_stream.c. */
struct exchange *exchange_of(const struct api_request *r);
bool exchange_is_head(const struct exchange *rq);
const char *exchange_phrase(int status);
void exchange_answer(struct exchange *rq, int status, const char *content_type, const char *text);
void exchange_answered(struct evhttp_request *ev, void *arg);
/* Sends BODY as a JSON response, and takes ownership of it. */
void exchange_send_json(struct api_request *r, int status, const char *content_type, json_t *body);
/* Sets the response headers, except for the length. */
void exchange_begin(struct exchange *rq, int status, const char *content_type);
/* Moves PART to the end of TO, without a copy. */
void exchange_add(struct evbuffer *to, struct buf *part);
/* From now on RQ's evhttp request belongs to evhttp. */
void exchange_leave(struct exchange *rq);
/* The request is complete: passes it to its handler. */
void exchange_handle(struct exchange *rq);
/*
 * CSRF protection. Browsers also send credentials with cross-site requests, but identify those requests. Only
 * this coordinator's pages may make changes. Returns false after sending an error response.
 */
bool exchange_from_own_page(struct exchange *rq);
/* Like registry_key_permits(), for this request and in its language. */
bool exchange_key_permits(struct exchange *rq, const struct api_key *key, char why[KEY_WHY_SIZE]);
/* Responds with a problem document (exchange_problem.c). */
void exchange_refuse(struct exchange *rq, int status, const char *type, const char *format, ...)
	PRINTF_LIKE(4, 5);
/* The client is gone, or the server closes. OURS: evhttp has let go of the stream's request. */
void stream_lost(struct api_stream *s, bool ours);
/* Also ends a stream whose key or session has ended. */
void stream_heartbeat(struct api_stream *s, int64_t now_ms);

/* Sends the first block of a stream: when to reconnect, and the id AFTER which to continue. AS_EVENT makes it an event `position`. */
void api_stream_send_position(struct api_stream *s, int64_t after, bool as_event);
/* Bytes sent that the client has not taken yet (a replay paces itself by it). */
size_t api_stream_backlog(const struct api_stream *s);

/* exchange_body.c */
/* Reads the body, and calls exchange_handle(), now or later; or rejects the body. */
void exchange_take_body(struct exchange *rq);
void exchange_free_body(struct exchange *rq);

/* ---- exchange_sign_on.c: single sign-on */

/* Whether the connection FD came in by the socket that only the proxy can open. */
bool sign_on_vouches(const struct api *api, int fd);
/*
 * Removes the identity header from RQ, so that no other code reads it, and trusts it only if it came from the
 * proxy. The browser's address, for the log and the audit log, is handled likewise. Returns false after
 * sending an error response: the user name was sent twice.
 */
bool sign_on_take(struct exchange *rq);
/* Finds the API key of the user whom the proxy has identified. Returns false after sending an error response. */
bool sign_on_find_key(struct exchange *rq);

/* ---- server_listen.c: 0, or -1 after logging what was given and what is accepted */

MUST_CHECK int api_listen_tcp(struct api *api, const char *text);
MUST_CHECK int api_listen_unix(struct api *api, const char *path);
void api_listeners_pause(struct api *api, bool pause);

#endif
