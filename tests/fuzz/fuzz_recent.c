// SPDX-License-Identifier: MIT
/* The readers of the logs of results and of a result's document. They end, and stay inside their input. Records survive a round trip. */
#include "coordinator/store/rollup.h"
#include "coordinator/store/sqlite/chunk.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static void read_as_logs(struct chunk_codec *codec, const struct buf *file, struct buf *records)
{
	struct chunk_cursor log = {.file = file}, legacy = log;
	struct chunk_record r;

	while (chunk_next(codec, &log, records))
		ensure(log.at <= file->size_bytes);
	while (chunk_next_legacy(&legacy, &r))
		ensure(strchr(r.result.document, '\0') < file->data + legacy.at &&
			legacy.at <= file->size_bytes);
}

/* A fuzzer does not find checksums, so the input is also put into an intact chunk. */
static void read_as_records(struct chunk_codec *codec, const struct buf *input, struct buf *records)
{
	struct chunk_record r;
	size_t size_bytes;
	uint8_t *chunk = chunk_encode(codec, input, &size_bytes);

	if (chunk_decode(codec, chunk, size_bytes, records) > 0)
		ensure(records->size_bytes == input->size_bytes &&
			memcmp(records->data, input->data, input->size_bytes) == 0);
	for (size_t at = 0; chunk_take_record(input, &at, &r);)
		ensure(strchr(r.result.document, '\0') < input->data + at &&
			at <= input->size_bytes);
	free(chunk);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	static struct chunk_codec codec;
	char reason[ROLLUP_REASON_SIZE];
	struct rollup_facts facts;
	struct buf input, records;

	buf_init(&input, size_bytes);
	buf_init(&records, CHUNK_MAX_BYTES);
	ensure(buf_add(&input, data, size_bytes) == 0);
	read_as_logs(&codec, &input, &records);
	read_as_records(&codec, &input, &records);
	rollup_read_result(&facts, reason, VERDICT_UP, buf_text(&input));
	buf_clear(&records);
	buf_clear(&input);
	return 0;
}
