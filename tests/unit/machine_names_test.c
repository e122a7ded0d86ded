// SPDX-License-Identifier: MIT
/* resolv.conf and hosts as tools and people write them; and a name server that only its interface tells from
 * others, in a network namespace. */
#include "tests/unit/netns_kit.h"
#include "tests/unit/own_time.h"

#include "probe/net/machine_names.h"

static char path[] = "/tmp/quorate-test-names.XXXXXX";

static void write_text(const char *text)
{
	assert_true(write_file(path, text));
	assert_int_equal(truncate(path, (off_t)strlen(text)), 0);
}

/* "ADDRESS[%INTERFACE] …" */
static const char *servers_of(const char *text)
{
	static char all[1024];
	struct name_server server[NAME_SERVERS_MAX];
	char one[NET_ADDRESS_SIZE];
	write_text(text);
	int n = name_servers_read(path, 53, server);
	all[0] = '\0';
	for (int i = 0; i < n; i++)
		snprintf(all + strlen(all), sizeof(all) - strlen(all), "%s%s%s%s", i > 0 ? " " : "",
			net_format((struct sockaddr *)&server[i].address, one),
			server[i].interface[0] != '\0' ? "%" : "", server[i].interface);
	return all;
}

static void name_servers_are_read(void **state)
{
	static const struct {
		const char *text, *servers;
	} cases[] = {
		{"", "127.0.0.1:53"},
		{"search example\n", "127.0.0.1:53"},
		{"nameserver 192.0.2.1\n", "192.0.2.1:53"},
		{"nameserver\t192.0.2.1  \r\nnameserver 2001:db8::1",
			"192.0.2.1:53 [2001:db8::1]:53"},
		{"nameserver fe80::1%eth0\nnameserver fe80::1%3\n",
			"[fe80::1]:53%eth0 [fe80::1]:53%3"},
		{"# nameserver 192.0.2.9\n;nameserver 192.0.2.9\nnameserver 192.0.2.1 # ours\n",
			"192.0.2.1:53"},
		{"nameserver 192.0.2.1,192.0.2.2\n", "192.0.2.1:53 192.0.2.2:53"},
		{"nameserver example.com\nnameserver 192.0.2.1%eth0\nnameserver 192.0.2.2\n",
			"192.0.2.2:53"},
		{"nameserver fe80::1%a-name-of-an-interface-that-is-too-long\n", "127.0.0.1:53"},
		{"nameservers 192.0.2.1\n", "127.0.0.1:53"},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_string_equal(servers_of(cases[i].text), cases[i].servers);
	struct name_server server[NAME_SERVERS_MAX];
	assert_int_equal(name_servers_read("/nowhere", 53, server), 1);
	char many[4096] = "";
	for (int i = 0; i < 40; i++)
		strcat(many, "nameserver 192.0.2.1\n");
	write_text(many);
	assert_int_equal(name_servers_read(path, 53, server), NAME_SERVERS_MAX);
}

static void configured_servers_are_parsed(void **state)
{
	static const struct {
		const char *text, *address, *interface; /* address NULL: refused */
	} cases[] = {{"192.0.2.1", "192.0.2.1:53", ""}, {"192.0.2.1:5353", "192.0.2.1:5353", ""},
		{"2001:db8::1", "[2001:db8::1]:53", ""}, {"[2001:db8::1]", "[2001:db8::1]:53", ""},
		{"[2001:db8::1]:54", "[2001:db8::1]:54", ""},
		{"fe80::1%eth0", "[fe80::1]:53", "eth0"},
		{"[fe80::1%eth0]:54", "[fe80::1]:54", "eth0"}, {"", NULL, NULL},
		{"ns.example.com", NULL, NULL}, {"192.0.2.1:0", NULL, NULL},
		{"192.0.2.1:65536", NULL, NULL}, {"192.0.2.1:", NULL, NULL},
		{"[192.0.2.1]:53", NULL, NULL}, {"fe80::1%eth0:54", NULL, NULL}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct name_server server;
		char text[NET_ADDRESS_SIZE];
		if (name_server_parse(cases[i].text, &server) != (cases[i].address != NULL))
			fail_msg("'%s'", cases[i].text);
		if (cases[i].address == NULL)
			continue;
		assert_string_equal(
			net_format((struct sockaddr *)&server.address, text), cases[i].address);
		assert_string_equal(server.interface, cases[i].interface);
	}
}

static void hosts_have_fixed_addresses(void **state)
{
	static const struct {
		const char *host;
		int family;
		const char *addresses;
	} cases[] = {
		{"one.test", AF_UNSPEC, "192.0.2.1 2001:db8::1"},
		{"ONE.test", AF_INET, "192.0.2.1"},
		{"one.test", AF_INET6, "2001:db8::1"},
		{"alias", AF_UNSPEC, "192.0.2.1"},
		{"four.test", AF_INET6, ""},
		{"hidden.test", AF_UNSPEC, ""},
		{"192.0.2.1", AF_UNSPEC, ""},
		{"one", AF_UNSPEC, ""},
	};
	(void)state;
	write_text("192.0.2.1\tone.test alias # hidden.test\n2001:db8::1 one.test\n"
		   "#192.0.2.3 hidden.test\n192.0.2.4 four.test\nnonsense hidden.test\n\n");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct addresses found;
		char all[256] = "", one[NET_ADDRESS_SIZE];
		bool listed = hosts_find(path, cases[i].host, cases[i].family, &found);
		for (int k = 0; k < found.n; k++)
			strcat(strcat(all, k > 0 ? " " : ""),
				net_format((struct sockaddr *)&found.item[k], one));
		assert_string_equal(all, cases[i].addresses);
		assert_int_equal(listed, *cases[i].addresses != '\0');
	}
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
		cmocka_unit_test(name_servers_are_read),
		cmocka_unit_test(configured_servers_are_parsed),
		cmocka_unit_test(hosts_have_fixed_addresses),
		cmocka_unit_test(a_link_local_server_is_asked),
	};
	netns_enter();
	close(mkstemp(path));
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	unlink(path);
	netns_leave();
	return failed;
}
