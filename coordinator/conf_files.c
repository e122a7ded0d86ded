// SPDX-License-Identifier: MIT
/*
 * For --check-config: the secret files that are read only when they are used. Their faults are
 * warnings, because a failure of --check-config would block the reload of everything else.
 */
#include "coordinator/conf.h"

#include "coordinator/notify/channel.h"
#include "proto/base/credential_file.h"
#include "proto/base/mem.h"
#include "proto/base/secret.h"

#include <stdlib.h>
#include <string.h>

#define UNIT             "quorate-coordinator.service"
#define SECRET_MAX_BYTES 65536 /* more than any key accepts */

static void check_secret(FILE *out, const char *path, const char *key, const char *file)
{
	char why[512];

	if (!file || !credential_file_is_judgeable(UNIT, file))
		return;
	char *text = mem_alloc(SECRET_MAX_BYTES);

	if (secret_load(file, text, SECRET_MAX_BYTES, why, sizeof(why)) == -1)
		fprintf(out, "%s: warning: %s: %s\n", path, key, why);
	else if (!text[0])
		fprintf(out, "%s: warning: %s: %s is empty\n", path, key, file);
	explicit_bzero(text, SECRET_MAX_BYTES);
	free(text);
}

static bool names_secret_file(const struct field *field)
{
	const char *suffix = strrchr(field->name, '_');

	return field->type == FIELD_STRING && suffix && strcmp(suffix, "_file") == 0 &&
	       strcmp(field->name, "ca_file") != 0;
}

static void check_channel(FILE *out, const char *path, size_t index, const struct schema_form *to)
{
	for (size_t i = 0; i < to->schema->n_fields; i++) {
		const struct field *field = &to->schema->fields[i];
		char key[96];

		if (!names_secret_file(field))
			continue;
		snprintf(key, sizeof(key), "channels[%zu].%s", index, field->name);
		check_secret(out, path, key,
			*(char *const *)(const void *)((const char *)to->object + field->offset));
	}
}

void coordinator_conf_warn_of_files(
	FILE *out, const char *path, const struct coordinator_conf *conf)
{
	const struct channel_conf *channels = conf->channels.item;

	check_secret(out, path, "store_password_file", conf->store_password_file);
	check_secret(out, path, "door.acme.eab_key_file", conf->door_acme.eab_key_file);
	for (size_t i = 0; i < conf->channels.n; i++)
		check_channel(out, path, i, &channels[i].to);
}
