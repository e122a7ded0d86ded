// SPDX-License-Identifier: MIT
/* People: what is stored about one, and forgetting it. People are known by the names that keys,
 * contacts, receivers and comments give them. */
#include "coordinator/api/people.h"

#include "coordinator/registry/object.h"
#include "coordinator/registry/receivers/people_traces.h"
#include "coordinator/registry/access/sessions.h"
#include "coordinator/statuspages/subscribers.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <string.h>

#define FOUND_MAX 1000 /* alerts, and as many entries of the audit log */
#define SOMEBODY  "somebody"

static bool is_held_by(const struct api_key *key, const char *person)
{
	return text_same(key->name, person) || text_same(key->owner, person) ||
	       text_same(key->user, person);
}

static void mention_sessions(
	const struct secret_urls *links, const struct api_key *key, json_t *mentions)
{
	char began[TIME_TEXT_SIZE], used[TIME_TEXT_SIZE];
	struct browser_session s;
	struct buf ids;

	buf_init(&ids, LIST_MAX_BYTES);
	for (size_t i = 0, n = sessions_of(links, key, &ids); i < n; i++)
		if (sessions_get(links, (const struct id *)ids.data + i, &s))
			json_array_append_new(
				mentions, json_pack("{s:s, s:o}", "what", "has the session", "name",
						  json_sprintf("%s (began %s, last used %s)",
							  s.device[0] ? s.device : "unknown device",
							  time_format(id_wall_ms(&s.id), began),
							  time_format(s.used_wall_ms, used))));
	buf_clear(&ids);
}

static json_t *mentions_of(struct coordinator *c, const char *person)
{
	json_t *mentions = registry_person(c->registry, person);

	traces_mention(c->registry, person, mentions);
	invitations_mention(c, person, mentions);
	subscribers_describe(c->statuspages, person, mentions);
	OBJECTS_FOREACH (c->registry, &key_type, const struct api_key, key)
		if (is_held_by(key, person))
			mention_sessions(c->links, key, mentions);
	return mentions;
}

/* The members NAME of the rows that have one; a new array. */
static json_t *rows_of(const json_t *list, const char *name)
{
	json_t *out = json_array(), *row;
	size_t i;

	json_array_foreach (list, i, row)
		if (json_object_get(row, name))
			json_array_append_new(out, json_copy(json_object_get(row, name)));
	return out;
}

static void person_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	json_t *alerts, *changes, *change;
	size_t i;

	if (!require_rows(r, list))
		return;
	alerts = rows_of(list, "alert");
	changes = rows_of(list, "change");
	traces_filter(changes, r->params[0]);
	json_array_foreach (changes, i, change)
		json_object_del(change, "operator"); /* only the audit log's filter needs it */
	api_reply_json(r, 200,
		json_pack("{s:s, s:o, s:o, s:o}", "name", r->params[0], "registered",
			mentions_of(r->coordinator, r->params[0]), "alerts", alerts, "changes",
			changes));
}

static void handle_person_get(struct api_request *r)
{
	store_query_person(r->coordinator->store, r->params[0], FOUND_MAX, person_cb, r);
}

static bool is_key(struct registry *registry, const char *name)
{
	OBJECTS_FOREACH (registry, &key_type, const struct api_key, key)
		if (strcmp(key->name, name) == 0)
			return true;
	return false;
}

/* Erasing an address that is in use would leave alerts without their recipient. */
static bool refuse_receiver(struct api_request *r, const char *person)
{
	json_t *mentions = json_array();

	traces_mention(r->coordinator->registry, person, mentions);
	const char *first = member_text(json_array_get(mentions, 0), "name");
	bool refused = first != NULL;

	if (refused)
		api_refuse(r, 409, "conflict",
			"the receivers still have this person (%.400s); remove the person there first, for example with 'quorate receivers edit'",
			first);
	json_decref(mentions);
	return refused;
}

static void forget_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	struct coordinator *c = r->coordinator;
	const char *person = r->params[0];
	struct store_batch *b;
	json_t *changes;

	if (is_key(c->registry, person)) {
		api_refuse(r, 409, "conflict",
			"an API key has this name, and would write it again; remove the key first");
		return;
	}
	if (refuse_receiver(r, person) || !require_rows(r, list))
		return;
	log_info("person.forgotten by=%s", log_quote(r->by));
	b = store_batch_new(c->store);
	OBJECTS_FOREACH (c->registry, &key_type, const struct api_key, key)
		if (is_held_by(key, person))
			sessions_end_all(c->links, b, key);
	invitations_forget(c, person, SOMEBODY, b);
	registry_forget_person(c->registry, person, SOMEBODY, b);
	changes = rows_of(list, "change");
	traces_erase(changes, person, SOMEBODY, b);
	json_decref(changes);
	subscribers_forget(c->statuspages, person, b);
	alerts_rename_person(c->alerts, person, SOMEBODY);
	store_rename_person(b, person, SOMEBODY);
	/* Memory has changed, so a second attempt would not find the objects that have to be
	 * stored. */
	store_submit(c->store, b, STORE_EVENTUALLY, reply_revoked, r);
}

static void handle_person_delete(struct api_request *r)
{
	store_query_person(r->coordinator->store, r->params[0], FOUND_MAX, forget_cb, r);
}

static const struct route routes[] = {
	{"GET", API_V1 "/people/{person}", "getPerson", ROLE_OPERATOR, handle_person_get,
		.gives = "person", .statuses = "503",
		.summary =
			"What is stored about a person: keys, sessions, contacts, addresses, alerts, changes."},
	{"DELETE", API_V1 "/people/{person}", "forgetPerson", ROLE_OPERATOR, handle_person_delete,
		.statuses = "409 503",
		.summary = "Replaces the name of a person by 'somebody' in everything that is "
			   "stored."},
	{0},
};
const struct api_resource people_resource = {"coordinator", routes};
