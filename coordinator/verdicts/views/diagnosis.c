// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/views/diagnosis.h"

#include "coordinator/explain/change_lists.h"
#include "coordinator/explain/changes.h"
#include "coordinator/verdicts/compact_result.h"
#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>

/* Limits the memory in a storm, whose later alerts then lack their changes. */
#define FINDINGS_MAX 6000
/* The checks of one confirmation round begin about this far apart. */
#define ROUND_SPREAD_MS 2000

/* Other thresholds, such as an expiring certificate, can last for weeks, and count as working. */
enum level { LEVEL_UNKNOWN, LEVEL_WORKS, LEVEL_SLOW, LEVEL_DOWN };

/* What changed when the results of one voter became worse. */
struct finding {
	int64_t at_ms; /* start of the first such check */
	int reason;    /* of that check, like the status */
	int64_t status;
	json_t *changes; /* empty: they no longer describe the failure */
};

static bool can_be_outage(enum alert_kind kind)
{
	return alert_traits(kind)->counts_down || alert_traits(kind)->stands_for_down;
}

/* ---- results */

static enum level level_of(const struct vote *vote)
{
	if (vote->verdict == VERDICT_DOWN)
		return LEVEL_DOWN;
	return vote->severity[THRESHOLD_SLOW] >= SEVERITY_WARNING ? LEVEL_SLOW : LEVEL_WORKS;
}

/* The time within which each voter notices a change. */
static int64_t detection_ms(const struct watched_monitor *wd)
{
	return wd->entry->m.interval_ms + wd->entry->m.timeout_ms;
}

void diagnosis_clear(struct watched_monitor *wd, struct diagnosis *d)
{
	if (!d->finding)
		return;
	json_decref(d->finding->changes);
	free(d->finding);
	d->finding = NULL;
	wd->v->n_findings--;
}

static void compare_results(const struct watched_monitor *wd, const struct evidence *before,
	const struct result *r, enum level level, json_t *out)
{
	struct expanded_result working;

	compact_result_read(before->compact, &wd->id, &working);
	/* A check that the probe could not run may have replaced the last working result. */
	if (working.result.verdict == VERDICT_UP || working.result.verdict == VERDICT_WARNING)
		changes_find(&(struct result_comparison){.monitor = &wd->entry->m,
				     .working = &working.result,
				     .failing = r,
				     .steadiness = &before->diagnosis.steadiness,
				     .is_slow = level == LEVEL_SLOW,
				     .now_ms = clock_now_ms()},
			out);
	expanded_result_clear(&working);
}

static void find_edit(const struct watched_monitor *wd, int64_t failed_at_ms, json_t *out)
{
	const struct monitor_edit *edit = wd->entry->edit;

	if (!edit || failed_at_ms - edit->at_ms > detection_ms(wd) ||
		(wd->w->down && wd->w->down_since_ms < edit->at_ms))
		return;
	json_t *options = json_loads(edit->options, 0, NULL);

	changes_add_edit(options, max_i64(failed_at_ms - edit->at_ms, 0), out);
	json_decref(options);
}

static bool is_edit(const json_t *change)
{
	return member_enum(change, "what", change_kind_names, -1) == CHANGE_EDIT;
}

/* How the monitor differs between a voter's previous result and its new one. */
enum revision_step { REVISION_SAME, REVISION_EDITED, REVISION_RETARGETED };

/* The registry knows only the newest edit, so several may have changed anything. */
static enum revision_step revision_step(
	const struct watched_monitor *wd, const struct diagnosis *d, const struct result *r)
{
	const struct monitor_edit *edit = wd->entry->edit;
	uint8_t steps = (uint8_t)(r->monitor_revision - d->revision);

	if (d->level == LEVEL_UNKNOWN || steps > 1)
		return REVISION_RETARGETED;
	if (steps == 0)
		return REVISION_SAME;
	return edit && changes_edit_retargets(edit->options) ? REVISION_RETARGETED
							     : REVISION_EDITED;
}

/* If slowness has only just preceded the outage, what changed then stays part of the finding. */
static void find_changes(struct watched_monitor *wd, struct evidence *newest,
	const struct result *r, const struct vote *vote, enum revision_step step)
{
	struct diagnosis *d = &newest->diagnosis;
	json_t *changes = json_array();
	bool continues = d->finding && step == REVISION_SAME &&
			 vote->started_at_ms - d->finding->at_ms <= 2 * detection_ms(wd);

	/* An edit is not to blame once the voter has had a working result with it. */
	if (step != REVISION_SAME)
		find_edit(wd, vote->started_at_ms, changes);
	if (step != REVISION_RETARGETED && newest->compact)
		compare_results(wd, newest, r, level_of(vote), changes);
	if (continues)
		json_array_extend(changes, d->finding->changes);
	diagnosis_clear(wd, d);
	if (json_array_size(changes) == 0) {
		json_decref(changes);
		return;
	}
	d->finding = mem_alloc(sizeof(*d->finding));
	*d->finding = (struct finding){vote->started_at_ms, r->reason, r->status, changes};
	wd->v->n_findings++;
}

/* After another error the changes would mislead, and another edit may have undone the first one. */
static void drop_outdated(const struct watched_monitor *wd, struct finding *f,
	const struct result *r, enum revision_step step)
{
	if (f->reason != r->reason || f->status != r->status || step == REVISION_RETARGETED)
		json_array_clear(f->changes);
	for (size_t i = json_array_size(f->changes); step != REVISION_SAME && i-- > 0;)
		if (wd->entry->edit && is_edit(json_array_get(f->changes, i)))
			json_array_remove(f->changes, i);
}

void diagnosis_add_result(
	struct watched_monitor *wd, int i, const struct result *r, const struct vote *vote)
{
	struct evidence *newest = &wd->evidence[i];
	struct diagnosis *d = &newest->diagnosis;
	enum level level = level_of(vote);

	if (vote->verdict == VERDICT_NONE)
		return;
	enum revision_step step = revision_step(wd, d, r);

	if (step == REVISION_RETARGETED)
		steadiness_restart(&d->steadiness);
	if (level < d->level)
		diagnosis_clear(wd, d);
	else if (level > d->level && level > LEVEL_WORKS && wd->v->n_findings < FINDINGS_MAX)
		find_changes(wd, newest, r, vote, step);
	else if (d->finding)
		drop_outdated(wd, d->finding, r, step);
	if (level < LEVEL_DOWN && step == REVISION_EDITED)
		steadiness_restart_changed(&d->steadiness, r);
	if (level < LEVEL_DOWN)
		steadiness_add(&d->steadiness, r, level == LEVEL_WORKS, clock_now_ms());
	d->has_worked |= level == LEVEL_WORKS || level < d->level;
	d->level = (uint8_t)level;
	d->revision = (uint8_t)r->monitor_revision;
}

/* ---- voters */

/* What a voter says about an outage. A region has the highest value among its voters. */
enum sight { SIGHT_PENDING, SIGHT_WORKS, SIGHT_UNCOUNTED_FAILURE, SIGHT_FAILS };

struct witness {
	const char *region;
	const struct watch_voter *voter;
	const struct evidence *evidence;
	struct vote vote;
	enum fate fate;
};

static int by_region(const void *a, const void *b)
{
	return strcmp(((const struct witness *)a)->region, ((const struct witness *)b)->region);
}

/* Lists the voters that have a seat, sorted by their regions. Returns their number. */
static size_t list_witnesses(const struct watched_monitor *wd, struct witness out[VOTERS_MAX])
{
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;
	size_t n = 0;

	watch_ballots(wd->w, 0, ballots);
	(void)watch_explain(wd->w, clock_now_ms(), fates, &tally);
	for (int i = 0; i < wd->n_seated; i++) {
		const struct probe *probe = verdicts_voter(wd->v, wd->w->voter[i].key);
		if (probe)
			out[n++] = (struct witness){probe->region, &wd->w->voter[i],
				&wd->evidence[i], ballots[i].vote, fates[i]};
	}
	qsort(out, n, sizeof(*out), by_region);
	return n;
}

static size_t count_regions(const struct witness *all, size_t n)
{
	size_t regions = 0;

	for (size_t i = 0; i < n; i++)
		regions += i == 0 || by_region(&all[i - 1], &all[i]) != 0;
	return regions;
}

static bool counts(const struct witness *one)
{
	return one->fate == FATE_COUNTED || one->fate == FATE_SAME_SEAT;
}

static bool fails(const struct witness *one)
{
	return counts(one) && one->vote.verdict == VERDICT_DOWN;
}

/* ---- regions */

/*
 * When the outage began; INT64_MAX: no voter fails. One region may have failed long before the
 * others, and a success from that time says nothing about this outage.
 */
static int64_t outage_began_at(const struct watch *w, const struct witness *all, size_t n)
{
	int64_t at_ms = INT64_MAX;

	for (size_t i = 0; i < n; i++)
		if (fails(&all[i]))
			at_ms = min_i64(at_ms, all[i].voter->failing.first_ms != 0
						       ? all[i].voter->failing.first_ms
						       : all[i].vote.started_at_ms);
	return w->down && w->down_since_ms != 0 ? max_i64(at_ms, w->down_since_ms - ROUND_SPREAD_MS)
						: at_ms;
}

static enum sight region_status_of(const struct witness *one, int64_t began_at_ms)
{
	bool is_current = counts(one) || one->fate == FATE_OUTVOTED;

	if (fails(one))
		return SIGHT_FAILS;
	if (one->vote.present && one->vote.verdict == VERDICT_DOWN &&
		(is_current || one->fate == FATE_EXCLUDED))
		return SIGHT_UNCOUNTED_FAILURE;
	return is_current && !one->voter->inherited && one->vote.started_at_ms > began_at_ms
		       ? SIGHT_WORKS
		       : SIGHT_PENDING;
}

bool diagnosis_voter_works(const struct watched_monitor *wd, int i)
{
	struct witness all[VOTERS_MAX];
	size_t n = list_witnesses(wd, all);

	for (size_t k = 0; k < n; k++)
		if (all[k].voter == &wd->w->voter[i])
			return region_status_of(&all[k], outage_began_at(wd->w, all, n)) ==
			       SIGHT_WORKS;
	return false;
}

json_t *diagnosis_regions(const struct watched_monitor *wd, enum alert_kind kind)
{
	static const char *const lists[] = {
		[SIGHT_FAILS] = "failing", [SIGHT_WORKS] = "working", [SIGHT_PENDING] = "pending"};
	struct witness all[VOTERS_MAX];
	size_t n = can_be_outage(kind) ? list_witnesses(wd, all) : 0;
	int64_t began_at_ms = outage_began_at(wd->w, all, n);
	enum sight sight = SIGHT_PENDING;

	if (began_at_ms == INT64_MAX || count_regions(all, n) < 2)
		return json_object();
	json_t *out = json_pack(
		"{s:[], s:[], s:[]}", lists[SIGHT_FAILS], lists[SIGHT_WORKS], lists[SIGHT_PENDING]);

	for (size_t i = 0; i < n; i++) {
		sight = (enum sight)max_i64(sight, region_status_of(&all[i], began_at_ms));
		if (i + 1 < n && by_region(&all[i], &all[i + 1]) == 0)
			continue;
		if (lists[sight])
			json_array_append_new(
				json_object_get(out, lists[sight]), json_string(all[i].region));
		sight = SIGHT_PENDING;
	}
	return out;
}

/* ---- changes */

/* When the present cause of the alert of KIND began, at the latest. */
static int64_t cause_began_at(const struct watch *w, enum alert_kind kind)
{
	if (can_be_outage(kind) && w->down)
		return w->down_since_ms;
	return kind == ALERT_SLOW && w->slot[kind].since_ms != 0 ? w->slot[kind].since_ms
								 : INT64_MIN;
}

static bool supports(const struct witness *one, enum alert_kind kind)
{
	return kind == ALERT_SLOW ? counts(one) && level_of(&one->vote) == LEVEL_SLOW : fails(one);
}

/*
 * The changes that the newest result of ONE still shows, as a new reference. A voter that has not
 * worked since a restart has no finding, and takes its region's from the alert's STORED ones.
 */
static json_t *present_changes(
	const struct watched_monitor *wd, const struct witness *one, const json_t *stored)
{
	const struct diagnosis *d = &one->evidence->diagnosis;
	const json_t *candidates = d->finding ? d->finding->changes : d->has_worked ? NULL : stored;
	json_t *out = json_array(), *change;
	struct expanded_result newest;
	size_t i;

	if (json_array_size(candidates) == 0 || !one->evidence->compact)
		return out;
	compact_result_read(one->evidence->compact, &wd->id, &newest);
	json_array_foreach (candidates, i, change)
		if ((d->finding ||
			    list_has_text(json_object_get(change, "regions"), one->region)) &&
			((d->finding && is_edit(change)) ||
				changes_is_shown_by(change, &wd->entry->m, &newest.result)))
			json_array_append(out, change);
	expanded_result_clear(&newest);
	return out;
}

static bool has_results(const struct watched_monitor *wd)
{
	for (int i = 0; i < wd->n_seated; i++)
		if (wd->evidence[i].diagnosis.level != LEVEL_UNKNOWN)
			return true;
	return false;
}

json_t *diagnosis_changes(const struct watched_monitor *wd, enum alert_kind kind)
{
	if (kind != ALERT_SLOW && !can_be_outage(kind))
		return json_array();
	if (!has_results(wd))
		return NULL;
	struct witness all[VOTERS_MAX];
	struct regional_changes found[VOTERS_MAX];
	size_t n = list_witnesses(wd, all), n_found = 0;
	int64_t began_at_ms = cause_began_at(wd->w, kind);
	json_t *stored = alerts_changes(wd->v->c->alerts, kind, &wd->id), *lists = json_array();

	for (size_t i = 0; i < n; i++) {
		const struct finding *f = all[i].evidence->diagnosis.finding;
		if (!supports(&all[i], kind))
			continue;
		json_array_append_new(lists, present_changes(wd, &all[i], stored));
		found[n_found] =
			(struct regional_changes){all[i].region, json_array_get(lists, n_found),
				f && f->at_ms + 2 * detection_ms(wd) < began_at_ms};
		n_found++;
	}
	json_t *changes = change_lists_combine(found, n_found, count_regions(all, n));

	json_decref(lists);
	json_decref(stored);
	return changes;
}

/* Takes ownership of VALUE. NULL keeps the member; an empty value removes it. */
static void update_member(json_t *alert, const char *name, json_t *value)
{
	if (json_object_size(value) + json_array_size(value) > 0)
		json_object_set(alert, name, value);
	else if (value)
		json_object_del(alert, name);
	json_decref(value);
}

void diagnosis_explain(const struct watched_monitor *wd, json_t *out)
{
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++) {
		if (!wd->w->slot[kind].open || (!can_be_outage(kind) && kind != ALERT_SLOW))
			continue;
		if (!json_object_get(out, "regions"))
			update_member(out, "regions", diagnosis_regions(wd, kind));
		if (!json_object_get(out, "changes"))
			update_member(out, "changes", diagnosis_changes(wd, kind));
	}
}

void verdicts_update_diagnosis(struct verdicts *v, json_t *alert)
{
	enum alert_kind kind = alert_view_of(alert).kind;
	const struct watched_monitor *wd = NULL;
	struct id monitor;

	if (id_parse(value_text(alert, "monitor.id", ""), &monitor) == 0)
		wd = verdicts_find(v, &monitor);
	if (!wd || !wd->w)
		return;
	update_member(alert, "regions", diagnosis_regions(wd, kind));
	update_member(alert, "changes", diagnosis_changes(wd, kind));
}
