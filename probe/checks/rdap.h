// SPDX-License-Identifier: MIT
/*
 * Parses responses of the Registration Data Access Protocol: the directory that names the server
 * of a domain (RFC 9224), and that server's record of the domain (RFC 9083). Pure.
 */
#ifndef QUORATE_PROBE_RDAP_H
#define QUORATE_PROBE_RDAP_H

#include "probe/checks/registration_facts.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <stdint.h>

/* Writes the query URL for DOMAIN to URL. DIRECTORY is the list of all servers; one with https
 * is preferred. Returns false if the list has no server for the domain's suffix. */
bool rdap_query_url(const json_t *directory, const char *domain, char url[URL_MAX_BYTES + 1]);

/* Returns false if ANSWER is not about a domain. */
bool rdap_read(const json_t *answer, struct registration *out);
/* The URL of the domain at its registrar, borrowed from ANSWER and not validated; NULL: there is
 * none. */
const char *rdap_registrar_url(const json_t *answer);

#endif
