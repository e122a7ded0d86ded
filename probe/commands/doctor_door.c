// SPDX-License-Identifier: MIT
/*
 * Reports the connection attempts (struct visit) layer by layer: name, proxy, tcp, tls, key,
 * token, clock. Each function returns whether the next layer can be examined, which is not so
 * after a failure.
 */
#include "probe/commands/doctor_internal.h"

#include "probe/net/system_ca.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/version.h"

#include <errno.h>
#include <inttypes.h>
#include <openssl/x509_vfy.h>
#include <stdlib.h>
#include <string.h>

#define CLOCK_FINE_MS 5000
/* With a larger difference the probe does not check the dates of certificates, but reports
 * internal.clock. */
#define CLOCK_OFF_MS 60000

static bool error_contains(const struct visit *v, const char *words)
{
	return strcasestr(v->error, words) != NULL;
}

static bool timed_out(const struct visit *v)
{
	return v->facts.code == CURLE_OPERATION_TIMEDOUT || error_contains(v, "timed out");
}

/* ---- name */

static void list_addresses(const struct addresses *a, char *out, size_t size)
{
	char one[NET_ADDRESS_SIZE];
	size_t used = 0;
	out[0] = 0;
	for (int i = 0; i < a->n && used < size; i++)
		used += (size_t)snprintf(out + used, size - used, "%s%s", i ? ", " : "",
			net_format((const struct sockaddr *)&a->item[i], one));
}

static bool examine_name_layer(const struct visit *v)
{
	struct doctor *d = v->d;
	char list[400];
	if (v->literal || visit_is_proxied(v))
		return true;
	if (v->facts.code == CURLE_COULDNT_RESOLVE_HOST || (timed_out(v) && !v->facts.looked_up)) {
		doctor_add_finding(d, MARK_FAIL, "name", "%s: %s", v->host,
			v->resolved && v->reason != REASON_OK ? reason_text_en(v->reason)
							      : "it resolves to no address");
		doctor_advise(d,
			"%s; try: getent hosts %s. In a network where only a proxy can resolve names, set it: coordinator.proxy",
			v->reason == REASON_DNS_NXDOMAIN ? "check its spelling"
							 : "check the name servers above",
			v->host);
		return false;
	}
	list_addresses(&v->addresses, list, sizeof list);
	if (v->addresses.n)
		doctor_add_finding(d, MARK_OK, "name", "%s is %s", v->host, list);
	else
		doctor_add_finding(d, MARK_NOTE, "name",
			"%s is %s according to this system's resolver; the name servers that checks use return: %s",
			v->host, v->facts.address, reason_text_en(v->reason));
	return true;
}

/* ---- proxy */

/* Writes the address of the proxy without user and password. */
static void write_proxy(const struct visit *v, char *out, size_t size)
{
	const char *proxy = v->d->conf.coordinator.proxy;
	if (!proxy)
		proxy = getenv(v->facts.proxy_variable);
	if (!proxy)
		proxy = "?";
	const char *at = strrchr(proxy, '@');
	snprintf(out, size, "%s", at ? at + 1 : url_after_scheme(proxy));
	out[strcspn(out, "/")] = 0;
}

static void fail_proxy(const struct visit *v, const char *proxy, const char *what)
{
	doctor_add_finding(v->d, MARK_FAIL, "proxy", "%s (from %s): %s", proxy,
		v->d->conf.coordinator.proxy ? "coordinator.proxy" : v->facts.proxy_variable, what);
}

static void report_proxy_authentication(const struct visit *v, const char *proxy)
{
	const struct door_address *c = &v->d->conf.coordinator;
	bool ours = v->facts.proxy_auth & (long)(CURLAUTH_BASIC | CURLAUTH_DIGEST);
	bool user = c->proxy && strchr(c->proxy, '@');
	if (!ours) {
		fail_proxy(
			v, proxy, "it requires an authentication that is neither Basic nor Digest");
		doctor_advise(v->d,
			"ask the proxy's operator for Basic or Digest, or for an exception "
			"for %s:%d",
			v->host, v->port);
	} else if (user && v->d->password) {
		fail_proxy(v, proxy, "it does not accept this user with this password (407)");
		doctor_advise(v->d,
			"check the user in coordinator.proxy, and %s, which holds the password",
			c->proxy_password_file);
	} else {
		fail_proxy(v, proxy, "it requires a user and password (407)");
		doctor_advise(v->d,
			"in %s: coordinator: {proxy: \"http://USER@%s\", "
			"proxy_password_file: FILE}; FILE holds the password, mode 0600",
			v->d->options->conf_path, proxy);
	}
}

static void report_proxy_status(const struct visit *v, const char *proxy)
{
	long status = v->facts.proxy_status;
	char text[NET_HOST_SIZE + 64];
	if (status == 407) {
		report_proxy_authentication(v, proxy);
		return;
	}
	snprintf(text, sizeof text, "it responds with %ld to a request for %s:%d", status, v->host,
		v->port);
	fail_proxy(v, proxy, text);
	if (status >= 500)
		doctor_advise(v->d,
			"the proxy cannot reach the coordinator: check the address, that the coordinator is running, and "
			"that the proxy may connect to it");
	else
		doctor_advise(v->d, "ask the proxy's operator to allow CONNECT to %s:%d%s", v->host,
			v->port,
			v->port == 443 ? ""
				       : "; many allow port 443 only: the door could listen there");
}

static bool examine_proxy_layer(const struct visit *v)
{
	const char *file = v->d->conf.coordinator.proxy;
	char proxy[200];
	if (!visit_is_proxied(v))
		return true;
	write_proxy(v, proxy, sizeof proxy);
	if (v->facts.code == CURLE_COULDNT_RESOLVE_PROXY) {
		fail_proxy(v, proxy, "its name resolves to no address");
		doctor_advise(v->d, "check its spelling, and the name servers above");
	} else if (!v->facts.connected) {
		fail_proxy(v, proxy, v->error);
		doctor_advise(v->d,
			"check the proxy's address and port, and that this machine may connect to it. Without a proxy: coordinator.proxy: none");
	} else if (v->facts.proxy_status / 100 != 2 && v->facts.proxy_status) {
		report_proxy_status(v, proxy);
	} else if (!v->facts.proxy_status) {
		fail_proxy(v, proxy, v->error[0] ? v->error : "no response to CONNECT");
		doctor_advise(v->d, "a server is listening, but it may not be an HTTP proxy");
	} else if (file) {
		doctor_add_finding(v->d, MARK_OK, "proxy",
			"%s, from coordinator.proxy, accepts the connection", proxy);
		return true;
	} else {
		doctor_add_finding(v->d, MARK_WARN, "proxy",
			"%s, from %s of this environment, accepts the connection", proxy,
			v->facts.proxy_variable);
		doctor_advise(v->d,
			"the service has a different environment: set the proxy in %s, coordinator: {proxy: \"http://%s\"}",
			v->d->options->conf_path, proxy);
		return true;
	}
	return false;
}

/* ---- tcp */

static bool examine_tcp_layer(const struct visit *v)
{
	if (visit_is_proxied(v))
		return true;
	if (v->facts.connected) {
		doctor_add_finding(v->d, MARK_OK, "tcp", "connected to %s, port %d",
			v->facts.address, v->port);
		return true;
	}
	if (timed_out(v)) {
		doctor_add_finding(v->d, MARK_FAIL, "tcp", "no response from %s:%d within %d s",
			v->host, v->port, DIAL_MS / 1000);
		doctor_advise(v->d,
			"a firewall may drop the packets: allow this machine to connect to %s:%d, or set the outbound HTTP proxy in coordinator.proxy",
			v->host, v->port);
	} else if (v->facts.os_errno == ECONNREFUSED) {
		doctor_add_finding(v->d, MARK_FAIL, "tcp",
			"nothing is listening at %s:%d: connection refused", v->host, v->port);
		doctor_advise(v->d,
			"check that this is the door's port (door.listen of the coordinator), and that the coordinator is running");
	} else {
		doctor_add_finding(v->d, MARK_FAIL, "tcp", "%s", v->error);
		doctor_advise(v->d, "check the route to %s: ip route get", v->host);
	}
	return false;
}

/* ---- tls */

static bool examine_tls_layer(const struct visit *v)
{
	struct doctor *d = v->d;
	if (v->facts.tls || v->facts.verify || v->facts.code == CURLE_SSL_CACERT_BADFILE)
		return true; /* the step "key" examines the certificate */
	if (error_contains(v, "wrong version number") || error_contains(v, "packet length") ||
		error_contains(v, "bad record")) {
		doctor_add_finding(d, MARK_FAIL, "tls", "the server at %s:%d does not support TLS",
			v->host, v->port);
		doctor_advise(d,
			"check that this is the door's port (door.listen of the coordinator), and not that of another program");
	} else if (error_contains(v, "protocol version")) {
		doctor_add_finding(d, MARK_FAIL, "tls", "TLS 1.3 is refused");
		doctor_advise(d,
			"a middlebox without TLS 1.3 intercepts the connection, or this is not the coordinator's door: ask for an exception for %s:%d",
			v->host, v->port);
	} else if (error_contains(v, "application protocol")) {
		doctor_add_finding(d, MARK_FAIL, "tls",
			"the server does not support the protocol " PREFACE_ALPN);
		doctor_advise(d,
			"it is another server, or a proxy terminates TLS before the coordinator: %s:%d must reach its door as unmodified TCP",
			v->host, v->port);
	} else {
		doctor_add_finding(d, MARK_FAIL, "tls", "%s",
			timed_out(v) ? "connected, but no TLS handshake in time" : v->error);
		doctor_advise(d,
			"a TLS-inspecting firewall may block it: ask for an exception for %s:%d; or it is not the coordinator's door",
			v->host, v->port);
	}
	return false;
}

/* ---- key */

static void advise_interception(const struct visit *v, const char *otherwise)
{
	doctor_advise(v->d,
		"a TLS-inspecting proxy intercepts the connection: ask for an exception for %s:%d%s",
		v->host, v->port, otherwise);
}

static void report_bad_certificate(const struct visit *v, const char *what)
{
	doctor_add_finding(v->d, MARK_FAIL, "key",
		"%s: the certificate is for \"%s\", issued by \"%s\"%s%s", what, v->facts.subject,
		v->facts.issuer, v->facts.pin[0] ? ", key " : "", v->facts.pin);
}

static void report_pin_mismatch(const struct visit *v)
{
	bool own = strcmp(v->facts.subject, DIAL_OWN_SUBJECT) == 0 &&
		   strcmp(v->facts.issuer, DIAL_OWN_SUBJECT) == 0;
	report_bad_certificate(v, "it matches none of the pinned keys");
	if (own)
		doctor_advise(v->d,
			"it looks like a coordinator's own certificate: the coordinator was reinstalled, its key was rotated "
			"twice while this probe was offline, or it is another one. If that is intended: 'quorate probe token "
			"%s' there, 'quorate-probe join' here",
			v->d->conf.name);
	else
		advise_interception(v, "");
}

static void report_certificate_dates(const struct visit *v)
{
	report_bad_certificate(
		v, v->facts.verify == X509_V_ERR_CERT_HAS_EXPIRED
			   ? "by this machine's clock the certificate has expired"
			   : "by this machine's clock the certificate is not valid yet");
	doctor_advise(v->d,
		"check the clock with timedatectl. If it is right, the coordinator needs a new certificate");
}

static void report_unverified(const struct visit *v)
{
	const struct door_address *c = &v->d->conf.coordinator;
	long verify = v->facts.verify;
	if (v->facts.code == CURLE_SSL_CACERT_BADFILE) {
		doctor_add_finding(v->d, MARK_FAIL, "key",
			"coordinator.ca: %s cannot be read, or holds no CA",
			c->ca ? c->ca : system_ca_file());
		doctor_advise(
			v->d, "it must be a PEM file that user %s can read", v->d->owner_name);
	} else if (verify == X509_V_ERR_CERT_HAS_EXPIRED ||
		   verify == X509_V_ERR_CERT_NOT_YET_VALID) {
		report_certificate_dates(v);
	} else if (verify) {
		report_bad_certificate(v, c->ca ? "it is not issued by a CA of coordinator.ca"
						: "it is not issued by a CA of this system");
		advise_interception(v,
			"; or, if that issuer is the coordinator's own CA, name its file "
			"in coordinator.ca");
	} else {
		report_bad_certificate(v, "the name does not match");
		doctor_advise(v->d,
			"coordinator.name is the name in the coordinator's certificate, when it "
			"is not %s",
			v->host);
	}
}

static bool examine_key_layer(const struct visit *v)
{
	const struct door_address *c = &v->d->conf.coordinator;
	if (v->facts.code == CURLE_SSL_PINNEDPUBKEYNOTMATCH) {
		report_pin_mismatch(v);
		return false;
	}
	if (!v->facts.tls || v->facts.code == CURLE_PEER_FAILED_VERIFICATION) {
		report_unverified(v);
		return false;
	}
	if (c->pin.n)
		doctor_add_finding(v->d, MARK_OK, "tls",
			"TLS 1.3 to the pinned key; the connection is not intercepted");
	else
		doctor_add_finding(v->d, MARK_OK, "tls", "TLS 1.3 to \"%s\", issued by \"%s\"",
			v->facts.subject, v->facts.issuer);
	return true;
}

static bool examine_protocol_layer(const struct visit *v)
{
	if (v->facts.alpn && !v->error[0])
		return true;
	doctor_add_finding(v->d, MARK_FAIL, "protocol", "%s", v->error);
	doctor_advise(v->d,
		"a proxy terminates TLS before the coordinator, or it is another server: %s:%d must reach the door as unmodified TCP",
		v->host, v->port);
	return false;
}

/* ---- token and clock */

static void report_preface_rejection(const struct visit *v)
{
	struct doctor *d = v->d;
	if (strcmp(v->code, "malformed") == 0) {
		doctor_add_finding(
			d, MARK_WARN, "token", "the coordinator is too old for this test");
		doctor_advise(d, "upgrade the coordinator, or see the probe's log");
		return;
	}
	doctor_add_finding(d, MARK_FAIL, "token", "refused: %s: %s", v->code, v->detail);
	if (strcmp(v->code, "unauthorized") == 0)
		doctor_advise(d,
			"on the coordinator: quorate probe token %s (or 'probe add', if 'quorate "
			"probe list' does not show it); here: quorate-probe join, then "
			"restart the probe",
			d->conf.name);
	else if (strcmp(v->code, "version") == 0)
		doctor_advise(d, "upgrade the older of the two; this is quorate-probe %s",
			version_of_build);
	else
		doctor_advise(
			d, "try again in a minute; if it persists, see the coordinator's log");
}

static void report_probe_state(const struct visit *v)
{
	static const struct {
		const char *standing;
		enum doctor_mark mark;
		const char *text, *remedy;
	} table[] = {
		{"voting", MARK_OK, "accepted; the probe is connected and votes", NULL},
		{"drained", MARK_NOTE, "accepted; the probe is drained, so it gets no checks",
			"quorate probe undrain %s, when the maintenance is over"},
		{"never-seen", MARK_NOTE, "accepted; the probe has not connected yet",
			"start or restart it: systemctl restart quorate-probe; its log: journalctl -u "
			"quorate-probe"},
		{"lost", MARK_WARN, "accepted; but the probe is no longer connected",
			"start or restart it: systemctl restart quorate-probe; its log: journalctl -u "
			"quorate-probe"},
		{"excluded", MARK_WARN, "accepted; but the results of this probe are not votes",
			"on the coordinator, quorate probe show %s gives the reason"},
		{"twins", MARK_FAIL, "two programs use this token, so both are rejected",
			"on the coordinator: quorate probe token %s; here: quorate-probe join; and "
			"find the other one"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		if (strcmp(v->standing, table[i].standing) != 0)
			continue;
		doctor_add_finding(v->d, table[i].mark, "token", "%s", table[i].text);
		if (table[i].remedy && strstr(table[i].remedy, "%s")) {
			const char *hole = strstr(table[i].remedy, "%s");
			doctor_advise(v->d, "%.*s%s%s", (int)(hole - table[i].remedy),
				table[i].remedy, v->d->conf.name, hole + 2);
		} else if (table[i].remedy) {
			doctor_advise(v->d, "%s", table[i].remedy);
		}
		return;
	}
	doctor_add_finding(v->d, MARK_OK, "token", "accepted");
}

static bool examine_token_layer(const struct visit *v)
{
	if (!v->d->token) {
		doctor_add_finding(v->d, MARK_NOTE, "token", "not tried: %s",
			v->d->options->enrolment ? "an enrolled probe keeps it in memory"
						 : "there is none that can be read, see above");
		return false;
	}
	if (v->silence[0] || !v->introduced) {
		doctor_add_finding(v->d, MARK_FAIL, "token", "%s",
			v->silence[0] ? v->silence : "no response to the preface");
		doctor_advise(
			v->d, "check that this is the coordinator's door; if so, see its log");
		return false;
	}
	if (v->accepted)
		report_probe_state(v);
	else
		report_preface_rejection(v);
	return v->accepted;
}

static void examine_clock(const struct visit *v)
{
	int64_t off_ms = v->offset_ms < 0 ? -v->offset_ms : v->offset_ms;
	if (v->now_wall_ms < 0)
		return;
	enum doctor_mark mark = off_ms < CLOCK_FINE_MS   ? MARK_OK
				: off_ms <= CLOCK_OFF_MS ? MARK_WARN
							 : MARK_FAIL;
	if (off_ms < 100)
		doctor_add_finding(v->d, mark, "clock", "the same as the coordinator's (to %.2f s)",
			((double)off_ms + (double)v->rtt_ms / 2) / 1000);
	else
		doctor_add_finding(v->d, mark, "clock", "%.1f s %s the coordinator's",
			(double)off_ms / 1000, v->offset_ms < 0 ? "behind" : "ahead of");
	if (mark != MARK_OK)
		doctor_advise(v->d, "let NTP set it: timedatectl set-ntp true (or chrony); %s",
			mark == MARK_FAIL
				? "with more than 60 s the probe does not evaluate certificates"
				: "compare the coordinator's, too");
}

void doctor_door_report(struct doctor *d)
{
	for (size_t i = 0; i < d->n_visits; i++) {
		const struct visit *v = &d->visits[i];
		char *group = mem_printf("coordinator %s", v->address);
		d->group = group;
		if (!v->dialled) {
			doctor_add_finding(d, MARK_FAIL, "tcp", "the attempt timed out");
			doctor_advise(d,
				"a firewall may drop the packets: allow this machine to connect there");
		} else if (examine_name_layer(v) && examine_proxy_layer(v) &&
			   examine_tcp_layer(v) && examine_tls_layer(v) && examine_key_layer(v) &&
			   examine_protocol_layer(v) && examine_token_layer(v)) {
			examine_clock(v);
		}
		free(group);
	}
}
