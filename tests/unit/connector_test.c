// SPDX-License-Identifier: MIT
/*
 * How checks connect to a name with several addresses, on virtual time. The server and the proxy are mocks;
 * tests/e2e/checks/test_matrix.py has real ones.
 *
 * A name spells its addresses, one letter for each: "sra.test" is 127.0.1.1, which is silent, 127.0.2.2, which
 * refuses, and 127.0.0.1, which accepts. "6" is ::1, which is silent too.
 */
#include "tests/unit/dns_kit.h"
#include "tests/unit/virtual_time.h"

#define SILENT_MAX (ADDRESSES_MAX + 1)

static struct kit kit;
static struct name_server names;
static struct peer server;
static int silent[2 * SILENT_MAX], n_silent;
static char resolv_conf[] = "/tmp/quorate-test-resolv.XXXXXX";

static bool spell(struct name_server *s UNUSED, const char *name, const unsigned char *q, size_t n,
	bool tcp UNUSED, struct reply *r)
{
	bool v6 = q[question_end(q, n) - 3] == 28;
	char address[NET_ADDRESS_SIZE];
	reply_begin(r, q, n, 0);
	for (int i = 0, nth = 0; name[i] != '.'; i++) {
		nth += name[i] != '6';
		snprintf(address, sizeof(address), "127.0.%d.%d", name[i] == 's' ? 1 : 2, nth);
		if ((name[i] == '6') == v6)
			reply_a(r, NULL, 60, v6 ? "::1" : name[i] == 'a' ? "127.0.0.1" : address);
	}
	return true;
}

/* A listener whose backlog is full drops every further SYN. */
static void silence(const char *ip)
{
	struct sockaddr_storage at;
	struct sockaddr *a = (struct sockaddr *)&at;
	assert_true(net_parse_literal(ip, &at));
	net_set_port(a, server.port);
	int listener = silent[n_silent++] = socket(a->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int filler = silent[n_silent++] = socket(a->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_int_equal(bind(listener, a, net_length(a)), 0);
	assert_int_equal(listen(listener, 0), 0);
	assert_int_equal(connect(filler, a, net_length(a)), 0);
	assert_int_equal(poll(&(struct pollfd){listener, POLLIN, 0}, 1, KIT_PATIENT_MS), 1);
}

#define OK    "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n"
#define CLOSE "Connection: close\r\n\r\n"
#define SQUID "Server: squid/5.7\r\nVia: 1.1 dmz (squid/5.7)\r\nX-Squid-Error: "

/* Returns the response to REQUEST, which is the NTH on its connection; NULL: the server closes it. */
static const char *response_to(const char *request, int nth)
{
	static const struct {
		const char *path, *response;
	} paths[] = {
		{"/keep ", OK "\r\n"},
		{"/move ", "HTTP/1.1 302 Found\r\nLocation: /\r\n" CLOSE},
		{"/squid-403 ", "HTTP/1.1 403 No\r\n" SQUID "ERR_ACCESS_DENIED 0\r\n" CLOSE},
		{"/squid-503 ", "HTTP/1.1 503 No\r\n" SQUID "ERR_CONNECT_FAIL 111\r\n" CLOSE},
		{"/tinyproxy ", "HTTP/1.1 403 Filtered\r\nServer: tinyproxy/1.11.1\r\n" CLOSE},
		{"/rfc9209 ",
			"HTTP/1.1 403 No\r\nProxy-Status: dmz; error=http_request_denied\r\n" CLOSE},
		{"/site ",
			"HTTP/1.1 403 No\r\nVia: 1.1 dmz\r\nProxy-Status: dmz; received-status=403\r\n" CLOSE},
		{"/site-squid ",
			"HTTP/1.1 403 No\r\n" SQUID "ERR_ACCESS_DENIED 0\r\nVia: 1.1 b\r\n" CLOSE},
	};
	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		if (strstr(request, paths[i].path) != NULL)
			return paths[i].response;
	if (strstr(request, "/drop ") != NULL && nth > 0)
		return NULL;
	if (strstr(request, "/digest ") != NULL && strstr(request, "Authorization: Digest") == NULL)
		return "HTTP/1.1 401 Who\r\nWWW-Authenticate: Digest realm=\"r\", nonce=\"n\"\r\n"
		       "Content-Length: 0\r\n" CLOSE;
	return OK CLOSE;
}

/* Responds to GET, and closes the connection after anything else. */
static void serve(int fd, void *arg UNUSED)
{
	char request[4096];
	for (int nth = 0; recv(fd, request, 1, MSG_PEEK) == 1 && request[0] == 'G'; nth++) {
		if (!peer_read_request(fd, request, sizeof(request)))
			return;
		const char *response = response_to(request, nth);
		if (response == NULL || !peer_say(fd, response) || strstr(response, CLOSE) != NULL)
			return;
	}
}

static int setup(void **state UNUSED)
{
	static const char conf[] = "nameserver 127.0.0.1\n";
	char ip[NET_ADDRESS_SIZE];
	int fd = mkstemp(resolv_conf);
	assert_int_equal(write(fd, conf, strlen(conf)), strlen(conf));
	close(fd);
	kit_open(&kit);
	name_server_start(&names, spell, false);
	engine_use_resolver(kit.engine, resolver_new_with(kit.loop, resolv_conf, names.port));
	peer_start(&server, serve, NULL);
	silence("::1");
	for (int i = 1; i <= ADDRESSES_MAX; i++) {
		snprintf(ip, sizeof(ip), "127.0.1.%d", i);
		silence(ip);
	}
	return 0;
}

static int teardown(void **state UNUSED)
{
	while (n_silent > 0)
		close(silent[--n_silent]);
	peer_stop(&server);
	kit_close(&kit);
	name_server_stop(&names);
	return unlink(resolv_conf);
}

/* Returns TEXT with the server's port for each "#", with HOST for "@", and with double quotes for single ones. */
static const char *fill(const char *text, const char *host)
{
	static char out[1024];
	char *end = out;
	for (; *text != '\0'; text++)
		if (*text == '#')
			end += sprintf(end, "%d", server.port);
		else if (*text == '@')
			end += sprintf(end, "%s.test", host);
		else
			*end++ = (char)(*text == '\'' ? '"' : *text);
	*end = '\0';
	return out;
}

/* Checks the monitor with these MEMBERS; see fill(). */
static struct result *run(const char *members, const char *host)
{
	char *text = mem_printf("{\"name\": \"a\", %s}", fill(members, host));
	json_t *in = json_loads(text, 0, NULL);
	struct problems problems = {0};
	struct monitor m;
	if (monitor_decode(in, SCHEMA_STRICT, "", &m, &problems) != 0)
		fail_msg("%s: %s: %s", text, problems.item[0].path, problems.item[0].message);
	json_decref(in);
	free(text);
	__atomic_store_n(&server.accepted, 0, __ATOMIC_SEQ_CST);
	return kit_run(&kit, m);
}

static int accepted(void)
{
	return __atomic_load_n(&server.accepted, __ATOMIC_SEQ_CST);
}

/* FAILED is the list at the end of the detail; NULL: there is none. */
static void assert_failed(const struct result *r, const char *failed)
{
	static const char label[] = "failed addresses: ";
	const char *list = r->detail != NULL ? strstr(r->detail, label) : NULL;
	assert_string_equal(list != NULL ? list + strlen(label) : "none",
		failed != NULL ? fill(failed, "") : "none");
}

static void attempts_are_staggered(void **state UNUSED)
{
	static const struct {
		const char *host, *reason, *address;
		int64_t duration_ms;
		const char *failed;
	} cases[] = {
		{"a", "ok", "127.0.0.1:#", 0, NULL},
		{"as", "ok", "127.0.0.1:#", 0, NULL},
		{"ra", "ok", "127.0.0.1:#", 0, "127.0.2.1:# (tcp.refused)"},
		{"sa", "ok", "127.0.0.1:#", 250, "127.0.1.1:# (tcp.timeout)"},
		{"6a", "ok", "127.0.0.1:#", 250, "[::1]:# (tcp.timeout)"},
		{"6sra", "ok", "127.0.0.1:#", 500,
			"[::1]:# (tcp.timeout), 127.0.1.1:# (tcp.timeout), 127.0.2.2:# (tcp.refused)"},
		{"rr", "tcp.refused", "127.0.2.2:#", 0, "127.0.2.1:# (tcp.refused)"},
		{"sr", "tcp.timeout", "127.0.1.1:#", 10000, "127.0.2.2:# (tcp.refused)"},
		{"ss", "tcp.timeout", "127.0.1.2:#", 10000, "127.0.1.1:# (tcp.timeout)"},
	};
	static const char *const monitors[] = {
		"'tcp': '@:#', 'timeout': '10s'", "'http': 'http://@:#/', 'timeout': '10s'"};
	for (size_t m = 0; m < ARRAY_LEN(monitors); m++)
		for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
			const struct result *r = run(monitors[m], cases[i].host);
			assert_reason(r, cases[i].reason);
			assert_string_equal(r->address, fill(cases[i].address, ""));
			assert_int_equal(r->duration_ms, cases[i].duration_ms);
			assert_failed(r, cases[i].failed);
		}
}

/* The mock speaks only HTTP, so most of these checks fail after they have connected. */
static void every_type_reaches_the_working_address(void **state UNUSED)
{
	static const char *const monitors[] = {
		"'tcp': '@:#'",
		"'tls': '@:#'",
		"'http': 'http://@:#/'",
		"'http': 'https://@:#/'",
		"'http': 'http://other.test/', 'request': {'connect_to': '@:#'}",
		"'redirect': 'http://@:#/'",
		"'journey': 'http://@:#/', 'steps': [{'name': 'one'}]",
		"'websocket': 'ws://@:#/'",
		"'grpc': '@:#'",
		"'dns': 'example.com', 'request': {'server': '@:#', 'transport': 'https'}",
		"'registration': 'example.com', 'request': {'whois': '@:#'}",
	};
	for (size_t i = 0; i < ARRAY_LEN(monitors); i++) {
		const struct result *r = run(monitors[i], "6sa");
		assert_failed(r, "[::1]:# (tcp.timeout), 127.0.1.1:# (tcp.timeout)");
		assert_int_equal(r->duration_ms * 1000 - r->phases.total_us, 500000);
		test_wait(kit.loop, accepted() > 0);
	}
}

#define QUICK "'expect': {'response_time': {'warning': '100ms'}"

static void times_count_the_attempt_that_won(void **state UNUSED)
{
	static const char *const monitors[] = {
		"'tcp': '@:#', " QUICK ", 'connect_time': {'warning': '100ms'}}",
		"'journey': 'http://@:#/', 'steps': [{'name': 'one', " QUICK "}}], " QUICK "}",
		"'http': 'http://@:#/move', " QUICK ", 'follow': 1}",
	};
	for (size_t i = 0; i < ARRAY_LEN(monitors); i++) {
		const struct result *r = run(monitors[i], "sa");
		assert_reason(r, "ok");
		assert_int_equal(r->phases.connect_us, 0);
		assert_int_equal(r->phases.total_us, 0);
		assert_failed(r, "127.0.1.1:# (tcp.timeout)");
	}
	assert_int_equal(kit.result.duration_ms, 500); /* two hops */
	assert_int_equal(((struct hop *)kit.result.hops.item)[1].total_us, 0);
}

static void the_last_of_many_addresses_is_tried_in_time(void **state UNUSED)
{
	const struct result *r = run("'tcp': '@:#', 'timeout': '1s'", "sssssssssssssssa");
	assert_reason(r, "ok");
	assert_int_equal(r->duration_ms, 937);
	/* The list is cut between two addresses, at the limit of released coordinators. */
	assert_in_range(strlen(r->detail), RESULT_DETAIL_MAX_BYTES - 40, RESULT_DETAIL_MAX_BYTES);
	assert_string_equal(strrchr(r->detail, ' '), " (tcp.timeout)");
}

static void a_port_is_closed_if_no_address_accepts(void **state UNUSED)
{
	static const char closed[] = "'tcp': '@:#', 'expect': {'port': 'closed'}";
	assert_reason(run(closed, "6sr"), "ok");
	assert_reason(run(closed, "6sra"), "tcp.open");
}

/* libcurl asks for a further socket in these cases. */
static void closed_connections_are_opened_again(void **state UNUSED)
{
#define STEPS(one, two)                                                                            \
	"'journey': 'http://@:#/', 'steps': [{'name': 'a', 'url': '" one                           \
	"'}, {'name': 'b', 'url': '" two "'}]"
#define DIGEST ", 'request': {'auth': {'scheme': 'digest', 'user': 'u', 'password': 'secret'}}"
	static const struct {
		const char *monitor;
		int connections;
	} cases[] = {
		{STEPS("/keep", "/keep"), 1},
		{STEPS("/", "/"), 2},
		{STEPS("/keep", "/drop"), 2},
		{"'http': 'http://@:#/digest'" DIGEST, 2},
		{STEPS("/keep", "/digest") DIGEST, 2},
	};
	/* After a response, the server has accepted the connections of earlier tests too. */
	assert_reason(run("'http': 'http://@:#/'", "a"), "ok");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct result *r = run(cases[i].monitor, "sa");
		assert_reason(r, "ok");
		assert_int_equal(r->status, 200);
		assert_int_equal(accepted(), cases[i].connections);
	}
}

static struct result *run_through(const char *proxy_host, const char *url)
{
	static char name[] = "dmz", address[64];
	static struct pair pair = {.name = name, .value = address};
	static const struct pairs proxies = {.item = &pair, .n = 1};
	char members[128];
	snprintf(address, sizeof(address), "%s", fill("http://@:#", proxy_host));
	engine_set_proxies(kit.engine, &proxies);
	snprintf(members, sizeof(members), "'http': '%s', 'request': {'proxy': 'dmz'}", url);
	return run(members, "a");
}

static void a_proxy_has_several_addresses_too(void **state UNUSED)
{
	const struct result *r = run_through("6sa", "http://@/");
	assert_reason(r, "ok");
	assert_failed(r, "[::1]:# (tcp.timeout), 127.0.1.1:# (tcp.timeout)");
	assert_reason(run_through("rr", "https://@/"), "internal.proxy");
	assert_reason(run_through("ss", "https://@/"), "internal.proxy");
	assert_reason(run_through("ss", "http://@/"), "internal.proxy");
}

static void errors_of_a_proxy_are_not_those_of_the_site(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"http://@/squid-403", "internal.proxy"},
		{"http://@/tinyproxy", "internal.proxy"},
		{"http://@/rfc9209", "internal.proxy"},
		{"http://@/squid-503", "http.proxy"},
		{"http://@/site", "http.status"},
		{"http://@/site-squid", "http.status"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_reason(run_through("a", cases[i][0]), cases[i][1]);
	assert_reason(run("'http': 'http://@:#/squid-403'", "a"), "http.status"); /* no proxy */
}

static void forbidden_addresses_are_not_tried(void **state UNUSED)
{
	kit_allow_only(&kit, "127.0.2.0/24");
	const struct result *r = run("'http': 'http://@:#/'", "6sar");
	assert_reason(r, "tcp.refused");
	assert_failed(r, NULL);
	assert_int_equal(accepted(), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(attempts_are_staggered),
		cmocka_unit_test(every_type_reaches_the_working_address),
		cmocka_unit_test(times_count_the_attempt_that_won),
		cmocka_unit_test(the_last_of_many_addresses_is_tried_in_time),
		cmocka_unit_test(a_port_is_closed_if_no_address_accepts),
		cmocka_unit_test(closed_connections_are_opened_again),
		cmocka_unit_test(a_proxy_has_several_addresses_too),
		cmocka_unit_test(errors_of_a_proxy_are_not_those_of_the_site),
		cmocka_unit_test(
			forbidden_addresses_are_not_tried), /* last: it changes the policy */
	};
	return cmocka_run_group_tests(tests, setup, teardown);
}
