// SPDX-License-Identifier: MIT
#include "tests/unit/import_kit.h"

#define HOST(more)                                                                                 \
	"zabbix_export:\n  version: '7.0'\n  hosts:\n  - host: shop\n    interfaces: [{useip: "    \
	"'NO', "                                                                                   \
	"dns: shop.example.com}]\n" more
#define WRITTEN(name) "- name: '" name "'\n"

static const struct import_case cases[] = {
	/* What Zabbix does without being told: no certificate is verified, and any status is right. */
	{HOST("    httptests:\n    - name: Web\n      steps: [{name: Home, url: "
	      "'https://shop.example.com/'}]\n"),
		"monitors:\n" WRITTEN(
			"shop: Web") "  http: https://shop.example.com/\n  timeout: 15s\n"
				     "  service: shop\n  expect:\n    follow: 10\n    status: "
				     "[100-999]\n    certificate_days: {}\n    allow_downgrade: true\n  request:\n    "
				     "cookies: true\n    verify: false\n    compression: true\n",
		{"Zabbix: 1 found, 1 written\n", "certificates are not verified"}},
	{HOST("    macros: [{macro: '{$URL}', value: 'http://shop.example.com'}, {macro: '{$PW}', "
	      "type: "
	      "SECRET_TEXT}]\n    httptests:\n    - name: Web\n      delay: 2m\n      "
	      "authentication: BASIC\n"
	      "      http_user: me\n      http_password: '{$PW}'\n      status: DISABLED\n      "
	      "steps:\n"
	      "      - {name: Home, url: '{$URL}/', required: 'a|b', status_codes: '200,301-302'}\n"
	      "      - {name: Pay, url: '{$URL}/pay', posts: [{name: n, value: 'a b'}], "
	      "query_fields: [{name: "
	      "q, value: '1'}], follow_redirects: 'NO', timeout: 5s}\n"),
		"monitors:\n"
		"- name: 'shop: Web'\n"
		"  journey: http://shop.example.com/\n"
		"  enabled: false\n"
		"  interval: 2m\n"
		"  timeout: 20s\n"
		"  service: shop\n"
		"  expect:\n"
		"    allow_downgrade: true\n"
		"    certificate_days: {}\n"
		"  steps:\n"
		"  - name: Home\n"
		"    url: http://shop.example.com/\n"
		"    expect:\n"
		"      status: ['200', 301-302]\n"
		"      follow: 10\n"
		"      body_regex: [a|b]\n"
		"  - name: Pay\n"
		"    url: http://shop.example.com/pay?q=1\n"
		"    method: POST\n"
		"    form:\n"
		"      n: a b\n"
		"    expect:\n"
		"      status: [100-999]\n"
		"      follow: 0\n"
		"  request:\n"
		"    auth:\n"
		"      user: me\n"
		"      password:\n"
		"        secret: shop-web-password\n"
		"    verify: false\n"
		"    compression: true\n",
		{"a journey has one timeout", "not in the input"}},
	{HOST("    httptests:\n    - name: Web\n      authentication: BASIC\n      http_user: me\n"
	      "      http_password: open-sesame\n      steps:\n"
	      "      - {name: Home, url: 'https://shop.example.com/'}\n"
	      "      - {name: Pay, url: 'https://pay.example.com/'}\n"),
		NULL, {"the hosts of all steps get the login"}},
	{HOST("    items:\n    - {name: SMTP, type: SIMPLE, key: 'net.tcp.service[smtp,,587]', "
	      "delay: 30s}\n"
	      "    - {name: Web, type: SIMPLE, key: 'net.tcp.service[\"https\",192.0.2.1]', delay: "
	      "'60'}\n"
	      "    - {name: Ping, type: SIMPLE, key: 'icmpping[,4,500]'}\n"
	      "    - {name: Loss, type: SIMPLE, key: icmppingloss}\n"
	      "    - {name: NTP, type: SIMPLE, key: 'net.udp.service[ntp]'}\n"
	      "    - {name: CPU, key: system.cpu.load}\n"),
		"monitors:\n"
		"- name: 'shop: SMTP'\n"
		"  tcp: shop.example.com:587\n"
		"  interval: 30s\n"
		"  timeout: 10s\n"
		"  service: shop\n"
		"  request:\n"
		"    dialogue:\n"
		"    - expect_regex: ^220\n"
		"- name: 'shop: Web'\n"
		"  http: https://192.0.2.1:443/\n"
		"  interval: 1m\n"
		"  service: shop\n"
		"  request:\n"
		"    method: HEAD\n"
		"    verify: false\n"
		"    compression: true\n"
		"  expect:\n"
		"    status: [100-999]\n"
		"    certificate_days: {}\n"
		"- name: 'shop: Ping'\n"
		"  ping: shop.example.com\n"
		"  service: shop\n"
		"  request:\n"
		"    packets: 4\n"
		"    packet_interval: 500ms\n"
		"- name: 'shop: NTP'\n"
		"  ntp: shop.example.com:123\n"
		"  service: shop\n",
		{"5 found, 4 written, 1 not possible", "items.type: ZABBIX_PASSIVE\n",
			"the host's other ping monitor measures it"}},
	/* The parameters after the target are retries and a backoff, not packets and their gap. */
	{HOST("    items:\n"
	      "    - {name: A, type: SIMPLE, key: 'icmppingretry[192.0.2.1,3,2,64]'}\n"
	      "    - {name: B, type: SIMPLE, key: 'icmppingretry[192.0.2.2,0]'}\n"
	      "    - {name: C, type: SIMPLE, key: icmppingretry}\n"),
		"monitors:\n"
		"- name: 'shop: A'\n  ping: 192.0.2.1\n  service: shop\n  request:\n    packets: 4\n    size: 64\n"
		"- name: 'shop: B'\n  ping: 192.0.2.2\n  service: shop\n  request:\n    packets: 1\n"
		"- name: 'shop: C'\n  ping: shop.example.com\n  service: shop\n  request:\n    packets: 2\n",
		{"without a backoff"}},
	/* A disabled item must not pause the monitor of an enabled one. */
	{HOST("    items:\n"
	      "    - {name: Loss, type: SIMPLE, key: icmppingloss, status: DISABLED}\n"
	      "    - {name: Ping, type: SIMPLE, key: icmpping}\n"),
		"monitors:\n"
		"- name: 'shop: Loss'\n"
		"  ping: shop.example.com\n"
		"  enabled: false\n"
		"  service: shop\n"
		"- name: 'shop: Ping'\n"
		"  ping: shop.example.com\n"
		"  service: shop\n",
		{"2 found, 2 written"}},
	/* Triggers say what a problem is. The template is linked through another one. */
	{HOST("    templates: [{name: Base}]\n"
	      "    items:\n"
	      "    - name: DB\n"
	      "      type: SIMPLE\n"
	      "      key: 'net.tcp.service[tcp,,5432]'\n"
	      "      triggers:\n"
	      "      - expression: 'last(/shop/net.tcp.service[tcp,,5432])=1'\n"
	      "      - expression: 'nodata(/shop/net.tcp.service[tcp,,5432],5m)=1'\n"
	      "  templates:\n"
	      "  - {template: Base, templates: [{name: ICMP}]}\n"
	      "  - template: ICMP\n"
	      "    macros: [{macro: '{$LOSS}', value: '20'}]\n"
	      "    items:\n"
	      "    - name: Ping\n"
	      "      type: SIMPLE\n"
	      "      key: icmpping\n"
	      "      triggers: [{expression: 'max(/ICMP/icmpping,#3)=0'}]\n"
	      "    - name: Loss\n"
	      "      type: SIMPLE\n"
	      "      key: icmppingloss\n"
	      "      triggers:\n"
	      "      - expression: >-\n"
	      "          min(/ICMP/icmppingloss,5m)>{$LOSS} and min(/ICMP/icmppingloss,5m)<100\n"
	      "    - name: Time\n"
	      "      type: SIMPLE\n"
	      "      key: icmppingsec\n"
	      "      triggers: [{expression: '{avg(5m)}>0.15', priority: HIGH}]\n"),
		"monitors:\n"
		"- name: 'shop: DB'\n"
		"  tcp: shop.example.com:5432\n"
		"  service: shop\n"
		"  labels:\n"
		"    zabbix-severity: not-classified\n"
		"  expect:\n"
		"    port: closed\n"
		"- name: 'shop: Ping'\n"
		"  ping: shop.example.com\n"
		"  service: shop\n"
		"  labels:\n"
		"    zabbix-severity: not-classified\n"
		"  alert:\n"
		"    after: 2m\n"
		"  expect:\n"
		"    loss:\n"
		"      warning: 20%\n"
		"    rtt:\n"
		"      critical: 150ms\n",
		{"is not converted"}},
	/* Checks of a template are checks of the host. */
	{HOST("    templates: [{name: ICMP}, {name: Linux}]\n") "  templates:\n  - template: "
								"ICMP\n    items: "
								"[{name: Ping, type: SIMPLE, key: "
								"icmpping}]\n",
		"monitors:\n" WRITTEN("shop: Ping") "  ping: shop.example.com\n  service: shop\n",
		{"1 missing template: Linux"}},
};

static void checks_keep_their_meaning(void **state UNUSED)
{
	check_imports("zabbix", cases, ARRAY_LEN(cases));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(checks_keep_their_meaning)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
