// SPDX-License-Identifier: MIT
/*
 * The default thresholds of a certificate's remaining time. They are meant for a certificate of 90 days, which is renewed when 30
 * are left. For a shorter one they shrink in proportion, or it would be in warning while its renewal is not even due. Thresholds
 * that a monitor states are never scaled.
 */
#ifndef QUORATE_CERTIFICATE_DAYS_H
#define QUORATE_CERTIFICATE_DAYS_H

#include "quorate/monitor.h"

#define CERTIFICATE_WARNING  21
#define CERTIFICATE_CRITICAL 7

/* Whether the monitor has the default thresholds. The wire form and the store have their numbers, as older versions expect. */
static inline bool certificate_days_are_default(const struct expect *e)
{
	const struct threshold_days *t = &e->certificate_days;
	return t->warning_days == CERTIFICATE_WARNING && t->critical_days == CERTIFICATE_CRITICAL &&
	       t->counts_as != COUNTS_AS_DOWN && !e->certificate_days_stated;
}

/* The factor of the default thresholds for a certificate of LIFETIME_S. An authority's "90 days" may be a little less. */
static inline double certificate_days_scale(int64_t lifetime_s)
{
	const double days = (double)lifetime_s / 86400;
	return days > 0 && days < 89 ? days / 90 : 1;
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
