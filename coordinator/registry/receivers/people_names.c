// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/people_names.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

#define LINK_SUFFIX " (link)" /* of an author, see ack_links.c */

const struct receiver_person *people_find_by_channel(
	struct registry *r, const char *scope, const char *organization, const char *channel)
{
	const struct receivers *rc =
		registry_owns(scope, organization) ? registry_receivers(r, organization) : NULL;
	const struct receiver_person *found = NULL;

	for (size_t i = 0; rc && i < rc->people.n; i++) {
		const struct receiver_person *person =
			(const struct receiver_person *)rc->people.item + i;
		const struct way *way = way_of(channel, person->name);

		if (way && person->address[way - person_ways])
			return person;
		if (!strings_have(&person->channels, channel))
			continue;
		if (found)
			return NULL;
		found = person;
	}
	return found;
}

const char *people_title(const struct receiver_person *person)
{
	return person->title ? person->title : person->name;
}

/* An author lacks the organization of the channel: that of the alert, or the provider's. If both
 * fit, no name is given. */
static void name_author(struct registry *r, const char *scope, const char *organization,
	const char *by, json_t *names)
{
	size_t n = by ? strlen(by) : 0, suffix = strlen(LINK_SUFFIX);

	if (n <= suffix || strcmp(by + n - suffix, LINK_SUFFIX) != 0)
		return;
	char *channel = mem_strndup(by, n - suffix);
	const struct receiver_person *own = people_find_by_channel(r, scope, organization, channel),
				     *provider = people_find_by_channel(
					     r, scope, ORGANIZATION_DEFAULT, channel);
	if (own ? !provider || provider == own : provider != NULL)
		json_object_set_new(names, by, json_string(people_title(own ? own : provider)));
	free(channel);
}

json_t *people_name_authors(struct registry *r, const char *scope, json_t *alert)
{
	const char *organization = member_text_or_empty(alert, "organization");
	json_t *names = json_object(), *act;
	size_t i;

	name_author(r, scope, organization, member_text(alert, "acknowledged_by"), names);
	json_array_foreach (json_object_get(alert, "past_acts"), i, act)
		name_author(r, scope, organization, member_text(act, "by"), names);
	if (json_object_size(names) > 0) {
		json_t *copy = json_copy(alert); /* the original may be shared */
		json_decref(alert);
		alert = copy;
		json_object_set(alert, "names", names);
	}
	json_decref(names);
	return alert;
}
