// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/receivers_people.h"

#include "coordinator/registry/internal.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static int check_names(const void *value, const char **why)
{
	const struct strings *names = value;

	for (size_t i = 0; i < names->n; i++)
		if (registry_check_name(&names->item[i], why) == -1)
			return -1;
	return 0;
}

// clang-format off
const struct way person_ways[WAY_COUNT] = {
	[WAY_EMAIL] = {"email", "email", "server", .example = "yuki@example.com"},
	[WAY_SMS] = {"sms", "twilio", "account", .ignores = "callback_url", .example = "+819012345678"},
	[WAY_PHONE] = {"phone", "twilio", "account", .needs = "callback_url", .ignores = "most_a_day", .example = "+819012345678"},
};

#define OF(member) offsetof(struct receiver_person, member)
static const struct field person_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .check = registry_check_name, .doc = "A short name such as yuki, by which routes and rotas refer to the person."},
	{.name = "title", .type = FIELD_STRING, .offset = OF(title), .min = 1, .max = 200,
	 .doc = "The full name."},
	{.name = "email", .type = FIELD_STRING, .offset = OF(address[WAY_EMAIL]), .min = 1, .max = 254,
	 .doc = "The address that receives emails."},
	{.name = "sms", .type = FIELD_STRING, .offset = OF(address[WAY_SMS]), .min = 1, .max = 32,
	 .doc = "The phone number that receives SMS, for example +819012345678."},
	{.name = "phone", .type = FIELD_STRING, .offset = OF(address[WAY_PHONE]), .min = 1, .max = 32,
	 .doc = "The phone number that is called, for example +819012345678."},
	{.name = "channels", .type = FIELD_STRINGS, .refers = "channel", .offset = OF(channels), .max = RECEIVERS_MAX,
	 .doc = "Other channels that reach this person, such as a direct chat."},
	{.name = "customer", .type = FIELD_BOOL, .offset = OF(customer), .flags = FIELD_SPARSE, .fallback = "false",
	 .doc = "The person is the customer. Emails, SMS and calls omit internal details, and error budget alerts are sent only by a route that names them."},
	{.name = "formerly", .type = FIELD_STRINGS, .offset = OF(formerly), .flags = FIELD_SPARSE, .max = RECEIVERS_MAX, .check = check_names,
	 .doc = "Former names of the person. Open alerts, queued messages and overrides follow to the new name."},
};
#undef OF
const struct schema receiver_person_schema = {.name = "person",
	.fields = person_fields, .n_fields = ARRAY_LEN(person_fields), .size_bytes = sizeof(struct receiver_person)};
// clang-format on

/* ---- channels */

const json_t *receivers_sender(const struct receivers *rc, const struct way *way)
{
	json_t *sender = item_with(rc ? rc->senders : NULL, "name", way->sender);

	return !way->needs || json_object_get(sender, way->needs) ? sender : NULL;
}

bool channel_needs_sender(const json_t *channel, const struct way *way)
{
	return json_object_get(channel, way->type) && !json_object_get(channel, way->account);
}

json_t *receivers_complete_channel(const struct receivers *rc, const json_t *channel)
{
	json_t *out = json_deep_copy(channel), *value;
	const char *key;

	for (const struct way *way = person_ways; way < person_ways + WAY_COUNT; way++) {
		if (!channel_needs_sender(channel, way))
			continue;
		json_object_foreach ((json_t *)(uintptr_t)receivers_sender(rc, way), key, value)
			if (!json_object_get(out, key) && !text_same(key, way->ignores))
				json_object_set(out, key, value);
	}
	return out;
}

json_t *receivers_way_channel(
	const struct receivers *rc, const char *name, const struct way *way, const char *address)
{
	json_t *channel = json_pack("{s:o, s:[s]}", "name", json_sprintf("%s.%s", name, way->type),
		       way->type, address),
	       *out = receivers_complete_channel(rc, channel);

	json_decref(channel);
	return out;
}

/* A former name that is in use again, or still, is ignored: its messages belong to somebody
 * else. */
json_t *person_channel(
	const struct receivers *rc, const struct receiver_person *person, enum person_way way)
{
	json_t *out =
		receivers_way_channel(rc, person->name, &person_ways[way], person->address[way]);

	if (person->customer)
		json_object_set_new(out, "customer", json_true());
	for (size_t i = 0; i < person->formerly.n; i++) {
		char *name = mem_printf("%s.%s", person->formerly.item[i], person_ways[way].type);

		if (!receivers_have(rc, name))
			json_array_append_new(
				member_or_add(out, "formerly", json_array), json_string(name));
		free(name);
	}
	return out;
}

json_t *receivers_channels(const struct receivers *rc)
{
	const struct receiver_person *people = rc->people.item;
	json_t *out = json_array(), *channel;
	size_t i;

	json_array_foreach (rc->channels, i, channel)
		json_array_append_new(out, receivers_complete_channel(rc, channel));
	for (i = 0; i < rc->people.n; i++)
		for (size_t k = 0; k < WAY_COUNT; k++)
			if (people[i].address[k] && receivers_sender(rc, &person_ways[k]))
				json_array_append_new(out, person_channel(rc, &people[i], k));
	return out;
}

/* ---- names */

const struct receiver_person *person_find(const struct receivers *rc, const char *name)
{
	const struct receiver_person *people = rc->people.item;

	for (size_t i = 0; i < rc->people.n; i++)
		if (strcmp(people[i].name, name) == 0)
			return &people[i];
	return NULL;
}

struct strings person_members(const struct receiver_person *person)
{
	struct strings out = {mem_array(WAY_COUNT + person->channels.n, sizeof(*out.item)), 0};

	for (size_t k = 0; k < WAY_COUNT; k++)
		if (person->address[k])
			out.item[out.n++] = mem_printf("%s.%s", person->name, person_ways[k].type);
	for (size_t i = 0; i < person->channels.n; i++)
		out.item[out.n++] = mem_strdup(person->channels.item[i]);
	return out;
}

const struct way *way_of(const char *name, const char *owner)
{
	size_t n = strlen(owner);

	if (strncmp(name, owner, n) != 0 || name[n] != '.')
		return NULL;
	for (const struct way *way = person_ways; way < person_ways + WAY_COUNT; way++)
		if (strcmp(name + n + 1, way->type) == 0)
			return way;
	return NULL;
}

/* Whether NAME is that of PERSON, or of the channel for one of the addresses, while the person is
 * called CALLED. */
static bool person_has_name(
	const struct receiver_person *person, const char *called, const char *name)
{
	const struct way *way = way_of(name, called);

	return way ? person->address[way - person_ways] != NULL : strcmp(name, called) == 0;
}

bool people_have_name(const struct receivers *rc, size_t n, const char *name)
{
	const struct receiver_person *people = rc->people.item;

	for (size_t i = 0; i < n; i++)
		if (person_has_name(&people[i], people[i].name, name))
			return true;
	return false;
}

char *people_renamed(const struct receivers *rc, const char *name)
{
	const struct receiver_person *people = rc->people.item;

	for (size_t i = 0; i < rc->people.n; i++)
		for (size_t k = 0; k < people[i].formerly.n; k++) {
			const char *called = people[i].formerly.item[k];

			if (person_has_name(&people[i], called, name))
				return mem_printf("%s%s", people[i].name, name + strlen(called));
		}
	return NULL;
}

void people_redact(json_t *people)
{
	json_t *person;
	size_t i;

	json_array_foreach (people, i, person)
		for (size_t k = 0; k < WAY_COUNT; k++)
			if (json_is_string(json_object_get(person, person_ways[k].type)))
				json_object_set_new(
					person, person_ways[k].type, json_string("[redacted]"));
}
