// SPDX-License-Identifier: MIT
/* From the text of a source to monitors: files of targets, placeholders, and what the configuration says of mistakes. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "cli/discover/conf.h"
#include "cli/discover/monitors.h"
#include "cli/discover/template.h"
#include "proto/base/mem.h"
#include "proto/schema/yaml.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int parse(const char *text, size_t max, struct targets *out, char why[DISCOVER_WHY_SIZE])
{
	struct texts texts = {0};
	int result;

	assert_int_equal(buf_add(&texts_add(&texts, "t.yml")->content, text, strlen(text)), 0);
	texts_end(&texts);
	result = targets_parse(&texts, max, out, why);
	texts_clear(&texts);
	return result;
}

static void texts_of_targets(void **state UNUSED)
{
	static const struct {
		const char *text;
		int n; /* targets */
		const char *why;
	} cases[] = {
		{"[{\"targets\": [\"a:1\", \"b:2\"], \"labels\": {\"x\": \"y\"}}, {\"targets\": "
		 "[\"c\"]}]",
			3, NULL},
		{"- targets: ['a:1']\n  labels: {port: 443, zone: null}\n- targets: [b]\n  "
		 "labels:\n",
			2, NULL},
		{"[{targets: null}, {labels: {a: b}}, {}, {targets: [a]}]", 1, NULL},
		{"[{targets: a}]", -1, "[0]: accepted: an object {targets"},
		{"- targets: !!seq [!!str 10]\n  labels: {port: !!int '443'}", 1, NULL},
		{"- targets: [!host a]", -1,
			"t.yml:1:13: this tag is not supported; accepted: !!str"},
		{"[]", 0, NULL},
		{"", 0, NULL},
		{"{\"targets\": []}", -1, "t.yml:1:1: accepted: a list of groups"},
		{"[{\"target\": [\"a\"]}]", -1, "t.yml:1:2: [0]: accepted: an object {targets"},
		{"- targets: [a]\n- targets: [b, [c]]\n", -1,
			"t.yml:2:16: [1].targets[1]: accepted: a string"},
		{"[{\"targets\": [\"a\"], \"labels\": [1]}]", -1,
			"[0].labels: accepted: an object"},
		{"[{\"targets\": [\"a\"], \"labels\": {\"b\": {}}}]", -1,
			"the value of 'b' is not a string"},
		{"[{\"targets\": [1,2", -1, "t.yml:2:1: "},
		{"[{\"targets\": [\"a\",\"b\",\"c\",\"d\",\"e\"]}]", -1, "more than 4 targets"},
		{"<html>", -1, "accepted: a list"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char why[DISCOVER_WHY_SIZE] = "";
		struct targets targets;
		int result = parse(cases[i].text, 4, &targets, why);

		if (result != (cases[i].why ? -1 : 0) ||
			(cases[i].why && !strstr(why, cases[i].why)))
			fail_msg("%s: '%s'", cases[i].text, why);
		if (!cases[i].why)
			assert_int_equal(targets.n, cases[i].n);
		targets_clear(&targets);
	}
}

/* ---- placeholders */

static void placeholders(void **state UNUSED)
{
	static const struct {
		const char *template, *address,
			*filled; /* of {"v": TEMPLATE}; NULL: the member is left out */
	} cases[] = {
		{"{address}", "a.example:443", "a.example:443"},
		{"https://{host}:{port}/", "a.example:443", "https://a.example:443/"},
		{"{host} {port}", "[2001:db8::1]:80", "[2001:db8::1] 80"},
		{"{host}|{port}", "2001:db8::1", "2001:db8::1|"},
		{"{host}|{port}", "a.example", "a.example|"},
		{"{host}|{port}", "https://a.example:8443/x:y?z=1", "a.example|8443"},
		{"{port}", "a.example", NULL},
		{"{label team}", "a", "web, \"x\": {y}"},
		{"{label odd name}", "a", "{host}"}, /* is not replaced again */
		{"{label port}", "a", "443"},
		{"{label none}", "a", NULL},
		{"x{label none}", "a", "x"},
		{"{\"a\": 1} [0-9]{3} {X} {", "a", "{\"a\": 1} [0-9]{3} {X} {"},
		{"", "a", ""},
	};
	json_t *labels = json_pack("{s:s, s:s, s:i, s:n}", "team", "web, \"x\": {y}", "odd name",
		"{host}", "port", 443, "none");

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct discovered_target target = {cases[i].address, labels};
		json_t *template = json_pack("{s:s}", "v", cases[i].template),
		       *out = template_fill(template, &target);
		const char *filled = json_string_value(json_object_get(out, "v"));

		if (cases[i].filled ? !filled || strcmp(filled, cases[i].filled) != 0
				    : filled != NULL)
			fail_msg("%s: %s", cases[i].template, filled ? filled : "nothing");
		json_decref(template);
		json_decref(out);
	}
	json_decref(labels);
}

/* ---- monitors */

struct complaints {
	char text[4096];
	int n;
};

static void complain(void *arg, const char *name, const char *why)
{
	struct complaints *c = arg;
	size_t used = strlen(c->text);

	c->n++;
	snprintf(c->text + used, sizeof(c->text) - used, "%s: %s\n", name, why);
}

static void monitors_of_targets(void **state UNUSED)
{
	struct discover_source source = {.name = (char *)(uintptr_t) "fleet",
		.organization = (char *)(uintptr_t) "acme",
		.template = json_pack("{s:s, s:s, s:{s:s}}", "name", "{label name}", "http",
			"https://{address}/", "labels", "team", "{label team}")};
	struct complaints said = {.n = 0};
	char why[DISCOVER_WHY_SIZE], long_name[400] = "", text[1200];
	struct made_monitors made;
	struct targets targets;

	for (int i = 0; i < 100; i++)
		strcat(long_name, "日");
	snprintf(text, sizeof(text),
		"- {targets: [a.example, b.example], labels: {team: web}}\n"
		"- {targets: [c.example], labels: {name: shop}}\n"
		"- {targets: [a.example], labels: {team: web}}\n"   /* the same again */
		"- {targets: [a.example], labels: {team: other}}\n" /* another one with the same id */
		"- {targets: ['no host', %s]}\n",
		long_name);
	assert_int_equal(parse(text, 100, &targets, why), 0);
	monitors_make(&source, &targets, &made, complain, &said);
	assert_int_equal(made.n, 5);
	assert_string_equal(made_text(&made.item[0], "name"), "a.example");
	assert_string_equal(made_text(&made.item[0], "external_id"), "discover/fleet/a.example");
	assert_string_equal(made_text(&made.item[0], "organization"), "acme");
	assert_string_equal(made_text(&made.item[2], "name"), "shop");
	assert_true(made.item[2].valid);
	assert_false(made.item[3].valid);
	assert_true(strlen(made_text(&made.item[4], "external_id")) < 128);
	assert_non_null(strstr(said.text, "a.example: two targets have the same external_id"));
	assert_non_null(strstr(said.text, "no host: "));
	assert_int_equal(said.n, 3); /* and a name of 300 bytes is too long */
	monitors_clear(&made);
	targets_clear(&targets);
	json_decref(source.template);
}

/* ---- the configuration */

#define SOURCE(rest) "sources:\n  - name: fleet\n    file_sd: [a.yml]\n    " rest "\n"

static void mistakes_in_the_file(void **state UNUSED)
{
	static const struct {
		const char *text, *why; /* NULL: it is fine */
	} cases[] = {
		{SOURCE("template: {http: 'https://{address}/'}"), NULL},
		{SOURCE("template: {name: '{label a}', ping: '{host}', interval: '{label every}', "
			"service: '{label s}'}"),
			NULL},
		{SOURCE("template: {http: 'https://{adress}/'}"),
			":4:22: sources[0].template.http: there is no placeholder '{adress}', did "
			"you mean '{address}'?"},
		{SOURCE("template: {http: 'https://{address}/', intervall: 60s}"),
			"sources[0].template.intervall: unknown option; did you mean 'interval'?"},
		{SOURCE("template: {http: 'https://{address}/', interval: 5}"),
			"sources[0].template.interval: 5 needs a unit"},
		{SOURCE("template: {http: 'https://{address}/', expect: {status: [{}]}}"),
			"sources[0].template.expect.status"},
		{SOURCE("template: {htp: 'https://{address}/'}"),
			"sources[0].template.htp: unknown option"},
		{SOURCE("template: {ping: '{host}', expect: {body_contains: '{label a}'}}"),
			"sources[0].template.expect.body_contains: not an option of type ping"},
		{SOURCE("template: {name: '{host}'}"), "sources[0].template"},
		{SOURCE("template: {http: 'https://{address}/', organization: acme}"),
			"sources[0].template.organization: accepted: next to the template"},
		{SOURCE("template: web"),
			"sources[0].template: 'web' cannot be used; accepted: a monitor"},
		{SOURCE("max_loss: 120%\n    template: {ping: '{host}'}"), "sources[0].max_loss"},
		{SOURCE("program: [x]\n    template: {ping: '{host}'}"),
			"the source has several kinds"},
		{SOURCE("token_file: x\n    template: {ping: '{host}'}"),
			"sources[0].token_file: accepted: with http_sd only"},
		{"sources:\n  - {name: a, template: {ping: '{host}'}}\n",
			"one of file_sd, http_sd and program"},
		{"sources:\n  - {name: a, http_sd: 'ftp://x/', template: {ping: '{host}'}}\n",
			"an http:// or https:// URL"},
		{"sources:\n  - {name: a, http_sd: 'http://a:b@x/', template: {ping: '{host}'}}\n",
			"without a password"},
		{"sources:\n  - {name: a/b, program: x, template: {ping: '{host}'}}\n",
			"letters, digits"},
		{"sources:\n  - {name: a, program: x, template: {ping: '{host}'}}\n  - {name: a, "
		 "program: x, template: {ping: '{host}'}}\n",
			"'a' is the name of an earlier source"},
		{"sources: []\n", "sources: "},
		{"", "sources"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char path[] = "/tmp/quorate-discover.XXXXXX", *said = NULL;
		int fd = mkstemp(path);
		size_t size;
		FILE *err = open_memstream(&said, &size);
		struct discover_conf conf;

		assert_int_equal(write(fd, cases[i].text, strlen(cases[i].text)),
			(ssize_t)strlen(cases[i].text));
		close(fd);
		int result = discover_conf_load(path, &conf, err);
		fclose(err);
		unlink(path);
		if (result != (cases[i].why ? -1 : 0) ||
			(cases[i].why && !strstr(said, cases[i].why)))
			fail_msg("%s: %s", cases[i].text, said);
		free(said);
		discover_conf_clear(&conf);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(texts_of_targets),
		cmocka_unit_test(placeholders),
		cmocka_unit_test(monitors_of_targets),
		cmocka_unit_test(mistakes_in_the_file),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
