// SPDX-License-Identifier: MIT
#include "proto/picture.h"

#include "proto/base/encoding.h"
#include "quorate/limits.h"

// clang-format off
#define OF(member) offsetof(struct picture_order, member)
static const struct field order_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_REQUIRED, .doc = "Of the request; the response carries it back."},
	{.name = "monitor", .type = FIELD_ID, .offset = OF(monitor), .flags = FIELD_REQUIRED, .doc = "Id of an assigned monitor."},
};
#undef OF
const struct schema picture_order_schema = {.name = "picture request", .fields = order_fields, .n_fields = ARRAY_LEN(order_fields),
	.size_bytes = sizeof(struct picture_order)};

#define OF(member) offsetof(struct picture, member)
static const struct field picture_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_REQUIRED, .doc = "Of the request."},
	{.name = "jpeg", .type = FIELD_STRING, .offset = OF(jpeg), .min = 1, .max = BASE64_SIZE(PICTURE_MAX_BYTES) - 1,
	 .doc = "The screenshot in base64; absent: the probe has none."},
	{.name = "taken_at", .type = FIELD_TIME, .offset = OF(taken_wall_ms), .doc = "By the probe's clock."},
};
#undef OF
const struct schema picture_schema = {.name = "picture", .fields = picture_fields, .n_fields = ARRAY_LEN(picture_fields),
	.size_bytes = sizeof(struct picture)};
// clang-format on
