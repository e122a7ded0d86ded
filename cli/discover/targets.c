// SPDX-License-Identifier: MIT
#include "cli/discover/targets.h"

#include "cli/discover/conf.h"
#include "proto/base/mem.h"
#include "proto/schema/yaml.h"
#include "quorate/id.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- texts */

struct text *texts_add(struct texts *texts, const char *name)
{
	struct text *text;

	texts->item = mem_resize(texts->item, texts->n + 1, sizeof(*texts->item));
	text = &texts->item[texts->n++];
	text->name = mem_strdup(name);
	buf_init(&text->content, DISCOVER_BYTES_MAX - texts->size_bytes);
	return text;
}

void texts_end(struct texts *texts)
{
	texts->size_bytes += texts->item[texts->n - 1].content.size_bytes;
}

void texts_clear(struct texts *texts)
{
	for (size_t i = 0; i < texts->n; i++) {
		free(texts->item[i].name);
		buf_clear(&texts->item[i].content);
	}
	free(texts->item);
	*texts = (struct texts){0};
}

uint64_t texts_digest(const struct texts *texts)
{
	uint64_t digest = texts->n;

	for (size_t i = 0; i < texts->n; i++)
		digest = digest * 1099511628211U + hash_text(buf_text(&texts->item[i].content));
	return digest ? digest : 1;
}

/* ---- targets */

/* What is being read, for messages. */
struct place {
	const struct yaml_doc *doc;
	char *why;
};

PRINTF_LIKE(3, 4)
static int fail_at(const struct place *at, const char *path, const char *format, ...)
{
	char text[256];
	int line, column;
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	yaml_position(at->doc, path, &line, &column);
	snprintf(at->why, DISCOVER_WHY_SIZE, "%s:%d:%d: %s%s%s", yaml_name(at->doc), line, column,
		path, *path ? ": " : "", text);
	return -1;
}

static int add_target(struct targets *targets, const json_t *address, const json_t *labels,
	const struct place *at, const char *path)
{
	const char *text = json_string_value(address);

	if (!text || !*text)
		return fail_at(at, path, "accepted: a string such as \"shop.example.com:443\"");
	if (targets->n == targets->max)
		return fail_at(at, path, "more than %zu targets, which is the limit (max_targets)",
			targets->max);
	if (targets->n == targets->room) {
		targets->room = targets->room ? 2 * targets->room : 64;
		targets->item = mem_resize(targets->item, targets->room, sizeof(*targets->item));
	}
	targets->item[targets->n++] = (struct discovered_target){text, labels};
	return 0;
}

/* A value may be a number, as in YAML people write port: 443. null means that there is no such
 * label. */
static int check_labels(const json_t *labels, const struct place *at, const char *path)
{
	const char *name;
	json_t *value;

	if (labels && !json_is_object(labels))
		return fail_at(at, path, "accepted: an object of strings, {name: value}");
	json_object_foreach ((json_t *)(uintptr_t)labels, name, value) {
		if (json_is_object(value) || json_is_array(value))
			return fail_at(at, path, "the value of '%.64s' is not a string", name);
	}
	return 0;
}

/* Prometheus accepts such a group. Another member in place of "targets" is a typing error. */
static bool is_without_targets(const json_t *group)
{
	size_t known = json_object_get(group, "labels") != NULL;

	return json_is_null(json_object_get(group, "targets")) ||
	       (json_is_object(group) && json_object_size(group) == known);
}

static int add_group(struct targets *targets, const json_t *group, const struct place *at, size_t i)
{
	const json_t *list = json_object_get(group, "targets"),
		     *labels = json_object_get(group, "labels"), *address;
	char path[64];
	size_t j;

	snprintf(path, sizeof(path), "[%zu]", i);
	if (!json_is_array(list) && !is_without_targets(group))
		return fail_at(at, path,
			"accepted: an object {targets: [\"HOST:PORT\", ...], labels: {...}}");
	snprintf(path, sizeof(path), "[%zu].labels", i);
	labels = json_is_null(labels) ? NULL : labels;
	if (check_labels(labels, at, path) == -1)
		return -1;
	json_array_foreach (list, j, address) {
		snprintf(path, sizeof(path), "[%zu].targets[%zu]", i, j);
		if (add_target(targets, address, labels, at, path) == -1)
			return -1;
	}
	return 0;
}

static int add_text(struct targets *targets, const struct text *text, char why[DISCOVER_WHY_SIZE])
{
	struct yaml_error error;
	struct yaml_doc *doc;
	const json_t *root, *group;
	int result = 0;
	size_t i;

	if (yaml_load_foreign(text->name, buf_text(&text->content), text->content.size_bytes, &doc,
		    &error) == -1) {
		snprintf(why, DISCOVER_WHY_SIZE, "%s:%d:%d: %s", error.file, error.line,
			error.column, error.message);
		return -1;
	}
	const struct place at = {doc, why};
	root = yaml_root(doc);
	json_array_append(targets->documents, yaml_root(doc));
	/* A file without any value is read as an empty object. */
	if (!json_is_array(root) && !(json_is_object(root) && json_object_size(root) == 0))
		result = fail_at(
			&at, "", "accepted: a list of groups [{targets: [...], labels: {...}}]");
	json_array_foreach (root, i, group)
		if (result == 0)
			result = add_group(targets, group, &at, i);
	yaml_doc_free(doc);
	return result;
}

int targets_parse(
	const struct texts *texts, size_t max, struct targets *out, char why[DISCOVER_WHY_SIZE])
{
	*out = (struct targets){.max = max, .documents = json_array()};
	for (size_t i = 0; i < texts->n; i++)
		if (add_text(out, &texts->item[i], why) == -1)
			return -1;
	return 0;
}

void targets_clear(struct targets *targets)
{
	json_decref(targets->documents);
	free(targets->item);
	*targets = (struct targets){0};
}
