// SPDX-License-Identifier: MIT
/* What an alert and the overview say about a failure, as the results of three regions arrive. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/views/region_results.h"
#include "proto/base/text.h"
#include "proto/result_text.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

#define PROBES     3
#define INTERVAL_S 10
#define SITE       "'http':'https://shop.example/'"

// clang-format off
#define WORKS          "'verdict':'up','status':200,'address':'192.0.2.1:443'"
#define AT(address)    "'address':'" address ":443','resolved':[{'host':'shop.example','addresses':['" address "']}]"
#define REFUSED(at)    "'verdict':'down','reason':'tcp.refused'," AT(at)
#define PAGE(title)    "'verdict':'down','reason':'http.status','status':503,'detail':'status 503','body_excerpt':'<title>" title "</title>'," AT("192.0.2.1")
#define MOVED          "the address, from 192.0.2.1 to 192.0.2.9 (3 of 3 regions)"
// clang-format on

static struct coordinator_kit kit;
static struct watched_monitor *wd;

static struct probe *probe_of(int i)
{
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", i);
	return registry_probe(kit.c.registry, name);
}

static void pass_seconds(int n)
{
	for (int second = 0; second < n; second++) {
		for (int i = 0; i < PROBES; i++)
			verdicts_record_contact(kit.c.verdicts, probe_of(i));
		test_advance(kit.c.loop, 1000);
	}
}

/* Takes TEXT, in which ' stands for a double quote. */
static json_t *parse(char *text)
{
	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	json_t *value = json_loads(text, 0, NULL);

	assert_non_null(value);
	free(text);
	return value;
}

static void set_monitor(const char *options)
{
	json_t *list = parse(mem_printf("[{'name':'shop','interval':'10s','quorum':{'seats':3,"
					"'rounds':0},'alert':{'recovered_after':'5m'},%s}]",
		options));
	struct problems p = {0};
	struct plan *plan;

	assert_int_equal(registry_plan(kit.c.registry, list, NULL, "", &plan, &p), 0);
	struct id id = plan->item[0].m.id;

	assert_int_equal(registry_commit(kit.c.registry, plan, kit_done, &kit), 0);
	loop_run(kit.c.loop);
	json_decref(list);
	wd = verdicts_find(kit.c.verdicts, &id);
	kit_prove_voters(wd->w);
}

static void report(int i, const char *members)
{
	char id[ID_TEXT_SIZE];
	json_t *in = parse(mem_printf("{'monitor':'%s','monitor_revision':%d,'sequence':1,"
				      "'started_at':'2026-12-29T10:00:00Z','duration_ms':0,"
				      "'age_ms':0,%s}",
		id_format(&wd->id, id), (int)wd->entry->m.revision, members));
	struct problems p = {0};
	struct result r;

	assert_int_equal(schema_decode(&result_schema, SCHEMA_STRICT, in, &r, &p), 0);
	char *text = result_text(&r);

	assert_int_equal(verdicts_handle_result(kit.c.verdicts, probe_of(i), &r, text), VOTE_TAKEN);
	free(text);
	result_clear(&r);
	json_decref(in);
}

static void report_intervals(int n, const char *members)
{
	while (n-- > 0) {
		for (int i = 0; i < PROBES; i++)
			report(i, members);
		pass_seconds(INTERVAL_S);
	}
}

static int open_steady_site(void **state UNUSED)
{
	kit_open(&kit, "memory:", NULL);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(&kit, i);
	pass_seconds(30);
	set_monitor(SITE ",'timeout':'5s'");
	report_intervals(STEADY_RESULTS, WORKS);
	return 0;
}

static int close_site(void **state UNUSED)
{
	kit_close(&kit);
	return 0;
}

/* The open alert of KIND, as its next message would have it; a new reference. */
static json_t *present_alert(enum alert_kind kind)
{
	const char *case_id = alerts_case(kit.c.alerts, kind, &wd->id);

	assert_non_null(case_id);
	carry_out_refresh_evidence(kit.c.verdicts, kind, &wd->id);
	return alert_encode(alerts_get(kit.c.alerts, case_id));
}

static void assert_member(enum alert_kind kind, const char *path, const char *expected)
{
	json_t *alert = present_alert(kind);

	assert_string_equal(value_text(alert, path, ""), expected);
	json_decref(alert);
}

/* An edit is named by its kind alone. */
static void assert_changes(const char *expected)
{
	json_t *alert = present_alert(ALERT_DOWN), *change;
	char *found = mem_strdup("");
	size_t i;

	json_array_foreach (json_object_get(alert, "changes"), i, change)
		mem_append(&found, "%s%s", i > 0 ? "; " : "",
			value_text(
				change, json_object_get(change, "options") ? "what" : "words", ""));
	assert_string_equal(found, expected);
	free(found);
	json_decref(alert);
}

/* ---- regions */

static const char *blamed_region(void)
{
	struct region_results all;

	region_results_read(kit.c.verdicts, &wd->id, &all);
	return region_results_sole_failure(&all);
}

static void a_region_is_blamed_only_after_a_success_elsewhere(void **state UNUSED)
{
	report(0, REFUSED("192.0.2.1"));
	pass_seconds(1);
	assert_null(blamed_region());
	report(1, WORKS);
	assert_string_equal(blamed_region(), probe_of(0)->region);
	pass_seconds(1);
	report(0, REFUSED("192.0.2.1"));
	assert_string_equal(blamed_region(), probe_of(0)->region);
}

static size_t count_working_regions(void)
{
	json_t *regions = diagnosis_regions(wd, ALERT_DOWN);
	size_t n = json_array_size(json_object_get(regions, "working"));

	assert_int_equal(json_array_size(json_object_get(regions, "failing")), 1);
	json_decref(regions);
	return n;
}

static void a_region_works_only_by_a_success_during_the_outage(void **state UNUSED)
{
	report(0, REFUSED("192.0.2.1"));
	pass_seconds(1);
	assert_int_equal(count_working_regions(), 0);
	report(1, WORKS);
	assert_int_equal(count_working_regions(), 1);
}

/* ---- changes */

static void a_change_ends_although_the_error_stays(void **state UNUSED)
{
	report_intervals(2, REFUSED("192.0.2.9"));
	assert_changes(MOVED);
	report_intervals(1, REFUSED("192.0.2.1"));
	assert_changes("");
}

static void a_relapse_does_not_inherit_the_change(void **state UNUSED)
{
	report_intervals(2, REFUSED("192.0.2.9"));
	assert_changes(MOVED);
	report_intervals(2, WORKS);
	report_intervals(2, REFUSED("192.0.2.1"));
	assert_changes("");
}

static void an_edit_hides_no_change(void **state UNUSED)
{
	set_monitor(SITE ",'timeout':'6s'");
	report_intervals(2, REFUSED("192.0.2.9"));
	assert_changes("edit; " MOVED);
	set_monitor(SITE ",'timeout':'7s'");
	report_intervals(1, REFUSED("192.0.2.9"));
	assert_changes(MOVED);
}

static void an_earlier_edit_hides_no_change(void **state UNUSED)
{
	set_monitor(SITE ",'timeout':'6s'");
	report_intervals(1, WORKS);
	report_intervals(2, REFUSED("192.0.2.9"));
	assert_changes(MOVED);
}

static void another_target_is_not_compared(void **state UNUSED)
{
	set_monitor("'http':'https://shop.example/cart','timeout':'5s'");
	report_intervals(2, REFUSED("192.0.2.9"));
	assert_changes("edit");
}

/* ---- the response */

static void the_title_follows_the_page(void **state UNUSED)
{
	report_intervals(2, PAGE("Maintenance"));
	assert_member(ALERT_DOWN, "observed.title", "Maintenance");
	report_intervals(1, PAGE("Database Error"));
	assert_member(ALERT_DOWN, "observed.title", "Database Error");
	assert_member(ALERT_DOWN, "reason.text", "status 503");
	report_intervals(1, PAGE("503"));
	assert_member(ALERT_DOWN, "observed.title", "");
}

static bool is_excerpt_public(void)
{
	json_t *alert = present_alert(ALERT_DOWN);
	bool is_public = json_is_true(value_at(alert, "observed.excerpt_public"));

	json_decref(alert);
	return is_public;
}

static void the_excerpt_turns_private_with_credentials(void **state UNUSED)
{
	report_intervals(2, PAGE("Maintenance"));
	assert_true(is_excerpt_public());
	set_monitor("'http':'https://shop.example/','request':{'headers':{'X-Key':'k3y'}}");
	report_intervals(3, PAGE("Account of Anna"));
	assert_member(ALERT_DOWN, "observed.body_excerpt", "<title>Account of Anna</title>");
	assert_false(is_excerpt_public());
}

static void a_partial_outage_has_the_failed_response(void **state UNUSED)
{
	for (int n = 0; n < 30 && !wd->w->slot[ALERT_FAILURES].open; n++) {
		report(n % PROBES, PAGE("Database Error"));
		pass_seconds(1);
		report_intervals(1, WORKS);
	}
	assert_member(ALERT_FAILURES, "observed.title", "Database Error");
	assert_member(ALERT_FAILURES, "observed.body_excerpt", "<title>Database Error</title>");
	report_intervals(300, WORKS);
	assert_null(wd->last_failure);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_steady_site, close_site)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_region_is_blamed_only_after_a_success_elsewhere),
		TEST(a_region_works_only_by_a_success_during_the_outage),
		TEST(a_change_ends_although_the_error_stays),
		TEST(a_relapse_does_not_inherit_the_change),
		TEST(an_edit_hides_no_change),
		TEST(an_earlier_edit_hides_no_change),
		TEST(another_target_is_not_compared),
		TEST(the_title_follows_the_page),
		TEST(the_excerpt_turns_private_with_credentials),
		TEST(a_partial_outage_has_the_failed_response),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
