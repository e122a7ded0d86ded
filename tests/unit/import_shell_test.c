// SPDX-License-Identifier: MIT
/* Imported text stays data. Each string and each key of the samples is replaced in turn, and a real
 * shell runs the script of secrets and the commands of the report. */
#include "tests/unit/import_kit.h"

#include "cli/import/import_internal.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "proto/schema/yaml.h"

#include <fcntl.h>
#include <sys/ioctl.h>

#define CORPUS "tests/fuzz/corpus/import/"
#define MARK   "canary"
#define SYNTAX                                                                                     \
	"\ncanary\n'; canary; '\"; canary; \" $(canary) `canary`: canary \\'\r\t\x03\xc2\x85; canary #\\"

/* What stands before and after the original text. A variable makes a secret's value unknown. */
static const char *const insertions[][2] = {
	{"", SYNTAX}, {"{$A}${A}" SYNTAX, ""}, {"--url=" MARK, ""}};

/* `more` is a further document, with credentials and windows that the files lack. */
static const struct {
	const char *format, *files[3], *more;
} samples[] = {
	{"mackerel", {"mackerel.json", "downtimes.json", "groups.json"}, NULL},
	{"zabbix", {"zabbix-api.json"}, NULL},
	{"zabbix", {"zabbix.yaml"},
		"zabbix_export: {hosts: [{host: h, httptests: [{name: W, ssl_cert_file: a.pem, ssl_key_file: a.key, "
		"steps: [{name: S, url: 'https://h.example/', posts: 'password=open-sesame'}]}]}]}"},
	{"gatus", {"gatus.yaml"},
		"endpoints: [{name: e, url: 'https://me:open-sesame@e.example/', body: 'password=open-sesame', "
		"client: {tls: {certificate-file: a.pem, private-key-file: a.key}}, "
		"maintenance-windows: [{start: '02:00', duration: 1h, timezone: UTC, every: [Monday]}]}]"},
	{"uptime-kuma", {"kuma.json"}, NULL},
	{"uptime-kuma", {"kuma-all.json"}, NULL},
	{"blackbox", {"blackbox.yml", "prometheus.yml"},
		"scrape_configs: [{job_name: login, metrics_path: /probe, params: {module: [http_login]}, "
		"static_configs: [{targets: ['https://b.example/']}]}]"},
};

/* These functions print each call of quorate as a line, with a tab after each word. */
static const char prelude[] =
	"canary() { echo 'imported text was run' >&2; }\n"
	"quorate() { printf '%s\\t' \"$@\"; echo; }\n"
	"sudo() { \"$@\"; }\n"
	"cat() { for file in \"$@\"; do [ \"$file\" = -- ] || [ \"${file#-}\" = \"$file\" ] || canary; done; }\n";

/* Returns what SCRIPT prints. It must succeed, and print no error. */
static char *run_shell(const char *script)
{
	char *path = file_with(script),
	     *command = mem_printf("sh %s 2>%s.err </dev/null", path, path),
	     *errors = mem_printf("%s.err", path), *out = NULL;
	FILE *from = popen(command, "r");
	size_t room = 0;

	if (getdelim(&out, &room, '\0', from) == -1)
		mem_set(&out, "");
	int status = pclose(from);
	FILE *err = fopen(errors, "r");
	char first[200] = "";

	if (fgets(first, sizeof(first), err) || status != 0)
		fail_msg("status %d: %s\n%s", status, first, script);
	fclose(err);
	unlink(errors);
	file_remove(path);
	free(errors);
	free(command);
	return out;
}

/* CALL is a line that the prelude has printed. Its command must accept the words, and find no
 * option that changes the coordinator. */
static void assert_no_option_is_added(char *call)
{
	char *words[ARGS_MAX] = {0};
	bool was_read[ARGS_MAX] = {false};
	struct args args = {.was_read = was_read};
	const char *why;
	int n = 0;

	while (strchr(call, '\t'))
		words[n++] = strsep(&call, "\t");
	assert_true(n >= 2);
	const struct command *command = cli_find_command(words[0], words[1]);

	if (!command)
		fail_msg("no such command: %s %s", words[0], words[1]);
	int first = command->verb ? 2 : 1;

	if (args_parse(&args, command->options, global_options, n - first, words + first, false,
		    &why) == -1)
		fail_msg("%s: %s", words[0], why);
	assert_false(args_has(&args, "url"));
}

static void assert_is_harmless(char *commands)
{
	char *script = mem_printf("%s%s", prelude, commands), *calls = run_shell(script),
	     *rest = calls;

	while (*rest)
		assert_no_option_is_added(strsep(&rest, "\n"));
	for (char *line; (line = strsep(&commands, "\n"));) {
		char *safe = utf8_replace_controls(mem_strdup(line), ' ');

		assert_string_equal(safe, line);
		free(safe);
	}
	free(calls);
	free(script);
}

static bool is_command(const char *line)
{
	static const char *const beginnings[] = {
		"  quorate ", "  sudo ", "  for name ", "           quorate "};

	for (size_t i = 0; i < ARRAY_LEN(beginnings); i++)
		if (strncmp(line, beginnings[i], strlen(beginnings[i])) == 0)
			return true;
	return false;
}

/* The commands in REPORT, as an interactive zsh reads them, which has no comments. Each must be in
 * one piece in the report ON_TERMINAL. */
static char *commands_of(char *report, const char *on_terminal)
{
	char *commands = mem_strdup("");

	for (char *line; (line = strsep(&report, "\n"));) {
		char *comment = strstr(line, " # ");

		if (!is_command(line))
			continue;
		assert_contains(on_terminal, line);
		if (comment && strstr(line, "  quorate secret set ") == line)
			comment[1] = ' ';
		mem_append(&commands, "%s\n", line);
	}
	return commands;
}

/* A terminal on which most commands are too long. */
static FILE *narrow_screen(void)
{
	FILE *screen = fdopen(posix_openpt(O_RDWR | O_NOCTTY), "w");

	assert_non_null(screen);
	assert_int_equal(ioctl(fileno(screen), TIOCSWINSZ, &(struct winsize){.ws_col = 60}), 0);
	return screen;
}

static char *report_of(const struct import *im, bool on_terminal)
{
	char *report;
	size_t size;
	FILE *screen = narrow_screen(), *memory = open_memstream(&report, &size),
	     *out = on_terminal ? terminal_open(memory, screen) : memory;

	assert_int_equal(terminal_columns(out) > 0, on_terminal);
	import_print_report(im, out, 0, &(struct import_files){0});
	terminal_close(out);
	fclose(memory);
	fclose(screen);
	return report;
}

static char *script_of(const struct import *im)
{
	char *script;
	size_t size;
	FILE *out = open_memstream(&script, &size);

	import_print_secrets(im, out);
	fclose(out);
	return script;
}

static void assert_yaml_reads_back(const struct import *im)
{
	char *text;
	size_t size;
	FILE *out = open_memstream(&text, &size);
	json_t *file = import_part(im, 0);
	struct yaml_error error;
	struct yaml_doc *doc;

	yaml_write(file, out);
	fclose(out);
	assert_int_equal(yaml_load_text("written", text, size, &doc, &error), 0);
	assert_true(json_equal(yaml_root(doc), file));
	yaml_doc_free(doc);
	json_decref(file);
	free(text);
}

/* NULL: the import rejects DOCUMENTS. */
static struct import *import_documents(const char *format, const json_t *documents)
{
	struct import *im = import_new(
		format, &(struct import_options){.all = text_same(format, "uptime-kuma")});
	FILE *err = fopen("/dev/null", "w");
	bool is_read = true;

	for (size_t i = 0; i < json_array_size(documents); i++) {
		char *text = json_dumps(json_array_get(documents, i), 0);

		is_read &= import_read_text(im, "sample", text, strlen(text), err) == 0;
		free(text);
	}
	if (!is_read || import_convert(im, err) == -1) {
		import_free(im);
		im = NULL;
	}
	fclose(err);
	return im;
}

struct trial {
	const char *format;
	json_t *documents;
	json_t *seen; /* the scripts and commands with the mark that were run */
};

/* Takes ownership of COMMANDS. */
static void run_if_new(struct trial *t, char *commands)
{
	if (strcasestr(commands, MARK) && !json_object_get(t->seen, commands)) {
		json_object_set_new_nocheck(t->seen, commands, json_null());
		assert_is_harmless(commands);
	}
	free(commands);
}

static void try_import(struct trial *t)
{
	struct import *im = import_documents(t->format, t->documents);

	if (!im)
		return;
	char *report = report_of(im, false), *on_terminal = report_of(im, true);

	run_if_new(t, script_of(im));
	run_if_new(t, commands_of(report, on_terminal));
	assert_yaml_reads_back(im);
	import_free(im);
	free(report);
	free(on_terminal);
}

/* The caller frees it. */
static char *variant(const char *text, size_t i)
{
	return mem_printf("%s%s%s", insertions[i][0], text, insertions[i][1]);
}

static void vary_string(struct trial *t, json_t *value)
{
	char *original = mem_strdup(json_string_value(value));

	for (size_t i = 0; i < ARRAY_LEN(insertions); i++) {
		char *text = variant(original, i);

		json_string_set(value, text);
		try_import(t);
		free(text);
	}
	json_string_set(value, original);
	free(original);
}

static void vary(struct trial *t, json_t *value)
{
	json_t *members = json_is_object(value) ? json_copy(value) : NULL, *inner;
	const char *key;
	size_t i;

	if (json_is_string(value))
		vary_string(t, value);
	json_array_foreach (value, i, inner)
		vary(t, inner);
	json_object_foreach (members, key, inner) {
		char *other = variant(key, 0);

		vary(t, inner);
		json_object_set(value, other, inner);
		try_import(t);
		json_object_del(value, other);
		free(other);
	}
	json_decref(members);
}

static void no_field_becomes_a_command(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
		struct trial t = {samples[i].format, json_array(), json_object()};
		const char *more = samples[i].more;

		for (size_t k = 0; k < ARRAY_LEN(samples[i].files) && samples[i].files[k]; k++) {
			char *path = mem_printf(CORPUS "%s", samples[i].files[k]);

			assert_int_equal(
				json_array_append_new(t.documents, import_load(path, NULL, stderr)),
				0);
			free(path);
		}
		if (more)
			assert_int_equal(
				json_array_append_new(t.documents,
					import_parse("more", more, strlen(more), NULL, stderr)),
				0);
		vary(&t, t.documents);
		if (json_object_size(t.seen) == 0)
			fail_msg("no field of %s has reached a command", samples[i].files[0]);
		json_decref(t.documents);
		json_decref(t.seen);
	}
}

static void a_secret_keeps_its_value(void **state UNUSED)
{
	static const char *const values[] = {"password=" SYNTAX, "password=%s \\c \\n \\0101 \\\\",
		"-n password=\xe2\x80\xae"
		"1 ü\x01"
		"7\x7f",
		"{\r\n\t\"password\": \"a\"\r\n}\n\n"};

	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		json_t *documents = json_pack("[{s:[{s:s, s:s, s:s, s:s}]}]", "monitors", "type",
			"external", "url", "http://a.example/", "method", "POST", "requestBody",
			values[i]);
		struct import *im = import_documents("mackerel", documents);
		char *own = script_of(im), *script = mem_printf("quorate() { cat; }\n%s", own),
		     *stored = run_shell(script), *wanted = mem_printf("%s\n", values[i]);

		assert_string_equal(stored, wanted);
		free(wanted);
		free(stored);
		free(script);
		free(own);
		import_free(im);
		json_decref(documents);
	}
}

static void files_are_quoted_too(void **state UNUSED)
{
	json_t *documents = json_pack("[o]", import_load(CORPUS "gatus.yaml", NULL, stderr));
	struct import *im = import_documents("gatus", documents);
	char *report, monitors[] = "-";
	size_t size;
	FILE *out = open_memstream(&report, &size);

	import_print_report(im, out, 0, &(struct import_files){(char *[]){monitors}, "-a b"});
	fclose(out);
	assert_contains(
		report, "\n  sh './-a b' && rm './-a b'\n  quorate apply --mute-new -f ./-\n");
	assert_contains(report, "\n  sh './-a b'\nwhich does this");
	free(report);
	import_free(im);
	json_decref(documents);
}

static void a_proxy_adds_nothing_to_probe_yml(void **state UNUSED)
{
	struct ran r =
		import_text("gatus", "endpoints: [{name: e, url: 'http://e.example/', "
				     "client: {proxy-url: 'http://p.example/\",other:\"x'}}]");

	assert_lacks(r.err, "other:");
	assert_contains(r.err, "checked without the proxy");
	ran_free(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_field_becomes_a_command),
		cmocka_unit_test(a_secret_keeps_its_value),
		cmocka_unit_test(files_are_quoted_too),
		cmocka_unit_test(a_proxy_adds_nothing_to_probe_yml),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
