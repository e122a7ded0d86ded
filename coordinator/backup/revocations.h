// SPDX-License-Identifier: MIT
/* Compares the credentials in a backup with those of the state that it replaces. */
#ifndef QUORATE_COORDINATOR_BACKUP_REVOCATIONS_H
#define QUORATE_COORDINATOR_BACKUP_REVOCATIONS_H

#include <jansson.h>

/*
 * Revokes in the directory PREPARED the probes that are revoked in REPLACED, and appends a text to
 * the array STEPS for each credential that differs. Does nothing if REPLACED is unreadable or of
 * another installation. Returns -1 after printing an error.
 */
int revocations_keep(const char *replaced, const char *prepared, json_t *steps);

#endif
