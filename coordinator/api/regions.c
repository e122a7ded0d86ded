// SPDX-License-Identifier: MIT
/* Regions, which monitors name and probes belong to. There are few enough to list all of them. */
#include "coordinator/api/objects.h"

#include "proto/base/mem.h"

#include <stdlib.h>

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct region *region = objects_get(r->coordinator->registry, &region_type, id);

	if (region) {
		char *location = mem_printf("/api/v1/regions/%s", region->name);
		api_set_header(r, "Location", location);
		free(location);
	}
	object_stored_cb(r, error, id);
}

static void handle_regions_create(struct api_request *r)
{
	object_put(
		r, &(struct put){.type = &region_type, .in = r->body, .fresh = true}, created_cb);
}

static const struct object_view view = {.type = &region_type};

static const struct route routes[] = {
	{"GET", API_V1 "/regions", "listRegions", ROLE_VIEWER, object_list, .by_organization = true,
		.gives = "[region]", .view = &view, .summary = "All regions."},
	{"POST", API_V1 "/regions", "createRegion", ROLE_EDITOR, handle_regions_create,
		.takes = "region", .body_max_bytes = BODY_SMALL_BYTES, .gives = "region",
		.status = 201, .statuses = "422 503", .view = &view,
		.summary = "Registers a region."},
	{"GET", API_V1 "/regions/{region}", "getRegion", ROLE_VIEWER, object_get,
		.by_organization = true, .gives = "region", .view = &view,
		.summary = "One region, by name."},
	{"DELETE", API_V1 "/regions/{region}", "deleteRegion", ROLE_EDITOR, object_delete,
		.statuses = "412 422 503", .view = &view,
		.summary = "Removes a region that no probe is in."},
	{0},
};
const struct api_resource regions_resource = {"regions", routes};
