// SPDX-License-Identifier: MIT
/*
 * Debian's libcurl has only http/1.1 and h2 for ALPN, so quorate's protocol is set on the SSL_CTX
 * that libcurl passes on. If a connection is given up during a look-up of its name,
 * CURLOPT_QUICK_EXIT avoids waiting for the thread.
 */
#include "probe/link/dial.h"

#include "probe/net/system_ca.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/http_request.h"
#include "proto/joinstring.h"
#include "proto/link/preface.h"
#include "proto/link/thin_stream.h"
#include "proto/policy.h"
#include "proto/proxy/proxy.h"
#include "proto/tls_groups.h"
#include "proto/tls_owner.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* Keepalive: an idle connection counts as lost after 10 + 3 · 5 s. */
#define KEEPALIVE_IDLE_S     10
#define KEEPALIVE_INTERVAL_S 5
#define KEEPALIVE_COUNT      3

struct dial {
	struct curl_loop *cl;
	CURL *easy;
	struct curl_slist *scratch;
	dial_done_fn done;
	void *arg;
	bool has_link_alpn; /* the server has chosen quorate's protocol */
	CURLcode code;
	struct tls_owner owner;
	struct dial_facts seen; /* facts from the handshake and about the proxy */
	char error[CURL_ERROR_SIZE];
};

/* ---- options for the link and for `join` */

static int set_sockopt(curl_socket_t fd, int level, int option, int value)
{
	return setsockopt(fd, level, option, &value, sizeof value);
}

/* Makes the kernel notice a peer or proxy that has vanished. */
static int on_socket(void *arg UNUSED, curl_socket_t fd, curlsocktype purpose UNUSED)
{
	(void)set_sockopt(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	(void)set_sockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_IDLE_S);
	(void)set_sockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_INTERVAL_S);
	(void)set_sockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, KEEPALIVE_COUNT);
	(void)set_sockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, DIAL_SILENCE_MS);
	thin_stream_begin(fd);
	return CURL_SOCKOPT_OK;
}

/* Initializes PINS. */
static void write_pins(struct buf *pins, const struct door_address *c)
{
	buf_init(pins, 4096);
	for (size_t i = 0; i < c->pin.n; i++)
		if (buf_printf(pins, "%s%s", i ? ";" : "", c->pin.item[i]))
			break; /* cannot happen, since the schema limits the pins */
}

static CURLcode ask_for_pinned(CURL *easy UNUSED, void *ssl_ctx, void *arg)
{
	struct buf pins;
	write_pins(&pins, arg);
	int failed = pin_ask(ssl_ctx, buf_text(&pins));
	buf_clear(&pins);
	return failed ? CURLE_SSL_CONNECT_ERROR : CURLE_OK;
}

static void set_trust(CURL *easy, const struct door_address *c)
{
	struct buf pins;
	write_pins(&pins, c);
	long verify = c->pin.n && !c->ca ? 0 : 1;
	/* The link replaces this callback, since it offers its own protocol by ALPN. */
	if (!verify) {
		curl_easy_setopt(easy, CURLOPT_SSL_ENABLE_ALPN, 0L);
		curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, ask_for_pinned);
		curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, c);
	}
	if (c->pin.n)
		curl_easy_setopt(easy, CURLOPT_PINNEDPUBLICKEY, buf_text(&pins));
	buf_clear(&pins);
	if (c->ca) {
		curl_easy_setopt(easy, CURLOPT_CAINFO, c->ca);
		curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	} else if (verify) {
		curl_easy_setopt(easy, CURLOPT_CAINFO, system_ca_file());
	}
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, verify);
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, verify ? 2L : 0L);
	curl_easy_setopt(easy, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_3);
	curl_easy_setopt(easy, CURLOPT_SSL_EC_CURVES, tls_groups_classical());
	/* Each connection must prove who the coordinator is. */
	curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
}

int dial_set(CURL *easy, const struct dial_config *config, const char *address, const char *path,
	struct curl_slist **scratch)
{
	const struct door_address *c = config->coordinator;
	char host[NET_HOST_SIZE];
	const char *why;
	int port;
	*scratch = NULL;
	if (net_split_door(address, host, &port, &why))
		return -1;
	const char *name = c->name ? c->name : host;
	char *url = mem_printf("https://%s:%d%s", name, port, path);
	curl_easy_setopt(easy, CURLOPT_URL, url);
	free(url);
	if (c->name) { /* connects to the address, but verifies the name */
		char *to = mem_printf("%s:%d:%s:%d", name, port, host, port);
		*scratch = curl_slist_append(NULL, to);
		ensure(*scratch);
		free(to);
		curl_easy_setopt(easy, CURLOPT_CONNECT_TO, *scratch);
	}
	curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
	curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, COORDINATOR_DNS_CACHE_S);
	curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "https");
	curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
	curl_easy_setopt(easy, CURLOPT_NETRC, (long)CURL_NETRC_IGNORED);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, on_socket);
	curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)DIAL_MS);
	curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, (long)DIAL_MS);
	set_trust(easy, c);
	curl_easy_setopt(easy, CURLOPT_PROXYAUTH, (long)(CURLAUTH_BASIC | CURLAUTH_DIGEST));
	curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, system_ca_file());
	/* libcurl would ask the environment's proxy even for a loopback address. */
	if (c->proxy)
		proxy_set(easy, c->proxy, config->proxy_password);
	else if (policy_host_is_loopback(address))
		proxy_set(easy, "none", NULL);
	return 0;
}

struct curl_slist *dial_post(CURL *easy, const char *body, struct http_response *response)
{
	struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json");
	CURL_SET(easy, HTTPHEADER, headers);
	CURL_SET(easy, HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	CURL_SET(easy, FORBID_REUSE, 1L);
	CURL_SET(easy, USERAGENT, "quorate-probe/" QUORATE_VERSION);
	CURL_SET(easy, POSTFIELDS, body);
	http_response_attach(easy, response);
	return headers;
}

const char *dial_error(CURLcode code, const char *says)
{
	if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH)
		return "the server's key matches none of the pinned keys";
	return says && says[0] ? says : curl_easy_strerror(code);
}

/* ---- one connection */

static void write_name(const X509_NAME *name, char *out, size_t size)
{
	BIO *bio = BIO_new(BIO_s_mem());
	int n = -1;
	if (bio && X509_NAME_print_ex(bio, name, 0, XN_FLAG_ONELINE & ~ASN1_STRFLGS_ESC_MSB) >= 0)
		n = BIO_read(bio, out, (int)size - 1);
	out[n > 0 ? n : 0] = 0;
	BIO_free(bio);
}

/* Collects facts about the certificates. Whether they are accepted is decided by libcurl. Called
 * for each certificate, last for the server's own. */
static int on_certificate(int preverified, X509_STORE_CTX *store)
{
	SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
	struct dial *d = tls_owner_data(ssl);
	if (!d)
		return 0;
	struct dial_facts *seen = &d->seen;
	X509 *certificate = X509_STORE_CTX_get0_cert(store);
	if (!preverified && !seen->verify)
		seen->verify = X509_STORE_CTX_get_error(store);
	if (!certificate || seen->pin[0])
		return preverified;
	write_name(X509_get_subject_name(certificate), seen->subject, sizeof seen->subject);
	write_name(X509_get_issuer_name(certificate), seen->issuer, sizeof seen->issuer);
	pin_of_key(X509_get0_pubkey(certificate), seen->pin);
	return preverified;
}

static void on_handshake(const SSL *ssl, int where, int result UNUSED)
{
	const unsigned char *chosen;
	unsigned n;
	struct dial *d = tls_owner_data(ssl);
	if (!d)
		return;
	if (where & SSL_CB_HANDSHAKE_START)
		d->seen.connected = true;
	if (!(where & SSL_CB_HANDSHAKE_DONE))
		return;
	SSL_get0_alpn_selected(ssl, &chosen, &n);
	d->seen.tls = true;
	d->has_link_alpn = n == strlen(PREFACE_ALPN) && memcmp(chosen, PREFACE_ALPN, n) == 0;
}

static CURLcode on_ssl_ctx(CURL *easy UNUSED, void *ssl_ctx, void *arg)
{
	static const unsigned char alpn[] = "\x09" PREFACE_ALPN;
	SSL_CTX *ctx = ssl_ctx;
	struct dial *d = arg;
	static_assert(sizeof PREFACE_ALPN - 1 == 9, "the length byte of alpn");
	if (SSL_CTX_set_alpn_protos(ctx, alpn, sizeof alpn - 1) != 0)
		return CURLE_SSL_CONNECT_ERROR;
	/* Data that waits to be sent may move in its buffer and grow. */
	SSL_CTX_set_mode(ctx, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	tls_owner_attach(&d->owner, ctx, d);
	SSL_CTX_set_info_callback(ctx, on_handshake);
	SSL_CTX_set_verify(ctx, SSL_CTX_get_verify_mode(ctx), on_certificate);
	return CURLE_OK;
}

static void on_done(void *arg, CURL *easy UNUSED, CURLcode code)
{
	struct dial *d = arg;
	d->code = code;
	if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH) {
		char why[2 * sizeof d->seen.subject + 200];
		bool own = strcmp(d->seen.subject, DIAL_OWN_SUBJECT) == 0;
		snprintf(why, sizeof why, "%s; its certificate is for \"%s\", issued by \"%s\"%s",
			dial_error(code, NULL), d->seen.subject, d->seen.issuer,
			own ? ": if it was rotated twice, join again ('quorate probe token')" : "");
		d->done(d->arg, utf8_trim(why));
	} else if (code != CURLE_OK)
		d->done(d->arg, dial_error(code, d->error));
	else if (!d->has_link_alpn)
		d->done(d->arg, "the server does not support " PREFACE_ALPN);
	else if (dial_fd(d) == -1)
		d->done(d->arg, "the connection closed at once");
	else
		d->done(d->arg, NULL);
}

/* Finds the variable from which libcurl has taken the proxy. libcurl mentions it only in its debug
 * output, whose text is undocumented. Test: doctor_faults in tests/e2e. */
static int on_debug(CURL *easy UNUSED, curl_infotype type, char *text, size_t size, void *arg)
{
	static const char says[] = "Uses proxy env variable ";
	struct dial_facts *seen = arg;
	size_t skip = sizeof says - 1, n = 0;
	if (type == CURLINFO_HEADER_OUT) /* CONNECT is sent, so the proxy is connected */
		seen->connected = true;
	if (type != CURLINFO_TEXT || size < skip || memcmp(text, says, skip) != 0)
		return 0;
	while (skip + n < size && text[skip + n] != ' ' && n < sizeof seen->proxy_variable - 1)
		n++;
	if (n >= 8 && strncasecmp(text + skip, "no_proxy", 8) == 0)
		return 0;
	memcpy(seen->proxy_variable, text + skip, n);
	seen->proxy_variable[n] = 0;
	return 0;
}

struct dial *dial_start(struct curl_loop *cl, const struct dial_config *config, const char *address,
	dial_done_fn done, void *arg)
{
	return dial_start_at(cl, config, address, NULL, done, arg);
}

static void connect_to_ip(struct dial *d, const char *ip)
{
	char *rule = mem_printf(strchr(ip, ':') ? "::[%s]:" : "::%s:", ip);
	curl_slist_free_all(d->scratch);
	d->scratch = curl_slist_append(NULL, rule);
	ensure(d->scratch);
	free(rule);
	curl_easy_setopt(d->easy, CURLOPT_CONNECT_TO, d->scratch);
}

struct dial *dial_start_at(struct curl_loop *cl, const struct dial_config *config,
	const char *address, const char *ip, dial_done_fn done, void *arg)
{
	struct dial *d = mem_alloc(sizeof *d);
	*d = (struct dial){.cl = cl, .easy = curl_easy_init(), .done = done, .arg = arg};
	ensure(d->easy);
	/* cannot fail, since the schema has checked the address */
	ensure(dial_set(d->easy, config, address, "/", &d->scratch) == 0);
	if (ip)
		connect_to_ip(d, ip);
	curl_easy_setopt(d->easy, CURLOPT_CONNECT_ONLY, 1L);
	curl_easy_setopt(d->easy, CURLOPT_FRESH_CONNECT, 1L);
	curl_easy_setopt(d->easy, CURLOPT_ERRORBUFFER, d->error);
	curl_easy_setopt(d->easy, CURLOPT_SSL_ENABLE_ALPN, 0L);
	curl_easy_setopt(d->easy, CURLOPT_SSL_CTX_FUNCTION, on_ssl_ctx);
	curl_easy_setopt(d->easy, CURLOPT_SSL_CTX_DATA, d);
	if (config->curious) {
		curl_easy_setopt(d->easy, CURLOPT_DEBUGFUNCTION, on_debug);
		curl_easy_setopt(d->easy, CURLOPT_DEBUGDATA, &d->seen);
		curl_easy_setopt(d->easy, CURLOPT_VERBOSE, 1L);
	}
	curl_loop_connect(cl, d->easy, on_done, d);
	return d;
}

void dial_free(struct dial *d)
{
	if (!d)
		return;
	curl_loop_cancel(d->cl, d->easy);
	curl_easy_cleanup(d->easy);
	tls_owner_detach(&d->owner);
	curl_slist_free_all(d->scratch);
	free(d);
}

void dial_facts(const struct dial *d, struct dial_facts *out)
{
	curl_off_t lookup_us = 0;
	char *address = NULL;
	*out = d->seen;
	out->code = d->code;
	out->alpn = d->has_link_alpn;
	curl_easy_getinfo(d->easy, CURLINFO_NAMELOOKUP_TIME_T, &lookup_us);
	curl_easy_getinfo(d->easy, CURLINFO_OS_ERRNO, &out->os_errno);
	curl_easy_getinfo(d->easy, CURLINFO_PRIMARY_IP, &address);
	curl_easy_getinfo(d->easy, CURLINFO_HTTP_CONNECTCODE, &out->proxy_status);
	curl_easy_getinfo(d->easy, CURLINFO_PROXYAUTH_AVAIL, &out->proxy_auth);
	out->looked_up = lookup_us > 0;
	snprintf(out->address, sizeof out->address, "%s", address ? address : "");
}

bool dial_distrusts(const struct dial *d)
{
	return d->code == CURLE_SSL_PINNEDPUBKEYNOTMATCH ||
	       d->code == CURLE_PEER_FAILED_VERIFICATION;
}

int dial_fd(const struct dial *d)
{
	curl_socket_t fd = CURL_SOCKET_BAD;
	if (curl_easy_getinfo(d->easy, CURLINFO_ACTIVESOCKET, &fd) != CURLE_OK)
		return -1;
	return fd == CURL_SOCKET_BAD ? -1 : fd;
}

ssize_t dial_recv(struct dial *d, void *out, size_t size_bytes)
{
	size_t n = 0;
	CURLcode code = curl_easy_recv(d->easy, out, size_bytes, &n);
	if (code == CURLE_AGAIN)
		return 0;
	return code == CURLE_OK && n > 0 ? (ssize_t)n : -1;
}

ssize_t dial_send(struct dial *d, const void *data, size_t size_bytes)
{
	size_t n = 0;
	CURLcode code = curl_easy_send(d->easy, data, size_bytes, &n);
	if (code == CURLE_AGAIN)
		return 0;
	return code == CURLE_OK ? (ssize_t)n : -1;
}
