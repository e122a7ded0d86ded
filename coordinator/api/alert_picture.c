// SPDX-License-Identifier: MIT
/* The API's route to the screenshot of an alert. */
#include "coordinator/api/handlers.h"
#include "coordinator/api/pages/picture.h"
#include "proto/base/member.h"

static void alert_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	const json_t *alert = alert_found(arg, list);

	if (alert)
		reply_alert_picture(arg, member_text_or_empty(alert, "id"), false);
}

static void handle_picture(struct api_request *r)
{
	alert_query(r, alert_cb);
}

static const struct route routes[] = {
	{"GET", API_V1 "/alerts/{alert}/picture", "getAlertPicture", ROLE_VIEWER, handle_picture,
		.by_organization = true, .gives = "jpeg", .statuses = "503",
		.summary = "The screenshot of an alert about a browser monitor."},
	{0},
};
const struct api_resource alert_picture_resource = {"alerts", routes};
