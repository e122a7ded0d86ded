// SPDX-License-Identifier: MIT
/*
 * The page in the browser's window. It is inspected and filled in by the methods of page.js, and
 * not by the element commands of WebDriver: those run among the page's own scripts, and typing into
 * a file field uploads a local file.
 *
 * The methods belong to one document, and vanish with it. So a value for which page_origin() was
 * checked cannot reach another document, whatever navigation happens in between.
 */
#ifndef QUORATE_PROBE_BROWSER_PAGE_H
#define QUORATE_PROBE_BROWSER_PAGE_H

#include "probe/browser/driver.h"
#include "probe/browser/requests.h"

struct page {
	struct driver *driver; /* borrowed */
	char *frame;
	char *methods; /* the id of page.js's object in the document; NULL: there is none yet */
	char *origin;  /* of that document */
	struct requests requests;
	char *exception; /* see page_follow_exceptions() */
};

/* TARGET is borrowed. Returns 0 or -1. In both cases page_clear() follows. */
MUST_CHECK int page_init(struct page *p, struct driver *driver, const char *target);
void page_clear(struct page *p);

/* Brings p->requests up to date. */
void page_follow_requests(struct page *p);
/* Sets p->exception to the first uncaught exception since the last call, if there was one. It may
 * contain secrets. */
void page_follow_exceptions(struct page *p);
/* The origin of the document that the next page_call() goes to, borrowed; NULL: try again later. */
const char *page_origin(struct page *p);
/* Calls METHOD with the array TAKE as its arguments. Returns its result; NULL: try again later. */
json_t *page_call(struct page *p, const char *method, json_t *take);
void page_click(struct page *p, int64_t x, int64_t y);
/* Sets the performance measurements in OUT to those of the current document. */
void page_measure(struct page *p, struct browser_outcome *out);
/* Returns a JPEG of at most PICTURE_MAX_BYTES, which the caller frees; or NULL. */
void *page_picture(struct page *p, size_t *size_bytes);

#endif
