// SPDX-License-Identifier: MIT
/* Lists that take long to make. */
#include "coordinator/api/handlers.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static void listing_free(void *arg)
{
	struct listing *l = arg;

	task_stop(&l->task);
	if (l->clear)
		l->clear(l);
	json_decref(l->items);
	buf_clear(&l->text);
	free(l->scope);
	free(l);
}

void listing_keep(struct listing *l, struct api_request *r)
{
	l->r = r;
	api_keep(r, l, listing_free);
}

/* Each step writes what it has found. To write everything at the end would hold the loop. */
static void write_items(struct listing *l)
{
	size_t i;
	json_t *item;

	json_array_foreach (l->items, i, item) {
		char *text = dump_json(item, JSON_COMPACT);
		ensure(text && buf_printf(&l->text, "%s%s", l->n > 0 ? "," : "", text) == 0);
		free(text);
		l->n++;
	}
	json_array_clear(l->items);
}

static bool listing_step(void *arg)
{
	struct listing *l = arg;

	bool more = l->next(l);
	write_items(l);
	if (more)
		return !l->suspended;
	const char *quote = l->cursor[0] ? "\"" : "";
	ensure(buf_printf(&l->text, "],\"next_cursor\":%s%s%s}\n", quote,
		       l->cursor[0] ? l->cursor : "null", quote) == 0);
	api_reply_parts(l->r, 200, "application/json", &l->text, 1);
	return false;
}

void listing_start(struct listing *l, struct api_request *r, bool (*next)(struct listing *l))
{
	listing_keep(l, r);
	l->next = next;
	l->items = json_array();
	buf_init(&l->text, LIST_MAX_BYTES);
	ensure(buf_printf(&l->text, "{\"items\":[") == 0);
	l->scope = mem_strdup(caller_scope(r));
	api_start_task(r, &l->task, listing_step, l);
}

void listing_resume(struct listing *l)
{
	l->suspended = false;
	api_start_task(l->r, &l->task, listing_step, l);
}

/* ---- lists of ids */

struct id_listing {
	struct listing listing;
	struct buf ids;
	size_t done_bytes;
	listing_item_fn *item;
};

static bool next_id(struct listing *base)
{
	struct id_listing *l = (struct id_listing *)base;

	if (l->done_bytes == l->ids.size_bytes)
		return false;
	memcpy(&base->last, l->ids.data + l->done_bytes, sizeof(base->last));
	l->done_bytes += sizeof(base->last);
	json_t *item = l->item(base, &base->last);
	if (item)
		json_array_append_new(base->items, item);
	return true;
}

static void clear_ids(struct listing *base)
{
	buf_clear(&((struct id_listing *)base)->ids);
}

void listing_start_ids(struct api_request *r, struct buf *ids, listing_item_fn *item)
{
	struct id_listing *l = mem_alloc(sizeof(*l));

	l->ids = *ids;
	l->item = item;
	l->listing.clear = clear_ids;
	listing_start(&l->listing, r, next_id);
}
