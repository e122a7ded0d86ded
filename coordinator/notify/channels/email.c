// SPDX-License-Identifier: MIT
/*
 * The mail channel: its keys in coordinator.yml, and the conversion of a message to a submission.
 * The password is read from a file when the configuration is read, and is wiped with the channel.
 */
#include "coordinator/notify/channels/email.h"

#include "coordinator/messages/notification_template.h"
#include "coordinator/notify/channels/mail.h"
#include "coordinator/notify/channels/post.h"
#include "coordinator/notify/channels/submission.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PASSWORD_MAX_BYTES 1024
#define PORT_SUBMISSION    587
#define PORT_SUBMISSIONS   465

/* ---- its keys in coordinator.yml */

enum email_tls { TLS_AUTO, TLS_STARTTLS, TLS_IMPLICIT, TLS_NONE };
static const char *const email_tls_names[] = {"auto", "starttls", "implicit", "none", NULL};

static int check_address(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "a plain address, such as ops@example.com";
	return !text || mail_is_address(text) ? 0 : -1;
}

static int check_recipients(const void *value, const char **why)
{
	const struct strings *to = value;
	*why = "plain addresses, such as ops@example.com";
	for (size_t i = 0; i < to->n; i++)
		if (!mail_is_address(to->item[i]))
			return -1;
	return 0;
}

/* The port of SERVER; 0: none is given; -1: SERVER is not HOST or HOST:PORT. */
static int port_of(const char *server)
{
	const char *colon = strrchr(server, ':'), *bracket = strchr(server, ']');
	char *end;
	if (server[0] == '\0' || server[0] == ':' || strpbrk(server, " \t\r\n/@?#\\%"))
		return -1;
	if (!colon || (bracket && colon < bracket))
		return 0;
	long port = strtol(colon + 1, &end, 10);
	return colon[1] >= '0' && colon[1] <= '9' && *end == '\0' && port > 0 && port < 65536
		       ? (int)port
		       : -1;
}

static int check_server(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "HOST or HOST:PORT, for example mail.example.com:587";
	return !text || port_of(text) >= 0 ? 0 : -1;
}

static bool is_domain(const char *text)
{
	static const char safe[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
	return text[strspn(text, safe)] == '\0';
}

/* The tenant becomes a part of a URL. */
static int check_tenant(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "the ID or the domain of a tenant, such as example.onmicrosoft.com";
	return !text || is_domain(text) ? 0 : -1;
}

static void check_login(const struct email_options *o, const char *path, struct problems *problems)
{
	bool password = channel_secret_is_set(&o->password),
	     oauth = o->oauth.provider != OAUTH_NONE;
	if (!o->user != !(password || oauth))
		problems_add_at(problems, path, o->user ? "password_file" : "user",
			"missing; a login needs user, and password, password_file or oauth");
	if (password && oauth)
		problems_add_at(problems, path, "oauth",
			"a password is also given; accepted: one of the two");
	if (!password && o->auth != AUTH_AUTO)
		problems_add_at(problems, path, "auth",
			"is for a login with a password; accepted without one: auto");
}

static void check_options(const void *object, const char *path, struct problems *problems)
{
	const struct email_options *o = object;
	char password[PASSWORD_MAX_BYTES], why[CHANNEL_WHY_SIZE];
	notification_check_style(&o->style, path, problems);
	notification_check_template(o->subject, path, "subject", problems);
	notification_check_template(o->html, path, "html", problems);
	check_login(o, path, problems);
	oauth_check(&o->oauth, path, problems);
	if (o->user && o->tls == TLS_NONE)
		problems_add_at(problems, path, "tls",
			"none would send the password unencrypted; accepted with user: auto, starttls or implicit");
	if (!o->password.value &&
		channel_secret_read(&o->password, password, sizeof(password), why) == -1)
		problems_add_at(problems, path, "password_file", "%s", why);
	explicit_bzero(password, sizeof(password));
}

#define EMAIL(member) offsetof(struct email_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "email", .type = FIELD_STRINGS, .offset = EMAIL(email), .flags = FIELD_REQUIRED, .max = RECIPIENTS_MAX,
		.check = check_recipients, .doc = "The recipient addresses."},
	{.name = "from", .type = FIELD_STRING, .offset = EMAIL(from), .flags = FIELD_REQUIRED, .max = 254, .check = check_address,
		.doc = "The sender address."},
	{.name = "from_name", .type = FIELD_STRING, .offset = EMAIL(from_name), .min = 1, .max = 128,
		.doc = "The sender's display name in notifications. Default: quorate."},
	{.name = "reply_to", .type = FIELD_STRING, .offset = EMAIL(reply_to), .max = 254, .check = check_address,
		.doc = "The Reply-To address."},
	{.name = "server", .type = FIELD_STRING, .offset = EMAIL(server), .flags = FIELD_REQUIRED, .max = 300,
		.check = check_server, .doc = "The mail server: HOST or HOST:PORT. The default port is 587."},
	{.name = "tls", .type = FIELD_ENUM, .offset = EMAIL(tls), .names = email_tls_names, .fallback = "\"auto\"",
		.doc = "How the connection is encrypted: starttls; implicit, from the first byte; "
			"auto, which is implicit at port 465 and starttls at others; none, for a mail server on the same machine."},
	{.name = "user", .type = FIELD_STRING, .offset = EMAIL(user), .min = 1, .max = 320,
		.doc = "The user name for authentication. If omitted, no authentication is used."},
	CHANNEL_SECRET_FIELDS("password", EMAIL(password), CHANNEL_SECRET_OPTIONAL,
		PASSWORD_MAX_BYTES - 1, "The password for authentication"),
	{.name = "auth", .type = FIELD_ENUM, .offset = EMAIL(auth), .names = submission_auth_names, .fallback = "\"auto\"",
		.doc = "The SASL mechanism for the password. auto is PLAIN or LOGIN, and another one only if the server offers neither."},
	{.name = "oauth", .type = FIELD_ENUM, .offset = EMAIL(oauth.provider), .names = oauth_provider_names,
		.fallback = "\"none\"", .doc = "Logs in with OAuth 2 (XOAUTH2) instead of a password, at Microsoft 365 or Gmail."},
	{.name = "tenant", .type = FIELD_STRING, .offset = EMAIL(oauth.tenant), .min = 1, .max = 256, .check = check_tenant,
		.doc = "The ID or domain of the Microsoft 365 tenant."},
	{.name = "client_id", .type = FIELD_STRING, .offset = EMAIL(oauth.client_id), .min = 1, .max = 256,
		.doc = "The client ID of the OAuth application."},
	CHANNEL_SECRET_FIELDS("client_secret", EMAIL(oauth.client_secret), CHANNEL_SECRET_OPTIONAL,
		OAUTH_SECRET_MAX_BYTES, "The client secret of the OAuth application"),
	CHANNEL_SECRET_FIELDS("refresh_token", EMAIL(oauth.refresh_token), CHANNEL_SECRET_OPTIONAL,
		OAUTH_SECRET_MAX_BYTES, "The refresh token of the Google account"),
	{.name = "service_account", .type = FIELD_STRING, .offset = EMAIL(oauth.service_account), .min = 1, .max = 256,
		.doc = "The address of a Google service account with domain-wide delegation."},
	CHANNEL_SECRET_FIELDS("private_key", EMAIL(oauth.private_key), CHANNEL_SECRET_OPTIONAL,
		OAUTH_SECRET_MAX_BYTES, "The private RSA key of the service account (PEM)"),
	{.name = "auth_url", .type = FIELD_STRING, .offset = EMAIL(oauth.auth_url), .max = URL_MAX_BYTES, .check = post_check_url,
		.doc = "The token endpoint. Default: that of the provider."},
	{.name = "ca_file", .type = FIELD_STRING, .offset = EMAIL(ca_file),
		.doc = "The CA certificates (PEM) that verify the server's certificate, instead of the system's."},
	{.name = "subscribers_a_day", .type = FIELD_INT, .offset = EMAIL(subscribers_a_day), .min = 1, .max = 1000000,
		.fallback = "250",
		.doc = "Maximum emails to subscribers of status pages in 24 hours. Keep it below the "
			"account's daily quota, which alerts need too."},
	NOTIFICATION_STYLE_FIELDS(EMAIL(style)),
	{.name = "subject", .type = FIELD_STRING, .offset = EMAIL(subject), .min = 1, .max = 1000,
		.doc = "A template for the email subject."},
	NOTIFICATION_TEXT_FIELD(EMAIL(style)),
	{.name = "html", .type = FIELD_STRING, .offset = EMAIL(html), .min = 1, .max = NOTIFICATION_TEMPLATE_MAX_BYTES,
		.doc = "A template for the same text as HTML. With text and without html, emails have no HTML."},
};

static const struct schema options_schema = {.name = "email", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct email_options), .check = check_options};
// clang-format on

/* ---- a channel */

/* Deliveries go on when the configuration changes, so they share copies of what they need. The last
 * one frees it. */
struct email {
	int refs;
	const struct email_options *options; /* until the channel is closed */
	struct channel_tools tools;
	char *url, *user, *from, *ca_file;
	char *address[RECIPIENTS_MAX];
	struct strings to; /* of `address` */
	bool tls;
	enum submission_auth auth;
	char password[PASSWORD_MAX_BYTES]; /* SECRET */
	struct oauth *oauth;               /* NULL: the log-in needs no token */
};

static void email_unref(void *state)
{
	struct email *e = state;
	if (--e->refs > 0)
		return;
	explicit_bzero(e->password, sizeof(e->password));
	oauth_free(e->oauth);
	for (size_t i = 0; i < e->to.n; i++)
		free(e->address[i]);
	free(e->url);
	free(e->user);
	free(e->from);
	free(e->ca_file);
	free(e);
}

static char *make_url(const struct email_options *o)
{
	int port = port_of(o->server);
	bool implicit = o->tls == TLS_IMPLICIT || (o->tls == TLS_AUTO && port == PORT_SUBMISSIONS);
	const char *scheme = implicit ? "smtps" : "smtp";
	/* The path is the name in EHLO, which must be fully qualified (RFC 5321, 4.1.4). libcurl's
	 * default never is. */
	char host[256] = "";
	bool is_qualified = gethostname(host, sizeof(host) - 1) == 0 && strchr(host, '.');
	const char *name = is_qualified ? host : strchr(o->from, '@') + 1,
		   *path = is_domain(name) ? name : "";
	return port ? mem_printf("%s://%s/%s", scheme, o->server, path)
		    : mem_printf("%s://%s:%d/%s", scheme, o->server, PORT_SUBMISSION, path);
}

static int read_credentials(struct email *e, char why[CHANNEL_WHY_SIZE])
{
	const struct email_options *o = e->options;
	if (e->auth == AUTH_GSSAPI && e->tools.policy) {
		snprintf(why, CHANNEL_WHY_SIZE,
			"auth: gssapi is for channels in coordinator.yml only");
		return -1;
	}
	if (o->oauth.provider == OAUTH_NONE)
		return channel_secret_read(&o->password, e->password, sizeof(e->password), why);
	e->oauth = oauth_new(&o->oauth, o->user, why);
	return e->oauth ? 0 : -1;
}

static void *email_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	const struct email_options *o = options;
	struct email *e = mem_alloc(sizeof(*e));
	*e = (struct email){.refs = 1,
		.options = o,
		.tools = *tools,
		.url = make_url(o),
		.user = mem_strdup(o->user),
		.from = mem_strdup(o->from),
		.ca_file = mem_strdup(o->ca_file),
		.to = {e->address, o->email.n},
		.tls = o->tls != TLS_NONE,
		.auth = (enum submission_auth)o->auth};
	for (size_t i = 0; i < o->email.n; i++)
		e->address[i] = mem_strdup(o->email.item[i]);
	if (read_credentials(e, why) == 0)
		return e;
	email_unref(e);
	return NULL;
}

/* ---- an attempt: a token if one is needed, and then the mail */

struct delivery {
	struct email *email;
	char *mail; /* NULL: the attempt only renews the token */
	struct recipients to;
	char *direct;     /* the one address of a direct mail; NULL: it is no such mail */
	bool unconfirmed; /* of a direct mail */
	int64_t timeout_ms;
	struct delivery *request;     /* for a token; NULL: none is running */
	struct smtp_session *session; /* NULL: none is running */
	bool cached;                  /* the session uses a token of an earlier attempt */
	delivery_fn done;
	void *arg;
};

static void delivery_free(struct delivery *d)
{
	if (d->request)
		post_cancel(d->request);
	if (d->session)
		submission_cancel(d->session);
	email_unref(d->email);
	free(d->mail);
	free(d->direct);
	free(d);
}

/* Visitors choose the addresses of direct mails, so the rejection of one address must not make the
 * channel count as failing. */
static void classify_direct(const struct delivery *d, struct delivery_result *result)
{
	int status = d->to.item[0].status;
	if (status < 400 || result->outcome == DELIVERY_BUSY)
		return;
	result->unanswered = true;
	if (result->outcome == DELIVERY_FAILED || result->outcome == DELIVERY_DENIED) {
		result->outcome = DELIVERY_PARTIAL;
	} else if (result->outcome == DELIVERY_DEAD && d->unconfirmed) {
		log_warning("notify.confirmation_rejected status=%d", status);
		result->outcome = DELIVERY_DONE;
	}
}

/* Receipts are needed once some recipients have the mail, and others have not. */
static void finish(struct delivery *d, struct delivery_result result)
{
	size_t delivered = recipients_count(&d->to, RECIPIENT_DELIVERED);
	char *receipts = delivered > 0 && delivered < d->to.n ? recipients_receipts(&d->to) : NULL;
	delivery_fn done = d->done;
	void *arg = d->arg;
	result.receipts = receipts;
	if (d->direct)
		classify_direct(d, &result);
	delivery_free(d);
	done(arg, &result);
	free(receipts);
}

static void request_token(struct delivery *d);

/* A cached token may have been revoked, so a new one gets its chance before the channel counts as
 * failing. */
static void on_submitted(void *arg, const struct delivery_result *result, bool denied)
{
	struct delivery *d = arg;
	d->session = NULL;
	if (denied && d->email->oauth)
		oauth_expire(d->email->oauth);
	if (denied && d->cached)
		request_token(d);
	else
		finish(d, *result);
}

static void submit(struct delivery *d, const char *token)
{
	const struct email *e = d->email;
	const struct submission s = {.url = e->url,
		.tls = e->tls,
		.user = e->user,
		.password = e->password,
		.auth = e->auth,
		.token = token,
		.ca_file = e->ca_file,
		.from = e->from,
		.to = &d->to,
		.mail = d->mail,
		.timeout_ms = d->timeout_ms,
		.policy = e->tools.policy,
		.proxy = e->tools.proxy,
		.discreet = d->direct != NULL};
	d->session = submission_start(e->tools.loop, &s, on_submitted, d);
}

static void on_token(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	d->request = NULL;
	if (result->outcome == DELIVERY_DONE && d->mail)
		submit(d, oauth_newest(d->email->oauth));
	else
		finish(d, *result);
}

static void request_token(struct delivery *d)
{
	d->cached = false;
	d->request =
		oauth_request(d->email->oauth, d->email->tools.curl, d->timeout_ms, on_token, d);
}

/* The text of the mail; the caller frees it. NULL: M has nothing for this audience. */
static char *compose(const struct email_options *o, const struct outgoing *m)
{
	struct notification *notification = notification_of(m->message, &o->style);
	if (!notification)
		return NULL;
	if (o->style.audience == NOTIFICATION_FOR_OPERATORS)
		notification_add_response(notification);
	const struct mail mail = {.from = o->from,
		.from_name = o->from_name,
		.reply_to = o->reply_to,
		.to = &o->email,
		.key = m->key,
		.subject = o->subject,
		.html = o->html};
	char *out = mail_compose(&mail, notification);
	notification_free(notification);
	return out;
}

static struct delivery *begin(struct delivery *d)
{
	const char *token = d->email->oauth ? oauth_token(d->email->oauth) : NULL;
	d->email->refs++;
	d->cached = token != NULL;
	if (d->email->oauth && !token)
		request_token(d);
	else
		submit(d, token);
	return d;
}

static struct delivery *email_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct email *e = state;
	struct recipients to;
	recipients_init(&to, &e->to, e->tools.policy != NULL && !m->is_test, m->receipts);
	/* The recipient that was waiting may have been removed from the channel. */
	bool nobody = m->receipts && recipients_count(&to, RECIPIENT_WAITING) == 0;
	char *mail = nobody ? NULL : compose(e->options, m);
	if (!mail)
		return NULL;
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.email = e,
		.mail = mail,
		.to = to,
		.timeout_ms = m->timeout_ms,
		.done = done,
		.arg = arg};
	return begin(d);
}

static struct delivery *email_start_direct(void *state, const struct outgoing *m,
	const struct direct_mail *direct, const struct direct_recipient *to, delivery_fn done,
	void *arg)
{
	struct email *e = state;
	const struct mail mail = {.from = e->from, .reply_to = e->options->reply_to, .key = m->key};
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.email = e,
		.mail = mail_compose_direct(&mail, direct, to),
		.direct = mem_strdup(to->address),
		.unconfirmed = direct->unconfirmed,
		.timeout_ms = m->timeout_ms,
		.done = done,
		.arg = arg};
	recipients_init(&d->to, &(struct strings){&d->direct, 1}, true, NULL);
	return begin(d);
}

/* Google revokes a refresh token that is not used for six months. The request also detects an
 * expired client secret. */
static struct delivery *email_renew(void *state, int64_t timeout_ms, delivery_fn done, void *arg)
{
	struct email *e = state;
	if (!e->oauth)
		return NULL;
	struct delivery *d = mem_alloc(sizeof(*d));
	*d = (struct delivery){.email = e, .timeout_ms = timeout_ms, .done = done, .arg = arg};
	e->refs++;
	request_token(d);
	return d;
}

static int64_t direct_a_day(const void *options)
{
	return ((const struct email_options *)options)->subscribers_a_day;
}

NOTIFICATION_HEARS(struct email_options)

/* Microsoft 365 accepts three connections for a mailbox. */
const struct channel_type email_channel = {
	.rate = {.in_flight_max = 3},
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_INFORMS,
	.hears = hears,
	.open = email_open,
	.close = email_unref,
	.start = email_start,
	.start_direct = email_start_direct,
	.direct_a_day = direct_a_day,
	.renew = email_renew,
	.cancel = delivery_free,
};
