// SPDX-License-Identifier: MIT
/* udp checks against scripted servers: what is sent, which answers count, and what silence and
 * refusals mean. */
#include "tests/unit/udp_kit.h"

#include "tests/unit/bound.h"

#include <sys/syscall.h>

#define MONITOR(server, timeout_ms) monitor_of((server)->port, timeout_ms)

static struct kit kit;

static struct monitor monitor_of(int port, int64_t timeout_ms)
{
	char target[64];
	snprintf(target, sizeof(target), "127.0.0.1:%d", port);
	return kit_monitor(CHECK_UDP, target, timeout_ms);
}

static void expect_text(struct strings *list, const char *text)
{
	list->item = mem_array(1, sizeof(*list->item));
	list->item[0] = mem_strdup(text);
	list->n = 1;
}

static int setup(void **state)
{
	(void)state;
	kit_open(&kit);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	kit_close(&kit);
	return 0;
}

/* ---- scripts */

static void echo(struct udp_server *s, const char *q, size_t n)
{
	udp_say(s, q, n);
}

static void answers_the_third(struct udp_server *s, const char *q UNUSED, size_t n UNUSED)
{
	if (s->questions == 3)
		udp_say(s, "late", 4);
}

static void mute(struct udp_server *s UNUSED, const char *q UNUSED, size_t n UNUSED)
{
}

static void trying_then_ok(struct udp_server *s, const char *q UNUSED, size_t n UNUSED)
{
	udp_say(s, "SIP/2.0 100 Trying", 18);
	udp_say(s, "SIP/2.0 200 OK", 14);
}

static void flood(struct udp_server *s, const char *q UNUSED, size_t n UNUSED)
{
	static char large[60000];
	memset(large, 'x', sizeof(large));
	large[sizeof(large) - 1] = '!';
	for (int i = 0; i < 200; i++)
		udp_say(s, large, sizeof(large));
}

static void nothing_in_it(struct udp_server *s, const char *q UNUSED, size_t n UNUSED)
{
	udp_say(s, "", 0);
}

/* A server that answers from another port than it was asked at. */
static void from_elsewhere(struct udp_server *s, const char *q UNUSED, size_t n UNUSED)
{
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	sendto(fd, "hello", 5, 0, (struct sockaddr *)&s->from, s->from_bytes);
	close(fd);
}

/* ---- tests */

static void escapes_become_bytes(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, echo, NULL);
	struct monitor m = MONITOR(&s, KIT_PATIENT_MS);
	m.request->send.value = mem_strdup("\\xff\\xFF\\0get\\r\\n\\\\");
	expect_text(&m.expect->body_regex, "^\\xff\\xff\\x00get\\r\\n\\x5c$");
	const struct result *r = kit_run(&kit, m);
	assert_reason(r, "ok");
	assert_int_equal(r->bytes, 9);
	assert_string_equal(r->address + 10, strchr(r->address, ':') + 1);
	assert_in_range(r->phases.first_byte_us, 1, r->phases.total_us);
	assert_bound("first byte, us", r->phases.first_byte_us, 5000000);
	udp_server_stop(&s);
	assert_int_equal(s.questions, 1);
}

static void lost_datagrams_are_repeated(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, answers_the_third, NULL);
	const struct result *r = kit_run(&kit, MONITOR(&s, 3000));
	assert_reason(r, "ok");
	assert_non_null(strstr(r->detail, "the datagram was retransmitted"));
	udp_server_stop(&s);
	assert_int_equal(s.questions, 3);
}

static void silence_is_no_answer(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, mute, NULL);
	const struct result *r = kit_run(&kit, MONITOR(&s, 1000));
	assert_reason(r, "udp.no_answer");
	assert_non_null(strstr(r->detail, "to 3 datagrams"));
	struct monitor m = MONITOR(&s, 300);
	m.expect->silence = true;
	assert_reason(kit_run(&kit, m), "ok");
	udp_server_stop(&s);
}

static void ok_after_a_pause(struct udp_server *s, const char *q UNUSED, size_t n UNUSED)
{
	udp_say(s, "SIP/2.0 100 Trying", 18);
	usleep(1200000);
	udp_say(s, "SIP/2.0 200 OK", 14);
}

static void a_long_timeout_stretches_the_waits(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, ok_after_a_pause, NULL);
	struct monitor m = MONITOR(&s, 60000);
	expect_text(&m.expect->body_contains, "200 OK");
	assert_reason(kit_run(&kit, m), "ok");
	udp_server_stop(&s);
	udp_server_start(&s, mute, NULL);
	m = MONITOR(&s, 12000);
	m.expect->silence = true;
	assert_true(kit_run(&kit, m)->duration_ms >= 2400);
	udp_server_stop(&s);
}

static int64_t connect_delay_ms;
static int connect_error;

/* Replaces libc's function, to play a probe that loses its processor while it opens its socket. */
int connect(int fd, __CONST_SOCKADDR_ARG to, socklen_t n)
{
	int64_t until_ms = clock_now_ms() + connect_delay_ms;
	while (clock_now_ms() < until_ms)
		;
	if (connect_error != 0) {
		errno = connect_error;
		return -1;
	}
	return (int)syscall(SYS_connect, fd, to.__sockaddr__, n);
}

static void a_delayed_probe_accepts_silence(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, mute, NULL);
	struct monitor m = MONITOR(&s, 1000);
	m.expect->silence = true;
	connect_delay_ms = 20;
	const struct result *r = kit_run(&kit, m);
	connect_delay_ms = 0;
	udp_server_stop(&s);
	assert_reason(r, "ok");
	assert_non_null(strstr(r->detail, "neither a response nor an ICMP error"));
}

static void an_error_is_not_silence(void **state)
{
	(void)state;
	struct monitor m = monitor_of(udp_free_port(), KIT_PATIENT_MS);
	m.expect->silence = true;
	connect_error = EPROTO;
	const struct result *r = kit_run(&kit, m);
	connect_error = 0;
	assert_reason(r, "udp.no_answer");
}

/* The datagram begins like a text in UTF-16. */
static void datagrams_are_bytes(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, echo, NULL);
	for (int forbids = 0; forbids < 2; forbids++) {
		struct monitor m = MONITOR(&s, KIT_PATIENT_MS);
		m.request->send.value = mem_strdup("\\xfe\\xff\\0map\\r\\n");
		expect_text(&m.expect->body_regex, "map");
		expect_text(forbids ? &m.expect->body_not_contains : &m.expect->body_contains,
			"\\xff\\0map\\r");
		assert_reason(kit_run(&kit, m), forbids ? "content.unwanted" : "ok");
	}
	udp_server_stop(&s);
}

static void a_refusal_is_told_from_silence(void **state)
{
	(void)state;
	for (int silence = 0; silence < 2; silence++) {
		struct monitor m = monitor_of(udp_free_port(), KIT_PATIENT_MS);
		m.expect->silence = silence;
		const struct result *r = kit_run(&kit, m);
		assert_reason(r, "udp.refused");
		assert_non_null(strstr(r->detail, "reported by 127.0.0.1"));
		assert_string_equal(r->reported_by, "127.0.0.1");
		assert_bound("refusal, ms", r->duration_ms, 4000);
	}
}

static void answers_are_judged(void **state)
{
	static const struct {
		void (*answer)(struct udp_server *, const char *, size_t);
		const char *contains, *not_contains, *regex, *reason;
	} cases[] = {
		{trying_then_ok, "200 OK", NULL, NULL, "ok"},
		{trying_then_ok, "404", NULL, NULL, "content.missing"},
		{trying_then_ok, NULL, "SIP/2.0", NULL, "content.unwanted"},
		{trying_then_ok, "200 OK", "Trying", NULL, "content.unwanted"},
		{trying_then_ok, NULL, NULL, " [45]\\d\\d ", "content.missing"},
		{nothing_in_it, NULL, NULL, NULL, "ok"},
		{nothing_in_it, "x", NULL, NULL, "content.missing"},
		{flood, NULL, NULL, NULL, "ok"},
		{flood, "y", NULL, NULL, "content.missing"},
		{flood, NULL, NULL, "(x+)+$", "internal.limit"},
		{from_elsewhere, NULL, NULL, NULL, "udp.no_answer"},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct udp_server s;
		udp_server_start(&s, cases[i].answer, NULL);
		struct monitor m =
			MONITOR(&s, cases[i].answer == from_elsewhere ? 300 : KIT_PATIENT_MS);
		if (cases[i].contains)
			expect_text(&m.expect->body_contains, cases[i].contains);
		if (cases[i].not_contains)
			expect_text(&m.expect->body_not_contains, cases[i].not_contains);
		if (cases[i].regex)
			expect_text(&m.expect->body_regex, cases[i].regex);
		const struct result *r = kit_run(&kit, m);
		assert_reason(r, cases[i].reason);
		if (strncmp(cases[i].reason, "content.", 8) == 0)
			assert_non_null(r->body_excerpt);
		udp_server_stop(&s);
	}
}

static void a_secret_that_comes_back_is_hidden(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, echo, NULL);
	struct monitor m = MONITOR(&s, KIT_PATIENT_MS);
	m.request->send.value = mem_strdup("\\xff\\xffadmin\\0status\\xff");
	m.request->send.secret = mem_strdup("game/rcon");
	expect_text(&m.expect->body_contains, "map");
	const struct result *r = kit_run(&kit, m);
	assert_reason(r, "content.missing");
	assert_null(strstr(r->body_excerpt, "admin"));
	assert_non_null(strstr(r->body_excerpt, "[redacted]"));
	udp_server_stop(&s);
}

/* The first address of a name refuses, and the second one answers. */
static void each_address_is_asked(void **state)
{
	static const struct dns_entry entries[] = {
		{"both.test", "127.0.0.1", "::1", 0}, {NULL, NULL, NULL, 3}};
	struct udp_server s;
	struct dns d;
	char target[64];
	(void)state;
	udp_server_start(&s, echo, NULL);
	dns_start(&d, entries);
	kit_use_dns(&kit, &d);
	snprintf(target, sizeof(target), "both.test:%d", s.port);
	const struct result *r = kit_run(&kit, kit_monitor(CHECK_UDP, target, KIT_PATIENT_MS));
	assert_reason(r, "ok");
	assert_reason(kit_run(&kit, kit_monitor(CHECK_UDP, "none.test:1", KIT_PATIENT_MS)),
		"dns.nxdomain");
	dns_stop(&d);
	udp_server_stop(&s);
}

static void forbidden_addresses_get_nothing(void **state)
{
	struct udp_server s;
	(void)state;
	udp_server_start(&s, echo, NULL);
	kit_allow_only(&kit, "127.0.0.2");
	assert_reason(kit_run(&kit, MONITOR(&s, KIT_PATIENT_MS)), "internal.policy");
	udp_server_stop(&s);
	assert_int_equal(s.questions, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(escapes_become_bytes, setup, teardown),
		cmocka_unit_test_setup_teardown(lost_datagrams_are_repeated, setup, teardown),
		cmocka_unit_test_setup_teardown(silence_is_no_answer, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_long_timeout_stretches_the_waits, setup, teardown),
		cmocka_unit_test_setup_teardown(a_delayed_probe_accepts_silence, setup, teardown),
		cmocka_unit_test_setup_teardown(a_refusal_is_told_from_silence, setup, teardown),
		cmocka_unit_test_setup_teardown(an_error_is_not_silence, setup, teardown),
		cmocka_unit_test_setup_teardown(datagrams_are_bytes, setup, teardown),
		cmocka_unit_test_setup_teardown(answers_are_judged, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_secret_that_comes_back_is_hidden, setup, teardown),
		cmocka_unit_test_setup_teardown(each_address_is_asked, setup, teardown),
		cmocka_unit_test_setup_teardown(forbidden_addresses_get_nothing, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
