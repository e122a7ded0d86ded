// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/probes/drain.h"

#include "coordinator/registry/shown.h"
#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"

#define NAMED_MAX 20 /* keeps the response short; further monitors are only counted */

bool drain_no_probe_in_service(const struct watched_monitor *wd)
{
	struct registry *r = wd->v->c->registry;
	int64_t recent_wall_ms = clock_wall_ms() - watch_fresh_ms(&wd->w->rule);
	bool has_probe = false;

	for (struct probe *p = NULL; (p = registry_next_probe(r, p));) {
		if (!registry_eligible(r, p, &wd->entry->m))
			continue;
		if (!p->drained && p->joined_wall_ms != UNSET && p->joined_wall_ms < recent_wall_ms)
			return false;
		has_probe = true;
	}
	return has_probe;
}

static void add_affected_monitor(json_t *loss, const struct monitor *m)
{
	json_t *count = json_object_get(loss, "count"), *names = json_object_get(loss, "monitors");

	json_integer_set(count, json_integer_value(count) + 1);
	if (json_array_size(names) < NAMED_MAX)
		json_array_append_new(
			names, json_sprintf("%s/%s", m->organization, shown_monitor(m)->name));
}

void drain_list_affected_monitors(struct verdicts *v, const uint32_t *keys, size_t n, json_t *out)
{
	json_t *lose_seat = json_pack("{s:i, s:[]}", "count", 0, "monitors"),
	       *lose_checks = json_deep_copy(lose_seat);

	for (struct watched_monitor *wd = v->watched; wd; wd = wd->hh.next) {
		bool has_drained_voter = false, has_others;

		for (size_t i = 0; wd->w && i < n; i++)
			if (watch_find(wd->w, keys[i]) >= 0)
				has_drained_voter = true;
		if (has_drained_voter &&
			(seating_would_keep(wd, keys, n, &has_others) || !has_others))
			add_affected_monitor(has_others ? lose_seat : lose_checks, &wd->entry->m);
	}
	json_object_set_new(out, "lose_seat", lose_seat);
	json_object_set_new(out, "lose_checks", lose_checks);
}
