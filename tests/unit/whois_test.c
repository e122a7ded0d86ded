// SPDX-License-Identifier: MIT
/* WHOIS responses in the layouts of several registries, with invented data; dates; and the names that can be registered. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/checks/whois_message.h"
#include "proto/base/clock.h"
#include "quorate/attr.h"

#include <string.h>

static int64_t instant(const char *text)
{
	int64_t wall_ms = UNSET;

	assert_true(text == NULL || time_parse(text, &wall_ms) == 0);
	return wall_ms;
}

static const char *or_none(const char *text)
{
	return text != NULL ? text : "(none)";
}

static void test_registrable(void **state UNUSED)
{
	static const char *const rows[][2] = {{"example.com", "example.com"},
		{"WWW.Example.COM.", "example.com"}, {"a.b.example.co.jp", "example.co.jp"},
		{"*.example.co.uk", "example.co.uk"}, {"_dmarc.example.jp", "example.jp"},
		{"shop.github.io", "github.io"}, {"www.shop.example", "shop.example"},
		{"www.xn--r8jz45g.xn--55qx5d.cn", "xn--r8jz45g.xn--55qx5d.cn"}, {"co.jp", NULL},
		{"com", NULL}, {".", NULL}, {"192.0.2.1", NULL}, {"example.com/shop", NULL}};
	char name[DOMAIN_SIZE];

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		domain_normalize(rows[i][0], name);
		assert_string_equal(or_none(domain_registrable(name)), or_none(rows[i][1]));
	}
}

static void test_dates(void **state UNUSED)
{
	static const char *const same_day[] = {"2027-03-31", "2027/03/31", "20270331",
		"2027.03.31 14:00:00", "2027. 03. 31.", "31.3.2027", "31-Mar-2027 10:00:00 UTC",
		"31 march 2027", "March 31, 2027", "31/03/2027", "03/31/2027", "2027-Mar-31.",
		"2027-03-31T04:00:00", "2027-03-31T04:00:00+0000"};
	static const char *const none[] = {"", "soon", "03/04/2027", "31/03/27", "2027-02-30",
		"2027-13-01", "0000-00-00", "2027-03", "202703311", "31 marchx 2027"};

	for (size_t i = 0; i < ARRAY_LEN(same_day); i++)
		if (registration_parse_date(same_day[i]) != instant("2027-03-31T23:59:59Z"))
			fail_msg("%s", same_day[i]);
	for (size_t i = 0; i < ARRAY_LEN(none); i++)
		if (registration_parse_date(none[i]) != UNSET)
			fail_msg("%s", none[i]);
	assert_int_equal(registration_parse_date("03.04.2027"), instant("2027-04-03T23:59:59Z"));
	assert_int_equal(
		registration_parse_date("2027-03-31t04:00:00.0z"), instant("2027-03-31T04:00:00Z"));
}

static void test_queries(void **state UNUSED)
{
	static const char *const rows[][3] = {{WHOIS_ROOT, "example.jp", "example.jp\r\n"},
		{"whois.jprs.jp", "example.co.jp", "example.co.jp/e\r\n"},
		{"whois.denic.de", "example.de", "-T dn,ace example.de\r\n"},
		{"whois.nic.it", "example.it", "example.it\r\n"}};
	char line[WHOIS_QUERY_SIZE];

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		whois_query_write(rows[i][0], rows[i][1], line);
		assert_string_equal(line, rows[i][2]);
	}
}

static void test_responses(void **state UNUSED)
{
	enum { UNKNOWN, FOUND, FREE };
	static const struct {
		const char *domain, *text;
		int is;
		const char *ends, *hold;
	} rows[] = {
		{"a.jp", "[Domain Name]   A.JP\n[Expires on]   2027/03/31\n[Status]   Active\n",
			FOUND, "2027-03-31T14:59:59Z", NULL},
		{"a.co.jp", "a. [Domain Name]  A.CO.JP\n[State]  Connected (2027/03/31)\n", FOUND,
			"2027-03-31T14:59:59Z", NULL},
		{"a.co.jp", "a. [Domain Name]  A.CO.JP\n[State]  Deleted (2027/03/31)", FOUND,
			"2027-03-31T14:59:59Z", "deleted"},
		{"a.jp", "[Domain Name] A.JP\n[Expires on]  \n[Status] Reserved\n", FOUND, NULL,
			NULL},
		{"a.jp", "[ notice ]\n\nNo match!!\n", FREE, NULL, NULL},
		{"a.io",
			"Domain Name: a.io\r\nRegistry Expiry Date: 2027-03-31T04:00:00Z\r\nDomain Status: clientHold https://icann.org/epp#clientHold\r\n",
			FOUND, "2027-03-31T04:00:00Z", "client hold"},
		{"a.ru",
			"domain: A.RU\nstate: REGISTERED, DELEGATED\npaid-till: 2027-03-31T21:00:00Z\nfree-date: 2027-05-02\n",
			FOUND, "2027-03-31T21:00:00Z", NULL},
		{"a.fi", "domain.......: a.fi\nexpires......: 31.3.2027 10:00:00\n", FOUND,
			"2027-03-31T23:59:59Z", NULL},
		{"a.uk",
			"  Domain name:\n    a.uk\n  Relevant dates:\n    Expiry date:  31-Mar-2027\n",
			FOUND, "2027-03-31T23:59:59Z", NULL},
		{"a.ee", "Domain:\nname:  a.ee\nexpire:  2027-03-31\nRegistrant:\nname:  A Ltd.\n",
			FOUND, "2027-03-31T23:59:59Z", NULL},
		{"a.mo", "Domain Name: a.mo\nRecord expires on 2027-03-31\n", FOUND,
			"2027-03-31T23:59:59Z", NULL},
		{"a.tw", "Domain Name: a.tw\n  Record expires on 2027-03-31 12:30:05 (UTC+8)\n",
			FOUND, "2027-03-31T23:59:59Z", NULL},
		{"a.tk", "Domain name:\n  A.TK is Active\nRecord will expire on: 03/04/2027\n",
			FOUND, "2027-03-04T23:59:59Z", NULL},
		{"a.hk", "Domain Name: A.HK\nExpiry Date: 03-04-2027\n", FOUND,
			"2027-04-03T23:59:59Z", NULL},
		{"a.it", "Domain: a.it\nExpire Date: 03-04-2027\n", FOUND, NULL, NULL},
		{"a.nu", "domain \"a.nu\" not found.\n", FREE, NULL, NULL},
		{"a.love", ">>> Domain a.love is available for registration\n", FREE, NULL, NULL},
		{"a.love", ">>> Domain b.love is available for registration\n", UNKNOWN, NULL,
			NULL},
		{"a.kz", "*** Nothing found for this query.\n", FREE, NULL, NULL},
		{"a.nz", "query_status: 220 Available\n", FREE, NULL, NULL},
		{"a.name", "Not available for registration.\n", UNKNOWN, NULL, NULL},
		{"a.de", "Domain: a.de\nStatus: connect\n", FOUND, NULL, NULL},
		{"a.de", "Domain: a.de\nStatus: free\n", FREE, NULL, NULL},
		{"a.se", "# terms\ndomain a.se not found.\n", FREE, NULL, NULL},
		{"a.it", "Domain: a.it\nStatus: ok\n\nNot found what you need? Call us.\n", FOUND,
			NULL, NULL},
		{"a.it", "Domain: other.it\nExpire Date: 2027-03-31\n", UNKNOWN, NULL, NULL},
		{"a.it", "Query rate exceeded. If a domain is not found, try later.\n", UNKNOWN,
			NULL, NULL},
		{"a.it", "", UNKNOWN, NULL, NULL},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct whois_response r;
		whois_response_read(rows[i].text, strlen(rows[i].text), rows[i].domain, &r);
		if (r.found != (rows[i].is == FOUND) || r.unregistered != (rows[i].is == FREE) ||
			r.facts.ends_wall_ms != instant(rows[i].ends))
			fail_msg("%s", rows[i].text);
		assert_string_equal(or_none(r.facts.hold), or_none(rows[i].hold));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_registrable),
		cmocka_unit_test(test_dates),
		cmocka_unit_test(test_queries),
		cmocka_unit_test(test_responses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
