// SPDX-License-Identifier: MIT
/*
 * Decompresses a response body while it arrives: gzip, deflate, br and zstd, also nested. libcurl
 * can do this too, but it fails on a Content-Encoding that names no coding, such as "UTF-8", which
 * browsers ignore, and it has no documented way to decide after the headers. A truncated stream or
 * a wrong trailer of gzip is no error, as in browsers.
 */
#ifndef QUORATE_PROBE_HTTP_DECODER_H
#define QUORATE_PROBE_HTTP_DECODER_H

#include <stddef.h>

enum http_decoder_state {
	HTTP_DECODER_OK,
	HTTP_DECODER_STOPPED,   /* by the sink */
	HTTP_DECODER_INVALID,   /* see http_decoder_error() */
	HTTP_DECODER_TOO_LARGE, /* between two nested codings */
};

struct http_decoder;
/* Receives decompressed data. Returns whether it accepts more. */
typedef bool (*http_decoder_sink)(void *arg, const char *data, size_t n);

/* Whether VALUE, of a Content-Encoding header, names a coding that changes the bytes. */
bool http_decoder_is_needed(const char *value);

/* One coding passes at most NESTED_MAX_BYTES to the next. The limit of the final output is the
 * sink's. */
struct http_decoder *http_decoder_new(size_t nested_max_bytes, http_decoder_sink sink, void *arg);
void http_decoder_free(struct http_decoder *d);
/* Adds the codings in VALUE. Called for each Content-Encoding header in order, before the first
 * write. */
void http_decoder_add(struct http_decoder *d, const char *value);
/* Each state but HTTP_DECODER_OK is final. */
enum http_decoder_state http_decoder_write(struct http_decoder *d, const char *data, size_t n);
/* Why the state is HTTP_DECODER_INVALID; a static string. */
const char *http_decoder_error(const struct http_decoder *d);

#endif
