// SPDX-License-Identifier: MIT
/* Access ends with the key or the session, trials leave a trace, and a customer gets only its share of the server. */
#include "tests/unit/api_kit.h"

#include "coordinator/registry/transaction.h"

#include "coordinator/api/http/cookie.h"

#define JSON   "Content-Type: application/json\r\n"
#define STREAM "/api/v1/alerts/stream"
#define ACME   "{\"name\":\"acme\",\"role\":\"admin\",\"organization\":\"acme\"}"
#define END    "2999-01-01T00:00:00"

struct holder {
	char header[256], path[64], secret[KEY_TEXT_SIZE];
};

static struct holder new_key(const char *body)
{
	struct holder h;
	json_t *made;

	expect_status(201, ask("POST", "/api/v1/keys", body));
	made = answer();
	snprintf(h.secret, sizeof(h.secret), "%s", text_of(made, "secret"));
	snprintf(h.header, sizeof(h.header), "Authorization: Bearer %s\r\n" JSON, h.secret);
	snprintf(h.path, sizeof(h.path), "/api/v1/keys/%s", text_of(made, "id"));
	json_decref(made);
	return h;
}

static int ask_by(const struct holder *h, const char *method, const char *path, const char *body)
{
	int status = client_ask(&c, method, path, h->header, body);

	expect_described(method, path, status);
	return status;
}

static void expect_in_body(const char *text)
{
	if (!strstr(client_body(&c), text))
		fail_msg("%s is not in %s", text, client_body(&c));
}

/* SESSION gets the cookie. */
static int log_in(const struct holder *key, struct holder *session)
{
	char *body = mem_printf("{\"key\":\"%s\"}", key->secret);
	int status = client_ask(&c, "POST", "/api/v1/session", JSON, body);
	const char *cookie = strstr(c.in + c.taken, "Set-Cookie: ");

	expect_described("POST", "/api/v1/session", status);
	if (cookie)
		snprintf(session->header, sizeof(session->header), "Cookie: %.*s\r\n",
			(int)strcspn(cookie + 12, ";"), cookie + 12);
	free(body);
	return status;
}

static int open_stream(struct client *reader, const struct holder *h)
{
	client_open(reader, co.loop, api_port(co.api));
	return client_ask(reader, "GET", STREAM, h->header, NULL);
}

/* ---- the end of access */

static void test_streams_end_with_their_key(void **state UNUSED)
{
	struct holder removed = new_key(ACME), expired = new_key(ACME), valid = new_key(ACME),
		      session;
	const struct holder *holders[] = {&valid, &removed, &expired, &session};
	struct client readers[ARRAY_LEN(holders)];
	struct api_stream *s;

	expect_status(201, log_in(&valid, &session));
	for (size_t i = 0; i < ARRAY_LEN(holders); i++)
		assert_int_equal(open_stream(&readers[i], holders[i]), 200);
	expect_status(204, ask("DELETE", removed.path, NULL));
	expect_status(204, ask_by(&session, "DELETE", "/api/v1/session", NULL));
	((struct api_key *)(uintptr_t)registry_key(co.registry, expired.secret))->expires_wall_ms =
		clock_wall_ms();
	/* No event gets through, even before the server's next periodic check. */
	for (s = co.api->streams; s; s = s->next)
		assert_int_equal(
			api_stream_event(s, 0, "news", "{}"), s == co.api->streams ? 0 : -1);
	assert_true(client_wait(&readers[0], strstr(readers[0].in, "event: news") != NULL));
	for (size_t i = 1; i < ARRAY_LEN(holders); i++) {
		assert_true(client_wait(&readers[i], readers[i].closed));
		assert_null(strstr(readers[i].in, "news"));
	}
	/* A stream without events ends, too. */
	expect_status(204, ask("DELETE", valid.path, NULL));
	assert_true(client_wait(&readers[0], readers[0].closed));
	for (size_t i = 0; i < ARRAY_LEN(holders); i++)
		client_close(&readers[i]);
}

static void test_key_does_not_outlive_its_creator(void **state UNUSED)
{
	struct holder h =
		new_key("{\"name\":\"a\",\"role\":\"admin\",\"expires_at\":\"" END "Z\"}");

	assert_null(strstr(client_body(&c), "warnings"));
	expect_status(201, ask_by(&h, "POST", "/api/v1/keys", "{\"name\":\"b\"}"));
	expect_in_body("\"expires_at\":\"" END);
	expect_in_body("with the key that created it");
	expect_status(
		201, ask_by(&h, "POST", "/api/v1/keys", "{\"name\":\"c\",\"expires_at\":null}"));
	expect_in_body("\"expires_at\":\"" END);
	expect_status(201,
		ask_by(&h, "POST", "/api/v1/keys", "{\"name\":\"d\",\"expires_at\":\"" END "Z\"}"));
	assert_null(strstr(client_body(&c), "warnings"));
	expect_status(422, ask_by(&h, "POST", "/api/v1/keys",
				   "{\"name\":\"e\",\"expires_at\":\"2999-01-01T00:00:01Z\"}"));
	expect_in_body("accepted: at most " END);
}

/* ---- trials */

#define TRIAL(headers)                                                                               \
	"{\"name\":\"t\",\"http\":\"https://elsewhere.example/\",\"request\":{\"headers\":{" headers \
	"}}}"

static void flushed_cb(void *arg, enum store_error error)
{
	added_cb(arg, error, NULL);
}

/* The response to a trial does not wait for its audit entry. Batches are committed in order. */
static void wait_for_the_store(void)
{
	pending = 1;
	store_submit(co.store, store_batch_new(co.store), STORE_OR_FAIL, flushed_cb, NULL);
	assert_true(client_wait(&c, pending == 0));
}

static void test_trials_with_secrets_are_audited(void **state UNUSED)
{
	add_region_and_probe();
	expect_status(201, ask("PUT", "/api/v1/secrets/token",
				   "{\"value\":\"https://hook.example/rare-text\"}"));
	expect_status(200,
		ask("PUT", "/api/v1/receivers/default",
			"{\"channels\":[{\"name\":\"hook\",\"slack\":{\"secret\":\"token\"}}]}"));
	size_t before = count_items("/api/v1/audit");

	expect_status(200, ask_as(ROLE_EDITOR, "POST", "/api/v1/trial", "", TRIAL("")));
	wait_for_the_store();
	assert_int_equal(count_items("/api/v1/audit"), before);
	expect_status(200, ask_as(ROLE_EDITOR, "POST", "/api/v1/trial", "",
				   TRIAL("\"X-Token\":{\"secret\":\"token\"}")));
	wait_for_the_store();
	assert_int_equal(count_items("/api/v1/audit?limit=1"), 1);
	expect_in_body("\"verb\":\"tried\"");
	expect_in_body("\"by\":\"editor\"");
	expect_in_body("\"to\":[\"token\"]");
	expect_in_body("elsewhere.example");
	(void)ask("POST", "/api/v1/channels/hook/test", NULL); /* the kit has no notifier */
	wait_for_the_store();
	assert_int_equal(count_items("/api/v1/audit"), before + 2);
	expect_in_body("\"what\":\"channel\"");
	assert_null(strstr(client_body(&c), "rare-text"));
}

#define KEYED(type, host, key, request, more)                                                      \
	"{\"name\":\"t\",\"" type "\":\"https://" host "/\",\"request\":{"                         \
	"\"headers\":{\"X-Key\":\"" key "\"}" request "}" more "}"
#define HIDDEN(request, more) KEYED("http", "a.example", "[redacted]", request, more)
#define STEP(url)             ",\"steps\":[{\"name\":\"s\",\"url\":\"" url "\"}]"
#define OAUTH(host)                                                                                \
	",\"auth\":{\"user\":\"u\",\"password\":\"p\",\"token_url\":\"https://" host "/\"}"

/* The kit has no fleet, so nothing is contacted. */
static void test_hidden_credentials_keep_their_destination(void **state UNUSED)
{
	static const char plain[] = KEYED("http", "a.example", "rare-text", "", "");
	static const struct {
		const char *stored, *tried, *refused; /* the path of the error, or NULL */
	} rows[] = {
		{plain, HIDDEN("", ",\"expect\":{\"status\":204}"), NULL},
		{plain, KEYED("http", "b.example", "typed", "", ""), NULL},
		{plain, KEYED("http", "b.example", "[redacted]", "", ""), "target"},
		{plain, KEYED("journey", "a.example", "[redacted]", "", STEP("/")), "type"},
		{plain, HIDDEN("", ",\"organization\":\"acme\""), "organization"},
		{plain, HIDDEN(",\"connect_to\":\"b.example:443\"", ""), "request.connect_to"},
		{plain, HIDDEN(",\"proxy\":\"way\"", ""), "request.proxy"},
		{plain, HIDDEN(",\"credential_hosts\":[\"b.example\"]", ""),
			"request.credential_hosts"},
		{KEYED("http", "a.example", "rare-text", OAUTH("a.example"), ""),
			HIDDEN(OAUTH("b.example"), ""), "request.auth.token_url"},
		{KEYED("journey", "a.example", "rare-text", "", STEP("/")),
			KEYED("journey", "a.example", "[redacted]", "", STEP("https://b.example/")),
			"steps"},
	};
	const char *path = "/api/v1/monitors/t/trial";
	struct holder acme = new_key(ACME);

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		char error[160];

		expect_status(201, ask("POST", "/api/v1/monitors", rows[i].stored));
		expect_status(403, ask_as(ROLE_RESPONDER, "POST", path, "", rows[i].tried));
		expect_status(404, ask_by(&acme, "POST", path, rows[i].tried));
		expect_status(rows[i].refused ? 422 : 200,
			ask_as(ROLE_EDITOR, "POST", path, "", rows[i].tried));
		assert_null(strstr(client_body(&c), "rare-text"));
		if (rows[i].refused) {
			snprintf(error, sizeof(error), "\"%s\",\"message\":\"a check sends hidden",
				rows[i].refused);
			expect_in_body(error);
		}
		expect_status(204, ask("DELETE", "/api/v1/monitors/t", NULL));
	}
}

/* ---- shares */

/* The cookie that a released version has set. */
static void sign_cookie(const struct holder *key, struct holder *session)
{
	char text[COOKIE_TEXT_SIZE];

	cookie_make(registry_key(co.registry, key->secret), clock_wall_ms() + COOKIE_MS, text);
	snprintf(session->header, sizeof(session->header), "Cookie: quorate=%s\r\n", text);
}

static void test_sessions_have_a_limit(void **state UNUSED)
{
	struct holder key = new_key(ACME), first, second, session;

	expect_status(201, log_in(&key, &first));
	expect_status(201, log_in(&key, &second));
	for (int i = 1; i < SESSIONS_PER_KEY_MAX; i++)
		expect_status(201, log_in(&key, &session));
	assert_int_equal(count_items("/api/v1/sessions"), SESSIONS_PER_KEY_MAX);
	expect_status(401, ask_by(&first, "GET", "/api/v1/session", NULL));
	expect_status(200, ask_by(&second, "GET", "/api/v1/session", NULL));
}

static void test_log_outs_have_a_limit(void **state UNUSED)
{
	struct holder key = new_key(ACME), other = new_key(ACME), kept, session;
	const char *id = strrchr(key.path, '/') + 1;

	sign_cookie(&key, &kept);
	expect_status(200, ask_by(&kept, "GET", "/api/v1/session", NULL));
	for (int i = 0; i <= COOKIE_LOG_OUTS_MAX; i++) {
		sign_cookie(&key, &session);
		expect_status(204, ask_by(&session, "DELETE", "/api/v1/session", NULL));
	}
	assert_int_equal(secret_urls_count(co.links, id), 1);
	expect_status(401, ask_by(&session, "GET", "/api/v1/session", NULL));
	expect_status(401, ask_by(&kept, "GET", "/api/v1/session", NULL));
	expect_status(429, log_in(&key, &session));
	expect_status(200, ask_by(&key, "GET", "/api/v1/session", NULL));
	expect_status(201, log_in(&other, &session));
	expect_status(204, ask("DELETE", key.path, NULL));
	assert_int_equal(secret_urls_count(co.links, id), 0);
}

static void test_streams_are_shared(void **state UNUSED)
{
	struct holder acme = new_key(ACME),
		      globex = new_key("{\"name\":\"g\",\"organization\":\"globex\"}");
	struct client readers[3];

	co.api->setup.streams_max = 4;
	assert_int_equal(open_stream(&readers[0], &acme), 200);
	assert_int_equal(open_stream(&readers[1], &acme), 503);
	assert_int_equal(open_stream(&readers[2], &globex), 200);
	for (size_t i = 0; i < ARRAY_LEN(readers); i++)
		client_close(&readers[i]);
}

static int n_kept;

static void handle_keep(struct api_request *r UNUSED)
{
	n_kept++;
}

/* From now on the server has one route, whose handler never responds. */
static void serve_slowly(void)
{
	static const struct route slow[] = {{.method = "POST",
						    .pattern = "/slow",
						    .role = ROLE_VIEWER,
						    .by_organization = true,
						    .handle = handle_keep,
						    .body_max_bytes = API_BODY_MAX_BYTES},
		{0}};

	co.api->setup.routes = slow;
	co.api->setup.request_ms = 10 * WAIT_MAX_MS;
}

/* Sends a body of SIZE bytes. Returns the status, or 0 when the handler has got the request. */
static int send_slow(struct client *sender, const struct holder *h, int size)
{
	char *text = mem_printf("POST /slow HTTP/1.1\r\nHost: t\r\n%sContent-Length: %d\r\n\r\n%*s",
		h->header, size, size, "{}");
	int before = n_kept;

	client_open(sender, co.loop, api_port(co.api));
	client_say(sender, text);
	free(text);
	assert_true(client_wait(sender, n_kept > before || client_has_answer(sender)));
	return n_kept > before ? 0 : client_answer(sender);
}

static void test_requests_and_bodies_are_shared(void **state UNUSED)
{
	struct holder acme = new_key(ACME),
		      globex = new_key("{\"name\":\"g\",\"organization\":\"globex\"}");
	struct client senders[5];

	serve_slowly();
	co.api->setup.connections_max = 8;
	assert_int_equal(send_slow(&senders[0], &acme, 3 << 20), 0);
	assert_int_equal(send_slow(&senders[1], &acme, 3 << 20), 429);
	assert_int_equal(send_slow(&senders[2], &acme, 2), 0);
	assert_int_equal(send_slow(&senders[3], &acme, 2), 429);
	assert_int_equal(send_slow(&senders[4], &globex, 3 << 20), 0);
	for (size_t i = 0; i < ARRAY_LEN(senders); i++)
		client_close(&senders[i]);
}

static void test_request_in_progress_ends_with_its_key(void **state UNUSED)
{
	struct holder acme = new_key(ACME);
	struct client sender;

	serve_slowly();
	assert_int_equal(send_slow(&sender, &acme, 2), 0);
	pending++;
	assert_int_equal(
		registry_remove(co.registry, &key_type, &registry_key(co.registry, acme.secret)->id,
			&(struct problems){0}, added_cb, NULL),
		0);
	assert_true(client_wait(&sender, sender.closed));
	client_close(&sender);
}

/* Braces count only outside of strings. */
static void test_body_is_counted_before_it_is_parsed(void **state UNUSED)
{
	char *items = mem_alloc(3 * 400000 + 1), *body;

	for (size_t i = 0; i < 400000; i++)
		memcpy(items + 3 * i, "{},", 3);
	body = mem_printf("{\"monitors\":[%s{}]}", items);
	expect_status(413, ask("POST", "/api/v1/apply", body));
	expect_in_body("400003 objects and lists");
	free(body);
	body = mem_printf("{\"monitors\":[],\"source\":\"\\\"%s\"}", items);
	expect_status(422, ask("POST", "/api/v1/apply", body));
	free(body);
	free(items);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_streams_end_with_their_key),
		TEST(test_request_in_progress_ends_with_its_key),
		TEST(test_key_does_not_outlive_its_creator),
		TEST(test_trials_with_secrets_are_audited),
		TEST(test_hidden_credentials_keep_their_destination),
		TEST(test_sessions_have_a_limit),
		TEST(test_log_outs_have_a_limit),
		TEST(test_streams_are_shared),
		TEST(test_requests_and_bodies_are_shared),
		TEST(test_body_is_counted_before_it_is_parsed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
