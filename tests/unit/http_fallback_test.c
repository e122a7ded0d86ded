// SPDX-License-Identifier: MIT
/* The times and votes of checks that repeat a request with HTTP/1.1. The server is scripted, so that it runs on virtual time;
 * test_tolerance.py has nginx and Apache. */
#include "tests/unit/check_kit.h"
#include "tests/unit/tls_kit.h"
#include "tests/unit/virtual_time.h"

#include <netinet/tcp.h>

#define FORBIDDEN "http.forbidden_header"
#define NO_VOTE   "internal.limit"
#define HANGS     11 /* seconds; the timeout is 10 */

enum fault { HEALTHY, UPGRADE, RESETS_HTTP2, BAD_GATEWAY };

/* One check of a history. */
struct row {
	int after_s; /* the pause before it */
	enum fault fault;
	int takes_s; /* for each response */
	int requests;
	const char *reasons; /* several, if it depends on the version of libcurl */
};

struct site {
	SSL_CTX *ctx;
	const struct row *_Atomic row;
	_Atomic int requests;
	int open[32]; /* connections stay open, because a journey keeps its first one */
	size_t n_open;
};

static int choose_first(SSL *ssl UNUSED, const unsigned char **out, unsigned char *out_bytes,
	const unsigned char *in, unsigned in_bytes UNUSED, void *arg UNUSED)
{
	*out = in + 1;
	*out_bytes = in[0];
	return SSL_TLSEXT_ERR_OK;
}

static void work(int seconds)
{
	static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
	static pthread_cond_t never = PTHREAD_COND_INITIALIZER;
	struct timespec until = virtual_timespec(clock_now_us() + seconds * VIRTUAL_SECOND_US);
	pthread_mutex_lock(&mutex);
	while (pthread_cond_timedwait(&never, &mutex, &until) == 0)
		;
	pthread_mutex_unlock(&mutex);
}

#define SEND(text) (void)SSL_write(ssl, text, sizeof(text) - 1)
#define SETTINGS   "\0\0\0\4\0\0\0\0\0"

/* The frames are HEADERS with status 200, and RST_STREAM with PROTOCOL_ERROR. */
static void respond(SSL *ssl, enum fault fault)
{
	const unsigned char *protocol;
	unsigned n;
	SSL_get0_alpn_selected(ssl, &protocol, &n);
	bool http2 = n == strlen("h2");
	if (http2 && fault == UPGRADE)
		SEND(SETTINGS "\0\0\15\1\5\0\0\0\1\210\0\7upgrade\2h2");
	else if (http2 && fault == RESETS_HTTP2)
		SEND(SETTINGS "\0\0\4\3\0\0\0\0\1\0\0\0\1");
	else if (http2)
		SEND(SETTINGS "\0\0\1\1\5\0\0\0\1\210");
	else if (fault == UPGRADE)
		SEND("HTTP/1.1 200 OK\r\nUpgrade: h2\r\nContent-Length: 0\r\n\r\n");
	else if (fault == BAD_GATEWAY)
		SEND("HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n");
	else
		SEND("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
}

static void serve(int fd, void *arg)
{
	struct site *site = arg;
	SSL *ssl = SSL_new(site->ctx);
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	SSL_set_fd(ssl, fd);
	if (SSL_accept(ssl) == 1) {
		site->requests++;
		work(site->row->takes_s);
		respond(ssl, site->row->fault);
		ensure(site->n_open < ARRAY_LEN(site->open));
		site->open[site->n_open++] = dup(fd);
	}
	SSL_free(ssl);
}

static struct job *job_of(const char *type, int port)
{
	struct problems problems = {0};
	struct monitor m;
	json_t *in = json_pack("{ss so ss s{sb}}", "name", "x", type,
		json_sprintf("https://127.0.0.1:%d/", port), "timeout", "10s", "request", "verify",
		false);
	if (strcmp(type, "journey") == 0)
		json_object_set_new(in, "steps", json_pack("[{ss}]", "name", "page"));
	assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems), 0);
	json_decref(in);
	return job_new(&m, 1);
}

static void play_with(const char *type, struct site *site, const struct row *rows, size_t n)
{
	struct kit kit;
	struct peer peer;
	const struct result *r = &kit.result;
	kit_open(&kit);
	peer_start(&peer, serve, site);
	struct job *job = job_of(type, peer.port);
	for (size_t i = 0; i < n; i++) {
		test_spend_us(rows[i].after_s * VIRTUAL_SECOND_US);
		test_settle(kit.loop);
		site->row = &rows[i];
		site->requests = 0;
		engine_run(kit.engine, job, 0, kit_done_cb, &kit);
		loop_run(kit.loop);
		const char *reason = reason_code((enum reason)r->reason);
		if (strstr(rows[i].reasons, reason) == NULL || site->requests != rows[i].requests)
			fail_msg("%s, row %zu: %d requests, %s: %s", type, i, site->requests,
				reason, r->detail);
		assert_in_range(r->duration_ms, 0, 10100);
		if (r->verdict == VERDICT_WARNING) {
			/* The probe deducts its own delay, which the kernel measures in real time. */
			assert_in_range(
				r->phases.total_us, 1, rows[i].takes_s * VIRTUAL_SECOND_US + 99999);
			assert_in_range(r->phases.first_byte_us, 0, r->phases.total_us);
		}
	}
	job_unref(job);
	kit_close(&kit);
	peer_stop(&peer);
	while (site->n_open > 0)
		close(site->open[--site->n_open]);
}

static void play(const struct row *rows, size_t n)
{
	static const char *const types[] = {"http", "redirect", "journey"};
	struct pki_cert own = pki_make("own", "IP:127.0.0.1", NULL, -PKI_DAY, 90 * PKI_DAY);
	struct site site = {.ctx = tls_server(&own, NULL)};
	SSL_CTX_set_alpn_select_cb(site.ctx, choose_first, NULL);
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		play_with(types[i], &site, rows, n);
	SSL_CTX_free(site.ctx);
	pki_free(&own);
}

static void http2_is_tried_hourly_and_its_time_does_not_count(void **state UNUSED)
{
	static const struct row rows[] = {
		{0, UPGRADE, 2, 2, FORBIDDEN},
		{60, UPGRADE, 2, 1, FORBIDDEN},
		{3500, UPGRADE, 2, 1, FORBIDDEN},
		{60, UPGRADE, 2, 2, FORBIDDEN},
		{60, UPGRADE, HANGS, 1, "http.timeout"},
		{3600, HEALTHY, 2, 1, "ok"},
	};
	play(rows, ARRAY_LEN(rows));
}

static void a_check_that_was_cut_short_is_followed_by_a_vote(void **state UNUSED)
{
	static const struct row rows[] = {
		{0, UPGRADE, 6, 2, NO_VOTE},
		{7200, UPGRADE, 6, 1, FORBIDDEN},
		{60, UPGRADE, 6, 1, FORBIDDEN},
		{3600, UPGRADE, 6, 2, NO_VOTE},
		{60, UPGRADE, HANGS, 1, "http.timeout"},
		{60, BAD_GATEWAY, 1, 1, "http.status"},
		{60, UPGRADE, 6, 1, FORBIDDEN},
	};
	play(rows, ARRAY_LEN(rows));
}

static void another_fault_of_a_slow_page_is_still_down(void **state UNUSED)
{
	static const struct row rows[] = {
		{0, RESETS_HTTP2, 6, 2, NO_VOTE},
		{60, RESETS_HTTP2, 6, 1, "ok"},
		{60, RESETS_HTTP2, 6, 2, "http.protocol http.no_response"},
		{7200, RESETS_HTTP2, 6, 2, "http.protocol http.no_response"},
		{60, HEALTHY, 6, 1, "ok"},
		{60, UPGRADE, 6, 2, NO_VOTE},
		{60, UPGRADE, 6, 1, FORBIDDEN},
	};
	play(rows, ARRAY_LEN(rows));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(http2_is_tried_hourly_and_its_time_does_not_count),
		cmocka_unit_test(a_check_that_was_cut_short_is_followed_by_a_vote),
		cmocka_unit_test(another_fault_of_a_slow_page_is_still_down),
	};
	signal(SIGPIPE, SIG_IGN);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
