// SPDX-License-Identifier: MIT
/*
 * Character sets of bodies. Expected texts are written in UTF-8, but pages may use other sets. They
 * are determined as in browsers (WHATWG, Encoding; HTML, section 13.2.3): by the byte order mark,
 * the Content-Type, a <meta> element or the XML declaration; otherwise it is UTF-8. iconv of the C
 * library converts the text, but only from sets that browsers know, so that a server cannot choose
 * any set that the library has. In this file, a set that is NULL means UTF-8.
 */
#ifndef QUORATE_PROBE_HTTP_CHARSET_H
#define QUORATE_PROBE_HTTP_CHARSET_H

#include "proto/base/buf.h"
#include "proto/base/charset.h"

#define CHARSET_HEAD_BYTES 1024  /* a page should declare its set within so many bytes */
#define CHARSET_LATE_BYTES 65536 /* browsers also accept a later declaration */

/* The character set of a body that begins with the N bytes at HEAD. TYPE is the Content-Type of the
 * response; NULL: there is none. */
const struct charset *charset_of(const char *type, const char *head, size_t n);
/* Whether the body is markup whose set is declared neither in TYPE nor in the N bytes at HEAD. */
bool charset_is_undeclared(const char *type, const char *head, size_t n);
/* Whether a body with this Content-Type is HTML or XML. */
bool charset_is_markup(const char *type);
const char *charset_name(const struct charset *set);
/* Whether the N bytes at DATA need no conversion, although they are declared as SET: they are
 * ASCII, or UTF-8 with a wrong declaration. */
bool charset_needs_no_conversion(const struct charset *set, const char *data, size_t n);
/* Converts the N bytes at DATA to UTF-8, with U+FFFD for invalid characters. OUT is empty, and
 * needs room for CHARSET_GROWTH as many bytes. Returns 0, or -1 if this machine cannot convert from
 * SET. */
MUST_CHECK int charset_decode(
	const struct charset *set, const char *data, size_t n, struct buf *out);

/* The same conversion for a body that arrives in pieces. Returns NULL if this machine cannot
 * convert from SET. */
struct charset_reader *charset_reader_new(const struct charset *set);
void charset_reader_free(struct charset_reader *r);
/* Adds the text of the N bytes at DATA to OUT, which needs room for CHARSET_GROWTH * (N + 16)
 * bytes. An incomplete character waits for the next piece, unless this is the LAST one. */
void charset_reader_feed(
	struct charset_reader *r, const char *data, size_t n, bool last, struct buf *out);
/* Whether the output so far is to be ignored, because the body is not in the declared set. */
bool charset_reader_is_ignored(const struct charset_reader *r);

#endif
