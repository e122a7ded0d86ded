// SPDX-License-Identifier: MIT
/* ntp checks against a scripted time server, and with clocks that disagree. */
#include "tests/unit/udp_kit.h"

#include "probe/checks/ntp_message.h"
#include "probe/tls/certs.h"

#define SECONDS_1900_TO_70 INT64_C(2208988800)

/* How the server answers. */
struct script {
	int leap, stratum;
	const char *reference;
	int64_t ahead_ms;
	int silent; /* questions that it does not answer */
	unsigned char poll, dispersion_s;
	bool no_received; /* the receive timestamp is zero */
};

static struct kit kit;

static void put_wall(unsigned char *at, int64_t wall_us)
{
	uint64_t value = (uint64_t)(wall_us / 1000000 + SECONDS_1900_TO_70) << 32 |
			 ((uint64_t)(wall_us % 1000000) << 32) / 1000000;
	for (int i = 0; i < 8; i++)
		at[i] = (unsigned char)(value >> (56 - 8 * i));
}

static void tell_time(struct udp_server *s, const char *q, size_t n)
{
	const struct script *script = s->arg;
	unsigned char m[NTP_MESSAGE_BYTES] = {0};
	assert_int_equal(n, NTP_MESSAGE_BYTES);
	if (s->questions <= script->silent)
		return;
	m[0] = (unsigned char)(script->leap << 6 | 4 << 3 | 4);
	m[1] = (unsigned char)script->stratum;
	m[2] = script->poll;
	m[9] = script->dispersion_s;
	memcpy(m + 12, script->reference, strnlen(script->reference, 4));
	memcpy(m + 24, q + 40, 8);
	m[24] ^= 1; /* an answer of a stranger, who lies about the time */
	put_wall(m + 32, clock_wall_us() + INT64_C(500000000));
	put_wall(m + 40, clock_wall_us() + INT64_C(500000000));
	udp_say(s, m, sizeof(m));
	m[24] ^= 1;
	put_wall(m + 32, clock_wall_us() + 1000 * script->ahead_ms);
	put_wall(m + 40, clock_wall_us() + 1000 * script->ahead_ms);
	if (script->no_received)
		memset(m + 32, 0, 8);
	udp_say(s, m, sizeof(m));
}

/* Responds to the first request when the second has arrived, and to no other. */
static void tell_time_late(struct udp_server *s, const char *q, size_t n)
{
	static char first[NTP_MESSAGE_BYTES];
	if (s->questions == 1)
		memcpy(first, q, sizeof(first));
	else if (s->questions == 2)
		tell_time(s, first, n);
}

static void nonsense(struct udp_server *s, const char *q, size_t n)
{
	udp_say(s, q, n);
	udp_say(s, "", 0);
}

static const struct result *check_server(
	const struct udp_server *s, int64_t timeout_ms, int64_t revision)
{
	char target[64];
	snprintf(target, sizeof(target), "127.0.0.1:%d", s->port);
	struct monitor m = kit_monitor(CHECK_NTP, target, timeout_ms);
	m.revision = revision;
	m.expect->clock_offset_ms = 1000;
	m.expect->root_distance_ms = 3000;
	return kit_run(&kit, m);
}

static const struct result *ask(
	void (*answer)(struct udp_server *, const char *, size_t), struct script *script)
{
	struct udp_server s;
	static int64_t
		revision; /* a server may get the port of one that has sent a kiss-o'-death */
	udp_server_start(&s, answer, script);
	const struct result *r =
		check_server(&s, answer == nonsense ? 300 : KIT_PATIENT_MS, ++revision);
	udp_server_stop(&s);
	return r;
}

static void clocks_are_compared(void **state)
{
	/* The coordinator's clock is COORDINATORS_MS ahead of the probe's, as the probe knows. */
	static const struct {
		int64_t servers_ms, coordinators_ms;
		const char *reason, *text;
	} cases[] = {
		{0, 0, "ok", "stratum 2; the clock of 127.0.0.1"},
		{-600, 0, "ok", "behind this probe's"},
		{100000, 0, "ntp.offset", "s ahead of this probe's"},
		{-100000, 0, "ntp.offset", "behind this probe's; allowed: 1000 ms"},
		{100000, 100000, "internal.clock", "the probe's is wrong"}, /* the probe is slow */
		{0, 100000, "ok", "this probe's"}, /* the coordinator is fast */
		{100000, -100000, "ntp.offset", "ahead of this probe's"},
	};
	(void)state;
	kit_open(&kit);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct script script = {
			.stratum = 2, .reference = "", .ahead_ms = cases[i].servers_ms};
		certs_set_clock(engine_certs(kit.engine), cases[i].coordinators_ms);
		const struct result *r = ask(tell_time, &script);
		assert_reason(r, cases[i].reason);
		assert_non_null(strstr(r->detail, cases[i].text));
		assert_int_equal(r->measures.n, 3);
		const struct measure *offset = r->measures.item;
		assert_true(offset->value * 1000 > (double)cases[i].servers_ms - 500 &&
			    offset->value * 1000 < (double)cases[i].servers_ms + 500);
	}
	kit_close(&kit);
}

static void servers_without_time_are_told_apart(void **state)
{
	static const struct {
		struct script script;
		const char *reason, *text;
	} cases[] = {
		{{.leap = 3, .stratum = 0, .reference = "INIT"}, "ntp.unsynchronized", "INIT"},
		{{.leap = 0, .stratum = 16, .reference = ""}, "ntp.unsynchronized",
			"not synchronized"},
		{{.leap = 3, .stratum = 3, .reference = ""}, "ntp.unsynchronized",
			"not synchronized"},
		{{.leap = 3, .stratum = 0, .reference = "RATE"}, "internal.rate_limited",
			"limits the request rate"},
		{{.stratum = 2, .reference = "", .dispersion_s = 3}, "ok", "stratum 2"},
		{{.stratum = 2, .reference = "", .dispersion_s = 4}, "ntp.root_distance",
			"4000 ms"},
		{{.stratum = 2, .reference = "", .no_received = true}, "ntp.offset", "allowed"},
		{{.leap = 3, .stratum = 0, .reference = "DENY"}, "ntp.refused", "does not serve"},
		{{.leap = 0, .stratum = 1, .reference = "GPS", .silent = 1}, "ok", "stratum 1"},
	};
	(void)state;
	kit_open(&kit);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct script script = cases[i].script;
		const struct result *r = ask(tell_time, &script);
		assert_reason(r, cases[i].reason);
		assert_non_null(strstr(r->detail, cases[i].text));
	}
	assert_reason(ask(nonsense, NULL), "ntp.malformed");
	kit_close(&kit);
}

static void a_late_response_counts(void **state UNUSED)
{
	struct script script = {.stratum = 2, .reference = ""};
	kit_open(&kit);
	assert_reason(ask(tell_time_late, &script), "ok");
	kit_close(&kit);
}

static void a_kiss_of_death_pauses_requests(void **state UNUSED)
{
	static const struct {
		const char *code;
		unsigned char poll;
		const char *reason, *pause;
	} cases[] = {{"RATE", 0, "internal.rate_limited", "in 120 s"},
		{"RATE", 10, "internal.rate_limited", "in 1024 s"},
		{"RATE", 127, "internal.rate_limited", "in 3600 s"},
		{"DENY", 0, "ntp.refused", "in 3600 s"}, {"RSTR", 0, "ntp.refused", "in 3600 s"}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct script script = {
			.leap = 3, .reference = cases[i].code, .poll = cases[i].poll};
		struct udp_server s;
		kit_open(&kit);
		udp_server_start(&s, tell_time, &script);
		assert_non_null(
			strstr(check_server(&s, KIT_PATIENT_MS, 1)->detail, cases[i].pause));
		for (int n = 0; n < 5; n++)
			assert_reason(check_server(&s, KIT_PATIENT_MS, 1), cases[i].reason);
		check_server(&s, KIT_PATIENT_MS, 2); /* the monitor was changed */
		udp_server_stop(&s);
		assert_int_equal(s.questions, 2);
		kit_close(&kit);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(clocks_are_compared),
		cmocka_unit_test(servers_without_time_are_told_apart),
		cmocka_unit_test(a_late_response_counts),
		cmocka_unit_test(a_kiss_of_death_pauses_requests),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
