// SPDX-License-Identifier: MIT
#include "proto/monitor/credential_hosts.h"

#include "proto/base/url.h"
#include "proto/monitor/monitor_internal.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

struct origin {
	char host[MONITOR_HOST_SIZE];
	int port;
	bool https;
};

/* Fails for other schemes, and for an authority with a login, whose first part only looks like a
 * host. */
static bool origin_of(const char *url, struct origin *out)
{
	const struct url parts = url_split(url);

	/* Browsers end the host at a backslash. */
	if (!url_is_http(url) || parts.user.at != NULL ||
		memchr(parts.host_port.at, '\\', parts.host_port.n) != NULL)
		return false;
	snprintf(out->host, sizeof(out->host), "%.*s", URL_PART(parts.host));
	out->port = url_port(&parts, 0);
	out->https = url_is_https(url);
	return true;
}

/* Stricter than host_same(): with a search list, a name with a final dot may be another server. */
static bool same_host(const char *a, const char *b)
{
	struct in6_addr x, y;

	if (inet_pton(AF_INET6, a, &x) == 1 && inet_pton(AF_INET6, b, &y) == 1)
		return memcmp(&x, &y, sizeof(x)) == 0;
	return strcasecmp(a, b) == 0;
}

bool credentials_may_go(
	const char *target, const struct strings *hosts, const char *url, bool downgraded)
{
	struct origin from, to;

	if (downgraded || !origin_of(target, &from) || !origin_of(url, &to) ||
		(from.https && !to.https))
		return false;
	for (size_t i = 0; i < hosts->n; i++)
		if (same_host(hosts->item[i], to.host))
			return true;
	return same_host(from.host, to.host) &&
	       (from.port == to.port ||
		       (!from.https && to.https && from.port == 80 && to.port == 443));
}

int credential_hosts_check(const void *value, const char **why)
{
	const struct strings *hosts = value;

	*why = "exact host names or addresses, without scheme, port and wildcards";
	for (size_t i = 0; i < hosts->n; i++)
		if (*hosts->item[i] == '[' ||
			target_problem(TARGET_HOST, 0, hosts->item[i]) != NULL)
			return -1;
	return 0;
}
