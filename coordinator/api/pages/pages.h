// SPDX-License-Identifier: MIT
/*
 * The server side of the dashboard: its files, and how a browser gets a session. The pages
 * themselves are in coordinator/web. What they show comes from the REST API, as for every other
 * client.
 */
#ifndef QUORATE_PAGES_H
#define QUORATE_PAGES_H

#include "coordinator/api/api.h"
#include "coordinator/registry/access/sessions.h"

/* A file of the dashboard as the build has made it (coordinator/web/build.mjs). `make WEB=0` links
 * none. */
struct web_file {
	const char *name, *type;
	const unsigned char *data;
	size_t size_bytes;
	bool packed; /* with gzip */
};
extern const struct web_file web_files[];
extern const size_t web_files_n;

/* ---- files.c */
/*
 * Responds with the dashboard if R comes from a browser. Returns false, without responding, if it
 * does not or there is no dashboard.
 */
bool page_answers(struct api_request *r);
/*
 * Like page_answers(), with status 404, for a URL outside the API that matches no route. Visitors
 * of status pages get a plain error page.
 */
bool page_not_found(struct api_request *r);

/* ---- problem.c */
/* Responds with a page that has STATUS and the text DETAIL. */
void page_problem(struct api_request *r, int status, const char *detail);

/* ---- session.c */
extern const struct schema login_schema, link_request_schema;
/* Responds to R. SESSION is taken; it is the object that GET /session returns. */
typedef void (*session_begun_fn)(struct api_request *r, json_t *session);
/*
 * Begins a session for KEY, sets its cookie on R, and calls DONE later. It cannot fail: while the
 * store cannot write, the browser gets a signed cookie for 12 hours. ORIGIN is as in
 * cookie_header().
 */
void session_begin(struct api_request *r, const struct api_key *key, enum session_kind kind,
	const char *origin, session_begun_fn done);

#endif
