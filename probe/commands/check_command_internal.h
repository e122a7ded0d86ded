// SPDX-License-Identifier: MIT
/* Private to `quorate-probe check`: the arguments become jobs, jobs become results,
 * and results are printed. */
#ifndef QUORATE_PROBE_CHECK_COMMAND_INTERNAL_H
#define QUORATE_PROBE_CHECK_COMMAND_INTERNAL_H

#include "probe/conf/bounds.h"
#include "probe/commands/check_command.h"
#include "proto/base/args.h"
#include "proto/options/aliases.h"
#include "proto/options/monitor_options.h"

#include <jansson.h>

struct check_command;

/* An output format. Each result is printed when it arrives; `begin` and `end` are called once. */
struct check_command_form {
	const char *name;
	void (*begin)(struct check_command *o); /* NULL: nothing to do */
	void (*one)(struct check_command *o, const struct job *job, const struct result *result);
	/* NULL: --explain is not supported. */
	void (*step)(struct check_command *o, int64_t at_us, const char *text);
	void (*end)(struct check_command *o);
};

/* What a monitoring plugin prints at the end. */
struct check_command_plugin {
	FILE *lines, *perfdata;
	char *lines_text, *perfdata_text;
	size_t lines_bytes, perfdata_bytes;
	enum check_command_exit worst; /* also considers the severities of thresholds */
};

/* The value of a secret, from --secret NAME=FILE. */
struct check_command_secret {
	char *name, *value;
	bool used;
};

struct check_command {
	FILE *out, *err;
	struct aliases *aliases; /* the translated arguments, into which `args` points */
	struct args args;
	struct monitor_options *options;

	/* The options, set by check_command_words.c: */
	const struct check_command_form *form;
	/* The file of monitors; NULL: the operands are what is checked. The operands from number
	 * `names` on are names of monitors in it. `only` is the one type that is wanted, or -1. */
	const char *file;
	int names, only;
	int64_t count, interval_ms, concurrency;
	bool details, color, utf8;

	/* The checks and their limits, set by check_command_jobs.c: */
	struct probe_conf conf;
	struct policy policy;
	struct check_command_secret *secret;
	size_t n_secrets;
	struct job **job;
	size_t n_jobs;

	/* The progress, changed by check_command.c: */
	struct loop *loop;
	struct engine *engine;
	struct programs *programs;
	struct timer next_turn;
	size_t next; /* index of the next job in this turn */
	int64_t turn, turn_began_at_ms, in_flight, sequence;
	bool stopped;
	bool unread; /* the reader has closed the output pipe */

	/* The results: */
	int64_t found[4]; /* number of results by enum check_command_exit */
	int64_t min_us, max_us, sum_us;
	int64_t timed;    /* number of results in these three */
	json_t *steps;    /* for NDJSON: the steps of the running check */
	int name_columns; /* for the table: width of the names */
	struct check_command_plugin plugin;
};

/* Prints an error, as text ("quorate-probe: check: …") or in the format of a plugin. Returns
 * CHECK_COMMAND_UNKNOWN. */
int check_command_error(struct check_command *o, const char *format, ...) PRINTF_LIKE(2, 3);
/* Parses the command line. Returns -1 to continue, otherwise the exit status. */
int check_command_parse_args(struct check_command *o, int n, char *const *words);
/* Reads the probe's configuration, and makes jobs from the operands or the file. Returns -1 to
 * continue, otherwise the exit status. */
int check_command_make_jobs(struct check_command *o);
void check_command_drop_jobs(struct check_command *o);
/* Reads the files of --secret. Returns -1 to continue. See check_command_secrets.c. */
int check_command_read_secrets(struct check_command *o);
void check_command_drop_secrets(struct check_command *o);
/* Adds the values of secrets to M. Returns 0; or -1, and in PATH and WHY the first one that is
 * missing. */
MUST_CHECK int check_command_fill_secrets(
	struct check_command *o, const struct monitor *m, char path[160], char why[320]);

enum check_command_exit check_command_exit_of(const struct result *result);
/* Returns the worse of two statuses. */
enum check_command_exit check_command_worse(enum check_command_exit a, enum check_command_exit b);
/* Whether there is only one check, so that its result is printed in detail. */
bool check_command_is_single(const struct check_command *o);

extern const struct check_command_form check_command_table, check_command_ndjson,
	check_command_nagios;
/* Prints, in the form of a plugin, why nothing was checked. */
void check_command_nagios_unknown(FILE *out, const char *why);

#endif
