// SPDX-License-Identifier: MIT
/* Chooses the door's keys for a restore. The probes do not go back in time with the state: they
 * trust only the keys of the last rotation. */
#ifndef QUORATE_COORDINATOR_BACKUP_DOOR_KEYS_H
#define QUORATE_COORDINATOR_BACKUP_DOOR_KEYS_H

#include "coordinator/conf.h"
#include "proto/pin.h"

enum door_keys_source {
	DOOR_KEYS_NONE,     /* the backup has no key, and none is needed */
	DOOR_KEYS_RESTORED, /* those of the backup are used */
	DOOR_KEYS_KEPT,     /* this host has later keys of the same installation */
	DOOR_KEYS_OMITTED   /* the backup has only the certificate, and this host lacks its key */
};

struct door_keys {
	enum door_keys_source source;
	char pin[PIN_SIZE]; /* of the key that the probes trust, as far as is known */
};

/* PREPARED has the files of the backup and state.key. Removes those of the door that must not be
 * put into place. */
void door_keys_choose(
	const struct coordinator_conf *conf, const char *prepared, struct door_keys *out);

#endif
