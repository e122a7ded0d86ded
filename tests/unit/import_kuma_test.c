// SPDX-License-Identifier: MIT
#include "tests/unit/import_kit.h"

#include "proto/base/mem.h"

#define BACKUP(monitors) "{\"version\": \"1.23.11\", \"monitorList\": [" monitors "]}"
#define SHOP(more)                                                                                 \
	BACKUP("{\"id\": 2, \"name\": \"shop\", \"type\": \"http\", \"url\": "                     \
	       "\"http://shop.example.com/\", \"interval\": 60" more "}")
#define WRITTEN(more)                                                                              \
	"monitors:\n- name: shop\n  http: http://shop.example.com/\n  external_id: "               \
	"uptime-kuma-2\n"                                                                          \
	"  interval: 1m\n  timeout: 48s\n" more

/* What the client of Uptime Kuma does by itself. */
#define ACCEPT  "      Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8\n"
#define CLIENT  "    http_version: '1.1'\n    headers:\n" ACCEPT
#define REQUEST "  request:\n" CLIENT

static const struct import_case cases[] = {
	{SHOP(", \"pushToken\": \"abc\", \"weight\": 2000, \"port\": null"), WRITTEN(REQUEST),
		{"Uptime Kuma: 1 found, 1 written\n",
			"by the pages of Uptime Kuma: pushToken, weight"}},
	/* A monitor is down after its retries. */
	{SHOP(", \"maxretries\": 2, \"retryInterval\": 30, \"resendInterval\": 10, \"timeout\": "
	      "48"),
		WRITTEN("  alert:\n    after: 1m\n    remind: 10m\n" REQUEST),
		{"2 retries, 30 s apart"}},
	{SHOP(", \"maxretries\": 0, \"resendInterval\": 0, \"timeout\": 600, \"active\": false"),
		"monitors:\n- name: shop\n  http: http://shop.example.com/\n  external_id: "
		"uptime-kuma-2\n"
		"  enabled: false\n  interval: 1m\n  timeout: 1m\n" REQUEST,
		{"shortened to 1m"}},
	{SHOP(", \"method\": \"POST\", \"body\": \"{\\\"a\\\": 1}\", \"headers\": \"{\\\"X-A\\\": "
	      "\\\"b\\\"}\", \"accepted_statuscodes\": [\"200-299\", \"404\"], \"maxredirects\": "
	      "30, "
	      "\"ignoreTls\": true"),
		WRITTEN("  request:\n    method: POST\n    headers:\n      X-A: b\n      Content-Type: application/json\n" ACCEPT
			"    body: '{\"a\": 1}'\n    verify: false\n    cookies: true\n    http_version: '1.1'\n  expect:\n    status: [200-299, '404']\n    follow: 20\n    allow_downgrade: true\n"),
		{"at most 20 redirects"}},
	/* A redirect may lead to https, in whichever order the fields are. */
	{SHOP(", \"expiryNotification\": false, \"maxredirects\": 10"), NULL,
		{"no alert before a certificate expires"}},
	{SHOP(", \"active\": \"0\", \"maxretries\": \"2\", \"fromVersion9\": 1"), NULL,
		{"active -> enabled", "2 retries, 60 s apart",
			"fromVersion9\n      unknown field"}},
	{SHOP(", \"authMethod\": \"oauth2-cc\", \"oauth_token_url\": \"https://a/t\", \"oauth_client_id\": \"me\", "
	      "\"oauth_client_secret\": \"hidden\", \"oauth_audience\": \"api\", \"oauth_auth_method\": \"client_secret_post\""),
		WRITTEN("  request:\n    auth:\n      token_url: https://a/t\n      user: me\n      password:\n        secret: shop-client-secret\n"
			"      audience: api\n      credentials_in: body\n" CLIENT),
		{0}},
	{BACKUP("{\"id\": 1, \"name\": \"page\", \"type\": \"real-browser\", \"url\": \"https://a/\", \"interval\": 20}"),
		"monitors:\n- name: page\n  browser: https://a/\n  external_id: uptime-kuma-1\n  interval: 1m\n  request:\n    hosts: ['*']\n",
		{"the package quorate-browser"}},
	{BACKUP("{\"id\": 1, \"name\": \"job\", \"type\": \"push\", \"interval\": 3600, \"maxretries\": 2, \"retryInterval\": 300}"),
		"monitors:\n- name: job\n  heartbeat: 1h\n  external_id: uptime-kuma-1\n  expect:\n    grace: 10m\n",
		{"a new URL"}},
	{SHOP(", \"authMethod\": \"basic\", \"basic_auth_user\": \"me\", \"basic_auth_pass\": "
	      "\"secret1\""),
		WRITTEN("  request:\n    auth:\n      user: me\n      password:\n        secret: "
			"shop-password\n" CLIENT),
		{"quorate secret set shop-password"}},
	{SHOP(", \"authMethod\": \"ntlm\", \"proxyId\": 3, \"notificationIDList\": {\"1\": true}"),
		WRITTEN(REQUEST), {"accepted: basic, bearer", "this proxy is not in the file"}},
	{BACKUP("{\"id\": 1, \"name\": \"Web\", \"type\": \"group\"},"
		"{\"id\": 2, \"name\": \"a\", \"type\": \"keyword\", \"url\": \"https://a/\", "
		"\"keyword\": "
		"\"ok\", \"parent\": 1, \"expiryNotification\": true},"
		"{\"id\": 3, \"name\": \"b\", \"type\": \"keyword\", \"url\": \"https://a/\", "
		"\"keyword\": "
		"\"err\", \"invertKeyword\": true, \"expiryNotification\": false, \"tags\": "
		"[{\"name\": "
		"\"team\", \"value\": \"web\"}]},"
		"{\"id\": 4, \"name\": \"c\", \"type\": \"json-query\", \"url\": \"https://a/\", "
		"\"jsonPath\": "
		"\"$.data.status\", \"expectedValue\": \"ok\"},"
		"{\"id\": 5, \"name\": \"d\", \"type\": \"json-query\", \"url\": \"https://a/\", "
		"\"jsonPath\": "
		"\"$count(x)\", \"expectedValue\": \"1\"}"),
		"monitors:\n- name: a\n  http: https://a/\n  external_id: uptime-kuma-2\n  "
		"service: Web\n  expect:\n    body_contains: [ok]\n" REQUEST
		"- name: b\n  http: https://a/\n  external_id: uptime-kuma-3\n  labels:\n    team: "
		"web\n  expect:\n    body_not_contains: [err]\n    certificate_days: {}\n" REQUEST
		"- name: c\n  http: https://a/\n  external_id: uptime-kuma-4\n  expect:\n    "
		"json:\n"
		"    - pointer: /data/status\n      equals: ok\n" REQUEST,
		{"4 found, 3 written, 1 not possible", "JSONata is not supported"}},
	{BACKUP("{\"id\": 1, \"name\": \"a\", \"type\": \"grpc-keyword\", \"grpcUrl\": "
		"\"a.example:50051\", \"grpcServiceName\": \"Health\", \"grpcMethod\": \"check\", "
		"\"grpcEnableTls\": true, \"keyword\": \"SERVING\"},"
		"{\"id\": 2, \"name\": \"b\", \"type\": \"grpc-keyword\", \"grpcUrl\": "
		"\"b.example:1\", "
		"\"grpcServiceName\": \"Greeter\", \"grpcMethod\": \"hello\"}"),
		"monitors:\n- name: a\n  grpc: a.example:50051\n  external_id: uptime-kuma-1\n"
		"  request:\n    tls: true\n  expect:\n    certificate_days: {}\n",
		{"2 found, 1 written, 1 not possible", "only the health check can be called"}},
	{BACKUP("{\"id\": 1, \"name\": \"a\", \"type\": \"ping\", \"hostname\": \"a.example\", "
		"\"packetSize\": "
		"56},"
		"{\"id\": 2, \"name\": \"b\", \"type\": \"port\", \"hostname\": \"2001:db8::1\", "
		"\"port\": 25, "
		"\"upsideDown\": true},"
		"{\"id\": 3, \"name\": \"c\", \"type\": \"dns\", \"hostname\": \"example.com\", "
		"\"dns_resolve_server\": \"1.1.1.1,8.8.8.8\", \"dns_resolve_type\": \"MX\", \"port\": \"5353\"},"
		"{\"id\": 4, \"name\": \"d\", \"type\": \"mqtt\", \"mqttPassword\": \"hidden\"},"
		"{\"id\": 5, \"name\": \"e\", \"type\": \"http\", \"url\": \"http://a/\", "
		"\"upsideDown\": true}"),
		"monitors:\n- name: a\n  ping: a.example\n  external_id: uptime-kuma-1\n  "
		"request:\n    size: 56\n"
		"- name: b\n  tcp: '[2001:db8::1]:25'\n  external_id: uptime-kuma-2\n  expect:\n   "
		" port: closed\n"
		"- name: c\n  dns: example.com\n  external_id: uptime-kuma-3\n  request:\n    "
		"server: 1.1.1.1:5353\n"
		"    record: MX\n",
		{"type: mqtt\n", "only the first of the name servers",
			"only a TCP port can be expected to be down"}},
};

static void monitors_keep_their_meaning(void **state UNUSED)
{
	check_imports("uptime-kuma", cases, ARRAY_LEN(cases));
}

static void databases_become_port_checks(void **state UNUSED)
{
	static const struct {
		const char *type, *connection, *target;
	} rows[] = {
		{"postgres", "postgres://me:hidden@db/shop?sslmode=require", "db:5432"},
		{"mysql", "mysql://me:a@hidden@[2001:db8::1]:3307/shop", "[2001:db8::1]:3307"},
		{"redis", "rediss://:hidden@db", "db:6379"},
		{"mongodb", "mongodb://me:hidden@db:27018,other:27019/shop", "db:27018"},
		{"sqlserver", "Password=hidden; server=tcp:db,1444;Database=shop", "db:1444"},
		{"sqlserver", "Data Source=db;Password=hidden", "db:1433"},
		{"sqlserver", "Server=db\\\\express;Password=hidden", NULL},
		{"mongodb", "mongodb+srv://me:hidden@db/shop", NULL},
		{"postgres", "postgres://me:a@hidden/b@db/shop", NULL},
		{"postgres", "postgres://me:hidden@%2Frun%2Fpostgresql/shop", NULL},
		{"postgres", "", NULL},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *text = mem_printf(
			BACKUP("{\"name\": \"a\", \"type\": \"%s\", \"databaseConnectionString\": \"%s\"}"),
			rows[i].type, rows[i].connection);
		struct ran r = import_text("uptime-kuma", text);

		assert_contains(r.err, rows[i].target ? "only the port" : "no host and port");
		if (rows[i].target)
			assert_contains(r.out, rows[i].target);
		assert_true(!strstr(r.out, "hidden") && !strstr(r.err, "hidden"));
		ran_free(&r);
		free(text);
	}
}

#define ONE(fields) "{\"id\": 2, \"name\": \"a\", \"interval\": 60, " fields "}"
#define SITE(more)  ONE("\"type\": \"http\", \"url\": \"https://www.example.com/\", " more)
#define STALE_HOST  "\"hostname\": \"example.net\", \"domainExpiryNotification\": true"

/* The form of Uptime Kuma keeps the values of the fields that it hides after a change of type. */
static void values_of_the_form_keep_their_meaning(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *settings, *monitors;
		const char *has, *lacks, *report; /* in the file, not in the file, in the report */
	} rows[] = {
		{"", ONE("\"type\": \"port\", \"hostname\": \"a\", \"port\": 443, \"upsideDown\": true, \"smtpSecurity\": \"secure\", \"expiryNotification\": true"),
			"port: closed", "tls", NULL},
		{"", ONE("\"type\": \"real-browser\", \"url\": \"https://www.example.com/\", " STALE_HOST),
			"registration: example.com", "example.net", NULL},
		{"", ONE("\"type\": \"redis\", \"databaseConnectionString\": \"redis://db\", " STALE_HOST), "db:6379", "registration", NULL},
		{"", ONE("\"type\": \"ntp\", " STALE_HOST), "example.net:123", "registration", NULL},
		{"", ONE("\"type\": \"smtp\", \"hostname\": \"a\", \"smtpSecurity\": \"secure\", \"expiryNotification\": true"),
			"certificate_days: {}", NULL, NULL},
		{"", ONE("\"type\": \"websocket-upgrade\", \"url\": \"wss://a/\", \"expiryNotification\": true"), "certificate_days: {}", NULL, NULL},
		{"\"tlsExpiryNotifyDays\": [], ", SITE("\"expiryNotification\": true"), "certificate_days: {}", NULL, NULL},
		{"\"domainExpiryNotifyDays\": [], ", SITE("\"domainExpiryNotification\": true"), NULL, "registration", NULL},
		{"", SITE("\"maxretries\": 99999, \"retryInterval\": 60"), "after: 7d", NULL, "at most 7 days"},
		{"", SITE("\"resendInterval\": 99999"), "remind: 30d", NULL, "at most 30 days"},
		{"", SITE("\"method\": \"POST\", \"body\": \" \\n\", \"httpBodyEncoding\": \"xml\""), NULL, "body", NULL},
		{"", "{\"id\": 1, \"name\": \"old\", \"type\": \"group\", \"active\": false}, " SITE("\"active\": true, \"parent\": 1"),
			"enabled: false", NULL, "its group is paused"},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *text =
			mem_printf("{%s\"monitorList\": [%s]}", rows[i].settings, rows[i].monitors);
		struct ran r = import_text("uptime-kuma", text);

		if ((rows[i].has && !strstr(r.out, rows[i].has)) ||
			(rows[i].lacks && strstr(r.out, rows[i].lacks)) ||
			(rows[i].report && !strstr(r.err, rows[i].report)))
			fail_msg("row %zu:\n%s%s", i, r.out, r.err);
		assert_applies(r.out);
		ran_free(&r);
		free(text);
	}
}

static void files_of_mariadb_get_advice(void **state UNUSED)
{
	static const char *const files[] = {"", "{\"type\": \"embedded-mariadb\"}",
		"{\"type\": \"mariadb\", \"hostname\": \"db\", \"password\": \"hidden\"}",
		"-- MySQL dump 10.13\nCREATE TABLE `monitor` (\n",
		"/*M!999999\\- enable the sandbox mode */\n-- MariaDB dump 10.19\n"};

	for (size_t i = 0; i < ARRAY_LEN(files); i++) {
		struct ran r = import_text("uptime-kuma", files[i]);

		assert_int_equal(r.status, CLI_USAGE);
		assert_contains(r.err, "copy its tables into an SQLite file");
		assert_null(strstr(r.err, "hidden"));
		ran_free(&r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(monitors_keep_their_meaning),
		cmocka_unit_test(databases_become_port_checks),
		cmocka_unit_test(values_of_the_form_keep_their_meaning),
		cmocka_unit_test(files_of_mariadb_get_advice)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
