// SPDX-License-Identifier: MIT
#include "proto/monitor/monitor_keys.h"

#include "proto/base/url_keys.h"
#include "proto/monitor/monitor.h"

constexpr size_t KEY_WINDOW = 12;

/* The URLs of M are numbered from 0. *OUT may be NULL. Returns false after the last one. */
static bool get_url(const struct monitor *m, size_t i, const char **out)
{
	const char *const fixed[] = {m->target, m->expect->final_url, m->request->auth.token_url};
	const struct journey_step *steps = m->steps.item;

	if (check_traits(m->type)->target != TARGET_URL || i >= ARRAY_LEN(fixed) + m->steps.n)
		return false;
	*out = i < ARRAY_LEN(fixed) ? fixed[i] : steps[i - ARRAY_LEN(fixed)].url;
	return true;
}

bool monitor_has_url_keys(const struct monitor *m)
{
	const char *url;

	for (size_t i = 0; get_url(m, i, &url); i++)
		if (url_keys_next(url, &(struct url_key){}))
			return true;
	return false;
}

void monitor_add_url_key(struct needles *needles, const char *value, size_t n, size_t shown_bytes,
	enum key_search search)
{
	if (n >= KEY_SEARCHED_MIN_BYTES && n - shown_bytes >= KEY_SEARCHED_MIN_BYTES)
		needles_add(needles, value + shown_bytes, n - shown_bytes,
			search == KEYS_IN_RESULTS ? KEY_WINDOW : n);
}

void monitor_add_url_keys(struct needles *needles, const struct monitor *m, enum key_search search)
{
	const char *url;

	for (size_t i = 0; get_url(m, i, &url); i++)
		for (struct url_key key = {}; url_keys_next(url, &key);)
			if (key.is_named || search != KEYS_GUESSABLE)
				monitor_add_url_key(needles, key.value.at, key.value.n,
					key.value.n - key.hidden.n, search);
}
