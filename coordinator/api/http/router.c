// SPDX-License-Identifier: MIT
/*
 * See router.h. The table has some thirty routes, so a linear search costs less than the parsing
 * before it.
 */
#include "coordinator/api/http/router.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *target_error_text(enum target_error error)
{
	switch (error) {
	case TARGET_OK:
		return "fine";
	case TARGET_BAD_ESCAPE:
		return "the URL has a '%' that is not followed by two hexadecimal digits";
	case TARGET_HAS_NUL:
		return "the URL has a NUL byte (%00), which is never accepted";
	case TARGET_NOT_UTF8:
		return "the URL is not UTF-8 after decoding";
	case TARGET_TOO_MANY:
		return "the URL has more than 16 query parameters";
	case TARGET_TOO_LONG:
		return "the URL is longer than 4096 bytes";
	case TARGET_REPEATED:
		return "the URL has the same query parameter twice";
	}
	return "the URL cannot be parsed";
}

/* Decodes N bytes of IN into a new text. A '+' is a space in queries only. */
static enum target_error decode(const char *in, size_t n, bool plus, char **out)
{
	char *text = mem_alloc(n + 1);
	size_t used = 0;

	*out = text;
	for (size_t i = 0; i < n; i++) {
		char c = in[i];

		if (c == '+' && plus) {
			c = ' ';
		} else if (c == '%') {
			int high = i + 2 < n ? hex_digit(in[i + 1]) : -1;
			int low = i + 2 < n ? hex_digit(in[i + 2]) : -1;

			if (high < 0 || low < 0)
				return TARGET_BAD_ESCAPE;
			c = (char)(high << 4 | low);
			i += 2;
		}
		if (c == '\0')
			return TARGET_HAS_NUL;
		text[used++] = c;
	}
	text[used] = '\0';
	return utf8_is_text(text, strlen(text)) ? TARGET_OK : TARGET_NOT_UTF8;
}

static enum target_error parse_path(const char *path, struct target *out)
{
	enum target_error error = decode(path, strlen(path), false, &out->path);

	while (error == TARGET_OK && *path == '/') {
		size_t n = strcspn(++path, "/");

		if (out->n_segments == PATH_SEGMENTS_MAX) {
			out->n_segments++;
			break;
		}
		error = decode(path, n, false, &out->segment[out->n_segments++]);
		path += n;
	}
	return error;
}

static enum target_error parse_query(const char *query, struct target *out)
{
	while (*query) {
		size_t n = strcspn(query, "&");
		const char *equals = memchr(query, '=', n);
		size_t name_size = equals ? (size_t)(equals - query) : n;
		struct query_param *param;
		enum target_error error;

		if (n > 0) {
			if (out->n_query == QUERY_PARAMS_MAX)
				return TARGET_TOO_MANY;
			param = &out->query[out->n_query];
			error = decode(query, name_size, true, &param->name);
			if (error == TARGET_OK && param->name && target_query(out, param->name))
				error = TARGET_REPEATED;
			out->n_query++;
			if (error != TARGET_OK)
				return error;
			error = equals ? decode(equals + 1, n - name_size - 1, true, &param->value)
				       : decode("", 0, true, &param->value);
			if (error != TARGET_OK)
				return error;
		}
		query += n + (query[n] == '&');
	}
	return TARGET_OK;
}

/* ---- forms */

/* Decodes the N bytes at TEXT; NULL: they cannot be read. The caller frees the result. */
static char *decode_part(const char *text, size_t n)
{
	char *out;

	if (decode(text, n, true, &out) == TARGET_OK)
		return out;
	free(out);
	return NULL;
}

/* Adds the field of N bytes at TEXT to FORM. Returns whether it can be read, and is a new one. */
static bool add_field(json_t *form, const char *text, size_t n)
{
	const char *equals = memchr(text, '=', n);
	size_t name_size = equals ? (size_t)(equals - text) : n;
	char *name = decode_part(text, name_size),
	     *value = equals ? decode_part(equals + 1, n - name_size - 1) : mem_strdup("");
	bool fine = name && value && !json_object_get(form, name);

	if (fine)
		json_object_set_new(form, name, json_string(value));
	free(name);
	free(value);
	return fine;
}

json_t *form_parse(const char *text)
{
	json_t *form = json_object();

	for (size_t n; *text; text += n + (text[n] == '&')) {
		n = strcspn(text, "&");
		if (n == 0 || add_field(form, text, n))
			continue;
		json_decref(form);
		return NULL;
	}
	return form;
}

/* ---- targets */

enum target_error target_parse(const char *path, const char *query, struct target *out)
{
	enum target_error error;

	*out = (struct target){0};
	if (strlen(path) + (query ? strlen(query) : 0) > TARGET_MAX_BYTES)
		return TARGET_TOO_LONG;
	error = parse_path(path, out);
	if (error == TARGET_OK && query)
		error = parse_query(query, out);
	return error;
}

void target_clear(struct target *t)
{
	free(t->path);
	for (int i = 0; i < PATH_SEGMENTS_MAX; i++)
		free(t->segment[i]);
	for (size_t i = 0; i < t->n_query; i++) {
		free(t->query[i].name);
		free(t->query[i].value);
	}
	*t = (struct target){0};
}

const char *target_query(const struct target *t, const char *name)
{
	for (size_t i = 0; i < t->n_query; i++)
		if (t->query[i].name && strcmp(t->query[i].name, name) == 0)
			return t->query[i].value;
	return NULL;
}

static bool route_matches(
	const struct route *route, const struct target *t, const char *params[CAPTURES_MAX])
{
	const char *pattern = route->pattern;
	int captures = 0, i = 0;

	for (; *pattern == '/'; i++) {
		size_t n = strcspn(++pattern, "/");

		if (i >= t->n_segments || i >= PATH_SEGMENTS_MAX)
			return false;
		if (*pattern == '{') {
			if (t->segment[i][0] == '\0' || captures == CAPTURES_MAX)
				return false;
			params[captures++] = t->segment[i];
		} else if (strlen(t->segment[i]) != n || memcmp(t->segment[i], pattern, n) != 0) {
			return false;
		}
		pattern += n;
	}
	if (route->trailing_slash && i + 1 == t->n_segments && i < PATH_SEGMENTS_MAX)
		return t->segment[i][0] == '\0';
	return i == t->n_segments;
}

static void allow_add(char allow[ALLOW_TEXT_SIZE], const char *method)
{
	size_t used = strlen(allow);

	snprintf(allow + used, ALLOW_TEXT_SIZE - used, "%s%s", used ? ", " : "", method);
}

/* route_find() among the patterns that have captures, or among those that have none. */
static const struct route *find_among(const struct route *routes, bool captures, const char *method,
	const struct target *t, const char *params[CAPTURES_MAX], char allow[ALLOW_TEXT_SIZE])
{
	for (const struct route *route = routes; route->method; route++) {
		params[0] = params[1] = NULL;
		if ((strchr(route->pattern, '{') != NULL) != captures ||
			!route_matches(route, t, params))
			continue;
		if (strcmp(route->method, method) == 0)
			return route;
		allow_add(allow, route->method);
		if (strcmp(route->method, "GET") == 0)
			allow_add(allow, "HEAD");
	}
	params[0] = params[1] = NULL;
	return NULL;
}

const struct route *route_find(const struct route *routes, const char *method,
	const struct target *t, const char *params[CAPTURES_MAX], char allow[ALLOW_TEXT_SIZE])
{
	const char *wanted = strcmp(method, "HEAD") == 0 ? "GET" : method;

	allow[0] = '\0';
	const struct route *route = find_among(routes, false, wanted, t, params, allow);
	return route || allow[0] ? route : find_among(routes, true, wanted, t, params, allow);
}
