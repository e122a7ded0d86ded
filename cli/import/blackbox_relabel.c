// SPDX-License-Identifier: MIT
/*
 * The relabel_configs of Prometheus, which decide the target and the module that the exporter gets.
 * The action hashmod only divides targets among servers: its label is marked as unknown (null), and
 * rules that read such a label are skipped, so that all targets are imported.
 */
#include "cli/import/blackbox_internal.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define GROUPS_MAX      32
#define LABELS_MAX      256 /* labelmap can double their number with each rule */
#define VALUE_MAX_BYTES 16384
#define NAME_CHARACTERS "0123456789_ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

struct rule {
	const json_t *config;
	struct pattern *regex;
	const char *text; /* borrowed: the subject of the last match */
	struct pattern_span group[GROUPS_MAX];
};

static bool is_action(const json_t *config, const char *action)
{
	return strcasecmp(value_text(config, "action", "replace"), action) == 0;
}

/* YAML reads "regex: true" as a boolean, and Prometheus as a string. */
static const char *setting(const json_t *config, const char *name, const char *otherwise)
{
	const json_t *value = json_object_get(config, name);

	if (json_is_boolean(value))
		return json_is_true(value) ? "true" : "false";
	return value_text(config, name, otherwise);
}

static struct pattern *compile(const json_t *config)
{
	char why[PATTERN_WHY_SIZE],
		*anchored = mem_printf("^(?s:%s)\\z", setting(config, "regex", "(.*)"));
	struct pattern *p = pattern_new(anchored, why);

	free(anchored);
	return p;
}

static bool matches(struct rule *r, const char *text)
{
	int64_t left_us = PATTERN_BUDGET_US;

	r->text = text;
	return pattern_find(r->regex, text, strlen(text), &left_us, r->group, GROUPS_MAX) ==
	       PATTERN_FOUND;
}

/* The number of the group that the N bytes at NAME mean, or GROUPS_MAX. */
static size_t group_number(const struct rule *r, const char *name, size_t n)
{
	size_t number = 0;

	if (strspn(name, "0123456789") >= n)
		return n < 3 ? strtoul(name, NULL, 10) : GROUPS_MAX;
	for (const char *c = setting(r->config, "regex", ""); *c; c++) {
		const char *own = strncmp(c, "(?P<", 4) == 0  ? c + 4
				  : strncmp(c, "(?<", 3) == 0 ? c + 3
							      : NULL;
		number += own || (*c == '(' && c[1] != '?');
		if (own && strncmp(own, name, n) == 0 && own[n] == '>')
			return number;
		c += *c == '\\' && c[1];
	}
	return GROUPS_MAX;
}

/* TEMPLATE with the groups of the last match in place of $1, ${1} and ${name}. The caller frees
 * it. */
static char *expand(const struct rule *r, const char *template)
{
	struct buf out;
	int error = 0;

	buf_init(&out, VALUE_MAX_BYTES);
	for (const char *c = template; *c && !error;) {
		size_t braces = c[1] == '{', n = strspn(c + 1 + braces, NAME_CHARACTERS);
		if (*c != '$' || n == 0 || (braces && c[2 + n] != '}')) {
			error = buf_add(&out, c, 1);
			c += strncmp(c, "$$", 2) == 0 ? 2 : 1;
			continue;
		}
		size_t i = group_number(r, c + 1 + braces, n);
		if (i < GROUPS_MAX && r->group[i].from != PATTERN_NO_SPAN)
			error = buf_add(&out, r->text + r->group[i].from,
				r->group[i].to - r->group[i].from);
		c += 1 + n + 2 * braces;
	}
	return buf_take(&out);
}

/* The values of source_labels, joined. The caller frees it. NULL: one of them is unknown. */
static char *source(const json_t *config, const json_t *labels)
{
	const json_t *name;
	struct buf out;
	size_t i;

	buf_init(&out, VALUE_MAX_BYTES);
	json_array_foreach (json_object_get(config, "source_labels"), i, name) {
		const json_t *value = json_object_get(labels, value_text(name, "", ""));
		if (json_is_null(value) ||
			buf_printf(&out, "%s%s", i ? setting(config, "separator", ";") : "",
				value ? json_string_value(value) : "") == -1) {
			buf_clear(&out);
			return NULL;
		}
	}
	return buf_take(&out);
}

/* A label with an empty value does not exist. */
static void set_label(json_t *labels, const char *name, const char *value)
{
	if (!*value)
		json_object_del(labels, name);
	else if (*name && json_object_size(labels) < LABELS_MAX)
		json_object_set_new(labels, name, json_string(value));
}

/* labelmap, labeldrop and labelkeep */
static void apply_to_names(struct rule *r, json_t *labels)
{
	json_t *before = json_copy(labels), *value;
	const char *name;

	json_object_foreach (before, name, value) {
		bool match = matches(r, name);
		if (match && is_action(r->config, "labelmap")) {
			char *to = expand(r, setting(r->config, "replacement", "$1"));
			set_label(labels, to, value_text(value, "", ""));
			free(to);
		} else if (is_action(r->config, match ? "labeldrop" : "labelkeep")) {
			json_object_del(labels, name);
		}
	}
	json_decref(before);
}

/* Returns whether the target is kept. TEXT is the source, and may be changed. */
static bool apply(struct rule *r, char *text, json_t *labels)
{
	const json_t *config = r->config;
	const char *target = setting(config, "target_label", "");
	bool lower = is_action(config, "lowercase");

	if (is_action(config, "keep") || is_action(config, "drop"))
		return matches(r, text) == is_action(config, "keep");
	if (is_action(config, "keepequal") || is_action(config, "dropequal"))
		return (strcmp(text, value_text(json_object_get(labels, target), "", "")) == 0) ==
		       is_action(config, "keepequal");
	if (lower || is_action(config, "uppercase")) {
		for (char *c = text; *c; c++)
			*c = (char)(lower ? tolower((unsigned char)*c)
					  : toupper((unsigned char)*c));
		set_label(labels, target, text);
	} else if (is_action(config, "hashmod")) {
		json_object_set_new(labels, target, json_null());
	} else if (!is_action(config, "replace")) {
		apply_to_names(r, labels);
	} else if (matches(r, text)) {
		char *name = expand(r, target),
		     *value = expand(r, setting(config, "replacement", "$1"));
		set_label(labels, name, value);
		free(name);
		free(value);
	}
	return true;
}

bool blackbox_relabel(const json_t *rules, json_t *labels)
{
	const json_t *config;
	bool kept = true;
	size_t i;

	json_array_foreach (rules, i, config) {
		struct rule r = {.config = config, .regex = compile(config)};
		char *text = source(config, labels);
		kept = kept && (!r.regex || !text || apply(&r, text, labels));
		pattern_free(r.regex);
		free(text);
	}
	return kept;
}

const char *blackbox_rule_problem(const json_t *rule)
{
	static const char *const actions[] = {"replace", "keep", "drop", "keepequal", "dropequal",
		"lowercase", "uppercase", "labelmap", "labeldrop", "labelkeep"};
	struct pattern *p = compile(rule);
	bool valid = p != NULL;

	pattern_free(p);
	for (size_t i = 0; i < ARRAY_LEN(actions); i++)
		if (is_action(rule, actions[i]))
			return valid ? NULL : "its regex is not valid";
	return is_action(rule, "hashmod") ? "the targets of all shards are imported"
					  : "its action is not known";
}
