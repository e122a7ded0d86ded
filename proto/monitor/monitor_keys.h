// SPDX-License-Identifier: MIT
/* The keys that a monitor has in its URLs, by the test of url_keys.h. */
#ifndef QUORATE_PROTO_MONITOR_KEYS_H
#define QUORATE_PROTO_MONITOR_KEYS_H

#include "proto/base/needles.h"
#include "quorate/monitor.h"

#include <stdint.h>

/* A shorter key could be any word, so it is hidden only in its URL. */
constexpr size_t KEY_SEARCHED_MIN_BYTES = 8;

enum key_search : uint8_t {
	KEYS_IN_RESULTS, /* also parts of a key, since a response is cut */
	KEYS_IN_WRITING, /* only whole keys, since one may have ordinary words */
	KEYS_GUESSABLE   /* only whole keys with a known name; the others are random */
};

bool monitor_has_url_keys(const struct monitor *m);
/* Adds the keys of M to NEEDLES. */
void monitor_add_url_keys(struct needles *needles, const struct monitor *m, enum key_search search);
/* Adds one key, of which the first SHOWN_BYTES may be shown. */
void monitor_add_url_key(struct needles *needles, const char *value, size_t n, size_t shown_bytes,
	enum key_search search);

#endif
