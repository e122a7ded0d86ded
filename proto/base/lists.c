// SPDX-License-Identifier: MIT
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <strings.h>

void strings_add(struct strings *list, char *take)
{
	list->item = mem_resize(list->item, list->n + 1, sizeof(*list->item));
	list->item[list->n++] = take;
}

void strings_set(struct strings *to, const struct strings *from)
{
	struct strings copy = {0};

	for (size_t i = 0; i < from->n; i++)
		strings_add(&copy, mem_strdup(from->item[i]));
	strings_clear(to);
	*to = copy;
}

void strings_clear(struct strings *list)
{
	for (size_t i = 0; i < list->n; i++)
		free(list->item[i]);
	free(list->item);
	*list = (struct strings){0};
}

size_t strings_count_shared(const struct strings *a, const struct strings *b)
{
	size_t n = 0;

	for (size_t i = 0; i < a->n; i++)
		n += strings_have(b, a->item[i]);
	return n;
}

bool strings_same(const struct strings *a, const struct strings *b)
{
	return a->n == b->n && strings_count_shared(a, b) == a->n;
}

char *strings_join(const struct strings *list, const char *separator)
{
	char *all = mem_strdup("");

	for (size_t i = 0; i < list->n; i++)
		mem_append(&all, "%s%s", i > 0 ? separator : "", list->item[i]);
	return all;
}

void pairs_add(struct pairs *pairs, const char *name, char *take)
{
	pairs->item = mem_resize(pairs->item, pairs->n + 1, sizeof(*pairs->item));
	pairs->item[pairs->n++] = (struct pair){.name = mem_strdup(name), .value = take};
}

const char *pairs_value(const struct pairs *pairs, const char *name)
{
	for (size_t i = 0; pairs != NULL && i < pairs->n; i++)
		if (strcmp(pairs->item[i].name, name) == 0)
			return pairs->item[i].value;
	return NULL;
}

bool pairs_have_header(const struct pairs *pairs, const char *name)
{
	for (size_t i = 0; i < pairs->n; i++)
		if (strcasecmp(pairs->item[i].name, name) == 0)
			return true;
	return false;
}

void pairs_clear(struct pairs *pairs)
{
	for (size_t i = 0; i < pairs->n; i++) {
		free(pairs->item[i].name);
		mem_free_secret(pairs->item[i].value);
		free(pairs->item[i].secret);
	}
	free(pairs->item);
	*pairs = (struct pairs){0};
}
