// SPDX-License-Identifier: MIT
#include "cli/discover/monitors.h"

#include "cli/discover/template.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

const char *made_text(const struct made_monitor *made, const char *member)
{
	return json_string_value(json_object_get(made->monitor, member));
}

/* An address that is too long for an id is represented by a number. */
static json_t *external_id_of(const struct discover_source *source, const char *address)
{
	char id[NAME_MAX_BYTES + 1];

	if (snprintf(id, sizeof(id), "discover/%s/%s", source->name, address) > NAME_MAX_BYTES)
		snprintf(id, sizeof(id), "discover/%s/#%016" PRIx64, source->name,
			hash_text(address));
	return json_string(id);
}

static json_t *make(const struct discover_source *source, const struct discovered_target *target)
{
	json_t *monitor = template_fill(source->template, target);

	if (!json_is_string(json_object_get(monitor, "name")))
		json_object_set_new(monitor, "name", json_string(target->address));
	if (!json_is_string(json_object_get(monitor, "external_id")))
		json_object_set_new(
			monitor, "external_id", external_id_of(source, target->address));
	if (source->organization)
		json_object_set_new(monitor, "organization", json_string(source->organization));
	return monitor;
}

/* Decodes the monitor as the coordinator will. */
static bool check(const struct made_monitor *made, made_error_fn on_error, void *arg)
{
	struct problems problems = {0};
	char why[DISCOVER_WHY_SIZE];
	struct monitor m;
	bool valid = monitor_decode(made->monitor, SCHEMA_STRICT, "", &m, &problems) == 0;

	monitor_clear(&m);
	if (valid)
		return true;
	snprintf(why, sizeof(why), "%s: %s", problems.item[0].path, problems.item[0].message);
	on_error(arg, made_text(made, "name"), why);
	return false;
}

void monitors_make(const struct discover_source *source, const struct targets *targets,
	struct made_monitors *out, made_error_fn on_error, void *arg)
{
	json_t *by_external_id = json_object();

	*out = (struct made_monitors){.item = mem_array(targets->n + 1, sizeof(*out->item))};
	for (size_t i = 0; i < targets->n; i++) {
		struct made_monitor *made = &out->item[out->n];
		made->monitor = make(source, &targets->item[i]);
		const char *external_id = made_text(made, "external_id");
		const json_t *earlier = json_object_get(by_external_id, external_id);
		if (earlier) {
			if (!json_equal(earlier, made->monitor))
				on_error(arg, made_text(made, "name"),
					"two targets have the same external_id but different "
					"options; a label in the "
					"template's external_id can tell them apart");
			json_decref(made->monitor);
			continue;
		}
		json_object_set(by_external_id, external_id, made->monitor);
		made->valid = check(made, on_error, arg);
		out->n++;
	}
	json_decref(by_external_id);
}

void monitors_clear(struct made_monitors *made)
{
	for (size_t i = 0; i < made->n; i++)
		json_decref(made->item[i].monitor);
	free(made->item);
	*made = (struct made_monitors){0};
}
