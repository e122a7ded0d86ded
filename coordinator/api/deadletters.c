// SPDX-License-Identifier: MIT
/*
 * Messages that no channel could deliver. The operator lists them, and has them sent again or
 * removed. And what became of the messages about one alert.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/receivers/customer_guard.h"
#include "coordinator/api/person_names.h"
#include "coordinator/store/deliveries.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* The times of the store are numbers; people want to read them. */
static json_t *letter_json(const struct api_request *r, const json_t *letter)
{
	json_t *out = json_copy((json_t *)(uintptr_t)letter);
	json_t *body = api_hides_keys(r) ? json_loads(member_text_or_empty(letter, "body"), 0, NULL)
					 : NULL;
	char *text = body ? json_text(api_about_alerts(r, body), JSON_COMPACT) : NULL;

	if (text)
		json_object_set_new(out, "body", json_string(text));
	free(text);
	json_object_set_new(out, "created_at", json_time(member_int(letter, "created_wall_ms")));
	return out;
}

/* A cursor is "SEQUENCE~KEY", so that it stays valid when its dead letter is removed. */
static char *cursor_of(const json_t *letter)
{
	return mem_printf("%" JSON_INTEGER_FORMAT "~%s", member_int(letter, "sequence"),
		member_text(letter, "key"));
}

/* Any other text counts as a key, before all sequence numbers. */
static void read_cursor(const char *text, struct dead_filter *f)
{
	size_t digits = text ? strspn(text, "0123456789") : 0;

	f->after = text;
	if (digits > 0 && text[digits] == '~') {
		f->after_sequence = strtoll(text, NULL, 10);
		f->after = text + digits + 1;
	}
}

/* Adds to each of LETTERS the monitor and the case that its body shows. Returns LETTERS. */
static json_t *with_alerts(json_t *letters)
{
	json_t *letter;
	size_t i;

	json_array_foreach (letters, i, letter) {
		json_t *body = json_loads(member_text_or_empty(letter, "body"), 0, nullptr),
		       *alert = json_object_get(body, "data");

		json_object_update_new(
			letter, json_pack("{s:s*, s:s*}", "monitor",
					member_text(json_object_get(alert, "monitor"), "name"),
					"case", member_text(alert, "case")));
		json_decref(body);
	}
	return letters;
}

/* The answer has one dead letter more than was asked for, if there is a next page. */
static void dead_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	size_t limit = (size_t)(intptr_t)r->context, i;
	json_t *items, *letter;
	char *cursor = NULL;

	if (!require_rows(r, list))
		return;
	items = json_array();
	json_array_foreach (list, i, letter)
		if (i < limit)
			json_array_append_new(items, letter_json(r, letter));
	if (json_array_size(list) > limit)
		cursor = cursor_of(json_array_get(list, limit - 1));
	reply_list(r, person_names_of_channels(r, with_alerts(items)), cursor);
	free(cursor);
}

static void handle_deadletters(struct api_request *r)
{
	struct dead_filter f = {.channel = api_query(r, "channel")};
	int64_t limit;

	if (!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit))
		return;
	read_cursor(api_query(r, "cursor"), &f);
	f.limit = (int)limit + 1;
	r->context = (void *)(intptr_t)limit;
	store_query_dead(r->coordinator->store, &f, dead_cb, r);
}

/* ---- sent again, or removed */

static void treated_cb(void *arg, enum store_error error, int64_t n)
{
	struct api_request *r = arg;

	if (error != STORE_OK)
		reply_store_error(r);
	else if (n == 0 && r->context)
		api_refuse(r, 404, "not-found",
			"no existing channel has a dead letter with this key; 'quorate "
			"deadletter list' shows them");
	else
		api_reply_json(r, 200, json_pack("{s:I}", "messages", (json_int_t)n));
}

static void treat(struct api_request *r, enum dead_verb verb)
{
	struct dead_choice choice = {api_query(r, "channel"), api_query(r, "key")};

	if (!choice.channel == !choice.key) {
		api_refuse(r, 400, "bad-query",
			"one of the query parameters channel and key is required");
		return;
	}
	r->context = (void *)(intptr_t)(choice.key != NULL);
	if (!notify_treat_dead(r->coordinator->notify, verb, &choice, treated_cb, r))
		api_refuse(r, 409, "busy",
			"other dead letters are being resent or removed; try again in a few "
			"seconds");
}

static void handle_deadletters_send(struct api_request *r)
{
	const char *channel = api_query(r, "channel");

	if (channel && !notify_has_channel(r->coordinator->notify, channel))
		api_refuse(r, 404, "not-found",
			"no channel of coordinator.yml has this name; if it was renamed, the new "
			"one needs the key 'formerly'");
	else
		treat(r, DEAD_SEND);
}

static void handle_deadletters_remove(struct api_request *r)
{
	treat(r, DEAD_REMOVE);
}

/* ---- what became of the messages about an alert */

#define SHOWN_MAX 500

static const char *const state_words[] = {[OUTBOX_PENDING] = "waiting",
	[OUTBOX_SENT] = "delivered",
	[OUTBOX_DEAD] = "given up",
	[OUTBOX_CLAIMED] = "sending"};

struct search {
	const char *channel, *trouble;
};

static void compare_channel(void *arg, const struct channel_facts *facts)
{
	struct search *search = arg;
	if (strcmp(facts->name, search->channel) == 0)
		search->trouble = facts->trouble;
}

/* Why the message ROW is not delivered: what its last attempt led to, or what is wrong with its channel. */
static const char *problem_of(const struct api_request *r, const json_t *row)
{
	const char *error = member_text(row, "last_error");
	struct search search = {.channel = member_text(row, "channel")};
	if (!error && member_int(row, "state") == OUTBOX_PENDING)
		notify_each_channel(r->coordinator->notify, compare_channel, &search);
	if (!error)
		error = search.trouble;
	if (error && guard_hides_channel(r->coordinator->registry, caller_scope(r), search.channel))
		return GUARD_HIDDEN_ERROR;
	return error;
}

static json_t *delivery_json(const struct api_request *r, const json_t *row)
{
	bool confirmed = member_int(row, "state") == OUTBOX_SENT &&
			 notify_is_confirmed(member_text(row, "last_error"));
	bool withdrawn = notify_is_withdrawn(member_text(row, "last_error"));
	bool is_plain = confirmed || (withdrawn && member_text(row, "last_error")[0] == '[');
	return json_pack("{s:O, s:O, s:o, s:s, s:b, s:b, s:O, s:s?}", "channel",
		json_object_get(row, "channel"), "event", json_object_get(row, "type"), "at",
		json_time(member_int(row, "created_wall_ms")), "state",
		withdrawn ? "withdrawn" : state_words[member_int(row, "state")], "confirmed",
		confirmed, "woke", member_is_true(row, "woke"), "attempts",
		json_object_get(row, "attempts"), "error", is_plain ? NULL : problem_of(r, row));
}

/* An organization sees its own channels only. */
static void deliveries_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	json_t *items, *row;
	size_t i;
	if (!require_rows(r, list))
		return;
	items = json_array();
	json_array_foreach (list, i, row)
		if (registry_owns_named(caller_scope(r), member_text(row, "channel"), NULL))
			json_array_append_new(items, delivery_json(r, row));
	reply_list(r, person_names_of_channels(r, items), NULL);
}

static void alert_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const json_t *alert = alert_found(r, list);
	struct id id;

	if (alert && id_parse(member_text_or_empty(alert, "id"), &id) == 0)
		store_query_deliveries(r->coordinator->store, &id, SHOWN_MAX, deliveries_cb, r);
	else if (alert)
		reply_not_found(r, "alert");
}

static void handle_alert_deliveries(struct api_request *r)
{
	alert_fetch(r, alert_cb);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/alerts/{alert}/deliveries", "listDeliveries", ROLE_VIEWER, handle_alert_deliveries,
		.by_organization = true, .gives = "[delivery]", .statuses = "503", .tag = "alerts",
		.summary = "The delivery status of the notifications about an alert, oldest first."},
	{"GET", API_V1 "/deadletters", "listDeadLetters", ROLE_VIEWER, handle_deadletters, .query = "limit cursor channel",
		.gives = "[deadletter]", .statuses = "503",
		.summary = "Notifications that could not be delivered (dead letters), newest first."},
	{"POST", API_V1 "/deadletters/send", "sendDeadLetters", ROLE_EDITOR, handle_deadletters_send, .query = "channel key",
		.gives = "deadletter_count", .statuses = "404 409 503",
		.summary = "Resends the dead letters of a channel, or the one with a key; each keeps its webhook-id."},
	{"DELETE", API_V1 "/deadletters", "deleteDeadLetters", ROLE_EDITOR, handle_deadletters_remove, .query = "channel key",
		.gives = "deadletter_count", .statuses = "404 409 503",
		.summary = "Removes the dead letters of a channel, or the one with a key."},
	{0},
};
// clang-format on
const struct api_resource deadletters_resource = {"deadletters", routes};
