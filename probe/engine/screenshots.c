// SPDX-License-Identifier: MIT
/* A list, the newest first. A probe has few browser monitors, so it is searched. */
#include "probe/engine/screenshots.h"

#include "probe/engine/engine_internal.h"
#include "proto/base/encoding.h"
#include "proto/base/image.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

static void drop(struct engine *engine, struct screenshot *s)
{
	DL_DELETE(engine->screenshots, s);
	free(s);
}

void screenshots_set(
	struct engine *engine, const struct id *monitor, const void *jpeg, size_t size_bytes)
{
	bool keep =
		jpeg != NULL && size_bytes <= PICTURE_MAX_BYTES && image_is_jpeg(jpeg, size_bytes);
	size_t total_bytes = keep ? sizeof(struct screenshot) + size_bytes : 0;
	struct screenshot *s, *next;

	DL_FOREACH_SAFE (engine->screenshots, s, next)
		if (id_equal(&s->monitor, monitor) ||
			(total_bytes += sizeof(*s) + s->size_bytes) > SCREENSHOTS_MAX_BYTES)
			drop(engine, s);
	if (!keep)
		return;
	s = mem_alloc(sizeof(*s) + size_bytes);
	s->monitor = *monitor;
	s->taken_wall_ms = clock_wall_ms();
	s->size_bytes = size_bytes;
	memcpy(s->jpeg, jpeg, size_bytes);
	DL_PREPEND(engine->screenshots, s);
}

const struct screenshot *screenshots_find(const struct engine *engine, const struct id *monitor)
{
	const struct screenshot *s = engine->screenshots;

	while (s != NULL && !id_equal(&s->monitor, monitor))
		s = s->next;
	return s;
}

struct picture screenshots_response(const struct engine *engine, const struct picture_order *order)
{
	const struct screenshot *s = screenshots_find(engine, &order->monitor);
	struct picture out = {.id = order->id, .taken_wall_ms = s ? s->taken_wall_ms : UNSET};

	if (s != NULL) {
		out.jpeg = mem_alloc(BASE64_SIZE(s->size_bytes));
		base64_encode(out.jpeg, s->jpeg, s->size_bytes);
	}
	return out;
}

void screenshots_clear(struct engine *engine)
{
	while (engine->screenshots != NULL)
		drop(engine, engine->screenshots);
}
