// SPDX-License-Identifier: MIT
/*
 * Lists the voters that have no network self-test, for `quorate explain`. A failure of their own
 * network looks like an outage of the target.
 */
#include "coordinator/verdicts/internal.h"

#include "proto/base/mem.h"

#include <stdlib.h>

static json_t *missing_self_test_text(const json_t *names)
{
	char *list = mem_strdup("");
	const json_t *name;
	json_t *out;
	size_t i;

	json_array_foreach (names, i, name) {
		char *more = mem_printf("%s%s%s", list, i > 0 ? ", " : "", json_string_value(name));
		free(list);
		list = more;
	}
	out = json_sprintf(
		"not run for %s: fewer than three anchors of an address family in probe.yml, or none could be "
		"checked yet, and no working control query; an outage of %s own counts as the target's",
		list, json_array_size(names) == 1 ? "its" : "their");
	free(list);
	return out;
}

json_t *unjudged_voters_explain(const struct watched_monitor *wd)
{
	json_t *names = json_array();

	for (int i = 0; i < wd->n_seated; i++) {
		const struct probe *probe =
			registry_probe_by_key(wd->v->c->registry, wd->w->voter[i].key);

		if (probe && wd->v->hooks.not_judged(wd->v->hooks.arg, probe->key))
			json_array_append_new(names, json_string(probe->name));
	}
	if (json_array_size(names) > 0)
		return json_pack(
			"{s:o, s:o}", "words", missing_self_test_text(names), "not_judged", names);
	json_decref(names);
	return json_null();
}
