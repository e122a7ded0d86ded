// SPDX-License-Identifier: MIT
/*
 * Connections that outlive their checks. libcurl 8.9 and later waits in the background for the server's close_notify;
 * earlier versions close the socket at once. AddressSanitizer reports a callback that uses the memory of a finished check.
 */
#include "tests/unit/check_kit.h"
#include "tests/unit/tls_kit.h"
#include "tests/unit/size.h"

#include "probe/tls/tls_setup.h"
#include "proto/schema/yaml.h"

#define CHECKS_MAX 80 /* more than the engine keeps of finished checks */
#define FD_MAX     1024

/* What the server does after all checks have ended. */
enum ending { CLOSE_NOTIFY, SILENCE };

static struct kit kit;
static SSL_CTX *server_ctx;

struct server {
	int fd, port, n;
	SSL *ssl[CHECKS_MAX];
	int client_port[CHECKS_MAX];
	const char *headers;
};

static int group_setup(void **state UNUSED)
{
	const struct engine_limits limits = {.in_flight_max = 2 * CHECKS_MAX,
		.per_second = 100000,
		.per_destination = 100000,
		.body_max_bytes = 100000};
	struct pki_cert leaf = pki_make("a.test", "DNS:a.test", NULL, -PKI_DAY, 90 * PKI_DAY);
	signal(SIGPIPE, SIG_IGN);
	server_ctx = tls_server(&leaf, NULL);
	pki_free(&leaf);
	kit_open_with(&kit, &limits);
	return 0;
}

static int group_teardown(void **state UNUSED)
{
	kit_close(&kit);
	SSL_CTX_free(server_ctx);
	return 0;
}

/* Responds only when it has all requests, so that the checks end together. */
static void *serve(void *arg)
{
	struct server *s = arg;
	char text[4096];
	for (int i = 0; i < s->n; i++) {
		struct sockaddr_in from = {0};
		int fd = accept(s->fd, (struct sockaddr *)&from, &(socklen_t){sizeof(from)});
		s->client_port[i] = ntohs(from.sin_port);
		s->ssl[i] = SSL_new(server_ctx);
		SSL_set_fd(s->ssl[i], fd);
		if (SSL_accept(s->ssl[i]) == 1)
			(void)SSL_read(s->ssl[i], text, sizeof(text));
	}
	int n = snprintf(
		text, sizeof(text), "HTTP/1.1 200 OK\r\n%sContent-Length: 2\r\n\r\nok", s->headers);
	for (int i = 0; i < s->n; i++)
		(void)SSL_write(s->ssl[i], text, n);
	return NULL;
}

static bool client_has_sockets(const struct server *s)
{
	for (int fd = 0; fd < FD_MAX; fd++) {
		struct sockaddr_in own = {0};
		if (getsockname(fd, (struct sockaddr *)&own, &(socklen_t){sizeof(own)}) == -1 ||
			own.sin_family != AF_INET)
			continue;
		for (int i = 0; i < s->n; i++)
			if (ntohs(own.sin_port) == s->client_port[i])
				return true;
	}
	return false;
}

static void stop_loop(void *arg UNUSED)
{
	loop_stop(kit.loop);
}

/* Each turn closes at least one socket, because their events have already happened. */
static void assert_all_are_closed(const struct server *s)
{
	struct timer turn;
	timer_init(&turn, kit.loop, stop_loop, NULL);
	for (int i = 0; i < 10 * CHECKS_MAX && client_has_sockets(s); i++) {
		timer_set(&turn, 1);
		loop_run(kit.loop);
	}
	timer_clear(&turn);
	assert_false(client_has_sockets(s));
}

static void on_result(void *arg, struct job *job UNUSED, struct result *result)
{
	int *left = arg;
	result_clear(&kit.result);
	kit.result = *result;
	memset(result, 0, sizeof(*result));
	if (--*left == 0)
		loop_stop(kit.loop);
}

static const struct type {
	const char *before_port, *after_port, *headers, *reason;
} types[] = {
	{"http: 'https://127.0.0.1:", "/', request: {verify: false}", "", "ok"},
	{"journey: 'https://127.0.0.1:", "/', request: {verify: false}, steps: [{name: a}]", "",
		"ok"},
	{"journey: 'https://127.0.0.1:", "/', request: {verify: false}, steps: [{name: a}]",
		"Connection: close\r\n", "ok"},
	{"dns: a.test, request: {verify: false, server: 'https://127.0.0.1:", "/dns-query'}",
		"Content-Type: application/dns-message\r\n", "dns.bad_response"},
};

static void start_check(const struct type *type, int port, int *left)
{
	char text[256];
	struct yaml_error error;
	struct yaml_doc *doc;
	struct problems problems = {0};
	struct monitor m;
	snprintf(text, sizeof(text), "{name: x, timeout: 30s, %s%d%s}", type->before_port, port,
		type->after_port);
	assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
	assert_int_equal(monitor_decode(yaml_root(doc), SCHEMA_STRICT, "", &m, &problems), 0);
	yaml_doc_free(doc);
	struct job *job = job_new(&m, 7);
	engine_run(kit.engine, job, 3, on_result, left);
	job_unref(job);
}

static void run_checks(const struct type *type, int n, enum ending ending)
{
	struct server s = {.n = n, .headers = type->headers};
	pthread_t thread;
	int left = n;
	s.fd = peer_listen(&s.port);
	assert_int_equal(listen(s.fd, CHECKS_MAX), 0);
	assert_int_equal(pthread_create(&thread, NULL, serve, &s), 0);
	for (int i = 0; i < n; i++)
		start_check(type, s.port, &left);
	loop_run(kit.loop);
	assert_reason(&kit.result, type->reason);
	pthread_join(thread, NULL);
	for (int i = 0; i < n && ending == CLOSE_NOTIFY; i++)
		(void)SSL_shutdown(s.ssl[i]);
	assert_all_are_closed(&s);
	for (int i = 0; i < n; i++) {
		close(SSL_get_fd(s.ssl[i]));
		SSL_free(s.ssl[i]);
	}
	ERR_clear_error();
	close(s.fd);
}

static void a_close_notify_arrives_after_the_check(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		run_checks(&types[i], 1, CLOSE_NOTIFY);
}

static void many_checks_end_together(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (!test_skips(i, ARRAY_LEN(types)))
			run_checks(&types[i], CHECKS_MAX, CLOSE_NOTIFY);
}

static void a_server_that_never_closes_keeps_no_socket_open(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		run_checks(&types[i], 1, SILENCE);
}

/* Does not depend on the version of libcurl: a fatal alert, or a certificate, arrives after the check was freed. */
static void a_connection_does_not_use_its_cleared_check(void **state UNUSED)
{
	static const bool handshake_first[] = {true, false};
	for (size_t i = 0; i < ARRAY_LEN(handshake_first); i++) {
		unsigned long error;
		char byte;
		struct cert_check *check = mem_alloc(sizeof(*check));
		SSL_CTX *ctx = SSL_CTX_new(TLS_client_method());
		cert_check_init(check, "a.test", !handshake_first[i]);
		tls_setup_attach(engine_certs(kit.engine), ctx, check);
		SSL *client = SSL_new(ctx), *server = SSL_new(server_ctx);
		SSL_CTX_free(ctx);
		tls_join(client, server);
		if (handshake_first[i])
			assert_true(tls_handshake(client, server, &error));
		cert_check_clear(check);
		free(check);
		if (handshake_first[i]) {
			static const char bad_record[] = "\x17\x03\x03\x00\x20"
							 "0123456789abcdef0123456789abcdef";
			BIO_write(SSL_get_wbio(client), bad_record, sizeof(bad_record) - 1);
			assert_true(SSL_read(server, &byte, 1) <= 0);
			ERR_clear_error();
			assert_true(SSL_read(client, &byte, 1) <= 0);
			assert_int_equal(ERR_GET_REASON(ERR_peek_last_error()),
				SSL_R_SSLV3_ALERT_BAD_RECORD_MAC);
		} else {
			assert_false(tls_handshake(client, server, &error));
		}
		ERR_clear_error();
		SSL_free(client);
		SSL_free(server);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_close_notify_arrives_after_the_check),
		cmocka_unit_test(many_checks_end_together),
		cmocka_unit_test(a_server_that_never_closes_keeps_no_socket_open),
		cmocka_unit_test(a_connection_does_not_use_its_cleared_check),
	};
	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
