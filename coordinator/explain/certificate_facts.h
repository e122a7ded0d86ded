// SPDX-License-Identifier: MIT
/* Reads the certificate in the document of a stored result, for rehearsals in the coordinator and
 * in `quorate rehearse` alike. */
#ifndef QUORATE_EXPLAIN_CERTIFICATE_FACTS_H
#define QUORATE_EXPLAIN_CERTIFICATE_FACTS_H

#include <jansson.h>
#include <stdint.h>

/* As sightings_fingerprint(); 0: RESULT has no certificate. */
uint32_t certificate_facts_fingerprint(const json_t *result);

#endif
