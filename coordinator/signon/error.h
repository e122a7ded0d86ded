// SPDX-License-Identifier: MIT
/* Why a login with OpenID Connect failed: in English for the log, and in the language of the
 * browser for the person. */
#ifndef QUORATE_SIGNON_ERROR_H
#define QUORATE_SIGNON_ERROR_H

#include "quorate/attr.h"

enum oidc_fault {
	OIDC_BAD_REQUEST, /* the browser's request belongs to no login, or is invalid */
	OIDC_REFUSED,   /* the provider has not authenticated the person, or its token is invalid */
	OIDC_NO_ACCESS, /* the person is authenticated, but has no rights */
	OIDC_UNAVAILABLE /* the provider or the store does not work now */
};

#define OIDC_ERROR_SIZE 768
struct oidc_error {
	enum oidc_fault fault;
	char english[OIDC_ERROR_SIZE];
	char translated[OIDC_ERROR_SIZE]; /* by the catalog that was current, see i18n.h */
};

/* Fills in ERROR, and returns -1. The arguments may come from a peer: both texts are UTF-8 without
 * control characters. */
int oidc_fail(struct oidc_error *error, enum oidc_fault fault, const char *format, ...)
	PRINTF_LIKE(3, 4);

#endif
