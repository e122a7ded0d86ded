// SPDX-License-Identifier: MIT
/* What an objective says: to the API, and in its alert. */
#include "coordinator/reports/objectives_internal.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/coordinator.h"
#include "coordinator/explain/json.h"
#include "proto/alert_closing.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const periods[] = {
	[RANGE_MONTH] = SAY_THE_MONTH, [RANGE_28_DAYS] = "28 days", [RANGE_30_DAYS] = "30 days"};

/* PART of WHOLE in percent, to three digits, rounded down. */
static double percent(int64_t part, int64_t whole)
{
	int64_t thousandths = whole > 0 ? part * AVAILABILITY_WHOLE / whole : 0;

	if (part < 0 && whole > 0 && part * AVAILABILITY_WHOLE % whole != 0)
		thousandths--;
	return (double)thousandths / 1000;
}

static int64_t left_s(const struct error_budget *b)
{
	return b->whole_s - b->spent_s;
}

/* "26m 30s of downtime" */
static char *downtime(char text[TEXT_SIZE], int64_t seconds)
{
	if (seconds == 0)
		return strcpy(text, "0 s");
	return text_duration(text, (seconds < 0 ? -seconds : seconds) * 1000);
}

/* What is left of the budget, as a sentence. The caller frees it. */
static char *say_budget(const struct objective *o, const struct standing *s)
{
	struct error_budget b = objective_budget(&s->sums, objective_target(o));
	char whole[TEXT_SIZE], spent[TEXT_SIZE], left[TEXT_SIZE];
	const char *together = s->monitors > 1 ? " of all monitors together" : "";

	if (b.whole_s == 0 && b.spent_s == 0)
		return mem_printf(
			"Too little time counts for an error budget of %s, and nothing is spent.",
			periods[o->period]);
	downtime(whole, b.whole_s);
	downtime(spent, b.spent_s);
	downtime(left, left_s(&b));
	if (left_s(&b) < 0)
		return mem_printf(
			"The error budget of %s is spent: it is %s of downtime%s, and there "
			"were %s, which is %s too much.",
			periods[o->period], whole, together, spent, left);
	return mem_printf(
		"The error budget of %s is %s of downtime%s; %s are spent, and %s (%.1f %%) "
		"are left.",
		periods[o->period], whole, together, spent, left, percent(left_s(&b), b.whole_s));
}

static char *say_share(const struct objective *o, const struct standing *s)
{
	int64_t share = availability_share(&s->sums.period);

	if (share < 0)
		return mem_printf("Nothing was observed yet; the objective is %g %%.", o->target);
	return mem_printf("%.3f %% of the observed time was available, and the objective is %g %%.",
		(double)share / 1000, o->target);
}

/* ---- the API */

static json_t *paces_json(const struct standing *s, const struct error_budget *b)
{
	json_t *out = json_array();
	char window[TEXT_SIZE];

	for (int i = 0; i < PACE_COUNT; i++) {
		const struct burn_pace *pace = &objective_paces[i];
		snprintf(window, sizeof(window), "%lldh", (long long)pace->long_s / 3600);
		json_array_append_new(
			out, json_pack("{s:s, s:i, s:f, s:s}", "window", window, "limit",
				     pace->percent, "spent", percent(s->sums.long_s[i], b->whole_s),
				     "severity", severity_names[pace->severity]));
	}
	return out;
}

static json_t *budget_json(const struct error_budget *b)
{
	return json_pack("{s:I, s:I, s:I, s:f}", "seconds", (json_int_t)b->whole_s, "spent_seconds",
		(json_int_t)b->spent_s, "left_seconds", (json_int_t)left_s(b), "left",
		percent(left_s(b), b->whole_s));
}

json_t *objectives_describe(const struct objectives *os, const struct objective *o)
{
	const struct objective_period *period;
	const struct standing *s;
	struct error_budget b;

	HASH_FIND(hh, os->standings, &o->id, sizeof(o->id), s);
	if (!s || !s->counted)
		return json_null();
	period = &s->period;
	b = objective_budget(&s->sums, objective_target(o));
	char *share = say_share(o, s), *budget = say_budget(o, s);
	json_t *out = json_pack("{s:o, s:o, s:o, s:I, s:o, s:o, s:o, s:o, s:s?, s:o}", "at",
		json_time(s->at_wall_s * 1000), "from", json_time(period->from_s * 1000), "to",
		json_time((period->to_s ? period->to_s : period->now_s) * 1000), "monitors",
		(json_int_t)s->monitors, "available",
		json_percent(availability_share(&s->sums.period)), "observed",
		json_percent(availability_observed(&s->sums.period)), "budget", budget_json(&b),
		"paces", paces_json(s, &b), "alert",
		alerts_case(os->c->alerts, ALERT_OBJECTIVE, &o->id), "sentence",
		json_sprintf("%s %s", share, budget));
	free(share);
	free(budget);
	return out;
}

/* ---- the alert */

static json_t *labels_json(const struct pairs *labels)
{
	json_t *out = json_object();

	for (size_t i = 0; i < labels->n; i++)
		json_object_set_new(out, labels->item[i].name, json_string(labels->item[i].value));
	return out;
}

/* "CAUSE; BUDGET", without the end of the sentence. The story of an alert shows only the cause. The
 * caller frees the text. */
static char *say_reason(const struct objective *o, const struct standing *s, int pace)
{
	static const char *const windows[PACE_COUNT] = {"hour", "6 hours", "3 days"};
	struct error_budget b = objective_budget(&s->sums, objective_target(o));
	char spent[TEXT_SIZE], left[TEXT_SIZE], *out;
	char *budget = mem_printf(objective_is_exhausted(&s->sums, objective_target(o))
					  ? SAY_BUDGET_EXCEEDED
					  : SAY_BUDGET_LEFT,
		downtime(left, left_s(&b)));

	if (pace < PACE_COUNT)
		out = mem_printf(SAY_BUDGET_BURNS, downtime(spent, s->sums.long_s[pace]),
			windows[pace], percent(s->sums.long_s[pace], b.whole_s), periods[o->period],
			objective_paces[pace].percent, budget);
	else
		out = mem_printf(
			SAY_BUDGET_SPENT, downtime(spent, b.spent_s), periods[o->period], budget);
	free(budget);
	return out;
}

/* With ALERT_STEP_NONE the alert only gets the current figures, and nobody is notified. */
static void tell(struct objectives *os, const struct objective *o, const struct standing *s,
	enum alert_step step)
{
	int pace = objective_exceeded_pace(&s->sums, objective_target(o));
	char id[ID_TEXT_SIZE], *text = say_reason(o, s, pace);
	json_t *labels = labels_json(&o->about.labels),
	       *about = json_pack("{s:s, s:s, s:s*, s:f, s:s, s:o, s:b}", "id",
		       id_format(&o->id, id), "name", o->name, "title", o->title, "target",
		       o->target, "period", objective_range_names[o->period], "services",
		       json_strings(&o->about.services), "exhausted", s->exhausted);
	struct alert_facts facts = {.kind = ALERT_OBJECTIVE,
		.severity = s->slot.severity,
		.subject = o->id,
		.organization = o->about.organization,
		.objective = about,
		.labels = labels,
		.reason_code = pace == PACE_COUNT && s->exhausted ? "objective.exhausted"
								  : "objective.burn",
		.reason_text = text,
		.started_wall_ms = step == ALERT_STEP_OPEN ? s->at_wall_s * 1000 : UNSET};

	if (step == ALERT_STEP_OPEN)
		(void)alerts_raise(os->c->alerts, &facts);
	else if (step == ALERT_STEP_CHANGE)
		alerts_change(os->c->alerts, &facts);
	else
		alerts_refresh(os->c->alerts, &facts);
	json_decref(about);
	json_decref(labels);
	free(text);
}

/* Why the count S ends the alert. NULL: the monitors have recovered. */
static const char *why_closed(const struct standing *s, const struct standing *before)
{
	if (before->revised)
		return CLOSED_OBJECTIVE_CHANGED;
	if (s->period.to_s > 0 && before->at_wall_s < s->period.from_s)
		return CLOSED_NEW_MONTH;
	if (objective_has_excluded_downtime(&before->sums, &s->sums))
		return CLOSED_EXCLUDED;
	if (s->sums.cut_off)
		return CLOSED_CUT_OFF;
	return before->counted && s->monitors > before->monitors ? CLOSED_MORE_MONITORS : NULL;
}

void objective_judge(struct objectives *os, const struct objective *o, struct standing *s,
	const struct standing *before)
{
	bool exhausted = objective_is_exhausted(&s->sums, objective_target(o));
	struct alert_signal signal = {
		.clear = true, .severity = objective_severity(&s->sums, objective_target(o))};

	/* The budget shrinks with all time that is not observed, and with outages that become known
	 * only after their end. Neither is a reason to notify anybody. */
	if ((before->counted && !objective_has_new_downtime(&before->sums, &s->sums)) ||
		(!before->revised && s->sums.down_until_s < before->at_wall_s)) {
		enum severity shown = s->slot.open ? s->slot.severity : SEVERITY_NONE;
		if (signal.severity > shown)
			signal.severity = shown;
		exhausted &= s->exhausted;
	}
	enum alert_step step = alert_step(&s->slot, &signal, 0, s->at_wall_s * 1000);
	if (step == ALERT_STEP_CLOSE) {
		/* The closing message has the current budget, too. */
		s->exhausted = exhausted;
		tell(os, o, s, ALERT_STEP_NONE);
		const char *why = why_closed(s, before);
		if (why)
			alerts_withdraw(os->c->alerts, ALERT_OBJECTIVE, &o->id, why);
		else
			alerts_resolve(os->c->alerts,
				&(struct alert_facts){.kind = ALERT_OBJECTIVE, .subject = o->id});
	} else if (s->slot.open) {
		if (step == ALERT_STEP_NONE && exhausted && !s->exhausted)
			step = ALERT_STEP_CHANGE;
		s->exhausted = exhausted;
		tell(os, o, s, step);
	}
}
