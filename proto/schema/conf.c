// SPDX-License-Identifier: MIT
/* Reads a configuration file by its schema. All mistakes are reported, each with its place. */
#include "proto/schema/yaml.h"

#include "proto/base/log.h"
#include "proto/base/log_long.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int decode(const struct yaml_doc *doc, const json_t *root, const struct schema *schema,
	void *object, FILE *out)
{
	struct problems problems = {.n = 0};

	if (schema_decode(schema, SCHEMA_STRICT, root, object, &problems) == 0)
		return 0;
	schema_clear(schema, object);
	yaml_print_problems(doc, &problems, out);
	return -1;
}

int conf_load_prepared(const char *path, bool missing_ok, const struct schema *schema,
	conf_prepare_fn prepare, void *object, FILE *out)
{
	bool absent = missing_ok && access(path, F_OK) == -1 && errno == ENOENT;
	struct problems problems = {0};
	struct yaml_error error;
	struct yaml_doc *doc;
	int result = absent ? yaml_load_text(path, "", 0, &doc, &error)
			    : yaml_load_file(path, &doc, &error);

	memset(object, 0, schema->size_bytes);
	if (result == -1) {
		yaml_print_error(&error, out);
		return -1;
	}
	if (prepare)
		prepare(yaml_root(doc), &problems);
	if (problems.total > 0)
		yaml_print_problems(doc, &problems, out);
	result = problems.total > 0 ? -1 : decode(doc, yaml_root(doc), schema, object, out);
	yaml_doc_free(doc);
	return result;
}

int conf_load_to(
	const char *path, bool missing_ok, const struct schema *schema, void *object, FILE *out)
{
	return conf_load_prepared(path, missing_ok, schema, NULL, object, out);
}

static ssize_t log_lines(void *cookie UNUSED, const char *data, size_t size)
{
	char *text = mem_strndup(data, size), *rest = NULL;

	for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		log_error("config.invalid detail=%s", log_quote_long(line));
	free(text);
	return (ssize_t)size;
}

FILE *conf_log_open(void)
{
	FILE *out = fopencookie(NULL, "w", (cookie_io_functions_t){.write = log_lines});

	ensure(out != NULL && setvbuf(out, NULL, _IOLBF, 0) == 0);
	return out;
}
