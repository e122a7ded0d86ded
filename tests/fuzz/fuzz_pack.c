// SPDX-License-Identifier: MIT
/*
 * Stored results and roll-ups. Any bytes are decoded within their bounds. The lines of the input are also packed as documents:
 * they come back unchanged, and the pack is decoded again with one damaged byte.
 */
#include "coordinator/store/pack/pack.h"
#include "coordinator/store/rollup.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

#define LINES_MAX 64

struct expected {
	struct packed_result result[LINES_MAX];
	size_t n, seen;
};

static void read_cb(void *arg UNUSED, const struct packed_result *r)
{
	struct rollup_facts facts;
	char reason[ROLLUP_REASON_SIZE];

	rollup_read_result(&facts, reason, (int)(r->member[PACKED_VERDICT] & 3), r->document);
	ensure(strlen(reason) < sizeof(reason));
}

static void try_pack(const uint8_t *data, size_t size_bytes)
{
	ensure(pack_decode(data, size_bytes, read_cb, NULL) ==
		pack_decode(data, size_bytes, NULL, NULL));
}

static void compare_cb(void *arg, const struct packed_result *r)
{
	struct expected *e = arg;
	size_t row = (size_t)r->member[PACKED_ROW];

	ensure(row < e->n);
	ensure(memcmp(r->member, e->result[row].member, sizeof(r->member)) == 0);
	ensure(strcmp(r->document, e->result[row].document) == 0);
	e->seen++;
	read_cb(NULL, r);
}

static void round_trip(const uint8_t *data, size_t size_bytes)
{
	char *text = mem_strndup((const char *)data, size_bytes), *rest = text;
	struct expected e = {0};
	size_t packed_bytes;

	for (; rest && e.n < LINES_MAX; e.n++) {
		struct packed_result *r = &e.result[e.n];
		r->document = strsep(&rest, "\n");
		r->member[PACKED_ROW] = (int64_t)e.n;
		r->member[PACKED_SEQUENCE] = (int64_t)strlen(r->document);
		r->member[PACKED_STARTED_WALL_MS] = INT64_C(1800000000000) + (int64_t)e.n * 60000;
	}
	uint8_t *packed = pack_encode(e.result, e.n, &packed_bytes);
	ensure(pack_decode(packed, packed_bytes, compare_cb, &e) == 0 && e.seen == e.n);
	/* Random bytes rarely pass the checksum of the shapes, so the columns behind them are damaged here. */
	if (size_bytes >= 2) {
		packed[packed_bytes - 1 - data[0] % packed_bytes] ^= data[1];
		try_pack(packed, packed_bytes);
	}
	free(packed);
	free(text);
}

static void try_rollup(const uint8_t *data, size_t size_bytes)
{
	struct rollup r = {0}, again = {0};
	size_t n;

	if (rollup_decode(&r, data, size_bytes) == 0) {
		uint8_t *bytes = rollup_encode(&r, &n);
		ensure(rollup_decode(&again, bytes, n) == 0 && again.n == r.n);
		ensure(rollup_results(&again) == rollup_results(&r));
		ensure(rollup_quantile_us(&r, ROLLUP_RESPONSE, 50) <=
			rollup_quantile_us(&r, ROLLUP_RESPONSE, 95));
		free(bytes);
	}
	rollup_clear(&r);
	rollup_clear(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	try_pack(data, size_bytes);
	try_rollup(data, size_bytes);
	round_trip(data, size_bytes);
	return 0;
}
