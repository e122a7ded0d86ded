// SPDX-License-Identifier: MIT
/*
 * Anchors, aliases and merge keys. An alias becomes a copy of the value, so that changing one does
 * not change the other. Before the copy is made, all repeated values are counted as if they were
 * written out, because a few lines could stand for billions of values.
 */
#include "proto/base/mem.h"
#include "proto/schema/yaml_internal.h"

#include <stdlib.h>
#include <string.h>

void yaml_set_anchor(
	struct reader *r, const char *name, json_t *value, const struct mark *mark, size_t nodes)
{
	r->anchor = mem_resize(r->anchor, r->n_anchors + 1, sizeof(*r->anchor));
	r->anchor[r->n_anchors++] = (struct anchored_value){.name = mem_strdup(name),
		.value = json_incref(value),
		.mark = mark,
		.nodes = nodes};
}

void yaml_forget_anchors(struct reader *r)
{
	for (size_t i = 0; i < r->n_anchors; i++) {
		free(r->anchor[i].name);
		json_decref(r->anchor[i].value);
	}
	free(r->anchor);
	r->anchor = NULL;
	r->n_anchors = 0;
}

/* Finds the last anchor with this name, since a name may be used again. */
static const struct anchored_value *find_anchor(const struct reader *r, const char *name)
{
	for (size_t i = r->n_anchors; i > 0; i--)
		if (strcmp(r->anchor[i - 1].name, name) == 0)
			return &r->anchor[i - 1];
	return NULL;
}

int yaml_read_alias(struct reader *r, int depth, json_t **out, struct mark *mark)
{
	const char *name = (const char *)r->event.data.alias.anchor;
	const struct anchored_value *anchor = find_anchor(r, name);

	if (anchor == NULL)
		return yaml_fail_here(r,
			"*%.60s is an undefined alias: no value before it has the anchor &%.60s",
			name, name);
	r->has_aliases = true;
	r->nodes += anchor->nodes - 1; /* 1 less, since the alias itself is counted already */
	if (yaml_check_nodes(r) == -1 ||
		yaml_check_depth(r, depth + anchor->mark->height - 1) == -1)
		return -1;
	*out = json_deep_copy(anchor->value);
	mark->child = anchor->mark->child;
	mark->n = anchor->mark->n;
	return 0;
}

static void merge_one(
	json_t *object, struct mark *mark, const json_t *merged, const struct mark *from)
{
	const char *key;
	json_t *value;
	size_t i = 0;

	json_object_foreach ((json_t *)(uintptr_t)merged, key, value) {
		if (json_object_get(object, key) == NULL) {
			json_object_set(object, key, value);
			yaml_add_mark(mark, from->child[i]);
		}
		i++;
	}
}

void yaml_merge(json_t *object, struct mark *mark, const json_t *merged, const struct mark *from)
{
	if (json_is_object(merged))
		merge_one(object, mark, merged, from);
	for (size_t i = 0; i < json_array_size(merged); i++)
		merge_one(object, mark, json_array_get(merged, i), from->child[i]);
}
