// SPDX-License-Identifier: MIT
#include "coordinator/notify/unknown_organizations.h"

#include "coordinator/notify/notify_internal.h"
#include "coordinator/registry/registry.h"
#include "proto/base/log.h"

#define WARNINGS_MAX 20

json_t *unknown_organizations_list(const struct notify *notify)
{
	json_t *list = json_array();
	size_t size_bytes;

	for (const struct channel *c = notify->channels; c; c = c->next) {
		if (!notify->registry || !c->conf || channel_owner(c, &size_bytes))
			continue;
		for (size_t i = 0; i < c->conf->organizations.n; i++) {
			const char *name = c->conf->organizations.item[i];

			if (json_array_size(list) < WARNINGS_MAX &&
				!registry_knows_organization(notify->registry, name))
				json_array_append_new(list,
					json_sprintf(
						"%s: unknown organization '%s' in coordinator.yml",
						c->name, name));
		}
	}
	return list;
}

void unknown_organizations_log(const struct notify *notify)
{
	json_t *list = unknown_organizations_list(notify), *warning;
	size_t i;

	json_array_foreach (list, i, warning)
		log_warning("channel.unknown_organization detail=%s",
			log_quote(json_string_value(warning)));
	json_decref(list);
}
