// SPDX-License-Identifier: MIT
/* Any bytes as the beginning of a failed response. A title is one short line of valid text. */
#include "coordinator/explain/page_title.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *excerpt = mem_strndup((const char *)data, size),
	     *title = page_title_find(excerpt, 503);

	if (title) {
		ensure(*title && *title != ' ' && strlen(title) <= PAGE_TITLE_MAX_BYTES);
		ensure(utf8_is_text(title, strlen(title)) && !utf8_has_control(title));
		ensure(strcasestr(excerpt, "<title") && strcasestr(excerpt, "</title"));
	}
	free(title);
	free(excerpt);
	return 0;
}
