// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/fill.h"

#include "proto/base/dump.h"
#include "proto/base/html.h"
#include "proto/base/member.h"
#include "proto/base/nearest.h"
#include "coordinator/messages/notification.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "proto/percent.h"

#include <stdlib.h>
#include <string.h>

#define ESCAPED_MAX 6 /* the most bytes that one byte becomes when it is escaped */
#define LABEL       "label."

struct facts {
	const char *id;
	const struct notification *notification;
	struct notification *owned; /* NULL: the notification is borrowed */
	const json_t *page;         /* NULL: the receiver is no pager */
	char *text;                 /* the whole notification */
	size_t left_bytes;          /* for values that are filled in */
};

/* ---- names */

/* quorate-coordinator(8) lists them; tests/unit/fill_test.c compares both. */
const char *const fill_names[] = {"headline", "text", "id", "type", "time", "case", "kind",
	"severity", "state", "monitor", "target", "service", "memo", "probe", "organization",
	"reason", "reason_code", "since", "ended", "url", "message", NULL};
const char *const fill_page_names[] = {"action", "key", "title", NULL};

/* The paths of most values in the message, in the order of fill_names. */
static const char *const paths[] = {NULL, NULL, NULL, "type", "timestamp", "data.case", "data.kind",
	"data.severity", "data.state", "data.monitor.name", "data.monitor.target",
	"data.monitor.service", "data.monitor.memo", "data.probe.name", "data.organization",
	"data.reason.text", "data.reason.code", "data.started_at", "data.ended_at", "data.url",
	NULL};
static_assert(ARRAY_LEN(paths) + 1 == ARRAY_LEN(fill_names), "each name has a place");

struct facts *facts_new_for_page(
	const char *id, const struct notification *notification, const json_t *page)
{
	struct facts *facts = mem_alloc(sizeof(*facts));
	*facts = (struct facts){.id = id,
		.notification = notification,
		.page = page,
		.text = notification_text(notification),
		.left_bytes = FILL_MAX_BYTES};
	return facts;
}

struct facts *facts_new(const char *id, json_t *message)
{
	struct notification *notification = notification_of(message, &notification_for_programs);
	ensure(notification);          /* operators may see everything */
	notification->repeated = NULL; /* the receiver knows this from the id */
	struct facts *facts = facts_new_for_page(id, notification, NULL);
	facts->owned = notification;
	return facts;
}

void facts_free(struct facts *facts)
{
	free(facts->text);
	notification_free(facts->owned);
	free(facts);
}

/* The value of NAME as text; the caller frees it. A value that the message lacks is "". */
static char *value_of(struct facts *facts, const char *name)
{
	if (strncmp(name, LABEL, strlen(LABEL)) == 0) {
		const json_t *labels = json_object_get(
			json_object_get(facts->notification->message, "data"), "labels");
		const char *value =
			json_string_value(json_object_get(labels, name + strlen(LABEL)));
		return mem_strdup(value ? value : "");
	}
	if (name_index(fill_page_names, name, -1) != -1)
		return mem_strdup(member_text_or_empty(facts->page, name));
	if (strcmp(name, "headline") == 0)
		return mem_strdup(facts->notification->headline);
	if (strcmp(name, "text") == 0)
		return mem_strdup(facts->text);
	if (strcmp(name, "id") == 0)
		return mem_strdup(facts->id);
	const json_t *message = facts->notification->message;
	const char *absent =
		strcmp(name, "ended") == 0 ? value_text(message, "data.closed_at", "") : "";
	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		if (paths[i] && strcmp(name, fill_names[i]) == 0)
			return mem_strdup(value_text(message, paths[i], absent));
	return dump_json(message, JSON_COMPACT); /* "message" */
}

/* ---- escaping */

/* Whether there is room for N more bytes of values. */
static bool has_room(struct facts *facts, size_t n)
{
	if (n > facts->left_bytes)
		return false;
	facts->left_bytes -= n;
	return true;
}

/* Frees VALUE. */
static void add_value(struct buf *out, char *value, enum fill_place place)
{
	if (place == FILL_HEADER)
		utf8_replace_controls(value, ' ');
	if (place == FILL_FORM) {
		char *plain = value;

		value = percent_encode(plain);
		free(plain);
	}
	if (place == FILL_TEXT || place == FILL_HEADER || place == FILL_FORM)
		ensure(buf_add(out, value, strlen(value)) == 0);
	if (place == FILL_MARKUP)
		ensure(html_escape(out, value, HTML_APOSTROPHES) == 0);
	free(value);
}

/* ---- templates */

/*
 * The next name in *TEMPLATE, without its braces and the blanks beside them; the caller frees it.
 * *BEFORE: the length of the text before it. *TEMPLATE becomes what follows. NULL: there is no
 * further name.
 */
static char *next_name(const char **template, size_t *before)
{
	const char *from = strstr(*template, "{{"), *to = from ? strstr(from, "}}") : NULL;
	if (!to)
		return NULL;
	*before = (size_t)(from - *template);
	*template = to + 2;
	from += 2;
	while (from < to && *from == ' ')
		from++;
	while (to > from && to[-1] == ' ')
		to--;
	return mem_printf("%.*s", (int)(to - from), from);
}

char *fill_text(const char *template, struct facts *facts, enum fill_place place)
{
	struct buf out;
	size_t before;
	buf_init(&out, strlen(template) + (size_t)ESCAPED_MAX * FILL_MAX_BYTES);
	for (const char *at = template;; at = template) {
		char *name = next_name(&template, &before);
		if (!name)
			break;
		ensure(buf_add(&out, at, before) == 0);
		char *value = value_of(facts, name);
		if (has_room(facts, strlen(value)))
			add_value(&out, value, place);
		else
			free(value);
		free(name);
	}
	ensure(buf_printf(&out, "%s", template) == 0);
	return buf_take(&out);
}

static json_t *fill_string(const char *template, struct facts *facts)
{
	if (strcmp(template, "{{message}}") == 0 &&
		has_room(facts, json_dumpb(facts->notification->message, NULL, 0, JSON_COMPACT)))
		return json_incref(facts->notification->message);
	char *text = fill_text(template, facts, FILL_TEXT);
	json_t *out = json_string(text);
	ensure(out);
	free(text);
	return out;
}

json_t *fill_json(const json_t *template, struct facts *facts)
{
	json_t *out, *value;
	const char *name;
	size_t i;
	if (json_is_string(template))
		return fill_string(json_string_value(template), facts);
	if (json_is_array(template)) {
		out = json_array();
		json_array_foreach ((json_t *)(uintptr_t) template, i, value)
			json_array_append_new(out, fill_json(value, facts));
		return out;
	}
	if (!json_is_object(template))
		return json_incref((json_t *)(uintptr_t) template);
	out = json_object();
	json_object_foreach ((json_t *)(uintptr_t) template, name, value)
		json_object_set_new(out, name, fill_json(value, facts));
	return out;
}

/* ---- validation */

static bool is_known(const char *name)
{
	if (strncmp(name, LABEL, strlen(LABEL)) == 0)
		return name[strlen(LABEL)] != '\0';
	return name_index(fill_names, name, -1) != -1;
}

bool fill_uses(const char *template, const char *name)
{
	bool found = false;
	size_t before;
	for (char *next; !found && (next = next_name(&template, &before)); free(next))
		found = strcmp(next, name) == 0;
	return found;
}

int fill_check(const char *template, bool is_pager, char why[FILL_WHY_SIZE])
{
	char hint[HINT_SIZE], *name;
	size_t before;
	while ((name = next_name(&template, &before))) {
		bool is_of_page = name_index(fill_page_names, name, -1) != -1;
		bool known = is_of_page ? is_pager : is_known(name);
		if (!known && is_of_page)
			snprintf(why, FILL_WHY_SIZE, "{{%s}} needs format: pager", name);
		else if (!known)
			snprintf(why, FILL_WHY_SIZE,
				"{{%.40s}} is not known%s; quorate-coordinator(8) lists the names",
				name,
				nearest_hint(
					nearest_name(name, fill_names, ARRAY_LEN(fill_names) - 1),
					hint));
		free(name);
		if (!known)
			return -1;
	}
	if (!strstr(template, "{{"))
		return 0;
	snprintf(why, FILL_WHY_SIZE, "'{{' has no closing '}}'");
	return -1;
}
