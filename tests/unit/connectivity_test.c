// SPDX-License-Identifier: MIT
/* The test of a probe's own line: the guard with a scripted name server, in virtual time. */
#include "tests/unit/check_kit.h"
#include "tests/unit/virtual_time.h"

#include "probe/selftest/connectivity_guard.h"
#include "proto/base/file.h"

#define NXDOMAIN 3
#define SERVFAIL 2
#define SILENT   (-1)
#define SHOP     "198.51.100.7:443"
#define BLOG     "203.0.113.9:443"
#define WIKI     "192.0.2.1:443"

struct stage {
	struct loop *loop;
	struct dns dns;
	struct dns_entry names[1];
	struct resolver *resolver;
	struct connectivity_guard *guard;
	char dir[32];
	int votes, discarded;
	int64_t waited_ms; /* by the last result */
};

static void judged_cb(void *arg, struct job *job UNUSED, struct result *take, int64_t ended_at_ms,
	const char *fault)
{
	struct stage *s = arg;
	++*(fault != NULL ? &s->discarded : &s->votes);
	s->waited_ms = clock_now_ms() - ended_at_ms;
	result_clear(take);
}

static void changed_cb(void *arg UNUSED)
{
}

static void restart(struct stage *s)
{
	connectivity_guard_free(s->guard);
	s->guard = connectivity_guard_new(s->loop, s->resolver, s->dir,
		&(struct connectivity_guard_hooks){
			.judged = judged_cb, .changed = changed_cb, .arg = s});
	connectivity_guard_enable(s->guard, true);
}

static int setup(void **state)
{
	struct stage *s = *state = mem_alloc(sizeof *s);
	*s = (struct stage){.loop = loop_new(),
		.names = {{.rcode = NXDOMAIN}},
		.dir = "/tmp/quorate-line.XXXXXX"};
	assert_non_null(mkdtemp(s->dir));
	log_set_level(LOG_LEVEL_ERROR);
	dns_start(&s->dns, s->names);
	s->resolver = resolver_new_with(s->loop, s->dns.conf, s->dns.port);
	restart(s);
	return 0;
}

static int teardown(void **state)
{
	struct stage *s = *state;
	char path[64];
	connectivity_guard_free(s->guard);
	resolver_free(s->resolver);
	dns_stop(&s->dns);
	loop_free(s->loop);
	snprintf(path, sizeof path, "%s/line", s->dir);
	unlink(path);
	assert_int_equal(rmdir(s->dir), 0);
	free(s);
	return 0;
}

static int questions(struct stage *s)
{
	return __atomic_load_n(&s->dns.questions, __ATOMIC_SEQ_CST);
}

static struct job *job_of(const char *target)
{
	struct monitor m = {.type = CHECK_TCP,
		.target = mem_strdup(target),
		.interval_ms = 60000,
		.request = mem_alloc(sizeof(struct request)),
		.expect = mem_alloc(sizeof(struct expect))};
	return job_new(&m, 0);
}

static struct result result_of(enum reason reason, const char *address)
{
	return (struct result){.verdict = reason == REASON_OK ? VERDICT_UP : VERDICT_DOWN,
		.reason = (int)reason,
		.address = mem_strdup(address)};
}

/* Passes R, a few seconds from now. Returns whether it keeps its vote. */
static bool pass(struct stage *s, struct job *take, struct result r)
{
	s->votes = s->discarded = 0;
	test_advance(s->loop, 3000);
	connectivity_guard_submit(s->guard, take, &r, clock_now_ms());
	job_unref(take);
	test_advance_until(s->loop, s->votes + s->discarded == 1);
	return s->votes == 1;
}

static bool votes(struct stage *s, enum reason reason, const char *address)
{
	return pass(s, job_of("www.shop.test:443"), result_of(reason, address));
}

static void resolver_gives(struct stage *s, int rcode)
{
	test_settle(s->loop);
	s->names[0].rcode = rcode;
}

/* The line works, and then fails. */
static void cut(struct stage *s, int rcode)
{
	resolver_gives(s, NXDOMAIN);
	assert_true(votes(s, REASON_OK, SHOP));
	(void)votes(s, REASON_TCP_TIMEOUT, "198.18.0.1:443");
	assert_int_equal(connectivity_guard_state(s->guard), SELF_OK);
	resolver_gives(s, rcode);
	assert_false(votes(s, REASON_TCP_TIMEOUT, SHOP));
	assert_int_equal(connectivity_guard_state(s->guard), SELF_FAILED);
}

static void only_public_silence_is_no_vote(void **state)
{
	static const struct {
		enum reason reason;
		const char *address;
		bool votes;
	} cases[] = {
		{REASON_TCP_TIMEOUT, BLOG, false},
		{REASON_HTTP_TIMEOUT, "[2001:db8::1]:443", false},
		{REASON_TCP_TIMEOUT, "[64:ff9b::c000:201]:443", false},
		{REASON_L3_NO_REPLY, "192.0.2.1", false},
		{REASON_L3_NO_ROUTE, "2001:db8::1", false},
		{REASON_UDP_NO_ANSWER, "172.32.0.1:123", false},
		{REASON_TCP_TIMEOUT, "10.1.2.3:443", true},
		{REASON_TCP_TIMEOUT, "172.31.0.1:443", true},
		{REASON_TCP_TIMEOUT, "192.168.0.1:443", true},
		{REASON_TCP_TIMEOUT, "100.100.0.1:443", true},
		{REASON_TCP_TIMEOUT, "127.0.0.1:443", true},
		{REASON_TCP_TIMEOUT, "[fd00::1]:443", true},
		{REASON_L3_NO_REPLY, "fe80::1%eth0", true},
		{REASON_DNS_NXDOMAIN, NULL, true},
		{REASON_TCP_REFUSED, BLOG, true},
		{REASON_HTTP_STATUS, BLOG, true},
		{REASON_TLS_EXPIRED, BLOG, true},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		cut(*state, i % 2 ? SILENT : SERVFAIL);
		if (votes(*state, cases[i].reason, cases[i].address) != cases[i].votes)
			fail_msg("case %zu", i);
	}
}

static void one_address_that_responds_keeps_the_vote(void **state)
{
	for (int refused = 0; refused < 2; refused++) {
		struct result r = result_of(REASON_TCP_TIMEOUT, SHOP);
		struct family_finding *part = mem_array(2, sizeof *part);
		part[0] = (struct family_finding){.verdict = VERDICT_DOWN,
			.reason = REASON_TCP_TIMEOUT,
			.address = mem_strdup(SHOP)};
		part[1] = (struct family_finding){.verdict = VERDICT_DOWN,
			.reason = refused ? REASON_TCP_REFUSED : REASON_TCP_TIMEOUT,
			.address = mem_strdup(BLOG)};
		r.addresses = (struct list){.item = part, .n = 2};
		cut(*state, SERVFAIL);
		assert_int_equal(pass(*state, job_of("www.shop.test:443"), r), refused);
	}
}

/* Even if it is the only target, or all targets are on it. */
static void a_dead_server_is_reported_without_delay(void **state)
{
	struct stage *s = *state;
	assert_true(votes(s, REASON_OK, SHOP));
	assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
	assert_int_equal(s->waited_ms, 0);
	int before = questions(s);
	for (int i = 0; i < 100; i++) {
		struct job *job = job_of("www.shop.test:443");
		struct result r = result_of(REASON_L3_HOST_UNREACHABLE, SHOP);
		test_advance(s->loop, 100);
		connectivity_guard_submit(s->guard, job, &r, clock_now_ms());
		job_unref(job);
		test_settle(s->loop);
		assert_int_equal(s->votes, i + 2);
	}
	assert_in_range(questions(s) - before, 1, 10 * CONTROL_ZONES);
}

static void a_closed_network_keeps_its_votes(void **state)
{
	struct stage *s = *state;
	resolver_gives(s, SILENT);
	for (int i = 0; i < 3; i++) {
		assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
		assert_int_equal(s->waited_ms, 0);
	}
	restart(s);
	assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
	assert_int_equal(connectivity_guard_state(s->guard), SELF_NOT_JUDGED);
}

static void responses_show_that_only_the_resolver_has_failed(void **state)
{
	struct stage *s = *state;
	cut(s, SERVFAIL);
	assert_true(votes(s, REASON_OK, BLOG));
	assert_true(votes(s, REASON_OK, "203.0.113.10:443"));
	assert_true(votes(s, REASON_OK, "[2001:db8::1]:443"));
	assert_true(votes(s, REASON_OK, "10.0.0.1:443"));
	struct job *closed = job_of("www.shop.test:23");
	closed->monitor->expect->port = PORT_CLOSED;
	assert_true(pass(s, closed, result_of(REASON_OK, WIKI)));
	assert_false(votes(s, REASON_TCP_TIMEOUT, SHOP));
	assert_true(votes(s, REASON_TCP_TIMEOUT, BLOG));
	assert_true(votes(s, REASON_OK, WIKI));
	assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
	assert_int_equal(s->waited_ms, 0);
	assert_int_equal(connectivity_guard_state(s->guard), SELF_NOT_JUDGED);
	resolver_gives(s, NXDOMAIN);
	test_advance(s->loop, CONNECTIVITY_EVERY_MS);
	cut(s, SERVFAIL); /* the next failure is judged anew */
}

static void a_check_that_began_before_the_recovery_is_no_vote(void **state)
{
	struct stage *s = *state;
	struct result r = result_of(REASON_TCP_TIMEOUT, SHOP);
	cut(s, SERVFAIL);
	resolver_gives(s, NXDOMAIN);
	r.duration_ms = 3500;
	assert_false(pass(s, job_of("www.shop.test:443"), r));
	assert_int_equal(connectivity_guard_state(s->guard), SELF_OK);
	assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
}

static void a_restart_remembers_that_the_query_has_worked(void **state)
{
	cut(*state, SILENT);
	restart(*state);
	assert_false(votes(*state, REASON_TCP_TIMEOUT, SHOP));
}

static void a_damaged_file_is_ignored(void **state)
{
	struct stage *s = *state;
	char path[64];
	snprintf(path, sizeof path, "%s/line", s->dir);
	assert_int_equal(file_replace_text(path, "shop.test\n\n\xff \n", 0600, 0), 0);
	restart(s);
	test_advance(s->loop, 10000);
	assert_int_equal(questions(s), 0);
}

static void a_disabled_guard_changes_nothing(void **state)
{
	struct stage *s = *state;
	cut(s, SERVFAIL);
	connectivity_guard_enable(s->guard, false);
	int before = questions(s);
	assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
	test_advance(s->loop, 2 * CONNECTIVITY_EVERY_MS);
	assert_int_equal(questions(s), before);
	assert_int_equal(connectivity_guard_state(s->guard), SELF_NOT_JUDGED);
}

static void queries_are_hourly_while_there_are_public_names(void **state)
{
	struct stage *s = *state;
	assert_true(votes(s, REASON_TCP_TIMEOUT, "127.0.0.1:443"));
	assert_true(pass(s, job_of(SHOP), result_of(REASON_TCP_TIMEOUT, SHOP)));
	test_advance(s->loop, 2 * CONNECTIVITY_EVERY_MS);
	assert_int_equal(questions(s), 0);
	assert_true(votes(s, REASON_OK, SHOP));
	test_advance(s->loop, 2 * CONNECTIVITY_EVERY_MS + 1000);
	assert_int_equal(questions(s), 3 * CONTROL_ZONES);
	test_advance(s->loop, 48 * CONNECTIVITY_EVERY_MS);
	assert_in_range(questions(s), 26 * CONTROL_ZONES, 27 * CONTROL_ZONES);
}

/* A router denies names below its own domain without the Internet. */
static void a_local_zone_in_the_file_proves_nothing(void **state)
{
	struct stage *s = *state;
	char path[64];
	snprintf(path, sizeof path, "%s/line", s->dir);
	resolver_gives(s, SERVFAIL);
	assert_int_equal(file_replace_text(path, "lan\n", 0600, 0), 0);
	restart(s);
	assert_true(votes(s, REASON_TCP_TIMEOUT, SHOP));
	assert_int_equal(file_replace_text(path, "lan\ncom\n", 0600, 0), 0);
	restart(s);
	assert_false(votes(s, REASON_TCP_TIMEOUT, SHOP));
}

#define STAGED(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		STAGED(only_public_silence_is_no_vote),
		STAGED(one_address_that_responds_keeps_the_vote),
		STAGED(a_dead_server_is_reported_without_delay),
		STAGED(a_closed_network_keeps_its_votes),
		STAGED(responses_show_that_only_the_resolver_has_failed),
		STAGED(a_check_that_began_before_the_recovery_is_no_vote),
		STAGED(a_restart_remembers_that_the_query_has_worked),
		STAGED(a_damaged_file_is_ignored),
		STAGED(a_disabled_guard_changes_nothing),
		STAGED(queries_are_hourly_while_there_are_public_names),
		STAGED(a_local_zone_in_the_file_proves_nothing),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
