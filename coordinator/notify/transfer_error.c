// SPDX-License-Identifier: MIT
#include "coordinator/notify/transfer_error.h"

#include "proto/policy.h"

#include <openssl/x509_vfy.h>

#define CERTIFICATE "the receiver's certificate "
#define TRUST_IT                                                                                   \
	"the operator can add it to the CA certificates of the coordinator's host (update-ca-certificates)"

long transfer_verify_result(CURL *easy)
{
	long result = X509_V_OK;

	(void)curl_easy_getinfo(easy, CURLINFO_SSL_VERIFYRESULT, &result);
	return result;
}

bool transfer_is_untrusted(CURLcode code, long verify_result)
{
	return code == CURLE_PEER_FAILED_VERIFICATION &&
	       (verify_result == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT ||
		       verify_result == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN ||
		       verify_result == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT ||
		       verify_result == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY ||
		       verify_result == X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE);
}

const char *transfer_error(CURLcode code, long verify_result)
{
	if (code != CURLE_PEER_FAILED_VERIFICATION)
		return curl_easy_strerror(code);
	if (verify_result == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT)
		return CERTIFICATE "is self-signed; replace it, or " TRUST_IT;
	if (transfer_is_untrusted(code, verify_result))
		return CERTIFICATE
			"has an unknown issuer; make the receiver send its whole chain, or, for a private CA, " TRUST_IT;
	switch (verify_result) {
	/* libcurl compares the name itself, before it records the result of a valid chain. */
	case X509_V_OK:
	case X509_V_ERR_UNSPECIFIED:
	case X509_V_ERR_HOSTNAME_MISMATCH:
	case X509_V_ERR_IP_ADDRESS_MISMATCH:
		return CERTIFICATE
			"is for another host; use a name that it lists, or give the receiver a certificate for this one";
	case X509_V_ERR_CERT_HAS_EXPIRED:
		return CERTIFICATE "has expired, or one in its chain; renew it";
	case X509_V_ERR_CERT_NOT_YET_VALID:
		return CERTIFICATE "is not valid yet; check the clock of the coordinator's host";
	default:
		return CERTIFICATE
			"or its chain is invalid; 'openssl s_client -connect HOST:PORT' shows what to replace";
	}
}

bool transfer_has_public_error(CURL *easy)
{
	long status = 0, proxy_status = 0;
	char *address = nullptr;

	(void)curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
	(void)curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &proxy_status);
	(void)curl_easy_getinfo(easy, CURLINFO_PRIMARY_IP, &address);
	if (status < 400 || proxy_status >= 300)
		return false;
	return proxy_status != 0 || (address && policy_literal_is_public(address));
}
