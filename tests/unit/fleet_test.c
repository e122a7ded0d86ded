// SPDX-License-Identifier: MIT
/*
 * The fleet, the verdicts and the alerts together, on the memory store, over a real link: what a
 * probe hears, what it is believed, and what becomes of its results.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/fleet/internal.h"
#include "coordinator/store/backend.h"
#include "proto/base/rand.h"
#include "tests/prop/rng.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/registry_shortcuts.h"
#include "tests/unit/size.h"
#include "tests/unit/virtual_time.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PATIENCE_MS 10000 /* virtual time */

struct world {
	struct coordinator c;
	struct link_client *link;
	struct timer patience;
	char dir[KIT_DIR_SIZE], token[TOKEN_TEXT_SIZE];
	struct message *reply[LINK_STREAM_COUNT]; /* the last one of each stream */
	char *orders;                             /* the last one as it came */
	bool done, results_broken;
	char session[SESSION_TEXT_SIZE];
	struct id boot, probe_id;
	size_t n_stored;
};

/* ---- waiting */

static void out_of_patience(void *arg)
{
	(void)arg;
	fail_msg("nothing came within %d ms", PATIENCE_MS);
}

static void wait_for(struct world *w)
{
	timer_set(&w->patience, PATIENCE_MS);
	w->done = false;
	while (!w->done)
		loop_run(w->c.loop);
	timer_stop(&w->patience);
}

static void finish(struct world *w)
{
	w->done = true;
	loop_stop(w->c.loop);
}

static void on_reply(
	void *arg, enum link_stream stream, int error, const void *data, size_t size_bytes)
{
	struct world *w = arg;
	struct problems p = {0};

	assert_int_equal(error, 0);
	message_free(w->reply[stream]);
	w->reply[stream] = message_decode(data, size_bytes, &p);
	if (stream == LINK_ORDERS) {
		free(w->orders);
		w->orders = mem_strndup(data, size_bytes);
	}
	if (!w->reply[stream])
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	finish(w);
}

static void on_done(void *arg, enum store_error error, const struct id *id)
{
	(void)id;
	assert_int_equal(error, STORE_OK);
	finish(arg);
}

static void on_health(void *arg, enum store_part part, const char *detail)
{
	struct world *w = arg;

	if (part == STORE_PART_RESULTS && !detail)
		finish(w); /* they can be stored again */
	else if (part != STORE_PART_RESULTS || !w->results_broken)
		fail_msg("%s", detail);
}

/* ---- the world */

static void add_first_probe(struct world *w)
{
	json_t *region = json_pack("{s:s}", "name", "tokyo");
	json_t *probe = json_pack("{s:s, s:s}", "name", "tokyo-1", "region", "tokyo");
	struct problems p = {0};

	assert_int_equal(registry_add_region(w->c.registry, region, &p, on_done, w), 0);
	wait_for(w);
	assert_int_equal(
		registry_add_probe(w->c.registry, probe, false, w->token, &p, on_done, w), 0);
	wait_for(w);
	json_decref(region);
	json_decref(probe);
}

static void add_tcp(struct world *w, const char *name)
{
	json_t *monitors = json_pack("[{s:s, s:s, s:{s:i}}]", "name", name, "tcp",
		"shop.example:443", "quorum", "seats", 1);
	struct problems p = {0};
	struct plan *plan;

	assert_int_equal(registry_plan(w->c.registry, monitors, NULL, "", &plan, &p), 0);
	assert_int_equal(registry_commit(w->c.registry, plan, on_done, w), 0);
	wait_for(w);
	json_decref(monitors);
}

static int setup_without_monitor(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));
	struct coordinator *c = &w->c;

	kit_open_parts(c, w->dir, "memory:", NULL, on_health, w);
	timer_init(&w->patience, c->loop, out_of_patience, w);
	add_first_probe(w);
	assert_int_equal(link_client_open(&w->link, c->loop, c->conf.report_address,
				 c->conf.orders_address, on_reply, w),
		0);
	w->boot = id_new();
	*state = w;
	return 0;
}

static int setup(void **state)
{
	setup_without_monitor(state);
	add_tcp(*state, "shop");
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;
	link_client_close(w->link);
	timer_clear(&w->patience);
	kit_close_parts(&w->c, w->dir);
	message_free(w->reply[0]);
	message_free(w->reply[1]);
	free(w->orders);
	free(w);
	return 0;
}

/* ---- speaking as a probe */

static const struct message *say(
	struct world *w, enum link_stream stream, enum message_type type, const void *message)
{
	size_t size_bytes;
	char *text = message_encode(type, message, &size_bytes);

	assert_non_null(text);
	assert_int_equal(link_client_send(w->link, stream, text, size_bytes, PATIENCE_MS), 0);
	free(text);
	wait_for(w);
	return w->reply[stream];
}

static const struct message *say_hello(struct world *w, const char *name, const char *token)
{
	char *types[] = {mem_strdup("tcp"), mem_strdup("http")};
	struct hello hello = {.version = LINK_VERSION,
		.probe = mem_strdup(name),
		.token = mem_strdup(token),
		.boot = w->boot,
		.software = mem_strdup("quorate-probe/test"),
		.capabilities = {.ipv4 = true, .types = {types, 2}, .min_interval_ms = 1000}};
	const struct message *reply = say(w, LINK_REPORT, MESSAGE_HELLO, &hello);

	free(hello.probe);
	free(hello.token);
	free(hello.software);
	free(types[0]);
	free(types[1]);
	return reply;
}

static void join_as(struct world *w, const char *name, const char *token)
{
	bool is_new = registry_probe(w->c.registry, name)->joined_wall_ms == UNSET;
	const struct message *reply = say_hello(w, name, token);

	assert_int_equal(reply->type, MESSAGE_WELCOME);
	assert_int_equal(strlen(reply->u.welcome.session), SESSION_TEXT_SIZE - 1);
	strcpy(w->session, reply->u.welcome.session);
	w->probe_id = reply->u.welcome.probe_id;
	if (is_new)
		test_advance(w->c.loop, 100); /* until it has its seats */
}

static void join(struct world *w)
{
	join_as(w, "tokyo-1", w->token);
}

static const struct message *say_report(
	struct world *w, const char *session, struct result *results, size_t n)
{
	struct report report = {.session = mem_strdup(session),
		.sent_wall_ms = clock_wall_ms(),
		.results = {results, n}};
	const struct message *reply = say(w, LINK_REPORT, MESSAGE_REPORT, &report);

	free(report.session);
	assert_int_equal(reply->type, MESSAGE_RECEIPT);
	return reply;
}

static const struct message *say_poll(struct world *w, int64_t revision)
{
	struct poll poll = {.session = mem_strdup(w->session), .revision = revision};
	const struct message *reply = say(w, LINK_ORDERS, MESSAGE_POLL, &poll);

	free(poll.session);
	assert_int_equal(reply->type, MESSAGE_ORDERS);
	return reply;
}

static struct result make_result(
	struct world *w, int64_t sequence, enum verdict verdict, enum reason reason)
{
	const struct monitor *m = &registry_monitor_by_name(w->c.registry, NULL, "shop")->m;

	return (struct result){.monitor = m->id,
		.monitor_revision = m->revision,
		.assignment = 1,
		.sequence = sequence,
		.started_wall_ms = clock_wall_ms(),
		.duration_ms = 5,
		.verdict = verdict,
		.reason = reason,
		.phases = {UNSET, 100, UNSET, UNSET, UNSET, 100},
		.status = UNSET,
		.bytes = UNSET,
		.certificate = CERTIFICATE_NONE,
		.ping = PING_NONE};
}

static const char *fate_of(struct world *w)
{
	static char fate[32];
	json_t *explained = verdicts_explain(
		w->c.verdicts, &registry_monitor_by_name(w->c.registry, NULL, "shop")->m.id);
	const char *text = json_string_value(
		json_object_get(json_array_get(json_object_get(explained, "votes"), 0), "fate"));

	snprintf(fate, sizeof(fate), "%s", text ? text : "no vote");
	json_decref(explained);
	return fate;
}

/* ---- tests */

static void test_who_may_join(void **state)
{
	struct world *w = *state;

	assert_int_equal(
		say_hello(w, "tokyo-1", "qpt_00000000000000000000000000000000000000000000")->type,
		MESSAGE_REFUSED);
	assert_string_equal(w->reply[LINK_REPORT]->u.refused.code, "unauthorized");
	assert_int_equal(say_hello(w, "osaka-1", w->token)->type, MESSAGE_REFUSED);
	assert_int_equal(registry_probe(w->c.registry, "tokyo-1")->joined_wall_ms, UNSET);
	join(w);
	assert_true(registry_probe(w->c.registry, "tokyo-1")->joined_wall_ms > 0);
	assert_true(id_equal(&w->probe_id, &registry_probe(w->c.registry, "tokyo-1")->id));
}

static void test_only_the_session_speaks(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	char old[SESSION_TEXT_SIZE];

	assert_int_equal(say_report(w, "00000000000000000000000000000000", &r, 1)->u.receipt.status,
		RECEIPT_STALE_SESSION);
	join(w);
	strcpy(old, w->session);
	join(w); /* a second log-in wins */
	assert_string_not_equal(old, w->session);
	assert_int_equal(say_report(w, old, &r, 1)->u.receipt.status, RECEIPT_STALE_SESSION);
	assert_string_equal(fate_of(w), "absent");
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	assert_string_equal(fate_of(w), "counted");
}

static void test_a_session_is_bound_to_its_connection(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	struct link_client *own = w->link;

	join(w);
	assert_int_equal(link_client_open(&w->link, w->c.loop, w->c.conf.report_address,
				 w->c.conf.orders_address, on_reply, w),
		0);
	int status = say_report(w, w->session, &r, 1)->u.receipt.status;
	link_client_close(w->link);
	w->link = own;
	assert_int_equal(status, RECEIPT_STALE_SESSION);
	assert_string_equal(fate_of(w), "absent");
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	assert_string_equal(fate_of(w), "counted");
}

static void test_a_repeat_is_dropped(void **state)
{
	struct world *w = *state;
	struct result r[2] = {make_result(w, 1, VERDICT_UP, REASON_OK),
		make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED)};
	struct fleet_counts counts;

	join(w);
	assert_int_equal(say_report(w, w->session, r, 2)->u.receipt.status, RECEIPT_STORED);
	assert_int_equal(say_report(w, w->session, r, 1)->u.receipt.status, RECEIPT_STORED);
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.results, 3);
	assert_int_equal(counts.duplicate_results, 2);
}

static void test_sequences_may_come_in_any_order(void **state)
{
	static const int64_t order[] = {
		5, 3, 4, 5, 20000, 3, 19999, 19999, 0, 0, UNSET, UNSET, INT64_C(9007199254740991)};
	static const bool repeat[] = {false, false, false, true, false, false, false, true, false,
		false, false, false, false}; /* 3: out of the window by then; from 0 on: no names */
	struct world *w = *state;
	struct fleet_counts before, after;

	join(w);
	for (size_t i = 0; i < ARRAY_LEN(order); i++) {
		struct result r = make_result(w, order[i], VERDICT_UP, REASON_OK);
		fleet_counts(w->c.fleet, &before);
		say_report(w, w->session, &r, 1);
		fleet_counts(w->c.fleet, &after);
		assert_int_equal(after.duplicate_results - before.duplicate_results, repeat[i]);
	}
}

static void on_results(void *arg, enum store_error error, const json_t *list)
{
	struct world *w = arg;

	assert_int_equal(error, STORE_OK);
	w->n_stored = json_array_size(list);
	finish(w);
}

static void test_a_result_of_an_earlier_boot_is_history(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	struct fleet_counts counts;

	join(w);
	r.boot = id_new();            /* and claims to be fresh */
	for (int i = 0; i < 2; i++) { /* the second one is a repeat: the store's key says so */
		assert_int_equal(
			say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
		assert_string_equal(fate_of(w), "absent");
	}
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.late_results, 2);
	r.boot = w->boot; /* the session's own, said aloud */
	say_report(w, w->session, &r, 1);
	assert_string_equal(
		fate_of(w), "counted"); /* its number is not taken by the other boot's */
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.late_results, 2);
	assert_int_equal(counts.duplicate_results, 0);
	store_query_results(w->c.store, &(struct result_filter){.monitor = r.monitor, .limit = 10},
		on_results, w);
	wait_for(w);
	assert_int_equal(w->n_stored, 2);
}

/* A store that cannot commit: the probe hears that its results were seen, and they vote all the
 * same. */
static void test_what_cannot_be_stored_is_seen_and_votes(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);

	join(w);
	store_inject_fault(w->c.store, QUEUE_RESULTS, FAULT_LASTING);
	w->results_broken = true;
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_SEEN);
	assert_string_equal(fate_of(w), "counted");
	store_inject_fault(w->c.store, QUEUE_RESULTS, 0);
	wait_for(w);
	/* The same result again: a repeat for the verdict, but news to the store. */
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	store_query_results(w->c.store, &(struct result_filter){.monitor = r.monitor, .limit = 10},
		on_results, w);
	wait_for(w);
	assert_int_equal(w->n_stored, 1);
	assert_string_equal(fate_of(w), "counted");
}

static void test_a_late_result_is_history(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	struct fleet_counts counts;

	join(w);
	r.age_ms = 10001; /* interval 60 s: min(30 s, 10 s) */
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	assert_string_equal(fate_of(w), "absent");
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.late_results, 1);
	r.sequence = 2;
	r.age_ms = 10000;
	say_report(w, w->session, &r, 1);
	assert_string_equal(fate_of(w), "counted");
}

static void test_nonsense_changes_nothing(void **state)
{
	static const char *const nonsense[] = {"", "{", "[]", "{\"type\": \"report\"}",
		"{\"type\": \"coffee\"}", "{\"type\": \"orders\"}",
		"{\"type\": \"report\", \"session\": 7, \"results\": {}}", "\xff\xfe"};
	struct world *w = *state;
	struct fleet_counts counts;

	join(w);
	for (size_t i = 0; i < ARRAY_LEN(nonsense); i++) {
		assert_int_equal(link_client_send(w->link, LINK_REPORT, nonsense[i],
					 strlen(nonsense[i]), PATIENCE_MS),
			0);
		wait_for(w);
		assert_int_equal(w->reply[LINK_REPORT]->type, MESSAGE_RECEIPT);
		assert_true(w->reply[LINK_REPORT]->u.receipt.status == RECEIPT_INVALID ||
			    w->reply[LINK_REPORT]->u.receipt.status == RECEIPT_STALE_SESSION);
	}
	fleet_counts(w->c.fleet, &counts);
	assert_true(counts.invalid_messages >= 5);
	assert_string_equal(fate_of(w), "absent");
	assert_int_equal(counts.sessions, 1);
}

static bool explanation_has(struct world *w, const char *monitor, const char *part)
{
	json_t *explained = verdicts_explain(
		w->c.verdicts, &registry_monitor_by_name(w->c.registry, NULL, monitor)->m.id);
	char *text = json_dumps(explained, JSON_COMPACT);
	bool has = strstr(text, part) != NULL;

	free(text);
	json_decref(explained);
	return has;
}

static void test_an_impossible_duration_is_absent(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_UP, REASON_OK);
	struct hop hop = {.total_us = INT64_C(3600000001), .phases = {.tls_us = -7654321}};

	join(w);
	r.phases.first_byte_us = -7654321;
	r.hops = (struct list){&hop, 1};
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	assert_string_equal(fate_of(w), "counted");
	assert_true(explanation_has(w, "shop", "\"connect_us\":100"));
	assert_false(explanation_has(w, "shop", "7654321"));
}

static void test_a_rejected_result_is_explained_and_delays_no_other(void **state)
{
	struct world *w = *state;
	struct result r[3];
	struct fleet_counts counts;

	add_tcp(w, "mail");
	join(w);
	for (int i = 0; i < 3; i++)
		r[i] = make_result(w, i + 1, VERDICT_UP, REASON_OK);
	r[0].monitor = registry_monitor_by_name(w->c.registry, NULL, "mail")->m.id;
	r[0].status = 1000;
	r[1].sequence = 0;
	assert_int_equal(say_report(w, w->session, r, 3)->u.receipt.status, RECEIPT_STORED);
	assert_string_equal(fate_of(w), "counted");
	assert_true(explanation_has(w, "mail", "rejected the result of mail: status: "));
	assert_false(explanation_has(w, "mail", "\"fate\":\"counted\""));
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.results, 2);
	assert_int_equal(counts.invalid_messages, 1);
}

static void test_orders_come_as_a_snapshot_and_then_as_changes(void **state)
{
	struct world *w = *state;
	const struct registered *shop = registry_monitor_by_name(w->c.registry, NULL, "shop");
	const struct message *reply;
	json_t *changed = json_pack("[{s:s, s:s, s:{s:i}}]", "name", "shop", "tcp",
		"shop.example:80", "quorum", "seats", 1);
	struct problems p = {0};
	struct plan *plan;
	int64_t revision;

	join(w);
	reply = say_poll(w, 0);
	assert_true(reply->u.orders.reset && reply->u.orders.complete);
	assert_int_equal(reply->u.orders.assign.n, 1);
	revision = reply->u.orders.revision;

	/* Held until the monitor changes. */
	struct poll poll = {.session = w->session, .revision = revision};
	size_t size_bytes;
	char *text = message_encode(MESSAGE_POLL, &poll, &size_bytes);
	assert_int_equal(link_client_send(w->link, LINK_ORDERS, text, size_bytes, PATIENCE_MS), 0);
	free(text);
	assert_int_equal(registry_plan(w->c.registry, changed, NULL, "", &plan, &p), 0);
	assert_int_equal(registry_commit(w->c.registry, plan, on_done, w), 0);
	wait_for(w); /* the commit */
	while (link_client_busy(w->link, LINK_ORDERS))
		wait_for(w);
	reply = w->reply[LINK_ORDERS];
	assert_false(reply->u.orders.reset);
	assert_int_equal(reply->u.orders.assign.n, 1);
	assert_true(reply->u.orders.revision > revision);
	assert_int_equal(shop->m.revision, 2);
	json_decref(changed);
}

/* ---- secrets */

static void set_secret(struct world *w, const char *name, const char *value)
{
	json_t *in = json_pack("{s:s}", "value", value);
	struct problems p = {0};

	assert_int_equal(registry_set_secret(w->c.registry, name, in, &p, on_done, w), 0);
	json_decref(in);
	wait_for(w);
}

/* A monitor that is checked from REGION with the secret NAME. */
static void add_http(struct world *w, const char *name, const char *region, const char *secret)
{
	json_t *in = json_pack("[{s:s, s:s, s:s, s:[s], s:{s:i}, s:{s:{s:{s:s}}}}]", "name", name,
		"organization", strchr(secret, '/') ? "acme" : "default", "http",
		"https://shop.example/", "regions", region, "quorum", "seats", 1, "request",
		"headers", "Authorization", "secret", secret);
	struct problems p = {0};
	struct plan *plan;

	if (registry_plan(w->c.registry, in, NULL, "", &plan, &p) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	assert_int_equal(registry_commit(w->c.registry, plan, on_done, w), 0);
	wait_for(w);
	json_decref(in);
}

/* What this probe is sent holds the values that it needs to vote, and no others. */
static void test_secrets_reach_voters_alone(void **state)
{
	struct world *w = *state;
	json_t *region = json_pack("{s:s}", "name", "osaka");
	struct problems p = {0};

	assert_int_equal(registry_add_region(w->c.registry, region, &p, on_done, w), 0);
	wait_for(w);
	json_decref(region);
	set_secret(w, "acme/ours", "Bearer value-of-ours");
	set_secret(w, "acme/theirs", "Bearer value-of-theirs");
	set_secret(w, "acme/nobodys", "Bearer value-of-nobody");
	add_http(w, "here", "tokyo", "acme/ours");
	add_http(w, "there", "osaka", "acme/theirs");
	join(w);
	(void)say_poll(w, 0);
	assert_non_null(
		strstr(w->orders, "{\"secret\":\"acme/ours\",\"value\":\"Bearer value-of-ours\"}"));
	assert_null(strstr(w->orders, "value-of-theirs"));
	assert_null(strstr(w->orders, "value-of-nobody"));
	/* One that is nothing to this probe does not even wake it; its own does, at once. */
	int64_t revision = w->reply[LINK_ORDERS]->u.orders.revision;
	struct poll poll = {.session = w->session, .revision = revision};
	size_t size_bytes;
	char *text = message_encode(MESSAGE_POLL, &poll, &size_bytes);
	assert_int_equal(link_client_send(w->link, LINK_ORDERS, text, size_bytes, PATIENCE_MS), 0);
	free(text);
	set_secret(w, "acme/theirs", "Bearer second-of-theirs");
	assert_true(link_client_busy(w->link, LINK_ORDERS));
	set_secret(w, "acme/ours", "Bearer second-of-ours");
	while (link_client_busy(w->link, LINK_ORDERS))
		wait_for(w);
	assert_non_null(strstr(w->orders, "\"value\":\"Bearer second-of-ours\""));
	assert_null(strstr(w->orders, "theirs"));
	assert_int_equal(w->reply[LINK_ORDERS]->u.orders.assign.n, 1);
	assert_true(w->reply[LINK_ORDERS]->u.orders.revision > revision);
}

/* A rotation is no change of the monitor: what was voted before stands until the next result. */
static void test_votes_outlive_a_secrets_value(void **state)
{
	struct world *w = *state;
	const struct monitor *m;
	struct result r;

	set_secret(w, "t", "12345");
	add_http(w, "here", "tokyo", "t");
	m = &registry_monitor_by_name(w->c.registry, NULL, "here")->m;
	join(w);
	(void)say_poll(w, 0);
	r = make_result(w, 1, VERDICT_UP, REASON_OK);
	r.monitor = m->id;
	r.monitor_revision = m->revision;
	(void)say_report(w, w->session, &r, 1);
	set_secret(w, "t", "54321");
	json_t *explained = verdicts_explain(w->c.verdicts, &m->id);
	const json_t *vote = json_array_get(json_object_get(explained, "votes"), 0);
	assert_string_equal(json_string_value(json_object_get(vote, "fate")), "counted");
	json_decref(explained);
}

static void test_a_result_for_an_old_revision_is_outdated(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);

	join(w);
	r.monitor_revision = 77;
	say_report(w, w->session, &r, 1);
	assert_string_not_equal(fate_of(w), "counted");
}

static void test_a_result_for_an_unknown_monitor_is_nothing(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);

	join(w);
	r.monitor = id_new();
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	assert_string_equal(fate_of(w), "absent");
}

/* Registers more probes, or a new token for one (RENEW). */
static void register_probe(struct world *w, const char *name, bool renew, char *token)
{
	json_t *in = json_pack("{s:s, s:s}", "name", name, "region", "tokyo");
	struct problems p = {0};

	assert_int_equal(registry_add_probe(w->c.registry, in, renew, token, &p, on_done, w), 0);
	wait_for(w);
	json_decref(in);
}

static void test_a_session_ends_with_its_token(void **state)
{
	struct world *w = *state;
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	char old[TOKEN_TEXT_SIZE];
	struct problems p = {0};

	join(w);
	strcpy(old, w->token);
	assert_int_equal(registry_drain_probe(w->c.registry, "tokyo-1", false, &p, on_done, w), 0);
	wait_for(w); /* a change that leaves the token as it is leaves the session */
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
	register_probe(w, "tokyo-1", true, w->token);
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STALE_SESSION);
	assert_int_equal(say_hello(w, "tokyo-1", old)->type, MESSAGE_REFUSED);
	join(w);
}

/* A probe that is started again and again is a new boot each time; two with one token alternate. */
static void test_a_token_used_twice_shuts_both_out(void **state)
{
	struct world *w = *state;
	struct id twin[2] = {id_new(), id_new()};
	struct fleet_counts counts;
	struct fleet_facts facts;

	for (int i = 0; i < 12; i++) {
		w->boot = id_new();
		join(w);
		join(w); /* the same boot again */
	}
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.takeovers, 0);
	for (int i = 0; i < 2 + TAKEOVERS_MAX; i++) {
		w->boot = twin[i % 2];
		join(w);
	}
	w->boot = twin[(2 + TAKEOVERS_MAX) % 2];
	for (int i = 0; i < 2; i++) {
		assert_int_equal(say_hello(w, "tokyo-1", w->token)->type, MESSAGE_REFUSED);
		assert_string_equal(w->reply[LINK_REPORT]->u.refused.code, "twins");
	}
	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STALE_SESSION);
	register_probe(w, "tokyo-1", true, w->token); /* ends it */
	join(w);
	fleet_facts(w->c.fleet, registry_probe(w->c.registry, "tokyo-1"), &facts);
	assert_int_equal(facts.standing, STANDING_VOTING);
}

/* After a start of the coordinator nobody votes before being heard, though all have joined
 * before. */
static void test_a_probe_that_was_not_heard_does_not_vote(void **state)
{
	struct world *w = *state;
	const struct probe *probe = registry_probe(w->c.registry, "tokyo-1");
	struct fleet_facts facts;

	registry_probe_joined(w->c.registry, registry_probe(w->c.registry, "tokyo-1"), 1);
	fleet_facts(w->c.fleet, probe, &facts);
	assert_int_equal(facts.standing, STANDING_LOST);
	join(w);
	fleet_facts(w->c.fleet, probe, &facts);
	assert_int_equal(facts.standing, STANDING_VOTING);
}

static const char *voter_of(struct world *w)
{
	static char name[64];
	json_t *explained = verdicts_explain(
		w->c.verdicts, &registry_monitor_by_name(w->c.registry, NULL, "shop")->m.id);
	const char *text = json_string_value(
		json_object_get(json_array_get(json_object_get(explained, "votes"), 0), "probe"));

	snprintf(name, sizeof(name), "%s", text ? text : "nobody");
	json_decref(explained);
	return name;
}

/* Seats move soon after the change. */
static void wait_voter(struct world *w, const char *name)
{
	int64_t took_ms = test_advance_until(w->c.loop, strcmp(voter_of(w), name) == 0);

	assert_in_range(took_ms, 0, PATIENCE_MS);
}

static void drain(struct world *w, const char *name, bool drained)
{
	struct problems p = {0};

	assert_int_equal(registry_drain_probe(w->c.registry, name, drained, &p, on_done, w), 0);
	wait_for(w);
}

static void test_drain_moves_the_seat_and_undrain_leaves_it(void **state)
{
	struct world *w = *state;
	char other[TOKEN_TEXT_SIZE];
	struct fleet_facts facts;
	struct problems p = {0};

	join(w);
	wait_voter(w, "tokyo-1");
	drain(w, "tokyo-1", true);
	wait_voter(w, "tokyo-1"); /* nobody else can */
	drain(w, "tokyo-1", false);
	register_probe(w, "tokyo-2", false, other);
	assert_int_equal(say_hello(w, "tokyo-2", other)->type, MESSAGE_WELCOME);
	drain(w, "tokyo-1", true);
	wait_voter(w, "tokyo-2");
	fleet_facts(w->c.fleet, registry_probe(w->c.registry, "tokyo-1"), &facts);
	assert_int_equal(facts.standing, STANDING_DRAINED);
	drain(w, "tokyo-1", false);
	drain(w, "tokyo-2", true);
	wait_voter(w, "tokyo-1");
	assert_int_equal(registry_drain_probe(w->c.registry, "nobody", true, &p, on_done, w), -1);
}

static void test_a_removed_probe_leaves_no_vote(void **state)
{
	struct world *w = *state;
	struct result r;
	char other[TOKEN_TEXT_SIZE];
	struct problems p = {0};

	join(w);
	r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	wait_voter(w, "tokyo-1");
	say_report(w, w->session, &r, 1);
	assert_string_equal(fate_of(w), "counted");
	register_probe(w, "tokyo-2", false, other);
	assert_int_equal(registry_remove_probe(w->c.registry, "tokyo-1", &p, on_done, w), 0);
	wait_for(w);
	assert_string_equal(fate_of(w), "excluded"); /* at once, before anybody sits there */
	assert_int_equal(say_hello(w, "tokyo-2", other)->type, MESSAGE_WELCOME);
	wait_voter(w, "tokyo-2");
	assert_string_equal(fate_of(w), "absent"); /* and nobody inherits it */
	assert_int_equal(say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STALE_SESSION);
}

/*
 * A probe that was never asked for a monitor cannot fill its history; one that was asked until a
 * moment ago can. Random ids decide which probe gets the seat, so both join before the monitor
 * exists: a probe that joined later could take the seat over in the middle of the test.
 */
static void test_results_are_taken_for_assigned_monitors_only(void **state)
{
	struct world *w = *state;
	char second_token[TOKEN_TEXT_SIZE];
	const char *names[] = {"tokyo-1", "tokyo-2"}, *tokens[] = {w->token, second_token};
	struct fleet_counts counts;

	register_probe(w, names[1], false, second_token);
	join_as(w, names[0], tokens[0]);
	join_as(w, names[1], tokens[1]);
	add_tcp(w, "shop");
	int voter = strcmp(voter_of(w), names[1]) == 0, stranger = !voter;
	assert_string_equal(voter_of(w), names[voter]);

	struct result r = make_result(w, 1, VERDICT_DOWN, REASON_TCP_REFUSED);
	join_as(w, names[stranger], tokens[stranger]);
	for (int i = 0; i < 2; i++) { /* fresh, and of an earlier boot */
		assert_int_equal(
			say_report(w, w->session, &r, 1)->u.receipt.status, RECEIPT_STORED);
		r.boot = id_new();
	}
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.foreign_results, 2);
	store_query_results(w->c.store, &(struct result_filter){.monitor = r.monitor, .limit = 10},
		on_results, w);
	wait_for(w);
	assert_int_equal(w->n_stored, 0);
	assert_string_equal(fate_of(w), "absent");

	join_as(w, names[voter], tokens[voter]);
	drain(w, names[voter], true);
	wait_voter(w, names[stranger]);
	r = make_result(w, 2, VERDICT_DOWN, REASON_TCP_REFUSED);
	say_report(w, w->session, &r, 1);
	store_query_results(w->c.store, &(struct result_filter){.monitor = r.monitor, .limit = 10},
		on_results, w);
	wait_for(w);
	assert_int_equal(w->n_stored, 1);
	assert_string_equal(fate_of(w), "absent");
	fleet_counts(w->c.fleet, &counts);
	assert_int_equal(counts.foreign_results, 2);
	assert_int_equal(counts.late_results, 1);

	/* Neither the former nor the present voter remembers a removed monitor. */
	assert_int_equal(registry_remove_monitor(w->c.registry, &r.monitor, on_done, w), 0);
	wait_for(w);
	for (int i = 0; i < 2; i++)
		assert_null(fleet_find(w->c.fleet, registry_probe(w->c.registry, names[i])->key)
				    ->former_assignments);
}

/* Beyond the limits answers wait; who does not wait for them is refused; a new session changes
 * nothing of that. */
static void test_a_probe_above_its_limits_is_held_back(void **state)
{
	struct world *w = *state;
	struct result r[20];
	struct fleet_facts facts;
	int64_t before_ms;

	w->c.conf.limits = (struct allowance_rates){{1000, 1000000, 10}};
	join(w);
	for (int i = 0; i < 20; i++) /* two seconds' worth */
		r[i] = make_result(w, i + 1, VERDICT_UP, REASON_OK);
	before_ms = clock_now_ms();
	say_report(w, w->session, r, 20);
	assert_int_equal(clock_now_ms(), before_ms);
	say_report(w, w->session, r, 20); /* the next two seconds' */
	assert_int_equal(clock_now_ms() - before_ms, 2000);
	fleet_facts(w->c.fleet, registry_probe(w->c.registry, "tokyo-1"), &facts);
	assert_int_equal(facts.held_ms, 2000);
	assert_int_equal(facts.refused, 0);

	w->c.conf.limits.per_second[ALLOWANCE_RESULTS] = 2;
	say_report(w, w->session, r, 20); /* ten seconds' worth, and no answer for three */
	assert_int_equal(say_report(w, w->session, r, 20)->u.receipt.status, RECEIPT_BUSY);
	assert_int_equal(say_hello(w, "tokyo-1", w->token)->type, MESSAGE_REFUSED);
	assert_string_equal(w->reply[LINK_REPORT]->u.refused.code, "busy");
	fleet_facts(w->c.fleet, registry_probe(w->c.registry, "tokyo-1"), &facts);
	assert_int_equal(facts.refused, 2);
	assert_int_equal(facts.results, 60);
}

static int64_t sessions(const struct world *w)
{
	struct fleet_counts counts;

	fleet_counts(w->c.fleet, &counts);
	return counts.sessions;
}

/* The deadline is three heartbeats, counted from the hello or from the last report. */
static void test_a_session_without_heartbeats_ends_after_exactly_its_deadline(void **state)
{
	struct world *w = *state;

	for (int reports = 0; reports <= 2; reports++) {
		int64_t heard_at_ms = clock_now_ms();
		join(w);
		for (int i = 0; i < reports; i++) {
			test_advance(w->c.loop, 20000);
			heard_at_ms = clock_now_ms();
			say_report(w, w->session, NULL, 0);
		}
		test_advance(w->c.loop, heard_at_ms + 29999 - clock_now_ms());
		assert_int_equal(sessions(w), 1);
		test_advance(w->c.loop, 1);
		assert_int_equal(sessions(w), 0);
		assert_int_equal(say_report(w, w->session, NULL, 0)->u.receipt.status,
			RECEIPT_STALE_SESSION);
	}
}

/* A network that fails closes no connection: it is the coordinator that ends such a session. */
static void test_silence_at_the_door_is_no_hang_up(void **state)
{
	static const struct {
		bool door;
		int64_t closed_after_ms;
		bool hung_up;
	} cases[] = {{true, 1000, true}, {true, 29000, false}, {true, 31000, false},
		{false, 31000, true}};
	struct world *w = *state;
	uint32_t key = registry_probe(w->c.registry, "tokyo-1")->key;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		if (cases[i].door)
			fleet_link_opened(w->c.fleet, key);
		join(w);
		assert_false(fleet_find(w->c.fleet, key)->hung_up);
		test_advance(w->c.loop, cases[i].closed_after_ms);
		if (cases[i].door) {
			fleet_link_closed(w->c.fleet, key);
			fleet_disconnected(w->c.fleet, key);
		}
		assert_int_equal(fleet_find(w->c.fleet, key)->hung_up, cases[i].hung_up);
	}
}

/* ---- an idle link */

#define SETTLING_MONITORS 4

static bool is_settled(struct world *w, int64_t *revision)
{
	struct poll poll = {.session = w->session, .revision = *revision};
	int64_t sent_at_ms = clock_now_ms();
	size_t size_bytes;
	char *text = message_encode(MESSAGE_POLL, &poll, &size_bytes);

	assert_int_equal(
		link_client_send(w->link, LINK_ORDERS, text, size_bytes, 2 * ORDERS_HOLD_MS), 0);
	free(text);
	while (link_client_busy(w->link, LINK_ORDERS))
		loop_run(w->c.loop);
	*revision = w->reply[LINK_ORDERS]->u.orders.revision;
	return clock_now_ms() - sent_at_ms == ORDERS_HOLD_MS;
}

/* Removals, pauses, trials and changes of seats all reach the fleet as assignments and drops. */
static void change_orders(struct world *w, struct rng *rng, struct registered *const *monitors)
{
	uint32_t key = registry_probe(w->c.registry, "tokyo-1")->key;
	const struct id *id = &monitors[rng_below(rng, SETTLING_MONITORS)]->m.id;

	if (rng_below(rng, 2))
		fleet_assign(w->c.fleet, key, id, 0, 1, 0);
	else
		fleet_drop(w->c.fleet, key, id);
}

/* Law: after any changes and reconnections, one reply brings the probe up to date, and the next poll is held. */
static void test_the_link_settles(void **state)
{
	struct world *w = *state;
	struct rng rng = {rng_seed(0, NULL)};
	struct registered *monitors[SETTLING_MONITORS];
	int64_t revision = 0;

	for (int i = 0; i < SETTLING_MONITORS; i++) {
		char name[16];
		snprintf(name, sizeof(name), "site-%d", i);
		add_tcp(w, name);
		monitors[i] = registry_monitor_by_name(w->c.registry, NULL, name);
	}
	join(w);
	for (int history = 0; history < test_runs(test_size(60, 2000)); history++) {
		for (int steps = rng_below(&rng, 6); steps > 0; steps--) {
			if (rng_below(&rng, 3) > 0) {
				change_orders(w, &rng, monitors);
				continue;
			}
			join(w);
			revision = 0;
		}
		for (int polls = 0; polls < 2; polls++) {
			say_report(w, w->session, NULL, 0); /* keeps the session open */
			if (!is_settled(w, &revision) && polls > 0)
				fail_msg("history %d: the poll of revision %lld is not held",
					history, (long long)revision);
		}
	}
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(test_who_may_join),
		TEST(test_only_the_session_speaks),
		TEST(test_a_session_is_bound_to_its_connection),
		TEST(test_a_repeat_is_dropped),
		TEST(test_sequences_may_come_in_any_order),
		TEST(test_what_cannot_be_stored_is_seen_and_votes),
		TEST(test_a_late_result_is_history),
		TEST(test_a_result_of_an_earlier_boot_is_history),
		TEST(test_nonsense_changes_nothing),
		TEST(test_an_impossible_duration_is_absent),
		TEST(test_a_rejected_result_is_explained_and_delays_no_other),
		TEST(test_orders_come_as_a_snapshot_and_then_as_changes),
		TEST(test_a_result_for_an_old_revision_is_outdated),
		TEST(test_secrets_reach_voters_alone),
		TEST(test_votes_outlive_a_secrets_value),
		TEST(test_a_result_for_an_unknown_monitor_is_nothing),
		TEST(test_a_session_ends_with_its_token),
		TEST(test_a_token_used_twice_shuts_both_out),
		TEST(test_a_probe_that_was_not_heard_does_not_vote),
		TEST(test_drain_moves_the_seat_and_undrain_leaves_it),
		TEST(test_a_removed_probe_leaves_no_vote),
		cmocka_unit_test_setup_teardown(test_results_are_taken_for_assigned_monitors_only,
			setup_without_monitor, teardown),
		TEST(test_a_session_without_heartbeats_ends_after_exactly_its_deadline),
		TEST(test_silence_at_the_door_is_no_hang_up),
		TEST(test_a_probe_above_its_limits_is_held_back),
		cmocka_unit_test_setup_teardown(
			test_the_link_settles, setup_without_monitor, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
