// SPDX-License-Identifier: MIT
/*
 * What chats get, and what their answers mean. The receiver is not one of theirs: it answers as their documents say
 * (docs.slack.dev, "Incoming webhooks" and "Rate limits"; developers.mattermost.com, "Incoming webhooks").
 */
#include "tests/unit/notify_kit.h"

#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/slack_blocks.h"
#include "proto/base/utf8.h"

#define NAME "*shop* <!channel> & @all"

static struct chat_options options;

/* The stage's first channel becomes a chat of TYPE. */
static void use(struct stage *s, const struct channel_type *type)
{
	options = (struct chat_options){.url = s->url[0]};
	s->channel[0].to = (struct schema_form){type->options, &options};
	notify_configure(s->notify, s->channel, 1);
}

static void send_named(struct stage *s, int alert, const char *kind)
{
	json_t *body = make_body(alert, alert);
	json_t *data = json_object_get(body, "data");
	json_object_set_new(data, "kind", json_string(kind));
	json_object_set_new(data, "case", json_string("K7F-2QX"));
	json_object_set_new(data, "monitor", json_pack("{s:s}", "name", NAME));
	json_object_set_new(data, "started_at", json_string("2026-11-21T18:30:49.310Z"));
	json_object_set_new(data, "url", json_string("https://q.example/a_b?c&d"));
	post(s, alert, alert, kind, body);
	release(s, alert);
	json_decref(body);
}

static void each_chat_has_its_message(void **state)
{
	static const struct {
		const struct channel_type *type;
		const char *body;
	} cases[] = {
		{&slack_channel,
			"{\"text\":\"*shop* &lt;!channel&gt; &amp; @all has been down since "
			"2026-11-21 18:30:49 UTC\\nCase: K7F-2QX\\nLink: "
			"https://q.example/a_b?c&amp;d\",\"mrkdwn\":false,"
			"\"blocks\":[{\"type\":\"section\",\"text\":{\"type\":\"plain_text\",\"text\":"
			"\"*shop* &lt;!channel&gt; &amp; @all has been down since "
			"2026-11-21 18:30:49 UTC\",\"emoji\":false}}],"
			"\"attachments\":[{\"color\":\"#d13415\",\"blocks\":[{\"type\":\"section\","
			"\"text\":{\"type\":\"plain_text\",\"text\":\"Case: K7F-2QX\",\"emoji\":false}},"
			"{\"type\":\"section\",\"text\":{\"type\":\"mrkdwn\",\"text\":"
			"\"<https://q.example/a_b?c&amp;d>\",\"verbatim\":true}}]}]}"},
		{&mattermost_channel,
			"{\"text\":\"\\\\*shop\\\\* \\\\<!channel\\\\> & @\u200ball has been down "
			"since 2026-11-21 18:30:49 UTC\\nCase: K7F-2QX\\nLink: "
			"https://q.example/a_b?c&d\"}"},
		{&discord_channel,
			"{\"content\":\"\\\\*shop\\\\* \\\\<!channel\\\\> & @\u200ball has been "
			"down since 2026-11-21 18:30:49 UTC\\nCase: K7F-2QX\\nLink: "
			"https://q.example/a_b?c&d\",\"allowed_mentions\":{\"parse\":[]}}"},
		{&teams_channel,
			"{\"type\":\"message\",\"attachments\":[{\"contentType\":\"application/"
			"vnd.microsoft.card.adaptive\",\"content\":{\"type\":\"AdaptiveCard\","
			"\"version\":\"1.4\",\"body\":[{\"type\":\"TextBlock\",\"text\":"
			"\"\\\\*shop\\\\* \\\\<!channel\\\\> & @\u200ball has been down since "
			"2026-11-21 18:30:49 UTC\",\"wrap\":true,\"spacing\":\"None\"},{\"type\":"
			"\"TextBlock\",\"text\":\"Case: K7F-2QX\",\"wrap\":true,\"spacing\":"
			"\"None\"},{\"type\":\"TextBlock\",\"text\":\"Link: "
			"https://q.example/a_b?c&d\",\"wrap\":true,\"spacing\":\"None\"}]}}]}"},
	};
	struct stage *s = *state;
	SCRIPT(s, OK200);
	for (int i = 0; i < (int)ARRAY_LEN(cases); i++) {
		use(s, cases[i].type);
		send_named(s, i + 1, "down");
		fixture_wait(s->f, has_ended, s);
		assert_int_equal(s->receiver.n, i + 1);
		assert_string_equal(s->receiver.request[i].body, cases[i].body);
		assert_string_equal(s->receiver.request[i].type, "application/json");
		assert_string_equal(s->receiver.request[i].path, cases[i].type == &discord_channel
									 ? "/hook/TOKEN0?wait=true"
									 : "/hook/TOKEN0");
	}
}

static void discord_keeps_the_thread_of_a_forum(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	snprintf(s->url[0], sizeof(s->url[0]), "http://127.0.0.1:%d/hook?thread_id=7",
		s->receiver.port);
	use(s, &discord_channel);
	send_named(s, 1, "down");
	fixture_wait(s->f, has_ended, s);
	assert_string_equal(s->receiver.request[0].path, "/hook?thread_id=7&wait=true");
}

static void discord_notifies_whom_the_template_states(void **state)
{
	static char template[] = "<@&11> <@22> <@&11> <@&{{service}}> {{monitor}}";
	struct stage *s = *state;
	json_t *body = make_body(1, 1);
	SCRIPT(s, OK200);
	use(s, &discord_channel);
	options.style.text = template;
	json_object_update_new(json_object_get(body, "data"),
		json_pack("{s:s, s:{s:s, s:s}}", "kind", "down", "monitor", "name", "<@&33>",
			"service", "44"));
	post(s, 1, 1, "down", body);
	release(s, 1);
	json_decref(body);
	fixture_wait(s->f, has_ended, s);
	assert_non_null(strstr(s->receiver.request[0].body, "\"<@&11> <@22> "));
	assert_non_null(strstr(s->receiver.request[0].body,
		"{\"parse\":[],\"roles\":[\"11\"],\"users\":[\"22\"]}"));
}

static void each_answer_has_its_meaning(void **state UNUSED)
{
	static const struct {
		long status, retry_after_s;
		enum delivery_outcome outcome;
		int64_t pause_ms;
	} cases[] = {
		{200, 0, DELIVERY_DONE, 0},
		{204, 0, DELIVERY_DONE, 0},
		{302, 0, DELIVERY_FAILED, 0},
		{400, 0, DELIVERY_DENIED, 0},
		{403, 0, DELIVERY_DENIED, 0},
		{404, 0, DELIVERY_DENIED, 0},
		{410, 0, DELIVERY_DENIED, 0},
		{413, 0, DELIVERY_DEAD, 0},
		{429, 30, DELIVERY_BUSY, 30000},
		{429, 0, DELIVERY_BUSY, 0},
		{500, 0, DELIVERY_FAILED, 0},
		{503, 7, DELIVERY_BUSY, 7000},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct post_response answer = {.code = CURLE_OK,
			.status = cases[i].status,
			.text = "",
			.retry_after_s = cases[i].retry_after_s};
		struct delivery_result result = {0};
		chat_classify(&answer, &result);
		if (result.outcome != cases[i].outcome || result.pause_ms != cases[i].pause_ms)
			fail_msg("%ld: outcome %d", cases[i].status, (int)result.outcome);
	}
	struct post_response none = {.code = CURLE_OPERATION_TIMEDOUT};
	struct delivery_result result = {0};
	chat_classify(&none, &result);
	assert_int_equal(result.outcome, DELIVERY_FAILED);
	struct post_response deleted = {
		.status = 404, .text = "{\"message\": \"Unknown Webhook\", \"code\": 10015}"};
	chat_classify(&deleted, &result);
	assert_true(result.outcome == DELIVERY_DENIED && result.pause_ms == 86400000);
}

/* A chat that is busy, that breaks down, and that cuts the connection gets the message all the same. */
static void a_chat_in_trouble_is_asked_again(void **state)
{
	struct stage *s = *state;
	use(s, &slack_channel);
	SCRIPT(s, BUSY429, ERROR500, "HTTP/1.1 ", OK200);
	send_named(s, 1, "down");
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 4);
	assert_true(s->receiver.request[1].at_ms - s->receiver.request[0].at_ms >= 900);
	assert_counts(s, 0, 1, 2, 0);
}

/* Customers hear nothing of probes, and the message does not wait for ever. */
static void what_is_not_for_customers_is_not_sent(void **state)
{
	struct stage *s = *state;
	use(s, &slack_channel);
	options.style.audience = NOTIFICATION_FOR_CUSTOMERS;
	SCRIPT(s, OK200);
	send_named(s, 1, "probe");
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 0);
	assert_int_equal(stored_pending(s), 0);
}

/* ---- long texts */

static char *repeat(const char *text, int n)
{
	char *out = mem_alloc(strlen(text) * (size_t)n + 1);
	while (n--)
		strcat(out, text);
	return out;
}

static size_t chars_of(const char *text)
{
	size_t n = 0;
	for (; *text; text++)
		n += ((unsigned char)*text & 0xc0) != 0x80;
	return n;
}

static void assert_ends(const char *text, const char *end)
{
	size_t n = strlen(text), m = strlen(end);
	if (n < m || strcmp(text + n - m, end) != 0)
		fail_msg("'%s' does not end with '%s'", text, end);
}

/* The limit is one of characters. The case and the link are always there. */
static void long_texts_are_cut_between_characters(void **state UNUSED)
{
	static char headline[] = "shop is down", link[] = "https://q.example/alerts/K7F-2QX",
		    id[] = "K7F-2QX";
	static const char *const pieces[] = {"x", "あ", "&", "word ", "あ い"};
	for (size_t i = 0; i < ARRAY_LEN(pieces); i++) {
		char *memo = repeat(pieces[i], 4100);
		struct notification notification = {.headline = headline,
			.url = link,
			.url_label = "Link",
			.row = {{.label = "Case", .text = id}, {.label = "Memo", .text = memo}},
			.n = 2};
		char *text = chat_text(&notification, &chat_slack);
		assert_in_range(chars_of(text), 3990, 4000);
		assert_non_null(strstr(text, "\nCase: K7F-2QX\n"));
		assert_ends(text, "…\nLink: https://q.example/alerts/K7F-2QX");
		assert_true(utf8_whole(text, strlen(text)) == strlen(text));
		free(text);
		free(memo);
	}
}

static void links_are_whole_or_absent(void **state UNUSED)
{
	static char headline[] = "shop is down";
	struct chat_markup markup = chat_slack;
	char memo[] = "see https://wiki.example.com/a/long/way/to/go and then call";
	struct notification notification = {
		.headline = headline, .row = {{.label = "Memo", .text = memo}}, .n = 1};
	markup.max_chars = 60;
	char *text = chat_text(&notification, &markup);
	assert_string_equal(text, "shop is down\nMemo: see …");
	free(text);
	markup.max_chars = 70;
	text = chat_text(&notification, &markup);
	assert_string_equal(
		text, "shop is down\nMemo: see https://wiki.example.com/a/long/way/to/go and…");
	free(text);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

/* ---- Slack's blocks */

/* The blocks for an event of TYPE about an alert with the members of MORE, which is taken. */
static json_t *slack_layout(const char *type, json_t *more)
{
	json_t *body = json_pack("{s:s, s:{s:s, s:s, s:s, s:{s:s}}}", "type", type, "data", "kind",
		       "down", "case", "K7F-2QX", "url", "https://q.example/a", "monitor", "name",
		       "shop"),
	       *out = json_object();
	json_object_update_new(json_object_get(body, "data"), more);
	char *text = json_dumps(body, 0);
	struct notification *b = notification_new(text, &(struct notification_style){0});
	b->ack_url = mem_strdup("https://q.example/ack/1");
	b->ack_label = "Acknowledge";
	slack_blocks_add(out, b);
	notification_free(b);
	free(text);
	json_decref(body);
	return out;
}

static const json_t *attachment_of(const json_t *message)
{
	return json_array_get(json_object_get(message, "attachments"), 0);
}

static const char *block_text(const json_t *parent, size_t i)
{
	return value_text(json_array_get(json_object_get(parent, "blocks"), i), "text.text", "");
}

static void slack_colors_show_the_state(void **state UNUSED)
{
	static const char *const table[][4] = {{"alert.opened", "open", "critical", "#d13415"},
		{"alert.opened", "open", "warning", "#e8a317"},
		{"alert.acknowledged", "acknowledged", "critical", "#60646c"},
		{"alert.closed", "closed", "critical", "#2b8a3e"}};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *message = slack_layout(table[i][0],
			json_pack("{s:s, s:s}", "state", table[i][1], "severity", table[i][2]));
		assert_string_equal(value_text(attachment_of(message), "color", ""), table[i][3]);
		json_decref(message);
	}
}

/* The reason stays and the acknowledgement leads the links, however long the name and the memo are. A target's URL is no link. */
static void slack_blocks_keep_the_limits(void **state UNUSED)
{
	static const char *const fillers[] = {"a", "&", "😀", "https://w.example/1 "};
	for (size_t i = 0; i < ARRAY_LEN(fillers); i++) {
		char *filler = repeat(fillers[i], 3500 / (int)chars_of(fillers[i]));
		json_t *message = slack_layout(
			"alert.opened", json_pack("{s:{s:s, s:s+}, s:{s:s}}", "monitor", "name",
						filler, "memo", "https://w.example/1 ", filler,
						"reason", "text", "*no* https://bait.test"));
		const char *texts[] = {
			block_text(message, 0), block_text(attachment_of(message), 0)};
		for (size_t k = 0; k < ARRAY_LEN(texts); k++)
			assert_in_range(chat_width(&chat_slack, texts[k]), 1, 3000);
		assert_non_null(strstr(texts[1], "Reason: *no* https:"));
		assert_string_equal(block_text(attachment_of(message), 1),
			"*<https://q.example/ack/1|Acknowledge>*\n<https://q.example/a>\n<https://w.example/1>");
		json_decref(message);
		free(filler);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		STAGED(each_chat_has_its_message),
		STAGED(discord_notifies_whom_the_template_states),
		STAGED(discord_keeps_the_thread_of_a_forum),
		cmocka_unit_test(each_answer_has_its_meaning),
		cmocka_unit_test(slack_colors_show_the_state),
		cmocka_unit_test(slack_blocks_keep_the_limits),
		STAGED(a_chat_in_trouble_is_asked_again),
		STAGED(what_is_not_for_customers_is_not_sent),
		cmocka_unit_test(long_texts_are_cut_between_characters),
		cmocka_unit_test(links_are_whole_or_absent),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
