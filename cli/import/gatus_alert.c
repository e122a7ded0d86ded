// SPDX-License-Identifier: MIT
/* When Gatus notifies and when it does not: thresholds of consecutive failures, and maintenance
 * windows. */
#include "cli/import/gatus_internal.h"

#include "proto/base/plural.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>

#define FAILURES  3 /* the defaults of Gatus */
#define SUCCESSES 2

/* The smallest values of all enabled alerts, that is, those of the earliest notification. */
struct thresholds {
	int64_t failures, successes, remind_ms;
	int alerts;
};

static int64_t smaller(int64_t a, int64_t b)
{
	return a == 0 || (b > 0 && b < a) ? b : a;
}

static int64_t count_of(const json_t *value, int64_t otherwise)
{
	double n = import_number(value);

	return n >= 1 && n <= 1e6 ? (int64_t)n : otherwise;
}

/* The value NAME of an alert, or of the defaults for its type. */
static const json_t *value_of(const json_t *alert, const json_t *alerting, const char *name)
{
	const json_t *own = json_object_get(alert, name),
		     *provider = json_object_get(alerting, value_text(alert, "type", ""));

	return own ? own : json_object_get(json_object_get(provider, "default-alert"), name);
}

static void add_alert(struct thresholds *t, const json_t *alert, const json_t *alerting)
{
	const json_t *failures = value_of(alert, alerting, "failure-threshold"),
		     *successes = value_of(alert, alerting, "success-threshold"),
		     *remind = value_of(alert, alerting, "minimum-reminder-interval");
	int64_t ms;

	if (import_flag(value_of(alert, alerting, "enabled")) == 0)
		return;
	t->alerts++;
	t->failures = smaller(t->failures, count_of(failures, FAILURES));
	t->successes = smaller(t->successes, count_of(successes, SUCCESSES));
	if (json_is_string(remind) && duration_parse(json_string_value(remind), &ms) == 0)
		t->remind_ms = smaller(t->remind_ms, ms);
}

static void set_duration(struct import *im, const char *path, int64_t ms)
{
	char text[DURATION_TEXT_SIZE];

	if (ms > 0)
		import_set(im, path, json_string(duration_format(ms, text)));
}

void gatus_alerts(
	struct import *im, const char *field, const json_t *alerts, const json_t *alerting)
{
	struct thresholds t = {0};
	const json_t *alert;
	int64_t interval_ms = 60000;
	size_t i;

	json_array_foreach (alerts, i, alert) {
		const char *description = value_text(alert, "description", "");
		add_alert(&t, alert, alerting);
		if (*description && !import_get(im, "memo"))
			import_set(im, "memo", json_string(description));
	}
	if (t.alerts == 0) {
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL, IMPORT_NOBODY_NOTIFIED);
		return;
	}
	if (import_get(im, "heartbeat"))
		interval_ms = 0; /* a job's failure is final until its next run */
	else if (duration_parse(value_text(im->monitor, "interval", "60s"), &interval_ms) == -1)
		interval_ms = 60000;
	set_duration(im, "alert.after", (t.failures - 1) * interval_ms);
	set_duration(im, "alert.recovered_after", (t.successes - 1) * interval_ms);
	set_duration(im, "alert.remind", t.remind_ms);
	if (interval_ms == 0)
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"the first failed or missing report opens the alert");
	else
		import_report_field(im, IMPORT_APPROXIMATED, field,
			t.failures > 1 ? "alert.after" : NULL,
			"%lld failure%s in a row, and %lld %s: the quorum confirms both within seconds, and the alert "
			"opens and closes when they have lasted for that many intervals",
			(long long)t.failures, PLURAL_S(t.failures), (long long)t.successes,
			PLURAL(t.successes, "success", "successes"));
	import_report_field(im, IMPORT_IMPOSSIBLE, "alerts.type", NULL, IMPORT_CHANNELS);
}

void gatus_window(struct import *im, const char *field, const json_t *window, const char *monitor)
{
	char *days = import_weekdays(json_object_get(window, "every"));
	json_t *monitors = monitor ? json_pack("[s]", monitor) : json_array();

	if (import_flag(json_object_get(window, "enabled")) == 0 ||
		!json_object_get(window, "start")) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "not enabled");
	} else {
		import_window(im, &(struct import_window){.monitors = monitors,
					  .every = *days ? days : "day",
					  .at = value_text(window, "start", "00:00"),
					  .length = value_text(window, "duration", "1h"),
					  .zone = value_text(window, "timezone", NULL)});
		import_report_field(im, IMPORT_MAPPED, field, NULL, "in a command below");
	}
	json_decref(monitors);
	free(days);
}
