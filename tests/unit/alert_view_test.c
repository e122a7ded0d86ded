// SPDX-License-Identifier: MIT
/* The types of events, the view of an alert, and the table of alert kinds. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/alert.h"
#include "quorate/attr.h"

static struct alert_view parse(const char *text)
{
	json_t *event = json_loads(text, 0, NULL);
	struct alert_view view = alert_view_of(json_object_get(event, "data"));

	json_decref(event);
	return view;
}

static void the_type_and_its_topic_are_read(void **state UNUSED)
{
	static const struct {
		const char *event;
		enum event_type type;
		enum event_topic topic;
	} rows[] = {
		{"{\"type\": \"alert.closed\"}", EVENT_CLOSED, TOPIC_ALERT},
		{"{\"type\": \"alerts.closed\"}", EVENT_BUNDLE_CLOSED, TOPIC_MANY_ALERTS},
		{"{\"type\": \"alerts.open\"}", EVENT_STILL_OPEN, TOPIC_MANY_ALERTS},
		{"{\"type\": \"coordinator.degraded\"}", EVENT_DEGRADED, TOPIC_COORDINATOR},
		{"{\"type\": \"channel.test\"}", EVENT_TEST, TOPIC_OTHER},
		{"{\"type\": \"alert.of_a_later_version\"}", EVENT_UNKNOWN, TOPIC_ALERT},
		{"{\"type\": \"alert\"}", EVENT_UNKNOWN, TOPIC_OTHER},
		{"{\"type\": 7}", EVENT_UNKNOWN, TOPIC_OTHER},
		{"not JSON", EVENT_UNKNOWN, TOPIC_OTHER},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *message = json_loads(rows[i].event, 0, NULL);
		struct alert_event event;

		alert_event_decode(message, &event);
		assert_int_equal(event.type, rows[i].type);
		assert_int_equal(event.topic, rows[i].topic);
		alert_event_clear(&event);
		json_decref(message);
	}
}

static void the_alert_is_read(void **state UNUSED)
{
	struct alert_view alert = parse(
		"{\"data\": {\"kind\": \"regional\", \"state\": \"acknowledged\", \"severity\": \"warning\"}}");

	assert_int_equal(alert.kind, ALERT_REGIONAL);
	assert_int_equal(alert.state, ALERT_ACKNOWLEDGED);
	assert_int_equal(alert.severity, SEVERITY_WARNING);
}

static void an_unknown_kind_is_no_outage(void **state UNUSED)
{
	struct alert_view alert = parse("{\"data\": {\"kind\": \"later\"}}");

	assert_int_equal(alert.kind, ALERT_KIND_COUNT);
	assert_int_equal(alert.state, ALERT_OPEN);
	assert_int_equal(alert.severity, SEVERITY_NONE);
	assert_false(alert_traits(alert.kind)->outage);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_type_and_its_topic_are_read),
		cmocka_unit_test(the_alert_is_read),
		cmocka_unit_test(an_unknown_kind_is_no_outage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
