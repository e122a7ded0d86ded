// SPDX-License-Identifier: MIT
/*
 * An index from a name to the monitors that refer to it. With it, changing an object takes time in
 * proportion to the monitors that use this object, however many others there are.
 */
#ifndef QUORATE_REGISTRY_REFERENCES_H
#define QUORATE_REGISTRY_REFERENCES_H

#include "coordinator/registry/registry.h"

enum referent {
	REFERENT_ORGANIZATION,
	REFERENT_REGION,
	REFERENT_SECRET, /* by secret_name_short() */
	REFERENT_PARENT, /* as the monitor spells it */
	REFERENT_SERVICE,
	REFERENT_LABEL,     /* by its value */
	REFERENT_HEARTBEATS /* all of them, by the name "" */
};

struct reference {
	struct registered *entry;
	struct reference *prev, *next; /* to the same name */
	struct reference *sibling;     /* from the same monitor */
	struct referred *to;
};

/*
 * The first reference to NAME, or NULL; `next` leads to the others, one for each monitor. Services,
 * labels and parents are compared as by name_same(). Borrowed until a monitor changes.
 */
const struct reference *references_first(struct registry *r, enum referent kind, const char *name);
size_t references_count(struct registry *r, enum referent kind, const char *name);
/* The place of ENTRY among the monitors of its organization, which an edit does not change. */
const struct reference *references_to_organization(const struct registered *entry);

/* For the registry, when it gains or loses a monitor. An edit is a removal that KEEPS_ORGANIZATION,
 * followed by an addition. */
void references_add(struct registry *r, struct registered *entry);
void references_remove(struct registry *r, struct registered *entry, bool keeps_organization);

#endif
