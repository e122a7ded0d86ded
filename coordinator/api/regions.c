// SPDX-License-Identifier: MIT
/* Regions, which monitors name and probes belong to. There are few enough to list all of them. */
#include "coordinator/api/handlers.h"

#include "proto/base/mem.h"

#include <stdlib.h>

static json_t *region_json(const struct region *region)
{
	return schema_encode(&region_schema, SCHEMA_REDACT, region);
}

static void handle_regions_list(struct api_request *r)
{
	json_t *items = json_array();

	for (struct region *region = NULL;
		(region = registry_next_region(r->coordinator->registry, region));)
		if (registry_sees(caller_scope(r), region->organization))
			json_array_append_new(items, region_json(region));
	reply_list(r, items, NULL);
}

static struct region *region_by_id(struct registry *registry, const struct id *id)
{
	for (struct region *region = NULL; (region = registry_next_region(registry, region));)
		if (id_equal(&region->id, id))
			return region;
	return NULL;
}

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	struct region *region =
		error == STORE_OK ? region_by_id(r->coordinator->registry, id) : NULL;
	char *location;

	if (!region) {
		reply_store_error(r);
		return;
	}
	location = mem_printf("/api/v1/regions/%s", region->name);
	api_set_header(r, "Location", location);
	free(location);
	api_reply_json(r, 201, region_json(region));
}

static void handle_regions_create(struct api_request *r)
{
	struct problems problems = {0};

	if (registry_add_region(r->coordinator->registry, r->body, &problems, created_cb, r) == -1)
		reply_invalid(r, &problems);
}

static void handle_region_get(struct api_request *r)
{
	const struct region *region = registry_region(r->coordinator->registry, r->params[0]);

	if (region && registry_sees(caller_scope(r), region->organization))
		api_reply_json(r, 200, region_json(region));
	else
		reply_not_found(r, "region");
}

static void handle_region_delete(struct api_request *r)
{
	struct problems problems = {0};

	if (!registry_region(r->coordinator->registry, r->params[0]))
		reply_not_found(r, "region");
	else if (registry_remove_region(
			 r->coordinator->registry, r->params[0], &problems, reply_removed, r) == -1)
		reply_invalid(r, &problems);
}

static const struct route routes[] = {
	{"GET", API_V1 "/regions", "listRegions", ROLE_VIEWER, handle_regions_list,
		.by_organization = true, .gives = "[region]", .summary = "All regions."},
	{"POST", API_V1 "/regions", "createRegion", ROLE_EDITOR, handle_regions_create,
		.takes = "region", .body_max_bytes = BODY_SMALL_BYTES, .gives = "region",
		.status = 201, .statuses = "422 503", .summary = "Registers a region."},
	{"GET", API_V1 "/regions/{region}", "getRegion", ROLE_VIEWER, handle_region_get,
		.by_organization = true, .gives = "region", .summary = "One region, by name."},
	{"DELETE", API_V1 "/regions/{region}", "deleteRegion", ROLE_EDITOR, handle_region_delete,
		.statuses = "422 503", .summary = "Removes a region that no probe is in."},
	{0},
};
const struct api_resource regions_resource = {"regions", routes};
