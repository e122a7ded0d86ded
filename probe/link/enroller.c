// SPDX-License-Identifier: MIT
#include "probe/link/enroller.h"

#include "probe/link/agent.h"
#include "probe/link/dial.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/http_request.h"

#include <stdlib.h>

#define RESPONSE_MAX_BYTES 16384
#define REQUEST_MS         (DIAL_MS + 5000)
#define LEAVE_MS           3000
#define WATCH_MS           5000 /* between tests whether the coordinator responds */
#define PAUSE_FIRST        3    /* indexes in the table of agent_backoff_ms(): 1 s to 16 s */
#define PAUSE_LAST         7

struct enroller {
	const struct enrolment *enrolment;
	struct enroller_hooks hooks;
	struct dial_config dial;
	char *password; /* of the proxy */
	struct curl_loop *cl;
	struct timer timer;
	size_t address; /* to be tried next, modulo their number */
	int failures;   /* since the last success */
	bool enrolled;  /* at least once, and not rejected since */

	/* The request in flight. */
	CURL *easy;
	struct curl_slist *scratch, *headers;
	char *body;
	struct http_response response;
};

/* ---- one request */

static const char *address(const struct enroller *en)
{
	const struct strings *all = &en->dial.coordinator->addresses;
	return all->item[en->address % all->n];
}

/* Takes ownership of BODY. */
static void request_begin(struct enroller *en, const char *path, json_t *body, int64_t timeout_ms)
{
	en->easy = curl_easy_init();
	en->body = dump_json(body, JSON_COMPACT);
	json_decref(body);
	ensure(en->easy && en->body);
	if (dial_set(en->easy, &en->dial, address(en), path, &en->scratch))
		/* So the request fails without being sent. */
		curl_easy_setopt(en->easy, CURLOPT_URL, NULL);
	en->headers = dial_post(en->easy, en->body, &en->response);
	CURL_SET(en->easy, TIMEOUT_MS, (long)timeout_ms);
}

/* Returns the HTTP status, or 0 if there was no response. WHY describes a failure. */
static long request_end(struct enroller *en, CURLcode code, char why[TOKEN_WHY_SIZE])
{
	json_t *json = json_loads(buf_text(&en->response.body), 0, NULL);
	const char *detail = json_string_value(json_object_get(json, "detail"));
	long status = 0;
	if (code == CURLE_OK) {
		curl_easy_getinfo(en->easy, CURLINFO_RESPONSE_CODE, &status);
		snprintf(why, TOKEN_WHY_SIZE, "%.400s (status %ld)",
			detail ? detail : "no reason given", status);
	} else {
		snprintf(why, TOKEN_WHY_SIZE, "%s", dial_error(code, en->response.error));
	}
	json_decref(json);
	curl_easy_cleanup(en->easy);
	curl_slist_free_all(en->headers);
	curl_slist_free_all(en->scratch);
	mem_free_secret(en->body);
	en->easy = NULL;
	en->scratch = NULL;
	return status;
}

/* ---- enrolling */

static void retry(struct enroller *en, const char *why)
{
	int pause = PAUSE_FIRST + en->failures / (int)en->dial.coordinator->addresses.n;
	if (en->failures++ == 0 || log_ratelimit("probe.enrolment_failed", 60000) >= 0)
		log_warning("probe.enrolment_failed address=%s error=%s", log_quote(address(en)),
			log_quote(why));
	en->address++;
	timer_set(&en->timer,
		agent_backoff_ms(pause < PAUSE_LAST ? pause : PAUSE_LAST, rand_below(UINT32_MAX)));
}

static void response_cb(void *arg, CURL *easy UNUSED, CURLcode code)
{
	struct enroller *en = arg;
	char why[TOKEN_WHY_SIZE];
	long status = request_end(en, code, why);
	if (status == 403 || status == 410) {
		log_error("probe.enrolment_refused error=%s", log_quote(why));
		en->enrolled = false;
		en->hooks.decided(en->hooks.arg, false);
	} else if (status == 200) {
		log_info("probe.enrolled name=%s", log_quote(en->enrolment->name));
		en->enrolled = true;
		en->failures = 0;
		timer_set(&en->timer, WATCH_MS);
		en->hooks.decided(en->hooks.arg, true);
	} else {
		retry(en, why);
	}
}

static void attempt_cb(void *arg)
{
	struct enroller *en = arg;
	const struct enrolment *e = en->enrolment;
	if (en->hooks.is_heard(en->hooks.arg)) {
		en->failures = 0;
		timer_set(&en->timer, WATCH_MS);
		return;
	}
	request_begin(en, "/api/v1/join",
		json_pack("{s:s, s:s, s:s}", "probe", e->name, "secret", e->key.secret, "token",
			e->token),
		REQUEST_MS);
	curl_loop_start(en->cl, en->easy, response_cb, en);
}

struct enroller *enroller_new(struct loop *loop, const struct enrolment *e,
	const struct door_address *door, const struct enroller_hooks *hooks)
{
	char why[TOKEN_WHY_SIZE], *password = NULL;
	if (door->proxy_password_file &&
		secret_read("password file", door->proxy_password_file, 1, &password, why)) {
		log_error("uplinks.proxy error=%s", log_quote(why));
		return NULL;
	}
	struct enroller *en = mem_alloc(sizeof *en);
	*en = (struct enroller){.enrolment = e,
		.hooks = *hooks,
		.password = password,
		.dial = {.coordinator = door, .proxy_password = password},
		.cl = curl_loop_new(loop)};
	buf_init(&en->response.body, RESPONSE_MAX_BYTES);
	timer_init(&en->timer, loop, attempt_cb, en);
	timer_set(&en->timer, 0);
	return en;
}

/* ---- leaving */

static void leave(struct enroller *en)
{
	const struct enrolment *e = en->enrolment;
	int64_t until_ms = clock_now_ms() + LEAVE_MS, left_ms;
	char why[TOKEN_WHY_SIZE] = "timeout";
	/* Each address gets two attempts, since the door may show its other certificate first. */
	for (size_t i = 0; i < 2 * en->dial.coordinator->addresses.n &&
			   (left_ms = until_ms - clock_now_ms()) > 0;
		i++, en->address++) {
		request_begin(en, "/api/v1/leave",
			json_pack("{s:s, s:s, s:s}", "probe", e->name, "secret", e->key.secret,
				"token", e->token),
			left_ms);
		if (request_end(en, curl_easy_perform(en->easy), why) == 204) {
			log_info("probe.left name=%s", log_quote(e->name));
			return;
		}
	}
	log_warning(
		"probe.leave_failed error=%s detail=\"the coordinator removes a silent probe by itself\"",
		log_quote(why));
}

void enroller_leave(struct enroller *en)
{
	char why[TOKEN_WHY_SIZE];
	if (!en)
		return;
	if (en->easy) {
		curl_loop_cancel(en->cl, en->easy);
		(void)request_end(en, CURLE_ABORTED_BY_CALLBACK, why);
	}
	if (en->enrolled)
		leave(en);
	timer_clear(&en->timer);
	curl_loop_free(en->cl);
	buf_clear(&en->response.body);
	mem_free_secret(en->password);
	free(en);
}
