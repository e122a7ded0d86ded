// SPDX-License-Identifier: MIT
/* Whether an alert is packed in memory makes no difference to anybody. The store is real, and the outbox is faked. */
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

#include <stdlib.h>
#include <string.h>

struct notify_posting *notify_add(struct notify *n UNUSED, struct store_batch *b UNUSED,
	const char *key UNUSED, const char *kind UNUSED, const json_t *body UNUSED,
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

uint64_t notify_revision(const struct notify *n UNUSED)
{
	return 0;
}

static struct loop *loop;
static struct store *store;
static struct alerts *alerts;
static struct alert_facts facts;
static char case_id[ALERT_CASE_SIZE];
static bool packs;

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

/* Each use of the alerts goes through this function. */
static struct alerts *use(void)
{
	struct open_alert *alert = alerts->cases;

	if (packs && alert && !alert->packed)
		assert_true(alert_pack(alerts, alert));
	return alerts;
}

static void act(enum alert_verb verb)
{
	const struct alert_act what = {.verb = verb, .by = "ana", .comment = "seen"};
	char why[ALERT_WHY_SIZE];
	json_t *document = NULL;

	assert_int_equal(
		alerts_act(use(), case_id, &what, &document, why, NULL, NULL), ALERT_ACTED);
	json_decref(document);
}

/* Removes what differs between two runs. */
static void blur(json_t *value)
{
	const char *name;
	json_t *inner;
	size_t i;

	json_array_foreach (value, i, inner)
		blur(inner);
	json_object_foreach (value, name, inner) {
		size_t n = strlen(name);
		if (strstr("id case url until event history", name) ||
			(n >= 2 && strcmp(name + n - 2, "at") == 0))
			json_object_set_new(value, name, json_boolean(!json_is_null(inner)));
		else
			blur(inner);
	}
}

/* Takes VALUE, which may be NULL. */
static void note(json_t *seen, json_t *value)
{
	json_array_append_new(seen, value ? json_deep_copy(value) : json_null());
	json_decref(value);
}

static void note_lasting(void *seen, enum alert_kind kind UNUSED, const struct id *subject UNUSED,
	enum severity severity UNUSED, const json_t *document)
{
	note(seen, json_deep_copy(document));
}

/* Appends to SEEN all that can be asked about the alert. */
static void read_all(json_t *seen)
{
	size_t unreached;

	note(seen, alerts_find(use(), case_id));
	note(seen, alerts_open_list(use(), &(struct alert_filter){0}));
	note(seen, alerts_memo(use(), &facts.subject));
	note(seen, json_incref(alerts_paths(use(), &facts.subject)));
	note(seen, json_integer((json_int_t)alerts_count_owned(use(), "default", &unreached)));
	alerts_each_lasting(use(), SUBJECT_MONITOR, note_lasting, seen);
	for (int i = 0; i < 2; i++) {
		const char *channel = i == 0 ? "ops" : "op";
		note(seen, alerts_find_urgent(use(), channel, ""));
		json_t *list = alerts_open_of_channel(use(), channel),
		       *item = json_array_get(list, 0);
		note(seen, json_incref(json_object_get(item, "state")));
		note(seen, item ? alerts_read_item(alerts, item) : NULL);
		note(seen, item ? alerts_hold_item(alerts, item) : NULL);
		json_decref(list);
	}
}

static void change(int step)
{
	switch (step) {
	case 0:
		assert_true(alerts_hold_back(use(), ALERT_DOWN, &facts.subject, "child"));
		alerts_add_paths(use(), &facts.subject, facts.observed);
		break;
	case 1:
		facts.reason_code = "tcp.timeout";
		alerts_restate(use(), &facts);
		assert_false(alerts_review(use(), clock_wall_ms()));
		break;
	case 2:
		facts.severity = SEVERITY_WARNING;
		alerts_change(use(), &facts);
		break;
	case 3:
		act(VERB_ACKNOWLEDGE);
		alerts_rename_person(use(), "ana", "somebody");
		break;
	case 4:
		act(VERB_CLOSE);
		alerts_change(use(), &facts); /* it is no worse, so it stays closed */
		break;
	case 5:
		act(VERB_REOPEN);
		break;
	default:
		alerts_resolve(use(), &facts);
	}
}

/* The caller frees the result. */
static char *life(bool packed)
{
	json_t *seen = json_array();

	packs = packed;
	start();
	read_all(seen);
	for (int step = 0; step <= 6; step++) {
		change(step);
		read_all(seen);
	}
	stop();
	blur(seen);
	char *text = json_dumps(seen, JSON_COMPACT);
	json_decref(seen);
	return text;
}

static void test_packing_changes_nothing(void **state UNUSED)
{
	char *expected = life(false), *found = life(true);

	assert_string_equal(found, expected);
	free(expected);
	free(found);
}

static void raise_many(int n)
{
	for (int i = 0; i < n; i++) {
		facts.subject = id_new();
		(void)alerts_raise(alerts, &facts);
	}
}

/* The first alert is the least recently used one, but its document is held. */
static void test_few_alerts_are_unpacked(void **state UNUSED)
{
	start();
	json_t *held = alerts_open_documents(alerts);
	alerts->packing_from = UNPACKED_MAX;
	raise_many(UNPACKED_MAX + 10);
	assert_int_equal(alerts->n_unpacked, UNPACKED_MAX - 1); /* a new one is packed at once */
	assert_null(alerts->open->packed);
	assert_non_null(((struct open_alert *)alerts->open->hh.next)->packed);
	json_t *page = alerts_open_list(alerts, &(struct alert_filter){.limit = 3});
	assert_int_equal(json_array_size(page), 3);
	json_decref(page);
	json_decref(held);
	stop();
}

static void note_event(void *seen, int64_t sequence UNUSED, const json_t *event)
{
	note(seen, json_deep_copy(json_object_get(event, "data")));
	if (json_array_size(seen) > EVENT_TREES_MAX)
		loop_stop(loop);
}

static void test_an_event_that_waits_as_text_is_unchanged(void **state UNUSED)
{
	json_t *seen = json_array();

	start();
	(void)alerts_listen(alerts, note_event, seen);
	raise_many(EVENT_TREES_MAX);
	loop_run(loop);
	assert_int_equal(alerts->n_publications, 0);
	stop();
	blur(seen);
	assert_true(json_equal(json_array_get(seen, 0), json_array_get(seen, EVENT_TREES_MAX)));
	json_decref(seen);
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
	alerts_set_conditions(alerts, condition_cb, NULL, NULL);
	raise_many(REVIEWS_PER_S - 1);
	int64_t wall_ms = clock_wall_ms() + 1000;
	assert_int_equal(review_all(wall_ms), REVIEWS_PER_S);
	assert_int_equal(review_all(wall_ms + 1), 0);
	alerts->open->next_wall_ms = wall_ms + 2;
	assert_int_equal(review_all(wall_ms + 2), 1);
	assert_int_equal(review_all(wall_ms + 1002), REVIEWS_PER_S);
	stop();
}

static void test_the_beginning_of_a_recovery_unpacks_nothing(void **state UNUSED)
{
	start();
	alerts_set_conditions(alerts, condition_cb, NULL, NULL);
	condition.outage.phase = OUTAGE_DOWN;
	(void)review_all(clock_wall_ms());
	assert_true(alert_pack(alerts, alerts->open));
	condition.outage.phase = OUTAGE_ENDING;
	(void)review_all(clock_wall_ms());
	assert_non_null(alerts->open->packed);
	condition.outage.in_maintenance = true;
	(void)review_all(clock_wall_ms());
	assert_null(alerts->open->packed);
	stop();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_packing_changes_nothing),
		cmocka_unit_test(test_few_alerts_are_unpacked),
		cmocka_unit_test(test_an_event_that_waits_as_text_is_unchanged),
		cmocka_unit_test(test_many_alerts_are_reviewed_less_often),
		cmocka_unit_test(test_the_beginning_of_a_recovery_unpacks_nothing),
	};

	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
