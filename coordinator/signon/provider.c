// SPDX-License-Identifier: MIT
/*
 * An exchange is a chain of requests: discovery and keys (unless they are known), token, keys again
 * (for an unknown key id) and userinfo (for missing claims). Each step either starts the next
 * request, or ends the exchange.
 */
#include "coordinator/signon/provider.h"

#include "coordinator/signon/conf.h"
#include "coordinator/signon/request.h"
#include "coordinator/signon/token.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/log.h"
#include "proto/base/loop.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/secret.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define RANDOM_SECRET_BYTES 32

struct oidc_provider {
	struct loop *loop;
	struct curl_loop *curl;
	const struct sign_on_conf *conf;
	char *ticket_secret;
	json_t *discovery, *keys;   /* both or neither; they stay while the provider is down */
	char *problem;              /* see oidc_problem() */
	char *credentials_problem;  /* only a successful token request or a reload clears it */
	int64_t next_keys_at_ms;    /* before this, an unknown key id causes no request */
	struct timer refresh_timer; /* starts `refresh` */
	struct oidc_exchange *refresh;
	struct oidc_exchange *exchanges; /* including `refresh` */
};

/* A step gets a response with the status 200 and a JSON object. It returns -1 after filling in the
 * exchange's error. */
typedef int (*step_fn)(struct oidc_exchange *x, json_t *body);

struct oidc_exchange {
	struct oidc_provider *provider;
	struct oidc_request *request; /* NULL: none is in progress */
	step_fn step;                 /* gets its response */
	json_t *discovery;            /* the document that this exchange goes by */
	char *code;                   /* NULL: the exchange ends after the discovery */
	char *redirect_uri, *issuer;
	char nonce[TICKET_VALUE_SIZE], verifier[TICKET_VALUE_SIZE];
	char *id_token, *access_token;
	json_t *claims;
	struct timer start_timer;
	struct oidc_error error;
	const struct translation *catalog;
	bool (*needs_groups)(void *arg, const json_t *claims);
	oidc_done_fn done;
	void *arg;
	struct oidc_exchange *prev, *next;
};

/* PROBLEM is NULL when the provider works. */
static void set_problem(struct oidc_provider *p, const char *problem)
{
	if (problem && !p->problem)
		log_warning("sign_on.provider_failed issuer=%s error=%s",
			log_quote(p->conf->issuer), log_quote(problem));
	else if (!problem && p->problem)
		log_info("sign_on.provider_recovered issuer=%s", log_quote(p->conf->issuer));
	if (!problem != !p->problem && !p->refresh)
		timer_set(&p->refresh_timer, problem ? OIDC_RETRY_MS : OIDC_REFRESH_MS);
	mem_set(&p->problem, problem);
}

/* ---- the course of an exchange */

static void exchange_free(struct oidc_exchange *x)
{
	json_decref(x->discovery);
	json_decref(x->claims);
	mem_free_secret(x->code);
	mem_free_secret(x->id_token);
	mem_free_secret(x->access_token);
	free(x->redirect_uri);
	free(x->issuer);
	explicit_bzero(x->verifier, sizeof(x->verifier));
	free(x);
}

static void exchange_stop(struct oidc_exchange *x)
{
	if (x->request)
		oidc_request_cancel(x->request);
	timer_clear(&x->start_timer);
	DL_DELETE(x->provider->exchanges, x);
}

void oidc_cancel(struct oidc_exchange *x)
{
	exchange_stop(x);
	exchange_free(x);
}

static void finish(struct oidc_exchange *x, bool failed)
{
	exchange_stop(x);
	x->done(x->arg, failed ? NULL : x->claims, failed ? &x->error : NULL);
	exchange_free(x);
}

/* Ends X unless the step that returned RESULT has started another request. */
static void after_step(struct oidc_exchange *x, int result)
{
	if (result == -1 && x->error.fault == OIDC_UNAVAILABLE)
		set_problem(x->provider, x->error.english);
	if (result == -1 || !x->request)
		finish(x, result == -1);
}

static int tokens_step(struct oidc_exchange *x, json_t *body);

/* Keycloak sends unauthorized_client for some failures of client authentication. */
static bool is_about_client(const char *code)
{
	return strcmp(code, "invalid_client") == 0 || strcmp(code, "unauthorized_client") == 0;
}

/* Keeps the error of X in the status, because a refresh does not use the credentials. Returns
 * -1. */
static int blame_credentials(struct oidc_exchange *x)
{
	mem_set(&x->provider->credentials_problem, x->error.english);
	return -1;
}

static int check_response(struct oidc_exchange *x, const struct oidc_response *response)
{
	const char *code = member_text(response->body, "error");
	const char *description = member_text(response->body, "error_description");

	if (response->failure)
		return oidc_fail(&x->error, OIDC_UNAVAILABLE,
			"the request to %.200s failed: %.256s", response->url, response->failure);
	/* Anybody can send an invalid code, so only a refusal of our own credentials is a problem
	 * of the provider. */
	if (response->status / 100 == 4 && code && x->step == tokens_step) {
		oidc_fail(&x->error, is_about_client(code) ? OIDC_UNAVAILABLE : OIDC_REFUSED,
			"the token endpoint responded with the error '%.64s' (%.256s)", code,
			description ? description : "-");
		return is_about_client(code) ? blame_credentials(x) : -1;
	}
	if (response->status != 200)
		return oidc_fail(&x->error, OIDC_UNAVAILABLE,
			"%.200s responded with the HTTP status %ld", response->url,
			response->status);
	if (!response->body)
		return oidc_fail(&x->error, OIDC_UNAVAILABLE,
			"the response of %.200s is not a JSON object", response->url);
	return 0;
}

static void response_cb(void *arg, const struct oidc_response *response)
{
	struct oidc_exchange *x = arg;
	const struct translation *previous = i18n_use(x->catalog);

	x->request = NULL;
	after_step(x, check_response(x, response) == -1 ? -1 : x->step(x, response->body));
	i18n_use(previous);
}

static int request(struct oidc_exchange *x, struct oidc_request_setup setup, step_fn step)
{
	setup.ca_file = x->provider->conf->ca_file;
	x->step = step;
	x->request = oidc_request_start(x->provider->curl, &setup, response_cb, x);
	return 0;
}

static int request_keys(struct oidc_exchange *x, step_fn step)
{
	return request(
		x, (struct oidc_request_setup){.url = member_text(x->discovery, "jwks_uri")}, step);
}

/* Makes KEYS current, together with the discovery document that named them. */
static int take_keys(struct oidc_exchange *x, json_t *keys)
{
	struct oidc_provider *p = x->provider;

	if (json_array_size(json_object_get(keys, "keys")) == 0)
		return oidc_fail(&x->error, OIDC_UNAVAILABLE, "the response of %.200s has no keys",
			member_text(x->discovery, "jwks_uri"));
	json_decref(p->discovery);
	json_decref(p->keys);
	p->discovery = json_incref(x->discovery);
	p->keys = json_incref(keys);
	set_problem(p, p->credentials_problem);
	return 0;
}

/* ---- from the code to the claims */

static int userinfo_step(struct oidc_exchange *x, json_t *body)
{
	return claims_merge(x->claims, body, &x->error);
}

/* An access token goes into a header, so it must be visible ASCII. */
static bool is_bearer_token(const char *token)
{
	return token && token[0] && sign_on_is_visible(token, "");
}

static int complete_claims(struct oidc_exchange *x)
{
	const struct sign_on_conf *conf = x->provider->conf;
	const char *url = member_text(x->discovery, "userinfo_endpoint");
	bool by_group = x->needs_groups(x->arg, x->claims);
	bool lacks_name =
		by_group && conf->name_claim && !json_object_get(x->claims, conf->name_claim);

	if (!url || !(lacks_name || claims_are_incomplete(x->claims, conf->user_claim,
					    by_group ? conf->groups_claim : NULL)))
		return 0;
	if (!is_bearer_token(x->access_token))
		return oidc_fail(&x->error, OIDC_REFUSED, "the token endpoint sent no valid '%s'",
			"access_token");
	return request(x, (struct oidc_request_setup){.url = url, .bearer = x->access_token},
		userinfo_step);
}

static enum token_verdict verify(struct oidc_exchange *x)
{
	const struct oidc_provider *p = x->provider;
	const struct token_rules rules = {.keys = p->keys,
		.issuer = p->conf->issuer,
		.client_id = p->conf->client_id,
		.nonce = x->nonce,
		.now_wall_ms = clock_wall_ms()};

	return token_verify(x->id_token, &rules, &x->claims, &x->error);
}

static int new_keys_step(struct oidc_exchange *x, json_t *body)
{
	return take_keys(x, body) == 0 && verify(x) == TOKEN_VALID ? complete_claims(x) : -1;
}

static int tokens_step(struct oidc_exchange *x, json_t *body)
{
	struct oidc_provider *p = x->provider;

	mem_set(&p->credentials_problem, NULL);
	set_problem(p, NULL);
	x->id_token = mem_strdup(member_text(body, "id_token"));
	x->access_token = mem_strdup(member_text(body, "access_token"));
	if (!x->id_token)
		return oidc_fail(&x->error, OIDC_REFUSED, "the token endpoint sent no valid '%s'",
			"id_token");
	enum token_verdict verdict = verify(x);

	if (verdict == TOKEN_UNKNOWN_KEY && clock_now_ms() >= p->next_keys_at_ms) {
		p->next_keys_at_ms = clock_now_ms() + OIDC_RETRY_MS;
		return request_keys(x, new_keys_step);
	}
	return verdict == TOKEN_VALID ? complete_claims(x) : -1;
}

/* RFC 9207: a provider that announces the parameter has to send it. */
static int check_issuer_parameter(struct oidc_exchange *x)
{
	const char *issuer = x->provider->conf->issuer;
	bool required = json_is_true(
		json_object_get(x->discovery, "authorization_response_iss_parameter_supported"));

	if (x->issuer ? strcmp(x->issuer, issuer) == 0 : !required)
		return 0;
	return oidc_fail(&x->error, OIDC_REFUSED,
		"the parameter 'iss' is '%.200s'; accepted: %.200s", x->issuer ? x->issuer : "",
		issuer);
}

/* Basic authentication is the default of the standard. */
static bool wants_secret_in_form(const struct sign_on_conf *conf, const json_t *discovery)
{
	const json_t *methods = json_object_get(discovery, "token_endpoint_auth_methods_supported");

	if (conf->client_secret_method != SECRET_METHOD_AUTO)
		return conf->client_secret_method == SECRET_METHOD_POST;
	return claim_has(methods, "client_secret_post") &&
	       !claim_has(methods, "client_secret_basic");
}

/* The secret is read for each login, so a new one needs no reload. */
static int request_tokens(struct oidc_exchange *x)
{
	const struct sign_on_conf *conf = x->provider->conf;
	struct oidc_request_setup setup = {.url = member_text(x->discovery, "token_endpoint")};
	char secret[CLIENT_SECRET_SIZE], why[256], *form = NULL;

	if (check_issuer_parameter(x) == -1)
		return -1;
	if (secret_load(conf->client_secret_file, secret, sizeof(secret), why, sizeof(why)) == -1) {
		oidc_fail(
			&x->error, OIDC_UNAVAILABLE, "single_sign_on.client_secret_file: %s", why);
		return blame_credentials(x);
	}
	oidc_form_add(&form, "grant_type", "authorization_code");
	oidc_form_add(&form, "code", x->code);
	oidc_form_add(&form, "redirect_uri", x->redirect_uri);
	oidc_form_add(&form, "code_verifier", x->verifier);
	if (wants_secret_in_form(conf, x->discovery)) {
		oidc_form_add(&form, "client_id", conf->client_id);
		oidc_form_add(&form, "client_secret", secret);
	} else {
		setup.user = conf->client_id;
		setup.password = secret;
	}
	setup.form = form;
	request(x, setup, tokens_step);
	mem_free_secret(form);
	explicit_bzero(secret, sizeof(secret));
	return 0;
}

/* ---- discovery (OpenID Connect Discovery 1.0, section 4) */

static int keys_step(struct oidc_exchange *x, json_t *body)
{
	if (take_keys(x, body) == -1)
		return -1;
	return x->code ? request_tokens(x) : 0;
}

static int discovery_step(struct oidc_exchange *x, json_t *body)
{
	static const struct {
		const char *name;
		bool optional;
	} endpoints[] = {{"authorization_endpoint", false}, {"token_endpoint", false},
		{"jwks_uri", false}, {"userinfo_endpoint", true}};
	const char *issuer = member_text(body, "issuer");

	if (!text_same(issuer, x->provider->conf->issuer))
		return oidc_fail(&x->error, OIDC_UNAVAILABLE,
			"the provider's issuer is '%.200s', and single_sign_on.issuer is '%.200s'; they must be identical",
			issuer ? issuer : "", x->provider->conf->issuer);
	for (size_t i = 0; i < ARRAY_LEN(endpoints); i++) {
		const char *url = member_text(body, endpoints[i].name);

		if (url ? !sign_on_is_https_url(url) : !endpoints[i].optional)
			return oidc_fail(&x->error, OIDC_UNAVAILABLE,
				"the provider's %s is '%.200s'; accepted: an https:// URL",
				endpoints[i].name, url ? url : "");
	}
	x->discovery = json_incref(body);
	return request_keys(x, keys_step);
}

static int request_discovery(struct oidc_exchange *x)
{
	const char *issuer = x->provider->conf->issuer;
	size_t n = strlen(issuer);
	char *url = mem_printf(
		"%.*s/.well-known/openid-configuration", (int)(n - (issuer[n - 1] == '/')), issuer);

	request(x, (struct oidc_request_setup){.url = url}, discovery_step);
	free(url);
	return 0;
}

/* ---- the start of an exchange */

static void start_cb(void *arg)
{
	struct oidc_exchange *x = arg;
	const struct translation *previous = i18n_use(x->catalog);

	if (x->code)
		x->discovery = json_incref(x->provider->discovery);
	after_step(x, x->discovery ? request_tokens(x) : request_discovery(x));
	i18n_use(previous);
}

static struct oidc_exchange *exchange_new(struct oidc_provider *p, oidc_done_fn done, void *arg)
{
	struct oidc_exchange *x = mem_alloc(sizeof(*x));

	x->provider = p;
	x->catalog = i18n_current();
	x->done = done;
	x->arg = arg;
	timer_init(&x->start_timer, p->loop, start_cb, x);
	timer_set(&x->start_timer, 0);
	DL_APPEND(p->exchanges, x);
	return x;
}

struct oidc_exchange *oidc_discover(struct oidc_provider *p, oidc_done_fn done, void *arg)
{
	const struct oidc_exchange *x;
	int n = 0;

	ensure(oidc_is_enabled(p));
	DL_FOREACH (p->exchanges, x)
		n += x != p->refresh;
	return n < OIDC_EXCHANGES_MAX ? exchange_new(p, done, arg) : NULL;
}

struct oidc_exchange *oidc_redeem(
	struct oidc_provider *p, const struct oidc_grant *grant, oidc_done_fn done, void *arg)
{
	struct oidc_exchange *x = oidc_discover(p, done, arg);

	if (!x)
		return NULL;
	x->code = mem_strdup(grant->code);
	x->redirect_uri = mem_strdup(grant->redirect_uri);
	x->issuer = mem_strdup(grant->issuer);
	x->needs_groups = grant->needs_groups;
	memcpy(x->nonce, grant->ticket->nonce, sizeof(x->nonce));
	memcpy(x->verifier, grant->ticket->verifier, sizeof(x->verifier));
	return x;
}

/* ---- the provider */

static void refreshed_cb(void *arg, const json_t *claims UNUSED, const struct oidc_error *error)
{
	struct oidc_provider *p = arg;

	p->refresh = NULL;
	timer_set(&p->refresh_timer, error ? OIDC_RETRY_MS : OIDC_REFRESH_MS);
}

/* Keys that the provider has withdrawn stop being accepted, and the status shows an outage before
 * somebody needs to log in. */
static void refresh_cb(void *arg)
{
	struct oidc_provider *p = arg;

	if (oidc_is_enabled(p))
		p->refresh = exchange_new(p, refreshed_cb, p);
}

struct oidc_provider *oidc_provider_new(struct loop *loop, struct curl_loop *curl,
	const struct sign_on_conf *conf, const char *secret)
{
	struct oidc_provider *p = mem_alloc(sizeof(*p));

	*p = (struct oidc_provider){.loop = loop, .curl = curl, .conf = conf};
	p->ticket_secret = secret ? mem_strdup(secret) : mem_alloc(2 * RANDOM_SECRET_BYTES + 1);
	if (!secret)
		rand_hex(p->ticket_secret, RANDOM_SECRET_BYTES);
	timer_init(&p->refresh_timer, loop, refresh_cb, p);
	timer_set(&p->refresh_timer, 0);
	return p;
}

static void forget(struct oidc_provider *p)
{
	json_decref(p->discovery);
	json_decref(p->keys);
	p->discovery = p->keys = NULL;
	mem_set(&p->problem, NULL);
	mem_set(&p->credentials_problem, NULL);
}

void oidc_provider_free(struct oidc_provider *p)
{
	if (!p)
		return;
	if (p->refresh)
		oidc_cancel(p->refresh);
	ensure(!p->exchanges);
	timer_clear(&p->refresh_timer);
	forget(p);
	mem_free_secret(p->ticket_secret);
	free(p);
}

void oidc_provider_reload(struct oidc_provider *p)
{
	struct oidc_exchange *x, *next;

	DL_FOREACH_SAFE (p->exchanges, x, next) {
		const struct translation *previous = i18n_use(x->catalog);

		oidc_fail(&x->error, OIDC_UNAVAILABLE,
			"the configuration was reloaded during the login; try again");
		finish(x, true);
		i18n_use(previous);
	}
	forget(p);
	timer_set(&p->refresh_timer, 0);
}

bool oidc_is_enabled(const struct oidc_provider *p)
{
	return p && p->conf->issuer;
}

const char *oidc_problem(const struct oidc_provider *p)
{
	return p ? p->problem : NULL;
}

const char *oidc_ticket_secret(const struct oidc_provider *p)
{
	return p->ticket_secret;
}

bool oidc_is_ready(const struct oidc_provider *p)
{
	return p->discovery && !p->problem;
}

static char *scope_text(const struct strings *scopes)
{
	char *text = mem_strdup("openid");

	for (size_t i = 0; i < scopes->n; i++)
		if (strcmp(scopes->item[i], "openid") != 0)
			mem_append(&text, " %s", scopes->item[i]);
	return text;
}

char *oidc_authorization_url(
	const struct oidc_provider *p, const struct ticket *ticket, const char *redirect_uri)
{
	const char *endpoint = member_text(p->discovery, "authorization_endpoint");
	char *scope = scope_text(&p->conf->scopes), *query = NULL, *url;

	oidc_form_add(&query, "response_type", "code");
	oidc_form_add(&query, "client_id", p->conf->client_id);
	oidc_form_add(&query, "redirect_uri", redirect_uri);
	oidc_form_add(&query, "scope", scope);
	oidc_form_add(&query, "state", ticket->state);
	oidc_form_add(&query, "nonce", ticket->nonce);
	oidc_form_add(&query, "code_challenge", ticket->challenge);
	oidc_form_add(&query, "code_challenge_method", "S256");
	url = mem_printf("%s%c%s", endpoint, strchr(endpoint, '?') ? '&' : '?', query);
	free(query);
	free(scope);
	return url;
}
