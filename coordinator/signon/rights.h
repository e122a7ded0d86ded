// SPDX-License-Identifier: MIT
/*
 * From the claims about a person to the API key that has this person's rights:
 *
 *   1. a key that an operator created for the user (`quorate key add --user`)
 *   2. otherwise the first row of single_sign_on.groups that matches; the key for it is created or
 *      renewed here
 *   3. otherwise none
 *
 * The first login binds the key to the provider's subject, because names such as email addresses
 * are reassigned.
 */
#ifndef QUORATE_SIGNON_RIGHTS_H
#define QUORATE_SIGNON_RIGHTS_H

#include "coordinator/conf.h"
#include "coordinator/registry/registry.h"
#include "coordinator/signon/error.h"

#define SIGN_ON_MS (INT64_C(12) * 3600000) /* how long a login lasts, and the key for a group */

enum rights_result {
	RIGHTS_REFUSED, /* the error says why */
	RIGHTS_READY,   /* registry_key_of_user() finds the key */
	RIGHTS_PENDING  /* the same when DONE has come with STORE_OK */
};

/* USER is from claims_user(). CLIENT is the address of the browser, for the audit log. */
struct sign_on_person {
	const char *user, *client;
	const json_t *claims;
};

/* Whether the rights of the person in CLAIMS depend on the groups. They do not if the person has a
 * key from an operator. */
bool rights_need_groups(
	struct registry *registry, const struct sign_on_conf *conf, const json_t *claims);

MUST_CHECK enum rights_result rights_grant(struct registry *registry,
	const struct sign_on_conf *conf, const struct sign_on_person *person,
	struct oidc_error *error, registry_done_fn done, void *arg);

#endif
