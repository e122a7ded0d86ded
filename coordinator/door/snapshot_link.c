// SPDX-License-Identifier: MIT
#include "coordinator/door/snapshot_link.h"

#include "coordinator/door/internal.h"

#include "proto/base/mem.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>

#define SEND_MS 2000

/* ---- receiving */

void door_on_snapshots(struct door *d, snapshot_line_fn fn, void *arg)
{
	if (!d)
		return;
	d->on_snapshots = fn;
	d->on_snapshots_arg = arg;
}

static void line_cb(struct bufferevent *near, void *arg)
{
	static const char accepted[] = "{\"type\":\"accepted\"}\n";
	struct visitor *v = arg;
	struct evbuffer *in = bufferevent_get_input(near);
	size_t size_bytes;
	char *line = evbuffer_readln(in, &size_bytes, EVBUFFER_EOL_LF);

	if (!line && evbuffer_get_length(in) < SNAPSHOT_LINE_MAX_BYTES)
		return;
	if (line && v->door->on_snapshots &&
		v->door->on_snapshots(v->door->on_snapshots_arg, line, size_bytes))
		visitor_leave(v, accepted, sizeof(accepted) - 1, DOOR_END_CLOSED);
	else
		visitor_end(v, DOOR_END_MALFORMED);
	free(line);
}

/* The deadline of the preface also limits the line. */
void snapshot_link_receive(struct visitor *v)
{
	bufferevent_setcb(v->near, line_cb, NULL, visitor_gone_cb, v);
	bufferevent_setwatermark(v->near, EV_READ, 0, SNAPSHOT_LINE_MAX_BYTES);
	line_cb(v->near, v);
}

/* ---- sending */

struct snapshot_link {
	struct bufferevent *far;
	struct timer deadline;
	/* Of the own door; the other one has the same keys. */
	char pin[PIN_SIZE], next_pin[PIN_SIZE];
	char preface[PREFACE_MAX_BYTES + 1]; /* secret */
	char *line;
	snapshot_sent_fn done;
	void *arg;
};

void snapshot_link_stop(struct snapshot_link *l)
{
	if (!l)
		return;
	timer_clear(&l->deadline);
	bufferevent_free(l->far);
	ERR_clear_error();
	explicit_bzero(l->preface, sizeof(l->preface));
	free(l->line);
	free(l);
}

static void finish(struct snapshot_link *l, bool accepted)
{
	snapshot_sent_fn done = l->done;
	void *arg = l->arg;

	snapshot_link_stop(l);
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
	struct snapshot_link *l = arg;

	if (!(what & BEV_EVENT_CONNECTED) || !handover_is_partner(far, l->pin, l->next_pin)) {
		/* This may be a call from within snapshot_link_start(). */
		timer_set(&l->deadline, 0);
		bufferevent_setcb(far, NULL, NULL, NULL, NULL);
		return;
	}
	bufferevent_write(far, l->preface, strlen(l->preface));
	bufferevent_write(far, l->line, strlen(l->line));
}

struct snapshot_link *snapshot_link_start(const struct door *d,
	const struct sockaddr_storage *address, socklen_t address_bytes, const char *line,
	snapshot_sent_fn done, void *arg)
{
	struct snapshot_link *l = mem_alloc(sizeof(*l));
	char name[] = "coordinator";
	const struct preface preface = {.version = PREFACE_VERSION,
		.stream = PREFACE_MEMOS,
		.probe = name,
		.token = (char *)(uintptr_t)d->c->cluster_secret};

	ensure(preface_encode(&preface, l->preface, sizeof(l->preface)) > 0);
	memcpy(l->pin, d->tls.pin, PIN_SIZE);
	memcpy(l->next_pin, d->tls.next_pin, PIN_SIZE);
	l->line = mem_printf("%s\n", line);
	l->done = done;
	l->arg = arg;
	timer_init(&l->deadline, d->c->loop, deadline_cb, l);
	timer_set(&l->deadline, SEND_MS);
	l->far = handover_client(d);
	bufferevent_setcb(l->far, response_cb, NULL, event_cb, l);
	bufferevent_setwatermark(l->far, EV_READ, 0, PREFACE_MAX_BYTES);
	bufferevent_enable(l->far, EV_READ | EV_WRITE);
	if (bufferevent_socket_connect(
		    l->far, (const struct sockaddr *)address, (int)address_bytes) == -1)
		timer_set(&l->deadline, 0);
	return l;
}
