// SPDX-License-Identifier: MIT
#include "coordinator/registry/access/sessions.h"

#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <string.h>

#define WHAT          "login"
#define IDS_MAX_BYTES (SECRET_URLS_PER_OWNER_MAX * sizeof(struct id))

const char *const session_kind_names[] = {"short", "long", "wall", NULL};

/* ---- devices. A user agent also names the browsers that it derives from, so the first row that
 * matches counts. */

struct product {
	const char *token, *name;
};
static const struct product browsers[] = {{"Edg", "Edge"}, {"OPR/", "Opera"},
	{"Firefox/", "Firefox"}, {"FxiOS/", "Firefox"}, {"Chrome/", "Chrome"}, {"CriOS/", "Chrome"},
	{"Safari/", "Safari"}, {"curl/", "curl"}, {NULL, ""}};
static const struct product systems[] = {{"iPhone", "iPhone"}, {"iPad", "iPad"},
	{"Android", "Android"}, {"CrOS", "ChromeOS"}, {"Windows", "Windows"},
	{"Macintosh", "macOS"}, {"Linux", "Linux"}, {NULL, ""}};

static const char *product_in(const char *user_agent, const struct product *row)
{
	while (row->token && !(user_agent && strstr(user_agent, row->token)))
		row++;
	return row->name;
}

struct browser_session sessions_make(
	const struct api_key *key, enum session_kind kind, const char *user_agent)
{
	const char *browser = product_in(user_agent, browsers),
		   *platform = product_in(user_agent, systems);
	struct browser_session s = {.id = id_new(),
		.key = key->id,
		.kind = kind,
		.until_wall_ms = key->expires_wall_ms,
		.used_wall_ms = clock_wall_ms()};
	int64_t end_wall_ms =
		s.used_wall_ms + (kind == SESSION_LONG ? SESSION_LONG_MS : SESSION_SHORT_MS);

	if (kind != SESSION_WALL && (s.until_wall_ms == UNSET || s.until_wall_ms > end_wall_ms))
		s.until_wall_ms = end_wall_ms;
	snprintf(s.device, sizeof(s.device), "%s%s%s", browser, *browser && *platform ? ", " : "",
		platform);
	return s;
}

/* ---- finding */

/* Takes ownership of DETAILS, which may be NULL. */
static bool decode(json_t *details, struct browser_session *out)
{
	int64_t kind = value_int(details, "kind", -1);
	bool valid = kind >= SESSION_SHORT && kind <= SESSION_WALL &&
		     id_parse(value_text(details, "id", ""), &out->id) == 0 &&
		     id_parse(value_text(details, "key", ""), &out->key) == 0;

	if (valid) {
		out->kind = (enum session_kind)kind;
		out->until_wall_ms = value_int(details, "until", UNSET);
		out->used_wall_ms = value_int(details, "used", 0);
		snprintf(out->device, sizeof(out->device), "%s", value_text(details, "device", ""));
	}
	json_decref(details);
	return valid;
}

bool sessions_find(const struct secret_urls *links, const char *secret, struct browser_session *out)
{
	return decode(secret_urls_find(links, WHAT, secret), out);
}

bool sessions_get(const struct secret_urls *links, const struct id *id, struct browser_session *out)
{
	return decode(secret_urls_details(links, WHAT, id), out);
}

size_t sessions_of(const struct secret_urls *links, const struct api_key *key, struct buf *ids)
{
	char owner[ID_TEXT_SIZE];

	return secret_urls_owned_ids(links, WHAT, id_format(&key->id, owner), ids);
}

/* ---- changing */

static void end_least_recent(struct secret_urls *links, struct store_batch *b, const char *owner)
{
	struct browser_session s, least = {.used_wall_ms = INT64_MAX};
	struct buf ids;

	buf_init(&ids, IDS_MAX_BYTES);
	size_t n = secret_urls_owned_ids(links, WHAT, owner, &ids);
	for (size_t i = 0; i < n; i++)
		if (sessions_get(links, (const struct id *)ids.data + i, &s) &&
			s.used_wall_ms < least.used_wall_ms)
			least = s;
	buf_clear(&ids);
	secret_urls_remove_id(links, b, &least.id);
}

void sessions_put(struct secret_urls *links, struct store_batch *b, const struct browser_session *s,
	const char *secret)
{
	char id[ID_TEXT_SIZE], owner[ID_TEXT_SIZE];
	json_t *details = json_pack("{s:s, s:s, s:i, s:s, s:I}", "id", id_format(&s->id, id), "key",
		id_format(&s->key, owner), "kind", (int)s->kind, "device", s->device, "used",
		(json_int_t)s->used_wall_ms);

	if (s->until_wall_ms != UNSET)
		json_object_set_new(details, "until", json_integer(s->until_wall_ms));
	secret_urls_put(links, b, &s->id,
		&(struct secret_url_use){WHAT, details, s->until_wall_ms, owner}, secret);
	json_decref(details);
	if (secret_urls_owned_ids(links, WHAT, owner, NULL) > SESSIONS_PER_KEY_MAX)
		end_least_recent(links, b, owner);
}

void sessions_end_all(struct secret_urls *links, struct store_batch *b, const struct api_key *key)
{
	struct buf ids;

	buf_init(&ids, IDS_MAX_BYTES);
	size_t n = sessions_of(links, key, &ids);
	for (size_t i = 0; i < n; i++)
		secret_urls_remove_id(links, b, (const struct id *)ids.data + i);
	buf_clear(&ids);
}
