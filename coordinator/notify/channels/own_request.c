// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/own_request.h"

#include "coordinator/notify/channels/post.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- the body stays JSON until there is a message */

static int body_decode(const json_t *in, void *out, const char **why)
{
	*why = "the fields of a JSON body, or a string";
	if (!json_is_object(in) && !json_is_array(in) && !json_is_string(in))
		return -1;
	*(json_t **)out = json_deep_copy(in);
	return 0;
}

static json_t *body_encode(const void *in)
{
	return json_incref(*(json_t *const *)in);
}

static void body_unset(void *out)
{
	*(json_t **)out = NULL;
}

static void body_clear(void *out)
{
	json_decref(*(json_t **)out);
	*(json_t **)out = NULL;
}

const struct field_custom own_body_custom = {.decode = body_decode,
	.encode = body_encode,
	.unset = body_unset,
	.clear = body_clear,
	.json_schema = "{}"};

/* ---- the type of the body */

static const char *content_type(const struct pairs *headers)
{
	for (size_t i = 0; i < headers->n; i++)
		if (strcasecmp(headers->item[i].name, "Content-Type") == 0)
			return headers->item[i].value;
	return NULL;
}

/* How names are filled into a body that is a text. */
static enum fill_place place_of(const struct pairs *headers)
{
	const char *type = content_type(headers);
	if (type && strcasestr(type, "x-www-form-urlencoded"))
		return FILL_FORM;
	return type && (strcasestr(type, "xml") || strcasestr(type, "html")) ? FILL_MARKUP
									     : FILL_TEXT;
}

/* ---- validation */

/* PLACE is the path of TEMPLATE in the channel. */
static void check_names(const char *template, bool is_pager, const char *path, const char *place,
	struct problems *problems)
{
	char why[FILL_WHY_SIZE];
	if (fill_check(template, is_pager, why) == -1)
		problems_add_at(problems, path, place, "%s", why);
}

static void check_value(const json_t *value, bool is_pager, const char *path, const char *place,
	struct problems *problems)
{
	const char *name;
	const json_t *member;
	size_t i;
	if (json_is_string(value))
		check_names(json_string_value(value), is_pager, path, place, problems);
	json_array_foreach ((json_t *)(uintptr_t)value, i, member) {
		char *inner = mem_printf("%s[%zu]", place, i);
		check_value(member, is_pager, path, inner, problems);
		free(inner);
	}
	json_object_foreach ((json_t *)(uintptr_t)value, name, member) {
		char *inner = mem_printf("%s.%s", place, name);
		check_value(member, is_pager, path, inner, problems);
		free(inner);
	}
}

/* Whether NAME may be the name of a header that operators set. Those of the transport and of the
 * signature are ours. */
static bool is_header_name(const char *name)
{
	static const char token[] = "!#$%&'*+-.^_`|~0123456789"
				    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
	static const char *const ours[] = {"Host", "Content-Length", "Transfer-Encoding",
		"Connection", "Expect", "webhook-id", "webhook-timestamp", "webhook-signature"};
	for (size_t i = 0; i < ARRAY_LEN(ours); i++)
		if (strcasecmp(name, ours[i]) == 0)
			return false;
	return name[0] && name[strspn(name, token)] == '\0';
}

static void check_headers(
	const struct pairs *headers, bool is_pager, const char *path, struct problems *problems)
{
	for (size_t i = 0; i < headers->n; i++) {
		const struct pair *header = &headers->item[i];
		char *place = mem_printf("headers.%.60s", header->name);
		if (!is_header_name(header->name))
			problems_add_at(problems, path, place,
				"this header cannot be set; accepted: all names of headers but "
				"those of the transport and of the signature");
		if (strpbrk(header->value, "\r\n"))
			problems_add_at(problems, path, place, "a header must be a single line");
		check_names(header->value, is_pager, path, place, problems);
		free(place);
	}
}

void own_request_check(const json_t *body, const struct pairs *headers, bool is_pager,
	const char *path, struct problems *problems)
{
	const char *type = content_type(headers);
	check_headers(headers, is_pager, path, problems);
	if (!body)
		return;
	check_value(body, is_pager, path, "body", problems);
	if (json_is_string(body) && type && strcasestr(type, "json"))
		problems_add_at(problems, path, "body",
			"placeholders in a string cannot be escaped as JSON; write the fields of the JSON body as keys of the configuration");
}

static bool value_uses(const json_t *value, const char *name)
{
	const char *key;
	const json_t *member;
	size_t i;
	json_array_foreach ((json_t *)(uintptr_t)value, i, member)
		if (value_uses(member, name))
			return true;
	json_object_foreach ((json_t *)(uintptr_t)value, key, member)
		if (value_uses(member, name))
			return true;
	return json_is_string(value) && fill_uses(json_string_value(value), name);
}

bool own_request_uses(const json_t *body, const struct pairs *headers, const char *name)
{
	for (size_t i = 0; i < headers->n; i++)
		if (fill_uses(headers->item[i].value, name))
			return true;
	return value_uses(body, name);
}

/* ---- requests */

char *own_request_body(const json_t *body, const struct pairs *headers, struct facts *facts)
{
	if (json_is_string(body))
		return fill_text(json_string_value(body), facts, place_of(headers));
	json_t *filled = fill_json(body, facts);
	char *text = dump_json(filled, JSON_COMPACT);
	ensure(text);
	json_decref(filled);
	return text;
}

struct curl_slist *own_request_headers(struct curl_slist *list, const json_t *body,
	const struct pairs *headers, struct facts *facts)
{
	if (body && !content_type(headers))
		list = post_header(list, mem_printf("Content-Type: %s",
						 json_is_string(body) ? "text/plain; charset=utf-8"
								      : "application/json"));
	for (size_t i = 0; i < headers->n; i++) {
		char *value = fill_text(headers->item[i].value, facts, FILL_HEADER);
		/* for libcurl "name:" removes a header, and "name;" is one without a value */
		list = post_header(
			list, value[strspn(value, " ")]
				      ? mem_printf("%s: %s", headers->item[i].name, value)
				      : mem_printf("%s;", headers->item[i].name));
		free(value);
	}
	return list;
}
