// SPDX-License-Identifier: MIT
/*
 * The incidents of a status page, which the API and the store call notices. A notice is part of its
 * page, and stays until somebody removes it: its id is in a URL that customers have. Pure.
 */
#ifndef QUORATE_REGISTRY_STATUS_NOTICE_H
#define QUORATE_REGISTRY_STATUS_NOTICE_H

#include "proto/schema/schema.h"
#include "quorate/id.h"

#define STATUS_NOTICES_MAX     1000
#define STATUS_NOTICES_OPEN    5    /* at the same time */
#define STATUS_TEXTS_MAX       50   /* of a notice; one more may resolve it */
#define STATUS_TEXTS_PAGE_MAX  5000 /* of all notices; unresolved ones may exceed it */
#define STATUS_TITLE_MAX_BYTES 240  /* 80 Japanese characters */

#define STATUS_TEXT_MAX_BYTES   10000
#define STATUS_NOTICE_MAX_BYTES 50000   /* of its texts; one more may resolve it */
#define STATUS_PAGE_MAX_BYTES   5000000 /* of all texts; unresolved notices may exceed it */

enum status_stage {
	STAGE_NONE = -1,
	STAGE_INVESTIGATING,
	STAGE_IDENTIFIED,
	STAGE_MONITORING,
	STAGE_RESOLVED,
	STAGE_COUNT
};
extern const char *const status_stage_names[];
enum status_format : int { STATUS_FORMAT_TEXT, STATUS_FORMAT_MARKDOWN };

/* An update of a notice. */
struct status_text {
	int64_t at_wall_ms;
	char *text;
	int stage; /* as it was given; read it with status_text_stage() */
	enum status_format format;
	int64_t edited_wall_ms; /* UNSET: it was never edited */
	char *html;             /* in responses of the API only */
};

struct status_notice {
	struct id id;
	char *title;
	struct strings components; /* their names, also of those that the page no longer has */
	struct list texts;         /* of struct status_text, the oldest first; never empty */
	int64_t ended_wall_ms;     /* UNSET: it is not resolved */
	int stage;                 /* in responses of the API only */
	char *url;                 /* the same */
};
extern const struct schema status_notice_schema;
/* A notice as a file has it. The struct is the same. */
extern const struct schema status_incident_schema;

/* The body of a post or of an edit. */
struct status_note {
	struct id notice;
	char *title;
	struct strings components;
	int64_t update;
	struct status_text text;
	bool ended;
};
extern const struct schema status_note_schema, status_edit_schema;

/* The stage of update I. */
enum status_stage status_text_stage(const struct status_notice *notice, size_t i);
/* The stage of the newest update that has one. */
enum status_stage status_notice_stage(const struct status_notice *notice);
int64_t status_notice_began_wall_ms(const struct status_notice *notice);

struct status_page;
/* NULL: PAGE has no such notice. */
struct status_notice *status_notice_find(const struct status_page *page, const struct id *id);

/* ---- changes of a page that is not in the registry. After a problem, the page has to be
 * discarded. */

void status_notice_post(
	struct status_page *page, const json_t *in, int64_t now_wall_ms, struct problems *p);
void status_notice_edit(struct status_page *page, struct status_notice *notice, const json_t *in,
	int64_t now_wall_ms, struct problems *p);
void status_notice_remove(struct status_page *page, struct status_notice *notice);
/* Renames in the notices of PAGE the components of OLD that PAGE has under another name. */
void status_notices_follow_renames(struct status_page *page, const struct status_page *old);
/* Merges the `incidents` of PAGE into its notices, and empties that list. */
void status_notices_merge(struct status_page *page, int64_t now_wall_ms, struct problems *p);

#endif
