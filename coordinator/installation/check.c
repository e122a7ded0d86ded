// SPDX-License-Identifier: MIT
/* Compares the files of a starting coordinator with the record and the pin. The store itself checks
 * that state.key fits its content. */
#include "coordinator/installation/installation.h"

#include "coordinator/installation/identity.h"
#include "coordinator/store/postgres/presence.h"
#include "coordinator/store/sqlite/archive.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/log_long.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"
#include "proto/base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define POSTGRESQL    "postgresql:"
#define PIN_MAX_BYTES 256
#define MESSAGE_SIZE  1024

struct check {
	const struct coordinator_conf *conf;
	const char *sqlite; /* the directory of the store; NULL: it is on PostgreSQL */
	char *key_path, *identity_path, *pin_path;
	char *id; /* of state.key; NULL: that is missing or damaged */
};

static int refuse(const char *format, ...) PRINTF_LIKE(1, 2);
static int refuse(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *message = mem_vprintf(format, args);
	va_end(args);
	log_error("installation.refused error=%s", log_quote_long(message));
	free(message);
	return -1;
}

/* -1: there is no such file. */
static int64_t size_of(const char *directory, const char *name)
{
	char *path = mem_printf("%s/%s", directory, name);
	struct stat st;
	int rc = stat(path, &st);

	free(path);
	return rc == -1 ? -1 : st.st_size;
}

/* ---- permissions */

/* A file that cannot be read would otherwise be reported as damaged, or be replaced. */
static int check_access(const char *directory, const char *name, int mode)
{
	char *path = mem_printf("%s/%s", directory, name), why[MESSAGE_SIZE];
	int rc = 0;

	if (access(path, mode) == -1 && errno == EACCES)
		rc = refuse("%s", permission_explain_file(why, sizeof(why), path, errno));
	free(path);
	return rc;
}

static int check_directory(const char *path, const char *const *files, int mode)
{
	char why[MESSAGE_SIZE];

	if ((mkdir(path, 0700) == -1 && errno != EEXIST) || access(path, W_OK | X_OK) == -1) {
		log_error("state_dir.unusable error=%s",
			log_quote_long(
				permission_explain_directory(why, sizeof(why), path, errno)));
		return -1;
	}
	for (; *files; files++)
		if (check_access(path, *files, mode) == -1)
			return -1;
	return 0;
}

static int check_permissions(const struct check *c)
{
	static const char *const own[] = {"installation.json", NULL};
	static const char *const stored[] = {"lock", "state.key", "state.db", "state.db-wal",
		"state.db-shm", "results.db", "results.db-wal", "results.db-shm", "results.db-log",
		"results.db-log.old", "results.db-recent", NULL};

	if (check_directory(c->conf->state_dir, own, R_OK) == -1)
		return -1;
	return c->sqlite ? check_directory(c->sqlite, stored, R_OK | W_OK) : 0;
}

/* ---- the id */

static const char *restore_advice(const struct check *c)
{
	return c->sqlite ? "restore a backup (quorate-coordinator restore --replace BACKUP)"
			 : "copy state.key from another coordinator or a backup";
}

/* The file SOURCE has the id EXPECTED. */
static int check_id(const struct check *c, const char *source, const char *expected)
{
	int64_t size_bytes = size_of(c->sqlite ? c->sqlite : c->conf->state_dir, "state.key");

	if (text_same(c->id, expected))
		return 0;
	if (c->id)
		return refuse(
			"%s belongs to the installation %s, but %s names %s: mount the right volume, or %s; "
			"if the change is intended, delete %s",
			c->key_path, c->id, source, expected, restore_advice(c), source);
	return refuse(
		"%s is %s, but %s names the installation %s: mount its volume, or %s; to start a new "
		"installation, move all files out of the directory, and delete %s",
		c->key_path,
		size_bytes == -1  ? "missing"
		: size_bytes == 0 ? "empty"
				  : "damaged",
		source, expected, restore_advice(c), source);
}

/* The first line of the pin, which the caller frees. NULL: see errno. */
static char *read_pin(const struct check *c)
{
	char *text = file_read_text(c->pin_path, O_NONBLOCK, PIN_MAX_BYTES);

	if (text)
		text[strcspn(text, " \r\n")] = '\0';
	return text;
}

static int check_pin(const struct check *c)
{
	char *pin = read_pin(c), why[MESSAGE_SIZE];
	int rc = 0;

	if (pin && identity_is_id(pin))
		rc = check_id(c, c->pin_path, pin);
	else if (pin || errno == EFBIG)
		rc = refuse("%s is damaged; accepted: the %d digits of the installation's id; "
			    "correct or delete it",
			c->pin_path, INSTALLATION_ID_DIGITS);
	else if (errno != ENOENT && errno != ENOTDIR && errno != ENAMETOOLONG)
		rc = refuse("%s", permission_explain_file(why, sizeof(why), c->pin_path, errno));
	free(pin);
	return rc;
}

/* ---- the store of an installation that was in use */

static int check_sqlite(const struct check *c, json_t *record)
{
	int64_t state_bytes = size_of(c->sqlite, "state.db");

	if (state_bytes <= 0 && identity_has(record, "on_postgresql"))
		return refuse(
			"%s/state.db is %s, and %s shows that this installation last ran on PostgreSQL: "
			"correct the key store, or copy the data back (quorate-coordinator import)",
			c->sqlite, state_bytes == 0 ? "empty" : "missing", c->identity_path);
	if (state_bytes <= 0)
		return refuse(
			"%s/state.db is %s, but %s shows that it was in use: %s; to start a new "
			"installation, move all files out of the directory, and delete that file",
			c->sqlite, state_bytes == 0 ? "empty" : "missing", c->identity_path,
			restore_advice(c));
	/* The record keeps this, because the store is about to create the file again. A backup need
	 * not have one. */
	if (size_of(c->sqlite, "results.db") <= 0 && !identity_has(record, "adopted") &&
		!identity_has(record, "on_postgresql")) {
		json_object_set_new(record, "results_lost", json_true());
		identity_log(c->identity_path, identity_write(c->identity_path, record));
	}
	return 0;
}

static int check_postgresql(const struct check *c)
{
	const struct store_place place = {.location = c->conf->store + strlen(POSTGRESQL),
		.password_file = c->conf->store_password_file};

	if (!postgres_is_blank(&place))
		return 0;
	return refuse(
		"the database has no tables of quorate, but %s shows that this installation was in "
		"use: correct the key store, restore a dump, or copy the data from SQLite "
		"(quorate-coordinator import); to start a new installation, delete %s",
		c->identity_path, c->identity_path);
}

static int check_record(const struct check *c)
{
	json_t *record = identity_read(c->conf);
	int rc = record ? check_id(c, c->identity_path, value_text(record, "id", "")) : 0;

	if (record && rc == 0)
		rc = c->sqlite ? check_sqlite(c, record) : check_postgresql(c);
	if (!record && access(c->identity_path, F_OK) == 0)
		log_warning(
			"installation.record_damaged file=%s hint=\"the other files cannot be compared with "
			"it, and it is written again; if they are the wrong ones, restore a backup\"",
			log_quote(c->identity_path));
	json_decref(record);
	return rc;
}

/* ---- all of it */

static struct check check_init(const struct coordinator_conf *conf, const char *config)
{
	return (struct check){.conf = conf,
		.sqlite = identity_sqlite_directory(conf),
		.key_path = identity_key_path(conf),
		.identity_path = identity_path(conf),
		.pin_path = mem_printf("%s.id", config),
		.id = identity_present_id(conf)};
}

static void check_clear(struct check *c)
{
	free(c->key_path);
	free(c->identity_path);
	free(c->pin_path);
	free(c->id);
}

/* The store has its own errors for an address that it does not accept, and for an interrupted
 * restore. */
static bool is_comparable(const struct check *c)
{
	return c->sqlite ? size_of(c->sqlite, RESTORE_MARK) == -1
			 : strncmp(c->conf->store, POSTGRESQL, strlen(POSTGRESQL)) == 0;
}

int installation_check(const struct coordinator_conf *conf, const char *config)
{
	struct check c = check_init(conf, config);

	if (c.sqlite && !c.sqlite[0])
		c.sqlite = NULL;
	int rc = check_permissions(&c);

	if (rc == 0 && is_comparable(&c))
		rc = check_pin(&c) == 0 ? check_record(&c) : -1;
	check_clear(&c);
	return rc;
}

int installation_adopt(const struct coordinator_conf *conf, const char *config)
{
	struct check c = check_init(conf, config);
	char *pin = read_pin(&c), *line = mem_printf("%s\n", c.id ? c.id : "");
	int rc = 0;

	(void)unlink(c.identity_path);
	if (pin && c.id && !text_same(pin, c.id) &&
		file_replace_text(c.pin_path, line, 0644, FILE_KEEP_OWNER) == -1)
		rc = refuse("the data is in place, but %s cannot be written (%s): write %s into it "
			    "before you start the coordinator",
			c.pin_path, strerror(errno), c.id);
	free(pin);
	free(line);
	check_clear(&c);
	return rc;
}

void installation_expect_door(const struct coordinator_conf *conf, const char *pin)
{
	char *id = identity_present_id(conf), *path = identity_path(conf);
	json_t *record = json_pack("{s:s?, s:b, s:s*}", "id", id, "adopted", true, "pin", pin);
	int error = id ? identity_write(path, record) : 0;

	if (error)
		identity_log(path, error);
	json_decref(record);
	free(path);
	free(id);
}
