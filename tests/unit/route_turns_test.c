// SPDX-License-Identifier: MIT
/*
 * A changed route does not hold the event loop, even if it sends every open alert to somebody new.
 * Processor time of the loop's thread is what counts. An organization has at most RECEIVERS_MAX
 * routes, so there are several. Messages are stored in the outbox, and not delivered.
 * The same stage shows when the events that wait for their commit are a backlog.
 *
 * With BOUNDS=1 there are 10,000 alerts and 1,000 routes, and the bound is enforced.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/alerts/alerts.h"
#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/task.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/capabilities.h"
#include "quorate/duration.h"
#include "tests/unit/bound.h"
#include "tests/unit/registry_shortcuts.h"

#include <event2/event.h>
#include <ftw.h>
#include <poll.h>
#include <stdio.h>
#include <time.h>

#define TURN_MAX_MS 100
#define CHANNELS    20

struct stage {
	char folder[32];
	struct loop *loop;
	struct curl_loop *curl;
	struct store *store;
	struct registry *registry;
	struct policy policy;
	struct notify *notify;
	struct alerts *alerts;
	struct task review;
	int organizations, alerts_each;
	int commits;                /* of the registry that have not ended */
	int events;                 /* that are committed */
	int64_t longest_us, all_us; /* of the turns */
};

/* ---- turns */

static int64_t cpu_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void count_turn(struct stage *s, int64_t began_us)
{
	int64_t took_us = cpu_us() - began_us;

	s->all_us += took_us;
	if (took_us > s->longest_us)
		s->longest_us = took_us;
}

/* Turns the loop until the review and all commits have ended, and there are so many EVENTS. */
static void settle(struct stage *s, int events)
{
	int64_t until_ms = clock_now_ms() + 5 * MINUTE_MS;

	while (s->review.waits || s->commits > 0 || s->events < events) {
		int64_t began_us = cpu_us();
		event_base_loop(loop_base(s->loop), EVLOOP_ONCE | EVLOOP_NONBLOCK);
		count_turn(s, began_us);
		assert_true(clock_now_ms() < until_ms);
		(void)poll(NULL, 0, 1);
	}
}

static bool review_some(void *arg)
{
	const struct stage *s = arg;

	/* With many alerts, a review leaves out those that were reviewed in the last seconds. */
	return alerts_review(s->alerts, clock_wall_ms() + MINUTE_MS);
}

/* ---- the configuration */

static void committed_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct stage *s = arg;

	assert_int_equal(error, STORE_OK);
	s->commits--;
}

static void add_secret(struct stage *s, const char *organization)
{
	json_t *in = json_pack("{s:s}", "value", "https://localhost/hook");
	char *name = mem_printf("%s/hook", organization);
	struct problems p = {0};

	s->commits++;
	assert_int_equal(registry_set_secret(s->registry, name, in, &p, committed_cb, s), 0);
	json_decref(in);
	free(name);
}

/* The route of one service, which escalates to a rota. Every second one has hours: all of them. */
static json_t *service_route(int i)
{
	json_t *route = json_pack("{s:o, s:[o], s:[o], s:[{s:s, s:[s]}]}", "name",
		json_sprintf("route-%d", i), "services", json_sprintf("service-%d", i), "to",
		json_sprintf("channel-%d", 2 + i % (CHANNELS - 2)), "then", "after", "6h", "to",
		"oncall");

	if (i % 2)
		json_object_update_new(
			route, json_pack("{s:[s], s:s, s:s, s:s}", "every", "day", "at", "00:00",
				       "for", "24h", "zone", "Asia/Tokyo"));
	return route;
}

/* The first route sends all alerts to the channel ALL_TO. */
static json_t *receivers_of(const char *organization, const char *all_to)
{
	json_t *channels = json_array();
	json_t *routes = json_pack("[{s:s, s:[s]}]", "name", "all", "to", all_to);

	for (int i = 0; i < CHANNELS; i++)
		json_array_append_new(channels,
			json_pack("{s:o, s:{s:o}}", "name", json_sprintf("channel-%d", i),
				"webhook", "secret", json_sprintf("%s/hook", organization)));
	for (int i = 1; i < RECEIVERS_MAX; i++)
		json_array_append_new(routes, service_route(i));
	return json_pack("{s:o, s:o, s:[{s:s, s:[s, s], s:s}]}", "channels", channels, "routes",
		routes, "rotas", "name", "oncall", "members", "channel-2", "channel-3", "from",
		"2001-01-01");
}

/* What a request of the API does; it counts as a turn. */
static void set_receivers(struct stage *s, const char *organization, const char *all_to)
{
	json_t *in = receivers_of(organization, all_to);
	int64_t began_us = cpu_us();
	struct problems p = {0};

	s->commits++;
	notify_check_channels(s->registry, json_object_get(in, "channels"), &p);
	if (p.total > 0 || registry_set_receivers(
				   s->registry, organization, in, false, &p, committed_cb, s) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	count_turn(s, began_us);
	json_decref(in);
}

static void raise_alert(struct stage *s, const char *organization, int i)
{
	char id[ID_TEXT_SIZE];
	struct alert_facts facts = {.kind = ALERT_DOWN,
		.severity = SEVERITY_CRITICAL,
		.organization = organization,
		.subject = id_new(),
		.reason_code = "tcp.refused",
		.reason_text = "connection refused",
		.started_wall_ms = UNSET};

	facts.monitor = json_pack("{s:s, s:o, s:o}", "id", id_format(&facts.subject, id), "name",
		json_sprintf("monitor %d", i), "service",
		json_sprintf("service-%d", 1 + i % (RECEIVERS_MAX - 1)));
	(void)alerts_raise(s->alerts, &facts);
	json_decref(facts.monitor);
}

/* ---- the test */

static int64_t count_pending(const struct stage *s)
{
	struct notify_counts counts;

	notify_counts(s->notify, &counts);
	return counts.pending;
}

static void a_changed_route_does_not_hold_the_loop(void **state)
{
	struct stage *s = *state;
	int n = s->organizations * s->alerts_each;
	char organization[32];

	for (int i = 0; i < s->organizations; i++) {
		snprintf(organization, sizeof(organization), "customer-%d", i);
		add_secret(s, organization);
		settle(s, 0);
		set_receivers(s, organization, "channel-0");
		settle(s, 0);
		for (int k = 0; k < s->alerts_each; k++)
			raise_alert(s, organization, k);
	}
	settle(s, n);
	assert_int_equal(count_pending(s), 2 * n);

	s->longest_us = s->all_us = 0;
	for (int i = 0; i < s->organizations; i++) {
		snprintf(organization, sizeof(organization), "customer-%d", i);
		set_receivers(s, organization, "channel-1");
		settle(s, 0);
	}
	task_start(&s->review, s->loop, review_some, s);
	settle(s, 2 * n);
	assert_int_equal(count_pending(s), 3 * n);
	print_message("%d alerts, %d routes: %.0f ms in all turns\n", n,
		s->organizations * RECEIVERS_MAX, (double)s->all_us / 1000);
	assert_bound("the longest turn after a changed route, ms", (double)s->longest_us / 1000,
		TURN_MAX_MS);
}

/* A commit ends in a turn of the loop, so all events wait until then. */
static void uncommitted_events_are_a_backlog(void **state)
{
	struct stage *s = *state;

	for (int i = 0; i < ALERTS_BACKLOG_EVENTS; i++) {
		assert_false(alerts_has_backlog(s->alerts));
		raise_alert(s, "default", i);
	}
	assert_true(alerts_has_backlog(s->alerts));
	settle(s, ALERTS_BACKLOG_EVENTS);
	assert_false(alerts_has_backlog(s->alerts));
}

/* ---- the stage */

static void health_cb(void *arg UNUSED, enum store_part part UNUSED, const char *detail)
{
	fail_msg("%s", detail);
}

static bool never(void *arg UNUSED)
{
	return false;
}

static void event_cb(void *arg, int64_t sequence UNUSED, const struct published_event *event UNUSED)
{
	struct stage *s = arg;

	s->events++;
}

static int open_stage(void **state)
{
	struct stage *s = mem_alloc(sizeof(*s));
	char location[64];

	s->organizations = bounds_enforced() ? 10 : 2;
	s->alerts_each = bounds_enforced() ? 1000 : 100;
	snprintf(s->folder, sizeof(s->folder), "/tmp/qcXXXXXX");
	assert_non_null(mkdtemp(s->folder));
	snprintf(location, sizeof(location), "sqlite:%s", s->folder);
	s->loop = loop_new();
	s->curl = curl_loop_new(s->loop);
	assert_int_equal(store_open(&s->store, s->loop, location, health_cb, s), 0);
	s->registry = registry_open(s->store, 1000);
	const struct notify_setup setup = {.loop = s->loop,
		.store = s->store,
		.curl = s->curl,
		.registry = s->registry,
		.policy = &s->policy,
		.may_send = never};
	assert_int_equal(notify_open_with(&s->notify, &setup, NULL, 0), 0);
	s->alerts = alerts_new(s->store, s->notify, "https://here");
	assert_non_null(s->alerts);
	alerts_set_registry(s->alerts, s->registry);
	(void)alerts_listen(s->alerts, event_cb, s);
	*state = s;
	return 0;
}

static int remove_cb(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

static int close_stage(void **state)
{
	struct stage *s = *state;

	task_stop(&s->review);
	notify_close(s->notify);
	store_close(s->store);
	alerts_free(s->alerts);
	registry_close(s->registry);
	curl_loop_free(s->curl);
	loop_free(s->loop);
	int result = nftw(s->folder, remove_cb, 4, FTW_DEPTH | FTW_PHYS);
	free(s);
	return result;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			a_changed_route_does_not_hold_the_loop, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			uncommitted_events_are_a_backlog, open_stage, close_stage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
