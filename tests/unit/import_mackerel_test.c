// SPDX-License-Identifier: MIT
#include "tests/unit/import_kit.h"

/* A monitor with the fields MORE, as `mkr monitors pull` writes it. */
#define EXTERNAL(more)                                                                             \
	"{\"monitors\": [{\"id\": \"2cSZzK3XfmC\", \"name\": \"shop\", \"type\": \"external\", "   \
	"\"url\": \"http://shop.example.com/\"" more "}]}"
#define WRITTEN(more)                                                                              \
	"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors:\n- name: shop\n"                    \
	"  http: http://shop.example.com/\n  external_id: 2cSZzK3XfmC\n" more

static const struct import_case externals[] = {
	{EXTERNAL(""), WRITTEN(""),
		{"Mackerel: 1 found, 1 written\n", "url -> http (1)", "id -> external_id (1)"}},
	/* Three attempts a minute apart are two minutes of patience, not three quick rounds. */
	{EXTERNAL(", \"maxCheckAttempts\": 3"), WRITTEN("  alert:\n    after: 2m\n"),
		{"Approximated:\n  maxCheckAttempts -> alert.after\n", "when it has lasted 2m"}},
	{EXTERNAL(", \"maxCheckAttempts\": 1"), WRITTEN(""), {"maxCheckAttempts (1): 1: "}},
	{EXTERNAL(", \"method\": \"POST\", \"maxCheckAttempts\": 2"),
		WRITTEN("  request:\n    method: POST\n"), {"the quorum requires two checks"}},
	{EXTERNAL(", \"method\": \"POST\", \"maxCheckAttempts\": 5"),
		WRITTEN("  alert:\n    after: 3m\n  request:\n    method: POST\n"),
		{"the rest of the time"}},
	{EXTERNAL(", \"maxCheckAttempts\": \"3\""), WRITTEN("  alert:\n    after: 2m\n"), {0}},
	{EXTERNAL(", \"maxCheckAttempts\": \"three\""), WRITTEN(""),
		{"Not possible:\n  maxCheckAttempts\n      expected: a number"}},
	{EXTERNAL(", \"notificationInterval\": 60, \"memo\": \"\", \"service\": \"Shop\""),
		WRITTEN("  service: Shop\n  alert:\n    remind: 1h\n"),
		{"memo (1): empty: not set"}},
	{EXTERNAL(", \"responseTimeWarning\": 800, \"responseTimeCritical\": 3000, "
		  "\"responseTimeDuration\": 5"),
		WRITTEN("  expect:\n    response_time:\n      warning: 800ms\n      critical: 3s\n"
			"      average_over: 5m\n"),
		{"responseTimeDuration -> expect.response_time.average_over (1)"}},
	{EXTERNAL(", \"responseTimeWarning\": 5000, \"responseTimeCritical\": 20000, "
		  "\"responseTimeDuration\": 1"),
		WRITTEN("  expect:\n    response_time:\n      warning: 5s\n"),
		{"responseTimeCritical -> expect.response_time.critical\n      a check times out "
		 "after 15 s",
			"each check is evaluated separately"}},
	/* The schema refuses what Mackerel accepts, and the report says so. */
	{EXTERNAL(", \"responseTimeWarning\": 5000, \"responseTimeCritical\": 5000"),
		WRITTEN("  expect:\n    response_time:\n      critical: 5s\n"),
		{"Not possible:\n  responseTimeWarning -> expect.response_time.warning\n",
			"is not less severe than critical"}},
	{EXTERNAL(", \"containsString\": \"カート\", \"expectedStatusCode\": 200, "
		  "\"followRedirect\": true, \"skipCertificateVerification\": true"),
		WRITTEN("  expect:\n    body_contains: [カート]\n    status: 200\n    follow: 2\n"
			"    certificate_days: {}\n  request:\n    cookies: true\n    verify: false\n"),
		{"at most two redirects"}},
	{EXTERNAL(", \"isMute\": true"), WRITTEN("  enabled: false\n"),
		{"isMute -> enabled", "quorate mute add MONITOR"}},
	{EXTERNAL(", \"isMute\": false, \"headers\": []"), WRITTEN(""),
		{"quorate still sends Cache-Control"}},
	{EXTERNAL(", \"dualstack\": \"ipv6\", \"headers\": [{\"name\": \"X-From\", \"value\": "
		  "\"quorate\"}]"),
		WRITTEN("  request:\n    family: ipv6\n    headers:\n      X-From: quorate\n"),
		{0}},
	{EXTERNAL(", \"requestBody\": \"ping\""), WRITTEN(""),
		{"requestBody -> request.body\n      a GET request has no body"}},
	{EXTERNAL(", \"retries\": 4711"), WRITTEN(""),
		{"Not possible:\n  retries\n      unknown field"}},
	/* The other types, each with its reason. */
	{"{\"monitors\": [{\"id\": \"a\", \"type\": \"connectivity\", \"scopes\": []},"
	 "{\"id\": \"b\", \"name\": \"disk\", \"type\": \"host\", \"metric\": \"disk%\"},"
	 "{\"id\": \"c\", \"name\": \"4xx\", \"type\": \"service\", \"metric\": \"n\"},"
	 "{\"id\": \"d\", \"name\": \"load\", \"type\": \"expression\"},"
	 "{\"id\": \"e\", \"name\": \"odd\", \"type\": \"anomalyDetection\"},"
	 "{\"id\": \"f\", \"name\": \"ask\", \"type\": \"query\"},"
	 "{\"id\": \"g\", \"name\": \"new\", \"type\": \"quantum\"}, 7]}",
		"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors: []\n",
		{"Mackerel: 8 found, 0 written, 8 not possible\n", "type: connectivity\n",
			"type: host\n", "type: service\n", "type: expression\n",
			"type: anomalyDetection\n", "type: query\n", "in: new\n"}},
	/* Names are made different, and an id names one monitor. */
	{"{\"monitors\": [{\"id\": \"a\", \"name\": \"x\", \"type\": \"external\", \"url\": "
	 "\"http://a.example/\"}, {\"id\": \"a\", \"name\": \"x\", \"type\": \"external\", "
	 "\"url\": "
	 "\"http://b.example/\"}, {\"id\": \"c\", \"name\": \"y\", \"type\": \"external\"}, "
	 "{\"id\": \"d\", \"name\": \"z\", \"type\": \"external\", \"url\": \"gopher://z\"}]}",
		"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors:\n- name: x\n"
		"  http: http://a.example/\n  external_id: a\n- name: x-2\n  http: "
		"http://b.example/\n",
		{"4 found, 2 written, 2 not possible", "another monitor has the same name",
			"there is no URL", "the monitor is skipped: http: 'gopher://z'"}},
};

static void fields_keep_their_meaning(void **state UNUSED)
{
	check_imports("mackerel", externals, ARRAY_LEN(externals));
}

static void certificates_are_judged_as_before(void **state UNUSED)
{
	static const struct import_case of_https[] = {
		{"{\"monitors\": [{\"name\": \"s\", \"type\": \"external\", \"url\": "
		 "\"https://s.example/\"}]}",
			"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors:\n- name: s\n  http: "
			"https://s.example/\n  expect:\n    certificate_days: {}\n",
			{"quorate warns 21 and 7 days before"}},
		{"{\"monitors\": [{\"name\": \"s\", \"type\": \"external\", \"url\": "
		 "\"https://s.example/\", \"certificationExpirationWarning\": 30, "
		 "\"certificationExpirationCritical\": 14}]}",
			"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors:\n- name: s\n  http: "
			"https://s.example/\n  expect:\n    certificate_days:\n      warning: 30\n "
			"     "
			"critical: 14\n",
			{0}},
	};
	check_imports("mackerel", of_https, ARRAY_LEN(of_https));
}

static void downtimes_become_commands(void **state UNUSED)
{
	static const struct {
		const char *downtime, *wanted;
	} cases[] = {
		{"\"start\": 4070908800, \"duration\": 90",
			"  quorate maintenance add --org default --from 2099-01-01T00:00:00Z --for "
			"90m --reason "
			"'a b'"},
		{"\"start\": 4070908800, \"duration\": 90, \"monitorScopes\": [\"2cSZzK3XfmC\", "
		 "\"x\"]",
			"add 2cSZzK3XfmC --from 2099-01-01T00:00:00Z --for 90m"},
		{"\"start\": 1765000000, \"duration\": 60, \"serviceScopes\": [\"A\"], "
		 "\"recurrence\": "
		 "{\"type\": \"weekly\", \"interval\": 1, \"weekdays\": [\"Monday\"], \"until\": "
		 "4070908800}",
			"add --service A --from 2025-12-06T05:46:40Z --every monday --at 14:46 "
			"--zone Asia/Tokyo "
			"--to 2099-01-01T00:00:00Z --for 60m"},
		/* The last day of the month in Tokyo, where it is the day before in UTC. */
		{"\"start\": 1767106800, \"duration\": 60, \"recurrence\": {\"type\": \"monthly\", "
		 "\"interval\": 1}",
			"--every last --at 00:00 --zone Asia/Tokyo"},
		{"\"start\": 1765000000, \"duration\": 60, \"recurrence\": {\"type\": \"daily\", "
		 "\"interval\": 2}",
			"no window: windows repeat on days of the week"},
		{"\"start\": 1765000000, \"duration\": 60", "no window: it has ended"},
		{"\"start\": 4070908800, \"duration\": 60, \"monitorScopes\": [\"x\"]",
			"no window: none of its monitors was imported"},
		{"\"start\": 4070908800, \"duration\": 60, \"roleScopes\": [\"A:db\"]",
			"no window: it applies to roles"},
		{"\"start\": 15637000000000000, \"duration\": 60",
			"no window: start and duration are not valid times"},
	};
	char *monitors = file_with(EXTERNAL(""));
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char text[1000];
		snprintf(text, sizeof(text), "{\"downtimes\": [{\"name\": \"a b\", %s}]}",
			cases[i].downtime);
		char *downtimes = file_with(text);
		struct ran r =
			run("import", "mackerel", downtimes, monitors, "--zone", "Asia/Tokyo");
		assert_int_equal(r.status, CLI_OK);
		assert_contains(r.err, cases[i].wanted);
		assert_imported(r.out, WRITTEN(""));
		ran_free(&r);
		r = run("import", "mackerel", downtimes, monitors);
		if (strstr(cases[i].wanted, "--every"))
			assert_contains(r.err, "--zone UTC");
		ran_free(&r);
		file_remove(downtimes);
	}
	file_remove(monitors);
}

static void groups_become_labels(void **state UNUSED)
{
	char *monitors = file_with(EXTERNAL(", \"service\": \"A\"")),
	     *groups = file_with(
		     "{\"notificationGroups\": [{\"name\": \"Web\", \"notificationLevel\": "
		     "\"critical\", \"services\": [{\"name\": \"A\"}]}, {\"name\": \"Ops\", "
		     "\"monitors\": [{\"id\": \"2cSZzK3XfmC\", \"skipDefault\": true}]}]}");
	struct ran r = run("import", "mackerel", monitors, groups);
	assert_int_equal(r.status, CLI_OK);
	assert_imported(
		r.out, WRITTEN("  service: A\n  labels:\n    notification_group: Ops, Web\n"));
	assert_contains(r.err, "notificationLevel\n      routes are not imported");
	assert_contains(r.err, "monitors.skipDefault\n");
	assert_applies(r.out);
	ran_free(&r);
	file_remove(monitors);
	file_remove(groups);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(fields_keep_their_meaning),
		cmocka_unit_test(certificates_are_judged_as_before),
		cmocka_unit_test(downtimes_become_commands),
		cmocka_unit_test(groups_become_labels),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
