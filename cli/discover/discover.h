// SPDX-License-Identifier: MIT
/*
 * `quorate discover`: keeps the monitors of each source in step with its targets. discover.c is the
 * command and its loop, discover_look.c looks at one source, discover_apply.c sends its monitors,
 * discover_report.c says what has happened, and discover_talk.c speaks to the coordinator. The folder discover/ has everything that needs no coordinator.
 */
#ifndef QUORATE_CLI_DISCOVER_H
#define QUORATE_CLI_DISCOVER_H

#include "cli/commands/cli.h"
#include "cli/discover/conf.h"
#include "cli/discover/monitors.h"
#include "cli/discover/plan.h"
#include "cli/discover/reader.h"
#include "proto/base/table.h"

/* ---- discover_talk.c: requests that are repeated while the coordinator is busy or away */

struct talk {
	struct client *client;
	FILE *words; /* what the client says; shown only when nothing helps */
	char *said;
	size_t said_bytes;
	bool patient; /* whether a coordinator that is away is tried again at once */
};
/* -1 after saying on ERR what is wrong. */
MUST_CHECK int talk_open(struct talk *talk, const struct client_options *options, FILE *err);
void talk_close(struct talk *talk);
/* Returns the status of the answer, or -1 when there is none. WHY is set unless it is 2xx. */
MUST_CHECK int talk_request(struct talk *talk, const char *method, const char *path,
	const json_t *body, json_t **answer, char why[DISCOVER_WHY_SIZE]);
/* The monitors of SOURCE, a new reference; NULL and WHY. */
json_t *talk_monitors(struct talk *talk, const char *source, char why[DISCOVER_WHY_SIZE]);

/* ---- discover_look.c */

/* A source over many looks. Nothing here is needed after a restart: it only saves work. */
struct watched_source {
	const struct discover_source *conf;
	struct reader_memory memory;
	json_t *sent; /* by external_id: the digest of a monitor as the coordinator has taken it */
	uint64_t digest;             /* of the texts with which everything was done; 0: not yet */
	int64_t all_again_at_ms;     /* then everything is sent again */
	int64_t refused_again_at_ms; /* then what was refused is tried again; 0: nothing was */
	int64_t next_at_ms;          /* the next look */
	char problem[DISCOVER_WHY_SIZE]; /* the last one that was reported; "": none */
	int64_t reported_at_ms;
};

struct look_options {
	struct cli *cli;
	struct talk *talk;
	bool once, dry_run, any_loss;
};

/* What has changed, or with dry_run would change. */
struct look_counts {
	int64_t targets;
	int created, updated, resumed, paused, removed;
	int refused; /* invalid targets, and monitors whose step the coordinator has rejected */
};

/* Looks once. -1 when something is to be reported, which has been done. Then nothing was lost: the next
 * look does what this one could not. */
MUST_CHECK int discover_look(struct watched_source *source, const struct look_options *options,
	struct look_counts *counts);
void watched_source_clear(struct watched_source *source);

/* One look, while it lasts. */
struct look {
	struct watched_source *source;
	const struct look_options *options;
	struct look_counts *counts;
	char name[64]; /* "discover/NAME" */
	bool again;    /* the source says the same as at the last look, so the same is refused */
	bool backoff; /* it is too early to repeat what was refused, so monitors are only paused and resumed */
	bool hopeless; /* nearly everything is refused: to try again soon is useless */
	struct made_monitors made;
	struct wanted_monitor *wanted; /* one for each of `made` */
	json_t *list;                  /* from the coordinator; `known` points into it */
	struct known_monitor *known;
	size_t n_known;
	json_t *removed; /* with dry_run: the ids of the monitors that would be removed, as keys */
	int64_t now_wall_ms;
};

/* ---- discover_apply.c */

/* Applies the monitors that the coordinator does not have as they are now. -1 and WHY: not all were sent. */
MUST_CHECK int look_apply(struct look *look, char why[DISCOVER_WHY_SIZE]);
/* The next look sends all monitors again. */
void look_forget_sent(struct watched_source *source);

/* ---- discover_report.c */

/* Reports why the look has failed. A failure that lasts is logged once an hour. */
void look_report(const struct look *look, const char *why);
void look_report_success(const struct look *look);
/* Counts and reports a target that becomes no monitor. ARG: the look. */
void look_refuse_target(void *arg, const char *name, const char *why);
/* The same for a monitor that could not be removed, paused or resumed. */
void look_refuse_step(struct look *look, const struct known_monitor *known, const char *why);
/* Reports the warnings in RESPONSE (may be NULL) about the monitor NAME. */
void look_warn(const struct look *look, const char *name, const json_t *response);
/* With --once: a line for a monitor that changes. */
void look_show(const struct look *look, enum style style, const char *mark, const char *name);

#endif
