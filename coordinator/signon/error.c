// SPDX-License-Identifier: MIT
#include "coordinator/signon/error.h"

#include "proto/base/i18n.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A precision in a format may have cut a character in the middle of the text. */
static void clean(char text[OIDC_ERROR_SIZE])
{
	char *valid = utf8_clean(text, strlen(text), OIDC_ERROR_SIZE - 1);

	snprintf(text, OIDC_ERROR_SIZE, "%s", utf8_replace_controls(valid, '?'));
	free(valid);
}

int oidc_fail(struct oidc_error *error, enum oidc_fault fault, const char *format, ...)
{
	va_list args;

	error->fault = fault;
	va_start(args, format);
	vsnprintf(error->english, sizeof(error->english), format, args);
	va_end(args);
	va_start(args, format);
	tr_vformat(error->translated, sizeof(error->translated), format, args);
	va_end(args);
	clean(error->english);
	clean(error->translated);
	return -1;
}
