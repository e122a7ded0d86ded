// SPDX-License-Identifier: MIT
/*
 * A coordinator with customers, for tests of how work grows. Work is counted in the calls of
 * strcmp() on the loop's thread: whatever examines a monitor or an object compares one of its names.
 */
#ifndef QUORATE_TESTS_PROVIDER_KIT_H
#define QUORATE_TESTS_PROVIDER_KIT_H

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/registry/files/apply.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/verdicts_walks.h"

#include <event2/event.h>

static thread_local size_t compared;

__attribute__((no_sanitize("address", "thread", "undefined"))) int(strcmp)(
	const char *a, const char *b)
{
	compared++;
	for (; *a && *a == *b; a++)
		b++;
	return (unsigned char)*a - (unsigned char)*b;
}

static inline int provider_setup(void **state)
{
	struct coordinator_kit *k = *state = mem_alloc(sizeof(*k));

	kit_open(k, "memory:", NULL);
	alerts_set_registry(k->c.alerts, k->c.registry);
	return 0;
}

static inline int provider_teardown(void **state)
{
	kit_close(*state);
	free(*state);
	return 0;
}

/* JSON, in which ' stands for the double quote. */
__attribute__((format(printf, 1, 2))) static inline json_t *parsed(const char *format, ...)
{
	char text[2048];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	json_t *value = json_loads(text, 0, NULL);
	if (!value)
		fail_msg("not JSON: %s", text);
	return value;
}

static inline void provider_finish(struct coordinator_kit *k, int submitted)
{
	assert_int_equal(submitted, 0);
	loop_run(k->c.loop);
	finish_walks(k->c.verdicts);
}

/* Applies FILE (taken) as the API does, and returns the results of its objects. With P, it is a dry
 * run that may fail. */
static inline json_t *provider_try(struct coordinator_kit *k, json_t *file, struct problems *p)
{
	struct registry *r = k->c.registry;
	struct transaction *t = transaction_new(r, &(struct actor){.from_file = true});
	const struct plan_source source = {.prune_max = UNSET};
	struct applying *a = apply_new(r, &(struct apply_request){file, &source, ROLE_ADMIN, t});
	const json_t *monitors = json_object_get(file, "monitors");
	struct problems own = {0}, *problems = p ? p : &own;
	struct plan *plan = NULL;

	while (apply_step_early(a))
		;
	transaction_enter(t);
	if (monitors && registry_plan(r, monitors, NULL, "monitors", &plan, problems) == 0)
		transaction_join(t, plan);
	transaction_leave(t);
	while (apply_step_late(a, problems->total == 0))
		;
	apply_check(a, problems);
	if (own.total)
		fail_msg("%s: %s", own.item[0].path, own.item[0].message);
	json_t *results = json_deep_copy(apply_results(a));
	apply_free(a);
	if (p)
		transaction_free(t);
	else
		provider_finish(k, transaction_commit(t, kit_done, k));
	json_decref(file);
	return results;
}

static inline void provider_apply(struct coordinator_kit *k, json_t *file)
{
	json_decref(provider_try(k, file, NULL));
}

/* Appends "site-0" and N - 1 more of "customer-CUSTOMER" to LIST. MORE has further members. */
static inline json_t *provider_sites(json_t *list, int customer, int n, const char *more)
{
	for (int i = 0; i < n; i++)
		json_array_append_new(list,
			parsed("{'organization': 'customer-%d', 'name': 'site-%d', 'service': 'web', "
			       "'labels': {'tier': 'gold'}, 'http': 'https://%d.c%d.example/'%s}",
				customer, i, i, customer, more));
	return list;
}

/* Adds N_SITES monitors to each customer from FIRST to LAST. */
static inline void provider_add(struct coordinator_kit *k, int first, int last, int n_sites)
{
	json_t *list = json_array();

	for (int i = first; i <= last; i++)
		provider_sites(list, i, n_sites, "");
	provider_apply(k, json_pack("{s:o}", "monitors", list));
}

/* Takes IN. NAME is that of struct put. */
static inline void provider_put(
	struct coordinator_kit *k, const struct object_type *type, const char *name, json_t *in)
{
	const struct put put = {.type = type, .in = in, .name = name};
	struct problems p = {0};

	if (registry_put(k->c.registry, NULL, &put, &p, kit_done, k) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	provider_finish(k, 0);
	json_decref(in);
}

static inline struct registered *provider_site(struct coordinator_kit *k, int customer, int site)
{
	char name[64];

	snprintf(name, sizeof(name), "customer-%d/site-%d", customer, site);
	struct registered *entry = registry_monitor_find(k->c.registry, NULL, name);
	assert_non_null(entry);
	return entry;
}

#endif
