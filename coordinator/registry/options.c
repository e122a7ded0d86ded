// SPDX-License-Identifier: MIT
/* Keeps one copy of each distinct `request` and `expect`. They are three quarters of a monitor, and
 * many monitors have the same. */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/schema/wire.h"

#include <openssl/sha.h>
#include <stdlib.h>
#include <string.h>

static_assert(sizeof(struct registered) <= 576,
	"each byte is 100 kB with 100,000 monitors; options of checks belong in request or expect");

struct shared_options {
	unsigned char digest[SHA256_DIGEST_LENGTH];
	size_t monitors;
	UT_hash_handle hh;
	char value[]; /* a struct request or struct expect */
};

/* Values are equal if their wire forms are. TAG stands for what that form omits: the type, which
 * selects the defaults, and certificate_days_stated. */
static void *share(struct registry *r, const struct schema *schema, int tag, void *take)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	struct shared_options *shared;
	struct buf text;

	buf_init(&text, SIZE_MAX / 2);
	ensure(buf_printf(&text, "%s %d", schema->name, tag) == 0 &&
		wire_write(&text, schema, take) == 0);
	SHA256((const unsigned char *)text.data, text.size_bytes, digest);
	explicit_bzero(text.data, text.size_bytes); /* it may contain credentials */
	buf_clear(&text);
	HASH_FIND(hh, r->options, digest, sizeof(digest), shared);
	if (shared) {
		schema_release(schema, take);
	} else {
		shared = mem_alloc(sizeof(*shared) + schema->size_bytes);
		memcpy(shared->digest, digest, sizeof(digest));
		memcpy(shared->value, take, schema->size_bytes);
		HASH_ADD(hh, r->options, digest, sizeof(digest), shared);
	}
	free(take);
	shared->monitors++;
	return shared->value;
}

static void release(struct registry *r, const struct schema *schema, void *value)
{
	struct shared_options *shared =
		(void *)((char *)value - offsetof(struct shared_options, value));

	if (--shared->monitors > 0)
		return;
	HASH_DEL(r->options, shared);
	schema_release(schema, value);
	free(shared);
}

void options_share(struct registry *r, struct monitor *m)
{
	m->request = share(r, &monitor_request_schema, m->type, m->request);
	m->expect = share(r, &monitor_expect_schema,
		2 * m->type + m->expect->certificate_days_stated, m->expect);
}

void options_release(struct registry *r, struct monitor *m)
{
	release(r, &monitor_request_schema, m->request);
	release(r, &monitor_expect_schema, m->expect);
	m->request = NULL;
	m->expect = NULL;
}
