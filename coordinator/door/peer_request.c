// SPDX-License-Identifier: MIT
#include "coordinator/door/peer_request.h"

#include "coordinator/door/internal.h"

#include "proto/base/mem.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>

#define REQUEST_MS 2000

struct peer_request {
	struct bufferevent *far;
	struct timer deadline;
	/* Of the own door; the other one has the same keys. */
	char pin[PIN_SIZE], next_pin[PIN_SIZE];
	char preface[PREFACE_MAX_BYTES + 1]; /* secret */
	char *line;                          /* follows the preface; NULL: nothing does */
	peer_request_fn done;
	void *arg;
};

void peer_request_stop(struct peer_request *r)
{
	if (!r)
		return;
	timer_clear(&r->deadline);
	bufferevent_free(r->far);
	ERR_clear_error();
	explicit_bzero(r->preface, sizeof(r->preface));
	free(r->line);
	free(r);
}

static void finish(struct peer_request *r, bool accepted)
{
	peer_request_fn done = r->done;
	void *arg = r->arg;

	peer_request_stop(r);
	done(arg, accepted);
}

static void deadline_cb(void *arg)
{
	finish(arg, false);
}

static void response_cb(struct bufferevent *far, void *arg)
{
	struct evbuffer *in = bufferevent_get_input(far);
	size_t size_bytes;
	char *line = evbuffer_readln(in, &size_bytes, EVBUFFER_EOL_LF);

	if (!line) /* the watermark and the deadline end a response that is too long */
		return;
	bool accepted = handover_is_accepted(line, size_bytes);
	free(line);
	finish(arg, accepted);
}

static void event_cb(struct bufferevent *far, short what, void *arg)
{
	struct peer_request *r = arg;

	if (!(what & BEV_EVENT_CONNECTED) || !handover_is_partner(far, r->pin, r->next_pin)) {
		/* This may be a call from within connect_to(). */
		timer_set(&r->deadline, 0);
		bufferevent_setcb(far, NULL, NULL, NULL, NULL);
		return;
	}
	bufferevent_write(far, r->preface, strlen(r->preface));
	if (r->line)
		bufferevent_write(far, r->line, strlen(r->line));
}

static struct peer_request *request_new(
	const struct door_tls *tls, struct preface preface, peer_request_fn done, void *arg)
{
	struct peer_request *r = mem_alloc(sizeof(*r));
	char name[] = "coordinator";

	preface.version = PREFACE_VERSION;
	preface.probe = name;
	ensure(preface_encode(&preface, r->preface, sizeof(r->preface)) > 0);
	memcpy(r->pin, tls->pin, PIN_SIZE);
	memcpy(r->next_pin, tls->next_pin, PIN_SIZE);
	r->done = done;
	r->arg = arg;
	return r;
}

static void connect_to(struct peer_request *r, struct loop *loop, const struct sockaddr *address,
	socklen_t address_bytes)
{
	timer_init(&r->deadline, loop, deadline_cb, r);
	timer_set(&r->deadline, REQUEST_MS);
	r->far = handover_client(loop);
	bufferevent_setcb(r->far, response_cb, NULL, event_cb, r);
	bufferevent_setwatermark(r->far, EV_READ, 0, PREFACE_MAX_BYTES);
	bufferevent_enable(r->far, EV_READ | EV_WRITE);
	if (bufferevent_socket_connect(r->far, address, (int)address_bytes) == -1)
		timer_set(&r->deadline, 0);
}

struct peer_request *peer_request_send_snapshots(const struct door *d,
	const struct sockaddr_storage *address, socklen_t address_bytes, const char *line,
	peer_request_fn done, void *arg)
{
	const struct preface preface = {
		.stream = PREFACE_MEMOS, .token = (char *)(uintptr_t)d->c->cluster_secret};
	struct peer_request *r = request_new(&d->tls, preface, done, arg);

	r->line = mem_printf("%s\n", line);
	connect_to(r, d->c->loop, (const struct sockaddr *)address, address_bytes);
	return r;
}

struct peer_request *peer_request_ask_active(const struct coordinator *c, const char *secret,
	const struct sockaddr *address, socklen_t address_bytes, peer_request_fn done, void *arg)
{
	char client[] = "::1";
	const struct preface preface = {
		.stream = PREFACE_API, .token = (char *)(uintptr_t)secret, .client = client};
	struct door_tls tls = {0};
	struct peer_request *r = NULL;

	if (door_tls_load_own(&tls, &c->conf) == 0) {
		r = request_new(&tls, preface, done, arg);
		connect_to(r, c->loop, address, address_bytes);
	}
	door_tls_clear(&tls);
	return r;
}
