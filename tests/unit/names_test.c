// SPDX-License-Identifier: MIT
/* Names that look the same are the same, characters that nobody sees are named, and what was registered
 * before that stays. */
#include "tests/unit/registry_kit.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/names/names.h"
#include "proto/base/rand.h"

#define NFC "ガード"
#define NFD "カ\xe3\x82\x99ート\xe3\x82\x99"

static void names_have_one_form(void **state)
{
	static const struct {
		const char *name, *form; /* NULL: it is one */
	} cases[] = {
		{"", NULL},
		{"shop front", NULL},
		{"a  b", NULL},
		{NFC, NULL},
		{"東京　本社", NULL},
		{"shop ", "shop"},
		{"  shop", "shop"},
		{NFD, NFC},
		{NFC " ", NFC},
		{"\xc2\xa0shop\xc2\xa0"
		 "front\xe3\x80\x80",
			"shop front"},
		{"\xe2\x80\x83" NFD "\xc2\xa0" NFD, NFC " " NFC},
		{"   ", ""},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *form = name_form(cases[i].name);

		if (!cases[i].form)
			assert_null(form);
		else
			assert_string_equal(form, cases[i].form);
		assert_true(
			name_same(cases[i].name, cases[i].form ? cases[i].form : cases[i].name));
		free(form);
	}
	assert_false(name_same("shop", "Shop"));
	assert_false(name_same(NFC, "カード"));
	assert_false(name_same("shop", "shop 2 "));
}

static void hidden_characters_are_named(void **state)
{
	static const struct {
		const char *name, *why; /* NULL: nothing is hidden */
	} cases[] = {
		{"shop 日本 é", NULL},
		{"❤️ 👩‍💻 1️⃣ 🏴󠁧󠁢󠁥󠁮󠁧󠁿", NULL},
		{"می‌خواهم", NULL}, /* Persian with its joiner */
		{"葛󠄀城市", NULL},     /* a variant of a Chinese character */
		{"sh\xe2\x80\x8bop",
			"character 3, U+200B (zero width space), is invisible; remove it"},
		{"\xef\xbb\xbfshop", "character 1, U+FEFF (byte order mark)"},
		{"sh\xc2\xadop", "U+00AD (soft hyphen)"},
		{"sh\xe2\x80\x8dop", "U+200D (zero width joiner)"},
		{"ガ\xe2\x80\x8dード", "U+200D"},
		{"shop\xef\xb8\x8f", "U+FE0F (variation selector)"},
		{"\xe2\x80\xaeshop", "U+202E (direction mark)"},
		{"a\xe2\x80\xa8"
		 "b",
			"U+2028 (line separator)"},
		{"\xe3\x85\xa4", "U+3164 (Hangul filler)"},
		{"a\xf3\xa0\x81\xa7", "U+E0067 (tag)"},
		{"a\xcd\x8f"
		 "b",
			"character 2, U+034F, is invisible"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char why[NAME_WHY_SIZE] = "";

		if (name_has_invisible(cases[i].name, why) != (cases[i].why != NULL) ||
			(cases[i].why && !strstr(why, cases[i].why)))
			fail_msg("%s: %s", cases[i].name, why);
	}
}

/* The plan for one ping monitor called NAME; NULL: refused. */
static struct plan *plan_named(struct world *w, const char *name, struct problems *p)
{
	json_t *in = json_pack("[{s:s, s:s}]", "name", name, "ping", "192.0.2.1");
	struct plan *made = NULL;

	assert_non_null(in);
	*p = (struct problems){0};
	if (registry_plan(w->registry, in, NULL, "monitors", &made, p) == -1)
		made = NULL;
	json_decref(in);
	return made;
}

static void other_spellings_mean_the_same_monitor(void **state)
{
	static const char *const same[] = {NFC, NFD, NFC " ", " " NFD "\xc2\xa0"};
	struct world *w = *state;
	struct problems p;
	struct plan *made;

	three_regions(w);
	made = plan_named(w, NFD " ", &p);
	assert_int_equal(made->item[0].kind, PLAN_CREATE);
	assert_string_equal(made->item[0].m.name, NFC);
	assert_int_equal(registry_commit(w->registry, made, on_done, w), 0);
	settle(w);
	for (size_t i = 0; i < ARRAY_LEN(same); i++) {
		made = plan_named(w, same[i], &p);
		assert_int_equal(made->item[0].kind, PLAN_UNCHANGED);
		registry_plan_free(made);
		assert_non_null(registry_monitor_find(w->registry, NULL, same[i]));
	}
	assert_null(plan_named(w, "sh\xe2\x80\x8bop", &p));
	assert_string_equal(p.item[0].path, "monitors[0].name");
	assert_non_null(strstr(p.item[0].message, "U+200B (zero width space)"));
	assert_null(plan_named(w, "  ", &p));
	assert_non_null(strstr(p.item[0].message, "is blank"));
}

/* A monitor as an older version stored it. */
static void store(struct world *w, const char *name)
{
	json_t *in = json_pack("{s:s, s:s}", "name", name, "ping", "192.0.2.1");
	struct problems p = {0};
	struct monitor m;

	assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &p), 0);
	m.id = id_new();
	m.revision = 1;
	registry_insert_monitor(w->registry, &m);
	json_decref(in);
}

static void stored_names_stay(void **state)
{
	static const char *const names[] = {NFD, NFC " ", "sh\xe2\x80\x8bop"};
	struct world *w = *state;
	const struct registered *found;
	struct problems p;
	struct plan *made;

	three_regions(w);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		store(w, names[i]);
	for (size_t i = 0; i < ARRAY_LEN(names); i++) { /* each is still itself */
		assert_string_equal(
			registry_monitor_by_name(w->registry, NULL, names[i])->m.name, names[i]);
		made = plan_named(w, names[i], &p);
		assert_non_null(made);
		assert_int_equal(made->item[0].kind, PLAN_UNCHANGED);
		registry_plan_free(made);
	}
	found = registry_monitor_by_name(
		w->registry, NULL, NFC); /* one of those that look like it */
	assert_non_null(found);
	made = plan_named(w, NFC, &p);
	assert_int_equal(made->item[0].kind, PLAN_UPDATE);
	assert_true(id_equal(&made->item[0].m.id, &found->m.id));
	assert_int_equal(registry_commit(w->registry, made, on_done, w), 0);
	settle(w);
	assert_true(registry_monitor_by_name(w->registry, NULL, NFC) == found);
}

/* A parent is found by any spelling of its name, also when the same request has it. */
static void parents_are_found(void **state)
{
	struct world *w = *state;
	struct plan *made = NULL;
	struct problems p = {0};

	three_regions(w);
	store(w, NFD);
	for (int i = 0; i < 2; i++) {
		json_t *in = json_pack("[{s:s, s:s, s:[s]}]", "name", "child", "ping", "192.0.2.2",
			"parents", NFC " ");
		if (i == 1)
			json_array_append_new(
				in, json_pack("{s:s, s:s}", "name", NFD, "ping", "192.0.2.1"));
		if (registry_plan(w->registry, in, NULL, "monitors", &made, &p) == -1)
			fail_msg("%s: %s", p.item[0].path, p.item[0].message);
		registry_plan_free(made);
		json_decref(in);
	}
}

/* A hint tells nobody of what is another organization's. */
static void hints_stay_within_an_organization(void **state)
{
	struct world *w = *state;
	struct registry *r = w->registry;

	three_regions(w);
	store(w, "shop front"); /* of the organization "default" */
	assert_string_equal(registry_nearest(r, STORE_MONITOR, "shop frnt", NULL), "shop front");
	assert_string_equal(
		registry_nearest(r, STORE_MONITOR, "shop frnt", "default"), "shop front");
	assert_null(registry_nearest(r, STORE_MONITOR, "shop frnt", "acme"));
	assert_null(registry_nearest(r, STORE_REGION, "shop frnt", NULL));
	assert_string_equal(registry_nearest(r, STORE_REGION, "tokio", "acme"), "tokyo");
	assert_string_equal(registry_nearest(r, STORE_PROBE, "tokio-1", NULL), "tokyo-1");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(names_have_one_form),
		cmocka_unit_test(hidden_characters_are_named),
		cmocka_unit_test_setup_teardown(
			other_spellings_mean_the_same_monitor, setup, teardown),
		cmocka_unit_test_setup_teardown(stored_names_stay, setup, teardown),
		cmocka_unit_test_setup_teardown(parents_are_found, setup, teardown),
		cmocka_unit_test_setup_teardown(hints_stay_within_an_organization, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
