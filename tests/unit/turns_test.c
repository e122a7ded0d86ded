// SPDX-License-Identifier: MIT
/*
 * No request holds the event loop: with ten times as many monitors as usual, everything that the API
 * offers is asked for, and no turn of the loop may take longer than TURN_MAX_MS. CPU time of the loop's
 * thread is what counts, so other work on the machine does not matter. The bound is enforced,
 * and the number of monitors is the full one, with BOUNDS=1.
 *
 * TURNS_MONITORS=N changes the number; TURNS_VERBOSE=1 prints the longest turn of each request.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/overview/versions.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/reports/objectives.h"
#include "coordinator/registry/internal.h"
#include "proto/base/rand.h"
#include "tests/unit/bound.h"
#include "tests/unit/size.h"
#include "tests/unit/world_kit.h"

#include <event2/event.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define TURN_MAX_MS   100
#define ANSWER_WAIT_S 300

static int monitors, applied; /* applied: in one request */
static char key[KEY_TEXT_SIZE];

/* ---- turns */

static int64_t cpu_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* One turn of the loop; returns how long it took. */
static int64_t turn_us(struct world *w)
{
	int64_t before_us = cpu_us();

	event_base_loop(loop_base(w->c.loop), EVLOOP_ONCE | EVLOOP_NONBLOCK);
	return cpu_us() - before_us;
}

/* ---- a large coordinator */

/* On real time: long work yields by the clock, so it would never yield on virtual time. */
static inline void world_settle(struct world *w)
{
	int64_t until_ms = clock_now_ms() + ANSWER_WAIT_S * 1000;

	while (!w->done && clock_now_ms() < until_ms) {
		(void)turn_us(w);
		(void)poll(NULL, 0, 1);
	}
	assert_true(w->done);
	w->done = false;
}

static json_t *monitor_written(int i, const char *name)
{
	json_t *out = json_pack("{s:s, s:s, s:s, s:s, s:o, s:{s:i}, s:{s:s}, s:s}", "name", name,
		"type", "http", "organization", "acme", "interval", "60s", "target",
		json_sprintf("https://shop-%d.example.com/", i), "quorum", "seats", 1, "labels",
		"tier", "gold", "memo", "Runbook: https://wiki.example.com/shop");

	ensure(out);
	return out;
}

static json_t *monitor_of(int i, const char *prefix)
{
	char name[48], external[48];

	snprintf(name, sizeof(name), "%s %06d", prefix, i);
	snprintf(external, sizeof(external), "external-%06d", i);
	json_t *out = monitor_written(i, name);
	json_object_set_new(out, "external_id", json_string(external));
	return out;
}

static void fill(struct world *w)
{
	for (int i = 0; i < monitors; i++) {
		struct monitor m = {0};
		struct problems p = {0};
		json_t *in = monitor_of(i, "shop");
		assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &p), 0);
		json_decref(in);
		m.id = id_new();
		m.revision = 1;
		registry_tell(
			w->c.registry, CHANGED_MONITOR, registry_insert_monitor(w->c.registry, &m));
	}
}

/* ---- requests */

struct answer {
	char head[256];
	size_t size;
	int64_t longest_us;
	int turns, longest_turn;
};

static int connect_to(struct world *w)
{
	struct sockaddr_un at = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	snprintf(at.sun_path, sizeof(at.sun_path), "%s", w->c.conf.api_socket);
	ensure(connect(fd, (struct sockaddr *)&at, sizeof(at)) == 0);
	return fd;
}

static void take_turn(struct world *w, struct answer *a)
{
	int64_t took_us = turn_us(w);

	a->turns++;
	if (took_us > a->longest_us) {
		a->longest_us = took_us;
		a->longest_turn = a->turns;
	}
}

static struct answer ask(struct world *w, const char *method, const char *path, const char *body)
{
	static char bytes[1 << 20];
	struct answer a = {0};
	char *head =
		mem_printf("%s %s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nConnection: "
			   "close\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n\r\n",
			method, path, key, body ? strlen(body) : 0);
	char *request = mem_printf("%s%s", head, body ? body : "");
	size_t left = strlen(request), sent = 0;
	int64_t until_ms = clock_now_ms() + ANSWER_WAIT_S * 1000;
	int fd = connect_to(w);
	ssize_t n = -1;

	while (n != 0 && clock_now_ms() < until_ms) {
		struct pollfd p = {.fd = fd, .events = POLLIN};
		if (left > 0 && (n = send(fd, request + sent, left, MSG_NOSIGNAL)) > 0) {
			sent += (size_t)n;
			left -= (size_t)n;
		}
		take_turn(w, &a);
		(void)poll(&p, 1, 1);
		while ((n = recv(fd, bytes, sizeof(bytes), 0)) > 0) {
			if (a.size == 0)
				snprintf(a.head, sizeof(a.head), "%.*s", (int)strcspn(bytes, "\r"),
					bytes);
			a.size += (size_t)n;
		}
	}
	close(fd);
	free(head);
	free(request);
	return a;
}

static int failures;

static void expect_short_turns(
	struct world *w, const char *status, const char *method, const char *path, const char *body)
{
	struct answer a = ask(w, method, path, body);

	if (getenv("TURNS_VERBOSE"))
		printf("%7.1f ms in turn %d of %d, %zu bytes: %s %s: %s\n",
			(double)a.longest_us / 1000, a.longest_turn, a.turns, a.size, method, path,
			a.head);
	if (!strstr(a.head, status)) {
		print_error("%s %s: %s\n", method, path, a.head);
		failures++;
	}
	assert_bound(path, a.longest_us, TURN_MAX_MS * 1000);
}

/* ---- the tests */

static char *apply_body(int first, int n, const char *prefix, bool dry_run)
{
	json_t *list = json_array(), *body;

	for (int i = first; i < first + n; i++)
		json_array_append_new(list, monitor_of(i, prefix));
	body = json_pack("{s:o, s:b}", "monitors", list, "dry_run", dry_run);
	char *text = json_dumps(body, JSON_COMPACT);
	json_decref(body);
	return text;
}

static void expect_apply(struct world *w, int first, int n, const char *prefix, bool dry_run)
{
	char *body = apply_body(first, n, prefix, dry_run);

	if (getenv("TURNS_VERBOSE"))
		printf("%d of them, %s, %zu bytes:\n", n, prefix, strlen(body));
	expect_short_turns(w, "200", "POST", "/api/v1/apply", body);
	free(body);
}

/* From now on requests come with a key of ORGANIZATION (NULL: of all). */
static void make_key(struct world *w, const char *organization)
{
	json_t *in = json_pack(
		"{s:s, s:s, s:s*}", "name", "admin", "role", "admin", "organization", organization);
	struct problems p = {0};

	assert_int_equal(registry_add_key(w->c.registry, in, key, &p, world_done, w), 0);
	json_decref(in);
	world_settle(w);
}

/* All monitors are the customer's, and each answer is about these only. */
static void ask_as_a_customer(struct world *w)
{
	static const char *const paths[] = {"/api/v1/status",
		"/api/v1/monitors?name=nothing-like-it", "/api/v1/organizations", "/api/v1/secrets",
		"/api/v1/alerts", "/api/v1/audit"};

	make_key(w, "acme");
	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		expect_short_turns(w, "200", "GET", paths[i], NULL);
}

static void no_request_holds_the_loop(void **state)
{
	struct world *w = *state;
	static const char *const paths[] = {"/healthz", "/metrics", "/api/v1/status",
		"/api/v1/monitors?limit=500", "/api/v1/monitors?limit=500&effective=true",
		"/api/v1/monitors?name=nothing-like-it", "/api/v1/monitors?state=down",
		"/api/v1/monitors/shop%20000001", "/api/v1/monitors/shop%20000001/explain",
		"/api/v1/monitors/shop%20000001/results", "/api/v1/probes",
		"/api/v1/probes/tokyo-1", "/api/v1/regions", "/api/v1/secrets", "/api/v1/keys",
		"/api/v1/maintenances", "/api/v1/alerts", "/api/v1/alerts?state=open",
		"/api/v1/deadletters", "/api/v1/openapi.json", "/api/v1/door",
		"/api/v1/organizations", "/api/v1/audit?limit=500",
		"/api/v1/monitors/shop%20000001/ledger",
		"/api/v1/reports/availability?month=2026-12", "/api/v1/reports/monthly"};

	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		expect_short_turns(w, "200", "GET", paths[i], NULL);
	expect_short_turns(w, "404", "GET", "/api/v1/monitors/shop-like-it", NULL);
	expect_short_turns(w, "201", "POST", "/api/v1/monitors",
		"{\"name\": \"one\", \"type\": \"http\", "
		"\"target\": \"https://one.example.com/\"}");
	expect_short_turns(w, "422", "POST", "/api/v1/monitors",
		"{\"name\": \"two\", \"type\": \"http\", \"target\": \"https://one.example.com/\", "
		"\"parents\": [\"shop 00000x\"]}");
	expect_short_turns(w, "204", "DELETE", "/api/v1/monitors/one", NULL);
	expect_short_turns(w, "201", "POST", "/api/v1/maintenances",
		"{\"organization\": \"acme\", \"for\": \"1h\"}");
	expect_short_turns(w, "200", "GET", "/api/v1/maintenances", NULL);
	expect_apply(w, 0, applied, "renamed", true);
	expect_apply(w, 0, applied, "shop", false);
	expect_apply(w, 0, applied, "renamed", false);
	expect_apply(w, monitors, applied, "new", false);
	char *too_many = mem_alloc(3 * (APPLY_MAX + 1) + 32);
	strcpy(too_many, "{\"monitors\": [{}");
	for (int i = 0; i < APPLY_MAX; i++)
		memcpy(too_many + 16 + 3 * i, ",{}", 3);
	strcat(too_many, "]}");
	expect_short_turns(w, "413", "POST", "/api/v1/apply", too_many);
	free(too_many);
	ask_as_a_customer(w);
	assert_int_equal(failures, 0);
}

static void stored_cb(void *w, enum store_error error)
{
	world_done(w, error, NULL);
}

static void take_all_down(struct world *w)
{
	json_t *votes = json_array();

	for (int seat = 0; seat < 3; seat++)
		json_array_append_new(
			votes, json_pack("{s:s, s:s, s:i, s:s, s:s, s:s, s:s, s:{s:i, s:i, s:i}}",
				       "probe", "tokyo-1", "region", "tokyo", "seat", seat,
				       "verdict", "down", "reason", "tcp.refused", "fate",
				       "counted", "detail", "connection refused", "phases",
				       "resolve_us", 434, "connect_us", 8774, "total_us", 9208));
	for (const struct registered *e = registry_next_monitor(w->c.registry, NULL); e;
		e = registry_follow_monitor(w->c.registry, e)) {
		char id[ID_TEXT_SIZE];
		const struct alert_facts facts = {.kind = ALERT_DOWN,
			.severity = SEVERITY_CRITICAL,
			.subject = e->m.id,
			.organization = e->m.organization,
			.monitor = json_pack(
				"{s:s, s:s}", "id", id_format(&e->m.id, id), "name", e->m.name),
			.reason_code = "tcp.refused",
			.reason_text = "connection refused",
			.started_wall_ms = clock_wall_ms(),
			.votes = votes};
		(void)alerts_raise(w->c.alerts, &facts);
		json_decref(facts.monitor);
		(void)turn_us(w);
	}
	json_decref(votes);
	store_submit(w->c.store, store_batch_new(w->c.store), STORE_EVENTUALLY, stored_cb, w);
	world_settle(w);
}

static void no_list_of_alerts_holds_the_loop(void **state)
{
	struct world *w = *state;
	static const char *const paths[] = {"/api/v1/alerts?state=open&limit=1",
		"/api/v1/alerts?state=open&limit=500&lang=ja", "/api/v1/alerts?limit=500",
		"/api/v1/alerts?state=open&kind=slow",
		"/api/v1/alerts?state=open&monitor=shop%20000001", "/api/v1/overview",
		"/api/v1/status"};

	take_all_down(w);
	expect_short_turns(w, "200", "GET", "/metrics", NULL);
	for (int as_customer = 0; as_customer < 2; as_customer++) {
		if (as_customer)
			make_key(w, "acme");
		for (size_t i = 0; i < ARRAY_LEN(paths); i++)
			expect_short_turns(w, "200", "GET", paths[i], NULL);
	}
	assert_int_equal(failures, 0);
}

/* Runs the loop until the objective was counted. Returns the CPU time of that. */
static int64_t count_us(struct world *w, const char *what)
{
	int64_t until_ms = clock_now_ms() + ANSWER_WAIT_S * 1000, began_us = cpu_us();
	const struct objective *o = objects_next(w->c.registry, &objective_type, NULL);
	struct answer a = {0};
	bool counted = false;

	assert_non_null(o);
	while (!counted && clock_now_ms() < until_ms) {
		json_t *standing = objectives_describe(w->c.objectives, o);
		counted = !json_is_null(standing);
		json_decref(standing);
		take_turn(w, &a);
		(void)poll(NULL, 0, 1);
	}
	assert_true(counted);
	if (getenv("TURNS_VERBOSE"))
		printf("%7.1f ms in turn %d of %d, %.1f ms in all: %s\n",
			(double)a.longest_us / 1000, a.longest_turn, a.turns,
			(double)(cpu_us() - began_us) / 1000, what);
	assert_bound(what, a.longest_us, TURN_MAX_MS * 1000);
	return cpu_us() - began_us;
}

/* An objective of all monitors: their ledgers are read once, and then counting is cheap. */
static void counting_objectives_holds_nothing(void **state)
{
	struct world *w = *state;

	expect_short_turns(w, "201", "POST", "/api/v1/objectives",
		"{\"name\": \"all\", \"organization\": \"acme\", \"target\": 99.9}");
	(void)count_us(w, "the ledgers of an objective are read");
	expect_short_turns(w, "200", "PUT", "/api/v1/objectives/acme%2Fall", "{\"target\": 99}");
	assert_bound("counting again, us", count_us(w, "it is counted again"), 1000000);
	expect_short_turns(w, "200", "GET", "/api/v1/objectives", NULL);
	assert_int_equal(failures, 0);
}

static int setup(void **state)
{
	struct world *w = world_new(1000, 64);

	failures = 0;
	monitors = bounds_enforced() ? 100000 : test_runs(test_size(1000, 5000));
	/* 16,000 are 4 MB: no larger request is accepted. */
	applied = bounds_enforced() ? 16000 : test_runs(test_size(200, 1000));
	if (getenv("TURNS_MONITORS"))
		monitors = atoi(getenv("TURNS_MONITORS"));
	w->c.links = secret_urls_open(w->c.loop, w->c.store);
	make_key(w, NULL);
	registry_set_per_target(w->c.registry, 1000000);
	fill(w);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;

	versions_free_all(w->c.overviews);
	secret_urls_close(w->c.links);
	world_free(w);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(no_request_holds_the_loop, setup, teardown),
		cmocka_unit_test_setup_teardown(no_list_of_alerts_holds_the_loop, setup, teardown),
		cmocka_unit_test_setup_teardown(counting_objectives_holds_nothing, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
