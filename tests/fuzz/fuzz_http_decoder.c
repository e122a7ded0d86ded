// SPDX-License-Identifier: MIT
/*
 * A Content-Encoding (the first line) and a body into http_decoder.c, in pieces whose length is the first byte. The decoder stops
 * when its sink does, and an error has a reason. The body is also decoded as the value of an HTML attribute.
 */
#include "probe/http/http_decoder.h"
#include "proto/base/html_references.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

#define OUTPUT_MAX_BYTES ((size_t)1 << 20)

static bool sink_cb(void *arg, const char *data, size_t n)
{
	struct buf *out = arg;

	return buf_add(out, data, n) == 0;
}

static void decode(const char *codings, const char *body, size_t n, size_t piece)
{
	enum http_decoder_state state = HTTP_DECODER_OK;
	struct buf out;

	buf_init(&out, OUTPUT_MAX_BYTES);
	struct http_decoder *d = http_decoder_new(OUTPUT_MAX_BYTES, sink_cb, &out);
	http_decoder_add(d, codings);
	for (size_t at = 0; at < n && state == HTTP_DECODER_OK; at += piece)
		state = http_decoder_write(d, body + at, n - at < piece ? n - at : piece);
	if (state == HTTP_DECODER_INVALID)
		ensure(*http_decoder_error(d));
	if (state != HTTP_DECODER_OK)
		ensure(http_decoder_write(d, "x", 1) == state);
	if (!http_decoder_is_needed(codings) && state == HTTP_DECODER_OK)
		ensure(out.size_bytes == n && memcmp(buf_text(&out), body, n) == 0);
	http_decoder_free(d);
	buf_reset(&out);
	(void)html_references_decode(body, n, &out);
	buf_clear(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	const uint8_t *end = size_bytes > 1 ? memchr(data + 1, '\n', size_bytes - 1) : NULL;

	if (!end)
		return 0;
	char *codings = mem_strndup((const char *)data + 1, (size_t)(end - data) - 1);
	decode(codings, (const char *)end + 1, size_bytes - (size_t)(end - data) - 1,
		(size_t)data[0] + 1);
	free(codings);
	return 0;
}
