// SPDX-License-Identifier: MIT
#include "cli/client/login_file.h"

#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/schema/schema.h"
#include "proto/base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX_BYTES 16384

// clang-format off
static const struct field login_fields[] = {
	{.name = "url", .type = FIELD_STRING, .offset = offsetof(struct login, url), .flags = FIELD_REQUIRED, .min = 1},
	{.name = "pin", .type = FIELD_STRING, .offset = offsetof(struct login, pin)},
	{.name = "ca", .type = FIELD_STRING, .offset = offsetof(struct login, ca)},
	{.name = "key", .type = FIELD_STRING, .offset = offsetof(struct login, key), .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1},
};
// clang-format on
static const struct schema login_schema = {.name = "login",
	.fields = login_fields,
	.n_fields = ARRAY_LEN(login_fields),
	.size_bytes = sizeof(struct login)};

void login_clear(struct login *login)
{
	schema_clear(&login_schema, login);
}

char *login_path(void)
{
	const char *config = getenv("XDG_CONFIG_HOME"), *home = getenv("HOME");

	if (config && config[0] == '/')
		return mem_printf("%s/quorate/login.json", config);
	return home && home[0] == '/' ? mem_printf("%s/.config/quorate/login.json", home) : NULL;
}

static void print_file_error(FILE *err, const char *path, const char *what)
{
	text_printf(err, "quorate: %s: %s\n", path ? path : "there is no home directory", what);
}

/* ---- reading */

static enum login_found decode(struct login *out, const char *text, const char *path, FILE *err)
{
	struct problems problems = {0};
	json_t *json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
	int failed = json ? schema_decode(&login_schema, SCHEMA_WIRE, json, out, &problems) : -1;

	json_decref(json);
	if (!failed)
		return LOGIN_FOUND;
	login_clear(out);
	print_file_error(
		err, path, "damaged; 'quorate login' rewrites it, and 'quorate logout' removes it");
	return LOGIN_DAMAGED;
}

static enum login_found read_open(struct login *out, int fd, const char *path, FILE *err)
{
	char text[FILE_MAX_BYTES];
	struct stat st;
	ssize_t n = file_read_secret(fd, text, sizeof(text) - 1);
	enum login_found found = LOGIN_DAMAGED;

	if (n == -1 || fstat(fd, &st) == -1) {
		print_file_error(err, path, strerror(errno));
	} else if (st.st_mode & (S_IRWXG | S_IRWXO)) {
		print_file_error(
			err, path, "other users can access the key in it; chmod 600 it first");
	} else {
		text[n] = '\0';
		found = decode(out, text, path, err);
	}
	explicit_bzero(text, sizeof(text));
	return found;
}

enum login_found login_read(struct login *out, FILE *err)
{
	char *path = login_path();
	int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	enum login_found found = LOGIN_ABSENT;

	*out = (struct login){0};
	if (fd != -1) {
		found = read_open(out, fd, path, err);
		close(fd);
	} else if (path && errno != ENOENT && errno != ENOTDIR && errno != EACCES) {
		print_file_error(err, path, strerror(errno));
		found = LOGIN_DAMAGED;
	}
	free(path);
	return found;
}

/* ---- writing */

/* Creates the missing parent directories of PATH, accessible only to the owner. */
static void make_parent_directories(char *path)
{
	for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		(void)mkdir(path, 0700);
		*slash = '/';
	}
}

int login_write(const struct login *login, FILE *err)
{
	json_t *json = schema_encode(&login_schema, SCHEMA_WIRE, login);
	char *text = dump_json(json, JSON_INDENT(1)), *path = login_path();
	int rc = -1;

	ensure(text);
	if (path)
		make_parent_directories(path);
	if (path)
		rc = file_replace_text(path, text, 0600, 0);
	if (rc == -1)
		print_file_error(err, path, path ? strerror(errno) : "set HOME");
	mem_free_secret(text);
	free(path);
	json_decref(json);
	return rc;
}

enum login_found login_remove(FILE *err)
{
	char *path = login_path();
	enum login_found found = LOGIN_ABSENT;

	if (path && unlink(path) == 0) {
		found = LOGIN_FOUND;
	} else if (path && errno != ENOENT && errno != ENOTDIR) {
		print_file_error(err, path, strerror(errno));
		found = LOGIN_DAMAGED;
	}
	free(path);
	return found;
}
