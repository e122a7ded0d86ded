// SPDX-License-Identifier: MIT
/* A list has {"from_s", "to_s", "reason"} for each exclusion, sorted by the start. Exclusions may
 * overlap. */
#include "coordinator/reports/excluded.h"

#include "coordinator/registry/reporting/exclusions.h"
#include "proto/base/member.h"

#include <string.h>

#define EXCLUDED_REASONS_MAX 5 /* of one outage */

bool excluded_is_internal(const struct excluded_period *e, const char *organization)
{
	return strcmp(organization, ORGANIZATION_DEFAULT) != 0 &&
	       !object_is_visible(&exclusion_type, e, organization);
}

void excluded_note(json_t *by_monitor, struct registry *r, const struct ledger_reading *ledger,
	const struct tenure_walk *w, const struct sealed_month *seal, const char *scope)
{
	char id[ID_TEXT_SIZE];
	struct span span;

	OBJECTS_FOREACH_OF (
		r, &exclusion_type, w->as.organization, const struct excluded_period, e) {
		if (!ledger_excluded_span(e, w, seal, &span) ||
			ledger_down_s(ledger->span, ledger->n, span.from_s, span.to_s) == 0)
			continue;
		json_t *list = member_or_add(by_monitor, id_format(&w->id, id), json_array);
		size_t at = json_array_size(list);
		bool shown = object_is_visible(&exclusion_type, e, scope) &&
			     !excluded_is_internal(e, w->as.organization);

		while (at > 0 && member_int(json_array_get(list, at - 1), "from_s") > span.from_s)
			at--;
		json_array_insert_new(list, at,
			json_pack("{s:I, s:I, s:s*}", "from_s", (json_int_t)span.from_s, "to_s",
				(json_int_t)span.to_s, "reason", shown ? e->reason : NULL));
	}
}

static int64_t overlap_s(const json_t *one, int64_t from_s, int64_t to_s)
{
	if (from_s < member_int(one, "from_s"))
		from_s = member_int(one, "from_s");
	if (to_s > member_int(one, "to_s"))
		to_s = member_int(one, "to_s");
	return from_s < to_s ? to_s - from_s : 0;
}

int64_t excluded_seconds(const json_t *list, int64_t from_s, int64_t to_s)
{
	int64_t sum_s = 0;

	for (size_t i = 0; i < json_array_size(list) && from_s < to_s; i++) {
		const json_t *one = json_array_get(list, i);

		sum_s += overlap_s(one, from_s, to_s);
		if (from_s < member_int(one, "to_s"))
			from_s = member_int(one, "to_s");
	}
	return sum_s;
}

json_t *excluded_reasons(const json_t *list, int64_t from_s, int64_t to_s)
{
	json_t *out = json_array(), *one;
	size_t i;

	json_array_foreach (list, i, one)
		if (json_array_size(out) < EXCLUDED_REASONS_MAX && member_text(one, "reason") &&
			overlap_s(one, from_s, to_s) > 0)
			json_array_append(out, json_object_get(one, "reason"));
	return out;
}

bool excluded_is_whole(
	struct registry *r, const struct registered *monitor, int64_t from_s, int64_t to_s)
{
	const struct former_monitor subject = former_of(monitor);
	struct tenure_walk w = {
		.of = &subject, .id = monitor->m.id, .from_s = from_s, .to_s = to_s};
	struct ledger_reading ledger = {};

	ledger_append(&ledger, &(struct span){from_s, to_s, LEDGER_DOWN, ""});
	while (tenure_next(&w))
		ledger_exclude(&ledger, r, &w);
	bool is_whole = ledger_down_s(ledger.span, ledger.n, from_s, to_s) == 0;

	ledger_clear(&ledger);
	return is_whole;
}
