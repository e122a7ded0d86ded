// SPDX-License-Identifier: MIT
/* Which probes are asked for which traces, which monitors share them, and their budget. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/internal.h"
#include "proto/base/text.h"
#include "proto/trace.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

#define PROBES         3
#define CONFIRMATION_S 3
#define SITE           "'http':'https://shop.example/'"
#define AT             "192.0.2.1:443"

static struct coordinator_kit kit;
static int events;
static struct order {
	const struct probe *probe;
	struct trace response;
	char text[128];
} orders[200];
static size_t n_orders, n_responses;

static struct probe *probe_of(int i)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", i);
	return registry_probe(kit.c.registry, name);
}

static void on_order(void *arg UNUSED, uint32_t key, const struct trace_order *order)
{
	static char address[] = "192.0.2.1";

	assert_true(n_orders < ARRAY_LEN(orders));
	struct order *o = &orders[n_orders++];

	o->probe = verdicts_voter(kit.c.verdicts, key);
	o->response = (struct trace){.id = order->id, .address = address, .port = order->port};
	snprintf(o->text, sizeof(o->text), "%s/%d%s%s", order->host, (int)order->port,
		order->source ? "/" : "", order->source ? order->source : "");
}

static void on_event(
	void *arg UNUSED, int64_t sequence UNUSED, const struct published_event *event UNUSED)
{
	events++;
}

static void respond(void)
{
	for (; n_responses < n_orders; n_responses++)
		verdicts_trace(
			kit.c.verdicts, orders[n_responses].probe, &orders[n_responses].response);
	test_advance(kit.c.loop, 1);
}

/* The probes stay in contact meanwhile. */
static void pass_seconds(int n)
{
	for (int second = 0; second < n; second++) {
		for (int i = 0; i < PROBES; i++)
			verdicts_record_contact(kit.c.verdicts, probe_of(i));
		test_advance(kit.c.loop, 1000);
	}
}

static void open_kit(void)
{
	kit_open(&kit, "memory:", NULL);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(&kit, i);
	kit.c.verdicts->hooks.trace = on_order;
	(void)alerts_listen(kit.c.alerts, on_event, NULL);
	n_orders = n_responses = 0;
	pass_seconds(30);
}

/* CAN has a letter for each probe: b traces by both protocols, i by ICMP, t by TCP. */
static void announce(const char *can)
{
	for (int i = 0; i < PROBES; i++) {
		probe_of(i)->announced.traces = can[i] != 't';
		probe_of(i)->announced.tcp_traces = can[i] != 'i';
	}
}

/* OPTIONS has single quotes. */
static struct watched_monitor *add_monitor(const char *options)
{
	static int number;
	char *text = mem_printf("[{'name':'m%d','interval':'10s','timeout':'5s',"
				"'quorum':{'seats':3,'rounds':0,'dispute':'0s'},%s}]",
		number++, options);
	struct problems p = {0};
	struct plan *plan;

	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	json_t *list = json_loads(text, 0, NULL);

	if (registry_plan(kit.c.registry, list, NULL, "", &plan, &p) != 0)
		fail_msg("invalid: %s", text);
	struct id id = plan->item[0].m.id;

	assert_int_equal(registry_commit(kit.c.registry, plan, kit_done, &kit), 0);
	loop_run(kit.c.loop);
	json_decref(list);
	free(text);
	struct watched_monitor *wd = verdicts_find(kit.c.verdicts, &id);

	kit_prove_voters(wd->w);
	return wd;
}

static void report_one(struct watched_monitor *wd, int i, enum reason reason, const char *address)
{
	const struct result r = {.monitor = wd->id,
		.monitor_revision = wd->entry->m.revision,
		.verdict = reason != REASON_OK ? VERDICT_DOWN : VERDICT_UP,
		.duration_ms = reason != REASON_OK, /* a success begins after the failures */
		.reason = reason};
	char *text = mem_printf("{\"verdict\":\"%s\",\"reason\":\"%s\",\"address\":\"%s\"}",
		verdict_names[r.verdict], reason_code(r.reason), address);

	assert_int_equal(verdicts_handle_result(kit.c.verdicts, probe_of(i), &r, text), VOTE_TAKEN);
	free(text);
}

/* The first N_FAILING probes fail with REASON at ADDRESS, and the others pass. */
static void report(
	struct watched_monitor *wd, int n_failing, enum reason reason, const char *address)
{
	for (int i = 0; i < PROBES; i++)
		report_one(wd, i, i < n_failing ? reason : REASON_OK, address);
	test_advance(kit.c.loop, 10);
}

/* Opens the alert, and returns the number of new orders. */
static size_t fail_at(
	struct watched_monitor *wd, int n_failing, enum reason reason, const char *address)
{
	size_t before = n_orders;

	report(wd, n_failing, reason, address);
	pass_seconds(CONFIRMATION_S);
	report(wd, n_failing, reason, address);
	assert_true(wd->w->slot[ALERT_DOWN].open);
	return n_orders - before;
}

static bool has_member(const struct watched_monitor *wd, const char *path)
{
	json_t *paths = alerts_paths(kit.c.alerts, &wd->id);
	bool has = value_text(paths, path, NULL) != NULL;

	json_decref(paths);
	return has;
}

static void each_outage_gets_its_traces(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *options, *can;
		int n_failing;
		enum reason reason;
		const char *address, *expected;
	} table[] = {
		{SITE, "bbb", 3, REASON_TCP_TIMEOUT, "192.0.2.7:8443", "192.0.2.7/8443 192.0.2.7/8443 "},
		{SITE, "ttt", 3, REASON_L3_PROHIBITED, "[2001:db8::1]:443", "2001:db8::1/443 2001:db8::1/443 "},
		{SITE ",'request':{'source':'192.0.2.9'}", "iib", 3, REASON_TCP_TIMEOUT, AT, "192.0.2.1/443/192.0.2.9 "},
		{"'dns':'a.example','request':{'server':'192.0.2.1','transport':'tcp'}", "iib", 3, REASON_TCP_TIMEOUT, "192.0.2.1:53", "192.0.2.1/53 "},
		{SITE, "iii", 3, REASON_TCP_TIMEOUT, AT, ""},
		{SITE, "bbb", 3, REASON_TCP_REFUSED, AT, ""},
		{SITE, "bbb", 3, REASON_HTTP_TIMEOUT, AT, ""},
		{SITE, "bbb", 3, REASON_TCP_TIMEOUT, "inner.example:443", ""},
		{SITE, "bbb", 3, REASON_TCP_TIMEOUT, "192.0.2.1", ""},
		{SITE ",'request':{'proxy':'office'}", "bbb", 2, REASON_TCP_TIMEOUT, AT, ""},
		{"'udp':'192.0.2.1:443'", "bbb", 3, REASON_L3_HOST_UNREACHABLE, AT, ""},
		{"'dns':'a.example','request':{'server':'192.0.2.1'}", "bbb", 3, REASON_L3_HOST_UNREACHABLE, "192.0.2.1:53", ""},
		/* Disputed outages. */
		{SITE, "bbb", 2, REASON_TCP_TIMEOUT, AT, "192.0.2.1/443 192.0.2.1/443 shop.example/0 "},
		{SITE, "bit", 2, REASON_TCP_TIMEOUT, AT, "192.0.2.1/443 "},
		{SITE, "iib", 2, REASON_TCP_TIMEOUT, AT, "shop.example/0 shop.example/0 "},
		{SITE, "bbb", 2, REASON_TCP_RESET, AT, "shop.example/0 shop.example/0 "},
		{SITE, "ttb", 2, REASON_TCP_RESET, AT, ""},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *found = mem_strdup("");
		open_kit();
		announce(table[i].can);
		fail_at(add_monitor(table[i].options), table[i].n_failing, table[i].reason,
			table[i].address);
		for (size_t k = 0; k < n_orders; k++)
			mem_append(&found, "%s ", orders[k].text);
		if (strcmp(found, table[i].expected) != 0)
			fail_msg("row %zu: %s", i, found);
		free(found);
		kit_close(&kit);
	}
}

static void a_success_from_before_the_outage_is_no_passing_path(void **state UNUSED)
{
	open_kit();
	announce("bbb");
	struct watched_monitor *wd = add_monitor(SITE);

	report(wd, 0, REASON_OK, AT);
	for (int round = 0; round < 2; round++) {
		pass_seconds(CONFIRMATION_S);
		for (int i = 0; i < 2; i++)
			report_one(wd, i, REASON_TCP_TIMEOUT, AT);
		test_advance(kit.c.loop, 10);
	}
	assert_true(wd->w->slot[ALERT_DOWN].open);
	assert_int_equal(n_orders, 2); /* both by TCP */
	kit_close(&kit);
}

static void two_regions_are_preferred(void **state UNUSED)
{
	open_kit();
	announce("bbb");
	struct watched_monitor *wd = add_monitor(SITE);
	const struct probe *first = verdicts_voter(kit.c.verdicts, wd->w->voter[0].key),
			   *second = verdicts_voter(kit.c.verdicts, wd->w->voter[1].key);

	strcpy(second->region, first->region);
	assert_int_equal(fail_at(wd, 3, REASON_TCP_TIMEOUT, AT), 2);
	assert_string_not_equal(orders[0].probe->region, orders[1].probe->region);
	kit_close(&kit);
}

static void only_an_organization_shares_a_trace(void **state UNUSED)
{
	open_kit();
	announce("bbb");
	struct watched_monitor *first = add_monitor(SITE), *during = add_monitor(SITE),
			       *after = add_monitor(SITE), *later = add_monitor(SITE);

	assert_int_equal(fail_at(first, 3, REASON_TCP_TIMEOUT, AT), 2);
	assert_int_equal(fail_at(during, 3, REASON_TCP_TIMEOUT, AT), 0);
	events = 0;
	respond();
	assert_int_equal(events, 0);
	assert_int_equal(fail_at(after, 3, REASON_TCP_TIMEOUT, AT), 0);
	assert_true(has_member(first, "stop") && has_member(during, "stop") &&
		    has_member(after, "also_failing.port"));
	assert_int_equal(
		fail_at(add_monitor(SITE ",'organization':'acme'"), 3, REASON_TCP_TIMEOUT, AT), 2);
	assert_int_equal(fail_at(add_monitor(SITE), 3, REASON_TCP_TIMEOUT, "192.0.2.1:80"), 2);
	/* This one has worked since, so its fault is another one. */
	report(later, 0, REASON_OK, AT);
	assert_int_equal(fail_at(later, 3, REASON_TCP_TIMEOUT, AT), 2);
	kit_close(&kit);
}

static void a_trace_by_icmp_is_not_taken_for_tcp(void **state UNUSED)
{
	open_kit();
	announce("bii");
	struct watched_monitor *wd = add_monitor(SITE);

	assert_int_equal(fail_at(wd, 3, REASON_TCP_TIMEOUT, AT), 1);
	orders[0].response.port = 0;
	respond();
	assert_true(has_member(wd, "words"));
	assert_false(has_member(wd, "stop") || has_member(wd, "failing.port"));
	kit_close(&kit);
}

static void respond_to_next(void)
{
	verdicts_trace(kit.c.verdicts, orders[n_responses].probe, &orders[n_responses].response);
	n_responses++;
	test_advance(kit.c.loop, 1);
}

static void fail_for_seconds(struct watched_monitor *wd, int n)
{
	for (; n > 0; n -= 5) {
		pass_seconds(5);
		report(wd, 3, REASON_TCP_TIMEOUT, AT);
	}
}

static void paths_are_awaited_for_a_minute_and_do_not_delay_each_other(void **state UNUSED)
{
	static const struct {
		int first_s, second_s; /* after the order */
		bool has_second;
	} table[] = {{5, 15, true}, {5, 55, true}, {30, 55, true}, {5, 65, false}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		open_kit();
		announce("bbb");
		struct watched_monitor *wd = add_monitor(SITE);

		assert_int_equal(fail_at(wd, 3, REASON_TCP_TIMEOUT, AT), 2);
		fail_for_seconds(wd, table[i].first_s);
		respond_to_next();
		assert_int_equal(has_member(wd, "stop"), table[i].first_s > 15);
		fail_for_seconds(wd, table[i].second_s - table[i].first_s);
		assert_true(has_member(wd, "stop"));
		respond_to_next();
		assert_int_equal(has_member(wd, "also_failing.port"), table[i].has_second);
		assert_null(kit.c.verdicts->traces.inquiries);
		kit_close(&kit);
	}
}

static bool was_ordered(const char *host)
{
	for (size_t i = 0; i < n_orders; i++)
		if (strncmp(orders[i].text, host, strlen(host)) == 0 &&
			orders[i].text[strlen(host)] == '/')
			return true;
	return false;
}

/* Lets N monitors of different hosts fail, 10 ms apart, and returns the number that get traces. */
static int count_traced(int n, int n_failing, bool responds)
{
	static int number;
	struct watched_monitor *wd[32];
	char host[32][32], text[64];
	int traced = 0, second_check = CONFIRMATION_S * 100;

	for (int i = 0; i < n; i++) {
		snprintf(host[i], sizeof(host[i]), "192.0.2.%d", ++number);
		snprintf(text, sizeof(text), "'tcp':'%s:443'", host[i]);
		wd[i] = add_monitor(text);
	}
	for (int step = 0; step < second_check + n; step++) {
		int i = step % second_check;
		if (i < n)
			report(wd[i], n_failing, REASON_TCP_TIMEOUT, wd[i]->entry->m.target);
		else
			test_advance(kit.c.loop, 10);
		if (responds)
			respond();
	}
	for (int i = 0; i < n; i++) {
		assert_true(wd[i]->w->slot[ALERT_DOWN].open);
		traced += was_ordered(host[i]);
	}
	return traced;
}

static void total_outages_get_half_of_the_budget(void **state UNUSED)
{
	open_kit();
	announce("bbb");
	assert_int_equal(count_traced(12, 3, true), 10);
	assert_int_equal(count_traced(12, 2, true), 10);
	pass_seconds(61);
	assert_int_equal(count_traced(22, 2, true), 20);
	assert_int_equal(count_traced(1, 3, true), 0);
	kit_close(&kit);
}

static void a_busy_probe_gets_no_further_trace_by_tcp(void **state UNUSED)
{
	open_kit();
	announce("bii");
	assert_int_equal(count_traced(TRACES_AT_ONCE + 1, 3, false), TRACES_AT_ONCE);
	assert_int_equal(count_traced(1, 2, false), 1);
	assert_int_equal(orders[TRACES_AT_ONCE].response.port, 0);
	kit_close(&kit);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_outage_gets_its_traces),
		cmocka_unit_test(a_success_from_before_the_outage_is_no_passing_path),
		cmocka_unit_test(two_regions_are_preferred),
		cmocka_unit_test(only_an_organization_shares_a_trace),
		cmocka_unit_test(a_trace_by_icmp_is_not_taken_for_tcp),
		cmocka_unit_test(paths_are_awaited_for_a_minute_and_do_not_delay_each_other),
		cmocka_unit_test(total_outages_get_half_of_the_budget),
		cmocka_unit_test(a_busy_probe_gets_no_further_trace_by_tcp),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
