// SPDX-License-Identifier: MIT
/* quorate-coordinator import sqlite:FOLDER: the move of a store to PostgreSQL. */
#ifndef QUORATE_COORDINATOR_IMPORT_H
#define QUORATE_COORDINATOR_IMPORT_H

#include "coordinator/backup/backup.h"

/* O->folder is the location of the store on SQLite. Prints what was copied, or an error; returns
 * the exit status. */
int import_run(const struct coordinator_conf *conf, const struct backup_options *o);

#endif
