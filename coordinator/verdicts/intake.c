// SPDX-License-Identifier: MIT
/*
 * Receives the fleet's reports: the state of probes, results, which become votes, and samples,
 * which measure a partial outage (samples.h).
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/core/outage/outage_times.h"
#include "coordinator/verdicts/thresholds/agreements.h"
#include "coordinator/verdicts/availability/backfill.h"
#include "coordinator/verdicts/thresholds/baselines.h"
#include "coordinator/verdicts/thresholds/certificates.h"
#include "coordinator/verdicts/thresholds/failed_hosts.h"
#include "coordinator/verdicts/early_checks.h"
#include "coordinator/verdicts/views/failed_response.h"
#include "coordinator/verdicts/outage/hosts.h"
#include "coordinator/verdicts/partial/share_evidence.h"
#include "coordinator/verdicts/compact_result.h"
#include "coordinator/verdicts/partial/samples.h"
#include "proto/base/clock.h"
#include "quorate/minmax.h"

#include <string.h>

/*
 * With an interval of at least this length, a late first vote is better than waiting for the next
 * check.
 */
#define LONG_INTERVAL_MS 300000

void verdicts_record_contact(struct verdicts *v, const struct probe *probe)
{
	struct probe_record *s = verdicts_probe_record(v, probe->key);

	probe_health_heard(&s->health, clock_now_ms());
	if (s->available)
		return;
	s->available = true;
	probe_health_queue_watch_update(v, s->key);
	verdicts_reseat_soon(v);
}

void verdicts_record_self_test(struct verdicts *v, const struct probe *probe, bool failed)
{
	verdicts_probe_record(v, probe->key)->self_test_failed = failed;
}

enum reason verdicts_exclusion_reason(const struct verdicts *v, uint32_t probe_key)
{
	const struct probe_record *s = verdicts_probe_record(v, probe_key);

	if (!s)
		return REASON_OK;
	return s->self_test_failed ? REASON_INTERNAL_SELF_TEST : s->obstacle;
}

void verdicts_capabilities_changed(struct verdicts *v, const struct probe *probe)
{
	struct probe_record *s = verdicts_probe_record(v, probe->key);

	if (s)
		s->announced_at_ms = clock_now_ms();
	verdicts_reseat_soon(v);
}

void verdicts_record_session_takeover(struct verdicts *v, const struct probe *probe)
{
	probe_health_takeover(&verdicts_probe_record(v, probe->key)->health, clock_now_ms());
}

void verdicts_record_new_token(struct verdicts *v, const struct probe *probe)
{
	probe_health_forgive(&verdicts_probe_record(v, probe->key)->health);
}

bool verdicts_token_is_shared(const struct verdicts *v, uint32_t probe_key)
{
	const struct probe_record *s = verdicts_probe_record(v, probe_key);

	return s && probe_health_token_is_shared(&s->health, clock_now_ms());
}

enum probe_fault verdicts_probe_fault(const struct verdicts *v, uint32_t probe_key)
{
	const struct probe_record *s = verdicts_probe_record(v, probe_key);
	const struct probe *probe = registry_probe_by_key(v->c->registry, probe_key);

	/*
	 * A probe that joined with an enrolment key gets no alert for its silence, but is still
	 * shown as lost.
	 */
	bool is_enrolled = probe && probe->enrolment_key;
	if (s && is_enrolled && !s->available && s->health.fault == FAULT_NONE)
		return FAULT_LOST;
	/* A probe in a mass silence (mass_silence.c) has no alert of its own for that either. */
	if (s && s->in_mass_silence &&
		(s->health.fault == FAULT_NONE || s->health.fault == FAULT_EXCLUDED))
		return FAULT_LOST;
	return s ? s->health.fault : FAULT_NONE;
}

/* With several hosts, a probe needs the families of all. */
static enum address_family family_used(const struct result *r)
{
	const struct family_finding *each = r->addresses.item;
	int families = FAMILY_AUTO;

	static_assert((FAMILY_IPV4 | FAMILY_IPV6) == FAMILY_BOTH);
	for (size_t i = 0; i < r->addresses.n && each[i].host; i++)
		families |= each[i].family;
	if (families != FAMILY_AUTO || !r->address)
		return (enum address_family)families;
	return strchr(r->address, ':') ? FAMILY_IPV6 : FAMILY_IPV4;
}

static void record_newest_result(
	struct watched_monitor *wd, uint32_t key, const struct result *r, const char *text)
{
	struct evidence *newest = &wd->evidence[watch_find(wd->w, key)];

	if (r->verdict == VERDICT_DOWN) {
		uint32_t failure = (uint32_t)r->reason << 16 | (uint16_t)r->status;
		if (newest->failure != 0 && newest->failure != failure)
			wd->fails_differently = true;
		newest->failure = failure;
	}
	hosts_record_address(wd, (int)(newest - wd->evidence), r->address);
	newest->network = quarantine_network_hash(r->address);
	newest->family = family_used(r);
	newest->previous_response_us = newest->compact ? newest->measured.response_us : UNSET;
	newest->measured = measured_from_result(&wd->entry->m, r);
	wd->v->counts.turning_votes +=
		newest->has_failed != (r->verdict == VERDICT_DOWN) || r->round > 0;
	failed_response_keep(wd, newest, r);
	compact_result_set(&newest->compact, &wd->id, text);
}

/*
 * After the coordinator starts, probes resend their newest results. Such a result counts if it is
 * fresh, and the voter has no vote yet.
 */
static bool is_resent_after_start(
	const struct watched_monitor *wd, uint32_t key, const struct result *r)
{
	return wd->w->held && wd->held_from_ms == wd->v->started_at_ms &&
	       !wd->w->voter[watch_find(wd->w, key)].scheduled.present &&
	       r->age_ms < watch_fresh_ms(&wd->w->rule);
}

/*
 * With a long interval, a voter's first result counts even if it is late. The probe may have been
 * disconnected during that check, or until after the startup hold.
 */
static bool is_awaited_first_vote(
	const struct watched_monitor *wd, uint32_t key, const struct result *r)
{
	const struct vote *previous = &wd->w->voter[watch_find(wd->w, key)].scheduled;

	return wd->w->rule.interval_ms >= LONG_INTERVAL_MS &&
	       (!previous->present || previous->revision != wd->w->rule.revision) &&
	       r->age_ms < watch_fresh_ms(&wd->w->rule);
}

static bool is_late(const struct watched_monitor *wd, uint32_t key, const struct result *r)
{
	int64_t half_ms = wd->w->rule.interval_ms / 2;

	if (is_resent_after_start(wd, key, r) || is_awaited_first_vote(wd, key, r))
		return false;
	/*
	 * A probe delays this result until its self-test has timed out. Allow it more time, since
	 * it decides nothing, and shows why the probe does not vote.
	 */
	if (r->verdict == VERDICT_NONE && r->reason == REASON_INTERNAL_SELF_TEST)
		return r->age_ms > watch_fresh_ms(&wd->w->rule);
	return r->age_ms > min_i64(half_ms, 10000);
}

struct vote verdicts_vote_of(const struct result *r, int64_t now_ms)
{
	struct vote vote = {
		.present = true,
		.verdict = r->verdict,
		.reason = r->reason,
		.refusal = refusal_of_status(r->status),
		.ended_at_ms = now_ms - r->age_ms,
		.started_at_ms = now_ms - r->age_ms - r->duration_ms,
		.revision = r->monitor_revision,
	};

	for (int t = 0; t < THRESHOLD_COUNT; t++)
		vote.severity[t] = (uint8_t)r->severity[t];
	return vote;
}

bool verdicts_has_voter(const struct verdicts *v, const struct id *monitor, uint32_t probe_key)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	if (!wd)
		return false;
	walk_prefetch(wd); /* the caller processes the result next */
	int i = watch_find(wd->w, probe_key);
	if (i >= 0)
		__builtin_prefetch(wd->evidence[i].compact);
	return i >= 0;
}

uint32_t verdicts_voter_key(const struct verdicts *v, const struct id *monitor, int i)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	return wd && i < wd->w->n_voters ? wd->w->voter[i].key : 0;
}

enum vote_outcome verdicts_handle_result(
	struct verdicts *v, const struct probe *probe, const struct result *r, const char *text)
{
	struct watched_monitor *wd = verdicts_find(v, &r->monitor);
	int64_t now_ms = clock_now_ms();

	if (!wd || watch_find(wd->w, probe->key) < 0)
		return VOTE_NOT_ASSIGNED;
	struct vote vote = verdicts_vote_of(r, now_ms);
	mass_flips_date_recheck(wd, r->round, &vote);
	if (r->verdict != VERDICT_UP && wd->missed_windows)
		maintenance_now_apply_past_windows(wd);
	bool late = is_late(wd, probe->key, r);
	backfill_add_result(wd, probe->key, &vote, late || vote.started_at_ms < v->started_at_ms);
	if (late) {
		outage_times_record_late(wd->w, probe->key, &vote, now_ms);
		return VOTE_LATE;
	}
	if (r->ping.received > 0 && r->ping.received < r->ping.sent &&
		wd->entry->m.expect->loss.warning < 0 && wd->entry->m.expect->loss.critical < 0)
		vote.lost_tenths =
			(10 - (10 * r->ping.received + r->ping.sent / 2) / r->ping.sent) & 15;
	if (wd->baseline)
		baselines_check_result(wd, probe, r, &vote);
	if (r->round <= 0)
		offline_record_vote(v, probe->key,
			&wd->w->voter[watch_find(wd->w, probe->key)].scheduled, &vote);
	v->counts.votes++;
	if (watch_take(wd->w, probe->key, r->round, &vote, now_ms)) {
		watch_record_certificate(wd->w, probe->key, &vote, certificates_fingerprint(r));
		diagnosis_add_result(wd, watch_find(wd->w, probe->key), r, &vote);
		record_newest_result(wd, probe->key, r, text);
		share_evidence_record_status(wd, &vote, r);
		samples_record_address(wd, r);
		agreements_record_value(wd, probe->key, &vote, &r->seen);
		if (vote_is_throttled(&vote))
			early_checks_reschedule(wd, watch_find(wd->w, probe->key));
		watch_record_unchecked(wd->w, probe->key, failed_hosts_unchecked_alerts(wd, r));
		verdicts_evaluate(wd);
		if (r->addresses.n > 0)
			failed_hosts_report(wd, watch_find(wd->w, probe->key), r);
	} else if (vote_is_throttled(&vote)) {
		verdicts_evaluate(wd);
	}
	return VOTE_TAKEN;
}

void verdicts_handle_sample(struct verdicts *v, const struct probe *probe, const struct result *r)
{
	struct watched_monitor *wd = verdicts_find(v, &r->monitor);
	int64_t now_ms = clock_now_ms();
	struct vote vote = verdicts_vote_of(r, now_ms);

	if (!wd || watch_find(wd->w, probe->key) < 0 || is_late(wd, probe->key, r) ||
		!watch_take(wd->w, probe->key, r->round, &vote, now_ms))
		return;
	share_evidence_record_status(wd, &vote, r);
	verdicts_evaluate(wd);
}

const struct probe *verdicts_voter(const struct verdicts *v, uint32_t key)
{
	return key == verdicts_local_probe.key ? &verdicts_local_probe
					       : registry_probe_by_key(v->c->registry, key);
}

const struct probe verdicts_local_probe = {.id = STORE_WITNESS_ID,
	.name = (char[]){"coordinator"},
	.region = (char[]){STORE_WITNESS_REGION},
	.key = UINT32_MAX};

void verdicts_handle_local_result(struct verdicts *v, const struct result *r, const char *text)
{
	(void)verdicts_handle_result(v, &verdicts_local_probe, r, text);
}

bool verdicts_most_probes_are_silent(const struct verdicts *v)
{
	return v->silence.lost;
}

void verdicts_handle_slow_check(
	struct verdicts *v, const struct probe *probe, const struct suspicion *suspicion)
{
	struct watched_monitor *wd = verdicts_find(v, &suspicion->monitor);

	if (wd && watch_suspicion(wd->w, probe->key, suspicion->monitor_revision, clock_now_ms()))
		verdicts_evaluate(wd);
}
