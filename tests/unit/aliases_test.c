// SPDX-License-Identifier: MIT
/* Command lines of other programs, and what they are for ours. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/options/aliases.h"
#include "proto/options/monitor_options.h"
#include "quorate/check_kind.h"
#include "tests/unit/size.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option own[] = {
	{"file", 'f', "FILE", ""},
	{"config", 'c', "FILE", ""},
	{"output", 'o', "FORM", ""},
	{"count", 0, "N", ""},
	{"explain", 0, NULL, ""},
	{"ipv4", '4', NULL, ""},
	{"help", 'h', NULL, ""},
	{0},
};

/* Of `monitor add`: types are options there. */
static const struct cli_option add_own[] = {
	{"http", 0, "URL", ""},
	{"tcp", 0, "HOST:PORT", ""},
	{"ping", 0, "HOST", ""},
	{"dns", 0, "NAME", ""},
	{"interval", 0, "TIME", ""},
	{0},
};

/* TYPED, whose words are separated by blanks ('~' is a blank inside of one), translated and joined again; or
 * the problem. */
static void translate(enum aliases_command program, const char *typed, char out[512])
{
	struct monitor_options *options = monitor_options_new();
	char copy[256], *words[32], *rest, *word;
	int n = 0;

	snprintf(copy, sizeof(copy), "%s", typed);
	for (word = strtok_r(copy, " ", &rest); word; word = strtok_r(NULL, " ", &rest)) {
		for (char *c = word; *c; c++)
			*c = *c == '~' ? ' ' : *c;
		words[n++] = word;
	}
	struct aliases *h = aliases_new(program, program == ALIASES_OF_ADD ? add_own : own,
		monitor_options_table(options), n, words);
	snprintf(out, 512, "%s", aliases_problem(h) ? aliases_problem(h) : "");
	char *const *ours = aliases_argv(h, &n);
	for (int i = 0; i < n && !aliases_problem(h); i++)
		snprintf(out + strlen(out), 512 - strlen(out), "%s%s", i > 0 ? " " : "", ours[i]);
	aliases_free(h);
	monitor_options_free(options);
}

struct line {
	const char *typed, *ours;
};

static void expect_all(enum aliases_command program, const struct line *lines, size_t n)
{
	char found[512];

	for (size_t i = 0; i < n; i++) {
		translate(program, lines[i].typed, found);
		if (strcmp(found, lines[i].ours) != 0)
			fail_msg("%s\n  is      %s\n  instead %s", lines[i].typed, found,
				lines[i].ours);
	}
}

static void words_of_ours_stay(void **state)
{
	static const struct line lines[] = {
		{"https://a.test/ --follow 3 --no-verify",
			"--follow=3 --no-verify -- https://a.test/"},
		{"https://a.test/ --follow --body-contains x",
			"--follow --body-contains=x -- https://a.test/"},
		{"tcp a.test:1 b.test:2 --expect closed",
			"--expect=closed -- tcp a.test:1 b.test:2"},
		{"https://a.test/ --json /status=ok --value-json /queue",
			"--json=/status=ok --value-json=/queue -- https://a.test/"},
		{"ping a.test -4 -c probe.yml", "--ipv4 --config=probe.yml -- ping a.test"},
		{"-fmonitors.yml shop ping", "--file=monitors.yml -- shop ping"},
		{"dns a.test b.test --record TXT", "--record=TXT -- dns a.test b.test"},
		{"dns a.test -- -x", "-- dns a.test -x"},
		{"help dns", "-- help dns"},
		{"a.test", "-- a.test"},
		{"ping", "-- ping"},
		{"--nonsense x", "--nonsense -- x"},
		{"http https://h/ --json /status=ok", "--json=/status=ok -- http https://h/"},
		{"ping h --json", "--output=json -- ping h"},
		{"", "--"},
	};
	(void)state;
	expect_all(ALIASES_OF_CHECK, lines, ARRAY_LEN(lines));
}

/* No name that another program gives an option hides one of ours. */
static void every_option_of_ours_stays(void **state UNUSED)
{
	static const char *const targets[CHECK_KIND_COUNT] = {[CHECK_HTTP] = "https://a.test/",
		[CHECK_REDIRECT] = "https://a.test/",
		[CHECK_WEBSOCKET] = "wss://a.test/",
		[CHECK_BROWSER] = "https://a.test/",
		[CHECK_TCP] = "a.test:1",
		[CHECK_TLS] = "a.test:1"};
	struct monitor_options *options = monitor_options_new();
	char typed[256], ours[256], found[512];

	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		struct cli_option *known = monitor_options_of(options, kind);
		for (struct cli_option *o = known; o->name; o++) {
			if (test_skips((size_t)(kind + (o - known)), 4))
				continue;
			const char *target = targets[kind] ? targets[kind] : "a.test";
			const char *value = o->value ? "=/x" : "";
			snprintf(typed, sizeof(typed), "%s %s --%s%s", check_kind_names[kind],
				target, o->name, value);
			snprintf(ours, sizeof(ours), "--%s%s -- %s %s", o->name, value,
				check_kind_names[kind], target);
			translate(ALIASES_OF_CHECK, typed, found);
			assert_string_equal(found, ours);
		}
		free(known);
	}
	monitor_options_free(options);
}

static void types_and_targets(void **state)
{
	static const struct line lines[] = {
		{"icmp a.test", "-- ping a.test"},
		{"wss://a.test/chat", "-- websocket wss://a.test/chat"},
		{"udp://a.test:53", "-- udp a.test:53"},
		{"mx a.test", "--record=MX -- dns a.test"},
		{"help icmp", "-- help ping"},
		{"dns a.test MX", "--record=MX -- dns a.test"},
		{"dns mx a.test b.test", "--record=MX -- dns a.test b.test"},
		{"dns mx", "-- dns mx"},
		{"dns @192.0.2.1 a.test +short +tcp",
			"--server=192.0.2.1 --transport=tcp -- dns a.test"},
		{"dns 192.0.2.1", "--record=PTR -- dns 192.0.2.1"},
		{"https a.test", "-- http https://a.test"},
		{"ssl a.test", "-- tls a.test"},
		{"tcp a.test 443", "-- tcp a.test:443"},
		{"telnet a.test 25", "-- tcp a.test:25"},
		{"tcp a.test:https", "-- tcp a.test:443"},
		{"tcp [2001:db8::1]:https", "-- tcp [2001:db8::1]:443"},
		{"ping 2001:db8::1", "-- ping 2001:db8::1"},
		{"ping https://a.test:8443/x?y", "-- ping a.test"},
		{"tls https://a.test/", "-- tls a.test:443"},
		{"tcp http://a.test:8080/", "-- tcp a.test:8080"},
		{"tcp://a.test:5432", "-- tcp a.test:5432"},
		{"icmp://a.test", "-- ping a.test"},
		{"ping http://[2001:db8::1]:81/", "-- ping 2001:db8::1"},
		{"ping6://a.test", "--family=ipv6 -- ping a.test"},
		{"mx://a.test", "--record=MX -- dns a.test"},
		{"tcp tls://a.test:1 imaps://b.test", "--tls -- tcp a.test:1 b.test:993"},
		{"tcp a.test:1 tls://b.test:2 --tls", "--tls -- tcp a.test:1 b.test:2"},
		{"tcp https://a.test --expect closed", "--expect=closed -- tcp a.test:443"},
		{"tls smtp://a.test --starttls smtp", "--starttls=smtp -- tls a.test:25"},
		{"grpcs://a.test:1", "--tls -- grpc a.test:1"},
		{"grpcs a.test:1", "--tls -- grpc a.test:1"},
		{"grpc https://a.test", "--tls -- grpc a.test:443"},
		{"browser https://a.test/#/cart", "-- browser https://a.test/#/cart"},
		{"https://a.test/#top", "-- https://a.test/"},
		{"http_2xx https://a.test/", "--status=2xx -- http https://a.test/"},
	};
	(void)state;
	expect_all(ALIASES_OF_CHECK, lines, ARRAY_LEN(lines));
}

static void options_of_other_programs(void **state)
{
	static const struct line lines[] = {
		/* curl */
		{"-kL https://a.test/", "--no-verify --follow -- https://a.test/"},
		{"-sSL https://a.test/", "--follow -- https://a.test/"},
		{"-s https://a.test/ -m5", "--timeout=5s -- https://a.test/"},
		{"https://a.test/ -H A:~b -A me -b c=d", "--header=A: b --header=User-Agent: me "
							 "--header=Cookie: c=d -- https://a.test/"},
		{"https://a.test/ -d x=y", "--method=POST --body=x=y -- https://a.test/"},
		{"https://a.test/ -XPUT -d x", "--method=PUT --body=x -- https://a.test/"},
		{"https://a.test/ -u me:pass:word",
			"--auth-user=me --auth-password=pass:word -- https://a.test/"},
		{"https://a.test/ --resolve a.test:443:192.0.2.1",
			"--connect-to=192.0.2.1:443 -- https://a.test/"},
		/* ping */
		{"ping a.test -c 3 -i 0.2 -s 100 -t 9 -W 2",
			"--packets=3 --packet-interval=0.2s --size=100 --ttl=9 --timeout=2s -- "
			"ping a.test"},
		{"ping -n -c3 a.test", "--packets=3 -- ping a.test"},
		{"ping -n 3 a.test -M do", "--packets=3 --df -- ping a.test"},
		/* dig */
		{"dns -t txt a.test", "--record=TXT -- dns a.test"},
		{"dns -x 192.0.2.1", "--record=PTR -- dns 192.0.2.1"},
		{"nslookup -type=mx a.test", "--record=MX -- dns a.test"},
		/* the monitoring plugins */
		{"https://a.test/ -w 1 -c 2 -e 200,301 -s shop",
			"--response-time-warning=1s --response-time-critical=2s --status=200,301 "
			"--body-contains=shop -- https://a.test/"},
		{"https://a.test/ -C 21,7", "--certificate-days-warning=21 "
					    "--certificate-days-critical=7 -- https://a.test/"},
		{"ping a.test -w 100.0,20% -c 500.0,60%",
			"--rtt-warning=100ms --loss-warning=20% --rtt-critical=500ms "
			"--loss-critical=60% "
			"-- ping a.test"},
		{"tcp a.test:25 -e 220 -s QUIT", "--dialogue={\"expect\":\"220\"} "
						 "--dialogue={\"send\":\"QUIT\"} -- tcp a.test:25"},
		/* openssl s_client */
		{"tls -connect a.test:25 -servername b.test -starttls smtp",
			"--server-name=b.test --starttls=smtp -- tls a.test:25"},
	};
	(void)state;
	expect_all(ALIASES_OF_CHECK, lines, ARRAY_LEN(lines));
}

static void sentences_say_what_to_type(void **state)
{
	static const struct line lines[] = {
		{"htps://a.test/",
			"'htps://a.test/' is not a URL; did you mean 'https://a.test/'?"},
		{"http:/a.test/", "'http:/a.test/' is not a URL; did you mean 'http://a.test/'?"},
		{"a.test/x", "'a.test/x' is not a URL; did you mean 'https://a.test/x'?"},
		{"http a.test",
			"'a.test' is not a URL; did you mean 'https://a.test', or 'http://a.test'?"},
		{"ping a.test:80", "a ping has no port; accepted: ping a.test, or tcp a.test:80"},
		{"smtp a.test",
			"'smtp' is not a type of check; accepted: tcp a.test:25, or tls a.test:25 "
			"--starttls smtp"},
		{"tcp tls://a.test:1 b.test:2",
			"only some of the targets have a scheme that means --tls; accepted: one command for each scheme"},
		{"tcp://a.test:1 udp://a.test:1",
			"a check of type tcp does not support udp://; accepted: tcp HOST:PORT, or another type"},
		{"dns://192.0.2.1/a.test",
			"the target has a name server and a name; accepted: dns NAME --server HOST"},
		{"ssh a.test", "'ssh' is not a type of check; accepted: tcp a.test:22"},
		{"https://a.test/ -c 3",
			"-c 3: -c names the probe's configuration; accepted: --count 3 "
			"for so many checks, "
			"--response-time-critical 3s for a threshold"},
		{"https://a.test/ -p 8443",
			"-p: the port belongs to the target: HOST:PORT, or https://HOST:PORT/"},
		{"-H a.test",
			"-H a.test: the target is a separate argument; accepted: 'https://a.test/'"},
		{"https://a.test/ -X", "-X needs a value"},
	};
	(void)state;
	expect_all(ALIASES_OF_CHECK, lines, ARRAY_LEN(lines));
}

static void monitors_are_added_as_checks_are_made(void **state)
{
	static const struct line lines[] = {
		{"shop --http https://a.test/ --interval 30s",
			"--http=https://a.test/ --interval=30s -- shop"},
		{"shop --http https://a.test/ -k --contains x",
			"--http=https://a.test/ --no-verify --body-contains=x -- shop"},
		{"shop https://a.test/", "--http=https://a.test/ -- shop"},
		{"web https://a.test/", "--http=https://a.test/ -- web"},
		{"https://a.test/", "--http=https://a.test/ -- https://a.test/"},
		{"https://a.test/ http://b.test/ -k",
			"--no-verify -- https://a.test/ http://b.test/"},
		{"shop ping a.test", "--ping=a.test -- shop"},
		{"icmp a.test", "--ping=a.test -- a.test"},
		{"db tcp a.test 5432", "--tcp=a.test:5432 -- db"},
		{"db tcp tls://a.test:1", "--use-tls --tcp=a.test:1 -- db"},
		{"api grpcs://a.test:1", "--use-tls --grpc=a.test:1 -- api"},
		{"mail mx a.test", "--record=MX --dns=a.test -- mail"},
		{"shop a.test", "-- shop a.test"},
		{"a.test b.test c.test", "-- a.test b.test c.test"},
		{"shop", "-- shop"},
		{"ping", "-- ping"},
		{"", "--"},
	};
	(void)state;
	expect_all(ALIASES_OF_ADD, lines, ARRAY_LEN(lines));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(words_of_ours_stay),
		cmocka_unit_test(every_option_of_ours_stays),
		cmocka_unit_test(types_and_targets),
		cmocka_unit_test(options_of_other_programs),
		cmocka_unit_test(sentences_say_what_to_type),
		cmocka_unit_test(monitors_are_added_as_checks_are_made),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
