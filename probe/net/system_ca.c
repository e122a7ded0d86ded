// SPDX-License-Identifier: MIT
#include "probe/net/system_ca.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <sys/stat.h>

static const char *const bundles[] = {
	"/etc/ssl/certs/ca-certificates.crt",                /* Debian, Ubuntu, Alpine */
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* RHEL, Fedora, Amazon Linux */
	"/etc/pki/tls/certs/ca-bundle.crt",                  /* their older name for it */
	"/etc/ssl/ca-bundle.pem",                            /* SUSE */
	"/etc/ssl/cert.pem",                                 /* Alpine's other name for it */
};

const char *system_ca_file_below(const char *root)
{
	const char *named = getenv("SSL_CERT_FILE");

	if (named != NULL && named[0] != '\0')
		return named;
	for (size_t i = 0; i < ARRAY_LEN(bundles); i++) {
		char *path = mem_printf("%s%s", root, bundles[i]);
		struct stat st;
		bool found = stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_size > 0;

		free(path);
		if (found)
			return bundles[i];
	}
	return bundles[0];
}

const char *system_ca_file(void)
{
	return system_ca_file_below("");
}
