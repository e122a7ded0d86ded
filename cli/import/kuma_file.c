// SPDX-License-Identifier: MIT
/* Recognizes the files of Uptime Kuma that users pass in place of a complete database, and says
 * what to do. It reads only the beginning of a file, because a dump may exceed the size limit. */
#include "cli/import/kuma_internal.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define HEAD_BYTES 4096
/* The byte of an SQLite header with the format for reading, and its value in WAL mode. */
#define READ_VERSION_AT 19
#define VERSION_OF_WAL  2

#define MARIADB_ADVICE                                                                             \
	"MariaDB cannot be read: copy its tables into an SQLite file with a converter, and import that file"

/* Fills HEAD with the first bytes of PATH and zeros. Returns their number, or -1 if PATH is not a
 * regular file: to read from a pipe would consume its bytes. */
static ssize_t read_head(const char *path, char head[HEAD_BYTES + 1])
{
	struct stat st;
	int fd =
		stat(path, &st) == 0 && S_ISREG(st.st_mode) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	ssize_t n = -1;

	memset(head, 0, HEAD_BYTES + 1);
	if (fd != -1) {
		n = file_read_secret(fd, head, HEAD_BYTES);
		close(fd);
	}
	return n;
}

/* Whether TEXT is a db-config.json that selects MariaDB. */
static bool selects_mariadb(const char *text)
{
	json_t *config = json_loads(text, 0, NULL);
	bool selects = strstr(member_text_or_empty(config, "type"), "mariadb") != NULL;

	json_decref(config);
	return selects;
}

static bool is_dump(const char *text)
{
	return (text[0] == '-' || text[0] == '/') &&
	       (strstr(text, "-- MySQL dump") || strstr(text, "-- MariaDB dump"));
}

static void warn_of_mariadb(const char *path, FILE *err)
{
	const char *slash = strrchr(path, '/');
	char *config = mem_printf("%.*sdb-config.json", slash ? (int)(slash + 1 - path) : 0, path),
	     head[HEAD_BYTES + 1];

	if (read_head(config, head) > 0 && selects_mariadb(head))
		text_printf(err,
			"%s: warning: it may be out of date, because %s selects MariaDB. %s\n",
			path, config, MARIADB_ADVICE);
	free(config);
}

/* A database that was closed has no log either, and nothing in the file tells the two apart. */
static void note_missing_log(const char *path, FILE *err)
{
	char *real = realpath(path, NULL), *log = mem_printf("%s-wal", real ? real : path);

	if (access(log, F_OK) == -1)
		text_printf(err,
			"%s: note: it has no -wal file. If it was copied while Uptime Kuma was running, it lacks the "
			"newest changes: stop Uptime Kuma and copy the database again, or copy kuma.db-wal too\n",
			path);
	free(real);
	free(log);
}

int kuma_check_file(const char *path, FILE *err)
{
	char head[HEAD_BYTES + 1] = "";
	ssize_t n = strcmp(path, "-") == 0 ? -1 : read_head(path, head);
	const char *what =
		n == 0 ? "the file is empty, so Uptime Kuma may use MariaDB; see its db-config.json"
		: is_dump(head)         ? "this is a dump of MariaDB"
		: selects_mariadb(head) ? "this Uptime Kuma uses MariaDB"
					: NULL;

	if (what) {
		text_printf(err, "%s: %s. %s\n", path, what, MARIADB_ADVICE);
		return -1;
	}
	if (n == -1 || !import_is_sqlite(path))
		return 0;
	warn_of_mariadb(path, err);
	if (head[READ_VERSION_AT] == VERSION_OF_WAL)
		note_missing_log(path, err);
	return 0;
}
