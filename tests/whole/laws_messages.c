// SPDX-License-Identifier: MIT
/* The laws that a message breaks. Each one asks whether the message was right at any time since it may have been made. */
#include "tests/whole/laws.h"

#include <string.h>

static void require_order(struct judge *j, const struct message *m, const struct case_file *c)
{
	bool open = c->open & BIT(m->to), closed = c->closed & BIT(m->to);
	const char *to = recipient_names[m->to];

	if (c->restored || c->reopened_s != NEVER || (m->repeated && (open || closed)))
		return;
	/* An incident continues from one alert of an outage to the next. */
	if ((m->to == TO_PAGER || m->to == TO_BOSS) && c->kind == KIND_DOWN &&
		(judge_open_alert(j, c->subject, KIND_FLAPPING, m->to) ||
			j->of[c->subject].woken_by_partial & BIT(m->to)))
		return;
	judge_require(j, LAW_ORDERED, !closed, "%s gets a message after the closing", to);
	if (m->event == EVENT_OPENING || m->event == EVENT_TRIGGER || m->event == EVENT_BRIEF)
		judge_require(j, LAW_ORDERED, !open || (m->loud && c->awaits_page & BIT(m->to)),
			"%s gets a second opening", to);
	else /* A digest has only the latest state of an alert. */
		judge_require(j, LAW_ORDERED, open || m->to == TO_CHAT,
			"the first message to %s is no opening", to);
}

/* Whether a probe has seen the site down since the start of the coordinator, or the votes have stayed away for too long. */
static bool is_confirmed_since_start(const struct judge *j, const struct knowledge *k)
{
	for (int p = 0; p < PROBES; p++)
		if (k->voted_s[p][true] >= j->world.started_s)
			return true;
	return k->limited_s != NEVER || j->world.site[k - j->of] == SITE_SHAKY ||
	       (j->now_s - j->world.started_s >= UNDETERMINED_S - SLACK_S &&
		       k->blind_s >= j->world.started_s);
}

/* ---- undisturbed */

static bool is_worse(const struct message *m, const struct case_file *c)
{
	return m->severity == LEVEL_CRITICAL && c->severity[m->to] == LEVEL_WARNING &&
	       !m->acknowledged;
}

static bool wakes(const struct message *m, const struct case_file *c)
{
	bool worse = is_worse(m, c);

	if (m->event == EVENT_UPDATE) /* Slack does not show whether a change wakes */
		return m->loud || (m->to > TO_PAGER && !m->informs && (m->lapsed || worse));
	return m->event == EVENT_OPENING || m->event == EVENT_REMINDER ||
	       (m->event == EVENT_TRIGGER && (worse || !(c->open & BIT(m->to))));
}

static void require_outage_need(struct judge *j, const struct message *m, int since_s)
{
	const struct knowledge *k = &j->of[m->subject];
	const char *to = recipient_names[m->to], *name = monitor_names[m->subject];

	judge_require(j, LAW_UNDISTURBED, k->maybe_down_s >= since_s,
		"%s is woken for an outage of %s that is over", to, name);
	if (m->made_s >= j->world.started_s)
		judge_require(j, LAW_UNDISTURBED, is_confirmed_since_start(j, k),
			"%s is woken for %s, which no probe has seen down since the start", to,
			name);
}

static void require_budget_need(struct judge *j, const struct message *m, int since_s)
{
	const struct knowledge *k = &j->of[SHOP];
	const char *to = recipient_names[m->to];

	judge_require(j, LAW_UNDISTURBED, j->now_s - j->explained_for_s + INTERVAL_S >= since_s,
		"%s is woken for the SLO, although a muted parent or one in maintenance explains it",
		to);
	if (k->down == YES)
		judge_require(j, LAW_UNDISTURBED, k->maybe_unhandled_s >= since_s - 10,
			"%s is woken for the SLO, although the outage that burns it is handled",
			to);
	if (m->event == EVENT_REMINDER)
		judge_require(j, LAW_UNDISTURBED, k->maybe_down_s >= since_s,
			"%s is reminded of the SLO after its outage", to);
}

/* An alert that a person has acknowledged or closed also wakes nobody under another case. */
static void require_untaken(struct judge *j, const struct message *m, int since_s)
{
	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++)
		if (c->subject == m->subject && c->kind == m->kind && c->taken == YES &&
			(m->subject != FLEET || strcmp(c->id, m->case_id) == 0))
			judge_require(j, LAW_UNDISTURBED, c->taken_s >= since_s,
				"%s is woken, although the alert %s was acknowledged or closed",
				recipient_names[m->to], c->id);
}

static void require_need(
	struct judge *j, const struct message *m, const struct case_file *c, int since_s)
{
	const struct cause *cause = &j->cause[m->subject][m->kind];
	const struct duty *d = c->kind == KIND_DOWN ? &j->duty[m->subject] : &c->duty;
	const char *to = recipient_names[m->to], *name = subject_names[m->subject],
		   *kind = kind_names[m->kind];

	require_untaken(j, m, since_s);
	judge_require(j, LAW_UNDISTURBED, cause->unsuspended_s >= since_s,
		"%s is woken for %s (%s) during a mute, a pause, maintenance or an outage that suspends it",
		to, name, kind);
	/* An outage that no route selects goes quietly to the channels for people. */
	bool is_informed =
		(m->to == TO_CHAT || m->to == TO_BOSS) && !m->loud && d->unselected_s >= since_s;
	judge_require(j, LAW_UNDISTURBED, d->due_s[m->to] >= since_s || is_informed,
		"%s is woken for %s (%s), but is off duty, or its step is not due", to, name, kind);
	/* Reminders of these two kinds do not wait while an improvement is damped. */
	bool damped =
		m->kind == KIND_DIFFERS || m->kind == KIND_FORECAST || m->kind == KIND_CHANGED;
	/* Without a quorum, nobody knows whether a damped improvement has lasted. */
	damped |= m->subject < MONITORS && j->of[m->subject].blind_s >= since_s;
	judge_require(j, LAW_UNDISTURBED,
		(damped ? cause->shown_s : cause->most_s)[LEVEL_WARNING] >= since_s,
		"%s is woken for %s (%s), although the cause has ended", to, name, kind);
	/* The last two kinds are views of an outage only while it lasts. */
	if (m->kind == KIND_DOWN || ((m->kind == KIND_FLAPPING || m->kind == KIND_UNDETERMINED) &&
					    j->of[m->subject].down == YES))
		judge_require(j, LAW_UNDISTURBED, j->of[m->subject].maybe_unhandled_s >= since_s,
			"%s is woken for %s, although its outage or that of its parent is handled",
			to, name);
	if (m->kind == KIND_CERTIFICATE && m->to > TO_PAGER)
		judge_require(j, LAW_UNDISTURBED,
			j->of[m->subject].certificate_confirmed ||
				(m->unconfirmed && m->event != EVENT_REMINDER),
			"%s is woken for a certificate of %s that only one seat has seen", to,
			name);
	if (m->kind == KIND_DOWN)
		require_outage_need(j, m, since_s);
	if (m->subject == SLO)
		require_budget_need(j, m, since_s);
}

/* A change wakes those on duty if the alert has become critical or its acknowledgement has lapsed, and no other change does. */
static void require_loudness(
	struct judge *j, const struct message *m, const struct case_file *c, int since_s)
{
	const struct duty *d = c->kind == KIND_DOWN ? &j->duty[m->subject] : &c->duty;
	const char *to = recipient_names[m->to], *name = subject_names[m->subject],
		   *kind = kind_names[m->kind];

	/* A page follows a quiet message after its recheck, and a distant expiry only informs. So
	 * does a flapping alert while its site works. The judge of waking/ demands the pages. */
	bool may_be_quiet =
		m->to == TO_BOSS && (m->event != EVENT_REMINDER || m->kind == KIND_CERTIFICATE ||
					    m->kind == KIND_FLAPPING);

	if (m->informs && !may_be_quiet &&
		(m->event <= EVENT_REMINDER ||
			(m->event == EVENT_UPDATE && (m->lapsed || is_worse(m, c)))))
		judge_require(j, LAW_NOTIFIED, d->owed_for_s[m->to] <= m->at_s - since_s,
			"%s is on duty, but is not woken for %s (%s)", to, name, kind);
	/* While it was suspended, it may have improved and got worse again. */
	bool meanwhile = m->kind != KIND_DOWN &&
			 j->cause[m->subject][m->kind].below_s[LEVEL_CRITICAL] >= c->read_s[m->to];
	if (m->loud && m->event > EVENT_REMINDER && !m->repeated && !c->restored)
		judge_require(j, LAW_UNDISTURBED,
			m->event == EVENT_UPDATE &&
				(is_worse(m, c) || meanwhile || c->taken_s > 0 ||
					c->awaits_page & BIT(m->to) ||
					cases_may_have_worsened(j, c)),
			"%s is woken by a change of %s (%s) that is not for the worse", to, name,
			kind);
}

/* ---- true */

static bool begins(const char *text, const char *start)
{
	return start && strncmp(text, start, strlen(start)) == 0;
}

static void require_outage_reason(struct judge *j, const struct message *m, int since_s)
{
	const struct knowledge *k = &j->of[m->subject];
	const char *to = recipient_names[m->to], *name = monitor_names[m->subject];

	if (!m->unknown)
		judge_require(j, LAW_TRUE, k->maybe_down_s >= since_s,
			"%s reads that %s is down, but it is up", to, name);
	/* A reason is stored with a message, so a coordinator that has had no vote since its start knows no newer one. */
	bool has_voted = false;
	for (int p = 0; p < PROBES; p++)
		has_voted |= k->voted_s[p][true] >= j->world.started_s;
	if (!has_voted)
		return;
	/* While a recovery is being confirmed, the reason is that of the last failure. */
	for (int f = FINDS_503; f < FINDINGS && k->maybe_up_s < since_s; f++)
		if (begins(m->reason, finding_details[f]))
			judge_require(j, LAW_TRUE, k->stands_s[f] >= since_s,
				"%s reads \"%s\" about %s, which no probe reports any more", to,
				finding_details[f], name);
}

static void require_reason(struct judge *j, const struct message *m, int since_s)
{
	const struct cause *cause = &j->cause[m->subject][m->kind];
	const char *to = recipient_names[m->to], *name = subject_names[m->subject];

	judge_require(j, LAW_TRUE, !begins(m->reason, finding_details[FINDS_UP]),
		"%s reads a successful check as the reason for an alert about %s", to, name);
	for (enum kind kind = 0; kind < KINDS; kind++) {
		for (enum level level = LEVEL_WARNING; level < LEVELS; level++) {
			const char *detail = level_details[kind][level];
			if (!begins(m->reason, detail))
				continue;
			judge_require(j, LAW_TRUE, kind == m->kind && level >= m->severity,
				"%s reads \"%s\" about %s, which does not support an alert of this kind and severity",
				to, detail, name);
			/* While an improvement is damped, the reason is that of the last votes that supported the alert. */
			if (cause->below_s[m->severity] < since_s)
				judge_require(j, LAW_TRUE, cause->reported_s[level] >= since_s,
					"%s reads \"%s\" about %s, which no probe reports any more",
					to, detail, name);
		}
	}
	if (m->kind == KIND_DOWN)
		require_outage_reason(j, m, since_s);
}

static void require_severity(struct judge *j, const struct message *m, int since_s)
{
	const struct cause *cause = &j->cause[m->subject][m->kind];
	const char *to = recipient_names[m->to], *name = subject_names[m->subject],
		   *kind = kind_names[m->kind];

	judge_require(j, LAW_TRUE, cause->shown_s[m->severity] >= since_s,
		"%s reads a severity of %s (%s) that the votes do not support", to, name, kind);
	if (m->severity == LEVEL_WARNING)
		judge_require(j, LAW_TRUE, cause->below_s[LEVEL_CRITICAL] >= since_s,
			"%s reads that %s (%s) is a warning, but it is critical", to, name, kind);
}

static void require_ending(
	struct judge *j, const struct message *m, const struct case_file *c, int since_s)
{
	const struct cause *cause = &j->cause[m->subject][m->kind];
	const char *to = recipient_names[m->to], *name = subject_names[m->subject],
		   *kind = kind_names[m->kind];

	/* The pager takes only outages, so its incident ends with the outage of a monitor that still cannot be judged. */
	bool is_outage = m->to == TO_PAGER && m->kind == KIND_UNDETERMINED;
	bool is_replaced = m->kind == KIND_REGIONAL && causes_suspect_probe(j);
	if (!c->dismissed && c->touched_s < since_s && m->subject != FLEET && !is_replaced)
		judge_require(j, LAW_TRUE,
			cause->below_s[is_outage ? LEVEL_CRITICAL : LEVEL_WARNING] >= since_s,
			"%s reads that the alert about %s (%s) is closed, but its cause lasts", to,
			name, kind);
	/* A digest lists an accepted value as over, and does not say how a brief alert has ended. */
	if (!m->good_news || (m->to == TO_CHAT && m->kind == KIND_CHANGED))
		return;
	judge_require(j, LAW_TRUE, cause->fine_s >= since_s,
		"%s reads that %s (%s) has recovered, but it has not", to, name, kind);
	if (m->excluded)
		judge_require(j, LAW_TRUE, j->fleet_changed_s >= m->since_s - INTERVAL_S,
			"%s reads that a probe votes again, but nothing has changed", to);
	if (m->subject < MONITORS && m->kind != KIND_CERTIFICATE)
		judge_require(j, LAW_TRUE, j->of[m->subject].maybe_up_s >= since_s,
			"%s reads that %s (%s) has recovered, but it is down", to, name, kind);
}

static void require_truth(
	struct judge *j, const struct message *m, const struct case_file *c, int since_s)
{
	char present[NAME_SIZE];

	if (m->event <= EVENT_TRIGGER) {
		require_severity(j, m, since_s);
		require_reason(j, m, since_s);
	}
	if (m->event >= EVENT_CLOSING)
		require_ending(j, m, c, since_s);
	if (m->subject >= MONITORS || !m->name[0] || j->of[m->subject].renamed_s >= since_s)
		return;
	world_name(present, monitor_names[m->subject], j->world.set.monitor[m->subject].renames);
	judge_require(j, LAW_TRUE, strcmp(m->name, present) == 0,
		"%s reads of %s, whose name is %s now", recipient_names[m->to], m->name, present);
}

/* ---- a message */

/* The earliest time at which M may have been right. */
static int earliest_s(const struct judge *j, const struct message *m)
{
	int since_s = m->made_s - SLACK_S;

	/* It may have waited in the outbox while the coordinator was stopped. */
	if (m->to <= TO_PAGER && m->made_s < j->world.started_s + RESEND_S &&
		j->world.started_s > 0)
		since_s = j->stopped_s - (m->at_s - since_s) - RESEND_S;
	return since_s;
}

void laws_of_message(struct judge *j, const struct message *m, const struct case_file *c)
{
	int since_s = earliest_s(j, m);

	require_order(j, m, c);
	/* A backup has an outbox, too. */
	if (m->subject == -1 || m->kind == KINDS || since_s <= j->restored_s)
		return;
	if (wakes(m, c))
		require_need(j, m, c, since_s);
	/* What a person does with an alert is always sent, and so is the end of what has woken. */
	bool ends_page = m->to == TO_BOSS && !m->loud &&
			 (!(c->awaits_page & BIT(TO_BOSS)) ||
				 (c->has_paged && m->severity < c->severity[TO_BOSS]));
	if ((m->event == EVENT_UPDATE || m->event == EVENT_TRIGGER) && c->touched_s < since_s &&
		!ends_page)
		judge_require(j, LAW_UNDISTURBED,
			j->cause[m->subject][m->kind].unsuspended_s >= since_s,
			"%s gets an update about %s (%s), which is suspended",
			recipient_names[m->to], subject_names[m->subject], kind_names[m->kind]);
	require_loudness(j, m, c, since_s);
	require_truth(j, m, c, since_s);
	laws_of_times(j, m, c);
}
