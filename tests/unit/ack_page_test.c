// SPDX-License-Identifier: MIT
/* What the page behind the link in a message says in each state of the alert, to whom, and in which language. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/pages/ack_page.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

#define ALERT(state, more)                                                                         \
	"{\"id\":\"1\",\"case\":\"K7F-2QX\",\"kind\":\"down\",\"severity\":\"critical\","          \
	"\"state\":\"" state                                                                       \
	"\",\"monitor\":{\"name\":\"<b>shop\",\"target\":\"https://shop.example.com/?a=1&b\"},"    \
	"\"started_at\":\"2026-11-21T18:30:49Z\",\"url\":\"https://q.example/alerts/"              \
	"K7F-2QX\"," more "\"votes\":[]}"
#define OPEN ALERT("open", "")
#define TAKEN(by)                                                                                  \
	ALERT("acknowledged",                                                                      \
		"\"acknowledged_by\":\"" by "\",\"acknowledged_at\":\"2026-11-21T18:40:00Z\",")
#define RESPONSE "\"observed\":{\"body_excerpt\":\"<h1>No database\",\"excerpt_public\":true},"
#define PRIVATE  "\"observed\":{\"body_excerpt\":\"<h1>No database\"},"
#define OVER     ALERT("closed", "\"closed_at\":\"2026-11-21T18:34:07Z\",")

enum { EN, JA };

static const struct {
	int language;
	bool customer;
	const char *alert;
	const char *has[5], *lacks[3];
} cases[] = {
	{EN, false, OPEN,
		{"<h1>&lt;b&gt;shop has been down since ", "18:30 UTC</h1>", "<button",
			"acknowledges the alert K7F-2QX:", "?a=1&amp;b"},
		{"<b>", "<script", "It was acknowledged at"}},
	{JA, false, OPEN, {"lang=\"ja\"", "対応を始める</button>", "アラートK7F-2QXを"}, {"<b>"}},
	{EN, false, TAKEN("ken (link)"), {"<p>You acknowledged it at ", "18:40 UTC."}, {"<button"}},
	{EN, false, TAKEN("<i>"), {"<p>&lt;i&gt; acknowledged it at ", "18:40 UTC."},
		{"<button", "<i>"}},
	{JA, false, TAKEN("yuki"), {"<p>yukiが対応中です（", "18:40 UTCから）。"}, {"<button"}},
	{EN, true, TAKEN("yuki"), {"<p>It was acknowledged at "}, {"yuki", "q.example"}},
	{EN, false, OVER, {"&lt;b&gt;shop works again, after 3m 18s", "<p>The alert is closed."},
		{"<button"}},
	{JA, true, OVER, {"<p>このアラートは終了しました。"}, {"<button", "q.example"}},
	{EN, false, ALERT("open", RESPONSE), {"&lt;h1&gt;No database"}, {"<h1>No database"}},
	{EN, false, ALERT("open", PRIVATE), {"<button"}, {"No database"}},
	{EN, false, ALERT("closed", RESPONSE), {"<p>The alert is closed."}, {"No database"}},
	{EN, false, NULL, {"This link no longer works"}, {"<button", "<dl"}},
	{JA, false, NULL, {"このリンクは無効です"}, {"<button"}},
};

static void test_page(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *alert = cases[i].alert ? json_loads(cases[i].alert, 0, NULL) : NULL;
		assert_true(alert || !cases[i].alert);
		const struct ack_page page = {
			.language = (enum notification_language)cases[i].language,
			.alert = alert,
			.by = "ken (link)",
			.customer = cases[i].customer};
		char *html = ack_page_html(&page);
		for (size_t k = 0; k < ARRAY_LEN(cases[i].has) && cases[i].has[k]; k++)
			if (!strstr(html, cases[i].has[k]))
				fail_msg("%zu: no \"%s\" in %s", i, cases[i].has[k], html);
		for (size_t k = 0; k < ARRAY_LEN(cases[i].lacks) && cases[i].lacks[k]; k++)
			if (strstr(html, cases[i].lacks[k]))
				fail_msg("%zu: \"%s\" in %s", i, cases[i].lacks[k], html);
		free(html);
		json_decref(alert);
	}
}

#define OF_CASE(id, state, more)                                                                   \
	"{\"id\":\"1\",\"case\":\"" id "\",\"kind\":\"down\",\"severity\":\"critical\","           \
	"\"state\":\"" state "\",\"monitor\":{\"name\":\"<b>" id "\",\"target\":\"t\"}," more      \
	"\"started_at\":\"2026-11-21T18:30:49Z\",\"votes\":[]}"

/* Who is needed comes first, and each alert has a form of its own. */
static void test_list(void **state UNUSED)
{
	static const char text[] = "[" OF_CASE("TAK-EN1", "acknowledged",
		"\"acknowledged_by\":\"yuki\",\"acknowledged_at\":\"2026-11-21T18:40:"
		"00Z\",") "," OF_CASE("OPE-N11", "open", "") "," OF_CASE("OPE-N22", "open", "") "]";
	json_t *list = json_loads(text, 0, NULL);
	assert_non_null(list);
	struct ack_page page = {.list = list, .over = 4, .by = "ken (link)", .secret = "5ec4e7"};
	char *html = ack_page_html(&page);
	const char *first = strstr(html, "action=\"/ack/5ec4e7/OPE-N11\""),
		   *second = strstr(html, "action=\"/ack/5ec4e7/OPE-N22\""),
		   *taken = strstr(html, "yuki acknowledged it at ");
	if (!first || !second || !taken || !(first < second && second < taken) ||
		!strstr(html, "These alerts are not acknowledged") ||
		!strstr(html, "Closed alerts: 4<") || strstr(html, "<b>") ||
		strstr(html, "/TAK-EN1"))
		fail_msg("%s", html);
	free(html);
	json_array_remove(list, 2);
	json_array_remove(list, 1);
	page.customer = true;
	html = ack_page_html(&page);
	if (!strstr(html, "All of these alerts are acknowledged or closed") ||
		strstr(html, "<button") || strstr(html, "yuki"))
		fail_msg("%s", html);
	free(html);
	json_decref(list);
}

static void test_buttons(void **state UNUSED)
{
	json_t *alert = json_loads(OPEN, 0, NULL), *list = json_pack("[O]", alert);
	for (int i = 0; i < 8; i++) {
		const struct ack_page page = {.alert = i & 1 ? alert : NULL,
			.list = i & 1 ? NULL : list,
			.causes = i & 2,
			.not_stored = i & 4,
			.secret = "s",
			.by = "ken (link)"};
		char *html = ack_page_html(&page);
		assert_int_equal(
			strstr(html, "value=\"" ACK_PAGE_CAUSES "\"") != NULL, page.causes);
		assert_int_equal(strstr(html, "Try again") != NULL, page.not_stored);
		free(html);
	}
	json_decref(list);
	json_decref(alert);
}

static char *page_with_memo(const char *memo, bool customer)
{
	json_t *alert = json_loads(
		ALERT("open",
			"\"reason\":{\"code\":\"http.status\",\"text\":\"status 503 from http://t.example/\"},"),
		0, NULL);
	json_object_set_new(json_object_get(alert, "monitor"), "memo", json_string(memo));
	char *html = ack_page_html(&(struct ack_page){
		.alert = alert, .by = "ken (link)", .customer = customer, .causes = true});
	json_decref(alert);
	return html;
}

#define LINK(url) "<a rel=\"noreferrer\" href=\"" url "\">" url "</a>"

static void test_runbook(void **state UNUSED)
{
	static const char *const memos[][2] = {
		{"See https://w.example/a?b=1&c#d.",
			"See " LINK("https://w.example/a?b=1&amp;c#d") ".<"},
		{"(http://w.example)\nthen", "(" LINK("http://w.example") ")\nthen<"},
		{"手順はhttps://w.example/aです", "手順は" LINK("https://w.example/a") "です<"},
		{"https://w.example/\"><b>", LINK("https://w.example/") "&quot;&gt;&lt;b&gt;<"},
		{"javascript:x ftp://w.example https://.",
			">javascript:x ftp://w.example https://.<"},
	};
	for (size_t i = 0; i < ARRAY_LEN(memos); i++) {
		char *html = page_with_memo(memos[i][0], false);
		if (!strstr(html, memos[i][1]))
			fail_msg("%zu: %s", i, html);
		free(html);
		html = page_with_memo(memos[i][0], true);
		if (strstr(html, "w.example") || strstr(html, "Runbook"))
			fail_msg("%zu, for a customer: %s", i, html);
		free(html);
	}
}

static void test_order(void **state UNUSED)
{
	static const char *const parts[] = {"status 503 from http://t.example/<",
		"<button class=\"primary\"", "Runbook", "<dl>", "<button name="};
	char *html = page_with_memo("Restart it", false);
	const char *at = html;
	for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
		const char *found = strstr(html, parts[i]);
		if (!found || found < at || strstr(found + 1, parts[i]))
			fail_msg("\"%s\" is missing, misplaced or repeated in %s", parts[i], html);
		at = found;
	}
	free(html);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_page),
		cmocka_unit_test(test_buttons), cmocka_unit_test(test_list),
		cmocka_unit_test(test_runbook), cmocka_unit_test(test_order)};
	setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
