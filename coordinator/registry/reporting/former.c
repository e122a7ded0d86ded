// SPDX-License-Identifier: MIT
#include "coordinator/registry/reporting/former.h"

#include "coordinator/registry/organizations/past.h"
#include "coordinator/registry/shown.h"
#include "coordinator/store/ledger.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stddef.h>

// clang-format off
static const struct field fields[] = {
	{.name = "organization", .type = FIELD_STRING, .offset = offsetof(struct former_monitor, organization)},
	{.name = "name", .type = FIELD_STRING, .offset = offsetof(struct former_monitor, name)},
	{.name = "service", .type = FIELD_STRING, .offset = offsetof(struct former_monitor, service)},
	{.name = "labels", .type = FIELD_PAIRS, .offset = offsetof(struct former_monitor, labels), .max = LABELS_MAX},
	{.name = "removed_wall_ms", .type = FIELD_INT, .offset = offsetof(struct former_monitor, removed_wall_ms)},
	{.name = "tenures", .type = FIELD_LIST, .offset = offsetof(struct former_monitor, tenures), .sub = &tenure_schema,
		.max = INT32_MAX},
};
const struct schema former_monitor_schema = {.name = "former_monitor", .fields = fields, .n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct former_monitor)};
// clang-format on

int former_decode(struct registry *r, const json_t *document, struct former_monitor *out)
{
	struct problems problems = {0};

	if (schema_decode(&former_monitor_schema, SCHEMA_WIRE, document, out, &problems) == -1 ||
		!out->organization)
		return -1;
	const char *name = past_name_at(r, out->organization, out->removed_wall_ms);
	if (name != out->organization)
		mem_set(&out->organization, name);
	return 0;
}

struct former_monitor former_of(const struct registered *entry)
{
	return (struct former_monitor){.organization = entry->m.organization,
		.name = shown_monitor(&entry->m)->name,
		.service = entry->m.service,
		.labels = entry->m.labels,
		.tenures = entry->tenures};
}

void former_store(struct store_batch *b, const struct registered *entry)
{
	const struct monitor *m = &entry->m;
	const struct tenure *tenure = entry->tenures.item;
	struct former_monitor former = former_of(entry);

	former.removed_wall_ms = clock_wall_ms();
	store_remove(b, STORE_MONITOR, &m->id);
	store_remove(b, STORE_PAUSE, &m->id);
	for (size_t i = 0; i < entry->tenures.n; i++)
		store_remove(b, STORE_TENURE, &tenure[i].id);
	store_put_new(b, STORE_FORMER, &m->id, m->name,
		schema_encode(&former_monitor_schema, SCHEMA_WIRE, &former));
	/* The ledger notes this up to a second later. A crash in between would cut the last span
	 * back to the previous beat. */
	store_begin_span(b, &(struct store_span){.monitor = m->id,
				    .from_wall_s = former.removed_wall_ms / 1000});
}
