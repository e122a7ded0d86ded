// SPDX-License-Identifier: MIT
/* What a probe announced against what is asked of it: who is refused, and how it is said. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/schema/yaml.h"
#include "proto/capabilities.h"
#include "proto/monitor/monitor.h"

#include <string.h>

static json_t *read_yaml(const char *text)
{
	struct yaml_error error;
	struct yaml_doc *doc = NULL;
	if (yaml_load_text("test", text, strlen(text), &doc, &error))
		fail_msg("%s: %s", text, error.message);
	json_t *root = json_deep_copy(yaml_root(doc));
	yaml_doc_free(doc);
	return root;
}

static void read_can(const char *text, struct capabilities *can)
{
	struct problems problems = {0};
	json_t *in = read_yaml(text);
	if (schema_decode(&capabilities_schema, SCHEMA_STRICT, in, can, &problems))
		fail_msg("%s: %s: %s", text, problems.item[0].path, problems.item[0].message);
	json_decref(in);
}

static void read_monitor(const char *text, struct monitor *m)
{
	struct problems problems = {0};
	json_t *in = read_yaml(text);
	if (monitor_decode(in, SCHEMA_STRICT, "", m, &problems))
		fail_msg("%s: %s: %s", text, problems.item[0].path, problems.item[0].message);
	json_decref(in);
}

#define ADD(item, list) "add " item " to the list '" list "' in probe.yml, and reload the probe"
#define ADD_PROXY       "add 'dmz: http://HOST:PORT' to 'proxies' in probe.yml, and reload the probe"
#define PERMIT_PINGS    "'sudo quorate-probe doctor' on the probe's host shows how to permit pings"
#define ADD_FAMILY                                                                                 \
	"give the probe's host an address and a route for this target, or choose other regions"
#define BOTH           "ipv4: true, ipv6: true"
#define JOURNEY(steps) "{name: a, journey: 'http://a.example/', steps: [" steps "]}"
#define SHOP           "{name: a, http: 'https://shop.example.com/'}"
#define SAME           "{name: a, http: 'http://a.example/', expect: {same: {body: true}}}"
#define INNER          "{name: a, tcp: '10.0.0.5:5432'}"

static const struct {
	const char *can, *monitor;
	enum restriction restriction;
	const char *words, *remedy;
} cases[] = {
	{"{" BOTH "}", SHOP, RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH "}", SAME, RESTRICTION_NONE, "may and can", ""},
	/* organizations */
	{"{" BOTH ", organizations: [acme]}", SHOP, RESTRICTION_ORGANIZATION,
		"serves other organizations only", ADD("default", "organizations")},
	{"{" BOTH ", organizations: [acme]}", "{name: a, ping: a.example, organization: acme}",
		RESTRICTION_ICMP, "may not send pings", PERMIT_PINGS},
	{"{" BOTH ", organizations: [default]}", SHOP, RESTRICTION_NONE, "may and can", ""},
	/* kinds, methods, intervals */
	{"{" BOTH ", types: [tcp]}", SHOP, RESTRICTION_TYPE, "runs no checks of type http",
		ADD("http", "types")},
	{"{" BOTH ", types: [tcp, http]}", SHOP, RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH "}", "{name: a, tls: a.example}", RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH ", types: [ping, tcp, http, redirect, tls, dns]}", "{name: a, ntp: a.example}",
		RESTRICTION_TYPE, "runs no checks of type ntp", ADD("ntp", "types")},
	{"{" BOTH ", types: [ping, tcp, http, redirect, dns, tls]}", "{name: a, ntp: a.example}",
		RESTRICTION_TYPE, "runs no checks of type ntp", ADD("ntp", "types")},
	{"{" BOTH ", types: [tcp, http]}", "{name: a, tls: a.example}", RESTRICTION_TYPE,
		"runs no checks of type tls", ADD("tls", "types")},
	{"{" BOTH ", types: [tcp, http]}", JOURNEY("{name: b}"), RESTRICTION_TYPE,
		"runs no checks of type journey", ADD("journey", "types")},
	{"{" BOTH ", types: [journey], methods: [GET]}",
		JOURNEY("{name: b}, {name: c, form: {d: e}}"), RESTRICTION_METHOD, "sends no POST",
		ADD("GET, POST", "methods")},
	{"{" BOTH ", types: [tls]}", "{name: a, tls: a.example}", RESTRICTION_NONE, "may and can",
		""},
	{"{" BOTH ", types: [tls], ports: ['443']}", "{name: a, tls: a.example}", RESTRICTION_NONE,
		"may and can", ""},
	{"{" BOTH ", types: [tls], ports: ['443']}", "{name: a, tls: 'a.example:993'}",
		RESTRICTION_PORT, "may not connect to port 993", ADD("993", "ports")},
	{"{" BOTH ", methods: [GET, HEAD]}",
		"{name: a, http: 'https://a.example/', request: {method: POST}}",
		RESTRICTION_METHOD, "sends no POST", ADD("POST", "methods")},
	{"{" BOTH ", methods: [GET]}", SHOP, RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH ", methods: [POST]}", "{name: a, tcp: 'a.example:1'}", RESTRICTION_NONE,
		"may and can", ""},
	{"{" BOTH ", min_interval_ms: 60000}", "{name: a, tcp: 'a.example:1', interval: 59s}",
		RESTRICTION_INTERVAL, "checks no more often than every 1m",
		"set 'min_interval: 59s' in probe.yml, and reload the probe"},
	{"{" BOTH ", min_interval_ms: 60000}", "{name: a, tcp: 'a.example:1', interval: 60s}",
		RESTRICTION_NONE, "may and can", ""},
	/* addresses: only literal ones are known beforehand */
	{"{" BOTH "}", INNER, RESTRICTION_ADDRESS, "may not contact 10.0.0.5",
		ADD("\"10.0.0.5\"", "allow")},
	{"{" BOTH ", allow: [10.0.0.0/8]}", INNER, RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH ", allow: [10.0.0.4/32]}", INNER, RESTRICTION_ADDRESS, "may not contact 10.0.0.5",
		ADD("\"10.0.0.5\"", "allow")},
	{"{" BOTH "}", "{name: a, http: 'http://[fd00::1]/'}", RESTRICTION_ADDRESS,
		"may not contact fd00::1", ADD("\"fd00::1\"", "allow")},
	{"{" BOTH ", icmp: true}", "{name: a, ping: 'fd00::1'}", RESTRICTION_ADDRESS,
		"may not contact fd00::1", ADD("\"fd00::1\"", "allow")},
	{"{" BOTH "}", "{name: a, tcp: '1.example.com:80'}", RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH "}", "{name: a, http: 'http://127.0.0.1:8080/'}", RESTRICTION_ADDRESS,
		"may not contact 127.0.0.1", ADD("\"127.0.0.1\"", "allow")},
	{"{" BOTH "}", "{name: a, tcp: '8.8.8.8:53'}", RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH "}", "{name: a, tcp: 'localhost.example:1'}", RESTRICTION_NONE, "may and can",
		""},
	/* the server of a dns check is where it goes; the probe's own is its machine's business */
	{"{" BOTH ", types: [dns]}", "{name: a, dns: a.example}", RESTRICTION_NONE, "may and can",
		""},
	{"{" BOTH ", types: [dns], ports: ['443']}",
		"{name: a, dns: 10.0.0.5, request: {record: PTR}}", RESTRICTION_NONE, "may and can",
		""},
	{"{" BOTH ", types: [dns]}", "{name: a, dns: a.example, request: {server: 10.0.0.5}}",
		RESTRICTION_ADDRESS, "may not contact 10.0.0.5", ADD("\"10.0.0.5\"", "allow")},
	{"{" BOTH ", types: [dns]}", "{name: a, dns: a.example, request: {server: 'fd00::1'}}",
		RESTRICTION_ADDRESS, "may not contact fd00::1", ADD("\"fd00::1\"", "allow")},
	{"{" BOTH ", types: [dns]}",
		"{name: a, dns: a.example, request: {server: '[fd00::1]:5353'}}",
		RESTRICTION_ADDRESS, "may not contact fd00::1", ADD("\"fd00::1\"", "allow")},
	{"{" BOTH ", types: [dns], ports: ['443']}",
		"{name: a, dns: a.example, request: {server: ns.example}}", RESTRICTION_PORT,
		"may not connect to port 53", ADD("53", "ports")},
	{"{" BOTH ", types: [dns], ports: ['53']}",
		"{name: a, dns: a.example, request: {server: 'ns.example:5353'}}", RESTRICTION_PORT,
		"may not connect to port 5353", ADD("5353", "ports")},
	/* ports */
	{"{" BOTH ", ports: ['443']}", SHOP, RESTRICTION_NONE, "may and can", ""},
	{"{" BOTH ", ports: ['80', '8000-8099']}", SHOP, RESTRICTION_PORT,
		"may not connect to port 443", ADD("443", "ports")},
	{"{" BOTH ", icmp: true, ports: ['443']}", "{name: a, ping: a.example}", RESTRICTION_NONE,
		"may and can", ""},
	/* another way than the target's: what counts is where it goes */
	{"{" BOTH "}",
		"{name: a, http: 'https://a.example/', request: {connect_to: '10.0.0.5:443'}}",
		RESTRICTION_ADDRESS, "may not contact 10.0.0.5", ADD("\"10.0.0.5\"", "allow")},
	{"{" BOTH ", ports: ['443']}",
		"{name: a, http: 'https://a.example/', request: {connect_to: 'b.example:8443'}}",
		RESTRICTION_PORT, "may not connect to port 8443", ADD("8443", "ports")},
	{"{" BOTH "}", "{name: a, http: 'https://a.example/', request: {proxy: dmz}}",
		RESTRICTION_PROXY, "knows no proxy 'dmz'", ADD_PROXY},
	{"{" BOTH ", proxies: [lan]}",
		"{name: a, http: 'https://a.example/', request: {proxy: dmz}}", RESTRICTION_PROXY,
		"knows no proxy 'dmz'", ADD_PROXY},
	{"{" BOTH ", proxies: [lan, dmz]}",
		"{name: a, http: 'https://a.example/', request: {proxy: dmz}}", RESTRICTION_NONE,
		"may and can", ""},
	/* families, pings: no file opens these */
	{"{ipv6: true}", "{name: a, tcp: '8.8.8.8:53'}", RESTRICTION_FAMILY, "has no IPv4",
		ADD_FAMILY},
	{"{ipv4: true}", "{name: a, tcp: '[2600::1]:53'}", RESTRICTION_FAMILY, "has no IPv6",
		ADD_FAMILY},
	{"{ipv4: true}", SHOP, RESTRICTION_NONE, "may and can", ""},
	{"{ipv4: true}", "{name: a, tcp: 'a.example:1', request: {family: both}}",
		RESTRICTION_FAMILY, "has no IPv6", ADD_FAMILY},
	{"{ipv6: true}", "{name: a, ping: a.example, request: {family: both}}", RESTRICTION_FAMILY,
		"has no IPv4", ADD_FAMILY},
	{"{ipv4: true, ipv6: true}", "{name: a, tcp: 'a.example:1', request: {family: both}}",
		RESTRICTION_NONE, "may and can", ""},
	{"{ipv4: true}", "{name: a, tcp: 'a.example:1', request: {source: '2001:db8::7'}}",
		RESTRICTION_FAMILY, "has no IPv6", ADD_FAMILY},
	{"{ipv4: true}", "{name: a, tcp: 'a.example:1', request: {family: ipv6}}",
		RESTRICTION_FAMILY, "has no IPv6", ADD_FAMILY},
	{"{icmp: true}", SHOP, RESTRICTION_FAMILY, "has no network", ADD_FAMILY},
	{"{" BOTH "}", "{name: a, ping: a.example}", RESTRICTION_ICMP, "may not send pings",
		PERMIT_PINGS},
};

static void who_is_refused(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char words[RESTRICTION_TEXT_SIZE], remedy[RESTRICTION_REMEDY_SIZE];
		struct policy policy = {0};
		struct capabilities can;
		struct monitor m;
		read_can(cases[i].can, &can);
		read_monitor(cases[i].monitor, &m);
		capabilities_policy(&can, &policy);
		enum restriction restriction = capabilities_check(&can, &policy, &m);
		restriction_text(restriction, &can, &m, words);
		restriction_remedy(restriction, &m, remedy);
		if (restriction != cases[i].restriction || strcmp(words, cases[i].words) != 0 ||
			strcmp(remedy, cases[i].remedy) != 0)
			fail_msg("row %zu, %s for %s: %d, %s, %s", i, cases[i].can,
				cases[i].monitor, (int)restriction, words, remedy);
		policy_clear(&policy);
		monitor_clear(&m);
		schema_clear(&capabilities_schema, &can);
	}
}

static void a_probe_needs_the_release_of_each_option(void **state UNUSED)
{
	struct capabilities can = {.ipv4 = true, .release = UNSET};
	struct monitor m;

	read_monitor(SHOP, &m);
	assert_int_equal(m.since, SINCE_ANY);
	m.since = SINCE_FLOOR;
	assert_int_equal(capabilities_check(&can, &(struct policy){}, &m), RESTRICTION_NONE);
	m.since = SINCE_THIS_RELEASE;
	assert_int_equal(capabilities_check(&can, &(struct policy){}, &m), RESTRICTION_AGE);
	can.release = SINCE_THIS_RELEASE;
	assert_int_equal(capabilities_check(&can, &(struct policy){}, &m), RESTRICTION_NONE);
	monitor_clear(&m);
}

/* What a probe says may be nonsense; it opens nothing. */
static void unreadable_ports_are_no_ports(void **state)
{
	struct capabilities can;
	struct policy policy = {0};
	(void)state;
	read_can("{" BOTH ", ports: ['all of them', '0'], allow: [everything]}", &can);
	capabilities_policy(&can, &policy);
	assert_false(policy_permits_port(&policy, 443));
	assert_int_equal(policy.n_allow, 0);
	policy_clear(&policy);
	schema_clear(&capabilities_schema, &can);
}

static void names_of_organizations(void **state)
{
	static const struct {
		const char *name;
		bool good;
	} names[] = {{"acme", true}, {"a", true}, {"4you", true}, {"acme.co-1_x", true},
		{"", false}, {"Acme", false}, {"-acme", false}, {".acme", false}, {"ac me", false},
		{"ac\nme", false}, {"café", false}, {"a/b", false},
		{"0123456789012345678901234567890123456789012345678901234567890123", true},
		{"01234567890123456789012345678901234567890123456789012345678901234", false}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		char text[80], *name = text;
		const char *why = NULL;
		strcpy(text, names[i].name);
		if ((organization_check(&name, &why) == 0) != names[i].good)
			fail_msg("'%s'", names[i].name);
		assert_non_null(why);
	}
}

static void ports_as_people_write_them(void **state)
{
	static const struct {
		const char *text, *ports; /* NULL: refused */
	} texts[] = {{"[443]", "443"}, {"[443, 8000-8099]", "443 8000-8099"}, {"443", "443"},
		{"'443'", "443"}, {"[]", ""}, {"[0]", NULL}, {"[-1]", NULL}, {"[65536]", NULL},
		{"[https]", NULL}, {"[4.5]", NULL}, {"{a: 1}", NULL}, {"[[443]]", NULL}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
		char all[64] = "";
		const char *why = NULL;
		struct strings ports;
		json_t *in = read_yaml(texts[i].text);
		int rc = capabilities_ports_custom.decode(in, &ports, &why);
		for (size_t k = 0; rc == 0 && k < ports.n; k++) {
			strcat(all, k ? " " : "");
			strcat(all, ports.item[k]);
		}
		if ((rc == 0) != (texts[i].ports != NULL) ||
			(rc == 0 && strcmp(all, texts[i].ports) != 0))
			fail_msg("%s gave %d, %s", texts[i].text, rc, all);
		capabilities_ports_custom.clear(&ports);
		json_decref(in);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(who_is_refused),
		cmocka_unit_test(a_probe_needs_the_release_of_each_option),
		cmocka_unit_test(unreadable_ports_are_no_ports),
		cmocka_unit_test(names_of_organizations),
		cmocka_unit_test(ports_as_people_write_them),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
