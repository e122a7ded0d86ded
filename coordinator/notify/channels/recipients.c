// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/recipients.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <openssl/sha.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

static const char *const state_words[] = {[RECIPIENT_WAITING] = "waiting",
	[RECIPIENT_DELIVERED] = "delivered",
	[RECIPIENT_REJECTED] = "rejected"};

/* The beginning of the entry of the I-th recipient; the caller frees it. */
static char *label_of(const struct recipients *r, size_t i)
{
	const char *address = r->item[i].address;
	unsigned char hash[SHA256_DIGEST_LENGTH];
	if (!r->secret)
		return mem_printf("%s: ", address);
	SHA256((const unsigned char *)address, strlen(address), hash);
	return mem_printf("no. %zu #%02x%02x: ", i + 1, hash[0], hash[1]);
}

/* What follows PREFIX at the beginning of TEXT; NULL: TEXT begins otherwise. */
static const char *after(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

static void restore(struct recipient *one, const char *label, const char *receipts)
{
	const char *word = NULL, *status;
	for (const char *at = receipts; at && !(word = after(at, label));)
		if ((at = strstr(at, ", ")))
			at += 2;
	for (size_t state = 0; word && state < ARRAY_LEN(state_words); state++) {
		const char *rest = after(word, state_words[state]);
		if (!rest)
			continue;
		one->state = (enum recipient_state)state;
		if ((status = after(rest, " (")))
			one->status = (int)(strtoul(status, NULL, 10) % 1000);
	}
}

void recipients_init(
	struct recipients *r, const struct strings *to, bool secret, const char *receipts)
{
	ensure(to->n <= RECIPIENTS_MAX);
	*r = (struct recipients){.n = to->n, .secret = secret};
	for (size_t i = 0; i < r->n; i++) {
		r->item[i].address = to->item[i];
		char *label = label_of(r, i);
		restore(&r->item[i], label, receipts);
		free(label);
	}
}

size_t recipients_count(const struct recipients *r, enum recipient_state state)
{
	size_t n = 0;
	for (size_t i = 0; i < r->n; i++)
		n += r->item[i].state == state;
	return n;
}

char *recipients_receipts(const struct recipients *r)
{
	struct buf out;
	buf_init(&out, INT32_MAX);
	for (size_t i = 0; i < r->n; i++) {
		const struct recipient *one = &r->item[i];
		char *label = label_of(r, i);
		ensure(buf_printf(&out, "%s%s%s", i ? ", " : "", label, state_words[one->state]) ==
			0);
		if (one->state != RECIPIENT_DELIVERED && one->status >= 400)
			ensure(buf_printf(&out, " (%d)", one->status) == 0);
		free(label);
	}
	return buf_take(&out);
}
