// SPDX-License-Identifier: MIT
/*
 * Triggers of Zabbix say which values of an item are a problem. Each alternative of an expression
 * that compares one item with constants becomes an expectation, or the wait before an alert.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/monitor.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define FIELD         "triggers"
#define SEVERITY_HIGH 4
#define TYPICAL_S     0.001 /* a response time that exceeds no threshold */

struct conversion {
	struct import *im;
	struct zabbix_scope scope;
	int64_t delay_ms;
	bool is_critical;    /* the current trigger */
	bool allows_inverse; /* a trigger that fires while the target works is converted */
	bool has_failure;    /* a converted trigger fires when the check fails */
	int64_t after_ms;    /* the shortest wait of an outage trigger; -1: there is none */
};

int zabbix_severity(const json_t *trigger)
{
	static const char *const names[] = {"NOT_CLASSIFIED", "INFO", "WARNING", "AVERAGE", "HIGH",
		"DISASTER", "0", "1", "2", "3", "4", "5", NULL};

	return name_index(names, value_text(trigger, "priority", ""), 0) % 6;
}

double zabbix_number(struct import *im, const char *text)
{
	static const char suffixes[] = "smhdwKMGT";
	static const double factors[] = {
		1, 60, 3600, 86400, 604800, 0x1p10, 0x1p20, 0x1p30, 0x1p40};
	char *written = zabbix_unquoted(text, strlen(text)), *value = zabbix_expand(im, written),
	     *end;
	double number = strtod(value, &end);
	const char *suffix = *end ? strchr(suffixes, *end) : NULL;

	if (end == value || end[suffix != NULL] || !(fabs(number) < 1e15))
		number = NAN;
	free(written);
	free(value);
	return suffix ? number * factors[suffix - suffixes] : number;
}

static bool begins(const json_t *term, const char *prefix)
{
	return strncmp(member_text_or_empty(term, "key"), prefix, strlen(prefix)) == 0;
}

static enum zabbix_outcome note_wait(struct conversion *c, int64_t wait_ms)
{
	if (wait_ms == -1)
		return ZABBIX_LEFT;
	if (c->after_ms == -1 || wait_ms < c->after_ms)
		c->after_ms = wait_ms;
	return ZABBIX_OUTAGE;
}

static enum zabbix_outcome note_failure(struct conversion *c, int64_t wait_ms)
{
	c->has_failure |= wait_ms != -1;
	return note_wait(c, wait_ms);
}

/* ---- the state of a simple check: the item is GOOD if the target responds, and else BAD */

static enum zabbix_outcome convert_state(
	struct conversion *c, const json_t *clause, double good, double bad)
{
	struct import *im = c->im;

	if (!c->allows_inverse)
		return note_failure(c, zabbix_wait_ms(im, clause, c->delay_ms, good, bad));
	if (note_failure(c, zabbix_wait_ms(im, clause, c->delay_ms, bad, good)) == ZABBIX_LEFT)
		return ZABBIX_LEFT;
	if (!import_get(im, "tcp"))
		import_skip(im, FIELD,
			"the monitor is skipped: only a TCP port can be expected to be unreachable (expect.port: closed)");
	json_decref(import_remove(im, "request.dialogue"));
	import_map(im, FIELD, "expect.port", json_string("closed"));
	return ZABBIX_OUTAGE;
}

/* ---- thresholds */

static double number_of(const json_t *threshold)
{
	const char *text = json_string_value(threshold);

	return text ? strtod(text, NULL) : NAN;
}

/* Sets the threshold OPTION in EXPECT to BOUND with its UNIT, unless it conflicts with another. */
static bool set_threshold(
	struct conversion *c, json_t *expect, const char *option, double bound, const char *unit)
{
	const json_t *both = json_object_get(expect, option);
	const char *level = c->is_critical ? "critical" : "warning";
	double other = number_of(json_object_get(both, c->is_critical ? "warning" : "critical"));

	if (json_object_get(both, level) || (c->is_critical ? other >= bound : other <= bound))
		return false;
	json_object_set_new(member_or_add(expect, option, json_object), level,
		json_sprintf("%g%s", bound, unit));
	return true;
}

/* EXPECT is that of a step; NULL: that of the monitor. */
static enum zabbix_outcome convert_threshold(
	struct conversion *c, const json_t *clause, json_t *expect, const char *option)
{
	static const char *const functions[] = {"last", "min", "max", "avg", NULL};
	const json_t *term = json_array_get(clause, 0);
	const char *operator= member_text_or_empty(term, "operator");
	double bound = zabbix_number(c->im, member_text_or_empty(term, "constant"));
	bool is_loss = text_same(option, "loss");
	int64_t timeout_ms = MINUTE_MS;

	bound = is_loss ? bound : round(bound * 1000);
	if (import_get(c->im, "timeout") &&
		duration_parse(value_text(c->im->monitor, "timeout", ""), &timeout_ms) == -1)
		return ZABBIX_LEFT;
	if (json_array_size(clause) > 1 || member_enum(term, "function", functions, -1) == -1 ||
		*operator!= '>' || !(bound >= !is_loss && bound < (is_loss ? 100 : timeout_ms)) ||
		bound > MINUTE_MS ||
		!set_threshold(c,
			expect ? expect : member_or_add(c->im->monitor, "expect", json_object),
			option, bound, is_loss ? "%" : "ms"))
		return ZABBIX_LEFT;
	char *path = mem_printf("expect.%s", option);

	import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, expect ? "steps" : path,
		"each check is evaluated, without the trigger's period; the quorum confirms it");
	free(path);
	return ZABBIX_THRESHOLD;
}

/* Zabbix's own template leaves total loss to the trigger for an outage, as quorate does. */
static enum zabbix_outcome convert_loss(struct conversion *c, const json_t *clause)
{
	enum zabbix_outcome total = convert_state(c, clause, 0, 100);
	const json_t *second = json_array_get(clause, 1);
	json_t *partial = json_copy((json_t *)(uintptr_t)clause);

	if (text_same(member_text(second, "operator"), "<") &&
		text_same(member_text(second, "constant"), "100"))
		json_array_remove(partial, 1);
	enum zabbix_outcome threshold =
		c->allows_inverse ? ZABBIX_LEFT : convert_threshold(c, partial, NULL, "loss");

	json_decref(partial);
	return total == ZABBIX_LEFT ? threshold : total;
}

/* ---- scenarios */

/* The `expect` of the step that the key of TERM names, borrowed, or NULL. */
static json_t *expect_of_step(struct conversion *c, const json_t *entry, const json_t *term)
{
	json_t *parameters = zabbix_parameters(member_text_or_empty(term, "key")), *expect = NULL;
	const json_t *step;
	size_t i;

	json_array_foreach (value_at(entry, "item.steps"), i, step)
		if (text_same(value_text(step, "name", ""),
			    json_string_value(json_array_get(parameters, 1))))
			expect = json_object_get(
				import_get(c->im, "steps")
					? json_array_get(import_get(c->im, "steps"), i)
					: c->im->monitor,
				"expect");
	json_decref(parameters);
	return expect;
}

/* The item is the number of the step that has failed, or 0. */
static enum zabbix_outcome convert_failed_step(
	struct conversion *c, const json_t *entry, const json_t *clause)
{
	size_t n = json_array_size(value_at(entry, "item.steps"));
	int64_t first_ms = zabbix_wait_ms(c->im, clause, c->delay_ms, 0, 1);

	if (n > 1 && zabbix_wait_ms(c->im, clause, c->delay_ms, 0, (double)n) == -1)
		return ZABBIX_LEFT;
	return note_failure(c, first_ms);
}

/* The codes of the list STATUS for which FIRES is false, as a list of ranges; a new reference. */
static json_t *remaining_codes(const json_t *status, const bool *fires)
{
	bool accepted[STATUS_MAX + 2] = {0};
	json_t *ranges = json_array(), *range;
	size_t i;

	json_array_foreach (status, i, range) {
		char *end;
		long first = strtol(value_text(range, "", ""), &end, 10),
		     last = *end == '-' ? strtol(end + 1, NULL, 10) : first;

		for (long code = first; code >= STATUS_MIN && code <= last && code <= STATUS_MAX;
			code++)
			accepted[code] = !fires[code];
	}
	for (int code = STATUS_MIN, first = 0; code <= STATUS_MAX; code++) {
		first = accepted[code] && !accepted[code - 1] ? code : first;
		if (accepted[code] && !accepted[code + 1])
			json_array_append_new(ranges, first == code
							      ? json_sprintf("%d", code)
							      : json_sprintf("%d-%d", first, code));
	}
	return ranges;
}

static enum zabbix_outcome convert_status(
	struct conversion *c, json_t *expect, const json_t *clause)
{
	bool fires[STATUS_MAX + 1];

	if (!expect || !zabbix_evaluate(c->im, clause, c->delay_ms, fires, STATUS_MAX + 1))
		return ZABBIX_LEFT;
	json_t *ranges = remaining_codes(json_object_get(expect, "status"), fires);
	int good = atoi(value_text(json_array_get(ranges, 0), "", "0")), bad = STATUS_MAX;

	while (bad >= STATUS_MIN && !fires[bad])
		bad--;
	if (json_array_size(ranges) == 0 || bad < STATUS_MIN) {
		json_decref(ranges);
		return ZABBIX_LEFT;
	}
	json_object_set_new(expect, "status", ranges);
	return note_wait(c, zabbix_wait_ms(c->im, clause, c->delay_ms, good, bad));
}

static enum zabbix_outcome convert_scenario(
	struct conversion *c, const json_t *entry, const json_t *clause)
{
	const json_t *term = json_array_get(clause, 0);
	json_t *expect = expect_of_step(c, entry, term);

	if (begins(term, "web.test.fail["))
		return convert_failed_step(c, entry, clause);
	if (begins(term, "web.test.rspcode["))
		return convert_status(c, expect, clause);
	if (begins(term, "web.test.time[") && expect)
		return convert_threshold(
			c, clause, import_get(c->im, "steps") ? expect : NULL, "response_time");
	return ZABBIX_LEFT;
}

/* ---- HTTP agents: the item gets no value while the request fails */

static enum zabbix_outcome convert_agent(
	struct conversion *c, const json_t *entry, const json_t *clause)
{
	const json_t *term = json_array_get(clause, 0);

	if (json_array_size(clause) > 1)
		return ZABBIX_LEFT;
	if (!text_same(member_text(term, "function"), "nodata")) {
		enum zabbix_outcome outcome = zabbix_content(c->im, entry, term, c->is_critical);

		return outcome == ZABBIX_OUTAGE ? note_wait(c, 0) : outcome;
	}
	/* It is 1 once all values of its period are missing, as min() of a series of 0 and 1. */
	json_t *as_minimum = json_deep_copy(clause), *copy = json_array_get(as_minimum, 0);

	json_object_set_new(copy, "function", json_string("min"));
	json_array_remove(json_object_get(copy, "arguments"), 1);
	int64_t wait_ms = zabbix_wait_ms(c->im, as_minimum, c->delay_ms, 0, 1);

	json_decref(as_minimum);
	return note_failure(c, wait_ms);
}

/* ---- a trigger */

/* Zabbix's manual adds the length of a scenario's error message only to show that message. */
static bool is_for_display(const json_t *term)
{
	return text_same(member_text(term, "function"), "length") &&
	       begins(term, "web.test.error[") && text_same(member_text(term, "operator"), ">") &&
	       text_same(member_text(term, "constant"), "0");
}

/* Removes what has no effect from CLAUSE. Returns whether the rest compares one item. */
static bool simplify(json_t *clause)
{
	for (size_t i = json_array_size(clause); i > 0 && json_array_size(clause) > 1; i--)
		if (is_for_display(json_array_get(clause, i - 1)))
			json_array_remove(clause, i - 1);
	const json_t *first = json_array_get(clause, 0), *term;
	size_t i;

	json_array_foreach (clause, i, term)
		if (!text_same(member_text(term, "key"), member_text(first, "key")) ||
			!text_same(member_text(term, "host"), member_text(first, "host")))
			return false;
	return true;
}

static enum zabbix_outcome convert_clause(
	struct conversion *c, const json_t *entry, const json_t *clause)
{
	const json_t *term = json_array_get(clause, 0), *root = entry;

	while (json_object_get(root, "master"))
		root = json_object_get(root, "master");
	bool is_agent = value_at(root, "item.url") != NULL, is_web = begins(term, "web.test.");

	if ((is_agent || is_web) && c->allows_inverse)
		return ZABBIX_LEFT;
	if (is_agent)
		return convert_agent(c, entry, clause);
	if (root != entry)
		return ZABBIX_LEFT;
	if (is_web)
		return convert_scenario(c, entry, clause);
	if (begins(term, "icmppingloss"))
		return convert_loss(c, clause);
	if (!begins(term, "icmppingsec") && !strstr(member_text(term, "key"), ".service.perf["))
		return convert_state(c, clause, 1, 0);
	/* A response time is 0 if there is no response. */
	if (!c->allows_inverse && convert_threshold(c, clause, NULL,
					  import_get(c->im, "ping") ? "rtt" : "response_time"))
		return ZABBIX_THRESHOLD;
	return convert_state(c, clause, TYPICAL_S, 0);
}

/* Returns the most that an alternative has become. *IS_WHOLE: none of this monitor is left. */
static enum zabbix_outcome convert_trigger(
	struct conversion *c, const json_t *trigger, bool *is_whole)
{
	json_t *clauses = zabbix_clauses(member_text_or_empty(trigger, "expression")), *clause;
	enum zabbix_outcome most = ZABBIX_LEFT;
	size_t i;

	*is_whole = true;
	c->is_critical = zabbix_severity(trigger) >= SEVERITY_HIGH;
	json_array_foreach (clauses, i, clause) {
		bool has_one_item = simplify(clause);
		const json_t *entry =
			zabbix_scope_entry(&c->scope, zabbix_of(c->im), json_array_get(clause, 0));

		if (has_one_item && !entry)
			continue; /* it belongs to another monitor */
		enum zabbix_outcome outcome =
			has_one_item ? convert_clause(c, entry, clause) : ZABBIX_LEFT;

		*is_whole &= outcome != ZABBIX_LEFT;
		most = outcome > most ? outcome : most;
	}
	*is_whole &= most != ZABBIX_LEFT;
	json_decref(clauses);
	return most;
}

/* Converts TRIGGERS, and returns those that are left, a new reference. */
static json_t *convert_all(struct conversion *c, const json_t *triggers, json_t *outage_triggers)
{
	json_t *left = json_array(), *trigger;
	bool is_whole;
	size_t i;

	json_array_foreach (triggers, i, trigger) {
		if (convert_trigger(c, trigger, &is_whole) == ZABBIX_OUTAGE)
			json_array_append(outage_triggers, trigger);
		if (!is_whole)
			json_array_append(left, trigger);
		else if (!import_is_empty(json_object_get(trigger, "recovery_expression")))
			import_report_field(c->im, IMPORT_APPROXIMATED,
				FIELD ".recovery_expression", NULL,
				"the alert closes when the problem ends; alert.recovered_after adds a wait");
	}
	return left;
}

/* Whether TRIGGER uses more than response times, and values that depend on a check. */
static bool may_report_failure(const struct conversion *c, const json_t *trigger)
{
	json_t *references = zabbix_references(member_text_or_empty(trigger, "expression")), *one;
	bool may = json_array_size(references) == 0;
	size_t i;

	json_array_foreach (references, i, one)
		may |= !begins(one, "icmppingsec") && !begins(one, "web.test.time[") &&
		       !begins(one, "web.test.in[") &&
		       !json_object_get(
			       zabbix_scope_entry(&c->scope, zabbix_of(c->im), one), "master");
	json_decref(references);
	return may;
}

/* A trigger that is left may fire sooner than the converted ones, whose wait would hide it. */
static void drop_uncertain_wait(struct conversion *c, const json_t *left)
{
	for (size_t i = 0; c->after_ms > 0 && i < json_array_size(left); i++) {
		if (!may_report_failure(c, json_array_get(left, i)))
			continue;
		c->after_ms = 0;
		import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, NULL,
			"the alert opens without a wait, because a trigger that is not converted may have none");
	}
}

static void report_conversion(const struct conversion *c, const json_t *left)
{
	char text[DURATION_TEXT_SIZE];
	const json_t *trigger;
	size_t i;

	json_array_foreach (left, i, trigger) {
		char *name = mem_strdup(value_text(trigger, "name", "?")),
		     *whole = mem_printf("%s (%s)", name, json_string_value(c->im->item));

		import_report_field(c->im, IMPORT_IMPOSSIBLE, FIELD, NULL,
			"the trigger '%s' is not converted; accepted: comparisons of one check with constants",
			name);
		import_lose(c->im, "trigger", whole);
		free(name);
		free(whole);
	}
	if (c->after_ms > 0) {
		import_set(c->im, "alert.after", json_string(duration_format(c->after_ms, text)));
		import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, "alert.after",
			"the alert opens when the outage has lasted as long as the trigger needs");
	} else if (c->after_ms == 0) {
		import_report_field(c->im, IMPORT_MAPPED, FIELD, NULL,
			"an alert opens when the quorum votes down");
	}
	if (!c->has_failure && json_array_size(c->scope.triggers) > 0)
		import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, NULL,
			"no converted trigger fires when the target does not respond, but the monitor alerts then");
}

struct zabbix_decision zabbix_triggers(struct import *im, const json_t *checks)
{
	struct conversion c = {.im = im,
		.after_ms = -1,
		.delay_ms = zabbix_duration_ms(
			im, value_text(json_array_get(checks, 0), "delay", "1m"))};
	struct zabbix_decision d = {.outage_triggers = json_array()};

	c.delay_ms = c.delay_ms > 0 && c.delay_ms <= DAY_MS ? c.delay_ms : MINUTE_MS;
	zabbix_scope_init(&c.scope, zabbix_of(im), checks);
	json_t *left = convert_all(&c, c.scope.triggers, d.outage_triggers);

	/* Beside a trigger for an outage, one such as "is up again" must not invert the monitor. */
	if (json_array_size(left) == json_array_size(c.scope.triggers) && !c.has_failure) {
		c.allows_inverse = true;
		json_decref(left);
		left = convert_all(&c, c.scope.triggers, d.outage_triggers);
	}
	drop_uncertain_wait(&c, left);
	report_conversion(&c, left);
	d.is_used = json_array_size(c.scope.triggers) > 0 || c.scope.is_cut;
	json_decref(left);
	zabbix_scope_clear(&c.scope);
	return d;
}
