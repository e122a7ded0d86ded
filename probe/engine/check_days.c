// SPDX-License-Identifier: MIT
/* Compares the remaining validity of a certificate with the thresholds of a monitor. */
#include "probe/engine/check.h"

#include "probe/tls/certs.h"
#include "quorate/certificate_days.h"
#include "quorate/sentence.h"

#include <stdio.h>

#define SPAN_SIZE 32

static struct certificate_limits limits_of(
	const struct check *check, const struct certificate *cert)
{
	return certificate_limits_of(check->monitor->expect,
		(cert->not_after_wall_ms - cert->not_before_wall_ms) / 1000);
}

/* The facts have whole days only, which is too coarse for a certificate that lives for hours. */
static double left_days(const struct check *check, const struct certificate *cert)
{
	int64_t now_wall_ms = certs_now_wall_ms(engine_certs(check->engine));
	return (double)(certificate_ends_wall_ms(cert) - now_wall_ms) / 86400000;
}

enum severity check_certificate_severity(const struct check *check, const struct certificate *cert)
{
	if (cert->not_after_wall_ms == UNSET)
		return SEVERITY_NONE;
	return certificate_severity(limits_of(check, cert), left_days(check, cert));
}

/* "3 days", "1 hour". */
static const char *write_count(int64_t n, const char *unit, char out[SPAN_SIZE])
{
	snprintf(out, SPAN_SIZE, "%lld %s%s", (long long)n, unit, n == 1 ? "" : "s");
	return out;
}

static const char *write_limit(double days, char out[SPAN_SIZE])
{
	if (days == (double)(int64_t)days)
		return write_count((int64_t)days, "day", out);
	snprintf(out, SPAN_SIZE, "%.1f %s", days < 2 ? days * 24 : days,
		days < 2 ? "hours" : "days");
	return out;
}

void check_judge_days(struct check *check, const char *host)
{
	const struct certificate *cert = &check->result.certificate;
	enum severity severity = check_certificate_severity(check, cert);
	if (severity == SEVERITY_NONE)
		return;
	struct certificate_limits limits = limits_of(check, cert);
	const char *other = cert->chain_ends_with;
	bool critical = severity == SEVERITY_CRITICAL;
	bool over = cert->days < 0; /* an expired certificate gets here only without verification */
	char span[SPAN_SIZE], limit[SPAN_SIZE];
	int64_t minutes = (int64_t)(left_days(check, cert) * 24 * 60);
	if (cert->days == 0 && minutes < 60)
		write_count(minutes > 0 ? minutes : 1, "minute", span);
	else if (cert->days == 0)
		write_count(minutes / 60, "hour", span);
	else
		write_count(over ? -cert->days : cert->days, "day", span);
	char subject[200];
	if (other != NULL)
		snprintf(subject, sizeof(subject), SAY_CERTIFICATE SAY_DEPENDS, host, other);
	else
		snprintf(subject, sizeof(subject), SAY_CERTIFICATE, host);
	check_cross(check, THRESHOLD_CERTIFICATE, severity, REASON_TLS_EXPIRES_SOON,
		over ? "%s expired %s ago, %s below %s" : "%s" SAY_EXPIRES, subject, span,
		critical ? "critical" : "warning",
		write_limit(critical ? limits.critical_days : limits.warning_days, limit));
}
