// SPDX-License-Identifier: MIT
/* What the keys of a call do. Pure. */
#ifndef QUORATE_NOTIFY_PHONE_KEYS_H
#define QUORATE_NOTIFY_PHONE_KEYS_H

#include "coordinator/notify/channels/phone_words.h"

/* Zero at the beginning of a call. */
struct phone_keys {
	bool nine;    /* the last key was a first 9 */
	bool settled; /* the channel places no further call about these alerts */
};

struct phone_step {
	enum callback_act act;
	enum phone_phrase phrase; /* what is said next */
};

/* The person has pressed KEY. HAS_NEXT_NUMBER: the channel has another number to call in this
 * round. */
struct phone_step phone_keys_press(
	struct phone_keys *keys, char key, const struct call_offer *offer, bool has_next_number);

#endif
