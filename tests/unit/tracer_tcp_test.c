// SPDX-License-Identifier: MIT
// needs: namespaces
/* Traces by TCP through the router of netns_kit.h. */
#include "tests/unit/netns_kit.h"

#include "probe/engine/tracer.h"

#define OPEN_PORT 2222

static struct kit kit;
static int left;

// clang-format off
static struct row {
	const char *host;
	int port;
	const char *source;
	bool is_forbidden;
	const char *expected; /* the hops, the outcome and the ping; or the error */
	char *found;
} rows[] = {
	{"198.18.9.9", 443, .expected = "198.18.5.2 silent silent"},
	{"2001:db8:9::9", 443, .expected = "2001:db8:5::2 silent silent"},
	{"::ffff:198.18.9.9", 443, .expected = "198.18.5.2 silent silent"},
	{"198.18.8.1", 443, .expected = "silent silent"},
	{"198.18.6.1", 443, .expected = "198.18.5.2 unreachable silent"},
	{"2001:db8:6::1", 443, .expected = "2001:db8:5::2 unreachable silent"},
	{"198.18.7.1", 443, .expected = "198.18.5.2 prohibited silent"},
	{"2001:db8:7::1", 443, .expected = "2001:db8:5::2 prohibited silent"},
	{"198.18.5.2", 443, .expected = "198.18.5.2 reached refused responds"},
	{"2001:db8:5::2", 443, .expected = "2001:db8:5::2 reached refused responds"},
	{"198.18.5.1", OPEN_PORT, .expected = "198.18.5.1 reached open responds"},
	{"2001:db8:5::1", OPEN_PORT, .expected = "2001:db8:5::1 reached open responds"},
	/* The router has no route back to this source. */
	{"198.18.5.2", 443, "198.18.4.1", .expected = "silent silent"},
	{"198.18.5.2", 443, "198.18.4.2", .expected = "the probe does not have the requested source address"},
	{"2001:db8:5::2", 443, "198.18.4.1", .expected = "the probe does not have the requested source address"},
	{"127.0.0.1", 443, .expected = "the host has no address that this probe may contact"},
	{"198.18.5.2", 25, .expected = "this probe may not trace to this port"},
	{"198.18.5.2", 443, .is_forbidden = true, .expected = "this probe may not trace to this port"},
};
// clang-format on

static void on_done(void *arg, struct trace *trace)
{
	struct row *row = arg;
	const struct trace_hop *hop = trace->hops.item;

	assert_int_equal(trace->port, row->port);
	row->found = mem_strdup(trace->error ? trace->error : "");
	for (size_t i = 0; i < trace->hops.n; i++)
		mem_append(&row->found, "%s ", hop[i].address ? hop[i].address : "*");
	if (!trace->error)
		mem_append(&row->found, "%s%s %s", trace->reached ? "reached " : "",
			trace_outcome_names[trace->outcome], trace_ping_names[trace->ping]);
	if (--left == 0)
		loop_stop(kit.loop);
}

/* Fixed neighbours keep the router from reporting the silent hosts as unreachable. */
static void complete_network(void)
{
	char *command = mem_printf(
		"set -e; PATH=$PATH:/usr/sbin:/sbin; ip address add 198.18.4.1/32 dev lo\n"
		"for a in 198.18.9.9 2001:db8:9::9; do\n"
		"nsenter -t %d -n ip neighbour add $a lladdr 02:00:00:00:00:09 dev vm; done",
		(int)netns_router);

	assert_int_equal(system(command), 0);
	free(command);
}

static int listen_on_both_families(void)
{
	struct sockaddr_in6 any = {.sin6_family = AF_INET6, .sin6_port = htons(OPEN_PORT)};
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	assert_int_equal(bind(fd, (struct sockaddr *)&any, sizeof(any)), 0);
	assert_int_equal(listen(fd, 64), 0);
	return fd;
}

static void each_ending_is_reported_and_no_connection_is_completed(void **state UNUSED)
{
	struct tracer *tracer[ARRAY_LEN(rows)];
	const char *why;

	NETNS_OR_SKIP();
	complete_network();
	int listener = listen_on_both_families();
	kit_open(&kit);
	kit_allow_only(&kit, "198.18.0.0/16");
	kit_allow(&kit, "::ffff:198.18.0.0/112");
	kit_allow(&kit, "2001:db8::/32");
	assert_int_equal(policy_allow_ports(&kit.policy, "443-2222", &why), 0);
	for (struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct trace_order order = {.host = (char *)(uintptr_t)row->host,
			.port = row->port,
			.source = (char *)(uintptr_t)row->source};
		tracer[left] = tracer_new(kit.loop, kit.engine, on_done, row);
		tracer_start(tracer[left++], &order, !row->is_forbidden);
	}
	loop_run(kit.loop);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		if (strcmp(rows[i].found, rows[i].expected) != 0)
			fail_msg("row %zu, %s: %s", i, rows[i].host, rows[i].found);
		free(rows[i].found);
		tracer_free(tracer[i]);
	}
	assert_int_equal(accept(listener, NULL, NULL), -1);
	close(listener);
	kit_close(&kit);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_ending_is_reported_and_no_connection_is_completed)};
	netns_enter();
	int rc = cmocka_run_group_tests(tests, NULL, NULL);
	netns_leave();
	return rc;
}
