// SPDX-License-Identifier: MIT
/* Checks of every address of a name: the options, the choice of addresses, the merged vote, and the
 * engine's limits. tests/e2e/checks/test_every_address.py has the real servers. */
#include "tests/unit/check_kit.h"

#include "probe/engine/address_merge.h"
#include "probe/net/net.h"
#include "proto/monitor/monitor.h"

static struct kit kit;

static int setup(void **state)
{
	(void)state;
	kit_open(&kit);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	kit_close(&kit);
	return 0;
}

/* ---- options */

#define ALL "\"addresses\": \"all\""

static void options_that_do_not_fit_are_refused(void **state)
{
	static const struct {
		const char *members, *path, *message; /* no path: accepted */
	} cases[] = {
		{"\"ping\": \"a.test\", \"request\": {" ALL
		 "}, \"expect\": {\"working_addresses\": 16}",
			NULL, NULL},
		{"\"tls\": \"a.test\", \"request\": {" ALL
		 "}, \"expect\": {\"working_addresses\": \"all\"}",
			NULL, NULL},
		{"\"tls\": \"a.test\", \"request\": {" ALL
		 "}, \"expect\": {\"working_addresses\": 17}",
			"expect.working_addresses", "from 1 to 16, or all"},
		{"\"tls\": \"a.test\", \"request\": {" ALL
		 "}, \"expect\": {\"working_addresses\": 0}",
			"expect.working_addresses", "from 1 to 16, or all"},
		{"\"tls\": \"a.test\", \"expect\": {\"working_addresses\": 1}",
			"expect.working_addresses", "has no effect"},
		{"\"dns\": \"a.test\", \"request\": {" ALL "}", "request.addresses",
			"not an option of type dns"},
		{"\"tcp\": \"[2001:db8::1]:1\", \"request\": {" ALL "}", "request.addresses",
			"2001:db8::1 is an address"},
		{"\"tcp\": \"a.test:1\", \"request\": {" ALL
		 "}, \"expect\": {\"port\": \"closed\"}",
			"request.addresses", "expect.port: closed"},
		{"\"http\": \"http://a.test/\", \"request\": {" ALL ", \"proxy\": \"p\"}",
			"request.addresses", "request.proxy"},
		{"\"http\": \"http://a.test/\", \"request\": {" ALL
		 ", \"connect_to\": \"b.test:1\"}",
			"request.addresses", "request.connect_to"},
		{"\"http\": \"http://a.test/\", \"request\": {" ALL ", \"method\": \"POST\"}",
			"request.addresses", "repeat the POST request"},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *text = mem_printf("{\"name\": \"a\", %s}", cases[i].members);
		json_t *in = json_loads(text, 0, NULL);
		struct problems problems = {0};
		struct monitor m;
		int error = monitor_decode(in, SCHEMA_STRICT, "", &m, &problems);
		assert_int_equal(error, cases[i].path != NULL ? -1 : 0);
		if (cases[i].path != NULL) {
			assert_string_equal(problems.item[0].path, cases[i].path);
			assert_non_null(strstr(problems.item[0].message, cases[i].message));
		}
		monitor_clear(&m);
		json_decref(in);
		free(text);
	}
}

/* ---- the choice of addresses */

static void add(struct addresses *list, const char *prefix, int n)
{
	struct sockaddr_storage address;
	char text[NET_ADDRESS_SIZE];
	snprintf(text, sizeof(text), "%s%d", prefix, n);
	assert_true(net_parse_literal(text, &address));
	addresses_add_sorted(list, (struct sockaddr *)&address);
}

static void the_choice_does_not_depend_on_the_order(void **state)
{
	char text[NET_ADDRESS_SIZE];
	(void)state;
	for (int shift = 0; shift < 30; shift++) {
		struct addresses list = {.n = 0};
		for (int i = 0; i < 30; i++) {
			int n = (i * 7 + shift) % 30;
			add(&list, n < 27 ? "192.0.2." : "2001:db8::", n);
		}
		assert_int_equal(list.n, ADDRESSES_MAX);
		assert_int_equal(list.left_out, 14);
		assert_string_equal(
			net_format((struct sockaddr *)&list.item[12], text), "192.0.2.12");
		assert_string_equal(
			net_format((struct sockaddr *)&list.item[13], text), "2001:db8::27");
	}
}

/* ---- merging */

/* u: up; s: slow; c: a critical certificate; d: down; t: timed out, and so slow; n: not checked. */
static void make_part(struct result *r, char letter)
{
	static const struct {
		char letter;
		int verdict, reason, threshold, severity;
		const char *detail;
	} kinds[] = {
		{'u', VERDICT_UP, REASON_OK, 0, SEVERITY_NONE, "status 200"},
		{'s', VERDICT_WARNING, REASON_SLOW_RESPONSE, THRESHOLD_SLOW, SEVERITY_WARNING,
			"slow"},
		{'c', VERDICT_WARNING, REASON_TLS_EXPIRES_SOON, THRESHOLD_CERTIFICATE,
			SEVERITY_CRITICAL, "expires"},
		{'d', VERDICT_DOWN, REASON_HTTP_STATUS, 0, SEVERITY_NONE, "status 503"},
		{'t', VERDICT_DOWN, REASON_HTTP_TIMEOUT, THRESHOLD_SLOW, SEVERITY_CRITICAL,
			"timeout"},
		{'n', VERDICT_NONE, REASON_INTERNAL_RESOURCES, 0, SEVERITY_NONE, "no files"},
	};
	size_t k = 0;
	while (kinds[k].letter != letter)
		k++;
	result_unset(r);
	r->verdict = kinds[k].verdict;
	r->reason = kinds[k].reason;
	r->severity[kinds[k].threshold] = kinds[k].severity;
	r->detail = mem_strdup(kinds[k].detail);
	r->certificate.not_after_wall_ms = letter == 'c' ? 1000 : 2000;
}

static void the_addresses_make_one_vote(void **state)
{
	static const struct {
		const char *parts;
		int64_t needed;
		const char *verdict, *reason, *crossed, *detail;
	} cases[] = {
		{"u", UNSET, "up", "ok", "", "1 of 1 address works"},
		{"uuu", WORKING_ALL, "up", "ok", "", "3 of 3 addresses work"},
		{"udu", 2, "warning", "addresses.failing", " addresses",
			"192.0.2.2 fails (status 503); 2 of 3 addresses work"},
		{"udu", 3, "down", "http.status", " addresses",
			"192.0.2.2 fails (status 503); 2 of 3 addresses work, 3 must"},
		{"ut", UNSET, "warning", "addresses.failing", " addresses",
			"192.0.2.2 fails (timeout); 1 of 2 addresses work"},
		{"td", UNSET, "down", "http.timeout", " slow",
			"192.0.2.1 fails (timeout), 192.0.2.2 fails (status 503); 0 of 2 addresses work"},
		{"udddd", UNSET, "warning", "addresses.failing", " addresses",
			"192.0.2.2 fails (status 503), as do 192.0.2.3, 192.0.2.4 and 1 more; 1 of 5 addresses work"},
		{"suc", UNSET, "warning", "tls.expires_soon", " slow certificate",
			"3 of 3 addresses work; 192.0.2.3: expires"},
		{"dc", UNSET, "warning", "tls.expires_soon", " certificate addresses",
			"192.0.2.1 fails (status 503); 1 of 2 addresses work; 192.0.2.2: expires"},
		{"sn", UNSET, "none", "internal.resources", "",
			"1 of 2 addresses work; 192.0.2.2: no files"},
		{"dn", UNSET, "none", "internal.resources", "", NULL},
		{"dn", 2, "down", "http.status", "", NULL},
		{"dnu", UNSET, "warning", "addresses.failing", " addresses", NULL},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct monitor m = {.request = &(struct request){0},
			.expect = &(struct expect){.working_addresses = cases[i].needed}};
		struct addresses checked = {.n = 0};
		struct result result[ADDRESSES_MAX], *part[ADDRESSES_MAX], *r = &result[0];
		char crossed[64] = "";
		for (int k = 0; cases[i].parts[k] != '\0'; k++) {
			add(&checked, "192.0.2.", k + 1);
			make_part(part[k] = &result[k], cases[i].parts[k]);
		}
		address_merge(&m, &checked, part);
		for (int t = 0, n = 0; t < THRESHOLD_COUNT; t++)
			if (r->severity[t] != SEVERITY_NONE)
				n += snprintf(crossed + n, sizeof(crossed) - (size_t)n, " %s",
					alert_kind_names[ALERT_SLOW + t]);
		assert_string_equal(verdict_names[r->verdict], cases[i].verdict);
		assert_reason(r, cases[i].reason);
		assert_string_equal(crossed, cases[i].crossed);
		if (cases[i].detail != NULL)
			assert_string_equal(r->detail, cases[i].detail);
		assert_int_equal(r->addresses.n, checked.n);
		assert_int_equal(r->certificate.not_after_wall_ms,
			strchr(cases[i].parts, 'c') ? 1000 : 2000);
		for (int k = 0; k < checked.n; k++)
			result_clear(&result[k]);
	}
}

static void each_family_needs_a_working_address(void **state UNUSED)
{
	static const char *const cases[][2] = {/* two addresses of IPv4, then two of IPv6 */
		{"uuuu", "up"}, {"udud", "warning"}, {"uudd", "down"}, {"ddun", "down"},
		{"uudn", "none"}, {"udun", "warning"}};
	const struct monitor m = {.request = &(struct request){.family = FAMILY_BOTH},
		.expect = &(struct expect){.working_addresses = UNSET}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct addresses checked = {.n = 0};
		struct result result[4], *part[4];
		for (int k = 0; k < 4; k++) {
			add(&checked, k < 2 ? "192.0.2." : "2001:db8::", k + 1);
			make_part(part[k] = &result[k], cases[i][0][k]);
		}
		address_merge(&m, &checked, part);
		assert_string_equal(verdict_names[result[0].verdict], cases[i][1]);
		for (int k = 0; k < 4; k++)
			result_clear(&result[k]);
	}
}

/* ---- the engine. "localhost" has two addresses. */

struct tally {
	int left, whole, overloaded;
	int64_t most_in_flight;
};

static void tally_cb(void *arg, struct job *job, struct result *r)
{
	struct tally *tally = arg;
	(void)job;
	tally->whole += r->addresses.n == 2;
	tally->overloaded += r->reason == REASON_INTERNAL_OVERLOAD && r->addresses.n == 0;
	if (--tally->left == 0)
		loop_stop(kit.loop);
}

static void step_cb(void *arg, const struct check *check, const char *text)
{
	struct tally *tally = arg;
	(void)text;
	if (engine_in_flight(check->engine) > tally->most_in_flight)
		tally->most_in_flight = engine_in_flight(check->engine);
}

static void start_checks(struct tally *tally, int64_t in_flight_max, int64_t per_destination)
{
	const struct engine_limits limits = {.in_flight_max = in_flight_max,
		.per_second = 100000,
		.per_destination = per_destination,
		.body_max_bytes = 1000};
	engine_set_limits(kit.engine, &limits);
	for (int k = tally->left; k > 0; k--) {
		struct monitor m = kit_monitor(CHECK_TCP, "localhost:1", KIT_PATIENT_MS);
		m.request->addresses = ADDRESSES_ALL;
		m.interval_ms = per_destination == 1 ? 1000 : 60000;
		struct job *job = job_new(&m, 1);
		engine_run(kit.engine, job, 0, tally_cb, tally);
		job_unref(job);
	}
}

static void each_address_takes_a_place(void **state)
{
	struct tally tally = {.left = 6};
	(void)state;
	engine_trace(kit.engine, step_cb, &tally);
	start_checks(&tally, 3, 100000);
	loop_run(kit.loop);
	assert_int_equal(tally.whole, 6);
	assert_in_range(tally.most_in_flight, 2, 3);
}

static void each_address_counts_in_the_rate(void **state)
{
	struct tally tally = {.left = 3};
	(void)state;
	start_checks(&tally, 10, 1);
	loop_run(kit.loop);
	assert_int_equal(tally.whole, 1);
	assert_int_equal(tally.overloaded, 2);
}

/* When the first result arrives, the others wait or run. The sanitizer reports what is not freed. */
static void unfinished_checks_are_freed(void **state)
{
	struct tally tally = {.left = 5};
	(void)state;
	start_checks(&tally, 2, 100000);
	tally.left = 1;
	loop_run(kit.loop);
	assert_int_equal(tally.whole, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(options_that_do_not_fit_are_refused),
		cmocka_unit_test(the_choice_does_not_depend_on_the_order),
		cmocka_unit_test(the_addresses_make_one_vote),
		cmocka_unit_test(each_family_needs_a_working_address),
		cmocka_unit_test_setup_teardown(each_address_takes_a_place, setup, teardown),
		cmocka_unit_test_setup_teardown(each_address_counts_in_the_rate, setup, teardown),
		cmocka_unit_test_setup_teardown(unfinished_checks_are_freed, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
