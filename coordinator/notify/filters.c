// SPDX-License-Identifier: MIT
/* Which events a channel accepts. */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/explain/audience.h"
#include "coordinator/notify/channel_view.h"
#include "coordinator/notify/pagers.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <string.h>

/* Whether ABOUT names another channel of C's organization. A channel gets no message about its
 * own trouble, because it could only deliver the message afterwards. */
static bool is_about_sibling(const struct channel *c, const char *about)
{
	size_t size_bytes;
	const char *owner = channel_owner(c, &size_bytes);
	return about && owner && strncmp(about, owner, size_bytes + 1) == 0 &&
	       strcmp(about, c->name) != 0;
}

/* A problem of the coordinator itself lists recipients only if no channel of coordinator.yml
 * accepts it. */
static bool is_own_problem(const struct channel *c, const json_t *data)
{
	return !channel_view_is_limited(c) && !json_object_get(data, "channel") &&
	       json_object_get(data, "recipients");
}

/* Earlier releases have stored problems without recipients, and have notified all channels of
 * them. */
static bool is_recipient(const struct channel *c, const json_t *data)
{
	const json_t *recipients = json_object_get(data, "recipients"), *one;
	size_t i;
	json_array_foreach (recipients, i, one)
		if (channel_find(c->notify, json_is_string(one) ? json_string_value(one) : "") == c)
			return true;
	return !recipients;
}

static bool filters_match(
	const struct channel_conf *conf, const char *kind, const char *organization)
{
	return (conf->kinds.n == 0 || strings_have(&conf->kinds, kind)) &&
	       (conf->organizations.n == 0 ||
		       (organization && strings_have(&conf->organizations, organization)));
}

bool channel_accepts_event(const struct channel *c, const struct alert_event *message)
{
	const char *slash = strchr(c->name, '/'), *by = message->alert.acknowledged.by;
	/* Nobody needs an SMS about her own acknowledgement. */
	if (message->type == EVENT_ACKNOWLEDGED && slash && by &&
		way_of(slash + 1, by) == &person_ways[WAY_SMS])
		return false;
	if (channel_view_is_limited(c) && audience_is_comment(message))
		return false;
	return !c->conf || !c->type || !c->type->hears ||
	       c->type->hears(c->conf->to.object, message);
}

bool channel_wants(const struct channel *c, const struct alert_event *message)
{
	size_t size_bytes;
	const struct alert *alert = &message->alert;
	const char *about = member_text(message->data, "channel");
	if (c->conf && pager_awaits_recovery(c, message))
		return true;
	if (!channel_is_configured(c) || c->unusable || channel_is_sender(c) ||
		(channel_owner(c, &size_bytes) &&
			!((is_about_sibling(c, about) || is_own_problem(c, message->data)) &&
				is_recipient(c, message->data))))
		return false;
	bool matches =
		alert->kind != ALERT_KIND_COUNT
			? filters_match(c->conf, alert_kind_names[alert->kind], alert->organization)
			: filters_match(c->conf, NOTIFY_KIND_COORDINATOR,
				  member_text(message->data, "organization"));
	return matches && (!about || strcmp(about, c->name) != 0) &&
	       channel_accepts_event(c, message);
}

bool notify_accepts_notice(const struct notify *n, const char *channel, const json_t *body)
{
	const struct channel *c = channel_find(n, channel);
	struct alert_event message;
	alert_event_decode(body, &message);
	bool accepts = c && channel_wants(c, &message);
	alert_event_clear(&message);
	return accepts;
}

static unsigned ignored_kinds_of(const struct channel *c, const char *organization)
{
	struct alert_event opening = {.type = EVENT_OPENED, .topic = TOPIC_ALERT};
	unsigned ignored = 0;
	alert_init(&opening.alert);
	opening.alert.organization = mem_strdup(organization);
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		opening.alert.kind = kind;
		ignored |= channel_wants(c, &opening) ? 0 : 1U << kind;
	}
	alert_event_clear(&opening);
	return ignored;
}

void notify_each_operator_channel(
	const struct notify *n, const char *organization, notify_channel_fn fn, void *arg)
{
	size_t size_bytes;
	for (const struct channel *c = n->channels; c; c = c->next)
		if (channel_is_configured(c) && !channel_owner(c, &size_bytes))
			fn(arg, c->conf, ignored_kinds_of(c, organization));
}
