// SPDX-License-Identifier: MIT
#include "cli/import/zabbix_rpc.h"

#include "cli/import/import_internal.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define HOSTS_PER_REQUEST 100
#define IDS_PER_REQUEST   1000
#define RESPONSE_MAX_MIB  64
#define TOTAL_MAX_MIB     512
#define TIMEOUT_S         300L
#define CONNECT_TIMEOUT_S 15L
#define BEARER_SINCE      702
#define ENDPOINT          "api_jsonrpc.php"

/* ---- requests */

void zabbix_rpc_fail(struct zabbix_rpc *s, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	if (!s->error)
		s->error = mem_vprintf(format, args);
	va_end(args);
}

/* Returns the parsed response, a new reference, or NULL. */
static json_t *post(struct zabbix_rpc *s, const char *body, bool has_bearer)
{
	struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json-rpc");
	struct http_response response = {0};
	const char *location = NULL;
	json_t *document = NULL;
	long status = 0;

	buf_init(&response.body, (size_t)RESPONSE_MAX_MIB << 20);
	http_request_reset(s->curl, &(struct http_call){.url = s->url,
					    .ca_file = s->server->ca_file,
					    .trusts_ca_directory = true,
					    .headers = headers,
					    .body = body,
					    .response = &response});
	CURL_SET(s->curl, TIMEOUT, TIMEOUT_S);
	CURL_SET(s->curl, CONNECTTIMEOUT, CONNECT_TIMEOUT_S);
	if (has_bearer) {
		CURL_SET(s->curl, HTTPAUTH, CURLAUTH_BEARER);
		CURL_SET(s->curl, XOAUTH2_BEARER, s->server->token);
	}
	CURLcode code = curl_easy_perform(s->curl);

	curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, &status);
	curl_easy_getinfo(s->curl, CURLINFO_REDIRECT_URL, &location);
	s->total_bytes += response.body.size_bytes;
	if (code == CURLE_WRITE_ERROR || s->total_bytes > (size_t)TOTAL_MAX_MIB << 20)
		zabbix_rpc_fail(s,
			"the responses are too large; accepted: %d MiB each and %d MiB in all. --group selects fewer hosts",
			RESPONSE_MAX_MIB, TOTAL_MAX_MIB);
	else if (code != CURLE_OK)
		zabbix_rpc_fail(s, "%s%s", http_response_error(&response, code),
			code == CURLE_PEER_FAILED_VERIFICATION ? "; --ca FILE names a private CA"
							       : "");
	else if (location)
		zabbix_rpc_fail(s,
			"it redirects to %s; the token is sent only to the URL that you name",
			location);
	else if (status != 200 || !(document = json_loads(buf_text(&response.body), 0, NULL)))
		zabbix_rpc_fail(s,
			"status %ld without a response of the API; accepted: the URL of Zabbix's frontend, such as https://HOST/zabbix/",
			status);
	buf_clear(&response.body);
	curl_slist_free_all(headers);
	return document;
}

json_t *zabbix_rpc_call(struct zabbix_rpc *s, const char *method, json_t *parameters)
{
	/* Apache withholds the header from PHP by default, but version 7.2 has no other way. */
	bool has_bearer = s->version >= BEARER_SINCE;
	json_t *request = json_pack("{s:s, s:i, s:s, s:o}", "jsonrpc", "2.0", "id", 1, "method",
		method, "params", parameters);

	if (s->version > 0 && !has_bearer)
		json_object_set_new(request, "auth", json_string(s->server->token));
	char *body = dump_json(request, JSON_COMPACT);
	json_t *response = s->error ? NULL : post(s, body, has_bearer),
	       *result = json_incref(json_object_get(response, "result"));

	if (!result)
		zabbix_rpc_fail(s, "%s: %s", method,
			value_text(response, "error.data", "the response has no result"));
	mem_free_secret(body);
	json_decref(request);
	json_decref(response);
	return result;
}

json_t *zabbix_rpc_parameters(const char *parameters)
{
	char *text = mem_strdup(parameters);

	for (char *c = text; (c = strchr(c, '\''));)
		*c = '"';
	json_t *parsed = json_loads(text, 0, NULL);

	ensure(parsed);
	free(text);
	return parsed;
}

void zabbix_rpc_keep(struct zabbix_rpc *s, const char *name, json_t *result)
{
	json_array_extend(member_or_add(s->out, name, json_array), result);
	json_decref(result);
}

json_t *zabbix_rpc_get(struct zabbix_rpc *s, const struct zabbix_query *q, const json_t *ids)
{
	size_t step = text_same(q->selector, "hostids") ? HOSTS_PER_REQUEST : IDS_PER_REQUEST;
	json_t *all = json_array();

	for (size_t first = 0; first < json_array_size(ids) && !s->error; first += step) {
		json_t *parameters = zabbix_rpc_parameters(q->parameters), *some = json_array();

		for (size_t i = first; i < first + step; i++)
			json_array_append(some, json_array_get(ids, i));
		json_object_set_new(q->is_filter ? member_or_add(parameters, "filter", json_object)
						 : parameters,
			q->selector, some);
		json_t *result = zabbix_rpc_call(s, q->method, parameters);

		json_array_extend(all, result);
		json_decref(result);
	}
	return all;
}

/* ---- access */

static void read_version(struct zabbix_rpc *s)
{
	json_t *version = zabbix_rpc_call(s, "apiinfo.version", json_object());
	const char *text = value_text(version, "", "");
	char *end;
	long major = strtol(text, &end, 10), minor = *end == '.' ? strtol(end + 1, NULL, 10) : 0;

	if (major < 6 || major > 99 || minor < 0 || minor > 99)
		zabbix_rpc_fail(s,
			"this is Zabbix %s; accepted: 6.0 or newer. An older version can export its hosts",
			text);
	else
		s->version = (int)(major * 100 + minor);
	json_decref(version);
}

/* Only a Super admin may read the settings of authentication. */
static void require_super_admin(struct zabbix_rpc *s)
{
	if (s->error)
		return;
	json_decref(zabbix_rpc_call(s, "authentication.get",
		zabbix_rpc_parameters("{'output':['authentication_type']}")));
	if (s->error)
		mem_append(&s->error,
			" The token must be that of a Super admin, because the API omits what others may not see.");
	if (s->error && s->version >= BEARER_SINCE)
		mem_append(&s->error,
			" If it is, the web server may drop the header Authorization; Apache needs 'CGIPassAuth On'.");
}

/* The frontend's URL, or that of one of its pages, becomes that of the API. The caller frees it. */
static char *endpoint_of(const char *url)
{
	size_t n = strcspn(url, "?#");

	if (n > 4 && strncmp(url + n - 4, ".php", 4) == 0)
		while (url[n - 1] != '/')
			n--;
	return mem_printf("%.*s%s" ENDPOINT, (int)n, url, url[n - 1] == '/' ? "" : "/");
}

void zabbix_rpc_open(struct zabbix_rpc *s, const struct import_server *server)
{
	*s = (struct zabbix_rpc){
		.server = server, .url = endpoint_of(server->url), .out = json_object()};
	s->curl = http_request_new(&(struct http_call){.url = s->url});
	read_version(s);
	require_super_admin(s);
}

json_t *zabbix_rpc_close(struct zabbix_rpc *s, FILE *err)
{
	json_t *responses = s->error ? NULL : json_incref(s->out);

	if (s->error) {
		char *message = mem_printf("%s: %s", s->url, s->error),
		     *safe = import_without_keys(message);

		text_print(err, safe);
		fputc('\n', err);
		free(message);
		free(safe);
	}
	curl_easy_cleanup(s->curl);
	json_decref(s->out);
	free(s->error);
	free(s->url);
	return responses;
}
