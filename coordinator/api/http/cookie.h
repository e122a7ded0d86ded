// SPDX-License-Identifier: MIT
/*
 * Browser session cookies. A cookie represents an API key, whose secret the browser does not keep,
 * and expires with that key. Its value is either the secret of a stored session
 * (registry/access/sessions.h), or is signed with the key's hash, which never leaves the
 * coordinator. Signed cookies come from older versions, and from logins while the store cannot
 * write. For those, only logouts are stored, until the cookie would have expired.
 */
#ifndef QUORATE_API_COOKIE_H
#define QUORATE_API_COOKIE_H

#include "coordinator/registry/access/sessions.h"

#define COOKIE_MS        SESSION_SHORT_MS /* the longest life of a signed cookie */
#define COOKIE_TEXT_SIZE 128

/* Writes the signed cookie value that represents KEY until UNTIL_WALL_MS. */
void cookie_make(const struct api_key *key, int64_t until_wall_ms, char out[COOKIE_TEXT_SIZE]);
/* Where sessions are looked up. */
struct cookie_places {
	struct registry *registry;
	struct secret_urls *links; /* has the sessions that were ended; NULL: none was */
};
/*
 * Returns the API key that a Cookie header represents, and sets *UNTIL_WALL_MS to the session's
 * expiry (UNSET: none). NULL: the header has no session that is valid at WALL_MS.
 */
const struct api_key *cookie_key(const struct cookie_places *places, const char *cookies,
	int64_t wall_ms, int64_t *until_wall_ms);
/* Copies the session value from a Cookie header, valid or not. False: it has none. */
bool cookie_session(const char *cookies, char out[COOKIE_TEXT_SIZE]);
/* The stored session in a Cookie header, which may be NULL. False: it has none that is valid. */
bool cookie_stored(
	const struct secret_urls *links, const char *cookies, struct browser_session *out);
/* Whether the session TEXT of KEY was ended before its time. LINKS may be NULL. */
bool cookie_was_ended(const struct secret_urls *links, const struct api_key *key, const char *text);
/*
 * Each log-out of a signed cookie is stored, so their number has a limit. When a key reaches it,
 * all of its sessions end, and it is locked out of browsers for COOKIE_MS, which no session that it
 * has outlasts.
 */
#define COOKIE_LOG_OUTS_MAX 1000
bool cookie_is_locked(const struct secret_urls *links, const struct api_key *key);
/* Ends the session in the Cookie header, also for copies of it; B stores this. */
void cookie_end(const struct cookie_places *places, struct store_batch *b, const char *cookies);
/*
 * Writes the Set-Cookie header for the session TEXT, which lasts for MAX_AGE_S; "" and 0 end it.
 * Over TLS, no other host can set or read the cookie. ORIGIN is the browser's, and says whether it
 * uses TLS; NULL: it does not.
 */
#define COOKIE_HEADER_SIZE (COOKIE_TEXT_SIZE + 128)
void cookie_header(
	const char *text, int max_age_s, const char *origin, char out[COOKIE_HEADER_SIZE]);
/* Like cookie_header(), for the stored session S. Browsers limit the lifetime of a cookie, so that
 * of a wall screen has to be set again. */
void cookie_header_of(const struct browser_session *s, const char *text, const char *origin,
	char out[COOKIE_HEADER_SIZE]);
/*
 * Records that the stored session S, from the Cookie header, is in use. Returns true if it has
 * written a Set-Cookie header that the response should have.
 */
bool cookie_used(struct secret_urls *links, struct store *store, const char *cookies,
	struct browser_session *s, char out[COOKIE_HEADER_SIZE]);

#endif
