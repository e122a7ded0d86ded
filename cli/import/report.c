// SPDX-License-Identifier: MIT
/*
 * The report: the outcome of each field. Thousands of monitors have few different messages, so
 * equal ones are stored once, with the names of their monitors.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define COLUMNS 90

struct group {
	enum import_fate fate;
	char *field, *to, *words;
	json_t *items; /* names of monitors */
};

struct import_report {
	struct group *group;
	size_t n, room;
	/* The position of each group, keyed by its fate, field, option and message. */
	json_t *index;
};

struct import_report *import_report_new(void)
{
	struct import_report *r = mem_alloc(sizeof(*r));

	r->index = json_object();
	return r;
}

void import_report_free(struct import_report *r)
{
	for (size_t i = 0; i < r->n; i++) {
		free(r->group[i].field);
		free(r->group[i].to);
		free(r->group[i].words);
		json_decref(r->group[i].items);
	}
	free(r->group);
	json_decref(r->index);
	free(r);
}

static size_t new_group(struct import_report *r, const struct group *g)
{
	if (r->n == r->room) {
		r->room = r->room * 2 + 32;
		r->group = mem_resize(r->group, r->room, sizeof(*r->group));
	}
	r->group[r->n] = (struct group){.fate = g->fate,
		.field = mem_strdup(g->field),
		.to = mem_strdup(g->to),
		.words = mem_strdup(g->words),
		.items = json_array()};
	return r->n++;
}

void import_report_add(struct import_report *r, enum import_fate fate, const char *field,
	const char *to, const char *words, json_t *item)
{
	const struct group g = {.fate = fate,
		.field = (char *)(uintptr_t)field,
		.to = (char *)(uintptr_t)to,
		.words = (char *)(uintptr_t)words};
	char *key = mem_alloc(strlen(field) + (to ? strlen(to) : 0) + strlen(words) + 4),
	     *end = key;

	*end++ = (char)('0' + (int)fate);
	end = stpcpy(end, field);
	*end++ = '\n';
	end = stpcpy(end, to ? to : "");
	*end++ = '\n';
	strcpy(end, words);

	json_t *known = json_object_get(r->index, key);
	size_t at = known ? (size_t)json_integer_value(known) : new_group(r, &g);

	if (!known)
		json_object_set_new(r->index, key, json_integer((json_int_t)at));
	free(key);
	json_array_append(r->group[at].items, item);
}

bool import_report_has(const struct import_report *r, enum import_fate fate)
{
	for (size_t i = 0; i < r->n; i++)
		if (r->group[i].fate == fate)
			return true;
	return false;
}

/* ---- printing */

static void print_field(const struct group *g, FILE *out)
{
	fputs("  ", out);
	text_print(out, g->field);
	if (g->to)
		fprintf(out, " -> %s", g->to);
}

void import_print_names(const json_t *items, FILE *out, int names_max)
{
	size_t n = json_array_size(items), i;
	size_t shown = names_max > 0 && n > (size_t)names_max ? (size_t)names_max : n;

	for (i = 0; i < shown; i++) {
		fputs(i > 0 ? ", " : "", out);
		text_print(out, json_string_value(json_array_get(items, i)));
	}
	if (shown < n)
		fprintf(out, " and %zu more", n - shown);
	fputc('\n', out);
}

/* A field that needs attention, with the reason and the names of the monitors. */
static void print_difference(const struct group *g, FILE *out, int names_max)
{
	print_field(g, out);
	fputs("\n      ", out);
	text_print_wrapped(out, g->words, COLUMNS, 6);
	fputs("\n      in: ", out);
	import_print_names(g->items, out, names_max);
}

static void print_mapped(const struct group *g, FILE *out)
{
	print_field(g, out);
	fprintf(out, " (%zu)", json_array_size(g->items));
	if (*g->words) {
		fputs(": ", out);
		text_print(out, g->words);
	}
	fputc('\n', out);
}

void import_report_print(const struct import_report *r, FILE *out, int names_max)
{
	static const char *const titles[IMPORT_FATES] = {
		[IMPORT_IMPOSSIBLE] = "Not possible:",
		[IMPORT_APPROXIMATED] = "Approximated:",
		[IMPORT_MAPPED] = "Mapped (number of monitors):",
	};

	for (int fate = 0; fate < IMPORT_FATES; fate++) {
		bool any = false;
		for (size_t i = 0; i < r->n; i++) {
			if ((int)r->group[i].fate != fate)
				continue;
			if (!any)
				fprintf(out, "\n%s\n", titles[fate]);
			any = true;
			if (fate == IMPORT_MAPPED)
				print_mapped(&r->group[i], out);
			else
				print_difference(&r->group[i], out, names_max);
		}
	}
}
