// SPDX-License-Identifier: MIT
/*
 * Describes the values that the seats of a monitor with expect.same see, for `quorate explain`. The
 * output names no probe, so customers may read all of it.
 */
#include "coordinator/verdicts/thresholds/agreements.h"

#include "coordinator/explain/agreement_words.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdlib.h>

static const char *region_of(const struct watched_monitor *wd, int voter)
{
	const struct probe *probe = verdicts_voter(wd->v, wd->w->voter[voter].key);

	return probe ? probe->region : "?";
}

json_t *agreement_evidence_seats(const struct watched_monitor *wd, const struct comparison *c,
	const struct agreement_view *view)
{
	json_t *list = json_array();

	for (int s = 0; s < SEATS_MAX; s++)
		if (view->speaker[s] >= 0)
			json_array_append_new(list,
				json_pack("{s:s, s:O}", "region", region_of(wd, view->speaker[s]),
					"seen", json_array_get(c->seen, (size_t)view->speaker[s])));
	return list;
}

/* Adds a finding that lists the regions whose value keeps changing. */
static void add_unstable_regions(json_t *findings, const struct watched_monitor *wd,
	const struct comparison *c, const struct agreement_view *view, int64_t now_ms)
{
	char *regions = NULL;

	for (int i = 0; i < c->a.n_voters; i++) {
		const struct agreement_voter *v = &c->a.voter[i];
		if (!view->counts[i] ||
			!(agreement_is_volatile(v) || agreement_alternates(v, wd->w, now_ms)))
			continue;
		char *longer = mem_printf(
			"%s%s%s", regions ? regions : "", regions ? ", " : "", region_of(wd, i));
		free(regions);
		regions = longer;
	}
	if (regions)
		agreement_add_finding(findings, "restless", json_sprintf(SAY_RESTLESS, regions));
	free(regions);
}

/*
 * Adds findings that state when the `differs` alert will open, or which seats keep it open because
 * they report no value.
 */
static void add_differing_regions(json_t *findings, const struct watched_monitor *wd,
	const struct comparison *c, const struct agreement_view *view, int64_t now_ms)
{
	bool open = agreements_alert_state(wd->v, ALERT_DIFFERS, &c->id) != AGREEMENT_NO_ALERT;
	char lasted[TEXT_SIZE], after[DURATION_TEXT_SIZE];

	for (int i = 0; i < c->a.n_voters; i++) {
		const struct agreement_voter *v = &c->a.voter[i];
		int seat_voter = view->speaker[wd->w->voter[i].seat];
		if (open && seat_voter < 0 && agreement_is_awaited(&c->a, wd->w, view, i, now_ms))
			agreement_add_finding(findings, "silent",
				json_sprintf(SAY_VALUE_AWAITED, region_of(wd, i)));
		if (!open && seat_voter == i && v->apart_since_ms != 0 && !agreement_is_volatile(v))
			agreement_add_finding(findings, "waiting",
				json_sprintf(SAY_HAS_DIFFERED, region_of(wd, i),
					text_duration(lasted, now_ms - v->apart_since_ms),
					duration_format(c->rule.differs_after_ms, after)));
	}
}

/* Adds a finding for each reason why a check has produced no value. */
static void add_refusals(json_t *findings, const struct watched_monitor *wd)
{
	json_t *results = verdicts_results(wd->v, &wd->id);

	agreement_add_refusals(findings, results);
	json_decref(results);
}

json_t *agreement_evidence_explain(const struct watched_monitor *wd, int64_t now_ms)
{
	const struct comparison *c = agreements_get_comparison(wd);
	int seats = wd->w->rule.quorum.seats;
	struct agreement_view view;

	if (!c)
		return NULL;
	agreement_get_view(&c->a, wd->w, now_ms, &view);
	json_t *findings = json_array(), *list = agreement_evidence_seats(wd, c, &view);
	json_t *accepted =
		agreements_alert_state(wd->v, ALERT_CHANGED, &c->id) == AGREEMENT_DISMISSED
			? c->announced
			: c->accepted;
	agreement_add_values(findings, list, seats);
	json_decref(list);
	add_differing_regions(findings, wd, c, &view, now_ms);
	add_unstable_regions(findings, wd, c, &view, now_ms);
	add_refusals(findings, wd);
	if (accepted) {
		char *value = agreement_quote(accepted);
		agreement_add_finding(
			findings, "accepted", json_sprintf(SAY_ACCEPTED_VALUE, value));
		free(value);
	}
	if (seats < SAME_SEATS_MIN)
		agreement_add_finding(findings, "few_seats", json_string(SAY_FEW_SEATS));
	return json_pack("{s:O?, s:O?, s:o}", "agreed",
		view.agreed >= 0 ? json_array_get(c->seen, (size_t)view.agreed) : NULL, "accepted",
		accepted, "findings", findings);
}
