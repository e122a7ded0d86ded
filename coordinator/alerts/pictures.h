// SPDX-License-Identifier: MIT
/*
 * The screenshots of alerts. Each is an object of its own in the store, so that lists, events and notifications stay small. The
 * alert's member "picture" says where and when it was taken. The coordinator never decodes the image.
 */
#ifndef QUORATE_ALERTS_PICTURES_H
#define QUORATE_ALERTS_PICTURES_H

#include "coordinator/alerts/alerts.h"
#include "proto/base/buf.h"
#include "proto/picture.h"

struct probe;

/* Stores PICTURE, which PROBE has sent, with the open alert about MONITOR being down; no notification. Returns false if it has no
 * JPEG. */
bool alerts_add_picture(struct alerts *a, const struct id *monitor, const struct probe *probe,
	const struct picture *picture);
/* Puts the image of DOCUMENT, a STORE_PICTURE, into JPEG, which the caller clears in any case. Returns 0, or -1. */
MUST_CHECK int alerts_read_picture(const json_t *document, struct buf *jpeg);

#endif
