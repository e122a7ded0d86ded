// SPDX-License-Identifier: MIT
/* A row is written as text at once. An object of jansson for each of ten thousand monitors would
 * take most of the time of an overview. */
#include "coordinator/api/overview/row.h"

#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static uint64_t mix(uint64_t hash, uint64_t more)
{
	return (hash ^ more) * UINT64_C(0x9e3779b97f4a7c15) + (hash >> 29);
}

static size_t count_other_hosts(const struct monitor *m)
{
	return m->request ? m->request->other_hosts.n : 0;
}

uint64_t overview_row_hash(const struct overview_row *row)
{
	const struct monitor *m = row->m;
	uint64_t hash = mix((uint64_t)row->state, (uint64_t)row->since_wall_ms);

	hash = mix(hash, (uint64_t)row->label);
	hash = mix(hash, row->is_silent);
	hash = mix(hash, row->is_confirming);
	hash = mix(hash, hash_text(m->name));
	hash = mix(hash, hash_text(m->organization));
	hash = mix(hash, hash_text(m->target));
	hash = mix(hash, count_other_hosts(m));
	hash = mix(hash, m->service ? hash_text(m->service) : 0);
	for (size_t i = 0; i < m->labels.n; i++) {
		hash = mix(hash, hash_text(m->labels.item[i].name));
		hash = mix(hash, hash_text(m->labels.item[i].value));
	}
	for (size_t i = 0; i < row->regions.n; i++)
		if (row->regions.item[i].verdict == VERDICT_DOWN)
			hash = mix(hash, hash_text(row->regions.item[i].region));
	hash = mix(hash, region_results_sole_failure(&row->regions) != NULL);
	return mix(hash, (uint64_t)m->type);
}

static void put(struct buf *out, const char *text)
{
	ensure(buf_add(out, text, strlen(text)) == 0);
}

static bool needs_escapes(const char *text)
{
	while ((unsigned char)*text >= ' ' && *text != '"' && *text != '\\')
		text++;
	return *text != '\0';
}

static void put_escaped(struct buf *out, const char *text)
{
	char *quoted = json_quote("", text, "");

	put(out, quoted);
	free(quoted);
}

/* Writes BEFORE as it is, and TEXT as a JSON string. */
static void put_string(struct buf *out, const char *before, const char *text)
{
	put(out, before);
	if (needs_escapes(text)) {
		put_escaped(out, text);
		return;
	}
	put(out, "\"");
	put(out, text);
	put(out, "\"");
}

static void put_labels(struct buf *out, const struct monitor *m)
{
	for (size_t i = 0; i < m->labels.n; i++) {
		put_string(out, i == 0 ? ",\"labels\":{" : ",", m->labels.item[i].name);
		put_string(out, ":", m->labels.item[i].value);
	}
	if (m->labels.n > 0)
		put(out, "}");
}

static void put_regions(struct buf *out, const struct region_results *all)
{
	const char *only_in = region_results_sole_failure(all);
	size_t n = 0;

	for (size_t i = 0; i < all->n; i++)
		if (all->item[i].verdict == VERDICT_DOWN)
			put_string(out, n++ == 0 ? ",\"failing_regions\":[" : ",",
				all->item[i].region);
	if (n > 0)
		put(out, "]");
	if (only_in)
		put_string(out, ",\"fails_only_in\":", only_in);
}

void overview_row_write(const struct overview_row *row, struct buf *out)
{
	const struct monitor *m = row->m;
	char id[ID_TEXT_SIZE], since[TIME_TEXT_SIZE];

	buf_reset(out);
	put_string(out, "{\"id\":", id_format(&m->id, id));
	put_string(out, ",\"name\":", m->name);
	put_string(out, ",\"organization\":", m->organization);
	put_string(out, ",\"type\":", check_kind_names[m->type]);
	put_string(out, ",\"target\":", m->target);
	if (count_other_hosts(m) > 0)
		ensure(buf_printf(out, ",\"other_hosts\":%zu", count_other_hosts(m)) == 0);
	put_string(out, ",\"state\":", monitor_state_names[row->state]);
	put_string(out, ",\"label\":", monitor_label_names[row->label]);
	if (row->since_wall_ms == UNSET)
		put(out, ",\"since\":null");
	else
		put_string(out, ",\"since\":", time_format(row->since_wall_ms, since));
	if (m->service)
		put_string(out, ",\"service\":", m->service);
	put_labels(out, m);
	put_regions(out, &row->regions);
	if (row->is_confirming)
		put(out, ",\"confirming\":true");
	if (row->is_silent)
		put(out, ",\"silent\":true");
	put(out, "}");
}
