// SPDX-License-Identifier: MIT
/* Distribution points and revocation lists. The input: a certificate in DER, then a list that it may have signed. */
#include "probe/tls/crl.h"
#include "proto/base/mem.h"

#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	const unsigned char *rest = data;
	X509 *issuer = d2i_X509(NULL, &rest, (long)size_bytes);
	if (issuer != NULL) {
		struct crl list;
		char *url = crl_url_of(issuer);
		ensure(url == NULL ||
			(strlen(url) <= CRL_URL_MAX_BYTES && strpbrk(url, "\r\n") == NULL));
		free(url);
		const char *why = crl_read(rest, size_bytes - (size_t)(rest - data), issuer, &list);
		ensure(why == NULL || list.n == 0);
		for (size_t i = 0; i < list.n; i++)
			ensure(crl_has(&list, list.serial[i]));
		crl_clear(&list);
	}
	X509_free(issuer);
	ERR_clear_error();
	return 0;
}
