// SPDX-License-Identifier: MIT
/* Reads YAML files: bytes, encoding and documents. yaml_value.c reads the values in a document. */
#include "proto/schema/yaml.h"
#include "proto/base/buf.h"
#include "proto/base/file.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/schema/yaml_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Receives the documents. */
struct taker {
	bool foreign; /* as in struct reader */
	yaml_take_fn take;
	void *arg;
	bool several;     /* false: a second document is a mistake */
	bool drops_notes; /* leaves out members that begin with "x-" */
	size_t n;         /* number of documents so far */
};

static struct yaml_doc *new_doc(const char *name)
{
	struct yaml_doc *doc = mem_alloc(sizeof(*doc));
	const yaml_mark_t beginning = {.line = 0};

	doc->name = mem_strdup(name);
	doc->top = yaml_new_mark(doc, NULL, &beginning);
	return doc;
}

/* Reads one document, from the event of its start to that of its end. */
static int read_document(struct reader *r, struct yaml_doc *doc)
{
	const yaml_event_t *e = &r->event;

	if (e->data.document_start.version_directive != NULL ||
		e->data.document_start.tag_directives.start !=
			e->data.document_start.tag_directives.end)
		return yaml_fail_here(r, "directives (%%YAML, %%TAG) are not supported");
	if (yaml_next(r) == -1)
		return -1;
	doc->top->line = yaml_line(&e->start_mark);
	doc->top->column = yaml_column(&e->start_mark);
	return yaml_read_value(r, 1, &doc->root, doc->top) == -1 ? -1 : yaml_next(r);
}

/* Removes the members that exist only for their anchors, as in Compose files. */
static void drop_notes(struct yaml_doc *doc)
{
	const char *key;
	json_t *value;
	void *next;

	json_object_foreach_safe (doc->root, next, key, value)
		if (strncmp(key, "x-", 2) == 0)
			json_object_del(doc->root, key);
}

/* Passes DOC on, unless it is empty ("---" and nothing else). */
static int give(struct reader *r, struct taker *to, struct yaml_doc *doc, const yaml_mark_t *start)
{
	if (json_is_null(doc->root)) {
		yaml_doc_free(doc);
		return 0;
	}
	if (to->n > 0 && !to->several) {
		yaml_doc_free(doc);
		return yaml_fail(r, yaml_line(start), yaml_column(start),
			"a second document; one per file is supported");
	}
	if (to->drops_notes)
		drop_notes(doc);
	to->n++;
	to->take(to->arg, doc);
	return 0;
}

static int read_documents(struct reader *r, struct taker *to)
{
	struct yaml_doc *empty;

	if (yaml_next(r) == -1) /* skips the start of the stream */
		return -1;
	for (;;) {
		if (yaml_next(r) == -1)
			return -1;
		if (r->event.type == YAML_STREAM_END_EVENT)
			break;
		const yaml_mark_t start = r->event.start_mark;
		r->doc = new_doc(r->error->file);
		int error = read_document(r, r->doc);
		yaml_forget_anchors(r);
		if (error == -1) {
			yaml_doc_free(r->doc);
			return -1;
		}
		if (give(r, to, r->doc, &start) == -1)
			return -1;
	}
	if (to->n == 0) { /* the file is empty, or has only comments */
		empty = new_doc(r->error->file);
		empty->root = json_object();
		to->take(to->arg, empty);
	}
	return 0;
}

/* Parses the text of R, which is UTF-8. */
static int parse(struct reader *r, struct taker *to)
{
	int result;

	ensure(yaml_parser_initialize(&r->parser));
	yaml_parser_set_encoding(&r->parser, YAML_UTF8_ENCODING);
	yaml_parser_set_input_string(&r->parser, (const unsigned char *)r->text, r->size_bytes);
	result = read_documents(r, to);
	if (r->has_event)
		yaml_event_delete(&r->event);
	yaml_parser_delete(&r->parser);
	return result;
}

static int load(const char *name, const char *text, size_t size_bytes, struct taker *to,
	struct yaml_error *error)
{
	struct reader r = {.error = error, .foreign = to->foreign};
	char *decoded, *hidden;
	const char *why;
	int result;

	*error = (struct yaml_error){.line = 0};
	snprintf(error->file, sizeof(error->file), "%s", name);
	if (size_bytes > YAML_MAX_BYTES)
		return yaml_fail(&r, 0, 0, "larger than %d MiB", YAML_MAX_BYTES >> 20);
	decoded = input_decode(text, size_bytes, &r.size_bytes, &why);
	if (decoded == NULL)
		return yaml_fail(&r, 0, 0, "%s", why);
	hidden = yaml_hide_pairs(decoded, r.size_bytes, &r.size_bytes);
	r.has_pairs = hidden != NULL;
	r.text = r.has_pairs ? hidden : decoded;
	result = parse(&r, to);
	free(hidden);
	free(decoded);
	return result;
}

static void keep(void *arg, struct yaml_doc *doc)
{
	struct yaml_doc **out = arg;

	*out = doc;
}

/* For a caller that wants a single document. ERROR is the result of the load. After an error the
 * document that may have been read before it is freed. */
static int take_one(int error, struct yaml_doc **out)
{
	if (error == -1) {
		yaml_doc_free(*out);
		*out = NULL;
	}
	return error;
}

int yaml_load_text(const char *name, const char *text, size_t size_bytes, struct yaml_doc **out,
	struct yaml_error *error)
{
	struct taker one = {.take = keep, .arg = out};

	*out = NULL;
	return take_one(load(name, text, size_bytes, &one, error), out);
}

int yaml_load_foreign(const char *name, const char *text, size_t size_bytes, struct yaml_doc **out,
	struct yaml_error *error)
{
	struct taker one = {.take = keep, .arg = out, .foreign = true};

	*out = NULL;
	return take_one(load(name, text, size_bytes, &one, error), out);
}

static int load_file(const char *path, struct taker *to, struct yaml_error *error)
{
	bool standard_input = strcmp(path, "-") == 0;
	const char *name = standard_input ? "standard input" : path;
	struct buf text;
	int result;

	*error = (struct yaml_error){.line = 0};
	snprintf(error->file, sizeof(error->file), "%s", name);
	buf_init(&text, YAML_MAX_BYTES);
	result = standard_input ? file_read_fd(STDIN_FILENO, &text) : file_read(path, 0, &text);
	if (result == -1 && errno == EFBIG)
		snprintf(error->message, sizeof(error->message), "larger than %d MiB",
			YAML_MAX_BYTES >> 20);
	else if (result == -1)
		snprintf(error->message, sizeof(error->message), "cannot be read: %s",
			strerror(errno));
	else
		result = load(name, buf_text(&text), text.size_bytes, to, error);
	buf_clear(&text);
	return result;
}

int yaml_load_each(const char *path, yaml_take_fn take, void *arg, struct yaml_error *error)
{
	struct taker all = {.take = take, .arg = arg, .several = true, .drops_notes = true};

	return load_file(path, &all, error);
}

int yaml_load_each_text(const char *name, const char *text, size_t size_bytes, yaml_take_fn take,
	void *arg, struct yaml_error *error)
{
	struct taker all = {.take = take, .arg = arg, .several = true, .drops_notes = true};

	return load(name, text, size_bytes, &all, error);
}

int yaml_load_file(const char *path, struct yaml_doc **out, struct yaml_error *error)
{
	struct taker one = {.take = keep, .arg = out, .drops_notes = true};

	*out = NULL;
	return take_one(load_file(path, &one, error), out);
}
