// SPDX-License-Identifier: MIT
// needs: namespaces
/* Which errors of a receiver show that the coordinator is online. All addresses are in a namespace. */
#include "tests/unit/namespace_kit.h"

#include "coordinator/notify/transfer_error.h"

#include <netinet/in.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#define REMOTE "11.0.0.1" /* routed to the listener, but no address of an interface */
#define OWN    "11.0.1.1"

static int listener;

/* A receiver that responds with 503, and a proxy that reaches only up.example. */
static void *serve(void *arg [[maybe_unused]])
{
	int fd = accept(listener, nullptr, nullptr);
	char request[1000] = "";

	for (bool tunnels = true; tunnels && read(fd, request, sizeof(request) - 1) > 0;) {
		tunnels = strncmp(request, "CONNECT up.example", strlen("CONNECT up.example")) == 0;
		dprintf(fd, "HTTP/1.1 %d Oh\r\nContent-Length: 0\r\n\r\n", tunnels ? 200 : 503);
	}
	close(fd);
	return nullptr;
}

static bool has_public_error(const char *url, const char *proxy, bool tunnels)
{
	CURL *easy = curl_easy_init();
	pthread_t server;

	assert_int_equal(pthread_create(&server, nullptr, serve, nullptr), 0);
	curl_easy_setopt(easy, CURLOPT_URL, url);
	curl_easy_setopt(easy, CURLOPT_PROXY, proxy);
	curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
	curl_easy_setopt(easy, CURLOPT_HTTPPROXYTUNNEL, (long)tunnels);
	(void)curl_easy_perform(easy);
	bool is_public = transfer_has_public_error(easy);
	curl_easy_cleanup(easy);
	pthread_join(server, nullptr);
	return is_public;
}

static void only_a_receiver_on_the_internet_counts(void **state [[maybe_unused]])
{
	assert_true(has_public_error("http://" REMOTE, "", false));
	assert_false(has_public_error("http://" OWN, "", false));
	assert_false(has_public_error("http://10.0.0.1", "", false));
	assert_false(has_public_error("http://127.0.0.1", "", false));
}

static void an_error_of_the_proxy_does_not_count(void **state [[maybe_unused]])
{
	assert_true(has_public_error("http://up.example", "10.0.0.1:80", true));
	assert_false(has_public_error("http://down.example", "10.0.0.1:80", true));
	assert_false(has_public_error("http://down.example", "10.0.0.1:80", false));
}

static int enter_namespace(void **state [[maybe_unused]])
{
	const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(80)};

	assert_true(own_namespace(CLONE_NEWNET));
	// NOLINTNEXTLINE(cert-env33-c): a fixed command
	assert_int_equal(
		system("PATH=$PATH:/usr/sbin; ip link set lo up && ip addr add " OWN " dev lo && "
		       "ip route add local " REMOTE
		       " dev lo && ip route add local 10.0.0.1 dev lo"),
		0);
	listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_int_equal(bind(listener, (const struct sockaddr *)&any, sizeof(any)), 0);
	return listen(listener, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_receiver_on_the_internet_counts),
		cmocka_unit_test(an_error_of_the_proxy_does_not_count),
	};
	return cmocka_run_group_tests(tests, enter_namespace, nullptr);
}
