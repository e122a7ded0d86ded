// SPDX-License-Identifier: MIT
#include "tests/whole/message.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <string.h>

#define QUEUE_S 8 /* for which the rate limit of a channel may delay a message */

const char *const event_names[] = {
	"opening", "reminder", "update", "trigger", "acknowledged", "closing", "brief", NULL};

int message_second(const char *rfc3339)
{
	int64_t wall_ms;

	return time_parse(rfc3339, &wall_ms) == 0 ? (int)((wall_ms - world_origin_wall_ms()) / 1000)
						  : -1;
}

static bool begins(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* TEXT without START, if it has that. */
static const char *after(const char *text, const char *start)
{
	return begins(text, start) ? text + strlen(start) : text;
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
	snprintf(m->name, sizeof(m->name), "%.*s", (int)strcspn(text, " :'\n"), text);
	m->subject = m->kind == KIND_PROBE ? FLEET : world_find(subject_names, m->name);
}

static void read_severity(struct message *m, const char *text)
{
	m->unknown = begins(text, "unknown");
	m->severity = begins(text, "critical")  ? LEVEL_CRITICAL
		      : begins(text, "warning") ? LEVEL_WARNING
						: LEVEL_NONE;
}

/* A headline ends like "since 2026-01-05 10:02:15 UTC", or like "after 3m 18s". */
static void read_times(struct message *m, const char *line)
{
	char day[11], time[9], rfc3339[TIME_TEXT_SIZE], unit;
	const char *lasted = line_has(line, ", after ") ? row(line, ", after ") : "";
	int minutes, seconds;

	if (line_has(line, " since ") && sscanf(row(line, " since "), "%10s %8s", day, time) == 2) {
		snprintf(rfc3339, sizeof(rfc3339), "%sT%sZ", day, time);
		m->since_s = message_second(rfc3339);
	}
	if (sscanf(lasted, "%dm %d%c", &minutes, &seconds, &unit) == 3 && unit == 's')
		m->lasted_s = 60 * minutes + seconds;
	else if (sscanf(lasted, "%d %c", &seconds, &unit) == 2 && unit == 's')
		m->lasted_s = seconds;
	else if (sscanf(lasted, "%d%c", &minutes, &unit) == 2 && unit == 'm')
		m->lasted_s = (m->lasted_unit_s = 60) * minutes;
}

/* Without the member `wakes`, a comment informs, and so does a change of an alert that opened as critical. */
static bool webhook_informs(const json_t *body, const struct message *m)
{
	const json_t *comments = value_at(body, "data.comments"),
		     *last = json_array_get(comments, json_array_size(comments) - 1);

	if (json_object_get(body, "wakes"))
		return json_is_false(json_object_get(body, "wakes"));
	if (!begins(value_text(body, "type", ""), "alert.changed") || m->lapsed)
		return false;
	return message_second(value_text(last, "at", "")) == m->made_s ||
	       (begins(value_text(body, "data.opening.severity", ""), "critical") &&
		       !json_is_true(value_at(body, "data.opening.reason.unconfirmed")));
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
	m->kind = kind == -1 ? KINDS : (enum kind)kind;
	m->made_s = message_second(value_text(body, "timestamp", ""));
	m->since_s = message_second(value_text(body, "data.started_at", ""));
	m->until_s = message_second(value_text(body, "data.ended_at", ""));
	m->opened_s = message_second(value_text(body, "data.opened_at", ""));
	read_severity(m, value_text(body, "data.severity", ""));
	m->reason = m->event == EVENT_CLOSING ? "" : value_text(body, "data.reason.text", "");
	m->acknowledged = begins(value_text(body, "data.state", ""), "acknowledged");
	m->lapsed = json_is_true(json_object_get(body, "acknowledgement_lapsed"));
	m->unconfirmed = json_is_true(value_at(body, "data.reason.unconfirmed"));
	m->unproven = begins(value_text(body, "data.reason.code", ""), "probe.unproven");
	m->exhausted = json_is_true(value_at(body, "data.objective.exhausted"));
	m->excluded = begins(value_text(body, "data.probe.fault", ""), "excluded");
	m->informs = webhook_informs(body, m);
	m->good_news = m->event == EVENT_CLOSING && !value_text(body, "data.closed_because", NULL);
	m->repeated = json_is_true(json_object_get(body, "repeated"));
	read_name(m,
		value_text(body, "data.monitor.name", value_text(body, "data.objective.name", "")));
	snprintf(m->case_id, sizeof(m->case_id), "%s", value_text(body, "data.case", ""));
	return begins(type, "alert.");
}

/* What a headline says while an alert of each kind is open and after its recovery, and the noun in a digest. */
static const struct {
	enum kind kind;
	const char *lasts, *over, *noun;
} phrases[] = {
	{KIND_FLAPPING, "between up and down", "stable again", "flapping"},
	{KIND_DOWN, "has been down since", "works again,", "down ("},
	{KIND_DOWN, "has been overdue", "works again,", "overdue"},
	{KIND_DOWN, "has been failing since", "works again,", "job failed"},
	{KIND_DOWN, "has been down since", "and works again\n", "down ("},
	{KIND_SLOW, "has been slow", "is fast again", "slow"},
	{KIND_CERTIFICATE, "The certificate of ", "valid certificate again", "certificate"},
	{KIND_LOSS, "has lost packets", "no longer loses packets", "packet loss"},
	{KIND_VALUE, "beyond its threshold", "within the threshold again", "value ("},
	{KIND_ADDRESSES, "been failing at some", "no longer fails at some", "some addresses"},
	{KIND_FAILURES, "failed some of its checks", "passes its checks again", "some checks"},
	{KIND_REGIONAL, "down in some regions", "works again in all", "down in some"},
	{KIND_UNDETERMINED, "an unknown state", "a known state", "unknown state"},
	{KIND_UNDETERMINED, "appears to be down", "a known state", "unknown state"},
	{KIND_UNDETERMINED, "not been checked", "being checked again", "not checked"},
	{KIND_PROBE, "been silent since", "reporting again", "silent"},
	{KIND_PROBE, "too few votes since", "enough votes again", "too few votes"},
	{KIND_PROBE, "contradicting the quorum", "with the quorum again", "contradicts"},
	{KIND_PROBE, "in quarantine since", "out of quarantine", "in quarantine"},
	{KIND_PROBE, "unable to run checks", "runs checks again", "cannot run checks"},
	{KIND_OBJECTIVE, "has spent its error", "no longer spends its error", "error budget"},
	{KIND_FORECAST, "will reach a threshold", "will not reach", "forecast"},
	{KIND_DIFFERS, "different values to", "the same value to all", "regions differ"},
	{KIND_CHANGED, "a new value", "accepted value again", "value changed"},
};

static void read_headline(struct message *m, const char *line)
{
	for (size_t i = 0; i < ARRAY_LEN(phrases) && m->kind == KINDS; i++) {
		bool over = line_has(line, phrases[i].over);
		if (over || line_has(line, phrases[i].lasts))
			m->kind = phrases[i].kind;
		m->good_news |= over;
	}
}

/* ITEM is like "shop (K7F-2QX)" or "wiki: slow (K7F-3RM)". */
static enum kind kind_of_item(const char *item)
{
	const char *end = item + strcspn(item, ":(");

	for (size_t i = 0; *end == ':' && i < ARRAY_LEN(phrases); i++)
		if (begins(end + strlen(": "), phrases[i].noun))
			return phrases[i].kind;
	return *end == ':' ? KINDS : KIND_DOWN;
}

static int read_text(const char *text, struct message *m)
{
	static const char *const prefixes[] = {"Reminder: ", "Acknowledged", "Changed: ",
		"Now critical: ", "Now a warning: ", "Comment: ", "Failed again: ", NULL};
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
	read_name(m, after(after(line, "The alert about "), "The certificate of "));
	m->reason = m->event == EVENT_CLOSING ? "" : row(text, "\nReason: ");
	read_severity(m, row(text, "\nSeverity: "));
	read_times(m, line);
	m->repeated = strstr(text, "may have reached you before");
	snprintf(m->case_id, sizeof(m->case_id), "%s", row(text, "\nCase: "));
	return m->case_id[0] != '\0';
}

/* A row of a digest is like "Critical: shop (K7F-2QX), wiki: slow (K7F-3RM)". OUT[0] has what all messages share. */
static int read_digest(const char *text, struct message out[MESSAGES_MAX])
{
	static const struct {
		const char *label;
		enum event_kind event;
		bool good_news;
	} rows[] = {{"\nCritical: ", EVENT_OPENING, false}, {"\nNew: ", EVENT_OPENING, false},
		{"\nNow critical: ", EVENT_UPDATE, false}, {"\nChanged: ", EVENT_UPDATE, false},
		{"\nOpened and closed: ", EVENT_BRIEF, true}, {"\nOver: ", EVENT_CLOSING, true},
		{"\nClosed without recovery: ", EVENT_CLOSING, false}};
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
			m->kind = kind_of_item(item);
			m->subject = m->kind == KIND_PROBE ? FLEET : m->subject;
			m->severity =
				strstr(rows[i].label, "ritical") ? LEVEL_CRITICAL : LEVEL_NONE;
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
	const char *text = value_text(body, "text", value_text(body, "message", ""));
	enum addressee to = (enum addressee)value_int(entry, "to", 0);
	int at_s = (int)(value_int(entry, "at_ms", 0) / 1000);

	*out = (struct message){.to = to,
		.at_s = at_s,
		.made_s = at_s - QUEUE_S - (to == TO_CHAT ? DIGEST_S : 0),
		.kind = KINDS,
		.reason = "",
		.since_s = -1,
		.until_s = -1,
		.opened_s = -1,
		.lasted_s = -1};
	int n = to == TO_PAGER           ? read_pager(body, out)
		: to > TO_PAGER          ? read_webhook(body, out)
		: *row(text, "\nCase: ") ? read_text(text, out)
					 : read_digest(text, out);

	if (to == TO_BOSS) {
		out->loud = value_int(body, "priority", 0) == 5;
		out->informs = out->severity == LEVEL_CRITICAL && !out->loud;
	}
	out->reason = after(out->reason, WORKING_ADDRESS ": ");
	return n;
}
