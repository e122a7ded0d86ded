// SPDX-License-Identifier: MIT
/*
 * Prints the SMS, the call, the subject and the digest of every kind of alert in both languages, and compares them with
 * messages.txt. After a change of wording, run `RECORD=1 make unit T=messages_test`, and read the difference.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/alert_samples.h"
#include "coordinator/messages/notification_words.h"
#include "coordinator/messages/short_reason.h"
#include "coordinator/notify/channels/pager.h"
#include "coordinator/notify/channels/sms_text.h"
#include "coordinator/notify/digest/digest.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/attr.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define EXPECTED "tests/unit/messages.txt"
#define LINK     "https://q.example/ack/0123456789abcdef0123456789abcdef"

/* ---- alerts */

// clang-format off
#define FLAPPING "flapping", "quorum.flapping", "changed 7 times between up and down in the last 1h"
#define UNJUDGED(rest) "undetermined", "quorum.undetermined", "too few votes to determine whether it is up or down " rest
#define OPENING(kind, severity, reason) "'opening':{'at':'" NOW "','kind':'" kind "','severity':'" severity "','reason':{" reason "}}"
#define WAS_UNKNOWN OPENING("undetermined", "unknown", "'code':'quorum.undetermined','text':'too few votes to confirm an outage'")
#define CHANGE (&events[5])

/* The changes of core/outage/worsening.h, and their ends. */
static const struct {
	const char *title;
	struct sample sample;
} changes[] = {
	{"a flapping monitor is down", {FLAPPING, "'started_at':'2026-12-29T09:20:00Z','down_since':'2026-12-29T10:02:15Z',"
		"'votes':[{'reason':'tcp.timeout','fate':'excluded'},{'reason':'http.status','status':502,'fate':'counted'}]"}},
	{"it works again", {FLAPPING, "'started_at':'2026-12-29T09:20:00Z'"}},
	{"it has changed more often", {FLAPPING, OPENING("flapping", "critical", "'code':'quorum.flapping','text':'changed 2 times between up and down in the last 1h'")}},
	{"an acknowledged job fails again", {"down", "heartbeat.failed", "exit status 2",
		"'state':'acknowledged'," OPENING("down", "critical", "'code':'heartbeat.failed','text':'exit status 1'")}},
	{"a ban becomes an outage", {STATUS_503, ALL_DOWN "," OPENING("down", "critical", "'code':'http.status','text':'status 403','blocked':true")}},
	{"no probe can recheck", {STATUS_503, ALL_DOWN ",'quorum':{'recheck_timed_out':true}"}},
	{"the remaining seats fail", {"undetermined", "http.status", "status 503, expected 200", WAS_UNKNOWN ",'superseded':[{'severity':'unknown'}]"}},
	{"they have failed only lately", {"undetermined", "http.status", "status 503, expected 200",
		WAS_UNKNOWN ",'started_at':'2026-12-29T09:20:00Z','quorum':{'failing_since':'2026-12-29T10:02:15Z'}"}},
	{"they succeed again", {UNJUDGED("(the remaining probes reach the target)"), WAS_UNKNOWN ",'severity':'unknown'"}},
	{"they fall silent", {UNJUDGED("(no probe votes); 9 monitors cannot be judged"), WAS_UNKNOWN ",'severity':'unknown'"}},
};

#define ONE_SEAT(vote) "'quorum':{'seats':1},'votes':[{'region':'local'," vote "}]"
#define ONE_FAILS ONE_SEAT("'fate':'counted','verdict':'down'")

static const struct sample one_seat[] = {
	{STATUS_503, ONE_FAILS},
	{UNJUDGED("(no probe votes); 9 monitors cannot be judged"), ONE_SEAT("'fate':'stale','reason':'ok'") ",'severity':'unknown'"},
	{UNJUDGED("(no probe votes)"), ONE_SEAT("'fate':'excluded','reason':'internal.network'") ",'severity':'unknown'"},
	{"failures", "quorum.failures", "7 of 24 checks failed in the last 8m: HTTP status 502; seen from local", ONE_FAILS},
	{"changed", "same.changed", "1 of 1 seats see \"v2\" in place of \"v1\"", ONE_FAILS},
	{"slow", "slow.unusual", "900 ms from local, usually below 200 ms at this hour; 1 of 1 seats have been above their limit for 15m", ONE_FAILS},
};

#define JOB_FAILED "down", "heartbeat.failed", "exit status 2", "'observed':{'body_excerpt':'copying\\ndisk full'}"
#define SEES(fate, day) "{'fate':'" fate "','certificate':{'not_after':'2027-" day "T12:00:00Z'}}"

/* Their whole text is printed. */
static const struct {
	const char *title;
	size_t event;
	struct sample sample;
} details[] = {
	{"a job's output", 0, {JOB_FAILED}},
	{"a job's times", 3, {"down", "heartbeat.missing", "a report was due at 2026-12-29T10:00:00.318Z, and none has ever arrived", ""}},
	{"an excused job", 0, {"down", "heartbeat.missing",
		"a report was due at 2026-12-29T10:00:00.000Z; the last one arrived at 2026-12-28T10:00:00.000Z; excused once: it was due during maintenance", ""}},
	{"a parent", 0, {STATUS_503, "'holds_back':['a','b','c','d','e','f','g']"}},
	{"slow, then down", 1, {"slow", "slow.response", "the response took 3200 ms, critical from 3000 ms", "'closed_because':'the monitor is down or unstable'"}},
	{"a renewal", 1, {"certificate", "tls.expires_soon", "the certificate of shop.example expires in 5 days, critical below 7 days",
		"'certificate':{'fingerprint':'0badcafe','expires_at':'2027-01-03T12:00:00Z'},'recovery':{'votes':["
		SEES("counted", "01-03") "," SEES("excluded", "02-01") "," SEES("counted", "03-29") "," SEES("counted", "04-20") "]}"}},
};

/* Alerts of a digest. Each has an address of its own if ADDRESS is NULL. */
struct batch {
	int n;
	const char *organization, *name, *address;
	size_t sample, event;
};
static const struct {
	const char *title;
	struct batch batches[7];
} digests[] = {
	{"one server", {{312, "acme", "shop", "192.0.2.10", 0, 0}}},
	{"a large outage and a small one", {{60, "hosting", "vm", NULL, 0, 0}, {1, "clinic", "booking", NULL, 0, 0}}},
	{"three causes", {{200, "default", "vm", "192.0.2.10", 0, 0}, {3, "default", "wiki", "192.0.2.20", 0, 0}, {2, "default", "mail", "192.0.2.30", 1, 0}}},
	{"six organizations", {{100, "hosting", "vm", NULL, 0, 0}, {1, "clinic", "booking", NULL, 1, 0}, {2, "school", "wiki", NULL, 2, 0},
		{1, "bakery", "shop", NULL, 3, 0}, {1, "library", "search", NULL, 1, 0}, {1, "museum", "tickets", NULL, 9, 0}}},
	{"mixed", {{2, "default", "shop", NULL, 0, 0}, {1, "default", "wiki", NULL, 9, 0}, {2, "default", "mail", NULL, 1, 1},
		{1, "default", "search", NULL, 0, 2}, {1, "default", "vm", NULL, 0, 4}, {1, "default", "booking", NULL, 0, 9}}},
	{"one certificate", {{49, "default", "shop", "192.0.2.10", 11, 0}}},
};

static const char *const others[] = {
	"{'type':'coordinator.degraded','data':{'channel':'mail','detail':'HTTP status 500'}}",
	("{'type':'coordinator.degraded','data':{'notifications':'overdue',"
		"'detail':'the notification of mail about the alert K7F-2QX is overdue, and no delivery was attempted'}}"),
	"{'type':'coordinator.recovered','data':{'store':'disk'}}",
	"{'type':'organization.jumped','data':{'organization':'acme','monitors_before':10,'monitors':5000}}",
	"{'type':'alerts.digest','data':{'offline':{'from':'2020-12-29T09:55:00Z','to':'2020-12-29T10:02:00Z'},'more':2,'alerts':[{'monitor':{'name':'shop'}}]}}",
	"{'type':'alerts.digest','wakes':true,'data':{'groups':{'changed':{'alerts':6,'critical':6}}}}",
	"{'type':'alerts.digest','wakes':true,'data':{'groups':{'changed':{'alerts':6,'critical':1}}}}",
	"{'type':'channel.test','data':{'tested':'mail'}}",
};
// clang-format on

static json_t *digest_of_batches(const struct batch *b)
{
	json_t *messages[ITEMS_MAX];
	size_t n = 0;

	for (; b->n > 0; b++)
		for (int i = 1; i <= b->n; i++, n++) {
			messages[n] = message_of(&samples[b->sample], &events[b->event]);
			json_object_update_new(json_object_get(messages[n], "data"),
				json_pack("{s:s, s:o, s:{s:o}, s:{s:o}}", "organization",
					b->organization, "case", json_sprintf("K7F-%03zu", n),
					"monitor", "name",
					b->n > 1 ? json_sprintf("%s%d", b->name, i)
						 : json_string(b->name),
					"observed", "address",
					b->address ? json_string(b->address)
						   : json_sprintf("10.%zu.0.1", n)));
		}
	return digest_of(messages, n);
}

/* The digest of the alert of S, and of an outage. */
static json_t *digest_with(const struct sample *s, const struct event *e)
{
	json_t *messages[] = {message_of(s, e), message_of(&samples[0], &events[0])};
	json_object_set_new(json_object_get(messages[1], "data"), "monitor",
		json_pack("{s:s}", "name", "wiki"));
	return digest_of(messages, 2);
}

static struct notification *notification_now(json_t *message, int language, int audience)
{
	struct notification *b =
		notification_of(message, &(struct notification_style){language, audience, NULL});
	if (b)
		assert_int_equal(time_parse(NOW, &b->worded_wall_ms), 0);
	return b;
}

/* ---- the file */

/* Takes TEXT. */
static void print_line(FILE *out, const char *label, char *text)
{
	fprintf(out, "%-8s ", label);
	for (const char *c = text; *c; c++)
		if (*c != '\n')
			fputc(*c, out);
		else if (c[1])
			fputs(" | ", out);
	fputc('\n', out);
	free(text);
}

enum { SMS = 1, CALL = 2, SUBJECT = 4, MAIL = 8, DIGEST = 16, CHAT = 32 };

/* Takes MESSAGE. */
static void print_forms(FILE *out, json_t *message, unsigned forms)
{
	for (int language = 0; language < NOTIFICATION_LANGUAGES; language++) {
		struct notification *b =
			notification_now(message, language, NOTIFICATION_FOR_OPERATORS);
		if (forms & SMS)
			print_line(out, "SMS", sms_text(b, false));
		if (forms & DIGEST)
			print_line(out, "digest", sms_text(b, false));
		if (forms & CHAT)
			print_line(out, "chat", notification_text(b));
		if (forms & CALL)
			print_line(out, "call", phone_say_alert(b));
		if (forms & SUBJECT)
			print_line(out, "subject", mem_strdup(b->subject));
		if (forms & MAIL)
			print_line(out, "mail", mem_strdup(b->headline));
		for (size_t i = 0; (forms & MAIL) && i < b->n; i++)
			if (b->row[i].label == notification_labels[LABEL_CAUSES][language] ||
				b->row[i].label ==
					notification_labels[LABEL_ORGANIZATIONS][language] ||
				(language == NOTIFICATION_JAPANESE && (forms & CALL) &&
					b->row[i].label ==
						notification_labels[LABEL_REASON][language]))
				print_line(out, "",
					mem_printf("%s: %s", b->row[i].label, b->row[i].text));
		notification_free(b);
	}
	json_decref(message);
}

static json_t *linked(json_t *message)
{
	json_object_set_new(message, "acknowledge", json_string(LINK));
	return message;
}

static void print_one_seat(FILE *out, const struct sample *s)
{
	print_forms(out, message_of(s, &events[0]), SMS | CALL | SUBJECT | CHAT);
	print_forms(out, digest_with(s, &events[0]), DIGEST);
	for (size_t k = 1; k < EVENTS_OF_ALL; k++)
		print_forms(out, message_of(s, &events[k]), SMS);
}

static void print_all(FILE *out)
{
	for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
		fprintf(out, "\n== %s, %s\n", samples[i].kind, samples[i].code);
		print_forms(out, message_of(&samples[i], &events[0]), SMS | CALL | SUBJECT | MAIL);
		print_forms(out, digest_with(&samples[i], &events[0]), DIGEST);
		for (size_t k = 1; k < EVENTS_OF_ALL; k++)
			print_forms(out, message_of(&samples[i], &events[k]), SMS);
	}
	for (size_t k = 0; k < ARRAY_LEN(events); k++) {
		json_t *message = message_of(&samples[0], &events[k]);
		fprintf(out, "\n== event: %s\n", events[k].title);
		print_forms(out, k == 0 ? linked(message) : message, SMS | CALL | SUBJECT | MAIL);
	}
	for (size_t i = 0; i < ARRAY_LEN(changes); i++) {
		fprintf(out, "\n== change: %s\n", changes[i].title);
		print_forms(
			out, message_of(&changes[i].sample, CHANGE), SMS | CALL | SUBJECT | MAIL);
		print_forms(out, digest_with(&changes[i].sample, CHANGE), DIGEST);
	}
	for (size_t i = 0; i < ARRAY_LEN(details); i++) {
		fprintf(out, "\n== detail: %s\n", details[i].title);
		print_forms(
			out, message_of(&details[i].sample, &events[details[i].event]), SMS | CHAT);
	}
	for (size_t i = 0; i < ARRAY_LEN(one_seat); i++) {
		fprintf(out, "\n== one seat: %s\n", one_seat[i].kind);
		print_one_seat(out, &one_seat[i]);
	}
	for (size_t i = 0; i < ARRAY_LEN(digests); i++) {
		fprintf(out, "\n== digest: %s\n", digests[i].title);
		print_forms(out, linked(digest_of_batches(digests[i].batches)),
			SMS | CALL | SUBJECT | MAIL);
	}
	fprintf(out, "\n== about quorate\n");
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		print_forms(out, parse("", others[i], ""), SMS | SUBJECT);
}

static void messages_are_as_recorded(void **state UNUSED)
{
	char *text, *line = NULL;
	size_t size_bytes, room = 0;
	FILE *out = open_memstream(&text, &size_bytes);

	fputs("Generated by messages_test.c. A line break in a message is shown as |.\n", out);
	print_all(out);
	assert_int_equal(fclose(out), 0);
	FILE *file = fopen(EXPECTED, getenv("RECORD") ? "w+" : "r");
	assert_non_null(file);
	if (getenv("RECORD")) {
		fputs(text, file);
		rewind(file);
	}
	const char *at = text;
	for (ssize_t n; (n = getline(&line, &room, file)) > 0; at += n)
		if (strncmp(at, line, (size_t)n) != 0)
			fail_msg(EXPECTED " has\n%sin the place of\n%.*s", line,
				(int)strcspn(at, "\n"), at);
	assert_string_equal(at, "");
	assert_int_equal(fclose(file), 0);
	free(line);
	free(text);
}

/* ---- rules */

static void every_kind_has_a_sample(void **state UNUSED)
{
	for (int kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		size_t i = 0;
		while (i < ARRAY_LEN(samples) &&
			strcmp(samples[i].kind, alert_kind_names[kind]) != 0)
			i++;
		if (i == ARRAY_LEN(samples))
			fail_msg("no sample of the kind %s", alert_kind_names[kind]);
	}
}

/* Takes TEXT. Outside of quotations, each word with a small letter has to be a name that the samples have. */
static void assert_japanese(char *text)
{
	static const char *const names[] = {"quorate", "shop", "wiki", "mail", "checkout", "queue",
		"default", "tokyo", "paris", "ohio", "acme", "anna", "db", "https", "example",
		"ping", "web", NULL};
	char quote = '\0';

	for (const char *c = text; *c; c++) {
		size_t n = strspn(c, "abcdefghijklmnopqrstuvwxyz");
		if (quote ? *c == quote : *c == '"' || *c == '\'')
			quote = quote ? '\0' : *c;
		if (quote || n == 0)
			continue;
		char *word = mem_strndup(c, n);
		if (name_index(names, word, -1) == -1)
			fail_msg("'%s' is English in: %s", word, text);
		free(word);
		c += n - 1;
	}
	free(text);
}

/* Takes MESSAGE. */
static void assert_all_japanese(json_t *message)
{
	for (int audience = 0; audience < 2; audience++) {
		struct notification *b = notification_now(message, NOTIFICATION_JAPANESE, audience);
		if (!b)
			continue;
		assert_japanese(notification_text(b));
		assert_japanese(sms_text(b, true));
		assert_japanese(phone_say_alert(b));
		assert_japanese(mem_strdup(b->subject));
		notification_free(b);
	}
	json_decref(message);
}

static void japanese_messages_have_no_english(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		for (size_t k = 0; k < ARRAY_LEN(events); k++) {
			assert_all_japanese(message_of(&samples[i], &events[k]));
			assert_all_japanese(digest_with(&samples[i], &events[k]));
		}
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_all_japanese(parse("", others[i], ""));
	for (size_t i = 0; i < ARRAY_LEN(changes); i++)
		assert_all_japanese(message_of(&changes[i].sample, CHANGE));
	/* A probe of a later version may have any text. */
	assert_all_japanese(message_of(&(struct sample){"down", "tcp.failed",
					       "no response from the far end after 3 tries", ""},
		&events[0]));
}

static void calls_have_no_timestamp(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		for (size_t k = 0; k < NOTIFICATION_LANGUAGES * ARRAY_LEN(events); k++) {
			json_t *message =
				message_of(&samples[i], &events[k / NOTIFICATION_LANGUAGES]);
			struct notification *b =
				notification_now(message, (int)(k % NOTIFICATION_LANGUAGES), 0);
			char *text = phone_say_alert(b);
			if (strstr(text, "202") || strstr(text, "10:0") || strstr(text, "://"))
				fail_msg("%s", text);
			free(text);
			notification_free(b);
			json_decref(message);
		}
}

static void the_name_of_a_step_is_no_status(void **state UNUSED)
{
	json_t *message = message_of(
		&(struct sample){"down", "http.status",
			"step 'expect status 200': status 503 from https://shop.example/", ""},
		&events[0]);

	for (int status = 503; status <= 504; status++) {
		struct notification *b =
			notification_now(message, NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS);

		/* The first alert is a stored one, which has only its sentence. */
		assert_non_null(strstr(b->subject, status == 503 ? "status 503" : "status 504"));
		notification_free(b);
		json_object_set_new(json_object_get(json_object_get(message, "data"), "reason"),
			"status", json_integer(504));
	}
	json_decref(message);
}

static void the_subject_keeps_the_first_reason(void **state UNUSED)
{
	json_t *message = message_of(
		&(struct sample){"down", "tcp.refused", "connection refused by 192.0.2.10:443",
			"'opening':{'at':'" NOW "','kind':'down','severity':'critical',"
			"'reason':{'code':'http.status','text':'status 503 from https://shop.example/'}}"},
		&events[1]);
	struct notification *b =
		notification_now(message, NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS);

	assert_string_equal(b->subject, "[Recovered] shop: down, status 503 (K7F-2QX)");
	notification_free(b);
	json_decref(message);
}

#define LONG(letter) letter "23456789-123456789-123456789-123456789-123456789-123456789"

/* Key 1 acknowledges what a call is about, so no length of names may push an organization out. */
static void a_call_names_three_organizations(void **state UNUSED)
{
	static const struct batch batches[] = {{300, LONG("a"), LONG("x"), NULL, 0, 0},
		{1, LONG("b"), LONG("y"), NULL, 3, 0}, {1, LONG("c"), LONG("z"), NULL, 1, 4}, {0}};
	json_t *digest = digest_of_batches(batches);

	for (int language = 0; language < NOTIFICATION_LANGUAGES; language++) {
		struct notification *b =
			notification_now(digest, language, NOTIFICATION_FOR_OPERATORS);
		char *call = phone_say_alert(b), *mail = notification_text(b);
		for (const struct batch *one = batches; one->n > 0; one++) {
			assert_non_null(strstr(call, one->organization));
			assert_non_null(strstr(mail, one->organization));
		}
		free(mail);
		free(call);
		notification_free(b);
	}
	json_decref(digest);
}

static void only_operators_get_the_output_of_a_job(void **state UNUSED)
{
	json_t *message = message_of(&(struct sample){JOB_FAILED}, &events[0]);

	for (int audience = 0; audience < 2; audience++) {
		struct notification *b = notification_now(message, NOTIFICATION_ENGLISH, audience);
		char *text = notification_text(b);
		assert_int_equal(
			strstr(text, "disk full") != NULL, audience == NOTIFICATION_FOR_OPERATORS);
		free(text);
		notification_free(b);
	}
	json_decref(message);
}

static void one_seat_is_no_vote(void **state UNUSED)
{
	static const char *const words[] = {
		"vot", "seat", "quorum", "local", "unknown state", "投票", "リージョン", "判定"};
	static char template[] = "{{regions}}";
	char *text;
	size_t size_bytes;
	FILE *out = open_memstream(&text, &size_bytes);

	for (size_t i = 0; i < ARRAY_LEN(one_seat); i++)
		print_one_seat(out, &one_seat[i]);
	assert_int_equal(fclose(out), 0);
	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (strstr(text, words[i]))
			fail_msg("a message has '%.80s'", strstr(text, words[i]));
	free(text);

	json_t *message = message_of(&one_seat[0], &events[0]);
	struct notification *b =
		notification_of(message, &(struct notification_style){.text = template});
	text = notification_text(b);
	assert_string_equal(text, "local");
	free(text);
	notification_free(b);
	json_decref(message);
}

static void a_call_names_what_its_voice_can_say(void **state UNUSED)
{
	json_t *message =
		message_of(&(struct sample){STATUS_503,
				   "'organization':'tsubaki','organization_title':'椿電機'"},
			&events[0]);

	for (int language = 0; language < NOTIFICATION_LANGUAGES; language++) {
		struct notification *b =
			notification_now(message, language, NOTIFICATION_FOR_OPERATORS);
		char *text = phone_say_alert(b);
		assert_non_null(strstr(b->subject, "椿電機"));
		assert_non_null(
			strstr(text, language == NOTIFICATION_JAPANESE ? "椿電機" : "tsubaki"));
		free(text);
		notification_free(b);
	}
	json_decref(message);
}

static void people_read_the_title(void **state UNUSED)
{
	static char template[] = "{{organization_title}} ({{organization}})";
	json_t *message =
		message_of(&(struct sample){STATUS_503,
				   "'organization':'acme','organization_title':'ACME Ltd.'"},
			&events[0]);

	for (int audience = 0; audience < 2; audience++) {
		struct notification *b = notification_of(message,
			&(struct notification_style){.audience = audience, .text = template});
		char *text = notification_text(b);
		assert_string_equal(text, "ACME Ltd. (acme)");
		assert_non_null(strstr(b->subject, "shop of ACME Ltd.:"));
		free(text);
		notification_free(b);
	}
	json_decref(message);
}

static void names_give_way_to_the_link_of_an_sms(void **state UNUSED)
{
	json_t *message = message_of(
		&(struct sample){STATUS_503,
			"'organization':'tsubaki','organization_title':'医療法人社団椿会 つばき内科・小児科クリニック'"},
		&events[0]);
	struct notification *b = notification_now(
				    message, NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS),
			    linked = *b;
	char url[] = "https://quorate.example.com/ack/578b9b4c77b28063b96c6317c533d68f",
	     name[201] = "";

	linked.ack_url = url;
	linked.ack_label = "Acknowledge";
	for (int is_long = 0; is_long < 2; is_long++) {
		if (is_long)
			linked.event.alert.monitor.name = memset(name, 'x', sizeof(name) - 1);
		char *text = sms_text(&linked, false);
		assert_non_null(strstr(text, is_long ? "x... of tsubaki" : "shop of tsubaki"));
		assert_non_null(strstr(text, "status 503"));
		assert_non_null(strstr(text, url));
		free(text);
	}
	notification_free(b);
	json_decref(message);
}

static void a_flapping_monitor_that_is_down_says_why(void **state UNUSED)
{
	json_t *document = json_pack("{s:s, s:s, s:[{s:s}, {s:s, s:i}]}", "kind", "flapping",
		"down_since", "2026-12-29T10:02:15Z", "votes", "reason", "ok", "reason",
		"http.status", "status", 503);
	struct alert alert;

	(void)alert_decode(document, &alert);
	char *reason = short_reason(&alert, NULL, NOTIFICATION_ENGLISH);
	assert_string_equal(reason, "status 503");
	free(reason);
	alert_clear(&alert);
	json_decref(document);
}

static void the_recovery_of_a_flapping_monitor_wakes_nobody(void **state UNUSED)
{
	for (int works = 0; works < 2; works++) {
		json_t *message = message_of(&changes[works].sample, CHANGE);
		struct notification *b = notification_now(message, NOTIFICATION_ENGLISH, 0);
		assert_int_equal(pagerduty_channel.hears(NULL, &b->event), !works);
		assert_false(works && notification_is_loud(b));
		assert_int_equal(notification_color(b) == NOTIFICATION_GOOD, works);
		notification_free(b);
		json_decref(message);
	}
}

static void a_waking_digest_of_worse_alerts_is_loud(void **state UNUSED)
{
	json_t *digest = digest_of((json_t *[]){message_of(&changes[0].sample, CHANGE)}, 1);

	json_object_set_new(digest, EVENT_WAKES_MEMBER, json_true());
	struct notification *b = notification_now(digest, NOTIFICATION_ENGLISH, 0);
	assert_true(notification_is_loud(b));
	notification_free(b);
	json_decref(digest);
}

static void a_waking_begins_with_what_is_down(void **state UNUSED)
{
	json_t *message = message_of(&samples[0], &events[0]);

	json_object_set_new(message, "type", json_string(event_type_names[EVENT_CHANGED]));
	json_object_set_new(message, EVENT_WAKES_MEMBER, json_true());
	struct notification *b =
		notification_now(message, NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS);
	assert_ptr_equal(strstr(b->headline, "shop has been down"), b->headline);
	notification_free(b);
	json_decref(message);
}

static void a_repeated_sms_is_marked(void **state UNUSED)
{
	char headline[] = "shop is down";
	json_t *message = json_pack("{s:b}", "repeated", true);
	char *text =
		sms_text(&(struct notification){.headline = headline, .message = message}, false);

	assert_string_equal(text, "shop is down (sent again)");
	free(text);
	json_decref(message);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_waking_begins_with_what_is_down),
		cmocka_unit_test(a_flapping_monitor_that_is_down_says_why),
		cmocka_unit_test(the_recovery_of_a_flapping_monitor_wakes_nobody),
		cmocka_unit_test(a_waking_digest_of_worse_alerts_is_loud),
		cmocka_unit_test(a_repeated_sms_is_marked),
		cmocka_unit_test(messages_are_as_recorded),
		cmocka_unit_test(every_kind_has_a_sample),
		cmocka_unit_test(japanese_messages_have_no_english),
		cmocka_unit_test(calls_have_no_timestamp),
		cmocka_unit_test(the_name_of_a_step_is_no_status),
		cmocka_unit_test(the_subject_keeps_the_first_reason),
		cmocka_unit_test(a_call_names_three_organizations),
		cmocka_unit_test(only_operators_get_the_output_of_a_job),
		cmocka_unit_test(one_seat_is_no_vote),
		cmocka_unit_test(a_call_names_what_its_voice_can_say),
		cmocka_unit_test(people_read_the_title),
		cmocka_unit_test(names_give_way_to_the_link_of_an_sms),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
