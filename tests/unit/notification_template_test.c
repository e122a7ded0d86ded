// SPDX-License-Identifier: MIT
/* Templates for people: what their names stand for, who may see it, and that no value becomes markup, a header or a command. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/messages/notification_template.h"
#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/mail.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ALERT(type, more)                                                                          \
	"{\"type\":\"" type "\",\"timestamp\":\"2026-11-21T18:40:00Z\",\"data\":{\"id\":"          \
	"\"01000000-0000-0000-0000-000000000001\",\"case\":\"K7F-2QX\",\"organization\":\"acme\"," \
	"\"kind\":\"down\",\"severity\":\"critical\",\"state\":\"open\",\"started_at\":"           \
	"\"2026-11-21T18:30:00Z\",\"ended_at\":\"2026-11-21T18:33:18Z\","                          \
	"\"closed_at\":\"2026-11-21T18:38:18Z\",\"url\":"                                          \
	"\"https://q.example/alerts/K7F-2QX\",\"acknowledged_by\":\"jane\",\"labels\":{\"team\":"  \
	"\"web\"},\"reason\":{\"code\":\"tcp.refused\",\"text\":\"connection refused by "          \
	"10.0.0.7:443\"},\"monitor\":{\"name\":\"shop <b>&\\r\\nBcc: x@y.z\",\"target\":"          \
	"\"https://shop.example.com/\",\"memo\":\"one\\ntwo\"}" more "}}"

static const char
	opened[] = ALERT("alert.opened", ""),
	closed[] = ALERT("alert.closed", ""),
	notice[] = "{\"type\":\"coordinator.degraded\",\"data\":{\"store\":\"state\"}}",
	digest[] = "{\"type\":\"alerts.digest\",\"data\":{\"count\":3,\"more\":1,\"groups\":"
		   "{\"opened\":{\"alerts\":3,\"down\":3,\"critical\":0}},\"alerts\":["
		   "{\"event\":\"opened\",\"case\":\"A\",\"url\":\"https://q/A\",\"monitor\":{"
		   "\"name\":\"one\"}},{\"event\":\"opened\",\"case\":\"B\",\"monitor\":{"
		   "\"name\":\"two\"}}]}}";

static char *fill(
	const char *body, const char *template, int audience, enum notification_place place)
{
	struct notification_style style = {.audience = audience};
	struct notification *b = notification_new(body, &style);
	assert_non_null(b);
	char *out = notification_fill(b, template, place);
	notification_free(b);
	return out;
}

static void names_have_values(void **state UNUSED)
{
	static const struct {
		const char *body, *template, *operator, * customer;
	} table[] = {
		{opened, "{{case}} {{kind}} {{severity}} {{organization}} {{label.team}}",
			"K7F-2QX down critical acme web", "K7F-2QX down critical acme web"},
		{opened, "{{#opened}}new{{/opened}}{{#closed}}over{{/closed}}", "new", "new"},
		{closed, "{{#closed}}over after {{duration}}{{/closed}}", "over after 3m 18s",
			"over after 3m 18s"},
		{opened, "x{{by}} {{memo}} {{url}}",
			"xjane one\ntwo https://q.example/alerts/K7F-2QX", "x"},
		{opened, "\n{{#closed}}x{{/closed}}\n {{case}}\n\n", "K7F-2QX", "K7F-2QX"},
		{opened, "{{reason}}", "connection refused by 10.0.0.7:443",
			"the connection was refused"},
		{opened, "{{since}}", "2026-11-21 18:30:00 UTC", "2026-11-21 18:30:00 UTC"},
		{opened, "{{#rows}}{{#critical}}{{label}}{{/critical}}.{{/rows}}",
			"Target.Reason.Severity.Case.Memo.", "Target.Reason.Severity.Case."},
		{digest, "{{count}}: {{#alerts}}{{monitor}} {{case}} {{url}};{{/alerts}} {{more}}",
			"3: one A https://q/A;two B ; 1", "3: one A ;two B ; 1"},
		/* The usual text has to do. */
		{digest, "{{monitor}} is down", NULL, NULL},
		{opened, "{{probe}}\n", NULL, NULL},
		{opened, NULL, NULL, NULL},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		for (int audience = 0; audience < 2; audience++) {
			const char *expected = audience ? table[i].customer : table[i].operator;
			char *text = fill(
				table[i].body, table[i].template, audience, NOTIFICATION_PLAIN);
			if (expected)
				assert_string_equal(text, expected);
			else
				assert_null(text);
			free(text);
		}
	assert_null(fill(notice, "{{headline}}", NOTIFICATION_FOR_OPERATORS, NOTIFICATION_PLAIN));
}

static void mistakes_are_reported(void **state UNUSED)
{
	static const struct {
		const char *template, *expected;
	} table[] = {
		{"{{monitor}}{{#alerts}}{{event}}{{monitor}}{{/alerts}}{{label.x}}", NULL},
		{"{{#rows}}{{label}}{{.}}{{/rows}}", NULL},
		{"a\n {{moniter}}", "line 2, column 2: 'moniter' is not a known name, did you mean "
				    "'monitor'?"},
		{"{{label}}", "line 1, column 1: 'label' is not a known name"},
		{"{{#x}}", "line 1, column 1: {{#x}} has no {{/x}}"},
		{"a\001", "has a control character"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct problems problems = {0};
		notification_check_template(table[i].template, "channels[0]", "text", &problems);
		assert_int_equal(problems.total, table[i].expected != NULL);
		if (!table[i].expected)
			continue;
		assert_string_equal(problems.item[0].path, "channels[0].text");
		if (!strstr(problems.item[0].message, table[i].expected))
			assert_string_equal(problems.item[0].message, table[i].expected);
	}
}

/* A name with markup, a header and a line break stays a text everywhere. */
static void values_stay_texts(void **state UNUSED)
{
	char *html = fill(opened, "<p title=\"{{monitor}}\">", 0, NOTIFICATION_HTML);
	assert_string_equal(html, "<p title=\"shop &lt;b&gt;&amp;  Bcc: x@y.z\">");
	free(html);
	static char from[] = "a@b.example", *to_list[] = {from};
	const struct strings to = {.item = to_list, .n = 1};
	struct notification_style style = {0};
	struct notification *b = notification_new(opened, &style);
	struct mail mail = {
		.from = from, .to = &to, .key = "1", .subject = "{{monitor}}\nBcc: x@y.z"};
	char *text = mail_compose(&mail, b);
	assert_null(strstr(text, "\nBcc"));
	free(text);
	notification_free(b);
}

/* The text that a chat gets, of at most MAX characters. */
static char *chat(const char *template, size_t max)
{
	char *own = mem_strdup(template);
	struct notification_style style = {.text = own};
	struct chat_markup markup = chat_markdown;
	struct notification *b =
		notification_new(ALERT("alert.opened", ",\"observed\":{}"), &style);
	markup.max_chars = max;
	char *text = chat_text(b, &markup);
	notification_free(b);
	free(own);
	return text;
}

static void chats_cut_between_characters(void **state UNUSED)
{
	static const struct {
		const char *template;
		size_t max;
		const char *expected;
	} table[] = {
		{"**{{monitor}}**", 100, "**shop \\<b\\>&  Bcc: x@\u200by.z**"},
		{"**{{case}}**", 8, "**K7F-2…"},
		{"日本日本", 4, "日本日本"},
		{"日本日本", 3, "日本…"},
		{"see {{url}}", 100, "see https://q.example/alerts/K7F-2QX"},
		{"see {{url}}", 20, "see …"},
		{"see https://x.example/{{case}} now", 20, "see …"},
		{"see https://x.example/{{case}} now", 32, "see https://x.example/K7F-2QX n…"},
		{"{{monitor}}", 6, "shop …"},
		{"{{monitor}}", 7, "shop …"},
		{"{{monitor}}", 8, "shop \\<…"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = chat(table[i].template, table[i].max);
		assert_string_equal(text, table[i].expected);
		free(text);
	}
}

/* docs/templates.md explains each name, and no other. */
static void the_page_has_all_names(void **state UNUSED)
{
	static char page[100000];
	FILE *file = fopen("docs/templates.md", "re");
	assert_non_null(file);
	page[fread(page, 1, sizeof(page) - 1, file)] = '\0';
	(void)fclose(file);
	char *table = strstr(page, "| `headline`");
	assert_non_null(table);
	*strstr(table, "\n\n") = '\0';
	for (size_t i = 0; notification_names[i]; i++) {
		char quoted[80];
		snprintf(quoted, sizeof(quoted), "`%s`", notification_names[i]);
		if (!strstr(table, quoted))
			fail_msg("docs/templates.md does not explain %s", quoted);
	}
	for (char *at = table; (at = strchr(at, '`')); at = strchr(at + 1, '`') + 1) {
		char *name = mem_printf("%.*s", (int)strcspn(at + 1, "`"), at + 1);
		size_t i = 0;
		while (notification_names[i] && strcmp(notification_names[i], name) != 0)
			i++;
		if (!notification_names[i] && strcmp(name, "label.NAME") != 0)
			fail_msg("docs/templates.md explains %s, which does not exist", name);
		free(name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(names_have_values),
		cmocka_unit_test(mistakes_are_reported),
		cmocka_unit_test(values_stay_texts),
		cmocka_unit_test(chats_cut_between_characters),
		cmocka_unit_test(the_page_has_all_names),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
