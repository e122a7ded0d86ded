// SPDX-License-Identifier: MIT
/* Follows each alert that a channel has received: what people have done with it, and how it stands for its escalation. */
#include "tests/whole/laws.h"

#include "proto/base/text.h"

#include <string.h>

#define MEETS_S                                                                                    \
	120 /* for which an action still meets an alert that is closed, as `reopen` and `resume` do */

/* ---- actions */

static bool is_met(const struct judge *j, const struct case_file *c, const struct action *a)
{
	const char *const *names = verb_forms[a->verb].object.names;

	if (c->kind == KINDS || !(c->open || c->closed_s >= j->now_s - MEETS_S))
		return false;
	if (names == subject_names)
		return a->object == c->subject;
	return names != monitor_names || c->subject >= MONITORS || a->object == c->subject ||
	       (a->object == SWITCH && c->subject == SHOP && j->world.set.option[OPTION_PARENT]);
}

static void act_on_case(struct judge *j, const struct action *a, const json_t *alert)
{
	struct case_file *c = judge_case(j, value_text(alert, "case", ""));
	bool unknown = c->kind == KINDS;

	c->subject = a->object;
	c->kind = (enum kind)world_find(kind_names, value_text(alert, "kind", ""));
	c->touched_s = j->now_s;
	if (unknown)
		cases_begin(j, c);
	if (a->verb == DO_COMMENT)
		return;
	c->dismissed = a->verb == DO_CLOSE;
	c->taken = a->verb == DO_REOPEN ? NO : YES;
	c->taken_s = j->now_s;
	c->worse_s = 0;
	c->exhausted = json_is_true(value_at(alert, "objective.exhausted"));
	c->unconfirmed = json_is_true(value_at(alert, "reason.unconfirmed"));
	c->taken_level = strcmp(value_text(alert, "severity", ""), "critical") == 0 ? LEVEL_CRITICAL
										    : LEVEL_WARNING;
	if (a->verb == DO_REOPEN) {
		c->reopened_s = j->now_s;
		duty_init(&c->duty, HISTORY_MAX_S);
	}
	if (c->dismissed && c->kind == KIND_CHANGED)
		j->of[c->subject].accepted = ~0U;
}

void cases_act(struct judge *j, const struct action *a, const json_t *saw)
{
	for (struct case_file *c = j->cases; c < j->cases + j->n_cases; c++) {
		if (is_met(j, c, a))
			j->ruling->met[c->kind][a->verb]++;
		if (a->verb == DO_RESTORE) {
			c->restored = c->dismissed = true;
			c->taken = MAYBE;
			c->taken_level = LEVEL_CRITICAL;
		}
	}
	if (a->verb >= DO_ACK && a->verb <= DO_COMMENT)
		act_on_case(j, a, saw);
}

/* ---- messages */

/* The acknowledgement of an outage ends with its alert, and the next alert can open in the same second. */
static void end_acknowledgement(struct judge *j, struct case_file *c)
{
	struct knowledge *k = &j->of[c->subject];

	if (c->dismissed || c->taken != YES || k->down == YES)
		return;
	c->taken = MAYBE;
	k->maybe_unhandled_s = j->now_s;
}

static void follow_partial_outage(
	const struct judge *j, struct knowledge *k, const struct message *m)
{
	bool closes = m->event >= EVENT_CLOSING;

	if (closes && (m->kind == KIND_DOWN ||
			      (m->kind == KIND_FAILURES && (m->good_news || m->to == TO_PAGER))))
		k->woken_by_partial &= ~BIT(m->to);
	if (m->kind != KIND_FAILURES || m->severity != LEVEL_CRITICAL || closes ||
		j->world.set.option[OPTION_FAILURES])
		return;
	k->relieved[m->to] = false;
	if (m->loud || m->to == TO_PAGER)
		k->woken_by_partial |= BIT(m->to);
}

void cases_take(struct judge *j, const struct message *m, struct case_file *c)
{
	bool closes = m->event >= EVENT_CLOSING;

	c->open = closes ? c->open & ~BIT(m->to) : c->open | BIT(m->to);
	c->closed = closes ? c->closed | BIT(m->to) : c->closed & ~BIT(m->to);
	if (closes)
		c->closed_s = j->now_s;
	c->has_paged |= m->loud;
	if (m->loud || closes)
		c->awaits_page &= ~BIT(m->to);
	else if (m->to == TO_BOSS)
		c->awaits_page |= BIT(m->to);
	/* The incident of those who were woken has continued from an earlier alert of this outage. */
	for (struct case_file *old = j->cases; closes && c->kind == KIND_DOWN && old < c; old++)
		if ((m->to == TO_PAGER || m->to == TO_BOSS) && old->subject == c->subject &&
			(old->kind == KIND_FLAPPING || old->kind == KIND_FAILURES) &&
			!(old->open & BIT(TO_LOG)))
			old->open &= ~BIT(m->to);
	if (closes && m->to == TO_LOG && c->kind == KIND_DOWN)
		end_acknowledgement(j, c);
	/* A comment on a suspended alert shows its changes, but they wake only afterwards. */
	if (m->event != EVENT_UPDATE || !m->informs || c->touched_s < j->now_s - SLACK_S)
		c->read_s[m->to] = j->now_s;
	if (m->severity != LEVEL_NONE)
		c->severity[m->to] = m->severity;
	if (m->to == TO_LOG && m->lapsed && m->made_s >= c->taken_s)
		c->taken = c->taken == YES ? YES : NO;
	/* The outage that was acknowledged is over, although its monitor still cannot be judged. */
	if (m->to == TO_LOG && m->kind == KIND_UNDETERMINED && m->unknown)
		c->taken_level = LEVEL_WARNING;
	if (m->to == TO_LOG) {
		c->since_s = m->since_s;
		c->logged_s = j->now_s;
		c->logged_kind = m->kind;
		c->logged_unconfirmed = m->unconfirmed || m->unproven;
	}
	if (m->to == TO_LOG && m->kind == KIND_FORECAST && m->event == EVENT_OPENING)
		c->threshold =
			BIT(strstr(m->reason, "certificate") ? KIND_CERTIFICATE : KIND_VALUE);
	if (m->event <= EVENT_UPDATE)
		c->duty.woken_s[m->to] = j->now_s;
	if (m->subject != -1 && m->subject < MONITORS)
		follow_partial_outage(j, &j->of[m->subject], m);
	if (m->subject == -1 || m->subject >= MONITORS ||
		(c->kind != KIND_DOWN && c->kind != KIND_FLAPPING && !m->good_news))
		return;
	struct duty *d = &j->duty[m->subject];
	/* One digest can have both good and bad news of a monitor, and begins with the latter. */
	if (c->kind != KIND_CERTIFICATE)
		j->of[m->subject].relieved[m->to] =
			m->good_news && !(m->to == TO_CHAT && d->woken_s[m->to] == j->now_s);
	/* If the next outage begins in the second of this recovery, its steps may begin anew. */
	if (closes && c->kind == KIND_DOWN && m->to == TO_LOG && m->good_news)
		memset(d->least_for_s, 0, sizeof(d->least_for_s));
	/* The closing says that the site is down, and the down alert may follow in the next digest. */
	if (closes && c->kind == KIND_FLAPPING && !m->good_news)
		d->owed_for_s[m->to] = 0;
	if (m->event <= EVENT_UPDATE)
		d->woken_s[m->to] = j->now_s;
}

/* ---- each second */

static bool is_threshold(enum kind kind)
{
	return kind == KIND_SLOW || kind == KIND_LOSS || kind == KIND_VALUE;
}

bool cases_may_have_worsened(const struct judge *j, const struct case_file *c)
{
	if (c->kind != KIND_DOWN || c->opened_s == NEVER ||
		world_is(&j->world, c->subject, WITH_JOB))
		return false;
	const struct knowledge *k = &j->of[c->subject];

	return (k->disputed_s >= c->opened_s && k->disputed_s < j->now_s) ||
	       (j->world.set.option[OPTION_RECOVERED_AFTER] &&
		       k->maybe_up_s > c->opened_s + DETECT_S && k->down != NO);
}

/* An acknowledgement covers one kind and severity, and one value. A closing covers the cause until it has ended. */
static void follow_taken(struct judge *j, struct case_file *c)
{
	const struct cause *cause = &j->cause[c->subject][c->kind];
	const struct knowledge *k = c->subject < MONITORS ? &j->of[c->subject] : NULL;
	bool renewed =
		k && ((c->kind == KIND_REGIONAL && k->down != NO) ||
			     (c->kind == KIND_CHANGED &&
				     k->content_s >= c->taken_s - 2 * DETECT_S && k->contents > 1));
	renewed |= c->kind == KIND_CERTIFICATE && c->unconfirmed && k->certificate_confirmed;
	/* The outage that a person has closed may be over, although the quorum is still lost. */
	renewed |= c->kind == KIND_UNDETERMINED && c->dismissed && cause->least < c->taken_level;
	/* Without a wait, the incident of a threshold ends when it ceases to be critical. */
	renewed |= !c->dismissed && c->kind != KIND_DOWN && c->taken_level == LEVEL_CRITICAL &&
		   cause->least < LEVEL_CRITICAL && is_threshold(c->kind);
	/* A flapping alert reports each new outage. */
	renewed |= cases_may_have_worsened(j, c) ||
		   (c->kind == KIND_FLAPPING && !c->dismissed && k->down != NO);
	bool may_end = cause->least == LEVEL_NONE && (c->dismissed || !(c->open & BIT(TO_LOG)));
	bool may_return = !c->dismissed && cause->maybe_suspended_s >= j->now_s - SLACK_S;

	if (c->taken == YES && cause->most > c->taken_level)
		c->worse_s = j->now_s;
	if (c->taken == YES && (cause->most > c->taken_level || renewed || may_end))
		c->taken = MAYBE;
	if (cause->least > c->taken_level && cause->below_s[cause->least] > c->taken_s &&
		!may_return)
		c->taken = NO;
	/* A worsening that begins and ends while the alert is suspended leaves the acknowledgement in effect. */
	if (c->dismissed || renewed || may_end || cause->shown == LEVEL_NONE ||
		cause->unsuspended_s >= c->worse_s - SLACK_S)
		c->worse_s = 0;
	if (c->worse_s != 0 && cause->shown <= c->taken_level) {
		c->taken = YES;
		c->worse_s = 0;
	}
	if (cause->shown == LEVEL_NONE)
		c->taken = NO;
	/* The closing of a job's alert lasts only until its next run, whose alert escalates from the first step. */
	if (k && c->dismissed && c->taken_s > j->restored_s && c->kind == KIND_DOWN &&
		c->taken != NO && world_is(&j->world, c->subject, WITH_JOB)) {
		c->taken = j->now_s - c->taken_s > DETECT_S ? NO : MAYBE;
		if (strcmp(k->taken_case, c->id) == 0 && k->taken != NO) {
			struct duty *d = &j->duty[c->subject];
			j->of[c->subject].taken = c->taken;
			memset(d->least_for_s, 0, sizeof(d->least_for_s));
		}
	}
}

static enum sure is_critical(
	const struct judge *j, const struct case_file *c, const struct cause *cause)
{
	bool current = cause->maybe_suspended_s < j->now_s - DELIVERY_S &&
		       c->logged_s < j->now_s - SLACK_S && judge_is_settled(j) &&
		       c->open & BIT(TO_LOG) && !c->restored;

	if (c->kind == KIND_UNDETERMINED) /* it matches such routes with any severity */
		return YES;
	if (cause->shown < LEVEL_CRITICAL)
		return NO;
	if (!current)
		return cause->least == LEVEL_CRITICAL ? YES : MAYBE;
	return c->severity[TO_LOG] == LEVEL_CRITICAL ? YES : NO;
}

static void step_case(struct judge *j, struct case_file *c)
{
	const struct cause *cause = &j->cause[c->subject][c->kind];
	bool monitor = c->subject < MONITORS;
	struct selectors selectors = {.critical = is_critical(j, c, cause),
		.down = c->kind == KIND_FLAPPING && j->of[c->subject].down != NO ? MAYBE : NO,
		.shop = monitor && world_in_shop_service(&j->world, c->subject)};
	struct standing s = {.owed_as = selectors,
		.due_as = selectors,
		.open = c->open & BIT(TO_LOG) && !c->restored ? YES : MAYBE,
		.runs = MAYBE,
		.first_steps =
			c->subject == SLO && j->of[SHOP].maybe_down_s < j->now_s - DELIVERY_S,
		.reminds = monitor && j->world.set.option[OPTION_REMIND],
		.delay_s = c->kind == KIND_REGIONAL ? REGIONAL_DELAY_S : 0};

	/* For people, a critical one is an outage too, and so is a partial outage. */
	if (c->kind == KIND_UNDETERMINED ||
		(c->kind == KIND_FAILURES && !j->world.set.option[OPTION_FAILURES]))
		s.due_as.down = cause->shown >= LEVEL_CRITICAL ? MAYBE : NO;
	/* The update that makes it critical already has the routes of that severity. */
	if (selectors.critical == NO && cause->most == LEVEL_CRITICAL)
		s.owed_as.critical = MAYBE;
	if (cause->unsuspended_s < j->now_s - SLACK_S ||
		(c->taken == YES && c->taken_s < j->now_s - SLACK_S))
		s.runs = NO;
	if (cause->maybe_suspended_s < j->now_s - SLACK_S && c->taken == NO)
		s.runs = YES;
	/* These two kinds have no damping, so they are supported for as long as they are open. */
	s.owed = s.open == YES && s.runs == YES &&
		 (cause->least > LEVEL_NONE || c->kind == KIND_FLAPPING || c->kind == KIND_PROBE);
	if (c->kind == KIND_CERTIFICATE) {
		s.first_steps = !j->of[c->subject].certificate_confirmed;
		s.runs = c->logged_unconfirmed && s.runs == YES ? MAYBE : s.runs;
		/* Steps wait while no latest check has got it. */
		s.owed &= cause->sure_for_s[LEVEL_WARNING] > INTERVAL_S &&
			  j->world.grade[c->subject][c->kind] != GRADE_PARTLY;
	}
	s.reminds &= !c->logged_unconfirmed; /* an alert that only informs has only first steps */
	if ((c->kind == KIND_FAILURES || c->kind == KIND_PROBE) && c->logged_unconfirmed) {
		s.first_steps = true;
		s.runs = s.runs == YES ? MAYBE : s.runs;
	}
	/* The five minutes for a fault of the target may be over when the alert opens. */
	s.may_hurry = c->kind == KIND_REGIONAL &&
		      j->of[c->subject].stands_s[FINDS_503] >= j->now_s - cause->age_s;
	duty_step(j, &c->duty, &s);
}

/*
 * The clock of an outage runs at least from the opening that the log has got, and at most from the first sign of
 * trouble, since a down alert can continue a regional or a flapping one.
 */
static void step_outage(struct judge *j, int monitor)
{
	const struct knowledge *k = &j->of[monitor];
	const struct case_file *open = judge_open_alert(j, monitor, KIND_DOWN, TO_LOG);
	bool shop = world_in_shop_service(&j->world, monitor);

	duty_step(j, &j->duty[monitor],
		&(struct standing){.owed_as = {YES, YES, shop},
			.due_as = {MAYBE, MAYBE, shop},
			.open = k->alerted || (open && !open->restored) ? YES
				: k->troubled_s < j->now_s              ? NO
									: MAYBE,
			.runs = k->maybe_handled_s < j->now_s - SLACK_S ? YES
				: k->unsilenced_s < j->now_s - SLACK_S  ? NO
									: MAYBE,
			.owed = k->alerted && k->maybe_handled_s < j->now_s,
			.reminds = j->world.set.option[OPTION_REMIND]});
	/* Without a quorum, nobody is paged while a remaining seat reaches the target. */
	if (k->blind_s == j->now_s && k->checks[j->now_s] & SOME_WORK)
		j->duty[monitor].owed_for_s[TO_PAGER] = 0;
}

void cases_step(struct judge *j)
{
	for (int m = 0; m < MONITORS; m++)
		step_outage(j, m);
	for (struct case_file *c = j->cases; c < j->cases + j->n_cases; c++) {
		if (c->subject == -1 || c->kind == KINDS)
			continue;
		follow_taken(j, c);
		if (c->kind != KIND_DOWN)
			step_case(j, c);
	}
}

void cases_begin(struct judge *j, struct case_file *c)
{
	duty_init(&c->duty, j->cause[c->subject][c->kind].age_s);
	step_case(j, c);
}
