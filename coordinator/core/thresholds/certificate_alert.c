// SPDX-License-Identifier: MIT
/*
 * The alert of the kind certificate, from the sightings of a watch (sightings.h defines hit, miss,
 * present and lead). It is open while a certificate is present, and also while q seats cross the
 * threshold with any certificates. Like any alert, it closes only if u seats agree.
 *
 * The first checks after a renewal cannot show whether some servers behind a balancer still have
 * the old certificate. So the first miss calls for a verification: each voter checks several times,
 * and the alert stays open meanwhile. That ends before the scheduled checks of the other seats
 * would have seen the renewal.
 */
#include "coordinator/core/watch_internal.h"

#include "quorate/minmax.h"

/* The gap between the checks of a verification. A longer one would delay the recovery. */
#define RENEWAL_GAP_MAX_MS 1000

struct fresh_votes {
	struct sighting_vote item[VOTERS_MAX];
	int voter[VOTERS_MAX];
	int n;
};

/*
 * Whether VOTE is down because of the certificate's expiry. With `counts_as: down`, a critical vote
 * has been turned into a down vote without a severity.
 */
static bool is_down_by_expiry(const struct vote *vote)
{
	return vote->verdict == VERDICT_DOWN &&
	       (vote->reason == REASON_TLS_EXPIRED ||
		       (vote->reason == REASON_TLS_EXPIRES_SOON &&
			       vote->severity[THRESHOLD_CERTIFICATE] == SEVERITY_NONE));
}

static struct sighting_vote vote_of(const struct watch_voter *v)
{
	return (struct sighting_vote){.key = v->key,
		.seat = v->seat,
		.fingerprint = v->certificate,
		.severity = (enum severity)v->scheduled.severity[THRESHOLD_CERTIFICATE],
		.fails = v->scheduled.verdict == VERDICT_DOWN,
		.fatal = is_down_by_expiry(&v->scheduled),
		.is_new = v->is_unsighted,
		.started_at_ms = v->scheduled.started_at_ms};
}

static void collect_fresh_votes(
	const struct watch *w, const struct evaluation *s, struct fresh_votes *out)
{
	out->n = 0;
	for (int i = 0; i < w->n_voters; i++) {
		if (!fate_is_valid_vote(s->fate[i]))
			continue;
		out->voter[out->n] = i;
		out->item[out->n++] = vote_of(&w->voter[i]);
	}
}

/* A bit for each voter with a hit of C. Fatal hits count only WITH_FATAL. */
static uint64_t hits_of(const struct sighting *c, const struct fresh_votes *votes, bool with_fatal)
{
	uint64_t voters = 0;

	for (int i = 0; i < votes->n; i++)
		if (sighting_is_hit(c, &votes->item[i]) && (with_fatal || !votes->item[i].fatal))
			voters |= UINT64_C(1) << votes->voter[i];
	return voters;
}

/*
 * The voters whose next check may confirm C. Without this wait, each certificate that is new to all
 * seats would first be reported as seen by one seat only.
 */
static uint64_t awaited_voters(
	const struct watch *w, const struct evaluation *s, const struct sighting *c)
{
	uint64_t voters = 0;

	if (c->confirmed || s->now_ms - c->first_at_ms > watch_fresh_ms(&w->rule))
		return 0;
	for (int i = 0; i < w->n_voters; i++)
		if (!(c->checked >> w->voter[i].seat & 1) && s->fate[i] != FATE_STALE &&
			s->fate[i] != FATE_EXCLUDED)
			voters |= UINT64_C(1) << i;
	return voters;
}

/* Requests one check of VOTERS, unless the alert is already waiting for checks. */
static void request_checks(struct certificate_notes *notes, uint64_t voters)
{
	if (!notes->awaits)
		notes->to_check = voters;
	notes->awaits = voters != 0;
}

static bool is_expired(const struct evaluation *s, uint64_t hits)
{
	for (; hits != 0; hits &= hits - 1)
		if (s->ballot[__builtin_ctzll(hits)].vote.reason == REASON_TLS_EXPIRED)
			return true;
	return false;
}

/*
 * Marks the last confirmed certificate as confirmed again. The sightings lose that flag when the
 * monitor is paused, in a restart without an alert, and when the notes are freed.
 */
static void restore_confirmation(const struct watch *w, struct sightings *all)
{
	for (struct sighting *c = all->item; c < all->item + SIGHTINGS_MAX; c++)
		if (c->fingerprint != 0 && c->fingerprint == w->confirmed_certificate)
			c->confirmed = true;
}

/* ---- the verification of a renewal */

int64_t watch_renewal_gap_ms(const struct watch_rule *rule)
{
	int seats = rule->quorum.seats > 0 ? rule->quorum.seats : 1;
	int64_t ms = rule->interval_ms / seats / RENEWAL_ROUNDS;

	return min_i64(ms, RENEWAL_GAP_MAX_MS);
}

void watch_deny_verification(struct watch *w)
{
	watch_rare_notes(w)->certificate.verify_until_ms = 0;
}

/* A probe runs only one burst per monitor at a time, and confirming a change has priority. */
static bool may_verify(const struct watch *w)
{
	return w->rule.rounds > 0 && w->pace == PACE_TOGETHER && w->burst.goal == BURST_NONE;
}

/*
 * Begins a verification at the first miss of the previous lead, and again when no seat gets that
 * certificate any more. LEAD is the current lead, and N_VOTES the number of fresh votes. Returns
 * whether a verification is under way.
 */
static bool verify_renewal(struct watch *w, int lead, int n_votes, int64_t now_ms)
{
	struct certificate_notes *notes = &watch_rare_notes(w)->certificate;
	const struct sighting *c = watch_leading_certificate(w);

	if (!c || c->intermittent || c->misses > RENEWAL_ROUNDS * n_votes)
		return false;
	if (now_ms < notes->verify_until_ms)
		return true;
	if (c->misses == 0 || c->last_at_ms < notes->verify_from_ms || !may_verify(w))
		return false;
	if (lead >= 0 && (lead != notes->lead || c->partial))
		return false;
	notes->to_verify = true;
	notes->verify_from_ms = now_ms;
	notes->verify_until_ms = now_ms + (RENEWAL_ROUNDS - 1) * watch_renewal_gap_ms(&w->rule) +
				 w->rule.timeout_ms + ROUND_SLACK_MS;
	return true;
}

/* ---- the alert */

void certificate_alert_evaluate(
	struct watch *w, const struct evaluation *s, struct alert_signal *signal)
{
	struct certificate_notes *notes = &watch_rare_notes(w)->certificate;
	bool open = w->slot[ALERT_CERTIFICATE].open, by_quorum = signal->severity != SEVERITY_NONE;
	struct fresh_votes votes;

	collect_fresh_votes(w, s, &votes);
	sightings_record_votes(&notes->sightings, &w->rule.quorum, votes.item, votes.n);
	restore_confirmation(w, &notes->sightings);
	int lead = sightings_find_lead(
		&notes->sightings, &w->rule.quorum, votes.item, votes.n, s->now_ms);
	bool verifies = open && verify_renewal(w, lead, votes.n, s->now_ms);
	if (verifies && lead < 0)
		lead = notes->lead;
	notes->has_lead = lead >= 0;
	/* An open alert keeps `is_missed`, since too few seats may be left to close it. */
	if (!open || by_quorum)
		notes->is_missed = false;
	notes->is_expired = false;
	if (by_quorum)
		notes->is_unconfirmed = false;
	if (lead < 0) {
		request_checks(notes, 0);
		return;
	}
	const struct sighting *c = &notes->sightings.item[lead];
	uint64_t hits = hits_of(c, &votes, open), awaited = by_quorum ? 0 : awaited_voters(w, s, c);

	notes->lead = (uint8_t)lead;
	notes->is_missed = !by_quorum && hits == 0 && c->misses > 0;
	notes->is_expired = is_expired(s, hits);
	if (c->confirmed)
		w->confirmed_certificate = c->fingerprint;
	/*
	 * Once enough seats for a recovery have seen the renewal, the remaining hits are probably
	 * just older votes, so those voters check again.
	 */
	if (open)
		request_checks(notes, signal->clear && !c->intermittent && !verifies ? hits : 0);
	else
		request_checks(notes, w->block == BLOCK_NONE ? awaited : 0);
	signal->clear = false;
	if (open ? awaited != 0 && !notes->is_unconfirmed : hits == 0 || awaited != 0)
		return;
	notes->is_unconfirmed = !by_quorum && !c->confirmed;
	if (sighting_severity(c) > signal->severity)
		signal->severity = sighting_severity(c);
}

bool certificate_alert_is_idle(const struct watch *w)
{
	const struct certificate_notes *notes = watch_certificate(w);

	return notes->sightings.item[0].severity == SEVERITY_NONE;
}

void certificate_alert_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	const struct sighting *c = watch_leading_certificate(w);

	if (!c)
		return;
	next_at(c->first_at_ms + watch_fresh_ms(&w->rule) + 1, now_ms, next_ms);
	next_at(watch_certificate(w)->verify_until_ms, now_ms, next_ms);
	if (c->partial)
		next_at(c->last_at_ms + SIGHTINGS_SILENT_MS, now_ms, next_ms);
}

const struct sighting *watch_leading_certificate(const struct watch *w)
{
	const struct certificate_notes *notes = watch_certificate(w);

	return notes->has_lead ? &notes->sightings.item[notes->lead] : NULL;
}

bool watch_sees_certificate(const struct watch *w, int index)
{
	const struct sighting *c = watch_leading_certificate(w);
	const struct sighting_vote vote = vote_of(&w->voter[index]);

	return c && sighting_is_hit(c, &vote);
}

void watch_record_certificate(
	struct watch *w, uint32_t key, const struct vote *vote, uint32_t fingerprint)
{
	int i = watch_find(w, key);

	if (i >= 0 && w->voter[i].scheduled.started_at_ms <= vote->started_at_ms)
		w->voter[i].certificate = fingerprint;
}

void watch_restore_certificate(struct watch *w, const struct sighting *stored, int64_t now_ms)
{
	struct certificate_notes *notes = &watch_rare_notes(w)->certificate;

	*notes = (struct certificate_notes){.has_lead = true, .is_unconfirmed = !stored->confirmed};
	struct quorum_rule rule = w->rule.quorum;

	rule.seats += __builtin_popcount(proof_seats_set_aside(w)); /* include unproven seats */
	sightings_restore(&notes->sightings, &rule, stored, now_ms);
}
