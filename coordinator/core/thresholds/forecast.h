// SPDX-License-Identifier: MIT
/*
 * Predicts when a threshold will be reached if the current trend continues. Pure.
 *
 * Each forecast has a rule that suppresses it while it would be unreliable: the first days of a
 * month, a response time that only fluctuates, a certificate whose renewal is not due yet.
 */
#ifndef QUORATE_CORE_FORECAST_H
#define QUORATE_CORE_FORECAST_H

#include "coordinator/core/damping.h"

#include <stddef.h>
#include <stdint.h>

#define FORECAST_NEVER INT64_MAX

/*
 * Predicts when a monthly counter reaches LIMIT. It starts from 0 at FROM_S, the beginning of the
 * month, runs until TO_S, its end, and is VALUE now. NEVER: not in this month, or less than 2 days
 * of the month have passed.
 */
int64_t forecast_monthly_counter(
	double value, double limit, int64_t from_s, int64_t now_s, int64_t to_s);

/* A measured value, of a day for example. */
struct forecast_point {
	int64_t at_s;
	double value;
};
/*
 * With fewer points, noise looks like a trend. The number of slopes grows with the square of the
 * maximum, and they are kept on the stack.
 */
#define FORECAST_POINTS_MIN 10
#define FORECAST_POINTS_MAX 60
/*
 * When a value that drifts reaches LIMIT. The line through the N points of P, at most
 * FORECAST_POINTS_MAX, has the median of all slopes between two of them (Theil and Sen), so single
 * bad days do not bend it. NEVER: there are fewer points than FORECAST_POINTS_MIN; or less than
 * three quarters of the slopes rise, so there is no trend; or the line has reached LIMIT already.
 */
int64_t forecast_drift(const struct forecast_point *p, size_t n, double limit, int64_t now_s);

/*
 * When a certificate that is valid from FROM_S to TO_S has DAYS left. NEVER: its renewal is not
 * overdue. It is overdue when less than 90 % of certificate_renewal_days() are left.
 */
int64_t forecast_certificate(int64_t from_s, int64_t to_s, double days, int64_t now_s);

/* ---- all forecasts of one monitor */

enum forecast_of { FORECAST_CERTIFICATE, FORECAST_RESPONSE, FORECAST_VALUE };
extern const char *const forecast_of_names[]; /* certificate response value */

/* The thresholds, and how far in advance a forecast is reported. */
struct forecast_rule {
	int64_t within_s;
	int64_t certificate_days; /* negative: no threshold; likewise for response_us */
	double response_us;
	double value; /* the limit of a monthly counter; NAN: none */
	/* `certificate_days` is the default, and shrinks for short-lived certificates. */
	bool certificate_scaled;
};

/* The measurements of one monitor. Zeroed members are unknown. */
struct forecast_facts {
	int64_t certificate_from_s, certificate_to_s;
	struct forecast_point response[FORECAST_POINTS_MAX]; /* in us, a point for each day */
	size_t n_responses;
	double value;
	int64_t month_from_s, month_to_s;
};

/*
 * The threshold of RULE in days, scaled to the lifetime of the certificate in FACTS if it is the
 * default.
 */
double forecast_certificate_days(
	const struct forecast_rule *rule, const struct forecast_facts *facts);

struct forecast {
	enum forecast_of of;
	int64_t at_s; /* when the threshold is reached */
};
/*
 * Finds the first threshold that will be reached within rule->within_s. OPEN: the forecast was
 * already reported, and is withdrawn only when it clearly no longer holds. Returns false if there
 * is none.
 */
bool forecast_find(const struct forecast_rule *rule, const struct forecast_facts *facts, bool open,
	int64_t now_s, struct forecast *out);
/* Returns a copy of RULE that has only the threshold OF. */
struct forecast_rule forecast_rule_for(const struct forecast_rule *rule, enum forecast_of of);
/* Whether a threshold of RULE has been reached. forecast_find() returns false then, too. */
bool forecast_is_reached(
	const struct forecast_rule *rule, const struct forecast_facts *facts, int64_t now_s);
/*
 * Returns whether the forecast alert should be open. OPEN: it is open now. FOUND: the result of
 * forecast_find(). Results can alternate, for example between two certificates, so the closing is
 * damped by the monitor's RULE, as if its interval were an hour.
 */
bool forecast_damp_alert(
	struct damper *d, const struct damping *rule, bool open, bool found, int64_t now_ms);

#endif
