// SPDX-License-Identifier: MIT
/* Short histories in which one action meets one kind of alert: alone, after a change of the alert, or before it. */
#ifndef QUORATE_TESTS_WHOLE_PAIRS_H
#define QUORATE_TESTS_WHOLE_PAIRS_H

#include "tests/whole/world.h"

struct pair_history {
	char name
		[64]; /* such as "slow/ack", "slow/change/ack" or "slow/ack/change"; "": there is no such pair */
	enum kind kind; /* the history is void unless VERB meets an alert of this kind */
	enum verb verb;
	struct history history;
};

int pairs_count(void);
void pairs_make(struct pair_history *out, int index);

#endif
