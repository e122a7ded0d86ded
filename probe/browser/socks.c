// SPDX-License-Identifier: MIT
#include "probe/browser/socks.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

enum { VERSION = 5, NO_AUTHENTICATION = 0, CONNECT = 1 };
enum { ADDRESS_IPV4 = 1, ADDRESS_NAME = 3, ADDRESS_IPV6 = 4 };

int socks_parse_greeting(const unsigned char *data, size_t size_bytes)
{
	if (size_bytes > 0 && data[0] != VERSION)
		return -1;
	if (size_bytes < 2 || size_bytes < 2u + data[1])
		return 0;
	return memchr(data + 2, NO_AUTHENTICATION, data[1]) != NULL ? 2 + data[1] : -1;
}

/* Chromium sends addresses as names, too, hence the colon. */
static bool read_name(const unsigned char *name, size_t n, char host[SOCKS_HOST_SIZE])
{
	if (n == 0 || n >= SOCKS_HOST_SIZE)
		return false;
	for (size_t i = 0; i < n; i++) {
		if (name[i] == '\0' || name[i] > 127 ||
			(!isalnum(name[i]) && strchr("-_.:", name[i]) == NULL))
			return false;
		host[i] = (char)tolower(name[i]);
	}
	host[n] = '\0';
	return true;
}

int socks_parse_request(
	const unsigned char *data, size_t size_bytes, char host[SOCKS_HOST_SIZE], int *port)
{
	if (size_bytes < 5)
		return 0;
	int type = data[3];
	if (data[0] != VERSION || data[1] != CONNECT ||
		(type != ADDRESS_IPV4 && type != ADDRESS_NAME && type != ADDRESS_IPV6))
		return -1;
	size_t port_at = 4 + (type == ADDRESS_IPV4 ? 4 : type == ADDRESS_IPV6 ? 16 : 1u + data[4]);
	if (size_bytes < port_at + 2)
		return 0;
	if (type != ADDRESS_NAME)
		inet_ntop(
			type == ADDRESS_IPV4 ? AF_INET : AF_INET6, data + 4, host, SOCKS_HOST_SIZE);
	else if (!read_name(data + 5, data[4], host))
		return -1;
	*port = data[port_at] << 8 | data[port_at + 1];
	return *port != 0 ? (int)port_at + 2 : -1;
}
