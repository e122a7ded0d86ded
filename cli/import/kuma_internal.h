// SPDX-License-Identifier: MIT
/* Shared by the files that read the monitors of Uptime Kuma. im->notes has the current backup. */
#ifndef QUORATE_CLI_IMPORT_KUMA_INTERNAL_H
#define QUORATE_CLI_IMPORT_KUMA_INTERNAL_H

#include "cli/import/import_internal.h"

#define KUMA_PREFIX          "kuma" /* of the names of channels, routes, pages and their secrets */
#define KUMA_GROUP_DEPTH_MAX 32     /* groups in a damaged file may contain each other */

#define KUMA_WAIT_MAX_S (7 * 86400) /* of alert.after */

/* The row of a type for which Uptime Kuma ignores this field, although its form stores it. */
#define KUMA_NO_DOMAIN IMPORT_IGNORED("domainExpiryNotification")

/* ---- kuma_file.c */
/* Prints to ERR what to do if the file PATH may be incomplete, or belongs to an Uptime Kuma on
 * MariaDB. Returns -1 if it cannot be imported, else 0. */
int kuma_check_file(const char *path, FILE *err);

/* ---- kuma_read.c */
extern const char *const kuma_tables[], *const kuma_all_tables[];
/* A backup or a database in one form, that of a backup: monitorList is a list, and numbers and
 * flags have their types. A new reference. */
json_t *kuma_backup(const json_t *root);
/* Whether Uptime Kuma has a field with this name for monitors of any type. */
bool kuma_is_field(const char *name);

/* ---- kuma.c: about the current monitor */
double kuma_number(const struct import *im, const char *name);
bool kuma_is_set(const struct import *im, const char *name);
bool kuma_is_type(const struct import *im, const char *type);
/* Those of ROWS whose COLUMN is ID, borrowed, or NULL. NAME identifies ROWS and COLUMN, for which
 * the first call builds an index. */
const json_t *kuma_rows(const struct import *im, const char *name, const json_t *rows,
	const char *column, const json_t *id);
/* The item of the backup's LIST that has this id, borrowed, or NULL. */
const json_t *kuma_find(const struct import *im, const char *list, const json_t *id);
/* An unused name for an object of LIST, such as "kuma-ops-chat": the prefix, and the ASCII letters
 * and digits of TEXT, or else of FALLBACK. The caller frees it. */
char *kuma_name(struct import *im, const char *list, const char *text, const char *fallback);
/* Sets the option PATH to a duration. */
void kuma_set_seconds(struct import *im, const char *path, double seconds);
/* The field expiryNotification. */
void kuma_expiry(struct import *im, const char *field, const json_t *value);
/* The same for a type whose certificate Uptime Kuma does not watch. */
void kuma_no_expiry(struct import *im, const char *field, const json_t *value);

/* ---- kuma_http.c and kuma_net.c: the fields of each type, besides those of all types */
extern const struct import_field kuma_http_fields[], kuma_websocket_fields[], kuma_ping_fields[],
	kuma_port_fields[], kuma_smtp_fields[], kuma_ntp_fields[], kuma_dns_fields[],
	kuma_grpc_fields[];

/* ---- kuma_groups.c */
/* How long the monitor or group SOURCE is pending before it is down; 0: it has no
 * retries. The result may exceed KUMA_WAIT_MAX_S. */
double kuma_retry_seconds(const json_t *source);
/* The field parent. */
void kuma_convert_parent(struct import *im, const char *field, const json_t *value);
/* For the current monitor, after its fields. */
void kuma_add_group_retries(struct import *im);
/* For the current item, which is a group. */
void kuma_report_group(struct import *im);

/* ---- kuma_maintenance.c: after kuma_note_shown() for all monitors */
void kuma_convert_maintenance(struct import *im);

/* ---- kuma_database.c */
extern const struct import_field kuma_database_fields[];

/* ---- kuma_channel.c */
/* The keys of a channel for the settings of a notification, a new reference, or NULL. Either way,
 * the current item of the report gets their outcome. CONFIG may be any value, or NULL. */
json_t *kuma_channel(struct import *im, const json_t *config);

/* ---- kuma_routes.c and kuma_pages.c. Each written MONITOR is noted with its SOURCE first. */
void kuma_note_notifications(struct import *im, const json_t *source, json_t *monitor);
void kuma_convert_notifications(struct import *im);
void kuma_note_shown(struct import *im, const json_t *source, const json_t *monitor);
void kuma_convert_pages(struct import *im);

#endif
