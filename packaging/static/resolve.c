// SPDX-License-Identifier: MIT
/* getaddrinfo() without NSS: c-ares reads /etc/hosts, and the stub resolver of glibc queries DNS. c-ares
 * 1.18 ignores parts of resolv.conf, such as timeouts and link-local servers, so it sends no query.
 * A host must be given, and a service must be a number. getnameinfo() finds no names. */
#include "proto/base/mem.h"

#include <ares.h>
#include <arpa/inet.h>
#include <netdb.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct lookup {
	struct addrinfo wanted;
	in_port_t port;
	struct addrinfo *routable, *others;
};

static bool has_route(const struct addrinfo *to)
{
	int fd = socket(to->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	bool has = fd != -1 && connect(fd, to->ai_addr, to->ai_addrlen) == 0;

	if (fd != -1)
		close(fd);
	return has;
}

static struct addrinfo **end_of(struct addrinfo **list)
{
	while (*list != NULL)
		list = &(*list)->ai_next;
	return list;
}

/* Some callers use only the first address, so those without a route come last. */
static void add(struct lookup *lookup, const void *address, socklen_t size)
{
	struct addrinfo *one = mem_alloc(sizeof(*one) + size);

	*one = (struct addrinfo){.ai_family = ((const struct sockaddr *)address)->sa_family,
		.ai_socktype = lookup->wanted.ai_socktype,
		.ai_addrlen = size,
		.ai_addr = memcpy(one + 1, address, size)};
	*end_of(has_route(one) ? &lookup->routable : &lookup->others) = one;
}

static bool has_addresses(const struct lookup *lookup)
{
	return lookup->routable != NULL || lookup->others != NULL;
}

static void local_cb(void *lookup, int status, int timeouts UNUSED, struct ares_addrinfo *result)
{
	if (status == ARES_SUCCESS)
		for (struct ares_addrinfo_node *at = result->nodes; at != NULL; at = at->ai_next)
			add(lookup, at->ai_addr, at->ai_addrlen);
	ares_freeaddrinfo(result);
}

/* Finds an address in numeric form, or a name in /etc/hosts. */
static void find_locally(struct lookup *lookup, const char *name, const char *service)
{
	const struct ares_addrinfo_hints hints = {
		.ai_flags = ARES_AI_NUMERICSERV, .ai_family = lookup->wanted.ai_family};
	char file_only[] = "f";
	struct ares_options options = {.lookups = file_only};
	ares_channel channel;

	if (ares_init_options(&channel, &options, ARES_OPT_LOOKUPS) != ARES_SUCCESS)
		return;
	ares_getaddrinfo(channel, name, service, &hints, local_cb, lookup);
	ares_destroy(channel);
}

static void add_record(struct lookup *lookup, const ns_rr *rr)
{
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = lookup->port};
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = lookup->port};

	if (ns_rr_type(*rr) == ns_t_a && ns_rr_rdlen(*rr) == sizeof(v4.sin_addr)) {
		memcpy(&v4.sin_addr, ns_rr_rdata(*rr), sizeof(v4.sin_addr));
		add(lookup, &v4, sizeof(v4));
	} else if (ns_rr_type(*rr) == ns_t_aaaa && ns_rr_rdlen(*rr) == sizeof(v6.sin6_addr)) {
		memcpy(&v6.sin6_addr, ns_rr_rdata(*rr), sizeof(v6.sin6_addr));
		add(lookup, &v6, sizeof(v6));
	}
}

/* Once the search list has led to addresses, NAME is replaced by their full name, so that the other
 * family is not taken from another domain. */
static void query(struct lookup *lookup, res_state resolver, char name[NS_MAXDNAME], ns_type type)
{
	unsigned char *response = mem_alloc(NS_MAXMSG);
	int size = (has_addresses(lookup) ? res_nquery : res_nsearch)(
		resolver, name, ns_c_in, (int)type, response, NS_MAXMSG);
	ns_msg message;
	ns_rr rr;

	if (size > 0 && size <= NS_MAXMSG && ns_initparse(response, size, &message) == 0) {
		for (int i = 0; ns_parserr(&message, ns_s_an, i, &rr) == 0; i++)
			add_record(lookup, &rr);
		if (has_addresses(lookup) && ns_parserr(&message, ns_s_qd, 0, &rr) == 0)
			memcpy(name, ns_rr_name(rr), NS_MAXDNAME);
	}
	free(response);
}

/* Returns the error for the case that no address was found. */
static int find_in_dns(struct lookup *lookup, const char *host)
{
	struct __res_state resolver = {0};
	char name[NS_MAXDNAME];

	if ((size_t)snprintf(name, sizeof(name), "%s", host) >= sizeof(name))
		return EAI_NONAME;
	if (res_ninit(&resolver) != 0)
		return EAI_FAIL;
	if (lookup->wanted.ai_family != AF_INET6)
		query(lookup, &resolver, name, ns_t_a);
	bool failed = !has_addresses(lookup) && resolver.res_h_errno == TRY_AGAIN;
	if (lookup->wanted.ai_family != AF_INET && !failed)
		query(lookup, &resolver, name, ns_t_aaaa);
	failed = resolver.res_h_errno == TRY_AGAIN;
	res_nclose(&resolver);
	return failed ? EAI_AGAIN : EAI_NONAME;
}

static bool is_numeric(const char *name)
{
	struct in6_addr address;

	return inet_pton(AF_INET, name, &address) == 1 || inet_pton(AF_INET6, name, &address) == 1;
}

int getaddrinfo(
	const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **out)
{
	struct lookup lookup = {.wanted = hints != NULL ? *hints : (struct addrinfo){0},
		.port = htons(service != NULL ? (uint16_t)strtoul(service, NULL, 10) : 0)};
	int error = EAI_NONAME;

	if (name == NULL || ((lookup.wanted.ai_flags & AI_NUMERICHOST) && !is_numeric(name)))
		return EAI_NONAME;
	find_locally(&lookup, name, service);
	if (!has_addresses(&lookup) && !is_numeric(name))
		error = find_in_dns(&lookup, name);
	*end_of(&lookup.routable) = lookup.others;
	*out = lookup.routable;
	return *out != NULL ? 0 : error;
}

void freeaddrinfo(struct addrinfo *list)
{
	while (list != NULL) {
		struct addrinfo *next = list->ai_next;
		free(list);
		list = next;
	}
}

static bool fits(char *out, socklen_t size, const char *text)
{
	return out == NULL || size == 0 || (size_t)snprintf(out, size, "%s", text) < size;
}

/* libevent calls it for each HTTP connection, also on a unix socket, and exits if it fails. */
int getnameinfo(const struct sockaddr *address, socklen_t size UNUSED, char *host,
	socklen_t host_size, char *service, socklen_t service_size, int flags)
{
	const struct sockaddr_in *v4 = (const void *)address;
	const struct sockaddr_in6 *v6 = (const void *)address;
	char name[INET6_ADDRSTRLEN] = "localhost", port[8] = "";

	if (flags & NI_NAMEREQD)
		return EAI_NONAME;
	if (address->sa_family == AF_INET) {
		inet_ntop(AF_INET, &v4->sin_addr, name, sizeof(name));
		snprintf(port, sizeof(port), "%d", ntohs(v4->sin_port));
	} else if (address->sa_family == AF_INET6) {
		inet_ntop(AF_INET6, &v6->sin6_addr, name, sizeof(name));
		snprintf(port, sizeof(port), "%d", ntohs(v6->sin6_port));
	} else if (address->sa_family != AF_UNIX) {
		return EAI_FAMILY;
	}
	return fits(host, host_size, name) && fits(service, service_size, port) ? 0 : EAI_OVERFLOW;
}
