// SPDX-License-Identifier: MIT
/*
 * The probe on the coordinator's machine: a backup has its probe.yml, and its name in probe.json.
 * Its token is left out on purpose. After a trial restore or a move, two probes would use it, and
 * both would be rejected.
 */
#ifndef QUORATE_COORDINATOR_BACKUP_LOCAL_PROBE_H
#define QUORATE_COORDINATOR_BACKUP_LOCAL_PROBE_H

#include "coordinator/backup/backup.h"

#define LOCAL_PROBE_CONFIG "/etc/quorate/probe.yml"

struct local_probe {
	char *name;            /* NULL: the backup has no probe, or this machine keeps its own */
	bool is_from_setup;    /* 'quorate setup' lets it join again */
	bool is_config_public; /* all users could read its probe.yml */
};

/* Returns -1 after an error message. Unreadable files of the probe do not fail the backup. */
MUST_CHECK int local_probe_save(const char *folder);
void local_probe_remove(const char *folder);
/*
 * Reads the probe of the backup FOLDER, and leaves its name for 'quorate setup'. The caller frees
 * OUT->name, also after -1. DISPLACES: the backup replaces another installation, and so the probe
 * that setup has made for that.
 */
MUST_CHECK int local_probe_restore(const char *folder, bool displaces, struct local_probe *out);

#endif
