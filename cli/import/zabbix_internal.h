// SPDX-License-Identifier: MIT
/* Shared by the files that read configurations of Zabbix. */
#ifndef QUORATE_CLI_IMPORT_ZABBIX_INTERNAL_H
#define QUORATE_CLI_IMPORT_ZABBIX_INTERNAL_H

#include "cli/import/import_internal.h"

/* ---- zabbix_macro.c: {$NAME} and {HOST.CONN} have their values in im->notes */
void zabbix_set_macros(struct import *im, const json_t *host, const json_t *templates);
/* TEXT with the values of its macros. The caller frees it. */
char *zabbix_expand(struct import *im, const char *text);
/* Makes {HOST.CONN} that of the host's interface with this reference; "": the first one. */
void zabbix_use_interface(struct import *im, const char *reference);
/* Reports macros that have no value; called before the end of each monitor. */
void zabbix_report_macros(struct import *im);

/* Whether the flag NAME of OBJECT is YES, which old exports write as 1. */
bool zabbix_flag(const json_t *object, const char *name, bool otherwise);
/* Whether OBJECT has the status DISABLED. */
bool zabbix_is_disabled(const json_t *object);
/* TEXT, which may have macros, as a duration in milliseconds, or -1. A number alone means
 * seconds. */
int64_t zabbix_duration_ms(struct import *im, const char *text);

/* Fields that items and web scenarios have: "1m;50s/1-5", and ENABLED. */
void zabbix_delay(struct import *im, const char *field, const json_t *value);
void zabbix_status(struct import *im, const char *field, const json_t *value);

/* ---- zabbix_item.c */
/* Converts one of the ITEMS of the host that is being read: simple checks and HTTP agents only. */
void zabbix_item(struct import *im, const char *host, const json_t *items, const json_t *item);

/* ---- zabbix_trigger.c */
/* Makes expectations from the triggers of ITEM, whose check the current monitor makes. */
void zabbix_triggers(struct import *im, const json_t *item);

/* ---- zabbix_web.c */
/* Converts a web scenario: to an http monitor if it has one step, and else to a journey. */
void zabbix_scenario(struct import *im, const char *host, const json_t *scenario);
/* Converts the request of an item of the type HTTP_AGENT, and removes the fields for it from
 * ITEM. */
void zabbix_http_agent(struct import *im, json_t *item);

#endif
