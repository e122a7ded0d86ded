// SPDX-License-Identifier: MIT
/* Which alerts have a domain that does not resolve as their cause. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/messages/cause.h"

static void only_failed_resolution_has_a_domain(void **state UNUSED)
{
	static const struct {
		const char *type, *target, *code, *address, *domain;
	} table[] = {
		{"http", "https://a.b.example.co.jp/x", "dns.servfail", NULL, "example.co.jp"},
		{"tcp", "Mail.Example.COM.:25", "dns.nxdomain", NULL, "example.com"},
		{"ping", "example.com", "dns.timeout", NULL, "example.com"},
		{"http", "https://www.home.duckdns.org/", "dns.nxdomain", NULL, "home.duckdns.org"},
		{"ping", "printer", "dns.nxdomain", NULL, ""},
		{"http", "https://a.example.com/", "dns.nxdomain", "192.0.2.1:443", ""},
		{"http", "https://a.example.com/", "dns.forbidden_address", NULL, ""},
		{"http", "https://a.example.com/", "tcp.refused", NULL, ""},
		{"dns", "a.example.com", "dns.servfail", NULL, ""},
		{"registration", "example.com", "dns.servfail", NULL, ""},
		{"program", "check.example.com", "dns.servfail", NULL, ""},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *document = json_pack("{s:s, s:{s:s, s:s}, s:{s:s}, s:{s:s?}}", "kind",
			"down", "monitor", "type", table[i].type, "target", table[i].target,
			"reason", "code", table[i].code, "observed", "address", table[i].address);
		char domain[URL_HOST_SIZE];
		struct alert alert;

		(void)alert_decode(document, &alert);
		cause_unresolved_domain(&alert, domain);
		assert_string_equal(domain, table[i].domain);
		alert_clear(&alert);
		json_decref(document);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(only_failed_resolution_has_a_domain)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
