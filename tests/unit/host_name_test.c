// SPDX-License-Identifier: MIT
/* International host names become those of the DNS, in whatever member of a monitor they stand. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "proto/schema/yaml.h"
#include "proto/monitor/host_name.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

static void names_become_ascii(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"www.example.com", "www.example.com"},
		{"münchen.example", "xn--mnchen-3ya.example"},
		{"MÜNCHEN.Example", "xn--mnchen-3ya.Example"},
		{"日本語.例え.example", "xn--wgv71a119e.xn--r8jz45g.example"},
		{"日本語。example", "xn--wgv71a119e.example"}, /* a dot of those letters */
		{"faß.example", "xn--fa-hia.example"},         /* not fass: as browsers do it */
		{"_dmarc.日本語.example.", "_dmarc.xn--wgv71a119e.example."},
		{"*.日本語.example", "*.xn--wgv71a119e.example"},
		{"xn--wgv71a119e.example", "xn--wgv71a119e.example"},
		{"i❤.example", "xn--i-7iq.example"}, {"é@x.example", NULL}, {"é／x.example", NULL},
		{"a..b", "a..b"}, /* others judge what they know */
		{"", ""}, {"caf\xe9.example", NULL},
		{"\xe2\x80\xae.example", NULL}, /* a sign that turns the direction of writing */
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *ascii = host_name_to_ascii(cases[i][0], strlen(cases[i][0]));
		if ((ascii == NULL) != (cases[i][1] == NULL) ||
			(ascii != NULL && strcmp(ascii, cases[i][1]) != 0))
			fail_msg("%s: %s", cases[i][0], ascii != NULL ? ascii : "none");
		free(ascii);
	}
}

static void every_kind_of_check_takes_them(void **state UNUSED)
{
	static const struct {
		const char *monitor, *target;
	} cases[] = {
		{"{ping: 'é.example'}", "xn--9ca.example"},
		{"{tcp: 'é.example:25'}", "xn--9ca.example:25"},
		{"{tls: 'é.example'}", "xn--9ca.example"},
		{"{dns: '_a.é.example'}", "_a.xn--9ca.example"},
		{"{http: 'https://é.example:8443/é?é'}", "https://xn--9ca.example:8443/é?é"},
		{"{redirect: 'http://é.example'}", "http://xn--9ca.example"},
		{"{http: 'http://é.example@x/'}", NULL}, {"{tcp: 'é.example'}", NULL},
		{"{ping: '１２７.0.0.1'}", NULL}, /* an address in disguise */
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct monitor m;
		struct problems problems = {0};
		char *text = mem_printf("{name: x, %s", cases[i].monitor + 1);
		struct yaml_doc *doc;
		struct yaml_error error;
		assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
		int rc = monitor_decode(yaml_root(doc), SCHEMA_STRICT, "", &m, &problems);
		if ((rc == 0) != (cases[i].target != NULL))
			fail_msg("%s: %d", text, rc);
		if (rc == 0)
			assert_string_equal(m.target, cases[i].target);
		monitor_clear(&m);
		yaml_doc_free(doc);
		free(text);
	}
}

static void so_do_other_members(void **state UNUSED)
{
	static const char text[] =
		"{name: x, redirect: 'http://x/', request: {connect_to: 'é.example:80'}, expect: "
		"{hops: [{location: 'http://é.example/é'}], final_url: 'https://é.example/', "
		"foreign_hosts: ['*.é.example', x]}}";
	struct monitor m;
	struct problems problems = {0};
	struct yaml_doc *doc;
	struct yaml_error error;
	assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
	assert_int_equal(monitor_decode(yaml_root(doc), SCHEMA_STRICT, "", &m, &problems), 0);
	assert_string_equal(m.request->connect_to, "xn--9ca.example:80");
	assert_string_equal(m.expect->final_url, "https://xn--9ca.example/");
	assert_string_equal(
		((struct expected_hop *)m.expect->hops.item)->location, "http://xn--9ca.example/é");
	assert_string_equal(m.expect->foreign_hosts.item[0], "*.xn--9ca.example");
	monitor_clear(&m);
	yaml_doc_free(doc);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(names_become_ascii),
		cmocka_unit_test(every_kind_of_check_takes_them),
		cmocka_unit_test(so_do_other_members),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
