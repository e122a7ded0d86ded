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
	memcpy(m + 12, script->reference, strnlen(script->reference, 4));
	memcpy(m + 24, q + 40, 8);
	m[24] ^= 1; /* an answer of a stranger, who lies about the time */
	put_wall(m + 32, clock_wall_us() + INT64_C(500000000));
	put_wall(m + 40, clock_wall_us() + INT64_C(500000000));
	udp_say(s, m, sizeof(m));
	m[24] ^= 1;
	put_wall(m + 32, clock_wall_us() + 1000 * script->ahead_ms);
	put_wall(m + 40, clock_wall_us() + 1000 * script->ahead_ms);
	udp_say(s, m, sizeof(m));
}

static void nonsense(struct udp_server *s, const char *q, size_t n)
{
	udp_say(s, q, n);
	udp_say(s, "", 0);
}

static const struct result *ask(
	void (*answer)(struct udp_server *, const char *, size_t), struct script *script)
{
	struct udp_server s;
	char target[64];
	udp_server_start(&s, answer, script);
	snprintf(target, sizeof(target), "127.0.0.1:%d", s.port);
	struct monitor m =
		kit_monitor(CHECK_NTP, target, answer == nonsense ? 300 : KIT_PATIENT_MS);
	m.expect.clock_offset_ms = 1000;
	const struct result *r = kit_run(&kit, m);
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
		{{.leap = 3, .stratum = 0, .reference = "RATE"}, "ntp.refused", "asked too often"},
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(clocks_are_compared),
		cmocka_unit_test(servers_without_time_are_told_apart),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
