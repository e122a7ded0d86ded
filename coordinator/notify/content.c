// SPDX-License-Identifier: MIT
#include "coordinator/notify/notify_internal.h"

#include "coordinator/messages/cause.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/monitor.h"

#include <stdlib.h>

char *content_problem(const struct alert_event *message)
{
	const char *part = notify_part_of(message->data);
	return part ? mem_printf("%s %s", part, value_text(message->data, part, "")) : NULL;
}

/* A shared incident was acknowledged only if none of its other alerts is open. */
static bool reopens(const struct alert_event *message)
{
	int64_t wall_ms = message->alert.reopened.wall_ms;

	return message->type == EVENT_CHANGED && wall_ms != UNSET &&
	       llabs(message->wall_ms - wall_ms) < SECOND_MS &&
	       value_int(message->incident, "open", 1) == 1;
}

struct content *content_new(char *text, const struct alert_event *message)
{
	struct content *content = mem_alloc(sizeof(*content));
	content->refs = 1;
	content->text = text;
	content->effect = effect_of(message);
	content->lacks_details = message->alert.lacks_details;
	content->settled = message->alert.state != ALERT_OPEN;
	content->type = message->type;
	content->monitor = message->alert.monitor.id;
	content->problem = content_problem(message);
	content->critical = mem_strdup(value_text(message->data, "critical_alert.case", NULL));
	content->direct = message->type == EVENT_DIRECT_MAIL;
	content->reopens = reopens(message);
	content->shares_incident = message->incident != NULL;
	content->repeats_trigger = message->repeats_trigger;
	if (message->type == EVENT_CLOSED &&
		value_int(message->incident, "open", 0) +
				value_int(message->incident, "acknowledged", 0) ==
			0)
		content->resolves = value_int(message->incident, "key", 0);
	content->in_wave = cause_is_lack_of_votes(&message->alert) &&
			   (message->type == EVENT_OPENED || message->type == EVENT_CLOSED);
	content->may_be_offline = offline_message_may_replace(message);
	if (content->may_be_offline) {
		content->made_at_ms = clock_from_wall_ms(message->wall_ms);
		content->cause_at_ms = clock_from_wall_ms(message->alert.started_wall_ms);
	}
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
	free(content->problem);
	free(content->critical);
	free(content);
}
