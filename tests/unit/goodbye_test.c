// SPDX-License-Identifier: MIT
/* What a check says at its end, and the limits of connections that outlive their checks. The servers here are scripted;
 * test_goodbye.py has real ones. */
#include "tests/unit/check_kit.h"
#include "tests/unit/tls_kit.h"

#include "probe/engine/engine_internal.h"
#include "proto/monitor/login_services.h"
#include "proto/monitor/monitor_warnings.h"
#include "tests/unit/bound.h"

#define T(text) text, sizeof(text) - 1

static void assert_says(struct goodbye *g, enum goodbye_state state, const char *words, size_t n)
{
	assert_int_equal(g->state, state);
	assert_int_equal(g->out_bytes, n);
	assert_memory_equal(g->out, words, n);
	g->out_bytes = 0;
}

static void take_bytewise(struct goodbye *g, const char *data, size_t n)
{
	for (size_t i = 0; i < n; i++)
		goodbye_feed(g, data + i, 1);
}

static void each_protocol_has_a_goodbye(void **state UNUSED)
{
	for (int p = 0; p < STARTTLS_COUNT; p++) {
		struct starttls s = {.protocol = (enum starttls_protocol)p};
		struct goodbye g;
		goodbye_after_starttls(&g, &s, false);
		assert_int_equal(g.state == GOODBYE_NONE, p == STARTTLS_POSTGRES);
		s.reason = REASON_TLS_STARTTLS_UNEXPECTED;
		goodbye_after_starttls(&g, &s, false);
		assert_says(&g, GOODBYE_NONE, T(""));
	}
}

/* The port is how a failed handshake finds the value of request.starttls that it suggests. */
static void each_protocol_has_a_port(void **state UNUSED)
{
	for (int p = 0; p < STARTTLS_COUNT; p++) {
		int port = 1;
		while (port < 65536 && goodbye_protocol_at(port, false) != p)
			port++;
		assert_in_range(port, 1, 65535);
	}
}

static void a_port_needs_its_greeting(void **state UNUSED)
{
	static const struct {
		int port;
		bool tls;
		const char *heard;
		enum goodbye_state state;
	} cases[] = {
		{25, false, "220 mx\r\n", GOODBYE_LAST},
		{25, false, "220 mx", GOODBYE_GREETING},
		{25, false, "220-wait\r\n", GOODBYE_GREETING},
		{21, false, "220-a\r\n no code\r\n220 b\r\n", GOODBYE_LAST},
		{25, false, "SSH-2.0-x\r\n220 mx\r\n", GOODBYE_NONE},
		{465, true, "220 mx\r\n", GOODBYE_LAST},
		{465, false, "220 mx\r\n", GOODBYE_NONE},
		{993, true, "* OK ready\r\n", GOODBYE_LAST},
		{995, true, "+OK\r\n", GOODBYE_LAST},
		{2525, false, "220 mx\r\n", GOODBYE_NONE},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct goodbye g;
		goodbye_at_port(&g, cases[i].port, cases[i].tls);
		take_bytewise(&g, cases[i].heard, strlen(cases[i].heard));
		if (g.state != cases[i].state)
			fail_msg("case %zu: state %d", i, g.state);
	}
}

static void mysql_is_finished_without_a_credential(void **state UNUSED)
{
	static const char signature[4 + 64] = {64, 0, 0, 6};
	const struct starttls s = {.protocol = STARTTLS_MYSQL};
	struct goodbye g, endless;
	goodbye_after_starttls(&g, &s, true);
	assert_memory_equal(g.out + 36, "\0\0mysql_native_password", 24);
	g.out_bytes = 0;
	endless = g;
	take_bytewise(&g, T("\x17\0\0\3\xfe"
			    "caching_sha2_password\0"));
	assert_says(&g, GOODBYE_REPLY, T("\0\0\0\4"));
	take_bytewise(&g, T("\x10\0\0\5\xfe"
			    "client_ed25519\0"));
	assert_says(&g, GOODBYE_REPLY, signature, sizeof(signature));
	take_bytewise(&g, T("\7\0\0\7\0\0\0\2\0\0\0"));
	assert_says(&g, GOODBYE_LAST, T("\1\0\0\0\1"));
	for (int i = 0; i < 1000; i++)
		take_bytewise(&endless, T("\1\0\0\3\1"));
	assert_int_equal(endless.state, GOODBYE_LAST);
}

/* ---- connections */

static struct monitor monitor_of(int port, const char *request)
{
	struct problems problems = {0};
	struct monitor m;
	char *text = mem_printf(
		"{\"name\":\"x\",\"tcp\":\"127.0.0.1:%d\",\"timeout\":\"30s\",\"request\":%s}",
		port, request);
	json_t *in = json_loads(text, 0, NULL);
	assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems), 0);
	json_decref(in);
	free(text);
	return m;
}

/* The kernel accepts the connections, and no program ever closes them. */
static void silent_servers_delay_no_result_and_are_limited(void **state UNUSED)
{
	const struct engine_limits limits = {.in_flight_max = 3,
		.per_second = 1000,
		.per_destination = 1000,
		.body_max_bytes = 1000};
	struct kit kit;
	int port, fd = peer_listen(&port);
	struct monitor m = monitor_of(port, "{\"dialogue\":[{\"send\":\"x\"}]}");
	struct job *job = job_new(&m, 1);
	kit_open_with(&kit, &limits);
	for (int i = 1; i <= 5; i++) {
		engine_run(kit.engine, job, 0, kit_done_cb, &kit);
		loop_run(kit.loop);
		assert_reason(&kit.result, "ok");
		assert_in_range(kit.engine->closings.n, 1, 3);
	}
	int64_t before_us = clock_now_us();
	closings_wait(kit.engine);
	assert_int_equal(kit.engine->closings.n, 0);
	assert_bound("closing, ms", (double)(clock_now_us() - before_us) / 1000,
		CLOSING_LINGER_US / 1000.0 + 500);
	job_unref(job);
	kit_close(&kit);
	close(fd);
}

static void run_once(struct kit *k, struct monitor m)
{
	struct job *job = job_new(&m, 1);
	engine_run(k->engine, job, 0, kit_done_cb, k);
	job_unref(job);
	loop_run(k->loop);
}

/* Closes the server's direction of FD, lets the probe finish, and fails if it has reset the connection. */
static void assert_ends_normally(struct kit *k, int fd)
{
	int error;
	socklen_t n = sizeof(error);
	assert_int_equal(shutdown(fd, SHUT_WR), 0);
	closings_wait(k->engine);
	assert_int_equal(getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &n), 0);
	assert_int_equal(error, 0);
	close(fd);
}

static void greet(void *arg)
{
	int *fd = arg;
	fd[1] = accept(fd[0], NULL, NULL);
	assert_true(peer_say(fd[1], "hello, this is no TLS\n"));
}

/* The server sends a banner during the check, and more after it. */
static void no_check_resets_its_connection(void **state UNUSED)
{
	static const char *const requests[] = {
		"{}", "{\"tls\":true}", "{\"dialogue\":[{\"expect\":\"hello\"}]}"};
	struct kit kit;
	kit_open(&kit);
	for (size_t i = 0; i < ARRAY_LEN(requests); i++) {
		int port, fd[2] = {peer_listen(&port), -1};
		struct timer server;
		timer_init(&server, kit.loop, greet, fd);
		if (i > 0)
			timer_set(&server, 0);
		run_once(&kit, monitor_of(port, requests[i]));
		timer_clear(&server);
		if (fd[1] == -1)
			greet(fd);
		assert_true(peer_say(fd[1], "more\n"));
		assert_ends_normally(&kit, fd[1]);
		close(fd[0]);
	}
	kit_close(&kit);
}

/* The attempt is connected before the loop has looked at it, like one that loses a race narrowly. */
static void an_abandoned_attempt_is_not_reset(void **state UNUSED)
{
	struct kit kit;
	int port, fd[2] = {peer_listen(&port), -1};
	struct monitor m = monitor_of(port, "{}");
	struct job *job = job_new(&m, 1);
	char byte;
	kit_open(&kit);
	engine_run(kit.engine, job, 0, kit_done_cb, &kit);
	job_unref(job);
	greet(fd);
	kit_close(&kit);
	assert_int_equal(read(fd[1], &byte, 1), 0);
	close(fd[1]);
	close(fd[0]);
}

static int checks_seen_of_five(const char *greeting, size_t n)
{
	struct kit kit;
	int port, fd = peer_listen(&port), seen = 0;
	struct monitor m = monitor_of(port, "{}");
	struct job *job = job_new(&m, 1);
	kit_open(&kit);
	for (int i = 0; i < 5; i++) {
		engine_run(kit.engine, job, 0, kit_done_cb, &kit);
		loop_run(kit.loop);
		assert_reason(&kit.result, "ok");
		if (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, i == 0 ? -1 : 0) == 0)
			continue;
		int one = accept(fd, NULL, NULL);
		(void)send(one, greeting, n, MSG_NOSIGNAL);
		close(one);
		closings_wait(kit.engine);
		seen++;
		m = monitor_of(port, "{}");
		job_unref(job);
		job = job_new(&m, 2); /* as for `quorate test`, or after an edit */
	}
	job_unref(job);
	kit_close(&kit);
	close(fd);
	return seen;
}

/* A check whose process is held up for 200 ms does reach the server, so one check that does not is enough. */
static void a_server_with_a_known_greeting_sees_no_further_check(void **state UNUSED)
{
	assert_in_range(checks_seen_of_five(T("\7\0\0\0\n9.6.0\0")), 1, 4);
	assert_in_range(checks_seen_of_five(T("SSH-2.0-x\r\n")), 1, 4);
	assert_int_equal(login_service_of_greeting(T("hello\n")), LOGIN_SERVICE_NONE);
	assert_int_equal(login_service_of_greeting("SSH-", 3), LOGIN_SERVICE_NONE);
}

static void a_recognized_service_never_gets_a_bare_close(void **state UNUSED)
{
	for (int port = 1; port < 65536; port++) {
		struct goodbye g;
		goodbye_at_port(&g, port, false);
		goodbye_feed(&g, T("220 x\r\n"));
		assert_int_equal(login_service_needs_half_open(port, LOGIN_SERVICE_SMTP),
			g.state != GOODBYE_LAST);
		assert_true(login_service_needs_half_open(port, LOGIN_SERVICE_SSH));
	}
}

/* The monitors of a service get no samples. */
static void the_default_greeting_makes_no_service_of_a_port(void **state UNUSED)
{
	static const struct {
		const char *check;
		enum login_service service;
	} rows[] = {
		{"\"tcp\":\"a:25\",\"request\":{\"dialogue\":[]}", LOGIN_SERVICE_NONE},
		{"\"tcp\":\"a:25\",\"request\":{\"dialogue\":[{\"expect_regex\":\"^220\"}]}",
			LOGIN_SERVICE_NONE},
		{"\"tcp\":\"a:25\",\"request\":{\"dialogue\":[{\"expect\":\"220\"}]}",
			LOGIN_SERVICE_SMTP},
		{"\"tcp\":\"a:2525\",\"request\":{\"dialogue\":[{\"expect_regex\":\"^220\"}]}",
			LOGIN_SERVICE_SMTP},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems problems = {0};
		struct monitor m;
		char *text = mem_printf("{\"name\":\"x\",%s}", rows[i].check);
		json_t *in = json_loads(text, 0, NULL);
		assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems), 0);
		assert_int_equal(login_service_of_monitor(&m), rows[i].service);
		monitor_clear(&m);
		json_decref(in);
		free(text);
	}
}

static void checks_that_a_server_counts_get_a_warning(void **state UNUSED)
{
	static const struct {
		const char *check, *setting; /* NULL: no warning */
	} rows[] = {
		{"\"tcp\":\"a:22\"", NULL},
		{"\"tls\":\"a:22\"", "SSH"},
		{"\"tcp\":\"a:2222\",\"request\":{\"dialogue\":[{\"expect_regex\":\"^SSH-\"}]}",
			"SSH"},
		{"\"tcp\":\"a:5901\"", NULL},
		{"\"tcp\":\"a:5901\",\"request\":{\"dialogue\":[{\"expect\":\"RFB\"}]}",
			"TigerVNC"},
		{"\"tcp\":\"a:993\"", NULL},
		{"\"tls\":\"a:993\"", "Dovecot"},
		{"\"tls\":\"a:1110\",\"request\":{\"starttls\":\"pop3\"}", "Dovecot"},
		{"\"tcp\":\"a:143\",\"request\":{\"dialogue\":[{\"send\":\"a LOGIN b c\"}]}", NULL},
		{"\"tls\":\"a:465\"", NULL},
		{"\"tcp\":\"db:3306\"", NULL},
		{"\"tls\":\"db:443\"", NULL},
		{"\"tls\":\"db:3306\"", "max_connect_errors"},
		{"\"tcp\":\"db:3306\",\"request\":{\"tls\":true}", "max_connect_errors"},
		{"\"tcp\":\"db:3306\",\"request\":{\"dialogue\":[{\"expect\":\"a\"}]}",
			"max_connect_errors"},
		{"\"tls\":\"db:3306\",\"request\":{\"starttls\":\"mysql\"}",
			"max_connection_delay"},
		{"\"tcp\":\"db:3307\",\"request\":{\"starttls\":\"mysql\"}",
			"max_connection_delay"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems problems = {0};
		struct monitor m;
		char *text = mem_printf("{\"name\":\"x\",%s}", rows[i].check);
		json_t *in = json_loads(text, 0, NULL);
		assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems), 0);
		monitor_warn_of_check(&m, "", &problems);
		assert_int_equal(problems.n, rows[i].setting != NULL);
		if (rows[i].setting != NULL)
			assert_non_null(strstr(problems.item[0].message, rows[i].setting));
		monitor_clear(&m);
		json_decref(in);
		free(text);
	}
}

struct impostor {
	struct pki_cert own;
	int version;
	char heard[64];
	bool saw_certificate;
};

static int accept_any(int ok UNUSED, X509_STORE_CTX *ctx UNUSED)
{
	return 1;
}

static void serve_pop3(int fd, void *arg)
{
	struct impostor *s = arg;
	char line[6];
	SSL_CTX *ctx = tls_server(&s->own, NULL);
	SSL_CTX_set_max_proto_version(ctx, s->version);
	SSL_CTX_set_verify(ctx, SSL_VERIFY_PEER, accept_any);
	SSL *ssl = SSL_new(ctx);
	SSL_set_fd(ssl, fd);
	if (peer_say(fd, "+OK\r\n") && recv(fd, line, sizeof(line), MSG_WAITALL) > 0 &&
		peer_say(fd, "+OK\r\n") && SSL_accept(ssl) == 1)
		(void)SSL_read(ssl, s->heard, sizeof(s->heard) - 1);
	s->saw_certificate = SSL_get0_peer_certificate(ssl) != NULL;
	SSL_free(ssl);
	SSL_CTX_free(ctx);
}

static char *pem_of(const struct pki_cert *cert)
{
	BIO *bio = BIO_new(BIO_s_mem());
	char *data;
	PEM_write_bio_X509(bio, cert->x509);
	PEM_write_bio_PrivateKey(bio, cert->key, NULL, NULL, 0, NULL, NULL);
	long n = BIO_get_mem_data(bio, &data);
	char *text = mem_strndup(data, (size_t)n);
	BIO_free(bio);
	return text;
}

static void a_rejected_server_gets_nothing_but_the_goodbye(void **state UNUSED)
{
	struct pki_cert own = pki_make("own", "IP:127.0.0.1", NULL, -PKI_DAY, 90 * PKI_DAY);
	struct kit kit;
	kit_open(&kit);
	for (int i = 0; i < 4; i++) {
		struct impostor server = {
			.own = own, .version = i % 2 ? TLS1_2_VERSION : TLS1_3_VERSION};
		struct peer peer;
		bool verify = i < 2; /* without it, the same monitor does send both */
		peer_start(&peer, serve_pop3, &server);
		struct monitor m = monitor_of(peer.port,
			"{\"starttls\":\"pop3\",\"dialogue\":[{\"send\":\"PASS x\\r\\n\"},{\"expect\":\"+OK\"}]}");
		m.request->verify = verify;
		m.request->client_certificate.value = pem_of(&own);
		const struct result *r = kit_run(&kit, m);
		peer_stop(&peer);
		assert_reason(r, verify ? "tls.self_signed" : "tcp.closed_early");
		assert_string_equal(server.heard, verify ? "QUIT\r\n" : "PASS x\r\n");
		assert_int_equal(server.saw_certificate, !verify);
	}
	kit_close(&kit);
	pki_free(&own);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_protocol_has_a_goodbye),
		cmocka_unit_test(each_protocol_has_a_port),
		cmocka_unit_test(a_port_needs_its_greeting),
		cmocka_unit_test(mysql_is_finished_without_a_credential),
		cmocka_unit_test(silent_servers_delay_no_result_and_are_limited),
		cmocka_unit_test(no_check_resets_its_connection),
		cmocka_unit_test(an_abandoned_attempt_is_not_reset),
		cmocka_unit_test(a_server_with_a_known_greeting_sees_no_further_check),
		cmocka_unit_test(a_recognized_service_never_gets_a_bare_close),
		cmocka_unit_test(the_default_greeting_makes_no_service_of_a_port),
		cmocka_unit_test(checks_that_a_server_counts_get_a_warning),
		cmocka_unit_test(a_rejected_server_gets_nothing_but_the_goodbye),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
