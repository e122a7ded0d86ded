// SPDX-License-Identifier: MIT
/* Monitors of several hosts: the options, the monitor of each host, the seats and the probe's
 * guards. every_address_test.c has the merged vote, and tests/e2e/checks/test_several_hosts.py the real
 * servers. */
#include "tests/unit/check_kit.h"

#include "probe/selftest/self_test.h"
#include "proto/capabilities.h"
#include "proto/monitor/host_list.h"

/* MEMBERS are JSON, in which ' stands for a double quote. */
static int decode(const char *members, struct monitor *m, struct problems *problems)
{
	char *text = mem_printf("{'name': 'a', %s}", members);
	for (char *c = text; (c = strchr(c, '\''));)
		*c = '"';
	json_t *in = json_loads(text, 0, NULL);
	assert_non_null(in);
	int error = monitor_decode(in, SCHEMA_STRICT, "", m, problems);
	json_decref(in);
	free(text);
	return error;
}

static struct monitor valid(const char *members)
{
	struct problems problems = {};
	struct monitor m;
	if (decode(members, &m, &problems) != 0)
		fail_msg("%s: %s: %s", members, problems.item[0].path, problems.item[0].message);
	return m;
}

#define B "'other_hosts': ['b.test']"

static void options_that_do_not_fit_are_refused(void **state UNUSED)
{
	// clang-format off
	static const char *const cases[][3] = {
		{"'ping': 'a.test', 'request': {" B "}, 'expect': {'working_hosts': 3}", "expect.working_hosts", "3 can never be reached with 2 hosts"},
		{"'ping': 'a.test', 'request': {" B "}, 'expect': {'working_hosts': '3'}", "expect.working_hosts", "3 can never be reached with 2 hosts"},
		{"'ping': 'a.test', 'request': {" B "}, 'expect': {'working_hosts': '2x'}", "expect.working_hosts", "from 1 to 8, or all"},
		{"'ping': 'a.test', 'request': {" B "}, 'expect': {'working_hosts': 0}", "expect.working_hosts", "from 1 to 8, or all"},
		{"'ping': 'a.test', 'expect': {'working_hosts': 'all'}", "expect.working_hosts", "has no effect"},
		{"'ping': 'a', 'request': {'other_hosts': ['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i']}", "request.other_hosts", "7"},
		{"'ping': 'B.test.', 'request': {" B "}", "request.other_hosts", "b.test would count twice"},
		{"'ping': 'a.test', 'request': {'other_hosts': ['bücher.test', 'xn--bcher-kva.test']}", "request.other_hosts", "would count twice"},
		{"'tcp': '[2001:db8::1]:1', 'request': {'other_hosts': ['2001:DB8:0::1']}", "request.other_hosts", "would count twice"},
		{"'http': 'http://a.test/', 'request': {" B ", 'connect_to': 'b.test:80'}", "request.other_hosts", "would count twice"},
		{"'tcp': 'a.test:1', 'request': {'other_hosts': ['b.test:1']}", "request.other_hosts", "without scheme, port"},
		{"'http': 'http://a.test/', 'request': {'other_hosts': ['http://b.test/']}", "request.other_hosts", "without scheme, port"},
		{"'dns': 'a.test', 'request': {" B "}", "request.other_hosts", "accepted with request.server"},
		{"'redirect': 'http://a.test/', 'request': {" B "}", "request.other_hosts", "not an option of type redirect"},
		{"'tls': 'a.test', 'request': {" B ", 'addresses': 'all'}", "request.other_hosts", "request.addresses: all"},
		{"'http': 'http://a.test/', 'request': {" B ", 'proxy': 'p'}", "request.other_hosts", "request.proxy"},
		{"'http': 'http://a.test/', 'request': {" B "}, 'expect': {'same': {'body': true}}", "request.other_hosts", "expect.same"},
		{"'tcp': 'a.test:1', 'request': {" B "}, 'expect': {'port': 'closed'}", "request.other_hosts", "expect.port: closed"},
		{"'http': 'http://a.test/', 'request': {" B ", 'method': 'POST'}", "request.other_hosts", "the POST request at each host"},
		{"'ping': 'a.test', 'request': {'other_hosts': ['192.0.2.1'], 'family': 'both'}", "request.other_hosts", "192.0.2.1: request.family: 'both' needs a name"},
		{"'ping': 'a.test', 'request': {'other_hosts': ['2001:db8::1'], 'source': '192.0.2.9'}", "request.other_hosts", "2001:db8::1: request.source"},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct problems problems = {};
		struct monitor m;
		if (decode(cases[i][0], &m, &problems) == 0)
			fail_msg("%s is accepted", cases[i][0]);
		if (strcmp(problems.item[0].path, cases[i][1]) != 0 ||
			!strstr(problems.item[0].message, cases[i][2]))
			fail_msg("%s: %s: %s", cases[i][0], problems.item[0].path,
				problems.item[0].message);
		monitor_clear(&m);
	}
}

#define SIX "'other_hosts': ['2001:db8::2']"

static void a_host_replaces_only_the_destination(void **state UNUSED)
{
	// clang-format off
	static const char *const cases[][2] = { /* a monitor, and that of its second host */
		{"'ping': 'a.test', 'request': {" B "}, 'expect': {'working_hosts': 2}", "'ping': 'b.test'"},
		{"'ping': '2001:db8::1', 'request': {" B "}", "'ping': 'b.test'"},
		{"'ping': 'a.test', 'request': {'other_hosts': ['2001:db8::2']}", "'ping': '2001:db8::2'"},
		{"'ping': 'a.test', 'request': {'other_hosts': ['bücher.test']}", "'ping': 'xn--bcher-kva.test'"},
		{"'tcp': 'a.test:25', 'request': {" SIX "}", "'tcp': '[2001:db8::2]:25'"},
		{"'tls': 'a.test', 'request': {" SIX ", 'server_name': 'n.test'}", "'tls': '[2001:db8::2]', 'request': {'server_name': 'n.test'}"},
		{"'ntp': '[2001:db8::1]:1123', 'request': {" B "}", "'ntp': 'b.test:1123'"},
		{"'http': 'https://a.test:8443/a.test?q', 'request': {" B ", 'headers': {'Cookie': 'c'}}", "'http': 'https://b.test:8443/a.test?q', 'request': {'headers': {'Cookie': 'c'}}"},
		{"'http': 'https://a.test/', 'request': {" SIX ", 'connect_to': 'o.test:443'}", "'http': 'https://a.test/', 'request': {'connect_to': '[2001:db8::2]:443'}"},
		{"'websocket': 'wss://a.test/s', 'request': {" B "}", "'websocket': 'wss://b.test/s'"},
		{"'dns': 'a.test', 'request': {" B ", 'server': '2001:db8::1'}", "'dns': 'a.test', 'request': {'server': 'b.test'}"},
		{"'dns': 'a.test', 'request': {" SIX ", 'server': 'tls://n.test'}", "'dns': 'a.test', 'request': {'server': 'tls://[2001:db8::2]'}"},
		{"'dns': 'a.test', 'request': {" B ", 'server': 'https://n.test/q'}", "'dns': 'a.test', 'request': {'server': 'https://b.test/q'}"},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct monitor m = valid(cases[i][0]), expected = valid(cases[i][1]), second;
		assert_int_equal(monitor_copy_at_host(&m, 1, &second, &(struct problems){}), 0);
		if (!monitor_same_check(&second, &expected))
			fail_msg("%s: the second host has the target %s", cases[i][0],
				second.target);
		monitor_clear(&m);
		monitor_clear(&expected);
		monitor_clear(&second);
	}
}

static void a_probe_needs_all_hosts_for_a_seat(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *members;
		const char *words;
	} cases[] = {
		{"'tcp': 'a.test:1', 'request': {" B "}", "may and can"},
		{"'tcp': '10.0.0.1:1', 'request': {" B "}", "may not contact 10.0.0.1"},
		{"'tcp': 'a.test:1', 'request': {'other_hosts': ['b.test', '10.0.0.2']}", "may not contact 10.0.0.2"},
		{"'dns': 'a.test', 'request': {'server': 'n.test', 'other_hosts': ['10.0.0.2']}", "may not contact 10.0.0.2"},
		{"'http': 'http://a.test/', 'request': {'connect_to': 'o.test:80', 'other_hosts': ['::1']}", "may not contact ::1"},
		{"'tcp': 'a.test:1', 'request': {'other_hosts': ['2600::1']}", "has no IPv6"},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *types[] = {(char[]){"tcp"}, (char[]){"http"}, (char[]){"dns"}};
		const struct capabilities can = {.ipv4 = true, .types = {types, ARRAY_LEN(types)}};
		const struct policy policy = {};
		struct monitor m = valid(cases[i].members);
		char words[RESTRICTION_TEXT_SIZE];
		struct one_host room;
		assert_string_equal(
			restriction_text(capabilities_check(&can, &policy, &m), &can,
				capabilities_restricted_host(&can, &policy, &m, &room), words),
			cases[i].words);
		monitor_clear(&m);
	}
}

/* The vote is a warning, whose own reason does not show the lookup. */
static void the_guards_see_each_host(void **state UNUSED)
{
	static const struct {
		int family, reason;
		const char *address;
		enum reason lookup;
		int untrusted, invalidating; /* parts of the self-test */
	} cases[] = {
		{FAMILY_AUTO, REASON_DNS_TIMEOUT, NULL, REASON_DNS_TIMEOUT, SELF_TEST_RESOLVER,
			SELF_TEST_RESOLVER},
		{FAMILY_AUTO, REASON_DNS_NXDOMAIN, NULL, REASON_OK, SELF_TEST_RESOLVER,
			SELF_TEST_RESOLVER},
		/* The listed name server is silent, and not the probe's resolver. */
		{FAMILY_IPV4, REASON_DNS_TIMEOUT, "192.0.2.2:53", REASON_OK, SELF_TEST_RESOLVER,
			-1},
		{FAMILY_IPV6, REASON_TCP_TIMEOUT, "[2001:db8::2]:53", REASON_OK, SELF_TEST_IPV6,
			SELF_TEST_IPV6},
		{FAMILY_BOTH, REASON_TCP_TIMEOUT, NULL, REASON_OK, SELF_TEST_IPV6, SELF_TEST_IPV6},
		{FAMILY_IPV4, REASON_TCP_TIMEOUT, "192.0.2.2:53", REASON_OK, SELF_TEST_IPV6, -1},
	};
	struct monitor m = valid("'dns': 'a.test', 'request': {" B ", 'server': '192.0.2.1'}");
	char first[] = "192.0.2.1", second[] = "b.test";

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct family_finding each[] = {{.family = FAMILY_IPV4,
							.verdict = VERDICT_UP,
							.host = first,
							.address = first},
			{.family = cases[i].family,
				.verdict = VERDICT_DOWN,
				.reason = cases[i].reason,
				.host = second,
				.address = (char *)(uintptr_t)cases[i].address}};
		const struct result r = {.verdict = VERDICT_WARNING,
			.reason = REASON_ADDRESSES_FAILING,
			.address = first,
			.addresses = {each, ARRAY_LEN(each)}};
		struct self_test_state s = {};
		s.part[cases[i].untrusted].trusted_from_ms = INT64_MAX;
		assert_int_equal(self_test_failed_lookup(&m, &r), cases[i].lookup);
		assert_int_equal(self_test_invalidating_part(&s, &m, &r, 1), cases[i].invalidating);
	}
	monitor_clear(&m);
}

static void count_cb(void *arg, struct job *job, struct result *r)
{
	struct kit *k = arg;
	assert_int_equal(r->addresses.n, 2);
	assert_int_equal(r->assignment, job->assignment);
	assert_reason(r, "tcp.refused");
	k->done++;
	loop_stop(k->loop);
}

/* The schedule packs its jobs, replaces them while they run, and may stop at any moment. */
static void a_job_outlives_its_schedule(void **state UNUSED)
{
	static const char members[] =
		"'tcp': '127.0.0.1:1', 'request': {'other_hosts': ['127.0.0.2']}";
	struct monitor m = valid(members), again = valid(members);
	struct job *old = job_new(&m, 1), *new = job_new(&again, 2);
	struct kit k;

	kit_open(&k);
	job_rest(old);
	job_rest(new);
	assert_null(old->members[1]->monitor);
	engine_run(k.engine, job_ref(old), 0, count_cb, &k);
	job_unref(old);
	old->members[1]->needs_http2 = true;
	job_inherit(new, old);
	assert_true(new->members[1]->needs_http2);
	job_drop(old);
	loop_run(k.loop);
	engine_run(k.engine, job_ref(new), 0, count_cb, &k);
	job_unref(new);
	job_drop(new);
	kit_close(&k);
	assert_int_equal(k.done, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(options_that_do_not_fit_are_refused),
		cmocka_unit_test(a_host_replaces_only_the_destination),
		cmocka_unit_test(a_probe_needs_all_hosts_for_a_seat),
		cmocka_unit_test(the_guards_see_each_host),
		cmocka_unit_test(a_job_outlives_its_schedule),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
