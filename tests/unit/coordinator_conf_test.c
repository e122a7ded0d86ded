// SPDX-License-Identifier: MIT
/* Mistakes in coordinator.yml are reported with their place, and without secrets. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/conf.h"
#include "proto/base/mem.h"
#include "proto/schema/yaml.h"

#include <string.h>

#define MAIL "channels: [{name: a, email: [a@example.com], from: b@example.com, server: m, "

static const struct {
	const char *yaml, *path, *message;
} mistakes[] = {
	{"store: postgresql://u:geheim@h/d", "store", "has a password"},
	{"cluster_address: h:1", "cluster_address", "needs a store that coordinators can share"},
	{"door: {listen: 127.0.0.1:1, tls_min: TLSv1.2}", "door.tls_min",
		"door.certificate, which is missing"},
	{"door: {listen: 127.0.0.1:1, former_ports: [1-2]}", "door.former_ports", "without ranges"},
	{"door: {listen: 127.0.0.1:1, proxy_protocol_from: [x]}", "door.proxy_protocol_from",
		"cannot be used"},
	{"channels: [{name: a, webhook: http://a/, formerly: [b]}, {name: b, webhook: http://b/}]",
		"channels[0].formerly", "'b' is the name of a channel"},
	{"channels: [{name: a, webhook: http://a/, format: mackerel, digest: 1m}]",
		"channels[0].digest", "one alert at a time"},
	{"channels: [{name: a, ntfy: https://a/b, token: geheim, token_file: /f}]",
		"channels[0].token_file", "token is given too"},
	{"channels: [{name: a, telegram: \"1:geheim\", to: \"@a b\"}]", "channels[0].to",
		"the id of a chat"},
	{MAIL "user: u, password: geheim, tls: none}]", "channels[0].tls",
		"would send the password unencrypted"},
	{MAIL "auth: plain}]", "channels[0].auth", "is for a login with a password"},
	{MAIL "user: u, password_file: /nonexistent/f}]", "channels[0].password_file",
		"/nonexistent/f"},
	{MAIL "user: u, password: geheim, oauth: microsoft, tenant: t, client_id: c, client_secret: geheim}]",
		"channels[0].oauth", "a password is also given"},
	{MAIL "user: u, oauth: google, service_account: s, private_key: geheim}]",
		"channels[0].private_key", "a private RSA key"},
};

static void each_mistake_is_named(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(mistakes); i++) {
		const char *text = mistakes[i].yaml;
		struct problems p = {0};
		struct coordinator_conf conf;
		struct yaml_error error;
		struct yaml_doc *doc;

		if (yaml_load_text("c.yml", text, strlen(text), &doc, &error) == -1)
			fail_msg("%s: %s", text, error.message);
		int rc = schema_decode(
			&coordinator_conf_schema, SCHEMA_STRICT, yaml_root(doc), &conf, &p);
		schema_clear(&coordinator_conf_schema, &conf);
		yaml_doc_free(doc);
		if (rc != -1 || p.total != 1 || strcmp(p.item[0].path, mistakes[i].path) != 0 ||
			!strstr(p.item[0].message, mistakes[i].message) ||
			strstr(p.item[0].message, "geheim"))
			fail_msg("%s\n%zu problems: %s: %s", text, p.total, p.item[0].path,
				p.item[0].message);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(each_mistake_is_named)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
