// SPDX-License-Identifier: MIT
/* A probe's connection to the coordinator: the real protocol over a link in memory. */
#ifndef QUORATE_TESTS_WHOLE_UPLINK_H
#define QUORATE_TESTS_WHOLE_UPLINK_H

#include "proto/base/loop.h"
#include "proto/messages.h"

struct uplink {
	/* These are set by the probe. The strings are borrowed, and `host` may be NULL. */
	const char *name, *token, *host;
	struct id boot;
	int64_t delay_ms; /* each way */
	bool fails_self_test;
	bool may_be_rejected; /* it then connects again; otherwise a rejection ends the process */
	void (*announce)(struct capabilities *can); /* adds capabilities; may be NULL */
	void (*take_orders)(void *arg, const struct orders *orders);
	void (*welcomed)(void *arg); /* may be NULL */
	void *arg;

	struct loop *loop;
	uint32_t pipe;        /* new for each connection; messages of earlier ones are dropped */
	char *session;        /* NULL: it is not connected */
	struct timer contact; /* the next hello or heartbeat */
	struct link_held *in_transit;
};

void uplink_init(struct uplink *u, struct loop *loop);
/* Says hello after IN_MS. */
void uplink_connect(struct uplink *u, int64_t in_ms);
/* Has to precede the end of U. */
void uplink_disconnect(struct uplink *u);
/* Sends the results and suspicions in REPORT. U has a session. */
void uplink_report(struct uplink *u, struct report report);

#endif
