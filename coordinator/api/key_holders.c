// SPDX-License-Identifier: MIT
/*
 * Who holds an API key: a person, a wall screen or a program. The dashboard lists a login together
 * with the person of the receivers whom it belongs to. This is for display only, and grants
 * nothing.
 */
#include "coordinator/api/people.h"

#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/registry/access/sessions.h"
#include "proto/base/text.h"

json_t *key_person(struct registry *r, const char *scope, const char *name, const char *owner)
{
	for (const struct receivers *rc = NULL; (rc = registry_next_receivers(r, rc));) {
		const struct receiver_person *people = rc->people.item;

		/* The holder of a key for all organizations is on the operator's team, and no
		 * customer of the same name. */
		if (!registry_owns(scope ? scope : ORGANIZATION_DEFAULT, rc->organization))
			continue;
		for (size_t i = 0; i < rc->people.n; i++)
			if (owner ? text_same(people[i].name, owner)
				  : text_same(people[i].name, name) ||
						text_same(people[i].title, name))
				return json_sprintf("%s/%s", rc->organization, people[i].name);
	}
	return owner ? key_person(r, scope, name, NULL) : NULL;
}

void key_describe_holder(const struct coordinator *c, const struct api_key *key, json_t *out)
{
	bool invited = text_same(key->purpose, KEY_PURPOSE_PERSON);

	if (text_same(key->purpose, KEY_PURPOSE_SCREEN)) {
		json_set_text(out, "holder", "screen");
		return;
	}
	/* The owner of any other key is only responsible for it. */
	json_t *person =
		key_person(c->registry, key->scope, key->name, invited ? key->owner : NULL);
	bool personal = invited || person || key->user || sessions_of(c->links, key, NULL) > 0;

	json_set_text(out, "holder", personal ? "person" : "program");
	if (person)
		json_object_set_new(out, "person", person);
}
