// SPDX-License-Identifier: MIT
/* The laws that a message breaks. Each one asks whether the message was right at any time since it may have been made. */
#include "tests/whole/laws.h"

#include <string.h>

#define COLLECT_S 300 /* for which a digest collects regional alerts */
#define RESEND_S                                                                                   \
	65 /* after a start, for a message that was in flight; only webhooks have its time */

static void require_order(struct judge *j, const struct message *m, const struct case_file *c)
{
	bool open = c->open & BIT(m->to), closed = c->closed & BIT(m->to);
	const char *to = recipient_names[m->to];

	if (c->restored || c->reopened_s != NEVER || (m->repeated && (open || closed)))
		return;
	judge_require(j, LAW_ORDERED, !closed, "%s gets a message after the closing", to);
	if (m->event == EVENT_OPENING || m->event == EVENT_TRIGGER || m->event == EVENT_BRIEF)
		judge_require(j, LAW_ORDERED, !open, "%s gets a second opening", to);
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
	return k->limited_s != NEVER ||
	       (j->now_s - j->world.started_s >= UNDETERMINED_S - SLACK_S &&
		       k->blind_s >= j->world.started_s);
}

static void require_need(struct judge *j, const struct message *m, int since_s)
{
	const struct knowledge *k = &j->of[m->subject];
	const struct duty *d = &j->duty[m->subject];
	const char *to = recipient_names[m->to], *name = monitor_names[m->subject];

	judge_require(j, LAW_UNDISTURBED, k->unsilenced_s >= since_s,
		"%s is woken for %s, which is muted, paused or in maintenance", to, name);
	judge_require(j, LAW_UNDISTURBED, d->on_duty_s[m->to] >= since_s,
		"%s is woken for %s, but is off duty", to, name);
	/* The last two kinds are views of an outage only while it lasts. */
	if (m->kind == KIND_DOWN ||
		(k->down == YES && (m->kind == KIND_FLAPPING || m->kind == KIND_UNDETERMINED)))
		judge_require(j, LAW_UNDISTURBED, k->maybe_unhandled_s >= since_s,
			"%s is woken for %s, although its outage or that of its parent is handled",
			to, name);
	if (m->kind == KIND_SLOW || m->kind == KIND_REGIONAL || m->kind == KIND_UNDETERMINED)
		judge_require(j, LAW_UNDISTURBED, k->troubled_s >= since_s - DETECT_S,
			"%s is woken for %s, which has no problem any more", to, name);
	if (m->kind != KIND_DOWN)
		return;
	judge_require(j, LAW_UNDISTURBED, k->maybe_down_s >= since_s,
		"%s is woken for an outage of %s that is over", to, name);
	judge_require(j, LAW_UNDISTURBED, d->due_s[m->to] >= since_s,
		"%s is woken for %s before its step", to, name);
	if (m->made_s >= j->world.started_s)
		judge_require(j, LAW_UNDISTURBED, is_confirmed_since_start(j, k),
			"%s is woken for %s, which no probe has seen down since the start", to,
			name);
}

static void require_budget_need(struct judge *j, const struct message *m, int since_s)
{
	const struct knowledge *k = &j->of[SHOP];

	judge_require(j, LAW_UNDISTURBED, j->now_s - j->explained_for_s + INTERVAL_S >= since_s,
		"%s is woken for the SLO, although a muted parent or one in maintenance explains it",
		recipient_names[m->to]);
	if (k->down == YES)
		judge_require(j, LAW_UNDISTURBED, k->maybe_unhandled_s >= since_s - 10,
			"%s is woken for the SLO, although the outage that burns it is handled",
			recipient_names[m->to]);
}

static void require_truth(struct judge *j, const struct message *m, int since_s)
{
	const struct knowledge *k = &j->of[m->subject];
	const char *to = recipient_names[m->to], *name = monitor_names[m->subject];
	char present[NAME_SIZE];

	if (m->kind != KIND_SLOW && m->good_news)
		judge_require(j, LAW_TRUE, k->maybe_up_s >= since_s,
			"%s reads that %s has recovered, but it is down", to, name);
	if (m->to > TO_PAGER) /* Webhooks get events as they were stored. */
		return;
	if (m->kind == KIND_DOWN && m->event <= EVENT_TRIGGER && !m->unknown)
		judge_require(j, LAW_TRUE, k->maybe_down_s >= since_s,
			"%s reads that %s is down, but it is up", to, name);
	world_name(present, name, j->world.set.monitor[m->subject].renames);
	if (m->name[0] && k->renamed_s < since_s)
		judge_require(j, LAW_TRUE, strcmp(m->name, present) == 0,
			"%s reads of %s, whose name is %s now", to, m->name, present);
	int finding = -1;
	for (int f = 0; f < FINDINGS; f++)
		if (strncmp(m->reason, finding_details[f], strlen(finding_details[f])) == 0)
			finding = f;
	if (finding == -1 || m->event > EVENT_TRIGGER)
		return;
	/* While a recovery is being confirmed, the reason is that of the last failure. */
	if (m->kind == KIND_DOWN ? k->maybe_up_s < since_s
				 : k->stands_s[FINDS_UP] < since_s && k->maybe_down_s < since_s)
		judge_require(j, LAW_TRUE, k->stands_s[finding] >= since_s,
			"%s reads \"%s\" about %s, which no probe reports any more", to,
			finding_details[finding], name);
	judge_require(j, LAW_TRUE, finding != FINDS_UP,
		"%s reads a successful check as the reason for an alert about %s", to, name);
}

void laws_of_message(struct judge *j, const struct message *m, const struct case_file *c)
{
	bool wakes = m->event == EVENT_OPENING || m->event == EVENT_REMINDER ||
		     (m->event == EVENT_TRIGGER && !(c->open & BIT(m->to)));
	int since_s = m->made_s - SLACK_S;

	if (m->to == TO_CHAT && m->kind == KIND_REGIONAL && m->event == EVENT_OPENING)
		since_s -= COLLECT_S;
	require_order(j, m, c);
	/* The message may have waited in the outbox while the coordinator was stopped, or in a backup. */
	if (m->subject == -1 || m->made_s < j->world.started_s + (m->to <= TO_PAGER ? RESEND_S : 0))
		return;
	if (wakes && c->acknowledged_s != NEVER)
		judge_require(j, LAW_UNDISTURBED, c->acknowledged_s >= since_s,
			"%s is woken for an alert that is acknowledged", recipient_names[m->to]);
	if (m->subject == SLO) {
		if (wakes)
			require_budget_need(j, m, since_s);
		return;
	}
	if (wakes)
		require_need(j, m, since_s);
	if (m->event == EVENT_UPDATE && m->to != TO_CHAT && c->commented_s < since_s &&
		c->reopened_s < since_s)
		judge_require(j, LAW_UNDISTURBED, j->of[m->subject].unmuted_s >= since_s,
			"%s gets an update about %s, which is muted", recipient_names[m->to],
			monitor_names[m->subject]);
	require_truth(j, m, since_s);
}
