// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_diagnosis.h"

#include "coordinator/explain/alert_paths.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/change_words.h"
#include "coordinator/explain/host_findings.h"
#include "coordinator/explain/paths.h"
#include "coordinator/explain/stop_words.h"
#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/notification_hosts.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

#define CHANGES_SHOWN 2

static bool is_japanese(const struct notification *n)
{
	return n->language == NOTIFICATION_JAPANESE;
}

/* Takes ownership of TEXT, which may be NULL. */
static void add_optional_row(struct notification *n, enum notification_label label, char *text)
{
	if (!n->is_short && text && *text) {
		notification_add_row(n, label, text);
		n->row[n->n - 1].is_optional = true;
	}
	free(text);
}

/* ---- what changed */

static char *list_changes(const struct notification *n, const json_t *changes)
{
	char *list = mem_strdup("");

	for (size_t i = 0; i < json_array_size(changes) && i < CHANGES_SHOWN; i++) {
		const json_t *change = json_array_get(changes, i);
		char *words = change_words(change, n->language);
		long long alerts = value_int(change, "alerts", 0), of = value_int(change, "of", 0);
		if (words)
			mem_append(&list, "%s%s",
				!*list           ? ""
				: is_japanese(n) ? "、"
						 : "; ",
				words);
		if (words && of > 1)
			mem_append(&list,
				is_japanese(n) ? "（%lld件／%lld件）" : " (%lld of %lld alerts)",
				alerts, of);
		free(words);
	}
	return list;
}

/* The reason of a regional alert only names its regions, so this takes the error from their
 * votes. */
static char *regional_error(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	struct alert_reason error = {.code = alert->reason.code};
	enum reason reason = error.code ? reason_find(error.code) : REASON_COUNT;

	if (alert->kind != ALERT_REGIONAL || reason == REASON_COUNT ||
		reason_class(reason) != REASON_CLASS_DOWN)
		return NULL;
	json_t *votes = json_block_load(&alert->votes), *vote;
	size_t i;

	json_array_foreach (votes, i, vote)
		if (!error.text && text_same(member_text(vote, "reason"), error.code))
			error.text = mem_strdup(member_text(vote, "detail"));
	json_decref(votes);
	char *text = is_japanese(n) ? audience_reason_only_japanese(&error, NULL)
				    : mem_strdup(error.text ? error.text : reason_text_en(reason));

	free(error.text);
	return text;
}

static bool has_traced_region_recovered(const struct alert *alert, const json_t *paths)
{
	json_t *regions = json_block_load(&alert->regions), *name;
	bool has_recovered = false;
	size_t i;

	json_array_foreach (json_object_get(regions, "working"), i, name)
		has_recovered |= json_equal(name, value_at(paths, "failing.region")) ||
				 json_equal(name, value_at(paths, "also_failing.region"));
	json_decref(regions);
	return has_recovered;
}

/* The traces are from the start of the outage, and do not describe another error, or other
 * regions. */
char *notification_path_end(
	const struct alert *alert, const char *known, enum notification_language language)
{
	if (!alert->paths.text || !alert->reason.code ||
		!paths_can_locate(reason_find(alert->reason.code)))
		return NULL;
	json_t *paths = alert_paths_load(alert);
	char *words = has_traced_region_recovered(alert, paths)
			      ? NULL
			      : stop_words(paths, known, language);

	json_decref(paths);
	return words;
}

/* Takes ownership of WORDS, which may be NULL. ALERTS OF a digest have them; 0: it is one alert. */
static void add_path_end(struct notification *n, char *words, long long alerts, long long of)
{
	if (!words)
		return;
	/* The fault may have moved since, while the error has stayed the same. */
	mem_append(
		&words, "%s", is_japanese(n) ? "（障害の発生時" : " (at the start of the outage");
	/* The other alerts may only have been traced later, or from other regions. */
	if (alerts < of)
		mem_append(&words,
			is_japanese(n) ? "、少なくとも%lld件／%lld件"
				       : "; at least %lld of %lld alerts",
			alerts, of);
	else if (of > 1)
		mem_append(&words, is_japanese(n) ? "、%lld件／%lld件" : "; %lld of %lld alerts",
			alerts, of);
	mem_append(&words, "%s", is_japanese(n) ? "）" : ")");
	add_optional_row(n, LABEL_PATH, words);
}

void notification_add_shared_findings(struct notification *n)
{
	const json_t *path = json_object_get(n->event.data, "path");

	add_optional_row(
		n, LABEL_CHANGES, list_changes(n, json_object_get(n->event.data, "changes")));
	add_path_end(n, mem_strdup(member_text(path, is_japanese(n) ? "ja" : "words")),
		value_int(path, "alerts", 0), value_int(path, "of", 0));
}

/* The address that has failed, if its name has others too, and no row has named it yet. */
static char *describe_address(const struct notification *n, const json_t *observed)
{
	const char *address = member_text(observed, "address");
	long long count = value_int(observed, "address_count", 0);

	if (!address || count < 2)
		return NULL;
	for (size_t i = 0; i < n->n; i++)
		if (strstr(n->row[i].text, address))
			return NULL;
	return mem_printf(is_japanese(n) ? "%s（この名前のアドレスは%lld個）"
					 : "%s (the name has %lld addresses)",
		address, count);
}

/* Where the connections of ALERT stop. With several hosts, the words begin with the traced one. */
static char *describe_path_end(const struct notification *n, const json_t *observed)
{
	const struct alert *alert = &n->event.alert;
	char *words = notification_path_end(alert, member_text(observed, "address"), n->language);
	json_t *paths = words ? json_block_load(&alert->paths) : NULL;
	const char *host = member_text(
		host_at_address(observed, value_text(paths, "failing.address", "")), "host");
	char *text = host ? mem_printf("%s: %s", host, words) : mem_strdup(words);

	json_decref(paths);
	free(words);
	return text;
}

void notification_add_findings(struct notification *n)
{
	const struct alert *alert = &n->event.alert;
	json_t *changes = json_block_load(&alert->changes),
	       *observed = json_block_load(&alert->observed);

	add_optional_row(n, LABEL_HOSTS, notification_hosts_list(alert, n->language));
	add_optional_row(n, LABEL_ERROR, regional_error(n));
	add_optional_row(n, LABEL_PAGE_TITLE, mem_strdup(member_text(observed, "title")));
	add_optional_row(n, LABEL_ADDRESS, describe_address(n, observed));
	add_optional_row(n, LABEL_CHANGES, list_changes(n, changes));
	add_path_end(n, describe_path_end(n, observed), 0, 0);
	json_decref(observed);
	json_decref(changes);
}

/* ---- regions */

static char *list_regions(const struct alert *alert, const char *member)
{
	json_t *regions = json_block_load(&alert->regions), *name;
	size_t i;

	if (!regions)
		return NULL;
	char *list = mem_strdup("");

	json_array_foreach (json_object_get(regions, member), i, name)
		if (json_is_string(name))
			mem_append(&list, "%s%s", *list ? ", " : "", json_string_value(name));
	json_decref(regions);
	return list;
}

char *notification_failing_regions(const struct alert *alert)
{
	return list_regions(alert, "failing");
}

size_t notification_count_failing_regions(const struct alert *alert)
{
	json_t *regions = json_block_load(&alert->regions);
	size_t count = json_array_size(json_object_get(regions, "failing"));

	json_decref(regions);
	return count;
}

void notification_add_other_regions(struct notification *n)
{
	add_optional_row(n, LABEL_WORKING, list_regions(&n->event.alert, "working"));
	add_optional_row(n, LABEL_PENDING, list_regions(&n->event.alert, "pending"));
}

/* ---- the response */

char *notification_response_headers(const struct notification *n)
{
	json_t *observed =
		       notification_is_closed(n) ? NULL : json_block_load(&n->event.alert.observed),
	       *header;
	char *list = mem_strdup("");
	size_t i;

	json_array_foreach (json_object_get(observed, "response_headers"), i, header)
		mem_append(&list, "%s%s: %s", *list ? "; " : "",
			member_text_or_empty(header, "name"),
			member_text_or_empty(header, "value"));
	json_decref(observed);
	return list;
}
