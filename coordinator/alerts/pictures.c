// SPDX-License-Identifier: MIT
#include "coordinator/alerts/pictures.h"

#include "coordinator/alerts/internal.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/registry.h"
#include "coordinator/store/store_clock.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/image.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

static int decode_base64_jpeg(const char *base64, struct buf *jpeg)
{
	size_t length = strlen(base64);

	buf_init(jpeg, PICTURE_MAX_BYTES);
	if (length >= BASE64_SIZE(PICTURE_MAX_BYTES))
		return -1;
	unsigned char *bytes = mem_alloc(length + 1);
	ssize_t n = base64_decode(bytes, base64, length);
	int result =
		n > 0 && image_is_jpeg(bytes, (size_t)n) ? buf_add(jpeg, bytes, (size_t)n) : -1;
	free(bytes);
	return result;
}

int alerts_read_picture(const json_t *document, struct buf *jpeg)
{
	return decode_base64_jpeg(member_text_or_empty(document, "jpeg"), jpeg);
}

/* The alert is stored afterwards, so it never announces a screenshot that is not there yet. */
static void store_picture(
	struct alerts *a, const struct open_alert *alert, const char *base64, bool is_public)
{
	const char *organization = alert->doc.organization;
	struct store_batch *b = store_batch_new(a->store);
	json_t *document =
		json_pack("{s:s, s:o*}", "jpeg", base64, "public", is_public ? json_true() : NULL);

	store_put(b, STORE_PICTURE, &alert->doc.id, organization, document);
	store_expire_pictures(
		b, organization, store_clock_cutoff(store_clock_of(a->store), PICTURES_KEPT_MS));
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
	json_decref(document);
}

bool alerts_add_picture(struct alerts *a, const struct id *monitor, const struct probe *probe,
	const struct picture *picture, bool is_public)
{
	struct open_alert *alert = alert_find_outage(a, monitor);
	struct buf jpeg;

	if (!picture->jpeg)
		return false;
	bool valid = decode_base64_jpeg(picture->jpeg, &jpeg) == 0;
	buf_clear(&jpeg);
	if (!valid)
		log_warning("alert.picture probe=%s error=\"not a JPEG\"", log_quote(probe->name));
	if (!valid || !alert)
		return valid;
	store_picture(a, alert, picture->jpeg, is_public);
	json_block_take(&alert->doc.picture,
		json_pack("{s:s, s:s, s:o*, s:o}", "probe", probe->name, "region", probe->region,
			"public", is_public ? json_true() : NULL, "taken_at",
			json_time(picture->taken_wall_ms != UNSET ? picture->taken_wall_ms
								  : clock_wall_ms())));
	alert_save(a, alert);
	return true;
}
