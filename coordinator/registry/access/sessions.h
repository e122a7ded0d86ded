// SPDX-License-Identifier: MIT
/*
 * The stored sessions of browsers. Each is a link (secret_urls.h) whose secret is the cookie and
 * whose owner is its API key, so it survives restarts and failover, and ends with the key.
 */
#ifndef QUORATE_REGISTRY_SESSIONS_H
#define QUORATE_REGISTRY_SESSIONS_H

#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/registry.h"

#define SESSION_SHORT_MS     (INT64_C(12) * 3600000)
#define SESSION_LONG_MS      (INT64_C(30) * 86400000)
#define SESSION_USE_MS       (INT64_C(5) * 60000) /* the precision of `used_wall_ms` */
#define SESSIONS_PER_KEY_MAX 100

/* SESSION_WALL is read-only, and ends only when it is revoked or its key ends. */
enum session_kind { SESSION_SHORT, SESSION_LONG, SESSION_WALL };
extern const char *const session_kind_names[];

struct browser_session {
	struct id id, key; /* the id has the time of the login */
	enum session_kind kind;
	char device[32];       /* "Firefox, Linux"; "": unknown */
	int64_t until_wall_ms; /* UNSET: it has no end */
	int64_t used_wall_ms;
};

/* A session that begins now and does not outlive KEY. Only fixed words are taken from USER_AGENT,
 * which may be NULL. */
struct browser_session sessions_make(
	const struct api_key *key, enum session_kind kind, const char *user_agent);
/* Adds S, or replaces it. A key with too many sessions loses the one that was used least
 * recently. */
void sessions_put(struct secret_urls *links, struct store_batch *b, const struct browser_session *s,
	const char *secret);
/* Both return false if there is no such session, or if it has ended. */
bool sessions_find(
	const struct secret_urls *links, const char *secret, struct browser_session *out);
bool sessions_get(
	const struct secret_urls *links, const struct id *id, struct browser_session *out);
/* Returns the number of sessions of KEY, and appends their ids to IDS, which may be NULL. */
size_t sessions_of(const struct secret_urls *links, const struct api_key *key, struct buf *ids);
void sessions_end_all(struct secret_urls *links, struct store_batch *b, const struct api_key *key);

#endif
