// SPDX-License-Identifier: MIT
/* The rules for the keys KEY and KEY_file, which follow each other in the table of a channel type
 * (channels/channel_secret.h). */
#ifndef QUORATE_NOTIFY_SECRET_KEYS_H
#define QUORATE_NOTIFY_SECRET_KEYS_H

#include "proto/schema/schema.h"

/* A flag of the field KEY, which the decoder ignores: one of the two keys must be present. */
#define CHANNEL_SECRET_REQUIRED 0x10000u
#define CHANNEL_SECRET_OPTIONAL 0u

/* Adds a problem for each credential in OPTIONS, which TYPE describes, that is given twice, or is
 * required and missing. This is done for all types. */
void secret_keys_check(const struct schema *type, const void *options, const char *path,
	struct problems *problems);

/*
 * The key that selects a type can be a credential, too, such as `slack`. Replaces each `slack_file`
 * in the channels of ROOT, the document of coordinator.yml, by `slack` with the content of the
 * file.
 */
void secret_keys_read_files(json_t *root, struct problems *problems);

#endif
