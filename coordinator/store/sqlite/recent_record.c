// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/recent_record.h"

#include "proto/base/gzip.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CUT_MAX_BYTES (1 << 20) /* no result is as large, so a larger size is damaged */

_Static_assert(sizeof(struct recent_record) == 96, "the stored layout has changed");

static uint32_t checksum_of(const struct recent_record *head, const char *document)
{
	uint32_t sum = gzip_crc32(0, (const char *)head + sizeof(head->checksum),
		sizeof(*head) - sizeof(head->checksum));

	return gzip_crc32(sum, document, head->size_bytes - sizeof(*head));
}

int recent_record_add(
	struct buf *out, const struct store_result *r, int64_t row, int64_t received_wall_ms)
{
	size_t document_bytes = strlen(r->document) + 1;
	struct recent_record head = {.size_bytes = (uint32_t)(sizeof(head) + document_bytes),
		.row = row,
		.received_wall_ms = received_wall_ms,
		.sequence = r->sequence,
		.started_wall_ms = r->started_wall_ms,
		.probe = r->probe,
		.boot = r->boot,
		.monitor = r->monitor,
		.reason = r->reason,
		.verdict = (int16_t)r->verdict,
		.late = r->late};

	head.checksum = checksum_of(&head, r->document);
	return buf_add(out, &head, sizeof(head)) == 0 ? buf_add(out, r->document, document_bytes)
						      : -1;
}

struct recent_record *recent_record_read(int fd, int64_t at, int64_t end)
{
	struct recent_record head;

	if (pread(fd, &head, sizeof(head), at) != sizeof(head) || head.size_bytes <= sizeof(head) ||
		head.size_bytes > end - at)
		return NULL;
	size_t size_bytes = head.size_bytes - sizeof(head);
	struct recent_record *r = mem_alloc(head.size_bytes);
	*r = head;
	if (pread(fd, r->document, size_bytes, at + (off_t)sizeof(head)) == (ssize_t)size_bytes &&
		r->document[size_bytes - 1] == '\0' && checksum_of(r, r->document) == r->checksum)
		return r;
	free(r);
	return NULL;
}

bool recent_record_count(int fd, int64_t *n)
{
	int64_t at = 0, end = lseek(fd, 0, SEEK_END);
	struct recent_record head, *r;

	for (*n = 0; (r = recent_record_read(fd, at, end)); ++*n) {
		at += r->size_bytes;
		free(r);
	}
	return end - at < (int64_t)sizeof(head) ||
	       (pread(fd, &head, sizeof(head), at) == sizeof(head) && head.size_bytes > end - at &&
		       head.size_bytes < CUT_MAX_BYTES);
}
