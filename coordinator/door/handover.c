// SPDX-License-Identifier: MIT
/* Proxies an API client to the active coordinator: TLS, a preface, and then the client's bytes
 * unchanged. */
#include "coordinator/door/handover.h"

#include "coordinator/door/internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/tls_groups.h"

#include <arpa/inet.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <stdio.h>
#include <string.h>

#define CONNECT_MS 3000 /* until the other coordinator has accepted the client */

static const unsigned char alpn[] = "\x09" PREFACE_ALPN;

#define PROBLEM(detail)                                                                                                   \
	"{\"type\":\"urn:quorate:problem:standby\",\"title\":\"Service Unavailable\",\"status\":503,\"detail\":\"" detail \
	"\"}"

/* Responds with status 503, because no active coordinator can be reached. */
static void respond_unavailable(struct visitor *v, const char *why)
{
	const struct handover *h = v->door->handover;
	const char *body =
		h->has_database(h->database_arg)
			? PROBLEM("no coordinator is active at the moment; another one takes over within seconds")
			: PROBLEM("this standby cannot reach the database, so it cannot take over, and the active coordinator does not respond; if that one has stopped, nobody is notified until the database is back");
	char response[512];
	int size = snprintf(response, sizeof(response),
		"HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nContent-Type: "
		"application/problem+json\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s",
		strlen(body), body);

	if (log_ratelimit("door.handover", 10000) >= 0)
		log_warning("door.handover_failed address=%s why=%s", visitor_address(v),
			log_quote(why));
	visitor_leave(v, response, (size_t)size, DOOR_END_STANDBY);
}

/* The client's next request goes to the next address. */
static void give_up_address(struct visitor *v, const char *why)
{
	v->door->handover->failed(v->door->handover->arg, v->handover_at_ms);
	respond_unavailable(v, why);
}

void handover_timed_out(struct visitor *v)
{
	give_up_address(v, "the other coordinator timed out");
}

bool handover_is_accepted(const char *line, size_t size_bytes)
{
	struct problems problems = {0};
	struct preface_answer reply;
	bool accepted =
		preface_answer_decode(line, size_bytes, &reply, &problems) == 0 && reply.accepted;

	preface_answer_clear(&reply);
	return accepted;
}

static void preface_response_cb(struct bufferevent *far, void *arg)
{
	char line[PREFACE_MAX_BYTES];
	int size = link_read_line(far, line);

	if (size == -1)
		respond_unavailable(arg, "the other coordinator sent an unexpected response");
	else if (size > 0 && handover_is_accepted(line, (size_t)size))
		(void)visitor_splice(arg, VISITOR_API, NULL);
	else if (size > 0)
		respond_unavailable(arg, "the other coordinator rejects the connection");
}

bool handover_is_partner(struct bufferevent *far, const char *pin, const char *next_pin)
{
	X509 *certificate = SSL_get1_peer_certificate(bufferevent_openssl_get_ssl(far));
	char shown[PIN_SIZE] = "";
	bool same = certificate && pin_of_key(X509_get0_pubkey(certificate), shown) == 0 &&
		    (strcmp(shown, pin) == 0 || strcmp(shown, next_pin) == 0);

	X509_free(certificate);
	return same;
}

static void send_preface(struct visitor *v)
{
	char line[PREFACE_MAX_BYTES + 1], name[] = "coordinator", client[INET6_ADDRSTRLEN];
	const struct preface preface = {.version = PREFACE_VERSION,
		.stream = PREFACE_API,
		.probe = name,
		.token = (char *)(uintptr_t)v->door->c->cluster_secret,
		.client = client};

	inet_ntop(AF_INET6, &v->address, client, sizeof(client));
	int size = preface_encode(&preface, line, sizeof(line));
	ensure(size > 0);
	bufferevent_write(v->far, line, (size_t)size);
	explicit_bzero(line, sizeof(line));
}

static void far_event_cb(struct bufferevent *far UNUSED, short what, void *arg)
{
	struct visitor *v = arg;

	if (!(what & BEV_EVENT_CONNECTED))
		give_up_address(v, "the other coordinator does not respond");
	else if (!handover_is_partner(v->far, v->door->tls.pin, v->door->tls.next_pin))
		give_up_address(v, "the other coordinator has another door.key");
	else
		send_preface(v);
}

struct bufferevent *handover_client(struct loop *loop)
{
	SSL_CTX *context = SSL_CTX_new(TLS_client_method());

	ensure(context && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1);
	if (tls_groups_classical())
		(void)SSL_CTX_set1_groups_list(context, (char *)(uintptr_t)tls_groups_classical());
	SSL *ssl = SSL_new(context);
	SSL_CTX_free(context);
	ensure(ssl && SSL_set_alpn_protos(ssl, alpn, sizeof(alpn) - 1) == 0);
	struct bufferevent *far = bufferevent_openssl_socket_new(
		loop_base(loop), -1, ssl, BUFFEREVENT_SSL_CONNECTING, BEV_OPT_CLOSE_ON_FREE);
	ensure(far);
	return far;
}

void handover_begin(struct visitor *v)
{
	struct door *d = v->door;
	struct sockaddr_storage address;
	socklen_t size_bytes;

	visitor_set_phase(v, VISITOR_JOINING);
	timer_set(&v->deadline, CONNECT_MS);
	if (!d->handover->find(d->handover->arg, &address, &size_bytes)) {
		respond_unavailable(v, "nobody works");
		return;
	}
	v->handover_at_ms = clock_now_ms();
	v->far = handover_client(d->c->loop);
	bufferevent_setcb(v->near, NULL, NULL, visitor_gone_cb, v);
	bufferevent_setcb(v->far, preface_response_cb, NULL, far_event_cb, v);
	bufferevent_enable(v->far, EV_READ | EV_WRITE);
	if (bufferevent_socket_connect(v->far, (struct sockaddr *)&address, (int)size_bytes) == -1)
		give_up_address(v, "no connection to the other coordinator");
}
