// SPDX-License-Identifier: MIT
/*
 * The warning about a pager that gets another address during an incident. Nothing is sent to the
 * previous address, and quorate cannot tell a new token from another service.
 */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/notify/channel.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* The member with the address of CHANNEL, if it is a pager; otherwise NULL. */
static json_t *pager_address(const json_t *channel)
{
	const struct channel_type *type = channel ? channel_type_written(channel) : NULL;

	return type && !type->for_people ? json_object_get(channel, type->options->name) : NULL;
}

/* The channel of NOW that has the name NAME, or had it; NULL: there is none. */
static const json_t *find_successor(const struct receivers *now, const char *name)
{
	const json_t *channel = item_with(now->channels, "name", name), *former;

	for (size_t i = 0, k; !channel && i < json_array_size(now->channels); i++)
		json_array_foreach (
			json_object_get(json_array_get(now->channels, i), "formerly"), k, former)
			if (text_same(json_string_value(former), name))
				channel = json_array_get(now->channels, i);
	return channel;
}

/* The incidents are known by the name of BEFORE until the planner has seen a rename. */
static void warn_if_open(
	struct review *v, const char *organization, const json_t *before, const json_t *after)
{
	const json_t *const channels[] = {before, after};
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_LEN(channels) && n == 0; i++) {
		char *name = mem_printf("%s/%s", organization, member_text(channels[i], "name"));
		n = alerts_count_incidents(v->c->alerts, name);
		free(name);
	}
	if (n > 0)
		findings_addf(v,
			&(struct warning_subject){
				"channel", organization, member_text(after, "name"), NULL},
			"receiver",
			"it has open incidents, and sends nothing more to its previous address; if the new one belongs to another service, resolve them in the previous one");
}

void incidents_examine_receivers(
	struct review *v, const struct receivers *old, const struct receivers *now)
{
	const json_t *before;
	size_t i;

	json_array_foreach (old ? old->channels : NULL, i, before) {
		const json_t *after = pager_address(before)
					      ? find_successor(now, member_text(before, "name"))
					      : NULL;
		if (after && !json_equal(pager_address(before), pager_address(after)))
			warn_if_open(v, now->organization, before, after);
	}
}

void incidents_examine_secret(struct review *v, const struct receivers *rc, const char *secret)
{
	const json_t *channel;
	size_t i;

	json_array_foreach (rc->channels, i, channel) {
		const char *name = member_text(pager_address(channel), "secret");
		if (name && text_same(secret_name_short(name), secret_name_short(secret)))
			warn_if_open(v, rc->organization, channel, channel);
	}
}
