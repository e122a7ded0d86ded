// SPDX-License-Identifier: MIT
/* Addresses and targets by table. */
#include "tests/unit/check_kit.h"

#include "tests/unit/bound.h"

#include "probe/net/net.h"

static void targets(void **state)
{
	static const struct {
		const char *target, *host;
		int port; /* 0: refused */
	} cases[] = {{"host.test:80", "host.test", 80}, {"192.0.2.1:1", "192.0.2.1", 1},
		{"[2001:db8::1]:65535", "[2001:db8::1]", 65535}, {"host.test", NULL, 0},
		{"host.test:", NULL, 0}, {":80", NULL, 0}, {"host.test:0", NULL, 0},
		{"host.test:65536", NULL, 0}, {"host.test:-1", NULL, 0}, {"host.test:8o", NULL, 0},
		{"host.test:000080", NULL, 0}, {"2001:db8::1:80", NULL, 0}, {"", NULL, 0}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char host[NET_HOST_SIZE];
		int port = 0, rc = net_split_target(cases[i].target, host, &port);
		if ((rc == 0) != (cases[i].port != 0))
			fail_msg("'%s' gave %d", cases[i].target, rc);
		if (rc != 0)
			continue;
		assert_string_equal(host, cases[i].host);
		assert_int_equal(port, cases[i].port);
	}
}

static void addresses_as_text(void **state)
{
	static const struct {
		const char *text;
		int port;
		const char *formatted; /* NULL: no address */
	} cases[] = {{"192.0.2.1", 0, "192.0.2.1"}, {"192.0.2.1", 443, "192.0.2.1:443"},
		{"0.0.0.0", 9, "0.0.0.0:9"}, {"255.255.255.255", 65535, "255.255.255.255:65535"},
		{"10.100.9.209", 10, "10.100.9.209:10"}, {"2001:db8::1", 0, "2001:db8::1"},
		{"[2001:DB8::1]", 443, "[2001:db8::1]:443"},
		{"::ffff:192.0.2.1", 1, "[::ffff:192.0.2.1]:1"}, {"192.0.2", 0, NULL},
		{"host", 0, NULL}, {"", 0, NULL}, {"[]", 0, NULL}, {"[192.0.2.1]", 0, NULL},
		{"[::1", 0, NULL}, {"::1]", 0, NULL}, {"fe80::1%lo", 0, NULL}, {"0x7f.1", 0, NULL}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct sockaddr_storage a;
		char text[NET_ADDRESS_SIZE];
		bool is = net_parse_literal(cases[i].text, &a);
		if (is != (cases[i].formatted != NULL))
			fail_msg("'%s' gave %d", cases[i].text, is);
		if (!is)
			continue;
		net_set_port((struct sockaddr *)&a, cases[i].port);
		assert_string_equal(net_format((struct sockaddr *)&a, text), cases[i].formatted);
	}
}

static void a_literal_keeps_its_text(void **state)
{
	static const struct {
		const char *text, *kept;
		int family;
	} cases[] = {{"192.0.2.1", "192.0.2.1", AF_INET},
		{"[2001:DB8::1]", "2001:db8::1", AF_INET6},
		{"1111:2222:3333:4444:5555:6666:7777:8888",
			"1111:2222:3333:4444:5555:6666:7777:8888", AF_INET6},
		{"::ffff:255.255.255.255", "255.255.255.255", AF_INET}, {"host.test", NULL, 0},
		{"192.0.2.1:80", NULL, 0}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct net_literal *l = net_literal_new(cases[i].text);
		assert_int_equal(l != NULL, cases[i].kept != NULL);
		if (l == NULL)
			continue;
		assert_string_equal(l->text, cases[i].kept);
		assert_int_equal(l->bytes, strlen(cases[i].kept));
		assert_int_equal(l->address.any.sa_family, cases[i].family);
		free(l);
	}
}

static void the_kernel_knows_when_it_was_connected(void **state)
{
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t n = sizeof(a);
	int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	(void)state;
	assert_int_equal(bind(listener, (struct sockaddr *)&a, n), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&a, &n), 0);
	assert_int_equal(listen(listener, 1), 0);
	assert_int_equal(net_connected_in_us(-1), -1);
	assert_int_equal(net_connected_in_us(fd), -1); /* not yet */
	assert_int_equal(connect(fd, (struct sockaddr *)&a, n), 0);
	int64_t took_us = net_connected_in_us(fd);
	assert_true(took_us > 0);
	assert_bound("connect, us", took_us, 999999);
	close(fd);
	close(listener);
}

static void unread_bytes_do_not_count(void **state)
{
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t n = sizeof(a);
	char data[1000] = "";
	int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	(void)state;
	assert_int_equal(bind(listener, (struct sockaddr *)&a, n), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&a, &n), 0);
	assert_int_equal(listen(listener, 1), 0);
	assert_int_equal(connect(fd, (struct sockaddr *)&a, n), 0);
	int server = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	assert_int_equal(write(server, data, sizeof(data)), sizeof(data));
	assert_int_equal(recv(fd, data, sizeof(data), MSG_PEEK | MSG_WAITALL), sizeof(data));
	assert_int_equal(net_bytes_read(fd), 0);
	assert_int_equal(read(fd, data, 300), 300);
	assert_int_equal(net_bytes_read(fd), 300);
	close(server);
	close(fd);
	close(listener);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(targets),
		cmocka_unit_test(addresses_as_text),
		cmocka_unit_test(a_literal_keeps_its_text),
		cmocka_unit_test(the_kernel_knows_when_it_was_connected),
		cmocka_unit_test(unread_bytes_do_not_count),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
