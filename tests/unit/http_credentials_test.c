// SPDX-License-Identifier: MIT
/* Where credentials go, and redirects from https to http: one table for all types that follow redirects, against nginx. */
#include "tests/unit/nginx_kit.h"
#include "tests/unit/pki.h"

#include "proto/monitor/credential_hosts.h"
#include "proto/schema/yaml.h"

static struct kit kit;
static struct nginx nginx;
static struct dns dns;
static int plain_port, tls_port;

static const struct dns_entry names[] = {{"site.test", "127.0.0.1", NULL, 0},
	{"www.site.test", "127.0.0.1", NULL, 0}, {NULL, NULL, NULL, 3}};

static const struct {
	const char *name, *expect, *rest;
} types[] = {{"http", "follow: 5, ", ""}, {"redirect", "", ""},
	{"journey", "", "steps: [{name: first}]"}};

static int group_setup(void **state UNUSED)
{
	char servers[2048], ca[96];
	nginx_dir(&nginx);
	struct pki_cert root = pki_make("Test CA", NULL, NULL, -PKI_DAY, 365 * PKI_DAY);
	struct pki_cert leaf = pki_make(
		"site.test", "DNS:site.test,DNS:www.site.test", &root, -PKI_DAY, 90 * PKI_DAY);
	pki_write(nginx.dir, "ca.pem", root.x509, NULL);
	pki_write(nginx.dir, "site.crt", leaf.x509, NULL);
	pki_write(nginx.dir, "site.key", NULL, leaf.key);
	pki_free(&root);
	pki_free(&leaf);
	plain_port = free_port();
	do
		tls_port = free_port();
	while (tls_port == plain_port);
	snprintf(servers, sizeof(servers),
		"server { listen 127.0.0.1:%d; listen 127.0.0.1:%d ssl;\n"
		" ssl_certificate %s/site.crt; ssl_certificate_key %s/site.key;\n"
		" set $plain %d; set $tls %d; set $got $http_x_key$http_authorization;\n"
		" location /private { if ($got = '') { return 401; } return 200; }\n"
		" location /host { if ($host != www.site.test) { return 421; } return 200; }\n"
		" location /open { return 200; }\n"
		" location /typed { if ($content_type != text/xml) { return 415; } return 200; }\n"
		" location /307 { return 307 https://www.site.test:$tls/typed; }\n"
		" location /308 { return 308 https://www.site.test:$tls/typed; }\n"
		" location /302 { return 302 https://www.site.test:$tls/typed; }\n"
		" location /keep/ { return 307 http://site.test:$plain/open$is_args$args; }\n"
		" location /www/ { rewrite ^/www(.*) https://www.site.test:$tls$1 redirect; }\n"
		" location /up/ { rewrite ^/up(.*) https://site.test:$tls$1 redirect; }\n"
		" location /down/ { rewrite ^/down(.*) http://site.test:$plain$1 redirect; } }\n",
		plain_port, tls_port, nginx.dir, nginx.dir, plain_port, tls_port);
	nginx_start(&nginx, servers, tls_port);
	snprintf(ca, sizeof(ca), "%s/ca.pem", nginx.dir);
	setenv("SSL_CERT_FILE", ca, 1);
	dns_start(&dns, names);
	kit_open(&kit);
	kit_allow_only(&kit, "127.0.0.1");
	kit_use_dns(&kit, &dns);
	return 0;
}

static int group_teardown(void **state UNUSED)
{
	kit_close(&kit);
	dns_stop(&dns);
	nginx_stop(&nginx);
	return 0;
}

static int decode_text(const char *text, struct monitor *out)
{
	struct yaml_error error;
	struct yaml_doc *doc;
	struct problems problems = {0};
	assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
	int rc = monitor_decode(yaml_root(doc), SCHEMA_STRICT, "", out, &problems);
	yaml_doc_free(doc);
	return rc;
}

static int decode(
	size_t type, const char *path, const char *request, const char *expect, struct monitor *out)
{
	char text[1024];
	snprintf(text, sizeof(text),
		"name: x\n%s: https://site.test:%d%s\ntimeout: 30s\nrequest: {%s}\nexpect: {%s%s}\n%s\n",
		types[type].name, tls_port, path, request, types[type].expect, expect,
		types[type].rest);
	return decode_text(text, out);
}

#define KEY   "headers: {X-Key: k3y-value}, "
#define LOGIN "auth: {user: ann, password: open sesame}, "
#define WWW   "credential_hosts: [www.site.test]"
#define ALLOW "allow_downgrade: true"

static void redirects_keep_the_rules_on_every_type(void **state UNUSED)
{
	static const struct {
		const char *path, *request, *expect, *reason, *detail;
	} cases[] = {
		{"/up/private", KEY, "", "ok", ""},
		{"/www/private", KEY, "", "http.status", "not in request.credential_hosts"},
		{"/www/private", LOGIN, "", "http.status", "not in request.credential_hosts"},
		{"/www/private", KEY "credential_hosts: [site.test]", "", "http.status", "401"},
		{"/www/private", KEY WWW, "", "ok", ""},
		{"/www/private", LOGIN WWW, "", "ok", ""},
		{"/www/host", "headers: {Host: site.test}, " WWW, "", "ok", ""},
		{"/down/open", "", "allow_downgrade: false", "http.redirect_downgrade",
			"expect.allow_downgrade"},
		{"/down/up/open", "", ALLOW, "ok", ""},
		{"/down/private", KEY LOGIN "credential_hosts: [site.test]", ALLOW, "http.status",
			"withheld after the change"},
		{"/down/up/private", KEY LOGIN, ALLOW, "http.status", "withheld after the change"},
		{"/down/www/private", KEY LOGIN WWW, ALLOW, "http.status",
			"withheld after the change"},
	};
	for (size_t t = 0; t < ARRAY_LEN(types); t++)
		for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
			struct monitor m;
			assert_int_equal(
				decode(t, cases[i].path, cases[i].request, cases[i].expect, &m), 0);
			const struct result *r = kit_run(&kit, m);
			const char *got = reason_code((enum reason)r->reason);
			if (strcmp(got, cases[i].reason) != 0 ||
				strstr(r->detail, cases[i].detail) == NULL)
				fail_msg("%s, case %zu: %s (%s)", types[t].name, i, got, r->detail);
		}
}

#define XML "headers: {Content-Type: text/xml}"

/* The status 415 means that the other host has not got the type. */
static void a_body_keeps_its_type_on_another_host(void **state UNUSED)
{
	static const struct {
		const char *path, *request;
		bool is_secret;
		int64_t status;
	} cases[] = {
		{"/307", "method: POST, body: <a/>, " XML, false, 200},
		{"/308", "method: POST, body: <a/>, " XML, false, 200},
		{"/308", "method: POST, " XML, false, 200},
		{"/302", "method: PUT, body: <a/>, " XML, false, 200},
		{"/302", "method: POST, body: <a/>, " XML, false, 415}, /* it becomes a GET */
		{"/308", "method: POST, body: <a/>, " XML, true, 415},
	};
	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		bool is_journey = i % 2 == 1;
		char text[512];
		struct monitor m;
		snprintf(text, sizeof(text),
			is_journey
				? "name: x\njourney: https://site.test:%d%s\nsteps: [{name: a, %s}]"
				: "name: x\nhttp: https://site.test:%d%s\nrequest: {%s}\n"
				  "expect: {follow: 1}",
			tls_port, cases[i / 2].path, cases[i / 2].request);
		assert_int_equal(decode_text(text, &m), 0);
		m.timeout_ms = KIT_PATIENT_MS;
		struct pairs *headers = is_journey ? &((struct journey_step *)m.steps.item)->headers
						   : &m.request->headers;
		if (cases[i / 2].is_secret)
			headers->item[0].secret = mem_strdup("type");
		const struct result *r = kit_run(&kit, m);
		if (r->status != cases[i / 2].status)
			fail_msg("%s: %s", text, r->detail);
	}
}

/* Only a request that would itself carry something is prevented. */
static void nothing_confidential_follows_a_downgrade(void **state UNUSED)
{
	static const char *const cases[][3] = {{"/keep/", "method: POST, body: a=b", "body"},
		{"/down/open", "method: PUT, body: a=b", "body"},
		{"/down/open", "method: POST, body: a=b", NULL}, /* it becomes a GET */
		{"/keep/", "method: POST", NULL}, {"/keep/?author=ann", KEY, NULL},
		{"/keep/?key=shoes&pageToken=2", "", NULL},
		{"/keep/?api_key=s3cr3t00", "", "a key"}, {"/keep/?k={{secret:k}}", "", "a secret"},
		{"/down/open/{{secret:k}}", "", "a secret"},
		{"/down/open/9f2c41d7be03a5586c1e7f90d2b4a638", "", NULL}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct monitor m;
		assert_int_equal(decode(0, cases[i][0], cases[i][1], ALLOW, &m), 0);
		if (m.request->url_secrets.n > 0)
			m.request->url_secrets.item[0].value = mem_strdup("a+b=");
		const struct result *r = kit_run(&kit, m);
		if (cases[i][2] ? r->reason != REASON_HTTP_REDIRECT_DOWNGRADE || r->hops.n != 1 ||
					  !strstr(r->detail, cases[i][2])
				: r->reason != REASON_OK)
			fail_msg("case %zu: %s", i, r->detail);
	}
}

static void only_exact_names_are_accepted(void **state UNUSED)
{
	static const char *const refused[] = {"credential_hosts: ['*.site.test']",
		"credential_hosts: ['*']", "credential_hosts: ['site.test:443']",
		"credential_hosts: ['https://site.test']", "credential_hosts: ['']"};
	struct monitor m;
	for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
		assert_int_equal(decode(0, "/", refused[i], "", &m), -1);
		monitor_clear(&m);
	}
}

/* An http monitor has allow_downgrade by default, and clients may read that of a redirect. */
static void unset_options_are_absent(void **state UNUSED)
{
	for (size_t t = 0; t < ARRAY_LEN(types); t++) {
		struct monitor m;
		assert_int_equal(decode(t, "/", "", "", &m), 0);
		json_t *out = monitor_encode(&m, SCHEMA_FULL);
		assert_null(json_object_get(json_object_get(out, "request"), "credential_hosts"));
		assert_int_equal(
			json_object_get(json_object_get(out, "expect"), "allow_downgrade") != NULL,
			m.type != CHECK_JOURNEY);
		json_decref(out);
		monitor_clear(&m);
	}
}

static void origins_are_compared(void **state UNUSED)
{
	static const struct {
		const char *target, *url;
		bool may;
	} cases[] = {
		{"https://a.test/", "https://A.test:443/x", true},
		{"http://a.test/", "https://a.test/", true},
		{"http://a.test:8080/", "https://a.test/", false},
		{"https://a.test/", "https://a.test:8443/", false},
		{"https://a.test/", "http://a.test:443/", false},
		{"https://a.test/", "https://b.test:8443/", true},
		{"https://a.test/", "http://b.test/", false},
		{"https://a.test/", "https://www.b.test/", false},
		{"https://a.test/", "https://b.test:443@c.test/", false},
		{"https://a.test/", "https://b.test/?to=ann@c.test", true},
		{"https://a.test/", "https://[::1]/", true},
		{"http://a.test/", "ftp://a.test/", false},
	};
	char name[] = "b.test", address[] = "0:0::1", *item[] = {name, address};
	const struct strings hosts = {.item = item, .n = ARRAY_LEN(item)};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		if (credentials_may_go(cases[i].target, &hosts, cases[i].url, false) !=
			cases[i].may)
			fail_msg("%s to %s", cases[i].target, cases[i].url);
		assert_false(credentials_may_go(cases[i].target, &hosts, cases[i].url, true));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(redirects_keep_the_rules_on_every_type),
		cmocka_unit_test(a_body_keeps_its_type_on_another_host),
		cmocka_unit_test(nothing_confidential_follows_a_downgrade),
		cmocka_unit_test(only_exact_names_are_accepted),
		cmocka_unit_test(unset_options_are_absent),
		cmocka_unit_test(origins_are_compared),
	};
	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
