// SPDX-License-Identifier: MIT
#include "coordinator/backup/import.h"

#include "coordinator/installation/installation.h"
#include "coordinator/store/postgres/import.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SQLITE     "sqlite:"
#define POSTGRESQL "postgresql:"

static void told(void *arg UNUSED, const char *what, int64_t n)
{
	printf("%10lld  %s\n", (long long)n, what);
	fflush(stdout);
}

/* Whoever runs this as root makes the files for the coordinator, which the folder belongs to. */
static void give_away(const char *path, const char *folder)
{
	struct stat owner;

	if (geteuid() == 0 && stat(folder, &owner) == 0 &&
		lchown(path, owner.st_uid, owner.st_gid) == -1)
		(void)backup_fail_file(path);
}

static int import_folder(const struct coordinator_conf *conf, const char *folder)
{
	char *key_file = mem_printf("%s/state.key", conf->state_dir), why[WHY_SIZE] = "";
	const struct store_place to = {.location = conf->store + strlen(POSTGRESQL),
		.password_file = conf->store_password_file,
		.key_file = key_file};
	int rc = postgres_import(folder, &to, told, NULL, why);

	give_away(key_file, conf->state_dir);
	free(key_file);
	if (rc == -1)
		return backup_fail("nothing was imported: %s", why);
	printf("Everything was imported. %s stays as it is.\n", folder);
	return 0;
}

/* ---- back to SQLite. The new store is made in a folder of its own, and is moved into place when
 * it is complete. */

/* In the order in which they are moved: state.db, without which nothing starts, comes last. */
static const char *const databases[] = {"results.db-wal", "results.db", "state.db-wal", "state.db"};

static int check_free(const char *store)
{
	int rc = 0;

	for (size_t i = ARRAY_LEN(databases); rc == 0 && i-- > 0;) {
		char *path = mem_printf("%s/%s", store, databases[i]);
		if (backup_is_there(path))
			rc = backup_fail(
				"import: %s already exists: move state.db* and results.db* out of this directory first",
				path);
		free(path);
	}
	return rc;
}

static void remove_file(const char *folder, const char *name)
{
	char *path = mem_printf("%s/%s", folder, name);

	(void)unlink(path);
	free(path);
}

static void remove_prepared(const char *prepared)
{
	static const char *const others[] = {"state.key", "lock", "state.db-shm", "results.db-shm"};

	for (size_t i = 0; i < ARRAY_LEN(databases); i++)
		remove_file(prepared, databases[i]);
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		remove_file(prepared, others[i]);
	(void)rmdir(prepared);
}

static int move_in(const char *prepared, const char *store, const char *name)
{
	char *from = mem_printf("%s/%s", prepared, name), *to = mem_printf("%s/%s", store, name);
	int rc = 0;

	if (backup_is_there(from) && !backup_is_there(to)) {
		give_away(from, store);
		if (rename(from, to) == -1)
			rc = backup_fail_file(to);
	}
	free(from);
	free(to);
	return rc;
}

/* The key is that of the store's folder, or else the one that the coordinator has used with
 * PostgreSQL. */
static int prepare(const struct coordinator_conf *conf, const char *address, const char *prepared)
{
	char *key_file = mem_printf("%s/state.key", backup_store_folder(conf));
	char *copy = mem_printf("%s/state.key", prepared), why[WHY_SIZE] = "";

	if (!backup_is_there(key_file)) {
		free(key_file);
		key_file = mem_printf("%s/state.key", conf->state_dir);
	}
	const struct store_place from = {.location = address + strlen(POSTGRESQL),
		.password_file = conf->store_password_file,
		.key_file = key_file};
	int rc = backup_copy_file(key_file, copy);
	if (rc == 1)
		rc = backup_fail(
			"%s is missing: copy it from the coordinator that has used this database",
			key_file);
	if (rc == 0 && postgres_export(&from, prepared, told, NULL, why) == -1)
		rc = backup_fail("nothing was imported: %s", why);
	free(key_file);
	free(copy);
	return rc;
}

static int import_database(const struct coordinator_conf *conf, const char *address)
{
	const char *store = backup_store_folder(conf);

	if (check_free(store) == -1)
		return -1;
	if (mkdir(store, 0700) == 0)
		give_away(store, conf->state_dir);
	char *prepared = mem_printf("%s/import.new", store);
	remove_prepared(prepared); /* of an attempt that was interrupted */
	int rc = mkdir(prepared, 0700) == 0 ? prepare(conf, address, prepared)
					    : backup_fail_directory(prepared);
	if (rc == 0)
		rc = move_in(prepared, store, "state.key");
	for (size_t i = 0; rc == 0 && i < ARRAY_LEN(databases); i++)
		rc = move_in(prepared, store, databases[i]);
	remove_prepared(prepared);
	free(prepared);
	if (rc == -1 || backup_sync(store) == -1)
		return -1;
	printf("Everything was imported into %s. The database keeps its content.\n", store);
	return 0;
}

static bool begins(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

int import_run(const struct coordinator_conf *conf, const struct backup_options *o)
{
	int rc;

	if (begins(o->folder, SQLITE) && begins(conf->store, POSTGRESQL))
		rc = import_folder(conf, o->folder + strlen(SQLITE));
	else if (begins(o->folder, POSTGRESQL) && begins(conf->store, SQLITE))
		rc = import_database(conf, o->folder);
	else if (begins(o->folder, SQLITE) || begins(o->folder, POSTGRESQL))
		rc = backup_fail("import: the configuration has store: %s; accepted: %s",
			conf->store,
			begins(o->folder, SQLITE)
				? "the address of an empty database, postgresql://…"
				: "sqlite: and the directory of the new store");
	else
		rc = backup_fail(
			"import: '%s'; accepted: sqlite: and the directory of a store, or postgresql://…",
			o->folder);
	if (rc == -1)
		return 1;
	rc = installation_adopt(conf, o->config);
	/* This host may have been stopped while another coordinator rotated the door's key. */
	if (begins(conf->store, SQLITE))
		installation_expect_door(conf, NULL);
	return rc == 0 ? 0 : 1;
}
