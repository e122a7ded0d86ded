// SPDX-License-Identifier: MIT
#include "proto/options/private_args.h"

#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/options/monitor_options.h"

#include <stdlib.h>
#include <string.h>

struct search {
	const struct monitor_options *options;
	const char *name; /* of an option; it ends after LENGTH */
	size_t length;
};

/* Whether the option sets a credential in SCHEMA, whose objects are at PATH. */
static bool is_credential_option(
	const struct search *s, const struct schema *schema, const char *path)
{
	bool found = false;

	for (size_t i = 0; i < schema->n_fields && !found; i++) {
		const struct field *f = &schema->fields[i];
		char *inner = mem_printf("%s%s%s", path, *path ? "." : "", f->name);
		const char *name = monitor_options_name(s->options, inner);

		if (f->type == FIELD_OBJECT)
			found = is_credential_option(s, f->sub, inner);
		else if (f->type == FIELD_CREDENTIAL || f->type == FIELD_CREDENTIALS)
			found = name && strlen(name) == s->length &&
				memcmp(name, s->name, s->length) == 0;
		free(inner);
	}
	return found;
}

/* WORD is an option, and NEXT the word after it, or NULL. */
static void hide(struct monitor_options **options, char *word, char *next)
{
	size_t length = strcspn(word + 2, "=");
	char *value = word[2 + length] == '=' ? word + 2 + length + 1 : next;
	struct search s = {.name = word + 2, .length = length};

	if (!value)
		return;
	if (!*options) /* most command lines need none */
		*options = monitor_options_new();
	s.options = *options;
	if (is_credential_option(&s, &monitor_schema, ""))
		memset(value, '*', strlen(value));
}

/* Hides the values of curl's short options for login, header, cookie and body
 * (proto/options/aliases.h). */
static void hide_curl_option(char *word, char *next)
{
	char *value = word[2] != '\0' ? word + 2 : next;

	if (strchr("uHbd", word[1]) != NULL && value != NULL)
		memset(value, '*', strlen(value));
}

char **private_args(int argc, char **argv)
{
	static char **copy; /* static, so that it stays reachable until exit */
	struct monitor_options *options = NULL;

	copy = mem_array((size_t)argc + 1, sizeof(*copy));
	for (int i = 0; i < argc; i++)
		copy[i] = mem_strdup(argv[i]);
	for (int i = 1; i < argc; i++)
		if (strncmp(copy[i], "--", 2) == 0)
			hide(&options, argv[i], argv[i + 1]);
		else if (copy[i][0] == '-' && copy[i][1] != '\0')
			hide_curl_option(argv[i], argv[i + 1]);
	if (options)
		monitor_options_free(options);
	return copy;
}
