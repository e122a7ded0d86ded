// SPDX-License-Identifier: MIT
#include "probe/net/hosts_cache.h"

#include <stdio.h>
#include <string.h>

#define KEPT_MAX_BYTES 65536

bool file_is_unchanged(const struct stat *a, const struct stat *b)
{
	return a->st_ino == b->st_ino && a->st_dev == b->st_dev && a->st_size == b->st_size &&
	       a->st_mtim.tv_sec == b->st_mtim.tv_sec && a->st_mtim.tv_nsec == b->st_mtim.tv_nsec;
}

static bool read_whole(struct buf *text, const char *path)
{
	char line[1024];
	FILE *f = fopen(path, "re");
	bool ok = f != NULL;
	buf_clear(text);
	buf_init(text, KEPT_MAX_BYTES);
	while (ok && fgets(line, sizeof(line), f) != NULL)
		ok = buf_add(text, line, strlen(line)) == 0;
	ok = ok && ferror(f) == 0;
	if (f != NULL)
		fclose(f);
	return ok;
}

bool hosts_cache_may_have(struct hosts_cache *c, const char *path, const char *host)
{
	struct stat now;
	if (stat(path, &now) == -1 || now.st_size > KEPT_MAX_BYTES)
		return true;
	if (!c->is_whole || !file_is_unchanged(&now, &c->seen)) {
		c->seen = now;
		c->is_whole = read_whole(&c->text, path);
	}
	return !c->is_whole || strcasestr(buf_text(&c->text), host) != NULL;
}

void hosts_cache_clear(struct hosts_cache *c)
{
	buf_clear(&c->text);
}
