// SPDX-License-Identifier: MIT
#include "tests/unit/import_kit.h"

#define ENDPOINT(more) "endpoints:\n- name: shop\n  url: https://shop.example.com/\n" more
#define SHOP           "monitors:\n- name: shop\n  http: https://shop.example.com/\n"
#define STATUS         "  conditions: ['[STATUS] == 200']\n"
/* What the client of Gatus does by itself. */
#define CLIENT  "    http_version: '1.1'\n    compression: true\n"
#define REQUEST "  request:\n" CLIENT
/* What comes of a condition about the status alone. */
#define EXPECT_ONLY(status, more)                                                                  \
	"  expect:\n" more "    status: [" status "]\n    follow: 20\n    certificate_days: {}\n"  \
	"    allow_downgrade: true\n"
#define EXPECT(status, more) EXPECT_ONLY(status, more) REQUEST

static const struct import_case endpoints[] = {
	{ENDPOINT(STATUS), SHOP EXPECT("200", ""),
		{"Gatus: 1 found, 1 written\n", "none: nobody was notified"}},
	{ENDPOINT("  conditions: ['[STATUS] >= 200', '[STATUS] < 400', '[STATUS] != any(301, "
		  "302)']\n"),
		SHOP EXPECT("200-300, 303-399", ""), {0}},
	{ENDPOINT("  conditions: ['[STATUS] == pat(2*)']\n"), SHOP EXPECT("200-299", ""), {0}},
	{ENDPOINT("  conditions: ['[STATUS] == 200', '[BODY].status == UP', '[BODY].data[0].id == "
		  "3', "
		  "'[BODY].name == pat(jo*)', '[BODY].id == any(1, 2)', 'has([BODY].errors) == "
		  "false', "
		  "'[BODY].age < 9']\n"),
		SHOP EXPECT("200",
			"    json:\n    - pointer: /status\n      equals: UP\n    - pointer: "
			"/data/0/id\n"
			"      matches: ^3(\\.0+)?$\n    - pointer: /name\n      matches: (?s)^(?:jo.*)$\n"
			"    - pointer: /id\n      matches: (?s)^(?:1|2)$\n    - pointer: /errors\n"
			"      exists: false\n    - pointer: /age\n      less: 9.0\n"),
		{0}},
	{ENDPOINT("  conditions: ['[STATUS] == 200', '[BODY] == pat(*cart*)', '[BODY] != "
		  "pat(*err*)']\n"),
		SHOP EXPECT("200", "    body_contains: [cart]\n    body_not_contains: [err]\n"),
		{0}},
	/* Each condition decides whether the endpoint is healthy. */
	{ENDPOINT("  conditions: ['[RESPONSE_TIME] < 300', '[CERTIFICATE_EXPIRATION] > 49h']\n"),
		SHOP "  expect:\n    response_time:\n      critical: 300ms\n      counts_as: down\n"
		     "    certificate_days:\n      critical: 3\n      counts_as: down\n"
		     "    status: [100-999]\n    follow: 20\n    allow_downgrade: true\n" REQUEST,
		{0}},
	{ENDPOINT(
		 "  conditions: ['[STATUS] == 200', '[DOMAIN_EXPIRATION] > 720h', '[BODY].a == [BODY].b', 'nonsense']\n"),
		SHOP EXPECT("200",
			"") "- name: registration of example.com\n  registration: example.com\n"
			    "  expect:\n    registration_days:\n      critical: 30\n",
		{"a literal value in the condition", "expected: VALUE == VALUE"}},
	{ENDPOINT("  conditions: ['[STATUS] >= 200 && [STATUS] < 300 || [STATUS] == 404']\n"),
		SHOP EXPECT("200-299, 404", ""), {"Gatus has no && and ||"}},
	{ENDPOINT("  conditions: ['[STATUS] >= 300 && [STATUS] < 400']\n"),
		SHOP "  expect:\n    status: [300-399]\n    certificate_days: {}\n" REQUEST,
		{"redirects are not followed"}},
	/* Credentials follow the usual redirect of a domain, and the report names the option for others. */
	{"endpoints:\n- name: shop\n  url: https://example.com/\n  headers: {X-Team: web}\n" STATUS,
		NULL, {"request.credential_hosts"}},
	/* An endpoint that must not be reachable never becomes one that must be. */
	{ENDPOINT("  conditions: ['[CONNECTED] == false']\n"), "monitors: []\n",
		{"only a TCP port"}},
	{ENDPOINT("  conditions: ['[STATUS] == 0']\n"), "monitors: []\n",
		{"no HTTP status fulfils"}},
	{ENDPOINT("  conditions: ['[STATUS] < 400']\n"), SHOP EXPECT("100-399", ""),
		{"also hold when the connection fails"}},
	{ENDPOINT(STATUS
		 "  client:\n    proxy-url: 'http://me:hidden@proxy.example:3128'\n"
		 "    tls: {certificate-file: /a.pem, private-key-file: /a.key}\n"
		 "    oauth2: {token-url: 'https://a.example/t', client-id: me, client-secret: hidden, scopes: [a, b]}\n"),
		SHOP EXPECT_ONLY("200",
			"") "  request:\n    proxy: proxy-example-3128\n    client_certificate:\n      secret: shop-client-certificate\n"
			    "    auth:\n      token_url: https://a.example/t\n      user: me\n      password:\n        secret: shop-client-secret\n"
			    "      scope: a b\n" CLIENT,
		{"\"http://proxy.example:3128\"}", "/a.pem and /a.key"}},
	{ENDPOINT(STATUS "  client: {store-cookies: true}\n"), NULL,
		{"from one check to the next"}},
	/* The window belongs to the monitor that has got another name. */
	{ENDPOINT(STATUS
		 "- {name: shop, url: 'icmp://a.example', maintenance-windows: [{start: '04:00'}]}\n"),
		NULL, {"quorate maintenance add shop-2 "}},
	/* Failures in a row are time here. */
	{ENDPOINT("  interval: 30s\n" STATUS "  alerts:\n  - {type: slack, description: call Bob}\n"
		  "  - {type: email, failure-threshold: 5, success-threshold: 1, "
		  "minimum-reminder-interval: 1h}\n"),
		SHOP "  interval: 30s\n  memo: call Bob\n  alert:\n    after: 1m\n    remind: "
		     "1h\n" EXPECT("200", ""),
		{"3 failures in a row, and 1 success:"}},
	{"alerting: {slack: {default-alert: {failure-threshold: 2}}}\n" ENDPOINT(
		 STATUS "  alerts: [{type: slack}]\n"),
		SHOP "  alert:\n    after: 1m\n    recovered_after: 1m\n" EXPECT("200", ""), {0}},
	{ENDPOINT("  group: core\n  enabled: false\n  method: POST\n  graphql: true\n  body: '{ a "
		  "}'\n" STATUS
		  "  client: {timeout: 5s, insecure: true, ignore-redirect: true, tunnel: x}\n"),
		SHOP
		"  enabled: false\n  timeout: 5s\n  service: core\n  request:\n"
		"    headers:\n      Content-Type: application/json\n    body: '{\"query\":\"{ a }\"}'\n    method: POST\n"
		"    verify: false\n" CLIENT
		"  expect:\n    status: [200]\n    certificate_days: {}\n",
		{"client.tunnel\n      there are no tunnels"}},
	{"maintenance: {start: '23:00', duration: 1h, timezone: Asia/Tokyo, every: [Monday, "
	 "Friday]}\n" ENDPOINT(STATUS "  maintenance-windows: [{start: '04:00', duration: 30m}]\n"),
		SHOP EXPECT("200", ""),
		{"quorate maintenance add --org default --every monday,friday --at 23:00 --zone "
		 "Asia/Tokyo "
		 "--for 1h\n",
			"quorate maintenance add shop --every day --at 04:00 --zone UTC --for "
			"30m\n"}},
	{"endpoints:\n- {name: a, url: 'icmp://[2001:db8::1]', conditions: ['[CONNECTED] == true']}\n",
		"monitors:\n- name: a\n  ping: 2001:db8::1\n", {NULL}},
	/* Other kinds of targets. */
	{"endpoints:\n- {name: a, url: 'icmp://a.example', conditions: ['[CONNECTED] == true']}\n"
	 "- {name: b, url: 'tcp://b.example:25', conditions: ['[CONNECTED] == true']}\n"
	 "- {name: c, url: 'tls://c.example:636', conditions: ['[CERTIFICATE_EXPIRATION] > 48h']}\n"
	 "- {name: d, url: 'starttls://d.example:587', conditions: ['[CERTIFICATE_EXPIRATION] > "
	 "48h']}\n"
	 "- name: e\n  url: dns://192.0.2.53\n  conditions: ['[BODY] == 192.0.2.1', '[DNS_RCODE] == "
	 "NOERROR']\n"
	 "  dns: {query-name: example.com, query-type: A}\n"
	 "- {name: u, url: 'udp://u.example:5060', body: 'a\\b', conditions: ['[BODY] == "
	 "pat(*OK*)']}\n"
	 "- {name: s, url: 'udp://s.example:514', conditions: ['[CONNECTED] == true']}\n"
	 "- {name: w, url: 'wss://w.example/socket', body: 'hello', conditions: ['[BODY] == "
	 "pat(*hi*)']}\n"
	 "- {name: r, url: 'grpcs://r.example:443', conditions: ['[CONNECTED] == true']}\n"
	 "- {name: f, url: 'ssh://f.example', conditions: ['[CONNECTED] == true']}\n"
	 "external-endpoints: [{name: g, token: potato}]\nsuites: [{name: h}]\n",
		"monitors:\n- name: a\n  ping: a.example\n- name: b\n  tcp: b.example:25\n"
		"  request:\n    dialogue: []\n"
		"- name: c\n  tls: c.example:636\n  expect:\n    certificate_days:\n      "
		"critical: 2\n"
		"      counts_as: down\n"
		"- name: d\n  tls: d.example:587\n  request:\n    starttls: smtp\n  expect:\n"
		"    certificate_days:\n      critical: 2\n      counts_as: down\n"
		"- name: e\n  dns: example.com\n  request:\n    server: 192.0.2.53\n    record: A\n"
		"  expect:\n    answers:\n      all: [192.0.2.1]\n"
		"- name: u\n  udp: u.example:5060\n  request:\n    send: a\\\\b\n  expect:\n"
		"    body_contains: [OK]\n"
		"- name: s\n  udp: s.example:514\n  expect:\n    silence: true\n"
		"- name: w\n  websocket: wss://w.example/socket\n  request:\n    send: hello\n  "
		"expect:\n    body_contains: [hi]\n    certificate_days: {}\n"
		"- name: r\n  grpc: r.example:443\n  request:\n    tls: true\n  expect:\n    "
		"certificate_days: {}\n"
		"- name: f\n  tcp: f.example:22\n  request:\n    dialogue:\n    - expect_regex: SSH-\n"
		"- name: g\n  heartbeat: 30d\n",
		{"12 found, 11 written, 1 not possible", "Gatus accepts any silence", "in: h\n"}},
};

static void endpoints_keep_their_meaning(void **state UNUSED)
{
	check_imports("gatus", endpoints, ARRAY_LEN(endpoints));
}

static void variables_have_their_values(void **state UNUSED)
{
	setenv("SHOP_TOKEN", "hidden-4711", 1);
	unsetenv("SHOP_OTHER");
	struct ran r =
		import_text("gatus", ENDPOINT(STATUS "  headers: {Authorization: 'Bearer "
						     "${SHOP_TOKEN}', X-Cost: '5$$', X-Other: "
						     "$SHOP_OTHER}\n"));
	assert_int_equal(r.status, CLI_OK);
	assert_contains(r.out,
		"      Authorization:\n        secret: shop-authorization\n      X-Cost: 5$\n"
		"      X-Other: $SHOP_OTHER\n");
	assert_contains(r.err, "environment variables that are not set here");
	assert_lacks(r.err, "4711");
	assert_applies(r.out);
	ran_free(&r);
}

static void the_first_screen_names_unset_variables(void **state UNUSED)
{
	unsetenv("SHOP_URL");
	unsetenv("API_URL");
	struct ran r = import_text("gatus",
		"alerting: {slack: {webhook-url: '${NOT_IMPORTED}'}}\n"
		"endpoints: [{name: a, url: '${SHOP_URL}'}, {name: b, url: $API_URL}, {name: c, url: '${SHOP_URL}'}]");

	*strstr(r.err, "---- Details") = '\0';
	assert_contains(r.err, "These variables are not set: SHOP_URL, API_URL. ");
	ran_free(&r);
}

static void blocks_for_anchors_are_not_reported(void **state UNUSED)
{
	struct ran r = import_text("gatus",
		"shared: &shared {interval: 5m}\n"
		"nested: {checks: &checks ['[STATUS] == 200']}\n"
		"mistyped: {interval: 5m}\n"
		"endpoints: [&first {<<: *shared, name: a, url: 'http://a.example/', conditions: *checks}]");

	assert_contains(r.out, "interval: 5m");
	assert_lacks(r.err, "shared");
	assert_lacks(r.err, "nested");
	assert_contains(r.err, "  mistyped\n      unknown field");
	ran_free(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(endpoints_keep_their_meaning),
		cmocka_unit_test(variables_have_their_values),
		cmocka_unit_test(the_first_screen_names_unset_variables),
		cmocka_unit_test(blocks_for_anchors_are_not_reported),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
