// SPDX-License-Identifier: MIT
/* /api/v1/sessions: everybody lists and ends the sessions of their own key, and an admin those of
 * the keys that it manages. */
#include "coordinator/api/people.h"

#include "coordinator/api/http/cookie.h"
#include "coordinator/registry/object.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/rand.h"

static bool manages(const struct api_request *r, const struct api_key *key)
{
	return key && (key == r->key || (r->key->rights >= ROLE_ADMIN &&
						object_is_owned(&key_type, key, r->scope)));
}

static json_t *session_item(struct listing *l, const struct id *id)
{
	const struct coordinator *c = l->r->coordinator;
	char text[ID_TEXT_SIZE], key_id[ID_TEXT_SIZE], at[3][TIME_TEXT_SIZE];
	struct browser_session s, own;
	const struct api_key *key =
		sessions_get(c->links, id, &s) ? objects_get(c->registry, &key_type, &s.key) : NULL;

	if (!key)
		return NULL;
	return json_pack("{s:s, s:s, s:s, s:s, s:s?, s:s, s:s, s:s?, s:b}", "id",
		id_format(id, text), "name", key->name, "key", id_format(&key->id, key_id), "kind",
		session_kind_names[s.kind], "device", s.device[0] ? s.device : NULL, "created_at",
		time_format(id_wall_ms(id), at[0]), "used_at", time_format(s.used_wall_ms, at[1]),
		"until", s.until_wall_ms == UNSET ? NULL : time_format(s.until_wall_ms, at[2]),
		"current",
		cookie_stored(c->links, api_header(l->r, "Cookie"), &own) && id_equal(&own.id, id));
}

static void handle_sessions_list(struct api_request *r)
{
	struct buf ids;

	buf_init(&ids, LIST_MAX_BYTES);
	OBJECTS_FOREACH (r->coordinator->registry, &key_type, const struct api_key, key)
		if (manages(r, key))
			(void)sessions_of(r->coordinator->links, key, &ids);
	listing_start_ids(r, &ids, session_item);
}

void reply_revoked(void *request, enum store_error error)
{
	if (error == STORE_OK)
		api_reply_empty(request, 204);
	else
		reply_not_stored(request);
}

/* The request may repeat one that has ended the session in memory only. */
static void missing_cb(void *request, enum store_error error)
{
	if (error == STORE_OK)
		reply_not_found(request, "session");
	else
		reply_not_stored(request);
}

static void handle_sessions_delete(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct browser_session s;
	struct id id;

	if (id_parse(r->params[0], &id) == -1 || !sessions_get(c->links, &id, &s) ||
		!manages(r, objects_get(c->registry, &key_type, &s.key))) {
		when_stored(r, missing_cb);
		return;
	}
	log_info("session.ended id=%s by=%s", r->params[0], log_quote(r->by));
	secret_urls_revoke(c->links, &id, reply_revoked, r);
}

static const struct route routes[] = {
	{"GET", API_V1 "/sessions", "listSessions", ROLE_VIEWER, handle_sessions_list,
		.by_organization = true, .gives = "[listed_session]",
		.summary = "The browser sessions of this key; for an admin, of all keys that it "
			   "manages."},
	{"DELETE", API_V1 "/sessions/{session}", "endSession", ROLE_VIEWER, handle_sessions_delete,
		.by_organization = true,
		.summary = "Ends a session: its browser is logged out at once."},
	{0},
};
const struct api_resource sessions_resource = {"sessions", routes};
