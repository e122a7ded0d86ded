// SPDX-License-Identifier: MIT
/* The table of formats, and the order in which an import happens. */
#include "cli/import/import_internal.h"

#include "proto/base/nearest.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static const struct import_format *const formats[] = {
	&import_mackerel, &import_zabbix, &import_gatus, &import_kuma, &import_blackbox};

const char *import_nearest_format(const char *format)
{
	const char *names[ARRAY_LEN(formats)];

	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		names[i] = formats[i]->name;
	return nearest_name(format, names, ARRAY_LEN(names));
}

void import_print_formats(FILE *out)
{
	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		fprintf(out, "  %-12s  %s\n", formats[i]->name, formats[i]->reads);
}

struct import *import_new(const char *format, const struct import_options *options)
{
	struct import *im;

	for (size_t i = 0; i < ARRAY_LEN(formats); i++) {
		if (strcmp(formats[i]->name, format) != 0)
			continue;
		im = mem_alloc(sizeof(*im));
		im->format = formats[i];
		im->options = *options;
		im->anchored = json_object();
		im->defaults = json_object();
		im->monitors = json_array();
		im->objects = json_object();
		im->object_names = json_object();
		im->notes = json_object();
		im->lost = json_object();
		im->lost_pages = json_array();
		im->remarks = json_object();
		im->names = json_object();
		im->external_ids = json_object();
		im->secret_of_value = json_object();
		im->secret_names = json_object();
		im->report = import_report_new();
		return im;
	}
	return NULL;
}

bool import_has_all(const struct import *im)
{
	return im->format->all_tables != NULL;
}

void import_free(struct import *im)
{
	for (size_t i = 0; i < im->n_documents; i++) {
		free(im->document[i].name);
		json_decref(im->document[i].root);
	}
	for (size_t i = 0; i < im->n_secrets; i++) {
		mem_free_secret(im->secret[i].value);
		free(im->secret[i].name);
		free(im->secret[i].use);
	}
	for (size_t i = 0; i < im->n_commands; i++)
		free(im->command[i]);
	json_decref(im->anchored);
	json_decref(im->defaults);
	json_decref(im->monitors);
	json_decref(im->objects);
	json_decref(im->object_names);
	json_decref(im->notes);
	json_decref(im->lost);
	json_decref(im->lost_pages);
	json_decref(im->remarks);
	json_decref(im->names);
	json_decref(im->external_ids);
	json_decref(im->secret_of_value);
	json_decref(im->secret_names);
	free(im->part);
	import_report_free(im->report);
	free(im->document);
	free(im->secret);
	free(im->command);
	free(im->line);
	free(im);
}

/* ---- reading */

/* Prints an error, and names the format that the file has instead, if it is known. */
static void reject_document(
	const struct import *im, const char *name, const json_t *root, FILE *err)
{
	char *file = NULL;

	import_add_path(&file, "", name);
	text_printf(err, "%s: not a file of %s; accepted: %s\n", name, im->format->title,
		im->format->reads);
	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		if (formats[i] != im->format && formats[i]->recognize(root))
			text_printf(err, "%s: it looks like one of %s: quorate import %s %s\n",
				name, formats[i]->title, formats[i]->name, file);
	free(file);
}

/* Takes ownership of ROOT, which is NULL if the file could not be read. */
static int add_document(struct import *im, const char *name, json_t *root, FILE *err)
{
	const char *kind = root ? im->format->recognize(root) : NULL;

	if (!kind) {
		if (root)
			reject_document(im, name, root, err);
		json_decref(root);
		return -1;
	}
	im->document = mem_resize(im->document, im->n_documents + 1, sizeof(*im->document));
	im->document[im->n_documents++] =
		(struct import_document){.name = mem_strdup(name), .root = root, .kind = kind};
	return 0;
}

int import_read(struct import *im, const char *path, FILE *err)
{
	const char *const *tables = im->options.all ? im->format->all_tables : im->format->tables;

	if (im->format->check_file && im->format->check_file(path, err) == -1)
		return -1;
	if (tables && strcmp(path, "-") != 0 && import_is_sqlite(path))
		return add_document(im, path, import_load_sqlite(path, tables, err), err);
	return add_document(im, strcmp(path, "-") == 0 ? "standard input" : path,
		import_load(path, im->anchored, err), err);
}

bool import_has_server(const struct import *im)
{
	return im->format->fetch != NULL;
}

int import_read_server(struct import *im, const struct import_server *server, FILE *err)
{
	char *name = import_without_keys(server->url);
	int result = add_document(im, name, im->format->fetch(server, err), err);

	free(name);
	return result;
}

int import_read_text(struct import *im, const char *name, const char *bytes, size_t size, FILE *err)
{
	return add_document(im, name, import_parse(name, bytes, size, im->anchored, err), err);
}

const json_t *import_document(const struct import *im, size_t *at, const char *kind)
{
	for (; *at < im->n_documents; (*at)++)
		if (!kind || strcmp(im->document[*at].kind, kind) == 0)
			return im->document[(*at)++].root;
	return NULL;
}
