// SPDX-License-Identifier: MIT
/* Which failed look-ups are votes: the rule, and the guard with a scripted name server. */
#include "tests/unit/check_kit.h"
#include "tests/unit/virtual_time.h"

#include "probe/selftest/resolver_guard.h"

static void the_rule(void **state UNUSED)
{
	static const struct {
		enum reason control, check;
		int64_t control_ms;
		bool votes;
	} cases[] = {
		{REASON_OK, REASON_DNS_TIMEOUT, 1000, true},
		{REASON_OK, REASON_DNS_TIMEOUT, 1001, false},
		{REASON_OK, REASON_DNS_SERVFAIL, 1001, true},
		{REASON_OK, REASON_DNS_REFUSED, 1, true},
		{REASON_DNS_REFUSED, REASON_DNS_TIMEOUT, 1, true},
		{REASON_DNS_REFUSED, REASON_DNS_SERVFAIL, 1, true},
		{REASON_DNS_REFUSED, REASON_DNS_REFUSED, 1, false},
		{REASON_DNS_SERVFAIL, REASON_DNS_SERVFAIL, 1, false},
		{REASON_DNS_SERVFAIL, REASON_DNS_TIMEOUT, 1, false},
		{REASON_DNS_TIMEOUT, REASON_DNS_TIMEOUT, 2000, false},
		{REASON_DNS_TIMEOUT, REASON_DNS_SERVFAIL, 2000, false},
		{REASON_DNS_UNREACHABLE, REASON_DNS_UNREACHABLE, 1, false},
		{REASON_DNS_BAD_RESPONSE, REASON_DNS_BAD_RESPONSE, 1, false},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct control_outcome outcome = {cases[i].control, cases[i].control_ms};
		struct result r = {.reason = (int)cases[i].check, .duration_ms = 1000};
		if ((resolver_guard_fault(&outcome, &r, 10000) == NULL) != cases[i].votes)
			fail_msg("case %zu", i);
	}
	/* One server has failed, and the check has ended before the response of the next. */
	assert_non_null(resolver_guard_fault(&(struct control_outcome){REASON_OK, 1001},
		&(struct result){.reason = REASON_DNS_SERVFAIL, .duration_ms = 1000}, 1000));
}

struct stage {
	struct loop *loop;
	struct dns dns;
	struct dns_entry names[1];
	struct resolver *resolver;
	struct resolver_guard *guard;
	int votes, faults, wanted;
};

static void judged_cb(void *arg, struct job *job UNUSED, struct result *take,
	int64_t ended_at_ms UNUSED, const char *fault)
{
	struct stage *s = arg;
	++*(fault != NULL ? &s->faults : &s->votes);
	result_clear(take);
	if (s->votes + s->faults == s->wanted)
		loop_stop(s->loop);
}

/* The name server responds to every query with RCODE. */
static void stage_open(struct stage *s, int rcode)
{
	*s = (struct stage){.loop = loop_new(), .names = {{.rcode = rcode}}};
	log_set_level(LOG_LEVEL_ERROR);
	dns_start(&s->dns, s->names);
	s->resolver = resolver_new_with(s->loop, s->dns.conf, s->dns.port);
	s->guard = resolver_guard_new(s->loop, s->resolver, judged_cb, s);
}

static void stage_close(struct stage *s)
{
	resolver_guard_free(s->guard);
	resolver_free(s->resolver);
	dns_stop(&s->dns);
	loop_free(s->loop);
}

/* SERVER: the monitor names a name server of its own, which has been reached. */
static void take(struct stage *s, enum reason reason, bool server)
{
	struct monitor m = {.type = CHECK_DNS,
		.target = mem_strdup("shop.test"),
		.interval_ms = 60000,
		.request = mem_alloc(sizeof(struct request)),
		.expect = mem_alloc(sizeof(struct expect))};
	struct result r = {.verdict = VERDICT_DOWN, .reason = (int)reason};
	if (server) {
		m.request->server = mem_strdup("192.0.2.53");
		r.address = mem_strdup("192.0.2.53:53");
	}
	struct job *job = job_new(&m, 0);
	resolver_guard_submit(s->guard, job, &r, clock_now_ms());
	job_unref(job);
}

static void one_query_serves_all_results(void **state UNUSED)
{
	static const struct {
		int rcode, votes;
	} cases[] = {{3, 50}, {2, 0}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct stage s;
		stage_open(&s, cases[i].rcode);
		for (s.wanted = 0; s.wanted < 50; s.wanted++)
			take(&s, REASON_DNS_SERVFAIL, false);
		assert_int_equal(s.votes + s.faults, 0);
		loop_run(s.loop);
		assert_int_equal(s.votes, cases[i].votes);
		assert_in_range(
			__atomic_load_n(&s.dns.questions, __ATOMIC_SEQ_CST), 1, 2 * CONTROL_ZONES);
		stage_close(&s);
	}
}

static void other_failures_are_not_held(void **state UNUSED)
{
	struct stage s;
	stage_open(&s, 2);
	take(&s, REASON_DNS_NXDOMAIN, false);
	take(&s, REASON_TCP_TIMEOUT, false);
	take(&s, REASON_DNS_TIMEOUT, true);
	assert_int_equal(s.votes, 3);
	stage_close(&s);
}

static void an_untested_result_is_no_vote(void **state UNUSED)
{
	struct stage s;
	stage_open(&s, 3);
	take(&s, REASON_DNS_TIMEOUT, false);
	resolver_guard_flush(s.guard);
	assert_int_equal(s.faults, 1);
	take(&s, REASON_DNS_TIMEOUT, false); /* freed with the guard */
	stage_close(&s);
}

/* Whether a look-up that fails AFTER_S from now is a vote. */
static bool votes_after(struct stage *s, int64_t after_s)
{
	test_advance(s->loop, after_s * 1000);
	s->votes = s->faults = 0;
	take(s, REASON_DNS_SERVFAIL, false);
	test_advance_until(s->loop, s->votes + s->faults == 1);
	test_settle(s->loop);
	return s->votes == 1;
}

static void a_resolver_gets_time_to_recover(void **state UNUSED)
{
	static const struct {
		int failed_s, quiet_s, recovery_s;
	} cases[] = {{2, 2, 10}, {22, 2, 30}, {600, 50, 60}, {600, 130, 0}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct stage s;
		int recovery_s = 0;
		stage_open(&s, 2);
		assert_false(votes_after(&s, 0));
		assert_false(votes_after(&s, cases[i].failed_s));
		s.names[0].rcode = 3;
		while (recovery_s < 100 && !votes_after(&s, recovery_s ? 10 : cases[i].quiet_s))
			recovery_s += 10;
		assert_int_equal(recovery_s, cases[i].recovery_s);
		stage_close(&s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_rule),
		cmocka_unit_test(one_query_serves_all_results),
		cmocka_unit_test(a_resolver_gets_time_to_recover),
		cmocka_unit_test(other_failures_are_not_held),
		cmocka_unit_test(an_untested_result_is_no_vote),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
