// SPDX-License-Identifier: MIT
/*
 * The status pages of organizations: what customers see of their services, without a log-in. The
 * registry keeps the pages; this part makes the files that visitors get. A file is made when
 * somebody asks for it, and then serves all visitors for STATUS_FRESH_MS, so that a crowd costs no
 * more than the copies. The pages are made of what the coordinator knows; nothing here changes a
 * decision.
 */
#ifndef QUORATE_STATUSPAGES_H
#define QUORATE_STATUSPAGES_H

#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/buf.h"

/* A change of a state is on the page after this time. */
#define STATUS_FRESH_MS 2000

struct coordinator;
struct statuspages;

/* COORDINATOR is borrowed, and has its registry, alerts and verdicts. Blocks; NULL after logging
 * why. */
struct statuspages *statuspages_open(struct coordinator *coordinator);
/* To be called after the store is closed, which calls back into this part. */
void statuspages_close(struct statuspages *s);

/* The page with the last part of an address below /s/. */
const struct status_page *statuspages_at(struct statuspages *s, const char *key);

/* Where PAGE is: "https://status.example.com/"; the caller frees it. */
char *statuspages_url(struct statuspages *s, const struct status_page *page);
/*
 * The path below /s/ that PATH means at HOST (a Host header), if this is the host of a page: it has
 * nothing else. NULL: it is not. The caller frees the result.
 */
char *statuspages_mount(struct statuspages *s, const char *host, const char *path);

/* ---- changing, as in registry.h: on -1 PROBLEMS says why, and DONE does not come */

/* Adds a problem if PAGE, which replaces OLD (may be NULL), claims a host of the coordinator
 * itself. */
void statuspages_check_host(const struct coordinator *c, const struct status_page *page,
	const struct status_page *old, struct problems *p);
/* Adds a problem if the removal of PAGE would delete incidents or subscribers, which no file can
 * bring back. */
void statuspages_refuse_loss(
	const struct coordinator *c, const struct status_page *page, struct problems *p);
/* Whether a key with SCOPE may make NAME the email channel of a page of ORGANIZATION. */
bool statuspages_may_use_channel(
	const struct coordinator *c, const char *scope, const char *organization, const char *name);
/* Adds a problem if the page of D names a channel that is no email channel, or one that its author
 * may not use. */
void statuspages_check_channel(
	const struct coordinator *c, const struct draft *d, struct problems *p);
/* Replaces the address of a private page: the old one ends at once. */
MUST_CHECK int statuspages_move(struct statuspages *s, const struct status_page *page,
	struct problems *p, registry_done_fn done, void *arg);

/* ---- what visitors get */

enum status_file {
	STATUS_HTML,
	STATUS_ATOM,
	STATUS_JSON,
	STATUS_BADGE,
	STATUS_STYLE, /* this one and the following change only with the page's settings */
	STATUS_SCRIPT,
	STATUS_ICON,
	STATUS_FILE_COUNT
};
/* "index.html", "feed.atom", … */
extern const char *const status_file_names[];
extern const char *const status_file_types[];
/* The Content-Security-Policy of the HTML files of PAGE: nothing but its own files and form. The
 * caller frees it. */
char *status_page_policy(struct statuspages *s, const struct status_page *page);
/* The same for HTML with an inline style sheet and no script. PAGE may be NULL. FRAMED: the
 * dashboard may embed it. */
char *status_standalone_policy(const struct status_page *page, bool framed);

/* Keeps a copy of DRAFT until newer previews displace it, and returns that copy, which has an id of
 * its own. */
const struct status_page *statuspages_add_preview(
	struct statuspages *s, const struct status_page *draft);
/* Or NULL. */
const struct status_page *statuspages_preview(struct statuspages *s, const struct id *id);

#define STATUS_VERSION_SIZE 17
struct status_made {
	struct buf text, packed; /* the latter: with gzip */
	char etag[24];           /* changes with the text */
	/* A URL with ?v=VERSION always has this text; "": there is none. */
	char version[STATUS_VERSION_SIZE];
	int64_t made_at_ms;
};
/* The file as it is now, borrowed until the loop turns. NULL: the history is being read; wait. */
const struct status_made *statuspages_file(
	struct statuspages *s, const struct status_page *page, enum status_file file);

/* Somebody who waits for the files of a page. Embedded and zeroed. */
struct status_wait {
	/* Called once, when they are there. KEY is the name of the page, which may have been
	 * removed meanwhile. */
	void (*ready)(void *arg);
	void *arg;
	struct shown *shown; /* NULL: this one does not wait */
	struct status_wait *prev, *next;
};
void statuspages_wait(struct statuspages *s, const struct status_page *page, struct status_wait *w);
void status_wait_stop(struct status_wait *w); /* no harm if it does not wait */

#endif
