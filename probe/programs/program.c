// SPDX-License-Identifier: MIT
/*
 * Invariant: an argument that a monitor fills in stays one argument, fits its pattern as a whole,
 * and cannot become an option.
 */
#include "probe/programs/program.h"

#include "proto/base/buf.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/monitor/monitor.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define COMMAND_MAX      64   /* words of a command */
#define WORD_MAX_BYTES   4096 /* of a word that is filled in */
#define TIMEOUT_LEAST_MS 100
#define HOST             "host"
#define ADDRESS          "address"
#define NAME_CHARACTERS  "abcdefghijklmnopqrstuvwxyz0123456789_-"

/* ---- placeholders */

/* If AT begins with "{NAME}", writes NAME and returns the length of the whole; otherwise returns
 * 0. */
static size_t placeholder(const char *at, char name[PROGRAM_NAME_MAX_BYTES + 1])
{
	size_t n = *at == '{' ? strspn(at + 1, NAME_CHARACTERS) : 0;
	if (n == 0 || n > PROGRAM_NAME_MAX_BYTES || at[1 + n] != '}')
		return 0;
	memcpy(name, at + 1, n);
	name[n] = '\0';
	return n + 2;
}

static bool is_about_host(const char *name)
{
	return strcmp(name, HOST) == 0 || strcmp(name, ADDRESS) == 0;
}

static bool uses(const struct program *p, const char *wanted)
{
	char name[PROGRAM_NAME_MAX_BYTES + 1];
	for (size_t i = 0; i < p->command.n; i++)
		for (const char *at = p->command.item[i]; *at != '\0'; at++)
			if (placeholder(at, name) > 0 && strcmp(name, wanted) == 0)
				return true;
	return false;
}

/* Whether the command of P has {host} or {address}. */
static bool program_has_host(const struct program *p)
{
	return uses(p, HOST) || uses(p, ADDRESS);
}

/* ---- the part of probe.yml */

static int check_name(const void *value, const char **why)
{
	*why = "a name of letters, digits, '.', '_' and '-'";
	return program_name_is(*(char *const *)value) ? 0 : -1;
}

static int check_command(const void *value, const char **why)
{
	const struct strings *command = value;
	*why = "a list that begins with the absolute path of a program; it is not passed to a shell, for example "
	       "[/usr/lib/nagios/plugins/check_ssh, \"{address}\"]";
	return command->n > 0 && command->item[0][0] == '/' ? 0 : -1;
}

/* A pattern that has to match the whole of a value. The caller frees it. */
static struct pattern *whole_pattern(const char *text, char why[PATTERN_WHY_SIZE])
{
	struct pattern *part = pattern_new(text, why);
	if (part == NULL)
		return NULL;
	pattern_free(part);
	char *whole = mem_printf("^(?:%s)$", text);
	struct pattern *made = pattern_new(whole, why);
	free(whole);
	return made;
}

static void check_arguments(const struct program *p, const char *path, struct problems *problems)
{
	char why[PATTERN_WHY_SIZE], at[100];
	for (size_t i = 0; i < p->arguments.n; i++) {
		const struct pair *a = &p->arguments.item[i];
		snprintf(at, sizeof(at), "arguments.%s", a->name);
		struct pattern *pattern = whole_pattern(a->value, why);
		if (is_about_host(a->name))
			problems_add_at(problems, path, at,
				"is predefined; {host} and {address} stand for the monitor's request.host");
		else if (pattern == NULL)
			problems_add_at(problems, path, at, "is not a regular expression: %s", why);
		else if (!uses(p, a->name))
			problems_add_at(problems, path, at,
				"is not used in the command; accepted: {%s} in it", a->name);
		pattern_free(pattern);
	}
}

static void check_placeholders(const struct program *p, const char *path, struct problems *problems)
{
	char name[PROGRAM_NAME_MAX_BYTES + 1];
	for (size_t i = 0; i < p->command.n; i++)
		for (const char *at = p->command.item[i]; *at != '\0'; at++)
			if (placeholder(at, name) > 0 && !is_about_host(name) &&
				pairs_value(&p->arguments, name) == NULL)
				problems_add_at(problems, path, "command",
					"{%s} is not in arguments; accepted: {host}, {address}, and names of arguments: {NAME: PATTERN}",
					name);
}

static void check_program(const void *object, const char *path, struct problems *problems)
{
	const struct program *p = object;
	char name[PROGRAM_NAME_MAX_BYTES + 1];
	if (p->command.n > 0 && strchr(p->command.item[0], '{') != NULL &&
		placeholder(strchr(p->command.item[0], '{'), name) > 0)
		problems_add_at(problems, path, "command",
			"no monitor may choose the program itself; accepted: {%s} after the path",
			name);
	check_placeholders(p, path, problems);
	check_arguments(p, path, problems);
}

// clang-format off
#define OF(member) offsetof(struct program, member)
static const struct field program_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = PROGRAM_NAME_MAX_BYTES,
	 .check = check_name, .doc = "The name by which monitors select it."},
	{.name = "command", .type = FIELD_STRINGS, .offset = OF(command), .flags = FIELD_REQUIRED, .max = COMMAND_MAX, .check = check_command,
	 .doc = "Its path and its arguments, without a shell. {address}, {host} and {NAME} are "
	        "replaced by the monitor's values."},
	{.name = "arguments", .type = FIELD_PAIRS, .offset = OF(arguments), .max = PROGRAM_ARGUMENTS_MAX,
	 .doc = "Arguments that a monitor may set, as NAME: PATTERN; a value must match the "
	        "whole regular expression (PCRE2)."},
	{.name = "timeout", .type = FIELD_DURATION, .offset = OF(timeout_ms), .min = TIMEOUT_LEAST_MS, .max = TIMEOUT_MAX_MS,
	 .fallback = "\"1m\"", .doc = "It is terminated after this time, or at the monitor's timeout if that comes first."},
};
#undef OF
// clang-format on

const struct schema program_schema = {.name = "program",
	.fields = program_fields,
	.n_fields = ARRAY_LEN(program_fields),
	.size_bytes = sizeof(struct program),
	.check = check_program};

const struct program *program_find(const struct list *programs, const char *name)
{
	const struct program *p = programs->item;
	for (size_t i = 0; i < programs->n; i++)
		if (strcmp(p[i].name, name) == 0)
			return &p[i];
	return NULL;
}

/* ---- the command of a check */

static bool matches(const char *pattern, const char *value)
{
	char ignored[PATTERN_WHY_SIZE];
	int64_t left_us = PATTERN_BUDGET_US;
	struct pattern *whole = whole_pattern(pattern, ignored);
	bool found = whole != NULL && strchr(value, '\n') == NULL &&
		     pattern_find(whole, value, strlen(value), &left_us, NULL, 0) == PATTERN_FOUND;
	pattern_free(whole);
	return found;
}

/* The value of {NAME}, or NULL and WHY. */
static const char *value_of(const struct program *p, const struct program_values *values,
	const char *name, char why[PROGRAM_WHY_SIZE])
{
	bool host = is_about_host(name);
	const char *pattern = pairs_value(&p->arguments, name);
	const char *value = host ? (strcmp(name, HOST) == 0 ? values->host : values->address)
				 : pairs_value(values->arguments, name);
	if (value == NULL)
		snprintf(why, PROGRAM_WHY_SIZE, "the monitor lacks request.%s%s",
			host ? "" : "arguments.", host ? HOST : name);
	else if (!host && !matches(pattern, value))
		snprintf(why, PROGRAM_WHY_SIZE,
			"request.arguments.%.64s: '%.40s' is not accepted here, only what matches "
			"%.60s",
			name, value, pattern);
	else
		return value;
	return NULL;
}

static int fill_in(struct buf *out, const struct program *p, const struct program_values *values,
	const char *word, char why[PROGRAM_WHY_SIZE])
{
	char name[PROGRAM_NAME_MAX_BYTES + 1];
	bool begins = placeholder(word, name) > 0;
	int full = 0;
	for (const char *at = word; *at != '\0' && full == 0;) {
		size_t n = placeholder(at, name);
		const char *value = n > 0 ? value_of(p, values, name, why) : NULL;
		if (n > 0 && value == NULL)
			return -1;
		full = n > 0 ? buf_add(out, value, strlen(value)) : buf_add(out, at, 1);
		at += n > 0 ? n : 1;
	}
	if (full == 0 && !(begins && buf_text(out)[0] == '-'))
		return 0;
	snprintf(why, PROGRAM_WHY_SIZE,
		full ? "an argument is longer than 4096 bytes"
		     : "request.arguments: '%.60s' would be an option of the program",
		buf_text(out));
	return -1;
}

/* The name of a value in VALUES for which the command has no placeholder; NULL: there is none. */
static const char *superfluous(const struct program *p, const struct program_values *values)
{
	if (values->host != NULL && !program_has_host(p))
		return HOST;
	for (size_t i = 0; values->arguments != NULL && i < values->arguments->n; i++)
		if (pairs_value(&p->arguments, values->arguments->item[i].name) == NULL)
			return values->arguments->item[i].name;
	return NULL;
}

int program_make_command(const struct program *p, const struct program_values *values,
	struct strings *out, char why[PROGRAM_WHY_SIZE])
{
	const char *unknown = superfluous(p, values);
	*out = (struct strings){0};
	if (unknown != NULL) {
		snprintf(why, PROGRAM_WHY_SIZE, "the command of %.64s does not use '%.64s'",
			p->name, unknown);
		return -1;
	}
	out->item = mem_array(p->command.n, sizeof(*out->item));
	for (size_t i = 0; i < p->command.n; i++) {
		struct buf word;
		buf_init(&word, WORD_MAX_BYTES);
		int wrong = fill_in(&word, p, values, p->command.item[i], why);
		out->item[out->n++] = buf_take(&word);
		if (wrong != 0) {
			strings_clear(out);
			return -1;
		}
	}
	return 0;
}

/* ---- for --check-config */

/* Why FILE cannot be executed; NULL: it can. */
static const char *find_obstacle(const char *file)
{
	struct stat st;
	if (stat(file, &st) == -1)
		return strerror(errno);
	if (!S_ISREG(st.st_mode))
		return "not a regular file";
	return access(file, X_OK) == -1 ? "not executable" : NULL;
}

void program_warn_of_unusable(FILE *out, const char *path, const struct list *programs)
{
	const struct program *all = programs->item;
	for (size_t i = 0; i < programs->n; i++) {
		const char *file = all[i].command.item[0];
		const char *obstacle = strchr(file, '{') ? NULL : find_obstacle(file);
		if (obstacle)
			fprintf(out,
				"%s: warning: programs[%zu].command: %s: %s; checks with '%s' cannot run until this is an executable file\n",
				path, i, file, obstacle, all[i].name);
	}
}
