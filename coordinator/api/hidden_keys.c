// SPDX-License-Identifier: MIT
/* Applies registry/shown.h for callers who may not edit monitors. */
#include "coordinator/api/hidden_keys.h"

#include "coordinator/api/handlers.h"

bool api_hides_keys(const struct api_request *r)
{
	return r->rights < ROLE_EDITOR;
}

const struct monitor *api_monitor(const struct api_request *r, const struct monitor *m)
{
	return api_hides_keys(r) ? shown_monitor(m) : m;
}

struct registered *api_find_monitor(const struct api_request *r, const char *text)
{
	struct registry *registry = r->coordinator->registry;
	struct registered *found = registry_monitor_find(registry, caller_scope(r), text);

	return found && api_hides_keys(r) && registry_text_has_key(registry, found, text) ? nullptr
											  : found;
}

json_t *api_about_monitor(const struct api_request *r, const struct id *monitor, json_t *take)
{
	if (!api_hides_keys(r))
		return take;
	const struct registered *entry = registry_monitor(r->coordinator->registry, monitor);

	return shown_document(r->coordinator->registry, entry ? &entry->m : nullptr, take);
}

json_t *api_definition(const struct api_request *r, const struct monitor *m, json_t *take)
{
	if (!api_hides_keys(r))
		return take;
	json_t *parents = json_object_get(take, "parents");

	for (size_t i = 0; i < json_array_size(parents); i++) {
		const char *text = json_string_value(json_array_get(parents, i));
		const struct registered *parent =
			registry_parent(r->coordinator->registry, m, text);

		if (parent && registry_text_has_key(r->coordinator->registry, parent, text))
			json_array_set_new(
				parents, i, json_string(shown_monitor(&parent->m)->name));
	}
	return shown_document(r->coordinator->registry, m, take);
}

json_t *api_about_alerts(const struct api_request *r, json_t *take)
{
	return api_hides_keys(r) ? shown_alerts(r->coordinator->registry, take, false) : take;
}
