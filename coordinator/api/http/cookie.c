// SPDX-License-Identifier: MIT
/*
 * See cookie.h. The text of a signed cookie is KEY-ID.END.NUMBER.SIGNATURE, where END is in seconds
 * since 1970. The random NUMBER keeps sessions apart that begin in the same second; older ones have
 * none.
 */
#include "coordinator/api/http/cookie.h"

#include "coordinator/registry/object.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/url.h"

#include <inttypes.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <string.h>

#define ENDED          "session"  /* the kind of links that ended sessions are */
#define LOCKED         "sessions" /* a key without sessions; the secret of the link is its id */
#define NAME           "quorate"
#define NAME_TLS       "__Host-quorate" /* browsers accept this prefix over TLS only */
#define SIGNATURE_SIZE (2 * 32 + 1)
#define NUMBER_BYTES   4
#define WALL_AGE_S     (400 * 86400) /* the most that browsers accept */

/* HEAD is the text in front of the signature. */
static void sign(const struct api_key *key, const char *head, char out[SIGNATURE_SIZE])
{
	unsigned char digest[EVP_MAX_MD_SIZE];
	unsigned size = 0;
	char text[COOKIE_TEXT_SIZE + 16];

	/* The first word keeps these signatures apart from any others that the hash may sign one
	 * day. */
	snprintf(text, sizeof(text), "session %s", head);
	ensure(HMAC(EVP_sha256(), key->hash, (int)strlen(key->hash), (const unsigned char *)text,
		strlen(text), digest, &size));
	hex_encode(out, digest, size);
}

void cookie_make(const struct api_key *key, int64_t until_wall_ms, char out[COOKIE_TEXT_SIZE])
{
	char id[ID_TEXT_SIZE], head[COOKIE_TEXT_SIZE - SIGNATURE_SIZE], signature[SIGNATURE_SIZE];
	char number[2 * NUMBER_BYTES + 1];

	rand_hex(number, NUMBER_BYTES);
	snprintf(head, sizeof(head), "%s.%" PRId64 ".%s", id_format(&key->id, id),
		until_wall_ms / 1000, number);
	sign(key, head, signature);
	snprintf(out, COOKIE_TEXT_SIZE, "%s.%s", head, signature);
}

static const struct api_key *key_of(struct registry *registry, const char *head)
{
	char text[ID_TEXT_SIZE];
	struct id id;

	snprintf(text, sizeof(text), "%.*s", ID_TEXT_SIZE - 1, head);
	return id_parse(text, &id) == 0 ? objects_get(registry, &key_type, &id) : NULL;
}

/* TEXT is a cookie's value, which anybody may have written. */
static const struct api_key *read_cookie(
	struct registry *registry, const char *text, int64_t wall_ms, int64_t *until_wall_ms)
{
	char head[COOKIE_TEXT_SIZE], signature[SIGNATURE_SIZE];
	const char *dot = strrchr(text, '.');
	const struct api_key *key;
	int64_t until_s;

	if (!dot || strlen(dot + 1) != SIGNATURE_SIZE - 1)
		return NULL;
	snprintf(head, sizeof(head), "%.*s", (int)(dot - text), text);
	key = key_of(registry, head);
	if (!key || sscanf(head + ID_TEXT_SIZE - 1, ".%" SCNd64, &until_s) != 1)
		return NULL;
	sign(key, head, signature);
	if (!bytes_equal(signature, dot + 1, SIGNATURE_SIZE - 1) || until_s <= wall_ms / 1000)
		return NULL;
	*until_wall_ms = until_s * 1000;
	return key;
}

/* The value of the cookie NAME in a Cookie header; false: it has none, or one that is too long. */
static bool find_cookie(const char *cookies, const char *name, char out[COOKIE_TEXT_SIZE])
{
	size_t size = strlen(name), length;

	for (const char *p = cookies; *p; p += strcspn(p, ";"), p += strspn(p, "; ")) {
		if (strncmp(p, name, size) != 0 || p[size] != '=')
			continue;
		length = strcspn(p + size + 1, ";");
		snprintf(out, COOKIE_TEXT_SIZE, "%.*s", (int)length, p + size + 1);
		return length < COOKIE_TEXT_SIZE;
	}
	return false;
}

bool cookie_session(const char *cookies, char out[COOKIE_TEXT_SIZE])
{
	return find_cookie(cookies, NAME_TLS, out) || find_cookie(cookies, NAME, out);
}

static bool is_signed(const char *text)
{
	return strchr(text, '.') != NULL;
}

bool cookie_stored(
	const struct secret_urls *links, const char *cookies, struct browser_session *out)
{
	char text[COOKIE_TEXT_SIZE];

	return links && cookies && cookie_session(cookies, text) && sessions_find(links, text, out);
}

static bool is_noted(const struct secret_urls *links, const char *what, const char *text)
{
	json_t *found = links ? secret_urls_find(links, what, text) : NULL;

	json_decref(found);
	return found != NULL;
}

bool cookie_is_locked(const struct secret_urls *links, const struct api_key *key)
{
	char id[ID_TEXT_SIZE];

	return is_noted(links, LOCKED, id_format(&key->id, id));
}

bool cookie_was_ended(const struct secret_urls *links, const struct api_key *key, const char *text)
{
	struct browser_session s;

	if (!is_signed(text))
		return !links || !sessions_find(links, text, &s);
	return is_noted(links, ENDED, text) || cookie_is_locked(links, key);
}

const struct api_key *cookie_key(const struct cookie_places *places, const char *cookies,
	int64_t wall_ms, int64_t *until_wall_ms)
{
	char text[COOKIE_TEXT_SIZE];
	const struct api_key *key = NULL;
	struct browser_session s;

	if (cookie_stored(places->links, cookies, &s)) {
		*until_wall_ms = s.until_wall_ms;
		return objects_get(places->registry, &key_type, &s.key);
	}
	if (cookie_session(cookies, text))
		key = read_cookie(places->registry, text, wall_ms, until_wall_ms);
	return key && !cookie_was_ended(places->links, key, text) ? key : NULL;
}

void cookie_end(const struct cookie_places *places, struct store_batch *b, const char *cookies)
{
	char text[COOKIE_TEXT_SIZE], id[ID_TEXT_SIZE];
	struct secret_url_use use = {.what = ENDED, .owner = id};
	const struct api_key *key =
		cookie_key(places, cookies, clock_wall_ms(), &use.until_wall_ms);
	struct browser_session s;

	if (cookie_stored(places->links, cookies, &s)) {
		secret_urls_remove_id(places->links, b, &s.id);
		return;
	}
	if (!places->links || !key || !cookie_session(cookies, text))
		return;
	json_t *nothing = json_object();
	use.details = nothing;
	if (secret_urls_owned_ids(places->links, ENDED, id_format(&key->id, id), NULL) <
		COOKIE_LOG_OUTS_MAX) {
		secret_urls_note(places->links, b, &use, text);
	} else {
		log_warning("api.sessions_locked key=%s log_outs=%d", log_quote(key->name),
			COOKIE_LOG_OUTS_MAX);
		use.what = LOCKED;
		use.until_wall_ms = clock_wall_ms() + COOKIE_MS;
		secret_urls_remove_owned(places->links, b, id);
		secret_urls_note(places->links, b, &use, id);
	}
	json_decref(nothing);
}

void cookie_header(
	const char *text, int max_age_s, const char *origin, char out[COOKIE_HEADER_SIZE])
{
	bool tls = url_is_https(origin);

	snprintf(out, COOKIE_HEADER_SIZE, "%s=%s; Path=/; Max-Age=%d; HttpOnly; SameSite=Strict%s",
		tls ? NAME_TLS : NAME, text, max_age_s, tls ? "; Secure" : "");
}

void cookie_header_of(const struct browser_session *s, const char *text, const char *origin,
	char out[COOKIE_HEADER_SIZE])
{
	static const int max_age_s[] = {[SESSION_SHORT] = SESSION_SHORT_MS / 1000,
		[SESSION_LONG] = SESSION_LONG_MS / 1000,
		[SESSION_WALL] = WALL_AGE_S};

	cookie_header(text, max_age_s[s->kind], origin, out);
}

bool cookie_used(struct secret_urls *links, struct store *store, const char *cookies,
	struct browser_session *s, char out[COOKIE_HEADER_SIZE])
{
	char text[COOKIE_TEXT_SIZE];
	bool tls = find_cookie(cookies, NAME_TLS, text);
	struct store_batch *b;

	if (clock_wall_ms() - s->used_wall_ms < SESSION_USE_MS || !cookie_session(cookies, text))
		return false;
	s->used_wall_ms = clock_wall_ms();
	b = store_batch_new(store);
	sessions_put(links, b, s, text);
	store_submit(store, b, STORE_OR_FAIL, NULL, NULL); /* the next use writes it again */
	cookie_header_of(s, text, tls ? "https://host" : NULL, out);
	return s->kind == SESSION_WALL;
}
