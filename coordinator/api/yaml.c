// SPDX-License-Identifier: MIT
/*
 * Converts between YAML and JSON for clients that have no YAML library, such as the dashboard. A
 * text then means the same there as in `quorate apply`. Nothing is stored or looked up.
 */
#include "coordinator/api/handlers.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/files.h"
#include "proto/schema/yaml.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

/* Aliases, defaults and indentation multiply a small input, and the conversion holds the loop. */
#define EXPANDED_MAX_BYTES (4 << 20)
#define VALUE_BYTES        32 /* what each value counts besides its text */
#define DEPTH_MAX          32
#define TOO_LARGE          "too large or too deeply nested; use quorate apply or quorate export"

/* Subtracts the size of VALUE from *LEFT. Returns false, and stops early, if that is not enough. */
static bool fits(json_t *value, int depth, int64_t *left)
{
	const char *name;
	json_t *inner;
	size_t i;

	*left -= VALUE_BYTES + (int64_t)json_string_length(value);
	if (*left < 0 || depth > DEPTH_MAX)
		return false;
	json_array_foreach (value, i, inner)
		if (!fits(inner, depth + 1, left))
			return false;
	json_object_foreach (value, name, inner) {
		*left -= (int64_t)strlen(name);
		if (!fits(inner, depth + 1, left))
			return false;
	}
	return true;
}

/* Each monitor of a file gets a copy of the defaults. */
static bool document_fits(json_t *root, int64_t *left)
{
	size_t n = json_array_size(json_object_get(root, "monitors"));

	/* It is copied into the monitors of all documents. */
	if (json_string_length(json_object_get(root, "organization")) > NAME_MAX_BYTES)
		return false;
	while (n-- > 0)
		if (!fits(json_object_get(root, "defaults"), 0, left))
			return false;
	return fits(root, 0, left);
}

struct parsing {
	struct files *files;  /* NULL: the text is one plain value */
	struct yaml_doc *doc; /* of a plain value */
	struct problems problems;
	int64_t left_bytes;
};

static void take_cb(void *arg, struct yaml_doc *take)
{
	struct parsing *p = arg;

	if (p->problems.total == 0 && !document_fits(yaml_root(take), &p->left_bytes))
		problems_add(&p->problems, "", TOO_LARGE);
	else if (p->problems.total == 0 && p->doc)
		problems_add(&p->problems, "", "several documents; accepted: one");
	if (p->problems.total)
		yaml_doc_free(take);
	else if (p->files)
		files_add_document(p->files, take);
	else
		p->doc = take;
}

static void add_problem(void *problems, int line, int column, const char *path, const char *message)
{
	if (line > 0)
		problems_add(problems, path, "line %d, column %d: %s", line, column, message);
	else
		problems_add(problems, path, "%s", message);
}

/* Reports ERRORS, which another operation has found in the parsed value, at their places in the
 * text. */
static void locate(struct parsing *p, const json_t *errors)
{
	for (size_t i = 0; i < json_array_size(errors) && i < PROBLEMS_MAX; i++) {
		const json_t *error = json_array_get(errors, i);
		const char *path = value_text(error, "path", ""),
			   *message = value_text(error, "message", "");
		int line = 0, column = 0;

		if (p->files) {
			files_complain(p->files, path, message);
		} else {
			yaml_position(p->doc, path, &line, &column);
			add_problem(&p->problems, line, column, path, message);
		}
	}
}

/* The body of a request to apply FILES. A new reference. */
static json_t *lists_of(const struct files *files)
{
	json_t *lists = json_copy(files_objects(files));

	if (files_list_monitors(files))
		json_object_set(lists, "monitors", files_monitors(files));
	return lists;
}

static void parse(struct parsing *p, const char *text, const json_t *errors)
{
	struct yaml_error error;

	if (yaml_load_each_text("", text, strlen(text), take_cb, p, &error) == -1)
		add_problem(&p->problems, error.line, error.column, "", error.message);
	if (p->problems.total)
		return;
	if (p->files)
		files_set_organizations(p->files);
	locate(p, errors);
	if (p->files)
		files_each_complaint(p->files, add_problem, &p->problems);
}

static void handle_parse(struct api_request *r)
{
	struct parsing p = {.left_bytes = EXPANDED_MAX_BYTES};
	const char *text;
	json_t *errors = NULL, *value = NULL;
	int is_file = 0;

	if (json_unpack((json_t *)(uintptr_t)r->body, "{s:s, s?b, s?o!}", "text", &text, "file",
		    &is_file, "errors", &errors) == -1 ||
		(errors && !json_is_array(errors))) {
		problems_add(&p.problems, "",
			"accepted: {\"text\": a string, \"file\": a boolean, \"errors\": a list}");
	} else {
		p.files = is_file ? files_new() : NULL;
		parse(&p, text, errors);
	}
	if (p.problems.total == 0) {
		value = p.files ? lists_of(p.files) : json_incref(yaml_root(p.doc));
		p.left_bytes = EXPANDED_MAX_BYTES;
		if (!fits(value, 0, &p.left_bytes))
			problems_add(&p.problems, "", TOO_LARGE);
	}
	if (p.problems.total)
		reply_invalid(r, &p.problems);
	else
		api_reply_json(r, 200, json_pack("{s:O}", "value", value));
	json_decref(value);
	yaml_doc_free(p.doc);
	if (p.files)
		files_free(p.files);
}

static void handle_format(struct api_request *r)
{
	struct problems problems = {0};
	int64_t left_bytes = EXPANDED_MAX_BYTES;
	json_t *value = NULL;
	char *text = NULL;
	size_t size_bytes;
	FILE *out;

	if (json_unpack((json_t *)(uintptr_t)r->body, "{s:o!}", "value", &value) == -1)
		problems_add(&problems, "", "accepted: {\"value\": any JSON value}");
	else if (!fits(value, 0, &left_bytes))
		problems_add(&problems, "value", TOO_LARGE);
	if (problems.total) {
		reply_invalid(r, &problems);
		return;
	}
	out = open_memstream(&text, &size_bytes);
	ensure(out);
	yaml_write(value, out);
	ensure(fclose(out) == 0);
	api_reply_json(r, 200, json_pack("{s:s}", "text", text));
	free(text);
}

static const struct route routes[] = {
	{"POST", API_V1 "/yaml/parse", "parseYaml", ROLE_EDITOR, handle_parse,
		.by_organization = true, .takes = "yaml_input", .body_max_bytes = BODY_LARGE_BYTES,
		.gives = "yaml_value", .statuses = "422",
		.summary = "Converts YAML to JSON. Nothing is stored."},
	{"POST", API_V1 "/yaml/format", "formatYaml", ROLE_VIEWER, handle_format,
		.by_organization = true, .takes = "yaml_value", .body_max_bytes = BODY_LARGE_BYTES,
		.gives = "yaml_text", .statuses = "422",
		.summary = "Converts JSON to YAML. Nothing is stored."},
	{0},
};
const struct api_resource yaml_resource = {"monitors", routes};
