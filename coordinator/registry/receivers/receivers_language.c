// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/receivers_language.h"

#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <string.h>

static bool is_listed(const struct strings *names, const char *name)
{
	for (size_t i = 0; i < names->n; i++)
		if (strcmp(names->item[i], name) == 0)
			return true;
	return false;
}

/* The channel of CHANNELS that CHANNEL continues, under the same name or another one; NULL: it is
 * new. */
static const json_t *find_earlier(const json_t *channels, const json_t *channel)
{
	const json_t *formerly = json_object_get(channel, "formerly"), *name,
		     *found = item_with(channels, "name", member_text_or_empty(channel, "name"));
	size_t i;

	if (!found && json_is_string(formerly))
		return item_with(channels, "name", json_string_value(formerly));
	json_array_foreach (formerly, i, name)
		if (!found && json_is_string(name))
			found = item_with(channels, "name", json_string_value(name));
	return found;
}

/* CHANNELS are the complete ones of STORED. */
static bool follows(const struct receivers *stored, const json_t *channels, const json_t *channel)
{
	const json_t *earlier = find_earlier(channels, channel);

	return !member_text(channel, "language") &&
	       (!stored || !earlier || member_text(earlier, "language") ||
		       is_listed(&stored->follow_language, member_text_or_empty(earlier, "name")));
}

bool receivers_follows_language(const struct receivers *stored, const json_t *channel)
{
	if (member_text(channel, "language"))
		return false;
	if (!stored || is_listed(&stored->follow_language, member_text_or_empty(channel, "name")))
		return true;
	json_t *channels = receivers_channels(stored);
	bool result = follows(stored, channels, channel);

	json_decref(channels);
	return result;
}

void receivers_carry_languages(struct receivers *rc, const struct receivers *old)
{
	json_t *before = old ? receivers_channels(old) : NULL, *now = receivers_channels(rc),
	       *channel;
	struct strings *names = &rc->follow_language;
	size_t i;

	json_array_foreach (now, i, channel) {
		if (!follows(old, before, channel))
			continue;
		if (!names->item)
			names->item = mem_array(json_array_size(now), sizeof(*names->item));
		names->item[names->n++] = mem_strdup(member_text_or_empty(channel, "name"));
	}
	json_decref(now);
	json_decref(before);
}
