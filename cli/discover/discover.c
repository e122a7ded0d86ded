// SPDX-License-Identifier: MIT
/*
 * quorate discover: reads sources of targets, such as the files of Prometheus, and keeps a monitor
 * for each target. It runs once, or continuously as a service.
 */
#include "cli/discover/discover.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define CONF_FILE    "/etc/quorate/discover.yml"
#define RETRY_MAX_MS 15000 /* after a failure, unless the interval is shorter */

struct discovery {
	struct scan_options options;
	struct discover_client api;
	struct discover_conf conf;
	struct watched_source *sources;
	size_t n;
};

/* ---- once */

static void print_counts(struct cli *cli, const char *name, const struct scan_counts *c)
{
	fprintf(cli->out,
		"%s: %" PRId64
		" targets; %d created, %d updated, %d resumed, %d paused, %d removed",
		name, c->targets, c->created, c->updated, c->resumed, c->paused, c->removed);
	if (c->refused)
		fprintf(cli->out, ", %d refused", c->refused);
	fputc('\n', cli->out);
}

static json_t *counts_json(const char *name, const struct scan_counts *c, bool worked)
{
	return json_pack("{s:s, s:b, s:I, s:i, s:i, s:i, s:i, s:i, s:i}", "source", name, "worked",
		worked, "targets", (json_int_t)c->targets, "created", c->created, "updated",
		c->updated, "resumed", c->resumed, "paused", c->paused, "removed", c->removed,
		"refused", c->refused);
}

/* A source that fails does not keep the others from being read. */
static int scan_once(struct discovery *d)
{
	struct cli *cli = d->options.cli;
	json_t *all = json_array();
	struct scan_counts counts;
	int status = CLI_OK;

	for (size_t i = 0; i < d->n; i++) {
		const char *name = d->sources[i].conf->name;
		bool worked = discover_sync(&d->sources[i], &d->options, &counts) == 0;

		status = worked ? status : CLI_FAILED;
		json_array_append_new(all, counts_json(name, &counts, worked));
		if (!cli->json)
			print_counts(cli, name, &counts);
	}
	if (cli->json)
		cli_print_json(cli, all);
	else if (d->options.dry_run)
		fputs("a dry run: nothing was changed\n", cli->out);
	json_decref(all);
	return status;
}

/* ---- continuously */

static void sleep_until(int64_t at_ms)
{
	int64_t ms = at_ms - clock_now_ms();
	struct timespec pause = {.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};

	if (ms > 0)
		nanosleep(&pause, NULL);
}

/* The jitter keeps several instances from polling in step. */
static int64_t next_scan_at_ms(const struct watched_source *source, bool worked)
{
	int64_t ms = source->conf->interval_ms;

	ms = worked || ms < RETRY_MAX_MS ? ms : RETRY_MAX_MS;
	return clock_now_ms() + ms - (int64_t)rand_below((uint64_t)ms / 10 + 1);
}

/* Whether every source was tried, and none has ever been read. */
static bool lacks_source(const struct discovery *d)
{
	for (size_t i = 0; i < d->n; i++)
		if (d->sources[i].was_read || d->sources[i].next_at_ms == 0)
			return false;
	return true;
}

static int scan_continuously(struct discovery *d, bool require_source)
{
	struct scan_counts counts;

	log_info("discover.started sources=%zu coordinator=%s", d->n,
		log_quote(client_url(d->api.client)));
	while (!require_source || !lacks_source(d)) {
		struct watched_source *next = &d->sources[0];

		for (size_t i = 1; i < d->n; i++)
			if (d->sources[i].next_at_ms < next->next_at_ms)
				next = &d->sources[i];
		sleep_until(next->next_at_ms);
		bool worked = discover_sync(next, &d->options, &counts) == 0;
		next->next_at_ms = next_scan_at_ms(next, worked);
	}
	return cli_fail(d->options.cli, "discover: no source could be read");
}

/* ---- the command */

static void set_if_unset(const char **setting, const char *value)
{
	*setting = *setting ? *setting : value;
}

/* The command line overrides the file, and the file overrides the environment. */
static int connect_to(struct discovery *d)
{
	struct client_options to = cli_connection(d->options.cli);

	set_if_unset(&to.url, d->conf.url);
	set_if_unset(&to.key_file, d->conf.key_file);
	set_if_unset(&to.pin, d->conf.pin);
	set_if_unset(&to.ca, d->conf.ca);
	d->api.retry_unreachable = d->options.once;
	return discover_client_open(&d->api, &to, d->options.cli->err);
}

/* Leaves out the sources that ONLY does not name. */
static int choose_sources(struct discovery *d, const char *only)
{
	const struct discover_source *all = d->conf.sources.item;

	d->sources = mem_array(d->conf.sources.n + 1, sizeof(*d->sources));
	for (size_t i = 0; i < d->conf.sources.n; i++)
		if (!only || strcmp(all[i].name, only) == 0)
			d->sources[d->n++].conf = &all[i];
	return d->n > 0 ? CLI_OK
			: cli_usage(d->options.cli, "--only: the file has no source '%s'", only);
}

static void clear(struct discovery *d)
{
	for (size_t i = 0; i < d->n; i++)
		watched_source_clear(&d->sources[i]);
	free(d->sources);
	discover_client_close(&d->api);
	discover_conf_clear(&d->conf);
}

static int command_discover(struct cli *cli, const struct args *args)
{
	const char *path = args_value(args, "config") ? args_value(args, "config") : CONF_FILE;
	struct discovery d = {.options = {.cli = cli,
				      .once = args_has(args, "once"),
				      .dry_run = args_has(args, "dry-run"),
				      .any_loss = args_has(args, "any-loss")}};
	bool require_source = !d.options.once && args_has(args, "require-source");
	int status;

	if (!d.options.once && (d.options.dry_run || d.options.any_loss))
		return cli_usage(cli, "discover: --dry-run and --any-loss go with --once");
	if (discover_conf_load(path, &d.conf, cli->err) == -1)
		return CLI_USAGE;
	d.options.api = &d.api;
	status = choose_sources(&d, args_value(args, "only"));
	if (status == CLI_OK && connect_to(&d) == -1)
		status = CLI_FAILED;
	if (status == CLI_OK && !d.options.once)
		status = cli_check_unused(cli);
	if (status == CLI_OK)
		status = d.options.once ? scan_once(&d) : scan_continuously(&d, require_source);
	clear(&d);
	return status;
}

/* ---- the command line */

static const struct cli_option discover_options[] = {
	{"config", 'c', "FILE",
		"the sources and their templates; default /etc/quorate/discover.yml"},
	{"once", 0, NULL, "run once, print the changes and exit"},
	{"only", 0, "NAME", "read only this source"},
	{"dry-run", 'n', NULL, "with --once: show what would change, and change nothing"},
	{"any-loss", 0, NULL, "with --once: accept any number of disappeared targets"},
	{"require-source", 0, NULL, "without --once: fail if no source can be read at the start"},
	{0},
};

const struct command discover_commands[] = {
	{"discover", NULL, .options = discover_options, .run = command_discover,
		.summary = "Maintain a monitor for each target found in files, URLs and programs",
		.details =
			"  quorate discover -c discover.yml --once --dry-run\n\n"
			"Without --once it runs continuously, like the service quorate-discover. A "
			"monitor whose target disappears is paused, and removed some days later."},
	{0},
};
