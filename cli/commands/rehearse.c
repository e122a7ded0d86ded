// SPDX-License-Identifier: MIT
/*
 * quorate rehearse: shows which alerts another policy would have raised for the stored results. It
 * only reads from the coordinator and changes nothing.
 */
#include "cli/commands/cli.h"
#include "proto/alert_view.h"
#include "proto/base/nearest.h"
#include "cli/commands/evidence.h"
#include "cli/commands/rehearse_history.h"
#include "coordinator/core/watch.h"
#include "proto/base/clock.h"
#include "proto/base/plural.h"
#include "proto/base/table.h"
#include "proto/schema/yaml.h"
#include "proto/monitor/monitor.h"
#include "proto/monitor/monitor_warnings.h"
#include "quorate/duration.h"

#include <string.h>

#define FROM_DEFAULT_MS (INT64_C(7) * 86400000)

struct rehearsal {
	struct cli *cli;
	struct client *client;
	struct yaml_doc *policy; /* NULL: each monitor has its own policy */
	json_t *probes;
	int64_t from_wall_ms, to_wall_ms;
	/* The monitor that is being rehearsed: */
	const char *name;
	json_t *actual; /* alerts that were really raised */
	json_t *alerts; /* alerts that the policy would have raised, of all monitors */
	int raised, really;
};

/* ---- the options */

/* Checks that a policy has only those parts of a monitor that the coordinator evaluates. */
static void check_members(const json_t *policy, struct problems *problems)
{
	static const char *const members[] = {"quorum", "alert", "expect"};
	json_t *value, *inner;
	const char *name, *member, *near;
	char hint[HINT_SIZE];

	json_object_foreach ((json_t *)(uintptr_t)policy, name, value) {
		if (strcmp(name, "quorum") == 0 || strcmp(name, "alert") == 0)
			continue;
		if (strcmp(name, "expect") != 0) {
			near = nearest_name(name, members, ARRAY_LEN(members));
			problems_add(problems, name,
				"is not rehearsed%s; accepted: quorum, alert, and "
				"expect.failures",
				nearest_hint(near, hint));
			continue;
		}
		json_object_foreach (value, member, inner)
			if (strcmp(member, "failures") != 0)
				problems_add(problems, "expect",
					"'%s' was evaluated by the probes at the time; accepted: failures",
					member);
	}
}

/* Returns the relevant parts of MONITOR. Those that POLICY has replace its own. */
static json_t *merged(const json_t *monitor, const json_t *policy)
{
	static const char *const parts[] = {
		"name", "type", "target", "interval", "timeout", "quorum", "alert", "expect"};
	json_t *out = json_object(), *value, *mine;
	const char *name;

	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (json_object_get(monitor, parts[i]))
			json_object_set_new(
				out, parts[i], json_deep_copy(json_object_get(monitor, parts[i])));
	json_object_foreach ((json_t *)(uintptr_t)policy, name, value) {
		mine = json_object_get(out, name);
		if (json_is_object(mine) && json_is_object(value))
			json_object_update(mine, value);
		else
			json_object_set(out, name, value);
	}
	return out;
}

/* Decodes MONITOR with the policy. Returns false after printing an error. */
static bool decode_policy(struct rehearsal *re, const json_t *monitor, struct monitor *out)
{
	const json_t *policy = re->policy ? yaml_root(re->policy) : NULL;
	struct problems problems = {0};
	json_t *whole;

	if (policy && !json_is_object(policy))
		problems_add(&problems, "", "is not an object; accepted: quorum, alert, expect");
	else if (policy)
		check_members(policy, &problems);
	whole = merged(monitor, problems.total > 0 ? NULL : policy);
	if (problems.total == 0)
		(void)monitor_decode(whole, 0, "", out, &problems);
	json_decref(whole);
	if (problems.total == 0)
		return true;
	if (re->policy)
		yaml_print_problems(re->policy, &problems, re->cli->err);
	else
		cli_fail(re->cli, "monitor '%s': %s: %s", re->name, problems.item[0].path,
			problems.item[0].message);
	monitor_clear(out);
	return false;
}

/* ---- comparison with the real alerts */

static int64_t instant_of(const json_t *alert, const char *member, int64_t otherwise)
{
	int64_t at_ms;

	if (time_parse(value_text(alert, member, ""), &at_ms) == -1)
		return otherwise;
	return at_ms;
}

/* Finds the real alert of the same kind that was open at the same time; NULL: there was none. */
static const json_t *counterpart(const struct rehearsal *re, enum alert_kind kind,
	int64_t opened_at_ms, int64_t closed_at_ms)
{
	json_t *one;
	size_t i;

	json_array_foreach (value_at(re->actual, "items"), i, one) {
		if (alert_view_of(one).kind == kind &&
			instant_of(one, "opened_at", 0) < closed_at_ms &&
			instant_of(one, "closed_at", INT64_MAX) > opened_at_ms)
			return one;
	}
	return NULL;
}

static json_t *instant_json(int64_t at_ms)
{
	char text[TIME_TEXT_SIZE];

	return at_ms == INT64_MAX ? json_null() : json_string(time_format(at_ms, text));
}

static void record_alert_cb(void *arg, const struct rehearsal_alert *a)
{
	struct rehearsal *re = arg;
	const json_t *real = counterpart(re, a->kind, a->opened_at_ms, a->closed_at_ms);

	re->raised++;
	json_array_append_new(re->alerts,
		json_pack("{s:s, s:s, s:s, s:o, s:o, s:{s:s, s:s}, s:i, s:s?}", "monitor", re->name,
			"kind", alert_kind_names[a->kind], "severity", severity_names[a->severity],
			"opened_at", instant_json(a->opened_at_ms), "closed_at",
			instant_json(a->closed_at_ms), "reason", "code",
			reason_code((enum reason)a->reason), "text",
			reason_text_en((enum reason)a->reason), "rounds", a->rounds, "really",
			real ? value_text(real, "case", NULL) : NULL));
}

static void record_forecast_cb(void *arg, const struct played_forecast *a)
{
	struct rehearsal *re = arg;
	const json_t *real = counterpart(re, ALERT_FORECAST, a->opened_at_ms, a->closed_at_ms);

	re->raised++;
	json_array_append_new(re->alerts,
		json_pack("{s:s, s:s, s:s, s:o, s:o, s:{s:s, s:s}, s:i, s:s?}", "monitor", re->name,
			"kind", alert_kind_names[ALERT_FORECAST], "severity",
			severity_names[SEVERITY_WARNING], "opened_at",
			instant_json(a->opened_at_ms), "closed_at", instant_json(a->closed_at_ms),
			"reason", "code", a->code, "text", a->text, "rounds", 0, "really",
			real ? value_text(real, "case", NULL) : NULL));
}

/* Counts the real alerts of the monitor in this time. */
static void count_real(struct rehearsal *re)
{
	json_t *one;
	size_t i;

	json_array_foreach (value_at(re->actual, "items"), i, one)
		re->really += instant_of(one, "opened_at", 0) <= re->to_wall_ms &&
			      instant_of(one, "closed_at", INT64_MAX) >= re->from_wall_ms;
}

/* ---- one monitor */

static void note_history(
	struct rehearsal *re, const struct played_votes *h, const struct monitor *m, int64_t late)
{
	if (h->n == 0)
		cli_note(re->cli, "%s: no results are stored for this period.", re->name);
	else if (h->seats < m->quorum.seats)
		cli_note(re->cli,
			"%s: its results came from %d %s; the policy asks for up to %lld seats, and %d %s replayed.",
			re->name, h->domains, PLURAL(h->domains, "place", "places"),
			(long long)m->quorum.seats, h->seats, PLURAL(h->seats, "is", "are"));
	if (m->quorum.second_opinion == OPTION_TRUE && !monitor_second_opinion_obstacle(m))
		cli_note(re->cli,
			"%s: second opinions are not stored and cannot be replayed; alerts that they "
			"would have prevented are shown too.",
			re->name);
	if (same_rule_is_set(&m->expect->same))
		cli_note(
			re->cli, "%s: the alerts differs and changed are not rehearsed.", re->name);
	if (late > 0)
		cli_note(re->cli, "%s: %lld result%s arrived too late to vote, and %s ignored.",
			re->name, (long long)late, PLURAL_S(late), PLURAL(late, "is", "are"));
}

/* Sets the limits of alert.unusual. Prints a note if some results have none, because a rehearsal
 * without alerts would then prove little. */
static bool set_limits(
	struct rehearsal *re, struct played_votes *h, const struct id *id, const struct monitor *m)
{
	int64_t limited = history_set_limits(re->client, h, id, m);

	if (limited >= 0 && (size_t)limited < h->n)
		cli_note(re->cli,
			"%s: %zu of %zu results have no limit for alert.unusual, which needs two days "
			"of earlier results.",
			re->name, h->n - (size_t)limited, h->n);
	return limited >= 0;
}

static int replay(struct rehearsal *re, const json_t *monitor, const struct monitor *m)
{
	struct played_votes h = {0};
	struct forecast_rule ahead;
	json_t *history = NULL;
	struct id id;

	if (id_parse(value_text(monitor, "id", ""), &id) == -1)
		return CLI_FAILED;
	int64_t late = history_fetch(
		re->client, monitor, re->probes, re->from_wall_ms, re->to_wall_ms, &h);
	if (late >= 0) {
		played_votes_seat(&h, &id, m);
		note_history(re, &h, m, late);
	}
	bool is_complete = late >= 0 &&
			   (!unusual_is_on(&m->alert.unusual) || set_limits(re, &h, &id, m)) &&
			   (!forecast_rule_of(m, &ahead) ||
				   history_fetch_days(re->client, &id, re->from_wall_ms,
					   re->to_wall_ms, &history) == 0);
	if (is_complete) {
		played_votes_play(&h, m, record_alert_cb, re);
		played_forecasts_play(&h, m, value_at(history, "steps"), re->from_wall_ms,
			re->to_wall_ms, record_forecast_cb, re);
		count_real(re);
	}
	json_decref(history);
	played_votes_clear(&h);
	return is_complete ? CLI_OK : CLI_FAILED;
}

/* Fetches the monitor with all defaults except the certificate thresholds: explicit ones would not
 * scale with the certificate's lifetime. */
static json_t *get_with_defaults(struct rehearsal *re, const char *name)
{
	json_t *plain = cli_call(re->cli, NULL, "GET /monitors/%s?effective=false", name);
	json_t *monitor =
		plain ? cli_call(re->cli, NULL, "GET /monitors/%s?effective=true", name) : NULL;

	if (!value_at(plain, "expect.certificate_days"))
		json_object_del(json_object_get(monitor, "expect"), "certificate_days");
	json_decref(plain);
	return monitor;
}

static int rehearse_one(struct rehearsal *re, const char *name)
{
	json_t *monitor = get_with_defaults(re, name);
	struct monitor m = {0};
	int status = CLI_FAILED;

	if (!monitor)
		return CLI_FAILED;
	re->name = value_text(monitor, "name", name);
	re->actual = cli_list(
		re->cli, 0, "GET /alerts?limit=500&monitor=%s", value_text(monitor, "id", ""));
	if (re->actual) {
		status = decode_policy(re, monitor, &m) ? replay(re, monitor, &m) : CLI_USAGE;
		monitor_clear(&m);
	}
	json_decref(re->actual);
	json_decref(monitor);
	return status;
}

/* ---- output */

static void add_row(struct table *t, const json_t *a)
{
	char lasted[TEXT_SIZE];

	table_add_styled(t, STYLE_BOLD, value_text(a, "monitor", NULL));
	table_add(t, value_text(a, "kind", NULL));
	table_add_styled(
		t, style_of(value_text(a, "severity", "")), value_text(a, "severity", NULL));
	table_add_local(t, value_text(a, "opened_at", NULL));
	if (value_text(a, "closed_at", NULL))
		table_add(t, text_duration(lasted, instant_of(a, "closed_at", 0) -
							   instant_of(a, "opened_at", 0)));
	else
		table_add(t, "open");
	table_add(t, value_text(a, "reason.code", NULL));
	table_add(t, value_text(a, "really", "no alert"));
}

static void print_rehearsal(struct rehearsal *re)
{
	static const char *const headers[] = {
		"MONITOR", "KIND", "SEVERITY", "WOULD OPEN", "LASTED", "REASON", "REALLY", NULL};

	cli_print_table(re->cli, headers, re->alerts, add_row);
	cli_note(re->cli, "%d %s under this policy; %d actually opened.", re->raised,
		re->raised == 1 ? "alert" : "alerts", re->really);
}

static int rehearse_all(struct rehearsal *re, const struct args *args)
{
	json_t *probes = cli_list(re->cli, 0, "GET /probes");
	int status = CLI_OK;

	if (!probes)
		return CLI_FAILED;
	re->probes = value_at(probes, "items");
	re->alerts = json_array();
	for (int i = 0; i < args->n_operands && status == CLI_OK; i++)
		status = rehearse_one(re, args->operand[i]);
	if (status == CLI_OK && re->cli->json) {
		json_t *all = json_pack("{s:O, s:i}", "alerts", re->alerts, "really", re->really);
		cli_print_json(re->cli, all);
		json_decref(all);
	} else if (status == CLI_OK) {
		print_rehearsal(re);
	}
	json_decref(re->alerts);
	json_decref(probes);
	return status;
}

static int command_rehearse(struct cli *cli, const struct args *args)
{
	struct rehearsal re = {.cli = cli};
	const char *file = args_value(args, "policy");
	struct yaml_error error;
	int status;

	if (!cli_read_instant(cli, args, "from", FROM_DEFAULT_MS, &re.from_wall_ms) ||
		!cli_read_instant(cli, args, "to", 0, &re.to_wall_ms))
		return CLI_USAGE;
	if (re.from_wall_ms >= re.to_wall_ms)
		return cli_usage(cli, "--from is not before --to");
	if (file && yaml_load_file(file, &re.policy, &error) == -1) {
		yaml_print_error(&error, cli->err);
		return CLI_USAGE;
	}
	re.client = cli_client(cli);
	status = re.client ? rehearse_all(&re, args) : CLI_FAILED;
	yaml_doc_free(re.policy);
	return status;
}

/* ---- the command line */

static const struct cli_option rehearse_options[] = {
	{"policy", 'p', "FILE", "the policy to test; default: the monitor's current one"},
	{"from", 0, "TIME", "start: a time, or a duration before now; default: 7d"},
	{"to", 0, "TIME", "end, in the same format; default: now"},
	{0},
};

const struct command rehearse_commands[] = {
	{"rehearse", NULL, "MONITOR...", 1, ARGS_MAX, .options = rehearse_options,
		.run = command_rehearse,
		.summary =
			"Show which alerts another policy would have raised on the stored results",
		.details =
			"FILE contains quorum, alert or expect.failures as in a monitor; omitted settings"
			" are the monitor's own. Nothing is changed.\n"
			"REALLY is the case of the alert that was actually open. Only confirmation rounds"
			" that were run can be replayed; where the policy needs others, scheduled checks "
			"decide."},
	{0},
};
