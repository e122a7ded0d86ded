// SPDX-License-Identifier: MIT
#include "coordinator/api/routed_monitor.h"

#include "coordinator/api/handlers.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

// clang-format off
#define OF(member) offsetof(struct monitor, member)
static const struct field fields[] = {
	{.name = "service", .type = FIELD_STRING, .refers = "service", .offset = OF(service), .min = 1, .max = NAME_MAX_BYTES, .doc = "The monitor's service."},
	{.name = "labels", .type = FIELD_PAIRS, .refers = "label", .offset = OF(labels), .max = LABELS_MAX, .doc = "Its labels."},
	{.name = "wake_after", .type = FIELD_DURATION, .offset = OF(alert.wake_after_ms), .min = 0, .max = DAY_MS, .doc = "Its alert.wake_after."},
};
#undef OF
const struct schema routed_monitor_schema = {.name = "routed_monitor", .fields = fields, .n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct monitor)};
// clang-format on

/* IN with the defaults, which have the form of a monitor; a new reference. */
static json_t *with_defaults(struct registry *r, const char *organization, const json_t *in)
{
	json_t *out = json_deep_copy(in),
	       *whole = monitor_fill_in(
		       r, json_pack("{s:s, s:O*, s:O*, s:{s:O*}}", "organization", organization,
				  "service", json_object_get(in, "service"), "labels",
				  json_object_get(in, "labels"), "alert", "wake_after",
				  json_object_get(in, "wake_after")));

	json_object_update_new(
		out, json_pack("{s:O?, s:O?, s:O?}", "service", json_object_get(whole, "service"),
			     "labels", json_object_get(whole, "labels"), "wake_after",
			     value_at(whole, "alert.wake_after")));
	json_decref(whole);
	return out;
}

int routed_monitor_decode(struct registry *r, const char *organization, const json_t *in,
	struct monitor *out, struct problems *p)
{
	json_t *whole = with_defaults(r, organization, in);
	int result = schema_decode(&routed_monitor_schema, SCHEMA_STRICT, whole, out, p);

	json_decref(whole);
	return result;
}
