// SPDX-License-Identifier: MIT
/* Shared by the files that read configurations of Zabbix. */
#ifndef QUORATE_CLI_IMPORT_ZABBIX_INTERNAL_H
#define QUORATE_CLI_IMPORT_ZABBIX_INTERNAL_H

#include "cli/import/import_internal.h"

/* ---- zabbix_macro.c: {$NAME} and {HOST.CONN} have their values in im->notes */
void zabbix_set_macros(struct import *im, const json_t *host, const json_t *templates);
/* TEXT with the values of its macros. The caller frees it. */
char *zabbix_expand(struct import *im, const char *text);
/* Reports macros that have no value; called before the end of each monitor. */
void zabbix_report_macros(struct import *im);

/* Fields that items and web scenarios have: "1m;50s/1-5", and ENABLED. */
void zabbix_delay(struct import *im, const char *field, const json_t *value);
void zabbix_status(struct import *im, const char *field, const json_t *value);

/* ---- zabbix_item.c */
/* Converts an item of the host that is being read: simple checks only. */
void zabbix_item(struct import *im, const char *host, const json_t *item);

/* ---- zabbix_web.c */
/* Converts a web scenario: each of its steps is a monitor. */
void zabbix_scenario(struct import *im, const char *host, const json_t *scenario);

#endif
