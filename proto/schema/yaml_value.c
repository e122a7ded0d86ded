// SPDX-License-Identifier: MIT
/*
 * Builds json_t values from libyaml's events, and a parallel tree of their source positions. Stops
 * at the first error. Accepts any value in the supported subset of YAML; the schema validates it
 * later.
 */
#include "proto/base/mem.h"
#include "proto/schema/yaml_internal.h"

#include <stdlib.h>
#include <string.h>

#define DEPTH_MAX 32
#define NODES_MAX 200000
/* The limit for a document with aliases, which repeat values. */
#define EXPANDED_NODES_MAX 100000

int yaml_next(struct reader *r)
{
	yaml_event_t *e = &r->event;

	if (r->has_event)
		yaml_event_delete(e);
	r->has_event = false;
	if (!yaml_parser_parse(&r->parser, e))
		return yaml_fail_parser(r);
	r->has_event = true;
	if (e->type == YAML_SCALAR_EVENT && r->has_pairs)
		e->data.scalar.length =
			yaml_show_pairs((char *)e->data.scalar.value, e->data.scalar.length,
				e->data.scalar.style == YAML_DOUBLE_QUOTED_SCALAR_STYLE);
	return 0;
}

int yaml_check_nodes(struct reader *r)
{
	size_t max = r->has_aliases ? EXPANDED_NODES_MAX : NODES_MAX;

	if (r->nodes <= max)
		return 0;
	return yaml_fail_here(r, "more than %zu values%s", max,
		r->has_aliases ? ", with those that aliases (*name) repeat" : "");
}

int yaml_check_depth(struct reader *r, int depth)
{
	return depth <= DEPTH_MAX ? 0
				  : yaml_fail_here(r, "nested deeper than %d levels", DEPTH_MAX);
}

static int read_scalar(struct reader *r, json_t **out)
{
	const char *text = (const char *)r->event.data.scalar.value, *why = "not UTF-8";
	size_t n = r->event.data.scalar.length;

	if (memchr(text, '\0', n) != NULL)
		return yaml_fail_here(r, "a string cannot contain a NUL character");
	if (r->event.data.scalar.style != YAML_PLAIN_SCALAR_STYLE)
		*out = json_stringn(text, n);
	else
		*out = yaml_plain(text, &why);
	return *out == NULL ? yaml_fail_here(r, "%s", why) : 0;
}

static int read_list(struct reader *r, int depth, json_t *list, struct mark *mark)
{
	for (;;) {
		json_t *item = NULL;
		struct mark *inner;

		if (yaml_next(r) == -1)
			return -1;
		if (r->event.type == YAML_SEQUENCE_END_EVENT)
			return 0;
		inner = yaml_new_mark(r->doc, NULL, &r->event.start_mark);
		yaml_add_mark(mark, inner);
		if (yaml_read_value(r, depth + 1, &item, inner) == -1) {
			json_decref(item);
			return -1;
		}
		json_array_append_new(list, item);
	}
}

/* ---- objects */

/* Whether the current event is the merge key "<<". Some tools also write its tag. */
static bool is_merge(const yaml_event_t *e)
{
	const char *tag = (const char *)e->data.scalar.tag;

	return strcmp((const char *)e->data.scalar.value, "<<") == 0 &&
	       (e->data.scalar.style == YAML_PLAIN_SCALAR_STYLE || tag != NULL) &&
	       (tag == NULL || strcmp(tag, "tag:yaml.org,2002:merge") == 0);
}

static int check_key(struct reader *r, const struct mark *mark, const json_t *object)
{
	const char *key = (const char *)r->event.data.scalar.value;

	if (r->event.type == YAML_ALIAS_EVENT)
		return yaml_fail_here(r, "a key cannot be an alias (*name); write it out");
	if (r->event.type != YAML_SCALAR_EVENT)
		return yaml_fail_here(r, "a key must be a string");
	if (is_merge(&r->event))
		return 0;
	if (r->event.data.scalar.tag != NULL || r->event.data.scalar.anchor != NULL)
		return yaml_fail_here(r,
			"a key cannot have a tag (!name) or an anchor (&name); put the anchor "
			"after the ':'");
	if (strlen(key) != r->event.data.scalar.length)
		return yaml_fail_here(r, "a key cannot contain a NUL character");
	if (*key == '\0')
		return yaml_fail_here(r, "a key is missing before ':'");
	if (json_object_get(object, key) != NULL)
		for (size_t i = 0; i < mark->n; i++)
			if (strcmp(mark->child[i]->key, key) == 0)
				return yaml_fail_here(r,
					"the key '%.60s' is given twice, first on line %d", key,
					mark->child[i]->line);
	return 0;
}

/* Reads the value of a merge key into *MERGED. */
static int read_merged(struct reader *r, int depth, json_t **merged, struct mark **mark)
{
	bool ok;
	size_t i;
	json_t *item;

	if (*merged != NULL)
		return yaml_fail_here(r, "'<<' is given twice; write <<: [*one, *other]");
	if (yaml_next(r) == -1)
		return -1;
	const yaml_mark_t at = r->event.start_mark;
	*mark = yaml_new_mark(r->doc, NULL, &at);
	if (yaml_read_value(r, depth, merged, *mark) == -1)
		return -1;
	ok = json_is_object(*merged) || json_array_size(*merged) > 0;
	json_array_foreach (*merged, i, item)
		ok = ok && json_is_object(item);
	if (ok)
		return 0;
	return yaml_fail(r, yaml_line(&at), yaml_column(&at),
		"'<<' takes an object (*name), or a list of them ([*one, *other])");
}

/* Reads a member. The current event is its key, which was checked already. */
static int read_member(struct reader *r, int depth, json_t *object, struct mark *mark)
{
	char *key = mem_strdup((const char *)r->event.data.scalar.value);
	const yaml_mark_t key_mark = r->event.start_mark;
	json_t *value = NULL;
	struct mark *inner;
	int error = yaml_next(r);

	if (error == 0) {
		/* For a block on the lines below its key, the place of the key is more helpful. */
		inner = yaml_new_mark(r->doc, key,
			r->event.start_mark.line > key_mark.line ? &key_mark
								 : &r->event.start_mark);
		yaml_add_mark(mark, inner);
		error = yaml_read_value(r, depth + 1, &value, inner);
	}
	if (error == 0 && json_object_set(object, key, value) == -1)
		error = yaml_fail(
			r, yaml_line(&key_mark), yaml_column(&key_mark), "the key is not UTF-8");
	json_decref(value);
	free(key);
	return error;
}

static int read_object(struct reader *r, int depth, json_t *object, struct mark *mark)
{
	struct mark *from = NULL;
	json_t *merged = NULL;
	int error;

	while ((error = yaml_next(r)) == 0 && r->event.type != YAML_MAPPING_END_EVENT &&
		(error = check_key(r, mark, object)) == 0) {
		error = is_merge(&r->event) ? read_merged(r, depth, &merged, &from)
					    : read_member(r, depth, object, mark);
		if (error == -1)
			break;
	}
	if (error == 0 && merged != NULL)
		yaml_merge(object, mark, merged, from);
	json_decref(merged);
	return error;
}

/* ---- any value */

/* Returns the anchor of the current event, or NULL, and its tag in *TAG. */
static const char *anchor_of(const yaml_event_t *e, const char **tag)
{
	switch (e->type) {
	case YAML_SCALAR_EVENT:
		*tag = (const char *)e->data.scalar.tag;
		return (const char *)e->data.scalar.anchor;
	case YAML_SEQUENCE_START_EVENT:
		*tag = (const char *)e->data.sequence_start.tag;
		return (const char *)e->data.sequence_start.anchor;
	case YAML_MAPPING_START_EVENT:
		*tag = (const char *)e->data.mapping_start.tag;
		return (const char *)e->data.mapping_start.anchor;
	default:
		*tag = NULL;
		return NULL;
	}
}

static int read_untagged(struct reader *r, int depth, json_t **out, struct mark *mark)
{
	switch (r->event.type) {
	case YAML_ALIAS_EVENT:
		return yaml_read_alias(r, depth, out, mark);
	case YAML_SCALAR_EVENT:
		return read_scalar(r, out);
	case YAML_SEQUENCE_START_EVENT:
		*out = json_array();
		return read_list(r, depth, *out, mark);
	case YAML_MAPPING_START_EVENT:
		*out = json_object();
		return read_object(r, depth, *out, mark);
	default:
		return yaml_fail_here(r, "not readable");
	}
}

/* Reads a value that has a standard TAG. */
static int read_tagged(
	struct reader *r, const char *tag, int depth, json_t **out, struct mark *mark)
{
	static const char *const implied[] = {YAML_INT_TAG, YAML_FLOAT_TAG, YAML_BOOL_TAG,
		YAML_NULL_TAG, YAML_SEQ_TAG, YAML_MAP_TAG};
	bool binary = strcmp(tag, "tag:yaml.org,2002:binary") == 0;

	if (r->event.type == YAML_SCALAR_EVENT && (binary || strcmp(tag, YAML_STR_TAG) == 0)) {
		r->event.data.scalar.style = YAML_SINGLE_QUOTED_SCALAR_STYLE;
		if (read_scalar(r, out) == -1)
			return -1;
		if (binary)
			*out = json_pack("{s:o}", YAML_BINARY, *out);
		return 0;
	}
	for (size_t i = 0; i < ARRAY_LEN(implied); i++)
		if (strcmp(tag, implied[i]) == 0) {
			if (r->event.type == YAML_SCALAR_EVENT)
				r->event.data.scalar.style = YAML_PLAIN_SCALAR_STYLE;
			return read_untagged(r, depth, out, mark);
		}
	return yaml_fail_here(r, "this tag is not supported; accepted: !!str, !!binary, !!int, "
				 "!!float, !!bool, !!null, !!seq and !!map");
}

int yaml_read_value(struct reader *r, int depth, json_t **out, struct mark *mark)
{
	const char *tag, *anchor = anchor_of(&r->event, &tag);
	size_t before = r->nodes++;
	char *name;
	int error;

	if (yaml_check_nodes(r) == -1 || yaml_check_depth(r, depth) == -1)
		return -1;
	if (tag != NULL && !r->foreign)
		return yaml_fail_here(r, "tags (!name) are not supported");
	name = mem_strdup(anchor); /* copied, because reading the value replaces the event */
	error = tag ? read_tagged(r, tag, depth, out, mark) : read_untagged(r, depth, out, mark);
	mark->has_anchor = name != NULL;
	for (size_t i = 0; i < mark->n; i++) {
		if (mark->height <= mark->child[i]->height)
			mark->height = mark->child[i]->height + 1;
		mark->has_anchor |= mark->child[i]->has_anchor;
	}
	if (error == 0 && name != NULL)
		yaml_set_anchor(r, name, *out, mark, r->nodes - before);
	free(name);
	return error;
}
