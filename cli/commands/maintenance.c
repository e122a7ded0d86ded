// SPDX-License-Identifier: MIT
/* quorate maintenance: times in which no alert opens. They begin now or later, once or
 * regularly. */
#include "cli/commands/change.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

/* ---- the request */

static void add_comma_separated(json_t *body, const char *member, const char *words)
{
	json_t *list = member_or_add(body, member, json_array);

	for (size_t n; *words; words += n + (words[n] == ',')) {
		n = strcspn(words, ",");
		json_array_append_new(list, json_stringn(words, n));
	}
}

/* Adds NAME=VALUE to the labels. Returns -1 after printing an error. */
static int add_label(struct cli *cli, json_t *body, const char *text)
{
	const char *equal = strchr(text, '=');

	if (!equal || equal == text) {
		cli_usage(cli, "--label '%.64s' is not accepted; accepted: NAME=VALUE", text);
		return -1;
	}
	json_object_setn_new(member_or_add(body, "labels", json_object), text,
		(size_t)(equal - text), json_string(equal + 1));
	return 0;
}

json_t *cli_coverage(struct cli *cli, const struct args *args)
{
	static const char *const texts[] = {
		"from", "to", "for", "at", "zone", "reason", "announce", "match"};
	json_t *body = json_pack("{s:s*}", "organization", args_value(args, "org"));
	const char *text;

	if (!body) {
		cli_usage(cli, "--org is not accepted; accepted: UTF-8 text");
		return NULL;
	}

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		if ((text = args_value(args, texts[i])))
			json_object_set_new(body, texts[i], json_string(text));
	/* Not split at commas, since names may have some. */
	for (int i = 0; i < args->n_operands; i++)
		json_array_append_new(
			member_or_add(body, "monitors", json_array), json_string(args->operand[i]));
	for (int i = 0; (text = args_nth(args, "service", i)); i++)
		json_array_append_new(
			member_or_add(body, "services", json_array), json_string(text));
	for (int i = 0; (text = args_nth(args, "every", i)); i++)
		add_comma_separated(body, "every", text);
	for (int i = 0; (text = args_nth(args, "label", i)); i++) {
		if (add_label(cli, body, text) == -1) {
			json_decref(body);
			return NULL;
		}
	}
	return body;
}

json_t *cli_named_coverage(struct cli *cli, const struct args *args)
{
	json_t *body = cli_coverage(cli, args), *monitors = json_object_get(body, "monitors");

	json_array_remove(monitors, 0);
	if (json_array_size(monitors) == 0)
		json_object_del(body, "monitors");
	return body;
}

/* ---- describing a maintenance */

static char *describe_labels(const json_t *labels)
{
	char *out = mem_strdup("");
	const char *name;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)labels, name, value)
		mem_append(&out, "%s%s=%s", *out ? " and " : "", name, value_text(value, "", "?"));
	return out;
}

/* Returns, for example, "shop, blog; service checkout; label team=web; of acme". */
char *cli_coverage_words(const json_t *mt)
{
	char *monitors = value_join(value_at(mt, "monitors"), ", "),
	     *services = value_join(value_at(mt, "services"), ", service "),
	     *labels = describe_labels(value_at(mt, "labels"));
	const char *organization = value_text(mt, "organization", NULL);
	const char *glue = text_same(value_text(mt, "match", NULL), "all") ? " with " : "; ";
	bool some = *monitors || *services || *labels;
	const json_t *matched = value_at(mt, "organizations");
	char *several = json_array_size(matched) > 1 ? value_join(matched, ", ") : NULL;

	if (several)
		organization = several;
	else if (text_same(organization, "*"))
		organization = "all organizations";
	char *out = mem_printf("%s%s%s%s%s%s%s%s%s", monitors, *monitors && *services ? glue : "",
		*services ? "service " : "", services,
		(*monitors || *services) && *labels ? glue : "", *labels ? "label " : "", labels,
		organization ? some ? "; of " : "all of " : "", organization ? organization : "");

	free(several);
	free(monitors);
	free(services);
	free(labels);
	return out;
}

void cli_note_others(struct cli *cli, const json_t *object)
{
	char *others = value_join(value_at(object, "other_organizations"), ", ");

	if (*others)
		cli_note(cli,
			"quorate: warning: '%s' does not cover the matching monitors of %s; for those, add one with --org, or with 'organization' in a file",
			value_text(object, "name", "?"), others);
	free(others);
}

char *cli_covered_words(const json_t *object)
{
	const json_t *covered = value_at(object, "covered"),
		     *owners = value_at(object, "organizations");
	int64_t more = value_int(object, "covers", 0) - (int64_t)json_array_size(covered);
	char *names, *several, *out, rest[TEXT_SIZE] = "";

	if (json_array_size(covered) == 0)
		return covered ? mem_strdup("monitors: none yet") : NULL;
	if (more > 0)
		snprintf(rest, sizeof(rest), " and %lld more", (long long)more);
	names = value_join(covered, ", ");
	several = value_join(owners, ", ");
	out = mem_printf("monitors: %s%s; organization%s: %s", names, rest,
		json_array_size(owners) > 1 ? "s" : "",
		owners ? several : value_text(object, "organization", ""));
	free(names);
	free(several);
	return out;
}

void cli_note_covered(struct cli *cli, const json_t *object)
{
	char *words = cli_covered_words(object);

	if (words && value_int(object, "covers", 0) > 0)
		cli_note(cli, "Selected %s.", words);
	cli_print_warnings(cli, NULL, object);
	free(words);
}

char *cli_schedule_words(const json_t *mt)
{
	char *days = value_join(value_at(mt, "every"), ", "), *out;

	if (*days)
		out = mem_printf("%s at %s %s for %s", days, value_text(mt, "at", "?"),
			value_text(mt, "zone", "UTC"), value_text(mt, "for", "?"));
	else
		out = mem_strdup("once");
	free(days);
	return out;
}

/* Returns "until …, ends in 2 h", "from … until …" or "over". */
static char *describe_window(const json_t *mt)
{
	const char *from = value_text(mt, "window.from", NULL),
		   *to = value_text(mt, "window.to", NULL);
	char a[TEXT_SIZE], b[TEXT_SIZE];

	if (!from || !to)
		return mem_strdup("over");
	if (json_is_true(value_at(mt, "on")))
		return mem_printf("now, until %s (%s)", text_local(a, to), text_ago(b, to));
	return mem_printf("%s to %s", text_local(a, from), text_local(b, to));
}

/* ---- the commands */

static void print_new_maintenance(struct cli *cli, const json_t *mt)
{
	char *scope = cli_coverage_words(mt), *window = describe_window(mt),
	     *when = cli_schedule_words(mt);
	int64_t covers = value_int(mt, "covers", 0);

	text_print(cli->out, value_text(mt, "id", "?"));
	fputc('\n', cli->out);
	cli_note(cli, "Maintenance of %s: %s%s%s%s.", scope, window,
		strcmp(when, "once") == 0 ? "" : ", and again ",
		strncmp(when, "day", strlen("day")) == 0 ? "every " : "",
		strcmp(when, "once") == 0 ? "" : when);
	if (covers == 0 && !value_at(mt, "warnings"))
		cli_note(cli, "No monitor is covered yet.");
	else if (covers > 0)
		cli_note(cli,
			"It covers %lld %s: checks continue, but no alert opens before it ends.",
			(long long)covers, covers == 1 ? "monitor" : "monitors");
	free(scope);
	free(window);
	free(when);
}

int cli_add_coverage(struct cli *cli, const char *request,
	void (*print)(struct cli *cli, const json_t *response))
{
	json_t *body = cli_coverage(cli, cli->args);

	if (!body)
		return CLI_USAGE;
	json_t *response = cli_call(cli, body, request);

	cli_show(cli, json_incref(response), print);
	cli_note_covered(cli, response);
	return cli_finish(response);
}

static int command_maintenance_add(struct cli *cli, const struct args *args)
{
	if (!args_has(args, "from") && !args_has(args, "every"))
		return cli_usage(cli,
			"maintenance add: the time is missing; accepted: --from TIME, or --every DAYS --at TIME; to start "
			"now, use 'quorate maintenance start'");
	return cli_add_coverage(cli, "POST /maintenances", print_new_maintenance);
}

static int command_maintenance_start(struct cli *cli, const struct args *args)
{
	if (!args_has(args, "for") && !args_has(args, "to"))
		return cli_usage(cli,
			"maintenance start: the duration is missing; accepted: --for DURATION, for example 2h, or --to TIME");
	return cli_add_coverage(cli, "POST /maintenances", print_new_maintenance);
}

static int set_cb(struct cli *cli, json_t *mt, void *fields)
{
	bool once = json_array_size(json_object_get(mt, "every")) == 0;
	int status = change_unset(cli, mt);

	/* A single window is stored with its end, which a duration replaces. */
	if (once && json_object_get(fields, "for"))
		json_object_del(mt, "to");
	change_merge(mt, fields);
	return status;
}

static int command_maintenance_set(struct cli *cli, const struct args *args)
{
	json_t *fields = cli_named_coverage(cli, args);
	int status = fields ? change_require(cli, fields) : CLI_USAGE;

	if (status == CLI_OK)
		status = change_run(cli, &(struct cli_change){.apply = set_cb, .arg = fields});
	json_decref(fields);
	return status;
}

static void print_ended(struct cli *cli, const json_t *mt)
{
	char *scope = cli_coverage_words(mt), *window = describe_window(mt);

	cli_note(cli,
		"Maintenance of %s has ended: it is checked now, and remaining failures raise alerts.%s%s",
		scope, strcmp(window, "over") == 0 ? "" : " Its next window: ",
		strcmp(window, "over") == 0 ? "" : window);
	free(scope);
	free(window);
}

static int command_maintenance_end(struct cli *cli, const struct args *args)
{
	json_t *body = cli_coverage(cli, args);

	if (!body)
		return CLI_USAGE;
	if (json_object_size(body) > 1 || (args->n_operands != 1 && json_object_size(body) > 0))
		return cli_show(cli, cli_call(cli, body, "POST /maintenances/end"), print_ended);
	json_decref(body);
	if (args->n_operands == 0)
		return cli_usage(cli,
			"maintenance end: nothing is selected; accepted: an id, or the monitors, --service, --label and --org of 'maintenance start'");
	return cli_show(cli, cli_call(cli, NULL, "POST /maintenances/%s/end", args->operand[0]),
		print_ended);
}

static void add_row(struct table *t, const json_t *mt)
{
	char *scope = cli_coverage_words(mt), *when = cli_schedule_words(mt),
	     *window = describe_window(mt);

	table_add(t, value_text(mt, "id", NULL));
	table_add(t, scope);
	table_add(t, value_text(mt, "covers", NULL));
	table_add(t, when);
	table_add_styled(t, json_is_true(value_at(mt, "on")) ? STYLE_WARNING : STYLE_PLAIN, window);
	table_add(t, value_text(mt, "reason", NULL));
	free(scope);
	free(when);
	free(window);
}

static const char *const columns[] = {"ID", "FOR", ">MONITORS", "WHEN", "WINDOW", "REASON", NULL};

/* ---- the command line */

// clang-format off
#define ANNOUNCE {"announce", 0, "TEXT", "the announcement on status pages"}
// clang-format on

/* clang-format off */
#define SCHEDULE \
	{"from", 0, "TIME", "start: 2026-12-24T02:00:00Z; with --every: the earliest start"}, \
	{"to", 0, "TIME", "end; with --every: no window starts at or after this time"}, \
	{"for", 0, "DURATION", "duration instead of --to, for example 2h"}, \
	{"every", 0, "DAYS", \
		"recur on: day, monday ... sunday, 1 ... 31, last, first-sunday ... last-friday; " \
		"separated by commas; may be repeated"}, \
	{"at", 0, "HH:MM", "with --every: the time of day"}, \
	{"zone", 0, "ZONE", "with --every: the time zone, for example Asia/Tokyo; default: that of the organization"}
/* clang-format on */

static const struct cli_option maintenance_start_options[] = {
	MAINTENANCE_SCOPE,
	ANNOUNCE,
	{"for", 0, "DURATION", "duration, for example 2h"},
	{"to", 0, "TIME", "end time instead of --for: 2026-12-24T02:00:00Z"},
	{0},
};

static const struct cli_option maintenance_end_options[] = {
	MAINTENANCE_SCOPE,
	{0},
};

static const struct cli_option maintenance_add_options[] = {
	MAINTENANCE_SCOPE,
	ANNOUNCE,
	SCHEDULE,
	{0},
};

static const struct cli_option maintenance_set_options[] = {
	SELECTOR_OPTIONS,
	{"reason", 0, "TEXT", "the reason"},
	ANNOUNCE,
	SCHEDULE,
	CHANGE_UNSET,
	{0},
};

// clang-format off
const struct command maintenance_commands[] = {
	{"maintenance", "start", "[MONITOR...]", 0, ARGS_MAX, .options = maintenance_start_options,
		.run = command_maintenance_start, .summary = "Start a maintenance window now; no alert opens until it ends",
		.details = "  quorate maintenance start shop --for 2h --reason 'new database'\n"
			"  quorate maintenance start --service shop --label env=staging --for 30m\n\n"
			"Checks continue, and an outage that began earlier still counts. When the window ends, each monitor "
			"is checked again, and remaining failures raise alerts."},
	{"maintenance", "add", "[MONITOR...]", 0, ARGS_MAX, .options = maintenance_add_options, .run = command_maintenance_add,
		.summary = "Schedule a single or recurring maintenance window",
		.details = "  quorate maintenance add shop --from 2026-12-24T02:00:00+09:00 --for 2h\n"
			"  quorate maintenance add --service checkout --every monday,thursday --at 02:00 --zone Asia/Tokyo --for 2h\n"
			"  quorate maintenance add --org acme --every second-tuesday --at 18:00 --for 6h\n\n"
			"A window keeps its duration across daylight saving changes. A skipped start time"
			" means the first time after it; a repeated one means its first occurrence."},
	{"maintenance", "set", "ID [MONITOR...]", 1, ARGS_MAX, .options = maintenance_set_options, .call = "PUT /maintenances/%s",
		.run = command_maintenance_set, .summary = "Change settings of a maintenance",
		.details = "  quorate maintenance set ID --for 3h\n\n"
			"--for counts from the start of the window. Given monitors or services replace "
			"the present ones; labels are merged by name."},
	{"maintenance", "edit", "ID", 1, 1, .call = "PUT /maintenances/%s", .run = edit_run,
		.summary = "Edit a maintenance in your editor"},
	{"maintenance", "end", "[ID | MONITOR...]", 0, ARGS_MAX, .options = maintenance_end_options, .run = command_maintenance_end,
		.summary = "End the current maintenance window",
		.details = "  quorate maintenance end --service shop --label env=staging\n\n"
			"It ends the window that was started with the same selectors, and none if several were; --reason tells those apart. The monitors "
			"are checked, and remaining failures raise alerts."},
	{"maintenance", "list", .call = "GET /maintenances", .columns = columns, .add_row = add_row,
		.empty = "No maintenance is planned: quorate maintenance start MONITOR --for 2h",
		.summary = "List maintenances with their current or next window"},
	{"maintenance", "remove", "ID", 1, 1, .call = "DELETE /maintenances/%s", .done = "Maintenance %s is removed.",
		.summary = "Remove a maintenance with all its windows"},
	{0},
};
// clang-format on
