// SPDX-License-Identifier: MIT
/* Finds the state directory in a coordinator.yml that cannot be loaded, so that the running
 * coordinator learns of the failed backup. */
#ifndef QUORATE_COORDINATOR_BACKUP_INVALID_CONFIG_H
#define QUORATE_COORDINATOR_BACKUP_INVALID_CONFIG_H

/* Records that a regular backup has failed because of the configuration file PATH; see
 * outcome.h. */
void backup_outcome_invalid_config(const char *path);

#endif
