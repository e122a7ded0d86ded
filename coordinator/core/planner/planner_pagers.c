// SPDX-License-Identifier: MIT
/*
 * Follows a pager through edits of the configuration, so that each of its incidents is resolved
 * (law 2 of planner.h). A new address may be a new token of the same service, or another service.
 * The same key and a repeated trigger are right for both. An incident that other alerts have opened
 * can also end before this alert does (law 12).
 */
#include "coordinator/core/planner/planner_pass.h"

#include <string.h>

static const struct planner_recipient *recipient_of(
	const struct planner_history *h, const struct planner_target *target)
{
	const struct planner_recipient *first = NULL;

	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (one->target == target && (!first || strcmp(one->channel, target->name) == 0))
			first = one;
	}
	return first;
}

/* A pager that was renamed without `formerly` is known by its address. */
static const struct planner_target *find_by_address(
	const struct planner_pass *r, const struct planner_recipient *one)
{
	for (size_t i = 0; one->address != 0 && i < r->routing->n_targets; i++) {
		const struct planner_target *target = &r->routing->targets[i];
		if (target->type == TARGET_CHANNEL && target->is_pager &&
			target->address == one->address && target->foreign == one->foreign &&
			!recipient_of(r->history, target))
			return target;
	}
	return NULL;
}

static void follow_pager(const struct planner_pass *r, struct planner_recipient *one)
{
	const struct planner_target *pager = one->target;

	/* If two pagers are merged, the channel has to resolve the incidents of both. */
	if (recipient_of(r->history, pager)->incident != one->incident) {
		one->target = NULL;
		one->is_removed_pager = true;
		return;
	}
	one->has_new_address = one->address != 0 && one->address != ADDRESS_CHANGED &&
			       pager->address != 0 && one->address != pager->address;
	if (one->has_new_address || strcmp(one->channel, pager->name) != 0)
		one->address = ADDRESS_CHANGED;
}

void planner_follow_pagers(struct planner_pass *r)
{
	for (size_t i = 0; i < r->history->n_recipients; i++) {
		struct planner_recipient *one = &r->history->recipients[i];
		one->has_new_address = one->repeats_opening = false;
		if (one->notified && !one->target)
			one->target = find_by_address(r, one);
		if (one->target && one->target->is_pager)
			follow_pager(r, one);
	}
}

bool planner_repeat_opening(struct planner_pass *r, struct planner_recipient *recipient)
{
	if (recipient->address != ADDRESS_CHANGED || recipient->unwoken)
		return false;
	recipient->address = recipient->target->address;
	recipient->due = MESSAGE_OPENING;
	recipient->repeats_opening = true;
	r->result.stepped = true;
	return true;
}

/* A pager without a shared incident uses the id of the alert as its key, or is going to. */
static const struct planner_recipient *find_holder_of_alert_key(const struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient *one = &h->recipients[i];
		if (one->target && one->target->is_pager && one->incident == 0 &&
			one->due != MESSAGE_CLOSING)
			return one;
	}
	return NULL;
}

void planner_close_removed_pagers(struct planner_pass *r)
{
	for (size_t i = 0; i < r->history->n_recipients; i++) {
		struct planner_recipient *one = &r->history->recipients[i];
		if (one->target || !one->is_removed_pager || !one->recoveries)
			continue;
		const struct planner_recipient *holder =
			one->incident == 0 ? find_holder_of_alert_key(r->history) : NULL;
		if (!holder) {
			one->due = MESSAGE_CLOSING;
			one->notified = false;
		}
		/* The next run removes the recipient, or sees which key an opening has got. */
		if (!holder || holder->due == MESSAGE_OPENING)
			next_at(r, r->now_wall_ms + 1);
	}
}

/* The steps of a customer's routes are not visited while she handles the outage. */
static bool has_left(const struct planner_pass *r, size_t index)
{
	return !r->marks[index].is_reached && !r->marks[index].is_named_later &&
	       !r->only_provider && (r->people_kinds & OUTAGE_KIND_BIT);
}

/* Lets an alert that has woken nobody else wait and escalate as if it had never joined. */
static void forget_page(struct planner_history *h)
{
	for (size_t i = 0; i < h->n_recipients; i++)
		if (planner_is_woken(&h->recipients[i]))
			return;
	h->episode = (struct episode){};
	for (size_t i = 0; i < h->n_clocks; i++) {
		h->clocks[i].has_woken = false;
		h->clocks[i].late_ms = 0;
	}
}

void planner_leave_abandoned_incidents(struct planner_pass *r)
{
	for (size_t i = 0; i < r->routing->n_targets; i++) {
		struct planner_recipient *one = r->marks[i].recipient;
		if (!one || one->incident == 0 || !one->notified)
			continue;
		one->is_left = has_left(r, i);
		if (!one->is_abandoned || !(one->is_early || one->is_left) || one->wakes ||
			!one->recoveries)
			continue;
		one->due = MESSAGE_CLOSING;
		one->notified = false;
		next_at(r, r->now_wall_ms + 1); /* the next run removes the recipient */
		forget_page(r->history);
	}
}
