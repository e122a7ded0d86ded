// SPDX-License-Identifier: MIT
#include "tests/unit/import_kit.h"

/* Both files in one: modules, and a job with one target. */
#define MODULE(target, module)                                                                     \
	"modules:\n  m: " module "\n", "scrape_configs:\n- job_name: j\n  params: {module: [m]}\n" \
				       "  static_configs: [{targets: ['" target "']}]\n"
#define SHOP "monitors:\n- name: shop.example.com\n  http: http://shop.example.com\n"

static const struct {
	const char *modules, *jobs, *wanted;
	const char *report[4];
} cases[] = {
	{MODULE("shop.example.com", "{prober: http, timeout: 5s}"),
		SHOP
		"  timeout: 5s\n  service: j\n  expect:\n    follow: 10\n    allow_downgrade: true\n  request:\n    "
		"cookies: true\n",
		{"blackbox_exporter: 1 found, 1 written\n"}},
	/* With HTTP/3, the exporter changes the scheme, and needs enable_http2: false. */
	{MODULE("http://shop.example.com/",
		 "{prober: http, http: {enable_http3: true, enable_http2: false, valid_http_versions: [HTTP/3.0], follow_redirects: false}}"),
		"monitors:\n- name: http://shop.example.com/\n  http: https://shop.example.com/\n  service: j\n"
		"  request:\n    http_version: '3'\n  expect:\n    status: [2xx]\n",
		{"http.enable_http3 -> request.http_version"}},
	/* 2xx is what the exporter wants, also of an answer that is no redirect. */
	{MODULE("shop.example.com", "{prober: http, http: {follow_redirects: false, method: POST, "
				    "body: '{}', headers: {Host: "
				    "a.example}}}"),
		SHOP "  service: j\n  request:\n    method: POST\n    body: '{}'\n    headers:\n   "
		     "   Host: "
		     "a.example\n  expect:\n    status: [2xx]\n",
		{0}},
	{MODULE("shop.example.com",
		 "{prober: http, http: {follow_redirects: false, valid_status_codes: [200, 404], "
		 "valid_http_versions: ['HTTP/1.1'], fail_if_body_matches_regexp: [down], "
		 "fail_if_body_not_matches_regexp: [a, b], fail_if_header_not_matches: [{header: "
		 "X-A, regexp: "
		 "'^1'}], fail_if_header_matches: [{header: Set-Cookie, allow_missing: true, "
		 "regexp: '.*'}]}}"),
		SHOP
		"  service: j\n  expect:\n    status: [200, 404]\n    http_version: '1.1'\n    "
		"body_not_regex: [down]\n    body_regex: [a, b]\n    headers:\n    - name: X-A\n   "
		"   "
		"matches: ^1\n    - name: Set-Cookie\n      absent: true\n",
		{0}},
	{MODULE("shop.example.com",
		 "{prober: http, http: {follow_redirects: false, preferred_ip_protocol: ip4, "
		 "ip_protocol_fallback: false, basic_auth: {username: me, password: hidden}, "
		 "proxy_url: "
		 "'http://p/', tls_config: {insecure_skip_verify: true, ca_file: /a.pem}, "
		 "fail_if_body_json_matches_cel: x}}"),
		SHOP
		"  service: j\n  request:\n    family: ipv4\n    auth:\n      user: me\n      "
		"password:\n"
		"        secret: shop-example-com-password\n    proxy: p\n    verify: false\n  expect:\n    "
		"status: [2xx]\n",
		{"http.proxy_url -> request.proxy\n", "http.tls_config.ca_file\n",
			"http.fail_if_body_json_matches_cel\n"}},
	{MODULE("mail.example.com:25", "{prober: tcp, tcp: {query_response: [{expect: '^220'}, "
				       "{send: \"EHLO a\\r\"}, {starttls: "
				       "true}], tls_config: {server_name: b.example}}}"),
		"monitors:\n- name: mail.example.com:25\n  tcp: mail.example.com:25\n  service: "
		"j\n  request:\n"
		"    dialogue:\n    - expect_regex: ^220\n    - send: \"EHLO a\\r\\n\"\n    - "
		"starttls: true\n"
		"    server_name: b.example\n",
		{0}},
	{MODULE("a.example:50051", "{prober: grpc, grpc: {service: shop.Cart, tls: true, "
				   "tls_config: {insecure_skip_verify: true}}}"),
		"monitors:\n- name: a.example:50051\n  grpc: a.example:50051\n  service: j\n  "
		"request:\n    grpc_service: shop.Cart\n    tls: true\n    verify: false\n  expect:\n    certificate_days: {}\n",
		{0}},
	{MODULE("a.example",
		 "{prober: icmp, icmp: {dont_fragment: true, payload_size: 100, ttl: 9}}"),
		"monitors:\n- name: a.example\n  ping: a.example\n  service: j\n  request:\n    "
		"df: true\n"
		"    size: 100\n    ttl: 9\n",
		{0}},
	{MODULE("192.0.2.53",
		 "{prober: dns, dns: {query_name: example.com, "
		 "transport_protocol: tcp, query_type: SOA, valid_rcodes: [NXDOMAIN]}}"),
		"monitors:\n- name: 192.0.2.53\n  dns: example.com\n  service: j\n  request:\n    "
		"server: "
		"192.0.2.53\n    transport: tcp\n    record: SOA\n  expect:\n    rcode: "
		"[NXDOMAIN]\n",
		{0}},
	{MODULE("a.example", "{prober: unix}"), "monitors: []\n",
		{"accepted: http, tcp, icmp, dns, grpc and websocket"}},
	/* Modules of the stock blackbox.yml. */
	{MODULE("db:5432",
		 "{prober: tcp, tcp: {query_response: [{send: !!binary AAAACATSFi8=}, {expect_bytes: S}, {starttls: true}]}}"),
		"monitors:\n- name: db:5432\n  tcp: db:5432\n  service: j\n  request:\n    starttls: postgres\n",
		{0}},
	{MODULE("pop:110", "{prober: tcp, tcp: {query_response: [{expect: '^+OK'}]}}"),
		"monitors:\n- name: pop:110\n  tcp: pop:110\n  service: j\n  request:\n    dialogue:\n    - expect_regex: ^\\+OK\n",
		{"is read as a plus sign"}},
	{MODULE("irc:6667",
		 "{prober: tcp, tcp: {query_response: [{expect: PING, send: 'PONG ${1}'}, {expect: '001'}]}}"),
		"monitors:\n- name: irc:6667\n  tcp: irc:6667\n  service: j\n  request:\n    dialogue:\n    - expect_regex: PING\n",
		{"the dialogue ends in row 1"}},
	{MODULE("ws://chat/", "{prober: websocket, retries: 1}"),
		"monitors:\n- name: ws://chat/\n  websocket: ws://chat/\n  service: j\n",
		{"unknown field"}},
};

/* Runs the import of two files. */
static struct ran import_two(const char *one, const char *two)
{
	char *a = file_with(one), *b = file_with(two);
	struct ran r = run("import", "blackbox", a, b);

	file_remove(a);
	file_remove(b);
	return r;
}

static void modules_keep_their_meaning(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct ran r = import_two(cases[i].modules, cases[i].jobs);
		if (r.status != CLI_OK)
			fail_msg("case %zu: %s", i, r.err);
		assert_imported(r.out, cases[i].wanted);
		for (const char *const *text = cases[i].report; *text; text++)
			assert_contains(r.err, *text);
		assert_lacks(r.err, "hidden");
		assert_applies(r.out);
		ran_free(&r);
	}
}

static void targets_come_from_files_too(void **state UNUSED)
{
	static const char modules[] = "modules: {http_2xx: {prober: http}, ping: {prober: icmp}}\n";
	struct ran r = import_two(modules, "[{\"targets\": [\"https://a.example/\", "
					   "\"https://me:hidden@b.example/?token=hidden\"], "
					   "\"labels\": {\"team\": \"web\", \"__x\": \"y\"}}, "
					   "{\"targets\": [\"c.example\"], \"labels\": "
					   "{\"__param_module\": \"ping\"}}]");
	assert_int_equal(r.status, CLI_OK);
	assert_contains(r.out, "- name: https://a.example/\n  http: https://a.example/\n  "
			       "labels:\n    team: web\n");
	assert_contains(r.out, "- name: https://b.example/?token=PUT-THE-KEY-HERE\n");
	assert_contains(r.out, "- name: c.example\n  ping: c.example\n");
	assert_lacks(r.out, "hidden");
	assert_lacks(r.err, "hidden");
	assert_applies(r.out);
	ran_free(&r);
	r = import_text("blackbox", modules);
	assert_int_equal(r.status, CLI_USAGE);
	assert_contains(
		r.err, "no target was found; accepted: blackbox.yml together with prometheus.yml");
	ran_free(&r);
}

static void jobs_give_interval_and_module(void **state UNUSED)
{
	struct ran r = import_two("modules: {m: {prober: icmp}}\n",
		"global: {scrape_interval: 15s}\nscrape_configs:\n"
		"- {job_name: a, params: {module: [m, lost]}, static_configs: [{targets: "
		"[a.example]}], "
		"scrape_timeout: 5s, relabel_configs: [{target_label: x}], file_sd_configs: "
		"[{files: [x.json]}]}\n"
		"- {job_name: node, static_configs: [{targets: ['db:9100']}]}\n");
	assert_string_equal(r.out,
		"monitors:\n- name: a.example\n  ping: a.example\n  interval: 15s\n"
		"  timeout: 5s\n  service: a\n");
	assert_contains(r.err, "its module is in none of the files");
	assert_contains(r.err, "not a job of blackbox_exporter");
	assert_contains(r.err, "1 source whose files were not given");
	assert_contains(r.err, "the job sets no __param_target");
	assert_applies(r.out);
	ran_free(&r);
}

static void relabeling_decides_the_target(void **state UNUSED)
{
	struct ran r = import_two("modules: {http_2xx: {prober: icmp}}\n",
		"scrape_configs:\n"
		"- {job_name: a, metrics_path: /probe, params: {target: [a.example]}, static_configs: [{targets: ['exporter:9115']}]}\n"
		"- {job_name: snmp, metrics_path: /snmp, params: {module: [http_2xx]}, static_configs: [{targets: [switch]}]}\n"
		"- job_name: b\n  metrics_path: /probe\n"
		"  static_configs: [{targets: ['B:9100', 'old:9100'], labels: {__x_team: web, tmp: x}}]\n"
		"  relabel_configs:\n"
		"  - {source_labels: [__address__], regex: 'old.*', action: drop}\n"
		"  - {source_labels: [__address__], modulus: 2, target_label: __shard, action: hashmod}\n"
		"  - {source_labels: [__shard], regex: 1, action: keep}\n"
		"  - {source_labels: [__address__], target_label: __host, action: lowercase}\n"
		"  - {source_labels: [__host], regex: '(.*):.*', replacement: '${1}.example', target_label: __param_target}\n"
		"  - {regex: '__x_(.*)', action: labelmap}\n"
		"  - {regex: tmp, action: labeldrop}\n");

	assert_string_equal(r.out,
		"monitors:\n- name: a.example\n  ping: a.example\n  service: a\n"
		"- name: b.example\n  ping: b.example\n  service: b\n  labels:\n    team: web\n");
	assert_contains(r.err, "rule 2 is not applied: the targets of all shards are imported");
	ran_free(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(modules_keep_their_meaning),
		cmocka_unit_test(targets_come_from_files_too),
		cmocka_unit_test(jobs_give_interval_and_module),
		cmocka_unit_test(relabeling_decides_the_target),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
