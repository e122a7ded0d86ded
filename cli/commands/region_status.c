// SPDX-License-Identifier: MIT
/* quorate region status and quorate monitor regions: the figures that distinguish a fault of a
 * region from one of a target. */
#include "cli/commands/cli.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"

#include <inttypes.h>

#define NAMED_MAX 5

static int64_t in_ms(const json_t *object, const char *name)
{
	return (member_int(object, name) + 500) / 1000;
}

/* ---- region status */

static void add_speed(struct table *t, const json_t *region)
{
	const char *speed = member_text_or_empty(region, "speed");
	const json_t *sample = json_object_get(region, "sample");

	if (!json_is_object(sample))
		table_add(t, NULL);
	else
		table_printf(t, "%" PRId64 " ms, usually %" PRId64 " ms%s", in_ms(sample, "now_us"),
			in_ms(sample, "usual_us"),
			strcmp(speed, "slower_everywhere") == 0 ? " (slower elsewhere too)" : "");
}

static void add_failures(struct table *t, const json_t *failures)
{
	const json_t *monitors = json_object_get(failures, "monitors");
	int64_t count = member_int(failures, "count");
	struct buf line;
	size_t i;

	buf_init(&line, SIZE_MAX / 2);
	for (i = 0; i < json_array_size(monitors) && i < NAMED_MAX; i++) {
		const json_t *monitor = json_array_get(monitors, i);
		const char *organization = member_text_or_empty(monitor, "organization");
		bool is_default = strcmp(organization, ORGANIZATION_DEFAULT) == 0;
		ensure(buf_printf(&line, "%s%s%s%s", i ? ", " : "", is_default ? "" : organization,
			       is_default ? "" : "/", member_text_or_empty(monitor, "name")) == 0);
	}
	if (count > (int64_t)i)
		ensure(buf_printf(&line, " and %" PRId64 " more", count - (int64_t)i) == 0);
	table_add(t, count > 0 ? buf_text(&line) : NULL);
	buf_clear(&line);
}

static const char *const status_columns[] = {
	"NAME", "TROUBLE", ">PROBES", ">MONITORS", "RESPONSE", "FAILING ONLY HERE", NULL};

static void add_status(struct table *t, const json_t *region)
{
	const char *trouble = member_text_or_empty(region, "trouble");

	table_add(t, member_text(region, "name"));
	table_add_styled(t, strcmp(trouble, "none") == 0 ? STYLE_GOOD : STYLE_WARNING, trouble);
	table_printf(t, "%" PRId64 " of %" PRId64, value_int(region, "probes.voting", 0),
		value_int(region, "probes.total", 0));
	table_add(t, value_text(region, "monitors", NULL));
	add_speed(t, region);
	add_failures(t, json_object_get(region, "failing_only_here"));
}

/* ---- monitor regions */

static void add_region(struct table *t, const json_t *region)
{
	const char *verdict = member_text_or_empty(region, "verdict");
	const json_t *share = json_object_get(region, "share");
	char text[32];

	table_add(t, member_text(region, "region"));
	if (strcmp(verdict, "none") == 0)
		table_add(t, member_is_true(region, "assigned") ? "no result" : "not checked");
	else if (member_is_true(region, "counts"))
		table_add_styled(t, style_of(verdict), verdict);
	else
		table_printf(t, "%s (not counted)", verdict);
	if (json_is_integer(json_object_get(region, "response_us")))
		table_printf(t, "%.1f ms", (double)member_int(region, "response_us") / 1000);
	else
		table_add(t, NULL);
	if (json_is_number(share))
		table_printf(t, "%s %%", text_double(text, json_number_value(share)));
	else
		table_add(t, NULL);
	table_printf(
		t, "%" PRId64, value_int(region, "succeeded", 0) + value_int(region, "failed", 0));
	table_add(t, value_text(region, "failed", NULL));
}

/* Only whole minutes count, so the present one would make a duration shrink when it ends. */
static void add_outage(struct table *t, const json_t *outage)
{
	table_add_local(t, member_text(outage, "from"));
	table_printf(t, "about %" PRId64 " min%s", value_int(outage, "seconds", 0) / 60,
		member_text(outage, "to") ? "" : " so far");
	table_add(t, member_text(outage, "region"));
	table_add(t, member_text(outage, "reason"));
}

static void print_regions(struct cli *cli, const json_t *response)
{
	static const char *const regions[] = {
		"REGION", "NOW", ">RESPONSE", ">SUCCEEDED", ">CHECKS", ">FAILED", NULL};
	static const char *const outages[] = {"REGIONAL OUTAGE", ">FOR", "REGION", "REASON", NULL};
	const json_t *listed = value_at(response, "outages.items");
	int64_t more = value_int(response, "outages.total", 0) - (int64_t)json_array_size(listed);

	if (json_array_size(value_at(response, "items")) == 0)
		cli_note(cli, "No region checks this monitor.");
	cli_print_table(cli, regions, value_at(response, "items"), add_region);
	if (json_array_size(listed) > 0)
		fputc('\n', cli->out);
	cli_print_table(cli, outages, listed, add_outage);
	if (more > 0)
		cli_note(cli, "Earlier outages that are not shown: %" PRId64 "; use --to.", more);
}

static int command_monitor_regions(struct cli *cli, const struct args *args)
{
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];
	int64_t from_wall_ms, to_wall_ms;
	const char *name = args->operand[0];

	if (!cli_read_instant(cli, args, "from", DAY_MS, &from_wall_ms) ||
		!cli_read_instant(cli, args, "to", 0, &to_wall_ms))
		return CLI_USAGE;
	if (from_wall_ms >= to_wall_ms)
		return cli_usage(cli, "--from is not before --to");
	/* Without --to, the period ends by the coordinator's clock, so that an outage can
	 * continue. */
	const char *end = args_has(args, "to") ? time_format(to_wall_ms, to) : NULL;
	json_t *regions = cli_call(cli, NULL, "GET /monitors/%s/regions?from=%s&to=%s", name,
		time_format(from_wall_ms, from), end);
	json_t *outages =
		regions ? cli_call(cli, NULL, "GET /monitors/%s/regional-outages?from=%s&to=%s",
				  name, from, end)
			: NULL;

	if (!outages) {
		json_decref(regions);
		return CLI_FAILED;
	}
	json_object_set_new(regions, "outages", outages);
	return cli_show(cli, regions, print_regions);
}

/* ---- the command line */

static const struct cli_option period_options[] = {
	{"from", 0, "TIME", "start: a time, or a duration before now, up to 92d; default: 1d"},
	{"to", 0, "TIME", "end, in the same format; default: now"},
	{0},
};

const struct command region_status_commands[] = {
	{"monitor", "regions", "MONITOR", 1, 1, .options = period_options,
		.run = command_monitor_regions,
		.summary = "Show each region's result, share of successful checks and outages"},
	{"region", "status", .call = "GET /overview/regions", .columns = status_columns,
		.add_row = add_status,
		.empty = "No region is registered yet: quorate region add NAME",
		.summary = "Show which regions are silent, fail monitors or are slower than usual",
		.details =
			"PROBES counts those that vote. RESPONSE is the median of a sample of monitors."},
	{0},
};
