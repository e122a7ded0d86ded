// SPDX-License-Identifier: MIT
/* The page that a browser gets instead of a problem document. It has no link, since its visitor may
 * have no access to the dashboard. */
#include "coordinator/api/pages/pages.h"

#include "coordinator/api/pages/ack_page.h"
#include "proto/base/html.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"

#define PAGE_MAX_BYTES ((size_t)64 * 1024)

static const char *heading_of(int status)
{
	return status == 404                    ? tr("Page not found")
	       : status == 429 || status == 503 ? tr("Try again in a moment")
						: tr("The request failed");
}

void page_problem(struct api_request *r, int status, const char *detail)
{
	const struct translation *previous = i18n_use(api_catalog(r));
	const char *heading = heading_of(status);
	struct buf out;

	i18n_use(previous);
	buf_init(&out, PAGE_MAX_BYTES);
	ensure(buf_printf(&out,
		       "<!DOCTYPE html>\n<html lang=\"%s\"><head><meta charset=\"utf-8\">"
		       "<meta name=\"viewport\" content=\"width=device-width\">"
		       "<meta name=\"color-scheme\" content=\"light dark\">"
		       "<title>%s</title>\n<style>%s</style></head>\n<body><main><h1>%s</h1>\n<p>%d: ",
		       api_prefers_japanese(r) ? "ja" : "en", heading, ack_page_style(), heading,
		       status) == 0);
	ensure(html_escape(&out, detail, 0) == 0);
	ensure(buf_printf(&out, "</p></main></body></html>\n") == 0);
	api_set_header(r, "Content-Security-Policy", ack_page_policy());
	api_set_header(r, "Referrer-Policy", "no-referrer");
	api_reply_parts(r, status, "text/html; charset=utf-8", &out, 1);
}
