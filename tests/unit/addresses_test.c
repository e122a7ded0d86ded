// SPDX-License-Identifier: MIT
/* The order in which the addresses of a name are tried. */
#include "tests/unit/check_kit.h"

#include "probe/net/addresses.h"
#include "probe/net/net.h"

/* A lower-case letter stands for an IPv4 address, and a capital for an IPv6 address. */
static void add_letter(struct addresses *list, char letter)
{
	char text[NET_ADDRESS_SIZE];
	struct sockaddr_storage address;
	snprintf(text, sizeof(text), letter >= 'a' ? "192.0.2.%d" : "2001:db8::%d", letter);
	assert_true(net_parse_literal(text, &address));
	addresses_add(list, (struct sockaddr *)&address);
}

static void families_alternate(void **state UNUSED)
{
	static const struct {
		const char *given, *expected;
	} cases[] = {{"", ""}, {"a", "a"}, {"abc", "abc"}, {"Aa", "Aa"}, {"ABab", "AaBb"},
		{"ABCa", "AaBC"}, {"Aabc", "Aabc"}, {"abAB", "aAbB"}, {"ABCDabcd", "AaBbCcDd"}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct addresses list = {0}, expected = {0};
		for (size_t k = 0; cases[i].given[k] != '\0'; k++) {
			add_letter(&list, cases[i].given[k]);
			add_letter(&expected, cases[i].expected[k]);
		}
		addresses_interleave(&list);
		if (memcmp(&list, &expected, sizeof(list)) != 0)
			fail_msg("%s does not become %s", cases[i].given, cases[i].expected);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(families_alternate)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
