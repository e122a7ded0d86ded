// SPDX-License-Identifier: MIT
/*
 * Sends a page about the coordinator, or its end, from a process that has no store and therefore no
 * outbox. Each channel of coordinator.yml that can wake gets one attempt. The caller keeps the
 * progress, and decides when to try again.
 */
#ifndef QUORATE_NOTIFY_UNQUEUED_H
#define QUORATE_NOTIFY_UNQUEUED_H

#include "coordinator/notify/notify.h"

struct unqueued;

struct unqueued_setup {
	struct loop *loop;
	struct curl_loop *curl;
	const struct channel_conf *channels; /* borrowed during the call */
	size_t n_channels;
	enum event_type type; /* EVENT_DEGRADED or EVENT_RECOVERED */
	bool is_quiet;        /* it goes to all channels but those that can only wake */
	json_t *data;         /* borrowed during the call */
	const char *key;      /* names the message in all its attempts; borrowed during the call */
	/*
	 * Is read and updated. It has true for each channel that needs no further attempt, and a
	 * string for one whose recipients have the message in part.
	 */
	json_t *progress;
	/* Called from the loop when all attempts have ended, after they were freed. */
	void (*done)(void *arg, bool is_complete);
	void *arg;
};
struct unqueued *unqueued_start(const struct unqueued_setup *setup);
/* Cancels the attempts; DONE is not called. U may be NULL. */
void unqueued_stop(struct unqueued *u);

#endif
