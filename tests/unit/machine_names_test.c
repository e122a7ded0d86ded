// SPDX-License-Identifier: MIT
/* resolv.conf and hosts as tools and people write them */
#include "tests/unit/check_kit.h"

#include "probe/net/hosts_cache.h"
#include "probe/net/machine_names.h"

static char path[] = "/tmp/quorate-test-names.XXXXXX";

static void write_text(const char *text)
{
	FILE *f = fopen(path, "we");
	assert_non_null(f);
	fputs(text, f);
	assert_int_equal(fclose(f), 0);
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

static void the_copy_of_hosts_follows_the_file(void **state)
{
	struct hosts_cache c = {0};
	(void)state;
	write_text("192.0.2.1 One.test\n");
	assert_true(hosts_cache_may_have(&c, path, "one.test"));
	assert_false(hosts_cache_may_have(&c, path, "other.test"));
	write_text("192.0.2.1 other.test\n");
	assert_true(hosts_cache_may_have(&c, path, "other.test"));
	assert_false(hosts_cache_may_have(&c, path, "one.test"));
	assert_int_equal(truncate(path, 1 << 20), 0); /* too large to keep */
	assert_true(hosts_cache_may_have(&c, path, "one.test"));
	hosts_cache_clear(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(name_servers_are_read),
		cmocka_unit_test(configured_servers_are_parsed),
		cmocka_unit_test(hosts_have_fixed_addresses),
		cmocka_unit_test(the_copy_of_hosts_follows_the_file),
	};
	close(mkstemp(path));
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	unlink(path);
	return failed;
}
