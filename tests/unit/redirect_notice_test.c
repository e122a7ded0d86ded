// SPDX-License-Identifier: MIT
/* Which redirects get a notice that a monitor checks another page than was probably meant. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/redirect_notice.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define FOREIGN  "foreign_redirect"
#define INSECURE "insecure_redirect"
#define HTTP     "'http':'https://example.com/'"
#define STAY     HTTP ",'expect':{'follow':false}"
#define FOLLOW   HTTP ",'expect':{'follow':true}"
#define CHAIN(first, last)                                                                         \
	"'status':200,'hops':[{'url':'" first "'},{'url':'https://login.test/'},{'url':'" last "'}]"
#define TO(url) CHAIN("https://example.com/", url)

// clang-format off
static const struct {
	const char *monitor, *finding, *notice;
} cases[] = {
	{STAY, "'status':301", ""},
	{FOLLOW, TO("https://parking.example.net/?d=example.com"), FOREIGN},
	{FOLLOW, TO("https://example.com.evil.test/"), FOREIGN},
	{FOLLOW, TO("https://WWW.example.com.:8443/"), ""},
	{FOLLOW, TO("https://example.net/") ",'fate':'excluded'", ""},
	{FOLLOW, CHAIN("http://a.co.jp/", "http://b.co.jp/"), FOREIGN},
	{FOLLOW, CHAIN("http://www.a.co.jp/", "https://shop.a.co.jp/"), ""},
	{FOLLOW, CHAIN("http://192.0.2.1/", "http://198.51.2.1/"), FOREIGN},
	{FOLLOW, CHAIN("http://[2001:db8::1]/", "https://[2001:db8::1]/"), ""},
	{FOLLOW, CHAIN("http://wiki/", "https://wiki/start"), ""},
	{FOLLOW, TO("http://example.com/"), INSECURE},
	{FOLLOW, "'hops':[{'url':'https://a.test/'},{'url':'http://a.test/x'},{'url':'https://a.test/x'}]", INSECURE},
	{FOLLOW, "'hops':[{'url':'https://a.test/','location':'http://a.test/x'},{'url':'https://a.test/x'}]", ""},
	{FOLLOW, "'hops':[{'url':'http://a.test/'},{'url':'http://a.test/x'}]", ""},
	{FOLLOW, "'status':200", ""},
	{FOLLOW ",'request':{'http_version':'3'}", TO("https://www.example.com/"), "left_address"},
	{FOLLOW ",'request':{'http_version':'3'}", TO("https://example.com:443/start"), ""},
	{HTTP ",'expect':{'follow':true,'foreign_hosts':['*.example.net']}", TO("https://id.example.net/"), ""},
	{FOLLOW ",'request':{'credential_hosts':['id.example.net']}", TO("https://id.example.net/"), ""},
	{"'redirect':'https://example.com/','expect':{'final_url':'https://example.net/'}", TO("https://example.net/"), ""},
};
// clang-format on

static json_t *parse(const char *before, const char *members, const char *after)
{
	char *text = mem_printf("%s%s%s", before, members, after);
	for (char *c = text; (c = strchr(c, '\''));)
		*c = '"';
	json_t *out = json_loads(text, 0, NULL);
	assert_non_null(out);
	free(text);
	return out;
}

static void only_unintended_redirects_get_a_notice(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *document = parse("{'name':'x',", cases[i].monitor, "}"),
		       *findings = parse("[{},{", cases[i].finding, "}]"), *out = json_object();
		struct problems problems = {0};
		struct monitor m;

		if (monitor_decode(document, SCHEMA_STRICT, "", &m, &problems) != 0)
			fail_msg("%s: %s", cases[i].monitor, problems.item[0].message);
		redirect_notice_add(out, &m, findings);
		const char *notice = json_object_iter_key(json_object_iter(out));
		if (strcmp(notice ? notice : "", cases[i].notice) != 0)
			fail_msg("%s with %s: %s", cases[i].monitor, cases[i].finding,
				notice ? notice : "no notice");
		monitor_clear(&m);
		json_decref(out);
		json_decref(findings);
		json_decref(document);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_unintended_redirects_get_a_notice),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
