// SPDX-License-Identifier: MIT
/* The sources of discovery whose loss of targets nobody has accepted yet, for the status. */
#include "coordinator/api/handlers.h"

#include "coordinator/registry/references.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/discovery_pause.h"

#include <string.h>

static bool lacks_target(const struct monitor *m)
{
	if (!m->source ||
		strncmp(m->source, DISCOVERY_SOURCE_PREFIX, strlen(DISCOVERY_SOURCE_PREFIX)) != 0)
		return false;
	for (size_t i = 0; i < m->labels.n; i++)
		if (text_same(m->labels.item[i].name, DISCOVERY_MISSING_LABEL))
			return true;
	return false;
}

void missing_targets_add(struct registry *r, const char *scope, json_t *status)
{
	for (const struct reference *at =
			references_first(r, REFERENT_LABEL, DISCOVERY_MISSING_VALUE);
		at; at = at->next) {
		const struct monitor *m = &at->entry->m;

		if (!registry_is_checked(at->entry) || !lacks_target(m) ||
			!registry_owns(scope, m->organization))
			continue;
		const char *source = m->source + strlen(DISCOVERY_SOURCE_PREFIX);
		json_t *counts = member_or_add(status, "missing_targets", json_object);

		json_object_set_new(counts, source,
			json_integer(json_integer_value(json_object_get(counts, source)) + 1));
	}
}
