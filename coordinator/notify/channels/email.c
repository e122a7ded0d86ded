// SPDX-License-Identifier: MIT
/*
 * The mail channel: its keys in coordinator.yml, and the way from a message to a submission. The password is read from a
 * file when the configuration is read, and is wiped with the channel.
 */
#include "coordinator/notify/channels/email.h"

#include "coordinator/explain/bulletin_template.h"
#include "coordinator/notify/channels/mail.h"
#include "coordinator/notify/channels/submission.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RECIPIENTS_MAX     50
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

static void check_options(const void *object, const char *path, struct problems *problems)
{
	const struct email_options *o = object;
	char password[PASSWORD_MAX_BYTES], why[CHANNEL_WHY_SIZE];
	bulletin_check_style(&o->style, path, problems);
	bulletin_check_template(o->subject, path, "subject", problems);
	bulletin_check_template(o->html, path, "html", problems);
	if (!o->user != !channel_secret_is_set(&o->password))
		problems_add_at(problems, path, o->user ? "password_file" : "user",
			"missing; a log-in needs user and password_file");
	if (o->user && o->tls == TLS_NONE)
		problems_add_at(problems, path, "tls",
			"none would show the password to others; accepted with user: auto, "
			"starttls or implicit");
	if (!o->password.value &&
		channel_secret_read(&o->password, password, sizeof(password), why) == -1)
		problems_add_at(problems, path, "password_file", "%s", why);
	explicit_bzero(password, sizeof(password));
}

#define EMAIL(member) offsetof(struct email_options, member)

static const struct field option_fields[] = {
	{.name = "email",
		.type = FIELD_STRINGS,
		.offset = EMAIL(email),
		.flags = FIELD_REQUIRED,
		.max = RECIPIENTS_MAX,
		.check = check_recipients,
		.doc = "The addresses that mails go to."},
	{.name = "from",
		.type = FIELD_STRING,
		.offset = EMAIL(from),
		.flags = FIELD_REQUIRED,
		.max = 254,
		.check = check_address,
		.doc = "The address that mails come from."},
	{.name = "reply_to",
		.type = FIELD_STRING,
		.offset = EMAIL(reply_to),
		.max = 254,
		.check = check_address,
		.doc = "The address that answers go to."},
	{.name = "server",
		.type = FIELD_STRING,
		.offset = EMAIL(server),
		.flags = FIELD_REQUIRED,
		.max = 300,
		.check = check_server,
		.doc = "The mail server: HOST or HOST:PORT. Without a port it is 587."},
	{.name = "tls",
		.type = FIELD_ENUM,
		.offset = EMAIL(tls),
		.names = email_tls_names,
		.fallback = "\"auto\"",
		.doc = "How the connection is encrypted: starttls; implicit, from the first byte; "
		       "auto, which is implicit at port 465 and starttls at others; none, for a "
		       "mail server on the same machine."},
	{.name = "user",
		.type = FIELD_STRING,
		.offset = EMAIL(user),
		.min = 1,
		.max = 320,
		.doc = "The name to log in with. Without one there is no log-in."},
	CHANNEL_SECRET_FIELDS("password", EMAIL(password), CHANNEL_SECRET_OPTIONAL,
		PASSWORD_MAX_BYTES - 1, "The password to log in with"),
	{.name = "ca_file",
		.type = FIELD_STRING,
		.offset = EMAIL(ca_file),
		.doc = "The authorities that the server's certificate may be from, in PEM, instead "
		       "of those of the system."},
	BULLETIN_STYLE_FIELDS(EMAIL(style)),
	{.name = "subject",
		.type = FIELD_STRING,
		.offset = EMAIL(subject),
		.min = 1,
		.max = 1000,
		.doc = "A template for the subject of the mails."},
	BULLETIN_TEXT_FIELD(EMAIL(style)),
	{.name = "html",
		.type = FIELD_STRING,
		.offset = EMAIL(html),
		.min = 1,
		.max = BULLETIN_TEMPLATE_MAX_BYTES,
		.doc = "A template for the same text as HTML. With text and without html, mails "
		       "have no HTML."},
};

static const struct schema options_schema = {.name = "email",
	.fields = option_fields,
	.n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct email_options),
	.check = check_options};

/* ---- a channel */

struct email {
	const struct email_options *options;
	struct loop *loop;
	char *url;
	char password[PASSWORD_MAX_BYTES];
	const struct policy *policy;
	const struct proxy *proxy;
};

static void email_close(void *state)
{
	struct email *e = state;
	explicit_bzero(e->password, sizeof(e->password));
	free(e->url);
	free(e);
}

static char *make_url(const struct email_options *o)
{
	int port = port_of(o->server);
	bool implicit = o->tls == TLS_IMPLICIT || (o->tls == TLS_AUTO && port == PORT_SUBMISSIONS);
	const char *scheme = implicit ? "smtps" : "smtp";
	return port ? mem_printf("%s://%s", scheme, o->server)
		    : mem_printf("%s://%s:%d", scheme, o->server, PORT_SUBMISSION);
}

static void *email_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	struct email *e = mem_alloc(sizeof(*e));
	e->options = options;
	e->policy = tools->policy;
	e->proxy = tools->proxy;
	e->loop = tools->loop;
	e->url = make_url(e->options);
	if (channel_secret_read(&e->options->password, e->password, sizeof(e->password), why) == 0)
		return e;
	email_close(e);
	return NULL;
}

static struct delivery *email_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct email *e = state;
	const struct email_options *o = e->options;
	struct bulletin *bulletin = bulletin_new(m->body, &o->style);
	if (!bulletin)
		return NULL;
	struct mail mail = {.from = o->from,
		.reply_to = o->reply_to,
		.to = &o->email,
		.key = m->key,
		.subject = o->subject,
		.html = o->html};
	struct submission s = {.url = e->url,
		.tls = o->tls != TLS_NONE,
		.user = o->user,
		.password = e->password,
		.ca_file = o->ca_file,
		.from = o->from,
		.to = &o->email,
		.mail = mail_compose(&mail, bulletin),
		.timeout_ms = m->timeout_ms,
		.policy = e->policy,
		.proxy = e->proxy};
	bulletin_free(bulletin);
	return submission_start(e->loop, &s, done, arg);
}

BULLETIN_HEARS(struct email_options)

const struct channel_type email_channel = {
	.options = &options_schema,
	.for_people = true,
	.hears = hears,
	.open = email_open,
	.close = email_close,
	.start = email_start,
	.cancel = submission_cancel,
};
