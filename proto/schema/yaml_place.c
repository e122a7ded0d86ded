// SPDX-License-Identifier: MIT
/* Finds the place of a value in a document, and prints problems with their places. */
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/yaml_internal.h"

#include <stdlib.h>
#include <string.h>

struct mark *yaml_new_mark(struct yaml_doc *doc, const char *key, const yaml_mark_t *at)
{
	struct mark *mark = mem_alloc(sizeof(*mark));

	*mark = (struct mark){.key = mem_strdup(key),
		.line = yaml_line(at),
		.column = yaml_column(at),
		.height = 1,
		.next = doc->marks};
	doc->marks = mark;
	return mark;
}

void yaml_add_mark(struct mark *parent, struct mark *child)
{
	ensure(parent->n <= parent->room); /* fails if the children belong to another mark */
	if (parent->n == parent->room) {
		parent->room = parent->room ? parent->room * 2 : 4;
		parent->child = mem_resize(parent->child, parent->room, sizeof(struct mark *));
	}
	parent->child[parent->n++] = child;
}

void yaml_doc_free(struct yaml_doc *doc)
{
	struct mark *next;

	if (doc == NULL)
		return;
	for (struct mark *mark = doc->marks; mark != NULL; mark = next) {
		next = mark->next;
		if (mark->room > 0)
			free(mark->child);
		free(mark->key);
		free(mark);
	}
	json_decref(doc->root);
	free(doc->name);
	free(doc);
}

json_t *yaml_root(struct yaml_doc *doc)
{
	return doc->root;
}

const char *yaml_name(const struct yaml_doc *doc)
{
	return doc->name;
}

void yaml_anchored_keys(const struct yaml_doc *doc, json_t *keys)
{
	for (size_t i = 0; doc->top && i < doc->top->n; i++)
		if (doc->top->child[i]->key && doc->top->child[i]->has_anchor)
			json_object_set_new(keys, doc->top->child[i]->key, json_null());
}

/* Finds the child whose key is at the beginning of PATH. Keys may contain dots, so the longest one
 * is used. Moves *PATH behind the key. */
static const struct mark *step(const struct mark *mark, const char **path)
{
	const struct mark *best = NULL;
	size_t best_n = 0;
	const char *key = **path == '.' ? *path + 1 : *path;

	if (**path == '[') {
		char *end;
		unsigned long i = strtoul(*path + 1, &end, 10);

		if (*end == ']' && i < mark->n && mark->child[i]->key == NULL) {
			*path = end + 1;
			return mark->child[i];
		}
	}
	for (size_t i = 0; i < mark->n; i++) {
		size_t n = mark->child[i]->key == NULL ? 0 : strlen(mark->child[i]->key);

		if (n > best_n && strncmp(key, mark->child[i]->key, n) == 0 &&
			strchr(".[", key[n]) != NULL) {
			best = mark->child[i];
			best_n = n;
		}
	}
	*path = key + best_n;
	return best;
}

void yaml_position(const struct yaml_doc *doc, const char *path, int *line, int *column)
{
	const struct mark *mark = doc->top;

	for (const struct mark *inner;; mark = inner) {
		inner = *path == '\0' ? NULL : step(mark, &path);
		if (inner == NULL)
			break;
	}
	*line = mark->line;
	*column = mark->column;
}

struct placed {
	const struct problem *problem;
	int line, column;
};

static int by_place(const void *a, const void *b)
{
	const struct placed *x = a, *y = b;

	if (x->line != y->line)
		return x->line < y->line ? -1 : 1;
	if (x->column != y->column)
		return x->column < y->column ? -1 : 1;
	return x->problem < y->problem ? -1 : x->problem > y->problem;
}

void yaml_print_error(const struct yaml_error *e, FILE *out)
{
	if (e->line > 0)
		text_printf(out, "%s:%d:%d: %s", e->file, e->line, e->column, e->message);
	else
		text_printf(out, "%s: %s", e->file, e->message);
	fputc('\n', out);
}

void yaml_print_problems(const struct yaml_doc *doc, const struct problems *problems, FILE *out)
{
	struct placed placed[PROBLEMS_MAX];

	for (size_t i = 0; i < problems->n; i++) {
		placed[i].problem = &problems->item[i];
		yaml_position(doc, problems->item[i].path, &placed[i].line, &placed[i].column);
	}
	qsort(placed, problems->n, sizeof(placed[0]), by_place);
	for (size_t i = 0; i < problems->n; i++) {
		const struct problem *p = placed[i].problem;

		text_printf(out, "%s:%d:%d: %s%s%s", doc->name, placed[i].line, placed[i].column,
			p->path, *p->path == '\0' ? "" : ": ", p->message);
		fputc('\n', out);
	}
	if (problems->total > problems->n)
		text_printf(out, "%s: and %zu more\n", doc->name, problems->total - problems->n);
}
