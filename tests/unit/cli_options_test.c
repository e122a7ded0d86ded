// SPDX-License-Identifier: MIT
/*
 * No option is ignored in silence. Every command of the table runs with each of its options
 * against a mock server that accepts everything: the option must change a request, the output or
 * the exit status, which includes a warning.
 */
#include "tests/unit/cli_kit.h"
#include "tests/unit/size.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <ftw.h>

#define ITEM                                                                                       \
	"\"id\":\"1\",\"kind\":\"create\",\"name\":\"x\",\"organization\":\"default\",\"type\":\"http\",\"target\":\"http://a.test/\""
#define ACCEPTED(revision)                                                                         \
	ANSWER("200",                                                                              \
		"{" ITEM ",\"revision\":" revision ",\"altered\":[\"1\"],\"items\":[{" ITEM        \
		"}],\"token\":\"t\",\"secret\":\"s\",\"monitors\":{\"down\":1},\"delivered\":true,\"notices\":[{\"id\":\"1\",\"title\":\"y\"}],\"channels\":[{\"name\":\"x\"}],\"groups\":[{\"name\":\"x\"}],\"routes\":[{\"name\":\"x\"}],\"rotas\":[{\"name\":\"x\"}],\"people\":[{\"name\":\"x\",\"sms\":\"1\"}]}")
#define WORDS_MAX 32

/* The arguments of the commands that need more than an "x" for each operand. */
static const char *const arguments[][2] = {
	{"monitor add", "x --http http://a.test/"},
	{"monitor set", "x --memo m"},
	{"channel set", "x a=b"},
	{"route set", "x a=b"},
	{"rota set", "x a=b"},
	{"objective set", "x y"},
	{"maintenance set", "x y"},
	{"monitor pause", "--service s --yes"},
	{"monitor resume", "--service s --yes"},
	{"monitor remove", "--service s --yes"},
	{"maintenance start", "x --for 1h"},
	{"maintenance end", "x"},
	{"alert ack", "x"},
	{"mute add", "x --for 1h"},
	{"maintenance add", "x --every day"},
	{"channel add", "x a=b"},
	{"route add", "x a=b"},
	{"rota add", "x a=b"},
	{"template preview", "--case x"},
	{"deadletter send", "--channel x"},
	{"deadletter remove", "--channel x"},
	{"probe add", "x --region x"},
	{"enrolment create", "x --region x"},
	{"status-page notice", "x x x"},
	{"status-page edit-notice", "x y --text z"},
	{"apply", "monitors.yml"},
	{"history", "x --from 2020-01-01T00:00:00Z --to 2020-01-02T00:00:00Z"},
	{"monitor regions", "x --from 2020-01-01T00:00:00Z --to 2020-01-02T00:00:00Z"},
	{"report outages", "--from 2020-01-01 --to 2020-01-02"},
	{"person export", "x -o yaml"},
	{"help", "status"},
};

/* These need more than this mock has: a stream, files of another system, a login, or a machine of their own. Their own tests
 * cover their options, and the check for unread options runs in them as in all others. */
static const char *const left_out[] = {"alert follow", "import", "discover", "login", "logout",
	"coordinator drain", "rehearse", "setup", "test"};

/* Removes the port of the server, which differs between runs. */
static void mask(char *text)
{
	for (char *at = text; (at = strstr(at, "127.0.0.1:"));) {
		at += strlen("127.0.0.1:");
		size_t n = strspn(at, "0123456789");
		memmove(at, at + n, strlen(at + n) + 1);
	}
}

/* Runs LINE, and returns its status, output and requests as one string. */
static char *effects_of(const char *line)
{
	static struct recorded server;
	const char *responses[RECORDED_MAX + 1] = {NULL}, *words[WORDS_MAX] = {"quorate"};
	char *copy = mem_strdup(line), *all;
	size_t size, n = 1;

	for (char *word = strtok(copy, " "); word; word = strtok(NULL, " "))
		words[n++] = word;
	for (int i = 0; i < RECORDED_MAX; i++)
		responses[i] =
			i == 0 ? ACCEPTED("1") : ACCEPTED("2"); /* a change alters the check */
	recorded_start(&server, responses);
	struct ran r = run_with("a value\n", 8, words);
	recorded_stop(&server);
	FILE *out = open_memstream(&all, &size);
	fprintf(out, "status %d\n%s%s", r.status, r.out, r.err);
	for (int i = 0; i < server.n_requests; i++)
		fprintf(out, "%s\n", server.request[i]);
	fclose(out);
	mask(all);
	ran_free(&r);
	free(copy);
	return all;
}

/* The shortest command line of C, or NULL if C is left out. */
static char *line_of(const struct command *c)
{
	char *name = mem_printf("%s%s%s", c->noun, c->verb ? " " : "", c->verb ? c->verb : ""),
	     *line = mem_printf("%s%.*s", name, 2 * c->min_operands, " x x x");

	for (size_t i = 0; i < ARRAY_LEN(arguments); i++)
		if (strcmp(arguments[i][0], name) == 0) {
			free(line);
			line = mem_printf("%s %s", name, arguments[i][1]);
		}
	for (size_t i = 0; i < ARRAY_LEN(left_out); i++)
		if (strcmp(left_out[i], name) == 0)
			mem_set(&line, NULL);
	free(name);
	return line;
}

/* Option O with the N-th of two values that most options accept. */
static char *with_option(const char *line, const struct cli_option *o, int n)
{
	const char *before = "", *after = "";

	if (!o->value)
		return mem_printf("%s --%s", line, o->name);
	if (strcmp(o->name, "output") == 0)
		return mem_printf("%s -o %s", line, n ? "yaml" : "json");
	if (strstr(o->value, "NAME=") || strstr(o->value, "NAME:"))
		before = "a", after = strchr(o->value, '=') ? "=1" : ":1";
	else if (strstr(o->value, "TIME") || strstr(o->value, "DURATION"))
		after = "m";
	return mem_printf("%s --%s=%s%d%s", line, o->name, before, 7 + n, after);
}

static int compared, ignored;

/* A has the effects of the line WITHOUT. */
static void expect_difference(const char *without, const char *a, const char *with)
{
	char *b = effects_of(with);

	compared++;
	/* An error that both have may hide the option, and then nothing was done without it. */
	if (strcmp(a, b) == 0 &&
		(strncmp(a, "status 0", 8) == 0 || strncmp(a, "status 3", 8) == 0)) {
		print_error("'%s' does the same as '%s'\n", with, without);
		ignored++;
	}
	free(b);
}

static void try_option(const char *line, const char *effects, const struct cli_option *o)
{
	char *once = with_option(line, o, 0), *twice = with_option(once, o, 1),
	     *last = with_option(line, o, 1);

	if (o->value || !strstr(line, o->name))
		expect_difference(line, effects, once);
	if (o->value) {
		char *of_last = effects_of(last);
		expect_difference(last, of_last, twice);
		free(of_last);
	}
	free(once);
	free(twice);
	free(last);
}

static void every_option_has_an_effect_or_is_reported(void **state UNUSED)
{
	for (const struct command *c = cli_commands(); c->noun; c++) {
		char *line = line_of(c);
		if (!line)
			continue;
		char *first = effects_of(line), *again = effects_of(line);
		assert_string_equal(first, again);
		if (strncmp(first, "status 2", 8) == 0 || strstr(first, "no effect"))
			fail_msg("'%s' needs a row in arguments[]:\n%s", line, first);
		for (const struct cli_option *o = c->options; o && o->name; o++)
			try_option(line, first, o);
		for (const struct cli_option *o = global_options; o->name; o++)
			if (!test_skips((size_t)(c - cli_commands() + (o - global_options)), 5) &&
				(strcmp(o->name, "watch") != 0 ||
					!watch_accepts(c))) /* it would not end */
				try_option(line, first, o);
		free(first);
		free(again);
		free(line);
	}
	print_message("%d comparisons\n", compared);
	assert_int_equal(ignored, 0);
}

static void no_command_hides_a_global_option(void **state UNUSED)
{
	for (const struct command *c = cli_commands(); c->noun; c++)
		for (const struct cli_option *o = c->options; o && o->name; o++)
			if (args_find(global_options, NULL, o->name, strlen(o->name)))
				fail_msg("%s --%s", c->noun, o->name);
}

static void combinations(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{"status -o yaml -o json", "status 0", "warning: --output is given more than once"},
		{"rota cancel x y --org a --org b", "status 2",
			"quorate: --org is given more than once"},
		{"help --url unix:/none", "status 0", "warning: --url has no effect"},
		{"person export x -o table", "status 0", "warning: --output has no effect"},
		{"door certificate -o json", "status 0", "warning: --output has no effect"},
		{"report availability --csv -o json", "status 0", "warning: --csv has no effect"},
		{"monitor heartbeat x --script -o json", "status 0",
			"warning: --script has no effect"},
		{"key add x --save key -o json", "status 0", "warning: --output has no effect"},
		{"status-page set x --private --public", "status 0", "--public has no effect"},
		{"status-page notice x y --remove --end", "status 0", "--end has no effect"},
		{"monitor add x --name y --tcp a.test:1", "status 0", "the name 'x' has no effect"},
		{"monitor add x --tcp a.test:1 --closed --expect open", "status 0",
			"--expect has no effect: --closed overrides it"},
		{"monitor add x --tcp a.test:1 --label a=1 --label a=2", "status 0",
			"--label is given more than once"},
		{"monitor add -f monitors.yml --org acme --interval 5m",
			"\"organization\":\"acme\"", "\"interval\":\"5m\""},
		{"monitor add y -f monitors.yml --tcp b.test:2", "\"name\":\"y\"",
			"\"tcp\":\"b.test:2\""},
		{"monitor add x dns a.test +trace", "status 0", "warning: +trace has no effect"},
		{"monitor add http://a.test/ http://b.test/ --interval 5m",
			"\"name\":\"http://b.test/\"", "\"interval\":\"5m\""},
		{"monitor add http://a.test/ http://a.test/ -o json", "status 0",
			"\"name\":\"http://a.test/\""},
		{"monitor add http://a.test/ http://b.test/ -o json", "status 0", "\"items\""},
		{"monitor add http://a.test/ http://b.test/ --external-id x", "status 2",
			"too many arguments"},
		{"monitor add x y --http http://a.test/", "status 2", "too many arguments"},
		{"monitor add http://a.test/ http://b.test:x/", "status 2",
			"no monitor was created"},
		{"monitor remove --name= --yes", "status 2", "--name is empty"},
		{"monitor pause --name= --yes", "status 2", "--name is empty"},
		{"monitor resume --name x --name= --yes", "status 2", "--name is empty"},
		{"alert follow --exec /nowhere/repair", "status 2",
			"'/nowhere/repair' cannot be run"},
		{"alert follow --exec /etc/passwd", "status 2", "cannot be run"},
		{"alert follow --exec /tmp", "status 2", "cannot be run"},
		{"alert follow --exec no-such-repair", "status 2", "cannot be run"},
		{"alert list --limit 5x", "status 2", "--limit: '5x'"},
		{"status --version", "status 0", "quorate " QUORATE_VERSION},
		{"monitor show x -o yaml", "status 0", "\nname: x\n"},
	};
	static const char *const quiet[] = {"status -o json -o json", "region remove x -o table",
		"monitor remove x --yes", "monitor add --name y http://a.test/",
		"monitor add x --http http://a.test/ --status 200 --status 301 --label a=1 --label ab=2"};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *effects = effects_of(cases[i][0]);
		assert_contains(effects, cases[i][1]);
		assert_contains(effects, cases[i][2]);
		free(effects);
	}
	for (size_t i = 0; i < ARRAY_LEN(quiet); i++) {
		char *effects = effects_of(quiet[i]);
		assert_contains(effects, "status 0");
		assert_lacks(effects, "no effect");
		free(effects);
	}
}

/* The commands run in a directory of their own, since some of them write files. */
static int enter_directory(void **state)
{
	*state = file_with("monitors: [{name: x, http: 'http://a.test/'}]\n");
	*strrchr(*state, '/') = '\0';
	setenv("HOME", *state, 1);
	setenv("XDG_CONFIG_HOME", *state, 1);
	setenv("VISUAL", "echo 'memo: edited' >>", 1);
	setenv("TMPDIR", *state, 1);
	setenv("QUORATE_API_KEY", "key", 1);
	return chdir(*state);
}

static int remove_cb(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

static int remove_directory(void **state)
{
	int rc = nftw(*state, remove_cb, 8, FTW_DEPTH | FTW_PHYS);

	free(*state);
	return rc;
}

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/asan_interface.h>

/* Some commands fork, which copies the page tables of all freed memory that ASan holds back. */
const char *__asan_default_options(void)
{
	return "quarantine_size_mb=8";
}
#endif

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_option_has_an_effect_or_is_reported),
		cmocka_unit_test(no_command_hides_a_global_option),
		cmocka_unit_test(combinations),
	};
	return cmocka_run_group_tests(tests, enter_directory, remove_directory);
}
