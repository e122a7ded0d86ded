// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_template.h"

#include "coordinator/messages/notification_diagnosis.h"
#include "proto/base/html.h"
#include "proto/base/member.h"
#include "proto/base/nearest.h"
#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/mustache.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LABEL "label."

/* ---- names */

const char *const notification_names[] = {"headline", "text", "subject", "time", "monitor",
	"target", "service", "organization", "organization_title", "probe", "kind", "severity",
	"state", "case", "reason", "reason_code", "regions", "response_headers", "response_body",
	"since", "ended", "duration", "by", "comment", "memo", "url", "repeated", "opened",
	"closed", "recovered", "acknowledged", "changed", "reminder", "critical", "rows",
	"rows.label", "rows.text", "alerts", "alerts.monitor", "alerts.case", "alerts.organization",
	"alerts.kind", "alerts.severity", "alerts.event", "alerts.recovered", "alerts.url", "count",
	"more", NULL};

static bool is_listed(const char *name)
{
	return name_index(notification_names, name, -1) != -1;
}

/* The innermost list section ("rows" or "alerts") among the sections AROUND a name; NULL: none. */
static const char *list_around(const char *const *around, int depth)
{
	while (depth-- > 0)
		if (strcmp(around[depth], "rows") == 0 || strcmp(around[depth], "alerts") == 0)
			return around[depth];
	return NULL;
}

static bool check_name(void *arg UNUSED, const char *name, const char *const *around, int depth,
	struct mustache_fault *fault)
{
	const char *list = list_around(around, depth);
	char whole[200], hint[HINT_SIZE];
	snprintf(whole, sizeof(whole), "%s.%s", list ? list : "", name);
	if ((strncmp(name, LABEL, strlen(LABEL)) == 0 && name[strlen(LABEL)]) ||
		(depth > 0 && strcmp(name, ".") == 0) || (list && is_listed(whole)) ||
		(is_listed(name) && !strchr(name, '.')))
		return true;
	snprintf(fault->why, sizeof(fault->why), "'%.40s' is not a known name%s", name,
		nearest_hint(
			nearest_name(name, notification_names, ARRAY_LEN(notification_names) - 1),
			hint));
	return false;
}

void notification_check_template(
	const char *template, const char *path, const char *name, struct problems *problems)
{
	struct mustache_fault fault = {0};
	struct mustache *t;
	if (!template)
		return;
	for (const char *c = template; *c; c++)
		if ((unsigned char)*c < ' ' && !strchr("\n\r\t", *c)) {
			problems_add_at(problems, path, name,
				"has a control character; accepted: text with line breaks");
			return;
		}
	t = mustache_new(template, &fault);
	if (!t || !mustache_each_name(t, check_name, NULL, &fault))
		problems_add_at(problems, path, name, "line %d, column %d: %s", fault.line,
			fault.column, fault.why);
	mustache_free(t);
}

void notification_check_style(
	const struct notification_style *style, const char *path, struct problems *problems)
{
	notification_check_template(style->text, path, "text", problems);
}

/* ---- values */

static void set(json_t *out, const char *name, const char *text)
{
	char *clean = text ? mem_strdup(text) : NULL;
	if (clean)
		json_object_set_new(out, name, json_string(utf8_replace_controls(clean, ' ')));
	free(clean);
}

static void set_time(const struct notification *n, json_t *out, const char *name, int64_t wall_ms)
{
	char text[TEXT_SIZE];
	if (wall_ms != UNSET)
		set(out, name, notification_time(text, n->time_zone, wall_ms));
}

/* Sets the variables that exist both for a single alert and for an item of a digest. */
static void set_alert(const struct notification *n, json_t *out, const struct alert *alert)
{
	bool closed = n->event.type == EVENT_CLOSED || n->event.type == EVENT_BUNDLE_CLOSED ||
		      alert->state == ALERT_CLOSED;
	set(out, "monitor",
		alert->probe.name ? notification_name_of(alert, n->language)
				  : alert_subject_name(alert));
	set(out, "case", alert->case_id);
	set(out, "organization", alert->organization);
	set(out, "kind", notification_words_of(alert)->noun[n->language]);
	set(out, "severity", notification_severities[alert->severity][n->language]);
	set(out, "url", alert->url);
	json_object_set_new(out, "recovered",
		json_boolean(closed && !alert->closed_because && !alert->still_failing));
	json_object_set_new(out, "critical", json_boolean(alert->severity == SEVERITY_CRITICAL));
}

/* The excerpt of a job is its output, which is no response. */
static void set_response(const struct notification *n, json_t *out, const struct alert *alert)
{
	bool has_body = !notification_is_closed(n) && !notification_is_about_job(alert);
	json_t *observed = has_body ? json_block_load(&alert->observed) : NULL;
	char *headers = notification_response_headers(n);

	set(out, "response_headers", *headers ? headers : NULL);
	set(out, "response_body", member_text(observed, "body_excerpt"));
	free(headers);
	json_decref(observed);
}

static void set_details(const struct notification *n, json_t *out, const struct alert *alert)
{
	const char *memo = notification_row_text(n, LABEL_MEMO);
	char lasted[TEXT_SIZE];
	set(out, "target", alert->monitor.target);
	set(out, "service", alert->monitor.service);
	set(out, "probe", alert->probe.name);
	set(out, "state", alert_state_names[alert->state]);
	set(out, "reason_code", alert->reason.code);
	set(out, "reason", notification_row_text(n, LABEL_REASON));
	char *regions = notification_list_regions(n);
	set(out, "regions", *regions ? regions : NULL);
	free(regions);
	set_response(n, out, alert);
	set(out, "comment", notification_row_text(n, LABEL_COMMENT));
	set(out, "by", alert->closed.by ? alert->closed.by : alert->acknowledged.by);
	if (memo) /* the only value with several lines */
		json_object_set_new(out, "memo", json_string(memo));
	set_time(n, out, "since", notification_since_wall_ms(alert));
	set_time(n, out, "ended", notification_ended_wall_ms(alert));
	set(out, "duration", notification_lasted(lasted, alert, n->language));
	if (alert->labels.text)
		json_object_set_new(out, "label", json_block_load(&alert->labels));
}

/* Sets the variable for the type of event. */
static void set_event(json_t *out, const struct alert_event *event)
{
	static const char *const names[EVENT_UNKNOWN + 1] = {[EVENT_OPENED] = "opened",
		[EVENT_CLOSED] = "closed",
		[EVENT_ACKNOWLEDGED] = "acknowledged",
		[EVENT_REMINDER] = "reminder"};
	bool by_customer = event->alert.seen_by_customer || event->alert.muted_by_customer;
	enum event_type type =
		event->type == EVENT_ACKNOWLEDGED && by_customer ? EVENT_CHANGED : event->type;
	/* A comment or a requested action counts as a change. */
	json_object_set_new(out, names[type] ? names[type] : "changed", json_true());
}

static void set_list(const struct notification *n, json_t *out)
{
	json_t *list = json_array();
	for (size_t i = 0; i < n->n_items; i++) {
		json_t *one = json_object();
		set_alert(n, one, &n->items[i].alert);
		set(one, "event", n->items[i].event);
		json_array_append_new(list, one);
	}
	json_object_set_new(out, "alerts", list);
	json_object_set_new(out, "count", json_integer(value_int(n->event.data, "count", 0)));
	json_object_set_new(out, "more", json_integer(value_int(n->event.data, "more", 0)));
}

static json_t *make_rows(const struct notification *n)
{
	json_t *rows = json_array();
	for (size_t i = 0; i < n->n; i++)
		json_array_append_new(rows,
			json_pack("{s:s, s:s}", "label", n->row[i].label, "text", n->row[i].text));
	return rows;
}

static json_t *make_values(const struct notification *n, bool single)
{
	struct notification usual = *n;
	json_t *out = json_object();
	char *text;
	usual.own_text = NULL;
	text = notification_text(&usual);
	size_t size_bytes = strlen(text);
	json_object_set_new(out, "text", /* without its last line break */
		json_stringn(text, size_bytes > 0 ? size_bytes - 1 : 0));
	free(text);
	set(out, "headline", n->headline);
	set(out, "subject", n->subject);
	set(out, "repeated", n->repeated);
	set_time(n, out, "time", n->wall_ms);
	json_object_set_new(out, "rows", make_rows(n));
	if (single) {
		set_alert(n, out, &n->event.alert);
		set_details(n, out, &n->event.alert);
		set_event(out, &n->event);
	} else {
		set_list(n, out);
	}
	set(out, "url", n->url);
	set(out, "organization_title",
		n->title ? n->title : value_text(n->message, "data.organization", NULL));
	return out;
}

/* ---- escaping */

static int put_plain(struct buf *out, const char *value)
{
	return buf_add(out, value, strlen(value));
}

static int put_html(struct buf *out, const char *value)
{
	return html_escape(out, value, HTML_APOSTROPHES | HTML_LINE_BREAKS);
}

static int put_marked(struct buf *out, const char *value)
{
	return buf_printf(out, "%c%s%c", NOTIFICATION_VALUE, value, NOTIFICATION_VALUE_END);
}

static const mustache_put_fn put_values[] = {[NOTIFICATION_PLAIN] = put_plain,
	[NOTIFICATION_HTML] = put_html,
	[NOTIFICATION_MARKED] = put_marked};

/* ---- rendering */

static bool names_alerts(void *arg, const char *name, const char *const *around UNUSED,
	int depth UNUSED, struct mustache_fault *fault UNUSED)
{
	bool *found = arg;
	*found = *found || strcmp(name, "alerts") == 0;
	return true;
}

/* Whether T applies to N. A digest needs a template that uses `alerts`, and no template applies
 * to messages about the coordinator itself. */
static bool can_describe(const struct mustache *t, const struct notification *n)
{
	struct mustache_fault fault;
	bool lists = false;
	if (n->event.topic == TOPIC_ALERT)
		return true;
	(void)mustache_each_name(t, names_alerts, &lists, &fault);
	return lists && n->event.topic == TOPIC_MANY_ALERTS;
}

static bool is_blank(const char *text)
{
	return text[strspn(text, " \t\r\n\001\002")] == '\0';
}

/* Removes blanks and empty lines at both ends of TEXT, which sections that are not shown leave
 * behind. */
static void trim(char *text)
{
	size_t skip = strspn(text, " \t\r\n"), n = strlen(text);
	while (n > skip && strchr(" \t\r\n", text[n - 1]))
		n--;
	memmove(text, text + skip, n - skip);
	text[n - skip] = '\0';
}

char *notification_fill(
	const struct notification *n, const char *template, enum notification_place place)
{
	struct mustache_fault fault;
	struct mustache *t = template ? mustache_new(template, &fault) : NULL;
	char *out = NULL;
	if (t && can_describe(t, n)) {
		json_t *values = make_values(n, n->event.topic == TOPIC_ALERT);
		out = mustache_render(t, values, put_values[place]);
		json_decref(values);
		if (!out)
			log_warning("template.too_long case=%s detail=\"the default text is sent\"",
				n->case_id ? n->case_id : "none");
	}
	mustache_free(t);
	if (out && is_blank(out)) {
		free(out);
		out = NULL;
	}
	if (out)
		trim(out);
	return out;
}
