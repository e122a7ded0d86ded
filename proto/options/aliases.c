// SPDX-License-Identifier: MIT
/* Options are translated one by one. Operands are collected first, and then interpreted
 * together. */
#include "proto/options/aliases_internal.h"

#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

int aliases_fail(struct aliases *h, const char *format, ...)
{
	va_list args;

	if (h->problem[0] != '\0')
		return -1;
	va_start(args, format);
	vsnprintf(h->problem, sizeof(h->problem), format, args);
	va_end(args);
	return -1;
}

bool aliases_has(const struct aliases *h, const char *name)
{
	size_t n = strlen(name);

	for (size_t i = 0; i < h->options.n; i++) {
		const char *option = h->options.item[i];
		if (strncmp(option, "--", 2) == 0 && strncmp(option + 2, name, n) == 0 &&
			strchr("=", option[2 + n]) != NULL)
			return true;
	}
	return false;
}

static bool is_number(const char *word)
{
	return *word != '\0' && word[strspn(word, "0123456789")] == '\0';
}

/* ---- guessing the check type, before any argument is translated */

/* --http URL of `monitor add`. (--tls alone is an option of tcp checks.) */
static int kind_of_option(const struct aliases *h, const char *word)
{
	size_t n = strcspn(word + 2, "=");
	const struct cli_option *o = args_find(h->own, h->common, word + 2, n);

	return o != NULL && o->value != NULL ? check_kind_find(o->name) : -1;
}

static int kind_of_word(const char *word)
{
	int kind = url_is_http(word) ? CHECK_HTTP : aliases_scheme_kind(word);

	return kind == -1 ? aliases_find_kind(word) : kind;
}

/* The arguments are not parsed yet, so a value may be mistaken for a type; then the options are
 * not translated. */
static int guess_kind(const struct aliases *h, int n, char *const *words)
{
	int kind = -1;

	for (int i = 0; i < n && kind == -1; i++)
		if (strncmp(words[i], "--", 2) == 0)
			kind = kind_of_option(h, words[i]);
	for (int i = 0; i < n && kind == -1; i++)
		if (words[i][0] != '-')
			kind = kind_of_word(words[i]);
	return kind;
}

/* ---- operands */

static char *remove_operand(struct aliases *h, size_t i)
{
	char *word = h->operands.item[i];

	h->operands.n--;
	memmove(&h->operands.item[i], &h->operands.item[i + 1],
		(h->operands.n - i) * sizeof(*h->operands.item));
	return word;
}

static bool is_record(const char *word)
{
	for (int i = 0; i < RECORD_COUNT; i++)
		if (strcasecmp(word, dns_record_names[i]) == 0)
			return true;
	return false;
}

static void add_record(struct aliases *h, char *take)
{
	for (char *c = take; *c != '\0'; c++)
		*c = (char)toupper((unsigned char)*c);
	strings_add(&h->options, mem_printf("--record=%s", take));
	free(take);
}

/* "@server", "+tcp" and the kind of record, which dig takes in any order. */
static void read_dig(struct aliases *h)
{
	for (size_t i = 0; i < h->operands.n;) {
		const char *word = h->operands.item[i];
		if (word[0] != '@' && word[0] != '+') {
			i++;
			continue;
		}
		if (word[0] == '@')
			strings_add(&h->options, mem_printf("--server=%s", word + 1));
		else if (strcmp(word, "+tcp") == 0 || strcmp(word, "+vc") == 0)
			strings_add(&h->options, mem_strdup("--transport=tcp"));
		else if (strcmp(word, "+tls") == 0 || strcmp(word, "+https") == 0)
			strings_add(&h->options, mem_printf("--transport=%s", word + 1));
		else if (strncmp(word, "+tls-hostname=", 14) == 0)
			strings_add(&h->options, mem_printf("--server-name=%s", word + 14));
		else if (strncmp(word, "+norec", 6) == 0)
			strings_add(&h->options, mem_strdup("--no-recursion"));
		else
			strings_add(&h->ignored, mem_strdup(word));
		free(remove_operand(h, i));
	}
	size_t n = h->operands.n;
	if (n > 1 && is_record(h->operands.item[n - 1]))
		add_record(h, remove_operand(h, n - 1));
	else if (n > 1 && is_record(h->operands.item[0]))
		add_record(h, remove_operand(h, 0));
}

/* "tcp HOST PORT", as telnet and nc take it. */
static void join_ports(struct aliases *h)
{
	for (size_t i = 1; i < h->operands.n; i++) {
		char *host = h->operands.item[i - 1];
		if (!is_number(h->operands.item[i]) || strchr(host, ':') != NULL)
			continue;
		char *port = remove_operand(h, i);
		h->operands.item[i - 1] = mem_printf("%s:%s", host, port);
		free(host);
		free(port);
	}
}

/* The operands are the targets of a check of H's kind. */
static int read_targets(struct aliases *h)
{
	if (h->kind == CHECK_DNS)
		read_dig(h);
	else if (check_traits(h->kind)->target == TARGET_HOST_PORT)
		join_ports(h);
	for (size_t i = 0; i < h->operands.n; i++) {
		char *fixed = aliases_fix_target(h, h->operands.item[i]);
		if (fixed == NULL)
			return -1;
		free(h->operands.item[i]);
		h->operands.item[i] = fixed;
	}
	return 0;
}

/* [TYPE] TARGET… */
static int read_check(struct aliases *h)
{
	size_t at = h->operands.n > 1 && strcmp(h->operands.item[0], "help") == 0 ? 1 : 0;
	int kind, status;

	if (h->operands.n == 0 || aliases_has(h, "file"))
		return 0;
	kind = aliases_scheme_kind(h->operands.item[at]);
	if (url_is_http(h->operands.item[at])) {
		h->kind = CHECK_HTTP;
		return read_targets(h); /* it needs no type */
	}
	if (kind == -1) {
		kind = aliases_translate_kind(h, h->operands.item[at]);
		if (kind == -1)
			return aliases_reject_operand(h, at);
		free(remove_operand(h, at));
	}
	h->kind = kind;
	status = at == 0 ? read_targets(h) : 0;
	strings_add(&h->operands, mem_strdup(check_kind_names[kind]));
	for (size_t i = h->operands.n - 1; i > at; i--) { /* the type comes before its targets */
		char *word = h->operands.item[i];
		h->operands.item[i] = h->operands.item[i - 1];
		h->operands.item[i - 1] = word;
	}
	return status;
}

static bool has_target(const struct aliases *h)
{
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++)
		if (aliases_has(h, check_kind_names[kind]))
			return true;
	return aliases_has(h, "file");
}

static bool has_only_urls(const struct aliases *h)
{
	for (size_t i = 0; i < h->operands.n; i++)
		if (!url_is_http(h->operands.item[i]))
			return false;
	return true;
}

/* "HOST URL" looks like two targets, but is the released form "NAME URL". */
static void check_name(struct aliases *h, const char *name, const char *target)
{
	char host[URL_HOST_SIZE];

	url_host(target, host);
	if (strpbrk(name, ".:") != NULL && strchr(name, ' ') == NULL && !host_same(name, host) &&
		!aliases_has(h, "name"))
		h->warning = mem_printf(
			"'%s' is only the name of a monitor that checks %s; to check both, add each with a command of its own",
			name, host);
}

/* [NAME] TYPE TARGET or [NAME] URL: the target becomes an option, and the name the one operand.
 * Several URLs stay operands, and so do words that state no type, which the command reads. */
static int read_add(struct aliases *h)
{
	size_t n = h->operands.n;

	if (n == 0 || has_target(h))
		return 0;
	if (n > 1 && has_only_urls(h) && !aliases_has(h, "name")) {
		h->kind = CHECK_HTTP;
		return read_targets(h);
	}
	bool has_name = n > 2 || (n == 2 && (url_is_http(h->operands.item[1]) ||
						    aliases_find_kind(h->operands.item[0]) == -1));
	const char *first = h->operands.item[has_name];
	int kind = url_is_http(first) ? CHECK_HTTP : aliases_scheme_kind(first);

	if (kind == -1 && (n == 1 || (kind = aliases_translate_kind(h, first)) == -1))
		return 0;
	if (has_name && url_has_scheme(first))
		check_name(h, h->operands.item[0], first);
	if (!url_has_scheme(first))
		free(remove_operand(h, has_name));
	char *name = has_name ? remove_operand(h, 0) : NULL;

	h->kind = kind;
	if (read_targets(h) == -1 || h->operands.n != 1) {
		free(name);
		return aliases_fail(h, "monitor add: %s; accepted: [NAME] %s %s",
			h->operands.n == 0 ? "the target is missing" : "too many arguments",
			check_kind_names[kind], check_traits(kind)->word);
	}
	char *target = remove_operand(h, 0);
	strings_add(&h->options, mem_printf("--%s=%s", check_kind_names[kind], target));
	strings_add(&h->operands, name != NULL ? name : mem_strdup(target));
	free(target);
	return 0;
}

/* ---- the whole command line */

static int read_words(struct aliases *h, int n, char *const *words)
{
	for (int i = 0, read; i < n; i += read) {
		read = 1;
		if (strcmp(words[i], "--") == 0) {
			while (++i < n)
				strings_add(&h->operands, mem_strdup(words[i]));
			break;
		}
		if (words[i][0] != '-' || words[i][1] == '\0')
			strings_add(&h->operands, mem_strdup(words[i]));
		else if ((read = aliases_translate_option(h, n - i, words + i)) == -1)
			return -1;
	}
	if (h->has_unknown) /* the value of the unknown option may be among the operands */
		return 0;
	return h->program == ALIASES_OF_ADD ? read_add(h) : read_check(h);
}

struct aliases *aliases_new(enum aliases_command program, const struct cli_option *own,
	const struct cli_option *common, int n, char *const *words)
{
	struct aliases *h = mem_alloc(sizeof(*h));

	h->program = program;
	h->own = own;
	h->common = common;
	h->kind = guess_kind(h, n, words);
	if (read_words(h, n, words) == -1)
		return h;
	for (size_t i = 0; i < h->options.n; i++)
		strings_add(&h->words, mem_strdup(h->options.item[i]));
	strings_add(&h->words, mem_strdup("--"));
	for (size_t i = 0; i < h->operands.n; i++)
		strings_add(&h->words, mem_strdup(h->operands.item[i]));
	return h;
}

void aliases_free(struct aliases *h)
{
	if (h == NULL)
		return;
	strings_clear(&h->options);
	strings_clear(&h->operands);
	strings_clear(&h->words);
	strings_clear(&h->ignored);
	free(h->of_scheme);
	free(h->warning);
	free(h);
}

const char *aliases_problem(const struct aliases *h)
{
	return h->problem[0] != '\0' ? h->problem : NULL;
}

void aliases_warn(const struct aliases *h, const char *program, FILE *err)
{
	for (size_t i = 0; i < h->ignored.n; i++)
		text_printf(err, "%s: warning: %s has no effect\n", program, h->ignored.item[i]);
	if (h->warning != NULL)
		text_printf(err, "%s: warning: %s\n", program, h->warning);
}

char *const *aliases_argv(const struct aliases *h, int *n)
{
	*n = (int)h->words.n;
	return h->words.item;
}
