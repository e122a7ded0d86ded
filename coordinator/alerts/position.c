// SPDX-License-Identifier: MIT
#include "coordinator/alerts/position.h"

#include "coordinator/alerts/internal.h"
#include "coordinator/registry/registry.h"

void position_advance(struct alerts *a, const char *organization, int64_t sequence)
{
	json_object_set_new(a->positions, organization ? organization : "", json_integer(sequence));
}

int64_t position_of(const struct alerts *a, const char *scope)
{
	int64_t position = 0;
	const char *organization;
	json_t *sequence;

	json_object_foreach (a->positions, organization, sequence)
		if (json_integer_value(sequence) > position &&
			(!*organization || registry_owns(scope, organization)))
			position = json_integer_value(sequence);
	return position;
}
