// SPDX-License-Identifier: MIT
/*
 * The probe's side of a browser check, on virtual time. The test plays quorate-browser, because the real one cannot be made
 * to send wrong messages or chosen times. tests/e2e/checks/test_browser_check.py has the real one.
 */
#include "tests/unit/check_kit.h"
#include "tests/unit/virtual_time.h"

#include "probe/engine/browsers.h"
#include "probe/engine/screenshots.h"
#include "proto/browser/message.h"

#include <sys/un.h>

#define READY "r{\"version\":\"Chromium\"}"
#define DONE  "e{\"end\":\"done\",\"actions\":[{\"total_us\":5000000}],\"largest_paint_us\":4500000"
#define JPEG  "p\xff\xd8\xff............"

static struct kit k;
static int listener;
static struct sockaddr_un address = {.sun_family = AF_UNIX};
static char folder[32];

static int set_up(void **state UNUSED)
{
	kit_open(&k);
	kit_allow_only(&k, "127.0.0.1");
	assert_non_null(mkdtemp(strcpy(folder, "/tmp/quorate-XXXXXX")));
	snprintf(address.sun_path, sizeof(address.sun_path), "%s/socket", folder);
	listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0);
	assert_int_equal(bind(listener, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(listener, 8), 0);
	browsers_set(engine_browsers(k.engine), address.sun_path, 1);
	return 0;
}

static int tear_down(void **state UNUSED)
{
	kit_close(&k);
	close(listener);
	unlink(address.sun_path);
	return rmdir(folder);
}

static void take_result(void *arg UNUSED, struct job *job UNUSED, struct result *result)
{
	result_clear(&k.result);
	k.result = *result;
	memset(result, 0, sizeof(*result));
	k.done++;
}

static void start(const char *target, const char *more, int64_t round)
{
	char *text = mem_printf(
		"{\"name\":\"m\",\"type\":\"browser\",\"target\":\"%s\"%s}", target, more);
	json_t *tree = json_loads(text, 0, NULL);
	struct problems problems = {0};
	struct monitor m;
	if (monitor_decode(tree, SCHEMA_STRICT, "", &m, &problems) != 0)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	struct job *job = job_new(&m, 1);
	engine_run(k.engine, job, round, take_result, NULL);
	job_unref(job);
	json_decref(tree);
	free(text);
}

static bool is_readable(int fd)
{
	return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 0) == 1;
}

static struct browser_message receive(int fd, int *passed_fd)
{
	struct browser_message m;
	struct problems problems = {0};
	test_wait(k.loop, is_readable(fd));
	assert_int_equal(browser_message_receive(fd, &m, passed_fd, &problems), RECEIPT_MESSAGE);
	return m;
}

/* Returns the connection of the next check, which has to be one of TARGET. */
static int take_order(const char *target)
{
	test_advance(k.loop, 1);
	int fd = accept(listener, NULL, NULL);
	assert_int_not_equal(fd, -1);
	struct browser_message m = receive(fd, NULL);
	assert_string_equal(((struct browser_action *)m.order.actions.item)->url, target);
	browser_message_clear(&m);
	return fd;
}

static void say(int fd, const char *packet)
{
	assert_int_equal(send(fd, packet, strlen(packet), 0), strlen(packet));
	test_advance(k.loop, 1);
}

static const struct result *hang_up(int fd, int done)
{
	close(fd);
	test_advance(k.loop, 1);
	assert_int_equal(k.done, done);
	return &k.result;
}

/* Whether the probe hands a connection over. */
static bool connects(int fd, const char *host, int port)
{
	char packet[128];
	int passed_fd;
	snprintf(packet, sizeof(packet), "c{\"id\":7,\"host\":\"%s\",\"port\":%d}", host, port);
	say(fd, packet);
	assert_int_equal(receive(fd, &passed_fd).connect.id, 7);
	return passed_fd != -1 && close(passed_fd) == 0;
}

static void checks_take_turns_and_waiting_costs_the_target_no_time(void **state UNUSED)
{
	start("http://a.test/", "", 0);
	start("http://b.test/", "", 0);
	start("http://c.test/", "", 1);
	int fd = take_order("http://a.test/");
	test_advance(k.loop, BROWSER_START_MS - 1000);
	say(fd, READY);
	test_advance(k.loop, 59000);
	assert_false(is_readable(listener));
	say(fd, DONE "}");
	assert_reason(hang_up(fd, 1), "ok");
	assert_int_equal(k.result.duration_ms, 5000);

	fd = take_order("http://c.test/");
	test_advance_until(k.loop, k.done == 2);
	assert_reason(&k.result, "internal.overload");
	test_advance_until(k.loop, k.done == 3);
	assert_string_equal(k.result.detail, "the browser did not start in time");
	assert_int_equal(k.result.duration_ms, BROWSER_START_MS);
	close(fd);
	assert_int_equal(engine_browsers(k.engine)->running, 0);
}

static void times_are_judged_unless_the_probe_is_busy(void **state UNUSED)
{
#define EXPECT(text) "\"expect\":{" text "}"
#define STEP(text)   "\"steps\":[{\"name\":\"s\",\"url\":\"/\"," EXPECT(text) "}]"
#define VISIT                                                                                      \
	"e{\"end\":\"done\",\"actions\":[{\"total_us\":5000000},{\"total_us\":5000000}],\"largest_paint_us\":4500000"
	static const struct {
		const char *options, *reason;
		int severity;
		const char *words;
	} cases[] = {
		{"," EXPECT("\"largest_paint\":{\"warning\":\"4s\"}"), "slow.paint",
			SEVERITY_WARNING, "paint"},
		{"," EXPECT("\"largest_paint\":{\"critical\":\"4s\"}"), "slow.paint",
			SEVERITY_CRITICAL, "paint"},
		{"," EXPECT("\"response_time\":{\"warning\":\"4s\"}"), "slow.response",
			SEVERITY_WARNING, "the visit took"},
		{"," EXPECT("\"response_time\":{\"critical\":\"4s\"}"), "slow.response",
			SEVERITY_CRITICAL, "the visit took"},
		{"," EXPECT("\"response_time\":{\"warning\":\"4s\",\"average_over\":\"10m\"}"),
			"slow.response", SEVERITY_WARNING, "on average"},
		{"," STEP("\"response_time\":{\"warning\":\"4s\"}"), "slow.response",
			SEVERITY_WARNING, "step 's'"},
		{"," STEP("\"response_time\":{\"critical\":\"4s\"}"), "slow.response",
			SEVERITY_CRITICAL, "step 's'"},
	};
	int n = 0;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		for (int busy = 0; busy <= 1; busy++) {
			start("http://a.test/", cases[i].options, 0);
			int fd = take_order("http://a.test/");
			say(fd, READY);
			if (strstr(cases[i].options, "steps") != NULL)
				say(fd, busy ? VISIT ",\"busy\":true}" : VISIT "}");
			else
				say(fd, busy ? DONE ",\"busy\":true}" : DONE "}");
			assert_reason(hang_up(fd, ++n), busy ? "ok" : cases[i].reason);
			assert_true(((struct measure *)k.result.measures.item)->value == 4.5);
			if (busy)
				continue;
			assert_int_equal(k.result.severity[THRESHOLD_SLOW], cases[i].severity);
			assert_non_null(strstr(k.result.detail, cases[i].words));
		}
	}
}

static void a_browser_that_misbehaves_gives_no_vote(void **state UNUSED)
{
	static const char *const packets[][2] = {{READY}, {READY, READY}, {DONE "}"}, {READY, JPEG},
		{READY, "x"}, {READY, "e{}"}, {READY, "c{\"id\":1,\"host\":\"a b\",\"port\":1}"}};
	for (int i = 0; i < (int)ARRAY_LEN(packets); i++) {
		start("http://a.test/", "", 0);
		int fd = take_order("http://a.test/");
		for (int n = 0; n < 2 && packets[i][n] != NULL; n++)
			say(fd, packets[i][n]);
		assert_int_equal(k.done, i == 0 ? 0 : i + 1);
		test_advance_until(k.loop, k.done == i + 1);
		assert_reason(hang_up(fd, i + 1), "internal.browser");
	}
	assert_true(browsers_usable(engine_browsers(k.engine)));
	unlink(address.sun_path);
	assert_false(browsers_usable(engine_browsers(k.engine)));
	start("http://a.test/", "", 0);
	test_advance(k.loop, 1);
	assert_non_null(strstr(k.result.detail, "need the package quorate-browser"));
}

static void an_outcome_counts_although_the_browser_does_not_exit(void **state UNUSED)
{
	const struct id monitor = {0};
	start("http://a.test/", "", 0);
	int fd = take_order("http://a.test/");
	say(fd, READY);
	say(fd, "e{\"end\":\"text_missing\",\"detail\":\"two\\nlines\",\"actions\":[{},{},{}],\"failures\":[{}]}");
	say(fd, JPEG);
	test_advance_until(k.loop, k.done == 1);
	assert_reason(hang_up(fd, 1), "content.missing");
	assert_null(strchr(k.result.detail, '\n'));
	assert_non_null(screenshots_find(k.engine, &monitor));

	/* The screenshot stays while the next check runs, and after one without a verdict. */
	start("http://a.test/", "", 0);
	hang_up(take_order("http://a.test/"), 2);
	start("http://a.test/", "", 0);
	fd = take_order("http://a.test/");
	say(fd, READY);
	say(fd, DONE "}");
	assert_non_null(screenshots_find(k.engine, &monitor));
	hang_up(fd, 3);
	assert_null(screenshots_find(k.engine, &monitor));
}

/* The quorate-browser of 0.2.1 declines an order with other members than these. */
static void an_order_has_new_members_only_for_new_options(void **state UNUSED)
{
	char packet[512] = "";
	start("http://a.test/", ",\"steps\":[{\"name\":\"s\",\"click\":\"a\"}]", 0);
	test_advance(k.loop, 1);
	int fd = accept(listener, NULL, NULL);
	assert_true(recv(fd, packet, sizeof(packet) - 1, MSG_DONTWAIT) > 0);
	assert_string_equal(packet,
		"o{\"actions\":[{\"url\":\"http://a.test/\"},{\"click\":\"a\"}],\"timeout_ms\":60000,"
		"\"secret_origins\":[\"https://a.test\",\"http://a.test\"],\"picture\":\"of_failure\"}");
	hang_up(fd, 1);
}

static void connections_are_limited(void **state UNUSED)
{
	int port, server = peer_listen(&port);
	start("http://127.0.0.1/", "", 0);
	int fd = take_order("http://127.0.0.1/");
	assert_false(connects(fd, "localhost", port));
	assert_false(is_readable(server));
	for (int i = 0; i < BROWSER_CONNECTIONS_MAX; i++) {
		assert_true(connects(fd, "127.0.0.1", port));
		close(accept(server, NULL, NULL));
	}
	assert_false(connects(fd, "127.0.0.1", port));
	hang_up(fd, 1);
	close(server);
}

static void all_hosts_are_still_subject_to_the_allowed_ports(void **state UNUSED)
{
	int port, server = peer_listen(&port);
	start("http://a.test/", ",\"request\":{\"hosts\":[\"*\"]}", 0);
	int fd = take_order("http://a.test/");
	const char *why;
	assert_true(connects(fd, "127.0.0.1", port));
	assert_int_equal(policy_allow_ports(&k.policy, "1", &why), 0);
	assert_false(connects(fd, "127.0.0.1", port));
	hang_up(fd, 1);
	close(server);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(checks_take_turns_and_waiting_costs_the_target_no_time),
		TEST(times_are_judged_unless_the_probe_is_busy),
		TEST(a_browser_that_misbehaves_gives_no_vote),
		TEST(an_outcome_counts_although_the_browser_does_not_exit),
		TEST(an_order_has_new_members_only_for_new_options),
		TEST(connections_are_limited),
		TEST(all_hosts_are_still_subject_to_the_allowed_ports),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
