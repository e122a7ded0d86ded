// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/thresholds/certificates.h"

#include "coordinator/explain/json.h"
#include "coordinator/verdicts/compact_result.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

uint32_t certificates_fingerprint(const struct result *r)
{
	const struct certificate *c = &r->certificate;

	return c->not_after_wall_ms == UNSET ? 0
					     : sightings_fingerprint(c->subject, c->issuer,
						       c->names, certificate_ends_wall_ms(c));
}

/* ---- the field "certificate" of the alert */

static int find_voter_with_certificate(const struct watched_monitor *wd)
{
	for (int i = 0; i < wd->w->n_voters; i++)
		if (wd->evidence[i].compact && watch_sees_certificate(wd->w, i))
			return i;
	return -1;
}

/* If only one probe has seen the certificate, returns that probe; otherwise NULL. */
static const struct probe *sole_observer(const struct watched_monitor *wd)
{
	const struct sighting *c = watch_leading_certificate(wd->w);

	return c && watch_certificate(wd->w)->is_unconfirmed ? verdicts_voter(wd->v, c->witness)
							     : NULL;
}

/* The first subject alternative name of C, or else its subject. */
static json_t *certificate_display_name(const struct certificate *c)
{
	if (c->names && c->names[0])
		return json_stringn(c->names, strcspn(c->names, ","));
	return c->subject && c->subject[0] ? json_string(c->subject) : NULL;
}

json_t *certificates_describe(const struct watched_monitor *wd)
{
	const struct sighting *c = watch_leading_certificate(wd->w);
	const struct probe *observer = sole_observer(wd);
	int voter = find_voter_with_certificate(wd);
	struct expanded_result expanded;
	char fingerprint[9];

	if (voter < 0)
		return NULL;
	compact_result_read(wd->evidence[voter].compact, &wd->id, &expanded);
	const struct certificate *seen = &expanded.result.certificate;
	int64_t ends_wall_ms = certificate_ends_wall_ms(seen);
	snprintf(fingerprint, sizeof(fingerprint), "%08" PRIx32, c->fingerprint);
	json_t *out =
		ends_wall_ms == UNSET
			? NULL
			: json_pack("{s:s, s:o*, s:o, s:s*, s:s*, s:b, s:b, s:i}", "fingerprint",
				  fingerprint, "name", certificate_display_name(seen), "expires_at",
				  json_time(ends_wall_ms), "probe",
				  observer ? observer->name : NULL, "region",
				  observer ? observer->region : NULL, "partial", c->partial,
				  "intermittent", c->intermittent, "longest_gap", c->longest_gap);
	expanded_result_clear(&expanded);
	return out;
}

void certificates_append_sole_region(const struct watched_monitor *wd, char *text, size_t text_size)
{
	const struct probe *observer = sole_observer(wd);
	size_t used = strlen(text);

	if (observer)
		snprintf(text + used, text_size - used,
			"; seen only from %s, which may be intercepted", observer->region);
}

void certificates_restore(struct watched_monitor *wd, const struct alert *alert)
{
	const struct alert_certificate *stored = &alert->certificate;
	const struct probe *observer =
		stored->probe ? registry_probe(wd->v->c->registry, stored->probe) : NULL;
	int voter = observer ? watch_find(wd->w, observer->key) : -1;

	/* The alert is of another kind, or an earlier version opened it. */
	if (!stored->fingerprint)
		return;
	const struct sighting c = {.severity = alert->severity,
		.fingerprint = (uint32_t)strtoul(stored->fingerprint, NULL, 16),
		.witness = observer ? observer->key : 0,
		.witness_seat = voter >= 0 ? wd->w->voter[voter].seat : -1,
		.confirmed = !alert->reason.unconfirmed,
		.intermittent = stored->intermittent,
		.partial = stored->partial,
		.longest_gap = stored->longest_gap > 0 && stored->longest_gap <= SIGHTINGS_GAP_MAX
				       ? (int32_t)stored->longest_gap
				       : 0};
	watch_restore_certificate(wd->w, &c, clock_now_ms());
}

/* ---- after an evaluation */

static bool is_stored(const struct sighting *c, const struct alert_certificate *stored)
{
	return stored->fingerprint && strtoul(stored->fingerprint, NULL, 16) == c->fingerprint &&
	       stored->partial == c->partial && stored->intermittent == c->intermittent &&
	       stored->longest_gap == c->longest_gap;
}

static void store_certificate(struct watched_monitor *wd)
{
	const struct sighting *c = watch_leading_certificate(wd->w);
	const struct alert_certificate *stored = alerts_certificate(wd->v->c->alerts, &wd->id);
	json_t *described = c && stored && !is_stored(c, stored) ? certificates_describe(wd) : NULL;

	if (described)
		alerts_set_certificate(wd->v->c->alerts, &wd->id, described);
	json_decref(described);
}

/*
 * Changes the alert's reason to tls.expired. No event is sent, because the regional or down alert
 * reports the expiry.
 */
static void set_expired_reason(struct watched_monitor *wd)
{
	struct alerts *alerts = wd->v->c->alerts;
	const char *case_id = alerts_case(alerts, ALERT_CERTIFICATE, &wd->id);

	if (!case_id ||
		text_same(alerts_get(alerts, case_id)->reason.code,
			reason_code(REASON_TLS_EXPIRED)) ||
		watch_reason(wd->w, ALERT_CERTIFICATE, clock_now_ms()) != REASON_TLS_EXPIRED)
		return;
	carry_out_refresh_evidence(wd->v, ALERT_CERTIFICATE, &wd->id);
	alerts_set_certificate(alerts, &wd->id, NULL);
}

static void verify_renewal(struct watched_monitor *wd)
{
	if (bursts_order_checks(
		    wd, BURST_ALL_VOTERS, RENEWAL_ROUNDS, watch_renewal_gap_ms(&wd->w->rule)))
		return;
	watch_deny_verification(wd->w);
	verdicts_evaluate(wd);
}

void certificates_update(struct watched_monitor *wd)
{
	struct certificate_notes *notes = &watch_rare_notes(wd->w)->certificate;

	/*
	 * If these extra checks are denied, the scheduled checks decide, up to an interval later.
	 */
	if (notes->to_check != 0)
		(void)bursts_order_checks(wd, notes->to_check, 1, 0);
	if (notes->to_verify)
		verify_renewal(wd);
	notes->to_check = 0;
	notes->to_verify = false;
	if (notes->is_expired)
		set_expired_reason(wd);
	if (wd->proofs.certificate != wd->w->confirmed_certificate)
		wd->proofs.is_changed = true;
	wd->proofs.certificate = wd->w->confirmed_certificate;
	if (wd->w->slot[ALERT_CERTIFICATE].open)
		store_certificate(wd);
}
