// SPDX-License-Identifier: MIT
/*
 * The probes as they are connected now. This file sends what a probe has to know (orders, bursts),
 * and hands what comes from it to session.c and report.c.
 */
#include "coordinator/fleet/internal.h"

#include "coordinator/fleet/announce.h"
#include "coordinator/registry/references.h"
#include "coordinator/core/partial/sampling.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define BURST_STALE_MS 5000 /* a burst that could not be sent by then is of no use */
#define BURSTS_MAX     500
#define REPHASE_MS     3600000

const char *const standing_names[] = {"never-seen", "voting", "lost", "drained", "twins", "revoked",
	"quarantined", "excluded", NULL};

struct connected_probe *fleet_find(const struct fleet *f, uint32_t key)
{
	struct connected_probe *m;

	HASH_FIND(hh, f->members, &key, sizeof(key), m);
	return m;
}

void fleet_drop_requests(struct connected_probe *m)
{
	struct trace_order *all = m->traces.item;

	for (size_t i = 0; i < m->traces.n; i++) {
		free(all[i].host);
		free(all[i].source);
	}
	free(all);
	m->traces = (struct list){0};
	free(m->bursts.item);
	m->bursts = (struct list){0};
	free(m->pictures.item);
	m->pictures = (struct list){0};
}

/* ---- answering polls */

static void send_orders(struct connected_probe *m)
{
	struct coordinator *c = m->fleet->c;
	struct orders along = {.reset = m->reset,
		.bursts = m->bursts,
		.traces = m->traces,
		.pictures = m->pictures};
	struct link_held *poll = m->poll;
	char *pins[FLEET_PINS];
	size_t size_bytes;
	char *text, *loopback = NULL;

	timer_stop(&m->answer);
	m->poll = NULL;
	if (m->bursts.n && clock_now_ms() - m->burst_at_ms > BURST_STALE_MS)
		along.bursts = (struct list){0};
	session_add_unsent_pins(m, &along.pins, pins);
	/* Every reply has them, so that the probe tries an address again that did not work yet. In a
	 * cluster, welcome has them instead. */
	if (c->door && !c->cluster)
		along.door_addresses = announce_addresses(&c->conf, m->address, &loopback);
	text = order_log_encode(&m->orders, c->registry, m->poll_revision, &along, &m->snapshot,
		clock_wall_ms(), &size_bytes);
	free(loopback);
	fleet_drop_requests(m);
	if (!text) { /* impossible: the ceiling for one monitor is below that of a message */
		log_error("orders.too_large probe_key=%u revision=%lld", m->key,
			(long long)m->poll_revision);
		link_drop(poll);
		return;
	}
	m->reset = false;
	limits_charge(m, ALLOWANCE_BYTES, (int64_t)size_bytes);
	link_reply(poll, text, size_bytes);
	free(text);
}

static void answer_due(void *arg)
{
	struct connected_probe *m = arg;

	if (m->poll)
		send_orders(m);
}

void fleet_wake(struct connected_probe *m)
{
	if (m->poll)
		timer_set(&m->answer, limits_wait_ms(m));
}

struct connected_probe *fleet_member(struct fleet *f, uint32_t key)
{
	struct connected_probe *m = fleet_find(f, key);

	if (m)
		return m;
	m = mem_alloc(sizeof(*m));
	m->key = key;
	m->fleet = f;
	timer_init(&m->answer, f->c->loop, answer_due, m);
	timer_init(&m->silence, f->c->loop, session_timeout_cb, m);
	HASH_ADD(hh, f->members, key, sizeof(m->key), m);
	return m;
}

static void free_member(struct connected_probe *m)
{
	session_end(m);
	HASH_DELETE(hh, m->fleet->members, m);
	timer_clear(&m->answer);
	timer_clear(&m->silence);
	limits_clear_former_assignments(m);
	order_log_clear(&m->orders);
	schema_clear(&hello_schema, &m->hello);
	fleet_drop_requests(m);
	free(m->token_hash);
	free(m->pins_told);
	free(m->address);
	free(m->spool_error);
	free(m);
}

/* ---- orders from the verdicts */

void fleet_assign(void *fleet, uint32_t probe_key, const struct id *monitor, int seat, int n_seats,
	int64_t early_in_ms)
{
	struct connected_probe *m = fleet_member(fleet, probe_key);

	order_log_assign(&m->orders, monitor, seat, n_seats);
	order_log_delay_early(&m->orders, monitor, early_in_ms);
	fleet_wake(m);
}

void fleet_drop(void *fleet, uint32_t probe_key, const struct id *monitor)
{
	struct connected_probe *m = fleet_find(fleet, probe_key);
	int64_t revision;

	if (!m)
		return;
	if (order_log_has(&m->orders, monitor, &revision) &&
		registry_monitor(m->fleet->c->registry, monitor)) /* others have no history */
		limits_add_former_assignment(m, monitor);
	order_log_drop(&m->orders, monitor);
	fleet_wake(m);
}

/* Appends a copy of ORDER to LIST, which belongs to M, and returns it. NULL: M has no session, or LIST has MOST already. */
static void *queue(struct connected_probe *m, struct list *list, size_t most, const void *order,
	size_t size_bytes)
{
	if (!m->session[0] || list->n >= most)
		return NULL;
	list->item = mem_resize(list->item, list->n + 1, size_bytes);
	fleet_wake(m);
	return memcpy((char *)list->item + list->n++ * size_bytes, order, size_bytes);
}

static void burst_hook(void *arg, uint32_t key, const struct burst_order *order)
{
	struct connected_probe *m = fleet_find(arg, key);

	/* Samples leave the queue to confirmations. */
	if (m && round_is_sample(order->first_round) && m->bursts.n >= BURSTS_MAX / 10)
		return;
	if (m && queue(m, &m->bursts, BURSTS_MAX, order, sizeof(*order)) && m->bursts.n == 1)
		m->burst_at_ms = clock_now_ms();
}

static void trace_hook(void *arg, uint32_t key, const struct trace_order *order)
{
	struct connected_probe *m = fleet_find(arg, key);
	struct trace_order *copy =
		m ? queue(m, &m->traces, TRACES_MAX, order, sizeof(*order)) : NULL;

	if (!copy)
		return;
	copy->host = mem_strdup(order->host);
	copy->source = mem_strdup(order->source);
}

static void picture_hook(void *arg, uint32_t key, const struct picture_order *order)
{
	struct connected_probe *m = fleet_find(arg, key);

	if (m)
		(void)queue(m, &m->pictures, PICTURE_ORDERS_MAX, order, sizeof(*order));
}

const char *fleet_probe_address(const struct fleet *f, uint32_t probe_key)
{
	const struct connected_probe *m = fleet_find(f, probe_key);

	return m ? m->address : NULL;
}

void fleet_tell_pins(struct fleet *f)
{
	struct connected_probe *m, *next;

	HASH_ITER (hh, f->members, m, next)
		fleet_wake(m);
}

/*
 * The phases of schedules are sent again every hour, since a probe's clock may drift away from
 * ours.
 */
static void rephase(void *arg)
{
	struct fleet *f = arg;
	struct connected_probe *m, *next;

	HASH_ITER (hh, f->members, m, next) {
		if (!m->orders.by_monitor)
			continue;
		order_log_all_again(&m->orders);
		fleet_wake(m);
	}
	timer_set(&f->rephase, REPHASE_MS);
}

/* ---- polls */

static void on_poll(
	struct fleet *f, struct link_held *held, const struct poll *poll, size_t size_bytes)
{
	struct connected_probe *m = session_find_probe(f, poll->session);
	struct probe *probe = m ? registry_probe_by_key(f->c->registry, m->key) : NULL;

	if (!probe) {
		session_reply_stale(held);
		return;
	}
	verdicts_record_contact(f->c->verdicts, probe);
	if (m->poll)
		link_drop(m->poll); /* the probe has given up waiting for the answer */
	(void)limits_charge_message(
		m, size_bytes); /* the request gets an answer in any case, in time */
	m->poll = held;
	m->poll_revision = poll->revision;
	if (poll->revision > 0 && !m->snapshot)
		order_log_forget(&m->orders, poll->revision);
	if (!m->snapshot && !m->bursts.n && !m->traces.n && !m->pictures.n &&
		!order_log_has_after(&m->orders, poll->revision))
		timer_set(&m->answer, ORDERS_HOLD_MS);
	else if (limits_wait_ms(m) == 0)
		send_orders(m);
	else
		fleet_wake(m);
}

/* ---- the link */

static void on_unusable(
	struct fleet *f, enum link_stream stream, struct link_held *held, const char *why)
{
	f->counts.invalid_messages++;
	if (log_ratelimit("message.invalid", 10000) >= 0)
		log_warning("message.invalid stream=%s why=%s",
			stream == LINK_REPORT ? "report" : "orders", log_quote(why));
	if (stream == LINK_REPORT)
		report_send_receipt(held, RECEIPT_INVALID, why);
	else
		session_reply_stale(held);
}

static void on_request(void *arg, enum link_stream stream, struct link_held *held, const void *data,
	size_t size_bytes)
{
	struct fleet *f = arg;
	struct problems problems = {0};
	struct message *message =
		message_decode_repairing(data, size_bytes, repair_report, f, &problems);

	f->counts.messages++;
	if (!message)
		on_unusable(
			f, stream, held, problems.n ? problems.item[0].message : "not a message");
	else if (stream == LINK_REPORT && message->type == MESSAGE_HELLO)
		session_handle_hello(f, held, &message->u.hello, size_bytes);
	else if (stream == LINK_REPORT && message->type == MESSAGE_REPORT)
		report_handle(f, held, &message->u.report, size_bytes);
	else if (stream == LINK_ORDERS && message->type == MESSAGE_POLL)
		on_poll(f, held, &message->u.poll, size_bytes);
	else
		on_unusable(
			f, stream, held, "a message of this type is not allowed on this stream");
	message_free(message);
}

/* A session ends together with the token that opened it. */
static void probe_changed(struct fleet *f, const struct probe *probe)
{
	struct connected_probe *m = fleet_find(f, probe->key);

	if (!m || !m->token_hash ||
		(probe->token_hash && strcmp(m->token_hash, probe->token_hash) == 0))
		return;
	session_end(m);
	mem_set(&m->token_hash, NULL);
	memset(m->past, 0, sizeof(m->past));
	verdicts_record_new_token(f->c->verdicts, probe);
	log_info("probe.token_%s name=%s", probe->token_hash ? "renewed" : "revoked", probe->name);
}

/*
 * The monitor's voters get it again, with the new value of the secret. The monitor's revision
 * stays, so votes made with the old value count until new ones arrive.
 */
static void secret_changed(struct fleet *f, const struct secret *secret)
{
	for (const struct reference *at =
			references_first(f->c->registry, REFERENT_SECRET, secret->name);
		at; at = at->next) {
		const struct id *monitor = &at->entry->m.id;
		uint32_t key;

		for (int i = 0; (key = verdicts_voter_key(f->c->verdicts, monitor, i)); i++) {
			struct connected_probe *m = fleet_find(f, key);

			if (m && order_log_again(&m->orders, monitor))
				fleet_wake(m);
		}
	}
}

static void on_registry(void *arg, enum registry_change change, void *object)
{
	struct fleet *f = arg;
	const struct probe *probe = object;
	struct connected_probe *m;

	if (change == CHANGED_SECRET)
		secret_changed(f, object);
	if (change == CHANGED_PROBE)
		probe_changed(f, probe);
	if (change == REMOVED_MONITOR) /* the verdicts listen first, and have dropped its seats */
		limits_forget_monitor(f, &((const struct registered *)object)->m.id);
	if (change != REMOVED_PROBE)
		return;
	if ((m = fleet_find(f, probe->key)))
		free_member(m);
}

/* ---- what the verdicts ask */

static void check_once_hook(void *arg, uint32_t key, struct monitor *monitor)
{
	struct connected_probe *m = fleet_member(arg, key);

	order_log_try(&m->orders, monitor);
	fleet_wake(m);
}

static bool connected_hook(void *arg, uint32_t key)
{
	const struct connected_probe *m = fleet_find(arg, key);

	return m && m->session[0];
}

static bool not_judged_hook(void *arg, uint32_t key)
{
	const struct connected_probe *m = fleet_find(arg, key);

	return m && m->seen && m->self_test == SELF_NOT_JUDGED;
}

static bool hung_up_hook(void *arg, uint32_t key)
{
	const struct connected_probe *m = fleet_find(arg, key);

	return m && m->hung_up;
}

void fleet_set_wire(struct fleet *f, const struct fleet_wire *wire)
{
	f->wire = *wire;
}

struct fleet *fleet_open(struct coordinator *c)
{
	struct fleet *f = mem_alloc(sizeof(*f));

	f->c = c;
	timer_init(&f->rephase, c->loop, rephase, f);
	timer_set(&f->rephase, REPHASE_MS);
	if (link_server_open(&f->link, c->loop, c->conf.report_address, c->conf.orders_address,
		    on_request, f) == -1) {
		timer_clear(&f->rephase);
		free(f);
		return NULL;
	}
	registry_listen(c->registry, on_registry, f);
	verdicts_set_hooks(c->verdicts, &(struct verdicts_hooks){.assign = fleet_assign,
						.drop = fleet_drop,
						.burst = burst_hook,
						.trace = trace_hook,
						.check_once = check_once_hook,
						.connected = connected_hook,
						.picture = picture_hook,
						.floods = fleet_is_flooding,
						.not_judged = not_judged_hook,
						.hung_up = hung_up_hook,
						.arg = f});
	return f;
}

void fleet_close(struct fleet *f)
{
	struct connected_probe *m, *next;
	struct receiving *w, *w_next;

	DL_FOREACH_SAFE (f->receiving, w, w_next) {
		if (w->held)
			link_drop(w->held);
		report_forget(w);
	}
	HASH_ITER (hh, f->members, m, next)
		free_member(m);
	link_server_close(f->link);
	timer_clear(&f->rephase);
	free(f);
}

int fleet_listen(struct fleet *f, enum link_stream stream, const char *address)
{
	return link_server_bind(f->link, stream, address);
}

void fleet_look_around(struct fleet *f)
{
	f->searches_requested++;
}

void fleet_disconnected(struct fleet *f, uint32_t probe_key)
{
	struct connected_probe *m = fleet_find(f, probe_key);

	if (!m || !m->session[0])
		return;
	/* After missed heartbeats, it is a timeout that has closed the connection. */
	m->hung_up = clock_now_ms() - m->reported_at_ms < 2 * HEARTBEAT_MS;
	session_end(m);
}

/* ---- for people */

static enum probe_standing standing_of(const struct fleet *f, const struct probe *p)
{
	enum probe_fault fault = verdicts_probe_fault(f->c->verdicts, p->key);
	const struct connected_probe *m = fleet_find(f, p->key);

	if (fault == FAULT_TWINS)
		return STANDING_TWINS;
	if (!p->token_hash)
		return STANDING_REVOKED;
	if (p->drained)
		return STANDING_DRAINED;
	if (p->joined_wall_ms == UNSET)
		return STANDING_NEVER_SEEN;
	/* After a start of the coordinator a probe is not voting before it has been heard. */
	if (fault == FAULT_LOST || !m || !m->seen)
		return STANDING_LOST;
	if (verdicts_quarantined(f->c->verdicts, p->key))
		return STANDING_QUARANTINED;
	return verdicts_exclusion_reason(f->c->verdicts, p->key) == REASON_OK ? STANDING_VOTING
									      : STANDING_EXCLUDED;
}

void fleet_facts(const struct fleet *f, const struct probe *p, struct fleet_facts *out)
{
	const struct connected_probe *m = fleet_find(f, p->key);

	*out = (struct fleet_facts){.standing = standing_of(f, p), .heard_wall_ms = UNSET};
	if (!m)
		return;
	out->monitors = m->orders.n_assigned;
	out->held = limits_wait_ms(m) > 0;
	out->held_ms = m->allowance.held_ms - limits_wait_ms(m);
	out->refused = m->refused;
	if (!m->seen)
		return;
	out->heard_wall_ms = m->heard_wall_ms;
	out->session_age_ms = m->reported_at_ms - m->opened_at_ms;
	if (out->standing == STANDING_EXCLUDED)
		out->obstacle = verdicts_exclusion_reason(f->c->verdicts, p->key);
	out->software = m->hello.software;
	out->loop_lag_us = m->loop_lag_us;
	out->spooled = m->spooled;
	out->dropped = m->dropped;
	out->spool_error = m->spool_error;
	if (out->standing != STANDING_LOST && out->standing != STANDING_REVOKED)
		out->reload = &m->hello.reload;
	out->self_test = m->self_test;
	out->results = m->results;
}

void fleet_counts(const struct fleet *f, struct fleet_counts *out)
{
	*out = f->counts;
}
