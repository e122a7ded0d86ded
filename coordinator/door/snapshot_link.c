// SPDX-License-Identifier: MIT
#include "coordinator/door/snapshot_link.h"

#include "coordinator/door/internal.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <stdlib.h>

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
