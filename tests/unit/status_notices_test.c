// SPDX-License-Identifier: MIT
/* Incidents: their stages, edits and limits, those of files, and what the page, the feed and the mails make of them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/statuspages/files.h"
#include "coordinator/statuspages/html.h"
#include "coordinator/statuspages/news.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define NOW_MS INT64_C(1798088400000) /* 2026-12-24T05:00:00Z */
#define PAGE                                                                                       \
	"{'name':'acme','components':[{'name':'Shop','services':['a']},{'name':'API','services':['b']}]"

static struct status_page *page;
static struct problems problems;
static struct page_past past;
static struct buf out;
static int64_t now_wall_ms;

static json_t *parse(const char *text)
{
	char *copy = mem_strdup(text);

	for (char *at = copy; (at = strchr(at, '\''));)
		*at = '"';
	json_t *json = json_loads(copy, 0, NULL);
	assert_non_null(json);
	free(copy);
	return json;
}

static struct status_page *read_page(json_t *take)
{
	struct status_page *read = object_read(&status_page_type, take, &problems);

	assert_non_null(read);
	json_decref(take);
	return read;
}

static int set_up(void **state UNUSED)
{
	problems = (struct problems){0};
	page = read_page(parse(PAGE "}"));
	now_wall_ms = NOW_MS;
	past = (struct page_past){0};
	buf_init(&out, STATUS_FILE_MAX_BYTES);
	return 0;
}

static int tear_down(void **state UNUSED)
{
	object_free(&status_page_type, page);
	buf_clear(&out);
	return 0;
}

static struct status_notice *notice(size_t i)
{
	return (struct status_notice *)page->notices.item + i;
}

static struct status_text *text(size_t i, size_t k)
{
	return (struct status_text *)notice(i)->texts.item + k;
}

/* Makes CHANGED the page, unless there is a problem. Returns its message, or "". */
static const char *commit(struct status_page *changed)
{
	bool refused = problems.total > 0;

	object_free(&status_page_type, refused ? changed : page);
	page = refused ? page : changed;
	problems.n = problems.total = 0;
	return refused ? problems.item[0].message : "";
}

static const char *post(const char *body)
{
	struct status_page *copy = object_copy(&status_page_type, page);
	json_t *in = parse(body);

	status_notice_post(copy, in, now_wall_ms += MINUTE_MS, &problems);
	json_decref(in);
	return commit(copy);
}

static const char *edit(size_t i, const char *body)
{
	struct status_page *copy = object_copy(&status_page_type, page);
	json_t *in = parse(body);

	status_notice_edit(
		copy, status_notice_find(copy, &notice(i)->id), in, now_wall_ms, &problems);
	json_decref(in);
	return commit(copy);
}

/* As `quorate apply` does with a page that has SETTINGS, which lack their closing brace. */
static const char *apply(const char *settings)
{
	char *whole = mem_printf("%s}", settings);
	json_t *in = parse(whole), *old = schema_encode(&status_page_schema, SCHEMA_WIRE, page);

	json_object_set(in, "notices", json_object_get(old, "notices"));
	struct status_page *now = read_page(in);
	status_notices_follow_renames(now, page);
	status_notices_merge(now, now_wall_ms, &problems);
	json_decref(old);
	free(whole);
	return commit(now);
}

static struct view view(void)
{
	static char url[] = "https://s.example/";

	return (struct view){.page = page,
		.title = "ACME",
		.zone = "UTC",
		.url = url,
		.now_wall_ms = now_wall_ms,
		.past = &past,
		.n = 2,
		.component = {{.name = "Shop"}, {.name = "API"}}};
}

#define assert_done(call) assert_string_equal(call, "")
static void assert_has(const char *whole, const char *part)
{
	if (!strstr(whole, part))
		fail_msg("no '%s' in '%s'", part, whole);
}

static void stages_follow_posts_and_edits(void **state UNUSED)
{
	char id[ID_TEXT_SIZE], body[200];

	assert_done(post("{'title':'A','text':'1','stage':'identified','components':['Shop']}"));
	assert_done(post("{'title':'A','text':'2'}"));
	assert_int_equal(status_notice_stage(notice(0)), STAGE_IDENTIFIED);
	assert_int_equal(notice(0)->components.n, 1);
	assert_done(post("{'title':'A','text':'3','ended':true}"));
	int64_t ended_wall_ms = now_wall_ms;
	snprintf(body, sizeof(body), "{'notice':'%s','text':'The cause'}",
		id_format(&notice(0)->id, id));
	assert_done(post(body));
	assert_int_equal(notice(0)->ended_wall_ms, ended_wall_ms);
	assert_int_equal(status_text_stage(notice(0), 2), STAGE_RESOLVED);
	assert_done(edit(0, "{'update':1,'stage':'investigating'}"));
	assert_int_equal(notice(0)->ended_wall_ms, ended_wall_ms);
	assert_done(edit(0, "{'update':4,'stage':'monitoring','components':[]}"));
	assert_int_equal(notice(0)->ended_wall_ms, UNSET);
	assert_int_equal(notice(0)->components.n, 0);
	assert_done(edit(0, "{'update':2,'text':'2'}"));
	assert_int_equal(text(0, 1)->edited_wall_ms, UNSET);

	assert_done(post("{'title':'B','text':'1'}"));
	assert_has(edit(1, "{'title':'A'}"), "another unresolved notice");
	assert_has(edit(1, "{'text':'x'}"), "accepted: 1 to 1");
	assert_has(edit(1, "{'update':2,'text':'x'}"), "accepted: 1 to 1");
	assert_has(post("{'title':'B','text':'x','components':['shop']}"), "accepted: Shop, API");
	assert_has(
		post("{'title':'B','text':'x','stage':'monitoring','ended':true}"), "contradicts");
	assert_has(post("{'text':'x'}"), "either a title");
}

static void no_limit_drops_a_notice_or_keeps_it_open(void **state UNUSED)
{
	json_t *in = parse("{'title':'Old','text':'x','ended':true}");

	for (int i = 0; i < STATUS_TEXTS_MAX; i++)
		assert_done(post("{'title':'A','text':'x'}"));
	assert_has(post("{'title':'A','text':'x'}"), "limit of 50 updates");
	assert_done(post("{'title':'A','text':'x','ended':true}"));
	status_notice_remove(page, notice(0));
	assert_done(post("{'title':'First','text':'x'}"));
	for (size_t n = 2; n <= STATUS_NOTICES_MAX; n++)
		status_notice_post(page, in, now_wall_ms, &problems);
	json_decref(in);
	assert_has(post("{'title':'B','text':'x'}"), "remove an old notice first");
	struct view v = view();
	status_json_write(&out, &v);
	json_t *json = json_loads(buf_text(&out), 0, NULL);
	assert_int_equal(json_array_size(value_at(json, "notices")), 101);
	json_decref(json);
	assert_done(post("{'title':'First','text':'x','ended':true}"));
	v = view();
	buf_reset(&out);
	history_html_write(&out, &v, history_count_parts(page) - 1);
	assert_has(buf_text(&out), ">First</a>");
	assert_has(buf_text(&out), "history-39.html");
	assert_null(strstr(buf_text(&out), "history-41.html"));
}

/* Calls post(), or edit() for notice 0, with N times UNIT in place of the %s in FORMAT. */
static const char *with_repeated(bool edits, const char *format, const char *unit, size_t n)
{
	const char *place = strstr(format, "%s");
	char *body = mem_alloc(strlen(format) + n * strlen(unit)),
	     *end = mempcpy(body, format, (size_t)(place - format));

	while (n-- > 0)
		end = stpcpy(end, unit);
	stpcpy(end, place + 2);
	const char *problem = edits ? edit(0, body) : post(body);
	free(body);
	return problem;
}

static void long_texts_fit(void **state UNUSED)
{
	assert_done(with_repeated(false, "{'title':'%s','text':'x'}", "a", 80));
	assert_done(with_repeated(true, "{'update':1,'text':'%s'}", "a", 1000));
	assert_done(with_repeated(true, "{'title':'%s'}", "障", 80));
	status_notice_remove(page, notice(0));

	json_t *announced = news_baseline(page);
	assert_done(with_repeated(false, "{'title':'A','text':'%sOLD'}", "害", 3000));
	assert_done(with_repeated(false, "{'title':'A','text':'%sNEW'}", "障", 3000));
	struct view v = view();
	status_html_write(&out, &v);
	assert_has(buf_text(&out), "障 …</p><p><a href=incident-");
	assert_null(strstr(buf_text(&out), "NEW"));
	notice_html_write(&out, &v, notice(0));
	assert_has(buf_text(&out), "障NEW");
	struct news news;
	news_collect(&v, 1, announced, &news);
	assert_has(buf_text(&news.text), "障NEW");
	assert_null(strstr(buf_text(&news.text), "OLD"));
	news_clear(&news);
	json_decref(announced);
}

static void the_texts_have_limits_in_all(void **state UNUSED)
{
	const size_t most = STATUS_TEXT_MAX_BYTES;

	assert_done(post("{'title':'First','text':'x','ended':true}"));
	for (size_t i = 0; i < STATUS_NOTICE_MAX_BYTES / most; i++)
		assert_done(with_repeated(false, "{'title':'A','text':'%s'}", "a", most));
	assert_has(post("{'title':'A','text':'x'}"), "more than 50000 bytes");
	json_t *in =
		json_pack("{s:s, s:s, s:b}", "title", "Old", "text", text(1, 0)->text, "ended", 1);
	for (size_t i = 1; i < (STATUS_PAGE_MAX_BYTES - STATUS_NOTICE_MAX_BYTES) / most; i++)
		status_notice_post(page, in, now_wall_ms, &problems);
	assert_done(with_repeated(false, "{'title':'A','text':'%s','ended':true}", "a", most));
	assert_has(post("{'title':'B','text':'x'}"), "more than 5000000 bytes");
	assert_has(edit(0, "{'update':1,'text':'xx'}"), "more than 5000000 bytes");
	assert_done(edit(0, "{'update':1,'text':'y'}"));
	json_decref(in);
}

static void assert_subject(json_t **announced, const char *subject)
{
	struct view v = view();
	struct news news;

	news_collect(&v, 1, *announced, &news);
	assert_string_equal(buf_text(&news.subject), subject);
	json_decref(*announced);
	*announced = json_incref(news.announced);
	news_clear(&news);
}

static void the_subject_names_the_news(void **state UNUSED)
{
	json_t *announced = news_baseline(page);
	char id[ID_TEXT_SIZE], body[200];

	json_object_set_new(json_object_get(announced, "down"), "Shop", json_true());
	assert_done(post("{'title':'A','text':'x'}"));
	assert_subject(&announced, "[ACME] A, and 1 more update");
	assert_done(post("{'title':'A','text':'x','ended':true}"));
	assert_subject(&announced, "[ACME] Resolved: A");
	snprintf(body, sizeof(body), "{'notice':'%s','text':'The cause'}",
		id_format(&notice(0)->id, id));
	assert_done(post(body));
	assert_subject(&announced, "[ACME] Update: A");
	json_decref(announced);
}

static bool feed_resolves(int64_t to_wall_ms)
{
	struct view v = view();

	past.component[0].outage[0] =
		(struct interval){to_wall_ms / 1000 - 600, to_wall_ms / 1000, true};
	past.component[0].n_outages = 1;
	buf_reset(&out);
	status_atom_write(&out, &v);
	past.component[0].n_outages = 0;
	return strstr(buf_text(&out), "Resolved: outage affecting Shop") != NULL;
}

static void a_recovery_waits_for_the_incident_of_its_component(void **state UNUSED)
{
	assert_done(post("{'title':'A','text':'x','components':['Shop']}"));
	int64_t began_wall_ms = text(0, 0)->at_wall_ms;
	json_t *announced = news_baseline(page);
	json_object_set_new(json_object_get(announced, "down"), "Shop", json_true());

	assert_subject(&announced, "[ACME] ");
	assert_false(feed_resolves(began_wall_ms + 1000));
	assert_true(feed_resolves(began_wall_ms - 1000));

	assert_done(post("{'title':'A','text':'x','ended':true}"));
	assert_subject(&announced, "[ACME] Resolved: A, and 1 more update");
	assert_true(feed_resolves(began_wall_ms + 1000));
	json_decref(announced);
}

static void only_history_may_name_a_former_component(void **state UNUSED)
{
#define LEGACY(stage)                                                                                                                  \
	PAGE ",'incidents':[{'title':'Old','components':['Legacy'],'updates':[{'at':'2026-12-01T10:00:00Z','text':'1','stage':'" stage \
	     "'}]}]"
	assert_has(apply(LEGACY("identified")), "no component 'Legacy'");
	assert_done(apply(LEGACY("resolved")));
	assert_string_equal(notice(0)->components.item[0], "Legacy");
}

static void a_notice_follows_a_rename_and_outlives_a_removal(void **state UNUSED)
{
	assert_done(post("{'title':'A','text':'x','components':['Shop','API']}"));
	assert_done(apply(
		"{'name':'acme','components':[{'name':'Other','services':['c']},{'name':'Store','services':['a']}]"));
	assert_string_equal(notice(0)->components.item[0], "Store");
	assert_string_equal(notice(0)->components.item[1], "API");
	assert_done(edit(0, "{'components':['API']}"));
}

#define FIRST            "{'at':'2026-12-01T10:00:00Z','text':'1','stage':'investigating'}"
#define IN_FILE(updates) PAGE ",'incidents':[{'title':'Old','updates':[" updates "]}]"

static void a_file_adds_and_edits_but_removes_nothing(void **state UNUSED)
{
	assert_done(post("{'title':'New','text':'x'}"));
	json_t *announced = news_baseline(page);
	assert_done(apply(
		IN_FILE(FIRST ",{'at':'2026-12-01T11:00:00Z','text':'2','stage':'resolved'}")));
	struct id id = notice(0)->id;
	assert_done(apply(IN_FILE(FIRST)));
	assert_int_equal(text(0, 0)->edited_wall_ms, UNSET);
	assert_done(apply(IN_FILE("{'at':'2026-12-01T10:00:00Z','text':'One'}")));
	assert_true(
		page->notices.n == 2 && notice(0)->texts.n == 2 && id_equal(&id, &notice(0)->id));
	assert_string_equal(text(0, 0)->text, "One");
	assert_int_equal(status_notice_stage(notice(0)), STAGE_RESOLVED);
	assert_has(apply(IN_FILE(FIRST ",{'at':'2026-12-01T10:30:00Z','text':'x'}")), "older than");
	assert_has(apply(IN_FILE(FIRST "," FIRST)), "after that of the previous");
	assert_has(apply(IN_FILE("{'at':'2027-01-01T00:00:00Z','text':'x'}")), "not in the future");
	assert_has(apply(IN_FILE("")), "at least one");
	assert_has(apply(IN_FILE(FIRST "]},{'title':'Twin','updates':[" FIRST)), "twice");

	struct view v = view();
	struct news news;
	news_collect(&v, 1, announced, &news);
	assert_int_equal(news.n, 0);
	news_clear(&news);
	json_decref(announced);
}

#define UPDATE(time, text)  "{'at':'2026-12-01T" time ":00Z','text':'" text "'}"
#define RESOLVED(time)      "{'at':'2026-12-01T" time ":00Z','text':'2','stage':'resolved'}"
#define AT_MS(hour, minute) (INT64_C(1796083200000) + ((hour)*60 + (minute)) * INT64_C(60000))

/* Applies a file whose only incident has ID and UPDATES. */
static const char *apply_with_id(const struct id *id, const char *updates)
{
	char text[ID_TEXT_SIZE], file[600];

	snprintf(file, sizeof(file), PAGE ",'incidents':[{'id':'%s','title':'Old','updates':[%s]}]",
		id_format(id, text), updates);
	return apply(file);
}

static void a_file_corrects_times(void **state UNUSED)
{
	assert_done(apply(IN_FILE(
		FIRST "," RESOLVED("11:00") "]},{'title':'Other','updates':[" RESOLVED("09:30"))));
	struct id id = notice(1)->id;
	for (int i = 0; i < 2; i++)
		assert_done(apply(IN_FILE(UPDATE("09:00", "1") "," RESOLVED("11:00"))));
	assert_true(
		page->notices.n == 2 && notice(0)->texts.n == 2 && id_equal(&id, &notice(0)->id));
	assert_int_equal(text(0, 0)->at_wall_ms, AT_MS(9, 0));
	assert_int_equal(text(0, 0)->edited_wall_ms, now_wall_ms);
	assert_int_equal(text(0, 1)->edited_wall_ms, UNSET);

	assert_done(apply(IN_FILE(UPDATE("09:00", "1") "," RESOLVED("12:00"))));
	assert_int_equal(notice(0)->texts.n, 2);
	assert_int_equal(notice(0)->ended_wall_ms, AT_MS(12, 0));
	assert_has(apply(IN_FILE(UPDATE("08:00", "One") "," RESOLVED("12:00"))), "older than");
	assert_has(apply_with_id(&id, UPDATE("13:00", "1")), "change the order");

	assert_done(apply_with_id(&id, UPDATE("12:00", "1") "," RESOLVED("15:00")));
	assert_true(notice(1)->texts.n == 2 && id_equal(&id, &notice(1)->id));
	assert_string_equal(text(1, 0)->text, "1");
	assert_int_equal(text(1, 0)->at_wall_ms, AT_MS(12, 0));
	assert_int_equal(notice(1)->ended_wall_ms, AT_MS(15, 0));
}

static void a_file_says_whether_an_incident_has_recurred(void **state UNUSED)
{
	char id[ID_TEXT_SIZE];

	assert_done(apply(IN_FILE(RESOLVED("10:00"))));
	assert_has(apply(IN_FILE(RESOLVED("11:00"))), id_format(&notice(0)->id, id));
	assert_done(apply_with_id(&notice(0)->id, RESOLVED("11:00")));
	assert_true(page->notices.n == 1 && notice(0)->texts.n == 1);
	assert_done(apply(
		IN_FILE(RESOLVED("12:00") "]},{'title':'Old','updates':[" RESOLVED("11:00"))));
	assert_int_equal(page->notices.n, 2);
	assert_int_equal(notice(0)->ended_wall_ms, AT_MS(11, 0));
}

static void a_repeated_text_corrects_no_time(void **state UNUSED)
{
	assert_done(apply(IN_FILE(UPDATE("10:00", "1") "," UPDATE("11:00", "1"))));
	assert_done(apply(IN_FILE(UPDATE("11:00", "1"))));
	assert_true(page->notices.n == 1 && notice(0)->texts.n == 2);
	assert_int_equal(text(0, 0)->at_wall_ms, AT_MS(10, 0));
}

static void an_update_is_mailed_and_an_edit_is_not(void **state UNUSED)
{
	json_t *announced = news_baseline(page);
	char name[NOTICE_FILE_SIZE];
	struct news news, later;

	assert_done(post(
		"{'title':'<A>','text':'- **b**','format':'markdown','stage':'identified','components':['API']}"));
	struct view v = view();
	news_collect(&v, 1, announced, &news);
	char *link =
		mem_printf("<a href=\"https://s.example/%s\">", notice_file_name(notice(0), name));
	assert_has(buf_text(&news.text), name);
	assert_has(buf_text(&news.text), "\n- b\n\nAffected: API\n");
	assert_has(buf_text(&news.html), ">&lt;A&gt;</h2><p>Identified · ");
	assert_has(buf_text(&news.html),
		"</p><ul><li><strong>b</strong></li></ul><p>Affected: API</p>");
	assert_has(buf_text(&news.html), link);
	status_atom_write(&out, &v);
	assert_has(buf_text(&out), "&lt;ul&gt;&lt;li&gt;&lt;strong&gt;b");
	assert_has(buf_text(&out), name);

	assert_done(edit(0, "{'update':1,'text':'c','stage':'resolved','title':'B'}"));
	v = view();
	news_collect(&v, 1, news.announced, &later);
	assert_int_equal(later.n, 0);
	news_clear(&news);
	news_clear(&later);
	json_decref(announced);
	free(link);
}

static void a_day_names_only_the_notices_about_its_component(void **state UNUSED)
{
	int64_t now_s = NOW_MS / 1000;

	past.component[0] =
		(struct past_component){.outage = {{now_s, now_s + 30, true}}, .n_outages = 1};
	past.component[1] = (struct past_component){
		.outage = {{now_s + 9000, now_s + 9900, true}}, .n_outages = 1};
	assert_done(post("{'title':'Unnamed','text':'x','ended':true}"));
	assert_done(post("{'title':'Named','text':'x','components':['API']}"));
	struct view v = view();
	for (size_t i = 0; i < 2; i++) {
		buf_reset(&out);
		notices_put_titles(&(struct html_writer){.out = &out, .v = &v}, i, now_s - 3600,
			now_s + 36000);
		assert_string_equal(buf_text(&out), i == 0 ? " · Unnamed" : " · Named");
	}
}

/* Version 0.3.0 wrote the sample: a page from its API, and the notices in its status.json and its feed. released_objects opens its store. */
static void released_notices_read_as_before(void **state UNUSED)
{
	json_t *sample = json_load_file("tests/unit/notices-0.3.0.json", 0, NULL), *item;
	size_t i;

	commit(read_page(json_incref(value_at(sample, "page"))));
	json_t *stored = schema_encode(&status_page_schema, SCHEMA_WIRE, page);
	assert_true(json_equal(value_at(stored, "notices"), value_at(sample, "page.notices")));
	now_wall_ms = notice(0)->ended_wall_ms;
	struct view v = view();
	status_atom_write(&out, &v);
	assert_int_equal(json_array_size(json_object_get(sample, "feed.atom")), 2);
	json_array_foreach (json_object_get(sample, "feed.atom"), i, item) {
		char *entry =
			mem_printf("%s<link href=\"%sincident-", json_string_value(item), v.url);
		assert_has(buf_text(&out), entry);
		free(entry);
	}

	buf_reset(&out);
	status_json_write(&out, &v);
	json_t *json = json_loads(buf_text(&out), 0, NULL);
	json_array_foreach (value_at(json, "notices"), i, item) {
		json_object_del(json_array_get(value_at(item, "texts"), 1), "stage");
		json_object_del(item, "stage");
		json_object_del(item, "url");
		json_object_del(item, "components");
	}
	assert_true(json_equal(value_at(json, "notices"), json_object_get(sample, "status.json")));

	buf_reset(&out);
	status_html_write(&out, &v);
	assert_has(buf_text(&out), "We *are* looking.\n- one\n- [two](https://a.example/)");
	assert_has(buf_text(&out), "Fixed &amp; done.");
	json_decref(json);
	json_decref(stored);
	json_decref(sample);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(stages_follow_posts_and_edits),
		TEST(no_limit_drops_a_notice_or_keeps_it_open),
		TEST(long_texts_fit),
		TEST(the_texts_have_limits_in_all),
		TEST(the_subject_names_the_news),
		TEST(a_recovery_waits_for_the_incident_of_its_component),
		TEST(only_history_may_name_a_former_component),
		TEST(a_notice_follows_a_rename_and_outlives_a_removal),
		TEST(a_file_adds_and_edits_but_removes_nothing),
		TEST(a_file_corrects_times),
		TEST(a_file_says_whether_an_incident_has_recurred),
		TEST(a_repeated_text_corrects_no_time),
		TEST(an_update_is_mailed_and_an_edit_is_not),
		TEST(a_day_names_only_the_notices_about_its_component),
		TEST(released_notices_read_as_before),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
