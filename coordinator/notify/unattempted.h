// SPDX-License-Identifier: MIT
/* Reads which messages were never attempted, and what may excuse that, for the watchdog. It changes
 * nothing in the outbox. */
#ifndef QUORATE_NOTIFY_UNATTEMPTED_H
#define QUORATE_NOTIFY_UNATTEMPTED_H

#include <stdint.h>

struct notify;

struct channel_backlog {
	const char *name; /* borrowed */
	bool has_messages;
	/* It has a reason not to begin an attempt now: it fails, is at its rate, or has an attempt
	 * under way, or nothing may be sent. */
	bool excused;
	int64_t digest_ms; /* the shortest time between its messages */
};
/* Calls FN with each channel. */
void notify_read_channels(const struct notify *notify,
	void (*fn)(void *arg, const struct channel_backlog *channel), void *arg);
/* The number of the oldest message about ALERT that waits for CHANNEL, if it was never attempted;
 * otherwise 0. Newer messages have higher numbers. */
int64_t notify_unattempted(const struct notify *notify, const char *channel, const char *alert);

#endif
