// SPDX-License-Identifier: MIT
/*
 * The commands quorate-coordinator backup, restore and check. A backup is a directory with a
 * snapshot of the coordinator: its databases and keys, its configuration, and the accompanying
 * files that a new machine needs.
 */
#ifndef QUORATE_COORDINATOR_BACKUP_H
#define QUORATE_COORDINATOR_BACKUP_H

#include "coordinator/conf.h"

#define BACKUP_DEFAULT_CONFIG "/etc/quorate/coordinator.yml"

/* A file of the coordinator's state. A backup has each under its own name. */
struct backup_file {
	const char *name;
	bool in_store; /* it is in the folder of the store, not in state_dir */
	bool is_key, is_database;
	const char *what;
};
extern const struct backup_file backup_files[];
extern const size_t backup_files_n;

struct backup_options {
	const char *folder; /* of the backup; NULL (check only): the coordinator's own */
	const char *config;
	bool config_given; /* with -c; the file must exist then */
	bool of_unit;      /* CONFIG is the file that the systemd unit uses */
	bool without_keys, without_results;
	int keep; /* number of timestamped backups kept in FOLDER; 0: FOLDER is the backup */
	bool replace;
};

/* Each prints what it did and found on standard output, errors on standard error, and returns the
 * exit status. */
int backup_make(const struct coordinator_conf *conf, const struct backup_options *o);
int backup_check(const struct coordinator_conf *conf, const struct backup_options *o);
int backup_restore(const struct coordinator_conf *conf, const struct backup_options *o);

/* The command line: a command such as "backup", followed by arguments. */
bool backup_is_command(const char *word);
int backup_main(int argc, char **argv);

/* ---- files.c, shared by the commands */
/* The path of FILE in the coordinator's own directories; owned by the caller. */
char *backup_own_path(const struct coordinator_conf *conf, const struct backup_file *file);
/* The store's directory, borrowed; NULL: the store is in memory. */
const char *backup_store_folder(const struct coordinator_conf *conf);
/* Copies a small file with mode 0600. Returns 1 if FROM does not exist, or -1 after printing the
 * error. */
int backup_copy_file(const char *from, const char *to);
/* The same, but TO appears atomically, and belongs to the owner of its directory. */
int backup_replace_file(const char *from, const char *to);
int backup_sync(const char *folder);
/* Gives PATH, which root has made, to the owner of FOLDER. Returns -1 after printing the error. */
int backup_give_away(const char *path, const char *folder);
/* Takes the coordinator's lock of the directory STORE. Returns its descriptor, or -1 after printing
 * the error. */
int backup_lock(const char *store);
bool backup_is_there(const char *path);
/* Prints "quorate-coordinator: …" on standard error, and returns -1. */
int backup_fail(const char *format, ...) PRINTF_LIKE(1, 2);
/* Like backup_fail(), for errno after a call on the file or directory PATH. */
int backup_fail_file(const char *path);
int backup_fail_directory(const char *path);
/* The last message of backup_fail(); "" if there is none. */
const char *backup_failure(void);

/* ---- describe.c */
/* Reads and prints the contents of FOLDER. Returns -1 after printing an error if something is
 * damaged. DOOR is the location of door.key. */
int backup_describe(const char *folder, const char *door, bool *secret_key, bool *link_key);

#endif
