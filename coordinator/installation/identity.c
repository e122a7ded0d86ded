// SPDX-License-Identifier: MIT
#include "coordinator/installation/identity.h"

#include "coordinator/store/seal.h"
#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SQLITE           "sqlite:"
#define RECORD_MAX_BYTES 4096

const char *identity_sqlite_directory(const struct coordinator_conf *conf)
{
	return strncmp(conf->store, SQLITE, strlen(SQLITE)) == 0 ? conf->store + strlen(SQLITE)
								 : NULL;
}

char *identity_path(const struct coordinator_conf *conf)
{
	return mem_printf("%s/installation.json", conf->state_dir);
}

char *identity_key_path(const struct coordinator_conf *conf)
{
	const char *directory = identity_sqlite_directory(conf);

	return mem_printf("%s/state.key", directory ? directory : conf->state_dir);
}

/* Pins contain the result, so it must never change. */
static char *fingerprint(const char *key)
{
	static const unsigned char purpose[] = "the id of the installation";
	unsigned char digest[EVP_MAX_MD_SIZE];
	char id[INSTALLATION_ID_DIGITS + 1] = "";

	ensure(HMAC(EVP_sha256(), key, SEAL_KEY_BYTES, purpose, sizeof(purpose) - 1, digest, NULL));
	hex_encode(id, digest, INSTALLATION_ID_DIGITS / 2);
	return mem_strdup(id);
}

char *identity_id_of(const char *path)
{
	char *id = NULL, key[SEAL_KEY_BYTES + 1];
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

	if (fd != -1 && file_read_secret(fd, key, sizeof(key)) == SEAL_KEY_BYTES)
		id = fingerprint(key);
	if (fd != -1)
		close(fd);
	explicit_bzero(key, sizeof(key));
	return id;
}

char *identity_present_id(const struct coordinator_conf *conf)
{
	char *path = identity_key_path(conf);
	char *id = strcmp(conf->store, "memory:") == 0 ? NULL : identity_id_of(path);

	free(path);
	return id;
}

bool identity_is_id(const char *text)
{
	return strlen(text) == INSTALLATION_ID_DIGITS &&
	       strspn(text, "0123456789abcdef") == INSTALLATION_ID_DIGITS;
}

json_t *identity_read(const struct coordinator_conf *conf)
{
	char *path = identity_path(conf),
	     *text = file_read_text(path, O_NONBLOCK, RECORD_MAX_BYTES);
	json_t *record = text ? json_loads(text, 0, NULL) : NULL;

	free(text);
	free(path);
	if (identity_is_id(value_text(record, "id", "")))
		return record;
	json_decref(record);
	return NULL;
}

bool identity_has(const json_t *record, const char *flag)
{
	return json_is_true(json_object_get(record, flag));
}

int identity_write(const char *path, const json_t *record)
{
	char *text = dump_json(record, JSON_INDENT(1));
	int error = file_replace_text(path, text, 0600, FILE_FOLDER_OWNER) == 0 ? 0 : errno;

	free(text);
	return error;
}

void identity_log(const char *path, int error)
{
	if (error)
		log_error("installation.unwritable file=%s error=%s", log_quote(path),
			log_quote(strerror(error)));
	else
		log_info("installation.recorded file=%s", log_quote(path));
}
