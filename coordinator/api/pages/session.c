// SPDX-License-Identifier: MIT
/*
 * /api/v1/session: a browser logs in with an API key, or with the secret of a link that another
 * client of the same key has asked for. A link is valid once and for two minutes, and a new one of
 * the same key takes its place.
 */
#include "coordinator/api/pages/pages.h"

#include "coordinator/api/http/cookie.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/object.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define LINK_MS      INT64_C(120000)
#define SECRET_BYTES 20

struct login {
	char *key, *link;
	bool stay;
};
// clang-format off
#define STAY_FIELD \
	{.name = "stay", .type = FIELD_BOOL, .offset = offsetof(struct login, stay), \
		.doc = "The session lasts 30 days instead of 12 hours."}
static const struct field login_fields[] = {
	{.name = "key", .type = FIELD_STRING, .offset = offsetof(struct login, key), .flags = FIELD_SECRET, .min = 1, .max = 128,
		.doc = "An API key."},
	{.name = "link", .type = FIELD_STRING, .offset = offsetof(struct login, link), .flags = FIELD_SECRET, .min = 1, .max = 128,
		.doc = "Or the secret of a link that 'quorate dashboard' has printed."},
	STAY_FIELD,
};
const struct schema login_schema = {.name = "login", .fields = login_fields, .n_fields = ARRAY_LEN(login_fields),
	.size_bytes = sizeof(struct login)};
// clang-format on
static const struct field link_request_fields[] = {STAY_FIELD};
const struct schema link_request_schema = {.name = "link_request",
	.fields = link_request_fields,
	.n_fields = ARRAY_LEN(link_request_fields),
	.size_bytes = sizeof(struct login)};

/* ---- links that were not used yet; they need not outlive a restart */

/* Each key has at most one, so that no key can displace the link of another. */
static struct link {
	char secret[2 * SECRET_BYTES + 1];
	struct id key;
	int64_t until_ms;
	bool stay;
	struct link *prev, *next;
} * links;

/* Ends the link of KEY, and those whose time is over. Returns whether KEY had a valid one. */
static bool drop_links(const struct id *key)
{
	struct link *link, *next;
	bool had = false;

	DL_FOREACH_SAFE (links, link, next) {
		if (!id_equal(&link->key, key) && link->until_ms > clock_now_ms())
			continue;
		had = had || link->until_ms > clock_now_ms();
		DL_DELETE(links, link);
		explicit_bzero(link, sizeof(*link));
		free(link);
	}
	return had;
}

/* The key whose link has SECRET; the link ends. *STAY is set if the link is for a long session. */
static const struct api_key *use_link(struct registry *registry, const char *secret, bool *stay)
{
	const struct link *link;

	if (strlen(secret) != 2 * SECRET_BYTES)
		return NULL;
	DL_FOREACH (links, link) {
		if (link->until_ms <= clock_now_ms() ||
			!bytes_equal(link->secret, secret, 2 * SECRET_BYTES))
			continue;
		struct id key = link->key;
		*stay = *stay || link->stay;
		(void)drop_links(&key);
		return objects_get(registry, &key_type, &key);
	}
	return NULL;
}

static void handle_session_link(struct api_request *r)
{
	const char *base = r->coordinator->conf.url;
	struct problems problems = {0};
	struct login in = {0};
	struct link *link;
	char *url;

	if (web_files_n == 0) {
		api_refuse(r, 409, "no-dashboard",
			"this coordinator was built without the dashboard (make WEB=0)");
		return;
	}
	if (r->body &&
		schema_decode(&link_request_schema, SCHEMA_STRICT, r->body, &in, &problems) == -1) {
		api_problem(r, 422, "invalid", problems.item[0].message, &problems);
		return;
	}
	bool replaced = drop_links(&r->key->id);
	link = mem_alloc(sizeof(*link));
	*link = (struct link){
		.key = r->key->id, .until_ms = clock_now_ms() + LINK_MS, .stay = in.stay};
	DL_APPEND(links, link);
	rand_hex(link->secret, SECRET_BYTES);
	/* Browsers send nothing of what follows '#', so that no log on the way has it. */
	url = mem_printf("%s/#link=%s", base, link->secret);
	api_reply_json(r, 201,
		json_pack("{s:s, s:I, s:b}", "url", url, "valid_s", (json_int_t)LINK_MS / 1000,
			"replaced", replaced));
	free(url);
}

/* ---- sessions */

/* Takes ownership of LOG_OUT, the provider's logout URL. It is NULL without single sign-on. */
static json_t *session_json(const struct api_key *key, int64_t until_wall_ms, json_t *log_out)
{
	json_t *organizations = json_null();

	if (key->scope)
		organizations = key->organizations.n > 0 ? json_strings(&key->organizations)
							 : json_pack("[s]", key->organization);
	return json_pack("{s:s, s:o, s:s, s:o, s:o, s:o*}", "name", key->name, "key",
		json_id(&key->id), "role", role_names[key->rights], "organizations", organizations,
		"until", json_time(until_wall_ms), "log_out", log_out);
}

/* A session on its way into the store. Its key may be removed meanwhile, so both outcomes are
 * prepared. */
struct beginning {
	struct api_request *r;
	session_begun_fn done;
	struct id id;
	struct {
		char cookie[COOKIE_HEADER_SIZE];
		json_t *session;
	} stored, unstored;
};

static json_t *stored_json(const struct api_key *key, const struct browser_session *s)
{
	json_t *out = session_json(key, s->until_wall_ms, NULL);

	json_object_set_new(out, "kind", json_string(session_kind_names[s->kind]));
	return out;
}

static void stored_cb(void *arg, enum store_error error)
{
	struct beginning *g = arg;
	struct coordinator *c = g->r->coordinator;
	bool ok = error == STORE_OK;

	if (!ok)
		secret_urls_revoke(c->links, &g->id, NULL, NULL);
	api_set_header(g->r, "Set-Cookie", ok ? g->stored.cookie : g->unstored.cookie);
	json_decref(ok ? g->unstored.session : g->stored.session);
	g->done(g->r, ok ? g->stored.session : g->unstored.session);
	explicit_bzero(g, sizeof(*g));
	free(g);
}

void session_begin(struct api_request *r, const struct api_key *key, enum session_kind kind,
	const char *origin, session_begun_fn done)
{
	struct coordinator *c = r->coordinator;
	struct browser_session s = sessions_make(key, kind, api_header(r, "User-Agent"));
	int64_t signed_until_wall_ms = sessions_make(key, SESSION_SHORT, NULL).until_wall_ms;
	struct beginning *g = mem_alloc(sizeof(*g));
	struct store_batch *b = store_batch_new(c->store);
	char text[COOKIE_TEXT_SIZE];

	*g = (struct beginning){.r = r, .done = done, .id = s.id};
	cookie_make(key, signed_until_wall_ms, text);
	cookie_header(text, COOKIE_MS / 1000, origin, g->unstored.cookie);
	g->unstored.session = session_json(key, signed_until_wall_ms, NULL);
	rand_hex(text, SECRET_BYTES);
	cookie_header_of(&s, text, origin, g->stored.cookie);
	g->stored.session = stored_json(key, &s);
	sessions_put(c->links, b, &s, text);
	registry_key_used(c->registry, key, s.used_wall_ms);
	store_submit(c->store, b, STORE_EVENTUALLY, stored_cb, g);
}

static void reply_session(struct api_request *r, json_t *session)
{
	api_reply_json(r, 201, session);
}

static void log_in(struct api_request *r, const struct api_key *key, bool stay)
{
	char why[KEY_WHY_SIZE];

	if (!key) {
		api_refuse(r, 403, "forbidden",
			"the key is unknown, or the link was already used, is older than two minutes, or was replaced by a newer link of the same key");
	} else if (!registry_key_permits(key, &r->client, clock_wall_ms(), why)) {
		api_problem(r, 403, "forbidden", why, NULL);
	} else if (cookie_is_locked(r->coordinator->links, key)) {
		api_refuse(r, 429, "too-many-sessions",
			"this key has logged out more than %d times within 12 hours, and cannot log in for up to 12 hours; programs send the header Authorization instead",
			COOKIE_LOG_OUTS_MAX);
	} else {
		session_begin(r, key, stay ? SESSION_LONG : SESSION_SHORT, api_header(r, "Origin"),
			reply_session);
	}
}

/* The key that LOGIN proves to have; NULL: none. */
static const struct api_key *proven_key(struct registry *registry, struct login *login)
{
	if (login->key)
		return registry_key(registry, login->key);
	return login->link ? use_link(registry, login->link, &login->stay) : NULL;
}

static void handle_session_create(struct api_request *r)
{
	struct problems problems = {0};
	struct login login = {0};

	if (schema_decode(&login_schema, SCHEMA_STRICT, r->body, &login, &problems) == 0 &&
		!login.key == !login.link)
		problems_add(&problems, "", "accepted: either key or link");
	if (problems.total) {
		api_problem(r, 422, "invalid", problems.item[0].message, &problems);
	} else {
		const struct api_key *key = proven_key(r->coordinator->registry, &login);

		log_in(r, key, login.stay);
	}
	schema_clear(&login_schema, &login);
}

static void handle_session_get(struct api_request *r)
{
	const char *cookies = api_header(r, "Cookie");
	const struct cookie_places places = {r->coordinator->registry, r->coordinator->links};
	const char *leave = r->coordinator->conf.sign_on.log_out;
	int64_t until_wall_ms = UNSET;
	struct browser_session s;

	if (r->user) {
		api_reply_json(r, 200,
			session_json(r->key, UNSET, leave ? json_string(leave) : json_null()));
		return;
	}
	if (cookie_stored(places.links, cookies, &s) && id_equal(&s.key, &r->key->id)) {
		api_reply_json(r, 200, stored_json(r->key, &s));
		return;
	}
	if (cookies)
		(void)cookie_key(&places, cookies, clock_wall_ms(), &until_wall_ms);
	api_reply_json(r, 200, session_json(r->key, until_wall_ms, NULL));
}

static void ended_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	char cookie[COOKIE_HEADER_SIZE];

	cookie_header("", 0, api_header(r, "Origin"), cookie);
	api_set_header(r, "Set-Cookie", cookie);
	if (error == STORE_OK)
		api_reply_empty(r, 204);
	else
		reply_not_stored(r);
}

/* The browser forgets its cookie, also when the store fails, and a copy of it is worth nothing any
 * more. */
static void handle_session_delete(struct api_request *r)
{
	const struct cookie_places places = {r->coordinator->registry, r->coordinator->links};
	struct store_batch *b = store_batch_new(r->coordinator->store);
	const char *cookies = api_header(r, "Cookie");

	if (cookies)
		cookie_end(&places, b, cookies);
	store_submit(r->coordinator->store, b, STORE_EVENTUALLY, ended_cb, r);
}

// clang-format off
static const struct route routes[] = {
	{"POST", API_V1 "/session", "logIn", NO_KEY, handle_session_create, .takes = "login", .body_max_bytes = BODY_SMALL_BYTES,
		.gives = "session", .status = 201, .statuses = "403 422 429",
		.summary = "Logs a browser in: the response sets a cookie, which is valid for 12 hours or 30 days."},
	{"GET", API_V1 "/session", "getSession", ROLE_VIEWER, handle_session_get, .by_organization = true, .gives = "session",
		.summary = "The key of the request, and its permissions."},
	{"DELETE", API_V1 "/session", "logOut", NO_KEY, handle_session_delete,
		.summary = "Logs a browser out by clearing its cookie."},
	{"POST", API_V1 "/session/link", "createLink", ROLE_VIEWER, handle_session_link, .by_organization = true,
		.takes = "link_request", .body_max_bytes = BODY_SMALL_BYTES, .body_optional = true, .gives = "session_link",
		.status = 201, .statuses = "409 422",
		.summary = "Creates a link that logs a browser in with this key, once and within two minutes. It replaces the key's previous link."},
	{0},
};
// clang-format on
const struct api_resource session_resource = {"sessions", routes};
