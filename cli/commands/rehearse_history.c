// SPDX-License-Identifier: MIT
#include "cli/commands/rehearse_history.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* The failure domain is of the level that MONITOR uses. PROBE is NULL if it is not registered any
 * more. */
static void describe(struct played_probe *p, const json_t *monitor, const json_t *probe)
{
	const char *level = value_text(monitor, "domain", "region");
	const char *domain = p->region[0] && strcmp(level, "probe") != 0 ? p->region : p->name;
	struct id id;

	if (strcmp(level, "provider") == 0)
		domain = value_text(probe, "provider", domain);
	p->domain = hash_text(domain);
	p->hash =
		id_parse(value_text(probe, "id", ""), &id) == 0 ? id_hash(&id) : hash_text(p->name);
}

static char *page_path(
	const json_t *monitor, int64_t from_wall_ms, int64_t to_wall_ms, const char *cursor)
{
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];
	char *path = client_path("/api/v1/monitors/%s/results?from=%s&to=%s&limit=500",
		value_text(monitor, "id", ""), time_format(from_wall_ms, from),
		time_format(to_wall_ms, to));

	if (cursor)
		mem_append(&path, "&cursor=%s", cursor);
	return path;
}

int64_t history_fetch(struct client *client, const json_t *monitor, const json_t *probes,
	int64_t from_wall_ms, int64_t to_wall_ms, struct played_votes *h)
{
	char *cursor = NULL;
	json_t *page, *result;
	int64_t late = 0, started_ms;
	size_t i;

	do {
		char *path = page_path(monitor, from_wall_ms, to_wall_ms, cursor);
		int status = client_call(client, "GET", path, NULL, &page);
		free(path);
		mem_set(&cursor, NULL);
		if (status == -1)
			return -1;
		json_array_foreach (value_at(page, "items"), i, result) {
			if (json_is_true(value_at(result, "late")))
				late++;
			else if (time_parse(value_text(result, "started_at", ""), &started_ms) == 0)
				played_votes_add(
					h, value_text(result, "probe", "?"), started_ms, result);
		}
		mem_set(&cursor, json_string_value(value_at(page, "next_cursor")));
		json_decref(page);
	} while (cursor);
	for (i = 0; i < h->n_probes; i++)
		describe(&h->probes[i], monitor, item_with(probes, "name", h->probes[i].name));
	return late;
}

int64_t history_set_limits(
	struct client *client, struct played_votes *h, const struct id *id, const struct monitor *m)
{
	char text[ID_TEXT_SIZE], at[TIME_TEXT_SIZE];
	int64_t limited = 0, until_ms;
	json_t *times;

	for (size_t i = 0; i < h->n;) {
		char *path = client_path("/api/v1/monitors/%s/usual-times?at=%s",
			id_format(id, text), time_format(h->votes[i].ended_at_ms, at));
		int status = client_call(client, "GET", path, NULL, &times);

		free(path);
		if (status == -1)
			return -1;
		if (time_parse(value_text(times, "valid_until", ""), &until_ms) == -1)
			until_ms = INT64_MAX;
		i = played_votes_set_limits(h, m, i, value_at(times, "regions"), until_ms);
		json_decref(times);
	}
	for (size_t i = 0; i < h->n; i++)
		limited += h->votes[i].sample.limit_us >= 0;
	return limited;
}

int history_fetch_days(struct client *client, const struct id *id, int64_t from_wall_ms,
	int64_t to_wall_ms, json_t **out)
{
	char text[ID_TEXT_SIZE], from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];
	int64_t first_ms = from_wall_ms - from_wall_ms % DAY_MS - FORECAST_DAYS * DAY_MS;
	char *path = client_path("/api/v1/monitors/%s/history?from=%s&to=%s&step=1d",
		id_format(id, text), time_format(first_ms, from), time_format(to_wall_ms, to));
	int status = client_call(client, "GET", path, NULL, out);

	free(path);
	return status;
}
