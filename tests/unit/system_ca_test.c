// SPDX-License-Identifier: MIT
/* Where each distribution keeps its trusted certificates. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/net/system_ca.h"
#include "proto/base/mem.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define DEBIAN "/etc/ssl/certs/ca-certificates.crt"
#define RHEL   "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"
#define AMAZON "/etc/pki/tls/certs/ca-bundle.crt"
#define SUSE   "/etc/ssl/ca-bundle.pem"
#define ALPINE "/etc/ssl/cert.pem"

static void put(const char *root, const char *name, const char *text)
{
	char *path = mem_printf("%s%s", root, name);
	for (char *slash = path + strlen(root); (slash = strchr(slash + 1, '/')) != NULL;) {
		*slash = '\0';
		mkdir(path, 0700);
		*slash = '/';
	}
	FILE *file = fopen(path, "w");
	assert_non_null(file);
	fputs(text, file);
	assert_int_equal(fclose(file), 0);
	free(path);
}

static int remove_one(const char *path, const struct stat *st, int kind, struct FTW *at)
{
	(void)st, (void)kind, (void)at;
	return remove(path);
}

static void test_locations(void **state)
{
	static const struct {
		const char *bundle, *empty, *environment, *expected;
	} cases[] = {
		{DEBIAN, NULL, NULL, DEBIAN}, {RHEL, NULL, NULL, RHEL},
		{AMAZON, NULL, NULL, AMAZON}, {SUSE, NULL, NULL, SUSE},
		{ALPINE, NULL, NULL, ALPINE}, {NULL, NULL, NULL, DEBIAN},
		{SUSE, DEBIAN, NULL, SUSE}, {SUSE, DEBIAN "/directory", NULL, SUSE},
		{RHEL, NULL, "", RHEL},
		{RHEL, NULL, "/absent.pem",
			"/absent.pem"}, /* never more trust than was asked for */
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char root[] = "/tmp/quorate-test.XXXXXX";
		assert_non_null(mkdtemp(root));
		if (cases[i].bundle)
			put(root, cases[i].bundle, "certificates");
		if (cases[i].empty)
			put(root, cases[i].empty, "");
		unsetenv("SSL_CERT_FILE");
		if (cases[i].environment)
			setenv("SSL_CERT_FILE", cases[i].environment, 1);
		assert_string_equal(system_ca_file_below(root), cases[i].expected);
		assert_int_equal(nftw(root, remove_one, 8, FTW_DEPTH | FTW_PHYS), 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_locations)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
