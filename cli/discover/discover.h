// SPDX-License-Identifier: MIT
/*
 * `quorate discover` keeps the monitors of each source in sync with its targets. discover.c has
 * the command and its loop, discover_sync.c scans one source, discover_apply.c sends its
 * monitors, discover_missing.c handles too large a loss, discover_report.c reports the outcome, and
 * discover_client.c sends the requests to the coordinator. The other files of discover/ need no
 * coordinator.
 */
#ifndef QUORATE_CLI_DISCOVER_H
#define QUORATE_CLI_DISCOVER_H

#include "cli/commands/cli.h"
#include "cli/discover/conf.h"
#include "cli/discover/monitors.h"
#include "cli/discover/plan.h"
#include "cli/discover/reader.h"
#include "proto/base/table.h"

/* ---- discover_client.c: requests that are retried while the coordinator is busy or unreachable */

struct discover_client {
	struct client *client;
	FILE *words; /* the client's error messages; shown only if the retries fail */
	char *error_text;
	size_t error_bytes;
	bool retry_unreachable; /* whether an unreachable coordinator is retried at once */
};
/* Returns -1 after printing an error to ERR. */
MUST_CHECK int discover_client_open(
	struct discover_client *api, const struct client_options *options, FILE *err);
void discover_client_close(struct discover_client *api);
/* Returns the status of the response, or -1 if there is none. WHY is set unless the status is
 * 2xx. */
MUST_CHECK int discover_client_request(struct discover_client *api, const char *method,
	const char *path, const json_t *body, json_t **response, char why[DISCOVER_WHY_SIZE]);
/* Returns the monitors of SOURCE as a new reference, or NULL with an error in WHY. */
json_t *discover_client_monitors(
	struct discover_client *api, const char *source, char why[DISCOVER_WHY_SIZE]);

/* ---- discover_sync.c */

/* The state of a source between scans. It only saves work, so none of it is needed after a
 * restart. */
struct watched_source {
	const struct discover_source *conf;
	struct reader_cache memory;
	json_t *sent; /* by external_id: the digest of each monitor that the coordinator accepted */
	uint64_t digest;          /* of the input that was last processed completely; 0: none yet */
	int64_t resend_all_at_ms; /* when everything is sent again */
	int64_t retry_rejected_at_ms;    /* when rejected items are retried; 0: there are none */
	int64_t next_at_ms;              /* the next scan */
	char problem[DISCOVER_WHY_SIZE]; /* the last one that was reported; "": none */
	int64_t reported_at_ms;
	bool was_read; /* at least once */
};

struct scan_options {
	struct cli *cli;
	struct discover_client *api;
	bool once, dry_run, any_loss;
};

/* What has changed, or with dry_run would change. */
struct scan_counts {
	int64_t targets;
	int created, updated, resumed, paused, removed;
	int refused; /* invalid targets, and monitors whose step the coordinator has rejected */
};

/* Scans SOURCE once. Returns -1 after reporting an error. Nothing is lost then: the next scan
 * does what this one could not. */
MUST_CHECK int discover_sync(struct watched_source *source, const struct scan_options *options,
	struct scan_counts *counts);
void watched_source_clear(struct watched_source *source);

/* The state of one scan in progress. */
struct scan {
	struct watched_source *source;
	const struct scan_options *options;
	struct scan_counts *counts;
	char name[64]; /* "discover/NAME" */
	bool again;    /* the source is unchanged since the last scan, so rejections repeat */
	/* too early to retry rejected items, so monitors are only paused and resumed */
	bool backoff;
	bool mostly_rejected; /* nearly everything was rejected, so an early retry is useless */
	struct made_monitors made;
	struct wanted_monitor *wanted; /* one for each of `made` */
	json_t *list;                  /* from the coordinator; `known` points into it */
	struct known_monitor *known;
	size_t n_known;
	json_t *removed; /* with dry_run: the ids of the monitors that would be removed, as keys */
	int64_t now_wall_ms;
};

/* ---- discover_apply.c */

/* Applies the monitors that are new or changed. Returns -1, with an error in WHY, if not all
 * were sent. */
MUST_CHECK int scan_apply(struct scan *scan, char why[DISCOVER_WHY_SIZE]);
/* Makes the next scan send all monitors again. */
void scan_forget_sent(struct watched_source *source);

/* ---- discover_missing.c: the monitors with STEP_VERIFY */

/* Gives the new ones their label. Returns -1, with an error in WHY, if not all were sent. */
MUST_CHECK int scan_mark_missing(struct scan *scan, char why[DISCOVER_WHY_SIZE]);
/* Checks them now, and gives STEP_PAUSE to those that are up, unless they are the majority. */
void scan_verify_missing(struct scan *scan);
/* Returns -1, with an error in WHY, if any are left. */
MUST_CHECK int scan_check_none_missing(const struct scan *scan, char why[DISCOVER_WHY_SIZE]);

/* ---- discover_report.c */

/* Reports why the scan failed. A persistent failure is logged once an hour. */
void scan_report_failure(const struct scan *scan, const char *why);
void scan_report_success(const struct scan *scan);
/* Counts and reports a target that yields no monitor. ARG is the struct scan. */
void scan_reject_target(void *arg, const char *name, const char *why);
/* Counts and reports a monitor that could not be removed, paused or resumed. */
void scan_reject_step(struct scan *scan, const struct known_monitor *known, const char *why);
/* Reports the warnings in RESPONSE (may be NULL) about the monitor NAME. */
void scan_warn(const struct scan *scan, const char *name, const json_t *response);
/* With --once, prints a line for a monitor that changes. */
void scan_print_change(
	const struct scan *scan, enum style style, const char *mark, const char *name);

#endif
