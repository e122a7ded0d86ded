// SPDX-License-Identifier: MIT
/*
 * Reads the files of other systems. JSON goes through jansson, because the exports of large
 * installations exceed the limits of the YAML reader. Everything else is YAML. Parser messages never
 * quote the input, which may be a credential.
 */
#include "cli/import/import_internal.h"

#include "proto/base/buf.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAX_BYTES ((size_t)IMPORT_MAX_MIB << 20)

static const char too_large[] = "too large";

/* Reads FD to its end. Returns NULL, or what is wrong. A large file is refused before it is read. */
static const char *read_all(int fd, struct buf *into)
{
	static char part[65536];
	struct stat st;
	ssize_t n;

	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && (uint64_t)st.st_size > MAX_BYTES)
		return too_large;
	while ((n = read(fd, part, sizeof(part))) != 0) {
		if (n == -1 && errno == EINTR)
			continue;
		if (n == -1)
			return strerrordesc_np(errno);
		if (buf_add(into, part, (size_t)n) == -1)
			return too_large;
	}
	return NULL;
}

/* What the text is, if it is neither JSON nor YAML and people may take it for that. */
static const char *foreign(const char *text)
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

static json_t *parse_json(const char *name, const char *text, size_t size, FILE *err)
{
	json_error_t error;
	json_t *root = json_loadb(text, size, JSON_REJECT_DUPLICATES, &error);
	char *near;

	if (root)
		return root;
	if ((near = strstr(error.text, " near '"))) /* it may be a credential */
		*near = '\0';
	text_printf(
		err, "%s:%d:%d: not valid JSON: %s\n", name, error.line, error.column, error.text);
	return NULL;
}

static json_t *parse_yaml(const char *name, const char *text, size_t size, FILE *err)
{
	struct yaml_error error;
	struct yaml_doc *doc;
	json_t *root;

	if (yaml_load_foreign(name, text, size, &doc, &error) == -1) {
		yaml_print_error(&error, err);
		return NULL;
	}
	root = json_incref(yaml_root(doc));
	yaml_doc_free(doc);
	return root;
}

/* Returns the value of the whole text, a new reference, or NULL after saying what is wrong. */
static json_t *parse(const char *name, const char *text, size_t size, FILE *err)
{
	const char *first = text + strspn(text, " \t\r\n"), *other = foreign(text);

	if (other) {
		text_printf(err, "%s: %s\n", name, other);
		return NULL;
	}
	return *first == '{' || *first == '[' ? parse_json(name, text, size, err)
					      : parse_yaml(name, text, size, err);
}

json_t *import_parse(const char *name, const char *bytes, size_t size, FILE *err)
{
	const char *why;
	size_t n;
	char *text = input_decode(bytes, size, &n, &why);
	json_t *root;

	if (!text) {
		text_printf(err, "%s: %s\n", name, why);
		return NULL;
	}
	root = parse(name, text, n, err);
	free(text);
	return root;
}

json_t *import_load(const char *path, FILE *err)
{
	bool standard_input = strcmp(path, "-") == 0;
	const char *name = standard_input ? "standard input" : path, *why;
	int fd = standard_input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
	json_t *root = NULL;
	struct buf bytes;

	buf_init(&bytes, MAX_BYTES);
	why = fd == -1 ? strerrordesc_np(errno) : read_all(fd, &bytes);
	if (fd > STDIN_FILENO)
		close(fd);
	if (why == too_large)
		text_printf(
			err, "%s: larger than %d MiB, which is the limit\n", name, IMPORT_MAX_MIB);
	else if (why)
		text_printf(err, "%s: cannot be read: %s\n", name, why);
	else
		root = import_parse(name, buf_text(&bytes), bytes.size_bytes, err);
	buf_clear(&bytes);
	return root;
}
