// SPDX-License-Identifier: MIT
#include "coordinator/api/person_names.h"

#include "coordinator/api/handlers.h"
#include "coordinator/registry/receivers/people_names.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

void person_names_of_channel(const struct api_request *r, const char *channel, json_t *item)
{
	const char *slash = strchr(channel, '/');

	if (!slash) /* coordinator.yml has no people */
		return;
	char *organization = mem_strndup(channel, (size_t)(slash - channel));
	const struct receiver_person *person = people_find_by_channel(
		r->coordinator->registry, caller_scope(r), organization, slash + 1);
	if (person) {
		const struct way *way = way_of(slash + 1, person->name);
		json_object_set_new(item, "person",
			json_pack("{s:o, s:s, s:s*}", "name",
				json_sprintf("%s/%s", organization, person->name), "title",
				people_title(person), "way", way ? way->type : NULL));
	}
	free(organization);
}

static void add_title(void *items, const struct channel_facts *facts)
{
	json_t *item;
	size_t i;

	if (!facts->title)
		return;
	json_array_foreach (items, i, item)
		if (text_same(member_text(item, "channel"), facts->name))
			json_object_set_new(item, "title", json_string(facts->title));
}

json_t *person_names_of_channels(const struct api_request *r, json_t *items)
{
	json_t *item;
	size_t i;

	json_array_foreach (items, i, item)
		person_names_of_channel(r, member_text_or_empty(item, "channel"), item);
	caller_each_channel(r, add_title, items);
	return items;
}

json_t *person_names_of_alert(const struct api_request *r, json_t *alert)
{
	return people_name_authors(r->coordinator->registry, caller_scope(r), alert);
}
