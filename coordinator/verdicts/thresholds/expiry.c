// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/thresholds/expiry.h"

#include "coordinator/verdicts/compact_result.h"
#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"
#include "proto/monitor/domain.h"
#include "quorate/certificate_days.h"

/*
 * An expiry pages in its last two days (docs/waking.md). More would page for what can wait until
 * working hours; less would leave little time to renew.
 */
#define NEAR_DAYS 2

static bool certificate_expires_soon(const struct result *r)
{
	const struct certificate *c = &r->certificate;

	if (c->not_after_wall_ms == UNSET)
		return true;
	double scale = certificate_days_scale(
		       c->not_after_wall_ms / 1000 - c->not_before_wall_ms / 1000),
	       left_days = (double)(certificate_ends_wall_ms(c) - clock_wall_ms()) / DAY_MS;

	/*
	 * A certificate beyond the warning threshold is not the one that raised the alert, whose
	 * expiry is then unknown and assumed to be near.
	 */
	return left_days < NEAR_DAYS * scale || left_days >= CERTIFICATE_WARNING * scale;
}

static bool registration_expires_soon(const struct result *r)
{
	return r->value < NEAR_DAYS;
}

static bool is_expiry_distant(
	const struct watched_monitor *wd, enum threshold t, bool (*is_near)(const struct result *r))
{
	bool distant = wd->w->slot[ALERT_SLOW + t].severity == SEVERITY_CRITICAL;

	for (int i = 0; distant && i < wd->w->n_voters; i++) {
		const struct vote *vote = &wd->w->voter[i].scheduled;
		struct expanded_result expanded;
		if (!wd->evidence[i].compact || (vote->severity[t] != SEVERITY_CRITICAL &&
							vote->reason != REASON_TLS_EXPIRED))
			continue;
		compact_result_read(wd->evidence[i].compact, &wd->id, &expanded);
		distant = !is_near(&expanded.result);
		expanded_result_clear(&expanded);
	}
	return distant;
}

unsigned expiry_distant_kinds(const struct watched_monitor *wd)
{
	const struct expect *e = wd->entry->m.expect;
	unsigned kinds = 0;

	if (certificate_days_are_default(e) &&
		is_expiry_distant(wd, THRESHOLD_CERTIFICATE, certificate_expires_soon))
		kinds |= 1U << ALERT_CERTIFICATE;
	if (e->registration_days.warning_days == REGISTRATION_WARNING &&
		e->registration_days.critical_days == REGISTRATION_CRITICAL &&
		is_expiry_distant(wd, THRESHOLD_VALUE, registration_expires_soon))
		kinds |= 1U << ALERT_VALUE;
	return kinds;
}
