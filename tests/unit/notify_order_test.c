// SPDX-License-Identifier: MIT
/* The order in which a backlog is sent, with and without the database. The channel is a webhook
 * with the traits of another type, so the test reads the events. */
#include "tests/unit/notify_kit.h"
#include "tests/unit/virtual_time.h"

#include "proto/base/text.h"

#include <ctype.h>

enum receiver_kind { PUSH, PUSH_WITH_DIGESTS, SMS_WITH_DIGESTS, PROGRAM };

static struct {
	struct stage *s;
	struct channel_type type;
	bool has_database, fails;
	int64_t sequence;
	char heard[512];
} w;

static bool may_send(void *arg UNUSED)
{
	return w.has_database;
}

static void note(const char *text)
{
	strncat(w.heard, text, sizeof(w.heard) - strlen(w.heard) - 1);
}

/* A message is noted as in a script, and a digest as the list of its alerts. */
static const char *respond(const char *body)
{
	json_t *m = json_loads(body, 0, NULL), *data = json_object_get(m, "data"), *item;
	const char *type = value_text(m, "type", "");
	size_t i;

	if (json_object_get(data, "alerts")) {
		note("[");
		json_array_foreach (json_object_get(data, "alerts"), i, item)
			note(value_text(item, "case", "") + 5);
		note("]");
	} else {
		note(strcmp(type, "alert.closed") == 0              ? "c"
			: json_is_true(json_object_get(m, "wakes")) ? "p"
								    : "o");
		note(value_text(data, "case", "") + 5);
	}
	note(w.fails ? "! " : " ");
	json_decref(m);
	return w.fails ? ERROR500 : OK200;
}

/* NAME is a letter for the monitor and a digit for its alert. */
static struct id id_of_alert(const char *name)
{
	return id_of(10 * (name[0] - 'a') + name[1] - '0');
}

static void publish(char what, const char *name)
{
	char alert[ID_TEXT_SIZE], monitor[ID_TEXT_SIZE], case_id[8];
	const struct id alert_id = id_of_alert(name), monitor_id = id_of(1000 + name[0]);

	snprintf(case_id, sizeof(case_id), "AAA-0%.2s", name);
	json_t *body = json_pack("{s:s, s:s, s:b, s:b, s:{s:s, s:s, s:s, s:s, s:s, s:s, s:{s:s}}}",
		"type",
		what == 'o'   ? "alert.opened"
		: what == 'p' ? "alert.changed"
			      : "alert.closed",
		"timestamp", "2026-11-21T18:30:49.310Z", "quiet", what == 'o', "wakes", what == 'p',
		"data", "id", id_format(&alert_id, alert), "case", case_id, "organization", "acme",
		"kind", "down", "severity", "critical", "state", what == 'c' ? "closed" : "open",
		"monitor", "id", id_format(&monitor_id, monitor));
	post(w.s, 0, ++w.sequence, "down", body);
	release(w.s, w.sequence);
	json_decref(body);
}

static void confirm(const char *name)
{
	char text[ID_TEXT_SIZE];
	const struct id id = id_of_alert(name);

	id_format(&id, text);
	notify_tell_from_memory(w.s->notify, text);
}

static void set_database(bool works)
{
	w.has_database = works;
	store_inject_fault(w.s->f->store, QUEUE_STATE, works ? 0 : FAULT_LASTING);
	note(works ? "d " : "D ");
}

/*
 * oa1, pa1 and ca1: the quiet opening, the page and the closing of alert 1 of monitor a. ma1: its
 * outage is confirmed. D and d: the database fails and returns. F and f: so does the receiver. A
 * number is seconds that pass.
 */
static void play(const char *script)
{
	for (char *at = (char *)(uintptr_t)script; *at; at += strspn(at, " ")) {
		if (isdigit((unsigned char)*at)) {
			test_advance(w.s->f->loop, strtol(at, &at, 10) * SECOND_MS);
			continue;
		}
		if (strchr("opc", *at))
			publish(*at, at + 1);
		else if (*at == 'm')
			confirm(at + 1);
		else if (strchr("Dd", *at))
			set_database(*at == 'd');
		else
			w.fails = *at == 'F';
		at += strcspn(at, " ");
	}
	test_advance(w.s->f->loop, 130 * SECOND_MS);
}

static void open_world(enum receiver_kind kind)
{
	void *state;

	assert_int_equal(setup(&state), 0);
	memset(&w, 0, sizeof(w));
	w.s = state;
	w.has_database = true;
	w.s->receiver.respond = respond;
	w.s->channel[0].digest_ms = kind == PUSH || kind == PROGRAM ? 0 : MINUTE_MS;
	notify_configure(w.s->notify, w.s->channel, 1);
	notify_set_times(w.s->notify, &outbox_times_standard);
	w.type = webhook_channel;
	w.type.for_people = kind != PROGRAM;
	w.type.reach = kind == PROGRAM ? REACH_PROGRAM : REACH_BOTH;
	w.type.deduplicates = kind == SMS_WITH_DIGESTS;
	w.s->notify->channels->type = &w.type;
	w.s->notify->channels->throttle.rate = (struct throttle_rate){5000, 1, 0};
	w.s->notify->may_send = may_send;
}

struct row {
	enum receiver_kind kind;
	const char *script, *heard; /* "|" separates alternatives */
};

static bool is_alternative(const char *heard, const char *alternatives)
{
	const char *bar = strchr(alternatives, '|');

	if (!bar)
		return strcmp(heard, alternatives) == 0;
	return (strlen(heard) == (size_t)(bar - alternatives) &&
		       strncmp(heard, alternatives, strlen(heard)) == 0) ||
	       strcmp(heard, bar + 1) == 0;
}

static void check_rows(const struct row *rows, size_t n)
{
	int failures = 0;

	for (const struct row *r = rows; r < rows + n; r++) {
		open_world(r->kind);
		play(r->script);
		if (!is_alternative(w.heard, r->heard)) {
			print_error(
				"\"%s\": \"%s\" instead of \"%s\"\n", r->script, w.heard, r->heard);
			failures++;
		}
		void *state = w.s;
		teardown(&state);
	}
	assert_int_equal(failures, 0);
}

static void a_page_goes_before_quiet_messages(void **state UNUSED)
{
	static const struct row rows[] = {
		{PUSH, "oa1 1 ob1 oc1 od1 pd1", "oa1 od1 pd1 ob1 oc1 "},
		{PUSH, "oa1 1 ob1 oc1 od1 5 pd1", "oa1 ob1 od1 pd1 oc1 "},
		{PUSH, "oa1 1 ob1 oc1 pc1 od1 pd1", "oa1 oc1 od1 pc1 pd1 ob1 "},
		/* A page whose alert has closed wakes nobody. */
		{PUSH, "oa1 1 ob1 oc1 pc1 cc1 od1 pd1", "oa1 od1 pd1 ob1 oc1 pc1 cc1 "},
		{PROGRAM, "oa1 1 ob1 oc1 od1 pd1", "oa1 ob1 oc1 od1 pd1 "},
	};
	check_rows(rows, ARRAY_LEN(rows));
}

static void the_messages_of_a_monitor_keep_their_order(void **state UNUSED)
{
	static const struct row rows[] = {
		{PUSH, "oa1 1 ob1 oc1 cc1 oc2 pc2", "oa1 oc1 cc1 oc2 pc2 ob1 "},
		{PUSH, "oa1 1 oc1 cc1 oc2", "oa1 oc1 cc1 oc2 "},
		{PROGRAM, "oa1 1 oc1 cc1 oc2", "oa1 oc1 oc2 cc1 "},
	};
	check_rows(rows, ARRAY_LEN(rows));
}

static void held_messages_block_no_page_from_memory(void **state UNUSED)
{
	static const struct row rows[] = {
		{PUSH, "D oa1 1 ob1 pb1 mb1 20 d", "D ob1 pb1 d oa1 "},
		{PUSH_WITH_DIGESTS, "D oa1 1 ob1 pb1 mb1 20 d", "D pb1 d oa1 "},
		/* The first message was ready when the database failed. */
		{PUSH_WITH_DIGESTS, "oa1 D 1 ob1 pb1 mb1 20 d", "D pb1 d oa1 "},
		/* The held ones are one digest afterwards, and so are the outages of one host. */
		{PUSH_WITH_DIGESTS, "D oa1 1 ob1 1 oc1 od1 pc1 pd1 mc1 1 md1 20 d",
			"D [c1d1] d [a1b1] "},
		/* Only a message that woke delays the next one that does. */
		{PUSH_WITH_DIGESTS, "D oa1 ma1 10 ob1 mb1 10 oc1 pc1 mc1 10 d", "D oa1 [b1c1] d "},
		{PUSH_WITH_DIGESTS, "D oa1 pa1 ma1 10 ob1 pb1 mb1 40 F 1 f 20 d", "D pa1 pb1 d "},
		/* The retries about different monitors have no defined order. */
		{SMS_WITH_DIGESTS, "F oa1 1 ob1 5 D f oc1 pc1 mc1 20 d",
			"oa1! ob1! D pc1 d oa1 ob1 |oa1! ob1! D pc1 d ob1 oa1 "},
	};
	check_rows(rows, ARRAY_LEN(rows));
}

static void a_digest_from_memory_is_tried_again(void **state UNUSED)
{
	static const struct row rows[] = {
		{PUSH_WITH_DIGESTS, "D F oa1 ob1 pb1 mb1 5 f 20 d", "D pb1! pb1 d oa1 "},
	};
	check_rows(rows, ARRAY_LEN(rows));
}

static void a_recovery_does_not_follow_the_page_for_the_next_outage(void **state UNUSED)
{
	static const struct row rows[] = {
		{PUSH, "oa1 ob1 10 D ca1 cb1 oa2 pa2 ma2 20 d", "oa1 ob1 D ca1 oa2 pa2 d cb1 "},
		{PUSH_WITH_DIGESTS, "oa1 70 D ca1 oa2 pa2 ma2 20 d", "oa1 D [a2a1] d "},
	};
	check_rows(rows, ARRAY_LEN(rows));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_page_goes_before_quiet_messages),
		cmocka_unit_test(the_messages_of_a_monitor_keep_their_order),
		cmocka_unit_test(held_messages_block_no_page_from_memory),
		cmocka_unit_test(a_digest_from_memory_is_tried_again),
		cmocka_unit_test(a_recovery_does_not_follow_the_page_for_the_next_outage),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
