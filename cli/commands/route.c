// SPDX-License-Identifier: MIT
/* Who receives alerts. quorate route explain: who would be notified of an alert about a monitor,
 * and when. quorate rota: who is on call. Routes and rotas themselves are registered in
 * receivers.c. */
#include "cli/commands/change.h"
#include "cli/commands/cli.h"
#include "cli/commands/recipients.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* "at once", or "after 5m" and CONDITION. */
static void add_delay(struct table *t, int64_t delay_ms, const char *condition)
{
	char text[DURATION_TEXT_SIZE];
	if (delay_ms > 0)
		table_printf(t, "after %s%s", duration_format(delay_ms, text), condition);
	else
		table_add(t, delay_ms == 0 ? "at once" : "no");
}

/* "yuki, until 2026-12-28 09:00:00 JST (oncall)", if the recipient comes from a rota. */
static void add_on_call(struct table *t, const json_t *recipient)
{
	const char *rota = value_text(recipient, "rota", NULL);
	char until[TEXT_SIZE];
	if (rota)
		table_printf(t, "%s, until %s (%s)", value_text(recipient, "on_call.who", "?"),
			text_local(until, value_text(recipient, "on_call.to", "")), rota);
	else
		table_add(t, NULL);
}

static void print_route_recipients(struct cli *cli, const json_t *preview)
{
	static const char *const headers[] = {
		"CHANNEL", "WHEN", "WAKES", "ROUTE", "RECOVERY", "REMINDERS", "ON CALL", NULL};
	enum alert_kind kind = alert_view_of(preview).kind;
	bool wakes_later = false;
	const json_t *one;
	struct table *t = table_new(headers);
	size_t i;
	fputs("A ", cli->out);
	text_print(cli->out, value_text(preview, "severity", "?"));
	fprintf(cli->out, " alert (%s) about ", value_text(preview, "kind", "?"));
	text_print(cli->out, value_text(preview, "monitor", "?"));
	fputs(json_array_size(value_at(preview, "receivers")) > 0 ? " would go to:\n"
								  : " would go to no channel.\n",
		cli->out);
	json_array_foreach (value_at(preview, "receivers"), i, one) {
		table_add(t, value_text(one, "channel", NULL));
		add_delay(t, recipients_delay_ms(preview, one, "at"), ", if it is still open");
		add_delay(t, recipients_delay_ms(preview, one, "wakes_at"), "");
		table_add(t, value_text(one, "route", NULL));
		table_add(t, json_is_true(value_at(one, "recoveries")) ? "yes" : "no");
		table_add(t, json_is_true(value_at(one, "reminders")) ? "yes" : "no");
		add_on_call(t, one);
		wakes_later |= recipients_delay_ms(preview, one, "wakes_at") > 0;
	}
	table_print(t, cli->out, cli->color, 2);
	if (value_text(preview, "silent_route", NULL))
		text_printf(cli->out, "The silent route %s excludes the organization's channels.\n",
			value_text(preview, "silent_route", ""));
	if (wakes_later && kind == ALERT_FLAPPING)
		fputs("It wakes only while the monitor is down.\n", cli->out);
	if (wakes_later && kind == ALERT_UNDETERMINED)
		fputs("It wakes only if no seat votes or the remaining seats fail, unless a route or channel names it.\n",
			cli->out);
}

static int command_route_explain(struct cli *cli, const struct args *args)
{
	const char *kind = args_value(args, "kind");
	json_t *preview = cli_call(cli, NULL,
		"GET /monitors/%s/receivers?kind=%s&severity=%s&reason=%s&at=%s", args->operand[0],
		kind ? kind : "down", args_value(args, "severity"), args_value(args, "reason"),
		args_value(args, "at"));

	return cli_show(cli, preview, print_route_recipients);
}

/* ---- rotas */

#define SHIFTS_MAX "100"

/* Like cli_call(). The first "%s" of REQUEST is the rota that the arguments name; A and B may
 * follow. */
static json_t *call_rota(
	struct cli *cli, json_t *body, const char *request, const char *a, const char *b)
{
	char *name = change_name(cli);
	json_t *response = cli_call(cli, body, request, name, a, b);

	free(name);
	return response;
}

/* ---- lists */

static const char *const rota_columns[] = {"NAME", "ON CALL", "UNTIL", "THEN", NULL};

static void add_rota(struct table *t, const json_t *one)
{
	table_printf(
		t, "%s/%s", value_text(one, "organization", "?"), value_text(one, "name", "?"));
	table_add(t, value_text(one, "on_call.who", NULL));
	table_add_local(t, value_text(one, "on_call.to", NULL));
	table_add(t, value_text(one, "next.who", NULL));
}

static void print_shifts(struct cli *cli, const json_t *rota)
{
	static const char *const headers[] = {"FROM", "TO", "ON CALL", NULL};
	struct table *t = table_new(headers);
	const json_t *one;
	size_t i;
	json_array_foreach (value_at(rota, "shifts"), i, one) {
		table_add_local(t, value_text(one, "from", NULL));
		table_add_local(t, value_text(one, "to", NULL));
		table_add(t, value_text(one, "who", NULL));
	}
	table_print(t, cli->out, cli->color, 0);
}

static int command_rota_show(struct cli *cli, const struct args *args)
{
	json_t *rota = call_rota(cli, NULL, "GET /rotas/%s?limit=" SHIFTS_MAX "&from=%s&to=%s",
		args_value(args, "from"), args_value(args, "to"));

	return cli_show(cli, rota, print_shifts);
}

/* ---- changes */

/* Prints a confirmation after the override by WHO has changed. Takes ownership of ROTA. */
static int confirm(
	struct cli *cli, json_t *rota, const char *before, const char *who, const char *after)
{
	char until[TEXT_SIZE];

	return cli_confirm(cli, rota, "%s%s %s. On call now: %s, until %s.", before, who, after,
		value_text(rota, "on_call.who", "?"),
		text_local(until, value_text(rota, "on_call.to", "")));
}

static int command_rota_take(struct cli *cli, const struct args *args)
{
	json_t *body = json_pack("{s:s, s:s*, s:s*, s:s*}", "who", args->operand[1], "from",
		args_value(args, "from"), "to", args_value(args, "to"), "for",
		args_value(args, "for"));

	if (!body)
		return cli_usage(cli, "the arguments are not accepted; accepted: UTF-8 text");
	json_t *rota = call_rota(cli, body, "POST /rotas/%s/exceptions", NULL, NULL);
	return confirm(cli, rota, "", args->operand[1], "takes over");
}

/* The overrides of ROTA that have not ended and have WHICH as their person or id; a new
 * reference. */
static json_t *find_overrides(const json_t *rota, const char *which, int64_t now_wall_ms)
{
	json_t *out = json_array(), *one;
	int64_t to_wall_ms;
	size_t i;
	json_array_foreach (value_at(rota, "exceptions"), i, one) {
		const char *id = value_text(one, "id", NULL);
		if (id && time_parse(value_text(one, "to", ""), &to_wall_ms) == 0 &&
			to_wall_ms > now_wall_ms &&
			(strcmp(id, which) == 0 || strcmp(value_text(one, "who", ""), which) == 0))
			json_array_append(out, one);
	}
	return out;
}

static void print_overrides(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = {"ID", "FROM", "TO", NULL};
	struct table *t = table_new(headers);
	const json_t *one;
	size_t i;
	json_array_foreach (list, i, one) {
		table_add(t, value_text(one, "id", NULL));
		table_add_local(t, value_text(one, "from", NULL));
		table_add_local(t, value_text(one, "to", NULL));
	}
	table_print(t, cli->err, false, 2);
}

static int cancel(struct cli *cli, const json_t *override)
{
	json_t *rota = call_rota(
		cli, NULL, "DELETE /rotas/%s/exceptions/%s", value_text(override, "id", ""), NULL);

	return confirm(
		cli, rota, "The override by ", value_text(override, "who", "?"), "is cancelled");
}

static int command_rota_cancel(struct cli *cli, const struct args *args)
{
	const char *which = args->operand[1];
	json_t *rota = call_rota(cli, NULL, "GET /rotas/%s", NULL, NULL), *found;
	int status = CLI_FAILED;

	if (!rota)
		return CLI_FAILED;
	/* The coordinator's time is rounded down to the second, and an override that was just
	 * cancelled has ended since. */
	found = find_overrides(rota, which, client_wall_ms(cli->client) + 999);
	if (json_array_size(found) == 1) {
		status = cancel(cli, json_array_get(found, 0));
	} else if (json_array_size(found) == 0) {
		cli_fail(cli,
			"rota '%s' has no current or future override '%s'; an override from a file must be removed in that file",
			args->operand[0], which);
	} else {
		cli_fail(cli, "'%s' has several overrides; select one by its ID:", which);
		print_overrides(cli, found);
	}
	json_decref(found);
	json_decref(rota);
	return status;
}

static void print_feed(struct cli *cli, const json_t *feed)
{
	text_printf(cli->out, "%s\n", value_text(feed, "url", ""));
	cli_note(cli,
		"Anyone with this URL can read the calendar. The previous URL no longer works.");
}

static int command_rota_feed(struct cli *cli, const struct args *args UNUSED)
{
	return cli_show(cli, call_rota(cli, NULL, "POST /rotas/%s/feed", NULL, NULL), print_feed);
}

/* ---- the command line */

// clang-format off
#define ROTA_ORG {"org", 0, "ORG", "the organization; default: that of the API key, or 'default'"}
// clang-format on

static const struct cli_option route_explain_options[] = {
	{"kind", 0, "KIND", "the kind of alert; default: down"},
	{"severity", 0, "SEVERITY", "the severity of the alert; default: critical"},
	{"reason", 0, "CODE", "the reason of the alert, for example dns.timeout; default: none"},
	{"at", 0, "TIME", "when the alert opens, for example 2027-03-31T22:00:00Z; default: now"},
	{0},
};

static const struct cli_option rota_show_options[] = {
	ROTA_ORG,
	{"from", 0, "TIME", "start with the shift at this time; default: now"},
	{"to", 0, "TIME", "show shifts that start before this time; default: four weeks later"},
	{0},
};

static const struct cli_option rota_take_options[] = {
	ROTA_ORG,
	{"from", 0, "TIME", "start: 2026-12-24T18:00:00+09:00; default: now"},
	{"to", 0, "TIME", "end time"},
	{"for", 0, "DURATION", "duration instead of --to, for example 12h"},
	{0},
};

static const struct cli_option rota_options[] = {ROTA_ORG, {0}};

const struct command route_commands[] = {
	{"route", "explain", "MONITOR", 1, 1, .options = route_explain_options,
		.run = command_route_explain,
		.summary = "Show who would be notified of an alert for a monitor, and when"},
	{"rota", "list", .call = "GET /rotas", .columns = rota_columns, .add_row = add_rota,
		.empty =
			"There is no rota: quorate rota add oncall 'members=[yuki, ken]' from=2026-01-05",
		.summary = "List rotas with the current and next person on call"},
	{"rota", "show", "NAME", 1, 1, .options = rota_show_options, .run = command_rota_show,
		.summary = "Show the shifts of a rota"},
	{"rota", "take", "NAME WHO", 2, 2, .options = rota_take_options, .run = command_rota_take,
		.summary = "Override who is on call for a period",
		.details = "  quorate rota take oncall ken --for 12h"},
	{"rota", "cancel", "NAME WHO", 2, 2, .options = rota_options, .run = command_rota_cancel,
		.summary = "Cancel an override",
		.details = "  quorate rota cancel oncall ken\n\n"
			   "If the person has several overrides, WHO is the ID of one."},
	{"rota", "feed", "NAME", 1, 1, .options = rota_options, .run = command_rota_feed,
		.summary = "Generate a new calendar (iCalendar) URL for a rota"},
	{0},
};
