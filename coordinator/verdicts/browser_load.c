// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/browser_load.h"

#define ONE_PER_MINUTE 1000

/* Rounded down, so that three monitors with an interval of 3m fit into one check per minute. */
static int load_of(const struct monitor *m)
{
	int64_t load = INT64_C(60000) * ONE_PER_MINUTE / m->interval_ms;

	return load > 0 ? (int)load : 1;
}

static void change(struct watched_monitor *wd, int by)
{
	for (int i = 0; by != 0 && i < wd->w->n_voters; i++) {
		struct probe_record *s = verdicts_record(wd->v, wd->seats[i].key);
		if (s)
			s->browser_load += by;
	}
}

void browser_load_add(struct watched_monitor *wd, const struct monitor *m)
{
	wd->browser_load = m->type == CHECK_BROWSER ? load_of(m) : 0;
	change(wd, wd->browser_load);
}

void browser_load_remove(struct watched_monitor *wd)
{
	change(wd, -wd->browser_load);
	wd->browser_load = 0;
}

static int64_t load_with(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m)
{
	const struct probe_record *s = verdicts_record(v, probe->key);

	return (s ? s->browser_load : 0) + load_of(m);
}

/* A probe that has never connected is taken for able, as in registry_fence(). */
bool browser_load_fits(const struct verdicts *v, const struct probe *probe, const struct monitor *m)
{
	return m->type != CHECK_BROWSER || probe->announced_wall_ms == UNSET ||
	       load_with(v, probe, m) <=
		       probe->announced.browser_checks_per_minute * ONE_PER_MINUTE;
}

json_t *browser_load_explain(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m)
{
	const struct watched_monitor *wd = verdicts_find(v, &m->id);

	if (browser_load_fits(v, probe, m) || !registry_eligible(v->c->registry, probe, m) ||
		(wd && watch_find(wd->w, probe->key) >= 0))
		return NULL;
	return json_pack("{s:s, s:s, s:o, s:o}", "probe", probe->name, "region", probe->region,
		"why",
		json_sprintf("has no browser capacity left (%lld per minute)",
			(long long)probe->announced.browser_checks_per_minute),
		"remedy",
		json_sprintf("browser_checks_per_minute: %lld",
			(long long)((load_with(v, probe, m) + ONE_PER_MINUTE - 1) /
				    ONE_PER_MINUTE)));
}
