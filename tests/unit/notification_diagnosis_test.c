// SPDX-License-Identifier: MIT
/* The rows about regions, changes and the response: who gets them, and what gives way to a limit. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/alert_samples.h"
#include "coordinator/messages/notification_template.h"
#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/pager.h"
#include "coordinator/notify/channels/sms_text.h"
#include "quorate/attr.h"

#define LINK "https://q.example/ack/0123456789abcdef0123456789abcdef"

// clang-format off
#define TWO_DOWN VOTES("down", "down", "up")
#define REGIONS  ",'regions':{'failing':['paris','tokyo'],'working':['ohio'],'pending':['lima','perth']}"
#define IN_TWO   "'regions':['paris','tokyo'],'all_regions':5"
#define MOVED    "{'what':'address','from':'10.0.0.12','to':'10.0.0.99'," IN_TWO "}"
#define HOSTILE  "{'what':'redirect','to':'https://x.example/<!channel>@everyone'," IN_TWO "}"
#define EDITED   "{'what':'edit','options':['timeout'],'before_ms':5000," IN_TWO "}"
#define RESPONSE "'observed':{'title':'Busy <!here> @everyone','address':'[2001:db8::1]:443','address_count':2,'body_excerpt':'pool <!here> exhausted','response_headers':[{'name':'Via','value':'1.1 inner'},{'name':'X-Served-By','value':'inner-3'},{'name':'X-Cache','value':'MISS from inner'},{'name':'Cache-Status','value':'inner; hit'},{'name':'CF-Ray','value':'8f1-NRT'}]}"
#define PATHS    "'paths':{'failing':{'probe':'tokyo-1','region':'tokyo','address':'192.0.2.1','port':443,'hops':[{'address':'198.18.0.1'},{'address':'<!here>@everyone'}]}}"
#define OTHER_ROWS \
	"'reason':{'code':'tcp.timeout'}," PATHS "," \
	"'kind':'regional','organization':'acme','url':'https://q.example/alerts/K7F-2QX','holds_back':['wiki'],'certificate':{'name':'c'}," \
	"'comments':[{'by':'anna','text':'db2'}],'closed_by':'anna','monitor':{'target':'https://shop.example/','service':'s','memo':'m'}," \
	"'observed':{'failed_requests':[{'url':'u','error':'e'}]},'votes':[{'region':'a','second_opinion':{'state':'confirms'}},{'region':'b','second_opinion':{'state':'overrules'}}]"
#define TRACED(region) "down", "tcp.timeout", "timed out", TWO_DOWN REGIONS \
	",'paths':{'failing':{'region':'" region "','address':'10.0.0.12','port':443,'hops':[]}}"

static const struct sample still_stops = {TRACED("tokyo")}, works_again = {TRACED("ohio")};
static const struct sample plain = {STATUS_503, TWO_DOWN},
	diagnosed = {STATUS_503, TWO_DOWN REGIONS ",'changes':[" MOVED "," HOSTILE "," EDITED "]," RESPONSE},
	timed_out = {"down", "tcp.timeout", "no response", TWO_DOWN},
	traced = {"down", "tcp.timeout", "no response", TWO_DOWN ",'observed':{'address':'192.0.2.1:443'}," PATHS},
	traced_elsewhere = {"down", "tcp.timeout", "no response", TWO_DOWN ",'observed':{'address':'192.0.2.2:443'}," PATHS},
	contradicted = {"down", "l3.prohibited", "192.0.2.1:443: rejected, reported by 198.18.9.2", TWO_DOWN "," PATHS},
	named_address = {"down", "tcp.refused", "refused by 192.0.2.1:443", TWO_DOWN ",'observed':{'address':'192.0.2.1:443','address_count':2}"},
	traced_earlier = {STATUS_503, TWO_DOWN "," PATHS},
	regional = {"regional", "http.status", "down only as seen from tokyo",
		"'votes':[{'region':'tokyo','verdict':'down','fate':'counted','reason':'http.status','detail':'status 502, expected 200'}]"};
// clang-format on

typedef struct notification *make_fn(json_t *message, const struct notification_style *style);
static char as_text[] = "{{text}}", as_rows[] = "{{#rows}}{{label}}: {{text}}\n{{/rows}}",
	    as_response[] = "{{response_headers}} | {{response_body}}";

/* Takes MESSAGE. */
static struct notification *make(make_fn *of, json_t *message, struct notification_style style)
{
	json_object_set_new(message, "acknowledge", json_string(LINK));
	struct notification *n = of(message, &style);

	json_decref(message);
	return n;
}

/* Takes MESSAGE. */
static char *chat(
	json_t *message, struct notification_style style, const struct chat_markup *markup)
{
	struct notification *n = make(notification_of, message, style);
	char *text = chat_text(n, markup);

	notification_free(n);
	return text;
}

/* Takes TEXT. PRESENT and ABSENT may be NULL. */
static void assert_text(char *text, const char *present, const char *absent)
{
	if ((present && !strstr(text, present)) || (absent && strstr(text, absent)))
		fail_msg("expected '%s' and no '%s' in: %s", present ? present : "",
			absent ? absent : "", text);
	free(text);
}

static void each_reader_gets_its_rows(void **state UNUSED)
{
	enum { OPENED, RECOVERED };
	const struct {
		const struct sample *sample;
		size_t event;
		struct notification_style style;
		const char *present, *absent;
	} table[] = {
		{&diagnosed, OPENED, {0},
			"\nWhat changed: the address, from 10.0.0.12 to 10.0.0.99 (at least 2 of 5 "
			"regions); a new redirect to ",
			"edited"},
		{&diagnosed, OPENED, {0},
			"\nSeen from: paris, tokyo\nWorks from: ohio\nNo result yet: lima, perth\n",
			"exhausted"},
		{&diagnosed, OPENED, {0},
			"\nPage title: Busy <!here> @everyone\nAddress: [2001:db8::1]:443 (the name has 2 "
			"addresses)\n",
			NULL},
		{&named_address, OPENED, {0}, "refused by 192.0.2.1:443", "Address"},
		{&diagnosed, OPENED, {.audience = NOTIFICATION_FOR_CUSTOMERS}, NULL, "Busy"},
		{&diagnosed, OPENED, {.audience = NOTIFICATION_FOR_CUSTOMERS}, NULL, "2001:db8"},
		{&diagnosed, RECOVERED, {0}, NULL, "Busy"},
		{&plain, OPENED, {0}, "\nSeen from: paris, tokyo\n", "Works from"},
		{&regional, OPENED, {0}, "\nError: status 502, expected 200\n", NULL},
		{&traced, OPENED, {0}, "\nWhere it stops: from tokyo, the last router ", "tokyo-1"},
		{&traced, OPENED, {0}, " on port 443 (at the start of the outage)\n", NULL},
		{&traced, OPENED, {.language = NOTIFICATION_JAPANESE},
			"\n途切れる場所: tokyo からは、", "router"},
		{&traced_elsewhere, OPENED, {0}, "\nWhere it stops: from tokyo to 192.0.2.1, ",
			NULL},
		{&traced_earlier, OPENED, {0}, NULL, "Where it stops"},
		{&contradicted, OPENED, {0}, "reported by 198.18.9.2", "Where it stops"},
		{&traced, RECOVERED, {0}, NULL, "Where it stops"},
		{&traced, OPENED, {.audience = NOTIFICATION_FOR_CUSTOMERS}, NULL, "router"},
		{&still_stops, OPENED, {0}, "Where it stops: from tokyo", NULL},
		{&works_again, OPENED, {0}, "Works from: ohio", "Where it stops"},
		{&diagnosed, RECOVERED, {0}, NULL, "What changed"},
		{&diagnosed, RECOVERED, {0}, NULL, "Works from"},
		{&diagnosed, OPENED, {.language = NOTIFICATION_JAPANESE},
			"\n変化: アドレス（10.0.0.12 → 10.0.0.99）（5リージョン中2以上）、",
			"regions"},
		{&diagnosed, OPENED, {.audience = NOTIFICATION_FOR_CUSTOMERS},
			"What changed: the address (at least 2 of 5 regions)", "10.0.0."},
		{&diagnosed, OPENED, {.text = as_text}, "\nWorks from: ohio\n", NULL},
		{&diagnosed, OPENED, {.text = as_rows}, "\nWorks from: ohio\n", NULL},
		{&diagnosed, OPENED, {.text = as_response},
			"Via: 1.1 inner; X-Served-By: inner-3; X-Cache: MISS from inner; Cache-Status: inner; hit; CF-Ray: 8f1-NRT | pool <!here> exhausted",
			NULL},
		{&diagnosed, OPENED, {.text = as_response, .audience = NOTIFICATION_FOR_CUSTOMERS},
			"CF-Ray: 8f1-NRT", "inner"},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		assert_text(chat(message_of(table[i].sample, &events[table[i].event]),
				    table[i].style, &chat_plain),
			table[i].present, table[i].absent);
}

static void a_target_mentions_nobody(void **state UNUSED)
{
	char *const templates[] = {NULL, as_text, as_rows, as_response};

	for (size_t i = 0; i < ARRAY_LEN(templates); i++) {
		struct notification_style style = {.text = templates[i]};
		assert_text(chat(message_of(&diagnosed, events), style, &chat_slack), NULL, "<!");
		assert_text(chat(message_of(&diagnosed, events), style, &chat_markdown), NULL,
			"@everyone");
		assert_text(chat(message_of(&traced, events), style, &chat_slack), NULL, "<!");
		assert_text(chat(message_of(&traced, events), style, &chat_markdown), NULL,
			"@everyone");
	}
}

static char *short_forms(const struct sample *s, struct notification_style style)
{
	struct notification *n = make(notification_short_of, message_of(s, events), style);
	char *sms = sms_text(n, false), *call = phone_say_alert(n),
	     *all = mem_printf("%s\n%s\n%s\n%s", sms, call, n->subject, n->headline);

	free(sms);
	free(call);
	notification_free(n);
	return all;
}

static void short_forms_do_not_change(void **state UNUSED)
{
	char *const templates[] = {NULL, as_text, as_rows};

	for (size_t i = 0; i < ARRAY_LEN(templates); i++) {
		struct notification_style style = {.text = templates[i]};
		char *before = short_forms(&plain, style), *after = short_forms(&diagnosed, style);
		assert_string_equal(before, after);
		free(before);
		free(after);
		before = short_forms(&timed_out, style);
		after = short_forms(&traced, style);
		assert_string_equal(before, after);
		free(before);
		free(after);
	}
}

static void an_sms_counts_the_regions_that_fail_now(void **state UNUSED)
{
	static const struct sample worse = {STATUS_503, TWO_DOWN
					   ",'regions':{'failing':['ohio','paris','tokyo']}"},
				   better = {
					   STATUS_503, TWO_DOWN ",'regions':{'failing':['paris']}"};

	assert_text(short_forms(&plain, (struct notification_style){0}), "from 2 of 3", NULL);
	assert_text(short_forms(&worse, (struct notification_style){0}), "from 3 of 3", NULL);
	assert_text(short_forms(&better, (struct notification_style){0}), "only from paris", NULL);
}

/* An alert with every row that an open one can have. */
static json_t *fullest_message(void)
{
	json_t *message = message_of(&diagnosed, events), *more = parse("{", OTHER_ROWS, "}");

	json_object_update_recursive(json_object_get(message, "data"), more);
	json_decref(more);
	return message;
}

static void all_rows_fit(void **state UNUSED)
{
	struct notification *n =
		make(notification_of, fullest_message(), (struct notification_style){0});

	notification_add_response(n);
	assert_in_range(n->n, 20, NOTIFICATION_ROWS_MAX);
	notification_free(n);
}

/* The new rows give way first, so a message that fitted without them loses nothing. */
static void the_link_survives_every_limit(void **state UNUSED)
{
	char *whole = chat(message_of(&plain, events), (struct notification_style){0}, &chat_plain);
	struct chat_markup markup = chat_plain;

	for (markup.max_chars = 450; markup.max_chars < 1000; markup.max_chars += 7)
		for (int has_template = 0; has_template <= 1; has_template++) {
			char *text = chat(fullest_message(),
				(struct notification_style){.text = has_template ? as_text : NULL},
				&markup);
			assert_in_range(chat_width(&markup, text), 1, markup.max_chars);
			assert_text(text, LINK, NULL);
		}
	markup.max_chars = chat_width(&markup, whole) + 10;
	char *text = chat(message_of(&diagnosed, events), (struct notification_style){0}, &markup);

	assert_string_equal(text, whole);
	free(text);
	free(whole);
}

static void a_digest_states_a_shared_change_once(void **state UNUSED)
{
	static const struct sample moved = {STATUS_503, "'changes':[" MOVED "]"},
				   edited = {STATUS_503, "'changes':[" EDITED "]"};
	const struct {
		const struct sample *alert[3];
		const char *present, *absent;
	} table[] = {
		{{&moved, &diagnosed, &plain},
			"\nWhat changed: the address, from 10.0.0.12 to 10.0.0.99 (2 of 3 "
			"alerts)\n",
			"redirect"},
		{{&edited, &edited, &edited},
			"the monitors were edited just before: timeout (3 of 3 alerts)", NULL},
		{{&moved, &edited, &plain}, NULL, "What changed"},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *messages[3];
		for (size_t k = 0; k < 3; k++)
			messages[k] = message_of(table[i].alert[k], events);
		assert_text(
			chat(digest_of(messages, 3), (struct notification_style){0}, &chat_plain),
			table[i].present, table[i].absent);
	}
}

static void a_digest_states_a_shared_trace_once(void **state UNUSED)
{
	const struct {
		const struct sample *alert[3];
		struct notification_style style;
		const char *present, *absent;
	} table[] = {
		{{&traced, &timed_out, &traced_elsewhere}, {0},
			"\nWhere it stops: from tokyo to 192.0.2.1, the last router ", NULL},
		{{&still_stops, &traced, &traced}, {0},
			" on port 443 (at the start of the outage; at least 2 of 3 alerts)\n",
			"10.0.0.12"},
		{{&traced, &traced, &traced}, {.language = NOTIFICATION_JAPANESE},
			"（障害の発生時、3件／3件）", "router"},
		{{&traced, &traced, &traced}, {.audience = NOTIFICATION_FOR_CUSTOMERS}, NULL,
			"router"},
		{{&traced, &still_stops, &plain}, {0}, NULL, "Where it stops"},
		{{&traced, &traced_earlier, &contradicted}, {0}, NULL, "Where it stops"},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *messages[3];
		for (size_t k = 0; k < 3; k++)
			messages[k] = message_of(table[i].alert[k], events);
		assert_text(chat(digest_of(messages, 3), table[i].style, &chat_plain),
			table[i].present, table[i].absent);
	}
}

static void a_digest_with_new_alerts_states_only_their_trace(void **state UNUSED)
{
	static const struct event reminder = {"reminder", "alert.reminder", "", false};
	json_t *messages[] = {message_of(&traced, &reminder), message_of(&traced, &reminder),
		message_of(&plain, events)};

	json_incref(messages[0]);
	json_incref(messages[1]);
	assert_text(chat(digest_of(messages, 3), (struct notification_style){0}, &chat_plain), NULL,
		"Where it stops");
	assert_text(chat(digest_of(messages, 2), (struct notification_style){0}, &chat_plain),
		"Where it stops", NULL);
}

static void a_digest_calls_two_seats_of_one_region_locations(void **state UNUSED)
{
	static const struct sample differs = {.kind = "differs",
		.code = "same.differs",
		.text = "2 of 3 seats see 4; others: 5",
		.more = "'votes':[{'seat':0,'region':'a'},{'seat':1,'region':'a'}]"};
	json_t *messages[] = {message_of(&differs, events), message_of(&plain, events)};

	assert_text(chat(digest_of(messages, 2), (struct notification_style){0}, &chat_plain),
		"2 of 3 locations see 4", "regions see");
}

static void pagerduty_gets_the_facts_as_data(void **state UNUSED)
{
	static char key[] = "key";

	for (int audience = 0; audience < 2; audience++) {
		json_t *message = message_of(&diagnosed, events);
		char *text = pager_event(
			&(struct pager_options){.key = key, .style.audience = audience}, message);
		json_t *event = json_loads(text, 0, NULL);
		const json_t *details = value_at(event, "payload.custom_details");
		bool is_customer = audience == NOTIFICATION_FOR_CUSTOMERS;
		assert_string_equal(
			strrchr(value_text(event, "payload.summary", ""), ':'), ": status 503");
		assert_true(json_equal(
			value_at(details, "regions"), value_at(message, "data.regions")));
		assert_int_equal(json_array_size(value_at(details, "changes")), 3);
		assert_int_equal(json_array_size(value_at(details, "response_headers")),
			is_customer ? 1 : 5);
		assert_text(text, is_customer ? NULL : "Page title: Busy",
			is_customer ? "10.0.0." : "exhausted");
		json_decref(event);
		json_decref(message);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_reader_gets_its_rows),
		cmocka_unit_test(a_target_mentions_nobody),
		cmocka_unit_test(short_forms_do_not_change),
		cmocka_unit_test(an_sms_counts_the_regions_that_fail_now),
		cmocka_unit_test(all_rows_fit),
		cmocka_unit_test(the_link_survives_every_limit),
		cmocka_unit_test(a_digest_states_a_shared_change_once),
		cmocka_unit_test(a_digest_states_a_shared_trace_once),
		cmocka_unit_test(a_digest_with_new_alerts_states_only_their_trace),
		cmocka_unit_test(a_digest_calls_two_seats_of_one_region_locations),
		cmocka_unit_test(pagerduty_gets_the_facts_as_data),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
