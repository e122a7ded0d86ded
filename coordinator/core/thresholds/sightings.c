// SPDX-License-Identifier: MIT
#include "coordinator/core/thresholds/sightings.h"

/* With fewer seats, the miss limit would be too low to find a rarely served certificate. */
#define MISS_LIMIT_SEATS_MIN 3

/* ---- fingerprints (FNV-1a) */

static uint32_t mix_byte(uint32_t sum, unsigned char byte)
{
	return (sum ^ byte) * UINT32_C(16777619);
}

static uint32_t mix_text(uint32_t sum, const char *text)
{
	for (; text && *text; text++)
		sum = mix_byte(sum, (unsigned char)*text);
	return mix_byte(sum, 0);
}

uint32_t sightings_fingerprint(
	const char *subject, const char *issuer, const char *names, int64_t ends_wall_ms)
{
	uint32_t sum = mix_text(mix_text(mix_text(UINT32_C(2166136261), subject), issuer), names);

	for (int shift = 0; shift < 64; shift += 8)
		sum = mix_byte(sum, (unsigned char)((uint64_t)ends_wall_ms >> shift));
	return sum != 0 ? sum : 1;
}

/* ---- one certificate */

static uint16_t bit_of(int seat)
{
	return (uint16_t)(1U << seat);
}

static bool is_used(const struct sighting *c)
{
	return c->severity != SEVERITY_NONE;
}

bool sighting_is_hit(const struct sighting *c, const struct sighting_vote *vote)
{
	return vote->fingerprint == c->fingerprint &&
	       (vote->severity >= SEVERITY_WARNING || vote->fatal);
}

static bool is_miss(const struct sighting *c, const struct sighting_vote *vote)
{
	return !sighting_is_hit(c, vote) && (!vote->fails || vote->severity >= SEVERITY_WARNING);
}

/*
 * Whether a check has failed with another certificate. That is not a miss, since in an outage the
 * request may not reach the server that has C. But together with a hit it shows that not every
 * check gets C.
 */
static bool is_contradicted(const struct sighting *c, const struct sighting_vote *votes, int n)
{
	for (const struct sighting_vote *vote = votes; vote < votes + n; vote++)
		if (vote->fingerprint != 0 && vote->fingerprint != c->fingerprint &&
			!is_miss(c, vote))
			return true;
	return false;
}

/* Whether VOTE has got the certificate, even if it is within the thresholds for that check. */
static bool has_certificate(const struct sighting *c, const struct sighting_vote *vote)
{
	return sighting_is_hit(c, vote) ||
	       (vote->fingerprint != 0 && vote->fingerprint == c->fingerprint);
}

enum severity sighting_severity(const struct sighting *c)
{
	return c->confirmed ? c->severity : SEVERITY_WARNING;
}

int sighting_miss_limit(const struct sighting *c, const struct quorum_rule *rule)
{
	int least = SIGHTINGS_ROUNDS *
		    (rule->seats > MISS_LIMIT_SEATS_MIN ? rule->seats : MISS_LIMIT_SEATS_MIN);
	int learned = SIGHTINGS_GAP_FACTOR * c->longest_gap;

	return learned > least ? learned : least;
}

/* Confirms C if a second seat sees it. The first voter does not count again on another seat. */
static void confirm(struct sighting *c, const struct sighting_vote *votes, int n)
{
	for (int i = 0; i < n; i++)
		if (votes[i].key == c->witness)
			c->witness_seat = votes[i].seat;
	for (int i = 0; i < n; i++)
		if (has_certificate(c, &votes[i]) && votes[i].seat != c->witness_seat)
			c->confirmed = true;
}

/* Whether a quorum of seats gets C now, and no voter has a miss. */
static bool is_everywhere(const struct sighting *c, const struct quorum_rule *rule,
	const struct sighting_vote *votes, int n)
{
	unsigned seats = 0;

	for (int i = 0; i < n; i++) {
		if (has_certificate(c, &votes[i]))
			seats |= bit_of(votes[i].seat);
		else if (is_miss(c, &votes[i]))
			return false;
	}
	return __builtin_popcount(seats) >= rule->down;
}

static void record_gap(struct sighting *c, uint16_t seat)
{
	if (c->misses > 0)
		c->partial = true;
	if (c->seen & ~c->holders & seat)
		c->returned = c->intermittent = true;
	if (c->returned && c->misses > c->longest_gap)
		c->longest_gap = c->misses < SIGHTINGS_GAP_MAX ? c->misses : SIGHTINGS_GAP_MAX;
	c->misses = 0;
}

/* The worst of the fresh hits counts, since a probe with a slow clock crosses a threshold later. */
static void update_severity(struct sighting *c, const struct sighting_vote *votes, int n)
{
	enum severity worst = SEVERITY_NONE;

	for (int i = 0; i < n; i++)
		if (sighting_is_hit(c, &votes[i]) && votes[i].severity > worst)
			worst = votes[i].severity;
	if (worst != SEVERITY_NONE)
		c->severity = worst;
}

static void record_hit(struct sighting *c, const struct quorum_rule *rule,
	const struct sighting_vote *vote, const struct sighting_vote *votes, int n)
{
	uint16_t seat = bit_of(vote->seat);
	bool everywhere = is_everywhere(c, rule, votes, n);

	record_gap(c, seat);
	if (!vote->fatal)
		update_severity(c, votes, n);
	confirm(c, votes, n);
	c->seen |= seat;
	c->holders |= seat;
	c->checked |= seat;
	c->hits += c->hits < INT32_MAX;
	if (vote->started_at_ms > c->last_at_ms)
		c->last_at_ms = vote->started_at_ms;
	if (everywhere)
		c->partial = false;
	if (is_contradicted(c, votes, n)) {
		c->intermittent = true;
		c->hits = 0;
	} else if (c->returned ? c->hits >= sighting_miss_limit(c, rule)
			       : everywhere || c->hits >= SIGHTINGS_STEADY) {
		c->intermittent = c->returned = false;
		c->longest_gap = 0;
		c->seen = c->holders;
	}
}

static void record_miss(struct sighting *c, const struct sighting_vote *vote)
{
	uint16_t seat = bit_of(vote->seat);

	c->checked |= seat;
	if (has_certificate(c, vote)) { /* it is still served, but no longer beyond a threshold */
		if (vote->seat != c->witness_seat)
			c->confirmed = true;
		if (c->holders & seat)
			c->intermittent = false;
		if (!c->intermittent)
			c->returned = false;
		c->seen &= (uint16_t)~seat;
	} else {
		c->misses += c->misses < INT32_MAX;
		if (c->holders & seat)
			c->hits = 0;
	}
	c->holders &= (uint16_t)~seat;
}

/* ---- all certificates of a monitor */

static bool is_tracked(const struct sightings *all, uint32_t fingerprint)
{
	for (int i = 0; i < SIGHTINGS_MAX; i++)
		if (is_used(&all->item[i]) && all->item[i].fingerprint == fingerprint)
			return true;
	return false;
}

/*
 * Returns a free entry, or the one to evict. An intercepting proxy may make a certificate for each
 * connection, and these must not displace a confirmed one.
 */
static struct sighting *entry_to_replace(struct sightings *all)
{
	struct sighting *least = &all->item[0];

	for (struct sighting *c = all->item; c < all->item + SIGHTINGS_MAX; c++) {
		if (!is_used(c))
			return c;
		if (c->confirmed != least->confirmed ? least->confirmed
						     : c->last_at_ms < least->last_at_ms)
			least = c;
	}
	return least;
}

static void track(
	struct sightings *all, const struct quorum_rule *rule, const struct sighting_vote *vote)
{
	*entry_to_replace(all) = (struct sighting){.severity = vote->severity,
		.fingerprint = vote->fingerprint,
		.witness = vote->key,
		.witness_seat = vote->seat,
		.confirmed = rule->down <= 1,
		.intermittent = true,
		.first_at_ms = vote->started_at_ms,
		.last_at_ms = vote->started_at_ms};
}

void sightings_record_votes(struct sightings *all, const struct quorum_rule *rule,
	const struct sighting_vote *votes, int n)
{
	for (const struct sighting_vote *vote = votes; vote < votes + n; vote++)
		if (vote->is_new && vote->severity >= SEVERITY_WARNING && !vote->fatal &&
			!is_tracked(all, vote->fingerprint))
			track(all, rule, vote);
	for (struct sighting *c = all->item; c < all->item + SIGHTINGS_MAX; c++) {
		/*
		 * The order of votes that arrive together is unknown. Hits come last, which errs
		 * towards the alert.
		 */
		for (int i = 0; i < n && is_used(c); i++)
			if (votes[i].is_new && is_miss(c, &votes[i]))
				record_miss(c, &votes[i]);
		for (int i = 0; i < n && is_used(c); i++)
			if (votes[i].is_new && sighting_is_hit(c, &votes[i]))
				record_hit(c, rule, &votes[i], votes, n);
	}
}

void sightings_clear_intermittent(struct sightings *all)
{
	for (struct sighting *c = all->item; c < all->item + SIGHTINGS_MAX; c++)
		c->intermittent = c->returned = false;
}

void sightings_restore(struct sightings *all, const struct quorum_rule *rule,
	const struct sighting *stored, int64_t now_ms)
{
	uint16_t seats = (uint16_t)((1U << rule->seats) - 1);

	/* Assume that each seat gets the certificate, until its next check. */
	*entry_to_replace(all) = (struct sighting){.severity = stored->severity,
		.fingerprint = stored->fingerprint,
		.witness = stored->witness,
		.witness_seat = stored->witness_seat,
		.confirmed = stored->confirmed,
		.intermittent = stored->intermittent,
		.returned = stored->intermittent && stored->longest_gap > 0,
		.partial = stored->partial,
		.seen = seats,
		.holders = seats,
		.checked = seats,
		.longest_gap = stored->longest_gap,
		.first_at_ms = now_ms,
		.last_at_ms = now_ms};
}

static bool is_present(const struct sighting *c, const struct quorum_rule *rule,
	const struct sighting_vote *votes, int n, int64_t now_ms)
{
	for (int i = 0; i < n; i++)
		if (sighting_is_hit(c, &votes[i]))
			return true;
	if (c->intermittent && c->misses < sighting_miss_limit(c, rule))
		return true;
	return c->partial && c->holders != 0 && now_ms - c->last_at_ms < SIGHTINGS_SILENT_MS;
}

static bool outranks(const struct sighting *c, const struct sighting *other)
{
	if (c->confirmed != other->confirmed)
		return c->confirmed;
	if (c->severity != other->severity)
		return c->severity > other->severity;
	return c->first_at_ms < other->first_at_ms;
}

int sightings_find_lead(const struct sightings *all, const struct quorum_rule *rule,
	const struct sighting_vote *votes, int n, int64_t now_ms)
{
	int lead = -1;

	for (int i = 0; i < SIGHTINGS_MAX; i++) {
		const struct sighting *c = &all->item[i];
		if (is_used(c) && is_present(c, rule, votes, n, now_ms) &&
			(lead < 0 || outranks(c, &all->item[lead])))
			lead = i;
	}
	return lead;
}
