// SPDX-License-Identifier: MIT
/* http_sd: the targets are the response to a GET. */
#include "cli/discover/reader.h"

#include "proto/base/credential_file.h"
#include "proto/base/file.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"
#include "proto/http_request.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#define REDIRECTS_MAX   5L
#define ETAG_MAX_BYTES  512
#define TOKEN_MAX_BYTES 8192

struct http_sd_response {
	struct text *text;
	char etag[ETAG_MAX_BYTES + 1];
	bool too_large;
};

static size_t write_cb(char *data, size_t one, size_t n, void *arg)
{
	struct http_sd_response *a = arg;

	a->too_large = buf_add(&a->text->content, data, one * n) == -1;
	return a->too_large ? 0 : n;
}

/* Keeps the ETag of the last response; each redirect begins another one. */
static size_t header_cb(char *line, size_t one, size_t n, void *arg)
{
	struct http_sd_response *a = arg;
	size_t size = one * n;

	if (size > 5 && strncasecmp(line, "HTTP/", 5) == 0)
		a->etag[0] = '\0';
	if (size > 5 && size < ETAG_MAX_BYTES && strncasecmp(line, "ETag:", 5) == 0) {
		size_t begin = 5;
		while (begin < size && line[begin] == ' ')
			begin++;
		while (size > begin && strchr("\r\n ", line[size - 1]))
			size--;
		snprintf(a->etag, sizeof(a->etag), "%.*s", (int)(size - begin), line + begin);
	}
	return one * n;
}

static int read_token(
	const char *path, char token[INPUT_ROOM(TOKEN_MAX_BYTES)], char why[DISCOVER_WHY_SIZE])
{
	const size_t room = INPUT_ROOM(TOKEN_MAX_BYTES);
	struct credential_file file;
	struct stat st;
	const char *wrong = "it is empty";
	char cause[DISCOVER_WHY_SIZE];
	ssize_t n;
	int fd;

	credential_file_find(&file, path);
	fd = open(file.path, O_RDONLY | O_CLOEXEC);
	if (fd == -1)
		return reader_fail(why, "cannot open token_file %s",
			permission_explain_file(cause, sizeof(cause), path, errno));
	if (fstat(fd, &st) == 0 && (st.st_mode & file.forbidden)) {
		close(fd);
		return reader_fail(why, "token_file %s",
			permission_explain_shared(cause, sizeof(cause), path, &st));
	}
	n = file_read_secret(fd, token, room - 1);
	close(fd);
	n = n > 0 ? input_decode_secret(token, (size_t)n, room, &wrong) : -1;
	if (n <= 0 || strpbrk(token, "\r\n"))
		return reader_fail(why, "token_file %s has no token: %s", path,
			n > 0 ? "it has several lines" : wrong);
	return 0;
}

/* Returns the headers, which the caller frees. */
static struct curl_slist *set_request_options(CURL *curl, const struct discover_source *source,
	const char *etag, struct http_sd_response *a)
{
	struct curl_slist *headers = curl_slist_append(NULL, "Accept: application/json");
	char *condition = etag ? mem_printf("If-None-Match: %s", etag) : NULL;

	if (condition)
		headers = curl_slist_append(headers, condition);
	free(condition);
	curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(curl, CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
	curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 1L);
	curl_easy_setopt(curl, CURLOPT_MAXREDIRS, REDIRECTS_MAX);
	curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "");
	curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)source->timeout_ms);
	curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, write_cb);
	curl_easy_setopt(curl, CURLOPT_WRITEDATA, a);
	curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, header_cb);
	curl_easy_setopt(curl, CURLOPT_HEADERDATA, a);
	return headers;
}

static int handle_http_response(long status, const struct http_sd_response *a,
	struct reader_cache *memory, char why[DISCOVER_WHY_SIZE])
{
	if (status == 304 && memory->body) {
		buf_reset(&a->text->content);
		ensure(buf_add(&a->text->content, memory->body, strlen(memory->body)) == 0);
		return 0;
	}
	if (status != 200)
		return reader_fail(
			why, "%s responded with status %ld; accepted: 200", a->text->name, status);
	reader_cache_clear(memory);
	if (a->etag[0]) {
		memory->etag = mem_strdup(a->etag);
		memory->body = mem_strdup(buf_text(&a->text->content));
	}
	return 0;
}

static int get(CURL *curl, const struct http_sd_response *a, struct reader_cache *memory,
	char why[DISCOVER_WHY_SIZE])
{
	char problem[CURL_ERROR_SIZE] = "";
	long status = 0;
	CURLcode code;

	curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, problem);
	code = curl_easy_perform(curl);
	curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, NULL);
	if (a->too_large)
		return reader_too_large(why, a->text->name);
	if (code != CURLE_OK)
		return reader_fail(why, "%s: %s", a->text->name,
			*problem ? problem : curl_easy_strerror(code));
	curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
	return handle_http_response(status, a, memory, why);
}

int reader_http(const struct discover_source *source, struct reader_cache *memory,
	struct texts *out, char why[DISCOVER_WHY_SIZE])
{
	char token[INPUT_ROOM(TOKEN_MAX_BYTES)];
	struct http_sd_response a = {.text = texts_add(out, source->http_sd)};
	CURL *curl = http_request_new(
		&(struct http_call){.url = source->http_sd, .trusts_ca_directory = true});
	struct curl_slist *headers =
		set_request_options(curl, source, memory->body ? memory->etag : NULL, &a);
	int result = 0;

	if (source->token_file)
		result = read_token(source->token_file, token, why);
	if (result == 0 && source->token_file) {
		curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
		curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, token);
	}
	if (result == 0)
		result = get(curl, &a, memory, why);
	explicit_bzero(token, sizeof(token));
	curl_easy_cleanup(curl);
	curl_slist_free_all(headers);
	texts_end(out);
	return result;
}
