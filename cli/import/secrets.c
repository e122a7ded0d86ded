// SPDX-License-Identifier: MIT
/*
 * Credentials of the input. Monitors get {secret: NAME}, and the values go nowhere but into the
 * script that import_print_secrets() writes.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url_keys.h"
#include "proto/base/utf8.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* A name may have 64 bytes, with the number after it. */
#define PART_MAX   56
#define NUMBER_MAX 8

#define COMMENT_COLUMN 59

/* ---- what looks like a credential */

static bool is_word_of(const char *text, const char *const *words)
{
	while (*words && strcasecmp(text, *words) != 0)
		words++;
	return *words != NULL;
}

bool import_names_secret(const char *text)
{
	static const char *const parts[] = {"authoriz", "authent", "auth-", "auth_", "-auth",
		"_auth", "token", "secret", "passw", "pwd", "passphrase", "apikey", "api-key",
		"api_key", "api.key", "credential", "session", "cookie", "signature", "jwt",
		"private"};
	static const char *const words[] = {"auth", "sig", "pass", "pw", NULL};

	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (strcasestr(text, parts[i]))
			return true;
	return is_word_of(text, words);
}

/* Names that credentials have, and other things as well: "code: jp", "key: name". */
static bool may_name_secret(const char *name)
{
	static const char *const words[] = {"key", "sign", "code", "sid", NULL};
	size_t n = strlen(name);

	return is_word_of(name, words) ||
	       (n > 4 && strchr("-_.", name[n - 4]) && strcasecmp(name + n - 3, "key") == 0);
}

bool import_is_secret(const char *value)
{
	static const char *const beginnings[] = {"Bearer ", "Basic ", "Digest ", "Token ", "eyJ",
		"sk-", "sk_", "ghp_", "gho_", "github_pat_", "glpat-", "xox", "AKIA"};

	for (size_t i = 0; i < ARRAY_LEN(beginnings); i++)
		if (strncmp(value, beginnings[i], strlen(beginnings[i])) == 0)
			return true;
	return url_keys_looks_random(value, strlen(value));
}

/* Whether VALUE is "{{token}}" or "Bearer {{token}}": the place of a value that a journey saves. */
static bool is_saved_value(const char *value)
{
	const char *blank = strchr(value, ' '), *from = blank ? blank + 1 : value,
		   *to = strchr(from, '}');

	return strncmp(from, "{{", 2) == 0 && to && strcmp(to, "}}") == 0;
}

bool import_is_credential(const char *name, const char *value)
{
	return strlen(value) >= SECRET_VALUE_MIN_BYTES && !is_saved_value(value) &&
	       (import_names_secret(name) || import_is_secret(value) || may_name_secret(name));
}

/* ---- names */

/* Adds the letters and digits of TEXT to NAME, with "-" in place of everything between them. */
static void add_part(char *name, const char *text)
{
	size_t n = strlen(name);
	bool gap = n > 0;

	for (; *text && n + 2 < PART_MAX; text++) {
		if (!isalnum((unsigned char)*text) || (unsigned char)*text > 127) {
			gap = n > 0;
			continue;
		}
		if (gap)
			name[n++] = '-';
		gap = false;
		name[n++] = (char)tolower((unsigned char)*text);
	}
	name[n] = '\0';
}

/* A name that no other secret has: "shop-front-authorization". The caller frees it. */
static char *new_name(struct import *im, const char *what)
{
	const char *organization = im->options.organization;
	char part[PART_MAX] = "", *name, *unique;

	add_part(part, im->options.prefix ? im->options.prefix : "");
	add_part(part, im->secret_prefix ? im->secret_prefix : "");
	add_part(part, json_string_value(im->item));
	if (strlen(part) > PART_MAX / 2)
		part[PART_MAX / 2] = '\0';
	if (!*part || text_same(part, im->options.prefix)) /* the name has no letters of ASCII */
		add_part(part, im->format->name);
	add_part(part, what);
	name = mem_printf(
		"%s%s%s", organization ? organization : "", organization ? "/" : "", part);
	unique = import_unique(im->secret_names, name, strlen(name) + NUMBER_MAX);
	free(name);
	return unique;
}

json_t *import_secret(struct import *im, const char *what, const char *value)
{
	size_t size = strlen(value);
	struct import_secret *s;

	if (size < SECRET_VALUE_MIN_BYTES || size > SECRET_VALUE_MAX_BYTES)
		return NULL;
	/* A channel's recipient and its login may be one address, but are changed separately. */
	char *key = mem_printf("%s\n%s", im->secret_prefix ? what : "", value);
	json_t *known = json_object_get(im->secret_of_value, key);

	if (!known) {
		im->secret = mem_resize(im->secret, im->n_secrets + 1, sizeof(*im->secret));
		s = &im->secret[im->n_secrets++];
		*s = (struct import_secret){.name = new_name(im, what),
			.value = mem_strdup(value),
			.is_literal = im->secret_prefix != NULL,
			.use = mem_printf("%s of %s", what, json_string_value(im->item))};
		known = json_string(s->name);
		json_object_set_new(im->secret_of_value, key, known);
	}
	mem_free_secret(key);
	return json_pack("{s:O}", "secret", known);
}

json_t *import_secret_in_files(
	struct import *im, const char *what, const char *first, const char *second)
{
	char *words = NULL;

	import_add_path(&words, "-- ", first);
	if (*second)
		import_add_path(&words, " ", second);
	size_t before = im->n_secrets;
	json_t *secret = import_secret(im, what, words);

	if (im->n_secrets > before)
		im->secret[before].in_files = true;
	free(words);
	return secret;
}

/* ---- the script */

bool import_secret_is_known(const struct import_secret *s)
{
	return s->in_files || s->is_literal || !(strstr(s->value, "{$") || strstr(s->value, "${"));
}

void import_print_secret_command(const struct import_secret *s, FILE *out)
{
	char *line = NULL, *use = mem_printf("%s%s", s->use,
				   import_secret_is_known(s) ? "" : "; not in the input");

	import_add_word(&line, "quorate secret set ", s->name);
	mem_append(&line, "%*s",
		strlen(line) < COMMENT_COLUMN ? COMMENT_COLUMN - (int)strlen(line) : 0, "");
	/* The comment is quoted too, because an interactive zsh has no comments. */
	import_add_word(&line, " # ", use);
	import_print_command(out, 2, line);
	free(line);
	free(use);
}

/* VALUE without control characters, in the form from which printf's %b restores it. The caller
 * frees it. */
static char *with_escapes(const char *value)
{
	char *out = mem_alloc(strlen(value) * strlen("\\0377") + 1), *to = out;
	uint32_t c;

	while (*value) {
		for (size_t n = utf8_decode(value, &c); n > 0; n--, value++)
			if (c == '\\' || c == '\n')
				to = stpcpy(to, c == '\n' ? "\\n" : "\\\\");
			else if (utf8_is_unsafe(c))
				to += sprintf(to, "\\0%03o", (unsigned char)*value);
			else
				*to++ = *value;
	}
	return out;
}

/* printf is a part of the shell, so the value is no argument that others can see. */
static void print_value_command(const struct import_secret *s, FILE *out)
{
	char *escaped = with_escapes(s->value), *word = import_shell_word(escaped);

	if (!import_secret_is_known(s))
		fputs("# its value is not in the imported files: ", out);
	fprintf(out, "printf '%%b\\n' %s", word);
	mem_free_secret(escaped);
	mem_free_secret(word);
}

void import_print_secrets(const struct import *im, FILE *out)
{
	fputs("# Credentials in plain text. Run this file with sh, and then remove it.\nset -eu\n",
		out);
	for (size_t i = 0; i < im->n_secrets; i++) {
		const struct import_secret *s = &im->secret[i];
		char *name = import_shell_word(s->name);

		if (s->in_files)
			fprintf(out, "cat %s", s->value);
		else
			print_value_command(s, out);
		fprintf(out, " | quorate secret set %s\n", name);
		free(name);
	}
}
