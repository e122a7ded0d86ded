// SPDX-License-Identifier: MIT
/* The log of changes of one probe's assignments, and its encoding. */
#include "coordinator/fleet/orders.h"

#include "coordinator/core/assign.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/*
 * The number of orders to try first; it is halved until the message fits. One monitor takes at
 * most 128 KiB.
 */
#define ORDERS_PER_MESSAGE 200

static struct order *find_order(const struct order_log *log, const struct id *monitor)
{
	struct order *order;

	HASH_FIND(hh, log->by_monitor, monitor, sizeof(*monitor), order);
	return order;
}

static void unlink_order(struct order_log *log, struct order *order)
{
	if (log->cursor == order)
		log->cursor = order->hh.prev;
	HASH_DEL(log->by_monitor, order);
}

static void free_order(struct order_log *log, struct order *order)
{
	unlink_order(log, order);
	free(order);
}

void order_log_clear(struct order_log *log)
{
	struct order *order, *next;

	HASH_ITER (hh, log->by_monitor, order, next)
		free_order(log, order);
	log->n_assigned = 0;
}

static void move_to_end(struct order_log *log, struct order *order)
{
	order->revision = ++log->revision;
	if (!order->hh.next)
		return;
	unlink_order(log, order);
	HASH_ADD(hh, log->by_monitor, monitor, sizeof(order->monitor), order);
}

static struct order *add_order(struct order_log *log, const struct id *monitor, bool is_trial)
{
	struct order *order = mem_alloc(sizeof(*order) + (is_trial ? sizeof(struct monitor *) : 0));

	order->monitor = *monitor;
	order->dropped = true;
	order->is_trial = is_trial;
	HASH_ADD(hh, log->by_monitor, monitor, sizeof(order->monitor), order);
	return order;
}

void order_log_assign(struct order_log *log, const struct id *monitor, int seat, int n_seats)
{
	struct order *order = find_order(log, monitor);

	if (!order)
		order = add_order(log, monitor, false);
	log->n_assigned += order->dropped;
	order->dropped = false;
	order->seat = (uint8_t)seat;
	order->n_seats = (uint8_t)n_seats;
	move_to_end(log, order);
}

void order_log_delay_early(struct order_log *log, const struct id *monitor, int64_t in_ms)
{
	find_order(log, monitor)->early_in_ms = (int32_t)in_ms;
}

void order_log_try(struct order_log *log, struct monitor *m)
{
	struct order *earlier = find_order(log, &m->id);

	if (earlier) {
		log->n_assigned -= !earlier->dropped;
		free_order(log, earlier);
	}
	add_order(log, &m->id, true)->trial[0] = m;
	order_log_assign(log, &m->id, 0, 1);
}

void order_log_drop(struct order_log *log, const struct id *monitor)
{
	struct order *order = find_order(log, monitor);

	if (!order || order->dropped)
		return;
	log->n_assigned--;
	order->dropped = true;
	order->is_trial = false;
	move_to_end(log, order);
}

bool order_log_again(struct order_log *log, const struct id *monitor)
{
	struct order *order = find_order(log, monitor);

	if (!order || order->dropped)
		return false;
	move_to_end(log, order);
	return true;
}

void order_log_all_again(struct order_log *log)
{
	int64_t last = log->revision;

	for (struct order *order = log->by_monitor, *next; order && order->revision <= last;
		order = next) {
		next = order->hh.next;
		if (!order->dropped)
			move_to_end(log, order);
	}
}

bool order_log_has(const struct order_log *log, const struct id *monitor, int64_t *revision)
{
	const struct order *order = find_order(log, monitor);

	if (!order || order->dropped)
		return false;
	*revision = order->revision;
	return true;
}

/* The oldest order after SINCE; NULL: there is none. */
static struct order *first_after(struct order_log *log, int64_t since)
{
	struct order *next;

	for (; log->cursor && log->cursor->revision > since; log->n_visits++)
		log->cursor = log->cursor->hh.prev;
	next = log->cursor ? log->cursor->hh.next : log->by_monitor;
	for (; next && next->revision <= since; next = next->hh.next, log->n_visits++)
		log->cursor = next;
	return next;
}

void order_log_forget(struct order_log *log, int64_t revision)
{
	for (struct order *order = first_after(log, log->forgotten), *next;
		order && order->revision <= revision; order = next, log->n_visits++) {
		next = order->hh.next;
		log->forgotten = order->revision;
		if (order->dropped)
			free_order(log, order);
	}
}

/* ---- encoding */

/* The log is not empty. */
static struct order *newest(const struct order_log *log)
{
	const UT_hash_table *table = log->by_monitor->hh.tbl;

	return ELMT_FROM_HH(table, table->tail);
}

bool order_log_has_after(const struct order_log *log, int64_t since)
{
	return log->by_monitor && newest(log)->revision > since;
}

static void add_assignment(struct orders *orders, struct registry *registry,
	const struct order *order, struct monitor *m, int64_t wall_ms)
{
	struct assignment *all =
		mem_resize(orders->assign.item, orders->assign.n + 1, sizeof(*all));
	struct assignment *a = &all[orders->assign.n++];
	int64_t phase_ms =
		assign_phase_ms(id_hash(&m->id), order->seat, order->n_seats, m->interval_ms);

	orders->assign.item = all;
	a->monitor = registry_monitor_for_voters(registry, m);
	a->assignment = order->revision;
	a->early_in_ms = order->early_in_ms;
	a->next_in_ms = order->is_trial ? 0 : assign_next_in_ms(phase_ms, m->interval_ms, wall_ms);
}

/* NULL: the probe is to forget it. */
static struct monitor *monitor_of(const struct order *order, struct registry *registry)
{
	struct registered *entry;

	if (order->dropped)
		return NULL;
	if (order->is_trial)
		return order->trial[0];
	entry = registry_monitor(registry, &order->monitor);
	return entry ? &entry->m : NULL;
}

static void add_drop(struct orders *orders, const struct order *order)
{
	char text[ID_TEXT_SIZE];

	strings_add(&orders->drop, mem_strdup(id_format(&order->monitor, text)));
}

static void clear_orders(struct orders *orders)
{
	struct assignment *a = orders->assign.item;

	for (size_t i = 0; i < orders->assign.n; i++)
		json_decref(a[i].monitor);
	free(orders->assign.item);
	strings_clear(&orders->drop);
}

/* At most LIMIT changes after SINCE. Returns NULL when the message would be too large. */
static char *encode_some(struct order_log *log, struct registry *registry, int64_t since, int limit,
	struct orders *orders, int64_t wall_ms, size_t *size_bytes)
{
	const struct order *order = first_after(log, since);
	char *text;

	orders->revision = since;
	for (; order && limit > 0; order = order->hh.next, limit--) {
		struct monitor *m = monitor_of(order, registry);
		if (m)
			add_assignment(orders, registry, order, m, wall_ms);
		else
			add_drop(orders, order);
		orders->revision = order->revision;
	}
	orders->complete = order == NULL;
	text = message_encode(MESSAGE_ORDERS, orders, size_bytes);
	clear_orders(orders);
	return text;
}

char *order_log_encode(struct order_log *log, struct registry *registry, int64_t since,
	const struct orders *along, bool *snapshot, int64_t wall_ms, size_t *size_bytes)
{
	for (int limit = ORDERS_PER_MESSAGE; limit > 0; limit /= 2) {
		struct orders orders = {.reset = along->reset,
			.bursts = along->bursts,
			.traces = along->traces,
			.pictures = along->pictures,
			.pins = along->pins,
			.door_addresses = along->door_addresses};
		char *text = encode_some(log, registry, since, limit, &orders, wall_ms, size_bytes);
		if (!text)
			continue;
		if (orders.complete)
			*snapshot = false;
		return text;
	}
	return NULL;
}
