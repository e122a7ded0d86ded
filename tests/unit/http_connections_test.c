// SPDX-License-Identifier: MIT
/* No two checks share a connection, whether it is busy or idle. nginx reveals their numbers. */
#include "tests/unit/nginx_kit.h"
#include "tests/unit/pki.h"

#include "proto/schema/yaml.h"

static struct kit kit;
static struct nginx nginx;
static struct dns dns;
static int port, application;

static const struct dns_entry names[] = {{"site.test", "127.0.0.1", NULL, 0},
	{"www.site.test", "127.0.0.1", NULL, 0}, {NULL, NULL, NULL, 3}};

/*
 * The site challenges a request with X-Login. A request for /busy or /idle waits for the
 * application, which gets the number of the check's last connection to site.test.
 */
static int group_setup(void **state UNUSED)
{
	char servers[2048];
	int application_port;
	nginx_dir(&nginx);
	struct pki_cert leaf = pki_make("site.test", NULL, NULL, -PKI_DAY, 90 * PKI_DAY);
	pki_write(nginx.dir, "site.crt", leaf.x509, NULL);
	pki_write(nginx.dir, "site.key", NULL, leaf.key);
	pki_free(&leaf);
	port = free_port();
	application = peer_listen(&application_port);
	snprintf(servers, sizeof(servers),
		"server { listen 127.0.0.1:%d ssl http2;\n"
		" ssl_certificate %s/site.crt; ssl_certificate_key %s/site.key;\n"
		" add_header WWW-Authenticate 'Digest realm=\"a\", nonce=\"1\"' always;\n"
		" set $login $http_x_login$http_authorization; if ($login = 1) { return 401; }\n"
		" location /number { return 200 '<$connection>'; }\n"
		" location /busy { rewrite ^ /wait/$connection; }\n"
		" location /idle { return 302 https://www.site.test:%d/wait/$connection; }\n"
		" location /wait/ { proxy_pass http://127.0.0.1:%d; } }\n",
		port, nginx.dir, nginx.dir, port, application_port);
	nginx_start(&nginx, servers, port);
	dns_start(&dns, names);
	kit_open(&kit);
	kit_use_dns(&kit, &dns);
	return 0;
}

static int group_teardown(void **state UNUSED)
{
	kit_close(&kit);
	dns_stop(&dns);
	nginx_stop(&nginx);
	close(application);
	return 0;
}

#define DIGEST "headers: {X-Login: '1'}, auth: {scheme: digest, user: ann, password: open sesame}"

static const struct kind {
	const char *type, *request;
} kinds[] = {{"http", "http_version: auto"}, {"http", DIGEST}, {"http", DIGEST ", cookies: true"},
	{"http", DIGEST ", http_version: '1.1'"}, {"journey", "http_version: auto"},
	{"journey", DIGEST}};

/* Starts a check of PATH, whose body must not contain UNWANTED. */
static void start(const struct kind *kind, const char *path, const char *unwanted)
{
	char text[1024];
	struct yaml_error error;
	struct yaml_doc *doc;
	struct problems problems = {0};
	struct monitor m;
	bool has_steps = strcmp(kind->type, "journey") == 0;
	snprintf(text, sizeof(text),
		"name: x\n%s: https://site.test:%d%s\ntimeout: 30s\nrequest: {verify: false, %s}\n"
		"%sexpect: {follow: 1, body_not_contains: '%s'}\n",
		kind->type, port, path, kind->request, has_steps ? "steps:\n- name: first\n  " : "",
		unwanted);
	assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
	if (monitor_decode(yaml_root(doc), SCHEMA_STRICT, "", &m, &problems) != 0)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	yaml_doc_free(doc);
	struct job *job = job_new(&m, 1);
	engine_run(kit.engine, job, 0, kit_done_cb, &kit);
	job_unref(job);
}

static void stop_loop(void *arg UNUSED, int fd UNUSED, int what UNUSED)
{
	loop_stop(kit.loop);
}

/* Returns the application's socket of the next request, and the number in it as /number has it. */
static int accept_request(char number[32])
{
	char request[4096];
	struct loop_fd watch;
	int done = kit.done;
	loop_fd_init(&watch, kit.loop, application, stop_loop, NULL);
	loop_fd_set(&watch, WATCH_READ);
	loop_run(kit.loop);
	loop_fd_clear(&watch);
	if (kit.done != done)
		fail_msg("the check has ended early: %s", kit.result.detail);
	int fd = accept(application, NULL, NULL);
	assert_true(peer_read_request(fd, request, sizeof(request)));
	snprintf(number, 32, "<%d>", atoi(request + strlen("GET /wait/")));
	assert_string_not_equal(number, "<0>");
	return fd;
}

/* Runs a check of every kind while one of the kind OTHER waits at PATH. */
static void run_beside(size_t other, const char *path)
{
	char number[32];
	start(&kinds[other], path, "error");
	int fd = accept_request(number);
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		start(&kinds[i], "/number", number);
		loop_run(kit.loop);
		if (kit.result.reason != REASON_OK)
			fail_msg(
				"kind %zu beside %zu at %s: %s", i, other, path, kit.result.detail);
	}
	assert_true(peer_say(fd, "HTTP/1.0 200 OK\r\n\r\nok"));
	close(fd);
	loop_run(kit.loop);
	assert_reason(&kit.result, "ok");
}

static void each_check_has_its_own_connections(void **state UNUSED)
{
	for (size_t other = 0; other < ARRAY_LEN(kinds); other++) {
		run_beside(other, "/idle");
		run_beside(other, "/busy");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(each_check_has_its_own_connections)};
	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
