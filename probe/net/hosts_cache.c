// SPDX-License-Identifier: MIT
#include "probe/net/hosts_cache.h"

#include "proto/base/file.h"

#include <string.h>

#define KEPT_MAX_BYTES 65536

bool hosts_cache_may_have(struct hosts_cache *c, const char *path, const char *host)
{
	struct stat now;
	if (stat(path, &now) == -1 || now.st_size > KEPT_MAX_BYTES)
		return true;
	if (!c->is_whole || !file_is_unchanged(&now, &c->seen)) {
		c->seen = now;
		buf_clear(&c->text);
		buf_init(&c->text, KEPT_MAX_BYTES);
		c->is_whole = file_read(path, 0, &c->text) == 0;
	}
	return !c->is_whole || strcasestr(buf_text(&c->text), host) != NULL;
}

void hosts_cache_clear(struct hosts_cache *c)
{
	buf_clear(&c->text);
}
