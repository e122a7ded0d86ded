// SPDX-License-Identifier: MIT
/*
 * A credential of a channel, which has two keys: KEY with the value, and KEY_file with the name of a private file. The operator
 * may use either. An organization writes KEY: {secret: NAME}, and registered.c refuses the file.
 */
#ifndef QUORATE_NOTIFY_CHANNEL_SECRET_H
#define QUORATE_NOTIFY_CHANNEL_SECRET_H

#include "coordinator/notify/channel.h"

struct channel_secret {
	char *value; /* SECRET */
	char *file;  /* at most one of the two is set */
};

/* A flag of the field KEY, which the decoder ignores: one of the two keys must be present. */
#define CHANNEL_SECRET_REQUIRED 0x10000u
#define CHANNEL_SECRET_OPTIONAL 0u

/* The two rows for the struct channel_secret at the offset AT. NEED is one of the flags above; WHAT begins a sentence. */
#define CHANNEL_SECRET_FIELDS(key, at, need, max_bytes, what)                                      \
	{.name = key,                                                                              \
		.type = FIELD_STRING,                                                              \
		.offset = (at) + offsetof(struct channel_secret, value),                           \
		.flags = FIELD_SECRET | (need),                                                    \
		.min = 1,                                                                          \
		.max = (max_bytes),                                                                \
		.doc = what "."},                                                                  \
	{                                                                                          \
		.name = key "_file", .type = FIELD_STRING,                                         \
		.offset = (at) + offsetof(struct channel_secret, file),                            \
		.doc = what " is read from this file, which others must not be able to read "      \
			    "(mode 0600)."                                                         \
	}

static inline bool channel_secret_is_set(const struct channel_secret *secret)
{
	return secret->value || secret->file;
}

/* Adds a problem for each credential in OPTIONS, which TYPE describes, that is given twice, or is required and missing. This is
 * done for all types. */
void channel_secrets_check(const struct schema *type, const void *options, const char *path,
	struct problems *problems);

/* Puts the value into OUT, which has SIZE bytes; "": it is not set. -1 and WHY: the file cannot be read, or others can read it,
 * too. The caller wipes OUT. */
MUST_CHECK int channel_secret_read(
	const struct channel_secret *secret, char *out, size_t size, char why[CHANNEL_WHY_SIZE]);

#endif
