// SPDX-License-Identifier: MIT
/*
 * Translation of messages, as gettext does it: the English format string is the key. The language
 * belongs to a request and not to the process, so each thread has a current catalog. The API sets
 * it while a handler runs; at all other times it is NULL, which means English.
 */
#ifndef QUORATE_BASE_I18N_H
#define QUORATE_BASE_I18N_H

#include "quorate/attr.h"

#include <stdarg.h>

/*
 * A catalog is an array of these that ends with {0}. A translation takes the arguments of its
 * key, by number ("%2$s") if their order differs. `make lint` checks that they fit.
 */
struct translation {
	const char *english, *translated;
};

/* Makes CATALOG current in this thread. Returns the previous one, which the caller restores. */
const struct translation *i18n_use(const struct translation *catalog);
const struct translation *i18n_current(void);

/* The translation of ENGLISH in CATALOG (may be NULL), or else ENGLISH. Never pass a user's
 * text. */
const char *i18n_lookup(const struct translation *catalog, const char *english)
	__attribute__((format_arg(2)));
/* The same in the current catalog. */
const char *tr(const char *english) __attribute__((format_arg(1)));

/* snprintf() with the translation of FORMAT. A result that is too long is cut between
 * characters. */
void tr_format(char *out, size_t size, const char *format, ...) PRINTF_LIKE(3, 4);
void tr_vformat(char *out, size_t size, const char *format, va_list args) PRINTF_LIKE(3, 0);

#endif
