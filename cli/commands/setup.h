// SPDX-License-Identifier: MIT
/*
 * quorate setup: takes a machine with the three programs to a working coordinator with a local
 * probe. Each step first examines what is there, so the command can be repeated after any failure.
 * The functions that return an int return an enum cli_exit, and have reported any error.
 */
#ifndef QUORATE_CLI_SETUP_H
#define QUORATE_CLI_SETUP_H

#include "cli/commands/cli.h"

extern const struct command setup_commands[];

/* ---- setup_text.c: edits that keep the comments and the layout of a configuration file */

/* A new reference; NULL if TEXT is invalid. */
json_t *setup_text_parse(const char *text);
/* These return the new text, which the caller frees, or NULL if TEXT has a form that they cannot
 * edit safely. The result is verified to differ from TEXT in this one value. */
char *setup_text_set_listen(const char *text, const char *listen);
/* Replaces door.addresses only if it has a single item. */
char *setup_text_set_address(const char *text, const char *address);
/* PORTS is an array of integers. Replaces door.former_ports only if it is written in brackets. */
char *setup_text_set_former_ports(const char *text, const json_t *ports);
/* Adds ITEM to the list KEY of the top-level key SECTION, or of the document if that is NULL. */
char *setup_text_add_item(
	const char *text, const char *section, const char *key, const json_t *item);

/* ---- setup_system.c */

/* Runs ARGV with INPUT (may be NULL, and is short) as its standard input, and discards its standard
 * output. Returns whether it succeeded. */
bool setup_run(const char *input, const char *const *argv);
bool setup_restart(const char *unit);
/* The address of this machine that others most likely reach, in brackets if it is IPv6. The caller
 * frees it. *IS_PUBLIC: whether it is routed on the internet. */
char *setup_own_host(bool *is_public);
bool setup_port_in_use(int port);
/* Whether the host of ADDRESS (HOST:PORT) is an IP address of this machine. */
bool setup_is_own(const char *address);
/* Whether a TCP connection to ADDRESS (HOST:PORT) succeeds within a few seconds. */
bool setup_can_reach(const char *address);
/* Replaces the file PATH atomically, with its owner and mode. A symbolic link is not followed. */
int setup_write(struct cli *cli, const char *path, const char *text);
/* Reads the YAML or JSON file PATH; a missing one is empty. A new reference, or NULL after an
 * error. */
json_t *setup_read(struct cli *cli, const char *path);

/* ---- setup_install.c */

/* A file that the package of PROGRAM would bring. */
struct setup_file {
	const char *program, *path;
	unsigned mode;
	const char *text;
};
/* Ends with a zero row, which is the only row except in the static build; see setup_files.c. */
extern const struct setup_file setup_files[];

/* Gives the static programs their users, directories and units, and restarts the services that run
 * an earlier program or unit. A program that a package has installed is left alone. */
int setup_install(struct cli *cli);

/* ---- setup_door.c */

/*
 * Configures the door. Makes sure that the coordinator
 * runs, and connects CLI to it. ADDRESS is HOST[:PORT] or NULL. *LOCAL, which the caller frees, is
 * the address of the door for the probe of this machine; NULL: the same as for other probes.
 */
int setup_coordinator(struct cli *cli, const char *address, char **local);
/* Whether the coordinator of CLIENT (may be NULL) has neither monitors nor probes. */
bool setup_is_unused(struct client *client);
/* Whether TEXT is HOST[:PORT]. */
bool setup_address_is_valid(const char *text);

/* ---- setup_probe.c */

/* Makes the probe of this machine join and vote. REGION may be NULL. LOCAL is from
 * setup_coordinator(). A probe keeps its token unless the coordinator rejects it. */
int setup_probe(struct cli *cli, const char *region, const char *local);
/* The name of the probe of this machine, which the caller frees; NULL: it has not joined. */
char *setup_probe_name(struct cli *cli);
/* Tells the coordinator that setup has made it, and the NAME of its probe
 * (coordinator/registry/remedies.h). */
int setup_record_probe(struct cli *cli, const char *name);

/* ---- setup_allow.c */

/* Checks --allow and --receiver-port. */
int setup_allow_check(struct cli *cli, const struct args *args);
/* Adds them to the two configuration files, and reloads the programs. */
int setup_allow(struct cli *cli, const struct args *args);

#endif
