// SPDX-License-Identifier: MIT
#include "proto/base/url_keys.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/attr.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define PARAMETER_MAX_BYTES 64

/* In lower case, and without '-', '_' and '.'. An ending also matches longer names. */
// clang-format off
static const struct {
	const char *name;
	bool is_ending;
} key_names[] = {
	{"key", false}, {"auth", false}, {"authorization", false}, {"sig", false}, {"pass", false}, {"pwd", false}, {"jwt", false},
	{"apikey", true}, {"accesskey", true}, {"appkey", true}, {"authkey", true}, {"secretkey", true}, {"subscriptionkey", true},
	{"licensekey", true}, {"token", true}, {"secret", true}, {"password", true}, {"passwd", true}, {"signature", true},
	{"credential", true},
};
// clang-format on

static bool names_key(const char *at, size_t n)
{
	char name[PARAMETER_MAX_BYTES + 1];
	size_t length = 0;

	for (size_t i = 0; i < n; i++)
		if (isalnum((unsigned char)at[i]))
			name[length++] = (char)tolower((unsigned char)at[i]);
	name[length] = '\0';
	for (size_t i = 0; i < ARRAY_LEN(key_names); i++) {
		size_t own = strlen(key_names[i].name);
		if ((key_names[i].is_ending ? own <= length : own == length) &&
			strcmp(name + length - own, key_names[i].name) == 0)
			return true;
	}
	return false;
}

/* A redirect to a login page has the whole URL in a parameter, so delimiters may be ENCODED. */
static size_t value_bytes(const char *value, bool encoded)
{
	size_t n = 0;

	while (isgraph((unsigned char)value[n]) && !strchr("&#,;\"'<>\\|", value[n]) &&
		!(encoded && strncmp(value + n, "%26", 3) == 0))
		n++;
	while (n > 0 && strchr(".:)", value[n - 1])) /* of the sentence around the URL */
		n--;
	return n;
}

static bool read_key(const char *parameter, struct url_key *out)
{
	size_t n = 0;

	while (n < PARAMETER_MAX_BYTES && parameter[n] &&
		(isalnum((unsigned char)parameter[n]) || strchr("-_.", parameter[n])))
		n++;
	bool encoded = strncasecmp(parameter + n, "%3d", 3) == 0;
	if ((!encoded && parameter[n] != '=') || !names_key(parameter, n))
		return false;
	const char *value = parameter + n + (encoded ? 3 : 1);

	if (strncmp(value, "{{", 2) == 0 ||
		strncmp(value, URL_KEY_REDACTED, strlen(URL_KEY_REDACTED)) == 0)
		return false;
	*out = (struct url_key){parameter, {value, value_bytes(value, encoded)}};
	return out->value.n > 0;
}

/* ';' also ends "&amp;". */
bool url_keys_find(const char *text, struct url_key *out)
{
	for (const char *at = text; (at = strpbrk(at, "?&;%")); at++) {
		bool is_encoded = strncasecmp(at, "%3f", 3) == 0 || strncmp(at, "%26", 3) == 0;
		if ((*at != '%' || is_encoded) && read_key(at + (is_encoded ? 3 : 1), out))
			return true;
	}
	return false;
}

char *url_keys_redact(const char *text)
{
	struct url_key key;
	size_t n = 0;

	for (const char *at = text; url_keys_find(at, &key); at = key.value.at + key.value.n)
		n++;
	if (n == 0)
		return NULL;
	char *out = mem_alloc(strlen(text) + n * strlen(URL_KEY_REDACTED) + 1), *end = out;

	for (; url_keys_find(text, &key); text = key.value.at + key.value.n)
		end = stpcpy(mempcpy(end, text, (size_t)(key.value.at - text)), URL_KEY_REDACTED);
	memcpy(end, text, strlen(text) + 1);
	return out;
}

/* A new string that replaces VALUE, or NULL. */
static json_t *redacted_value(json_t *value, const char *const *kept)
{
	char *text = json_is_string(value) ? url_keys_redact(json_string_value(value)) : NULL;
	json_t *out = text ? json_string(text) : NULL;

	free(text);
	url_keys_redact_json(value, kept);
	return out;
}

void url_keys_redact_json(json_t *tree, const char *const *kept)
{
	json_t *value, *redacted;
	const char *name;
	size_t i;

	json_array_foreach (tree, i, value)
		if ((redacted = redacted_value(value, kept)))
			json_array_set_new(tree, i, redacted);
	json_object_foreach (tree, name, value)
		if (name_index(kept, name, -1) == -1 && (redacted = redacted_value(value, kept)))
			json_object_set_new(tree, name, redacted);
}

char *url_keys_omit(const char *url)
{
	char *out = mem_strdup(url);
	struct url_key key;

	while (url_keys_find(out, &key)) {
		char *from = out + (key.parameter - out);
		const char *to = key.value.at + strcspn(key.value.at, "&#");

		if (*to == '&')
			to++;
		else
			from--; /* its own delimiter */
		memmove(from, to, strlen(to) + 1);
	}
	return out;
}
