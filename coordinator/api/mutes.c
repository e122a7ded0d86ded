// SPDX-License-Identifier: MIT
/* Mutes: created, listed, and removed before their end. */
#include "coordinator/api/objects.h"

#include "coordinator/registry/mutes.h"

static bool has_expired(const void *mute, int64_t wall_ms)
{
	return ((const struct mute *)mute)->to_wall_ms <= wall_ms;
}

static const struct object_view view = {
	.type = &mute_type, .about = offsetof(struct mute, about), .has_expired = has_expired};

static const struct route routes[] = {
	{"GET", API_V1 "/mutes", "listMutes", ROLE_VIEWER, object_list, .by_organization = true,
		.gives = "[mute]", .view = &view,
		.summary = "The mutes that are in effect, in the order of their creation."},
	{"POST", API_V1 "/mutes", "createMute", ROLE_RESPONDER, object_create,
		.by_organization = true, .query = "defaults", .takes = "mute",
		.body_max_bytes = BODY_LARGE_BYTES, .gives = "mute", .status = 201,
		.statuses = "422 503", .view = &view,
		.summary = "Stops the notifications about monitors for a time. Alerts, reports and "
			   "status pages are not affected."},
	{"DELETE", API_V1 "/mutes/{mute}", "deleteMute", ROLE_RESPONDER, object_delete,
		.by_organization = true, .statuses = "412 422 503", .view = &view,
		.summary = "Ends a mute: the alerts that are open then are sent."},
	{0},
};
const struct api_resource mutes_resource = {"alerts", routes};
