// SPDX-License-Identifier: MIT
/*
 * A credential of a channel, which has two keys: KEY with the value, and KEY_file with the name of
 * a private file. The operator may use either. An organization writes KEY: {secret: NAME}, and
 * registered.c rejects the file.
 */
#ifndef QUORATE_NOTIFY_CHANNEL_SECRET_H
#define QUORATE_NOTIFY_CHANNEL_SECRET_H

#include "coordinator/notify/channel.h"
#include "coordinator/notify/secret_keys.h"

struct channel_secret {
	char *value; /* SECRET */
	char *file;  /* at most one of the two is set */
};

/* The two rows for the struct channel_secret at the offset AT. NEED is CHANNEL_SECRET_REQUIRED or
 * _OPTIONAL; WHAT begins a sentence. */
// clang-format off
#define CHANNEL_SECRET_FIELDS(key, at, need, max_bytes, what) \
	{.name = key, .type = FIELD_STRING, .offset = (at) + offsetof(struct channel_secret, value), .flags = FIELD_SECRET | (need), \
		.min = 1, .max = (max_bytes), .doc = what "."}, \
	{.name = key "_file", .type = FIELD_STRING, .offset = (at) + offsetof(struct channel_secret, file), \
		.doc = what " is read from this file, which others must not be able to read (mode 0600)."}
// clang-format on

static inline bool channel_secret_is_set(const struct channel_secret *secret)
{
	return secret->value || secret->file;
}

/*
 * Copies the credential to OUT, which has SIZE bytes; "": it is not set. -1 and WHY: the file is
 * unreadable, or is readable by other users. The caller wipes OUT.
 */
MUST_CHECK int channel_secret_read(
	const struct channel_secret *secret, char *out, size_t size, char why[CHANNEL_WHY_SIZE]);

#endif
