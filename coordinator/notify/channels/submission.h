// SPDX-License-Identifier: MIT
/*
 * Submits one mail over SMTP, in a thread of its own: at the end of a connection libcurl waits for
 * the server's response to QUIT, and the loop must not wait.
 */
#ifndef QUORATE_NOTIFY_SUBMISSION_H
#define QUORATE_NOTIFY_SUBMISSION_H

#include "coordinator/notify/channel.h"
#include "coordinator/notify/channels/recipients.h"

/* The SASL mechanism for a password. */
enum submission_auth : int {
	AUTH_AUTO,
	AUTH_PLAIN,
	AUTH_LOGIN,
	AUTH_CRAM_MD5,
	AUTH_DIGEST_MD5,
	AUTH_NTLM,
	AUTH_GSSAPI /* uses the Kerberos ticket of the process, which is the operator's */
};
extern const char *const submission_auth_names[];

/* The parameters of one submission. All strings are copied. */
struct submission {
	const char *url;  /* smtp://… or smtps://… */
	bool tls;         /* the connection must be encrypted before anything is sent */
	const char *user; /* NULL: no log-in */
	const char *password;
	enum submission_auth auth;
	const char *token;   /* for XOAUTH2, instead of the password; NULL: there is none */
	const char *ca_file; /* NULL: the system's CAs */
	const char *from;
	/* The mail goes to those that wait; borrowed, and updated at the end. */
	struct recipients *to;
	const char *mail;
	int64_t timeout_ms; /* until the server is ready to accept the mail */
	/* See channel_tools; copied. With a policy, errors omit the server's reply text. */
	const struct policy *policy;
	const struct proxy *proxy;
	bool discreet; /* also omits the server's reply text, which may quote the address */
};

/* RESULT has no receipts. DENIED: the server has rejected the log-in. */
typedef void (*submission_fn)(void *arg, const struct delivery_result *result, bool denied);

struct smtp_session *submission_start(
	struct loop *loop, const struct submission *s, submission_fn done, void *arg);
/* Ends an attempt without a callback. */
void submission_cancel(struct smtp_session *d);

#endif
