// SPDX-License-Identifier: MIT
/* A spool in a temporary folder, with numbers as its entries. */
#ifndef TESTS_UNIT_SPOOL_KIT_H
#define TESTS_UNIT_SPOOL_KIT_H

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/link/spool.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PROBE "tokyo-1"
#define MAX   (INT64_C(1) << 20)

static char dir[64], folder[80];

static int set_up(void **state)
{
	(void)state;
	strcpy(dir, "/tmp/qspool-XXXXXX");
	assert_non_null(mkdtemp(dir));
	snprintf(folder, sizeof folder, "%s/spool", dir);
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	char command[128];
	snprintf(command, sizeof command, "rm -rf %s", dir);
	assert_int_equal(system(command), 0);
	return 0;
}

static struct spool *open_it(void)
{
	struct spool *s = spool_open(dir, PROBE, MAX);
	assert_non_null(s);
	return s;
}

/* Number N as text, filled up to SIZE_BYTES. */
static struct spool_text number(int n, size_t size_bytes)
{
	struct spool_text t = {.text = mem_alloc(size_bytes + 16)};
	int digits = snprintf(t.text, 16, "%d ", n);
	if ((size_t)digits < size_bytes)
		memset(t.text + digits, '.', size_bytes - (size_t)digits);
	t.size_bytes = (size_t)digits > size_bytes ? (size_t)digits : size_bytes;
	return t;
}

static int append_sized(
	struct spool *s, int first, int n, struct spool_place *place, size_t size_bytes)
{
	struct spool_text text[64];
	assert_true(n <= 64);
	for (int i = 0; i < n; i++)
		text[i] = number(first + i, size_bytes);
	int result = spool_append(s, text, (size_t)n, place);
	for (int i = 0; i < n; i++)
		free(text[i].text);
	return result;
}

/* 0: nothing waits. */
static int take(struct spool *s, struct spool_place *place)
{
	size_t size_bytes = 0;
	char *text = spool_take(s, &size_bytes, place);
	int n = text ? atoi(text) : 0;
	if (text)
		assert_int_equal(strlen(text), size_bytes);
	free(text);
	return n;
}

/* What the files take, whatever the spool believes. */
static int64_t bytes_on_disk(void)
{
	int64_t bytes = 0;
	struct stat st;
	const struct dirent *entry;
	DIR *d = opendir(folder);
	assert_non_null(d);
	while ((entry = readdir(d)))
		if (fstatat(dirfd(d), entry->d_name, &st, AT_SYMLINK_NOFOLLOW) == 0 &&
			S_ISREG(st.st_mode))
			bytes += st.st_size;
	closedir(d);
	return bytes;
}

#endif
