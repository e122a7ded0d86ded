// SPDX-License-Identifier: MIT
#include "probe/http/http_upgrade.h"

#include "probe/http/http_hop.h"

#include <sys/socket.h>

/* libcurl does not report that the server has closed the connection while there may be more to
 * send. So the socket is polled at this interval. */
#define CLOSE_POLL_US 200000

static long status_of(const struct http_hop *hop)
{
	long status = 0;
	curl_easy_getinfo(hop->easy, CURLINFO_RESPONSE_CODE, &status);
	return status;
}

static bool server_has_gone(const struct http_hop *hop)
{
	char byte;
	return hop->fd != -1 && recv(hop->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
}

/* After the challenge of digest authentication, libcurl repeats the request, and asks for its data
 * before the next status. */
static bool stays_with_http(const struct http_hop *hop)
{
	long status = status_of(hop);
	return status >= 200 &&
	       (status != 401 || hop->check->monitor->request->auth.scheme != AUTH_DIGEST);
}

/* libcurl asks for more to send. There is nothing until the server has responded; and nothing at
 * all if it stays with HTTP, so that libcurl does not wait for the end of the request. */
static size_t send_more(char *out, size_t size, size_t n, void *arg)
{
	struct http_hop *hop = arg;
	const struct http_upgrade *talk = hop->request.talk;
	if (!hop->talks)
		return stays_with_http(hop) ? 0 : CURL_READFUNC_PAUSE;
	size_t written = talk->send(hop->request.talk_arg, out, size * n);
	if (written > 0)
		return written;
	if (!talk->is_over(hop->request.talk_arg) && !server_has_gone(hop)) {
		http_socket_go_on(hop, CLOSE_POLL_US);
		return CURL_READFUNC_PAUSE;
	}
	hop->talk_ended = true;
	return CURL_READFUNC_ABORT;
}

/* Undocumented: after the status 101, libcurl continues an upload of unknown size and passes
 * received bytes on as the body. Test: websocket in tests/e2e. */
void http_upgrade_prepare(struct http_hop *hop)
{
	curl_easy_setopt(hop->easy, CURLOPT_UPLOAD, 1L);
	curl_easy_setopt(hop->easy, CURLOPT_READFUNCTION, send_more);
	curl_easy_setopt(hop->easy, CURLOPT_READDATA, hop);
	/* Without a value, these headers are not sent, and libcurl omits the behaviour that they
	 * imply: sending chunks, and waiting for the status 100. */
	hop->headers = curl_slist_append(hop->headers, "Transfer-Encoding:");
	hop->headers = curl_slist_append(hop->headers, "Expect:");
}

void http_upgrade_headers_ended(struct http_hop *hop)
{
	long status = status_of(hop);
	if (status != 101 && status < 200)
		return;
	hop->talks = status == 101;
	if (hop->talks)
		hop->request.talk->receive(hop->request.talk_arg, "", 0);
	http_socket_go_on(hop, 0);
}

bool http_upgrade_take(struct http_hop *hop, const char *data, size_t n)
{
	const struct http_upgrade *talk = hop->request.talk;
	talk->receive(hop->request.talk_arg, data, n);
	hop->talk_ended = talk->is_over(hop->request.talk_arg);
	if (!hop->talk_ended)
		http_socket_go_on(hop, 0);
	return !hop->talk_ended;
}
