// SPDX-License-Identifier: MIT
/*
 * The command line `quorate NOUN VERB`. One table of commands determines what runs, the help
 * and the man page. Commands write data to `out` and messages to `err`, and
 * return the exit status of the program.
 */
#ifndef QUORATE_CLI_H
#define QUORATE_CLI_H

#include "cli/client/client.h"
#include "proto/base/args.h"
#include "proto/options/aliases.h"
#include "quorate/attr.h"

#include <jansson.h>
#include <stdio.h>
#include <sys/types.h>

enum cli_exit {
	CLI_OK = 0,
	CLI_FAILED = 1, /* the command was tried, and failed or was rejected */
	CLI_USAGE = 2,  /* the command line or a file is wrong; nothing was sent */
	CLI_DOWN = 3    /* `status --exit-code`: something is down; `test`: a test has failed */
};

struct cli {
	FILE *out, *err;
	const struct command *command; /* the one that runs */
	const struct args *args;
	bool json; /* -o json or -o yaml: prints documents of the API */
	bool yaml;
	bool color;            /* whether `out` is a terminal that shows colours */
	struct client *client; /* opened by cli_client() */
	/* The words of the command line, if the options are those of a check; otherwise NULL. */
	struct aliases *aliases;
};

struct table;

/* A command. Its row is in the file of its noun, and commands.c lists these files. */
struct command {
	const char *noun, *verb; /* verb NULL: the command is the noun alone */
	const char *operands;    /* for the usage line: "NAME"; NULL: none */
	int min_operands, max_operands;
	const struct cli_option *options; /* NULL: none */
	const char *summary;
	const char *details; /* more lines for --help; NULL: none */
	/* Replaces the list of options in the help; may be NULL. */
	void (*print_options)(FILE *out, const struct args *args);
	int (*run)(struct cli *cli, const struct args *args); /* NULL: a plain command */

	/* A plain command is one request, such as "DELETE /regions/%s", with its operands for "%s".
	 * One of the following shows the response; without any, it is printed as JSON. In the commands
	 * `set` and `edit`, it names the object for change_path(). */
	const char *call;
	const char *done; /* a message, with the operand for "%s" */
	void (*print)(struct cli *cli, const json_t *response);
	const char *const *columns; /* of a list, with add_row() for each item */
	void (*add_row)(struct table *t, const json_t *item);
	const char *empty; /* the message for a list without items; may be NULL */
};

struct noun {
	const char *name, *summary;
	const char *topic; /* the heading of this noun and the following ones; else NULL */
};

extern const struct noun cli_nouns[]; /* in the order of the help; ends with name NULL */
/* All commands in the order of the help; ends with noun NULL. */
const struct command *cli_commands(void);
extern const struct command alert_commands[], alert_people_commands[], apply_commands[],
	audit_commands[], channel_commands[], coordinator_commands[], deadletter_commands[],
	discover_commands[], door_commands[], explain_commands[], export_commands[],
	follow_commands[], gate_commands[], completion_commands[], help_commands[],
	graph_commands[], history_commands[], import_commands[], invitation_commands[],
	key_commands[], login_commands[], maintenance_commands[], monitor_add_commands[],
	monitor_check_commands[], monitor_set_commands[], monitor_commands[], mute_commands[],
	objective_commands[], org_commands[], person_commands[], probe_commands[],
	probe_show_commands[], receivers_commands[], receivers_change_commands[], region_commands[],
	region_status_commands[], rehearse_commands[], outage_commands[], report_commands[],
	route_commands[], secret_commands[], status_commands[], status_page_commands[],
	status_notice_commands[];
extern const struct cli_option global_options[];

/* An alias for a verb, valid for all nouns that have the verb. The help does not list aliases. */
struct verb_alias {
	const char *typed, *verb;
};
extern const struct verb_alias verb_aliases[]; /* ends with typed NULL */
bool cli_is_noun(const char *word);
/* Returns NULL if there is no such command. */
const struct command *cli_find_command(const char *noun, const char *verb);
/* Reports that WORD is not a verb of NOUN (or not a noun, if NOUN is NULL), and suggests the
 * most similar one. Returns CLI_USAGE. */
int cli_unknown_word(struct cli *cli, const char *noun, const char *word);

/* Runs the whole program. OUT and ERR are borrowed. */
int cli_main(int argc, char *const *argv, FILE *out, FILE *err);

/* ---- unused.c. The functions that return an int return CLI_OK after a warning, and CLI_USAGE after an error. */
/* Whether an option without effect is only a warning in COMMAND. */
bool cli_is_lenient(const struct command *command);
/* Reports an argument that has no effect. */
int cli_no_effect(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);
/* Reports and removes the values that later ones override. */
int cli_check_repeated(struct cli *cli, struct args *args);
/* Reports the options that have not been read. It runs after each successful command; a command
 * calls it earlier if it never returns, or to fail before it has done anything. */
int cli_check_unused(struct cli *cli);

/* ---- watch.c */
bool watch_accepts(const struct command *command);
int watch_run(struct cli *cli, int (*run)(struct cli *));

/* ---- request.c */
/*
 * Sends REQUEST, such as "POST /alerts/%s/ack", whose path is below /api/v1 and is filled as by
 * client_path(). BODY is taken, and may be NULL. Returns a new reference to the response, which is
 * JSON null if it has no body; or NULL after printing the error.
 */
json_t *cli_call(struct cli *cli, json_t *body, const char *request, ...);
/* Like cli_call(), but fetches all pages of a list, up to MAX items (0: all). */
json_t *cli_list(struct cli *cli, size_t max, const char *request, ...);
/* cli_finish(), cli_show() and cli_confirm() take ownership of RESPONSE. If it is NULL, they
 * return CLI_FAILED without any output. */
int cli_finish(json_t *response);
/* Prints RESPONSE in the format of --output. The table format uses PRINT. */
int cli_show(
	struct cli *cli, json_t *response, void (*print)(struct cli *cli, const json_t *response));
/* Like cli_show(), with a note in place of the table. */
int cli_confirm(struct cli *cli, json_t *response, const char *format, ...) PRINTF_LIKE(3, 4);

/* ---- plain.c */
int plain_run(struct cli *cli, const struct command *command, const struct args *args);

/* ---- help.c */
void help_all(FILE *out);
void help_noun(FILE *out, const char *noun);
void help_command(FILE *out, const struct command *command, const struct args *args);
/* Prints the usage line without its newline. */
void help_usage(FILE *out, const struct command *command);

/* Reads --url and the other options of the connection. */
struct client_options cli_connection(struct cli *cli);
/* Returns the client for the coordinator (borrowed), configured by the options and the
 * environment; or NULL after printing an error. */
struct client *cli_client(struct cli *cli);
/* Prints "quorate: MESSAGE" to ERR. Returns CLI_FAILED. */
int cli_fail(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);
/* Like cli_fail(), for a wrong command line or file. Returns CLI_USAGE. */
int cli_usage(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);
/* Prints a line of explanation to ERR. */
void cli_note(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);

/* Parses the option NAME as a time, a date, or a duration before now; the default is AGO_MS ago.
 * Returns false after printing what is accepted. */
bool cli_read_instant(
	struct cli *cli, const struct args *args, const char *name, int64_t ago_ms, int64_t *out);

/* Sets *OUT to the option NAME, from 1 to MAX, if it is given. False after an error. */
bool cli_read_number(struct cli *cli, const char *name, long max, long *out);

/* Sets MEMBER of BODY to the value of OPTION, if it is given; an empty value removes the member. */
void cli_set_text(json_t *body, const char *member, const struct args *args, const char *option);
/* Returns the time that is the duration TEXT from now. Any other TEXT is passed on for the
 * coordinator to validate. */
json_t *cli_expiry_json(const char *text);
/* Whether ITEMS belong to several organizations. */
bool cli_are_mixed(const json_t *items);

/* Sets the format that --output names. Returns false if there is no such format. */
bool cli_set_format(struct cli *cli, const char *name);
/* Prints a document of the API to OUT: as YAML with -o yaml, otherwise as JSON. Returns CLI_OK. */
int cli_print_json(struct cli *cli, const json_t *document);
void cli_print_yaml(struct cli *cli, const json_t *document);
/* Prints a table with the rows that ADD_ROW makes of each of ITEMS. */
void cli_print_table(struct cli *cli, const char *const *columns, const json_t *items,
	void (*add_row)(struct table *t, const json_t *item));
/* Prints "quorate: warning: [NAME: ]PATH: MESSAGE" to ERR for each member of "warnings" in
 * OBJECT. */
void cli_print_warnings(struct cli *cli, const char *name, const json_t *object);
/* The same for several MONITORS. A warning that some of them share is printed once. */
void cli_print_shared_warnings(struct cli *cli, const json_t *monitors);
/* Outputs a secret that is shown only once: to SAVE, a new file that only the user can read, or to
 * OUT if SAVE is NULL. */
int cli_print_secret(struct cli *cli, const char *secret, const char *save);

/* Reads a secret: typed without echo after PROMPT, or all of standard input. Returns its size in
 * bytes, at most ROOM, or -1 with errno. */
ssize_t cli_read_secret(struct cli *cli, const char *prompt, char *out, size_t room);

/* The options with which cli_coverage() selects monitors. */
/* clang-format off */
#define SELECTOR_OPTIONS \
	{"service", 0, "SERVICE", "monitors of this service; may be repeated"}, \
	{"label", 0, "NAME=VALUE", "monitors with this label; may be repeated, and all must match"}, \
	{"match", 0, "all|any", "whether a monitor must match all of names, services and labels; default: all for services with labels and no names, else any"}
#define MAINTENANCE_SCOPE \
	SELECTOR_OPTIONS, \
	{"org", 0, "ORG", "all monitors of this organization, or those selected in it; '*': select in all"}, \
	{"reason", 0, "TEXT", "the reason"}
/* clang-format on */
/* Builds from the options the body of a request that covers monitors for a time. Returns NULL
 * after printing an error. */
json_t *cli_coverage(struct cli *cli, const struct args *args);
/* Sends the body from cli_coverage() with REQUEST, prints the response like cli_show(), and
 * notes what it covers. */
int cli_add_coverage(struct cli *cli, const char *request,
	void (*print)(struct cli *cli, const json_t *response));
/* Like cli_coverage(), for a command whose first operand names its object, and not a monitor. */
json_t *cli_named_coverage(struct cli *cli, const struct args *args);
/* Describes the monitor selector of OBJECT: "shop, blog; service checkout; label team=web; of
 * acme". The caller frees the result. */
char *cli_coverage_words(const json_t *object);
/* Lists the monitors that OBJECT covers: "monitors: acme/a, acme/b and 3 more; organization:
 * acme". Returns NULL if OBJECT does not name them. The caller frees the result. */
char *cli_covered_words(const json_t *object);
/* Prints cli_covered_words() and the warnings of OBJECT to ERR. */
void cli_note_covered(struct cli *cli, const json_t *object);
/* Describes the schedule of MAINTENANCE: "monday, thursday at 02:00 Asia/Tokyo for 2h", or
 * "once". The caller frees the result. */
char *cli_schedule_words(const json_t *maintenance);
/* Warns of the organizations whose monitors match the selector of OBJECT, but are not covered. */
void cli_note_others(struct cli *cli, const json_t *object);
/* Adds a cell with an availability, after the text BEFORE, or "no figure". */
void report_add_percent(struct table *t, const json_t *value, const char *before);
/* ---- deliveries.c */
/* Prints the delivery status of the notifications about ALERT, if there are any. */
void cli_print_deliveries(struct cli *cli, const char *alert);
/* Prints a note if ALERT reaches nobody, or does not escalate. */
void cli_print_routing(struct cli *cli, const json_t *alert);

/* Warns of the components without a monitor of the status page in RESULT of an apply. */
void status_page_warn_empty(struct cli *cli, const json_t *result);

/* ---- monitor_filter.c */
// clang-format off
#define MONITOR_FILTER \
	{"name", 0, "TEXT", "monitors whose name contains TEXT; may be repeated, and all must match"}, \
	{"service", 0, "SERVICE", "monitors of this service; may be repeated"}, \
	{"label", 0, "NAME=VALUE", "monitors with this label; NAME alone matches any value; may be repeated, and all must match"}, \
	{"state", 0, "STATE", "monitors in this state, for example down; may be repeated"}, \
	{"source", 0, "NAME", "monitors from this source; may be repeated"}, \
	{"org", 0, "ORG", "monitors of this organization; may be repeated"}
// clang-format on
/* The list of the monitors that the options of ARGS select; a new reference. NULL after an error. */
json_t *monitor_filter_list(struct cli *cli, const struct args *args, bool effective);
bool monitor_filter_given(const struct args *args);
/* MONITOR identifies the monitor in the API. NAME is for display. */
typedef int (*monitor_fn)(
	struct cli *cli, const struct args *args, const char *monitor, const char *name);
/* Calls FN for the monitor that ARGS names or, with --yes, for all that its filter selects. DONE
 * names the action in messages: "paused". */
int monitor_each(struct cli *cli, const struct args *args, const char *done, monitor_fn fn);

extern struct cli_option monitor_add_options[]; /* filled by monitor_add_prepare() */
void monitor_add_prepare(void);

#endif
