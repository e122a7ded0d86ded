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
	const struct zabbix_scope *scope;
	int64_t delay_ms;
	bool is_critical;    /* the current trigger */
	bool allows_inverse; /* a trigger that fires while the target works is converted */
	bool has_failure;    /* a converted trigger fires when the check fails */
	int64_t after_ms;    /* the shortest wait of an outage trigger; -1: there is none */
	json_t *reasons;     /* why each trigger of the scope was left at first, or null */
};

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
	if (json_array_size(clause) > 1 || *operator!= '>')
		return ZABBIX_LEFT;
	if (member_enum(term, "function", functions, -1) == -1)
		return zabbix_leave(c->im, "the function %s() is not converted for this item",
			member_text_or_empty(term, "function"));
	if (isnan(bound))
		return zabbix_leave(c->im, ZABBIX_NO_NUMBER);
	if ((import_get(c->im, "timeout") &&
		    duration_parse(value_text(c->im->monitor, "timeout", ""), &timeout_ms) == -1) ||
		bound < !is_loss || bound >= (is_loss ? 100 : timeout_ms) || bound > MINUTE_MS)
		return zabbix_leave(c->im, "its threshold is not %s",
			is_loss ? "a loss below 100%"
				: "between 1 ms and the timeout, and within a minute");
	if (!set_threshold(c,
		    expect ? expect : member_or_add(c->im->monitor, "expect", json_object), option,
		    bound, is_loss ? "%" : "ms"))
		return zabbix_leave(c->im, "its threshold conflicts with that of another trigger");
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

	if (n > 1 && (zabbix_wait_ms(c->im, clause, c->delay_ms, 0, (double)n) == -1) !=
			     (first_ms == -1))
		return zabbix_leave(c->im, "it fires only for some steps of the scenario");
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

	if (!zabbix_evaluate(c->im, clause, c->delay_ms, fires, STATUS_MAX + 1))
		return ZABBIX_LEFT;
	json_t *ranges = remaining_codes(json_object_get(expect, "status"), fires);
	int good = atoi(value_text(json_array_get(ranges, 0), "", "0")), bad = STATUS_MAX;

	while (bad >= STATUS_MIN && !fires[bad])
		bad--;
	if (json_array_size(ranges) == 0 || bad < STATUS_MIN) {
		json_decref(ranges);
		return zabbix_leave(c->im, "it fires for every accepted status code, or for none");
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
	if (!begins(term, "web.test.rspcode[") && !begins(term, "web.test.time["))
		return zabbix_leave(c->im,
			"only the failed step, the status and the time of a scenario are converted");
	if (!expect)
		return zabbix_leave(c->im, "its step was not found");
	if (begins(term, "web.test.rspcode["))
		return convert_status(c, expect, clause);
	return convert_threshold(
		c, clause, import_get(c->im, "steps") ? expect : NULL, "response_time");
}

/* ---- HTTP agents: the item gets no value while the request fails */

static enum zabbix_outcome convert_agent(
	struct conversion *c, const json_t *entry, const json_t *clause)
{
	const json_t *term = json_array_get(clause, 0);

	if (json_array_size(clause) > 1)
		return zabbix_leave(c->im, "it joins comparisons of a response with 'and'");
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
		return zabbix_leave(c->im, "its item depends on a check that is no HTTP agent");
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

/* Converts the I-th alternative of TRIGGER. Returns false if it is for another monitor. */
static bool convert_part(struct conversion *c, const json_t *trigger, size_t i, json_t *clause,
	enum zabbix_outcome *outcome)
{
	struct zabbix *z = zabbix_of(c->im);
	bool has_one_item = simplify(clause);
	const json_t *term = json_array_get(clause, 0),
		     *entry = zabbix_scope_entry(c->scope, z, term);

	if (has_one_item && !entry)
		return false;
	zabbix_take_part(z, trigger, (int)i);
	*outcome = has_one_item ? convert_clause(c, entry, clause)
				: zabbix_leave(c->im, "it joins several items with 'and'");
	if (*outcome == ZABBIX_LEFT)
		zabbix_leave(
			c->im, "it describes neither a failure of the check nor an upper limit");
	return true;
}

/* Returns the most that an alternative has become. Sets *WHY, which the caller frees, if something
 * of this monitor is left. */
static enum zabbix_outcome convert_trigger(struct conversion *c, const json_t *trigger, char **why)
{
	struct zabbix *z = zabbix_of(c->im);
	json_t *clauses = zabbix_clauses(member_text_or_empty(trigger, "expression")),
	       *foreign = json_array(), *clause;
	enum zabbix_outcome most = ZABBIX_LEFT, outcome;
	size_t i;

	c->is_critical = zabbix_severity(trigger) >= SEVERITY_HIGH;
	json_array_foreach (clauses, i, clause) {
		bool is_own = convert_part(c, trigger, i, clause, &outcome);

		json_array_append(foreign, is_own ? json_null() : json_array_get(clause, 0));
		if (is_own && outcome == ZABBIX_LEFT && !*why)
			*why = mem_strdup(z->why_left);
		most = is_own && outcome > most ? outcome : most;
		mem_set(&z->why_left, NULL);
	}
	if (most == ZABBIX_LEFT && !*why)
		*why = mem_strdup(
			clauses ? "it uses an item that is calculated from the check"
				: "its expression has more than simple comparisons of items with constants");
	json_array_foreach (*why ? NULL : foreign, i, clause)
		if (!json_is_null(clause))
			zabbix_pass_part(z, trigger, (int)i, member_text_or_empty(clause, "key"));
	json_decref(foreign);
	json_decref(clauses);
	return most;
}

/* Converts the triggers of the scope. Returns those that are left as {"trigger", "why"}, a new
 * reference. */
static json_t *convert_all(struct conversion *c, const struct zabbix_decision *d)
{
	json_t *left = json_array(), *trigger;
	size_t i;

	json_array_foreach (c->scope->triggers, i, trigger) {
		char *why = NULL;
		enum zabbix_outcome outcome = convert_trigger(c, trigger, &why);

		if (!c->allows_inverse)
			json_array_append_new(c->reasons, why ? json_string(why) : json_null());
		if (outcome == ZABBIX_OUTAGE)
			json_array_append(d->outage_triggers, trigger);
		if (outcome != ZABBIX_LEFT)
			json_array_append(d->converted, trigger);
		if (why)
			json_array_append_new(left, json_pack("{s:O, s:O}", "trigger", trigger,
							    "why", json_array_get(c->reasons, i)));
		else if (!import_is_empty(json_object_get(trigger, "recovery_expression")))
			import_report_field(c->im, IMPORT_APPROXIMATED,
				FIELD ".recovery_expression", NULL,
				"the alert closes when the problem ends; alert.recovered_after adds a wait");
		free(why);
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
			       zabbix_scope_entry(c->scope, zabbix_of(c->im), one), "master");
	json_decref(references);
	return may;
}

/* A trigger that is left may fire sooner than the converted ones, whose wait would hide it. */
static void drop_uncertain_wait(struct conversion *c, const json_t *left)
{
	for (size_t i = 0; c->after_ms > 0 && i < json_array_size(left); i++) {
		if (!may_report_failure(c, json_object_get(json_array_get(left, i), "trigger")))
			continue;
		c->after_ms = 0;
		import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, NULL,
			"the alert opens without a wait, because a trigger that is not converted may have none");
	}
}

static void report_conversion(const struct conversion *c, const json_t *left)
{
	char text[DURATION_TEXT_SIZE];
	const json_t *one;
	size_t i;

	json_array_foreach (left, i, one)
		zabbix_lose_trigger(
			zabbix_of(c->im), json_object_get(one, "trigger"), member_text(one, "why"));
	if (c->after_ms > 0) {
		import_set(c->im, "alert.after", json_string(duration_format(c->after_ms, text)));
		import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, "alert.after",
			"the alert opens when the outage has lasted as long as the trigger needs");
	} else if (c->after_ms == 0) {
		import_report_field(c->im, IMPORT_MAPPED, FIELD, NULL,
			"an alert opens when the quorum votes down");
	}
	if (!c->has_failure && json_array_size(c->scope->triggers) > 0)
		import_report_field(c->im, IMPORT_APPROXIMATED, FIELD, NULL,
			"no converted trigger fires when the target does not respond, but the monitor alerts then");
}

struct zabbix_decision zabbix_triggers(
	struct import *im, const struct zabbix_scope *scope, const json_t *checks)
{
	struct conversion c = {.im = im,
		.scope = scope,
		.after_ms = -1,
		.reasons = json_array(),
		.delay_ms = zabbix_duration_ms(
			im, value_text(json_array_get(checks, 0), "delay", "1m"))};
	struct zabbix_decision d = {json_array(), json_array()};

	c.delay_ms = c.delay_ms > 0 && c.delay_ms <= DAY_MS ? c.delay_ms : MINUTE_MS;
	json_t *left = convert_all(&c, &d);

	/* Beside a trigger for an outage, one such as "is up again" must not invert the monitor. */
	if (json_array_size(left) == json_array_size(scope->triggers) && !c.has_failure) {
		c.allows_inverse = true;
		json_decref(left);
		left = convert_all(&c, &d);
	}
	drop_uncertain_wait(&c, left);
	report_conversion(&c, left);
	json_decref(left);
	json_decref(c.reasons);
	return d;
}
