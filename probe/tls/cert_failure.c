// SPDX-License-Identifier: MIT
/* Explains a handshake failure that the certificate did not cause, from the exchanged alerts and
 * OpenSSL's error. */
#include "probe/tls/certs_internal.h"

#include "probe/tls/guard.h"
#include "proto/base/clock.h"
#include "quorate/monitor.h"

#include <openssl/err.h>
#include <openssl/sslerr.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RECORD_LAYER_FAILURE 313 /* SSL_R_RECORD_LAYER_FAILURE, which OpenSSL 3.0 lacks */

/* The alerts that a server may send when a client certificate is missing or wrong. Only the last
 * one has no other meaning. */
static bool may_mean_client_certificate(int alert)
{
	switch (alert) {
	case SSL3_AD_HANDSHAKE_FAILURE:
	case SSL3_AD_NO_CERTIFICATE:
	case SSL3_AD_BAD_CERTIFICATE:
	case SSL3_AD_UNSUPPORTED_CERTIFICATE:
	case SSL3_AD_CERTIFICATE_REVOKED:
	case SSL3_AD_CERTIFICATE_EXPIRED:
	case SSL3_AD_CERTIFICATE_UNKNOWN:
	case TLS1_AD_ACCESS_DENIED:
	case TLS1_AD_UNKNOWN_CA:
	case TLS13_AD_CERTIFICATE_REQUIRED:
		return true;
	default:
		return false;
	}
}

static enum reason reason_of(const struct cert_check *check, unsigned long error)
{
	int alert = check->alert_received;
	int why = ERR_GET_LIB(error) == ERR_LIB_SSL ? ERR_GET_REASON(error) : 0;
	if (alert == TLS13_AD_CERTIFICATE_REQUIRED ||
		(check->client_certificate && may_mean_client_certificate(alert)))
		return REASON_TLS_CLIENT_CERTIFICATE;
	if (alert == TLS1_AD_PROTOCOL_VERSION || why == SSL_R_UNSUPPORTED_PROTOCOL)
		return REASON_TLS_OLD_VERSION;
	if (alert != UNSET)
		return REASON_TLS_ALERT;
	if (why == SSL_R_WRONG_VERSION_NUMBER || why == SSL_R_HTTP_REQUEST ||
		why == SSL_R_PACKET_LENGTH_TOO_LONG)
		return REASON_TLS_NOT_TLS;
	if (error == 0 || why == SSL_R_UNEXPECTED_EOF_WHILE_READING)
		return REASON_TLS_CLOSED_EARLY;
	return REASON_TLS_HANDSHAKE;
}

const char *cert_check_identity_note(
	const struct cert_check *check, char out[CERT_IDENTITY_NOTE_SIZE])
{
	const size_t room = CERT_IDENTITY_NOTE_SIZE;
	char day[TIME_TEXT_SIZE];
	*out = '\0';
	if (!check->client_certificate)
		return out;
	int64_t now_wall_ms = certs_now_wall_ms(check->certs);
	if (check->identity_until_wall_ms == 0)
		snprintf(out, room, "; it asked for a client certificate");
	else if (now_wall_ms >= check->identity_until_wall_ms)
		snprintf(out, room, "; the monitor's client certificate expired on %.10s",
			time_format(check->identity_until_wall_ms, day));
	else if (now_wall_ms < check->identity_from_wall_ms)
		snprintf(out, room, "; the monitor's client certificate is not valid before %.10s",
			time_format(check->identity_from_wall_ms, day));
	else
		snprintf(out, room, "; the monitor's client certificate was sent");
	return out;
}

enum reason cert_check_no_alpn(const struct cert_check *check, char detail[RESULT_DETAIL_MAX_BYTES])
{
	size_t n = (size_t)snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"the server supports none of the application protocols:");
	for (size_t i = 0; i < check->alpn->n && n < RESULT_DETAIL_MAX_BYTES; i++)
		n += (size_t)snprintf(detail + n, RESULT_DETAIL_MAX_BYTES - n, "%s %s",
			i > 0 ? "," : "", check->alpn->item[i]);
	return REASON_TLS_ALPN;
}

enum reason cert_check_failure(
	const struct cert_check *check, unsigned long error, char detail[RESULT_DETAIL_MAX_BYTES])
{
	const size_t room = RESULT_DETAIL_MAX_BYTES;
	if (check->verify && check->reason != REASON_OK) {
		memcpy(detail, check->detail, room);
		return check->reason;
	}
	if (check->alert_received == TLS1_AD_NO_APPLICATION_PROTOCOL && check->alpn != NULL)
		return cert_check_no_alpn(check, detail);
	/* OpenSSL 3.2 adds this general error to the queue after the specific one. */
	if (ERR_GET_LIB(error) == ERR_LIB_SSL && ERR_GET_REASON(error) == RECORD_LAYER_FAILURE &&
		ERR_peek_error() != 0)
		error = ERR_peek_error();
	enum reason reason = reason_of(check, error);
	const char *words = ERR_reason_error_string(error);
	const char *alert = check->alert_received == UNSET ? NULL
			    : check->alert_received == TLS13_AD_CERTIFICATE_REQUIRED
				    ? "certificate required" /* OpenSSL 3.0 has no text for it */
				    : SSL_alert_desc_string_long(check->alert_received);
	char note[CERT_IDENTITY_NOTE_SIZE] = "";
	if (check->identity_until_wall_ms != 0)
		cert_check_identity_note(check, note);
	switch (reason) {
	case REASON_TLS_ALERT:
	case REASON_TLS_CLIENT_CERTIFICATE:
		snprintf(detail, room, "%s: it responded with the alert \"%s\" (%d)%s",
			*note != '\0' && reason == REASON_TLS_CLIENT_CERTIFICATE
				? "the server refuses the client"
				: reason_text_en(reason),
			alert, check->alert_received, note);
		break;
	case REASON_TLS_OLD_VERSION:
		if (check->oldest_version < TLS_VERSION_1_2)
			snprintf(detail, room, "the server supports no version from %s to TLSv1.3",
				tls_version_names[check->oldest_version]);
		else
			snprintf(detail, room, "the server supports neither TLS 1.2 nor TLS 1.3%s",
				check->has_version_option
					? "; expect.tls_version.min permits older versions"
					: "");
		break;
	case REASON_TLS_HANDSHAKE:
		if (ERR_GET_REASON(error) == SSL_R_EXCESSIVE_MESSAGE_SIZE)
			snprintf(detail, room,
				"%s: a message is too large; the limit for the certificates is %d bytes",
				reason_text_en(reason), TLS_CERTIFICATES_BYTES);
		else
			snprintf(detail, room, "%s%s%s", reason_text_en(reason),
				words != NULL ? ": " : "", words != NULL ? words : "");
		break;
	default:
		snprintf(detail, room, "%s%s", reason_text_en(reason), note);
	}
	return reason;
}

/* Undocumented: libcurl's message contains OpenSSL's error number. Test: tls_to_no_tls in
 * check_http_test.c. */
unsigned long cert_error_of(const char *text)
{
	static const char mark[] = "error:";
	for (const char *at = text; (at = strstr(at, mark)) != NULL;) {
		at += strlen(mark);
		if (strspn(at, "0123456789ABCDEFabcdef") == 8 && at[8] == ':')
			return strtoul(at, NULL, 16);
	}
	return 0;
}
