// SPDX-License-Identifier: MIT
/* The law that starts, ends and durations are those of the world ("Start and end" in docs/alerts.md). */
#include "tests/whole/laws.h"

#define ROUNDING_S 2

/* The flags that at least one of the seconds from FROM_S to TO_S has, or with ALL each of them. */
static unsigned checks_of(const struct judge *j, int monitor, int from_s, int to_s, bool all)
{
	unsigned flags = all ? ~0U : 0;

	for (int s = from_s; s <= to_s && s <= j->now_s; s++) {
		unsigned one = s < 0 ? INTERRUPTED : j->of[monitor].checks[s];
		flags = all ? flags & one : flags | one;
	}
	return flags;
}

/* Whether every check has found FLAG for so long before AT_S that one of them must have voted. */
static bool is_overdue(const struct judge *j, int monitor, int at_s, unsigned flag)
{
	/* A job that has stopped is noticed after its grace time. */
	int from_s = at_s -
		     (world_is(&j->world, monitor, WITH_JOB) ? DETECT_S : INTERVAL_S + DELIVERY_S);

	return checks_of(j, monitor, from_s, at_s, true) & flag &&
	       !(checks_of(j, monitor, from_s, at_s, false) & (EXEMPT | INTERRUPTED));
}

static void require_start(struct judge *j, int monitor, int at_s, const char *source)
{
	unsigned some = checks_of(j, monitor, at_s - ROUNDING_S, at_s + ROUNDING_S, false);
	const char *name = monitor_names[monitor];

	judge_require(j, LAW_AGREED, some & (QUORUM_MAY_FAIL | INTERRUPTED),
		"%s has an outage of %s from second %d, before a quorum has failed", source, name,
		at_s);
	judge_require(j, LAW_AGREED,
		!(checks_of(j, monitor, at_s - ROUNDING_S, at_s + ROUNDING_S, true) & EXEMPT) ||
			checks_of(j, monitor, at_s - DETECT_S, at_s, false) & INTERRUPTED,
		"%s has an outage of %s from second %d, in maintenance or a pause", source, name,
		at_s);
	judge_require(j, LAW_AGREED, !is_overdue(j, monitor, at_s, QUORUM_FAILS),
		"%s has an outage of %s from second %d, but it began earlier", source, name, at_s);
}

static void require_end(struct judge *j, int monitor, int at_s, int unit_s, const char *source)
{
	const char *name = monitor_names[monitor];

	judge_require(j, LAW_AGREED,
		checks_of(j, monitor, at_s - DELIVERY_S, at_s + unit_s + DELIVERY_S, false) &
			(SOME_WORK | INTERRUPTED),
		"%s has an outage of %s until second %d, when no check has worked", source, name,
		at_s);
	judge_require(j, LAW_AGREED, !is_overdue(j, monitor, at_s, QUORUM_WORKS),
		"%s has an outage of %s until second %d, but it ended earlier", source, name, at_s);
}

void laws_of_ledger(struct judge *j, int monitor, const bool *down)
{
	for (int s = j->restored_s == NEVER ? 1 : j->restored_s + 1; s < j->now_s - DETECT_S; s++)
		if (down[s] && !down[s - 1])
			require_start(j, monitor, s, "the ledger");
		else if (!down[s] && down[s - 1])
			require_end(j, monitor, s, 0, "the ledger");
}

/* Whether checks could see the cause in the way SEEN at some time near AT_S. */
static bool is_near(const struct judge *j, const struct cause *cause, int at_s, enum sure seen)
{
	for (int s = at_s > ROUNDING_S ? at_s - ROUNDING_S : 0;
		s <= at_s + ROUNDING_S && s <= j->now_s; s++)
		if (cause->timeline[s] == seen || cause->timeline[s] == MAYBE)
			return true;
	return false;
}

/* An outage or a loss of votes restarts the wait of a damped alert, which then takes that for its end. */
static bool is_damped_anew(const struct judge *j, const struct message *m, int until_s)
{
	return m->at_s > until_s + DETECT_S &&
	       checks_of(j, m->subject, until_s - DETECT_S, until_s, false) &
		       (QUORUM_FAILS | INTERRUPTED);
}

static void require_threshold(struct judge *j, const struct message *m, int until_s)
{
	const struct cause *cause = &j->cause[m->subject][m->kind];
	const char *to = recipient_names[m->to], *name = monitor_names[m->subject],
		   *kind = kind_names[m->kind];

	if (m->since_s > j->restored_s && m->since_s != -1)
		judge_require(j, LAW_AGREED,
			is_near(j, cause, m->since_s, YES) ||
				is_near(j, cause, m->since_s + VOTE_S, YES) ||
				m->since_s + VOTE_S > j->now_s,
			"%s reads that %s (%s) began at second %d, when no threshold was crossed",
			to, name, kind, m->since_s);
	if (until_s != -1)
		judge_require(j, LAW_AGREED,
			is_near(j, cause, until_s, NO) &&
				(is_near(j, cause, until_s, YES) || is_damped_anew(j, m, until_s)),
			"%s reads that %s (%s) ended at second %d, which is wrong", to, name, kind,
			until_s);
}

/* Whether a person has closed an alert during a dispute that ended just before the start in M. */
static bool follows_closed_dispute(const struct judge *j, const struct message *m)
{
	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++)
		if (c->subject == m->subject && c->kind == KIND_DOWN && c->dismissed &&
			c->taken_s <= m->since_s &&
			checks_of(j, m->subject, m->since_s - DETECT_S, m->since_s, false) &
				SOME_WORK &&
			checks_of(j, m->subject, c->taken_s, m->since_s, true) & QUORUM_MAY_FAIL)
			return true;
	return false;
}

void laws_of_times(struct judge *j, const struct message *m, const struct case_file *c)
{
	const char *to = recipient_names[m->to];
	int until_s = m->lasted_s != -1 && c->since_s != -1 ? c->since_s + m->lasted_s : m->until_s;

	if (m->subject >= MONITORS || c->restored)
		return;
	if (m->to == TO_LOG && c->since_s != -1 && c->logged_kind == m->kind)
		judge_require(j, LAW_AGREED, m->since_s == c->since_s,
			"the start of the alert %s has moved from second %d to %d", c->id,
			c->since_s, m->since_s);
	if (m->kind == KIND_DOWN && m->since_s != -1 && !follows_closed_dispute(j, m))
		require_start(j, m->subject, m->since_s, to);
	if (m->kind == KIND_DOWN && m->good_news && m->to > TO_PAGER)
		judge_require(j, LAW_AGREED, m->until_s != -1,
			"%s reads of a recovery without its time", to);
	if (m->kind == KIND_DOWN && until_s != -1)
		require_end(j, m->subject, until_s, m->lasted_unit_s, to);
	if (m->kind >= KIND_SLOW && m->kind <= KIND_ADDRESSES && m->kind != KIND_CERTIFICATE)
		require_threshold(j, m, m->good_news && !m->lasted_unit_s ? until_s : -1);
}
