// SPDX-License-Identifier: MIT
/* Shared by the files that read configurations of blackbox_exporter and Prometheus. */
#ifndef QUORATE_CLI_IMPORT_BLACKBOX_INTERNAL_H
#define QUORATE_CLI_IMPORT_BLACKBOX_INTERNAL_H

#include "cli/import/import_internal.h"

/* ---- blackbox_module.c */
/* Makes the options of the current monitor from MODULE and the target of the scrape. */
void blackbox_module(struct import *im, const json_t *module, const char *target);

#endif
