// SPDX-License-Identifier: MIT
/*
 * The screenshots of alerts. Each is a separate object in the store, so that lists, events and
 * notifications stay small. The alert's field "picture" records where and when it was taken. The
 * coordinator never decodes the image.
 */
#ifndef QUORATE_ALERTS_PICTURES_H
#define QUORATE_ALERTS_PICTURES_H

#include "coordinator/alerts/alerts.h"
#include "proto/base/buf.h"
#include "proto/picture.h"

struct probe;

/*
 * Attaches PICTURE from PROBE to the open down or regional alert of MONITOR, without a
 * notification. Returns false if PICTURE contains no JPEG. IS_PUBLIC: the check sent no
 * credentials, so a page without a login may show it.
 */
bool alerts_add_picture(struct alerts *a, const struct id *monitor, const struct probe *probe,
	const struct picture *picture, bool is_public);
/*
 * Puts the image of DOCUMENT, a STORE_PICTURE, into JPEG, which the caller clears in any case.
 * Returns 0, or -1.
 */
MUST_CHECK int alerts_read_picture(const json_t *document, struct buf *jpeg);

#endif
