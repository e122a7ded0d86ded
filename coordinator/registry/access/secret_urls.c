// SPDX-License-Identifier: MIT
/* The links in memory, which the store mirrors. A secret is random, so that its hash needs no salt
 * and need not be slow. */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/store/store_clock.h"

#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>
#include <utlist.h>

#define HASH_BYTES 32
#define HASH_SIZE  (2 * HASH_BYTES + 1)
/* Links that have ended are removed in small steps. */
#define SWEEP_MS      INT64_C(60000)
#define SWEEP_MORE_MS INT64_C(100)
#define SWEEP_MAX     500

struct link {
	char hash[HASH_SIZE];
	struct id id; /* in the store */
	int64_t until_wall_ms;
	char *what, *details; /* the latter as JSON text, which takes less room than values */
	struct link_owner *owner;
	struct link *prev, *next; /* of this owner */
	UT_hash_handle hh;        /* by hash */
	UT_hash_handle hh_id;
};

struct link_owner {
	struct link *links;
	size_t n; /* never 0 */
	UT_hash_handle hh;
	char name[];
};

struct secret_urls {
	struct store *store;
	struct link *all, *by_id;
	struct link_owner *owners;
	struct timer sweep;
};

/* ---- owners */

static struct link_owner *find_owner(const struct secret_urls *links, const char *name)
{
	struct link_owner *owner;
	HASH_FIND_STR(links->owners, name, owner);
	return owner;
}

static const char *owner_name(const struct secret_url_use *use)
{
	return use->owner ? use->owner : ORGANIZATION_DEFAULT;
}

static void join_owner(struct secret_urls *links, struct link *link, const char *name)
{
	struct link_owner *owner = find_owner(links, name);
	if (!owner) {
		size_t size = strlen(name) + 1;
		owner = mem_alloc(sizeof(*owner) + size);
		memcpy(owner->name, name, size);
		HASH_ADD_STR(links->owners, name, owner);
	}
	link->owner = owner;
	DL_APPEND(owner->links, link);
	owner->n++;
}

static void leave_owner(struct secret_urls *links, struct link *link)
{
	struct link_owner *owner = link->owner;
	DL_DELETE(owner->links, link);
	if (--owner->n > 0)
		return;
	HASH_DEL(links->owners, owner);
	free(owner);
}

size_t secret_urls_count(const struct secret_urls *links, const char *owner)
{
	const struct link_owner *found = find_owner(links, owner);
	return found ? found->n : 0;
}

/* ---- adding and removing */

static void forget(struct secret_urls *links, struct link *link)
{
	HASH_DEL(links->all, link);
	HASH_DELETE(hh_id, links->by_id, link);
	leave_owner(links, link);
	free(link->what);
	free(link->details);
	free(link);
}

static void drop(struct secret_urls *links, struct store_batch *b, struct link *link)
{
	store_remove(b, STORE_LINK, &link->id);
	forget(links, link);
}

static struct link *insert(struct secret_urls *links, const char *hash, const struct id *id,
	const struct secret_url_use *use)
{
	struct link *link;
	HASH_FIND_STR(links->all, hash, link);
	if (link)
		forget(links, link);
	link = mem_alloc(sizeof(*link));
	snprintf(link->hash, sizeof(link->hash), "%s", hash);
	link->id = *id;
	link->until_wall_ms = use->until_wall_ms;
	link->what = mem_strdup(use->what);
	link->details = dump_json(use->details, JSON_COMPACT | JSON_SORT_KEYS);
	ensure(link->details);
	HASH_ADD_STR(links->all, hash, link);
	HASH_ADD(hh_id, links->by_id, id, sizeof(link->id), link);
	join_owner(links, link, owner_name(use));
	return link;
}

void secret_urls_put(struct secret_urls *links, struct store_batch *b, const struct id *id,
	const struct secret_url_use *use, const char *secret)
{
	char *hash = registry_secret_hash(secret);

	(void)insert(links, hash, id, use);
	json_t *document = json_pack("{s:s, s:s, s:O, s:I, s:s}", "hash", hash, "what", use->what,
		"details", use->details, "until", (json_int_t)use->until_wall_ms, "owner",
		owner_name(use));
	ensure(document);
	store_put_new(b, STORE_LINK, id, use->what, document);
	free(hash);
}

void secret_urls_note(struct secret_urls *links, struct store_batch *b,
	const struct secret_url_use *use, const char *secret)
{
	struct id id = id_new();
	secret_urls_put(links, b, &id, use, secret);
}

static struct link *find_id(const struct secret_urls *links, const struct id *id)
{
	struct link *link;
	HASH_FIND(hh_id, links->by_id, id, sizeof(*id), link);
	return link;
}

void secret_urls_remove_id(struct secret_urls *links, struct store_batch *b, const struct id *id)
{
	struct link *link = find_id(links, id);
	if (link)
		drop(links, b, link);
}

static struct link *find_secret(const struct secret_urls *links, const char *secret)
{
	struct link *link;
	char *hash = registry_secret_hash(secret);

	HASH_FIND_STR(links->all, hash, link);
	free(hash);
	return link;
}

void secret_urls_remove_secret(struct secret_urls *links, struct store_batch *b, const char *secret)
{
	struct link *link = find_secret(links, secret);
	if (link)
		drop(links, b, link);
}

void secret_urls_revoke(
	struct secret_urls *links, const struct id *id, store_done_fn done, void *arg)
{
	struct store_batch *b = store_batch_new(links->store);

	secret_urls_remove_id(links, b, id);
	store_submit(links->store, b, STORE_EVENTUALLY, done, arg);
}

bool secret_urls_add(struct secret_urls *links, struct store_batch *b,
	const struct secret_url_use *use, char secret[LINK_SECRET_SIZE])
{
	if (secret_urls_count(links, owner_name(use)) >= SECRET_URLS_PER_OWNER_MAX) {
		if (log_ratelimit("links.full", 60000) >= 0)
			log_warning("links.full owner=%s links=%d", log_quote(owner_name(use)),
				SECRET_URLS_PER_OWNER_MAX);
		return false;
	}
	rand_hex(secret, LINK_SECRET_BYTES);
	secret_urls_note(links, b, use, secret);
	return true;
}

void secret_urls_remove(
	struct secret_urls *links, struct store_batch *b, const char *what, const json_t *details)
{
	char *text = dump_json(details, JSON_COMPACT | JSON_SORT_KEYS);
	struct link *link, *next;
	ensure(text);
	HASH_ITER (hh, links->all, link, next)
		if (strcmp(link->what, what) == 0 && strcmp(link->details, text) == 0)
			drop(links, b, link);
	free(text);
}

void secret_urls_remove_owned(struct secret_urls *links, struct store_batch *b, const char *owner)
{
	secret_urls_remove_older(links, b, owner, INT64_MAX);
}

void secret_urls_remove_older(
	struct secret_urls *links, struct store_batch *b, const char *owner, int64_t until_wall_ms)
{
	const struct link_owner *found = find_owner(links, owner);
	struct link *link, *next;
	if (!found)
		return;
	DL_FOREACH_SAFE (found->links, link, next)
		if (id_wall_ms(&link->id) <= until_wall_ms)
			drop(links, b, link);
}

/* ---- finding */

static bool has_ended(const struct link *link, int64_t wall_ms)
{
	return link->until_wall_ms != UNSET && link->until_wall_ms <= wall_ms;
}

static bool is_valid_for(const struct link *link, const char *what)
{
	return link && strcmp(link->what, what) == 0 && !has_ended(link, clock_wall_ms());
}

json_t *secret_urls_details(const struct secret_urls *links, const char *what, const struct id *id)
{
	const struct link *link = find_id(links, id);
	return is_valid_for(link, what) ? json_loads(link->details, 0, NULL) : NULL;
}

size_t secret_urls_owned_ids(
	const struct secret_urls *links, const char *what, const char *owner, struct buf *ids)
{
	const struct link_owner *found = find_owner(links, owner);
	size_t n = 0;
	for (const struct link *link = found ? found->links : NULL; link; link = link->next)
		if (is_valid_for(link, what) &&
			(!ids || buf_add(ids, &link->id, sizeof(link->id)) == 0))
			n++;
	return n;
}

json_t *secret_urls_find(const struct secret_urls *links, const char *what, const char *secret)
{
	const struct link *link = find_secret(links, secret);
	return is_valid_for(link, what) ? json_loads(link->details, 0, NULL) : NULL;
}

json_t *secret_urls_all(const struct secret_urls *links, const char *what)
{
	json_t *all = json_array();

	for (const struct link *link = links->all; link; link = link->hh.next)
		if (is_valid_for(link, what))
			json_array_append_new(all, json_loads(link->details, 0, NULL));
	return all;
}

/* ---- expiry */

static void sweep(void *arg)
{
	struct secret_urls *links = arg;
	struct store_batch *b = store_batch_new(links->store);
	struct link *link, *next;
	int64_t cutoff_wall_ms = store_clock_cutoff(store_clock_of(links->store), 0);
	int n = 0;
	HASH_ITER (hh, links->all, link, next) {
		if (n == SWEEP_MAX || !has_ended(link, cutoff_wall_ms))
			continue;
		drop(links, b, link);
		n++;
	}
	store_submit_later(links->store, b);
	timer_set(&links->sweep, n == SWEEP_MAX ? SWEEP_MORE_MS : SWEEP_MS);
}

/* ---- opening */

static void load(void *arg, const struct id *id, const json_t *document)
{
	const char *hash = value_text(document, "hash", "");
	const struct secret_url_use use = {.what = value_text(document, "what", ""),
		.details = json_object_get(document, "details"),
		.until_wall_ms = value_int(document, "until", 0),
		.owner = value_text(
			document, "owner", value_text(document, "details.organization", NULL))};
	if (strlen(hash) == HASH_SIZE - 1 && json_is_object(use.details))
		(void)insert(arg, hash, id, &use);
}

struct secret_urls *registry_links(const struct registry *r)
{
	return r->links;
}

struct secret_urls *secret_urls_open(struct loop *loop, struct store *store)
{
	struct secret_urls *links = mem_alloc(sizeof(*links));
	links->store = store;
	timer_init(&links->sweep, loop, sweep, links);
	if (store_each(store, STORE_LINK, load, links) == -1) {
		log_error("links.open error=\"the links cannot be read\"");
		secret_urls_close(links);
		return NULL;
	}
	timer_set(&links->sweep, SWEEP_MS);
	return links;
}

void secret_urls_close(struct secret_urls *links)
{
	struct link *link, *next;
	if (!links)
		return;
	HASH_ITER (hh, links->all, link, next)
		forget(links, link);
	timer_clear(&links->sweep);
	free(links);
}
