// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/probes/browser_load.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/i18n.h"

#include <stdlib.h>

#define ONE_PER_MINUTE 1000 /* the load of one check per minute */

/* Rounded down, so that three monitors with an interval of 3m fit into one check per minute. */
static int load_of(const struct monitor *m)
{
	int64_t load = INT64_C(60000) * ONE_PER_MINUTE / m->interval_ms;

	return load > 0 ? (int)load : 1;
}

static void adjust_voter_loads(struct watched_monitor *wd, int delta)
{
	for (int i = 0; delta != 0 && i < wd->w->n_voters; i++) {
		struct probe_record *s = verdicts_probe_record(wd->v, wd->seats[i].key);
		if (s)
			s->browser_load += delta;
	}
}

void browser_load_add(struct watched_monitor *wd, const struct monitor *m)
{
	wd->browser_load = check_traits(m->type)->needs_browser ? load_of(m) : 0;
	adjust_voter_loads(wd, wd->browser_load);
}

void browser_load_remove(struct watched_monitor *wd)
{
	adjust_voter_loads(wd, -wd->browser_load);
	wd->browser_load = 0;
}

static int64_t probe_load_with_monitor(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m)
{
	const struct probe_record *s = verdicts_probe_record(v, probe->key);

	return (s ? s->browser_load : 0) + load_of(m);
}

/* A probe that has never connected is assumed to have capacity, as in registry_restriction(). */
static bool has_capacity(const struct verdicts *v, const struct probe *probe,
	const struct monitor *m, const json_t *planned)
{
	return !check_traits(m->type)->needs_browser || probe->announced_wall_ms == UNSET ||
	       probe_load_with_monitor(v, probe, m) +
			       json_integer_value(json_object_get(planned, probe->name)) <=
		       probe->announced.browser_checks_per_minute * ONE_PER_MINUTE;
}

bool browser_load_fits(const struct verdicts *v, const struct probe *probe, const struct monitor *m)
{
	return has_capacity(v, probe, m, NULL);
}

size_t browser_load_filter_candidates(const struct verdicts *v, const struct monitor *m,
	const json_t *planned, struct candidate *c, size_t n)
{
	size_t kept = 0;

	if (!check_traits(m->type)->needs_browser)
		return n;
	for (size_t i = 0; i < n; i++)
		if (has_capacity(v, verdicts_voter(v, c[i].key), m, planned))
			c[kept++] = c[i];
	return kept;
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
			(long long)((probe_load_with_monitor(v, probe, m) + ONE_PER_MINUTE - 1) /
				    ONE_PER_MINUTE)));
}

/* ---- previews of uncommitted changes */

static void adjust_planned_loads(
	const struct verdicts *v, const struct assigned *voters, int n, int delta, json_t *planned)
{
	for (int i = 0; delta != 0 && i < n; i++) {
		const struct probe *probe = verdicts_voter(v, voters[i].key);
		if (probe)
			json_object_set_new(planned, probe->name,
				json_integer(
					json_integer_value(json_object_get(planned, probe->name)) +
					delta));
	}
}

void browser_load_plan_removal(const struct verdicts *v, const struct id *monitor, json_t *planned)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	if (wd)
		adjust_planned_loads(v, wd->seats, wd->w->n_voters, -wd->browser_load, planned);
}

static void add_capacity_warning(json_t *out, int seats, int possible)
{
	char message[400];

	tr_format(message, sizeof(message),
		"gets %d of %d seats, because probes have no browser capacity left; raise their browser_checks_per_minute, or the interval",
		seats, possible);
	json_object_update_missing_new(out, json_pack("{s:[]}", "warnings"));
	json_array_append_new(json_object_get(out, "warnings"),
		json_pack("{s:s, s:s}", "path", "interval", "message", message));
}

void browser_load_plan(
	const struct verdicts *v, const struct monitor *m, json_t *planned, json_t *out)
{
	const struct watched_monitor *wd = verdicts_find(v, &m->id);
	struct assigned voters[VOTERS_MAX] = {{0}};
	int seats = 0, possible = 0;
	struct candidate *c;

	browser_load_plan_removal(v, &m->id, planned);
	if (!check_traits(m->type)->needs_browser ||
		(!wd && registry_monitor(v->c->registry, &m->id)))
		return; /* a registered monitor without a watch is paused */
	size_t n = seating_candidates(v, m, registry_seat_domain(v->c->registry, m), &c);
	(void)assign_seats(id_hash(&m->id), c, n, (int)m->quorum.seats, (int)m->quorum.per_seat,
		NULL, 0, voters, &possible);
	n = browser_load_filter_candidates(v, m, planned, c, n);
	int n_voters =
		assign_seats(id_hash(&m->id), c, n, (int)m->quorum.seats, (int)m->quorum.per_seat,
			wd ? wd->seats : NULL, wd ? wd->w->n_voters : 0, voters, &seats);
	adjust_planned_loads(v, voters, n_voters, load_of(m), planned);
	if (seats < possible)
		add_capacity_warning(out, seats, possible);
	free(c);
}
