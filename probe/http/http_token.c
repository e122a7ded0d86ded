// SPDX-License-Identifier: MIT
#include "probe/http/http_token.h"

#include "probe/http/http_json.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/monitor/credential_hosts.h"
#include "proto/base/utf8.h"
#include "proto/percent.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EARLY_MS         60000
#define LIFE_USUAL_S     300 /* of a token without expires_in */
#define LIFE_MAX_S       86400
#define TOKEN_MAX_SIZE   16384
#define BACKOFF_FIRST_MS 30000 /* doubled with each further rejected token */
#define BACKOFF_MAX_MS   300000

bool http_token_is_missing(const struct check *check)
{
	const struct job *job = check->job;
	return check->monitor->request->auth.token_url != NULL &&
	       (job->access_token == NULL || clock_now_ms() >= job->access_until_ms);
}

static void forget(struct job *job)
{
	mem_free_secret(job->access_token);
	job->access_token = NULL;
	job->token_is_rejected = false;
}

/* ---- rejected tokens */

static enum token_use use_of(const struct http_hop *hop)
{
	const struct expect *e =
		hop->request.expect != NULL ? hop->request.expect : hop->check->monitor->expect;
	if (hop->request.authorization == NULL || hop->status == UNSET)
		return TOKEN_UNDECIDED;
	if (status_set_has(&e->status, hop->status) ||
		status_set_has(&e->final_status, hop->status))
		return hop->status == 401 ? TOKEN_ENDED : TOKEN_ACCEPTED;
	if (hop->status == 401 || hop->status == 403)
		return TOKEN_REJECTED;
	return hop->status < 400 ? TOKEN_ACCEPTED : TOKEN_UNDECIDED;
}

void http_token_note(enum token_use *use, const struct http_hop *hop)
{
	enum token_use now = use_of(hop);
	*use = now > *use ? now : *use;
}

/* The token stays in use meanwhile, so the check notices at once when the target accepts it
 * again. */
static void reject(struct job *job)
{
	int64_t wait_ms = job->rejected_tokens == 0
				  ? 0
				  : (int64_t)BACKOFF_FIRST_MS << (job->rejected_tokens - 1);
	if (wait_ms < BACKOFF_MAX_MS)
		job->rejected_tokens++;
	else
		wait_ms = BACKOFF_MAX_MS;
	if (clock_now_ms() + wait_ms < job->access_until_ms)
		job->access_until_ms = clock_now_ms() + wait_ms;
	job->token_is_rejected = true;
}

void http_token_settle(struct job *job, const char *token, enum token_use use)
{
	/* Another part of the same check may have replaced the token. */
	if (use == TOKEN_UNDECIDED || job->access_token == NULL ||
		strcmp(job->access_token, token) != 0)
		return;
	if (use != TOKEN_REJECTED) {
		job->rejected_tokens = 0;
		job->token_is_rejected = false;
	} else if (!job->token_is_rejected) {
		reject(job);
	}
	if (use == TOKEN_ENDED)
		forget(job);
}

/* ---- the request */

/* The client's name and secret, as section 2.3.1 wants them. */
static char *login_of(const struct auth *auth)
{
	char *name = percent_encode(auth->user), *secret = percent_encode(auth->password.value);
	char *login = mem_printf("%s:%s", name, secret);
	size_t n = strlen(login);
	char *out = mem_alloc(6 + n / 3 * 4 + 5);
	memcpy(out, "Basic ", 6);
	base64_encode(out + 6, login, n);
	explicit_bzero(login, n);
	explicit_bzero(secret, strlen(secret));
	free(login);
	free(secret);
	free(name);
	return out;
}

/* Adds a field to *FORM, unless VALUE is NULL. The form may hold the client's secret. */
static void add_field(char **form, const char *name, const char *value)
{
	if (value == NULL)
		return;
	char *text = percent_encode(value), *longer = mem_printf("%s&%s=%s", *form, name, text);
	explicit_bzero(text, strlen(text));
	explicit_bzero(*form, strlen(*form));
	free(text);
	free(*form);
	*form = longer;
}

static char *body_of(const struct auth *auth)
{
	char *form = mem_strdup("grant_type=client_credentials");
	add_field(&form, "scope", auth->scope);
	add_field(&form, "audience", auth->audience);
	add_field(&form, "resource", auth->resource);
	if (auth->credentials_in == CREDENTIALS_IN_BODY) {
		add_field(&form, "client_id", auth->user);
		add_field(&form, "client_secret", auth->password.value);
	}
	return form;
}

void http_token_ask(struct http_hop *hop, struct check *check, http_hop_fn done, void *arg)
{
	const struct auth *auth = &check->monitor->request->auth;
	struct http_request request = {.url = auth->token_url,
		.method = METHOD_POST,
		.first = true,
		.shows_certificate = credentials_may_go(check->monitor->target,
			&check->monitor->request->credential_hosts, auth->token_url, false),
		.headers = &check->monitor->request->headers,
		.expect = http_body_whole()};
	forget(check->job);
	if (auth->credentials_in != CREDENTIALS_IN_BODY)
		hop->own_authorization = login_of(auth);
	hop->own_body = body_of(auth);
	request.authorization = hop->own_authorization;
	request.body = hop->own_body;
	check_trace(check, "requesting an access token from %s", auth->token_url);
	http_hop_start(hop, check, &request, done, arg);
}

/* ---- the response */

/* The value at POINTER as a new reference; NULL: there is none. */
static json_t *value_at_pointer(const struct http_hop *hop, const char *pointer)
{
	size_t n;
	const char *text = http_body_text(&hop->body, &n);
	struct http_json_value value;
	if (http_json_find(text, n, pointer, &value) != HTTP_JSON_FOUND)
		return NULL;
	return http_json_scalar(&value);
}

/* The text at POINTER; NULL: there is none. The caller frees it. */
static char *text_at(const struct http_hop *hop, const char *pointer)
{
	json_t *value = value_at_pointer(hop, pointer);
	char *out = json_is_string(value) ? mem_strdup(json_string_value(value)) : NULL;
	json_decref(value);
	return out;
}

static int64_t life_ms(const struct http_hop *hop)
{
	json_t *value = value_at_pointer(hop, "/expires_in");
	double s = json_is_number(value) ? json_number_value(value)
		   : json_is_string(value)
			   ? strtod(json_string_value(value), NULL) /* some servers send a string */
			   : LIFE_USUAL_S;
	json_decref(value);
	return (int64_t)(s > 0 && s < LIFE_MAX_S ? s : s > 0 ? LIFE_MAX_S : 0) * 1000;
}

/* Section 5.2: `error` and `error_description` describe the failure. */
static void explain(const struct http_hop *hop, char detail[RESULT_DETAIL_MAX_BYTES])
{
	char *error = text_at(hop, "/error"), *more = text_at(hop, "/error_description");
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"%.100s issued no access token: status %lld%s%.40s%s%.60s", hop->host,
		(long long)hop->status, error != NULL ? ", " : "", error != NULL ? error : "",
		more != NULL ? ": " : "", more != NULL ? more : "");
	utf8_trim(detail);
	free(error);
	free(more);
}

enum reason http_token_take(const struct http_hop *hop, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct job *job = hop->check->job;
	char *token = hop->status == 200 ? text_at(hop, "/access_token") : NULL;
	int64_t lasts_ms = life_ms(hop);
	if (token == NULL || *token == '\0' || strlen(token) > TOKEN_MAX_SIZE ||
		utf8_has_control(token)) {
		explain(hop, detail);
		free(token);
		return REASON_HTTP_TOKEN;
	}
	forget(job); /* another part of the same check may have got one meanwhile */
	job->access_token = token;
	job->access_until_ms = clock_now_ms() + lasts_ms - EARLY_MS;
	return REASON_OK;
}
