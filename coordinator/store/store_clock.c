// SPDX-License-Identifier: MIT
/* The lock protects clock, read_at_ms, skipped_ms and stepped. All else belongs to the loop's
 * thread. */
#include "coordinator/store/store_clock.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/tick.h"
#include "quorate/duration.h"

#include <pthread.h>
#include <stdlib.h>

#define TICK_MS SECOND_MS
/* A crash loses this much running time, which only delays deletion. */
#define SAVE_MS (30 * SECOND_MS)

struct store_clock {
	struct store *store;
	pthread_mutex_t lock;
	struct retention_clock clock;
	int64_t read_at_ms, skipped_ms;
	bool stepped; /* a stretch has begun since the clock was saved */
	bool started;
	struct timer tick;
	int64_t save_at_ms;
	bool differs; /* the clock differed from the wall clock at the last log message */
};

/* Brings the clock up to the present, and returns a copy. */
static struct retention_clock read_clock(struct store_clock *c)
{
	pthread_mutex_lock(&c->lock);
	int64_t now_ms = clock_now_ms() + c->skipped_ms;
	c->stepped |= retention_clock_advance(
		&c->clock, now_ms - c->read_at_ms, clock_wall_ms() + c->skipped_ms);
	c->read_at_ms = now_ms;
	struct retention_clock copy = c->clock;
	pthread_mutex_unlock(&c->lock);
	return copy;
}

void store_clock_observe(struct store_clock *c)
{
	(void)read_clock(c);
}

int64_t store_clock_cutoff(struct store_clock *c, int64_t age_ms)
{
	const struct retention_clock clock = read_clock(c);

	return retention_clock_cutoff(&clock, age_ms);
}

struct retention_status store_clock_status(struct store_clock *c)
{
	const struct retention_clock clock = read_clock(c);

	return retention_clock_status(&clock);
}

void store_clock_skip(struct store_clock *c, int64_t ms)
{
	pthread_mutex_lock(&c->lock);
	c->skipped_ms += ms;
	pthread_mutex_unlock(&c->lock);
}

/* ---- saving */

static void save(struct store_clock *c)
{
	const struct retention_clock clock = read_clock(c);
	struct store_batch *b = store_batch_new(c->store);
	json_t *document = retention_clock_encode(&clock);

	store_put_new(b, STORE_CLOCK_KIND, &(struct id){{0}}, NULL, document);
	store_submit(c->store, b, STORE_EVENTUALLY, NULL, NULL);
	c->save_at_ms = clock_now_ms() + SAVE_MS;
}

static bool fetch_and_clear_stepped(struct store_clock *c)
{
	pthread_mutex_lock(&c->lock);
	bool stepped = c->stepped;
	c->stepped = false;
	pthread_mutex_unlock(&c->lock);
	return stepped;
}

static void tick_cb(void *arg)
{
	struct store_clock *c = arg;
	const struct retention_status status = store_clock_status(c);
	bool differs = status.adopt_in_ms > 0;

	if (differs && !c->differs)
		log_info("retention.clock_differs wall_ahead_s=%lld adopt_in_s=%lld",
			(long long)(status.ahead_ms / SECOND_MS),
			(long long)(status.adopt_in_ms / SECOND_MS));
	else if (!differs && c->differs)
		log_info("retention.clock_agrees");
	c->differs = differs;
	if (fetch_and_clear_stepped(c) || clock_now_ms() >= c->save_at_ms)
		save(c);
	tick_set(&c->tick, TICK_MS);
}

/* ---- start and end */

struct store_clock *store_clock_new(struct store *store, struct loop *loop)
{
	struct store_clock *c = mem_alloc(sizeof(*c));

	c->store = store;
	c->read_at_ms = clock_now_ms();
	c->clock.offset_ms = clock_wall_ms();
	pthread_mutex_init(&c->lock, NULL);
	timer_init(&c->tick, loop, tick_cb, c);
	return c;
}

static void load_cb(void *clock, const struct id *id UNUSED, const json_t *document)
{
	if (retention_clock_decode(clock, document) == -1)
		log_warning("retention.clock_unreadable detail=\"it starts anew\"");
}

static void set_found_cb(void *found, const struct id *id UNUSED, const json_t *document UNUSED)
{
	*(bool *)found = true;
}

int store_clock_start(struct store_clock *c)
{
	struct retention_clock stored = {0};
	bool used = false;

	if (store_each(c->store, STORE_CLOCK_KIND, load_cb, &stored) == -1 ||
		(stored.n == 0 && store_each(c->store, STORE_KEY, set_found_cb, &used) == -1)) {
		log_error("store.open error=\"the retention clock cannot be read\"");
		return -1;
	}
	/* Only a new store, which has no API key yet and nothing to lose, trusts its first
	 * reading. */
	if (stored.n == 0 && !used)
		stored.offset_ms = clock_wall_ms();
	pthread_mutex_lock(&c->lock);
	c->clock = stored;
	c->read_at_ms = clock_now_ms() + c->skipped_ms;
	pthread_mutex_unlock(&c->lock);
	c->started = true;
	tick_cb(c);
	return 0;
}

void store_clock_stop(struct store_clock *c)
{
	timer_clear(&c->tick);
	if (c->started)
		save(c);
}

void store_clock_free(struct store_clock *c)
{
	pthread_mutex_destroy(&c->lock);
	free(c);
}
