// SPDX-License-Identifier: MIT
// needs: namespaces
/*
 * Ping and the datagram checks go on to the next address of a name. One table runs with each type, on virtual time. The
 * servers are mocks, because the test decides which requests they lose.
 */
#include "tests/unit/netns_kit.h"

#include "tests/unit/dns_kit.h"
#include "tests/unit/udp_kit.h"
#include "tests/unit/virtual_time.h"

#define ALIVE       "127.0.0.1"
#define SILENT      "198.18.8.1"
#define SILENT6     "2001:db8:8::1"
#define UNREACHABLE "2001:db8:6::1" /* Linux limits the rate of such errors for IPv4 */
#define NO_ROUTE    "198.51.100.1"
#define FORBIDDEN   "127.0.0.2"
#define EIGHT_SILENT                                                                               \
	"198.18.8.1 198.18.8.2 198.18.8.3 198.18.8.4 198.18.8.5 198.18.8.6 198.18.8.7 198.18.8.8"

static struct kit kit;
static struct name_server names;
static struct udp_server udp, ntp;
static const char *addresses; /* of host.test, separated by spaces */
static int to_lose;           /* the number of requests that the target ignores first */

static const struct type {
	enum check_kind kind;
	int transport;
	const int *port;
	const char *silence; /* the reason for it */
} types[] = {{CHECK_PING, 0, NULL, "l3.no_reply"}, {CHECK_UDP, 0, &udp.port, "udp.no_answer"},
	{CHECK_NTP, 0, &ntp.port, "udp.no_answer"},
	{CHECK_DNS, TRANSPORT_UDP, &names.port, "dns.timeout"},
	{CHECK_DNS, TRANSPORT_TCP, &names.port, "tcp.timeout"}};

static bool answer_query(struct name_server *s UNUSED, const char *name, const unsigned char *q,
	size_t n, bool tcp UNUSED, struct reply *r)
{
	char address[NET_ADDRESS_SIZE];
	bool wants_v6 = q[question_end(q, n) - 3] == 28;
	reply_begin(r, q, n, 0);
	if (strcmp(name, "host.test") != 0) {
		reply_a(r, NULL, 60, "192.0.2.1");
		return to_lose-- <= 0;
	}
	int used;
	for (const char *rest = addresses; sscanf(rest, "%45s%n", address, &used) == 1;
		rest += used)
		if ((strchr(address, ':') != NULL) == wants_v6)
			reply_a(r, NULL, 60, address);
	return true;
}

static void echo(struct udp_server *s, const char *q, size_t n)
{
	if (to_lose-- <= 0)
		udp_say(s, q, n);
}

static void tell_time(struct udp_server *s, const char *q, size_t n UNUSED)
{
	char m[48] = {4 << 3 | 4, 2};
	uint32_t seconds = htonl((uint32_t)(clock_wall_ms() / 1000 + INT64_C(2208988800)));
	memcpy(m + 24, q + 40, 8);
	memcpy(m + 32, &seconds, 4);
	memcpy(m + 40, &seconds, 4);
	echo(s, m, sizeof(m));
}

static int setup(void **state UNUSED)
{
	static const char *const allowed[] = {"198.18.0.0/15", "198.51.100.0/24", "2001:db8::/32"};
	kit_open(&kit);
	kit_allow_only(&kit, ALIVE);
	for (size_t i = 0; i < ARRAY_LEN(allowed); i++)
		kit_allow(&kit, allowed[i]);
	name_server_start(&names, answer_query, true);
	udp_server_start(&udp, echo, NULL);
	udp_server_start(&ntp, tell_time, NULL);
	char *server = mem_printf(ALIVE ":%d", names.port);
	resolver_set_servers(
		engine_resolver(kit.engine), &(struct strings){.item = &server, .n = 1});
	free(server);
	return 0;
}

static int teardown(void **state UNUSED)
{
	kit_close(&kit);
	name_server_stop(&names);
	udp_server_stop(&udp);
	udp_server_stop(&ntp);
	return 0;
}

static struct monitor monitor_of(const struct type *t, int64_t timeout_ms)
{
	char *host =
		t->port != NULL ? mem_printf("host.test:%d", *t->port) : mem_strdup("host.test");
	struct monitor m =
		kit_monitor(t->kind, t->kind == CHECK_DNS ? "www.test" : host, timeout_ms);
	mem_set(&m.request->server, t->kind == CHECK_DNS ? host : NULL);
	m.request->transport = t->transport;
	m.request->packets = 1;
	m.expect->clock_offset_ms = 5000;
	m.expect->response_time.warning_ms = 100;
	m.expect->loss.warning = 1;
	free(host);
	return m;
}

/* Whether R lists ADDRESS as failed with REASON. */
static bool lists(
	const struct result *r, const struct type *t, const char *address, const char *reason)
{
	struct sockaddr_storage a;
	char at[NET_ADDRESS_SIZE], entry[2 * NET_ADDRESS_SIZE];
	const char *list = strstr(r->detail, "; failed addresses:");
	assert_true(net_parse_literal(address, &a));
	net_set_port((struct sockaddr *)&a, t->port != NULL ? *t->port : 0);
	snprintf(entry, sizeof(entry), " %s (%s)", net_format((struct sockaddr *)&a, at), reason);
	return list != NULL && strstr(list, entry) != NULL;
}

static void each_type_goes_on_to_the_next_address(void **state UNUSED)
{
	static const struct {
		const char *addresses;
		int64_t timeout_ms, took_ms;
		const char *failed, *reason; /* NULL: no address is listed; that for silence */
	} cases[] = {
		{ALIVE " " SILENT, 10000, 0, NULL, NULL},
		{SILENT " " ALIVE, 10000, 250, SILENT, NULL},
		{SILENT6 " 2001:db8:8::2 " ALIVE, 10000, 250, SILENT6, NULL},
		{SILENT6 " " SILENT " " ALIVE, 10000, 500, SILENT, NULL},
		{UNREACHABLE " " ALIVE, 10000, 0, UNREACHABLE, "l3.no_route"},
		{NO_ROUTE " " ALIVE, 10000, 0, NULL, NULL},
		{FORBIDDEN " " ALIVE, 10000, 0, NULL, NULL},
		{"::ffff:" ALIVE, 10000, 0, NULL, NULL},
		{EIGHT_SILENT " " ALIVE, 10000, 2000, SILENT, NULL},
		{EIGHT_SILENT " " ALIVE, 900, 800, SILENT, NULL},
	};
	NETNS_OR_SKIP();
	for (size_t i = 0; i < ARRAY_LEN(cases) * ARRAY_LEN(types); i++) {
		const struct type *t = &types[i % ARRAY_LEN(types)];
		size_t k = i / ARRAY_LEN(types);
		addresses = cases[k].addresses;
		const struct result *r = kit_run(&kit, monitor_of(t, cases[k].timeout_ms));
		bool is_listed =
			cases[k].failed == NULL
				? strstr(r->detail, "failed") == NULL
				: lists(r, t, cases[k].failed,
					  cases[k].reason != NULL ? cases[k].reason : t->silence);
		if (r->reason != REASON_OK || !is_listed || r->duration_ms != cases[k].took_ms)
			fail_msg("%s, %s: %s after %lld ms", check_kind_names[t->kind], addresses,
				r->detail, (long long)r->duration_ms);
		assert_memory_equal(r->address, ALIVE, strlen(ALIVE));
		assert_int_equal(r->phases.total_us, 0);
	}
}

static void a_target_is_down_when_all_addresses_fail(void **state UNUSED)
{
	NETNS_OR_SKIP();
	for (const struct type *t = types; t < types + ARRAY_LEN(types); t++) {
		addresses = SILENT6 " " SILENT " " NO_ROUTE;
		const struct result *r = kit_run(&kit, monitor_of(t, 2000));
		assert_reason(r, t->silence);
		assert_int_equal(r->duration_ms, 2000);
		assert_memory_equal(r->address, SILENT, strlen(SILENT));
		assert_true(lists(r, t, SILENT6, t->silence));
		addresses = NO_ROUTE;
		assert_reason(kit_run(&kit, monitor_of(t, 2000)), "internal.network");
		addresses = FORBIDDEN;
		assert_int_equal(kit_run(&kit, monitor_of(t, 2000))->verdict, VERDICT_NONE);
	}
}

static void a_slow_address_can_still_win(void **state UNUSED)
{
	NETNS_OR_SKIP();
	addresses = ALIVE " " SILENT " 198.18.8.2";
	for (const struct type *t = types; t < types + ARRAY_LEN(types); t++) {
		if (t->kind == CHECK_PING || t->transport == TRANSPORT_TCP)
			continue;
		to_lose = 2;
		const struct result *r = kit_run(&kit, monitor_of(t, 10000));
		assert_reason(r, "slow.response");
		assert_true(r->phases.total_us >= 3000000);
		assert_null(strstr(r->detail, "failed"));
	}
}

static void loss_counts_only_the_address_that_won(void **state UNUSED)
{
	NETNS_OR_SKIP();
	addresses = UNREACHABLE " " SILENT " " ALIVE;
	struct monitor m = monitor_of(&types[0], 10000);
	m.request->packets = 5;
	const struct result *r = kit_run(&kit, m);
	assert_reason(r, "ok");
	assert_int_equal(r->ping.sent, 5);
	assert_int_equal(r->ping.received, 5);
	assert_true(lists(r, &types[0], UNREACHABLE, "l3.no_route"));
}

/* A log collector would otherwise get each message at all its addresses. */
static void expected_silence_needs_only_one_address(void **state UNUSED)
{
	NETNS_OR_SKIP();
	addresses = UNREACHABLE " " SILENT " " ALIVE;
	struct monitor m = monitor_of(&types[1], 10000);
	m.expect->silence = true;
	const struct result *r = kit_run(&kit, m);
	assert_reason(r, "ok");
	assert_int_equal(r->duration_ms, 2000);
	assert_memory_equal(r->address, SILENT, strlen(SILENT));
}

static void one_family_does_not_displace_the_other(void **state UNUSED)
{
	for (int first_v6 = 0; first_v6 < 2; first_v6++) {
		struct addresses list = {.n = 0};
		struct sockaddr_storage a;
		char text[NET_ADDRESS_SIZE];
		int n_v6 = 0;
		for (int i = 0; i < 40; i++) {
			snprintf(text, sizeof(text),
				(i < 20) == first_v6 ? "2001:db8::%d" : "192.0.2.%d", i);
			assert_true(net_parse_literal(text, &a));
			addresses_add(&list, (struct sockaddr *)&a);
		}
		for (int i = 0; i < list.n; i++)
			n_v6 += list.item[i].ss_family == AF_INET6;
		assert_int_equal(list.n, ADDRESSES_MAX);
		assert_int_equal(n_v6, ADDRESSES_MAX / 2);
		assert_int_equal(list.left_out, 40 - ADDRESSES_MAX);
	}
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_type_goes_on_to_the_next_address),
		TEST(a_target_is_down_when_all_addresses_fail),
		TEST(a_slow_address_can_still_win),
		TEST(loss_counts_only_the_address_that_won),
		TEST(expected_silence_needs_only_one_address),
		cmocka_unit_test(one_family_does_not_displace_the_other),
	};
	netns_enter();
	int rc = cmocka_run_group_tests(tests, NULL, NULL);
	netns_leave();
	return rc;
}
