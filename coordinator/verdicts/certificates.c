// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/certificates.h"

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

/* ---- the document */

static int voter_that_sees(const struct watched_monitor *wd)
{
	for (int i = 0; i < wd->w->n_voters; i++)
		if (wd->evidence[i].compact && watch_sees_certificate(wd->w, i))
			return i;
	return -1;
}

/* The probe that alone has seen the certificate; NULL: there is none. */
static const struct probe *lone_witness(const struct watched_monitor *wd)
{
	const struct sighting *c = watch_leading_certificate(wd->w);

	return c && watch_certificate(wd->w)->is_unconfirmed ? verdicts_voter(wd->v, c->witness)
							     : NULL;
}

/* The first of its alternative names, or else its subject. */
static json_t *name_of(const struct certificate *c)
{
	if (c->names && c->names[0])
		return json_stringn(c->names, strcspn(c->names, ","));
	return c->subject && c->subject[0] ? json_string(c->subject) : NULL;
}

json_t *certificates_describe(const struct watched_monitor *wd)
{
	const struct sighting *c = watch_leading_certificate(wd->w);
	const struct probe *witness = lone_witness(wd);
	int voter = voter_that_sees(wd);
	struct expanded_result read;
	char fingerprint[9];

	if (voter < 0)
		return NULL;
	compact_result_read(wd->evidence[voter].compact, &wd->id, &read);
	const struct certificate *seen = &read.result.certificate;
	int64_t ends_wall_ms = certificate_ends_wall_ms(seen);
	snprintf(fingerprint, sizeof(fingerprint), "%08" PRIx32, c->fingerprint);
	json_t *out =
		ends_wall_ms == UNSET
			? NULL
			: json_pack("{s:s, s:o*, s:o, s:s*, s:s*, s:b, s:b, s:i}", "fingerprint",
				  fingerprint, "name", name_of(seen), "expires_at",
				  json_time(ends_wall_ms), "probe", witness ? witness->name : NULL,
				  "region", witness ? witness->region : NULL, "partial", c->partial,
				  "intermittent", c->intermittent, "longest_gap", c->longest_gap);
	expanded_result_clear(&read);
	return out;
}

void certificates_name_seat(const struct watched_monitor *wd, char *text, size_t room)
{
	const struct probe *witness = lone_witness(wd);
	size_t used = strlen(text);

	if (witness)
		snprintf(text + used, room - used, "; seen only from %s, which may be intercepted",
			witness->region);
}

void certificates_restore(struct watched_monitor *wd, const struct alert *alert)
{
	const struct alert_certificate *stored = &alert->certificate;
	const struct probe *witness =
		stored->probe ? registry_probe(wd->v->c->registry, stored->probe) : NULL;
	int voter = witness ? watch_find(wd->w, witness->key) : -1;

	if (!stored->fingerprint) /* it has another kind, or an earlier version has opened it */
		return;
	const struct sighting c = {.severity = alert->severity,
		.fingerprint = (uint32_t)strtoul(stored->fingerprint, NULL, 16),
		.witness = witness ? witness->key : 0,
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

static void store(struct watched_monitor *wd)
{
	const struct sighting *c = watch_leading_certificate(wd->w);
	const struct alert_certificate *stored = alerts_certificate(wd->v->c->alerts, &wd->id);
	json_t *described = c && stored && !is_stored(c, stored) ? certificates_describe(wd) : NULL;

	if (described)
		alerts_set_certificate(wd->v->c->alerts, &wd->id, described);
	json_decref(described);
}

/* Gives the alert the reason of the expiry. That is no event, because the regional or the down alert reports it. */
static void restate_expiry(struct watched_monitor *wd)
{
	struct alerts *alerts = wd->v->c->alerts;
	const char *case_id = alerts_case(alerts, ALERT_CERTIFICATE, &wd->id);

	if (!case_id ||
		text_same(alerts_get(alerts, case_id)->reason.code,
			reason_code(REASON_TLS_EXPIRED)) ||
		watch_reason(wd->w, ALERT_CERTIFICATE, clock_now_ms()) != REASON_TLS_EXPIRED)
		return;
	carry_out_restate(wd->v, ALERT_CERTIFICATE, &wd->id);
	alerts_set_certificate(alerts, &wd->id, NULL);
}

static void verify_renewal(struct watched_monitor *wd)
{
	if (bursts_check(wd, BURST_ALL_VOTERS, RENEWAL_ROUNDS, watch_renewal_gap_ms(&wd->w->rule)))
		return;
	watch_deny_verification(wd->w);
	verdicts_evaluate(wd);
}

void certificates_follow(struct watched_monitor *wd)
{
	struct certificate_notes *notes = &watch_rare_notes(wd->w)->certificate;

	/* Without these checks the scheduled ones decide, up to an interval later. */
	if (notes->to_check != 0)
		(void)bursts_check(wd, notes->to_check, 1, 0);
	if (notes->to_verify)
		verify_renewal(wd);
	notes->to_check = 0;
	notes->to_verify = false;
	if (notes->is_expired)
		restate_expiry(wd);
	wd->proofs.is_changed |= wd->proofs.certificate != wd->w->confirmed_certificate;
	wd->proofs.certificate = wd->w->confirmed_certificate;
	if (wd->w->slot[ALERT_CERTIFICATE].open)
		store(wd);
}
