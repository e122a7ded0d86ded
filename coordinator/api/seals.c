// SPDX-License-Identifier: MIT
/* Sealed months of reports: sealing, listing, removing the seal. */
#include "coordinator/api/objects.h"

#include "coordinator/registry/reporting/seals.h"

static const struct object_view view = {.type = &seal_type};

static const struct route routes[] = {
	{"GET", API_V1 "/seals", "listSeals", ROLE_VIEWER, object_list, .by_organization = true,
		.gives = "[seal]", .view = &view, .summary = "The sealed months."},
	{"POST", API_V1 "/seals", "createSeal", ROLE_EDITOR, object_create, .by_organization = true,
		.takes = "seal", .body_max_bytes = BODY_SMALL_BYTES, .gives = "seal", .status = 201,
		.statuses = "422 503", .view = &view,
		.summary =
			"Seals a month: its figures stay, and later exclusions are shown as corrections."},
	{"DELETE", API_V1 "/seals/{seal}", "deleteSeal", ROLE_ADMIN, object_delete,
		.by_organization = true, .statuses = "412 422 503", .view = &view,
		.summary =
			"Removes a seal: the figures of the month include all exclusions again."},
	{0},
};
const struct api_resource seals_resource = {"monitors", routes};
