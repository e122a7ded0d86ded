// SPDX-License-Identifier: MIT
/* The files of a status page: what the headline says, that text stays text, that no page is larger than promised, in both languages. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/registry/status_pages/logo.h"
#include "coordinator/statuspages/brand.h"
#include "coordinator/statuspages/files.h"
#include "coordinator/statuspages/markup.h"
#include "proto/base/mem.h"
#include "proto/schema/schema.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define NOW_MS INT64_C(1798088400000) /* 2026-12-24T05:00:00Z */

static struct page_past past;
static struct status_text texts[3];
static struct status_notice notice[STATUS_NOTICES_OPEN];
static struct status_page page;
static char url[] = "https://status.example.com/";

/* A page that was observed all the time, with N components called A, B, … */
static struct view view_of(size_t n)
{
	static char names[STATUS_COMPONENTS_MAX][2];
	struct view v = {.page = &page,
		.title = "ACME",
		.zone = "Asia/Tokyo",
		.url = url,
		.now_wall_ms = NOW_MS,
		.past = &past,
		.n = n};

	memset(&past, 0, sizeof(past));
	memset(&page, 0, sizeof(page));
	past.known = true;
	past.places = 3;
	for (size_t day = 0; day < STATUS_DAYS; day++)
		past.day_wall_ms[day] =
			NOW_MS - 14 * 3600000 - (int64_t)(STATUS_DAYS - 1 - day) * DAY_MS;
	for (size_t i = 0; i < n; i++) {
		names[i][0] = (char)('A' + i);
		v.component[i] = (struct view_component){.name = names[i], .since_wall_ms = UNSET};
	}
	return v;
}

static void set(struct view *v, const char *conditions)
{
	static const char letters[] =
		"usnm?D"; /* in the order of enum condition; - after it: partly */

	for (size_t i = 0; *conditions; i++, conditions++) {
		v->component[i].condition =
			(enum condition)(strchr(letters, *conditions) - letters);
		v->component[i].partly = conditions[1] == '-';
		conditions += conditions[1] == '-';
	}
	v->worst = view_worst(v);
}

static void the_headline_names_what_is_wrong(void **state UNUSED)
{
	static const struct {
		const char *conditions, *english, *japanese;
	} cases[] = {
		{"uuu", "All systems operational", "すべてのサービスが正常に稼働しています"},
		{"u", "All systems operational", "すべてのサービスが正常に稼働しています"},
		{"uDu", "Outage: B", "Bで障害が発生しています"},
		{"DDu", "Outage: A and B", "AとBで障害が発生しています"},
		{"DDDu", "Outage: 3 services", "3 件のサービスで障害が発生しています"},
		{"DD", "Major outage", "すべてのサービスで障害が発生しています"},
		{"D", "Outage: A", "Aで障害が発生しています"},
		{"D-u", "Partial outage: A", "Aの一部で障害が発生しています"},
		{"D-D", "Outage: B", "Bで障害が発生しています"},
		{"D-D-", "Partial outage: A and B", "AとBの一部で障害が発生しています"},
		{"u?u", "Status unknown: B", "Bの状況を確認できません"},
		{"??", "Status unknown", "現在の状況を確認できません"},
		{"umu", "Under maintenance: B", "Bはメンテナンス中です"},
		{"nu", "All monitored systems operational",
			"監視中のサービスはすべて正常に稼働しています"},
		{"n-", "All monitored systems operational",
			"監視中のサービスはすべて正常に稼働しています"},
		{"ns", "Degraded performance: B", "Bのパフォーマンスが低下しています"},
		{"n", "Not monitored: A", "Aを現在監視していません"},
		{"nn", "Nothing is monitored", "現在何も監視していません"},
		{"us", "Degraded performance: B", "Bのパフォーマンスが低下しています"},
		{"?D", "Outage: B", "Bで障害が発生しています"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (int japanese = 0; japanese < 2; japanese++) {
			struct view v = view_of(strlen(cases[i].conditions) -
						(size_t)(strchr(cases[i].conditions, '-') != NULL) -
						(size_t)(strcmp(cases[i].conditions, "D-D-") == 0));
			struct buf out;
			v.japanese = japanese;
			set(&v, cases[i].conditions);
			buf_init(&out, 4096);
			words_headline(&out, &v);
			assert_string_equal(
				buf_text(&out), japanese ? cases[i].japanese : cases[i].english);
			buf_clear(&out);
		}
}

static void an_incident_outranks_only_calm_states(void **state UNUSED)
{
	static const char *const cases[][2] = {{"uu", "Orders fail"}, {"us", "Orders fail"},
		{"um", "Orders fail"}, {"m?", "Status unknown: B"}, {"mD", "Outage: B"}};
	char title[] = "Orders fail";

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct view v = view_of(2);
		struct buf out;
		notice[0] = (struct status_notice){.title = title, .ended_wall_ms = UNSET};
		page.notices = (struct list){notice, 1};
		set(&v, cases[i][0]);
		buf_init(&out, 4096);
		words_headline(&out, &v);
		assert_string_equal(buf_text(&out), cases[i][1]);
		buf_clear(&out);
	}
}

static void a_maintenance_has_its_state_and_components(void **state UNUSED)
{
	struct view v = view_of(8);
	struct buf out;

	v.planned[0] = (struct planned){.from_wall_ms = NOW_MS,
		.to_wall_ms = NOW_MS + HOUR_MS,
		.text = "Now",
		.components = 0x5};
	v.planned[1] = (struct planned){.from_wall_ms = NOW_MS + DAY_MS,
		.to_wall_ms = NOW_MS + 2 * DAY_MS,
		.text = "Later",
		.components = 0xfe};
	v.n_planned = 2;
	buf_init(&out, 1 << 20);
	status_html_write(&out, &v);
	assert_non_null(strstr(out.data, ">24 December 14:00 – 15:00 JST</time>"));
	assert_non_null(strstr(
		out.data, "In progress</span><p class=in-facts>Affected: A, C</p></div><p>Now"));
	assert_non_null(strstr(out.data,
		"Upcoming</span><p class=in-facts>Affected: B, C, D, E, F (+2)</p></div><p>Later"));
	buf_clear(&out);
}

/* A and C are in the group, and B is not. */
static void a_group_has_the_worst_state_of_its_components(void **state UNUSED)
{
	static const char *const cases[][2] = {{"uDu", "Operational"},
		{"uus", "Degraded performance"}, {"Duu", "Partial outage"}, {"DuD", "Outage"},
		{"DuD-", "Partial outage"}, {"Dun", "Outage"}, {"mum", "Under maintenance"},
		{"muu", "Partly under maintenance"}, {"nun", "Not monitored"},
		{"nuu", "Operational"}, {"?uu", "Status partly unknown"}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct view v = view_of(3);
		char *expected = mem_printf("&lt;G</bdi></h3><b>%s</b></summary>", cases[i][1]);
		struct buf out;

		v.component[0].group = v.component[2].group = "<G";
		set(&v, cases[i][0]);
		buf_init(&out, 1 << 20);
		status_html_write(&out, &v);
		const char *group = strstr(out.data, expected),
			   *c = strstr(out.data, "<h4><bdi>C<");
		if (!group)
			fail_msg("%s: %s", cases[i][0], out.data);
		assert_true(group < c && c < strstr(out.data, "<h3><bdi>B<"));
		assert_null(strstr(c, "class=group"));
		buf_clear(&out);
		free(expected);
	}
}

static void the_badge_keeps_its_released_words(void **state UNUSED)
{
	static const char *const cases[][2] = {{"u", "status: Works\""},
		{"s", "status: Slower than usual\""}, {"D", "status: Does not work\""},
		{"D-", "status: Works only in part\""}, {"m", "status: Maintenance\""},
		{"?", "status: Not known\""}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct view v = view_of(1);
		struct buf out;

		set(&v, cases[i][0]);
		buf_init(&out, 1 << 20);
		status_badge_write(&out, &v);
		assert_non_null(strstr(out.data, cases[i][1]));
		buf_clear(&out);
	}
}

/* The incident names A, which is in a group with B. */
static void nothing_calls_a_reported_component_operational(void **state UNUSED)
{
	static const struct {
		const char *conditions;
		bool resolved;
		const char *part[4]; /* the headline, the component, its group, and the badge */
	} cases[] = {
		{"uu", false,
			{"Orders fail", "Ongoing incident", "Ongoing incident",
				"Ongoing incident"}},
		{"nn", false,
			{"Orders fail", "Ongoing incident", "Ongoing incident",
				"Ongoing incident"}},
		{"uD", false, {"Outage: B", "Ongoing incident", "Partial outage", "Does not work"}},
		{"Du", false, {"Outage: A", "Outage", "Partial outage", "Does not work"}},
		{"uu", true, {"All systems operational", "Operational", "Operational", "Works"}},
	};
	static const char *const before[] = {
		"<h1>", ">A</bdi></h4><b>", ">G</bdi></h3><b>", "\"status: "};
	char title[] = "Orders fail", name[] = "A", *names[] = {name};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct view v = view_of(2);
		struct buf out;

		v.component[0].group = v.component[1].group = "G";
		texts[0] = (struct status_text){.at_wall_ms = NOW_MS, .text = title};
		notice[0] = (struct status_notice){.title = title,
			.components = {names, 1},
			.texts = {texts, 1},
			.ended_wall_ms = cases[i].resolved ? NOW_MS : UNSET};
		page.notices = (struct list){notice, 1};
		set(&v, cases[i].conditions);
		buf_init(&out, 1 << 20);
		status_html_write(&out, &v);
		status_badge_write(&out, &v);
		for (size_t k = 0; k < ARRAY_LEN(before); k++) {
			char *expected = mem_printf("%s%s", before[k], cases[i].part[k]);
			if (!strstr(buf_text(&out), expected))
				fail_msg("case %zu lacks %s", i, expected);
			free(expected);
		}
		buf_clear(&out);
	}
}

static void a_correction_changes_the_time_in_the_feed(void **state UNUSED)
{
	struct view v = view_of(1);
	char title[] = "Orders fail";
	struct buf out;

	texts[0] = (struct status_text){
		.at_wall_ms = NOW_MS - DAY_MS, .text = title, .edited_wall_ms = NOW_MS};
	texts[1] = (struct status_text){.at_wall_ms = NOW_MS - HOUR_MS, .text = title};
	notice[0] =
		(struct status_notice){.title = title, .texts = {texts, 2}, .ended_wall_ms = UNSET};
	page.notices = (struct list){notice, 1};
	buf_init(&out, 1 << 20);
	status_atom_write(&out, &v);
	assert_non_null(strstr(buf_text(&out), "</content><updated>2026-12-24T05:00:00"));
	buf_clear(&out);
}

static void text_stays_text(void **state UNUSED)
{
	static const struct {
		const char *text, *markup;
	} cases[] = {
		{"<script>alert(1)</script>", "&lt;script&gt;alert(1)&lt;/script&gt;"},
		{"a\" onload=\"x", "a&#34; onload=&#34;x"},
		{"&amp;", "&amp;amp;"},
		{"shop \xe2\x80\xae"
		 "pohs",
			"shop pohs"}, /* U+202E */
		{"bell \a, line\nline", "bell , line\nline"},
		{"cut \xe3\x81", "cut "}, /* not UTF-8 */
		{"予約", "予約"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct buf out;
		buf_init(&out, 4096);
		markup_text(&out, cases[i].text);
		assert_string_equal(buf_text(&out), cases[i].markup);
		buf_clear(&out);
	}
}

/* Each kind of day after another, which takes the most room, and long texts full of characters that need more. */
static void fill(struct view *v, char *name, char *title, char *text)
{
	for (size_t i = 0; i < v->n; i++) {
		v->component[i].name = name;
		v->component[i].group = i % 2 ? name + i : NULL;
		v->component[i].has_graph = true;
		for (size_t hour = 0; hour < STATUS_HOURS; hour++)
			past.component[i].response_us[hour] = 120000;
		for (size_t day = 0; day < STATUS_DAYS; day++)
			past.component[i].day[day] =
				day % 3 == 0   ? (struct status_day){.down_s = 4000}
				: day % 3 == 1 ? (struct status_day){.maintenance_s = 60}
					       : (struct status_day){.unknown_s = 4000};
	}
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		texts[i] = (struct status_text){.at_wall_ms = NOW_MS, .text = text};
	for (size_t i = 0; i < ARRAY_LEN(notice); i++)
		notice[i] = (struct status_notice){
			.title = title, .texts = {texts, ARRAY_LEN(texts)}, .ended_wall_ms = UNSET};
	page.notices = (struct list){notice, ARRAY_LEN(notice)};
}

static void no_page_is_too_large(void **state UNUSED)
{
	static char name[81], title[STATUS_TITLE_MAX_BYTES + 1], text[STATUS_TEXT_MAX_BYTES + 1];

	memset(name, '<', sizeof(name) - 1);
	memset(title, '<', sizeof(title) - 1);
	memset(text, '&', sizeof(text) - 1);
	text[1000] = ' '; /* the longest excerpt */
	for (size_t n = 1; n <= STATUS_COMPONENTS_MAX; n++) {
		struct view v = view_of(n);
		struct buf out;
		fill(&v, name, title, text);
		buf_init(&out, 1 << 20);
		status_html_write(&out, &v);
		if (out.size_bytes > STATUS_HTML_MAX_BYTES)
			fail_msg("%zu components: %zu bytes", n, out.size_bytes);
		assert_non_null(strstr(out.data, "</html>"));
		assert_null(strstr(out.data, "<<"));
		buf_clear(&out);
	}
}

/* A page of common size has everything on it. */
static void a_common_page_is_whole(void **state UNUSED)
{
	struct view v = view_of(12);
	struct buf out;

	for (size_t i = 0; i < v.n; i++) {
		past.component[i].day[20 + i].down_s = 700;
		past.component[i].day[50].unknown_s = 3600;
	}
	buf_init(&out, 1 << 20);
	status_html_write(&out, &v);
	assert_true(out.size_bytes < STATUS_HTML_MAX_BYTES);
	assert_non_null(strstr(out.data,
		"<summary><span class=a>99.99% uptime</span><span> · 11 min of outage on one day"));
	assert_non_null(strstr(out.data, "1 h not observed"));
	assert_non_null(strstr(out.data, "24 December 2026 at 14:00 JST"));
	buf_clear(&out);
}

static void a_day_has_details_and_a_component_a_percentage(void **state UNUSED)
{
	struct view v = view_of(2);
	int64_t day_s = past.day_wall_ms[80] / 1000;
	char title[] = "\"Orders\"";
	struct buf out;

	past.component[0].day[80].down_s = 900;
	past.component[0].outage[0] = (struct interval){day_s + 3600, day_s + 4500, true};
	past.component[0].n_outages = 1;
	texts[0] = (struct status_text){.at_wall_ms = (day_s + 3700) * 1000, .text = title};
	notice[0] = (struct status_notice){
		.title = title, .texts = {texts, 1}, .ended_wall_ms = (day_s + 5000) * 1000};
	page.notices = (struct list){notice, 1};
	buf_init(&out, 1 << 20);
	status_html_write(&out, &v);
	assert_non_null(strstr(out.data,
		"data-t=\"15 December: 15 min of outage · 01:00–01:15 JST · &#34;Orders&#34;\">"));
	assert_non_null(strstr(out.data, "<li>15 December: 15 min of outage · 01:00–01:15"));
	assert_non_null(strstr(out.data, "99.98% uptime"));
	assert_non_null(strstr(out.data, "100% uptime"));
	past.component[1].day[0].down_s = 1;
	assert_int_equal(view_availability(&v, 1, STATUS_DAYS), 9999);
	buf_clear(&out);
}

static void a_graph_has_its_scale_and_gaps(void **state UNUSED)
{
	static const struct {
		int64_t us[4];
		bool unread;
		const char *words, *line;
	} cases[] = {
		{{100000, 200000, 0, 50000}, false, "between 50 ms and 200 ms",
			"\"M1 50h0L3 0M7 75h0\""},
		{{240}, false, "(latest: 0.24 ms)", "\"M1 76h0\""},
		{{999700}, false, "(latest: 1 s)", "\"M1 0h0\""},
		{{2500000, 42000000}, false, "between 2.5 s and 42 s", "\"M1 95h0L3 16\""},
		{{0}, false, "No response times", NULL},
		{{100000}, true, "response times cannot be read", NULL},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct view v = view_of(1);
		struct buf out;

		v.component[0].has_graph = true;
		past.hours_unread = cases[i].unread;
		memcpy(past.component[0].response_us, cases[i].us, sizeof(cases[i].us));
		buf_init(&out, 1 << 20);
		status_html_write(&out, &v);
		assert_non_null(strstr(out.data, cases[i].words));
		if (cases[i].line)
			assert_non_null(strstr(out.data, cases[i].line));
		else
			assert_null(strstr(out.data, "<figure"));
		buf_clear(&out);
	}
}

static void text_on_the_color_is_readable(void **state UNUSED)
{
	assert_string_equal(brand_text_color("#747474"), "#fff");
	assert_string_equal(brand_text_color("#767676"), "#000");
}

static void a_logo_is_judged_by_its_content(void **state UNUSED)
{
	static const char *const refused[] = {"data:image/jpeg;base64,iVBORw0KGgoAAAANSUhEUg==",
		"data:image/svg+xml;base64,iVBORw0KGgoAAAANSUhEUg==",
		"data:image/png;base64,PHN2ZyB4bWxucz0iIi8+",
		"data:image/png;base64,iVBORw0KGgoAAAANSUhEUg\">", "data:image/png;base64,iVBO",
		"https://example.com/logo.png"};
	const char *png = "data:image/png;base64,iVBORw0KGgoAAAANSUhEUg==", *why;

	assert_int_equal(logo_check(&png, &why), 0);
	for (size_t i = 0; i < ARRAY_LEN(refused); i++)
		assert_int_equal(logo_check(&refused[i], &why), -1);
}

static void an_unread_past_is_no_green_past(void **state UNUSED)
{
	struct view v = view_of(2);
	struct buf out;

	past.known = false;
	buf_init(&out, 1 << 20);
	status_html_write(&out, &v);
	assert_null(strstr(out.data, "class=days"));
	assert_non_null(strstr(out.data, "cannot be read at the moment"));
	buf_clear(&out);
}

static void the_feed_announces_only_a_measured_recovery(void **state UNUSED)
{
	static const struct {
		int64_t ended_ago_s; /* before the ledgers were read */
		bool recovered;
		const char *now, *title;
	} cases[] = {
		{60, true, "u", "Resolved: outage affecting A (10 min)"},
		{60, true, "D",
			"Resolved: outage affecting A (10 min)"}, /* the next one is not read yet */
		{60, false, "n", "A: outage of at least 10 min, no recovery observed"},
		{60, false, "u", "A: outage of at least 10 min, no recovery observed"},
		{0, false, "D", "Outage: A"},
		{0, false, "D-", "Partial outage: A"},
		{0, false, "m", "Outage: A"},
		{0, false, "n", "Outage: A"},
		{0, false, "?", "Outage: A"},
		{0, false, "u", "Resolved: outage affecting A (10 min)"},
		{0, false, "s", "Resolved: outage affecting A (10 min)"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct view v = view_of(1);
		int64_t to_s = NOW_MS / 1000 - cases[i].ended_ago_s;
		struct buf out;

		set(&v, cases[i].now);
		past.until_s = NOW_MS / 1000;
		past.component[0].outage[0] =
			(struct interval){to_s - 600, to_s, cases[i].recovered};
		past.component[0].n_outages = 1;
		buf_init(&out, 1 << 20);
		status_atom_write(&out, &v);
		if (!strstr(buf_text(&out), cases[i].title))
			fail_msg("case %zu: %s", i, buf_text(&out));
		buf_clear(&out);
	}
}

/* Members of struct words are texts, so a missing one is NULL. */
static void both_languages_say_everything(void **state UNUSED)
{
	for (int japanese = 0; japanese < 2; japanese++) {
		struct view v = {.japanese = japanese};
		const char *const *word = (const char *const *)(const void *)words_of(&v);
		for (size_t i = 0; i < sizeof(struct words) / sizeof(char *); i++)
			if (!word[i])
				fail_msg("%s has no word %zu", words_of(&v)->language, i);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_headline_names_what_is_wrong),
		cmocka_unit_test(an_incident_outranks_only_calm_states),
		cmocka_unit_test(a_maintenance_has_its_state_and_components),
		cmocka_unit_test(a_group_has_the_worst_state_of_its_components),
		cmocka_unit_test(the_badge_keeps_its_released_words),
		cmocka_unit_test(nothing_calls_a_reported_component_operational),
		cmocka_unit_test(a_correction_changes_the_time_in_the_feed),
		cmocka_unit_test(text_stays_text),
		cmocka_unit_test(the_feed_announces_only_a_measured_recovery),
		cmocka_unit_test(no_page_is_too_large),
		cmocka_unit_test(a_common_page_is_whole),
		cmocka_unit_test(a_day_has_details_and_a_component_a_percentage),
		cmocka_unit_test(a_graph_has_its_scale_and_gaps),
		cmocka_unit_test(text_on_the_color_is_readable),
		cmocka_unit_test(a_logo_is_judged_by_its_content),
		cmocka_unit_test(an_unread_past_is_no_green_past),
		cmocka_unit_test(both_languages_say_everything),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
