// SPDX-License-Identifier: MIT
#include "proto/monitor/redirects.h"

#include "proto/base/url.h"
#include "proto/monitor/host_list.h"

#include <string.h>

#define HTTP_PORT  80
#define HTTPS_PORT 443

static bool have_same_host(const char *a, const char *b)
{
	char host_a[URL_HOST_SIZE], host_b[URL_HOST_SIZE];

	url_host(a, host_a);
	url_host(b, host_b);
	return strcmp(host_a, host_b) == 0;
}

static int port_of(const char *text)
{
	const struct url url = url_split(text);

	return url_port(&url, 0);
}

int redirects_connect_port(const struct monitor *m, const char *url)
{
	const char *connect_to = m->request->connect_to;

	if (connect_to == NULL || !have_same_host(m->target, url))
		return 0;
	int chosen = port_of(connect_to), own = port_of(m->target), wanted = port_of(url);
	if (monitor_uses_tls(m) == url_is_https(url))
		return own == wanted ? chosen : 0;
	bool is_upgrade = url_is_https(url) && own == HTTP_PORT && wanted == HTTPS_PORT;
	return is_upgrade && chosen == HTTP_PORT ? HTTPS_PORT : 0;
}

bool redirects_use_quic(const struct monitor *m, const char *target, const char *url)
{
	return m->request->http_version == HTTP_3 && url_is_https(url) &&
	       have_same_host(target, url) && port_of(target) == port_of(url);
}

bool redirects_left_address(
	const struct monitor *m, struct redirect_end first, struct redirect_end last)
{
	if (!first.url || !first.address || !last.url || !last.address ||
		have_same_host(first.address, last.address))
		return false;
	if (m->request->connect_to != NULL)
		return redirects_connect_port(m, last.url) == 0;
	/* The name of a listed host may have other addresses at its next lookup. */
	return m->request->addresses == ADDRESSES_ALL ||
	       (monitor_has_other_hosts(m) && !have_same_host(first.url, last.url));
}
