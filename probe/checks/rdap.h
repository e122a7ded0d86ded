// SPDX-License-Identifier: MIT
/*
 * Answers of the Registration Data Access Protocol, read: which server knows a domain (RFC 9224), and what that one says of it
 * (RFC 9083). Pure.
 */
#ifndef QUORATE_PROBE_RDAP_H
#define QUORATE_PROBE_RDAP_H

#include "probe/checks/registration_facts.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Writes the address at which to ask for DOMAIN to URL. DIRECTORY is the list of all servers; one with https is preferred.
 * Returns false if the list has none for the domain's end. */
bool rdap_find(const json_t *directory, const char *domain, char url[URL_MAX_BYTES + 1]);

/* Returns false if ANSWER is not about a domain. */
bool rdap_read(const json_t *answer, struct registration *out);
/* The URL of the domain at its registrar, borrowed from ANSWER and not validated; NULL: there is none. */
const char *rdap_registrar_url(const json_t *answer);

#endif
