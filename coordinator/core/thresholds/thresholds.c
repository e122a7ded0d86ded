// SPDX-License-Identifier: MIT
/*
 * Alerts of the kinds slow, certificate, loss, value and addresses. A check that fails may also
 * cross a threshold for the same cause: a check that times out is slow, too. While the target is
 * down, or about to be found down, such a vote counts only for the down alert.
 */
#include "coordinator/core/watch_internal.h"

static enum alert_kind kind_of(enum threshold t)
{
	return (enum alert_kind)(ALERT_SLOW + t);
}

static bool has_fresh_vote(const struct evaluation *s, int i)
{
	return evaluation_has_vote(s, i, true) || evaluation_has_vote(s, i, false);
}

/* Whether VOTE says down for the same cause for which it crosses threshold T. */
static bool is_same_cause(const struct vote *vote, enum threshold t)
{
	if (vote->verdict != VERDICT_DOWN || t == THRESHOLD_VALUE)
		return false;
	return t != THRESHOLD_CERTIFICATE || vote->reason == REASON_TLS_EXPIRED;
}

static void leave_out_same_cause(
	const struct watch *w, const struct evaluation *s, enum threshold t, struct ballot *out)
{
	bool down = w->down || s->decision == DECISION_DOWN;

	for (int i = 0; i < w->n_voters; i++) {
		out[i] = s->ballot[i];
		if (down && is_same_cause(&out[i].vote, t))
			out[i].vote.severity[t] = SEVERITY_NONE;
	}
}

void watch_record_unchecked(struct watch *w, uint32_t key, unsigned thresholds)
{
	w->voter[watch_find(w, key)].unchecked = thresholds & ((1U << THRESHOLD_COUNT) - 1);
}

static void leave_out_unchecked(const struct watch *w, enum threshold t, struct ballot *ballots)
{
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].unchecked & 1U << t)
			ballots[i].vote.present = false;
}

/* ---- the reason and start of an alert */

static bool is_reason_of(int reason, enum threshold t)
{
	switch (reason) {
	case REASON_SLOW_RESPONSE:
	case REASON_SLOW_CONNECT:
	case REASON_SLOW_RTT:
	case REASON_SLOW_JITTER:
	case REASON_SLOW_PAINT:
	case REASON_SLOW_UNUSUAL:
		return t == THRESHOLD_SLOW;
	case REASON_TLS_EXPIRED:
	case REASON_TLS_EXPIRES_SOON:
		return t == THRESHOLD_CERTIFICATE;
	case REASON_L3_LOSS:
		return t == THRESHOLD_LOSS;
	case REASON_CONTENT_VALUE:
	case REASON_DOMAIN_EXPIRES:
	case REASON_PROGRAM_WARNING:
		return t == THRESHOLD_VALUE;
	case REASON_ADDRESSES_FAILING:
		return t == THRESHOLD_ADDRESSES;
	default:
		return false;
	}
}

/* Whether voter I says that threshold T is crossed at the severity of its alert. */
static bool supports_alert(
	const struct watch *w, const struct evaluation *s, int i, enum threshold t)
{
	int severity = s->ballot[i].vote.severity[t];
	bool is_severe_enough =
		severity >= SEVERITY_WARNING && severity >= (int)w->slot[kind_of(t)].severity;

	/* A check that fails because the certificate has expired need not have a severity. */
	if (t == THRESHOLD_CERTIFICATE && watch_leading_certificate(w))
		return has_fresh_vote(s, i) && watch_sees_certificate(w, i) &&
		       (is_severe_enough || severity == SEVERITY_NONE);
	return has_fresh_vote(s, i) && is_severe_enough;
}

/*
 * The most frequent reason among the votes that cross T. A vote has only one reason, which may be
 * about a failure or another threshold. If none is about T, this returns a default.
 */
static int reason_of(const struct watch *w, const struct evaluation *s, enum threshold t)
{
	static const int usual[] = {[THRESHOLD_SLOW] = REASON_SLOW_RESPONSE,
		[THRESHOLD_CERTIFICATE] = REASON_TLS_EXPIRES_SOON,
		[THRESHOLD_LOSS] = REASON_L3_LOSS,
		[THRESHOLD_VALUE] = REASON_CONTENT_VALUE,
		[THRESHOLD_ADDRESSES] = REASON_ADDRESSES_FAILING};
	int count[REASON_COUNT] = {0}, best = usual[t];

	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &s->ballot[i].vote;
		int reason =
			t == THRESHOLD_SLOW && vote->unusual ? REASON_SLOW_UNUSUAL : vote->reason;

		if (supports_alert(w, s, i, t) && is_reason_of(reason, t))
			count[reason]++;
	}
	for (int r = 0; r < REASON_COUNT; r++)
		if (count[r] > count[best])
			best = r;
	return best;
}

int thresholds_reason(const struct watch *w, const struct evaluation *s, enum threshold t)
{
	for (int i = 0; i < w->n_voters; i++)
		if (supports_alert(w, s, i, t))
			return reason_of(w, s, t);
	return REASON_OK;
}

/* Start of the earliest check that crossed threshold T. */
static int64_t first_crossed_at(const struct watch *w, const struct evaluation *s, enum threshold t)
{
	int64_t first_ms = s->now_ms;

	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &s->ballot[i].vote;
		if (has_fresh_vote(s, i) && vote->severity[t] >= SEVERITY_WARNING &&
			vote->started_at_ms < first_ms)
			first_ms = vote->started_at_ms;
	}
	return first_ms;
}

/* ---- the alerts */

static bool any_crosses(const struct watch *w, const struct evaluation *s, enum threshold t)
{
	for (int i = 0; i < w->n_voters; i++)
		if (s->ballot[i].vote.severity[t] != SEVERITY_NONE)
			return true;
	return false;
}

/* The confirmation by a second seat is a change of the alert, even if its severity stays. */
static struct watch_action *report_certificate(
	struct watch *w, struct evaluation *s, struct alert_signal *signal)
{
	const struct alert_slot *slot = &w->slot[ALERT_CERTIFICATE];
	bool was_unconfirmed = watch_certificate(w)->is_unconfirmed;

	certificate_alert_evaluate(w, s, signal);
	struct watch_action *action = alerting_report(w, s, ALERT_CERTIFICATE, signal, 0);
	if (action || !slot->open || watch_certificate(w)->is_unconfirmed == was_unconfirmed)
		return action;
	action = evaluation_act(s, WATCH_CHANGE);
	action->kind = ALERT_CERTIFICATE;
	action->severity = slot->severity;
	return action;
}

static void apply_threshold(struct watch *w, struct evaluation *s, enum threshold t)
{
	const struct alert_slot *slot = &w->slot[kind_of(t)];
	struct ballot ballots[VOTERS_MAX];

	bool is_alert_idle = !slot->open && slot->since_ms == 0;
	if (is_alert_idle && !any_crosses(w, s, t) &&
		(t != THRESHOLD_CERTIFICATE || certificate_alert_is_idle(w)))
		return; /* the usual case; saves the work below */
	leave_out_same_cause(w, s, t, ballots);
	leave_out_unchecked(w, t, ballots);
	struct alert_signal signal = remembered_signal(w, s->now_ms, kind_of(t), ballots, s->fate);
	struct watch_action *action = t == THRESHOLD_CERTIFICATE
					      ? report_certificate(w, s, &signal)
					      : alerting_report(w, s, kind_of(t), &signal, 0);
	if (!action || action->type == WATCH_CLOSE)
		return;
	action->reason = reason_of(w, s, t);
	action->started_at_ms = first_crossed_at(w, s, t);
}

void thresholds_update_alerts(struct watch *w, struct evaluation *s)
{
	for (enum threshold t = 0; t < THRESHOLD_COUNT; t++)
		apply_threshold(w, s, t);
	for (int i = 0; i < w->n_voters; i++)
		w->voter[i].is_unsighted = false;
}

/*
 * A certificate alert only predicted the failure, perhaps weeks ago, so it does not explain down
 * votes.
 */
static bool can_explain(const struct watch *w, enum threshold t)
{
	return w->slot[kind_of(t)].open && t != THRESHOLD_CERTIFICATE;
}

bool thresholds_explain_failures(const struct watch *w, const struct evaluation *s)
{
	for (int i = 0; i < w->n_voters; i++) {
		const struct vote *vote = &s->ballot[i].vote;
		bool is_explained = !evaluation_has_vote(s, i, true);
		for (enum threshold t = 0; t < THRESHOLD_COUNT; t++)
			if (can_explain(w, t) && is_same_cause(vote, t) &&
				vote->severity[t] >= SEVERITY_WARNING)
				is_explained = true;
		if (!is_explained)
			return false;
	}
	return true;
}
