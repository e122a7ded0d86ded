// SPDX-License-Identifier: MIT
#include "coordinator/core/agreement.h"

#include "coordinator/core/watch_internal.h"

#define RESTLESS_CHANGES    3
#define STEADY_REPEATS      2
#define ALTERNATING_RETURNS 2 /* one return is a rollback */

/* ---- voters and their values */

bool agreement_is_seated(const struct agreement *a, const struct watch *w)
{
	bool same = a->n_voters == w->n_voters;

	for (int i = 0; same && i < w->n_voters; i++)
		same = a->voter[i].key == w->voter[i].key;
	return same;
}

void agreement_seat(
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
static void leave_value(struct agreement_voter *v, const struct watch *w,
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
	if (seen_hash_is_set(&v->value) && v->changes < RESTLESS_CHANGES)
		v->changes++;
	v->repeats = 0;
	v->changed_at_ms = now_ms;
	v->apart_since_ms = 0;
}

bool agreement_take(struct agreement *a, const struct watch *w, int index,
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
		leave_value(v, w, &seen->hash, now_ms);
	}
	v->value = seen->hash;
	v->mixed = seen->mixed;
	v->checked_at_ms = vote->started_at_ms;
	v->heard_at_ms = now_ms;
	return true;
}

bool agreement_is_restless(const struct agreement_voter *v)
{
	return v->changes >= RESTLESS_CHANGES;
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

static bool speaks_for_seat(
	const struct agreement *a, const struct watch *w, const bool *counts, int index)
{
	int assigned = 0, alike = 0;

	for (int i = 0; i < a->n_voters; i++) {
		if (w->voter[i].seat != w->voter[index].seat)
			continue;
		assigned += w->voter[i].excluded != EXCLUDED_REPLACED;
		alike += counts[i] && same_value(a, i, index);
	}
	return counts[index] && 2 * alike > assigned;
}

void agreement_look(const struct agreement *a, const struct watch *w, int64_t now_ms,
	struct agreement_view *view)
{
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	*view = (struct agreement_view){.agreed = -1};
	(void)watch_explain(w, now_ms, fates, &tally);
	for (int s = 0; s < SEATS_MAX; s++)
		view->speaker[s] = -1;
	for (int i = 0; i < a->n_voters; i++)
		view->counts[i] = a->voter[i].current && fate_speaks(fates[i]);
	for (int i = 0; i < a->n_voters; i++)
		if (speaks_for_seat(a, w, view->counts, i))
			view->speaker[w->voter[i].seat] = i;
	for (int s = 0; s < SEATS_MAX; s++) {
		int i = view->speaker[s], alike = 0;
		for (int t = 0; i >= 0 && t < SEATS_MAX; t++)
			alike += same_value(a, i, view->speaker[t]);
		if (2 * alike > w->rule.quorum.seats && !a->voter[i].mixed) {
			view->agreed = i;
			view->agreeing = alike;
		}
	}
}

/* ---- differs */

struct round {
	struct agreement *a;
	const struct agreement_rule *rule;
	const struct watch *w;
	const struct agreement_view *view;
	int64_t now_ms;
};

/* Whether voter I sees the value of its seat now. */
static bool is_heard(const struct round *r, int i)
{
	return r->view->counts[i] && same_value(r->a, i, r->view->speaker[r->w->voter[i].seat]);
}

static bool is_contradicted(const struct round *r, int i)
{
	bool found = r->a->voter[i].mixed;

	for (int k = 0; k < r->a->n_voters; k++)
		found |= is_heard(r, k) && !same_value(r->a, i, k);
	return found;
}

static bool is_distrusted(const struct watch_voter *v)
{
	return v->excluded == EXCLUDED_QUARANTINE || v->excluded == EXCLUDED_REPLACED;
}

/* The time of a maintenance does not count, since the work may have caused the difference. */
static void follow_voters(const struct round *r)
{
	for (int i = 0; i < r->a->n_voters; i++) {
		struct agreement_voter *v = &r->a->voter[i];
		if (same_value(r->a, i, r->view->agreed) || is_distrusted(&r->w->voter[i]) ||
			r->w->block == BLOCK_MAINTENANCE)
			v->apart_since_ms = 0;
		else if (v->apart_since_ms == 0 && is_heard(r, i) && is_contradicted(r, i))
			v->apart_since_ms = r->now_ms;
	}
}

/* Whether a check of voter I began so long after SINCE_MS that any release was over. */
static bool has_checked_after(const struct round *r, int i, int64_t since_ms)
{
	return since_ms != 0 && is_heard(r, i) &&
	       r->a->voter[i].checked_at_ms > since_ms + r->rule->differs_after_ms;
}

static bool has_stayed_apart(const struct round *r, int i)
{
	return has_checked_after(r, i, r->a->voter[i].apart_since_ms);
}

static bool proves_difference(const struct round *r, int i)
{
	const struct agreement_voter *v = &r->a->voter[i];
	bool proved = v->mixed;

	if (!has_stayed_apart(r, i))
		return false;
	for (int k = 0; k < r->a->n_voters; k++)
		proved |= !same_value(r->a, i, k) && has_checked_after(r, k, v->apart_since_ms) &&
			  (r->view->agreed >= 0 ? same_value(r->a, k, r->view->agreed)
						: has_stayed_apart(r, k));
	return proved;
}

bool agreement_is_awaited(const struct agreement *a, const struct watch *w,
	const struct agreement_view *view, int index, int64_t now_ms)
{
	return !is_distrusted(&w->voter[index]) && !same_value(a, index, view->agreed) &&
	       now_ms <= a->voter[index].heard_at_ms + REMEMBERED_MS;
}

static bool holds_open(const struct round *r, int i)
{
	int speaker = r->view->speaker[r->w->voter[i].seat];

	return speaker >= 0 ? !same_value(r->a, speaker, r->view->agreed)
			    : agreement_is_awaited(r->a, r->w, r->view, i, r->now_ms);
}

static enum alert_step step_differs(
	const struct round *r, enum agreement_alert alert, int64_t *since_ms)
{
	struct damping damping = watch_damping(&r->w->rule);
	bool over = r->view->agreed >= 0;

	*since_ms = INT64_MAX;
	for (int i = 0; i < r->a->n_voters; i++) {
		over = over && !holds_open(r, i);
		if (r->a->voter[i].apart_since_ms < *since_ms && proves_difference(r, i))
			*since_ms = r->a->voter[i].apart_since_ms;
	}
	if (alert != AGREEMENT_NO_ALERT)
		return damper_step(&r->a->differs, &damping, SEVERITY_WARNING,
			       over ? SEVERITY_NONE : SEVERITY_WARNING, r->now_ms) == SEVERITY_NONE
			       ? ALERT_STEP_CLOSE
			       : ALERT_STEP_NONE;
	r->a->differs.holds = false; /* the alert may have been withdrawn */
	return *since_ms != INT64_MAX && r->w->block == BLOCK_NONE ? ALERT_STEP_OPEN
								   : ALERT_STEP_NONE;
}

/* ---- changed */

/* Whether the agreed value is an earlier one, which may only be having its turn. */
static bool is_passing(const struct round *r)
{
	for (int i = 0; i < r->a->n_voters; i++) {
		const struct agreement_voter *v = &r->a->voter[i];
		if (r->view->counts[i] && same_value(r->a, i, r->view->agreed) &&
			(v->returned || seen_hash_equal(&v->value, &r->a->accepted)) &&
			(v->repeats < STEADY_REPEATS || agreement_alternates(v, r->w, r->now_ms)))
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
static bool announced_alternates(const struct round *r)
{
	for (int i = 0; i < r->a->n_voters; i++) {
		const struct agreement_voter *v = &r->a->voter[i];
		if (r->view->counts[i] && v->returned && agreement_alternates(v, r->w, r->now_ms) &&
			(has_moved(v, &r->a->accepted, &r->a->announced) ||
				has_moved(v, &r->a->announced, &r->a->accepted)))
			return true;
	}
	return false;
}

/* Lets an open alert say, once, that its value alternates. */
static void report_alternation(const struct round *r, struct agreement_actions *out)
{
	if (out->changed != ALERT_STEP_NONE || r->a->alternating || !announced_alternates(r))
		return;
	r->a->alternating = out->same_value = true;
	out->changed = ALERT_STEP_CHANGE;
}

/* A dismissed alert lasts while its value is agreed, so that reopening it takes the acceptance back. */
static int64_t step_changed(
	const struct round *r, enum agreement_alert alert, struct agreement_actions *out)
{
	struct agreement *a = r->a;
	const struct seen_hash *agreed = &a->voter[r->view->agreed].value;
	const struct seen_hash *known = alert == AGREEMENT_NO_ALERT ? &a->accepted : &a->announced;

	if (!seen_hash_equal(agreed, &a->candidate)) {
		a->candidate = *agreed;
		a->candidate_since_ms = r->now_ms;
	}
	if (seen_hash_equal(agreed, known) || (alert != AGREEMENT_NO_ALERT && is_passing(r)))
		return INT64_MAX;
	if (!seen_hash_is_set(&a->accepted) || r->w->block == BLOCK_MAINTENANCE) {
		out->accepted_agreed = !seen_hash_equal(agreed, &a->accepted);
		out->changed = alert == AGREEMENT_NO_ALERT ? ALERT_STEP_NONE : ALERT_STEP_CLOSE;
		a->accepted = *agreed;
		return INT64_MAX;
	}
	if (alert == AGREEMENT_OPEN && seen_hash_equal(agreed, &a->accepted)) {
		out->changed = ALERT_STEP_CLOSE;
		return INT64_MAX;
	}
	if (r->now_ms < a->candidate_since_ms + r->w->rule.after_ms)
		return a->candidate_since_ms + r->w->rule.after_ms;
	if (alert != AGREEMENT_OPEN && r->w->block != BLOCK_NONE)
		return INT64_MAX;
	out->accepted_announced = alert == AGREEMENT_DISMISSED;
	if (out->accepted_announced)
		a->accepted = a->announced;
	a->announced = *agreed;
	a->alternating = announced_alternates(r);
	out->changed = alert == AGREEMENT_OPEN ? ALERT_STEP_CHANGE : ALERT_STEP_OPEN;
	return INT64_MAX;
}

int64_t agreement_tick(struct agreement *a, const struct agreement_rule *rule,
	const struct watch *w, enum agreement_alert differs, enum agreement_alert changed,
	int64_t now_ms, struct agreement_actions *out)
{
	const struct round r = {a, rule, w, &out->view, now_ms};

	*out = (struct agreement_actions){0};
	agreement_look(a, w, now_ms, &out->view);
	if (w->held)
		return INT64_MAX;
	follow_voters(&r);
	out->differs = step_differs(&r, differs, &out->differs_since_ms);
	struct damping damping = watch_damping(&w->rule);
	int64_t next_ms = damper_ends_at(&a->differs, &damping);
	if (rule->changed && out->view.agreed >= 0)
		next_at(step_changed(&r, changed, out), now_ms, &next_ms);
	if (rule->changed && changed == AGREEMENT_OPEN)
		report_alternation(&r, out);
	return next_ms;
}
