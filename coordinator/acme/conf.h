// SPDX-License-Identifier: MIT
/* The table of `door.acme` in coordinator.yml, and the host names that follow from it. */
#ifndef QUORATE_ACME_CONF_H
#define QUORATE_ACME_CONF_H

#include "coordinator/acme/order.h"
#include "coordinator/conf.h"

extern const struct schema acme_conf_schema;

/* Checks the rules between `door.acme` and the other keys of CONF. */
void acme_conf_check(const struct coordinator_conf *conf, struct problems *problems);
/* Reads `eab_key_file`. The caller frees the key. NULL after writing WHY. */
EVP_PKEY *acme_conf_eab_key(const struct acme_conf *conf, char why[ACME_WHY_SIZE]);
/* Returns a new object whose keys are the coordinator's own names that need a certificate. */
json_t *acme_conf_names(const struct coordinator_conf *conf);

#endif
