// SPDX-License-Identifier: MIT
#include "coordinator/notify/notify_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

struct content *content_new(const char *text, const json_t *body)
{
	struct content *content = mem_alloc(sizeof(*content));
	content->refs = 1;
	content->text = mem_strdup(text);
	content->direct = strcmp(member_text_or_empty(body, "type"), DIRECT_TYPE) == 0;
	digest_facts_read(body, &content->facts);
	return content;
}

struct content *content_ref(struct content *content)
{
	content->refs++;
	return content;
}

void content_unref(struct content *content)
{
	if (!content || --content->refs > 0)
		return;
	digest_facts_clear(&content->facts);
	free(content->text);
	free(content);
}
