// SPDX-License-Identifier: MIT
/* Changes of one object, as tests need them. */
#ifndef QUORATE_TESTS_REGISTRY_SHORTCUTS_H
#define QUORATE_TESTS_REGISTRY_SHORTCUTS_H

#include "coordinator/registry/transaction.h"

#include <string.h>

static inline int registry_add_region(
	struct registry *r, const json_t *in, struct problems *p, registry_done_fn done, void *arg)
{
	return registry_put(r, NULL, &(struct put){.type = &region_type, .in = in, .fresh = true},
		p, done, arg);
}

static inline int registry_add_probe(struct registry *r, const json_t *in, bool renew,
	char token[TOKEN_TEXT_SIZE], struct problems *p, registry_done_fn done, void *arg)
{
	struct probe_secrets secrets = {.valid_ms = 0};
	const char *name = json_string_value(json_object_get(in, "name"));
	int result = renew ? registry_renew_probe(r, name, &secrets, p, done, arg)
			   : registry_admit_probe(r, in, &secrets, p, done, arg);

	memcpy(token, secrets.token, TOKEN_TEXT_SIZE);
	explicit_bzero(&secrets, sizeof(secrets));
	return result;
}

static inline int registry_set_secret(struct registry *r, const char *name, const json_t *in,
	struct problems *p, registry_done_fn done, void *arg)
{
	return registry_put(
		r, NULL, &(struct put){.type = &secret_type, .in = in, .name = name}, p, done, arg);
}

#endif
