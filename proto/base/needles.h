// SPDX-License-Identifier: MIT
/*
 * Finds given credentials ("needles") in a text, and replaces them with [redacted]. Pure.
 *
 * A needle is found in upper or lower case, in base64, percent-encoded, and escaped as in JSON,
 * JavaScript or HTML, also several times over. One that is reversed, hashed or encrypted is not.
 */
#ifndef QUORATE_BASE_NEEDLES_H
#define QUORATE_BASE_NEEDLES_H

#include <stddef.h>

/* Zeroed, it is empty. */
struct needles {
	struct needle *item;
	size_t n;
};

/* So many equal bytes in a row are no coincidence, unless the credential has ordinary words. */
constexpr size_t NEEDLE_WINDOW = 6;

/*
 * Adds the N bytes of TEXT. Any WINDOW bytes of it in a row count as found. Up to NEEDLE_WINDOW,
 * so does its beginning at the end of a text, which may have been cut.
 */
void needles_add(struct needles *needles, const char *text, size_t n, size_t window);
void needles_clear(struct needles *needles);
/* TEXT without the needles, which the caller frees; NULL: it has none. */
char *needles_hide(const struct needles *needles, const char *text);

#endif
