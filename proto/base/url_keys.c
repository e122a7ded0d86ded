// SPDX-License-Identifier: MIT
#include "proto/base/url_keys.h"

#include "proto/base/buf.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t PARAMETER_MAX_BYTES = 64;
constexpr int SHOWN_CHARACTERS = 4;

/* ---- names */

enum name_evidence : uint8_t {
	NAME_PLAIN,
	NAME_DOUBTFUL, /* other things have it too: "?code=jp", "?sort_key=price" */
	NAME_KNOWN
};

/* In lower case, and without '-', '_' and '.'. An ending also matches longer names. */
// clang-format off
static const struct {
	const char *name;
	bool is_ending;
	enum name_evidence evidence;
} key_names[] = {
	{"key", false, NAME_KNOWN}, {"auth", false, NAME_KNOWN}, {"authorization", false, NAME_KNOWN}, {"sig", false, NAME_KNOWN},
	{"pass", false, NAME_KNOWN}, {"pw", false, NAME_KNOWN}, {"pwd", false, NAME_KNOWN}, {"jwt", false, NAME_KNOWN},
	{"apikey", true, NAME_KNOWN}, {"accesskey", true, NAME_KNOWN}, {"appkey", true, NAME_KNOWN}, {"authkey", true, NAME_KNOWN},
	{"secretkey", true, NAME_KNOWN}, {"subscriptionkey", true, NAME_KNOWN}, {"licensekey", true, NAME_KNOWN},
	{"privatekey", true, NAME_KNOWN}, {"cronkey", true, NAME_KNOWN}, {"token", true, NAME_KNOWN}, {"tokenauth", true, NAME_KNOWN},
	{"secret", true, NAME_KNOWN}, {"password", true, NAME_KNOWN}, {"passwd", true, NAME_KNOWN}, {"passphrase", true, NAME_KNOWN},
	{"signature", true, NAME_KNOWN}, {"credential", true, NAME_KNOWN}, {"credentials", true, NAME_KNOWN},
	{"sessionid", true, NAME_KNOWN}, {"sessid", true, NAME_KNOWN}, {"protectionbypass", true, NAME_KNOWN},
	{"code", false, NAME_DOUBTFUL}, {"sid", false, NAME_DOUBTFUL}, {"sign", false, NAME_DOUBTFUL}, {"key", true, NAME_DOUBTFUL},
	{"auth", true, NAME_DOUBTFUL}, {"session", true, NAME_DOUBTFUL}, {"cookie", true, NAME_DOUBTFUL},
};
// clang-format on

static enum name_evidence evidence_of(struct url_part parameter)
{
	char name[PARAMETER_MAX_BYTES + 1];
	size_t length = 0;

	for (size_t i = 0; i < parameter.n; i++)
		if (isalnum((unsigned char)parameter.at[i]))
			name[length++] = (char)tolower((unsigned char)parameter.at[i]);
	name[length] = '\0';
	for (size_t i = 0; i < ARRAY_LEN(key_names); i++) {
		size_t own = strlen(key_names[i].name);
		if ((key_names[i].is_ending ? own <= length : own == length) &&
			strcmp(name + length - own, key_names[i].name) == 0)
			return key_names[i].evidence;
	}
	return NAME_PLAIN;
}

/* ---- values */

/* The byte that the text at AT stands for. Advances AT, which is before END. */
static unsigned char next_byte(const char **at, const char *end)
{
	const char *p = *at;
	bool is_escape = *p == '%' && end - p >= 3 && hex_digit(p[1]) >= 0 && hex_digit(p[2]) >= 0;

	*at += is_escape ? 3 : 1;
	return (unsigned char)(is_escape ? hex_digit(p[1]) * 16 + hex_digit(p[2]) : *p);
}

/* Words seldom change between letters and digits, or to a capital that begins no word. REST
 * follows B, up to END. */
static bool is_change(unsigned char a, unsigned char b, const char *rest, const char *end)
{
	if (islower(a) && isupper(b))
		return end - rest < 2 || !islower((unsigned char)rest[0]) ||
		       !islower((unsigned char)rest[1]);
	return isalnum(a) && isalnum(b) && !isdigit(a) != !isdigit(b);
}

static bool has_uuid(const char *text, size_t n)
{
	static const char form[] = "00000000-0000-0000-0000-000000000000";

	for (size_t from = 0; from + strlen(form) <= n; from++) {
		size_t i = 0;
		while (form[i] && (form[i] == '-' ? text[from + i] == '-'
						  : isxdigit((unsigned char)text[from + i])))
			i++;
		if (!form[i])
			return true;
	}
	return false;
}

/*
 * Random text changes at about 40 % of its characters. A stretch of 20 with the punctuation of
 * base64 needs 6 changes, which the slug of an article lacks. One of 24 without any needs 4.
 */
bool url_keys_looks_random(const char *text, size_t n)
{
	uint64_t changes = 0; /* a bit for each of the latest bytes */
	size_t stretch = 0, unbroken = 0, changes_in_unbroken = 0;
	unsigned char last = 0;

	for (const char *at = text, *end = text + n; at < end;) {
		unsigned char c = next_byte(&at, end);
		bool changed = is_change(last, c, at, end);

		changes = changes << 1 | changed;
		stretch = isalnum(c) || (c && strchr("-_+/", c)) ? stretch + 1 : 0;
		unbroken = isalnum(c) ? unbroken + 1 : 0;
		changes_in_unbroken = unbroken ? changes_in_unbroken + changed : 0;
		if ((stretch >= 20 && __builtin_popcountll(changes & 0xfffff) >= 6) ||
			(unbroken >= 24 && changes_in_unbroken >= 4))
			return true;
		last = c;
	}
	return has_uuid(text, n);
}

static bool is_more_than_a_word(struct url_part value)
{
	bool has_digit = false, has_letter = false;

	for (size_t i = 0; i < value.n; i++) {
		has_digit |= isdigit((unsigned char)value.at[i]) != 0;
		has_letter |= isalpha((unsigned char)value.at[i]) != 0;
	}
	return value.n >= 12 && has_digit && has_letter;
}

static bool may_be_key(struct url_part value)
{
	size_t n = strlen(URL_KEY_REDACTED);

	return value.n > 0 && !memmem(value.at, value.n, "{{", 2) &&
	       (value.n < n || memcmp(value.at + value.n - n, URL_KEY_REDACTED, n) != 0);
}

/* Sets OUT if VALUE is a key by its form. */
static bool take_by_form(struct url_part name, struct url_part value, struct url_key *out)
{
	const char *at = value.at, *end = value.at + value.n;

	if (!may_be_key(value) ||
		!(url_keys_looks_random(value.at, value.n) ||
			(is_more_than_a_word(value) && evidence_of(name) == NAME_DOUBTFUL)))
		return false;
	for (int i = 0; i < SHOWN_CHARACTERS && at < end; i++)
		next_byte(&at, end);
	while (at < end && ((unsigned char)*at & 0xc0) == 0x80) /* the rest of a character */
		at++;
	*out = (struct url_key){name, value, {at, (size_t)(end - at)}, false};
	return true;
}

/* ---- parameters */

/* A redirect to a login page has the whole URL in a parameter, so delimiters may be ENCODED. */
static struct url_part value_until(const char *value, const char *end, bool encoded)
{
	const char *next = encoded ? memmem(value, (size_t)(end - value), "%26", 3) : nullptr;

	return (struct url_part){value, (size_t)((next ? next : end) - value)};
}

/* The name of the parameter at AT; absent if it has none. *VALUE gets what follows its '='. */
static struct url_part read_name(const char *at, const char *end, const char **value)
{
	size_t n = 0;

	while (n < PARAMETER_MAX_BYTES && at + n < end &&
		(isalnum((unsigned char)at[n]) || strchr("-_.", at[n])))
		n++;
	*value = at + n;
	if (*value < end && next_byte(value, end) == '=')
		return (struct url_part){at, n};
	*value = at;
	return (struct url_part){};
}

/*
 * Finds a key from AT to END, which is one parameter, or one segment of a path. A known name may
 * also follow a ';', or be in a URL that is itself a value.
 */
static bool find_in_part(const char *at, const char *end, bool is_parameter, struct url_key *out)
{
	const char *value;

	for (const char *from = at; from < end;) {
		bool begins = from == at && is_parameter;
		unsigned char c = begins ? '&' : next_byte(&from, end);
		struct url_part name = c == '?' || c == '&' || c == ';'
					       ? read_name(from, end, &value)
					       : (struct url_part){};

		if (name.at && evidence_of(name) == NAME_KNOWN) {
			struct url_part whole = value_until(value, end, value[-1] != '=');
			if (may_be_key(whole)) {
				*out = (struct url_key){name, whole, whole, true};
				return true;
			}
			from = whole.at + whole.n;
		} else if (begins) {
			next_byte(&from, end);
		}
	}
	value = at;
	struct url_part name = is_parameter ? read_name(at, end, &value) : (struct url_part){};

	return take_by_form(name, (struct url_part){value, (size_t)(end - value)}, out);
}

bool url_keys_next(const char *url, struct url_key *key)
{
	if (!url)
		return false;
	const char *at = key->value.at                ? key->value.at + key->value.n
			 : url_has_scheme(url)        ? url_split(url).path.at
			 : strncmp(url, "//", 2) == 0 ? url_split(url + 2).path.at
						      : url;
	const char *query = url + strcspn(url, "?#");

	while (*at) {
		bool in_query = at >= query, is_parameter = in_query && strchr("?&#", *at);
		const char *from = at + (is_parameter || (!in_query && *at == '/'));

		at = from + strcspn(from, in_query ? "&#" : "/?#");
		if (find_in_part(from, at, is_parameter, key))
			return true;
	}
	return false;
}

bool url_keys_has_named(const char *url)
{
	for (struct url_key key = {}; url_keys_next(url, &key);)
		if (key.is_named)
			return true;
	return false;
}

/* ---- URLs within a text */

static const char *end_of_part(const char *at)
{
	while (isgraph((unsigned char)*at) && !strchr("&#\"<>\\", *at))
		at++;
	return at;
}

/* The first delimiter from AT on that may begin a parameter. */
static const char *next_delimiter(const char *at)
{
	for (; (at = strpbrk(at, "?&;%")); at++)
		if (*at != '%' || strncasecmp(at, "%3f", 3) == 0 || strncmp(at, "%26", 3) == 0)
			break;
	return at;
}

static bool next_in_text(const char *text, struct url_key *key)
{
	const char *at = key->value.at ? key->value.at + key->value.n : text;

	while ((at = next_delimiter(at))) {
		bool is_parameter = *at == '?' || *at == '&';
		const char *from = at + (strncmp(at, "&amp;", 5) == 0 ? 5 : is_parameter),
			   *end = end_of_part(from);

		at = end;
		while (end > from && strchr(".,:;)'", end[-1])) /* of the sentence around the URL */
			end--;
		/* Without a name, what follows an ampersand may be anything. */
		if (find_in_part(from, end, is_parameter, key) && key->name.at)
			return true;
	}
	return false;
}

/* ---- rewriting */

static void write_bytes(struct buf *out, const char *text, size_t n)
{
	ensure(buf_add(out, text, n) == 0);
}

/* Ends OUT with REST. NULL: nothing was replaced. */
static char *finish(struct buf *out, const char *rest)
{
	if (out->size_bytes == 0)
		return nullptr;
	write_bytes(out, rest, strlen(rest));
	return buf_take(out);
}

static char *redact(const char *text, bool (*next)(const char *text, struct url_key *key))
{
	struct buf out = {.max_bytes = SIZE_MAX / 2};
	const char *rest = text;

	for (struct url_key key = {}; next(text, &key); rest = key.value.at + key.value.n) {
		write_bytes(&out, rest, (size_t)(key.hidden.at - rest));
		write_bytes(&out, URL_KEY_REDACTED, strlen(URL_KEY_REDACTED));
	}
	return finish(&out, rest);
}

char *url_keys_redact(const char *url)
{
	return redact(url, url_keys_next);
}

char *url_keys_redact_queries(const char *text)
{
	return redact(text, next_in_text);
}

char *url_keys_redact_queries_of(const char *text, const char *own)
{
	const char *start = url_after_scheme(own), *rest = text;
	size_t n = strcspn(start, "?") + 1;
	struct buf out = {.max_bytes = SIZE_MAX / 2};

	if (n == 1 || start[n - 1] != '?')
		return nullptr;
	char *wanted = mem_copy(start, n);

	for (const char *at = text; (at = strstr(at, wanted));) {
		size_t length = strcspn(at, " \t\r\n");
		char *url = mem_copy(at, length), *redacted = url_keys_redact_queries(url);

		if (redacted) {
			write_bytes(&out, rest, (size_t)(at - rest));
			write_bytes(&out, redacted, strlen(redacted));
			rest = at + length;
		}
		at += length > 0 ? length : 1;
		free(redacted);
		free(url);
	}
	free(wanted);
	return finish(&out, rest);
}

char *url_keys_omit(const char *url)
{
	const char *query = url + strcspn(url, "?#"), *rest = query + strcspn(query, "#");
	struct buf out = {.max_bytes = SIZE_MAX / 2};
	struct url_key key;

	write_bytes(&out, url, (size_t)(query - url));
	for (const char *at = query, *end; at < rest; at = end) {
		end = at + 1 + strcspn(at + 1, "&#");
		if (find_in_part(at + 1, end, true, &key) && key.is_named)
			continue;
		write_bytes(&out, out.size_bytes > (size_t)(query - url) ? "&" : "?", 1);
		write_bytes(&out, at + 1, (size_t)(end - at - 1));
	}
	write_bytes(&out, rest, strlen(rest));
	return buf_take(&out);
}
