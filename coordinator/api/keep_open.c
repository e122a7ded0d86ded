// SPDX-License-Identifier: MIT
#include "coordinator/api/keep_open.h"

#include "proto/base/loop.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define RENEW_MS 5000

static void renew(void *arg)
{
	struct api_request *r = arg;

	api_still_working(r);
	timer_set(r->context, RENEW_MS);
}

static void release(void *timer)
{
	timer_clear(timer);
	free(timer);
}

void api_keep_open(struct api_request *r)
{
	struct timer *timer = mem_alloc(sizeof(*timer));

	timer_init(timer, r->coordinator->loop, renew, r);
	api_keep(r, timer, release);
	renew(r);
}
