// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/submission.h"

#include "coordinator/notify/channels/smtp_reply.h"
#include "coordinator/notify/transfer_error.h"
#include "proto/base/thread_task.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/http_request.h"
#include "proto/tls_groups.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define WATCH_MS  1000
#define ANSWER_MS 120000 /* for each reply to a part of the mail; also curl's own limit */

#define SOCKETS_MAX 16 /* curl tries a few addresses at the same time */

const char *const submission_auth_names[] = {
	"auto", "plain", "login", "cram-md5", "digest-md5", "ntlm", "gssapi", NULL};

/*
 * libcurl tries one mechanism, and prefers those that often fail with a plain account, such as
 * GSSAPI at Exchange Server. So `auto` permits the next group only if the server offers none of the
 * group before. Each list ends with NULL.
 */
#define GROUPS_MAX 4
#define AUTH_USUAL "AUTH=PLAIN;AUTH=LOGIN", "AUTH=CRAM-MD5;AUTH=DIGEST-MD5", "AUTH=NTLM"
static const char *const mechanisms[][GROUPS_MAX + 1] = {[AUTH_AUTO] = {AUTH_USUAL, "AUTH=GSSAPI"},
	[AUTH_PLAIN] = {"AUTH=PLAIN"},
	[AUTH_LOGIN] = {"AUTH=LOGIN"},
	[AUTH_CRAM_MD5] = {"AUTH=CRAM-MD5"},
	[AUTH_DIGEST_MD5] = {"AUTH=DIGEST-MD5"},
	[AUTH_NTLM] = {"AUTH=NTLM"},
	[AUTH_GSSAPI] = {"AUTH=GSSAPI"}};
static const char *const mechanisms_without_ticket[] = {AUTH_USUAL, NULL};
static const char *const mechanisms_for_token[] = {"AUTH=XOAUTH2", NULL};

/* Whether the loaded libcurl has the mechanisms of GROUP. NTLM is optional since 8.20, and due to
 * be removed. */
static bool is_available(const char *group)
{
	int features = curl_version_info(CURLVERSION_NOW)->features;
	if (strcmp(group, mechanisms[AUTH_NTLM][0]) == 0)
		return (features & CURL_VERSION_NTLM) != 0;
	return strcmp(group, mechanisms[AUTH_GSSAPI][0]) != 0 ||
	       (features & CURL_VERSION_KERBEROS5) != 0;
}

/* The thread alone uses the handles and the members below `stop` until it has ended. */
struct smtp_session {
	struct thread_task *thread;
	submission_fn done;
	void *arg;
	struct recipients *recipients;
	CURLM *multi;
	pthread_mutex_t lock; /* of `sockets`, which are the open ones; -1: none */
	int sockets[SOCKETS_MAX];
	atomic_bool stop;
	CURL *easy;
	struct curl_slist *to;
	char *mail;
	size_t size_bytes, sent_bytes;
	const char *const *mechanisms; /* the group that is permitted, and those after it */
	const char *unavailable;       /* the value of `auth` if libcurl lacks it, or NULL */
	bool tried_login;              /* AUTH was sent */
	bool was_greeted, has_sent_command;
	bool is_public_error;
	bool is_connected, is_implicit;  /* the second: TLS begins at once */
	enum smtp_stage stage;           /* of the last command */
	size_t n_rcpt;                   /* how many RCPT commands were sent */
	int rcpt_status[RECIPIENTS_MAX]; /* of the response to each; 0: there is none */
	enum delivery_outcome rcpt_refusal[RECIPIENTS_MAX]; /* what a status from 400 on means */
	enum delivery_outcome refusal;                      /* what `error_reply` means */
	enum smtp_stage refused_at;                         /* what it responds to */
	CURLcode code;
	long status, proxy_status, verify_result;
	bool has_ca_file;
	bool discreet;
	bool filtered; /* the members up to `egress` are set, and say what may be contacted */
	struct policy policy;
	struct proxy proxy;
	struct egress_rules rules;
	struct egress egress;
	char error_reply[CHANNEL_WHY_SIZE]; /* the last line with an error status */
};

static size_t read_mail(char *out, size_t one, size_t n, void *arg)
{
	struct smtp_session *d = arg;
	size_t room = one * n, left = d->size_bytes - d->sent_bytes;
	if (room > left)
		room = left;
	memcpy(out, d->mail + d->sent_bytes, room);
	d->sent_bytes += room;
	d->stage = SMTP_CONTENT;
	return room;
}

static bool is_command(const char *data, size_t n, const char *command)
{
	return n >= strlen(command) && memcmp(data, command, strlen(command)) == 0;
}

/* libcurl reports no status for each recipient, so its commands are traced to see what a response
 * belongs to. */
static int on_trace(CURL *easy UNUSED, curl_infotype type, char *data, size_t n, void *arg)
{
	struct smtp_session *d = arg;
	d->was_greeted |= type == CURLINFO_HEADER_IN;
	if (type != CURLINFO_HEADER_OUT)
		return 0;
	d->has_sent_command = true;
	d->tried_login |= is_command(data, n, "AUTH ");
	if (is_command(data, n, "RCPT TO:") && d->n_rcpt < RECIPIENTS_MAX) {
		d->stage = SMTP_RECIPIENT;
		d->n_rcpt++;
	} else {
		d->stage = SMTP_SESSION;
	}
	return 0;
}

/* Records the status for each recipient, and the last error reply for people: "550 5.1.1 no such
 * user". */
static size_t on_answer(char *line, size_t one, size_t n, void *arg)
{
	struct smtp_session *d = arg;
	if (d->stage == SMTP_RECIPIENT)
		d->rcpt_status[d->n_rcpt - 1] = smtp_reply_status(line, one * n);
	if (!smtp_reply_read_refusal(line, one * n, d->error_reply))
		return one * n;
	d->refusal = smtp_reply_classify(d->stage, d->error_reply);
	d->refused_at = d->stage;
	if (d->stage == SMTP_RECIPIENT)
		d->rcpt_refusal[d->n_rcpt - 1] = d->refusal;
	return one * n;
}

/* ---- sockets */

/*
 * When libcurl closes a connection, it sends QUIT and waits for the reply, for minutes if there
 * is none. It stops waiting when nothing more can be read. HOW is that of shutdown().
 */
static void shut_sockets(struct smtp_session *d, int how)
{
	pthread_mutex_lock(&d->lock);
	for (int i = 0; i < SOCKETS_MAX; i++)
		if (d->sockets[i] != -1)
			(void)shutdown(d->sockets[i], how);
	pthread_mutex_unlock(&d->lock);
}

/* Puts TO into the place of the socket FROM. Returns whether there was one. */
static bool replace_socket(struct smtp_session *d, int from, int to)
{
	int i = 0;
	pthread_mutex_lock(&d->lock);
	while (i < SOCKETS_MAX && d->sockets[i] != from)
		i++;
	if (i < SOCKETS_MAX)
		d->sockets[i] = to;
	pthread_mutex_unlock(&d->lock);
	return i < SOCKETS_MAX;
}

static curl_socket_t open_socket(void *arg, curlsocktype purpose UNUSED, struct curl_sockaddr *a)
{
	struct smtp_session *d = arg;
	if (d->filtered && !egress_permits(&d->egress, &a->addr))
		return CURL_SOCKET_BAD;
	int fd = socket(a->family, a->socktype | SOCK_CLOEXEC, a->protocol);
	if (fd == -1 || replace_socket(arg, -1, fd))
		return fd;
	close(fd);
	return CURL_SOCKET_BAD;
}

static int close_socket(void *arg, curl_socket_t fd)
{
	(void)replace_socket(arg, fd, -1);
	return close(fd);
}

/* ---- the thread */

static CURLcode perform(struct smtp_session *d)
{
	CURLcode code = CURLE_ABORTED_BY_CALLBACK;
	int running = 1, left;
	ensure(curl_multi_add_handle(d->multi, d->easy) == CURLM_OK);
	while (running && !atomic_load(&d->stop)) {
		if (curl_multi_perform(d->multi, &running) != CURLM_OK)
			break;
		if (running)
			(void)curl_multi_poll(d->multi, NULL, 0, WATCH_MS, NULL);
	}
	for (CURLMsg *m; (m = curl_multi_info_read(d->multi, &left));)
		if (m->msg == CURLMSG_DONE)
			code = m->data.result;
	return code;
}

static bool has_no_mechanism(const struct smtp_session *d)
{
	return d->code == CURLE_LOGIN_DENIED && !d->tried_login;
}

static void transfer(void *arg)
{
	struct smtp_session *d = arg;
	d->code = perform(d);
	while (d->filtered && !atomic_load(&d->stop) &&
		egress_continues(&d->egress, d->easy, &d->code)) {
		curl_multi_remove_handle(d->multi, d->easy);
		d->code = perform(d);
	}
	while (has_no_mechanism(d) && d->mechanisms[1] && !atomic_load(&d->stop)) {
		if (!is_available(*++d->mechanisms))
			continue;
		curl_multi_remove_handle(d->multi, d->easy);
		CURL_SET(d->easy, LOGIN_OPTIONS, d->mechanisms[0]);
		d->code = perform(d);
	}
	(void)curl_easy_getinfo(d->easy, CURLINFO_RESPONSE_CODE, &d->status);
	(void)curl_easy_getinfo(d->easy, CURLINFO_HTTP_CONNECTCODE, &d->proxy_status);
	d->verify_result = transfer_verify_result(d->easy);
	d->is_public_error = transfer_has_public_error(d->easy);
	curl_off_t connect_us = 0;
	(void)curl_easy_getinfo(d->easy, CURLINFO_CONNECT_TIME_T, &connect_us);
	d->is_connected = connect_us > 0;
	shut_sockets(d, SHUT_RD);
	curl_multi_remove_handle(d->multi, d->easy);
	egress_clear(&d->egress, d->easy);
	curl_easy_cleanup(d->easy);
	d->easy = NULL;
}

/* ---- the result */

static void session_free(struct smtp_session *d)
{
	policy_clear(&d->policy);
	proxy_clear(&d->proxy);
	curl_multi_cleanup(d->multi);
	pthread_mutex_destroy(&d->lock);
	curl_slist_free_all(d->to);
	free(d->mail);
	free(d);
}

/* Updates the state of each recipient. Returns how many of them the server has rejected in this
 * session. */
static size_t update_recipients(const struct smtp_session *d)
{
	struct recipients *r = d->recipients;
	size_t refused = 0;
	for (size_t i = 0, k = 0; i < r->n && k < d->n_rcpt; i++) {
		struct recipient *one = &r->item[i];
		if (one->state != RECIPIENT_WAITING)
			continue;
		one->status = d->rcpt_status[k];
		refused += one->status >= 400;
		if (d->rcpt_refusal[k++] == DELIVERY_DEAD)
			one->state = RECIPIENT_REJECTED;
		else if (one->status / 100 == 2 && d->code == CURLE_OK)
			one->state = RECIPIENT_DELIVERED;
	}
	return refused;
}

/* A connection that was lost after the final dot is tried again, although the server may have the
 * mail: the Message-ID is the same. */
static enum delivery_outcome classify_session(const struct smtp_session *d)
{
	size_t asked = recipients_count(d->recipients, RECIPIENT_WAITING),
	       refused = update_recipients(d);
	bool waiting = recipients_count(d->recipients, RECIPIENT_WAITING) > 0;
	if (d->code == CURLE_OK || refused == asked) {
		if (recipients_count(d->recipients, RECIPIENT_DELIVERED) > 0)
			return waiting ? DELIVERY_PARTIAL : DELIVERY_DONE;
		if (!waiting)
			return DELIVERY_DEAD;
		return d->refusal == DELIVERY_DEAD ? DELIVERY_FAILED : d->refusal;
	}
	/* The last refusal counts only if it ended the session. It may be that of one recipient. */
	bool ended_it = d->status >= 400 &&
			d->status == smtp_reply_status(d->error_reply, strlen(d->error_reply)) &&
			(d->refused_at != SMTP_RECIPIENT || d->refusal != DELIVERY_DEAD);
	return ended_it ? d->refusal : DELIVERY_FAILED;
}

#define USE_SMTP_PORT "set server to its port for sending mail, usually 587 or 465"

/* The remedy if the port or the option `tls` does not suit the server; otherwise NULL. */
static const char *explain_mismatch(const struct smtp_session *d)
{
	if (d->error_reply[0] || d->code == CURLE_OK)
		return NULL;
	if (d->code == CURLE_USE_SSL_FAILED)
		return "the mail server does not offer STARTTLS at this port; " USE_SMTP_PORT
		       ", or tls: none for a server on the same machine";
	if (d->was_greeted && !d->has_sent_command)
		return "the server at this port does not speak SMTP, as with IMAP or POP3; " USE_SMTP_PORT;
	if (d->is_implicit && d->code == CURLE_SSL_CONNECT_ERROR)
		return "the TLS handshake failed; if the server expects STARTTLS at this port, set tls: starttls";
	if (!d->is_implicit && d->is_connected && !d->was_greeted &&
		d->code == CURLE_OPERATION_TIMEDOUT)
		return "the server sends no greeting at this port; " USE_SMTP_PORT
		       ", or tls: implicit if it expects TLS at once";
	return NULL;
}

/* Explains why the mail was not accepted. An organization chooses its server, whose reply may
 * come from inside a network that is not theirs, so they get only its status. */
static void explain(const struct smtp_session *d, char out[CHANNEL_WHY_SIZE])
{
	if (d->egress.refused && !d->egress.tried)
		snprintf(out, CHANNEL_WHY_SIZE, "%s", CHANNEL_NOT_PERMITTED);
	else if (d->proxy_status >= 300)
		snprintf(out, CHANNEL_WHY_SIZE, CHANNEL_PROXY_REFUSES, d->proxy_status);
	else if (d->unavailable && (has_no_mechanism(d) || d->code == CURLE_URL_MALFORMAT))
		snprintf(out, CHANNEL_WHY_SIZE,
			"auth is %s, which this system's libcurl does not support; use auto or another mechanism",
			d->unavailable);
	else if (has_no_mechanism(d))
		snprintf(out, CHANNEL_WHY_SIZE,
			"the mail server offers no login mechanism that the keys auth and oauth permit");
	else if (d->has_ca_file && transfer_is_untrusted(d->code, d->verify_result))
		snprintf(out, CHANNEL_WHY_SIZE,
			"the mail server's certificate is not from a CA in ca_file; add its CA and any intermediate certificates to that file");
	else if (explain_mismatch(d))
		snprintf(out, CHANNEL_WHY_SIZE, "%s", explain_mismatch(d));
	else if (!d->error_reply[0])
		snprintf(out, CHANNEL_WHY_SIZE, "%s", transfer_error(d->code, d->verify_result));
	else if (d->filtered || d->discreet)
		snprintf(out, CHANNEL_WHY_SIZE, "the mail server responded with status %.3s",
			d->error_reply);
	else
		snprintf(out, CHANNEL_WHY_SIZE, "%s", d->error_reply);
}

static void on_end(void *arg)
{
	struct smtp_session *d = arg;
	struct delivery_result result = {
		.outcome = classify_session(d), .is_public_error = d->is_public_error};
	bool denied = d->code == CURLE_LOGIN_DENIED && d->tried_login;
	submission_fn done = d->done;
	void *done_arg = d->arg;
	char why[CHANNEL_WHY_SIZE];
	explain(d, result.outcome == DELIVERY_DONE ? why : result.error);
	if (result.outcome == DELIVERY_DONE && d->error_reply[0])
		log_warning("notify.recipient_refused answer=%s", log_quote(why));
	session_free(d);
	done(done_arg, &result, denied);
}

/* ---- start and end */

static void set_server(CURL *easy, const struct submission *s)
{
	CURL_SET(easy, URL, s->url);
	CURL_SET(easy, PROTOCOLS_STR, "smtp,smtps");
	CURL_SET(easy, USE_SSL, (long)(s->tls ? CURLUSESSL_ALL : CURLUSESSL_NONE));
	if (s->ca_file) {
		CURL_SET(easy, CAINFO, s->ca_file);
		CURL_SET(easy, CAPATH, NULL);
	}
	CURL_SET(easy, PROXY, "");
	CURL_SET(easy, NOSIGNAL, 1L);
	CURL_SET(easy, SSL_EC_CURVES, tls_groups_classical());
	CURL_SET(easy, QUICK_EXIT, 1L); /* a cancelled attempt does not wait for a name server */
	CURL_SET(easy, CONNECTTIMEOUT_MS, (long)s->timeout_ms);
	CURL_SET(easy, TIMEOUT_MS, (long)(s->timeout_ms + ANSWER_MS));
}

static void set_login(struct smtp_session *d, const struct submission *s)
{
	if (s->token)
		d->mechanisms = mechanisms_for_token;
	else if (s->policy && s->auth == AUTH_AUTO)
		d->mechanisms = mechanisms_without_ticket;
	else
		d->mechanisms = mechanisms[s->auth];
	if (!s->user)
		return;
	if (!is_available(d->mechanisms[0]))
		d->unavailable = submission_auth_names[s->auth];
	CURL_SET(d->easy, LOGIN_OPTIONS, d->mechanisms[0]);
	CURL_SET(d->easy, USERNAME, s->user);
	if (s->token)
		CURL_SET(d->easy, XOAUTH2_BEARER, s->token);
	else
		CURL_SET(d->easy, PASSWORD, s->password);
}

/* One recipient that does not exist must not keep the mail from the others. */
static void set_mail(struct smtp_session *d, const struct submission *s)
{
	for (size_t i = 0; i < s->to->n; i++) {
		if (s->to->item[i].state != RECIPIENT_WAITING)
			continue;
		d->to = curl_slist_append(d->to, s->to->item[i].address);
		ensure(d->to);
	}
	CURL_SET(d->easy, MAIL_FROM, s->from);
	CURL_SET(d->easy, MAIL_RCPT, d->to);
	CURL_SET(d->easy, MAIL_RCPT_ALLLOWFAILS, 1L);
	CURL_SET(d->easy, UPLOAD, 1L);
	CURL_SET(d->easy, INFILESIZE_LARGE, (curl_off_t)d->size_bytes);
	CURL_SET(d->easy, READFUNCTION, read_mail);
	CURL_SET(d->easy, READDATA, d);
	CURL_SET(d->easy, OPENSOCKETFUNCTION, open_socket);
	CURL_SET(d->easy, OPENSOCKETDATA, d);
	CURL_SET(d->easy, CLOSESOCKETFUNCTION, close_socket);
	CURL_SET(d->easy, CLOSESOCKETDATA, d);
	CURL_SET(d->easy, HEADERFUNCTION, on_answer);
	CURL_SET(d->easy, HEADERDATA, d);
	CURL_SET(d->easy, DEBUGFUNCTION, on_trace);
	CURL_SET(d->easy, DEBUGDATA, d);
	CURL_SET(d->easy, VERBOSE, 1L);
}

static bool permits(void *policy, const struct sockaddr *address)
{
	return channel_may_contact(policy, address);
}

/* The thread has copies of the rules, because the coordinator may read its configuration again
 * meanwhile. */
static void set_egress_rules(struct smtp_session *d, const struct submission *s)
{
	d->filtered = true;
	policy_copy(&d->policy, s->policy);
	if (s->proxy)
		proxy_copy(&d->proxy, s->proxy);
	d->rules = (struct egress_rules){permits, &d->policy, &d->proxy};
	egress_start(&d->egress, &d->rules, d->easy, s->timeout_ms + ANSWER_MS);
}

struct smtp_session *submission_start(
	struct loop *loop, const struct submission *s, submission_fn done, void *arg)
{
	struct smtp_session *d = mem_alloc(sizeof(*d));
	d->done = done;
	d->arg = arg;
	d->discreet = s->discreet;
	d->refusal = DELIVERY_FAILED;
	d->recipients = s->to;
	d->mail = mem_strdup(s->mail);
	d->size_bytes = strlen(s->mail);
	pthread_mutex_init(&d->lock, NULL);
	memset(d->sockets, -1, sizeof(d->sockets));
	d->easy = curl_easy_init();
	d->multi = curl_multi_init();
	ensure(d->easy && d->multi);
	d->has_ca_file = s->ca_file != NULL;
	d->is_implicit = url_scheme_is(s->url, "smtps");
	set_server(d->easy, s);
	set_login(d, s);
	if (s->policy)
		set_egress_rules(d, s);
	set_mail(d, s);
	d->thread = thread_task_start(loop, transfer, on_end, d);
	return d;
}

void submission_cancel(struct smtp_session *d)
{
	atomic_store(&d->stop, true);
	curl_multi_wakeup(d->multi);
	shut_sockets(d, SHUT_RDWR);
	thread_task_join(d->thread);
	session_free(d);
}
