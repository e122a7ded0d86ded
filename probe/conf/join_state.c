// SPDX-License-Identifier: MIT
/* The file coordinator.json in the state directory. Although this program has written it, its size
 * and content are checked, because a disk can damage it. */
#include "probe/conf/join_state.h"

#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/joinstring.h"
#include "quorate/limits.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME      "coordinator.json"
#define FILE_MAX_BYTES 16384

// clang-format off
static const struct field join_state_fields[] = {
	{.name = "probe", .type = FIELD_STRING, .offset = offsetof(struct join_state, probe), .flags = FIELD_REQUIRED,
	 .min = 1, .max = NAME_MAX_BYTES},
	{.name = "addresses", .type = FIELD_STRINGS, .offset = offsetof(struct join_state, addresses),
	 .flags = FIELD_REQUIRED, .max = JOIN_ADDRESSES_MAX, .check = join_check_addresses},
	{.name = "pin", .type = FIELD_STRINGS, .offset = offsetof(struct join_state, pin), .max = JOIN_PINS_MAX,
	 .check = join_check_pins},
	{.name = "name", .type = FIELD_STRING, .offset = offsetof(struct join_state, name), .min = 1, .max = 253},
	{.name = "organization", .type = FIELD_STRING, .offset = offsetof(struct join_state, organization), .min = 1,
	 .max = ORGANIZATION_MAX_BYTES, .check = organization_check},
	{.name = "string_hash", .type = FIELD_STRING, .offset = offsetof(struct join_state, string_hash), .max = 64},
	{.name = "announced", .type = FIELD_STRINGS, .offset = offsetof(struct join_state, announced), .max = JOIN_ADDRESSES_MAX},
};
// clang-format on

const struct schema join_state_schema = {.name = FILE_NAME,
	.fields = join_state_fields,
	.n_fields = ARRAY_LEN(join_state_fields),
	.size_bytes = sizeof(struct join_state)};

int join_state_read(const char *state_dir, struct join_state *out, char why[TOKEN_WHY_SIZE])
{
	char *path = mem_printf("%s/" FILE_NAME, state_dir);
	char *text = file_read_text(path, O_NONBLOCK, FILE_MAX_BYTES);
	struct problems problems = {0};
	json_t *json;
	int result;
	if (!text) {
		result = errno == ENOENT ? JOINED_ABSENT : -1;
		if (result == -1)
			snprintf(why, TOKEN_WHY_SIZE, "%s: %s", path, strerror(errno));
		goto out;
	}
	json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
	*out = (struct join_state){0};
	result = json ? schema_decode(&join_state_schema, SCHEMA_WIRE, json, out, &problems) : -1;
	json_decref(json);
	if (result) {
		schema_clear(&join_state_schema, out);
		snprintf(why, TOKEN_WHY_SIZE, "%.200s: damaged; 'quorate-probe join' writes it",
			path);
	}
out:
	free(text);
	free(path);
	return result;
}

int join_state_write(const char *state_dir, const struct join_state *j, char why[TOKEN_WHY_SIZE])
{
	json_t *json = schema_encode(&join_state_schema, SCHEMA_WIRE, j);
	char *text = dump_json(json, JSON_INDENT(1)), *path;
	path = mem_printf("%s/" FILE_NAME, state_dir);
	int result = private_write(path, text, why);
	free(path);
	free(text);
	json_decref(json);
	return result;
}

static void move_strings(struct strings *to, struct strings *from)
{
	struct strings old = *to;
	*to = *from;
	*from = old;
}

/* Limits the probe to the organization in the join string. It is an error if probe.yml allows only
 * others. */
static int keep_private(struct probe_conf *conf, struct join_state *j, char why[TOKEN_WHY_SIZE])
{
	struct strings *served = &conf->organizations;
	if (!j->organization)
		return 0;
	if (served->n && !strings_have(served, j->organization)) {
		snprintf(why, TOKEN_WHY_SIZE,
			"organizations: '%s' is missing; accepted: the organization that this "
			"probe joined for, or nothing",
			j->organization);
		return -1;
	}
	strings_clear(served);
	strings_add(served, mem_strdup(j->organization));
	return 0;
}

static int complete_from(struct probe_conf *conf, struct join_state *j, char why[TOKEN_WHY_SIZE])
{
	if (!conf->name)
		conf->name = mem_strdup(j->probe);
	if (!conf->coordinator.addresses.n) {
		move_strings(&conf->coordinator.addresses, &j->addresses);
		move_strings(&conf->coordinator.pin, &j->pin);
		if (conf->coordinator.pin.n) /* with pinned keys no CA is needed */
			mem_set(&conf->coordinator.ca, NULL);
		mem_set(&conf->coordinator.name, j->name);
	}
	return strcmp(conf->name, j->probe) == 0 ? keep_private(conf, j, why) : 0;
}

int join_state_complete(struct probe_conf *conf, char why[TOKEN_WHY_SIZE])
{
	struct join_state j;
	int found = join_state_read(conf->state_dir, &j, why);
	if (found == -1)
		return -1;
	if (found != 0) { /* JOINED_ABSENT */
		snprintf(why, TOKEN_WHY_SIZE,
			"name: missing; accepted: the probe's name, or 'quorate-probe join' first");
		return conf->name ? 0 : JOINED_ABSENT;
	}
	int result = complete_from(conf, &j, why);
	schema_clear(&join_state_schema, &j);
	return result;
}

/* ---- new keys of the coordinator */

static int repin(struct probe_conf *conf, struct join_state *j, const struct strings *pins,
	char why[TOKEN_WHY_SIZE])
{
	struct strings *known = &conf->coordinator.pin;
	if (!strings_same(&j->pin, known)) {
		snprintf(why, TOKEN_WHY_SIZE,
			"coordinator.pin is set in probe.yml: put the coordinator's next key there, which 'quorate door show' prints");
		return -1;
	}
	if (strings_count_shared(known, pins) == 0) {
		snprintf(why, TOKEN_WHY_SIZE, "this probe has none of them");
		return -1;
	}
	strings_set(&j->pin, pins);
	if (join_state_write(conf->state_dir, j, why))
		return -1;
	strings_set(known, pins);
	return 0;
}

int join_state_readdress(
	struct probe_conf *conf, const struct strings *addresses, char why[TOKEN_WHY_SIZE])
{
	struct strings *known = &conf->coordinator.addresses;
	struct join_state j;
	if (strings_same(known, addresses))
		return 0;
	int found = join_state_read(conf->state_dir, &j, why);
	if (found)
		return found == JOINED_ABSENT ? 0 : -1;
	int result = 0;
	if (strings_same(&j.addresses, known)) {
		strings_set(&j.addresses, addresses);
		result = join_state_write(conf->state_dir, &j, why);
		if (result == 0)
			strings_set(known, addresses);
	}
	schema_clear(&join_state_schema, &j);
	return result;
}

int join_state_follow(struct probe_conf *conf, const struct strings *addresses,
	const char *only_from, char why[TOKEN_WHY_SIZE])
{
	struct strings *known = &conf->coordinator.addresses;
	struct join_state j;
	int found = join_state_read(conf->state_dir, &j, why), result = 0;
	if (found)
		return found == JOINED_ABSENT ? 0 : -1;
	bool is_stored = strings_same(known, addresses) && strings_same(&j.announced, addresses);
	if (!is_stored && strings_same(&j.addresses, known) &&
		(!only_from || strings_have(&j.announced, only_from))) {
		strings_set(&j.addresses, addresses);
		strings_set(&j.announced, addresses);
		result = join_state_write(conf->state_dir, &j, why);
		if (result == 0)
			strings_set(known, addresses);
	}
	schema_clear(&join_state_schema, &j);
	return result;
}

int join_state_repin(struct probe_conf *conf, const struct strings *pins, char why[TOKEN_WHY_SIZE])
{
	struct join_state j;
	const struct strings *known = &conf->coordinator.pin;
	bool all_known = strings_count_shared(pins, known) == pins->n;
	if (all_known && known->n == pins->n)
		return 0;
	int found = join_state_read(conf->state_dir, &j, why);
	if (found == JOINED_ABSENT)
		/* There is no file; everything is in probe.yml. */
		schema_defaults(&join_state_schema, &j);
	int result = found == -1 ? -1 : repin(conf, &j, pins, why);
	if (found != -1)
		schema_clear(&join_state_schema, &j);
	return all_known ? 0 : result; /* a pin too many, in probe.yml, locks nobody out */
}

/* ---- files */

int private_write(const char *path, const char *text, char why[TOKEN_WHY_SIZE])
{
	char *line = mem_printf("%s\n", text);
	int result = file_replace_text(path, line, 0600, FILE_FOLDER_OWNER);
	if (result == -1)
		snprintf(why, TOKEN_WHY_SIZE, "%s: %s", path, strerror(errno));
	mem_free_secret(line);
	return result;
}
