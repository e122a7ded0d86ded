// SPDX-License-Identifier: MIT
/*
 * The default thresholds for the remaining validity of a certificate. They suit a 90-day
 * certificate that is renewed when 30 days are left. For a shorter lifetime they shrink with
 * the time that is left at its renewal; otherwise the warning would come before the renewal is due.
 * Thresholds that a monitor sets explicitly are never scaled.
 */
#ifndef QUORATE_CERTIFICATE_DAYS_H
#define QUORATE_CERTIFICATE_DAYS_H

#include "quorate/monitor.h"

#define CERTIFICATE_WARNING  21
#define CERTIFICATE_CRITICAL 7

/* Whether the monitor uses the default thresholds. The wire format and the store contain the
 * default values as numbers, because older versions expect them. */
static inline bool certificate_days_are_default(const struct expect *e)
{
	const struct threshold_days *t = &e->certificate_days;
	return t->warning_days == CERTIFICATE_WARNING && t->critical_days == CERTIFICATE_CRITICAL &&
	       t->counts_as != COUNTS_AS_DOWN && !e->certificate_days_stated;
}

/*
 * The days that are left when the renewal of a certificate is due. ACME clients renew it with a
 * third of its lifetime left. Cloudflare renews those of 14 and 30 days with only 3 and 7 days
 * left.
 */
static inline double certificate_renewal_days(int64_t lifetime_s)
{
	const double days = (double)lifetime_s / 86400;
	return days > 13 && days < 32 ? days * 3 / 14 : days / 3;
}

/* The scale factor of the default thresholds for a certificate with a lifetime of LIFETIME_S. A
 * CA's "90 days" may be slightly less. */
static inline double certificate_days_scale(int64_t lifetime_s)
{
	const double days = (double)lifetime_s / 86400;
	return days > 0 && days < 89 ? certificate_renewal_days(lifetime_s) / 30 : 1;
}

/* The thresholds of a monitor for one certificate, in days; negative: none. */
struct certificate_limits {
	double warning_days, critical_days;
};

static inline struct certificate_limits certificate_limits_of(
	const struct expect *e, int64_t lifetime_s)
{
	double scale = certificate_days_are_default(e) ? certificate_days_scale(lifetime_s) : 1;
	return (struct certificate_limits){(double)e->certificate_days.warning_days * scale,
		(double)e->certificate_days.critical_days * scale};
}

/* A threshold is crossed when fewer days are left. */
static inline enum severity certificate_severity(struct certificate_limits limits, double left_days)
{
	if (limits.critical_days >= 0 && left_days < limits.critical_days)
		return SEVERITY_CRITICAL;
	return limits.warning_days >= 0 && left_days < limits.warning_days ? SEVERITY_WARNING
									   : SEVERITY_NONE;
}

#endif
