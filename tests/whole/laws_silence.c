// SPDX-License-Identifier: MIT
/* The laws that a missing message breaks. */
#include "tests/whole/laws.h"

static int delay_of(const struct judge *j, int channel)
{
	/* A later step also waits for as long as the first one has. */
	if (channel == TO_PAGER)
		return DELIVERY_S + 2 * RECHECK_S;
	if (channel != TO_CHAT)
		return DELIVERY_S;
	/* A digest also waits for the other monitors that lose their votes within an interval. */
	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++)
		if (c->kind == KIND_UNDETERMINED && c->open & BIT(TO_LOG) &&
			!(c->open & BIT(TO_CHAT)))
			return DELIVERY_S + DIGEST_S + INTERVAL_S;
	return DELIVERY_S + DIGEST_S;
}

/* PagerDuty reminds by itself, and a digest does not mark reminders. */
static void require_reminder(
	struct judge *j, const struct duty *d, int c, int subject, enum kind kind)
{
	if (d->reminded_for_s[c] > REMIND_S + DELIVERY_S && c != TO_PAGER && c != TO_CHAT)
		judge_require(j, LAW_NOTIFIED, j->now_s - d->woken_s[c] <= REMIND_S + DELIVERY_S,
			"%s (%s) is not handled, but %s has got no reminder",
			subject_names[subject], kind_names[kind], recipient_names[c]);
}

static void require_outage(struct judge *j, int monitor, int c)
{
	const struct duty *d = &j->duty[monitor];
	const char *name = monitor_names[monitor], *to = recipient_names[c];

	if (d->owed_for_s[c] > delay_of(j, c)) {
		bool is_in_incident = j->of[monitor].woken_by_partial & BIT(c);
		/* A flapping alert stands for the outage, and exists so that no change is notified. */
		judge_require(j, LAW_NOTIFIED,
			is_in_incident || judge_open_alert(j, monitor, KIND_DOWN, c) ||
				judge_open_alert(j, monitor, KIND_FLAPPING, c),
			"%s is down and not handled, but %s has no open alert about it", name, to);
		judge_require(j, LAW_NOTIFIED, !j->of[monitor].relieved[c] || c > TO_BOSS,
			"%s is down, but the last message to %s is good news", name, to);
	}
	require_reminder(j, d, c, monitor, KIND_DOWN);
}

/* An alert that is open reaches each of its recipients, with its present severity. */
static void require_recipient(struct judge *j, const struct case_file *a, int c)
{
	const struct cause *cause = &j->cause[a->subject][a->kind];
	const char *name = subject_names[a->subject], *kind = kind_names[a->kind],
		   *to = recipient_names[c];

	if (a->duty.owed_for_s[c] <= delay_of(j, c) || a->closed_s >= j->now_s - DELIVERY_S)
		return;
	judge_require(j, LAW_NOTIFIED, a->open & BIT(c),
		"%s (%s) is not handled, but %s has no open alert about it", name, kind, to);
	/* A digest has no severity in its row of changes. */
	if (c != TO_CHAT && cause->below_s[LEVEL_CRITICAL] < j->now_s - DELIVERY_S)
		judge_require(j, LAW_NOTIFIED, a->severity[c] == LEVEL_CRITICAL,
			"%s (%s) is critical and not handled, but %s has only a warning", name,
			kind, to);
	require_reminder(j, &a->duty, c, a->subject, a->kind);
}

static void require_closing(struct judge *j, const struct case_file *a, int c)
{
	const struct duty *d = a->kind == KIND_DOWN ? &j->duty[a->subject] : &a->duty;
	int ended_s = j->cause[a->subject][a->kind].shown_s[LEVEL_WARNING];

	/* It may continue as the down alert, which a mute does not announce. */
	if (a->kind == KIND_UNDETERMINED && j->of[a->subject].down != NO)
		return;
	if (j->now_s - ended_s == delay_of(j, c) && judge_is_settled(j) && !a->restored &&
		!(d->without_closing & BIT(c)))
		judge_require(j, LAW_ORDERED, !(a->open & BIT(c)),
			"%s (%s) is over, but %s has got no closing", subject_names[a->subject],
			kind_names[a->kind], recipient_names[c]);
}

/* The log gets every alert. After a suspension, the cause may have to be detected again. */
static void require_alert(struct judge *j, int subject, enum kind kind)
{
	const struct cause *cause = &j->cause[subject][kind];

	/* When the alert about several probes closes, those that are still silent get their own. */
	for (const struct case_file *a = j->cases; subject == FLEET && a < j->cases + j->n_cases;
		a++)
		if (a->subject == FLEET && a->closed_s >= j->now_s - INTERVAL_S)
			return;
	if (cause->owed_for_s > DELIVERY_S &&
		cause->maybe_suspended_s < j->now_s - causes_detect_s(kind) - DELIVERY_S)
		judge_require(j, LAW_NOTIFIED, judge_open_alert(j, subject, kind, TO_LOG),
			"%s has the cause of an alert of the kind %s, but none is open",
			subject_names[subject], kind_names[kind]);
}

void laws_each_second(struct judge *j)
{
	for (int subject = 0; subject < SUBJECTS; subject++)
		for (enum kind kind = KIND_DOWN + 1; kind < KINDS; kind++)
			require_alert(j, subject, kind);
	for (int c = 0; c < CHANNELS; c++) {
		for (int monitor = 0; monitor < MONITORS; monitor++)
			require_outage(j, monitor, c);
		for (const struct case_file *a = j->cases; a < j->cases + j->n_cases; a++) {
			if (a->subject == -1 || a->kind == KINDS)
				continue;
			if (a->kind != KIND_DOWN)
				require_recipient(j, a, c);
			require_closing(j, a, c);
		}
	}
}
