// SPDX-License-Identifier: MIT
/* Sends the monitors of a source to the coordinator: in parts, and only those that are new or have
 * changed. */
#include "cli/discover/discover.h"

#include "proto/base/dump.h"
#include "proto/base/text.h"
#include "quorate/id.h"

#include <stdlib.h>
#include <string.h>

#define PART_MONITORS 500 /* per request, so that requests of other clients are served in between */
#define PART_BYTES    (2 << 20)
#define RESENDS_MAX   5 /* how often a part is resent without its rejected monitors */

/* ---- what the coordinator has already accepted */

static json_int_t digest_of(const json_t *monitor)
{
	char *text = dump_json(monitor, JSON_COMPACT | JSON_SORT_KEYS);
	uint64_t digest = hash_text(text ? text : "");

	free(text);
	return (json_int_t)digest;
}

static bool was_sent(const struct scan *scan, const json_t *monitor)
{
	const json_t *digest =
		json_object_get(scan->source->sent, value_text(monitor, "external_id", ""));

	return digest && json_integer_value(digest) == digest_of(monitor);
}

static void remember_sent(struct scan *scan, const json_t *monitor)
{
	if (!scan->source->sent)
		scan->source->sent = json_object();
	json_object_set_new(scan->source->sent, value_text(monitor, "external_id", ""),
		json_integer(digest_of(monitor)));
}

void scan_forget_sent(struct watched_source *source)
{
	json_decref(source->sent);
	source->sent = NULL;
}

/* ---- in parts */

static void count_item(struct scan *scan, const json_t *item)
{
	const char *kind = value_text(item, "kind", ""), *name = value_text(item, "name", "?");

	if (strcmp(kind, "create") == 0) {
		scan->counts->created++;
		scan_print_change(scan, STYLE_GOOD, "+ create     ", name);
	} else if (strcmp(kind, "update") == 0) {
		scan->counts->updated++;
		scan_print_change(scan, STYLE_WARNING, "~ update     ", name);
	}
}

/* Removes the monitors that the coordinator has rejected from PART. Returns false if the errors
 * name no monitor. */
static bool drop_rejected(struct scan *scan, json_t *part, const json_t *response)
{
	const json_t *errors = value_at(response, "errors"), *error;
	size_t i, before = json_array_size(part), last = SIZE_MAX;

	/* From the end, so that the numbers of the others stay valid; the errors are in order. */
	for (i = json_array_size(errors); i-- > 0;) {
		const char *path = value_text(error = json_array_get(errors, i), "path", "");
		size_t at =
			strncmp(path, "monitors[", 9) == 0 ? strtoul(path + 9, NULL, 10) : SIZE_MAX;

		if (at >= json_array_size(part) || at >= last)
			continue;
		scan_reject_target(scan, value_text(json_array_get(part, at), "name", "?"),
			value_text(error, "message", "?"));
		json_array_remove(part, at);
		last = at;
	}
	return json_array_size(part) < before;
}

/* Applies PART. Rejected monitors are left out, so that one invalid target does not block the
 * others. */
static int apply_part(struct scan *scan, json_t *part, char why[DISCOVER_WHY_SIZE])
{
	json_t *body = json_pack("{s:O, s:s, s:b, s:b}", "monitors", part, "source", scan->name,
		"own_only", 1, "dry_run", scan->options->dry_run);
	const json_t *item;
	json_t *response = NULL;
	int status = 0;
	size_t i;

	for (int tries = 0; json_array_size(part) > 0; tries++) {
		status = discover_client_request(
			scan->options->api, "POST", "/api/v1/apply", body, &response, why);
		if (status != 422 || !drop_rejected(scan, part, response))
			break;
		/* Something is wrong with all of them, for example a region that does not exist. */
		if (tries == RESENDS_MAX) {
			scan->mostly_rejected = true;
			reader_fail(why,
				"the coordinator rejected too many monitors; the others were not sent");
			break;
		}
		json_decref(response);
		response = NULL;
	}
	json_array_foreach (value_at(status == 200 ? response : NULL, "items"), i, item)
		count_item(scan, item);
	json_array_foreach (part, i, item)
		if (status == 200 && !scan->options->dry_run)
			remember_sent(scan, item);
	json_decref(response);
	json_decref(body);
	return status == 200 || json_array_size(part) == 0 ? 0 : -1;
}

/* The monitor as it is sent: a known one keeps the external_id that it has. */
static void keep_external_id(json_t *monitor, const struct known_monitor *known)
{
	if (known && known->external_id)
		json_object_set_new(monitor, "external_id", json_string(known->external_id));
}

int scan_apply(struct scan *scan, char why[DISCOVER_WHY_SIZE])
{
	json_t *part = json_array();
	size_t size_bytes = 0;
	int result = 0;

	for (size_t i = 0; i < scan->made.n && result == 0; i++) {
		json_t *monitor = scan->made.item[i].monitor;
		const struct known_monitor *known = scan->wanted[i].known;

		keep_external_id(monitor, known);
		if (scan->made.item[i].valid &&
			(!known || known->missing || !was_sent(scan, monitor))) {
			json_array_append(part, monitor);
			size_bytes += json_dumpb(monitor, NULL, 0, JSON_COMPACT);
		}
		if (json_array_size(part) < PART_MONITORS && size_bytes < PART_BYTES)
			continue;
		result = apply_part(scan, part, why);
		json_array_clear(part);
		size_bytes = 0;
	}
	if (result == 0 && json_array_size(part) > 0)
		result = apply_part(scan, part, why);
	json_decref(part);
	return result;
}
