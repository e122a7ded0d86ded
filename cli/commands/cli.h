// SPDX-License-Identifier: MIT
/*
 * The command line `quorate NOUN VERB`. One table of commands determines what runs and the help,
 * and the man page is compared with it. Commands write data to `out` and messages to `err`, and
 * return the exit status of the program.
 */
#ifndef QUORATE_CLI_H
#define QUORATE_CLI_H

#include "cli/client/client.h"
#include "proto/base/args.h"
#include "proto/options/habits.h"
#include "quorate/attr.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

enum cli_exit {
	CLI_OK = 0,
	CLI_FAILED = 1, /* the command was tried, and failed or was refused */
	CLI_USAGE = 2,  /* the command line or a file is wrong; nothing was sent */
	CLI_DOWN = 3    /* `status --exit-code`: something is down */
};

struct cli {
	FILE *out, *err;
	bool json;                        /* -o json: prints documents of the API */
	bool color;                       /* whether `out` is a terminal that shows colours */
	struct client_options connection; /* --url and what belongs to it */
	struct client *client;            /* opened by cli_client() */
	/* The words of the command line, if the options are those of a check; otherwise NULL. */
	struct habits *habits;
};

struct command {
	const char *noun, *verb; /* verb NULL: the command is the noun alone */
	const char *operands;    /* for the usage line: "NAME"; NULL: none */
	int min_operands, max_operands;
	const struct cli_option *options; /* NULL: none */
	int (*run)(struct cli *cli, const struct args *args);
	const char *summary;
	const char *details; /* more lines for --help; NULL: none */
};

extern const struct command commands[]; /* in the order of the help; ends with noun NULL */
extern const struct cli_option global_options[];

/* Other words for a verb, for all nouns that have it. The help does not list them. */
struct verb_alias {
	const char *typed, *verb;
};
extern const struct verb_alias verb_aliases[]; /* ends with typed NULL */
bool cli_is_noun(const char *word);
/* Returns NULL if there is no such command. */
const struct command *cli_find_command(const char *noun, const char *verb);
/* Reports that WORD is no verb of NOUN, or no noun if NOUN is NULL, and suggests the most similar
 * one. Returns CLI_USAGE. */
int cli_unknown_word(struct cli *cli, const char *noun, const char *word);

/* Runs the whole program. OUT and ERR are borrowed. */
int cli_main(int argc, char *const *argv, FILE *out, FILE *err);

/* ---- help.c */
void help_all(FILE *out);
void help_noun(FILE *out, const char *noun);
void help_command(FILE *out, const struct command *command);
int command_help(struct cli *cli, const struct args *args);

/* The connection to the coordinator, by the options and the environment; borrowed. NULL after
 * saying what is wrong. */
struct client *cli_client(struct cli *cli);
/* Prints "quorate: MESSAGE" to ERR. Returns CLI_FAILED. */
int cli_fail(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);
/* Like cli_fail(), for a wrong command line or file. Returns CLI_USAGE. */
int cli_usage(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);
/* Prints a line of explanation to ERR. */
void cli_note(struct cli *cli, const char *format, ...) PRINTF_LIKE(2, 3);

/* The option NAME as a time, or how long ago; AGO_MS if it is missing. False after saying what is accepted. */
bool cli_read_instant(
	struct cli *cli, const struct args *args, const char *name, int64_t ago_ms, int64_t *out);

/* Prints a document of the API as JSON to OUT. Returns CLI_OK. */
int cli_print_json(struct cli *cli, const json_t *document);
/* Prints "quorate: warning: [NAME: ]PATH: MESSAGE" to ERR for each member of "warnings" in
 * OBJECT. */
void cli_print_warnings(struct cli *cli, const char *name, const json_t *object);
/* Outputs a secret that is shown only once: to SAVE, a new file that only the user can read, or to
 * OUT if SAVE is NULL. */
int cli_print_secret(struct cli *cli, const char *secret, const char *save);

/* What a person types after PROMPT without seeing it, or standard input as a whole. Returns its size in
 * bytes, at most ROOM, or -1 and errno. */
ssize_t cli_read_secret(struct cli *cli, const char *prompt, char *out, size_t room);

int command_login(struct cli *cli, const struct args *args);
int command_logout(struct cli *cli, const struct args *args);
int command_dashboard(struct cli *cli, const struct args *args);
int command_monitor_add(struct cli *cli, const struct args *args);
int command_monitor_list(struct cli *cli, const struct args *args);
int command_monitor_show(struct cli *cli, const struct args *args);
int command_monitor_heartbeat(struct cli *cli, const struct args *args);
int command_monitor_pause(struct cli *cli, const struct args *args);
int command_monitor_resume(struct cli *cli, const struct args *args);
int command_monitor_remove(struct cli *cli, const struct args *args);
int command_probe_add(struct cli *cli, const struct args *args);
int command_probe_list(struct cli *cli, const struct args *args);
int command_probe_show(struct cli *cli, const struct args *args);
int command_probe_revoke(struct cli *cli, const struct args *args);
int command_probe_token(struct cli *cli, const struct args *args);
int command_probe_drain(struct cli *cli, const struct args *args);
int command_probe_undrain(struct cli *cli, const struct args *args);
int command_probe_remove(struct cli *cli, const struct args *args);
int command_coordinator_list(struct cli *cli, const struct args *args);
int command_coordinator_drain(struct cli *cli, const struct args *args);
int command_door_show(struct cli *cli, const struct args *args);
int command_door_certificate(struct cli *cli, const struct args *args);
int command_door_rotate(struct cli *cli, const struct args *args);
int command_region_add(struct cli *cli, const struct args *args);
int command_region_list(struct cli *cli, const struct args *args);
int command_person_export(struct cli *cli, const struct args *args);
int command_person_forget(struct cli *cli, const struct args *args);
int command_audit(struct cli *cli, const struct args *args);
int command_report_availability(struct cli *cli, const struct args *args);
int command_report_exclude(struct cli *cli, const struct args *args);
int command_report_excluded(struct cli *cli, const struct args *args);
int command_report_include(struct cli *cli, const struct args *args);
int command_org_add(struct cli *cli, const struct args *args);
int command_org_list(struct cli *cli, const struct args *args);
int command_org_show(struct cli *cli, const struct args *args);
int command_org_set(struct cli *cli, const struct args *args);
int command_org_remove(struct cli *cli, const struct args *args);
int command_region_remove(struct cli *cli, const struct args *args);
/* The body of a request about monitors and a time, from the options. NULL: what is wrong was said. */
json_t *cli_coverage(struct cli *cli, const struct args *args);
/* For which monitors something is: "shop, blog; service checkout; label team=web; of acme". The caller frees it. */
char *cli_coverage_words(const json_t *object);
int command_objective_add(struct cli *cli, const struct args *args);
int command_objective_list(struct cli *cli, const struct args *args);
int command_objective_show(struct cli *cli, const struct args *args);
int command_objective_remove(struct cli *cli, const struct args *args);
int command_maintenance_start(struct cli *cli, const struct args *args);
int command_maintenance_add(struct cli *cli, const struct args *args);
int command_maintenance_end(struct cli *cli, const struct args *args);
int command_maintenance_list(struct cli *cli, const struct args *args);
int command_maintenance_remove(struct cli *cli, const struct args *args);
int command_alert_list(struct cli *cli, const struct args *args);
int command_alert_show(struct cli *cli, const struct args *args);
int command_alert_ack(struct cli *cli, const struct args *args);
int command_alert_comment(struct cli *cli, const struct args *args);
int command_alert_close(struct cli *cli, const struct args *args);
int command_alert_reopen(struct cli *cli, const struct args *args);
int command_alert_follow(struct cli *cli, const struct args *args);
/* ---- print/deliveries.c */
/* Prints what became of the messages about ALERT; nothing if there are none. */
void cli_print_deliveries(struct cli *cli, struct client *client, const char *alert);
/* Says if ALERT reaches nobody, or does not escalate. */
void cli_print_routing(struct cli *cli, const json_t *alert);

int command_channel_test(struct cli *cli, const struct args *args);
int command_template_preview(struct cli *cli, const struct args *args);
int command_channel_add(struct cli *cli, const struct args *args);
int command_channel_list(struct cli *cli, const struct args *args);
int command_channel_remove(struct cli *cli, const struct args *args);
int command_group_add(struct cli *cli, const struct args *args);
int command_group_remove(struct cli *cli, const struct args *args);
int command_route_add(struct cli *cli, const struct args *args);
int command_route_list(struct cli *cli, const struct args *args);
int command_route_explain(struct cli *cli, const struct args *args);
int command_route_remove(struct cli *cli, const struct args *args);
int command_rota_add(struct cli *cli, const struct args *args);
int command_rota_list(struct cli *cli, const struct args *args);
int command_rota_show(struct cli *cli, const struct args *args);
int command_rota_take(struct cli *cli, const struct args *args);
int command_rota_cancel(struct cli *cli, const struct args *args);
int command_rota_feed(struct cli *cli, const struct args *args);
int command_rota_remove(struct cli *cli, const struct args *args);
int command_deadletter_list(struct cli *cli, const struct args *args);
int command_deadletter_send(struct cli *cli, const struct args *args);
int command_deadletter_remove(struct cli *cli, const struct args *args);
int command_key_add(struct cli *cli, const struct args *args);
int command_key_list(struct cli *cli, const struct args *args);
int command_key_remove(struct cli *cli, const struct args *args);
int command_secret_set(struct cli *cli, const struct args *args);
int command_secret_list(struct cli *cli, const struct args *args);
int command_secret_remove(struct cli *cli, const struct args *args);
int command_status_page_add(struct cli *cli, const struct args *args);
int command_status_page_list(struct cli *cli, const struct args *args);
int command_status_page_show(struct cli *cli, const struct args *args);
int command_status_page_set(struct cli *cli, const struct args *args);
int command_status_page_remove(struct cli *cli, const struct args *args);
int command_status_page_notice(struct cli *cli, const struct args *args);
int command_status_page_export(struct cli *cli, const struct args *args);
struct files;
/* Brings the status pages of FILES to the coordinator, one after the other. */
int status_pages_apply(struct cli *cli, struct client *client, struct files *files, bool dry_run);
/* ---- monitor_filter.c */
/* The path of the API that lists the monitors that the options of ARGS choose. */
char *monitor_filter_path(const struct args *args, bool effective);
bool monitor_filter_given(const struct args *args);
/* MONITOR: by what the API finds it. NAME: for people. */
typedef int (*monitor_fn)(
	struct cli *cli, const struct args *args, const char *monitor, const char *name);
/* Calls FN for the monitor that ARGS names, or with --yes for all that its filter chooses. DONE: "paused". */
int monitor_each(struct cli *cli, const struct args *args, const char *done, monitor_fn fn);

int command_apply(struct cli *cli, const struct args *args);
int command_export(struct cli *cli, const struct args *args);
int command_import(struct cli *cli, const struct args *args);
int command_discover(struct cli *cli, const struct args *args);
int command_status(struct cli *cli, const struct args *args);
int command_history(struct cli *cli, const struct args *args);
int command_rehearse(struct cli *cli, const struct args *args);
int command_explain(struct cli *cli, const struct args *args);

extern struct cli_option monitor_add_options[]; /* filled by monitor_add_prepare() */
void monitor_add_prepare(void);

#endif
