// SPDX-License-Identifier: MIT
/*
 * Which monitor of Uptime Kuma notifies whom. Each notification becomes a channel and a route of
 * the same name, which selects the monitors that have this name as a label.
 */
#include "cli/import/kuma_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define CHANNELS_MAX    98 /* an organization has 100 routes, with the default and the silent one */
#define TITLE_MAX_BYTES 200
#define DEFAULT_ROUTE   KUMA_PREFIX "-default"
#define SILENT_ROUTE    KUMA_PREFIX "-silent"
#define LABEL_VALUE     "notify"

/* ---- channels */

static void add_route(struct import *im, const char *name)
{
	import_add_object(im, "routes",
		json_pack("{s:s, s:{s:s}, s:[s]}", "name", name, "labels", name, LABEL_VALUE, "to",
			name));
}

/* Returns the name of the channel, borrowed, or NULL. */
static json_t *add_channel(struct import *im, const json_t *config)
{
	if (json_array_size(json_object_get(im->objects, "channels")) == CHANNELS_MAX) {
		import_report_field(im, IMPORT_IMPOSSIBLE, "notification", NULL,
			"at most %d channels are imported", CHANNELS_MAX);
		return NULL;
	}
	json_t *keys = kuma_channel(im, config);
	if (!keys)
		return NULL;
	const char *given = json_string_value(im->item);
	char *name = kuma_name(im, "channels", given, member_text_or_empty(config, "type")),
	     *title = import_line(given, TITLE_MAX_BYTES);
	json_t *channel = json_pack("{s:s, s:s*}", "name", name, "title", *title ? title : NULL);

	json_object_update_new(channel, keys);
	import_add_object(im, "channels", channel);
	add_route(im, name);
	free(name);
	free(title);
	return json_object_get(channel, "name");
}

static bool is_default(const json_t *notification)
{
	return import_flag(json_object_get(notification, "is_default")) == 1 ||
	       import_flag(json_object_get(notification, "isDefault")) == 1;
}

/* Returns the names of the channels by the ids of their notifications, a new reference. Uptime Kuma
 * ignores the column `active` of a notification. */
static json_t *add_channels(struct import *im, json_t *defaults)
{
	json_t *channels = json_object(), *notification, *name;
	size_t i;

	im->secret_prefix = KUMA_PREFIX;
	json_array_foreach (json_object_get(im->notes, "notificationList"), i, notification) {
		json_t *config = json_loads(member_text_or_empty(notification, "config"), 0, NULL);

		import_begin(im, notification,
			value_text(notification, "name", value_text(config, "name", "?")));
		if ((name = add_channel(im, config))) {
			json_object_set(channels, value_text(notification, "id", ""), name);
			if (is_default(notification))
				json_array_append(defaults, name);
		} else {
			import_lose(im, "notification", json_string_value(im->item));
		}
		import_end_other(im);
		json_decref(config);
	}
	im->secret_prefix = NULL;
	return channels;
}

/* ---- monitors */

static void add_ids(json_t *ids, const json_t *source)
{
	const char *id;
	json_t *used;

	json_object_foreach (json_object_get(source, "notificationIDList"), id, used)
		if (import_flag(used) == 1)
			json_object_set(ids, id, used);
}

void kuma_note_notifications(struct import *im, const json_t *source, json_t *monitor)
{
	json_t *uses = member_or_add(im->notes, "uses", json_object),
	       *use = member_or_add(uses, member_text(monitor, "name"), json_object),
	       *ids = member_or_add(use, "ids", json_object);

	json_object_set(use, "monitor", monitor);
	/* A group is down when a monitor in it is, so its recipients are notified of that outage
	 * too. */
	for (int depth = 0; source && depth <= KUMA_GROUP_DEPTH_MAX; depth++) {
		add_ids(ids, source);
		source = kuma_find(im, "groups", json_object_get(source, "parent"));
	}
}

/* A tag must not select a route by accident, nor be overwritten by the label of one. */
static void rename_tags(struct import *im, json_t *labels, const json_t *kept)
{
	const char *name;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)kept, name, value) {
		bool is_taken = strcmp(name, "notify") == 0 ||
				item_with(json_object_get(im->objects, "channels"), "name", name);
		char *label = mem_printf("%s%s", is_taken ? "tag-" : "", name);

		if (json_object_size(labels) == LABELS_MAX || json_object_get(labels, label))
			import_report_field(im, IMPORT_IMPOSSIBLE, "tags", NULL,
				"'%s' does not fit beside the labels of the routes", name);
		else if (json_object_set(labels, label, value) == 0 && is_taken)
			import_report_field(im, IMPORT_APPROXIMATED, "tags", "labels",
				"'%s' becomes '%s', because routes use that label", name, label);
		free(label);
	}
}

static void report_recipients(struct import *im, size_t wanted, size_t routed, bool is_silent)
{
	if (is_silent)
		import_report_field(im, IMPORT_APPROXIMATED, "notificationIDList", "labels",
			"none, so it is silent: the label 'notify: nobody' selects a silent route. The "
			"channels of coordinator.yml are still notified");
	else if (wanted == 0)
		import_report_field(im, IMPORT_APPROXIMATED, "notificationIDList", NULL,
			IMPORT_NOBODY_NOTIFIED);
	else if (routed == wanted)
		import_report_field(im, IMPORT_MAPPED, "notificationIDList", "labels",
			"each label selects the route to one channel");
	else if (routed > 0)
		import_report_field(im, IMPORT_APPROXIMATED, "notificationIDList", "labels",
			"some of its notifications are not imported");
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, "notificationIDList", NULL,
			"none of its notifications is imported; it gets the default recipients, if there are any");
	if (wanted > 0 && routed == 0)
		import_remark(im,
			"Monitors whose notifications are all lost get the default recipients, if there are any.");
}

/* Where no monitor notifies, the user has only watched the dashboard, and has chosen no silence. */
static bool any_monitor_notifies(const struct import *im)
{
	const char *name;
	json_t *use;

	json_object_foreach (json_object_get(im->notes, "uses"), name, use)
		if (json_object_size(json_object_get(use, "ids")) > 0)
			return true;
	return false;
}

/* Returns whether the monitor of USE is silent. If it selects no channel, it gets those in
 * FALLBACK, which may be NULL. */
static bool label_monitor(struct import *im, const json_t *use, const json_t *channels,
	const json_t *fallback, bool may_be_silent)
{
	json_t *monitor = json_object_get(use, "monitor"), *ids = json_object_get(use, "ids");
	json_t *labels = json_object(), *used;
	bool is_silent = may_be_silent && json_object_size(ids) == 0;
	const char *id;

	import_begin(im, monitor, member_text(monitor, "name"));
	json_object_foreach (ids, id, used)
		if (member_text(channels, id) && json_object_size(labels) < LABELS_MAX)
			json_object_set_new(
				labels, member_text(channels, id), json_string(LABEL_VALUE));
	report_recipients(im, json_object_size(ids), json_object_size(labels), is_silent);
	if (is_silent)
		json_object_set_new(labels, "notify", json_string("nobody"));
	if (json_object_size(labels) == 0)
		for (size_t i = 0; i < json_array_size(fallback) && i < LABELS_MAX; i++)
			json_object_set_new(labels, json_string_value(json_array_get(fallback, i)),
				json_string(LABEL_VALUE));
	rename_tags(im, labels, json_object_get(monitor, "labels"));
	if (json_object_size(labels) > 0)
		json_object_set(monitor, "labels", labels);
	json_decref(labels);
	import_end_other(im);
	return is_silent;
}

/* ---- routes */

/* The route NAME that all files of the import share, borrowed. Takes ownership of KEYS. */
static json_t *shared_route(struct import *im, const char *name, json_t *keys)
{
	json_t *route = item_with(json_object_get(im->objects, "routes"), "name", name);

	if (!route) {
		route = json_pack("{s:s}", "name", name);
		json_object_update(route, keys);
		import_add_object(im, "routes", route);
	}
	json_decref(keys);
	return route;
}

static const char advice[] =
	"Each imported channel has a route, which selects the monitors that have the label "
	"'CHANNEL: " LABEL_VALUE "'. Uptime Kuma's default notifications become a default route, "
	"which gets the alerts that match no other route. With --prefix, the monitors that need them get "
	"their labels instead.\n"
	"An organization without routes sends all alerts to all of its channels. Its first route ends "
	"that, so the channels that you already have need a route too. 'quorate apply --dry-run' warns "
	"of the monitors that would lose recipients. The channels of coordinator.yml still get all alerts.\n"
	"These channels connect only to public addresses, on the ports 443, 465 and 587. For a server "
	"in your own network or on another port, set receivers.allow and receivers.ports in coordinator.yml.\n";

void kuma_convert_notifications(struct import *im)
{
	json_t *defaults = json_array(), *use;
	json_t *taken = member_or_add(im->object_names, "channels", json_object);
	bool may_be_silent = any_monitor_notifies(im), has_silent = false;
	const char *name;

	/* Routes have the names of their channels. */
	json_object_update_missing_new(
		taken, json_pack("{s:i, s:i}", DEFAULT_ROUTE, 1, SILENT_ROUTE, 1));
	json_t *channels = add_channels(im, defaults);
	/* An organization has one default route, which the first Uptime Kuma may have taken. */
	const json_t *fallback = im->options.prefix ? defaults : NULL;

	json_object_foreach (json_object_get(im->notes, "uses"), name, use)
		has_silent |= label_monitor(im, use, channels, fallback, may_be_silent);
	if (!fallback && json_array_size(defaults) > 0) {
		json_t *route = shared_route(
			im, DEFAULT_ROUTE, json_pack("{s:b, s:[]}", "default", true, "to"));
		json_array_extend(json_object_get(route, "to"), defaults);
	}
	if (has_silent)
		(void)shared_route(im, SILENT_ROUTE,
			json_pack("{s:{s:s}, s:b}", "labels", "notify", "nobody", "silent", true));
	if (json_object_size(channels) > 0) {
		im->advice = advice;
		import_remark(im,
			"Channels that you already have get no alerts until a route names them.");
	}
	json_decref(defaults);
	json_decref(channels);
}
