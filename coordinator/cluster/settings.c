// SPDX-License-Identifier: MIT
#include "coordinator/cluster/settings.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/id.h"
#include "quorate/duration.h"

#include <inttypes.h>
#include <stdlib.h>

#define CHANNEL_PREFIX "channels."

/* The only list whose order matters: its first match applies. */
#define ORDERED_KEY "single_sign_on.groups"

/* The keys to compare. A host's own addresses, paths and database connection may differ. */
static const char *const shared_keys[] = {"url", "door.addresses", "heartbeats", "wake_after",
	"regional_delay", "without_database", "receivers.allow", "receivers.ports", "quotas",
	"per_target", "retention_days", "results_gib", "single_sign_on.issuer",
	"single_sign_on.client_id", ORDERED_KEY};

static uint64_t hash_value(const json_t *value)
{
	char *text = dump_json(value, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY);
	uint64_t hash = hash_text(text);

	free(text);
	return hash;
}

/* VALUE is NULL for a key that has its default. */
static json_t *digest_of(const char *key, const json_t *value)
{
	uint64_t factor = text_same(key, ORDERED_KEY) ? 31 : 1;
	uint64_t sum = value && !json_is_array(value) ? hash_value(value) : 0;

	for (size_t i = 0; i < json_array_size(value); i++)
		sum = sum * factor + hash_value(json_array_get(value, i));
	return json_sprintf("%016" PRIx64, sum);
}

json_t *settings_digests(const struct coordinator_conf *conf)
{
	/* Defaults are omitted, so that a version with more of them has the same digests. */
	json_t *all = schema_encode(&coordinator_conf_schema, 0, conf), *out = json_object(),
	       *channel;
	char wait[DURATION_TEXT_SIZE];
	size_t i;

	/* 0.11.0 digests this key also at its default, and a rolling upgrade compares with that. */
	json_object_set_new(
		all, "wake_after", json_string(duration_format(conf->wake_after_ms, wait)));
	for (i = 0; i < ARRAY_LEN(shared_keys); i++)
		json_object_set_new(out, shared_keys[i],
			digest_of(shared_keys[i], value_at(all, shared_keys[i])));
	json_array_foreach (json_object_get(all, "channels"), i, channel) {
		char *key = mem_printf(CHANNEL_PREFIX "%s", member_text_or_empty(channel, "name"));

		json_object_set_new(out, key, digest_of(key, channel));
		free(key);
	}
	json_decref(all);
	return out;
}

static bool is_channel(const char *key)
{
	return strncmp(key, CHANNEL_PREFIX, strlen(CHANNEL_PREFIX)) == 0;
}

json_t *settings_differences(const json_t *ours, const json_t *theirs)
{
	json_t *out = json_array(), *digest;
	const char *key;

	json_object_foreach ((json_t *)(uintptr_t)ours, key, digest) {
		const json_t *other = json_object_get(theirs, key);

		if (other ? !json_equal(digest, other) : is_channel(key))
			json_array_append_new(out, json_string(key));
	}
	json_object_foreach ((json_t *)(uintptr_t)theirs, key, digest)
		if (is_channel(key) && !json_object_get(ours, key))
			json_array_append_new(out, json_string(key));
	return out;
}
