// SPDX-License-Identifier: MIT
/* OAuth 2, client certificates and proxies, which all systems describe in similar ways. */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/url_keys.h"
#include "proto/monitor/client_certificate.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

bool import_oauth(struct import *im, const char *field, const char *token_url, const char *client,
	const char *secret, const char *scope)
{
	json_t *password = import_secret(im, "client secret", secret);

	/* Its path often has the id of a tenant, which looks like a key. */
	if (!password || url_split(token_url).user.at || url_keys_has_named(token_url)) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"no token is requested; expected: a client secret of %d to %d bytes, and a token URL "
			"without credentials",
			SECRET_VALUE_MIN_BYTES, SECRET_VALUE_MAX_BYTES);
		json_decref(password);
		return false;
	}
	import_map(im, field, "request.auth",
		json_pack("{s:s, s:s, s:o, s:s*}", "token_url", token_url, "user", client,
			"password", password, "scope", *scope ? scope : NULL));
	return true;
}

void import_certificate(
	struct import *im, const char *field, const char *certificate, const char *key)
{
	char *pem = mem_printf("%s\n%s", certificate, key);
	const char *problem = client_certificate_problem(pem);
	json_t *secret = problem ? NULL : import_secret(im, "client certificate", pem);

	if (secret)
		import_map(im, field, "request.client_certificate", secret);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "the client certificate %s",
			problem ? problem : "is too large for a secret");
	mem_free_secret(pem);
}

void import_certificate_files(
	struct import *im, const char *field, const char *certificate, const char *key)
{
	json_t *secret =
		*certificate ? import_secret_in_files(im, "client certificate", certificate, key)
			     : NULL;

	if (!secret) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"expected: the name of a certificate file");
		return;
	}
	import_set(im, "request.client_certificate", secret);
	import_report_field(im, IMPORT_MAPPED, field, "request.client_certificate",
		"the script of --secrets reads the files %s%s%s, so run it where they are",
		certificate, *key ? " and " : "", key);
}

/* The URL is printed between quotes in a line for probe.yml, and must not end them. */
static bool is_plain_url(const char *url)
{
	return !url[strcspn(url, "\"\\ \t\r\n")];
}

void import_proxy(struct import *im, const char *field, const char *url)
{
	char *whole = url_has_scheme(url) ? mem_strdup(url) : mem_printf("http://%s", url),
	     *safe = import_without_keys(whole), *name = mem_strdup(url_after_scheme(safe));

	name[strcspn(name, "/?#")] = '\0';
	for (char *c = name; *c; c++)
		*c = isalnum((unsigned char)*c) ? (char)tolower((unsigned char)*c) : '-';
	if (!*url) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	} else if (!url_is_http(safe) || !is_plain_url(safe)) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"the target is checked without the proxy; accepted: an HTTP proxy");
	} else {
		import_set(im, "request.proxy", json_string(name));
		import_remark(
			im, "Some monitors need a proxy in probe.yml; see request.proxy below.");
		import_report_field(im, IMPORT_APPROXIMATED, field, "request.proxy",
			"only probes that have this proxy check the monitor. Add to their probe.yml%s: "
			"proxies: {%s: \"%s\"}",
			strcmp(safe, whole) != 0 ? ", with the user and password in the URL" : "",
			name, safe);
	}
	free(whole);
	free(safe);
	free(name);
}
