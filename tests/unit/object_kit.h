// SPDX-License-Identifier: MIT
/* Stages, commits and compares the samples of object_samples.h, in a registry with two organizations. */
#ifndef QUORATE_TESTS_OBJECT_KIT_H
#define QUORATE_TESTS_OBJECT_KIT_H

#include "tests/unit/registry_kit.h"

#include "tests/unit/object_samples.h"

static const struct sample *sample; /* of the running test */
static struct problems problems;

static inline struct transaction *begin(struct world *w, const char *scope)
{
	problems = (struct problems){0};
	return transaction_new(w->registry, &(struct actor){.scope = scope, .name = SAMPLE_PERSON});
}

static inline const struct staged *stage(struct transaction *t, const struct sample *s,
	const char *organization, int number, const char *value, const struct id *replaces)
{
	char *text = sample_fill(s->in, organization, number, value),
	     *name = sample_fill(s->name, organization, number, value);
	json_t *in = json(text);
	const struct staged *staged = transaction_put(t,
		&(struct put){.type = s->type,
			.in = in,
			.name = name,
			.replaces = replaces,
			.force = !s->changed},
		&problems);

	json_decref(in);
	free(text);
	free(name);
	return staged;
}

static inline void must_commit(struct world *w, struct transaction *t)
{
	if (transaction_check(t, &problems) == -1)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	assert_int_equal(transaction_commit(t, on_done, w), 0);
	settle(w);
}

static inline void must_refuse(struct transaction *t, const char *message)
{
	assert_int_equal(transaction_check(t, &problems), -1);
	if (!strstr(problems.item[0].message, message))
		fail_msg("'%s' lacks '%s'", problems.item[0].message, message);
	transaction_free(t);
}

/* The object that put() has created; NULL: there is none. */
static inline const struct id *find_unstaged(struct world *w)
{
	OBJECTS_FOREACH (w->registry, sample->type, const struct id, object)
		if (strcmp(object_name(sample->type, object), "n00001") == 0)
			return object;
	return NULL;
}

static inline struct id put_unstaged(
	struct world *w, const char *organization, const char *value, bool replaces)
{
	char *text = sample_fill(sample->in, organization, 1, value),
	     *list = mem_printf("[%s]", text), token[TOKEN_TEXT_SIZE];

	problems = (struct problems){0};
	registry_set_author(
		w->registry, &(struct author){.name = SAMPLE_PERSON, .client = "local"});
	if (sample->type == &monitor_type) {
		commit(w, list);
	} else {
		int result = replaces ? registry_drain_probe(
						w->registry, "n00001", true, &problems, on_done, w)
				      : add_probe(w, text, token, &problems);
		assert_int_equal(result, 0);
		settle(w);
	}
	free(text);
	free(list);
	return *find_unstaged(w);
}

static inline struct id put(
	struct world *w, const char *organization, const char *value, const struct id *replaces)
{
	if (sample->type->next)
		return put_unstaged(w, organization, value, replaces != NULL);
	struct transaction *t = begin(w, NULL);
	const struct staged *staged = stage(t, sample, organization, 1, value, replaces);
	struct id id = staged ? *(const struct id *)staged->now : (struct id){{0}};

	must_commit(w, t);
	return id;
}

static inline void must_remove(struct world *w, const struct object_type *type, const struct id *id)
{
	if (type->next) {
		int result = type == &monitor_type
				     ? registry_remove_monitor(w->registry, id, on_done, w)
				     : registry_remove_probe(
					       w->registry, "n00001", &problems, on_done, w);
		assert_int_equal(result, 0);
		settle(w);
		return;
	}
	struct transaction *t = begin(w, NULL);
	transaction_remove(t, type, id, &problems);
	must_commit(w, t);
}

static inline void remove_shop(struct world *w, const char *organization)
{
	const struct registered *shop = registry_monitor_find(w->registry, organization, "shop");

	assert_int_equal(registry_remove_monitor(w->registry, &shop->m.id, on_done, w), 0);
	settle(w);
}

static inline void restart(struct world *w)
{
	registry_close(w->registry);
	w->registry = registry_open(w->store, 1000);
	assert_non_null(w->registry);
}

/* The stored documents of all objects with a sample, as text. */
static inline char *everything(struct world *w)
{
	json_t *all = json_array();

	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		OBJECTS_FOREACH (w->registry, samples[i].type, const void, object)
			json_array_append_new(
				all, schema_encode(samples[i].type->schema, SCHEMA_WIRE, object));
	if (sample && sample->type->next && find_unstaged(w))
		json_array_append_new(
			all, schema_encode(sample->type->schema, SCHEMA_WIRE, find_unstaged(w)));
	char *text = json_dumps(all, JSON_COMPACT);
	json_decref(all);
	return text;
}

/* Takes EXPECTED. */
static inline void expect_everything(struct world *w, char *expected)
{
	char *now = everything(w);

	assert_string_equal(now, expected);
	free(now);
	free(expected);
}

static json_t *entries;

static inline void audit_cb(void *arg, enum store_error error, const json_t *list)
{
	entries = json_deep_copy(list);
	on_done(arg, error, &(struct id){{0}});
}

/* The entries that SCOPE sees, the newest first, as text. */
static inline char *audit_log(struct world *w, const char *scope, int limit)
{
	store_query_audit(
		w->store, &(struct audit_filter){.scope = scope, .limit = limit}, audit_cb, w);
	settle(w);
	char *text = json_dumps(entries, JSON_COMPACT);
	json_decref(entries);
	return text;
}

static inline void expect_audit(
	struct world *w, const char *scope, int limit, const char *part, bool there)
{
	char *log = audit_log(w, scope, limit);

	if ((strstr(log, part) != NULL) != there)
		fail_msg("%s %s in %s", part, there ? "is missing" : "is", log);
	free(log);
}

static inline int set_up(void **state)
{
	sample = *state;
	setup(state);
	struct world *w = *state;
	three_regions(w);
	commit(w, "[{\"name\":\"shop\",\"tcp\":\"a.example.com:443\",\"organization\":\"acme\"},"
		  "{\"name\":\"shop\",\"tcp\":\"b.example.com:443\",\"organization\":\"globex\"}]");
	registry_set_author(w->registry, &(struct author){.name = "operator", .client = "local"});
	return 0;
}

#endif
