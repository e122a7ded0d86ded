// SPDX-License-Identifier: MIT
/*
 * Notifies the service manager (systemd, see sd_notify(3)) that this program is ready, what it is
 * doing, and, if the unit has a watchdog, that it is alive. The watchdog's messages come from the
 * loop, so a program whose loop hangs is ended and started again. Without a service manager nothing
 * happens.
 */
#ifndef QUORATE_BASE_SERVICE_H
#define QUORATE_BASE_SERVICE_H

#include "proto/base/loop.h"

#define SERVICE_STATUS_SIZE 256

/* Writes one line for `systemctl status` to TEXT. Called every few seconds. */
typedef void (*service_status_fn)(void *arg, char text[SERVICE_STATUS_SIZE]);

struct service {
	struct timer tick;
	int64_t period_ms;
	service_status_fn status;
	void *arg;
	char last_status[SERVICE_STATUS_SIZE];
};

/* Reports that the program is ready, and continues to report from LOOP until service_stop(). */
void service_start(
	struct service *s, struct loop *loop, service_status_fn status, void *status_arg);
/* Before service_start(): asks for two more minutes. */
void service_still_starting(void);
/* Reports that the program is about to exit. */
void service_stopping(void);
/* Stops reporting. */
void service_stop(struct service *s);
/* To be called before and after reading a changed configuration. */
void service_reloading(void);
void service_reloaded(struct service *s);

#endif
