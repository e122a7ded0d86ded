// SPDX-License-Identifier: MIT
/* quorate history: verdicts and response times of a monitor in steps, and the states that it was
 * in. */
#include "cli/commands/cli.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <inttypes.h>

#define ROWS_WANTED 60

/* The shortest of the usual steps that gives few rows for LENGTH_MS. */
static const char *usual_step(int64_t length_ms)
{
	static const char *const steps[] = {"1m", "5m", "1h", "6h", "1d", "7d"};
	size_t i = 0;
	int64_t ms;

	while (i + 1 < ARRAY_LEN(steps) && duration_parse(steps[i], &ms) == 0 &&
		length_ms > ms * ROWS_WANTED)
		i++;
	return steps[i];
}

static void add_time(struct table *t, const json_t *step, const char *name)
{
	const json_t *us = json_object_get(step, name);

	if (json_is_integer(us))
		table_printf(t, "%.1f ms", (double)json_integer_value(us) / 1000);
	else
		table_add(t, NULL);
}

/* For example "0.52 (0.5 to 0.61)". */
static void add_measure(struct table *t, const json_t *step)
{
	char average[32], least[32], most[32];

	if (!json_is_number(value_at(step, "average"))) {
		table_add(t, NULL);
		return;
	}
	table_printf(t, "%s (%s to %s)",
		text_double(average, json_number_value(value_at(step, "average"))),
		text_double(least, json_number_value(value_at(step, "min"))),
		text_double(most, json_number_value(value_at(step, "max"))));
}

/* For example "tcp.timeout: 3, http.status: 1"; NULL: there are none. */
static void add_reasons(struct table *t, const json_t *reasons)
{
	struct buf line;
	const char *code;
	json_t *n;

	buf_init(&line, 400);
	json_object_foreach ((json_t *)(uintptr_t)reasons, code, n)
		if (buf_printf(&line, "%s%s: %" PRId64, line.size_bytes ? ", " : "", code,
			    (int64_t)json_integer_value(n)) == -1)
			break;
	table_add(t, line.size_bytes ? buf_text(&line) : NULL);
	buf_clear(&line);
}

/* MEASURE NULL: no value was asked for. */
static void print_steps(struct cli *cli, const json_t *steps, const char *measure)
{
	static const char *const plain[] = {
		"FROM", "REGION", "VERDICT", ">CHECKS", ">P50", ">P95", "REASONS", NULL};
	const char *const measured[] = {
		"FROM", "REGION", "VERDICT", ">CHECKS", ">P50", ">P95", measure, "REASONS", NULL};
	struct table *t = table_new(measure ? measured : plain);
	const json_t *step;
	size_t i;

	json_array_foreach ((json_t *)(uintptr_t)steps, i, step) {
		const char *verdict = value_text(step, "verdict", "?");
		table_add_local(t, value_text(step, "from", NULL));
		table_add(t, value_text(step, "region", NULL));
		table_add_styled(t, style_of(verdict), verdict);
		table_printf(t, "%" PRId64, value_int(step, "count", 0));
		add_time(t, step, "p50_us");
		add_time(t, step, "p95_us");
		if (measure)
			add_measure(t, step);
		add_reasons(t, value_at(step, "reasons"));
	}
	table_print(t, cli->out, cli->color, 0);
}

static void add_state(struct table *t, const json_t *state)
{
	const char *name = value_text(state, "state", "?");
	char text[TEXT_SIZE];

	table_add_local(t, value_text(state, "from", NULL));
	table_add_styled(t, style_of(name), name);
	table_add(t, text_duration(text, value_int(state, "seconds", 0) * 1000));
	table_add(t, value_text(state, "case", NULL));
}

static void print_history(struct cli *cli, const json_t *history)
{
	static const char *const headers[] = {"FROM", "STATE", ">FOR", "ALERT", NULL};

	print_steps(cli, value_at(history, "steps"), args_value(cli->args, "measure"));
	fputc('\n', cli->out);
	cli_print_table(cli, headers, value_at(history, "states"), add_state);
}

static int command_history(struct cli *cli, const struct args *args)
{
	const char *step = args_value(args, "step"), *phase = args_value(args, "phase");
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];
	int64_t from_wall_ms, to_wall_ms;

	if (!cli_read_instant(cli, args, "from", DAY_MS, &from_wall_ms) ||
		!cli_read_instant(cli, args, "to", 0, &to_wall_ms))
		return CLI_USAGE;
	if (from_wall_ms >= to_wall_ms)
		return cli_usage(cli, "--from is not before --to");
	json_t *history = cli_call(cli, NULL,
		"GET /monitors/%s/history?from=%s&to=%s&step=%s&phase=%s&measure=%s",
		args->operand[0], time_format(from_wall_ms, from), time_format(to_wall_ms, to),
		step ? step : usual_step(to_wall_ms - from_wall_ms), phase ? phase : "response",
		args_value(args, "measure"));
	return cli_show(cli, history, print_history);
}

/* ---- the command line */

static const struct cli_option history_options[] = {
	{"from", 0, "TIME", "start: a time, or a duration before now, such as 90d; default: 1d"},
	{"to", 0, "TIME", "end, in the same format; default: now"},
	{"step", 0, "DURATION", "the period of each row: 5m, 1h, 1d; default: at most 60 rows"},
	{"phase", 0, "PHASE",
		"the phase to show times for: response (default), resolve, connect, tls, "
		"first_byte or transfer"},
	{"measure", 0, "NAME",
		"show the average and range of this metric of a program, such as time"},
	{0},
};

const struct command history_commands[] = {
	{"history", NULL, "MONITOR", 1, 1, .options = history_options, .run = command_history,
		.summary = "Show past results, response times and states of a monitor, by region",
		.details =
			"  quorate history shop --from 90d --step 1d\n\n"
			"VERDICT is the worst in the period of a row. P50 is the median and P95 the 95th "
			"percentile. Daily data is kept forever, hourly data for 400 days, and finer data"
			" as long as raw results."},
	{0},
};
