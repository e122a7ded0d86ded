// SPDX-License-Identifier: MIT
/* Times that reports leave out: made with a reason, listed, taken back. */
#include "coordinator/api/objects.h"

#include "coordinator/registry/reporting/exclusions.h"

static const struct object_view view = {
	.type = &exclusion_type, .about = offsetof(struct excluded_period, about)};

static const struct route routes[] = {
	{"GET", API_V1 "/exclusions", "listExclusions", ROLE_VIEWER, object_list,
		.by_organization = true, .gives = "[exclusion]", .view = &view,
		.summary = "All periods that are excluded from reports, in order of creation."},
	{"POST", API_V1 "/exclusions", "createExclusion", ROLE_EDITOR, object_create,
		.by_organization = true, .query = "defaults", .takes = "exclusion",
		.body_max_bytes = BODY_LARGE_BYTES, .gives = "exclusion", .status = 201,
		.statuses = "422 503", .view = &view,
		.summary = "Excludes a period from reports, with a reason."},
	{"DELETE", API_V1 "/exclusions/{exclusion}", "deleteExclusion", ROLE_EDITOR, object_delete,
		.by_organization = true, .statuses = "412 422 503", .view = &view,
		.summary = "Removes an exclusion: the time counts in reports again."},
	{0},
};
const struct api_resource exclusions_resource = {"monitors", routes};
