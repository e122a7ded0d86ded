// SPDX-License-Identifier: MIT
/*
 * What a new machine needs beside the coordinator's state: coordinator.yml, the files that it names
 * by an absolute path (certificates, secrets of channels), and the drop-ins of the unit. In a
 * backup they stand below files/, each under its whole path.
 */
#ifndef QUORATE_COORDINATOR_MACHINE_FILES_H
#define QUORATE_COORDINATOR_MACHINE_FILES_H

#include "coordinator/backup/backup.h"
#include "coordinator/backup/local_probe.h"

#include <sys/stat.h>

#define MACHINE_DROP_INS "/etc/systemd/system/quorate-coordinator.service.d"
#define MACHINE_ASIDE    ".before-restore"

/* Copies them into the new backup at FOLDER; -1: said why. */
MUST_CHECK int machine_files_save(const struct backup_options *o, const char *folder);
/* Removes them from a backup; files of others stay. */
void machine_files_remove(const char *folder);

/* What became of each file of a backup that this machine had not in the same form. */
struct machine_files {
	struct strings placed;    /* it was absent */
	struct strings different; /* it has another content here, and stays */
	/* Also in `placed`; the previous file has the suffix MACHINE_ASIDE. */
	struct strings displaced;
	bool displaces; /* set by the caller: the files here are those of another installation */
	struct local_probe probe;
	bool lacks_probe_config; /* the backup's probe.yml is left to the operator */
};
/*
 * Puts the files that this machine lacks into their places; an example of coordinator.yml that
 * nobody has changed is replaced, too. OWNER gets those that the coordinator reads. -1: said why;
 * to be cleared in both cases.
 */
MUST_CHECK int machine_files_put(
	const struct backup_options *o, const struct stat *owner, struct machine_files *out);
void machine_files_clear(struct machine_files *files);

#endif
