// SPDX-License-Identifier: MIT
// needs: namespaces
/* The network's errors from a real router, and a name server with a link-local address. */
#include "tests/unit/netns_kit.h"

static struct kit kit;

static int setup(void **state)
{
	(void)state;
	kit_open(&kit);
	kit_allow(&kit, "0.0.0.0/0");
	kit_allow(&kit, "::/0");
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	kit_close(&kit);
	return 0;
}

/*
 * Between two ends of a veth the router's answer comes while connect() still holds the socket, and
 * the kernel drops such an ICMP error: the repeated SYN after a second gets it. So patience, where
 * an answer will come.
 */
#define PATIENT_MS KIT_PATIENT_MS
#define SILENT_MS  300

static void errors_of_routers(void **state)
{
	static const struct {
		const char *target;
		int port;
		int64_t timeout_ms;
		const char *reason, *says;
	} cases[] = {
		{"198.18.6.1:80", PORT_OPEN, PATIENT_MS, "l3.host_unreachable", "198.18.5.2"},
		{"198.18.7.1:80", PORT_OPEN, PATIENT_MS, "l3.prohibited", "198.18.5.2"},
		{"198.18.7.1:80", PORT_CLOSED, PATIENT_MS, "ok", "198.18.5.2"},
		{"198.18.8.1:80", PORT_OPEN, SILENT_MS, "tcp.timeout", NULL},
		{"198.18.8.1:80", PORT_CLOSED, SILENT_MS, "ok", NULL},
		{"[2001:db8:6::1]:80", PORT_OPEN, PATIENT_MS, "l3.no_route", "2001:db8:5::2"},
		{"[2001:db8:7::1]:80", PORT_OPEN, PATIENT_MS, "l3.prohibited", "2001:db8:5::2"},
		{"[2001:db8:8::1]:80", PORT_OPEN, SILENT_MS, "tcp.timeout", NULL},
		{"198.18.5.2:9", PORT_OPEN, PATIENT_MS, "tcp.refused", NULL},
		/* no route at all is our own trouble, and proves nothing about a port that must be
		   closed */
		{"198.51.100.1:80", PORT_OPEN, PATIENT_MS, "internal.network", NULL},
		{"198.51.100.1:80", PORT_CLOSED, PATIENT_MS, "internal.network", NULL},
		{"[2001:db8:99::1]:80", PORT_CLOSED, PATIENT_MS, "internal.network", NULL},
	};
	(void)state;
	NETNS_OR_SKIP();
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct monitor m = kit_monitor(CHECK_TCP, cases[i].target, cases[i].timeout_ms);
		m.expect->port = cases[i].port;
		struct result *r = kit_run(&kit, m);
		if (strcmp(reason_code((enum reason)r->reason), cases[i].reason) != 0)
			fail_msg("%s: %s (%s) instead of %s", cases[i].target,
				reason_code((enum reason)r->reason), r->detail, cases[i].reason);
		if (cases[i].says != NULL && strstr(r->detail, cases[i].says) == NULL)
			fail_msg("'%s' does not name %s", r->detail, cases[i].says);
	}
}

static void http_names_them_too(void **state)
{
	static const struct {
		const char *target;
		int64_t timeout_ms;
		const char *reason;
	} cases[] = {{"http://198.18.6.1/", PATIENT_MS, "l3.host_unreachable"},
		{"http://198.18.8.1/", SILENT_MS, "tcp.timeout"},
		{"https://[2001:db8:7::1]/", PATIENT_MS, "l3.prohibited"},
		{"https://198.18.8.1/", SILENT_MS, "tcp.timeout"},
		{"http://198.51.100.1/", PATIENT_MS, "internal.network"},
		{"http://198.18.5.2:9/", PATIENT_MS, "tcp.refused"}};
	(void)state;
	NETNS_OR_SKIP();
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_reason(kit_run(&kit, kit_monitor(CHECK_HTTP, cases[i].target,
						    cases[i].timeout_ms)),
			cases[i].reason);
}

static void assert_no_common_family(const char *tcp, const char *http, const char *detail)
{
	for (int i = 0; i < 2; i++) {
		const struct result *r = kit_run(&kit, kit_monitor(i == 0 ? CHECK_TCP : CHECK_HTTP,
							       i == 0 ? tcp : http, PATIENT_MS));
		assert_reason(r, "internal.network");
		assert_string_equal(r->detail, detail);
	}
}

static void a_missing_address_family_is_named(void **state)
{
	(void)state;
	NETNS_OR_SKIP();
	assert_int_equal(system("ip -6 route add default via 2001:db8:5::2"), 0);
	assert_no_common_family("198.51.100.1:80", "http://198.51.100.1/",
		"the probe and 198.51.100.1:80 share no address family: the probe has only IPv6");
	assert_int_equal(
		system("ip -6 route del default && ip route add default via 198.18.5.2"), 0);
	/* Without any IPv6 address, as in many containers, connect() fails as if no local port were left. */
	assert_true(write_file("/proc/sys/net/ipv6/conf/all/disable_ipv6", "1"));
	assert_no_common_family("[2001:db8:99::1]:80", "http://[2001:db8:99::1]/",
		"the probe and [2001:db8:99::1]:80 share no address family: the probe has only IPv4");
}

static void on_found(void *arg, enum reason reason, const struct addresses *found)
{
	struct loop *loop = arg;
	char text[NET_ADDRESS_SIZE];
	assert_int_equal(reason, REASON_OK);
	assert_string_equal(
		net_format((const struct sockaddr *)&found->item[0], text), "192.0.2.1");
	loop_stop(loop);
}

static void a_link_local_server_is_asked(void **state)
{
	static const struct dns_entry names[] = {
		{"v4.test", "192.0.2.1", NULL, 0}, {NULL, NULL, NULL, 3}};
	struct loop *loop = loop_new();
	struct dns dns;
	(void)state;
	NETNS_OR_SKIP();
	/* The kernel makes the route to a new address a moment later. What a socket sends that has connected before is lost. */
	assert_int_equal(
		system("ip -6 addr add fe80::53/64 dev lo nodad && timeout 20 sh -c '"
		       "until ip -6 route show table local | grep -q fe80::53; do :; done'"),
		0);
	dns_start_at(&dns, names, "fe80::53%lo", 0);
	struct resolver *resolver = resolver_new_with(loop, dns.conf, dns.port);
	resolver_find(resolver, "v4.test", FAMILY_AUTO, on_found, loop);
	loop_run(loop);
	resolver_free(resolver);
	dns_stop(&dns);
	loop_free(loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(errors_of_routers, setup, teardown),
		cmocka_unit_test_setup_teardown(http_names_them_too, setup, teardown),
		cmocka_unit_test(a_link_local_server_is_asked),
		/* Last, because it switches IPv6 off. */
		cmocka_unit_test_setup_teardown(a_missing_address_family_is_named, setup, teardown),
	};
	netns_enter();
	int rc = cmocka_run_group_tests(tests, NULL, NULL);
	netns_leave();
	return rc;
}
