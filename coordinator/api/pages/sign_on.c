// SPDX-License-Identifier: MIT
/*
 * The two requests of a login with OpenID Connect. /sign-on gives the browser a ticket and
 * redirects it to the provider. /sign-on/back exchanges the code for claims, finds the person's
 * key, and begins a session. The protocol is in coordinator/signon.
 */
#include "coordinator/api/pages/ack_page.h"
#include "coordinator/api/pages/pages.h"

#include "coordinator/signon/provider.h"
#include "coordinator/signon/request.h"
#include "coordinator/signon/rights.h"
#include "coordinator/signon/token.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/html.h"
#include "proto/base/i18n.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

#define PAGE_MAX_BYTES 65536

#define put(out, ...) ensure(buf_printf((out), __VA_ARGS__) == 0)

/* The context of both requests. */
struct attempt {
	struct ticket ticket;           /* its page is "/" until another one is known */
	struct oidc_exchange *exchange; /* NULL: none is in progress */
	char *user;
};

static void attempt_free(void *context)
{
	struct attempt *a = context;

	if (a->exchange)
		oidc_cancel(a->exchange);
	free(a->user);
	explicit_bzero(a, sizeof(*a));
	free(a);
}

/* ---- the cookie with the ticket */

static bool uses_tls(const struct api_request *r)
{
	return url_is_https(r->coordinator->conf.url);
}

static const char *ticket_cookie(const struct api_request *r)
{
	return uses_tls(r) ? "__Host-quorate_sign_on" : "quorate_sign_on";
}

/* The cookie is Lax, because the browser returns from another site. */
static void set_ticket(struct api_request *r, const char *text)
{
	char *header =
		mem_printf("%s=%s; Max-Age=%d; Path=/; HttpOnly; SameSite=Lax%s", ticket_cookie(r),
			text, text[0] ? (int)(TICKET_MS / 1000) : 0, uses_tls(r) ? "; Secure" : "");

	api_set_header(r, "Set-Cookie", header);
	free(header);
}

static bool read_ticket(const struct api_request *r, struct ticket *out)
{
	const char *name = ticket_cookie(r), *secret = oidc_ticket_secret(r->coordinator->oidc);
	size_t n = strlen(name);

	for (const char *p = api_header(r, "Cookie"); p && *p;
		p += strcspn(p, ";"), p += strspn(p, "; "))
		if (strncmp(p, name, n) == 0 && p[n] == '=' &&
			ticket_read(out, secret, p + n + 1, strcspn(p + n + 1, "; "),
				clock_wall_ms()) == 0)
			return true;
	return false;
}

/* ---- pages */

static void put_text(struct buf *out, const char *before, const char *text, const char *after)
{
	put(out, "%s", before);
	ensure(html_escape(out, text, 0) == 0);
	put(out, "%s", after);
}

static void put_link(struct buf *out, const char *url, const char *label)
{
	put_text(out, "<p><a href=\"", url, "\">");
	put_text(out, "", label, "</a></p>\n");
}

/* The address that begins a login for PAGE. The caller frees it. */
static char *start_url(const char *base, const char *page)
{
	char *query = NULL, *url;

	oidc_form_add(&query, "next", page);
	url = mem_printf("%s/sign-on?%s", base, query);
	free(query);
	return url;
}

/* PROBLEM is NULL after a login; the page then continues to the dashboard by itself. */
static void reply_page(struct api_request *r, int status, const char *problem)
{
	const struct translation *previous = i18n_use(api_catalog(r));
	const char *page = ((const struct attempt *)r->context)->ticket.page;
	const char *title = problem ? tr("Single sign-on failed") : tr("You are logged in");
	char *again = start_url("", page);
	struct buf out;

	buf_init(&out, PAGE_MAX_BYTES);
	put(&out,
		"<!DOCTYPE html>\n<html lang=\"%s\"><head><meta charset=\"utf-8\">"
		"<meta name=\"viewport\" content=\"width=device-width\">"
		"<meta name=\"color-scheme\" content=\"light dark\">",
		api_prefers_japanese(r) ? "ja" : "en");
	if (!problem)
		put_text(&out, "<meta http-equiv=\"refresh\" content=\"0;url=", page, "\">");
	put(&out, "<title>%s</title>\n<style>%s</style></head>\n", title, ack_page_style());
	put(&out, "<body><main><h1 class=\"%s\">%s</h1>\n", problem ? "bad" : "good", title);
	if (problem) {
		put_text(&out, "<p>", problem, "</p>\n");
		put_link(&out, again, tr("Try again"));
	}
	put_link(&out, page, problem ? tr("Log in with an API key") : tr("Continue"));
	put(&out, "</main></body></html>\n");
	i18n_use(previous);
	free(again);
	api_set_header(r, "Content-Security-Policy", ack_page_policy());
	api_set_header(r, "Referrer-Policy", "no-referrer");
	api_reply_parts(r, status, "text/html; charset=utf-8", &out, 1);
}

static void refuse(struct api_request *r, const struct oidc_error *error)
{
	static const struct {
		int status;
		const char *type;
	} faults[] = {[OIDC_BAD_REQUEST] = {400, "bad-request"},
		[OIDC_REFUSED] = {403, "forbidden"},
		[OIDC_NO_ACCESS] = {403, "unknown-user"},
		[OIDC_UNAVAILABLE] = {503, "sign-on"}};
	int held_back = log_ratelimit("sign_on.refused", 1000);

	if (held_back >= 0)
		log_warning("sign_on.refused client=%s error=%s held_back=%d", r->client_text,
			log_quote(error->english), held_back);
	if (api_is_browser(r))
		reply_page(r, faults[error->fault].status, error->translated);
	else
		api_problem(r, faults[error->fault].status, faults[error->fault].type,
			error->translated, NULL);
}

#define REFUSE(r, fault, ...)                                                                      \
	do {                                                                                       \
		const struct translation *previous_ = i18n_use(api_catalog(r));                    \
		struct oidc_error error_;                                                          \
                                                                                                   \
		oidc_fail(&error_, (fault), __VA_ARGS__);                                          \
		i18n_use(previous_);                                                               \
		refuse((r), &error_);                                                              \
	} while (0)

/* ---- both requests */

/* Returns NULL after responding. */
static struct attempt *attempt_begin(struct api_request *r)
{
	struct attempt *a = api_keep(r, mem_alloc(sizeof(*a)), attempt_free);

	a->ticket.page[0] = '/';
	if (oidc_is_enabled(r->coordinator->oidc))
		return a;
	REFUSE(r, OIDC_BAD_REQUEST, "no OpenID provider is configured (single_sign_on.issuer)");
	return NULL;
}

static void await(struct api_request *r, struct oidc_exchange *exchange)
{
	((struct attempt *)r->context)->exchange = exchange;
	if (!exchange)
		REFUSE(r, OIDC_UNAVAILABLE, "too many logins are in progress; try again");
}

static char *redirect_uri(const struct api_request *r)
{
	return mem_printf("%s/sign-on/back", r->coordinator->conf.url);
}

/* ---- to the provider */

static void send_to_provider(struct api_request *r)
{
	const struct attempt *a = r->context;
	char *back = redirect_uri(r);

	set_ticket(r, a->ticket.text);
	api_redirect(r, 303, oidc_authorization_url(r->coordinator->oidc, &a->ticket, back));
	free(back);
}

static void discovered_cb(void *arg, const json_t *claims UNUSED, const struct oidc_error *error)
{
	struct api_request *r = arg;

	((struct attempt *)r->context)->exchange = NULL;
	if (error)
		refuse(r, error);
	else
		send_to_provider(r);
}

/* The provider sends the browser to `url`, so the cookie has to belong to that host. */
static bool is_at_own_url(const struct api_request *r)
{
	const struct url own = url_split(r->coordinator->conf.url);
	const char *host = api_header(r, "Host");

	return !host || !own.scheme.at || url_part_is(own.host_port, host);
}

static void handle_start(struct api_request *r)
{
	struct oidc_provider *provider = r->coordinator->oidc;
	const char *page = api_query(r, "next") ? api_query(r, "next") : "/";
	char random[2 * TICKET_RANDOM_BYTES + 1];
	struct attempt *a = attempt_begin(r);

	if (!a)
		return;
	if (!ticket_accepts_page(page)) {
		REFUSE(r, OIDC_BAD_REQUEST,
			"the parameter 'next' is '%.200s'; accepted: a path of the dashboard of at most 1024 bytes",
			page);
		return;
	}
	/* `moved` prevents a loop behind a proxy that changes the Host header. */
	if (!is_at_own_url(r) && !api_query(r, "moved")) {
		char *url = start_url(r->coordinator->conf.url, page);

		oidc_form_add(&url, "moved", "1");
		api_redirect(r, 303, url);
		return;
	}
	rand_hex(random, TICKET_RANDOM_BYTES);
	ticket_make(&a->ticket, oidc_ticket_secret(provider), random, page, clock_wall_ms());
	if (oidc_is_ready(provider))
		send_to_provider(r);
	else
		await(r, oidc_discover(provider, discovered_cb, r));
}

/* ---- back from the provider */

static void begun_cb(struct api_request *r, json_t *session)
{
	json_decref(session);
	set_ticket(r, "");
	reply_page(r, 200, NULL);
}

/* Returns false after responding. */
static bool check_key(struct api_request *r, const struct api_key *key)
{
	const struct translation *previous = i18n_use(api_catalog(r));
	char why[KEY_WHY_SIZE];
	bool permits = registry_key_permits(key, &r->client, clock_wall_ms(), why);

	i18n_use(previous);
	if (!permits)
		REFUSE(r, OIDC_NO_ACCESS, "%s", why);
	return permits;
}

static void granted_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct api_request *r = arg;
	const struct attempt *a = r->context;
	const struct api_key *key = registry_key_of_user(r->coordinator->registry, a->user);
	char text[ID_TEXT_SIZE];

	if (error != STORE_OK || !key) {
		REFUSE(r, OIDC_UNAVAILABLE, "the key of '%.256s' could not be stored; try again",
			a->user);
	} else if (check_key(r, key)) {
		log_info("sign_on.accepted client=%s key=%s", r->client_text,
			id_format(&key->id, text));
		session_begin(r, key, SESSION_SHORT, r->coordinator->conf.url, begun_cb);
	}
}

static void redeemed_cb(void *arg, const json_t *claims, const struct oidc_error *failure)
{
	struct api_request *r = arg;
	struct coordinator *c = r->coordinator;
	struct attempt *a = r->context;
	struct oidc_error error;

	a->exchange = NULL;
	if (!failure)
		a->user = mem_strdup(claims_user(claims, c->conf.sign_on.user_claim, &error));
	if (!a->user) {
		refuse(r, failure ? failure : &error);
		return;
	}
	const struct sign_on_person person = {a->user, r->client_text, claims};
	enum rights_result result =
		rights_grant(c->registry, &c->conf.sign_on, &person, &error, granted_cb, r);

	if (result == RIGHTS_REFUSED)
		refuse(r, &error);
	else if (result == RIGHTS_READY)
		granted_cb(r, STORE_OK, NULL);
}

static bool needs_groups_cb(void *arg, const json_t *claims)
{
	struct coordinator *c = ((struct api_request *)arg)->coordinator;

	return rights_need_groups(c->registry, &c->conf.sign_on, claims);
}

static bool has_state(const struct api_request *r, const struct ticket *ticket)
{
	const char *state = api_query(r, "state");

	return state && strlen(state) == strlen(ticket->state) &&
	       bytes_equal(state, ticket->state, strlen(state));
}

static void handle_back(struct api_request *r)
{
	const char *code = api_query(r, "code"), *error = api_query(r, "error");
	const char *description = api_query(r, "error_description");
	struct attempt *a = attempt_begin(r);

	if (!a)
		return;
	if (!read_ticket(r, &a->ticket)) {
		a->ticket = (struct ticket){.page = "/"};
		REFUSE(r, OIDC_BAD_REQUEST,
			"this browser has not begun a login within the last 10 minutes, or does not accept cookies");
	} else if (!has_state(r, &a->ticket)) {
		REFUSE(r, OIDC_BAD_REQUEST,
			"the parameter 'state' does not belong to the latest login of this browser");
	} else if (error) {
		REFUSE(r, OIDC_REFUSED, "the provider responded with the error '%.64s' (%.256s)",
			error, description ? description : "-");
	} else if (!code || !code[0]) {
		REFUSE(r, OIDC_BAD_REQUEST, "the provider sent no parameter 'code'");
	} else {
		char *back = redirect_uri(r);
		const struct oidc_grant grant = {
			code, back, api_query(r, "iss"), &a->ticket, needs_groups_cb};

		await(r, oidc_redeem(r->coordinator->oidc, &grant, redeemed_cb, r));
		free(back);
	}
}

static void handle_methods(struct api_request *r)
{
	api_reply_json(r, 200,
		json_pack("{s:b}", "single_sign_on", oidc_is_enabled(r->coordinator->oidc)));
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/session/methods", "getLoginMethods", NO_KEY, handle_methods, .gives = "login_methods",
		.summary = "How a browser can log in without an API key."},
	{"GET", "/sign-on", "beginSignOn", NO_KEY, handle_start, .query = "next moved", .status = 303,
		.summary = "Begins a login with OpenID Connect: redirects the browser to the provider."},
	/* Providers add parameters of their own. */
	{"GET", "/sign-on/back", "finishSignOn", NO_KEY, handle_back, .query = ANY_QUERY, .gives = "page", .statuses = "403",
		.summary = "The redirect URI of OpenID Connect: sets the cookie of a session, and continues to the dashboard."},
	{0},
};
// clang-format on
const struct api_resource sign_on_resource = {"sessions", routes};
