// SPDX-License-Identifier: MIT
#include "probe/http/http_same.h"

#include "probe/engine/same.h"
#include "probe/http/http_json.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"

#include <stdlib.h>
#include <string.h>

#define CUT_OFF        "the body is longer than this probe reads (body_max)"
#define TREE_MAX_BYTES 65536 /* a larger object is compared as it is written */

/* Several lines of a header mean the same as one with commas (RFC 9110, section 5.3). */
static void record_header_value(struct check *check, const struct http_hop *hop, const char *name)
{
	struct curl_header *line;
	struct buf all;
	size_t n = 0;

	buf_init(&all, 2 * (size_t)HTTP_HEADER_BYTES_MAX);
	for (; curl_easy_header(hop->easy, name, n, CURLH_HEADER, -1, &line) == CURLHE_OK; n++)
		if (buf_printf(&all, "%s%s", n > 0 ? ", " : "", http_header_value(line)) == -1)
			break;
	if (n > 0)
		same_record(check, buf_text(&all), all.size_bytes);
	else
		same_record_absent(check);
	buf_clear(&all);
}

/* Servers differ in escapes, white space and the order of members. A body that is not JSON does not
 * have the member. */
static void record_json_value(struct check *check, const char *text, size_t n, const char *pointer)
{
	struct http_json_value found;
	enum http_json state = http_json_find(text, n, pointer, &found);

	if (state == HTTP_JSON_TOO_DEEP) {
		same_record_unavailable(check, HTTP_JSON_TOO_DEEP_TEXT);
		return;
	}
	if (state != HTTP_JSON_FOUND) {
		same_record_absent(check);
		return;
	}
	bool parsed = strchr("\"[{", *found.text) != NULL && found.size_bytes <= TREE_MAX_BYTES;
	json_t *value =
		parsed ? json_loadb(found.text, found.size_bytes, JSON_DECODE_ANY, NULL) : NULL;
	/* Not dump_json(): the digest must equal that of released probes. */
	char *sorted = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS);
	if (json_is_string(value))
		same_record(check, json_string_value(value), json_string_length(value));
	else if (sorted != NULL)
		same_record(check, sorted, strlen(sorted));
	else
		same_record(check, found.text, found.size_bytes);
	free(sorted);
	json_decref(value);
}

/* A match in a body that was CUT counts, unless the rest could have made it longer. */
static void record_regex_match(
	struct check *check, const char *text, size_t n, const char *regex, bool cut)
{
	char why[PATTERN_WHY_SIZE];
	int64_t left_us = PATTERN_BUDGET_US;
	struct pattern_span spans[2];
	struct pattern *p = pattern_new(regex, why);
	enum pattern_found found =
		p != NULL ? pattern_find(p, text, n, &left_us, spans, 2) : PATTERN_GAVE_UP;

	pattern_free(p);
	if (found == PATTERN_GAVE_UP) {
		same_record_unavailable(
			check, "the body could not be searched " PATTERN_WITHIN_LIMITS);
	} else if (cut && (found != PATTERN_FOUND || spans[0].to == n)) {
		same_record_unavailable(check, CUT_OFF);
	} else if (found == PATTERN_ABSENT) {
		same_record_absent(check);
	} else {
		const struct pattern_span *at = &spans[spans[1].from != PATTERN_NO_SPAN];
		same_record(check, text + at->from, at->to - at->from);
	}
}

static void record_from_body(
	struct check *check, const struct http_body *body, const struct same_rule *rule)
{
	char why[RESULT_DETAIL_MAX_BYTES];
	struct buf decoded = {0};
	const char *text;
	size_t n;

	if (http_body_decode(body, &decoded, &text, &n, why) != REASON_OK)
		same_record_unavailable(check, why);
	else if (rule->json != NULL)
		record_json_value(check, text, n, rule->json);
	else
		record_regex_match(check, text, n, rule->regex, body->cut);
	buf_clear(&decoded);
}

void http_same_record(struct check *check, const struct http_hop *hop)
{
	const struct same_rule *rule = &check->monitor->expect->same;
	size_t n;

	if (rule->header != NULL) {
		record_header_value(check, hop, rule->header);
	} else if (rule->certificate > SAME_CERTIFICATE_NONE) {
		if (!hop->https) /* otherwise the handshake has recorded it */
			same_record_absent(check);
	} else if (hop->body.cut && rule->regex == NULL) {
		same_record_unavailable(check, CUT_OFF);
	} else if (rule->body) {
		const char *data = http_body_text(&hop->body, &n);
		same_record_body(check, data, n);
	} else {
		record_from_body(check, &hop->body, rule);
	}
}
