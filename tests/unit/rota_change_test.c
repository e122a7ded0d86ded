// SPDX-License-Identifier: MIT
/* What rotas and routes keep when their definitions are replaced, and when they come from a store of version 0.1.1. */
#include "tests/unit/registry_kit.h"

#include "coordinator/core/thresholds/forecast.h"
#include "coordinator/core/probe_health.h"
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/receivers/route_reasons.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#define PEOPLE "'channels': [{'name': 'yuki'}, {'name': 'ken'}, {'name': 'mai'}, {'name': 'sho'}]"
#define ROTA(members, more)                                                                        \
	"{" PEOPLE ", 'rotas': [{'name': 'r', 'from': '2026-01-05', 'members': [" members "]" more \
	"}]}"
#define NIGHT(who, more)                                                                           \
	"{'who': '" who "', 'from': '2026-01-22T00:00:00Z', 'to': '2026-01-23T00:00:00Z'" more "}"
#define TAKEN ", 'id': '01930000-0000-7000-8000-000000000001'"
#define NOW   INT64_C(1769083200000) /* 2026-01-22 12:00 UTC, in the third turn */

static json_t *quoted(const char *text)
{
	char *copy = mem_strdup(text);
	for (char *c = copy; *c; c++)
		*c = *c == '\'' ? '"' : *c;
	json_t *out = json(copy);
	free(copy);
	return out;
}

/* Replaces RC, which may be all zero, with the definition TEXT at WALL_MS. */
static void define(struct receivers *rc, const char *text, int64_t wall_ms)
{
	struct receivers next = {0};
	struct problems p = {0};
	json_t *in = quoted(text);
	assert_int_equal(schema_decode(&receivers_schema, SCHEMA_STRICT, in, &next, &p), 0);
	rotas_carry_over(&next, in, rc, wall_ms);
	json_decref(in);
	schema_clear(&receivers_schema, rc);
	*rc = next;
}

static const char *on_call(const struct receivers *rc, int64_t wall_ms)
{
	return rota_at(rota_find(rc, "r"), "UTC", wall_ms).who;
}

static void test_running_turn(void **state UNUSED)
{
	static const struct {
		const char *definitions[4], *now, *next_week;
	} table[] = {
		{{ROTA("'yuki', 'ken'", ""), ROTA("'yuki', 'ken', 'mai'", "")}, "yuki", "yuki"},
		{{ROTA("'yuki', 'ken'", ""), ROTA("'ken', 'yuki'", "")}, "yuki", "yuki"},
		{{ROTA("'yuki', 'ken', 'mai'", ""), ROTA("'ken', 'mai'", "")}, "mai", "mai"},
		/* a second change, and the same file again */
		{{ROTA("'yuki', 'ken'", ""), ROTA("'yuki', 'ken', 'mai'", ""),
			 ROTA("'yuki', 'ken', 'mai', 'sho'", ""),
			 ROTA("'yuki', 'ken', 'mai', 'sho'", "")},
			"yuki", "sho"},
		/* a person who leaves the rota is not on call any longer */
		{{ROTA("'yuki', 'ken'", ""), ROTA("'mai', 'ken'", "")}, "mai", "ken"},
		{{ROTA("'yuki', 'ken'", ""), ROTA("'ken', 'yuki'", ""), ROTA("'ken', 'mai'", "")},
			"ken", "mai"},
		/* other hand-overs are a new schedule */
		{{ROTA("'yuki', 'ken'", ""), ROTA("'ken', 'yuki'", ", 'at': '10:00'")}, "ken",
			"yuki"},
		/* exceptions come first, and are not mistaken for the turn */
		{{ROTA("'yuki', 'ken'", ""),
			 ROTA("'ken', 'yuki'", ", 'exceptions': [" NIGHT("sho", "") "]")},
			"sho", "yuki"},
		{{ROTA("'yuki', 'ken'", ", 'exceptions': [" NIGHT("ken", "") "]"),
			 ROTA("'ken', 'yuki'", "")},
			"yuki", "yuki"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct receivers rc = {0};
		for (size_t k = 0; k < 4 && table[i].definitions[k]; k++)
			define(&rc, table[i].definitions[k], NOW);
		if (strcmp(on_call(&rc, NOW), table[i].now) != 0 ||
			strcmp(on_call(&rc, NOW + 7 * DAY_MS), table[i].next_week) != 0)
			fail_msg("row %zu: %s, then %s", i, on_call(&rc, NOW),
				on_call(&rc, NOW + 7 * DAY_MS));
		schema_clear(&receivers_schema, &rc);
	}
}

static void test_take_overs(void **state UNUSED)
{
	static const char plain
		[] = ROTA("'yuki'", ""),
	   taken[] = ROTA("'yuki'", ", 'exceptions': [" NIGHT("mai", TAKEN) "]"),
	   listed[] = ROTA(
		   "'yuki'", ", 'exceptions': [" NIGHT("mai", "") ", " NIGHT("mai", TAKEN) "]"),
	   alone[] =
		   "{'channels': [{'name': 'yuki'}], 'rotas': [{'name': 'r', 'from': '2026-01-05', 'members': 'yuki'}]}";
	static const struct {
		const char *definitions[3];
		int64_t wall_ms;
		size_t left;
	} table[] = {
		{{taken, plain, plain}, NOW, 1},
		{{taken, ROTA("'yuki'", ", 'exceptions': []")}, NOW, 0},
		{{taken, listed}, NOW, 1},
		{{taken, listed, plain}, NOW, 0},
		{{taken, alone}, NOW, 1}, /* and so the removal of mai is refused */
		{{taken, alone}, NOW + DAY_MS, 0},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct receivers rc = {0};
		for (size_t k = 0; k < 3 && table[i].definitions[k]; k++)
			define(&rc, table[i].definitions[k], table[i].wall_ms);
		if (rota_find(&rc, "r")->exceptions.n != table[i].left)
			fail_msg("row %zu", i);
		schema_clear(&receivers_schema, &rc);
	}
}

#define RENAMED(channels, rotas)                                                                   \
	"{'channels': [{'name': 'ken'}, " channels "], 'rotas': [" rotas "]}"
#define NAMED(name, members, more)                                                                 \
	"{'name': '" name "', 'from': '2026-01-05', 'members': [" members "]" more "}"
#define MAI "{'name': 'mai'}"
#define MAY "{'name': 'may', 'formerly': ['m', 'mai']}"

#define RENAMED_PERSON(rota)                                                                                           \
	"{'channels': [{'name': 'ken'}], 'people': [{'name': 'may', 'sms': '+1', 'formerly': 'mai'}], 'rotas': [" rota \
	"]}"

static void test_renames(void **state UNUSED)
{
	static const char taken[] =
		RENAMED(MAI, NAMED("q", "'ken'", ", 'exceptions': [" NIGHT("mai", TAKEN) "]"));
	static const struct {
		const char *definitions[3], *on_call;
		bool lost;
	} table[] = {
		{{ROTA("'ken'", ", 'exceptions': [" NIGHT("mai", TAKEN) "]"),
			 RENAMED(MAY, NAMED("r", "'ken'", ""))},
			"may", false},
		{{ROTA("'ken'", ", 'exceptions': [" NIGHT("mai", TAKEN) "]"),
			 RENAMED(MAI ", " MAY, NAMED("r", "'ken'", ""))},
			"mai", false},
		{{ROTA("'mai', 'ken'", ""), RENAMED(MAY, NAMED("r", "'ken', 'may'", ""))}, "may",
			false},
		{{ROTA("'mai', 'ken'", ""), ROTA("'ken', 'mai'", ""),
			 RENAMED(MAY, NAMED("r", "'ken', 'may'", ""))},
			"may", false},
		{{taken, RENAMED(MAI, NAMED("r", "'ken'", ""))}, "mai", false},
		{{taken, RENAMED(MAI, NAMED("r", "'ken'", ", 'exceptions': []"))}, "mai", false},
		{{taken, RENAMED("{'name': 'may', 'formerly': 'mai'}", NAMED("r", "'ken'", ""))},
			"may", false},
		{{taken, RENAMED_PERSON(NAMED("r", "'ken'", ""))}, "may", false},
		{{ROTA("'mai', 'ken'", ""), RENAMED_PERSON(NAMED("r", "'ken', 'may'", ""))}, "may",
			false},
		{{ROTA("'ken'", ", 'exceptions': [" NIGHT("mai.sms", TAKEN) "]"),
			 RENAMED_PERSON(NAMED("r", "'ken'", ""))},
			"may.sms", false},
		/* a copy, another schedule and two candidates are no renames */
		{{taken, RENAMED(MAI, NAMED("q", "'ken'", "") ", " NAMED("r", "'ken'", ""))}, "ken",
			false},
		{{taken, RENAMED(MAI, NAMED("r", "'ken', 'mai'", ""))}, "ken", true},
		{{taken, RENAMED(MAI, NAMED("r", "'ken'", "") ", " NAMED("s", "'ken'", ""))}, "ken",
			true},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct receivers first = {0}, rc = {0};
		define(&first, table[i].definitions[0], NOW);
		for (size_t k = 0; k < 3 && table[i].definitions[k]; k++)
			define(&rc, table[i].definitions[k], NOW);
		if (strcmp(on_call(&rc, NOW), table[i].on_call) != 0 ||
			(rota_lost_take_over(first.rotas.item, NULL, &rc, NOW) != NULL) !=
				table[i].lost)
			fail_msg("row %zu: %s", i, on_call(&rc, NOW));
		assert_null(rota_lost_take_over(first.rotas.item, NULL, &rc, NOW + DAY_MS));
		schema_clear(&receivers_schema, &first);
		schema_clear(&receivers_schema, &rc);
	}
}

/* ---- stored documents */

#define HOURS "'every': ['day'], 'at': '09:00', 'for': '9h', 'to': ['yuki']"

static const struct receivers *reopen(struct world *w)
{
	registry_close(w->registry);
	w->registry = registry_open(w->store, 1000);
	assert_non_null(w->registry);
	return registry_receivers(w->registry, "acme");
}

static void on_stored(void *arg, enum store_error error)
{
	on_done(arg, error, &(struct id){{0}});
}

static void test_migration(void **state)
{
	struct world *w = *state;
	struct store_batch *b = store_batch_new(w->store);
	struct problems p = {0};
	struct id id;
	json_t *stored = quoted(
		       "{'id': '01930000-0000-7000-8000-000000000002', 'organization': 'acme', 'revision': 3, " PEOPLE
		       ", 'routes': [{'name': 'a', " HOURS
		       "}, {'name': 'b', 'zone': 'Asia/Tokyo', " HOURS
		       "}, {'name': 'c', 'to': ['ken']}]"
		       ", 'rotas': [{'name': 'r', 'from': '2026-01-05', 'members': ['yuki'], 'exceptions': [" NIGHT(
			       "mai", "") ", " NIGHT("ken", "") "]}]}"),
	       *fresh = quoted("{" PEOPLE ", 'routes': [{'name': 'a', " HOURS "}]}");
	assert_int_equal(id_parse(json_string_value(json_object_get(stored, "id")), &id), 0);
	store_put(b, STORE_RECEIVERS, &id, "acme", stored);
	store_submit(w->store, b, STORE_OR_FAIL, on_stored, w);
	settle(w);

	const struct receivers *rc = reopen(w);
	const struct alert_route *routes = rc->routes.item;
	const struct rota_exception *e = rota_find(rc, "r")->exceptions.item;
	assert_string_equal(routes[0].zone, "UTC");
	assert_string_equal(routes[1].zone, "Asia/Tokyo");
	assert_null(routes[2].zone);
	assert_false(id_is_zero(&e[0].id) || id_equal(&e[0].id, &e[1].id));
	id = e[0].id;
	e = rota_find(reopen(w), "r")->exceptions.item;
	assert_true(id_equal(&e[0].id, &id));

	/* What this version stores is not migrated. */
	assert_int_equal(
		registry_set_receivers(w->registry, "acme", fresh, false, &p, on_done, w), 0);
	settle(w);
	routes = reopen(w)->routes.item;
	assert_null(routes[0].zone);
	json_decref(stored);
	json_decref(fresh);
}

/* ---- reasons */

static void assert_selectable(const char *class, const char *name)
{
	struct problems p = {0};
	char *code = mem_printf("%s.%s", class, name);
	route_reason_check(code, false, "reason", &p);
	if (p.total)
		fail_msg("%s", p.item[0].message);
	free(code);
}

/* The registry has its own list of these codes, because it does not depend on the core. */
static void test_derived_reasons(void **state UNUSED)
{
	for (size_t i = 1; probe_fault_names[i]; i++)
		assert_selectable("probe", probe_fault_names[i]);
	for (size_t i = 0; i <= FORECAST_VALUE; i++)
		assert_selectable("forecast", forecast_of_names[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_running_turn),
		cmocka_unit_test(test_take_overs),
		cmocka_unit_test(test_renames),
		cmocka_unit_test_setup_teardown(test_migration, setup, teardown),
		cmocka_unit_test(test_derived_reasons),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
