// SPDX-License-Identifier: MIT
/* Host and port of a URL, as libcurl's parser has them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/http/http_hop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void a_url_has_a_host_and_a_port(void **state UNUSED)
{
	static const struct {
		const char *url, *host;
		int port;
	} cases[] = {
		{"http://site.test/", "site.test", 80},
		{"https://site.test/a?b=://c.test:9/", "site.test", 443},
		{"http://site.test:8080/x@y", "site.test", 8080},
		{"http://http/", "http", 80},
		{"http://127.0.0.1:81/", "127.0.0.1", 81},
		{"https://[::1]:82/", "[::1]", 82},
		{"http://0x7f.1/", "127.0.0.1", 80},
		{"http://other.test:81@site.test:82/", "site.test", 82},
	};
	char host[NET_HOST_SIZE];
	int port;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		memset(host, 'x', sizeof(host));
		port = 0;
		CURLU *url = http_url_parse(cases[i].url, host, &port);
		assert_non_null(url);
		curl_url_cleanup(url);
		assert_string_equal(host, cases[i].host);
		assert_int_equal(port, cases[i].port);
		assert_int_equal(http_url_split(cases[i].url, host, &port), 0);
	}
}

static void what_is_no_url_has_none(void **state UNUSED)
{
	char host[NET_HOST_SIZE], url[512];
	int port;
	assert_null(http_url_parse("site test", host, &port));
	assert_int_equal(http_url_split("site test", host, &port), -1);
	snprintf(url, sizeof(url), "http://%0300d.test/", 1);
	assert_null(http_url_parse(url, host, &port));
}

/* RFC 3986, section 6.2, after http_url_normalize() as everywhere. */
static void one_url_has_several_spellings(void **state UNUSED)
{
	static const struct {
		const char *a, *b;
		bool same;
	} cases[] = {
		{"http://a.test/\xe5\xa4\xa9", "http://a.test/%E5%A4%A9", true},
		{"http://a.test/%e5%a4%a9?q=%e5", "http://a.test/%E5%A4%A9?q=%E5", true},
		{"http://a.test/%7Ebob/%61", "http://a.test/~bob/a", true},
		{"HTTP://A.test:80", "http://a.test/", true},
		{"https://a.test:443/x/../y", "https://a.test/y", true},
		{"http://a.test/a%2Fb", "http://a.test/a/b", false},
		{"http://a.test/a%2fb", "http://a.test/a%2Fb", true},
		{"http://a.test/?a%26b", "http://a.test/?a&b", false},
		{"http://a.test/%E5", "http://a.test/%E6", false},
		{"http://a.test/a", "http://a.test/A", false},
		{"http://a.test/a", "http://a.test/a/", false},
		{"http://a.test/a", "http://a.test/ab", false},
		{"http://a.test/100%25", "http://a.test/100%2525", false},
		{"http://a.test/100%", "http://a.test/100%", true},
		{"http://a.test/%4", "http://a.test/%45", false},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *why;
		char *a = http_url_normalize(NULL, cases[i].a, &why),
		     *b = http_url_normalize(NULL, cases[i].b, &why);
		assert_non_null(a);
		assert_non_null(b);
		if (http_url_equal(a, b) != cases[i].same || http_url_equal(b, a) != cases[i].same)
			fail_msg("%s and %s", cases[i].a, cases[i].b);
		free(a);
		free(b);
	}
}

/* `make check-libraries` runs this with each version of libcurl, whose parsers differ. */
static void a_location_leads_to_one_url_in_every_version(void **state UNUSED)
{
	static const struct {
		const char *location, *url; /* NULL: it is rejected */
	} cases[] = {
		{"https://b.test/login?msg=Please log in",
			"https://b.test/login?msg=Please+log+in"},
		{"https://b.test/my files/", "https://b.test/my%20files/"},
		{"//b.test/my files?a b", "https://b.test/my%20files?a+b"},
		{"/my files?a b", "https://a.test/my%20files?a+b"},
		{"my files", "https://a.test/d/my%20files"},
		{"https://b.test/x#a b", "https://b.test/x"},
		{"https://b.test/a%20b?c%20d", "https://b.test/a%20b?c%20d"},
		{"https://b.test/\xe5\xa4\xa9?q=\xe5\xa4\xa9",
			"https://b.test/%E5%A4%A9?q=%E5%A4%A9"},
		{"/caf\xe9", "https://a.test/caf%E9"},
		{"/a|b[1]?c={d}", "https://a.test/a|b[1]?c={d}"},
		{"/100%", "https://a.test/100%"},
		{"?x=1", "https://a.test/d/p?x=1"},
		{"../../x", "https://a.test/x"},
		{"./", "https://a.test/d/"},
		{"/a//b/./c/../d", "https://a.test/a//b/d"},
		{"/go?to=https://b.test/../x", "https://a.test/go?to=https://b.test/../x"},
		{"HTTPS://B.test:443", "https://b.test/"},
		{"https://b.test?x", "https://b.test/?x"},
		{"https://u:p@b.test/", "https://b.test/"},
		{"https://b\xc3\xbc"
		 "cher.test/",
			"https://xn--bcher-kva.test/"},
		{"http://[::1]:81/", "http://[::1]:81/"},
		{"https://b .test/", NULL},
		{"https://b.test:65536/", NULL},
		{"ftp://b.test/", NULL},
	};
	int wrong = 0;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *why;
		char *url = http_url_normalize("https://a.test/d/p?q", cases[i].location, &why);
		if (url && cases[i].url ? strcasecmp(url, cases[i].url) != 0
					: url != cases[i].url) {
			print_error("%s leads to %s\n", cases[i].location, url ? url : why);
			wrong++;
		}
		free(url);
	}
	assert_int_equal(wrong, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_url_has_a_host_and_a_port),
		cmocka_unit_test(what_is_no_url_has_none),
		cmocka_unit_test(a_location_leads_to_one_url_in_every_version),
		cmocka_unit_test(one_url_has_several_spellings),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
