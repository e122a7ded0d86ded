// SPDX-License-Identifier: MIT
/* The reader of results.db-recent. It ends, stays inside the file, and returns only documents that end within their record. */
#include "coordinator/store/sqlite/recent_record.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	int fd = memfd_create("recent", MFD_CLOEXEC);
	struct recent_record *r;

	ensure(fd != -1 && write(fd, data, size_bytes) == (ssize_t)size_bytes);
	for (int64_t at = 0; (r = recent_record_read(fd, at, (int64_t)size_bytes)); free(r)) {
		ensure(sizeof(*r) + strlen(r->document) < r->size_bytes);
		ensure(memcmp(r, data + at, r->size_bytes) == 0);
		at += r->size_bytes;
		ensure(at <= (int64_t)size_bytes);
	}
	close(fd);
	return 0;
}
