// SPDX-License-Identifier: MIT
/* The label of a monitor for every state, type and kind of alert. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/views/label.h"

#include <string.h>

#define NO_ALERT ALERT_KIND_COUNT

/* The label by the kind of the one open alert, in the states up, degraded and pending. The other states decide alone. */
// clang-format off
static const char *const expected[NO_ALERT + 1][3] = {
	[NO_ALERT]           = {"up", "degraded", "pending"},
	[ALERT_DOWN]         = {"recovering", "recovering", "down"},
	[ALERT_SLOW]         = {"slow", "slow", "slow"},
	[ALERT_CERTIFICATE]  = {"expiring", "expiring", "expiring"},
	[ALERT_LOSS]         = {"packet_loss", "packet_loss", "packet_loss"},
	[ALERT_VALUE]        = {"threshold", "threshold", "threshold"},
	[ALERT_ADDRESSES]    = {"partly_down", "partly_down", "partly_down"},
	[ALERT_FAILURES]     = {"unstable", "unstable", "unstable"},
	[ALERT_REGIONAL]     = {"partly_down", "partly_down", "partly_down"},
	[ALERT_UNDETERMINED] = {"undetermined", "undetermined", "undetermined"},
	[ALERT_FLAPPING]     = {"flapping", "flapping", "flapping"},
	[ALERT_PROBE]        = {"up", "degraded", "pending"},
	[ALERT_OBJECTIVE]    = {"up", "degraded", "pending"},
	[ALERT_FORECAST]     = {"forecast", "forecast", "forecast"},
	[ALERT_DIFFERS]      = {"differs", "differs", "differs"},
	[ALERT_CHANGED]      = {"changed", "changed", "changed"},
};
// clang-format on

static const char *expected_label(const struct label_facts *f, enum alert_kind kind)
{
	int column = f->state == STATE_UP ? 0 : f->state == STATE_DEGRADED ? 1 : 2;

	if (f->state == STATE_DOWN && f->type == CHECK_HEARTBEAT && f->reason != REASON_OK)
		return f->reason == REASON_HEARTBEAT_MISSING ? "missed" : "failed";
	if (column == 2 && f->state != STATE_PENDING)
		return monitor_state_names[f->state];
	if (kind == ALERT_VALUE && f->type == CHECK_REGISTRATION)
		return "expiring";
	return expected[kind][column];
}

static void assert_labels(enum check_kind type, enum monitor_state state, enum reason reason)
{
	for (enum alert_kind kind = 0; kind <= NO_ALERT; kind++) {
		struct label_facts f = {.type = type, .state = state, .reason = reason};

		if (kind != NO_ALERT)
			f.has[kind] = true;
		const char *found = monitor_label_names[label_decide(&f)];
		const char *wanted = expected_label(&f, kind);
		if (!wanted || strcmp(found, wanted) != 0)
			fail_msg("%s, %s, alert %d: %s instead of %s", check_kind_names[type],
				monitor_state_names[state], (int)kind, found,
				wanted ? wanted : "a row of the table");
	}
}

static void every_state_type_and_alert_has_its_label(void **unused UNUSED)
{
	for (enum check_kind type = 0; check_kind_names[type]; type++)
		for (enum monitor_state state = 0; monitor_state_names[state]; state++) {
			assert_labels(type, state, REASON_HEARTBEAT_MISSING);
			assert_labels(type, state, REASON_HEARTBEAT_FAILED);
			assert_labels(type, state, REASON_OK);
		}
}

static void the_worst_of_several_alerts_decides(void **unused UNUSED)
{
	struct label_facts f = {.type = CHECK_HTTP, .state = STATE_DEGRADED};

	f.has[ALERT_CERTIFICATE] = f.has[ALERT_SLOW] = true;
	assert_int_equal(label_decide(&f), LABEL_SLOW);
	f.has[ALERT_REGIONAL] = true;
	assert_int_equal(label_decide(&f), LABEL_PARTLY_DOWN);
	f.has[ALERT_FLAPPING] = true;
	assert_int_equal(label_decide(&f), LABEL_FLAPPING);
	f.is_partial = true;
	assert_int_equal(label_decide(&f), LABEL_UNSTABLE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_state_type_and_alert_has_its_label),
		cmocka_unit_test(the_worst_of_several_alerts_decides),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
