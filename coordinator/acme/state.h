// SPDX-License-Identifier: MIT
/*
 * The file acme.json in the state directory, with mode 0600. It is one file so that it is replaced,
 * backed up and copied to a standby as a whole:
 *
 *   {"version": 1, "account_key": PEM, "certificate_key": PEM,
 *    "certificates": {NAME: {"directory": URL, "chain": PEM}},
 *    "challenge": {"name": NAME, "key_authorization": TEXT}}     while the CA validates NAME
 *
 * All certificates have the same key, also after a renewal, because join strings contain its pin.
 */
#ifndef QUORATE_ACME_STATE_H
#define QUORATE_ACME_STATE_H

#include "coordinator/acme/order.h"
#include "quorate/attr.h"

#define ACME_STATE_FILE "acme.json"

struct acme_state { /* all NULL: not loaded */
	json_t *document;
	json_t *certificates; /* borrowed from the document */
	EVP_PKEY *account_key, *certificate_key;
};

/* Reads the file in FOLDER. If there is none, CREATE makes it with new keys. -1 after writing WHY:
 * OUT is empty, and the file is unchanged. */
MUST_CHECK int acme_state_load(
	struct acme_state *out, const char *folder, bool create, char why[ACME_WHY_SIZE]);
/* -1 after writing WHY. */
MUST_CHECK int acme_state_save(
	const struct acme_state *state, const char *folder, char why[ACME_WHY_SIZE]);
void acme_state_clear(struct acme_state *state);

#endif
