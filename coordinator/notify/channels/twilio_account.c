// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/twilio_account.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/schema/schema.h"

#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

static bool is_number(const char *text)
{
	size_t n = text[0] == '+' ? strspn(text + 1, "0123456789") : 0;
	return n >= 5 && n <= 15 && text[n + 1] == '\0';
}

int twilio_check_number(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "a phone number such as +819012345678";
	return !text || is_number(text) ? 0 : -1;
}

int twilio_check_numbers(const void *value, const char **why)
{
	const struct strings *numbers = value;
	*why = "phone numbers such as +819012345678";
	for (size_t i = 0; i < numbers->n; i++)
		if (!is_number(numbers->item[i]))
			return -1;
	return 0;
}

int twilio_check_account(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "the SID of a Twilio account: AC and 32 hexadecimal digits";
	return !text || (strlen(text) == 34 && strncmp(text, "AC", 2) == 0 &&
				strspn(text + 2, "0123456789abcdefABCDEF") == 32)
		       ? 0
		       : -1;
}

char *twilio_authorization(const char *account, const char *token)
{
	char *pair = mem_printf("%s:%s", account, token);
	size_t n = strlen(pair);
	char *base64 = mem_alloc(BASE64_SIZE(n));
	base64_encode(base64, pair, n);
	char *out = mem_printf("Authorization: Basic %s", base64);
	OPENSSL_cleanse(pair, n);
	free(base64);
	free(pair);
	return out;
}
