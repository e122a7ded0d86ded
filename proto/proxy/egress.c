// SPDX-License-Identifier: MIT
#include "proto/proxy/egress.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* ---- which addresses */

static void save_permitted_address(struct egress *egress, const struct sockaddr *address)
{
	size_t size_bytes = address->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6)
							   : sizeof(struct sockaddr_in);
	if (egress->n < EGRESS_ADDRESSES_MAX)
		memcpy(&egress->found[egress->n++], address, size_bytes);
}

/* Once a tunnel is asked for, the only sockets are those to the proxy, which the operator has
 * chosen. */
bool egress_permits(struct egress *egress, const struct sockaddr *address)
{
	if (egress->n > 0 && !egress->searching)
		return true;
	if (!egress->rules->permit(egress->rules->arg, address)) {
		egress->refused = true;
		return false;
	}
	egress->tried = true;
	if (egress->searching)
		save_permitted_address(egress, address);
	return !egress->searching;
}

static curl_socket_t open_socket(void *egress, curlsocktype purpose UNUSED, struct curl_sockaddr *a)
{
	return egress_permits(egress, &a->addr)
		       ? socket(a->family, a->socktype | SOCK_CLOEXEC, a->protocol)
		       : CURL_SOCKET_BAD;
}

/* ---- the tunnel */

/* A list for CURLOPT_CONNECT_TO that maps every host to ADDRESS: "::192.0.2.1:443", or
 * "::[2001:db8::1]:443". */
static struct curl_slist *make_connect_to_list(const struct sockaddr_storage *address)
{
	char host[INET6_ADDRSTRLEN], text[INET6_ADDRSTRLEN + 16];
	if (address->ss_family == AF_INET6) {
		const struct sockaddr_in6 *v6 = (const void *)address;
		inet_ntop(AF_INET6, &v6->sin6_addr, host, sizeof(host));
		snprintf(text, sizeof(text), "::[%s]:%d", host, ntohs(v6->sin6_port));
	} else {
		const struct sockaddr_in *v4 = (const void *)address;
		inet_ntop(AF_INET, &v4->sin_addr, host, sizeof(host));
		snprintf(text, sizeof(text), "::%s:%d", host, ntohs(v4->sin_port));
	}
	struct curl_slist *tunnel = curl_slist_append(NULL, text);
	ensure(tunnel);
	return tunnel;
}

/* Divides the remaining time among the remaining addresses, because a proxy may wait for minutes
 * for one that does not respond. */
static void set_timeouts(const struct egress *egress, CURL *easy, int64_t left_ms)
{
	curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)left_ms);
	curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS,
		(long)(left_ms / (int64_t)(egress->n - egress->next) + 1));
}

static void ask_for_tunnel(struct egress *egress, CURL *easy, int64_t left_ms)
{
	const struct proxy *proxy = egress->rules->proxy;
	curl_slist_free_all(egress->tunnel);
	egress->tunnel = make_connect_to_list(&egress->found[egress->next]);
	proxy_set(easy, proxy->address, proxy->password);
	curl_easy_setopt(easy, CURLOPT_HTTPPROXYTUNNEL, 1L);
	curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
	curl_easy_setopt(easy, CURLOPT_CONNECT_TO, egress->tunnel);
	set_timeouts(egress, easy, left_ms);
	egress->next++;
	egress->searching = false;
}

/* Whether the proxy works, but could not reach the address that it was asked for. */
static bool is_unreachable(CURL *easy, CURLcode code)
{
	long status = 0;
	curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &status);
	return status == 0 ? code == CURLE_OPERATION_TIMEDOUT : status >= 400 && status != 407;
}

/* ---- the life cycle of a transfer */

static bool has_proxy(const struct egress *egress)
{
	return egress->rules->proxy && egress->rules->proxy->address;
}

void egress_start(
	struct egress *egress, const struct egress_rules *rules, CURL *easy, int64_t timeout_ms)
{
	*egress = (struct egress){.rules = rules, .until_ms = clock_now_ms() + timeout_ms};
	egress->searching = has_proxy(egress);
	curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
	curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, egress);
	curl_easy_setopt(easy, CURLOPT_PROXY, "");
	curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)timeout_ms);
}

bool egress_continues(struct egress *egress, CURL *easy, CURLcode *code)
{
	int64_t left_ms = egress->until_ms - clock_now_ms();
	bool found = egress->searching && egress->n > 0;
	if (egress->refused && !egress->tried && *code == CURLE_COULDNT_CONNECT)
		*code = CURLE_REMOTE_ACCESS_DENIED;
	if (*code == CURLE_OK || egress->next == egress->n || left_ms <= 0 || !has_proxy(egress))
		return false;
	if (!found && !is_unreachable(easy, *code))
		return false;
	ask_for_tunnel(egress, easy, left_ms);
	return true;
}

void egress_clear(struct egress *egress, CURL *easy)
{
	curl_easy_setopt(easy, CURLOPT_CONNECT_TO, NULL);
	curl_slist_free_all(egress->tunnel);
	egress->tunnel = NULL;
}
