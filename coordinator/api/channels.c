// SPDX-License-Identifier: MIT
/* Lists and tries channels: those of coordinator.yml, and those of organizations, see
 * receivers.c. */
#include "coordinator/api/handlers.h"

#include "coordinator/api/keep_open.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/receivers/customer_guard.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

void reply_channel_test(struct api_request *r, const char *name, const struct trial_result *result)
{
	api_reply_json(r, 200,
		json_pack("{s:s, s:b, s:b, s:s?, s:s*}", "channel", name, "delivered",
			result->problem == NULL, "confirmed", result->confirmed, "problem",
			result->problem, "warning", result->warning));
}

static void tried_cb(void *arg, const struct trial_result *result)
{
	struct api_request *r = arg;

	reply_channel_test(r, r->params[0], result);
}

/* The whole name of the channel that the address names, a new text: without an organization, it is
 * one of the caller's own. */
static char *whole_name(const struct api_request *r)
{
	const char *name = r->params[0], *scope = caller_scope(r);

	return strchr(name, '/')
		       ? mem_strdup(name)
		       : mem_printf("%s/%s", scope_is_wide(scope) ? ORGANIZATION_DEFAULT : scope,
				 name);
}

static void add_secret(void *names, const char *member UNUSED, const char *name)
{
	json_array_append_new(names, json_string(name));
}

/* A test of the channel NAME, "ORGANIZATION/…", sends its secrets to the receiver. */
static void audit_secrets(struct registry *registry, const char *name)
{
	size_t slash = strcspn(name, "/"), i;
	char *owner = mem_strndup(name, slash);
	const struct receivers *rc = registry_receivers(registry, owner);

	if (!rc) {
		free(owner);
		return;
	}
	json_t *names = json_array(), *channels = receivers_channels(rc), *channel;

	json_array_foreach (channels, i, channel) {
		if (strcmp(value_text(channel, "name", ""), name + slash + 1) != 0)
			continue;
		const struct audited tried = {.what = "channel",
			.name = name + slash + 1,
			.organization = owner,
			.id = rc->id};
		channel_each_secret(channel, add_secret, names);
		if (json_array_size(names) > 0)
			registry_audit_trial(registry, &tried, names, json_incref(channel));
	}
	json_decref(channels);
	json_decref(names);
	free(owner);
}

bool may_test_channel(struct api_request *r, const char *name)
{
	if (!guard_hides_channel(r->coordinator->registry, caller_scope(r), name))
		return true;
	api_refuse(
		r, 403, "forbidden", "the channel is used for alerts that this key may not read");
	return false;
}

/* False: the caller has no channel NAME. */
static bool try_registered(struct api_request *r, const char *name, bool quiet)
{
	if (!registry_owns_named(caller_scope(r), name, NULL))
		return false;
	if (!may_test_channel(r, name))
		return true;
	audit_secrets(r->coordinator->registry, name);
	return notify_try(r->coordinator->notify, name, quiet, tried_cb, r);
}

/* To an operator, a name means a channel of coordinator.yml first. */
static void handle_channel_test(struct api_request *r)
{
	struct notify *notify = r->coordinator->notify;
	bool quiet;

	if (!query_bool(r, "quiet", &quiet))
		return;
	char *name = whole_name(r);

	api_keep_open(r);
	if (!(!caller_scope(r) && !strchr(r->params[0], '/') &&
		    notify_try(notify, r->params[0], quiet, tried_cb, r)) &&
		!try_registered(r, name, quiet))
		api_refuse(r, 404, "not-found",
			caller_scope(r) ? "your organization has no channel with this name"
					: "no channel of coordinator.yml or of an organization has "
					  "this name");
	free(name);
}

/* ---- the list */

struct channel_filter {
	const struct api_request *r;
	void (*fn)(void *arg, const struct channel_facts *facts);
	void *arg;
};

/* A name without an organization is that of a channel in coordinator.yml, which only keys without a
 * scope see. */
static void filter_channel(void *arg, const struct channel_facts *facts)
{
	const struct channel_filter *f = arg;
	const char *scope = caller_scope(f->r);
	struct channel_facts shown = *facts;

	if (!registry_owns_named(scope, facts->name, NULL))
		return;
	if ((facts->pending > 0 || facts->trouble) &&
		guard_hides_channel(f->r->coordinator->registry, scope, facts->name)) {
		shown.pending = 0;
		shown.trouble = facts->trouble ? GUARD_HIDDEN_ERROR : NULL;
	}
	f->fn(f->arg, &shown);
}

void caller_each_channel(const struct api_request *r,
	void (*fn)(void *arg, const struct channel_facts *facts), void *arg)
{
	notify_each_channel(
		r->coordinator->notify, filter_channel, &(struct channel_filter){r, fn, arg});
}

struct channel_listing {
	const struct api_request *r;
	json_t *items;
};

/* Recipients are secrets or personal data, which only those who may edit the channel can read. The
 * API edits none of coordinator.yml. */
static json_t *recipients_json(const struct api_request *r, const struct channel_facts *facts)
{
	if (!facts->recipients || !strchr(facts->name, '/') || r->rights < ROLE_EDITOR)
		return NULL;
	return json_strings(facts->recipients);
}

json_t *channel_json(const struct channel_facts *facts)
{
	json_t *since =
		facts->trouble ? json_time(clock_wall_ms() - facts->trouble_ms) : json_null();

	return json_pack("{s:s, s:s?, s:I, s:s?, s:o, s:b}", "name", facts->name, "type",
		facts->type, "pending", (json_int_t)facts->pending, "problem", facts->trouble,
		"since", since, "stopped", facts->stopped);
}

static void list_channel(void *arg, const struct channel_facts *facts)
{
	const struct channel_listing *l = arg;
	json_t *out = channel_json(facts), *recipients = recipients_json(l->r, facts);

	if (facts->title)
		json_set_text(out, "title", facts->title);
	if (facts->warning)
		json_set_text(out, "warning", tr(facts->warning));
	if (recipients)
		json_object_set_new(out, "recipients", recipients);
	json_array_append_new(l->items, out);
}

static void handle_channels_list(struct api_request *r)
{
	struct channel_listing l = {r, json_array()};

	caller_each_channel(r, list_channel, &l);
	reply_list(r, l.items, NULL);
}

static const struct route routes[] = {
	{"GET", API_V1 "/channels", "listChannels", ROLE_VIEWER, handle_channels_list,
		.by_organization = true, .gives = "[channel]",
		.summary = "The state of each channel. Those of organizations are named "
			   "ORGANIZATION/NAME, the others are in coordinator.yml."},
	{"POST", API_V1 "/channels/{channel}/test", "testChannel", ROLE_EDITOR, handle_channel_test,
		.by_organization = true, .query = "quiet", .gives = "channel_test",
		.summary =
			"Sends a test notification through a channel, and waits for the receiver's response."},
	{0},
};
const struct api_resource channels_resource = {"channels", routes};
