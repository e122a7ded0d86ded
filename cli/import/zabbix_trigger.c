// SPDX-License-Identifier: MIT
/*
 * Triggers of Zabbix say which values of an item are a problem. Those that compare one function of
 * the item with a number become expectations: max(/host/icmpping,#3)=0, or {max(#3)}=0 in older
 * exports.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define FIELD "items.triggers"

struct trigger {
	char function[8], window[32], operator[3];
	double bound;
	bool critical;
};

/* Reads "FUNCTION(…WINDOW) OPERATOR NUMBER" at the beginning of TEXT. Returns what follows, or
 * NULL. */
static const char *parse(const char *text, struct trigger *t)
{
	const char *close = strchr(text, ')'), *window = close;
	char *end;
	int n = 0;

	if (!close || sscanf(text + (*text == '{'), "%7[a-z]%n", t->function, &n) != 1 ||
		!(text_same(t->function, "last") || text_same(t->function, "min") ||
			text_same(t->function, "max") || text_same(t->function, "avg")))
		return NULL;
	while (window > text && !strchr(",(]/", window[-1]))
		window--;
	snprintf(t->window, sizeof(t->window), "%.*s",
		window > text && strchr(",(", window[-1]) ? (int)(close - window) : 0, window);
	close += 1 + (close[1] == '}');
	if (sscanf(close, " %2[<>=]%n", t->operator, & n) != 1)
		return NULL;
	t->bound = strtod(close + n, &end);
	return end > close + n && fabs(t->bound) < 1e9 ? end + strspn(end, " \r\n") : NULL;
}

static bool fires(const struct trigger *t, double value)
{
	return strchr(t->operator, value<t->bound ? '<' : value> t->bound ? '>' : '=') != NULL;
}

/* How long the problem must last, in milliseconds. */
static int64_t required_duration_ms(struct import *im, const struct trigger *t, const json_t *item)
{
	long checks = t->window[0] == '#' ? strtol(t->window + 1, NULL, 10) : 0;
	int64_t delay_ms = zabbix_duration_ms(im, value_text(item, "delay", "1m"));

	if (text_same(t->function, "last") || !t->window[0])
		return 0;
	if (checks == 0)
		return zabbix_duration_ms(im, t->window);
	return checks > 0 && checks <= 1000 && delay_ms <= DAY_MS ? (checks - 1) * delay_ms : 0;
}

/* The item is 1 if the target responds, and 0 if it does not. */
static bool convert_state(struct import *im, const struct trigger *t, const json_t *item)
{
	int64_t after_ms = required_duration_ms(im, t, item);
	char text[DURATION_TEXT_SIZE];

	if (fires(t, 0) == fires(t, 1))
		return false;
	if (fires(t, 1) && !import_get(im, "tcp"))
		import_skip(im, FIELD,
			"the monitor is skipped: only a TCP port can be expected to be unreachable (expect.port: closed)");
	if (fires(t, 1)) {
		json_decref(import_remove(im, "request.dialogue"));
		import_map(im, FIELD, "expect.port", json_string("closed"));
	}
	if (after_ms > 0) {
		import_set(im, "alert.after", json_string(duration_format(after_ms, text)));
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, "alert.after",
			"the alert opens when the outage has lasted as long as the trigger's period");
	} else {
		import_report_field(im, IMPORT_MAPPED, FIELD, NULL,
			"an alert opens when the quorum votes down");
	}
	return true;
}

static bool convert_threshold(struct import *im, const struct trigger *t, const char *option)
{
	char *path = mem_printf("%s.%s", option, t->critical ? "critical" : "warning");
	bool possible = t->operator[0] == '>' && !import_get(im, path);

	if (possible) {
		import_set(im, path,
			text_same(option, "expect.loss") ? json_sprintf("%g%%", t->bound)
							 : json_sprintf("%.0fms", t->bound * 1000));
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, path,
			"each check is evaluated, without the trigger's period; the quorum confirms it");
	}
	free(path);
	return possible;
}

static bool convert_trigger(struct import *im, const json_t *item, const json_t *trigger)
{
	const char *key = value_text(item, "key", ""),
		   *priority = value_text(trigger, "priority", "");
	struct trigger t = {
		.critical = text_same(priority, "HIGH") || text_same(priority, "DISASTER")};
	char *expression = zabbix_expand(im, value_text(trigger, "expression", ""));
	const char *rest = parse(expression, &t);
	bool loss = strncmp(key, "icmppingloss", 12) == 0,
	     perf = strstr(key, ".service.perf") != NULL;
	struct trigger second;

	/* Zabbix's own template leaves total loss to the trigger for an outage, as quorate does. */
	if (loss && rest && strncmp(rest, "and ", 4) == 0 && parse(rest + 4, &second) &&
		text_same(second.operator, "<") && second.bound == 100)
		rest = parse(rest + 4, &second);
	bool simple = rest && !*rest;
	free(expression);
	if (!simple || json_object_get(item, "url"))
		return false;
	if (loss)
		return convert_threshold(im, &t, "expect.loss");
	if (strncmp(key, "icmppingsec", 11) == 0)
		return convert_threshold(im, &t, "expect.rtt");
	return perf && t.bound > 0 ? convert_threshold(im, &t, "expect.response_time")
				   : convert_state(im, &t, item);
}

void zabbix_triggers(struct import *im, const json_t *item)
{
	const json_t *trigger;
	size_t i;

	json_array_foreach (json_object_get(item, "triggers"), i, trigger)
		if (!zabbix_is_disabled(trigger) && !convert_trigger(im, item, trigger))
			import_report_field(im, IMPORT_IMPOSSIBLE, FIELD, NULL,
				"a trigger is skipped; accepted: last, min, max or avg of a simple check, compared with a number");
}
