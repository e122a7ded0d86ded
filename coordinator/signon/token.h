// SPDX-License-Identifier: MIT
/*
 * Verifies an ID token (OpenID Connect Core 1.0, section 3.1.3.7), and reads who the person is from
 * its claims. Pure: no clock and no requests. Only RS256 and ES256 are accepted, and only with a
 * key of the provider's set: keys and URLs in a token are ignored.
 */
#ifndef QUORATE_SIGNON_TOKEN_H
#define QUORATE_SIGNON_TOKEN_H

#include "coordinator/signon/error.h"

#include <jansson.h>
#include <stdint.h>

#define TOKEN_MAX_BYTES 65536
#define TOKEN_LEEWAY_S  60 /* for the difference between the clocks */
#define TOKEN_KEYS_MAX  8  /* that are tried for one token */

struct token_rules {
	const json_t *keys; /* the provider's JWK Set (RFC 7517), which may be anything */
	const char *issuer, *client_id, *nonce;
	int64_t now_wall_ms;
};

enum token_verdict {
	TOKEN_VALID,
	TOKEN_INVALID,
	TOKEN_UNKNOWN_KEY /* invalid, but a newer set of keys may verify it */
};

/* If TOKEN is valid, *CLAIMS is a new reference to an object with a text "sub". Otherwise it is
 * NULL, and ERROR says why. */
MUST_CHECK enum token_verdict token_verify(const char *token, const struct token_rules *rules,
	json_t **claims, struct oidc_error *error);

/* ---- claims; USER_CLAIM names the one that identifies people */

/* Whether CLAIMS lack something that the userinfo endpoint may have. GROUPS_CLAIM is NULL if groups
 * do not matter. */
bool claims_are_incomplete(const json_t *claims, const char *user_claim, const char *groups_claim);
/* Whether the provider says that it has left out the groups (OpenID Connect Core 1.0, section
 * 5.6.2), which are then unknown. */
bool claims_omit_groups(const json_t *claims, const char *groups_claim);
/* Adds to CLAIMS what only USERINFO has. Returns -1 if USERINFO is about another subject. */
MUST_CHECK int claims_merge(json_t *claims, json_t *userinfo, struct oidc_error *error);
/* The name of the person, borrowed from CLAIMS. NULL: there is none that can be trusted. */
const char *claims_user(const json_t *claims, const char *user_claim, struct oidc_error *error);
/* Whether VALUE is the text TEXT, or a list that has it. VALUE may be NULL. */
bool claim_has(const json_t *value, const char *text);

#endif
