// SPDX-License-Identifier: MIT
/* `quorate login`: what it keeps, who is shown it, and what goes before it. */
#include "tests/unit/tls_recorded.h"

#include <sys/stat.h>

#define OTHER_PIN "sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="

static struct pki_cert certificate;
static char home[32], file[64];

static int enter_home(void **state UNUSED)
{
	strcpy(home, "/tmp/qlogin-XXXXXX");
	assert_non_null(mkdtemp(home));
	setenv("XDG_CONFIG_HOME", home, 1);
	unsetenv("QUORATE_URL");
	snprintf(file, sizeof(file), "%s/quorate/login.json", home);
	certificate = pki_make("quorate", "DNS:quorate", NULL, -PKI_DAY, PKI_DAY);
	return 0;
}

static int leave_home(void **state UNUSED)
{
	unlink(file);
	*strrchr(file, '/') = '\0';
	rmdir(file);
	rmdir(home);
	pki_free(&certificate);
	return 0;
}

static struct ran log_in(const char *url, const char *pin, const char *key)
{
	const char *words[] = {"quorate", "login", url, pin ? "--pin" : NULL, pin, NULL};

	return run_with(key, strlen(key), words);
}

static void assert_ran(struct ran r, int status, const char *says)
{
	if (r.status != status)
		fail_msg("status %d: %s", r.status, r.err);
	assert_contains(r.err, says);
	assert_lacks(r.err, "qk_");
	ran_free(&r);
}

/* From a certificate that nobody knows to commands without any option. */
static void a_login_serves_later_commands(void **state UNUSED)
{
	struct tls_recorded server;
	struct stat st;

	tls_recorded_start(&server, &certificate, ANSWER("200", "{\"items\": []}"));
	server.key = "Bearer qk_right\r\n";
	struct ran r = log_in(server.url, NULL, "qk_right\n");
	char *accept = mem_printf("quorate login %s --pin '%s'", server.url, server.pin);
	assert_ran(r, CLI_FAILED, accept);
	assert_int_equal(server.n_requests, 0);

	server.key = NULL;
	assert_ran(
		log_in(server.url, server.pin, ""), CLI_USAGE, "there is no key on standard input");
	assert_int_equal(access(file, F_OK), -1);
	assert_ran(log_in(server.url, server.pin, "qk_right\r\n"), CLI_OK, "Logged in to https://");
	assert_int_equal(stat(file, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);

	server.key = "Bearer qk_right\r\n";
	assert_ran(run("region", "list"), CLI_OK, "");
	assert_ran(run("region", "list", "--url", server.url), CLI_OK, "");
	assert_ran(run("region", "list", "--pin", OTHER_PIN), CLI_FAILED, "is not the pinned one");
	setenv("QUORATE_API_KEY", "qk_other", 1);
	assert_ran(run("region", "list"), CLI_FAILED, "does not know the key from QUORATE_API_KEY");
	unsetenv("QUORATE_API_KEY");

	assert_ran(run("logout"), CLI_OK, "Logged out");
	assert_int_equal(access(file, F_OK), -1);
	assert_ran(run("region", "list", "--url", server.url), CLI_FAILED, "is not trusted");
	assert_ran(run("logout"), CLI_OK, "You were not logged in");
	tls_recorded_stop(&server);
	free(accept);
}

/* The key is shown to the coordinator that it is for, and to no other one. */
static void the_key_stays_at_its_address(void **state UNUSED)
{
	static const char *const answers[] = {ANSWER("200", "{\"items\": []}"), NULL};
	struct tls_recorded server;
	struct recorded other;

	tls_recorded_start(&server, &certificate, ANSWER("200", "{}"));
	assert_ran(log_in(server.url, server.pin, "qk_right"), CLI_OK, "Logged in");
	recorded_start(&other, answers); /* QUORATE_URL names it */
	assert_ran(run("region", "list"), CLI_OK, "");
	recorded_stop(&other);
	unsetenv("QUORATE_URL");
	assert_contains(other.request[0], "GET /api/v1/regions");
	assert_lacks(other.request[0], "Authorization");
	assert_ran(run("logout"), CLI_OK, "Logged out");
	tls_recorded_stop(&server);
}

/* The status has the key that the door has after its next rotation. */
static void a_login_outlives_a_rotation(void **state UNUSED)
{
	struct tls_recorded server;
	char text[1024] = "";

	tls_recorded_start(&server, &certificate, NULL);
	char *answer =
		mem_printf(ANSWER("200", "{\"door_pins\": \"%s;" OTHER_PIN "\"}"), server.pin);
	server.answer = answer;
	assert_ran(log_in(server.url, server.pin, "qk_right"), CLI_OK, "Logged in");
	FILE *f = fopen(file, "r");
	assert_non_null(f);
	assert_true(fread(text, 1, sizeof(text) - 1, f) > 0);
	fclose(f);
	assert_contains(text, server.pin);
	assert_contains(text, OTHER_PIN);
	tls_recorded_stop(&server);
	free(answer);
}

static void a_wrong_file_is_named(void **state UNUSED)
{
	static const struct {
		const char *text;
		int mode;
		const char *wanted;
	} table[] = {
		{"{\"url\": ", 0600, "damaged; 'quorate login' rewrites it"},
		{"{\"url\": \"https://127.0.0.1:1\"}", 0600, "damaged"},
		{"{\"url\": \"https://127.0.0.1:1\", \"key\": \"qk_x\"}", 0640,
			"chmod 600 it first"},
		{"{\"url\": \"https://127.0.0.1:1\", \"key\": \"qk_x\"}", 0600,
			"nothing is listening at https://127.0.0.1:1"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		FILE *f = fopen(file, "w");
		assert_non_null(f);
		fputs(table[i].text, f);
		fclose(f);
		chmod(file, (mode_t)table[i].mode);
		assert_ran(run("region", "list"), CLI_FAILED, table[i].wanted);
	}
}

static void a_key_is_no_argument(void **state UNUSED)
{
	assert_ran(run("login", "https://127.0.0.1:1", "hunter2"), CLI_USAGE,
		"quorate login URL <FILE");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_login_serves_later_commands),
		cmocka_unit_test(the_key_stays_at_its_address),
		cmocka_unit_test(a_login_outlives_a_rotation),
		cmocka_unit_test(a_wrong_file_is_named),
		cmocka_unit_test(a_key_is_no_argument),
	};
	return cmocka_run_group_tests(tests, enter_home, leave_home);
}
