// SPDX-License-Identifier: MIT
#include "coordinator/notify/notify_internal.h"

#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <stdlib.h>

/* An opening that is sent immediately is less late than this. */
#define DELAYED_MIN_MS 5000

static bool is_delayed(const struct alert_event *m)
{
	return m->type == EVENT_OPENED && m->alert.kind == ALERT_REGIONAL &&
	       m->alert.opened_wall_ms != UNSET &&
	       m->wall_ms - m->alert.opened_wall_ms >= DELAYED_MIN_MS;
}

struct content *content_new(char *text, const struct alert_event *message)
{
	struct content *content = mem_alloc(sizeof(*content));
	content->refs = 1;
	content->text = text;
	content->effect = effect_of(message);
	content->settled = message->alert.state != ALERT_OPEN;
	content->delayed = is_delayed(message);
	content->direct = message->type == EVENT_DIRECT_MAIL;
	digest_facts_read(message, &content->facts);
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
