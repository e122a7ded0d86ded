// SPDX-License-Identifier: MIT
/* Requests that say that the coordinator works: when they are sent, and when they are withheld. */
#include "tests/unit/notify_kit.h"

#include "coordinator/notify/deadman.h"

struct service {
	struct stage *s;
	struct deadman *h;
	int64_t worked_at_ms;
	int beats; /* how often a request was due */
	struct deadman_facts facts;
	const char *problem; /* wanted; NULL: none */
};

static int64_t worked_at_ms(void *arg)
{
	struct service *w = arg;

	w->beats++;
	return w->worked_at_ms;
}

static void take_facts(void *arg, const struct deadman_facts *facts)
{
	*(struct deadman_facts *)arg = *facts;
}

/* The service has the wanted problem, or has taken a request. */
static bool has_come_true(void *arg)
{
	struct service *w = arg;

	deadman_each(w->h, take_facts, &w->facts);
	if (!w->problem)
		return !w->facts.problem && w->facts.taken_wall_ms > 0;
	return w->facts.problem && strstr(w->facts.problem, w->problem);
}

static void wait_problem(struct service *w, const char *problem)
{
	w->problem = problem;
	fixture_wait(w->s->f, has_come_true, w);
}

static void open_service(struct service *w, void **state, int64_t every_ms)
{
	struct deadman_conf conf;

	*w = (struct service){.s = *state, .worked_at_ms = clock_now_ms()};
	conf = (struct deadman_conf){.url = w->s->url[0], .every_ms = every_ms};
	w->h = deadman_new(w->s->f->loop, w->s->curl, worked_at_ms, w);
	deadman_configure(w->h, &conf, 1);
}

static void a_service_gets_requests_again_and_again(void **state)
{
	int64_t began_at_ms = clock_now_ms();
	struct service w;

	SCRIPT((struct stage *)*state, OK200);
	open_service(&w, state, 100);
	wait_requests(w.s, 3);
	assert_string_equal(w.s->receiver.request[0].method, "GET");
	assert_string_equal(w.s->receiver.request[0].path, "/hook/TOKEN0");
	assert_true(w.s->receiver.request[2].at_ms - began_at_ms >= 190);
	wait_problem(&w, NULL);
	assert_string_equal(w.facts.host, "127.0.0.1");
	deadman_free(w.h);
}

static void a_coordinator_that_does_not_work_says_nothing(void **state)
{
	struct service w;
	int n;

	SCRIPT((struct stage *)*state, OK200);
	open_service(&w, state, 20);
	wait_requests(w.s, 1);
	w.worked_at_ms -= 31000;
	wait_problem(&w, "withheld");
	n = w.s->receiver.n;
	w.worked_at_ms = clock_now_ms();
	wait_requests(w.s, n + 1);
	wait_problem(&w, NULL);
	deadman_free(w.h);
}

/* A service that refuses or is away is named, without the URL and its token, until it takes a request again. */
static void a_service_that_fails_is_named(void **state)
{
	static char nowhere[] = "http://127.0.0.1:1/TOKEN";
	struct deadman_conf conf = {.url = nowhere, .every_ms = 1000};
	struct service w;

	SCRIPT((struct stage *)*state, GONE410, OK200);
	open_service(&w, state, 200);
	wait_problem(&w, "HTTP status 410");
	wait_problem(&w, NULL);
	deadman_configure(w.h, &conf, 1);
	wait_problem(&w, "connect");
	assert_null(strstr(w.facts.problem, "TOKEN"));
	deadman_free(w.h);
}

/* An answer without an end is not read. A request that is under way at the end of the program is given up. */
static void answers_are_not_read(void **state)
{
	struct service w;

	SCRIPT((struct stage *)*state, FLOOD, SILENCE);
	open_service(&w, state, 50);
	wait_problem(&w, NULL);
	wait_requests(w.s, 2);
	deadman_free(w.h);
}

static bool has_five_beats(void *arg)
{
	return ((struct service *)arg)->beats >= 5;
}

/* A second request would take the place of the first, which nobody could end any more. LeakSanitizer notices that, too. */
static void one_request_is_under_way_at_a_time(void **state)
{
	struct service w;

	SCRIPT((struct stage *)*state, SILENCE);
	open_service(&w, state, 20);
	wait_requests(w.s, 1);
	fixture_wait(w.s->f, has_five_beats, &w);
	assert_int_equal(w.s->receiver.n, 1);
	deadman_free(w.h);
}

static void urls_are_checked(void **state UNUSED)
{
	static const struct {
		const char *text;
		bool fine;
	} cases[] = {{"{\"url\": \"https://hc-ping.com/1\"}", true},
		{"{\"url\": \"http://x/\", \"every\": \"1m\"}", true}, {"{}", false},
		{"{\"url\": \"ftp://x/\"}", false}, {"{\"url\": \"hc-ping.com/1\"}", false},
		{"{\"url\": \"https://x/\", \"every\": \"1s\"}", false}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *in = json_loads(cases[i].text, 0, NULL);
		struct problems problems = {0};
		struct deadman_conf conf = {0};
		int found = schema_decode(&deadman_conf_schema, 0, in, &conf, &problems);
		assert_int_equal(found, cases[i].fine ? 0 : -1);
		schema_clear(&deadman_conf_schema, &conf);
		json_decref(in);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
		TEST(a_service_gets_requests_again_and_again),
		TEST(a_coordinator_that_does_not_work_says_nothing),
		TEST(a_service_that_fails_is_named),
		TEST(answers_are_not_read),
		TEST(one_request_is_under_way_at_a_time),
		cmocka_unit_test(urls_are_checked),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
