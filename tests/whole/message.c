// SPDX-License-Identifier: MIT
#include "tests/whole/message.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <string.h>

#define QUEUE_S 8 /* for which the rate limit of a channel may delay a message */

const char *const event_names[] = {
	"opening", "reminder", "update", "trigger", "acknowledged", "closing", "brief", NULL};
const char *const kind_names[] = {
	"down", "slow", "regional", "flapping", "undetermined", "objective", "other", NULL};

int message_second(const char *rfc3339)
{
	int64_t wall_ms;

	return time_parse(rfc3339, &wall_ms) == 0 ? (int)((wall_ms - ORIGIN_WALL_MS) / 1000) : -1;
}

static bool begins(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

static bool line_has(const char *line, const char *words)
{
	const char *found = strstr(line, words);

	return found && found < line + strcspn(line, "\n");
}

/* What follows LABEL, which begins with a line break; "": TEXT has no such row. */
static const char *row(const char *text, const char *label)
{
	const char *found = strstr(text, label);

	return found ? found + strlen(label) : "";
}

static void read_name(struct message *m, const char *text)
{
	snprintf(m->name, sizeof(m->name), "%.*s", (int)strcspn(text, " :\n"), text);
	m->subject = world_find(subject_names, m->name);
}

static int read_webhook(const json_t *body, struct message *m)
{
	const char *type = value_text(body, "type", "");
	int kind = world_find(kind_names, value_text(body, "data.kind", ""));

	m->event = strcmp(type, "alert.opened") == 0         ? EVENT_OPENING
		   : strcmp(type, "alert.reminder") == 0     ? EVENT_REMINDER
		   : strcmp(type, "alert.acknowledged") == 0 ? EVENT_ACKNOWLEDGED
		   : strcmp(type, "alert.closed") == 0       ? EVENT_CLOSING
							     : EVENT_UPDATE;
	m->kind = kind == -1 ? KIND_OTHER : (enum kind)kind;
	m->made_s = message_second(value_text(body, "timestamp", ""));
	m->since_s = message_second(value_text(body, "data.started_at", ""));
	m->unknown = strcmp(value_text(body, "data.severity", ""), "unknown") == 0;
	m->good_news = m->event == EVENT_CLOSING && !value_text(body, "data.closed_because", NULL);
	m->repeated = json_is_true(json_object_get(body, "repeated"));
	read_name(m,
		value_text(body, "data.monitor.name", value_text(body, "data.objective.name", "")));
	snprintf(m->case_id, sizeof(m->case_id), "%s", value_text(body, "data.case", ""));
	return begins(type, "alert.");
}

/* The first phrase that a headline has decides. */
static void read_headline(struct message *m, const char *line)
{
	static const struct {
		const char *words;
		enum kind kind;
		bool good_news;
	} phrases[] = {{"down in some regions", KIND_REGIONAL, false},
		{"works again in all", KIND_REGIONAL, true}, {"has been down", KIND_DOWN, false},
		{"works again", KIND_DOWN, true}, {"has been slow", KIND_SLOW, false},
		{"is fast again", KIND_SLOW, true}, {"between up and down", KIND_FLAPPING, false},
		{"stable again", KIND_FLAPPING, true},
		{"an unknown state", KIND_UNDETERMINED, false},
		{"a known state", KIND_UNDETERMINED, true},
		{"error budget", KIND_OBJECTIVE, false}};

	for (size_t i = 0; i < ARRAY_LEN(phrases) && m->kind == KIND_OTHER; i++) {
		if (line_has(line, phrases[i].words)) {
			m->kind = phrases[i].kind;
			m->good_news |= phrases[i].good_news;
		}
	}
}

static int read_text(const char *text, struct message *m)
{
	static const char *const prefixes[] = {
		"Reminder: ", "Acknowledged", "Changed: ", "Comment: ", NULL};
	const char *line = begins(text, "Subject: ") ? strchr(text, '\n') + 1 : text;
	int prefix = world_find(prefixes, line);

	m->good_news = begins(text, "Subject: [Recovered]");
	read_headline(m, line);
	if (prefix != -1)
		m->event = prefix == 0   ? EVENT_REMINDER
			   : prefix == 1 ? EVENT_ACKNOWLEDGED
					 : EVENT_UPDATE;
	else /* only an alert that is open has a severity */
		m->event = *row(text, "\nSeverity: ") ? EVENT_OPENING : EVENT_CLOSING;
	if (prefix != -1)
		line = strstr(line, ": ") + 2;
	read_name(m, begins(line, "The alert about ") ? line + strlen("The alert about ") : line);
	m->reason = m->event == EVENT_CLOSING ? "" : row(text, "\nReason: ");
	m->unknown = begins(row(text, "\nSeverity: "), "unknown");
	m->repeated = strstr(text, "may have reached you before");
	snprintf(m->case_id, sizeof(m->case_id), "%s", row(text, "\nCase: "));
	return m->case_id[0] != '\0';
}

/* A row of a digest is like "Critical: shop (K7F-2QX), wiki: slow (K7F-3RM)". OUT[0] has what all messages share. */
static int read_digest(const char *text, struct message out[MESSAGES_MAX])
{
	static const struct {
		const char *label;
		enum event event;
		bool good_news;
	} rows[] = {{"\nCritical: ", EVENT_OPENING, false}, {"\nNew: ", EVENT_OPENING, false},
		{"\nChanged: ", EVENT_UPDATE, false}, {"\nOpened and closed: ", EVENT_BRIEF, true},
		{"\nOver: ", EVENT_CLOSING, true},
		{"\nClosed without recovery: ", EVENT_CLOSING, false}};
	static const char *const nouns[] = {": down (", ": slow", ": down in some", ": flapping",
		": unknown state", ": error budget", ": ", NULL};
	const struct message shared = out[0];
	int n = 0;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		for (const char *item = row(text, rows[i].label); line_has(item, "(");) {
			struct message *m = &out[n];
			ensure(n++ < MESSAGES_MAX);
			*m = shared;
			m->event = rows[i].event;
			m->good_news = rows[i].good_news;
			m->repeated = strstr(text, "may have reached you before");
			read_name(m, item);
			int noun = world_find(nouns, item + strlen(m->name));
			m->kind = noun == -1 ? KIND_DOWN : (enum kind)noun;
			snprintf(m->case_id, sizeof(m->case_id), "%s", strchr(item, '(') + 1);
			item = strchr(item, ')') + 1;
			item += strspn(item, ", ");
		}
	}
	return n;
}

static int read_pager(const json_t *body, struct message *m)
{
	const char *action = value_text(body, "event_action", "");
	const char *link =
		value_text(json_array_get(json_object_get(body, "links"), 0), "href", "");

	(void)read_text(value_text(body, "payload.custom_details.text", ""), m);
	m->event = strcmp(action, "trigger") == 0   ? EVENT_TRIGGER
		   : strcmp(action, "resolve") == 0 ? EVENT_CLOSING
						    : EVENT_ACKNOWLEDGED;
	m->repeated = true; /* PagerDuty ignores repeated events, so they have no mark */
	snprintf(m->case_id, sizeof(m->case_id), "%s", row(link, "/alerts/"));
	return m->case_id[0] != '\0';
}

int message_read(const json_t *entry, struct message out[MESSAGES_MAX])
{
	const json_t *body = json_object_get(entry, "body");
	const char *text = value_text(body, "text", "");
	enum recipient to = (enum recipient)value_int(entry, "to", 0);
	int at_s = (int)(value_int(entry, "at_ms", 0) / 1000);

	*out = (struct message){.to = to,
		.at_s = at_s,
		.made_s = at_s - QUEUE_S - (to == TO_CHAT ? DIGEST_S : 0),
		.kind = KIND_OTHER,
		.reason = "",
		.since_s = -1};
	if (to == TO_PAGER)
		return read_pager(body, out);
	if (to > TO_PAGER)
		return read_webhook(body, out);
	return *row(text, "\nCase: ") ? read_text(text, out) : read_digest(text, out);
}
