// SPDX-License-Identifier: MIT
/*
 * /api/v1/session: a browser logs in with an API key, or with the secret of a link that another client of the same key has
 * asked for. A link is valid once and for two minutes, and a new one of the same key takes its place.
 */
#include "coordinator/api/pages/pages.h"

#include "coordinator/api/http/cookie.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define LINK_MS      INT64_C(120000)
#define SECRET_BYTES 20

struct login {
	char *key, *link;
};
static const struct field login_fields[] = {
	{.name = "key",
		.type = FIELD_STRING,
		.offset = offsetof(struct login, key),
		.flags = FIELD_SECRET,
		.min = 1,
		.max = 128,
		.doc = "An API key."},
	{.name = "link",
		.type = FIELD_STRING,
		.offset = offsetof(struct login, link),
		.flags = FIELD_SECRET,
		.min = 1,
		.max = 128,
		.doc = "Or the secret of a link that 'quorate dashboard' has printed."},
};
const struct schema login_schema = {.name = "login",
	.fields = login_fields,
	.n_fields = ARRAY_LEN(login_fields),
	.size_bytes = sizeof(struct login)};

/* ---- links that were not used yet; they need not outlive a restart */

/* Each key has at most one, so that no key can displace the link of another. */
static struct link {
	char secret[2 * SECRET_BYTES + 1];
	struct id key;
	int64_t until_ms;
	struct link *prev, *next;
} * links;

/* Ends the link of KEY, and those whose time is over. */
static void drop_links(const struct id *key)
{
	struct link *link, *next;

	DL_FOREACH_SAFE (links, link, next) {
		if (!id_equal(&link->key, key) && link->until_ms > clock_now_ms())
			continue;
		DL_DELETE(links, link);
		explicit_bzero(link, sizeof(*link));
		free(link);
	}
}

static const struct api_key *key_by_id(struct registry *registry, const struct id *id)
{
	for (const struct api_key *key = NULL; (key = registry_next_key(registry, key));)
		if (id_equal(&key->id, id))
			return key;
	return NULL;
}

/* The key whose link has SECRET; the link ends. */
static const struct api_key *use_link(struct registry *registry, const char *secret)
{
	const struct link *link;

	if (strlen(secret) != 2 * SECRET_BYTES)
		return NULL;
	DL_FOREACH (links, link) {
		if (link->until_ms <= clock_now_ms() ||
			!bytes_equal(link->secret, secret, 2 * SECRET_BYTES))
			continue;
		struct id key = link->key;
		drop_links(&key);
		return key_by_id(registry, &key);
	}
	return NULL;
}

static void handle_session_link(struct api_request *r)
{
	const char *base = r->coordinator->conf.url;
	struct link *link;
	char *url;

	if (web_files_n == 0) {
		api_problem(r, 409, "no-dashboard",
			"this coordinator was built without the dashboard (make WEB=0)", NULL);
		return;
	}
	drop_links(&r->key->id);
	link = mem_alloc(sizeof(*link));
	*link = (struct link){.key = r->key->id, .until_ms = clock_now_ms() + LINK_MS};
	DL_APPEND(links, link);
	rand_hex(link->secret, SECRET_BYTES);
	/* Browsers send nothing of what follows '#', so that no log on the way has it. */
	url = mem_printf("%s/#link=%s", base, link->secret);
	api_reply_json(
		r, 201, json_pack("{s:s, s:I}", "url", url, "valid_s", (json_int_t)LINK_MS / 1000));
	free(url);
}

/* ---- sessions */

/* LOG_OUT is taken: where the browser goes to log out of single sign-on; NULL: this is another session. */
static json_t *session_json(const struct api_key *key, int64_t until_wall_ms, json_t *log_out)
{
	json_t *organizations = json_null();
	char at[TIME_TEXT_SIZE];

	if (key->scope) {
		organizations = json_array();
		for (size_t i = 0; i < key->organizations.n; i++)
			json_array_append_new(
				organizations, json_string(key->organizations.item[i]));
		if (key->organizations.n == 0)
			json_array_append_new(organizations, json_string(key->organization));
	}
	return json_pack("{s:s, s:s, s:o, s:s?, s:o*}", "name", key->name, "role",
		role_names[key->rights], "organizations", organizations, "until",
		until_wall_ms == UNSET ? NULL : time_format(until_wall_ms, at), "log_out", log_out);
}

static void begin(struct api_request *r, const struct api_key *key)
{
	int64_t now_wall_ms = clock_wall_ms(), until_wall_ms = now_wall_ms + COOKIE_MS;
	char text[COOKIE_TEXT_SIZE], cookie[COOKIE_HEADER_SIZE], why[KEY_WHY_SIZE];

	if (!key) {
		api_problem(r, 403, "forbidden",
			"the key is unknown, or the link was already used or is older than two "
			"minutes",
			NULL);
	} else if (!registry_key_permits(key, &r->client, now_wall_ms, why)) {
		api_problem(r, 403, "forbidden", why, NULL);
	} else if (cookie_is_locked(r->coordinator->links, key)) {
		api_refuse(r, 429, "too-many-sessions",
			"this key has logged out more than %d times within 12 hours, and cannot log in for up to 12 hours; programs send the header Authorization instead",
			COOKIE_LOG_OUTS_MAX);
	} else {
		if (key->expires_wall_ms != UNSET && key->expires_wall_ms < until_wall_ms)
			until_wall_ms = key->expires_wall_ms;
		cookie_make(key, until_wall_ms, text);
		cookie_header(text, COOKIE_MS / 1000, api_header(r, "Origin"), cookie);
		api_set_header(r, "Set-Cookie", cookie);
		registry_key_used(r->coordinator->registry, key, now_wall_ms);
		api_reply_json(r, 201, session_json(key, until_wall_ms, NULL));
	}
}

/* The key that LOGIN proves to have; NULL: none. */
static const struct api_key *proven_key(struct registry *registry, const struct login *login)
{
	if (login->key)
		return registry_key(registry, login->key);
	return login->link ? use_link(registry, login->link) : NULL;
}

static void handle_session_create(struct api_request *r)
{
	struct problems problems = {0};
	struct login login = {0};

	if (schema_decode(&login_schema, SCHEMA_STRICT, r->body, &login, &problems) == 0 &&
		!login.key == !login.link)
		problems_add(&problems, "", "accepted: either key or link");
	if (problems.total)
		api_problem(r, 422, "invalid", problems.item[0].message, &problems);
	else
		begin(r, proven_key(r->coordinator->registry, &login));
	schema_clear(&login_schema, &login);
}

static void handle_session_get(struct api_request *r)
{
	const char *cookies = api_header(r, "Cookie");
	const struct cookie_places places = {r->coordinator->registry, r->coordinator->links};
	const char *leave = r->coordinator->conf.sign_on.log_out;
	int64_t until_wall_ms = UNSET;

	if (r->user) {
		api_reply_json(r, 200,
			session_json(r->key, UNSET, leave ? json_string(leave) : json_null()));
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

/* The browser forgets its cookie, also when the store fails, and a copy of it is worth nothing any more. */
static void handle_session_delete(struct api_request *r)
{
	const struct cookie_places places = {r->coordinator->registry, r->coordinator->links};
	struct store_batch *b = store_batch_new(r->coordinator->store);
	const char *cookies = api_header(r, "Cookie");

	if (cookies)
		cookie_end(&places, b, cookies);
	store_submit(r->coordinator->store, b, STORE_EVENTUALLY, ended_cb, r);
}

static const struct route routes[] = {
	{"POST", API_V1 "/session", "logIn", NO_KEY, handle_session_create, .takes = "login",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "session", .status = 201,
		.statuses = "403 422 429",
		.summary = "Logs a browser in: the answer sets a cookie, which is valid for 12 "
			   "hours."},
	{"GET", API_V1 "/session", "getSession", ROLE_VIEWER, handle_session_get,
		.by_organization = true, .gives = "session",
		.summary = "Whose key the request has, and what it may do."},
	{"DELETE", API_V1 "/session", "logOut", NO_KEY, handle_session_delete,
		.summary = "Takes the cookie away."},
	{"POST", API_V1 "/session/link", "createLink", ROLE_VIEWER, handle_session_link,
		.by_organization = true, .gives = "session_link", .status = 201, .statuses = "409",
		.summary = "Makes a link that logs a browser in with this key, once and within "
			   "two minutes."},
	{0},
};
const struct api_resource session_resource = {"sessions", routes};
