// SPDX-License-Identifier: MIT
/* One stage per coding. The coding that was applied last is the last stage, and gets the data
 * first. */
#include "probe/http/http_decoder.h"

#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define ZLIB_CONST
#include <brotli/decode.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#define STAGES_MAX   4
#define OUTPUT_BYTES 16384
/* Browsers reject a window of more than 8 MiB (RFC 9659). */
#define ZSTD_WINDOW_BITS 23

enum coding { NO_CODING, GZIP, DEFLATE, BROTLI, ZSTD, UNSUPPORTED };

struct stage {
	enum coding coding;
	bool started, ended;
	/* A member of gzip is complete, and more may follow (RFC 1952, section 2.2). */
	bool has_member;
	size_t output_bytes;
	z_stream zlib;
	BrotliDecoderState *brotli;
	ZSTD_DStream *zstd;
};

struct http_decoder {
	enum http_decoder_state state;
	const char *error;
	size_t nested_max_bytes;
	http_decoder_sink sink;
	void *arg;
	struct stage stage[STAGES_MAX];
	size_t n;
};

/* What is left of the input and of the room for output. */
struct flow {
	const uint8_t *in;
	uint8_t *out;
	size_t in_bytes, out_bytes;
};

/* ---- the header */

/* Returns the next coding of IANA's registry in *VALUE, and advances past it. Other words are
 * skipped. */
static enum coding next_coding(const char **value)
{
	static const struct {
		const char *name;
		enum coding coding;
	} known[] = {{"gzip", GZIP}, {"x-gzip", GZIP}, {"deflate", DEFLATE}, {"br", BROTLI},
		{"zstd", ZSTD}, {"compress", UNSUPPORTED}, {"x-compress", UNSUPPORTED},
		{"dcb", UNSUPPORTED}, {"dcz", UNSUPPORTED}, {"exi", UNSUPPORTED},
		{"pack200-gzip", UNSUPPORTED}, {"aes128gcm", UNSUPPORTED}};
	static const char separators[] = " \t,\r\n";
	while (**value != '\0') {
		const char *word = *value + strspn(*value, separators);
		size_t n = strcspn(word, separators);
		*value = word + n;
		for (size_t i = 0; i < ARRAY_LEN(known); i++)
			if (strlen(known[i].name) == n && strncasecmp(known[i].name, word, n) == 0)
				return known[i].coding;
	}
	return NO_CODING;
}

bool http_decoder_is_needed(const char *value)
{
	return next_coding(&value) != NO_CODING;
}

static void fail(struct http_decoder *d, const char *error)
{
	d->state = HTTP_DECODER_INVALID;
	d->error = error;
}

void http_decoder_add(struct http_decoder *d, const char *value)
{
	for (enum coding coding; (coding = next_coding(&value)) != NO_CODING;) {
		if (coding == UNSUPPORTED)
			fail(d, "only gzip, deflate, br and zstd are supported");
		else if (d->n == STAGES_MAX)
			fail(d, "more than 4 codings are nested");
		else
			d->stage[d->n++].coding = coding;
	}
}

/* ---- the libraries: each step returns NULL, or an error */

static void start(struct stage *s, uint8_t first)
{
	s->started = true;
	if (s->coding == BROTLI) {
		s->brotli = BrotliDecoderCreateInstance(NULL, NULL, NULL);
		ensure(s->brotli != NULL);
	} else if (s->coding == ZSTD) {
		s->zstd = ZSTD_createDStream();
		ensure(s->zstd != NULL);
		ensure(!ZSTD_isError(
			ZSTD_DCtx_setParameter(s->zstd, ZSTD_d_windowLogMax, ZSTD_WINDOW_BITS)));
	} else {
		/* Some servers send deflate without the header of RFC 1950, whose first byte is
		 * 0x08 to 0x78. */
		bool raw = s->coding == DEFLATE && (first & 0x8f) != Z_DEFLATED;
		int rc = inflateInit2(
			&s->zlib, raw ? -MAX_WBITS : MAX_WBITS + 32 /* either header */);
		ensure(rc == Z_OK);
		if (s->coding == GZIP) /* browsers skip its trailer, which has the checksum */
			ensure(inflateValidate(&s->zlib, 0) == Z_OK);
	}
}

static void advance(struct flow *f, size_t read, size_t written)
{
	f->in += read;
	f->in_bytes -= read;
	f->out += written;
	f->out_bytes -= written;
}

static const char *step_zlib(struct stage *s, struct flow *f)
{
	z_stream *z = &s->zlib;
	z->next_in = f->in;
	z->avail_in = f->in_bytes < OUTPUT_BYTES ? (uInt)f->in_bytes : OUTPUT_BYTES;
	z->next_out = f->out;
	z->avail_out = (uInt)f->out_bytes;
	int rc = inflate(z, Z_NO_FLUSH);
	advance(f, (size_t)(z->next_in - f->in), (size_t)(z->next_out - f->out));
	if (rc == Z_STREAM_END && s->coding == GZIP) {
		s->has_member = true;
		rc = inflateReset(z);
	}
	/* Bytes after a member that do not begin another one are ignored. */
	s->ended = rc == Z_STREAM_END || (rc == Z_DATA_ERROR && s->has_member && z->total_out == 0);
	return rc == Z_OK || rc == Z_BUF_ERROR || s->ended ? NULL : "invalid gzip or deflate data";
}

static const char *step_brotli(struct stage *s, struct flow *f)
{
	BrotliDecoderResult rc = BrotliDecoderDecompressStream(
		s->brotli, &f->in_bytes, &f->in, &f->out_bytes, &f->out, NULL);
	s->ended = rc == BROTLI_DECODER_RESULT_SUCCESS;
	return rc == BROTLI_DECODER_RESULT_ERROR ? "invalid brotli data" : NULL;
}

/* The stream has no end, because another frame may follow. */
static const char *step_zstd(struct stage *s, struct flow *f)
{
	ZSTD_inBuffer in = {f->in, f->in_bytes, 0};
	ZSTD_outBuffer out = {f->out, f->out_bytes, 0};
	size_t rc = ZSTD_decompressStream(s->zstd, &out, &in);
	advance(f, in.pos, out.pos);
	if (ZSTD_getErrorCode(rc) == ZSTD_error_frameParameter_windowTooLarge)
		return "the zstd window exceeds 8 MiB, which browsers reject";
	return ZSTD_isError(rc) ? "invalid zstd data" : NULL;
}

static const char *step(struct stage *s, struct flow *f)
{
	if (s->ended) { /* browsers ignore the rest, such as a line break that a script has added */
		f->in_bytes = 0;
		return NULL;
	}
	if (!s->started)
		start(s, f->in[0]);
	return s->coding == BROTLI ? step_brotli(s, f)
	       : s->coding == ZSTD ? step_zstd(s, f)
				   : step_zlib(s, f);
}

/* ---- the stages together */

/* Passes DATA through the first N_STAGES stages to the sink. */
// NOLINTNEXTLINE(misc-no-recursion): at most STAGES_MAX deep
static void pass(struct http_decoder *d, size_t n_stages, const uint8_t *data, size_t n)
{
	if (n == 0 || d->state != HTTP_DECODER_OK)
		return;
	if (n_stages == 0) {
		if (!d->sink(d->arg, (const char *)data, n))
			d->state = HTTP_DECODER_STOPPED;
		return;
	}
	struct stage *s = &d->stage[n_stages - 1];
	uint8_t output[OUTPUT_BYTES];
	struct flow f = {.in = data, .in_bytes = n};
	size_t written;
	do {
		f.out = output;
		f.out_bytes = sizeof(output);
		const char *error = step(s, &f);
		written = sizeof(output) - f.out_bytes;
		s->output_bytes += written;
		if (n_stages > 1 && s->output_bytes > d->nested_max_bytes)
			d->state = HTTP_DECODER_TOO_LARGE;
		pass(d, n_stages - 1, output, written);
		if (error != NULL && d->state == HTTP_DECODER_OK)
			fail(d, error);
	} while (d->state == HTTP_DECODER_OK && (f.in_bytes > 0 || written == sizeof(output)));
}

enum http_decoder_state http_decoder_write(struct http_decoder *d, const char *data, size_t n)
{
	pass(d, d->n, (const uint8_t *)data, n);
	return d->state;
}

const char *http_decoder_error(const struct http_decoder *d)
{
	return d->error;
}

struct http_decoder *http_decoder_new(size_t nested_max_bytes, http_decoder_sink sink, void *arg)
{
	struct http_decoder *d = mem_alloc(sizeof(*d));
	d->nested_max_bytes = nested_max_bytes;
	d->sink = sink;
	d->arg = arg;
	return d;
}

void http_decoder_free(struct http_decoder *d)
{
	for (size_t i = 0; d != NULL && i < d->n; i++) {
		struct stage *s = &d->stage[i];
		if (s->brotli != NULL)
			BrotliDecoderDestroyInstance(s->brotli);
		else if (s->zstd != NULL)
			ZSTD_freeDStream(s->zstd);
		else if (s->started)
			inflateEnd(&s->zlib);
	}
	free(d);
}
