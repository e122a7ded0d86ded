// SPDX-License-Identifier: MIT
/*
 * Files that the previous release read, with every key that it knew: tests/released-interface/VERSION/FILE. The current
 * programs have to accept them, and what they decode has to be what the released version decoded, which FILE.json says. With
 * RELEASED=VERSION that version's is written first.
 */
#ifndef TESTS_UNIT_RELEASED_FILES_KIT_H
#define TESTS_UNIT_RELEASED_FILES_KIT_H

#include "proto/schema/yaml.h"
#include "tests/unit/released_kit.h"

struct sample {
	const char *file;                        /* "probe.yml" */
	const char *program;                     /* whose list has its keys */
	json_t *(*load)(const char *path);       /* the objects in it */
	json_t *(*decode)(const json_t *object); /* what one of them says, with every default */
};

/* Whether the member at PATH ("door.listen", "channels[].name") is there in OBJECT. */
static bool sample_has(const json_t *object, const char *path)
{
	size_t i, n = strcspn(path, ".[");
	json_t *item, *member = json_object_getn(object, path, n);
	if (!member || path[n] == '\0' || strcmp(path + n, "[]") == 0)
		return member != NULL;
	if (path[n] == '.')
		return sample_has(member, path + n + 1);
	json_array_foreach (member, i, item)
		if (sample_has(item, path + n + strlen("[].")))
			return true;
	return false;
}

/* How many keys of FILE in the released list none of the OBJECTS has; each is told. */
static size_t sample_lacks(const char *file, json_t *released, const json_t *objects)
{
	size_t i, lacks = 0, n = strlen(file);
	const char *name;
	json_t *value, *object;
	json_object_foreach (released, name, value) {
		bool has = strncmp(name, file, n) != 0 || name[n] != ' ';
		json_array_foreach (objects, i, object)
			has = has || sample_has(object, name + n + 1);
		if (!has)
			print_error("%s is not in the sample\n", name);
		lacks += !has;
	}
	return lacks;
}

/* Whether NOW has everything that is in OLD, apart from intended changes. NAME is that of the
 * recorded lists, such as "monitors.yml expect". */
static bool means_the_same(const char *name, json_t *old, const json_t *now)
{
	bool is_same = now && json_typeof(old) == json_typeof(now) &&
		       json_array_size(old) == json_array_size(now) &&
		       (json_is_object(old) || json_is_array(old) || json_equal(old, now));
	const char *key;
	json_t *value;
	size_t i;

	if (!is_same)
		return offer_is_intended(name);
	json_object_foreach (old, key, value) {
		char *inner = mem_printf("%s%s%s%s", name, strchr(name, ' ') ? "." : " ", key,
			json_is_object(json_array_get(value, 0)) ? "[]" : "");

		if (!means_the_same(inner, value, json_object_get(now, key))) {
			print_error("%s differs\n", inner);
			is_same = false;
		}
		free(inner);
	}
	json_array_foreach (old, i, value)
		is_same &= means_the_same(name, value, json_array_get(now, i));
	return is_same;
}

/* ---- one file */

static size_t check_sample(const char *folder, void *arg)
{
	const struct sample *s = arg;
	char *path = mem_printf("%s%s", folder, s->file), *meant = mem_printf("%s.json", path);
	json_t *objects = s->load(path), *now = json_array(), *object;
	size_t i, broken;
	json_array_foreach (objects, i, object)
		json_array_append_new(now, s->decode(object));
	if (getenv("RELEASED"))
		assert_int_equal(json_dump_file(now, meant, JSON_INDENT(1)), 0);
	json_t *offered = load_released(folder, s->program), *old = load_released(folder, s->file);
	broken = sample_lacks(s->file, offered, objects);
	if (!means_the_same(s->file, old, now)) {
		print_error("%s means something else than %s says\n", path, meant);
		broken++;
	}
	json_decref(old);
	json_decref(offered);
	json_decref(now);
	json_decref(objects);
	free(meant);
	free(path);
	return broken;
}

/* ---- configuration files: one object in each, decoded by SCHEMA */

static void add_conf(json_t *objects, const char *path)
{
	struct yaml_doc *doc;
	struct yaml_error error;
	if (yaml_load_file(path, &doc, &error) == -1)
		fail_msg("%s:%d: %s", path, error.line, error.message);
	json_array_append(objects, yaml_root(doc));
	yaml_doc_free(doc);
}

/* Keys that exclude some of NAME.yml are in NAME-other.yml. */
UNUSED static json_t *load_conf(const char *path)
{
	char *other = mem_printf("%.*s-other.yml", (int)(strlen(path) - strlen(".yml")), path);
	json_t *objects = json_array();

	add_conf(objects, path);
	if (access(other, F_OK) == 0)
		add_conf(objects, other);
	free(other);
	return objects;
}

UNUSED static json_t *decode_conf(const struct schema *schema, const json_t *object)
{
	struct problems problems = {.n = 0};
	void *conf = mem_alloc(schema->size_bytes);
	if (schema_decode(schema, SCHEMA_STRICT, object, conf, &problems) == -1)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	json_t *out = schema_encode(schema, SCHEMA_FULL, conf);
	schema_clear(schema, conf);
	free(conf);
	return out;
}

#endif
