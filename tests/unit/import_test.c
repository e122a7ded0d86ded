// SPDX-License-Identifier: MIT
/* What all formats of `quorate import` share: files that cannot be read, credentials, and where the
 * results go. */
#include "tests/unit/import_kit.h"
#include "tests/unit/page_kit.h"

#include "cli/import/import.h"

#include <sys/stat.h>

#define MONITOR(more)                                                                              \
	"{\"monitors\": [{\"id\": \"a\", \"name\": \"shop\", \"type\": \"external\", \"url\": "    \
	"\"http://shop.example.com/\"" more "}]}"
#define WRITTEN                                                                                    \
	"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors:\n- name: shop\n"                    \
	"  http: http://shop.example.com/\n  external_id: a\n"

static const char *const formats[] = {"mackerel", "zabbix", "gatus", "uptime-kuma", "blackbox"};

/* ---- reading */

static void broken_files_have_a_place(void **state UNUSED)
{
	static const struct {
		const char *text, *wanted;
	} cases[] = {
		{"", ": the file is empty\n"},
		{"\n \n", ": the file is empty\n"},
		{"{\"monitors\": [\n  {\"name\": ]}", ":2:12: not valid JSON: unexpected token\n"},
		{"{\"monitors\": []", ":1:15: not valid JSON: "},
		{"{\"monitors\": [], \"monitors\": []}", "not valid JSON: duplicate object key"},
		{"monitors: [\n", ":2:1: "},
		{"<?xml version=\"1.0\"?>\n<zabbix_export/>",
			": this is XML; accepted: JSON or YAML"},
		{"<!DOCTYPE html><html>", ": this is a web page; accepted: JSON or YAML"},
		{"hello",
			": not a file of Mackerel; accepted: monitors.json of 'mkr monitors pull'"},
		{"[1]", ": not a file of Mackerel"},
		{"{\"monitors\": []}", ": no monitor was found; accepted: "},
		{"{\"monitors\": {}}", ": not a file of Mackerel"},
		{"endpoints: []\n", ": it looks like one of Gatus: quorate import gatus "},
		{"{\"monitorList\": []}",
			": it looks like one of Uptime Kuma: quorate import uptime-kuma "},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *path = file_with(cases[i].text);
		struct ran r = run("import", "mackerel", path);
		if (r.status != CLI_USAGE)
			fail_msg("case %zu: status %d: %s", i, r.status, r.err);
		assert_string_equal(r.out, "");
		assert_contains(r.err, path);
		assert_contains(r.err, cases[i].wanted);
		assert_contains(r.err, "nothing was written");
		ran_free(&r);
		file_remove(path);
	}
}

static void yaml_may_begin_like_json(void **state UNUSED)
{
	struct ran r = import_text("gatus",
		"{endpoints: [{name: shop, url: 'https://shop.test/', conditions: ['[STATUS] == 200']},]}");
	assert_contains(r.out, "https://shop.test/");
	ran_free(&r);
}

/* Parsers like to quote what they found. */
static void a_broken_file_tells_no_secret(void **state UNUSED)
{
	struct ran r =
		import_text("mackerel", "{\"monitors\": [{\"value\" \"Bearer hidden-4711\"}]}");
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(r.err, ":1:43: not valid JSON");
	assert_lacks(r.err, "4711");
	ran_free(&r);
}

static void encodings_do_not_matter(void **state UNUSED)
{
	static const char wide[] =
		"\xff\xfe{\0\"\0m\0o\0n\0i\0t\0o\0r\0s\0\"\0:\0[\0{\0\"\0t\0y\0p\0e\0\""
		"\0:\0\"\0e\0x\0t\0e\0r\0n\0a\0l\0\"\0,\0\"\0u\0r\0l\0\"\0:\0\"\0h\0t\0"
		"t\0p\0:\0/\0/\0a\0/\0\"\0}\0]\0}\0";
	static const struct {
		const char *text;
		size_t size;
		const char *wanted;
	} cases[] = {
		{"\xef\xbb\xbf" MONITOR(""), 0, WRITTEN},
		{"{\r\n\"monitors\": [{\"id\": \"a\",\r\n \"name\": \"shop\", \"type\": "
		 "\"external\",\r\n"
		 "\"url\": \"http://shop.example.com/\"}]}\r\n",
			0, WRITTEN},
		{"monitors:\r\n- {id: a, name: shop, type: external, url: "
		 "'http://shop.example.com/'}\r\n",
			0, WRITTEN},
		{wide, sizeof(wide) - 1,
			"defaults:\n  interval: 60s\n  timeout: 15s\nmonitors:\n- name: external\n "
			" http: "
			"http://a/\n"},
	};
	static const char *const words[] = {"quorate", "import", "mackerel", "-", NULL};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		size_t size = cases[i].size ? cases[i].size : strlen(cases[i].text);
		struct ran r = run_with(cases[i].text, size, words);
		assert_imported(r.out, cases[i].wanted);
		assert_int_equal(r.status, CLI_OK);
		ran_free(&r);
	}
}

static void a_file_beyond_the_limit_is_refused(void **state UNUSED)
{
	char *path = file_with("");
	assert_int_equal(truncate(path, ((off_t)IMPORT_MAX_MIB << 20) + 1), 0);
	struct ran r = run("import", "mackerel", path);
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(r.err, ": larger than 32 MiB");
	ran_free(&r);
	file_remove(path);
	r = run("import", "mackerel", "/nonexistent/monitors.json");
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(r.err, "/nonexistent/monitors.json: cannot be read: No such file");
	ran_free(&r);
}

static void formats_are_suggested(void **state UNUSED)
{
	struct ran r = run("import", "mackrel", "x");
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(r.err, "'mackrel' is not a known format, did you mean 'mackerel'?");
	ran_free(&r);
	r = run("import", "nagios", "x");
	struct ran help = run("import", "--help");
	char *manual = read_page("docs/man/quorate.1");
	for (size_t i = 0; i < ARRAY_LEN(formats); i++) {
		char heading[64];
		snprintf(heading, sizeof(heading), "\n.It Cm %s\n", formats[i]);
		assert_contains(r.err, formats[i]);
		assert_contains(help.out, formats[i]);
		assert_contains(manual, heading);
	}
	free(manual);
	ran_free(&help);
	ran_free(&r);
	r = run("import", "mackerel", "x", "--org", "ACME!");
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(r.err, "import: --org: accepted: ");
	ran_free(&r);
}

/* ---- credentials */

/* Each monitor has a credential with "hidden" in it; WANTED is what stands in the file instead. */
static void credentials_become_secrets(void **state UNUSED)
{
	static const struct {
		const char *input, *wanted, *command;
	} cases[] = {
		{MONITOR(", \"headers\": [{\"name\": \"Authorization\", \"value\": \"Bearer "
			 "hidden\"}]"),
			"      Authorization:\n        secret: shop-authorization\n",
			"quorate secret set shop-authorization "},
		{MONITOR(", \"headers\": [{\"name\": \"X-Subscription-Key\", \"value\": "
			 "\"hidden\"}]"),
			"        secret: shop-x-subscription-key\n", "shop-x-subscription-key "},
		{MONITOR(", \"headers\": [{\"name\": \"X-A\", \"value\": "
			 "\"0a1b2c3d4ehidden5f6a7b8c9d\"}]"),
			"        secret: shop-x-a\n", "shop-x-a "},
		{MONITOR(", \"method\": \"POST\", \"requestBody\": \"user=a&password=hidden\""),
			"    body:\n      secret: shop-body\n", "shop-body "},
		{"{\"monitors\": [{\"name\": \"shop\", \"type\": \"external\", \"url\": "
		 "\"http://me:hi%64den@a.example/\"}]}",
			"  http: http://a.example/\n  request:\n    auth:\n      user: me\n      "
			"password:\n      "
			"  secret: shop-password\n",
			"shop-password "},
		/* A password that is too short for a secret, and a key in place of the user. */
		{"{\"monitors\": [{\"name\": \"shop\", \"type\": \"external\", \"url\": "
		 "\"http://hidden:@a.example/\"}]}",
			"      Authorization:\n        secret: shop-authorization\n",
			"shop-authorization "},
		{"{\"monitors\": [{\"name\": \"shop\", \"type\": \"external\", \"url\": "
		 "\"http://a.example/?x=1&api_key=hidden&y=2#top\"}]}",
			"  http: http://a.example/?x=1&api_key={{secret:shop-api-key}}&y=2\n",
			"quorate secret set shop-api-key "},
		{"{\"monitors\": [{\"name\": \"http://a:hidden@b/?token=hidden\", \"type\": "
		 "\"external\", "
		 "\"memo\": \"see https://u:hidden@wiki.example/x?sig=theirs, http://a.example/?key=hidden\", \"url\": "
		 "\"http://a.example/?key=hidden\"}]}",
			"  memo: see https://wiki.example/x?sig=theirs, http://a.example/?key=[redacted]\n",
			"memo -> memo (1)"},
		{"{\"monitors\": [{\"name\": \"カート\", \"type\": \"external\", \"url\": "
		 "\"http://a.example/\", \"headers\": [{\"name\": \"Cookie\", \"value\": "
		 "\"hidden\"}]}]}",
			"        secret: mackerel-cookie\n", "quorate secret set mackerel-cookie "},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct ran r = import_text("mackerel", cases[i].input);
		assert_int_equal(r.status, CLI_OK);
		assert_contains(r.out, cases[i].wanted);
		assert_contains(r.err, cases[i].command);
		assert_lacks(r.out, "hidden");
		assert_lacks(r.err, "hidden");
		assert_applies(r.out);
		ran_free(&r);
	}
}

static void other_values_stay_where_they_are(void **state UNUSED)
{
	struct ran r = import_text("mackerel",
		"{\"monitors\": [{\"name\": \"shop\", \"type\": \"external\", \"url\": "
		"\"http://a.example/?code=jp&sort_key=name&id=2024011500001234567890123#a\", "
		"\"headers\": [{\"name\": \"X-Private\", \"value\": \"1\"}, {\"name\": "
		"\"User-Agent\", "
		"\"value\": \"0123456789abcdef0123456789\"}]}]}");
	assert_contains(r.out,
		"  http: "
		"http://a.example/?code=jp&sort_key=name&id=2024011500001234567890123\n"
		"  request:\n    headers:\n      X-Private: '1'\n      User-Agent: "
		"0123456789abcdef0123456789\n");
	assert_lacks(r.err, "quorate secret set");
	assert_applies(r.out);
	ran_free(&r);
}

/* Names a file beside the one at PATH. */
static const char *beside(const char *path, const char *name)
{
	static char out[4][128];
	static int next;
	char *to = out[next++ % 4];

	snprintf(to, sizeof(out[0]), "%.*s/%s", (int)(strrchr(path, '/') - path), path, name);
	return to;
}

static void results_go_to_files(void **state UNUSED)
{
	char *input = file_with(
		MONITOR(", \"headers\": [{\"name\": \"Authorization\", \"value\": \"it's "
			"hidden\"}, {\"name\": \"Cookie\", \"value\": \"it's hidden\"}]"));
	const char *monitors = beside(input, "out.yml"), *report = beside(input, "report.txt"),
		   *secrets = beside(input, "secrets.sh");
	struct stat st;

	struct ran r = run("import", "mackerel", input, "-o", monitors, "--report", report,
		"--secrets", secrets, "--org", "acme");
	assert_int_equal(r.status, CLI_OK);
	assert_string_equal(r.out, "");
	assert_string_equal(r.err, "");
	char *text = read_page(monitors);
	assert_contains(text, "organization: acme\ndefaults:\n");
	assert_contains(text, "secret: acme/shop-authorization\n      Cookie:\n        secret: "
			      "acme/shop-authorization\n"); /* one value, one name */
	assert_applies(text);
	free(text);
	text = read_page(report);
	assert_contains(text, secrets);
	assert_lacks(text, "hidden");
	free(text);
	text = read_page(secrets);
	assert_contains(text, "\nprintf '%b\\n' 'it'\\''s hidden' | quorate secret set "
			      "acme/shop-authorization\n");
	free(text);
	assert_int_equal(stat(secrets, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);
	ran_free(&r);

	/* The file may be somebody else's who reads it: it has to be new. */
	r = run("import", "mackerel", input, "--secrets", secrets);
	assert_int_equal(r.status, CLI_FAILED);
	assert_contains(r.err, "accepted: the name of a new file");
	assert_string_equal(r.out, "");
	ran_free(&r);
	unlink(monitors);
	unlink(report);
	unlink(secrets);
	file_remove(input);
}

static void no_output_replaces_an_input_or_another_output(void **state UNUSED)
{
	char *input = file_with(MONITOR("")), *link = mem_printf("%s.link", input);
	char *other = mem_printf("%s.other", input), *before = read_page(input);
	char *respelled = mem_printf("/.%s", other), *dangling = mem_printf("%s.dangling", input),
	     *chain = mem_printf("%s.chain", input);
	const char *rows[][4] = {{"-o", input, "--report", other}, {"-o", link, "--report", other},
		{"--report", input, "-o", other}, {"-o", other, "--report", other},
		{"--secrets", other, "-o", other}, {"--secrets", other, "--report", other},
		{"-o", other, "--report", respelled}, {"-o", dangling, "--secrets", other},
		{"--report", chain, "--secrets", other}, {"-o", dangling, "--report", chain}};

	assert_int_equal(symlink(input, link), 0);
	assert_int_equal(symlink(strrchr(other, '/') + 1, dangling), 0);
	assert_int_equal(symlink(dangling, chain), 0);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct ran r = run("import", "mackerel", input, rows[i][0], rows[i][1], rows[i][2],
			rows[i][3]);
		char *after = read_page(input);

		assert_string_equal(after, before);
		assert_int_equal(r.status, CLI_USAGE);
		assert_contains(r.err, "would be overwritten");
		assert_int_equal(access(other, F_OK), -1);
		free(after);
		ran_free(&r);
	}
	struct ran r = run("import", "mackerel", input, "-o", "/dev/null", "--report", "/dev/null");

	assert_int_equal(r.status, CLI_OK);
	ran_free(&r);
	/* A remaining file of secrets would block the corrected command. */
	r = run("import", "mackerel", input, "-o", "/nonexistent/monitors.yml", "--secrets", other);
	assert_int_equal(r.status, CLI_FAILED);
	assert_int_equal(access(other, F_OK), -1);
	ran_free(&r);
	unlink(link);
	unlink(dangling);
	unlink(chain);
	free(dangling);
	free(chain);
	free(link);
	free(respelled);
	free(other);
	free(before);
	file_remove(input);
}

#define KUMA_WINDOW(zone)                                                                                    \
	"sqlite: {monitor: [{id: 1, name: a, type: ping, hostname: a.example}], "                            \
	"setting: [{key: serverTimezone, value: '\"Europe/Berlin\"'}], "                                     \
	"monitor_maintenance: [{maintenance_id: 1, monitor_id: 1}], "                                        \
	"maintenance: [{id: 1, title: w, strategy: cron, cron: '0 2 * * *', duration: 3600, timezone: " zone \
	"}]}"
#define GATUS_WINDOW(more)                                                                         \
	"endpoints: [{name: a, url: 'icmp://a.example'}]\nmaintenance: {start: '02:00'" more "}"

static void the_option_zone_wins_over_that_of_the_system(void **state UNUSED)
{
	static const char *const rows[][3] = {
		{"uptime-kuma", KUMA_WINDOW("SAME_AS_SERVER"), "--zone Asia/Tokyo"},
		{"uptime-kuma", KUMA_WINDOW("Europe/Paris"), "--zone Europe/Paris"},
		{"gatus", GATUS_WINDOW(""), "--zone Asia/Tokyo"},
		{"gatus", GATUS_WINDOW(", timezone: Europe/Paris"), "--zone Europe/Paris"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *input = file_with(rows[i][1]);
		struct ran r = run("import", rows[i][0], input, "--zone", "Asia/Tokyo");

		assert_contains(r.err, rows[i][2]);
		assert_int_equal(strstr(r.err, "despite --zone") != NULL,
			strstr(rows[i][2], "Paris") != NULL);
		ran_free(&r);
		file_remove(input);
	}
}

static void json_is_a_form_too(void **state UNUSED)
{
	char *input = file_with(MONITOR(""));
	struct ran a = run("import", "mackerel", input, "-o", "json"),
		   b = run("import", "mackerel", input, "--output", "json");
	assert_contains(a.out, "\"external_id\": \"a\"");
	assert_string_equal(a.out, b.out);
	assert_applies(a.out);
	ran_free(&a);
	ran_free(&b);
	file_remove(input);
}

/* ---- many monitors */

static void what_apply_would_not_take_is_divided(void **state UNUSED)
{
	static const char *const names[] = {"many.yml", "many-2.yml", "many-3.yml"};
	char *input = file_with("{\"monitors\": ["), *memo = calloc(1, 3001), *text;
	FILE *file = fopen(input, "a");
	size_t written = 0;

	memset(memo, 'm', 3000);
	for (int i = 0; i < 1500; i++)
		fprintf(file,
			"%s{\"name\": \"%d\", \"type\": \"external\", \"url\": \"http://a/\", "
			"\"maxCheckAttempts\": 3, \"memo\": \"%s\"}",
			i > 0 ? "," : "", i, memo);
	fputs("]}", file);
	fclose(file);
	struct ran r = run("import", "mackerel", input);
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(r.err, "2 files are needed");
	ran_free(&r);
	r = run("import", "mackerel", input, "-o", beside(input, names[0]));
	assert_int_equal(r.status, CLI_OK);
	assert_contains(r.err, "1500 found, 1500 written\n");
	assert_contains(r.err, "in: 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 1490 more\n");
	ran_free(&r);
	for (size_t i = 0; i < 2; i++) {
		text = calloc(1, 5000000);
		file = fopen(beside(input, names[i]), "r");
		assert_non_null(file);
		written += fread(text, 1, 4999999, file);
		fclose(file);
		assert_applies(text);
		free(text);
		unlink(beside(input, names[i]));
	}
	assert_true(written > 1500 * 3000);
	assert_int_equal(access(beside(input, names[2]), F_OK), -1);
	free(memo);
	file_remove(input);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(broken_files_have_a_place),
		cmocka_unit_test(a_broken_file_tells_no_secret),
		cmocka_unit_test(yaml_may_begin_like_json),
		cmocka_unit_test(encodings_do_not_matter),
		cmocka_unit_test(a_file_beyond_the_limit_is_refused),
		cmocka_unit_test(formats_are_suggested),
		cmocka_unit_test(credentials_become_secrets),
		cmocka_unit_test(other_values_stay_where_they_are),
		cmocka_unit_test(results_go_to_files),
		cmocka_unit_test(no_output_replaces_an_input_or_another_output),
		cmocka_unit_test(the_option_zone_wins_over_that_of_the_system),
		cmocka_unit_test(json_is_a_form_too),
		cmocka_unit_test(what_apply_would_not_take_is_divided),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
