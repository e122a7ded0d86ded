// SPDX-License-Identifier: MIT
/* Large but healthy responses of nginx are up with the default limits, and a result names the limit that was reached. */
#include "tests/unit/nginx_kit.h"
#include "tests/unit/pki.h"

#include "probe/conf/bounds.h"
#include "proto/schema/yaml.h"

static struct kit kit;
static struct nginx nginx;
static int port, tls_port;
static bool https; /* check() uses `tls_port` */

/* Writes BEGIN, N times PART, and END. Returns the path, which is valid until the next call. */
static const char *write_file(
	const char *name, const char *begin, const char *part, int n, const char *end)
{
	static char path[96];
	snprintf(path, sizeof(path), "%s/%s", nginx.dir, name);
	FILE *f = fopen(path, "w");
	assert_non_null(f);
	fputs(begin, f);
	for (int i = 0; i < n; i++)
		fputs(part, f);
	fputs(end, f);
	assert_int_equal(fclose(f), 0);
	return path;
}

static void write_files(void)
{
	char kilobyte[1001] = "";
	memset(kilobyte, 'a', 1000);
	write_file("large.html", "<html>", "<li>An article for 12&nbsp;euros</li>\n", 80000,
		"That&#39;s all, id=7.");
	write_file("large.json", "{\"list\": [", "{\"name\": \"an article\", \"price\": 12},\n",
		80000, "0], \"state\": \"ok\"}");
	write_file("string.json", "{\"image\": \"data:", kilobyte, 100, "\"}");
	write_file("deep.json", "", "[", 600, "");
	write_file("form.html", "state=", kilobyte, 30, ".");
	write_file("huge-form.html", "state=", kilobyte, 70, ".");
	write_file("kilobyte.conf", "set $k ", kilobyte, 1, "; set $k10 $k$k$k$k$k$k$k$k$k$k;");
	write_file("many.conf", "", "add_header X-Many a;\n", 1000, "");
	write_file("too-many.conf", "", "add_header X-Many a;\n", 2001, "");
	write_file("large.conf", "", "add_header X-Large $k10;\n", 25, "");
	write_file("too-large.conf", "", "add_header X-Large $k10;\n", 27, "");
}

static int group_setup(void **state UNUSED)
{
	char servers[4096];
	const char *d = nginx.dir;
	nginx_dir(&nginx);
	write_files();
	struct pki_cert leaf = pki_make("a.test", "DNS:a.test", NULL, -PKI_DAY, 90 * PKI_DAY);
	pki_write(d, "site.crt", leaf.x509, NULL);
	pki_write(d, "site.key", NULL, leaf.key);
	pki_free(&leaf);
	port = free_port();
	tls_port = free_port();
	snprintf(servers, sizeof(servers),
		"server { listen 127.0.0.1:%d; root %s; include %s/kilobyte.conf;\n"
		" listen 127.0.0.1:%d ssl; ssl_certificate %s/site.crt; ssl_certificate_key %s/site.key;\n"
		" default_type text/html; large_client_header_buffers 4 128k;\n"
		" location /open { return 200; }\n"
		" location /sign-on { return 302 /signed?$k10$k10$k10$k10$k10$k10; }\n"
		" location /signed { if ($args != $k10$k10$k10$k10$k10$k10) { return 400; } return 200; }\n"
		" location /long { return 302 /open?$k10$k10$k10$k10$k10$k10$k10$k10$k10$k10; }\n"
		" location /submit { if ($http_referer ~ signed) { return 400; } return 200; }\n"
		" location /loop { return 302 /loop?$k10; }\n"
		" location /further { return 302 /further?${args}x; }\n"
		" location /many { include %s/many.conf; return 200; }\n"
		" location /too-many { include %s/too-many.conf; return 200; }\n"
		" location /headers { include %s/large.conf; return 200; }\n"
		" location /too-large { include %s/too-large.conf; return 200; }\n"
		" location /line { add_header X-Line $k10$k10$k10$k10$k10$k10$k10$k10$k10$k10$k10; return 200; }\n"
		" location /cookies { add_header Set-Cookie a=$k$k$k; add_header Set-Cookie b=$k$k$k;\n"
		"   add_header Set-Cookie c=$k$k$k; add_header Set-Cookie d=old; return 302 /change; }\n"
		" location /change { set $all $cookie_a$cookie_b$cookie_c$cookie_d; set $want $k$k$k$k$k$k$k$k${k}old; if ($all != $want) { return 403; }\n"
		"   add_header Set-Cookie 'a=; Max-Age=0'; add_header Set-Cookie d=new; return 302 /changed; }\n"
		" location /changed { set $all $cookie_a$cookie_b$cookie_c$cookie_d; set $want $k$k$k$k$k${k}new; if ($all != $want) { return 403; } return 200; }\n"
		" location /state { add_header Set-Cookie d=set; return 302 /stated?$k10; }\n"
		" location /stated { if ($http_cookie !~ '^d=set(; own=1)?$') { return 403; } return 200 $http_cookie; }\n"
		" location /hoard { add_header Set-Cookie n$args=$k$k$k; return 302 /hoard?${args}x; }\n"
		" location /none { if ($http_cookie) { return 403; } return 200; }\n"
		" location /gzip/ { gzip on; alias %s/; } }\n",
		port, d, d, tls_port, d, d, d, d, d, d, d);
	nginx_start(&nginx, servers, port);
	return 0;
}

static int group_teardown(void **state UNUSED)
{
	nginx_stop(&nginx);
	return 0;
}

static void open_probe(const char *settings)
{
	struct probe_conf conf;
	assert_int_equal(
		probe_conf_load(write_file("probe.yml", "per_destination: 1000\n", "", 0, settings),
			false, &conf),
		0);
	const struct engine_limits limits = bounds_limits(&conf);
	kit_open_with(&kit, &limits);
	schema_clear(&probe_conf_schema, &conf);
}

static int teardown(void **state UNUSED)
{
	https = false;
	kit_close(&kit);
	return 0;
}

static void check(const char *type, const char *path, const char *options, const char *reason,
	const char *detail)
{
	char text[1024];
	struct yaml_error error;
	struct yaml_doc *doc;
	struct problems problems = {0};
	struct monitor m;
	snprintf(text, sizeof(text), "name: x\n%s: %s://127.0.0.1:%d%s\ntimeout: 60s\n%s\n", type,
		https ? "https" : "http", https ? tls_port : port, path, options);
	assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
	if (monitor_decode(yaml_root(doc), SCHEMA_STRICT, "", &m, &problems) != 0)
		fail_msg("%s: %s %s", options, problems.item[0].path, problems.item[0].message);
	yaml_doc_free(doc);
	const struct result *r = kit_run(&kit, m);
	const char *got = reason_code((enum reason)r->reason);
	if (strcmp(got, reason) != 0 || strstr(r->detail, detail) == NULL)
		fail_msg("%s %s %s: %s (%s)", type, path, options, got, r->detail);
	const struct hop *hops = r->hops.item;
	for (size_t i = 0; i < r->hops.n; i++) { /* otherwise a coordinator rejects the result */
		assert_in_range(strlen(hops[i].url), 1, URL_MAX_BYTES);
		assert_true(hops[i].location == NULL || strlen(hops[i].location) <= URL_MAX_BYTES);
	}
	assert_int_equal(*engine_extended_bytes(kit.engine), 0);
}

static void urls_and_headers_have_the_same_limits_on_every_type(void **state UNUSED)
{
	static const struct {
		const char *name, *options, *hops;
	} types[] = {{"http", "expect: {follow: 5}\nrequest: {cookies: true}", "(expect.follow)"},
		{"redirect", "request: {cookies: true}", "(expect.max_hops)"},
		{"journey", "steps: [{name: first}]", "(expect.follow)"}};
	static const struct {
		const char *path, *reason, *detail;
	} cases[] = {
		{"/sign-on", "ok", "status 200"},
		{"/loop", "http.redirect_loop", "again"},
		{"/many", "ok", ""},
		{"/headers", "ok", ""},
		{"/too-many", "http.too_large", "limit of 2000 headers"},
		{"/too-large", "http.too_large", "limit of 262144 bytes"},
		{"/line", "http.too_large", "limit of 100 KiB"},
		{"/cookies", "ok", ""},
		{"/none", "ok", ""}, /* a reused handle has no cookies of the check before */
		{"/state", "ok", ""},
	};
	open_probe("");
	for (size_t t = 0; t < ARRAY_LEN(types); t++) {
		for (size_t i = 0; i < ARRAY_LEN(cases); i++)
			check(types[t].name, cases[i].path, types[t].options, cases[i].reason,
				cases[i].detail);
		check(types[t].name, "/further", types[t].options, "http.too_many_redirects",
			types[t].hops);
	}
	check("http", "/hoard", "expect: {follow: true}", "http.too_large", "limit of 49152 bytes");
	check("http", "/state",
		"expect: {follow: true, body_contains: own=1}\n"
		"request: {cookies: true, headers: {Cookie: d=stated; own=1}}",
		"ok", "");
	check("journey", "/sign-on",
		"steps: [{name: page}, {name: form, url: /submit, form: {a: b}}]", "ok", "");
}

/* libcurl sends such a request in several parts. */
static void long_requests_are_sent_over_tls(void **state UNUSED)
{
	open_probe("");
	https = true;
	check("http", "/sign-on", "request: {verify: false}\nexpect: {follow: 1}", "ok", "");
	check("http", "/long", "request: {verify: false}\nexpect: {follow: 1}", "ok", "");
	check("http", "/cookies", "request: {verify: false}\nexpect: {follow: true}", "ok", "");
	check("redirect", "/long", "request: {verify: false}", "ok", "");
	check("journey", "/form.html",
		"request: {verify: false}\nsteps: [{name: page, save: [{name: s, regex: 'state=(a+)'}]},\n"
		" {name: next, url: /open, headers: {X-A: '{{s}}', X-B: '{{s}}', X-C: '{{s}}'}}]",
		"ok", "");
}

static void bodies_of_3_mb_are_evaluated(void **state UNUSED)
{
	static const struct {
		const char *path, *expect, *reason, *detail;
	} cases[] = {
		{"/large.html", "body_contains: \"That's all\"", "ok", ""},
		{"/large.html", "body_contains: Sold out", "content.missing", "3040027 bytes"},
		{"/large.html", "body_not_contains: Sold out", "ok", ""},
		{"/large.html", "body_not_contains: id=7", "content.unwanted", ""},
		{"/large.html", "body_regex: 'That.*id=\\d'", "ok", ""},
		{"/gzip/large.html", "body_contains: id=7", "ok", ""},
		{"/large.json", "json: [{pointer: /state, equals: ok}]", "ok", ""},
		{"/string.json", "json: [{pointer: /image, matches: '^data:'}]", "ok", ""},
		{"/deep.json", "json: [{pointer: /0}]", "internal.limit", "limit of 512 levels"},
	};
	open_probe("");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char options[256];
		snprintf(options, sizeof(options), "request: {compression: true}\nexpect: {%s}",
			cases[i].expect);
		check("http", cases[i].path, options, cases[i].reason, cases[i].detail);
		snprintf(options, sizeof(options), "steps: [{name: first, expect: {%s}}]",
			cases[i].expect);
		check("journey", cases[i].path, options, cases[i].reason, cases[i].detail);
	}
	check("http", "/large.html", "", "ok", "the first 1048576 were read");
}

#define SAVE(regex)                                                                                \
	"steps: [{name: a, save: [{name: v, regex: '" regex                                        \
	"'}]}, {name: b, url: /open, form: {v: '{{v}}'}}]"

static void journeys_save_large_values(void **state UNUSED)
{
	open_probe("");
	check("journey", "/large.html", SAVE("That.*id=(\\d)"), "ok", "");
	check("journey", "/form.html", SAVE("state=(a+)"), "ok", "");
	check("journey", "/huge-form.html", SAVE("state=(a+)"), "internal.limit",
		"the limit is 65536");
}

/* Even if it has the value of the default. */
static void a_configured_body_max_is_never_exceeded(void **state UNUSED)
{
	open_probe("body_max: 1048576\n");
	check("http", "/large.html", "expect: {body_contains: id=7}", "internal.limit",
		"reads 1048576 bytes of one (body_max)");
	check("journey", "/large.html", SAVE("That.*id=(\\d)"), "internal.limit", "(body_max)");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(
			urls_and_headers_have_the_same_limits_on_every_type, teardown),
		cmocka_unit_test_teardown(long_requests_are_sent_over_tls, teardown),
		cmocka_unit_test_teardown(bodies_of_3_mb_are_evaluated, teardown),
		cmocka_unit_test_teardown(journeys_save_large_values, teardown),
		cmocka_unit_test_teardown(a_configured_body_max_is_never_exceeded, teardown),
	};
	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
