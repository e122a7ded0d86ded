// SPDX-License-Identifier: MIT
/* The syntax of Zabbix's item keys and trigger expressions, since version 5.4. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define BLANKS         " \t\r\n"
#define LETTERS        "abcdefghijklmnopqrstuvwxyz"
#define KEY_CHARS      LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-*"
#define TERMS_MAX      16
#define ITEM_MAX_BYTES 4096 /* a host and a key; Zabbix's own limits are lower */

static const char *skip_blanks(const char *at)
{
	return at + strspn(at, BLANKS);
}

/* The end of the quoted text at AT, or of the whole text. */
static const char *skip_quoted(const char *at)
{
	for (at++; *at && *at != '"'; at++)
		at += at[0] == '\\' && at[1];
	return at + (*at == '"');
}

char *zabbix_unquoted(const char *text, size_t n)
{
	if (n < 2 || text[0] != '"' || text[n - 1] != '"')
		return mem_strndup(text, n);
	char *out = mem_alloc(n), *to = out;

	for (size_t i = 1; i + 1 < n; i++) {
		i += text[i] == '\\' && i + 2 < n && strchr("\"\\", text[i + 1]);
		*to++ = text[i];
	}
	return out;
}

/* Appends the parameters from AT to the character CLOSE to LIST, which may be NULL. Returns what
 * follows CLOSE, or NULL. */
static const char *read_parameters(const char *at, char close, json_t *list)
{
	for (;; at++) {
		const char *begin = at += strspn(at, " "), *end;

		if (*at == '"') {
			end = at = skip_quoted(at);
			at += strspn(at, " ");
		} else {
			/* The context of a macro may be quoted, and may have commas. */
			while (*at && *at != ',' && *at != close)
				at = at[0] == '"' && at[-1] == ':' ? skip_quoted(at) : at + 1;
			end = at;
		}
		char *text = zabbix_unquoted(begin, (size_t)(end - begin));

		json_array_append_new(list, json_string(text));
		free(text);
		if (*at != ',')
			return *at == close ? at + 1 : NULL;
	}
}

json_t *zabbix_parameters(const char *key)
{
	const char *open = strchr(key, '[');
	json_t *list = json_array();

	if (open)
		read_parameters(open + 1, ']', list);
	return list;
}

/* Reads "/HOST/KEY" into OUT. Returns what follows it, or NULL. */
static const char *read_item(const char *at, json_t *out)
{
	char *copy = mem_strndup(at, ITEM_MAX_BYTES);
	const char *key = *copy == '/' ? strchr(copy + 1, '/') : NULL,
		   *end = key ? key + 1 + strspn(key + 1, KEY_CHARS) : NULL;

	if (end && *end == '[')
		end = read_parameters(end + 1, ']', NULL);
	if (end && end > key + 1) {
		json_object_set_new(out, "host", json_stringn(copy + 1, (size_t)(key - copy - 1)));
		json_object_set_new(out, "key", json_stringn(key + 1, (size_t)(end - key - 1)));
	}
	at = end && end > key + 1 ? at + (end - copy) : NULL;
	free(copy);
	return at;
}

json_t *zabbix_references(const char *expression)
{
	json_t *list = json_array();

	for (const char *at = expression; (at = strchr(at, '('));) {
		at = skip_blanks(at + 1);
		if (*at != '/')
			continue;
		json_t *item = json_object();
		const char *end = read_item(at, item);

		if (end) {
			json_array_append(list, item);
			at = end;
		}
		json_decref(item);
	}
	return list;
}

/* Reads "FUNCTION(/HOST/KEY,ARGUMENTS)", which may be inside of length(). */
static const char *read_call(const char *at, json_t *term)
{
	bool is_length = strncmp(at, "length(", 7) == 0;
	json_t *arguments = json_array();

	at += is_length ? 7 : 0;
	size_t n = strspn(at, LETTERS);

	json_object_set_new(
		term, "function", is_length ? json_string("length") : json_stringn(at, n));
	json_object_set_new(term, "arguments", arguments);
	if (at[n] != '(' || !(at = read_item(skip_blanks(at + n + 1), term)))
		return NULL;
	at = skip_blanks(at);
	at = *at == ',' ? read_parameters(at + 1, ')', arguments) : *at == ')' ? at + 1 : NULL;
	if (at && is_length)
		at = *at == ')' ? at + 1 : NULL;
	return at;
}

static const char *read_comparison(const char *at, json_t *term)
{
	if (!(at = read_call(at, term)))
		return NULL;
	at = skip_blanks(at);
	size_t n = strspn(at, "<>=");
	const char *constant = skip_blanks(at + n), *end;

	if (*constant == '"')
		end = skip_quoted(constant);
	else if (*constant == '{' && strchr(constant, '}'))
		end = strchr(constant, '}') + 1;
	else
		end = constant + (*constant == '-') +
		      strspn(constant + (*constant == '-'), "0123456789.smhdwKMGT");
	json_object_set_new(term, "operator", json_stringn(at, n));
	json_object_set_new(term, "constant", json_stringn(constant, (size_t)(end - constant)));
	return n > 0 && n <= 2 && end > constant ? end : NULL;
}

json_t *zabbix_clauses(const char *expression)
{
	json_t *clauses = json_pack("[[]]");
	const char *at = expression;
	bool has_and = false, has_inner_or = false;
	int depth = 0;

	for (int n = 0; n < TERMS_MAX; n++) {
		json_t *term = json_object();

		json_array_append_new(json_array_get(clauses, json_array_size(clauses) - 1), term);
		for (; *(at = skip_blanks(at)) == '('; at++)
			depth++;
		if (!(at = read_comparison(at, term)))
			break;
		for (; *(at = skip_blanks(at)) == ')'; at++)
			depth--;
		/* Parentheses change the meaning only around an "or" that is beside an "and". */
		if (!*at && depth == 0 && !(has_and && has_inner_or))
			return clauses;
		if (strncmp(at, "and", 3) == 0) {
			has_and = true;
			at += 3;
		} else if (strncmp(at, "or", 2) == 0) {
			has_inner_or |= depth > 0;
			json_array_append_new(clauses, json_array());
			at += 2;
		} else {
			break;
		}
	}
	json_decref(clauses);
	return NULL;
}
