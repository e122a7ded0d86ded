// SPDX-License-Identifier: MIT
/*
 * Columns that name options. Their headings come from the monitor's table: each field that a cell
 * can hold has its path as a heading. `request.` and `expect.` may be left out before several
 * words, but not before one, because inventories have columns such as Server, Source and Proxy that
 * mean something else.
 */
#include "coordinator/lists/list_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define KEY_SIZE 96

/* clang-format off */
/* Other headings, as keys with spaces around them. */
static const struct {
	const char *keys, *path;
	bool is_vague;
} synonyms[] = {
	{" port portnumber ポート ポート番号 ", "port", false},
	{" checktype monitortype 監視種別 ", "type", false},
	{" type protocol 種類 種別 タイプ プロトコル ", "type", true},
	{" keyword contains expectedtext キーワード ", "expect.body_contains", false},
	{" checkinterval 間隔 監視間隔 チェック間隔 ", "interval", false},
	{" タイムアウト ", "timeout", false},
	{" expectedstatus expectedstatuscode ", "expect.status", false},
	{" status statuscode ステータス ステータスコード ", "expect.status", true},
	{" method httpmethod メソッド ", "request.method", true},
	{" follow followredirects ", "expect.follow", true},
	{" record recordtype ", "request.record", true},
	{" enabled 有効 ", "enabled", true},
	{" サービス ", "service", false},
	{" メモ ", "memo", false},
};

/* Endings of keys that give the unit of a duration: "Interval (min)". */
static const struct {
	const char *ending, *unit;
} units[] = {
	{"", ""}, {"ms", "ms"}, {"s", "s"}, {"sec", "s"}, {"seconds", "s"}, {"秒", "s"},
	{"min", "m"}, {"minutes", "m"}, {"分", "m"}, {"h", "h"}, {"hours", "h"},
};
/* clang-format on */

/* TEXT in lower case, without spaces, parentheses and other punctuation. */
static void make_key(const char *text, char key[KEY_SIZE])
{
	size_t n = 0;

	for (; *text && n + 1 < KEY_SIZE; text++) {
		if (strncmp(text, "（", 3) == 0 || strncmp(text, "）", 3) == 0)
			text += 2;
		else if ((unsigned char)*text >= 0x80 || isalnum((unsigned char)*text))
			key[n++] = (char)tolower((unsigned char)*text);
	}
	key[n] = '\0';
}

static bool has_key(const char *text, const char *key)
{
	char own[KEY_SIZE];

	make_key(text, own);
	return strcmp(own, key) == 0;
}

static bool is_named(const char *path, const char *key)
{
	const char *dot = strchr(path, '.');
	bool is_of_check = strncmp(path, "request.", 8) == 0 || strncmp(path, "expect.", 7) == 0;

	return has_key(path, key) ||
	       (is_of_check && strpbrk(dot + 1, "._") && has_key(dot + 1, key));
}

/* The header chooses the name and the target, and the client the organization. Credentials do not
 * belong in a sheet. */
static bool may_be_column(const struct field *f, const char *path)
{
	static const char *const others[] = {"name", "target", "organization", NULL};

	return !(f->flags & (FIELD_READONLY | FIELD_WIRE | FIELD_SECRET)) &&
	       f->type != FIELD_PAIRS && f->type != FIELD_LIST && f->type != FIELD_CREDENTIAL &&
	       f->type != FIELD_CREDENTIALS && name_index(others, path, -1) == -1;
}

static bool find_field(
	const struct schema *schema, const char *prefix, const char *key, struct column_option *out)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		char path[sizeof(out->path)];

		snprintf(path, sizeof(path), "%s%s%s", prefix, *prefix ? "." : "", f->name);
		if (!may_be_column(f, path))
			continue;
		if (f->type == FIELD_OBJECT && find_field(f->sub, path, key, out))
			return true;
		if (f->type != FIELD_OBJECT && is_named(path, key)) {
			memcpy(out->path, path, sizeof(path));
			out->field = f;
			return true;
		}
	}
	return false;
}

static bool find_key(const char *key, struct column_option *out)
{
	char spaced[KEY_SIZE + 2], of_path[KEY_SIZE];

	*out = (struct column_option){.unit = ""};
	snprintf(spaced, sizeof(spaced), " %s ", key);
	for (size_t i = 0; i < ARRAY_LEN(synonyms); i++) {
		if (!strstr(synonyms[i].keys, spaced))
			continue;
		make_key(synonyms[i].path, of_path);
		if (!find_field(&monitor_schema, "", of_path, out))
			snprintf(out->path, sizeof(out->path), "%s", synonyms[i].path);
		out->is_vague = synonyms[i].is_vague;
		return true;
	}
	return find_field(&monitor_schema, "", key, out);
}

bool option_find(const char *heading, struct column_option *out)
{
	for (size_t i = 0; i < ARRAY_LEN(units); i++) {
		char key[KEY_SIZE];

		make_key(heading, key);
		size_t n = strlen(key), ending = strlen(units[i].ending);

		if (n <= ending || strcmp(key + n - ending, units[i].ending) != 0)
			continue;
		key[n - ending] = '\0';
		if (find_key(key, out) &&
			(ending == 0 || (out->field && out->field->type == FIELD_DURATION))) {
			out->unit = units[i].unit;
			return true;
		}
	}
	*out = (struct column_option){.unit = ""};
	return false;
}

bool option_is_path(const char *text)
{
	size_t n = strcspn(text, ".");
	struct column_option o;

	for (size_t i = 0; text[n] && i < monitor_schema.n_fields; i++) {
		const char *name = monitor_schema.fields[i].name;

		if (strlen(name) == n && strncasecmp(name, text, n) == 0)
			return option_find(text, &o) && strcasecmp(o.path, text) == 0;
	}
	return false;
}

/* ---- values */

static json_t *list_of(const char *text, json_t *(*read)(const char *text))
{
	json_t *list = json_array();

	for (size_t n; *text; text += n + (text[n] != '\0')) {
		char *item = cell_trimmed(text, n = strcspn(text, ","));

		json_array_append_new(list, read(item));
		free(item);
	}
	return list;
}

static json_t *enum_value(const struct field *field, const char *text)
{
	for (size_t i = 0; field->names[i]; i++)
		if (strcasecmp(field->names[i], text) == 0)
			return json_string(field->names[i]);
	return json_string(text);
}

/* A text that is no value of the field stays a text, so that the decoder can report it. */
static json_t *value_of(const struct forms *f, const struct column_option *o, const char *text)
{
	enum field_type type = o->field->type;

	if ((type == FIELD_BOOL || type == FIELD_CUSTOM) &&
		(forms_match(f, FORM_TRUE, text) || forms_match(f, FORM_FALSE, text)))
		return json_boolean(forms_match(f, FORM_TRUE, text));
	switch (type) {
	case FIELD_BOOL:
		return strcmp(text, "0") == 0 || strcmp(text, "1") == 0 ? json_boolean(*text == '1')
									: json_string(text);
	case FIELD_CUSTOM:
		return strchr(text, ',') ? list_of(text, schema_number_or_text)
					 : schema_number_or_text(text);
	case FIELD_INT:
	case FIELD_NUMBER:
	case FIELD_PERCENT:
		return schema_number_or_text(text);
	case FIELD_DURATION:
		return json_pack("s+", text, forms_match(f, FORM_NUMBER, text) ? o->unit : "");
	case FIELD_ENUM:
		return enum_value(o->field, text);
	case FIELD_STRINGS:
		/* Commas separate regions, but are a part of a keyword. */
		return strcmp(o->path, "regions") == 0 ? list_of(text, json_string)
						       : json_pack("[s]", text);
	default:
		return json_string(text);
	}
}

void option_set(
	const struct forms *f, const struct column_option *o, const char *text, json_t *monitor)
{
	char path[sizeof(o->path)], *name = memcpy(path, o->path, sizeof(path));

	for (char *dot; (dot = strchr(name, '.')); name = dot + 1) {
		*dot = '\0';
		monitor = member_or_add(monitor, name, json_object);
	}
	enum field_type type = o->field->type;
	bool is_number = type == FIELD_INT || type == FIELD_NUMBER || type == FIELD_PERCENT ||
			 type == FIELD_DURATION || type == FIELD_CUSTOM;
	char *narrow = cell_narrowed(text, strlen(text));

	json_object_set_new(monitor, name, value_of(f, o, is_number ? narrow : text));
	free(narrow);
}

bool option_validate(const json_t *monitor, struct problems *problems)
{
	struct monitor m;

	problems->n = problems->total = 0;
	bool is_valid = monitor_decode(monitor, SCHEMA_STRICT, "", &m, problems) == 0;

	monitor_clear(&m);
	return is_valid;
}

const char *option_problem(const struct problems *problems, const char *path)
{
	size_t n = strlen(path);

	for (size_t i = 0; i < problems->n; i++) {
		const char *at = problems->item[i].path;
		size_t length = strlen(at);

		/* The problem may be about an item of the field, or about the object that contains
		 * it. */
		if ((strncmp(at, path, n) == 0 && strchr(".[", at[n])) ||
			(strchr(at, '.') && strncmp(at, path, length) == 0 && path[length] == '.'))
			return problems->item[i].message;
	}
	return NULL;
}

bool option_accepts(const struct forms *f, const struct column_option *o, const char *text)
{
	struct problems problems;

	if (strcmp(o->path, "type") == 0)
		return target_find_kind(text) != -1;
	bool is_dns = o->field->variants == 1u << CHECK_DNS;
	json_t *monitor = json_pack("{s:s, s:s}", "name", "x", is_dns ? "dns" : "http",
		is_dns ? "example.com" : "https://example.com/");

	option_set(f, o, text, monitor);
	bool accepts = option_validate(monitor, &problems) || !option_problem(&problems, o->path);

	json_decref(monitor);
	return accepts;
}
