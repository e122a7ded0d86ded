// SPDX-License-Identifier: MIT
#include "cli/client/pool.h"
#include "cli/client/client_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>

#define RETRY_AFTER_MAX_S 60

struct pool {
	struct client *client;
	CURLM *multi;
	int64_t timeout_ms;
};

struct transfer {
	struct client client; /* a copy with its own handle and `err`; it borrows the settings */
	struct curl_slist *headers;
	struct buf received;
	char *messages;
	size_t messages_bytes;
	void *arg;
};

struct pool *pool_new(struct client *client, int64_t timeout_ms)
{
	struct pool *pool = mem_alloc(sizeof(*pool));

	*pool = (struct pool){client, curl_multi_init(), timeout_ms};
	ensure(pool->multi != NULL);
	return pool;
}

void pool_free(struct pool *pool)
{
	curl_multi_cleanup(pool->multi);
	free(pool);
}

void pool_post(struct pool *pool, const char *path, const json_t *body, void *arg)
{
	struct transfer *t = mem_alloc(sizeof(*t));
	char *text = body ? dump_json(body, JSON_COMPACT) : mem_strdup("");
	CURL *curl = http_request_new(&(struct http_call){0});

	t->arg = arg;
	t->client = *pool->client;
	t->client.curl = curl;
	t->client.tls = (struct tls_owner){0};
	t->client.err = open_memstream(&t->messages, &t->messages_bytes);
	ensure(text && t->client.err);
	t->headers = curl_slist_append(
		client_prepare(&t->client, "POST", path), "Content-Type: application/json");
	client_collect(&t->client, &t->received);
	curl_easy_setopt(curl, CURLOPT_HTTPHEADER, t->headers);
	curl_easy_setopt(curl, CURLOPT_COPYPOSTFIELDS, text);
	curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)pool->timeout_ms);
	/* libcurl would send the request again if a reused connection broke. */
	curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, 1L);
	curl_easy_setopt(curl, CURLOPT_PRIVATE, t);
	ensure(curl_multi_add_handle(pool->multi, curl) == CURLM_OK);
	free(text);
}

static void finish(struct pool *pool, struct transfer *t, CURLcode code, struct pool_response *out)
{
	CURL *curl = t->client.curl;
	curl_off_t retry_s = 0;
	long sent_bytes = 0;

	*out = (struct pool_response){.arg = t->arg};
	out->status = client_finish(&t->client, code, &t->received, &out->body);
	if (out->status != -1 && out->status / 100 != 2)
		client_print_problem(&t->client, out->status, out->body);
	ensure(fclose(t->client.err) == 0);
	if (out->status / 100 != 2)
		out->error = client_one_line(t->messages);
	curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &sent_bytes);
	curl_easy_getinfo(curl, CURLINFO_RETRY_AFTER, &retry_s);
	out->sent = sent_bytes > 0;
	out->retry_after_ms =
		(retry_s < RETRY_AFTER_MAX_S ? retry_s : RETRY_AFTER_MAX_S) * SECOND_MS;
	curl_multi_remove_handle(pool->multi, curl);
	curl_easy_cleanup(curl);
	tls_owner_detach(&t->client.tls);
	curl_slist_free_all(t->headers);
	buf_clear(&t->received);
	free(t->messages);
	free(t);
}

bool pool_wait(struct pool *pool, int wait_ms, struct pool_response *out)
{
	char *transfer = NULL;
	CURLMsg *ended;
	int n;

	ensure(curl_multi_perform(pool->multi, &n) == CURLM_OK);
	if (!(ended = curl_multi_info_read(pool->multi, &n))) {
		ensure(curl_multi_poll(pool->multi, NULL, 0, wait_ms, NULL) == CURLM_OK);
		return false;
	}
	curl_easy_getinfo(ended->easy_handle, CURLINFO_PRIVATE, &transfer);
	finish(pool, (void *)transfer, ended->data.result, out);
	return true;
}
