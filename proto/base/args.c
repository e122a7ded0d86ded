// SPDX-License-Identifier: MIT
#include "proto/base/args.h"

#include "proto/base/nearest.h"
#include "proto/base/text.h"

#include <getopt.h>
#include <string.h>

#define HELP_COLUMNS 96
#define HELP_INDENT  34

static char problem[256];

const struct cli_option *args_find(
	const struct cli_option *own, const struct cli_option *common, const char *name, size_t n)
{
	const struct cli_option *const tables[2] = {own, common};

	for (int t = 0; t < 2; t++)
		for (const struct cli_option *o = tables[t]; o && o->name; o++)
			if (strlen(o->name) == n && memcmp(o->name, name, n) == 0)
				return o;
	return NULL;
}

const struct cli_option *args_find_letter(
	const struct cli_option *own, const struct cli_option *common, char letter)
{
	const struct cli_option *const tables[2] = {own, common};

	for (int t = 0; t < 2; t++)
		for (const struct cli_option *o = tables[t]; o && o->name; o++)
			if (o->letter && o->letter == letter)
				return o;
	return NULL;
}

static void say_unknown(const struct cli_option *const tables[2], const char *word)
{
	const char *names[ARGS_MAX];
	char name[64];
	size_t n = 0;

	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word + 2, "="), word + 2);
	for (int t = 0; t < 2; t++)
		for (const struct cli_option *o = tables[t]; o && o->name && n < ARGS_MAX; o++)
			names[n++] = o->name;
	const char *near = nearest_name(name, names, n);
	if (near)
		snprintf(problem, sizeof(problem), "unknown option '--%s'; did you mean '--%s'?",
			name, near);
	else
		snprintf(problem, sizeof(problem), "unknown option '--%s'", name);
}

static int give(struct args *args, const struct cli_option *option, const char *value)
{
	if (args->n_given == ARGS_MAX) {
		snprintf(problem, sizeof(problem), "more than %d options", ARGS_MAX);
		return -1;
	}
	args->given[args->n_given].option = option;
	args->given[args->n_given++].value = value;
	return 0;
}

static bool is_number(const char *word)
{
	return word && *word && !word[strspn(word, "0123456789")];
}

/* Reads the value of option O: the rest of its word (INSIDE), or the next word. Returns the number
 * of words read, or -1. */
static int take_value(
	struct args *args, const struct cli_option *o, const char *inside, const char *next)
{
	bool optional = o->value && *o->value == '[';

	if (optional && !inside && !is_number(next))
		return give(args, o, NULL) == -1 ? -1 : 1;
	if (!o->value && inside) {
		snprintf(problem, sizeof(problem), "option '--%s' takes no value", o->name);
		return -1;
	}
	if (o->value && !inside && !next) {
		snprintf(problem, sizeof(problem), "option '--%s' needs a value: %s", o->name,
			o->value);
		return -1;
	}
	if (give(args, o, !o->value ? NULL : inside ? inside : next) == -1)
		return -1;
	return o->value && !inside ? 2 : 1;
}

static int parse_long(struct args *args, const struct cli_option *const tables[2], const char *word,
	const char *next)
{
	const char *equal = strchr(word, '=');
	size_t length = equal ? (size_t)(equal - word) - 2 : strlen(word) - 2;
	const struct cli_option *o = args_find(tables[0], tables[1], word + 2, length);

	if (!o) {
		say_unknown(tables, word);
		return -1;
	}
	return take_value(args, o, equal ? equal + 1 : NULL, next);
}

static int parse_letters(struct args *args, const struct cli_option *const tables[2],
	const char *word, const char *next)
{
	for (const char *c = word + 1; *c; c++) {
		const struct cli_option *o = args_find_letter(tables[0], tables[1], *c);
		if (!o) {
			snprintf(problem, sizeof(problem), "unknown option '-%c'", *c);
			return -1;
		}
		if (o->value)
			return take_value(args, o, c[1] ? c + 1 : NULL, next);
		if (give(args, o, NULL) == -1)
			return -1;
	}
	return 1;
}

int args_parse(struct args *args, const struct cli_option *own, const struct cli_option *common,
	int n, char *const *argv, bool stop_at_operand, const char **why)
{
	const struct cli_option *const tables[2] = {own, common};
	bool only_operands = false;
	int i = 0, read;

	*why = problem;
	while (i < n) {
		const char *word = argv[i], *next = i + 1 < n ? argv[i + 1] : NULL;
		read = 1;
		if (!only_operands && strcmp(word, "--") == 0) {
			only_operands = true;
		} else if (!only_operands && strncmp(word, "--", 2) == 0) {
			read = parse_long(args, tables, word, next);
		} else if (!only_operands && word[0] == '-' && word[1]) {
			read = parse_letters(args, tables, word, next);
		} else if (stop_at_operand) {
			return i;
		} else if (args->n_operands == ARGS_MAX) {
			snprintf(problem, sizeof(problem), "more than %d operands", ARGS_MAX);
			return -1;
		} else {
			args->operand[args->n_operands++] = word;
		}
		if (read == -1)
			return -1;
		i += read;
	}
	return i;
}

/* The index in `given` of the I-th occurrence of NAME, or of the last one if I is -1. -1: none. */
static int find_given(const struct args *args, const char *name, int i)
{
	int last = -1;

	for (int g = 0, n = 0; g < args->n_given; g++) {
		if (strcmp(args->given[g].option->name, name) != 0)
			continue;
		if (n++ == i)
			return g;
		last = g;
	}
	return i == -1 ? last : -1;
}

static const char *value_of(const struct args *args, int g)
{
	return g == -1 ? NULL : args->given[g].value ? args->given[g].value : "";
}

static bool is_same(const struct args *args, int a, int b)
{
	return args->given[a].option == args->given[b].option &&
	       strcmp(value_of(args, a), value_of(args, b)) == 0;
}

/* Identical occurrences are read together. */
static const char *read_given(const struct args *args, int g)
{
	for (int other = 0; g != -1 && args->was_read && other < args->n_given; other++)
		args->was_read[other] |= is_same(args, g, other);
	return value_of(args, g);
}

const char *args_nth(const struct args *args, const char *name, int i)
{
	return read_given(args, find_given(args, name, i));
}

bool args_has(const struct args *args, const char *name)
{
	int g = find_given(args, name, 0);

	if (g != -1 && !args->given[g].value)
		read_given(args, g);
	return g != -1;
}

const char *args_value(const struct args *args, const char *name)
{
	return read_given(args, find_given(args, name, -1));
}

const char *args_peek(const struct args *args, const char *name)
{
	return value_of(args, find_given(args, name, -1));
}

const struct cli_option *args_next_unread(const struct args *args)
{
	for (int g = 0; g < args->n_given; g++) {
		if (args->was_read[g])
			continue;
		read_given(args, g);
		return args->given[g].option;
	}
	return NULL;
}

/* The character after NAME, if the values of O are entries of a map; otherwise NULL. */
static const char *separator_of(const struct cli_option *o)
{
	if (text_same(o->value, "NAME=VALUE") || text_same(o->value, "NAME=N") ||
		text_same(o->value, "NAME=FILE"))
		return "=";
	return o->value && strncmp(o->value, "'NAME:", 6) == 0 ? ":" : NULL;
}

static bool overrides(const struct args *args, int later, int earlier)
{
	const struct cli_option *o = args->given[earlier].option;
	const char *separator = separator_of(o), *value = value_of(args, earlier);

	if (args->given[later].option != o || is_same(args, later, earlier))
		return false;
	if (!strstr(o->help, "may be repeated"))
		return true;
	return separator &&
	       strncmp(value, value_of(args, later), strcspn(value, separator) + 1) == 0;
}

const struct cli_option *args_drop_overridden(struct args *args)
{
	for (int g = 0; g < args->n_given; g++) {
		const struct cli_option *o = args->given[g].option;
		for (int later = g + 1; later < args->n_given; later++) {
			if (!overrides(args, later, g))
				continue;
			size_t rest = (size_t)(--args->n_given - g);
			memmove(args->given + g, args->given + g + 1, rest * sizeof(*args->given));
			if (args->was_read)
				memmove(args->was_read + g, args->was_read + g + 1,
					rest * sizeof(bool));
			return o;
		}
	}
	return NULL;
}

void args_set_once(const char *program, const char *name, const char **value, const char *given)
{
	if (*value && strcmp(*value, given) != 0)
		fprintf(stderr, "%s: warning: " ARGS_OVERRIDDEN "\n", program, name);
	*value = given;
}

void args_suggest(FILE *err, const char *word, const struct option *options)
{
	const char *names[ARGS_MAX], *near;
	char name[64];
	size_t n = 0;

	while (n < ARGS_MAX && options[n].name) {
		names[n] = options[n].name;
		n++;
	}
	word += strspn(word, "-");
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word, "="), word);
	near = nearest_name(name, names, n);
	if (near)
		fprintf(err, "did you mean '--%s'?\n", near);
}

void args_help(FILE *out, const struct cli_option *options)
{
	for (const struct cli_option *o = options; o->name; o++) {
		char left[128];
		bool optional = o->value && *o->value == '[';
		snprintf(left, sizeof(left), "%c%c%s--%s%s%s", o->letter ? '-' : ' ',
			o->letter ? o->letter : ' ', o->letter ? ", " : "  ", o->name,
			!o->value  ? ""
			: optional ? "[="
				   : " ",
			!o->value ? "" : o->value + optional);
		if (strlen(left) > 31)
			fprintf(out, "  %s\n%*s", left, HELP_INDENT, "");
		else
			fprintf(out, "  %-31s ", left);
		text_print_wrapped(out, o->help, HELP_COLUMNS - HELP_INDENT, HELP_INDENT);
		fputc('\n', out);
	}
}
