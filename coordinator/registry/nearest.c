// SPDX-License-Identifier: MIT
/* What somebody probably meant by a name that nothing has. */
#include "coordinator/registry/internal.h"

#include "proto/base/nearest.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define AMONG_MAX 20000 /* monitors: a hint is not worth more */

/* The names of one kind that a caller may know of. */
struct known {
	const char **name;
	size_t n;
	const char *scope; /* see registry_sees() */
};

static void add(struct known *known, const char *name, const char *owner)
{
	if (registry_sees(known->scope, owner))
		known->name[known->n++] = name;
}

/* "NAME" is a secret of the organization "default", "acme/NAME" one of acme. */
static void add_secret(struct known *known, const char *name)
{
	const char *slash = strchr(name, '/');
	char *owner = slash ? mem_strndup(name, (size_t)(slash - name))
			    : mem_strdup(ORGANIZATION_DEFAULT);

	add(known, name, owner);
	free(owner);
}

const char *registry_nearest(
	struct registry *r, enum store_kind kind, const char *name, const char *scope)
{
	size_t most = HASH_COUNT(r->monitors) + HASH_COUNT(r->regions) + HASH_COUNT(r->probes) +
		      HASH_COUNT(r->secrets);
	struct known known = {.name = mem_array(most + 1, sizeof(char *)), .scope = scope};
	const char *near;

	for (struct registered *e = r->monitors; kind == STORE_MONITOR && e && known.n < AMONG_MAX;
		e = e->hh.next)
		add(&known, e->m.name, e->m.organization);
	for (struct region *e = r->regions; kind == STORE_REGION && e; e = e->hh.next)
		add(&known, e->name, e->organization);
	for (struct probe *e = r->probes; kind == STORE_PROBE && e; e = e->hh.next)
		add(&known, e->name, e->organization);
	for (struct secret *e = r->secrets; kind == STORE_SECRET && e; e = e->hh.next)
		add_secret(&known, e->name);
	near = nearest_name(name, known.name, known.n);
	free(known.name);
	return near;
}
