// SPDX-License-Identifier: MIT
#include "coordinator/api/pages/picture.h"

#include "coordinator/alerts/pictures.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>

static void reply_none(struct api_request *r)
{
	api_refuse(r, 404, "not-found",
		"this alert has no screenshot; only outages of browser monitors have one, for 30 days");
}

struct wanted_picture {
	struct id alert;
	bool only_public;
};

static void picture_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const struct wanted_picture *wanted = r->context;
	const json_t *row = json_array_get(list, 0);
	struct buf jpeg;
	struct id id;

	if (!require_rows(r, list))
		return;
	const json_t *document = json_object_get(row, "document");

	if (alerts_read_picture(document, &jpeg) == 0 &&
		(!wanted->only_public || member_is_true(document, "public")) &&
		id_parse(member_text_or_empty(row, "id"), &id) == 0 &&
		id_equal(&id, &wanted->alert)) {
		api_set_header(r, "Content-Security-Policy", "default-src 'none'; sandbox");
		api_reply_parts(r, 200, "image/jpeg", &jpeg, 1);
	} else {
		reply_none(r);
	}
	buf_clear(&jpeg);
}

void reply_alert_picture(struct api_request *r, const char *id, bool only_public)
{
	struct id parsed;

	if (id_parse(id, &parsed) == -1) {
		reply_none(r);
		return;
	}
	*(struct wanted_picture *)api_keep(r, mem_alloc(sizeof(struct wanted_picture)), free) =
		(struct wanted_picture){parsed, only_public};
	store_query_object(r->coordinator->store, STORE_PICTURE, &parsed, picture_cb, r);
}
