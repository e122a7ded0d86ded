// SPDX-License-Identifier: MIT
/* The edits rely on the usual ways to write YAML. Any other way is detected by parsing the
 * result. */
#include "cli/commands/setup.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <stdlib.h>
#include <string.h>

static struct yaml_doc *parse(const char *text)
{
	struct yaml_error error;
	struct yaml_doc *doc;

	return yaml_load_text("", text, strlen(text), &doc, &error) == 0 ? doc : NULL;
}

json_t *setup_text_parse(const char *text)
{
	struct yaml_doc *doc = parse(text);
	json_t *root = doc ? json_deep_copy(yaml_root(doc)) : NULL;

	if (doc)
		yaml_doc_free(doc);
	return root;
}

/* The start of the line of the value at PATH; *COLUMN counts from 0. */
static const char *line_of(const char *text, struct yaml_doc *doc, const char *path, int *column)
{
	int line;

	yaml_position(doc, path, &line, column);
	for (; line > 1 && strchr(text, '\n'); line--)
		text = strchr(text, '\n') + 1;
	*column = *column > 0 && (size_t)*column <= strlen(text) ? *column - 1 : 0;
	return text;
}

static char *replace_scalar(const char *text, struct yaml_doc *doc, const char *path,
	const char *old, const char *value)
{
	int column;
	const char *line = line_of(text, doc, path, &column);
	const char *at = old && *old ? strstr(line + column, old) : NULL;

	if (!at || at == text)
		return NULL;
	const char *quote = at[-1] == '"' || at[-1] == '\'' ? "" : "\"";
	return mem_printf(
		"%.*s%s%s%s%s", (int)(at - text), text, quote, value, quote, at + strlen(old));
}

static const char *missing_newline(const char *text)
{
	return *text && text[strlen(text) - 1] != '\n' ? "\n" : "";
}

/* Adds ENTRY ("key: value") as the first one of the top-level key SECTION. */
static char *insert_entry(
	const char *text, struct yaml_doc *doc, const char *section, const char *entry)
{
	const json_t *map = json_object_get(yaml_root(doc), section);
	char line[32];
	size_t length = (size_t)snprintf(line, sizeof(line), "\n%s:", section);
	const char *key = strncmp(text, line + 1, length - 1) == 0 ? text : strstr(text, line);

	if (!map)
		return mem_printf("%s%s%s:\n  %s\n", text, missing_newline(text), section, entry);
	if (!key)
		return NULL;
	const char *rest = strchr(key, ':') + 1, *next;
	rest += strspn(rest, " ");
	if (*rest == '{')
		return mem_printf("%.*s%s%s%s", (int)(rest + 1 - text), text, entry,
			json_object_size(map) > 0 ? ", " : "", rest + 1);
	rest += strcspn(rest, "\n");
	size_t indent = 0;
	for (next = rest; next && *next && indent == 0; next = strchr(next + 1, '\n')) {
		size_t n = strspn(next + 1, " ");
		indent = strchr("#\r\n", next[1 + n]) ? 0 : n;
	}
	return mem_printf("%.*s\n%*s%s%s", (int)(rest - text), text,
		json_object_size(map) > 0 ? (int)indent : 2, "", entry, rest);
}

/* Returns EDITED if it is the document WANTED. Frees DOC and WANTED. */
static char *if_equal(char *edited, struct yaml_doc *doc, json_t *wanted)
{
	struct yaml_doc *result = edited ? parse(edited) : NULL;

	if (!result || !json_equal(wanted, yaml_root(result))) {
		free(edited);
		edited = NULL;
	}
	if (result)
		yaml_doc_free(result);
	yaml_doc_free(doc);
	json_decref(wanted);
	return edited;
}

/* Returns EDITED if it is the document DOC with door.KEY set to VALUE. Frees DOC and VALUE. */
static char *verified(char *edited, struct yaml_doc *doc, const char *key, json_t *value)
{
	json_t *wanted = json_deep_copy(yaml_root(doc));

	if (!json_is_object(json_object_get(wanted, "door")))
		json_object_set_new(wanted, "door", json_object());
	json_object_set_new(json_object_get(wanted, "door"), key, value);
	return if_equal(edited, doc, wanted);
}

char *setup_text_set_listen(const char *text, const char *listen)
{
	struct yaml_doc *doc = parse(text);

	if (!doc)
		return NULL;
	const char *old = value_text(yaml_root(doc), "door.listen", NULL);
	char *entry = mem_printf("listen: \"%s\"", listen);
	char *edited = old ? replace_scalar(text, doc, "door.listen", old, listen)
			   : insert_entry(text, doc, "door", entry);
	free(entry);
	return verified(edited, doc, "listen", json_string(listen));
}

char *setup_text_set_address(const char *text, const char *address)
{
	struct yaml_doc *doc = parse(text);

	if (!doc)
		return NULL;
	const json_t *old = value_at(yaml_root(doc), "door.addresses");
	char *entry = mem_printf("addresses: [\"%s\"]", address);
	char *edited = old ? replace_scalar(text, doc, "door.addresses[0]",
				     json_string_value(json_array_get(old, 0)), address)
			   : insert_entry(text, doc, "door", entry);
	free(entry);
	return verified(edited, doc, "addresses", json_pack("[s]", address));
}

char *setup_text_set_former_ports(const char *text, const json_t *ports)
{
	struct yaml_doc *doc = parse(text);
	char *edited = NULL;
	int column;

	if (!doc)
		return NULL;
	char *list = dump_json(ports, 0), *entry = mem_printf("former_ports: %s", list);
	if (value_at(yaml_root(doc), "door.former_ports")) {
		const char *line = line_of(text, doc, "door.former_ports", &column);
		const char *begin = strchr(line + column, '['),
			   *end = begin ? strchr(begin, ']') : NULL;
		if (end)
			edited = mem_printf("%.*s%s%s", (int)(begin - text), text, list, end + 1);
	} else {
		edited = insert_entry(text, doc, "door", entry);
	}
	free(entry);
	free(list);
	return verified(edited, doc, "former_ports", json_deep_copy(ports));
}

/* Makes ITEM the first one of the list at PATH, which exists and may be written without a value. */
static char *insert_item(const char *text, struct yaml_doc *doc, const char *path, const char *item)
{
	bool is_empty = json_array_size(value_at(yaml_root(doc), path)) == 0;
	const char *name = strchr(path, '.') ? strchr(path, '.') + 1 : path;
	int column;
	const char *line = line_of(text, doc, path, &column), *at = line + column;

	if (strncmp(at, name, strlen(name)) == 0 && at[strlen(name)] == ':')
		at += strlen(name) + 1;
	const char *value = at + strspn(at, " \r\n");
	while (*value == '#') {
		value += strcspn(value, "\n");
		value += strspn(value, " \r\n");
	}
	if (*value == '[')
		return mem_printf("%.*s%s%s%s", (int)(value + 1 - text), text, item,
			is_empty ? "" : ", ", value + 1);
	if (is_empty)
		return mem_printf("%.*s [%s]%s", (int)(at - text), text, item, at);
	for (line = value; line > text && line[-1] == ' ';)
		line--;
	return mem_printf("%.*s- %s\n%s", (int)(value - text), text, item, line);
}

char *setup_text_add_item(
	const char *text, const char *section, const char *key, const json_t *item)
{
	struct yaml_doc *doc = parse(text);

	if (!doc)
		return NULL;
	json_t *wanted = json_deep_copy(yaml_root(doc)), *map = wanted;
	char *path = section ? mem_printf("%s.%s", section, key) : mem_strdup(key),
	     *written = dump_json(item, JSON_ENCODE_ANY),
	     *entry = mem_printf("%s: [%s]", key, written), *edited;

	if (section && !json_is_object(map = json_object_get(wanted, section)))
		json_object_set_new(wanted, section, map = json_object());
	if (json_object_get(map, key))
		edited = insert_item(text, doc, path, written);
	else if (section)
		edited = insert_entry(text, doc, section, entry);
	else
		edited = mem_printf("%s%s%s\n", text, missing_newline(text), entry);
	if (!json_is_array(json_object_get(map, key)))
		json_object_set_new(map, key, json_array());
	json_array_insert_new(json_object_get(map, key), 0, json_deep_copy(item));
	free(entry);
	free(written);
	free(path);
	return if_equal(edited, doc, wanted);
}
