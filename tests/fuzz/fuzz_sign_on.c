// SPDX-License-Identifier: MIT
/*
 * Three lines: an ID token, a key set, and a response of the userinfo endpoint. The first line is also read as a ticket, and as
 * the page after a login. Laws: a refusal has a reason, a valid token has a subject, and an accepted page survives its ticket.
 */
#include "coordinator/signon/ticket.h"
#include "coordinator/signon/token.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define NOW_MS INT64_C(1000000000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static void try_ticket(const char *text)
{
	struct ticket made, read;

	if (ticket_read(&read, "secret", text, strlen(text), NOW_MS) == 0)
		ensure(ticket_accepts_page(read.page));
	if (!ticket_accepts_page(text))
		return;
	ticket_make(&made, "secret", "00112233445566778899aabbccddeeff", text, NOW_MS);
	ensure(ticket_read(&read, "secret", made.text, strlen(made.text), NOW_MS) == 0);
	ensure(strcmp(read.page, text) == 0);
}

static json_t *next_json(char **rest)
{
	return *rest ? json_loads(strsep(rest, "\n"), 0, NULL) : NULL;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char *copy = mem_alloc(size_bytes + 1), *rest = memcpy(copy, data, size_bytes);
	const char *token = strsep(&rest, "\n");
	json_t *keys = next_json(&rest), *userinfo = next_json(&rest), *claims;
	const struct token_rules rules = {keys, "https://i", "c", "n", NOW_MS};
	struct oidc_error error = {0};

	if (token_verify(token, &rules, &claims, &error) != TOKEN_VALID) {
		ensure(!claims && error.english[0]);
	} else {
		ensure(json_string_length(json_object_get(claims, "sub")) > 0);
		if (json_is_object(userinfo) && claims_merge(claims, userinfo, &error) == 0)
			ensure(claims_user(claims, "email", &error) || error.english[0]);
	}
	try_ticket(token);
	json_decref(claims);
	json_decref(userinfo);
	json_decref(keys);
	free(copy);
	return 0;
}
