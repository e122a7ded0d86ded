// SPDX-License-Identifier: MIT
/* The one rule that decides where a monitor's credentials are sent: its login, its client
 * certificate, and all headers and bodies that may contain a secret. */
#ifndef QUORATE_PROTO_CREDENTIAL_HOSTS_H
#define QUORATE_PROTO_CREDENTIAL_HOSTS_H

#include "quorate/list.h"

/*
 * Whether credentials that were written for the URL TARGET may be sent to URL. Both are absolute,
 * with hosts in ASCII. They go to TARGET's origin, to its host after an upgrade from port 80 to
 * https on port 443, and to any port of HOSTS (request.credential_hosts). They never go to an
 * http:// URL if TARGET is https://, and nowhere if DOWNGRADED: a redirect on the way to URL has
 * led from https to http, so anybody on the network may have chosen URL.
 */
bool credentials_may_go(
	const char *target, const struct strings *hosts, const char *url, bool downgraded);

/* Validates request.credential_hosts, a struct strings. */
int credential_hosts_check(const void *value, const char **why);

#endif
