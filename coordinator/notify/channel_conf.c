// SPDX-License-Identifier: MIT
/* The keys that channels of all types have in coordinator.yml. Each type has a table of its own keys. */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/secret_keys.h"
#include "proto/base/member.h"
#include "quorate/limits.h"
#include "quorate/monitor.h"
#include "quorate/verdict.h"

#include <string.h>

#define CONF(member) offsetof(struct channel_conf, member)

/* The name becomes a part of idempotency keys, which are sent in a header, so it may have safe characters only. */
static int check_name(const void *value, const char **why)
{
	static const char safe[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
	const char *name = *(char *const *)value;
	if (!name || name[strspn(name, safe)] == '\0')
		return 0;
	*why = "letters, digits, '.', '_' and '-'";
	return -1;
}

static int check_kinds(const void *value, const char **why)
{
	const struct strings *kinds = value;
	for (size_t i = 0; i < kinds->n; i++) {
		if (name_index(alert_kind_names, kinds->item[i], -1) == -1 &&
			strcmp(kinds->item[i], NOTIFY_KIND_COORDINATOR) != 0) {
			*why = "kinds of alerts: " ALERT_KIND_NAMES ", coordinator";
			return -1;
		}
	}
	return 0;
}

#define DIGEST_MIN_MS 30000
#define DIGEST_MAX_MS 600000

static int check_digest(const void *value, const char **why)
{
	int64_t digest_ms = *(const int64_t *)value;
	*why = "0s, or 30s to 10m";
	return digest_ms == UNSET || digest_ms == 0 || digest_ms >= DIGEST_MIN_MS ? 0 : -1;
}

/* The table of the keys that only channels of the I-th type have. */
static const struct schema *type_options(size_t i)
{
	return channel_types[i] ? channel_types[i]->options : NULL;
}

static const char *const mass_flip_styles[] = {"each", "grouped", NULL};

// clang-format off
static const struct field channel_conf_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = CONF(name), .flags = FIELD_REQUIRED, .min = 1, .max = NAME_MAX_BYTES,
		.check = check_name, .doc = "The channel's name: unique, of letters, digits, '.', '_' and '-'."},
	{.name = "title", .type = FIELD_STRING, .offset = CONF(title), .min = 1, .max = 200,
		.doc = "The name that the dashboard shows, in any script; the default is its name."},
	{.name = "formerly", .type = FIELD_STRINGS, .offset = CONF(formerly), .max = 100,
		.doc = "Former names of the channel; it sends the messages that are queued for them."},
	{.name = "kinds", .type = FIELD_STRINGS, .offset = CONF(kinds), .max = ALERT_KIND_COUNT + 1, .check = check_kinds,
		.doc = "The kinds of alerts that it receives (" ALERT_KIND_NAMES "; coordinator for messages about the coordinator itself). Default: all."},
	{.name = "organizations", .type = FIELD_STRINGS, .offset = CONF(organizations), .max = 1000,
		.doc = "Only alerts of these organizations go to the channel, and nothing about "
			"probes or the coordinator. Default: everything."},
	{.name = "customer", .type = FIELD_BOOL, .offset = CONF(customer), .flags = FIELD_SPARSE, .fallback = "false",
		.doc = "For the channel of an organization: it reaches the customer. Its audience is then customer, and it gets error budget alerts "
			"only if its kinds or those of a route name them."},
	{.name = "page_title", .type = FIELD_BOOL, .offset = CONF(page_title), .flags = FIELD_SPARSE, .fallback = "true",
		.doc = "Whether messages have a line with the title of a failed HTML page. SMS, calls and messages to customers never have it."},
	{.name = "mass_flips", .type = FIELD_ENUM, .offset = CONF(mass_flips), .names = mass_flip_styles, .fallback = "\"each\"",
		.doc = "How a channel without digests is notified of the alerts that a mass flip "
			"held back. each: one message per alert; grouped: one message per organization that lists the monitors and their cases."},
	{.name = "digest", .type = FIELD_DURATION, .offset = CONF(digest_ms), .min = 0, .max = DIGEST_MAX_MS, .check = check_digest,
		.doc = "The first message is sent immediately; those that follow within this "
			"time, 30s to 10m, are combined into one. 0s: no digests. Default: 1m for channels that people read, 0s for programs."},
	{.name = "timeout", .type = FIELD_DURATION, .offset = CONF(timeout_ms), .min = 1000, .max = 60000, .fallback = "\"15s\"",
		.doc = "Timeout of one delivery attempt."},
};
// clang-format on

static void check_channel(const void *object, const char *path, struct problems *problems)
{
	const struct channel_conf *conf = object;
	size_t i = 0;
	if (conf->to.schema)
		secret_keys_check(conf->to.schema, conf->to.object, path, problems);
	while (channel_types[i] && channel_types[i]->options != conf->to.schema)
		i++;
	if (channel_types[i] && channel_types[i]->needs_digests && conf->digest_ms == 0)
		problems_add_at(problems, path, "digest",
			"0s would send a paid message for each alert; accepted: 30s to 10m");
	if (!channel_types[i] || !channel_types[i]->is_single ||
		!channel_types[i]->is_single(conf->to.object))
		return;
	if (conf->mass_flips == MASS_FLIPS_GROUPED)
		problems_add_at(problems, path, "mass_flips",
			"the receiver accepts one alert at a time; accepted: each");
	if (conf->digest_ms != UNSET && conf->digest_ms > 0)
		problems_add_at(problems, path, "digest",
			"the receiver accepts one alert at a time; accepted: 0s");
}

const struct schema channel_conf_schema = {.name = "channel",
	.fields = channel_conf_fields,
	.n_fields = ARRAY_LEN(channel_conf_fields),
	.size_bytes = sizeof(struct channel_conf),
	.check = check_channel,
	.form = type_options,
	.form_offset = CONF(to)};
