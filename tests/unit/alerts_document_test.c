// SPDX-License-Identifier: MIT
/* An alert as a struct and as a document, and how often open alerts are reviewed. The store is real, and the outbox is faked. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/alerts/internal.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "quorate/monitor.h"
#include "tests/unit/size.h"

#include <stdlib.h>
#include <string.h>

struct notify_posting *notify_add(struct notify *n UNUSED, struct store_batch *b UNUSED,
	const char *key UNUSED, const struct alert_event *message UNUSED, const char *data UNUSED,
	const struct notify_choice *choice UNUSED)
{
	return NULL;
}

void notify_each_operator_channel(const struct notify *n UNUSED, const char *organization UNUSED,
	notify_channel_fn fn, void *arg)
{
	static char name[] = "ops";

	fn(arg, &(struct channel_conf){.name = name}, 0);
}

void notify_each_waiting(const struct notify *n UNUSED, const char *alert UNUSED,
	void (*fn)(void *arg, const char *channel, bool opening) UNUSED, void *arg UNUSED)
{
}

bool notify_is_removed_pager(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return false;
}

uint32_t notify_address(const struct notify *n UNUSED, const char *channel UNUSED)
{
	return 0;
}

uint64_t notify_revision(const struct notify *n UNUSED, const char *organization UNUSED)
{
	return 0;
}

static struct loop *loop;
static struct store *store;
static struct alerts *alerts;
static struct alert_facts facts;
static char case_id[ALERT_CASE_SIZE];

static void health_cb(void *arg UNUSED, enum store_part part UNUSED, const char *detail UNUSED)
{
}

static void start(void)
{
	loop = loop_new();
	assert_int_equal(store_open(&store, loop, "memory:", health_cb, NULL), 0);
	alerts = alerts_new(store, (struct notify *)&facts /* only the fakes get it */, "http://q");
	facts = (struct alert_facts){.kind = ALERT_DOWN,
		.severity = SEVERITY_CRITICAL,
		.subject = {{1}},
		.monitor = json_pack("{s:s, s:s}", "id", "01000000-0000-0000-0000-000000000000",
			"name", "店 \"1\"\n"),
		.observed = json_pack("{s:f, s:f, s:n}", "value", 19.99, "whole", 2.0, "seen"),
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = UNSET};
	snprintf(case_id, sizeof(case_id), "%s", alerts_raise(alerts, &facts));
}

static void stop(void)
{
	store_close(store);
	alerts_free(alerts);
	loop_free(loop);
	json_decref(facts.monitor);
	json_decref(facts.observed);
}

/* TEXT has ' in the place of ". */
static json_t *parsed(const char *text)
{
	char *copy = mem_strdup(text);

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	json_t *value = json_loads(copy, JSON_ALLOW_NUL, NULL);
	assert_non_null(value);
	free(copy);
	return value;
}

#define ID "'id':'01000000-0000-0000-0000-000000000000'"
#define AT "'2026-11-21T18:30:53.156Z'"
#define HEAD                                                                                       \
	ID ",'case':'K7F-2QX','organization':'acme','opened_at':" AT                               \
	   ",'url':'http://q/','votes':[],'held_ms':0"
#define NOBODY                                                                                     \
	"'state':'open','acknowledged_at':null,'acknowledged_by':null,'closed_at':null,'closed_by':null"
#define LATER "'later':{'a':[1,2.5,null]}"

// clang-format off
static const char *const documents[] = {
	"{" HEAD "," NOBODY ",'kind':'probe','severity':'warning','monitor':null,'probe':{" ID ",'name':'p','region':'r','fault':'lost'},"
		"'observed':null,'quorum':null,'labels':null,'monitors':[],'reason':{'code':'probe.lost','text':''}}",
	"{" HEAD "," NOBODY ",'kind':'objective','severity':'critical','monitor':null,'probe':null,'observed':null,'quorum':null,'labels':{},"
		"'objective':{" ID ",'name':'o','target':99.95,'period':'month','services':[],'exhausted':false},'follows_outages':true}",
	/* Each object has a member of a later version. */
	"{" HEAD "," LATER ",'kind':'down','severity':'unknown','state':'closed','probe':null,'labels':{'a':'b'},'quorum':{'seats':3},"
		"'monitor':{" ID ",'name':'店 \\'1\\'\\n','type':'http','target':'t','service':null,'external_id':null,'memo':'m'," LATER "},"
		"'reason':{'code':'tcp.refused','text':'x','class':'c','ja':'拒否','blocked':true," LATER "},"
		"'observed':{'value':19.99,'whole':2.0,'seen':null,'body_excerpt':'a\\u0000b'},"
		"'acknowledged_at':" AT ",'acknowledged_by':'ana','closed_at':" AT ",'closed_by':'bo','closed_because':'closed by hand',"
		"'reopened_at':" AT ",'reopened_by':'cy','action_requested_at':" AT ",'action_requested_by':'di','reminders':2,"
		"'comments':[{'at':" AT ",'by':'ana','text':'seen'," LATER "}],'past_acts':[{'what':'closed','at':" AT ",'by':'bo'," LATER "}],"
		"'opening':{'at':" AT ",'kind':'regional','severity':'warning','quorum':null,'votes':[]," LATER "},'holds_back':['a','b']}",
};
// clang-format on

static void test_a_document_loses_nothing(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(documents); i++) {
		json_t *document = parsed(documents[i]);
		struct alert alert;

		assert_true(alert_decode(document, &alert));
		char *text = alert_text(&alert);
		json_t *written = json_loads(text, JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL),
		       *encoded = alert_encode(&alert);
		if (!json_equal(written, document) || !json_equal(encoded, document))
			fail_msg("document %zu became %s", i, text);
		json_decref(encoded);
		json_decref(written);
		free(text);
		alert_clear(&alert);
		json_decref(document);
	}
}

/* Blocks are compressed from one length on and up to another, unless that saves nothing. */
static void test_a_block_of_any_length_keeps_its_value(void **state UNUSED)
{
	static const size_t lengths[] = {0, 61, 62, 63, 126, 127, 128, 1000, 64000, 65533, 100000};
	struct json_block block = {0}, copy = {0};
	uint32_t noise = 1;

	for (size_t i = 0; i < 2 * ARRAY_LEN(lengths); i++) {
		size_t n = lengths[i / 2];
		char *text = mem_alloc(n + 1);
		for (size_t k = 0; k < n; k++, noise = noise * 1664525 + 1013904223)
			text[k] = (char)(i % 2 ? ']' + (noise >> 27) : 'a');
		json_t *value = json_string(text);
		assert_int_equal(json_block_take(&block, json_incref(value)), i != 1);
		assert_false(json_block_take(&block, json_incref(value)));
		json_block_copy(&copy, &block);
		json_t *loaded = json_block_load(&copy);
		assert_true(json_equal(loaded, value));
		json_decref(loaded);
		json_decref(value);
		free(text);
	}
	json_block_set(&block, NULL);
	json_block_set(&copy, NULL);
}

static void test_the_opening_is_kept_once_and_small(void **state UNUSED)
{
	start();
	alerts_withdraw(alerts, ALERT_DOWN, &facts.subject, "again");
	facts.votes = parsed("[{'probe':'paris-1','detail':'refused'}]");
	const struct alert *alert = alerts_get(alerts, alerts_raise(alerts, &facts));
	for (facts.severity = SEVERITY_WARNING; facts.severity > SEVERITY_NONE; facts.severity--)
		alerts_change(alerts, &facts);
	assert_int_equal(alert->opening.severity, SEVERITY_CRITICAL);
	assert_int_equal(alert->opening.wall_ms, alert->opened_wall_ms);
	assert_string_equal(alert->opening.votes.text, "[{\"probe\":\"paris-1\"}]");
	json_decref(facts.votes);
	stop();
}

static void raise_many(int n)
{
	for (int i = 0; i < n; i++) {
		facts.subject = id_new();
		(void)alerts_raise(alerts, &facts);
	}
}

/* Alerts that were reopened or loaded are anywhere in the table. Listing them must not move the place of a review. */
static void test_pages_have_the_newest_alerts_first(void **state UNUSED)
{
	struct alert_filter f = {.limit = 7};
	size_t n = 0, i;
	json_t *page, *text;

	start();
	raise_many(99);
	for (i = 0; i < 40; i++) {
		struct open_alert *moved = i % 2 ? alerts->open : alerts->open->hh.next;
		alert_dismiss(alerts, moved);
		alert_undismiss(alerts, moved);
	}
	const struct open_alert *first = alerts->open;
	for (; json_array_size(page = alerts_open_ids(alerts, &f)) > 0; json_decref(page)) {
		assert_int_equal(json_array_size(page), n < 98 ? 7 : 2);
		json_array_foreach (page, i, text) {
			const struct id id = alerts_get(alerts, json_string_value(text))->id;
			assert_true(n++ == 0 || id_compare(&id, &f.before) < 0);
			f.before = id;
		}
	}
	json_decref(page);
	assert_int_equal(n, 100);
	assert_ptr_equal(alerts->open, first);
	stop();
}

static struct alert_condition condition;
static size_t n_compared;

static struct alert_condition condition_cb(void *arg UNUSED, const struct id *subject UNUSED)
{
	n_compared++;
	return condition;
}

/* Returns the number of alerts whose inputs were compared. */
static size_t review_all(int64_t wall_ms)
{
	n_compared = 0;
	while (alerts_review(alerts, wall_ms))
		;
	return n_compared;
}

static void test_many_alerts_are_reviewed_less_often(void **state UNUSED)
{
	start();
	alerts_set_conditions(alerts, condition_cb, NULL, NULL, NULL);
	raise_many(REVIEWS_PER_S - 1);
	int64_t wall_ms = clock_wall_ms() + 1000;
	assert_int_equal(review_all(wall_ms), REVIEWS_PER_S);
	assert_int_equal(review_all(wall_ms + 1), 0);
	alerts->open->next_wall_ms = wall_ms + 2;
	assert_int_equal(review_all(wall_ms + 2), 1);
	assert_int_equal(review_all(wall_ms + 1002), REVIEWS_PER_S);
	stop();
}

static void test_the_beginning_of_a_recovery_runs_no_planner(void **state UNUSED)
{
	int64_t wall_ms = clock_wall_ms() + 1000;

	start();
	alerts_set_conditions(alerts, condition_cb, NULL, NULL, NULL);
	condition.outage.phase = OUTAGE_DOWN;
	(void)review_all(wall_ms);
	condition.outage.phase = OUTAGE_ENDING;
	(void)review_all(wall_ms + 1);
	assert_int_equal(alerts->open->history->run_wall_ms, wall_ms);
	condition.outage.in_maintenance = true;
	(void)review_all(wall_ms + 2);
	assert_int_equal(alerts->open->history->run_wall_ms, wall_ms + 2);
	stop();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_document_loses_nothing),
		cmocka_unit_test(test_a_block_of_any_length_keeps_its_value),
		cmocka_unit_test(test_the_opening_is_kept_once_and_small),
		cmocka_unit_test(test_pages_have_the_newest_alerts_first),
		cmocka_unit_test(test_the_beginning_of_a_recovery_runs_no_planner),
	};
	const struct CMUnitTest large[] = {
		cmocka_unit_test(test_many_alerts_are_reviewed_less_often)};

	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL) +
	       (test_is_small() ? 0 : cmocka_run_group_tests(large, NULL, NULL));
}
