// SPDX-License-Identifier: MIT
#include "cli/discover/reader.h"

#include "proto/base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int reader_fail(char why[DISCOVER_WHY_SIZE], const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(why, DISCOVER_WHY_SIZE, format, args);
	va_end(args);
	return -1;
}

int reader_too_large(char why[DISCOVER_WHY_SIZE], const char *name)
{
	return reader_fail(why, "%s: too large; accepted: at most %d MiB for a whole source", name,
		DISCOVER_BYTES_MAX >> 20);
}

void reader_cache_clear(struct reader_cache *memory)
{
	free(memory->etag);
	free(memory->body);
	*memory = (struct reader_cache){0};
}

static int read_all(int fd, struct text *text, char why[DISCOVER_WHY_SIZE])
{
	if (file_read_fd(fd, &text->content) == 0)
		return 0;
	if (errno == EFBIG)
		return reader_too_large(why, text->name);
	return reader_fail(why, "cannot read %s: %s", text->name, strerror(errno));
}

static int read_file(const char *path, struct texts *out, char why[DISCOVER_WHY_SIZE])
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK), result;
	struct stat st;

	if (fd == -1)
		return reader_fail(why, "cannot open %s: %s", path, strerror(errno));
	if (fstat(fd, &st) == -1 || !S_ISREG(st.st_mode))
		result = reader_fail(why, "%s is not a regular file", path);
	else
		result = read_all(fd, texts_add(out, path), why);
	close(fd);
	if (result == 0)
		texts_end(out);
	return result;
}

/* A pattern without any file is a failure: a disk may be missing. */
static int read_pattern(const char *pattern, struct texts *out, char why[DISCOVER_WHY_SIZE])
{
	glob_t found;
	int result = 0, status = glob(pattern, 0, NULL, &found);

	if (status == GLOB_NOMATCH)
		return reader_fail(why, "there is no file %s", pattern);
	if (status != 0)
		return reader_fail(why, "cannot search for files %s", pattern);
	for (size_t i = 0; i < found.gl_pathc && result == 0; i++)
		result = read_file(found.gl_pathv[i], out, why);
	globfree(&found);
	return result;
}

static int reader_files(
	const struct discover_source *source, struct texts *out, char why[DISCOVER_WHY_SIZE])
{
	for (size_t i = 0; i < source->file_sd.n; i++)
		if (read_pattern(source->file_sd.item[i], out, why) == -1)
			return -1;
	return 0;
}

int reader_read(const struct discover_source *source, struct reader_cache *memory,
	struct texts *out, char why[DISCOVER_WHY_SIZE])
{
	if (source->http_sd)
		return reader_http(source, memory, out, why);
	return source->program.n > 0 ? reader_program(source, out, why)
				     : reader_files(source, out, why);
}
