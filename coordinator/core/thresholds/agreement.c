// SPDX-License-Identifier: MIT
#include "coordinator/core/thresholds/agreement.h"

#include "coordinator/core/watch_internal.h"

/*
 * A value that changes in this many consecutive checks is volatile, like a timestamp. A release and
 * its rollback make only two changes.
 */
#define VOLATILE_CHANGES 3
/* Repeats that make a value steady. More would be safer against chance, but close alerts later. */
#define STEADY_REPEATS      2
#define ALTERNATING_RETURNS 2 /* a single return may be a rollback */

/* ---- voters and their values */

bool agreement_has_same_voters(const struct agreement *a, const struct watch *w)
{
	bool same = a->n_voters == w->n_voters;

	for (int i = 0; same && i < w->n_voters; i++)
		same = a->voter[i].key == w->voter[i].key;
	return same;
}

void agreement_set_voters(
	struct agreement *a, const struct watch *w, struct agreement_voter *voters, int64_t now_ms)
{
	for (int i = 0; i < w->n_voters; i++) {
		voters[i] = (struct agreement_voter){.key = w->voter[i].key, .heard_at_ms = now_ms};
		for (int k = 0; k < a->n_voters; k++)
			if (a->voter[k].key == voters[i].key)
				voters[i] = a->voter[k];
	}
	a->voter = voters;
	a->n_voters = w->n_voters;
}

static bool has_changed_lately(
	const struct agreement_voter *v, const struct watch *w, int64_t now_ms)
{
	return now_ms - v->changed_at_ms < watch_damping(&w->rule).window_ms / 2;
}

/* The index of VALUE in the past of V; AGREEMENT_PAST: it is not there. */
static int find_past(const struct agreement_voter *v, const struct seen_hash *value)
{
	int i = 0;

	while (i < AGREEMENT_PAST && !seen_hash_equal(&v->past[i], value))
		i++;
	return i;
}

/* Moves the value of V into its past, because it now sees NEXT. */
static void record_value_change(struct agreement_voter *v, const struct watch *w,
	const struct seen_hash *next, int64_t now_ms)
{
	if (!has_changed_lately(v, w, now_ms)) {
		v->returns = 0;
		for (int i = 0; i < AGREEMENT_PAST; i++)
			v->past[i] = (struct seen_hash){{0}};
	}
	int at = find_past(v, next);
	v->returned = at < AGREEMENT_PAST;
	if (v->returned && v->returns < ALTERNATING_RETURNS)
		v->returns++;
	for (int i = v->returned ? at : AGREEMENT_PAST - 1; i > 0; i--)
		v->past[i] = v->past[i - 1];
	v->past[0] = v->value;
	if (seen_hash_is_set(&v->value) && v->changes < VOLATILE_CHANGES)
		v->changes++;
	v->repeats = 0;
	v->changed_at_ms = now_ms;
	v->apart_since_ms = 0;
}

bool agreement_record_value(struct agreement *a, const struct watch *w, int index,
	const struct seen_value *seen, int64_t now_ms)
{
	const struct vote *vote = &w->voter[index].scheduled;
	struct agreement_voter *v = &a->voter[index];

	v->current = (vote->verdict == VERDICT_UP || vote->verdict == VERDICT_WARNING) &&
		     seen_hash_is_set(&seen->hash);
	if (!v->current)
		return false;
	if (seen_hash_equal(&v->value, &seen->hash)) {
		v->changes = 0;
		if (v->repeats < STEADY_REPEATS)
			v->repeats++;
	} else {
		record_value_change(v, w, &seen->hash, now_ms);
	}
	v->value = seen->hash;
	v->mixed = seen->mixed;
	v->checked_at_ms = vote->started_at_ms;
	v->heard_at_ms = now_ms;
	return true;
}

bool agreement_is_volatile(const struct agreement_voter *v)
{
	return v->changes >= VOLATILE_CHANGES;
}

bool agreement_alternates(const struct agreement_voter *v, const struct watch *w, int64_t now_ms)
{
	return v->returns >= ALTERNATING_RETURNS && has_changed_lately(v, w, now_ms);
}

static bool same_value(const struct agreement *a, int i, int k)
{
	return i >= 0 && k >= 0 && seen_hash_equal(&a->voter[i].value, &a->voter[k].value);
}

/* ---- from voters to seats, and to the agreed value */

static bool has_seat_majority(
	const struct agreement *a, const struct watch *w, const bool *counts, int index)
{
	int assigned = 0, matching = 0;

	for (int i = 0; i < a->n_voters; i++) {
		if (w->voter[i].seat != w->voter[index].seat)
			continue;
		assigned += w->voter[i].excluded != EXCLUDED_REPLACED;
		matching += counts[i] && same_value(a, i, index);
	}
	return counts[index] && 2 * matching > assigned;
}

void agreement_get_view(const struct agreement *a, const struct watch *w, int64_t now_ms,
	struct agreement_view *view)
{
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	*view = (struct agreement_view){.agreed = -1};
	(void)watch_explain(w, now_ms, fates, &tally);
	for (int s = 0; s < SEATS_MAX; s++)
		view->speaker[s] = -1;
	for (int i = 0; i < a->n_voters; i++)
		view->counts[i] = a->voter[i].current && fate_is_valid_vote(fates[i]);
	for (int i = 0; i < a->n_voters; i++)
		if (has_seat_majority(a, w, view->counts, i))
			view->speaker[w->voter[i].seat] = i;
	for (int s = 0; s < SEATS_MAX; s++) {
		int i = view->speaker[s], matching = 0;
		for (int t = 0; i >= 0 && t < SEATS_MAX; t++)
			matching += same_value(a, i, view->speaker[t]);
		if (2 * matching > w->rule.quorum.seats && !a->voter[i].mixed) {
			view->agreed = i;
			view->agreeing = matching;
		}
	}
}

/* ---- differs */

/* The arguments of one agreement_tick(). */
struct comparison {
	struct agreement *a;
	const struct agreement_rule *rule;
	const struct watch *w;
	const struct agreement_view *view;
	int64_t now_ms;
};

/* Whether voter I sees the value of its seat now. */
static bool sees_seat_value(const struct comparison *cmp, int i)
{
	return cmp->view->counts[i] &&
	       same_value(cmp->a, i, cmp->view->speaker[cmp->w->voter[i].seat]);
}

static bool is_contradicted(const struct comparison *cmp, int i)
{
	for (int k = 0; k < cmp->a->n_voters; k++)
		if (sees_seat_value(cmp, k) && !same_value(cmp->a, i, k))
			return true;
	return cmp->a->voter[i].mixed;
}

static bool is_quarantined(const struct watch_voter *v)
{
	return v->excluded == EXCLUDED_QUARANTINE || v->excluded == EXCLUDED_REPLACED;
}

/* The time of a maintenance does not count, since the work may have caused the difference. */
static void update_apart_times(const struct comparison *cmp)
{
	for (int i = 0; i < cmp->a->n_voters; i++) {
		struct agreement_voter *v = &cmp->a->voter[i];
		if (same_value(cmp->a, i, cmp->view->agreed) || is_quarantined(&cmp->w->voter[i]) ||
			cmp->w->block == BLOCK_MAINTENANCE)
			v->apart_since_ms = 0;
		else if (v->apart_since_ms == 0 && sees_seat_value(cmp, i) &&
			 is_contradicted(cmp, i))
			v->apart_since_ms = cmp->now_ms;
	}
}

/* Whether a check of voter I began more than differs_after_ms after SINCE_MS. */
static bool has_checked_after(const struct comparison *cmp, int i, int64_t since_ms)
{
	return since_ms != 0 && sees_seat_value(cmp, i) &&
	       cmp->a->voter[i].checked_at_ms > since_ms + cmp->rule->differs_after_ms;
}

static bool has_stayed_apart(const struct comparison *cmp, int i)
{
	return has_checked_after(cmp, i, cmp->a->voter[i].apart_since_ms);
}

static bool proves_difference(const struct comparison *cmp, int i)
{
	const struct agreement_voter *v = &cmp->a->voter[i];
	int agreed = cmp->view->agreed;

	if (!has_stayed_apart(cmp, i))
		return false;
	for (int k = 0; k < cmp->a->n_voters; k++) {
		if (same_value(cmp->a, i, k) || !has_checked_after(cmp, k, v->apart_since_ms))
			continue;
		if (agreed >= 0 ? same_value(cmp->a, k, agreed) : has_stayed_apart(cmp, k))
			return true;
	}
	return v->mixed;
}

bool agreement_is_awaited(const struct agreement *a, const struct watch *w,
	const struct agreement_view *view, int index, int64_t now_ms)
{
	return !is_quarantined(&w->voter[index]) && !same_value(a, index, view->agreed) &&
	       now_ms <= a->voter[index].heard_at_ms + REMEMBERED_MS;
}

static bool keeps_differs_open(const struct comparison *cmp, int i)
{
	int speaker = cmp->view->speaker[cmp->w->voter[i].seat];

	return speaker >= 0 ? !same_value(cmp->a, speaker, cmp->view->agreed)
			    : agreement_is_awaited(cmp->a, cmp->w, cmp->view, i, cmp->now_ms);
}

static enum alert_step step_differs(
	const struct comparison *cmp, enum agreement_alert alert, int64_t *since_ms)
{
	struct damping damping = watch_damping(&cmp->w->rule);
	bool over = cmp->view->agreed >= 0;

	*since_ms = INT64_MAX;
	for (int i = 0; i < cmp->a->n_voters; i++) {
		over = over && !keeps_differs_open(cmp, i);
		if (cmp->a->voter[i].apart_since_ms < *since_ms && proves_difference(cmp, i))
			*since_ms = cmp->a->voter[i].apart_since_ms;
	}
	if (alert != AGREEMENT_NO_ALERT)
		return damper_step(&cmp->a->differs, &damping, SEVERITY_WARNING,
			       over ? SEVERITY_NONE : SEVERITY_WARNING,
			       cmp->now_ms) == SEVERITY_NONE
			       ? ALERT_STEP_CLOSE
			       : ALERT_STEP_NONE;
	cmp->a->differs.holds = false; /* the alert may have been withdrawn */
	return *since_ms != INT64_MAX && cmp->w->block == BLOCK_NONE ? ALERT_STEP_OPEN
								     : ALERT_STEP_NONE;
}

/* ---- changed */

/* Whether the agreed value is an earlier one that is not steady yet, as behind a balancer. */
static bool is_transient(const struct comparison *cmp)
{
	for (int i = 0; i < cmp->a->n_voters; i++) {
		const struct agreement_voter *v = &cmp->a->voter[i];
		if (!cmp->view->counts[i] || !same_value(cmp->a, i, cmp->view->agreed))
			continue;
		bool is_earlier_value =
			v->returned || seen_hash_equal(&v->value, &cmp->a->accepted);
		if (is_earlier_value && (v->repeats < STEADY_REPEATS ||
						agreement_alternates(v, cmp->w, cmp->now_ms)))
			return true;
	}
	return false;
}

static bool has_moved(
	const struct agreement_voter *v, const struct seen_hash *from, const struct seen_hash *to)
{
	return seen_hash_equal(&v->past[0], from) && seen_hash_equal(&v->value, to);
}

/* Whether a voter alternates between the announced value and the accepted one. */
static bool announced_alternates(const struct comparison *cmp)
{
	for (int i = 0; i < cmp->a->n_voters; i++) {
		const struct agreement_voter *v = &cmp->a->voter[i];
		if (!cmp->view->counts[i] || !v->returned ||
			!agreement_alternates(v, cmp->w, cmp->now_ms))
			continue;
		if (has_moved(v, &cmp->a->accepted, &cmp->a->announced) ||
			has_moved(v, &cmp->a->announced, &cmp->a->accepted))
			return true;
	}
	return false;
}

/* Updates an open alert, once, to report that its value alternates. */
static void report_alternation(const struct comparison *cmp, struct agreement_actions *out)
{
	if (out->changed != ALERT_STEP_NONE || cmp->a->alternating || !announced_alternates(cmp))
		return;
	cmp->a->alternating = out->same_value = true;
	out->changed = ALERT_STEP_CHANGE;
}

/*
 * Decides about the alert `changed`, and returns when to evaluate again. A dismissed alert is kept
 * while its value is agreed, so that reopening it undoes the acceptance.
 */
static int64_t step_changed(
	const struct comparison *cmp, enum agreement_alert alert, struct agreement_actions *out)
{
	struct agreement *a = cmp->a;
	const struct seen_hash *agreed = &a->voter[cmp->view->agreed].value;
	const struct seen_hash *known = alert == AGREEMENT_NO_ALERT ? &a->accepted : &a->announced;

	if (!seen_hash_equal(agreed, &a->candidate)) {
		a->candidate = *agreed;
		a->candidate_since_ms = cmp->now_ms;
	}
	if (seen_hash_equal(agreed, known) || (alert != AGREEMENT_NO_ALERT && is_transient(cmp)))
		return INT64_MAX;
	if (!seen_hash_is_set(&a->accepted) || cmp->w->block == BLOCK_MAINTENANCE) {
		out->accepted_agreed = !seen_hash_equal(agreed, &a->accepted);
		out->changed = alert == AGREEMENT_NO_ALERT ? ALERT_STEP_NONE : ALERT_STEP_CLOSE;
		a->accepted = *agreed;
		return INT64_MAX;
	}
	if (alert == AGREEMENT_OPEN && seen_hash_equal(agreed, &a->accepted)) {
		out->changed = ALERT_STEP_CLOSE;
		return INT64_MAX;
	}
	if (cmp->now_ms < a->candidate_since_ms + cmp->w->rule.after_ms)
		return a->candidate_since_ms + cmp->w->rule.after_ms;
	if (alert != AGREEMENT_OPEN && cmp->w->block != BLOCK_NONE)
		return INT64_MAX;
	out->accepted_announced = alert == AGREEMENT_DISMISSED;
	if (out->accepted_announced)
		a->accepted = a->announced;
	a->announced = *agreed;
	a->alternating = announced_alternates(cmp);
	out->changed = alert == AGREEMENT_OPEN ? ALERT_STEP_CHANGE : ALERT_STEP_OPEN;
	return INT64_MAX;
}

int64_t agreement_tick(struct agreement *a, const struct agreement_rule *rule,
	const struct watch *w, enum agreement_alert differs, enum agreement_alert changed,
	int64_t now_ms, struct agreement_actions *out)
{
	const struct comparison cmp = {a, rule, w, &out->view, now_ms};

	*out = (struct agreement_actions){0};
	agreement_get_view(a, w, now_ms, &out->view);
	if (w->held)
		return INT64_MAX;
	update_apart_times(&cmp);
	out->differs = step_differs(&cmp, differs, &out->differs_since_ms);
	struct damping damping = watch_damping(&w->rule);
	int64_t next_ms = damper_ends_at(&a->differs, &damping);
	if (rule->changed && out->view.agreed >= 0)
		next_at(step_changed(&cmp, changed, out), now_ms, &next_ms);
	if (rule->changed && changed == AGREEMENT_OPEN)
		report_alternation(&cmp, out);
	return next_ms;
}
