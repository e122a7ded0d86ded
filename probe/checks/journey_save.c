// SPDX-License-Identifier: MIT
#include "probe/checks/journey_save.h"

#include "probe/http/http_cookies.h"
#include "probe/http/http_json.h"
#include "proto/base/html_references.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/url.h"
#include "proto/percent.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHOWN_MAX      80
#define COOKIE_KEY_MIN 8 /* shorter ones are words such as "dark" */

/* The response, with the state that all saved values share. */
struct save_context {
	struct http_chain *chain;
	char *detail;
	int64_t left_us;    /* for patterns */
	bool is_read;       /* the next three are known */
	struct buf decoded; /* the body, if it has another character set than UTF-8 */
	const char *text;
	size_t n;
	char *owned; /* the text of a cookie; NULL */
};

/* The text in which a value is searched. */
struct source {
	const char *text;
	size_t n;
	bool bare; /* a JSON value other than a string */
};

PRINTF_LIKE(2, 3)
static enum reason report_unsaved(struct save_context *a, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	vsnprintf(a->detail, RESULT_DETAIL_MAX_BYTES, format, args);
	va_end(args);
	return REASON_CONTENT_UNSAVED;
}

/* ---- sources */

static bool is_in_body(const struct saved_value *v)
{
	return v->header == NULL && v->cookie == NULL;
}

bool journey_saves_from_body(const struct journey_step *step)
{
	const struct saved_value *saved = step->save.item;
	for (size_t i = 0; i < step->save.n; i++)
		if (is_in_body(&saved[i]))
			return true;
	return false;
}

static enum reason read_body(struct save_context *a)
{
	struct http_hop *hop = &a->chain->hop;
	if (a->is_read)
		return REASON_OK;
	if (hop->unreadable) {
		http_coding_explain(hop, a->detail);
		return REASON_HTTP_MALFORMED;
	}
	a->is_read = true;
	return http_body_decode(&hop->body, &a->decoded, &a->text, &a->n, a->detail);
}

static enum reason find_json(
	struct save_context *a, const struct saved_value *v, struct source *out)
{
	struct http_json_value found;
	enum http_json state = http_json_find(a->text, a->n, v->json, &found);
	if (state == HTTP_JSON_TOO_DEEP) {
		(void)report_unsaved(a, "'%s' cannot be saved: " HTTP_JSON_TOO_DEEP_TEXT, v->name);
		return REASON_INTERNAL_LIMIT;
	}
	if (state == HTTP_JSON_INVALID) {
		(void)report_unsaved(a,
			"'%s' cannot be saved: the body (%zu bytes) is not valid JSON", v->name,
			a->chain->hop.body.bytes);
		return REASON_CONTENT_NOT_JSON;
	}
	if (state == HTTP_JSON_ABSENT)
		return report_unsaved(
			a, "'%s' cannot be saved: the JSON body has no %s", v->name, v->json);
	if (*found.text == 'n')
		return report_unsaved(a, "'%s' cannot be saved: %s is null", v->name, v->json);
	json_t *scalar = http_json_scalar(&found);
	out->bare = !json_is_string(scalar);
	out->text = found.text;
	out->n = found.size_bytes;
	if (!out->bare) {
		a->owned = mem_strdup(json_string_value(scalar));
		out->text = a->owned;
		out->n = strlen(a->owned);
	}
	json_decref(scalar);
	return REASON_OK;
}

static enum reason find_header(
	struct save_context *a, const struct saved_value *v, struct source *out)
{
	struct curl_header *line;
	if (curl_easy_header(a->chain->hop.easy, v->header, 0, CURLH_HEADER, -1, &line) !=
		CURLHE_OK)
		return report_unsaved(a, "'%s' cannot be saved: the response has no header %s",
			v->name, v->header);
	out->text = http_header_value(line);
	out->n = strlen(out->text);
	return REASON_OK;
}

/* Whether a cookie of DOMAIN, as libcurl lists it, is sent to HOST. */
static bool cookie_domain_matches(const char *domain, size_t n, const char *host)
{
	char name[URL_HOST_SIZE];
	bool dot = n > 0 && *domain == '.';
	host_canonical(domain + dot, n - dot, name);
	return host_ends_in(host, name);
}

/* The value in LINE, a cookie as libcurl lists it; NULL: it is another one. */
static const char *cookie_value(const char *line, const char *name, const char *host)
{
	const char *domain = http_cookie_field(line, COOKIE_DOMAIN);
	size_t n = strlen(name);
	if (!cookie_domain_matches(domain, strcspn(domain, "\t"), host))
		return NULL;
	const char *field = http_cookie_field(line, COOKIE_NAME);
	return field != NULL && strncmp(field, name, n) == 0 && field[n] == '\t' ? field + n + 1
										 : NULL;
}

static enum reason find_cookie(
	struct save_context *a, const struct saved_value *v, struct source *out)
{
	struct curl_slist *cookies = NULL;
	curl_easy_getinfo(a->chain->hop.easy, CURLINFO_COOKIELIST, &cookies);
	for (const struct curl_slist *c = cookies; c != NULL; c = c->next) {
		const char *value = cookie_value(c->data, v->cookie, a->chain->hop.host);
		if (value != NULL)
			mem_set(&a->owned, value);
	}
	curl_slist_free_all(cookies);
	if (a->owned == NULL)
		return report_unsaved(
			a, "'%s' cannot be saved: there is no cookie %s", v->name, v->cookie);
	out->text = a->owned;
	out->n = strlen(a->owned);
	return REASON_OK;
}

static enum reason find_source(
	struct save_context *a, const struct saved_value *v, struct source *out)
{
	if (v->header != NULL)
		return find_header(a, v, out);
	if (v->cookie != NULL)
		return find_cookie(a, v, out);
	enum reason reason = read_body(a);
	if (reason != REASON_OK)
		return reason;
	if (v->json != NULL)
		return find_json(a, v, out);
	out->text = a->text;
	out->n = a->n;
	return REASON_OK;
}

/* ---- extracting a part of the source */

static enum reason find_part(
	struct save_context *a, const struct saved_value *v, struct source *out)
{
	char why[PATTERN_WHY_SIZE];
	struct pattern_span spans[2];
	struct pattern *p = pattern_new(v->regex, why);
	enum pattern_found found = PATTERN_GAVE_UP;
	if (p != NULL)
		found = pattern_find(p, out->text, out->n, &a->left_us, spans, 2);
	pattern_free(p);
	if (found == PATTERN_GAVE_UP) {
		(void)report_unsaved(a,
			"'%s' cannot be saved: \"%.*s\" could not be searched " PATTERN_WITHIN_LIMITS,
			v->name, SHOWN_MAX, v->regex);
		return REASON_INTERNAL_LIMIT;
	}
	if (found == PATTERN_ABSENT)
		return report_unsaved(a, "'%s' cannot be saved: nothing matches \"%.*s\"", v->name,
			SHOWN_MAX, v->regex);
	const struct pattern_span *at = spans[1].from != PATTERN_NO_SPAN ? &spans[1] : &spans[0];
	out->text += at->from;
	out->n = at->to - at->from;
	out->bare = false;
	return REASON_OK;
}

/* Copies S, and decodes character references if it comes from a page: HTML writes a token "a+b"
 * as "a&#43;b", and a browser sends "a+b". */
static char *copy_of(struct save_context *a, const struct source *s, bool from_page)
{
	struct buf undone;
	buf_init(&undone, s->n);
	if (from_page && charset_is_markup(a->chain->hop.body.type) &&
		html_references_decode(s->text, s->n, &undone))
		return buf_take(&undone);
	buf_clear(&undone);
	return mem_strndup(s->text, s->n);
}

/* Servers that set XSRF-TOKEN get it back decoded, since Angular and axios decode it. */
static bool is_url_encoded(const struct saved_value *v)
{
	if (v->decode != UNSET)
		return v->decode == DECODING_URL;
	return v->cookie != NULL && strcmp(v->cookie, "XSRF-TOKEN") == 0;
}

/* Decodes escapes in place; "+" stays, as with decodeURIComponent(). Returns -1 if one of them is a
 * NUL. */
static int url_decode(char *text)
{
	size_t n;
	char *decoded = percent_decode(text, strlen(text), &n);
	memcpy(text, decoded, n + 1);
	free(decoded);
	return strlen(text) == n ? 0 : -1;
}

/* A value that was not found may be in the part of the body that was not read. */
static enum reason explain_missing(
	struct save_context *a, const struct saved_value *v, enum reason reason)
{
	const struct http_body *b = &a->chain->hop.body;
	char limit[HTTP_BODY_LIMIT_SIZE];
	if (!b->cut || !is_in_body(v))
		return reason;
	(void)report_unsaved(a, "'%s' cannot be saved without all of the body: %s", v->name,
		http_body_limit(b, limit));
	return REASON_INTERNAL_LIMIT;
}

static enum reason save_one(
	struct save_context *a, const struct saved_value *v, struct journey_values *values)
{
	struct source s = {.text = ""};
	enum reason reason = find_source(a, v, &s);
	if (reason == REASON_OK && v->regex != NULL)
		reason = find_part(a, v, &s);
	if (reason != REASON_OK)
		return explain_missing(a, v, reason);
	if (s.n > JOURNEY_VALUE_BYTES) {
		(void)report_unsaved(a,
			"'%s' cannot be saved: it has %zu bytes, and the limit is %d", v->name, s.n,
			JOURNEY_VALUE_BYTES);
		return REASON_INTERNAL_LIMIT;
	}
	if (s.n == 0 || memchr(s.text, '\0', s.n) != NULL)
		return report_unsaved(
			a, "'%s' cannot be saved: it is empty or has a NUL character", v->name);
	char *text = copy_of(a, &s, v->json == NULL && is_in_body(v));
	check_hide(a->chain->check, text);
	if (is_url_encoded(v)) {
		if (url_decode(text) == -1) {
			free(text);
			return report_unsaved(a,
				"'%s' cannot be saved: it is empty or has a NUL character",
				v->name);
		}
		check_hide(a->chain->check, text);
	}
	journey_values_set(values, v->name, text, s.bare);
	check_trace(a->chain->check, "saved %s, %zu bytes", v->name, s.n);
	return REASON_OK;
}

enum reason journey_save(struct http_chain *chain, const struct journey_step *step,
	struct journey_values *values, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct save_context a = {.chain = chain, .detail = detail, .left_us = PATTERN_BUDGET_US};
	const struct saved_value *wanted = step->save.item;
	enum reason reason = REASON_OK;
	for (size_t i = 0; reason == REASON_OK && i < step->save.n; i++) {
		reason = save_one(&a, &wanted[i], values);
		mem_set(&a.owned, NULL);
	}
	buf_clear(&a.decoded);
	return reason;
}

void journey_hide_cookies(struct http_chain *chain)
{
	struct curl_slist *cookies = NULL;
	if (chain->hop.easy == NULL)
		return;
	curl_easy_getinfo(chain->hop.easy, CURLINFO_COOKIELIST, &cookies);
	for (const struct curl_slist *c = cookies; c != NULL; c = c->next) {
		const char *value = http_cookie_field(c->data, COOKIE_VALUE);
		if (value != NULL && strlen(value) >= COOKIE_KEY_MIN)
			check_hide(chain->check, value);
	}
	curl_slist_free_all(cookies);
}
