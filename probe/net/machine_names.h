// SPDX-License-Identifier: MIT
/*
 * The local configuration of name resolution: /etc/resolv.conf lists the
 * name servers, and /etc/hosts gives some names fixed addresses. Each call reads the file anew.
 */
#ifndef QUORATE_PROBE_MACHINE_NAMES_H
#define QUORATE_PROBE_MACHINE_NAMES_H

#include "probe/net/addresses.h"

#include <net/if.h>

#define NAME_SERVERS_MAX 16
#define NAME_SERVER_PORT 53

struct name_server {
	struct sockaddr_storage address; /* has the port, but not the interface */
	/* The interface after the % of a link-local address (fe80::1%eth0), as a name or number;
	 * "": none. */
	char interface[IF_NAMESIZE];
};

/* Reads an item of `name_servers` in probe.yml: an address as in resolv.conf, ADDRESS:PORT or
 * [ADDRESS]:PORT. Returns false for anything else, also for a host name. */
bool name_server_parse(const char *text, struct name_server *out);
/* Reads the name servers that the file at PATH lists, and gives them PORT. When it lists none or
 * cannot be read, the server is 127.0.0.1, as for libc. Returns their number, at least 1. */
int name_servers_read(const char *path, int port, struct name_server out[NAME_SERVERS_MAX]);
/* Whether the file at PATH has a search list, by which other programs complete short names. */
bool name_servers_have_search_list(const char *path);
/* Writes the address of S, with the present number of its interface, to OUT. The interface may have
 * been created after the file. */
void name_server_locate(const struct name_server *s, struct sockaddr_storage *out);

/* Whether the file at PATH (as /etc/hosts) gives HOST an address of FAMILY (AF_UNSPEC: any). FOUND
 * has all of them; name servers are then not queried. */
bool hosts_find(const char *path, const char *host, int family, struct addresses *found);

#endif
