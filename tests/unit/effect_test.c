// SPDX-License-Identifier: MIT
/* Which messages wake, for all event types, alert kinds and channel types; and what short messages about many alerts say. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/alert_kit.h"

#include "coordinator/notify/channels/pager.h"
#include "coordinator/notify/channels/phone_words.h"
#include "coordinator/notify/channels/sms_text.h"

#define CRITICAL  "\"severity\":\"critical\","
#define OPENED_AT "\"at\":\"2026-11-21T18:20:00.000Z\","
#define WORSE     CRITICAL "\"opening\":{" OPENED_AT "\"severity\":\"warning\"},"
#define LONE      "\"reason\":{\"unconfirmed\":true}"
#define NOW       "\"2026-11-21T18:30:49.310Z\""

static const struct row {
	enum event_type type;
	enum message_effect effect;
	const char *data, *members; /* of the alert and of the message, each with a comma */
} rows[] = {
	{EVENT_OPENED, EFFECT_WAKES, CRITICAL, ""},
	{EVENT_OPENED, EFFECT_WAKES, "\"severity\":\"warning\",", ""},
	{EVENT_OPENED, EFFECT_INFORMS, LONE ",", ""},
	{EVENT_REMINDER, EFFECT_INFORMS, LONE ",", ""},
	{EVENT_CHANGED, EFFECT_WAKES, "\"opening\":{" OPENED_AT LONE "},", ""},
	{EVENT_ESCALATED, EFFECT_WAKES, CRITICAL, ""},
	{EVENT_REMINDER, EFFECT_WAKES, CRITICAL, ""},
	{EVENT_CHANGED, EFFECT_WAKES, WORSE, ""},
	{EVENT_CHANGED, EFFECT_WAKES, CRITICAL, "\"acknowledgement_lapsed\":true,"},
	{EVENT_CHANGED, EFFECT_WAKES, CRITICAL, "\"wakes\":true,"},
	{EVENT_CHANGED, EFFECT_INFORMS,
		CRITICAL "\"opening\":{" OPENED_AT "\"severity\":\"critical\"},", ""},
	{EVENT_CHANGED, EFFECT_INFORMS, WORSE "\"state\":\"acknowledged\",", ""},
	{EVENT_CHANGED, EFFECT_INFORMS, WORSE "\"comments\":[{\"at\":" NOW "}],", ""},
	{EVENT_ACKNOWLEDGED, EFFECT_INFORMS, CRITICAL "\"state\":\"acknowledged\",", ""},
	{EVENT_ACTION, EFFECT_INFORMS, CRITICAL, ""},
	{EVENT_CLOSED, EFFECT_INFORMS, CRITICAL "\"state\":\"closed\",", ""},
	{EVENT_BUNDLE_OPENED, EFFECT_WAKES, "", ""},
	{EVENT_BUNDLE_CLOSED, EFFECT_INFORMS, "", ""},
	{EVENT_DIGEST, EFFECT_WAKES, "", "\"wakes\":true,"},
	{EVENT_DIGEST, EFFECT_INFORMS, "\"alerts\":[{" CRITICAL "\"event\":\"changed\"}],", ""},
	{EVENT_STILL_OPEN, EFFECT_INFORMS, "", ""},
	{EVENT_DEGRADED, EFFECT_WAKES, "\"store\":\"state\",", ""},
	{EVENT_DEGRADED, EFFECT_INFORMS, "\"store\":\"state\",\"recipients\":[],", ""},
	{EVENT_DEGRADED, EFFECT_WAKES, "\"channel\":\"chat\",\"critical_alert\":{},", ""},
	{EVENT_DEGRADED, EFFECT_INFORMS, "\"channel\":\"chat\",", ""},
	{EVENT_RECOVERED, EFFECT_INFORMS, "\"channel\":\"chat\",", ""},
	{EVENT_JUMPED, EFFECT_INFORMS, "", ""},
	{EVENT_TEST, EFFECT_WAKES, "", ""},
	{EVENT_DIRECT_MAIL, EFFECT_INFORMS, "", ""},
};

/* ---- how each channel type wakes. Each function returns whether it treats BODY as ROW demands. */

static bool calls(const struct row *row, const char *body)
{
	struct notification *b = notification_new(body, &(struct notification_style){0});
	enum phone_cause cause = phone_cause_of(b->event.type, b->effect);
	notification_free(b);
	return (cause != PHONE_NO_CAUSE) == (row->effect == EFFECT_WAKES);
}

static bool sounds(const struct row *row, const char *body)
{
	struct notification *b = notification_new(body, &(struct notification_style){0});
	bool loud = notification_is_loud(b);

	notification_free(b);
	return loud == (row->effect == EFFECT_WAKES);
}

/* A trigger for a changed alert or a reminder is for its open incident. A pager gets no bundles. */
static bool pages(const struct row *row, const char *body)
{
	char key[] = "key",
	     *event = pager_event(&(struct pager_options){.key = key}, kit_message(body));
	bool opens = event && strstr(event, "\"trigger\"") && row->type != EVENT_CHANGED &&
		     row->type != EVENT_REMINDER;
	bool begins =
		row->type == EVENT_OPENED || row->type == EVENT_DEGRADED || row->type == EVENT_TEST;

	free(event);
	return opens == (begins && row->effect == EFFECT_WAKES);
}

/* The types that can wake. The others treat all messages alike. */
static const struct {
	const char *type;
	bool (*obeys)(const struct row *row, const char *body); /* NULL: all messages are alike */
} types[] = {{"phone", calls}, {"telegram", sounds}, {"ntfy", sounds}, {"gotify", sounds},
	{"pagerduty", pages}, {"sms", NULL}};

static void check_row(const struct row *row, enum alert_kind kind)
{
	char *body = mem_printf("{%s\"type\":\"%s\",\"timestamp\":" NOW
				",\"data\":{%s\"kind\":\"%s\"}}",
		row->members, event_type_names[row->type], row->data, alert_kind_names[kind]);
	json_t *message = json_loads(body, 0, NULL);

	assert_non_null(message);
	if (effect_of(kit_event(message)) != row->effect)
		fail_msg("the effect of %s", body);
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (types[i].obeys && !types[i].obeys(row, body))
			fail_msg("%s: %s", types[i].type, body);
	json_decref(message);
	free(body);
}

static void each_message_wakes_or_informs(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		for (int kind = 0; kind < ALERT_KIND_COUNT; kind++)
			check_row(&rows[i], (enum alert_kind)kind);
}

static void the_tables_are_complete(void **state UNUSED)
{
	unsigned seen = 0;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		seen |= 1U << rows[i].type;
	assert_int_equal(seen, (1U << EVENT_UNKNOWN) - 1);
	for (size_t t = 0; channel_types[t]; t++) {
		enum planner_reach reach = channel_types[t]->reach;
		size_t i = 0;
		while (i < ARRAY_LEN(types) &&
			strcmp(types[i].type, channel_types[t]->options->name) != 0)
			i++;
		if (i == ARRAY_LEN(types) && (reach == REACH_BOTH || reach == REACH_WAKES))
			fail_msg("no row for %s", channel_types[t]->options->name);
	}
}

/* ---- short messages */

static char *sms(const struct notification *b)
{
	return sms_text(b, false);
}

/* Mail and ntfy show it. */
static char *title(const struct notification *b)
{
	return mem_strdup(b->subject);
}

#define ITEM(event, kind, name)                                                                    \
	"{\"event\":\"" event "\",\"kind\":\"" kind "\",\"monitor\":{\"name\":\"" name "\"}}"
#define DOWN(name)           ITEM("opened", "down", name)
#define GROUP(name, n, down) "\"" name "\":{\"alerts\":" #n ",\"down\":" #down "}"
#define DIGEST(groups, items)                                                                      \
	"{\"type\":\"alerts.digest\",\"data\":{\"groups\":{" groups "},\"alerts\":[" items "]}}"
#define FIVE(item) item "," item "," item "," item "," item
#define SIXTY      "123456789012345678901234567890123456789012345678901234567890"

static void short_messages_name_their_alerts(void **state UNUSED)
{
	static const struct {
		char *(*make)(const struct notification *b);
		size_t max_bytes;
	} forms[] = {{sms, 305}, {phone_say_alert, 200}, {title, 120}};
	static const struct {
		enum notification_language language;
		const char *body, *begins, *ends; /* no end: the beginning is the whole text */
	} table[] = {
		{NOTIFICATION_ENGLISH, DIGEST(GROUP("opened", 2, 2), DOWN("wiki") "," DOWN("shop")),
			"2 monitors are down: wiki, shop", NULL},
		{NOTIFICATION_JAPANESE,
			DIGEST(GROUP("opened", 2, 2), DOWN("wiki") "," DOWN("shop")),
			"モニター2件が停止しています: wiki、shop", NULL},
		{NOTIFICATION_ENGLISH,
			DIGEST(GROUP("opened", 312, 312), FIVE(FIVE(DOWN("the checkout")))),
			"312 monitors are down: the checkout, the checkout, ", " more"},
		{NOTIFICATION_JAPANESE,
			DIGEST(GROUP("opened", 312, 312), FIVE(FIVE(DOWN("決済ページ")))),
			"モニター312件が停止しています: 決済ページ、決済ページ、", "件"},
		{NOTIFICATION_ENGLISH,
			DIGEST(GROUP("opened", 2, 2), DOWN(SIXTY SIXTY SIXTY) "," DOWN("shop")),
			"2 monitors are down: 1234567890", "..., shop"},
		{NOTIFICATION_ENGLISH,
			"{\"type\":\"alerts.opened\",\"data\":{\"organization\":\"acme\",\"count\":3,"
			"\"alerts\":[" DOWN("wiki") "," DOWN("shop") "]}}",
			"3 monitors of acme are down: wiki, shop and 1 more", NULL},
		{NOTIFICATION_ENGLISH,
			"{\"type\":\"alerts.digest\",\"data\":{\"other_messages\":1,\"notices\":["
			"{\"type\":\"coordinator.degraded\",\"data\":{\"channel\":\"chat\"}}]}}",
			"1 message about quorate: quorate has a problem with the channel chat",
			NULL},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct notification *b = notification_new(table[i].body,
			&(struct notification_style){.language = (int)table[i].language});
		for (size_t k = 0; k < ARRAY_LEN(forms); k++) {
			char *text = forms[k].make(b);
			size_t n = strlen(text);
			if (!table[i].ends)
				assert_string_equal(text, table[i].begins);
			else if (strncmp(text, table[i].begins, strlen(table[i].begins)) != 0 ||
				 strcmp(text + n - strlen(table[i].ends), table[i].ends) != 0)
				fail_msg("row %zu, form %zu: %s", i, k, text);
			/* An SMS in Japanese has 133 characters, of up to three bytes. */
			assert_true(n <= (forms[k].make == sms && table[i].language ==
									  NOTIFICATION_JAPANESE
							 ? 3 * 133
							 : forms[k].max_bytes));
			free(text);
		}
		notification_free(b);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_message_wakes_or_informs),
		cmocka_unit_test(the_tables_are_complete),
		cmocka_unit_test(short_messages_name_their_alerts),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
