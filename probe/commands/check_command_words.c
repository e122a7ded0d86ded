// SPDX-License-Identifier: MIT
/* Reads the command line of `quorate-probe check`. Its own options are defined here; those of a
 * check come from the table of a monitor's fields. */
#include "probe/commands/check_command_internal.h"

#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/version.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define COUNT_MAX       1000000
#define CONCURRENCY     20
#define CONCURRENCY_MAX 10000
#define INTERVAL_MS     1000
#define WARNING         "quorate-probe: check: warning: "

static const struct cli_option own_options[] = {
	{"file", 'f', "FILE",
		"check the monitors of FILE, which 'quorate apply' reads too; - is standard input"},
	{"config", 'c', "FILE",
		"the probe's configuration (default: /etc/quorate/probe.yml, if any)"},
	{"output", 'o', "FORM", "table (the default), ndjson or nagios"},
	{"allow", 0, "CIDR", "a network that may be contacted in this run; may be repeated"},
	{"secret", 0, "NAME=FILE", "the value of {secret: NAME} is in FILE; may be repeated"},
	{"explain", 0, NULL, "show each step with its time; one check at a time"},
	{"details", 0, NULL, "show the details of each of several checks"},
	{"picture", 0, "FILE", "save a screenshot of a browser check as a JPEG"},
	{"count", 0, "N", "check N times (default: 1)"},
	{"interval", 0, "TIME", "interval between the checks of --count (default: 1s)"},
	{"concurrency", 0, "N", "checks of a file that run at the same time (default: 20)"},
	{"ipv4", '4', NULL, "use IPv4"},
	{"ipv6", '6', NULL, "use IPv6"},
	{"help", 'h', NULL, "print this help, or the options of a TYPE, and exit"},
	{"version", 'V', NULL, "print the version and exit"},
	{0},
};

static const struct check_command_form *const forms[] = {
	&check_command_table, &check_command_ndjson, &check_command_nagios};

int check_command_error(struct check_command *o, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	char *text = mem_vprintf(format, arguments);
	va_end(arguments);
	if (o->form == &check_command_nagios) {
		check_command_nagios_unknown(terminal_raw(o->out), text);
	} else {
		fputs("quorate-probe: check: ", o->err);
		text_print(o->err, text);
		fputc('\n', o->err);
	}
	free(text);
	return CHECK_COMMAND_UNKNOWN;
}

/* Whether the operands are "help" or "help TYPE". That cannot be a target, because a single target
 * is a URL. */
static bool is_help_operand(const struct check_command *o)
{
	return o->args.n_operands > 0 && !args_has(&o->args, "file") &&
	       strcmp(o->args.operand[0], "help") == 0;
}

/* Returns the check type that is named, or -1. */
static int named_kind(const struct check_command *o)
{
	int at = is_help_operand(o) ? 1 : 0;
	return o->args.n_operands > at ? check_kind_find(o->args.operand[at]) : -1;
}

static void print_help_of(struct check_command *o, int kind)
{
	struct cli_option *options = monitor_options_of(o->options, kind);
	fprintf(o->out, "usage: quorate-probe check [options] %s TARGET…\n\nTARGET is ",
		check_kind_names[kind]);
	text_print(o->out, check_traits(kind)->accepts);
	fprintf(o->out, ".\n\noptions of a check of type %s, as its monitor has them\n",
		check_kind_names[kind]);
	args_help(o->out, options);
	fputs("\n--help alone lists the other options. See quorate-monitors(5), "
	      "quorate-probe(8).\n",
		o->out);
	free(options);
}

static void check_command_print_help(struct check_command *o)
{
	if (named_kind(o) != -1) {
		print_help_of(o, named_kind(o));
		return;
	}
	fputs("usage: quorate-probe check [options] URL…\n"
	      "       quorate-probe check [options] TYPE TARGET…\n"
	      "       quorate-probe check [options] -f FILE [NAME…]\n"
	      "       quorate-probe check [options] journey FILE [NAME…]\n"
	      "\n"
	      "Runs checks once and prints the results. TYPE is one of",
		o->out);
	for (int kind = 0; kind < CHECK_PROBED_COUNT; kind++)
		fprintf(o->out, "%s %s", kind ? "," : "", check_kind_names[kind]);
	fputs(".\nExit status: 0 (up), 1 (warning), 2 (down), 3 (usage error, or could "
	      "not check).\n\noptions\n",
		o->out);
	args_help(o->out, own_options);
	fputs("\noptions of a check, as its monitor has them\n", o->out);
	args_help(o->out, monitor_options_table(o->options));
	fputs("\n--help TYPE lists the options of one type. See quorate-probe(8), "
	      "quorate-monitors(5).\n",
		o->out);
}

/* Detects the plugin output format first, because it determines how errors about other arguments
 * are printed. */
static void detect_nagios_output(struct check_command *o, int n, char *const *words)
{
	for (int i = 0; i < n; i++)
		if (strcmp(words[i], "-onagios") == 0 || strcmp(words[i], "--output=nagios") == 0 ||
			(strcmp(words[i], "nagios") == 0 && i > 0 &&
				(strcmp(words[i - 1], "-o") == 0 ||
					strcmp(words[i - 1], "--output") == 0)))
			o->form = &check_command_nagios;
}

static int read_form(struct check_command *o)
{
	const char *name = args_value(&o->args, "output");
	if (name && strcmp(name, "json") == 0) /* each line of NDJSON is JSON */
		name = check_command_ndjson.name;
	for (size_t i = 0; name && i < ARRAY_LEN(forms); i++) {
		if (strcmp(forms[i]->name, name) != 0)
			continue;
		o->form = forms[i];
		return -1;
	}
	return name ? check_command_error(o, "-o %s: accepted: table, ndjson or nagios", name) : -1;
}

static int read_number(
	struct check_command *o, const char *name, int64_t otherwise, int64_t max, int64_t *out)
{
	const char *text = args_value(&o->args, name);
	char *end = NULL;
	*out = otherwise;
	if (!text)
		return -1;
	*out = strtoll(text, &end, 10);
	if (*text && !*end && *out >= 1 && *out <= max)
		return -1;
	return check_command_error(o,
		"--%s: '%s' cannot be used; accepted: a number from 1 to %lld", name, text,
		(long long)max);
}

static int read_interval(struct check_command *o)
{
	const char *text = args_value(&o->args, "interval");
	o->interval_ms = INTERVAL_MS;
	if (!text || (duration_parse(text, &o->interval_ms) == 0 && o->interval_ms >= 100 &&
			     o->interval_ms <= INTERVAL_MAX_MS))
		return -1;
	return check_command_error(
		o, "--interval: '%s' cannot be used; accepted: a duration from 100ms to 24h", text);
}

/* Finds the file of monitors: that of -f, or of "journey FILE", because the steps of a journey have
 * no options. */
static void find_file(struct check_command *o)
{
	const struct args *a = &o->args;
	o->file = args_value(a, "file");
	o->only = -1;
	if (o->file != NULL || a->n_operands < 2 ||
		check_kind_find(a->operand[0]) != CHECK_JOURNEY || url_has_scheme(a->operand[1]))
		return;
	o->file = a->operand[1];
	o->names = 2;
	o->only = CHECK_JOURNEY;
	o->details = true;
}

/* Rejects options that exclude each other. */
static int read_combination(struct check_command *o)
{
	const char *of_check = monitor_options_given(o->options, &o->args);
	if (args_has(&o->args, "ipv4") && args_has(&o->args, "ipv6"))
		return check_command_error(o, "-4 and -6: accepted: one of them");
	if (o->file != NULL &&
		(of_check || args_has(&o->args, "ipv4") || args_has(&o->args, "ipv6")))
		return check_command_error(o,
			"--%s: with -f the options of a check belong in the file, as 'request' and 'expect' of its monitors",
			of_check                     ? of_check
			: args_has(&o->args, "ipv4") ? "ipv4"
						     : "ipv6");
	if (o->file == NULL && o->args.n_operands == 0)
		return check_command_error(o,
			"the target is missing; accepted: a URL, TYPE TARGET, or -f FILE; see --help");
	if (args_has(&o->args, "explain") && !o->form->step)
		return check_command_error(o, "--explain: accepted with -o table and -o ndjson");
	return -1;
}

/* These are warnings, because the exit status is the verdict, on which scripts act. */
static void warn_of_unused(struct check_command *o)
{
	const struct cli_option *option;

	aliases_warn(o->aliases, "quorate-probe: check", o->err);
	while ((option = args_drop_overridden(&o->args)))
		fprintf(o->err, WARNING ARGS_OVERRIDDEN "\n", option->name);
	if (args_has(&o->args, "interval") && o->count == 1)
		fputs(WARNING "--interval has no effect without --count\n", o->err);
	if (args_has(&o->args, "explain") && o->concurrency > 1 &&
		args_has(&o->args, "concurrency"))
		fputs(WARNING "--concurrency has no effect with --explain\n", o->err);
	if (args_has(&o->args, "details") && o->form != &check_command_table)
		fprintf(o->err, WARNING "--details has no effect with -o %s\n", o->form->name);
}

int check_command_parse_args(struct check_command *o, int n, char *const *words)
{
	const char *why;
	int status;
	o->form = &check_command_table;
	detect_nagios_output(o, n, words);
	o->aliases = aliases_new(
		ALIASES_OF_CHECK, own_options, monitor_options_table(o->options), n, words);
	if (aliases_problem(o->aliases) != NULL)
		return check_command_error(o, "%s", aliases_problem(o->aliases));
	words = aliases_argv(o->aliases, &n);
	if (args_parse(&o->args, own_options, monitor_options_table(o->options), n, words, false,
		    &why) == -1)
		return check_command_error(
			o, "%s%s", why, strchr(why, ';') ? "" : "; --help lists what is accepted");
	if (args_has(&o->args, "version")) {
		fprintf(o->out, "quorate-probe %s\n", version_of_build);
		return CHECK_COMMAND_UP;
	}
	if (args_has(&o->args, "help") || is_help_operand(o)) {
		check_command_print_help(o);
		return CHECK_COMMAND_UP;
	}
	o->details = args_has(&o->args, "details");
	o->color = style_has_color(o->out);
	find_file(o);
	if ((status = read_form(o)) != -1 ||
		(status = read_number(o, "count", 1, COUNT_MAX, &o->count)) != -1 ||
		(status = read_number(
			 o, "concurrency", CONCURRENCY, CONCURRENCY_MAX, &o->concurrency)) != -1 ||
		(status = read_interval(o)) != -1 || (status = read_combination(o)) != -1)
		return status;
	warn_of_unused(o);
	if (args_has(&o->args, "explain"))
		o->concurrency = 1;
	return -1;
}
