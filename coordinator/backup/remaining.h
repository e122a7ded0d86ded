// SPDX-License-Identifier: MIT
/* After a restore: what the operator still has to do, as a list on standard output. */
#ifndef QUORATE_COORDINATOR_BACKUP_REMAINING_H
#define QUORATE_COORDINATOR_BACKUP_REMAINING_H

#include "coordinator/backup/door_keys.h"
#include "coordinator/backup/machine_files.h"

/* CONF: the configuration in force. FILES: what the restore did with the files beside the state.
 * REVOCATIONS: the steps from revocations_keep(). */
void remaining_print(const struct coordinator_conf *conf, const struct backup_options *o,
	const struct machine_files *files, enum door_keys_source door, const json_t *revocations);

#endif
