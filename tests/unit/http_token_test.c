// SPDX-License-Identifier: MIT
/* When a rejected access token is replaced. The provider and the API are one mock, whose verdict on tokens the test sets. */
#include "tests/unit/check_kit.h"

#include "probe/http/http_token.h"

#include <stdatomic.h>

static struct kit kit;
static struct peer peer;
static atomic_int issued, valid_from, rejection; /* tokens are numbered from 1 */
static char login[128];

static void serve(int fd, void *arg UNUSED)
{
	char request[4096], text[256];
	if (!peer_read_request(fd, request, sizeof(request)))
		return;
	const char *bearer = strstr(request, "Bearer token-"), *basic = strstr(request, "Basic ");
	if (basic != NULL) {
		snprintf(login, sizeof(login), "%.*s", (int)strcspn(basic, "\r"), basic);
		snprintf(text, sizeof(text),
			"HTTP/1.0 200 OK\r\n\r\n{\"access_token\":\"token-%d\",\"expires_in\":86400}",
			++issued);
	} else {
		bool valid = strstr(request, "GET /public") != NULL ||
			     (bearer != NULL && strtol(bearer + 13, NULL, 10) >= valid_from);
		snprintf(text, sizeof(text), "HTTP/1.0 %d X\r\n\r\n", valid ? 200 : rejection);
	}
	peer_say(fd, text);
	shutdown(fd, SHUT_WR);
	peer_wait_for_end(fd);
}

/* MORE are further members of the monitor. Returns NULL if it is invalid. */
static struct job *job_with(const char *type, const char *more, const char *auth)
{
	struct monitor m = {0};
	struct problems problems = {0};
	char *text = mem_printf(
		"{\"name\":\"api\",\"type\":\"%s\",\"target\":\"%s://127.0.0.1:%d/\",\"timeout\":\"30s\"%s,"
		"\"request\":{\"auth\":{\"user\":\"urn:shop\",\"password\":\"secret\"%s}}}",
		type, strcmp(type, "websocket") == 0 ? "ws" : "http", peer.port, more, auth);
	json_t *json = json_loads(text, 0, NULL);
	assert_non_null(json);
	struct job *job =
		monitor_decode(json, SCHEMA_STRICT, "", &m, &problems) == 0 ? job_new(&m, 1) : NULL;
	monitor_clear(&m);
	json_decref(json);
	free(text);
	issued = valid_from = 0;
	return job;
}

static struct job *job_of(const char *type, const char *more)
{
	char auth[64];
	snprintf(auth, sizeof(auth), ",\"token_url\":\"http://127.0.0.1:%d/token\"", peer.port);
	struct job *job = job_with(type, more, auth);
	assert_non_null(job);
	return job;
}

/* Returns the status that the API has sent last. */
static int64_t run(struct job *job)
{
	engine_run(kit.engine, job, 1, kit_done_cb, &kit);
	loop_run(kit.loop);
	return kit.result.status;
}

static void every_type_replaces_a_rejected_token(void **state UNUSED)
{
	static const char *const monitors[][2] = {{"http", ""}, {"redirect", ""}, {"websocket", ""},
		{"journey",
			",\"steps\":[{\"name\":\"a\",\"url\":\"/public\"},{\"name\":\"b\",\"url\":\"/\"}]"}};
	for (size_t i = 0; i < 2 * ARRAY_LEN(monitors); i++) {
		struct job *job = job_of(monitors[i / 2][0], monitors[i / 2][1]);
		rejection = i % 2 == 0 ? 401 : 403;
		for (int token = 1; token <= 3; token++) {
			assert_int_equal(run(job), 200);
			assert_int_equal(run(job), 200);
			assert_int_equal(issued, token);
			valid_from = token + 1;
			assert_int_equal(run(job), rejection);
		}
		valid_from = INT32_MAX; /* the successor is rejected too */
		for (int k = 0; k < 3; k++) {
			int64_t until_ms = job->access_until_ms;
			assert_int_equal(run(job), rejection);
			assert_true(k == 0 || job->access_until_ms == until_ms);
			job->access_until_ms +=
				3600000; /* so that a slow machine does not reach it */
		}
		assert_int_equal(issued, 4);
		job_unref(job);
	}
}

static void other_statuses_keep_the_token(void **state UNUSED)
{
	static const struct {
		const char *type, *more;
		int status, tokens;
	} cases[] = {
		{"http", ",\"expect\":{\"status\":403}", 403, 1},
		{"redirect", ",\"expect\":{\"final_status\":403}", 403, 1},
		{"journey", ",\"steps\":[{\"name\":\"a\",\"expect\":{\"status\":403}}]", 403, 1},
		{"http", "", 503, 1},
		/* The step may follow a logout, which has ended the token. */
		{"journey", ",\"steps\":[{\"name\":\"a\",\"expect\":{\"status\":401}}]", 401, 3},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct job *job = job_of(cases[i].type, cases[i].more);
		valid_from = INT32_MAX;
		rejection = cases[i].status;
		for (int k = 0; k < 3; k++)
			assert_int_equal(run(job), rejection);
		assert_int_equal(issued, cases[i].tokens);
		job_unref(job);
	}
}

static void the_wait_grows_to_five_minutes(void **state UNUSED)
{
	static const int64_t waits_s[] = {0, 30, 60, 120, 240, 300, 300, 300};
	struct job *job = job_of("http", "");
	valid_from = INT32_MAX;
	rejection = 403;
	for (size_t i = 0; i < ARRAY_LEN(waits_s); i++) {
		int64_t before_ms = clock_now_ms();
		run(job);
		assert_int_equal(issued, i + 1);
		assert_in_range(
			job->access_until_ms - waits_s[i] * 1000, before_ms, clock_now_ms());
		job->access_until_ms = 0;
	}
	job_unref(job);
}

static void only_a_client_id_may_have_a_colon(void **state UNUSED)
{
	struct job *job = job_of("http", "");
	assert_int_equal(run(job), 200);
	assert_string_equal(login, "Basic dXJuJTNBc2hvcDpzZWNyZXQ="); /* urn%3Ashop:secret */
	job_unref(job);
	assert_null(job_with("http", "", ""));
}

static void an_unreachable_provider_is_named(void **state UNUSED)
{
	char auth[64];
	snprintf(auth, sizeof(auth), ",\"token_url\":\"http://127.0.0.1:%d/token\"", free_port());
	struct job *job = job_with("http", "", auth);
	run(job);
	assert_reason(&kit.result, "tcp.refused");
	assert_non_null(strstr(kit.result.detail, "requesting an access token from 127.0.0.1: "));
	job_unref(job);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(every_type_replaces_a_rejected_token),
		cmocka_unit_test(other_statuses_keep_the_token),
		cmocka_unit_test(the_wait_grows_to_five_minutes),
		cmocka_unit_test(an_unreachable_provider_is_named),
		cmocka_unit_test(only_a_client_id_may_have_a_colon)};
	kit_open(&kit);
	peer_start(&peer, serve, NULL);
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	peer_stop(&peer);
	kit_close(&kit);
	return failed;
}
