// SPDX-License-Identifier: MIT
/*
 * The evidence is summed up in three steps: from monitors to networks, from networks to
 * organizations, and from organizations to the quarantine. Otherwise one organization could get
 * more influence by having more monitors.
 */
#include "coordinator/core/probes/quarantine.h"

/* ---- sorting by organization and network: heapsort, which needs no memory */

static bool sorts_before(const struct contradiction *a, const struct contradiction *b)
{
	return a->organization != b->organization ? a->organization < b->organization
						  : a->network < b->network;
}

static void swap(struct contradiction *a, struct contradiction *b)
{
	struct contradiction t = *a;

	*a = *b;
	*b = t;
}

/* Moves the entry at AT down the heap to its place. */
static void sift_down(struct contradiction *t, size_t at, size_t n)
{
	for (size_t child; (child = 2 * at + 1) < n; at = child) {
		if (child + 1 < n && sorts_before(&t[child], &t[child + 1]))
			child++;
		if (!sorts_before(&t[at], &t[child]))
			return;
		swap(&t[at], &t[child]);
	}
}

void quarantine_sort(struct contradiction *t, size_t n)
{
	for (size_t i = n / 2; i > 0; i--)
		sift_down(t, i - 1, n);
	for (size_t left = n; left > 1; left--) {
		swap(&t[0], &t[left - 1]);
		sift_down(t, 0, left - 1);
	}
}

/* ---- what one organization found */

size_t quarantine_count(const struct contradiction *t, size_t n, struct organization_tally *out)
{
	size_t i = 0;

	*out = (struct organization_tally){.organization = t->organization};
	while (i < n && t[i].organization == out->organization) {
		uint64_t network = t[i].network;
		int monitors = 0, dissents = 0;
		for (; i < n && t[i].organization == out->organization && t[i].network == network;
			i++) {
			monitors++;
			dissents += t[i].dissents;
			if (t[i].interval_ms > out->interval_ms)
				out->interval_ms = t[i].interval_ms;
		}
		out->networks++;
		if (2 * dissents <= monitors)
			continue;
		out->against++;
		out->network = network;
	}
	if (out->interval_ms > QUARANTINE_INTERVAL_MAX_MS)
		out->interval_ms = QUARANTINE_INTERVAL_MAX_MS;
	return i;
}

static void debounce(struct lasting *l, bool found, int64_t interval_ms, int64_t now_ms)
{
	int rounds = l->on ? QUARANTINE_RELEASE_ROUNDS : QUARANTINE_ROUNDS;

	if (found == l->on) {
		l->opposite_since_ms = 0;
		return;
	}
	if (l->opposite_since_ms == 0)
		l->opposite_since_ms = now_ms;
	if (now_ms - l->opposite_since_ms < rounds * interval_ms)
		return;
	*l = (struct lasting){.on = found};
}

void quarantine_update_case(
	struct organization_case *c, const struct organization_tally *found, int64_t now_ms)
{
	bool disputes = 2 * found->against > found->networks;
	bool wide = disputes && found->against >= QUARANTINE_SOURCES_MIN;

	c->organization = found->organization;
	c->heard_ms = now_ms;
	if (disputes)
		c->network = found->network;
	debounce(&c->disputes, disputes, found->interval_ms, now_ms);
	debounce(&c->wide, wide, found->interval_ms, now_ms);
	if (!c->wide.on || c->organization == QUARANTINE_CANARIES)
		c->own_since_ms = 0;
	else if (c->own_since_ms == 0)
		c->own_since_ms = now_ms;
}

void quarantine_restart_timers(struct organization_case *c)
{
	c->disputes.opposite_since_ms = c->wide.opposite_since_ms = 0;
}

bool quarantine_is_idle(const struct organization_case *c)
{
	return !c->disputes.on && !c->wide.on && c->disputes.opposite_since_ms == 0;
}

bool quarantine_is_lapsed(const struct organization_case *c, int64_t now_ms)
{
	return now_ms - c->heard_ms > QUARANTINE_LAPSED_MS;
}

/* ---- the decision */

/*
 * Whether an earlier case that is not `wide` names the same network as case I. That network then
 * counts only once.
 */
static bool is_duplicate_network(const struct organization_case *c, size_t i)
{
	for (size_t j = 0; j < i; j++)
		if (c[j].disputes.on && c[j].organization != QUARANTINE_CANARIES && !c[j].wide.on &&
			c[j].network == c[i].network)
			return true;
	return false;
}

bool quarantine_applies_everywhere(const struct organization_case *c, size_t n, int organizations)
{
	int disputing = 0, networks = 0;

	for (size_t i = 0; i < n; i++) {
		if (!c[i].disputes.on)
			continue;
		if (c[i].organization == QUARANTINE_CANARIES) {
			if (c[i].wide.on)
				return true;
			continue;
		}
		disputing++;
		if (c[i].wide.on)
			networks += QUARANTINE_SOURCES_MIN;
		else if (!is_duplicate_network(c, i))
			networks++;
	}
	return disputing >= QUARANTINE_SOURCES_MIN && networks >= QUARANTINE_SOURCES_MIN &&
	       2 * disputing > organizations;
}

/* ---- which voters of one monitor are excluded */

static bool is_quarantined_earlier(const struct excluded_voter *a, const struct excluded_voter *b)
{
	return a->since_ms != b->since_ms ? a->since_ms < b->since_ms : a->key < b->key;
}

void quarantine_choose_excluded(const struct excluded_voter *voters, int n, int seats, bool *taken)
{
	int left = (seats - 1) / 3, seat = -1;

	for (int i = 0; i < n; i++) {
		taken[i] = false;
		if (!voters[i].gone)
			continue;
		left--;
		if (seat != -1 && seat != voters[i].seat)
			left = 0; /* more than one seat is missing already */
		seat = voters[i].seat;
	}
	while (left-- > 0) {
		int first = -1;
		for (int i = 0; i < n; i++) {
			if (!voters[i].wanted || voters[i].gone || taken[i])
				continue;
			if (seat != -1 && voters[i].seat != seat)
				continue;
			if (first == -1 || is_quarantined_earlier(&voters[i], &voters[first]))
				first = i;
		}
		if (first == -1)
			return;
		taken[first] = true;
		seat = voters[first].seat;
	}
}
