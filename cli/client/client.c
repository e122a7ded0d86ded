// SPDX-License-Identifier: MIT
#include "cli/client/client_internal.h"

#include "proto/base/args.h"
#include "proto/base/dump.h"
#include "proto/base/text.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/percent.h"
#include "quorate/limits.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CONNECT_TIMEOUT_MS 5000L
#define REQUEST_TIMEOUT_MS 60000L
#define STREAM_SILENCE_MS  50000 /* the coordinator sends something every 15 s */

struct client *client_open(const struct client_options *options, FILE *err)
{
	struct client *c = mem_alloc(sizeof(*c));

	c->err = err;
	c->args = options->args;
	c->timeout_ms = REQUEST_TIMEOUT_MS;
	c->curl = http_request_new(&(struct http_call){0});
	if (client_load_url(c, options) == -1 || client_load_trust(c, options) == -1 ||
		client_load_key(c, options) == -1) {
		client_close(c);
		return NULL;
	}
	return c;
}

void client_set_timeout(struct client *c, long timeout_ms)
{
	c->timeout_ms = timeout_ms;
}

void client_close(struct client *c)
{
	if (!c)
		return;
	curl_easy_cleanup(c->curl);
	tls_owner_detach(&c->tls);
	mem_free_secret(c->key);
	free(c->key_from);
	free(c->url);
	free(c->base);
	free(c->socket);
	free(c->pins);
	free(c->ca);
	login_clear(&c->login);
	free(c);
}

const char *client_url(const struct client *c)
{
	return c->url;
}

void client_set_err(struct client *c, FILE *err)
{
	c->err = err;
}

char *client_one_line(const char *messages)
{
	static const char program[] = "quorate: ";
	char *line = mem_strdup(""), *clean;

	for (size_t n; *(messages += strspn(messages, " \n")); messages += n) {
		if (strncmp(messages, program, strlen(program)) == 0)
			messages += strlen(program);
		n = strcspn(messages, "\n");
		mem_append(&line, "%s%.*s", *line ? "; " : "", (int)n, messages);
	}
	clean = utf8_clean(line, strlen(line), strlen(line));
	free(line);
	return clean;
}

const char *client_problem(const struct client *c)
{
	return c->problem;
}

char *client_vpath(const char *format, va_list args)
{
	char *path = mem_strdup("");
	size_t parameter_at = 0;

	for (const char *p = format; *p; p++) {
		if (*p == '?' || *p == '&') {
			parameter_at = strlen(path);
			mem_append(&path, "%c", strchr(path, '?') ? '&' : '?');
		} else if (p[0] == '%' && p[1] == 's') {
			const char *value = va_arg(args, const char *);
			char *encoded = value ? percent_encode(value) : NULL;
			ensure(encoded || parameter_at > 0);
			if (encoded)
				mem_append(&path, "%s", encoded);
			else
				path[parameter_at] = '\0';
			free(encoded);
			p++;
		} else {
			mem_append(&path, "%c", *p);
		}
	}
	return path;
}

char *client_path(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *path = client_vpath(format, args);
	va_end(args);
	return path;
}

/* ---- a transfer */

static size_t write_body(char *data, size_t one, size_t n, void *arg)
{
	struct buf *body = arg;

	return buf_add(body, data, one * n) == 0 ? n : 0;
}

struct curl_slist *client_prepare(struct client *c, const char *method, const char *path)
{
	struct curl_slist *headers = NULL;
	char *url = mem_printf("%s%s", c->base, path);

	http_request_reset(c->curl, &(struct http_call){.url = url, .trusts_ca_directory = true});
	c->problem[0] = '\0';
	curl_easy_setopt(c->curl, CURLOPT_CUSTOMREQUEST, method);
	curl_easy_setopt(c->curl, CURLOPT_ERRORBUFFER, c->problem);
	curl_easy_setopt(c->curl, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_TIMEOUT_MS);
	curl_easy_setopt(c->curl, CURLOPT_DNS_CACHE_TIMEOUT, COORDINATOR_DNS_CACHE_S);
	client_set_trust(c);
	if (c->socket)
		curl_easy_setopt(c->curl, CURLOPT_UNIX_SOCKET_PATH, c->socket);
	if (c->local)
		curl_easy_setopt(c->curl, CURLOPT_PROXY, "");
	if (c->key) {
		char *authorization = mem_printf("Authorization: Bearer %s", c->key);
		headers = curl_slist_append(headers, authorization);
		mem_free_secret(authorization);
	}
	headers = curl_slist_append(headers, "Expect:");
	free(url);
	return headers;
}

/* The default URL was only a fallback for the local socket, so its error would mislead. */
static bool say_denied(const struct client *c)
{
	if (c->denied)
		client_say(c,
			"no permission to use %s; run this command with sudo, or use 'quorate login'",
			c->denied);
	return c->denied != NULL;
}

static void say_why_not(struct client *c, CURLcode code)
{
	const char *curl_says = c->problem[0] ? c->problem : curl_easy_strerror(code);
	long os_errno = 0;

	curl_easy_getinfo(c->curl, CURLINFO_OS_ERRNO, &os_errno);
	if (client_report_untrusted(c, code, curl_says) ||
		(code != CURLE_OPERATION_TIMEDOUT && code != CURLE_WRITE_ERROR && say_denied(c)))
		return;
	if (code == CURLE_COULDNT_CONNECT && c->socket && access(c->socket, F_OK) == -1 &&
		errno == EACCES)
		client_say(c,
			"no permission to reach %s; run this as root or as the coordinator's user",
			c->socket);
	else if (code == CURLE_COULDNT_CONNECT && c->socket && access(c->socket, F_OK) == -1)
		client_say(c,
			"the socket %s does not exist: is quorate-coordinator running here? (--url or QUORATE_URL sets its address)",
			c->socket);
	else if (code == CURLE_COULDNT_CONNECT && c->socket && access(c->socket, W_OK) == -1)
		client_say(c,
			"no permission to use %s; run this as root or as the coordinator's user",
			c->socket);
	else if (code == CURLE_COULDNT_CONNECT && os_errno == ECONNREFUSED)
		client_say(c,
			"nothing is listening at %s: is quorate-coordinator running? (--url or QUORATE_URL sets its address)",
			c->url);
	else if (code == CURLE_OPERATION_TIMEDOUT)
		client_say(c, "timeout waiting for a response from %s: %s", c->url, curl_says);
	else if (code == CURLE_WRITE_ERROR)
		client_say(c, "the response of %s is larger than this program accepts", c->url);
	else
		client_say(c, "cannot communicate with %s: %s", c->url, curl_says);
}

static int take_answer(struct client *c, long status, const struct buf *body, json_t **answer)
{
	json_error_t error;

	*answer = NULL;
	if (body->size_bytes == 0)
		return (int)status;
	*answer = json_loadb(body->data, body->size_bytes, JSON_DECODE_ANY, &error);
	if (*answer)
		return (int)status;
	if (!say_denied(c))
		client_say(c,
			"%s responded with status %ld and no JSON: is that a quorate coordinator?",
			c->url, status);
	return -1;
}

void client_collect(struct client *c, struct buf *body)
{
	buf_init(body, ANSWER_MAX_BYTES);
	curl_easy_setopt(c->curl, CURLOPT_WRITEFUNCTION, write_body);
	curl_easy_setopt(c->curl, CURLOPT_WRITEDATA, body);
}

int client_finish(struct client *c, CURLcode code, const struct buf *body, json_t **answer)
{
	long status = 0;

	if (code != CURLE_OK) {
		say_why_not(c, code);
		return -1;
	}
	curl_easy_getinfo(c->curl, CURLINFO_RESPONSE_CODE, &status);
	return take_answer(c, status, body, answer);
}

/* Performs the request that client_prepare() has set up. HEADERS is taken. */
static int perform(
	struct client *c, struct curl_slist *headers, const json_t *body, json_t **answer)
{
	char *text = NULL;
	struct buf got;
	int result = -1;

	*answer = NULL;
	client_collect(c, &got);
	if (body) {
		text = dump_json(body, JSON_COMPACT);
		ensure(text != NULL);
		if (strlen(text) > API_BODY_MAX_BYTES) {
			client_say(c,
				"the request has %zu bytes, and the coordinator accepts at most %d: split it",
				strlen(text), API_BODY_MAX_BYTES);
			goto out;
		}
		headers = curl_slist_append(headers, "Content-Type: application/json");
		curl_easy_setopt(c->curl, CURLOPT_POSTFIELDS, text);
	}
	curl_easy_setopt(c->curl, CURLOPT_TIMEOUT_MS, c->timeout_ms);
	curl_easy_setopt(c->curl, CURLOPT_HTTPHEADER, headers);
	result = client_finish(c, curl_easy_perform(c->curl), &got, answer);
out:
	curl_slist_free_all(headers);
	free(text);
	buf_clear(&got);
	return result;
}

int client_request(
	struct client *c, const char *method, const char *path, const json_t *body, json_t **answer)
{
	return perform(c, client_prepare(c, method, path), body, answer);
}

int client_last_status(const struct client *c)
{
	long status = 0;

	curl_easy_getinfo(c->curl, CURLINFO_RESPONSE_CODE, &status);
	return (int)status;
}

int client_download(struct client *c, const char *path, const char *type, struct buf *out)
{
	struct curl_slist *headers = client_prepare(c, "GET", path);
	const char *got = NULL;
	json_t *problem = NULL;
	long status = 0;

	client_collect(c, out);
	curl_easy_setopt(c->curl, CURLOPT_TIMEOUT_MS, c->timeout_ms);
	curl_easy_setopt(c->curl, CURLOPT_HTTPHEADER, headers);
	CURLcode code = curl_easy_perform(c->curl);
	curl_slist_free_all(headers);
	curl_easy_getinfo(c->curl, CURLINFO_RESPONSE_CODE, &status);
	curl_easy_getinfo(c->curl, CURLINFO_CONTENT_TYPE, &got);
	if (code == CURLE_OK && status == 200 && got && strcmp(got, type) == 0)
		return 0;
	if (client_finish(c, code, out, &problem) != -1)
		client_print_problem(c, (int)status, problem);
	json_decref(problem);
	return -1;
}

int client_replace(struct client *c, const char *path, const json_t *body, json_t **answer)
{
	struct curl_slist *headers;
	struct curl_header *etag;
	char *condition = NULL;

	/* A proxy that compresses marks the tag as weak, and If-Match would never match that. */
	if (curl_easy_header(c->curl, "ETag", 0, CURLH_HEADER, -1, &etag) == CURLHE_OK)
		condition = mem_printf("If-Match: %s", etag->value + strcspn(etag->value, "\""));
	headers = client_prepare(c, "PUT", path);
	if (condition)
		headers = curl_slist_append(headers, condition);
	free(condition);
	return perform(c, headers, body, answer);
}

static void say_unauthorized(const struct client *c)
{
	if (c->key)
		client_say(c, "the coordinator does not know the key from %s", c->key_from);
	else if (!say_denied(c))
		client_say(c,
			"an API key is required: save one with 'quorate login', set QUORATE_API_KEY, or name a file with "
			"--key-file or QUORATE_API_KEY_FILE; the first admin key is in admin.key in the coordinator's state directory (%s)",
			CLIENT_KEY_FILE);
}

/* The coordinator names a query parameter where the user has typed an option. */
static void print_detail(const struct client *c, const char *detail)
{
	char option[32];
	int end = 0;

	if (c->args && sscanf(detail, "query parameter %31[a-z_]:%n", option, &end) == 1 &&
		end > 0) {
		for (char *at = option; (at = strchr(at, '_'));)
			*at = '-';
		if (args_peek(c->args, option)) {
			fprintf(c->err, "--%s:", option);
			detail += end;
		}
	}
	text_print(c->err, detail);
}

/* Paths, methods and parameters are this program's own, so a coordinator of its version knows them. */
static bool is_unknown_request(int status, const char *detail)
{
	const char *start = status == 404   ? "there is no such path"
			    : status == 405 ? "method "
			    : status == 400 ? "unknown query parameter"
					    : NULL;

	return detail && start && strncmp(detail, start, strlen(start)) == 0;
}

void client_print_problem(struct client *c, int status, const json_t *answer)
{
	const json_t *errors = value_at(answer, "errors");
	const char *detail = value_text(answer, "detail", value_text(answer, "title", NULL));
	size_t i;
	json_t *one;

	if (status == 401) {
		say_unauthorized(c);
		return;
	}
	fputs("quorate: ", c->err);
	if (detail)
		print_detail(c, detail);
	else
		fprintf(c->err, "the coordinator responded with status %d", status);
	fputc('\n', c->err);
	if (is_unknown_request(status, detail))
		client_say(c,
			"the coordinator is probably older than this program, and needs an upgrade for this command; "
			"'quorate version' shows both versions");
	one = json_array_get(errors, 0); /* often the detail has it all */
	if (json_array_size(errors) == 1 && detail &&
		strstr(detail, value_text(one, "message", "?")))
		return;
	json_array_foreach (errors, i, one) {
		const char *path = value_text(one, "path", "");
		fputs("  ", c->err);
		text_print(c->err, path);
		fputs(*path ? ": " : "", c->err);
		text_print(c->err, value_text(one, "message", "?"));
		fputc('\n', c->err);
	}
}

int client_call(
	struct client *c, const char *method, const char *path, const json_t *body, json_t **answer)
{
	int status = client_request(c, method, path, body, answer);

	if (status == -1)
		return -1;
	if (status >= 200 && status <= 299)
		return 0;
	client_print_problem(c, status, *answer);
	json_decref(*answer);
	*answer = NULL;
	return -1;
}

int64_t client_wall_ms(const struct client *c)
{
	struct curl_header *date;
	time_t seconds = -1;

	if (curl_easy_header(c->curl, "Date", 0, CURLH_HEADER, -1, &date) == CURLHE_OK)
		seconds = curl_getdate(date->value, NULL);
	return seconds == -1 ? -1 : (int64_t)seconds * 1000;
}

int client_list(struct client *c, const char *path, size_t max, json_t **list)
{
	json_t *items = json_array(), *page = NULL;
	char *cursor = NULL;
	size_t i;
	json_t *item;

	*list = NULL;
	do {
		char *format = mem_printf("%s&cursor=%%s", path),
		     *full = client_path(format, cursor);
		int failed = client_call(c, "GET", full, NULL, &page);
		free(format);
		free(full);
		free(cursor);
		cursor = NULL;
		if (failed) {
			json_decref(items);
			return -1;
		}
		json_array_foreach (value_at(page, "items"), i, item) {
			if (max == 0 || json_array_size(items) < max)
				json_array_append(items, item);
		}
		bool more = json_array_size(value_at(page, "items")) > 0 &&
			    (max == 0 || json_array_size(items) < max);
		cursor = mem_strdup(more ? value_text(page, "next_cursor", NULL) : NULL);
		if (!cursor)
			*list = json_pack("{s:o, s:O?}", "items", items, "next_cursor",
				value_at(page, "next_cursor"));
		json_decref(page);
	} while (cursor);
	ensure(*list != NULL);
	return 0;
}

/* ---- the stream of events */

struct stream {
	struct client *client;
	struct sse *sse;
	const volatile sig_atomic_t *stop;
	void (*connected)(void *arg);
	void *arg;
	struct buf problem; /* the body of an answer that is no stream */
	bool started;
	int64_t heard_at_ms;
};

static size_t write_stream(char *data, size_t one, size_t n, void *arg)
{
	struct stream *s = arg;
	long status = 0;

	s->heard_at_ms = clock_now_ms();
	curl_easy_getinfo(s->client->curl, CURLINFO_RESPONSE_CODE, &status);
	if (status != 200)
		return buf_add(&s->problem, data, one * n) == 0 ? n : 0;
	if (!s->started)
		s->connected(s->arg);
	s->started = true;
	return sse_feed(s->sse, data, one * n) == 0 && !*s->stop ? n : 0;
}

/* Called about every second: a stream that has fallen silent has lost its other end without a word.
 */
static int watch_silence(void *arg, curl_off_t a UNUSED, curl_off_t b UNUSED, curl_off_t c UNUSED,
	curl_off_t d UNUSED)
{
	const struct stream *s = arg;

	return *s->stop || clock_now_ms() - s->heard_at_ms > STREAM_SILENCE_MS;
}

static enum stream_end end_stream(struct stream *s, CURLcode code)
{
	struct client *c = s->client;
	long status = 0;
	json_t *answer = NULL;

	if (*s->stop)
		return STREAM_STOPPED;
	if (client_report_untrusted(c, code, c->problem))
		return STREAM_REFUSED;
	curl_easy_getinfo(c->curl, CURLINFO_RESPONSE_CODE, &status);
	if (status >= 400 && status <= 499 && status != 429) {
		answer = json_loadb(buf_text(&s->problem), s->problem.size_bytes, 0, NULL);
		client_print_problem(c, (int)status, answer);
		json_decref(answer);
		return STREAM_REFUSED;
	}
	if (code == CURLE_ABORTED_BY_CALLBACK)
		snprintf(c->problem, sizeof(c->problem), "no data was received for %d s",
			STREAM_SILENCE_MS / 1000);
	else if (code == CURLE_OK && status != 200)
		snprintf(c->problem, sizeof(c->problem),
			"the coordinator responded with status %ld", status);
	else if (code == CURLE_OK || code == CURLE_PARTIAL_FILE || code == CURLE_RECV_ERROR ||
		 code == CURLE_GOT_NOTHING)
		snprintf(c->problem, sizeof(c->problem), "it closed the connection");
	else if (code == CURLE_COULDNT_CONNECT && c->socket) /* libcurl would name a TCP port */
		snprintf(c->problem, sizeof(c->problem), "%s",
			access(c->socket, W_OK) == -1 && errno == EACCES
				? "no permission to use the socket"
				: "quorate-coordinator is not running");
	else if (!c->problem[0])
		snprintf(c->problem, sizeof(c->problem), "%s", curl_easy_strerror(code));
	return STREAM_LOST;
}

enum stream_end client_stream(struct client *c, const char *path, struct sse *sse,
	const volatile sig_atomic_t *stop, void (*connected)(void *arg), void *arg)
{
	struct stream s = {
		.client = c, .sse = sse, .stop = stop, .connected = connected, .arg = arg};
	struct curl_slist *headers = client_prepare(c, "GET", path);
	enum stream_end end;

	s.heard_at_ms = clock_now_ms();
	buf_init(&s.problem, 65536);
	sse_reset(sse);
	headers = curl_slist_append(headers, "Accept: text/event-stream");
	if (sse->id[0]) {
		char *last = mem_printf("Last-Event-ID: %s", sse->id);
		headers = curl_slist_append(headers, last);
		free(last);
	}
	curl_easy_setopt(c->curl, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(c->curl, CURLOPT_NOPROGRESS, 0L);
	curl_easy_setopt(c->curl, CURLOPT_XFERINFOFUNCTION, watch_silence);
	curl_easy_setopt(c->curl, CURLOPT_XFERINFODATA, &s);
	curl_easy_setopt(c->curl, CURLOPT_WRITEFUNCTION, write_stream);
	curl_easy_setopt(c->curl, CURLOPT_WRITEDATA, &s);
	end = end_stream(&s, curl_easy_perform(c->curl));
	curl_slist_free_all(headers);
	buf_clear(&s.problem);
	return end;
}
