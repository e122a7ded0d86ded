// SPDX-License-Identifier: MIT
/*
 * Reads the files of other systems. JSON goes through jansson, because the exports of large
 * installations exceed the limits of the YAML reader. Everything else is YAML. Parser messages
 * never quote the input, which may be a credential.
 */
#include "cli/import/import_internal.h"

#include "proto/base/buf.h"
#include "proto/base/file.h"
#include "proto/base/input.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MAX_BYTES ((size_t)IMPORT_MAX_MIB << 20)

/* Returns an error message if TEXT is empty, XML or HTML, which users may pass by mistake;
 * otherwise NULL. */
static const char *wrong_format_error(const char *text)
{
	text += strspn(text, " \t\r\n");
	if (strncasecmp(text, "<?xml", 5) == 0)
		return "this is XML; accepted: JSON or YAML, which the other system can export, "
		       "too";
	if (*text == '<')
		return "this is a web page; accepted: JSON or YAML";
	if (!*text)
		return "the file is empty";
	return NULL;
}

/* ERR may be NULL. */
static json_t *parse_yaml(
	const char *name, const char *text, size_t size, json_t *anchored, FILE *err)
{
	struct yaml_error error;
	struct yaml_doc *doc;
	json_t *root;

	if (yaml_load_foreign(name, text, size, &doc, &error) == -1) {
		if (err)
			yaml_print_error(&error, err);
		return NULL;
	}
	root = json_incref(yaml_root(doc));
	if (anchored)
		yaml_anchored_keys(doc, anchored);
	yaml_doc_free(doc);
	return root;
}

static json_t *parse_json(
	const char *name, const char *text, size_t size, json_t *anchored, FILE *err)
{
	json_error_t error;
	json_t *root = json_loadb(text, size, JSON_REJECT_DUPLICATES, &error);
	char *near;

	if (!root && json_error_code(&error) != json_error_duplicate_key)
		root = parse_yaml(
			name, text, size, anchored, NULL); /* its flow style begins like JSON */
	if (root)
		return root;
	if ((near = strstr(error.text, " near '"))) /* it may be a credential */
		*near = '\0';
	text_printf(
		err, "%s:%d:%d: not valid JSON: %s\n", name, error.line, error.column, error.text);
	return NULL;
}

/* Returns the value of the whole text, a new reference, or NULL after printing an error. */
static json_t *parse(const char *name, const char *text, size_t size, json_t *anchored, FILE *err)
{
	const char *first = text + strspn(text, " \t\r\n"), *other = wrong_format_error(text);

	if (other) {
		text_printf(err, "%s: %s\n", name, other);
		return NULL;
	}
	return *first == '{' || *first == '[' ? parse_json(name, text, size, anchored, err)
					      : parse_yaml(name, text, size, anchored, err);
}

json_t *import_parse(const char *name, const char *bytes, size_t size, json_t *anchored, FILE *err)
{
	const char *why;
	size_t n;
	char *text = input_decode(bytes, size, &n, &why);
	json_t *root;

	if (!text) {
		text_printf(err, "%s: %s\n", name, why);
		return NULL;
	}
	root = parse(name, text, n, anchored, err);
	free(text);
	return root;
}

int import_read_bytes(const char *path, const char **name, struct buf *bytes, FILE *err)
{
	bool standard_input = strcmp(path, "-") == 0;

	*name = standard_input ? "standard input" : path;
	buf_init(bytes, MAX_BYTES);
	int rc = standard_input ? file_read_fd(STDIN_FILENO, bytes) : file_read(path, 0, bytes);
	if (rc == -1 && errno == EFBIG)
		text_printf(
			err, "%s: larger than %d MiB, which is the limit\n", *name, IMPORT_MAX_MIB);
	else if (rc == -1)
		text_printf(err, "%s: cannot be read: %s\n", *name, strerrordesc_np(errno));
	return rc == -1 ? -1 : 0;
}

json_t *import_load(const char *path, json_t *anchored, FILE *err)
{
	json_t *root = NULL;
	const char *name;
	struct buf bytes;

	if (import_read_bytes(path, &name, &bytes, err) == 0)
		root = import_parse(name, buf_text(&bytes), bytes.size_bytes, anchored, err);
	buf_clear(&bytes);
	return root;
}
