// SPDX-License-Identifier: MIT
/*
 * The commands `set` and `edit`. Both read an object, change the document and write it back. If
 * somebody else has written in between, they start again from the new document, so that only the
 * fields that the user has changed are overwritten.
 */
#ifndef QUORATE_CLI_CHANGE_H
#define QUORATE_CLI_CHANGE_H

#include "cli/commands/cli.h"
#include "proto/schema/schema.h"

// clang-format off
#define CHANGE_UNSET {"unset", 0, "FIELD", "remove a field, such as labels.team, so that its default applies; may be repeated"}
// clang-format on

struct cli_change {
	const char *path; /* of the object in the API; NULL: change_path() */
	/* Changes DOCUMENT, and may run several times. Returns an enum cli_exit, after reporting
	 * errors. */
	int (*apply)(struct cli *cli, json_t *document, void *arg);
	void *arg;
	/* Prints the stored object and returns an enum cli_exit; NULL: a confirmation is
	 * printed. */
	int (*print)(struct cli *cli, const json_t *object);
	/* If not NULL, gets the fields that the coordinator rejects, which are then not printed. */
	struct problems *rejected;
	bool creates; /* an object that does not exist begins as an empty document */
};

/* Stores the change, and prints the result. Returns an enum cli_exit. */
int change_run(struct cli *cli, const struct cli_change *change);
/* The first operand, with the organization of --org before it. The caller frees it. */
char *change_name(const struct cli *cli);
/* The path of the object that the first operand and --org name, by `call` of the command. The
 * caller frees it. */
char *change_path(const struct cli *cli);
/* Copies FIELDS into OBJECT: maps are merged, lists and other values are replaced. */
void change_merge(json_t *object, json_t *fields);
/* Removes the fields that --unset names from OBJECT. Returns an enum cli_exit. */
int change_unset(struct cli *cli, json_t *object);
/* Whether the coordinator computes this top-level field of an object. */
bool change_is_read_only(const char *field);
/* Returns CLI_USAGE after an error if there are no FIELDS and no --unset. */
int change_require(struct cli *cli, const json_t *fields);
/* Merges FIELDS into the object of change_path(), and applies --unset. */
int change_set(struct cli *cli, json_t *fields);

/* ---- receivers_change.c */
/* Sets the field of ITEM that WORD, "KEY=VALUE", names; the value is YAML. Returns an enum
 * cli_exit. */
int receivers_read_field(struct cli *cli, json_t *item, const char *word);

/* ---- edit.c */
/* Lets the user edit the object at PATH. */
int edit_object(struct cli *cli, const char *path);
/* The function of a command that edits the object of change_path(). */
int edit_run(struct cli *cli, const struct args *args);

#endif
