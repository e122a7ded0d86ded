// SPDX-License-Identifier: MIT
/* Any text into url_split(): its parts and their delimiters are the text again, so nothing is dropped or read twice. */
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/base/url_keys.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

/* PART, if present, is the next thing at AT, between BEFORE and AFTER. Returns what follows. */
static const char *pass(const char *at, const char *before, struct url_part part, const char *after)
{
	if (part.at == NULL)
		return at;
	ensure(strncmp(at, before, strlen(before)) == 0 && part.at == at + strlen(before));
	ensure(strncmp(part.at + part.n, after, strlen(after)) == 0);
	return part.at + part.n + strlen(after);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char *text = mem_strndup((const char *)data, size_bytes), host[URL_HOST_SIZE];
	const struct url url = url_split(text);
	bool bracketed = url.host.at != url.host_port.at;
	const char *at = pass(text, "", url.scheme, "://");

	ensure(at == url_after_scheme(text) && url.host.at != NULL && url.path.at != NULL);
	at = pass(at, "", url.user, "@");
	ensure(pass(at, "", url.host_port, "") == url.path.at);
	ensure(url.written_host.at == at && url.written_host.n == url.host.n + (bracketed ? 2 : 0));
	at = pass(at, bracketed ? "[" : "", url.host, bracketed ? "]" : "");
	at = pass(at, ":", url.port, "");
	at = pass(at, "", url.path, "");
	at = pass(at, "?", url.query, "");
	ensure(*pass(at, "#", url.fragment, "") == '\0');
	ensure(strcspn(url.host_port.at, "/?#@") >= url.host_port.n);
	ensure(url_port(&url, 1) != 0 && url_port(&url, 1) <= 65535);
	url_host(text, host);
	ensure(strpbrk(host, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == NULL);
	ensure(url.scheme.at == NULL ||
		url_find_authority(text, SIZE_MAX) == url_after_scheme(text));
	ensure(host_ends_in(text, text));
	char *redacted = url_keys_redact(text), *name = url_keys_omit(text);
	ensure(url_keys_next(text, &(struct url_key){}) == (redacted != NULL));
	ensure(strlen(name) <= strlen(text));
	free(url_keys_redact_queries(text));
	free(url_keys_redact_queries_of(text, name));
	free(name);
	free(redacted);
	free(text);
	return 0;
}
