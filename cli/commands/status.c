// SPDX-License-Identifier: MIT
/* quorate status: the state of monitors, probes and coordinator on one page. */
#include "cli/commands/cli.h"
#include "cli/client/client.h"
#include "cli/commands/evidence.h"
#include "cli/commands/reload_notes.h"
#include "proto/base/table.h"
#include "proto/base/mem.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define GIB (double)(INT64_C(1) << 30)

static void print_headline(struct cli *cli, const json_t *status)
{
	const char *word = value_text(status, "status", "?");
	char ago[TEXT_SIZE];

	text_printf(cli->out, "quorate %s at ", value_text(status, "version", "?"));
	text_print(cli->out, client_url(cli->client));
	fputs(": ", cli->out);
	style_print(
		cli->out, cli->color, strcmp(word, "ok") == 0 ? STYLE_GOOD : STYLE_WARNING, word);
	text_printf(cli->out, ", started %s\n\n",
		text_ago(ago, value_text(status, "started_at", NULL)));
}

/* Prints, for example, "12: 10 up, 2 down", in the order of NAMES, without zeros. */
static void print_counts(
	struct cli *cli, const char *label, const json_t *counts, const char *const *names)
{
	char *line = mem_printf("%" PRId64, value_int(counts, "total", 0));

	for (; *names; names++) {
		int64_t n = value_int(counts, *names, 0);
		if (n > 0)
			mem_append(&line, "%s %" PRId64 " %s", strchr(line, ':') ? "," : ":", n,
				*names);
	}
	evidence_line(cli, label, line);
	free(line);
}

/* Prints, for example, "chat: HTTP status 500; began 3m ago, 12 waiting". */
static void print_channels(struct cli *cli, const json_t *channels, const char *default_problem)
{
	json_t *channel;
	size_t i;

	json_array_foreach ((json_t *)(uintptr_t)channels, i, channel) {
		const char *problem = value_text(channel, "problem", default_problem);
		char ago[TEXT_SIZE];

		if (!problem)
			continue;
		evidence_printf(cli, "channel", "%s: %s; began %s, %" PRId64 " waiting%s",
			value_text(channel, "name", "?"), problem,
			text_ago(ago, value_text(channel, "since", NULL)),
			value_int(channel, "pending", 0),
			json_is_true(value_at(channel, "stopped")) ? "; stopped until a reload"
								   : "");
	}
}

static void print_unrouted(struct cli *cli, const json_t *notifications)
{
	const json_t *names = value_at(notifications, "unrouted_organizations");
	int64_t n = value_int(notifications, "unrouted_monitors", 0);

	if (n == 0)
		return;
	char *organizations = value_join(names, ", ");
	evidence_printf(cli, "unrouted",
		"no route or channel is set up for an outage of %" PRId64 " monitor%s in %s", n,
		n == 1 ? "" : "s", organizations);
	evidence_line(cli, "",
		json_is_true(value_at(notifications, "has_channel"))
			? "see quorate route explain MONITOR"
			: "there is no channel; see quorate channel add --help");
	free(organizations);
}

static void print_heartbeats(struct cli *cli, const json_t *heartbeats)
{
	const json_t *heartbeat;
	size_t i;

	json_array_foreach ((json_t *)(uintptr_t)heartbeats, i, heartbeat)
		if (value_text(heartbeat, "problem", NULL))
			evidence_printf(cli, "heartbeat", "%s: %s",
				value_text(heartbeat, "host", "?"),
				value_text(heartbeat, "problem", ""));
}

static void print_reloads(struct cli *cli, const json_t *reloads)
{
	const json_t *one;
	size_t i;

	json_array_foreach ((json_t *)(uintptr_t)reloads, i, one)
		reload_notes_print(
			cli, value_text(one, "program", "?"), value_text(one, "name", NULL), one);
}

static void print_waiting_mails(struct cli *cli, const json_t *pages)
{
	for (size_t i = 0; i < json_array_size(pages); i++) {
		const json_t *page = json_array_get(pages, i);
		const char *until = value_text(page, "until", nullptr);
		int64_t n = value_int(page, "mails", 0);
		char at[TEXT_SIZE];

		evidence_printf(cli, "subscribers",
			"status page %s: %" PRId64 " %s for a sending limit%s%s",
			value_text(page, "page", "?"), n, n == 1 ? "email waits" : "emails wait",
			until ? ", until " : ", and some will be given up; raise subscribers_a_day",
			until ? text_local(at, until) : "");
	}
}

/* Prints what needs the attention of an operator. */
static void print_troubles(struct cli *cli, const json_t *status)
{
	int64_t dead = value_int(status, "outbox.dead", 0),
		pending = value_int(status, "outbox.pending", 0);

	if (json_is_true(value_at(status, "held")) || json_is_true(value_at(status, "hold")))
		evidence_line(cli, "hold",
			"just started: no alert opens or closes until enough votes have arrived");
	if (json_is_true(value_at(status, "verdicts.mass_flip")))
		evidence_line(cli, "mass flip",
			"many monitors changed state within a minute: each is checked again after at least ten seconds before anyone is notified");
	if (json_is_false(value_at(status, "store.ok"))) {
		evidence_line(cli, "store", value_text(status, "store.problem", NULL));
		evidence_line(cli, "results", value_text(status, "store.results_problem", NULL));
	}
	evidence_line(cli, "disk", value_text(status, "store.disk_problem", NULL));
	evidence_line(cli, "backlog", value_text(status, "store.backlog_problem", NULL));
	evidence_line(cli, "overload", value_text(status, "store.speed_problem", NULL));
	evidence_line(cli, "history", value_text(status, "store.history_problem", NULL));
	evidence_line(cli, "files", value_text(status, "installation.problem", NULL));
	if (json_is_true(value_at(status, "installation.empty")))
		evidence_line(cli, "empty",
			"no monitors and no probes; unless this installation is new, check that its state directory is mounted");
	print_reloads(cli, value_at(status, "reloads"));
	evidence_line(cli, "backup", value_text(status, "backup.problem", NULL));
	evidence_line(cli, "sign-on", value_text(status, "single_sign_on.problem", NULL));
	evidence_line(cli, "standby", value_text(status, "standby.problem", NULL));
	const json_t *warnings = value_at(status, "standby.warnings");
	for (size_t i = 0; i < json_array_size(warnings); i++)
		evidence_line(
			cli, "failover", value_text(json_array_get(warnings, i), "text", NULL));
	if (json_is_true(value_at(status, "standby.from_memory")))
		evidence_line(cli, "database",
			"it does not respond: confirmed outages are notified from memory, and all other messages wait");
	evidence_line(cli, "overdue", value_text(status, "outbox.overdue", NULL));
	if (pending > 0 || dead > 0)
		evidence_printf(cli, "messages",
			"%" PRId64 " waiting to be delivered, %" PRId64 " undeliverable", pending,
			dead);
	evidence_list(cli, "channel", value_at(status, "notifications.unknown_organizations"));
	evidence_list(cli, "channel", value_at(status, "notifications.channel_warnings"));
	print_unrouted(cli, value_at(status, "notifications"));
	/* A key of organizations does not see the outbox. */
	if (value_at(status, "outbox"))
		print_channels(cli, value_at(status, "outbox.channels"), NULL);
	else
		print_channels(
			cli, value_at(status, "notifications.failing_channels"), "cannot deliver");
	print_waiting_mails(cli, value_at(status, "waiting_mails"));
	print_heartbeats(cli, value_at(status, "heartbeats"));
	const json_t *zones = value_at(status, "unknown_time_zones");
	for (size_t i = 0; i < json_array_size(zones); i++)
		evidence_line(cli, "time zone", json_string_value(json_array_get(zones, i)));
	const json_t *endless = value_at(status, "endless_maintenances");
	for (size_t i = 0; i < json_array_size(endless); i++)
		evidence_printf(cli, "maintenance",
			"%s never ends, so its monitors raise no alert; shorten its 'for', or remove it",
			json_string_value(json_array_get(endless, i)));
	const char *source;
	json_t *count;
	json_object_foreach (
		(json_t *)(uintptr_t)value_at(status, "missing_targets"), source, count)
		evidence_printf(cli, "discovery",
			"source %s has lost too many targets, and %lld of them can still alert; to accept "
			"the loss: quorate discover --once --only %s --any-loss",
			source, (long long)json_integer_value(count), source);
}

/* Prints how many monitors could not confirm an outage if one more seat were silent. */
static void print_margin(struct cli *cli, const json_t *status)
{
	int64_t none = value_int(status, "margin.none", 0) - value_int(status, "margin.chosen", 0),
		blind = value_int(status, "margin.blind", 0);

	if (none > 0)
		evidence_printf(cli, "margin",
			"%" PRId64 " monitor%s would lose the quorum if one more probe failed",
			none, none == 1 ? "" : "s");
	if (blind > 0)
		evidence_printf(cli, none > 0 ? "" : "margin",
			"%" PRId64 " monitor%s cannot be judged: too few probes vote", blind,
			blind == 1 ? "" : "s");
}

static void print_shared_places(struct cli *cli, const json_t *places)
{
	for (size_t i = 0; i < json_array_size(places); i++)
		evidence_line(cli, i == 0 ? "shared" : "",
			value_text(json_array_get(places, i), "words", NULL));
}

static void print_unproven(struct cli *cli, const json_t *status)
{
	int64_t n = value_int(status, "margin.unproven", 0);

	if (n > 0)
		evidence_printf(cli, "unproven",
			"%" PRId64
			" monitor%s judged without the seats that cannot reach the target; "
			"see 'quorate alert list'",
			n, n == 1 ? " is" : "s are");
}

/* A fleet is upgraded as a whole, so one probe stands for all. */
static void print_untested(struct cli *cli, const json_t *probes)
{
	const json_t *first = json_array_get(probes, 0);

	if (first)
		evidence_printf(cli, "outdated",
			"%s runs %s, which is not tested with this coordinator; upgrade it",
			value_text(first, "name", "?"), value_text(first, "version", "?"));
	if (json_array_size(probes) > 1)
		evidence_printf(cli, "", "%zu probes are that old; see 'quorate probe list'",
			json_array_size(probes));
}

static void print_acme(struct cli *cli, const json_t *certificate)
{
	const char *expires_at = value_text(certificate, "expires_at", NULL);
	char line[400], when[TEXT_SIZE];

	snprintf(line, sizeof(line), "%s %s%s", value_text(certificate, "name", "?"),
		expires_at ? "expires at " : "is being ordered",
		expires_at ? text_local(when, expires_at) : "");
	evidence_line(cli, "certificate", value_text(certificate, "problem", line));
}

static void print_move(struct cli *cli, const json_t *status)
{
	const json_t *port;
	size_t i;

	json_array_foreach (value_at(status, "door.former_ports"), i, port)
		evidence_printf(cli, "former port",
			"%d is open; to close it, remove it from door.former_ports and reload",
			(int)json_integer_value(port));
	evidence_list(cli, "not moved", value_at(status, "door.not_moved"));
	if (json_array_size(value_at(status, "door.not_moved")) > 0)
		evidence_line(cli, "",
			"if a probe stays in this list, correct coordinator.addresses in its probe.yml");
}

static void print_door(struct cli *cli, const json_t *status)
{
	if (!json_is_object(value_at(status, "door")))
		return;
	evidence_printf(cli, "door",
		"%" PRId64 " links, %" PRId64 " API clients, %" PRId64 " unauthenticated; %" PRId64
		" rejected as unauthorized",
		value_int(status, "door.links", 0), value_int(status, "door.api", 0),
		value_int(status, "door.strangers", 0),
		value_int(status, "door.ended.unauthorized", 0));
	print_move(cli, status);
	const json_t *acme = value_at(status, "door.acme");
	for (size_t i = 0; i < json_array_size(acme); i++)
		print_acme(cli, json_array_get(acme, i));
	if (!acme)
		evidence_line(
			cli, "certificate", value_text(status, "door.certificate_problem", NULL));
}

/* Prints, for example, "1.2 of 4.0 GiB; the oldest result came 3d ago, the limit is 7 days". */
static void print_history(struct cli *cli, const json_t *results)
{
	const char *oldest = value_text(results, "oldest_at", NULL);
	char ago[TEXT_SIZE];

	if (!oldest)
		return;
	evidence_printf(cli, "history",
		"%.1f of %.1f GiB; the oldest result arrived %s, the limit is %" PRId64 " days",
		(double)value_int(results, "used_bytes", 0) / GIB,
		(double)value_int(results, "limit_bytes", 0) / GIB, text_ago(ago, oldest),
		value_int(results, "limit_days", 0));
}

/* The retention clock stands still with the coordinator, so a lag of up to a long weekend casts no doubt on the system clock. */
#define ORDINARY_STOP_MS (96 * INT64_C(3600000))

static void print_retention_clock(struct cli *cli, const json_t *clock)
{
	int64_t ahead_ms = value_int(clock, "wall_ahead_ms", 0);
	char difference[TEXT_SIZE], left[TEXT_SIZE];

	if (!json_is_object(clock))
		return;
	text_duration(left, value_int(clock, "adopt_in_ms", 0));
	text_duration(difference, ahead_ms > 0 ? ahead_ms : -ahead_ms);
	if (ahead_ms == 0)
		evidence_printf(cli, "retention",
			"deletion by age starts in %s, when the system clock has been stable for a day",
			left);
	else if (ahead_ms < 0)
		evidence_printf(cli, "retention",
			"the system clock is %s behind the retention clock, which is next adjusted after %s of running",
			difference, left);
	else if (ahead_ms <= ORDINARY_STOP_MS)
		evidence_printf(cli, "retention",
			"deletion by age runs %s late for the next %s, which is normal after the coordinator was stopped",
			difference, left);
	else
		evidence_printf(cli, "retention",
			"the coordinator was stopped for %s, or the system clock is that far ahead of the retention clock, "
			"which is next adjusted after %s of running",
			difference, left);
}

static void print_page(struct cli *cli, const json_t *status)
{
	static const char *const states[] = {
		"down", "undetermined", "degraded", "up", "pending", "maintenance", "paused", NULL};
	static const char *const standings[] = {"voting", "excluded", "lost", "quarantined",
		"twins", "drained", "revoked", "never-seen", "private", NULL};
	json_t *alerts;

	print_headline(cli, status);
	print_counts(cli, "monitors", value_at(status, "monitors"), states);
	print_margin(cli, status);
	print_shared_places(cli, value_at(status, "shared_places"));
	print_unproven(cli, status);
	print_counts(cli, "probes", value_at(status, "probes"), standings);
	print_untested(cli, value_at(status, "untested_probes"));
	evidence_printf(cli, "alerts", "%" PRId64 " open", value_int(status, "alerts.open", 0));
	if (value_int(status, "alerts.reach_nobody", 0) > 0)
		evidence_printf(cli, "", "%" PRId64 " of them with no channel to notify",
			value_int(status, "alerts.reach_nobody", 0));
	print_door(cli, status);
	print_history(cli, value_at(status, "store.results"));
	print_retention_clock(cli, value_at(status, "store.retention_clock"));
	print_troubles(cli, status);
	if (value_int(status, "alerts.open", 0) > 0 &&
		(alerts = cli_list(cli, 20, "GET /alerts?state=open"))) {
		fputc('\n', cli->out);
		evidence_alerts(cli, value_at(alerts, "items"));
		json_decref(alerts);
	}
}

static int command_status(struct cli *cli, const struct args *args)
{
	json_t *status = cli_call(cli, NULL, "GET /status");
	int64_t down = value_int(status, "monitors.down", 0);

	if (cli_show(cli, status, print_page) != CLI_OK)
		return CLI_FAILED;
	return args_has(args, "exit-code") && down > 0 ? CLI_DOWN : CLI_OK;
}

/* ---- the command line */

static const struct cli_option status_options[] = {
	{"exit-code", 0, NULL, "exit with status 3 if a monitor is down"},
	{0},
};

const struct command status_commands[] = {
	{"status", NULL, .options = status_options, .run = command_status,
		.summary = "Show the state of all monitors and probes"},
	{0},
};
