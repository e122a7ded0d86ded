// SPDX-License-Identifier: MIT
#include "probe/browser/headers.h"

#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

/* ---- the extension */

/* Chromium derives the extension's id from this public key. Nothing is signed with it. */
#define PAGE "chrome-extension://fmagpgghcmndlifofabilphjjdpijibk/manifest.json"
static const char key[] =
	"MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEApvET5FglLA+dRAsjHmLdFMnZgPD1ci7KdbXtpKc02T2MjwhWVr5cDe"
	"tDkXUW4GTVfNwOZNpti8w/rFeI6R527IughzQkGmiVePE+xKw5pmuMa9eZGg2RRVe4f20cMKaG8mGLRPdiOMM3joD9eQ1HGSzq"
	"9b8LOjGjbq5Pp5vYpzb+ritLAGAaC5xvL3RWdUMx2X4C17IO530/iooYV3a5MZTBqG/vsZM2BAlbnkRmshMwTVYJDyu3kTDFTK"
	"BobbsQEhlFmUX/C8ve9PHCAIqlSrkknXHi95kSylX3xZ2+2J8fzqUQe8xd8ZixR8dTwvUE09xXtsnn/gM9S0HF5fkU9wIDAQAB";

char *headers_extension_new(void)
{
	const char *temporary = getenv("TMPDIR");
	char *directory = mem_printf("%s/headers.XXXXXX", temporary != NULL ? temporary : "/tmp");
	if (mkdtemp(directory) == NULL) {
		free(directory);
		return NULL;
	}
	char *path = mem_printf("%s/manifest.json", directory);
	json_t *manifest = json_pack("{si ss ss ss s[s] s[s]}", "manifest_version", 3, "name",
		"quorate", "version", "1", "key", key, "permissions", "declarativeNetRequest",
		"host_permissions", "<all_urls>");
	char *text = dump_json(manifest, 0);
	int status = file_replace_text(path, text, 0666, FILE_NO_SYNC), error = errno;
	free(text);
	json_decref(manifest);
	free(path);
	if (status == 0)
		return directory;
	headers_extension_free(directory);
	errno = error;
	return NULL;
}

void headers_extension_free(char *directory)
{
	if (directory == NULL)
		return;
	char *path = mem_printf("%s/manifest.json", directory);
	(void)unlink(path);
	(void)rmdir(directory);
	free(path);
	free(directory);
}

/* ---- rules */

enum priority { PRIORITY_HEADERS = 1, PRIORITY_NO_HEADERS, PRIORITY_BLOCK };

/* Takes ownership of ACTION and CONDITION. Without a list of types, a rule would not apply to the
 * main frame. */
static void add_rule(json_t *rules, enum priority priority, json_t *action, json_t *condition)
{
	json_object_set_new(condition, "resourceTypes",
		json_pack("[sssssssssssss]", "main_frame", "sub_frame", "stylesheet", "script",
			"image", "font", "object", "xmlhttprequest", "ping", "csp_report", "media",
			"websocket", "other"));
	json_array_append_new(
		rules, json_pack("{si si so so}", "id", (int)json_array_size(rules) + 1, "priority",
			       (int)priority, "action", action, "condition", condition));
}

/* Sends the headers to the URLs that begin with PREFIX and END, and to the WebSockets there. PREFIX
 * begins with "http". */
static void add_destination(json_t *rules, json_t *action, const char *prefix, char end)
{
	add_rule(rules, PRIORITY_HEADERS, json_incref(action),
		json_pack("{so}", "urlFilter", json_sprintf("|%s%c", prefix, end)));
	add_rule(rules, PRIORITY_HEADERS, json_incref(action),
		json_pack("{so}", "urlFilter", json_sprintf("|ws%s%c", prefix + 4, end)));
}

static void add_host(json_t *rules, json_t *action, const char *scheme, const char *host)
{
	char *prefix = strchr(host, ':') != NULL ? mem_printf("%s://[%s]", scheme, host)
						 : mem_printf("%s://%s", scheme, host);
	add_destination(rules, action, prefix, '/');
	add_destination(rules, action, prefix, ':');
	free(prefix);
}

static json_t *header_action(const struct browser_order *order)
{
	const struct browser_header *header = order->headers.item;
	json_t *list = json_array();
	for (size_t i = 0; i < order->headers.n; i++)
		json_array_append_new(list, json_pack("{ss ss ss}", "header", header[i].name,
						    "operation", "set", "value", header[i].value));
	return json_pack("{ss so}", "type", "modifyHeaders", "requestHeaders", list);
}

static json_t *rules_of(const struct browser_order *order)
{
	const struct browser_action *first = order->actions.item;
	bool is_https = url_scheme_is(first->url, "https");
	json_t *rules = json_array(), *action = header_action(order);
	for (size_t i = 0; i < order->secret_origins.n; i++)
		add_destination(rules, action, order->secret_origins.item[i], '/');
	for (size_t i = 0; i < order->credential_hosts.n; i++) {
		add_host(rules, action, "https", order->credential_hosts.item[i]);
		if (!is_https)
			add_host(rules, action, "http", order->credential_hosts.item[i]);
	}
	json_decref(action);
	/* The login in https://named.example:x@other.example/ only looks like a host and its
	 * port. */
	add_rule(rules, PRIORITY_NO_HEADERS, json_pack("{ss}", "type", "allow"),
		json_pack("{ss}", "regexFilter", "^[a-z]+://[^/]*@"));
	/* A plain target needs plain requests, so there the redirect itself is blocked. */
	add_rule(rules, PRIORITY_BLOCK, json_pack("{ss}", "type", "block"),
		is_https ? json_pack("{ss}", "urlFilter", "|http:")
			 : json_pack("{ss s[{ss s[s]}]}", "urlFilter", "|https:", "responseHeaders",
				   "header", "location", "values", "http:*"));
	return rules;
}

/* ---- the browser */

static bool open_page(struct driver *d, const char *url)
{
	json_t *result = driver_devtools(d, "Page.navigate", json_pack("{ss}", "url", url));
	bool is_open = result != NULL && *value_text(result, "errorText", "") == '\0';
	json_decref(result);
	return is_open;
}

/* Replaces all rules with TAKE. The first attempts may come before the extension has been
 * loaded. */
static int set_rules(struct driver *d, json_t *take)
{
	char *rules = dump_json(take, JSON_COMPACT);
	ensure(rules != NULL);
	char *script = mem_printf(
		"chrome.declarativeNetRequest.getSessionRules().then(old => chrome.declarativeNetRequest"
		".updateSessionRules({removeRuleIds: old.map(rule => rule.id), addRules: %s})).then(() => true, () => false)",
		rules);
	json_t *result = NULL;
	do {
		json_decref(result);
		result = open_page(d, PAGE) ? driver_devtools(d, "Runtime.evaluate",
						      json_pack("{ss sb}", "expression", script,
							      "awaitPromise", true))
					    : NULL;
	} while (!json_is_boolean(value_at(result, "result.value")) && driver_pause(d));
	bool is_set = json_is_true(value_at(result, "result.value"));
	json_decref(result);
	json_decref(take);
	free(script);
	free(rules);
	return is_set && open_page(d, "about:blank") ? 0 : -1;
}

int headers_start(struct driver *d, const struct browser_order *order)
{
	return set_rules(d, rules_of(order));
}

int headers_stop(struct driver *d)
{
	return set_rules(d, json_array());
}
