// SPDX-License-Identifier: MIT
#include "probe/net/address_records.h"

#include <netinet/in.h>
#include <resolv.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

void address_records_init(struct address_records *r, const char *host, int family)
{
	size_t n = strlen(host);
	r->family = family;
	r->sorted = false;
	r->found.n = r->found.left_out = 0;
	snprintf(r->name, sizeof r->name, "%.*s", (int)(n - (n > 0 && host[n - 1] == '.')), host);
}

void address_records_add_alias(struct address_records *r, const char *owner, const char *target)
{
	if (strcasecmp(owner, r->name) == 0)
		snprintf(r->name, sizeof r->name, "%s", target);
}

void address_records_add_address(
	struct address_records *r, const char *owner, int family, const void *bytes)
{
	struct sockaddr_in v4 = {.sin_family = AF_INET};
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6};
	if (family != r->family || strcasecmp(owner, r->name) != 0)
		return;
	if (family == AF_INET)
		memcpy(&v4.sin_addr, bytes, sizeof v4.sin_addr);
	else
		memcpy(&v6.sin6_addr, bytes, sizeof v6.sin6_addr);
	const void *address = family == AF_INET ? (const void *)&v4 : (const void *)&v6;
	if (r->sorted)
		addresses_add_sorted(&r->found, address);
	else
		addresses_add(&r->found, address);
}

/*
 * ---- the wire format (RFC 1035, section 4.1)
 *
 * ns_initparse() is not used, because it rejects bytes after the last record, which browsers
 * accept.
 */

static unsigned read_u16(const unsigned char *at)
{
	return (unsigned)at[0] << 8 | at[1];
}

/* Adds the record at AT. Returns its end, or NULL if it is malformed. */
static const unsigned char *add_record(struct address_records *r, const unsigned char *message,
	const unsigned char *end, const unsigned char *at)
{
	char owner[NS_MAXDNAME], target[NS_MAXDNAME];
	int name_bytes = dn_expand(message, end, at, owner, sizeof owner);
	if (name_bytes < 0 || end - at - name_bytes < NS_RRFIXEDSZ)
		return NULL;
	at += name_bytes;
	const unsigned char *data = at + NS_RRFIXEDSZ;
	unsigned type = read_u16(at + 2) == ns_c_in ? read_u16(at) : ns_t_invalid;
	unsigned data_bytes = read_u16(at + 8);
	if ((size_t)(end - data) < data_bytes)
		return NULL;
	if (type == ns_t_cname) {
		if (dn_expand(message, end, data, target, sizeof target) < 0)
			return NULL;
		address_records_add_alias(r, owner, target);
	} else if (type == ns_t_a && data_bytes == NS_INADDRSZ) {
		address_records_add_address(r, owner, AF_INET, data);
	} else if (type == ns_t_aaaa && data_bytes == NS_IN6ADDRSZ) {
		address_records_add_address(r, owner, AF_INET6, data);
	}
	return data + data_bytes;
}

int address_records_add_message(
	struct address_records *r, const unsigned char *message, size_t size_bytes)
{
	if (size_bytes < NS_HFIXEDSZ || read_u16(message + 4) != 1)
		return -1;
	const unsigned char *end = message + size_bytes, *at = message + NS_HFIXEDSZ;
	int name_bytes = dn_skipname(at, end);
	if (name_bytes < 0 || end - at - name_bytes < NS_QFIXEDSZ)
		return -1;
	at += name_bytes + NS_QFIXEDSZ;
	for (unsigned left = read_u16(message + 6); left && at; left--)
		at = add_record(r, message, end, at);
	/* Once an unsorted list is full, further records are only counted. */
	return at != NULL || (!r->sorted && r->found.n == ADDRESSES_MAX) ? 0 : -1;
}
