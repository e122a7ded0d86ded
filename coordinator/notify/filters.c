// SPDX-License-Identifier: MIT
/* Which events a channel accepts. */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/explain/audience.h"
#include "coordinator/notify/channel_view.h"
#include "proto/alert_view.h"
#include "proto/base/member.h"

#include <string.h>

/* Whether BODY is about another channel of the organization whose channel C is. A channel gets no message about its own
 * trouble, because it could only deliver the message afterwards. */
static bool is_about_sibling(const struct channel *c, const char *about)
{
	size_t size_bytes;
	const char *owner = channel_owner(c, &size_bytes);
	return about && owner && strncmp(about, owner, size_bytes + 1) == 0 &&
	       strcmp(about, c->name) != 0;
}

/* Earlier releases have stored problems without recipients, and have notified all channels of them. */
static bool is_recipient(const struct channel *c, const json_t *data)
{
	const json_t *recipients = json_object_get(data, "recipients"), *one;
	size_t i;
	json_array_foreach (recipients, i, one)
		if (channel_find(c->notify, json_is_string(one) ? json_string_value(one) : "") == c)
			return true;
	return !recipients;
}

static bool takes(const struct channel_conf *conf, const char *kind, const char *organization)
{
	return (conf->kinds.n == 0 || strings_have(&conf->kinds, kind)) &&
	       (conf->organizations.n == 0 ||
		       (organization && strings_have(&conf->organizations, organization)));
}

bool channel_hears(const struct channel *c, const json_t *body)
{
	if (channel_view_is_limited(c) && audience_is_comment(body))
		return false;
	return !c->conf || !c->type || !c->type->hears || c->type->hears(c->conf->to.object, body);
}

bool channel_wants(const struct channel *c, const char *kind, const json_t *body)
{
	size_t size_bytes;
	const json_t *data = json_object_get(body, "data");
	const char *about = member_text(data, "channel");
	if (!c->conf || c->unusable ||
		(channel_owner(c, &size_bytes) &&
			!(is_about_sibling(c, about) && is_recipient(c, data))))
		return false;
	return takes(c->conf, kind, member_text(data, "organization")) &&
	       (!about || strcmp(about, c->name) != 0) && channel_hears(c, body);
}

bool notify_accepts_notice(const struct notify *n, const char *channel, const json_t *body)
{
	const struct channel *c = channel_find(n, channel);
	return c && channel_wants(c, NOTIFY_KIND_COORDINATOR, body);
}

static unsigned ignored_kinds_of(const struct channel *c, const char *organization)
{
	unsigned ignored = 0;
	for (unsigned kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		json_t *body = json_pack("{s:s, s:{s:s, s:s}}", "type",
			event_type_names[EVENT_OPENED], "data", "kind", alert_kind_names[kind],
			"organization", organization);
		if (!channel_wants(c, alert_kind_names[kind], body))
			ignored |= 1U << kind;
		json_decref(body);
	}
	return ignored;
}

void notify_each_operator_channel(
	const struct notify *n, const char *organization, notify_channel_fn fn, void *arg)
{
	size_t size_bytes;
	for (const struct channel *c = n->channels; c; c = c->next)
		if (c->conf && !channel_owner(c, &size_bytes))
			fn(arg, c->conf, ignored_kinds_of(c, organization));
}
