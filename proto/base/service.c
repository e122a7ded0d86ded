// SPDX-License-Identifier: MIT
/* One message reports that the program is ready or alive, together with its status if that has
 * changed. */
#include "proto/base/service.h"

#include "proto/base/clock.h"
#include "proto/base/tick.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#define STATUS_MS 5000
#define FIRST_MS  1000 /* the first status comes soon, because much happens in the first second */

static void notify_service_manager(struct service *s, const char *what)
{
	char text[SERVICE_STATUS_SIZE] = "";

	s->status(s->arg, text);
	for (char *c = text; *c; c++) /* a line break would begin another assignment */
		*c = (unsigned char)*c < ' ' ? ' ' : *c;
	if (strcmp(text, s->last_status) == 0) {
		sd_notify(0, what);
		return;
	}
	memcpy(s->last_status, text, sizeof(text));
	sd_notifyf(0, "%s\nSTATUS=%s", what, text);
}

static void tick_cb(void *arg)
{
	struct service *s = arg;

	notify_service_manager(s, "WATCHDOG=1"); /* has no effect if there is no watchdog */
	tick_set(&s->tick, s->period_ms);
}

void service_start(struct service *s, struct loop *loop, service_status_fn status, void *status_arg)
{
	uint64_t watchdog_us = 0;

	*s = (struct service){.period_ms = STATUS_MS, .status = status, .arg = status_arg};
	timer_init(&s->tick, loop, tick_cb, s);
	if (!getenv("NOTIFY_SOCKET"))
		return;
	if (sd_watchdog_enabled(0, &watchdog_us) > 0 && watchdog_us / 3000 < STATUS_MS)
		/* With a third of the timeout, the watchdog fires only if two messages are late. */
		s->period_ms = (int64_t)(watchdog_us / 3000);
	notify_service_manager(s, "READY=1");
	timer_set(&s->tick, s->period_ms < FIRST_MS ? s->period_ms : FIRST_MS);
}

void service_stop(struct service *s)
{
	timer_clear(&s->tick);
}

void service_still_starting(void)
{
	sd_notify(0, "EXTEND_TIMEOUT_USEC=120000000");
}

void service_stopping(void)
{
	sd_notify(0, "STOPPING=1\nSTATUS=ending");
}

void service_reloading(void)
{
	sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%" PRId64 "\nSTATUS=reading the configuration",
		clock_now_us());
}

void service_reloaded(struct service *s)
{
	s->last_status[0] = '\0';
	notify_service_manager(s, "READY=1");
}
