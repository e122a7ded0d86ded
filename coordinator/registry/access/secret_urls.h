// SPDX-License-Identifier: MIT
/*
 * Unguessable URLs (links). Anyone with one may do the one thing that it is for, such as
 * acknowledging an alert, without an API key. The coordinator and its store keep only the hash
 * of the secret in the URL.
 */
#ifndef QUORATE_SECRET_URLS_H
#define QUORATE_SECRET_URLS_H

#include "coordinator/store/store.h"

#define LINK_SECRET_BYTES 16
#define LINK_SECRET_SIZE  (2 * LINK_SECRET_BYTES + 1)

struct secret_urls;
/* Reads the links from STORE, which is borrowed. NULL after logging why. */
MUST_CHECK struct secret_urls *secret_urls_open(struct loop *loop, struct store *store);
void secret_urls_close(struct secret_urls *links);
/* The links that were passed to registry_set_links(); NULL: none. */
struct registry;
struct secret_urls *registry_links(const struct registry *r);

#define SECRET_URLS_PER_OWNER_MAX 50000

/* What a link is for. Texts are borrowed. */
struct secret_url_use {
	const char *what;      /* a kind of links, for example "ack" */
	const json_t *details; /* an object whose content depends on the kind */
	int64_t until_wall_ms; /* UNSET: the link has no end */
	/* Whose quota it counts against: an organization, or the id of a key. NULL: the
	 * operator's. */
	const char *owner;
};
/* Makes a link, which works at once and is stored with B. SECRET is what the address ends with.
 * False: its owner has too many. */
MUST_CHECK bool secret_urls_add(struct secret_urls *links, struct store_batch *b,
	const struct secret_url_use *use, char secret[LINK_SECRET_SIZE]);
/* Adds a link with a SECRET that the caller has generated, of any length. The caller limits their
 * number, see secret_urls_count(). */
void secret_urls_note(struct secret_urls *links, struct store_batch *b,
	const struct secret_url_use *use, const char *secret);
/* The same with a given ID. It replaces the link that has this id and this secret. */
void secret_urls_put(struct secret_urls *links, struct store_batch *b, const struct id *id,
	const struct secret_url_use *use, const char *secret);
/* As secret_urls_find(), by the id of the link. */
json_t *secret_urls_details(const struct secret_urls *links, const char *what, const struct id *id);
/* Returns how many valid links for WHAT OWNER has, and appends their ids to IDS, which may be
 * NULL. */
struct buf;
size_t secret_urls_owned_ids(
	const struct secret_urls *links, const char *what, const char *owner, struct buf *ids);
/* Ends the link with ID, if there is one. */
void secret_urls_remove_id(struct secret_urls *links, struct store_batch *b, const struct id *id);
/* Ends the link with SECRET, if there is one. */
void secret_urls_remove_secret(
	struct secret_urls *links, struct store_batch *b, const char *secret);
/* The same as secret_urls_remove_id() in a batch of its own, as STORE_EVENTUALLY. DONE may be
 * NULL. */
void secret_urls_revoke(
	struct secret_urls *links, const struct id *id, store_done_fn done, void *arg);
/* The details of the link with SECRET, a new reference. NULL: there is no such link for WHAT, or it
 * has ended. */
json_t *secret_urls_find(const struct secret_urls *links, const char *what, const char *secret);
/* The details of all valid links for WHAT; a new array. */
json_t *secret_urls_all(const struct secret_urls *links, const char *what);
/* Ends all links for WHAT whose details are DETAILS. */
void secret_urls_remove(
	struct secret_urls *links, struct store_batch *b, const char *what, const json_t *details);
/* Ends all links of OWNER. */
void secret_urls_remove_owned(struct secret_urls *links, struct store_batch *b, const char *owner);
/* The same for those that were made until UNTIL_WALL_MS. */
void secret_urls_remove_older(
	struct secret_urls *links, struct store_batch *b, const char *owner, int64_t until_wall_ms);
/* How many links OWNER has. Those that have ended count for up to a minute more. */
size_t secret_urls_count(const struct secret_urls *links, const char *owner);

#endif
