// SPDX-License-Identifier: MIT
/*
 * Bytes from a person's clipboard into the decoders of join strings and enrolment keys; the same bytes as the JSON inside a
 * well-made line. What was accepted is encoded and accepted again, equal.
 */
#include "proto/base/mem.h"
#include "proto/enrolment_string.h"

#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static const struct form {
	const char *prefix;
	int (*decode)(
		const char *text, size_t size_bytes, struct join_string *out, struct problems *p);
	char *(*encode)(const struct join_string *j);
} forms[] = {{JOIN_STRING_PREFIX, join_string_decode, join_string_encode},
	{ENROLMENT_STRING_PREFIX, enrolment_string_decode, enrolment_string_encode}};

static void decode(const struct form *form, const char *text, size_t size_bytes)
{
	struct join_string first, second;
	struct problems p = {0};

	if (form->decode(text, size_bytes, &first, &p) == -1) {
		ensure(p.n > 0 && p.item[0].message[0]);
	} else {
		char *line = form->encode(&first);
		if (line) { /* escapes may make it longer than what was read */
			ensure(form->decode(line, strlen(line), &second, &p) == 0);
			ensure(strcmp(first.probe, second.probe) == 0);
			ensure(strcmp(first.secret, second.secret) == 0);
			ensure(first.addresses.n == second.addresses.n);
			ensure(first.pins.n == second.pins.n);
			join_string_clear(&second);
		}
		free(line);
	}
	join_string_clear(&first);
}

static void try_form(const struct form *form, const uint8_t *data, size_t size_bytes)
{
	decode(form, (const char *)data, size_bytes);
	if (size_bytes > JOIN_STRING_MAX_BYTES)
		return;
	char *line = mem_alloc(strlen(form->prefix) + (size_bytes + 2) / 3 * 4 + 1);
	char *code = stpcpy(line, form->prefix);
	EVP_EncodeBlock((unsigned char *)code, data, (int)size_bytes);
	code[strcspn(code, "=")] = '\0';
	for (char *c = code; *c; c++)
		*c = *c == '+' ? '-' : *c == '/' ? '_' : *c;
	decode(form, line, strlen(line));
	free(line);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		try_form(&forms[i], data, size_bytes);
	return 0;
}
