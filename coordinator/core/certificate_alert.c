// SPDX-License-Identifier: MIT
/*
 * The alert of the kind certificate, from the sightings of a watch (sightings.h). It is open while a certificate is present, and
 * also while q seats cross the threshold with whatever certificates. Like any alert, it closes only if u seats agree.
 */
#include "coordinator/core/watch_internal.h"

struct fresh_votes {
	struct sighting_vote item[VOTERS_MAX];
	int voter[VOTERS_MAX];
	int n;
};

/* With `counts_as: down`, a critical vote has become one that says down, and has lost its severity. */
static bool is_fatal(const struct vote *vote)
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
		.fatal = is_fatal(&v->scheduled),
		.is_new = v->is_unsighted,
		.started_at_ms = v->scheduled.started_at_ms};
}

static void collect(const struct watch *w, const struct evaluation *s, struct fresh_votes *out)
{
	out->n = 0;
	for (int i = 0; i < w->n_voters; i++) {
		if (!fate_speaks(s->fate[i]))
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
 * The voters whose next check may confirm C. Without this wait, each certificate that is new to all seats would first be
 * reported as seen by one seat only.
 */
static uint64_t awaited_by(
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

/* Asks VOTERS for one check, once for each time that the alert waits for them. */
static void await(struct certificate_notes *notes, uint64_t voters)
{
	if (!notes->awaits)
		notes->to_check = voters;
	notes->awaits = voters != 0;
}

void certificate_alert_judge(
	struct watch *w, const struct evaluation *s, struct alert_signal *signal)
{
	struct certificate_notes *notes = &watch_notes(w)->certificate;
	bool open = w->slot[ALERT_CERTIFICATE].open, by_quorum = signal->severity != SEVERITY_NONE;
	struct fresh_votes votes;

	collect(w, s, &votes);
	sightings_take(&notes->sightings, &w->rule.quorum, votes.item, votes.n);
	int lead =
		sightings_lead(&notes->sightings, &w->rule.quorum, votes.item, votes.n, s->now_ms);
	notes->has_lead = lead >= 0;
	notes->is_missed = false;
	notes->is_unconfirmed &= !by_quorum;
	if (lead < 0) {
		await(notes, 0);
		return;
	}
	const struct sighting *c = &notes->sightings.item[lead];
	uint64_t hits = hits_of(c, &votes, open), awaited = by_quorum ? 0 : awaited_by(w, s, c);

	notes->lead = (uint8_t)lead;
	notes->is_missed = !by_quorum && hits == 0 && c->misses > 0;
	/* After a renewal that u seats have seen, the votes of the others are probably only older. */
	if (open)
		await(notes, signal->clear && !c->intermittent ? hits : 0);
	else
		await(notes, w->block == BLOCK_NONE ? awaited : 0);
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

void certificate_alert_wake(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	const struct sighting *c = watch_leading_certificate(w);

	if (!c)
		return;
	wake_at(c->first_at_ms + watch_fresh_ms(&w->rule) + 1, now_ms, next_ms);
	if (c->partial)
		wake_at(c->last_at_ms + SIGHTINGS_SILENT_MS, now_ms, next_ms);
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

void watch_identify(struct watch *w, uint32_t key, const struct vote *vote, uint32_t fingerprint)
{
	int i = watch_find(w, key);

	if (i >= 0 && w->voter[i].scheduled.started_at_ms <= vote->started_at_ms)
		w->voter[i].certificate = fingerprint;
}

void watch_restore_certificate(struct watch *w, const struct sighting *stored, int64_t now_ms)
{
	struct certificate_notes *notes = &watch_notes(w)->certificate;

	*notes = (struct certificate_notes){.has_lead = true, .is_unconfirmed = !stored->confirmed};
	struct quorum_rule rule = w->rule.quorum;

	rule.seats += __builtin_popcount(proof_aside(w)); /* the numbers of all seats */
	sightings_restore(&notes->sightings, &rule, stored, now_ms);
}
