// SPDX-License-Identifier: MIT
/*
 * The egress filter for a transfer through a proxy. The proxy of this test notes for which addresses it is asked for a tunnel, answers as each case says,
 * and is the server behind the tunnel itself: nothing connects to the addresses.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/virtual_time.h"

#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/curl_loop.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define CONNECTIONS_MAX 24
#define TIMEOUT_MS      1200

struct stage {
	struct loop *loop;
	struct curl_loop *curl;
	struct proxy proxy;
	struct egress_rules rules;
	struct loop_fd listener, connection[CONNECTIONS_MAX];
	int n_connections;
	const int *status; /* of the answers to CONNECT, each for one; 0: there is no answer */
	struct buf asked;  /* what the proxy was asked for, for example "192.0.2.1:80 " */
	struct buf hosts;  /* what stood in the header Host of the requests behind the tunnels */
	bool server_hangs; /* behind a tunnel */
	int port;          /* of the server */
	CURLcode code;
};

/* ---- the proxy */

static void answer(struct stage *s, int fd, const char *request)
{
	char target[80], reply[80];
	int status = s->server_hangs ? 0 : 200;
	if (sscanf(request, "CONNECT %79s", target) == 1) {
		assert_int_equal(buf_printf(&s->asked, "%s ", target), 0);
		status = *s->status++;
	} else {
		assert_int_equal(sscanf(strstr(request, "Host: "), "Host: %79s", target), 1);
		assert_int_equal(buf_printf(&s->hosts, "%s ", target), 0);
	}
	snprintf(reply, sizeof(reply), "HTTP/1.1 %d Answer\r\nContent-Length: 0\r\n\r\n", status);
	if (status != 0)
		assert_int_equal(send(fd, reply, strlen(reply), MSG_NOSIGNAL), strlen(reply));
}

/* Such short requests arrive as a whole on loopback. */
static void on_request(void *arg, int fd, int what)
{
	struct stage *s = arg;
	char text[4096];
	ssize_t n = read(fd, text, sizeof(text) - 1);
	(void)what;
	if (n > 0) {
		text[n] = '\0';
		answer(s, fd, text);
		return;
	}
	for (int i = 0; i < s->n_connections; i++)
		if (s->connection[i].fd == fd)
			loop_fd_set(&s->connection[i], 0);
}

static void on_connect(void *arg, int fd, int what)
{
	struct stage *s = arg;
	(void)what;
	assert_in_range(s->n_connections, 0, CONNECTIONS_MAX - 1);
	struct loop_fd *w = &s->connection[s->n_connections++];
	loop_fd_init(w, s->loop, accept(fd, NULL, NULL), on_request, s);
	loop_fd_set(w, WATCH_READ);
}

/* ---- the stage */

/* 192.0.2.0/24 is forbidden, and the rest is permitted. */
static bool permits(void *arg, const struct sockaddr *address)
{
	(void)arg;
	const struct sockaddr_in *v4 = (const void *)address;
	return address->sa_family != AF_INET || ntohl(v4->sin_addr.s_addr) >> 8 != 0xc00002;
}

static int open_stage(void **state)
{
	struct stage *s = calloc(1, sizeof(*s));
	struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t size = sizeof(a);
	char address[64];
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_int_equal(bind(fd, (struct sockaddr *)&a, size), 0);
	assert_int_equal(listen(fd, 8), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&a, &size), 0);
	s->port = 80;
	s->loop = loop_new();
	loop_fd_init(&s->listener, s->loop, fd, on_connect, s);
	loop_fd_set(&s->listener, WATCH_READ);
	snprintf(address, sizeof(address), "http://127.0.0.1:%d", ntohs(a.sin_port));
	const struct proxy proxy = {.address = address};
	proxy_copy(&s->proxy, &proxy);
	s->rules = (struct egress_rules){.permit = permits, .proxy = &s->proxy};
	s->curl = curl_loop_new(s->loop);
	curl_loop_set_egress(s->curl, &s->rules);
	buf_init(&s->asked, 1000);
	buf_init(&s->hosts, 1000);
	*state = s;
	return 0;
}

static int close_stage(void **state)
{
	struct stage *s = *state;
	curl_loop_free(s->curl);
	for (int i = 0; i < s->n_connections; i++) {
		close(s->connection[i].fd);
		loop_fd_clear(&s->connection[i]);
	}
	close(s->listener.fd);
	loop_fd_clear(&s->listener);
	proxy_clear(&s->proxy);
	buf_clear(&s->asked);
	buf_clear(&s->hosts);
	loop_free(s->loop);
	free(s);
	return 0;
}

static void on_done(void *arg, CURL *easy UNUSED, CURLcode code)
{
	struct stage *s = arg;
	s->code = code;
	loop_stop(s->loop);
}

/* Requests http://shop.test/, whose addresses are ADDRESSES. The proxy answers to its requests for tunnels with STATUS. */
static void request(struct stage *s, const char *addresses, const int *status)
{
	char entry[200];
	CURL *easy = curl_easy_init();
	snprintf(entry, sizeof(entry), "shop.test:%d:%s", s->port, addresses);
	struct curl_slist *names = curl_slist_append(NULL, entry);
	s->status = status;
	curl_easy_setopt(easy, CURLOPT_URL, "http://shop.test/");
	curl_easy_setopt(easy, CURLOPT_PORT, (long)s->port);
	curl_easy_setopt(easy, CURLOPT_RESOLVE, names);
	curl_loop_start_within(s->curl, easy, TIMEOUT_MS, on_done, s);
	loop_run(s->loop);
	curl_easy_cleanup(easy);
	curl_slist_free_all(names);
}

/* ---- tests */

static void the_proxy_gets_permitted_addresses_only(void **state)
{
	struct stage *s = *state;
	static const struct {
		const char *addresses;
		int status[4];
		const char *asked, *hosts;
		CURLcode code;
	} cases[] = {
		{"198.51.100.1", {200}, "198.51.100.1:80 ", "shop.test ", CURLE_OK},
		{"192.0.2.1,198.51.100.2", {200}, "198.51.100.2:80 ", "shop.test ", CURLE_OK},
		{"[2001:db8::1]", {200}, "[2001:db8::1]:80 ", "shop.test ", CURLE_OK},
		{"192.0.2.1,192.0.2.2", {0}, "", "", CURLE_REMOTE_ACCESS_DENIED},
		/* The proxy cannot reach the first address, or waits for it. */
		{"198.51.100.3,198.51.100.4", {502, 200}, "198.51.100.3:80 198.51.100.4:80 ",
			"shop.test ", CURLE_OK},
		{"198.51.100.5,198.51.100.6", {0, 200}, "198.51.100.5:80 198.51.100.6:80 ",
			"shop.test ", CURLE_OK},
		{"198.51.100.7,198.51.100.8", {502, 503}, "198.51.100.7:80 198.51.100.8:80 ", "",
			CURLE_RECV_ERROR},
		/* It wants a password, which is the same for all addresses. */
		{"198.51.100.9,198.51.100.10", {407}, "198.51.100.9:80 ", "", CURLE_RECV_ERROR},
	};
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		buf_reset(&s->asked);
		buf_reset(&s->hosts);
		request(s, cases[i].addresses, cases[i].status);
		if (s->code != cases[i].code || strcmp(buf_text(&s->asked), cases[i].asked) != 0 ||
			strcmp(buf_text(&s->hosts), cases[i].hosts) != 0)
			fail_msg("%s: %s; asked for %s; hosts %s", cases[i].addresses,
				curl_easy_strerror(s->code), buf_text(&s->asked),
				buf_text(&s->hosts));
	}
}

/* All steps together take no longer than one transfer may. */
static void silence_ends_in_time(void **state)
{
	struct stage *s = *state;
	static const int silent[] = {0, 0, 0};
	int64_t began_ms = clock_now_ms();
	request(s, "198.51.100.1,198.51.100.2,198.51.100.3", silent);
	assert_int_equal(s->code, CURLE_OPERATION_TIMEDOUT);
	assert_int_equal(clock_now_ms() - began_ms, TIMEOUT_MS);
	assert_string_equal(
		buf_text(&s->asked), "198.51.100.1:80 198.51.100.2:80 198.51.100.3:80 ");
}

static void a_retry_asks_for_the_next_address(void **state)
{
	struct stage *s = *state;
	s->server_hangs = true;
	for (int i = 0; i < 3; i++)
		request(s, "198.51.100.1,198.51.100.2", (const int[]){200});
	assert_string_equal(
		buf_text(&s->asked), "198.51.100.1:80 198.51.100.2:80 198.51.100.1:80 ");
}

/* The kernel accepts the connections, and nothing responds. */
static void a_retry_connects_to_the_next_address(void **state)
{
	struct stage *s = *state;
	struct sockaddr_in a = {.sin_family = AF_INET};
	int listener[2];
	for (uint32_t i = 0; i < 2; i++) {
		a.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1 + i);
		listener[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
		assert_int_equal(bind(listener[i], (struct sockaddr *)&a, sizeof(a)), 0);
		assert_int_equal(listen(listener[i], 8), 0);
		assert_int_equal(
			getsockname(listener[i], (struct sockaddr *)&a, &(socklen_t){sizeof(a)}),
			0);
	}
	s->port = ntohs(a.sin_port);
	s->rules.proxy = NULL;
	for (int i = 0; i < 4; i++) {
		request(s, "127.0.0.2,127.0.0.3", NULL);
		assert_int_equal(s->code, CURLE_OPERATION_TIMEDOUT);
		assert_int_equal(close(accept(listener[i % 2], NULL, NULL)), 0);
	}
	close(listener[0]);
	close(listener[1]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			the_proxy_gets_permitted_addresses_only, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(silence_ends_in_time, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			a_retry_asks_for_the_next_address, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			a_retry_connects_to_the_next_address, open_stage, close_stage),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
