// SPDX-License-Identifier: MIT
#include "coordinator/api/http/access.h"

#include "coordinator/api/http/cookie.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

void access_grant(struct access *a, const struct api_request *r)
{
	mem_set(&a->key_hash, r->key->hash);
	mem_set(&a->scope, r->key->scope);
	a->rights = r->key->rights;
	a->client = r->client;
}

bool access_holds(const struct access *a, const struct coordinator *c)
{
	int64_t now_wall_ms = clock_wall_ms();
	const struct api_key *key;
	char why[KEY_WHY_SIZE];

	if (!a->key_hash)
		return true;
	key = registry_key_by_hash(c->registry, a->key_hash);
	if (!key || key->rights < a->rights || !text_same(key->scope, a->scope) ||
		!registry_key_permits(key, &a->client, now_wall_ms, why))
		return false;
	return !a->session ||
	       ((a->session_until_wall_ms == UNSET || now_wall_ms < a->session_until_wall_ms) &&
		       !cookie_was_ended(c->links, key, a->session));
}

void access_clear(struct access *a)
{
	mem_free_secret(a->session);
	free(a->key_hash);
	free(a->scope);
	*a = (struct access){0};
}
