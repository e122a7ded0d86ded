// SPDX-License-Identifier: MIT
/*
 * Compressed bodies. A server may send one without being asked (RFC 9110, section 12.5.3), so a
 * body is decompressed whenever its text is needed. This happens while the body arrives, within the
 * limit for its size.
 */
#include "probe/http/http_hop.h"

#include <stdio.h>

/* The value of the Content-Encoding header number I; NULL: there are fewer. */
static const char *coding_of(const struct http_hop *hop, size_t i)
{
	struct curl_header *header;
	return curl_easy_header(hop->easy, "Content-Encoding", i, CURLH_HEADER, -1, &header) ==
			       CURLHE_OK
		       ? http_header_value(header)
		       : NULL;
}

static bool is_compressed(const struct http_hop *hop)
{
	const char *value;
	for (size_t i = 0; (value = coding_of(hop, i)) != NULL; i++)
		if (http_decoder_is_needed(value))
			return true;
	return false;
}

static bool on_decoded_data(void *arg, const char *data, size_t n)
{
	return http_body_take(arg, data, n) == 0;
}

enum http_decoder_state http_coding_take(
	struct http_hop *hop, const char *data, size_t n, size_t nested_max_bytes)
{
	const char *value;
	if (hop->unfolds && hop->decoder == NULL && hop->body.bytes == 0 && is_compressed(hop)) {
		hop->decoder = http_decoder_new(nested_max_bytes, on_decoded_data, &hop->body);
		for (size_t i = 0; (value = coding_of(hop, i)) != NULL; i++)
			http_decoder_add(hop->decoder, value);
	}
	if (hop->decoder != NULL)
		return http_decoder_write(hop->decoder, data, n);
	return on_decoded_data(&hop->body, data, n) ? HTTP_DECODER_OK : HTTP_DECODER_STOPPED;
}

void http_coding_explain(const struct http_hop *hop, char detail[RESULT_DETAIL_MAX_BYTES])
{
	const char *value = coding_of(hop, 0);
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"the body cannot be read (Content-Encoding: %.40s): %s", value != NULL ? value : "",
		http_decoder_error(hop->decoder));
}

/* With request.compression, an uncompressed body has this size too, because the coordinator could
 * not otherwise distinguish its result from that of an older probe. */
int64_t http_coding_decoded_bytes(const struct http_hop *hop)
{
	bool applies =
		hop->decoder != NULL || (hop->unfolds && hop->check->monitor->request->compression);
	return applies && hop->bytes != UNSET && !hop->unreadable ? (int64_t)hop->body.bytes
								  : UNSET;
}

bool http_coding_is_compressed(const struct http_hop *hop)
{
	return !hop->unfolds && is_compressed(hop);
}
