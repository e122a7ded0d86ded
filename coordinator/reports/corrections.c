// SPDX-License-Identifier: MIT
#include "coordinator/reports/corrections.h"

#include "coordinator/explain/json.h"
#include "coordinator/reports/excluded.h"

#include <string.h>

json_t *corrections_find(struct registry *r, const struct sealed_month *seal,
	const struct tenure_walk *w, const char *scope)
{
	json_t *by_id = json_object();
	char id[ID_TEXT_SIZE];

	OBJECTS_FOREACH (r, &exclusion_type, const struct excluded_period, e) {
		if (e->from_wall_ms / 1000 >= w->end_s || e->to_wall_ms / 1000 <= w->begin_s ||
			!coverage_has(&e->about, &w->as) || seal_includes(seal, e))
			continue;
		id_format(&e->id, id);
		json_object_set_new(by_id, id,
			json_pack("{s:s, s:o, s:o, s:o, s:s?}", "exclusion", id, "at",
				json_time(e->created_wall_ms), "from", json_time(e->from_wall_ms),
				"to", json_time(e->to_wall_ms), "reason",
				object_is_visible(&exclusion_type, e, scope) ? e->reason : NULL));
		if (object_is_visible(&exclusion_type, e, scope) &&
			excluded_is_internal(e, w->as.organization))
			json_object_set_new(json_object_get(by_id, id), "internal", json_true());
	}
	return by_id;
}

static const char *id_at(const json_t *list, size_t i)
{
	return json_string_value(json_object_get(json_array_get(list, i), "exclusion"));
}

json_t *corrections_list(json_t *by_id)
{
	json_t *list = json_array(), *correction;
	const char *id;

	json_object_foreach (by_id, id, correction) {
		size_t i = json_array_size(list);

		while (i > 0 && strcmp(id_at(list, i - 1), id) > 0)
			i--;
		json_array_insert(list, i, correction);
	}
	return list;
}

/* ---- effects: for each state of the ledger, the seconds that a correction adds or takes away */

static int64_t effect_on(const json_t *correction, int state)
{
	return json_integer_value(
		json_array_get(json_object_get(correction, "effect"), (size_t)state));
}

void correction_note_effect(
	json_t *correction, const struct availability *before, const struct availability *after)
{
	json_t *effect = json_array();

	for (int state = 0; state < LEDGER_STATE_COUNT; state++)
		json_array_append_new(
			effect, json_integer(effect_on(correction, state) + after->seconds[state] -
					     before->seconds[state]));
	json_object_set_new(correction, "effect", effect);
}

static void add_effect(struct availability *to, const json_t *correction)
{
	for (int state = 0; state < LEDGER_STATE_COUNT; state++)
		to->seconds[state] += effect_on(correction, state);
}

void corrections_add(json_t *of_group, json_t *by_id)
{
	json_t *correction;
	const char *id;

	json_object_foreach (by_id, id, correction) {
		json_t *known = json_object_get(of_group, id);
		struct availability effect = {};

		add_effect(&effect, correction);
		if (known)
			correction_note_effect(known, &(struct availability){}, &effect);
		else
			json_object_set_new(of_group, id, json_copy(correction));
	}
}

json_t *corrections_describe(json_t *of_group, struct availability sealed)
{
	json_t *list = corrections_list(of_group);

	for (size_t i = 0; i < json_array_size(list); i++) {
		json_t *shown = json_copy(json_array_get(list, i));

		add_effect(&sealed, shown);
		json_object_del(shown, "effect");
		json_object_set_new(shown, "available", json_percent(availability_share(&sealed)));
		json_array_set_new(list, i, shown);
	}
	return list;
}
