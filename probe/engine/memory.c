// SPDX-License-Identifier: MIT
#include "probe/engine/memory.h"

#include "probe/engine/check.h"
#include "proto/monitor/monitor.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KIB           INT64_C(1024)
#define PROGRAM_BYTES (24 * 1024 * KIB) /* libraries, certificates, link, results that wait */
/* 1,200 bytes for the packed monitor, plus its newest result, which is larger with certificates. */
#define MONITOR_BYTES 2048
/* At least this much is given to checks, so that some run under any limit. */
#define CHECKS_BYTES (4 * 1024 * KIB)
#define BODIES_BYTES (64 * 1024 * KIB)

/* ---- control groups */

/* Reads the number in FILE. "max", and a file that cannot be read, count as INT64_MAX. */
static int64_t read_limit(const char *file)
{
	char text[32] = "";
	FILE *f = fopen(file, "re");
	if (f == NULL)
		return INT64_MAX;
	bool read = fgets(text, sizeof(text), f) != NULL;
	fclose(f);
	char *end;
	errno = 0;
	long long n = strtoll(text, &end, 10);
	return read && end != text && errno == 0 && n > 0 ? n : INT64_MAX;
}

/* The smallest limit of GROUP and all groups above it. MOUNT is where their hierarchy is
 * mounted. */
static int64_t smallest(const char *root, const char *mount, char *group, const char *name)
{
	int64_t least = INT64_MAX;
	for (;;) {
		char file[PATH_MAX];
		int n = snprintf(file, sizeof(file), "%s%s%s/%s", root, mount, group, name);
		int64_t limit = n < (int)sizeof(file) ? read_limit(file) : INT64_MAX;
		least = limit < least ? limit : least;
		char *slash = strrchr(group, '/');
		if (slash == NULL)
			return least;
		*slash = '\0';
	}
}

int64_t memory_limit(const char *root)
{
	char file[PATH_MAX], line[PATH_MAX];
	int64_t least = INT64_MAX;
	snprintf(file, sizeof(file), "%s/proc/self/cgroup", root);
	FILE *f = fopen(file, "re");
	while (f != NULL && fgets(line, sizeof(line), f) != NULL) {
		int64_t limit = INT64_MAX;
		char *kinds = strchr(line, ':'), *group = kinds ? strchr(kinds + 1, ':') : NULL;
		line[strcspn(line, "\n")] = '\0';
		if (group == NULL)
			continue;
		*group++ = '\0';
		if (strcmp(kinds, ":") == 0)
			limit = smallest(root, "/sys/fs/cgroup", group, "memory.max");
		else if (strcmp(kinds, ":memory") == 0)
			limit = smallest(
				root, "/sys/fs/cgroup/memory", group, "memory.limit_in_bytes");
		least = limit < least ? limit : least;
	}
	if (f != NULL)
		fclose(f);
	return least;
}

/* ---- checks */

int64_t memory_for_checks(int64_t limit_bytes, int64_t monitors)
{
	if (limit_bytes == INT64_MAX)
		return INT64_MAX;
	int64_t left = limit_bytes - PROGRAM_BYTES - monitors * MONITOR_BYTES;
	return left > CHECKS_BYTES ? left : CHECKS_BYTES;
}

size_t memory_for_bodies(int64_t checks_bytes)
{
	/* Converting a body from another character set needs up to three times its size more. */
	return (size_t)(checks_bytes > 0 && checks_bytes / 4 < BODIES_BYTES ? checks_bytes / 4
									    : BODIES_BYTES);
}

int64_t memory_of_check(const struct monitor *m)
{
	const struct check_type *type = check_type_find((enum check_kind)m->type);
	if (type == NULL)
		return 0;
	return (monitor_uses_tls(m) ? type->memory_with_tls_kib : type->memory_kib) * KIB;
}
