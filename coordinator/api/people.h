// SPDX-License-Identifier: MIT
/* What the resources about people share: keys, invitations, sessions and personal data. */
#ifndef QUORATE_API_PEOPLE_H
#define QUORATE_API_PEOPLE_H

#include "coordinator/api/handlers.h"

/* ---- keys.c */
/*
 * BODY, which asks for a key, limited to the organizations and the lifetime of CREATOR; a new
 * reference. *INHERITS_EXPIRY says whether the creator's expiry was added.
 */
json_t *key_request_within(const struct api_key *creator, const json_t *body, bool *inherits_expiry,
	struct problems *p);

/* ---- sessions.c */
/* Ends REQUEST with 204, or with 503 if the revocation is in effect but not stored. */
void reply_revoked(void *request, enum store_error error);

/* ---- invitations.c */
extern const struct schema invitation_request_schema, invitation_use_schema;
/* Appends {"what", "name"} to MENTIONS for each open invitation of PERSON. */
void invitations_mention(struct coordinator *c, const char *person, json_t *mentions);
/* Revokes them, and writes SOMEBODY into their audit entries. */
void invitations_forget(
	struct coordinator *c, const char *person, const char *somebody, struct store_batch *b);

/* ---- key_holders.c */

/* The purposes that invitations give to their keys. */
#define KEY_PURPOSE_PERSON "personal login"
#define KEY_PURPOSE_SCREEN "wall screen"

/* The person of the receivers who holds a key with SCOPE, NAME and OWNER (may be NULL), as a new
 * "ORGANIZATION/NAME"; NULL: none. */
json_t *key_person(struct registry *r, const char *scope, const char *name, const char *owner);
/* Adds "holder" and "person" to OUT. */
void key_describe_holder(const struct coordinator *c, const struct api_key *key, json_t *out);

/* ---- keys.c */
extern const struct schema role_change_schema;

#endif
