// SPDX-License-Identifier: MIT
/*
 * Limits for a probe with a valid token: how much it may send (allowance.h), and about which
 * monitors.
 *
 * A probe that sends more is slowed down first: the door stops reading from it, and its receipts
 * and orders wait. If it goes on without waiting, its messages are rejected as `busy`. If that
 * continues, an alert about the probe opens.
 */
#include "coordinator/fleet/internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/* ---- rate limits */

const char limits_exceeded_text[] =
	"this probe exceeds its rate limit without waiting for responses; see 'limits' in the coordinator's configuration";

int64_t limits_wait_ms(const struct connected_probe *m)
{
	return allowance_wait_ms(&m->allowance, clock_now_ms());
}

int64_t limits_charge(struct connected_probe *m, enum allowance_kind kind, int64_t n)
{
	struct coordinator *c = m->fleet->c;
	int64_t now_ms = clock_now_ms(), before_ms = allowance_wait_ms(&m->allowance, now_ms),
		wait_ms = allowance_charge(&m->allowance, &c->conf.limits, kind, n, now_ms);
	const struct probe *probe;

	if (wait_ms <= before_ms)
		return wait_ms;
	if (m->fleet->wire.hold)
		m->fleet->wire.hold(m->fleet->wire.arg, m->key, wait_ms);
	probe = registry_probe_by_key(c->registry, m->key);
	if (before_ms == 0 && probe && log_ratelimit("probe.held_back", 10000) >= 0)
		log_warning("probe.held_back name=%s limit=%s per_second=%lld wait_ms=%lld",
			log_quote(probe->name), allowance_names[kind],
			(long long)c->conf.limits.per_second[kind], (long long)wait_ms);
	return wait_ms;
}

bool limits_charge_message(struct connected_probe *m, size_t size_bytes)
{
	bool admitted = limits_wait_ms(m) <= ALLOWANCE_REFUSE_MS;

	if (m->links == 0) { /* otherwise the door has counted it already */
		limits_charge(m, ALLOWANCE_MESSAGES, 1);
		limits_charge(m, ALLOWANCE_BYTES, (int64_t)size_bytes);
	}
	if (admitted)
		return true;
	m->refused++;
	m->fleet->counts.refused_messages++;
	return false;
}

void fleet_charge(struct fleet *f, uint32_t probe_key, int64_t messages, int64_t bytes)
{
	struct connected_probe *m = fleet_member(f, probe_key);

	limits_charge(m, ALLOWANCE_MESSAGES, messages);
	limits_charge(m, ALLOWANCE_BYTES, bytes);
}

int64_t fleet_wait_ms(const struct fleet *f, uint32_t probe_key)
{
	const struct connected_probe *m = fleet_find(f, probe_key);

	return m ? limits_wait_ms(m) : 0;
}

void fleet_link_opened(struct fleet *f, uint32_t probe_key)
{
	fleet_member(f, probe_key)->links++;
}

void fleet_link_closed(struct fleet *f, uint32_t probe_key)
{
	struct connected_probe *m = fleet_find(f, probe_key);

	if (m && m->links > 0)
		m->links--;
}

bool fleet_is_flooding(void *fleet, uint32_t probe_key)
{
	struct connected_probe *m = fleet_find(fleet, probe_key);

	return m && allowance_is_often_exceeded(&m->allowance, clock_now_ms());
}

/* ---- former assignments */

static struct former_assignment *find_former_assignment(
	const struct connected_probe *m, const struct id *monitor)
{
	struct former_assignment *t;

	HASH_FIND(hh, m->former_assignments, monitor, sizeof(*monitor), t);
	return t;
}

static void remove_former_assignment(struct connected_probe *m, struct former_assignment *t)
{
	HASH_DELETE(hh, m->former_assignments, t);
	free(t);
}

void limits_add_former_assignment(struct connected_probe *m, const struct id *monitor)
{
	struct former_assignment *t = find_former_assignment(m, monitor);

	if (t)
		remove_former_assignment(m, t); /* it is added again as the newest */
	else if (HASH_COUNT(m->former_assignments) >= FORMER_ASSIGNMENTS_MAX)
		remove_former_assignment(m, m->former_assignments);
	t = mem_alloc(sizeof(*t));
	t->monitor = *monitor;
	t->until_ms = clock_now_ms();
	HASH_ADD(hh, m->former_assignments, monitor, sizeof(t->monitor), t);
}

void limits_forget_monitor(struct fleet *f, const struct id *monitor)
{
	for (struct connected_probe *m = f->members; m; m = m->hh.next) {
		struct former_assignment *t = find_former_assignment(m, monitor);

		if (t)
			remove_former_assignment(m, t);
	}
}

void limits_clear_former_assignments(struct connected_probe *m)
{
	while (m->former_assignments)
		remove_former_assignment(m, m->former_assignments);
}

bool limits_was_assigned(const struct connected_probe *m, const struct result *r)
{
	const struct former_assignment *t;
	int64_t revision;

	if (order_log_has(&m->orders, &r->monitor, &revision))
		return true;
	t = find_former_assignment(m, &r->monitor);
	return t && clock_now_ms() - r->age_ms - r->duration_ms < t->until_ms + ASSIGNMENT_GRACE_MS;
}
