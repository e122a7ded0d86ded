// SPDX-License-Identifier: MIT
#include "coordinator/health/deferred_pages.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/stand_by.h"
#include "coordinator/notify/notify.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#include <stdlib.h>

/* Longer than the reboot of a host. */
#define STANDBY_WAKE_MS (15 * MINUTE_MS)

/* The member and value that identify each incident. They differ from those of the events. */
static const struct {
	const char *part, *name;
} keys[] = {[DEFERRED_DATABASE] = {"store", NOTIFY_STORE_CONNECTION},
	[DEFERRED_STANDBY] = {"standby", "lost"}};

struct deferred_page {
	struct coordinator *c;
	enum deferred_problem problem;
	struct timer timer;
	char *detail;          /* NULL: the problem does not exist now */
	int64_t changed_at_ms; /* when it last began or ended */
	int64_t earlier_ms;    /* the sum of the outages that have ended, since the last calm */
	bool is_relapse;       /* so a recovery has to last before it counts */
	struct id incident;    /* in the store; zero: nobody was woken */
};

struct deferred_pages {
	struct deferred_page page[DEFERRED_PROBLEM_COUNT];
};

/* The problem wakes when it has added up to this time, and is forgotten after as much calm. */
static int64_t wait_ms(const struct deferred_page *p)
{
	return p->problem == DEFERRED_STANDBY ? STANDBY_WAKE_MS - STANDBY_MISSING_MS
					      : max_i64(p->c->conf.wake_after_ms, 0);
}

static json_t *data_of(const struct deferred_page *p)
{
	return json_pack(
		"{s:s, s:s?}", keys[p->problem].part, keys[p->problem].name, "detail", p->detail);
}

/* The stored incident lets the next run resolve it. */
static void wake(struct deferred_page *p)
{
	struct store_batch *b = store_batch_new(p->c->store);
	json_t *data = data_of(p);
	char name[ID_TEXT_SIZE];

	p->incident = id_new();
	store_put(b, STORE_INCIDENT, &p->incident, id_format(&p->incident, name), data);
	store_submit_later(p->c->store, b);
	alerts_post_coordinator_page(p->c->alerts, EVENT_DEGRADED, data);
}

static void resolve(struct deferred_page *p)
{
	struct store_batch *b = store_batch_new(p->c->store);

	alerts_post_coordinator_page(p->c->alerts, EVENT_RECOVERED, data_of(p));
	store_remove(b, STORE_INCIDENT, &p->incident);
	store_submit_later(p->c->store, b);
	p->incident = (struct id){{0}};
}

static void review(void *page)
{
	struct deferred_page *p = page;
	bool has_woken = !id_is_zero(&p->incident);
	int64_t left_ms =
		wait_ms(p) - (clock_now_ms() - p->changed_at_ms) - (p->detail ? p->earlier_ms : 0);

	timer_stop(&p->timer);
	if (p->detail && has_woken)
		return;
	if (left_ms > 0 && (p->detail || p->is_relapse || !has_woken)) {
		timer_set(&p->timer, left_ms);
	} else if (p->detail) {
		wake(p);
	} else {
		if (has_woken)
			resolve(p);
		p->earlier_ms = 0;
		p->is_relapse = false;
	}
}

void deferred_pages_follow(
	struct deferred_pages *d, enum deferred_problem problem, const char *detail)
{
	struct deferred_page *p = &d->page[problem];
	int64_t now_ms = clock_now_ms();

	if (!detail == !p->detail)
		return;
	if (detail)
		p->is_relapse |= p->earlier_ms > 0;
	else
		p->earlier_ms += now_ms - p->changed_at_ms;
	p->changed_at_ms = now_ms;
	mem_set(&p->detail, detail);
	review(p);
}

bool deferred_pages_resume(struct deferred_pages *d, const struct id *id, const json_t *data)
{
	for (struct deferred_page *p = d->page; p < d->page + DEFERRED_PROBLEM_COUNT; p++) {
		if (!text_same(member_text(data, keys[p->problem].part), keys[p->problem].name) ||
			!id_is_zero(&p->incident))
			continue;
		p->incident = *id;
		p->is_relapse = true; /* this run may not have noticed the problem yet */
		p->changed_at_ms = clock_now_ms();
		timer_set(&p->timer, 0);
		return true;
	}
	return false;
}

bool deferred_pages_apply(const struct deferred_pages *d)
{
	return d->page->c->conf.wake_after_ms > 0;
}

struct deferred_pages *deferred_pages_new(struct coordinator *c)
{
	struct deferred_pages *d = mem_alloc(sizeof(*d));

	for (enum deferred_problem problem = 0; problem < DEFERRED_PROBLEM_COUNT; problem++) {
		struct deferred_page *p = &d->page[problem];

		*p = (struct deferred_page){.c = c, .problem = problem};
		timer_init(&p->timer, c->loop, review, p);
	}
	return d;
}

void deferred_pages_free(struct deferred_pages *d)
{
	for (struct deferred_page *p = d->page; p < d->page + DEFERRED_PROBLEM_COUNT; p++) {
		timer_clear(&p->timer);
		free(p->detail);
	}
	free(d);
}
