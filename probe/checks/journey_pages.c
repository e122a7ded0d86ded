// SPDX-License-Identifier: MIT
#include "probe/checks/journey_pages.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

#define REFERER_MAX_BYTES 4096

/* The length of the origin in URL, which is normalized. */
static size_t origin_length(const char *url)
{
	return (size_t)(url_split(url).path.at - url);
}

/* Browsers send only the origin of a long URL (W3C Referrer Policy, section 8.3), because servers
 * reject long headers. */
static char *referer_of(const char *url)
{
	return strlen(url) > REFERER_MAX_BYTES ? mem_strndup(url, origin_length(url) + 1)
					       : mem_strdup(url);
}

static bool saves_cookie(const struct journey_step *step)
{
	const struct saved_value *saved = step->save.item;
	for (size_t i = 0; i < step->save.n; i++)
		if (saved[i].cookie != NULL)
			return true;
	return false;
}

void journey_pages_add(struct journey_pages *pages, const struct http_chain *chain,
	const struct journey_step *step)
{
	const char *type = chain->hop.body.type;
	ensure(pages->n < JOURNEY_STEPS_MAX);
	if ((type != NULL && strcasestr(type, "html") != NULL) || saves_cookie(step))
		pages->url[pages->n++] = referer_of(chain->url);
}

/* The latest page with the origin of URL; NULL: there is none. */
static const char *page_of(const struct journey_pages *pages, const char *url)
{
	for (size_t i = pages->n; i > 0; i--)
		if (strncmp(pages->url[i - 1], url, origin_length(url) + 1) == 0)
			return pages->url[i - 1];
	return NULL;
}

/* Microsoft's and Okta's token endpoints reject a client's secret in a request that has Origin. */
static bool is_token_request(const struct journey_step *step)
{
	for (size_t i = 0; i < step->form.n; i++)
		if (strcmp(step->form.item[i].name, "grant_type") == 0)
			return true;
	return false;
}

void journey_pages_refer(const struct journey_pages *pages, const struct journey_step *step,
	struct journey_request *request)
{
	int method = journey_method(step);
	const char *page = page_of(pages, request->url);
	if (method == METHOD_GET || method == METHOD_HEAD || is_token_request(step) ||
		(page == NULL && step->form.n == 0))
		return;
	/* The server knows itself by another name than the URL's. */
	if (journey_request_has(request, "Host"))
		return;
	journey_request_default(
		request, "Origin", mem_strndup(request->url, origin_length(request->url)));
	journey_request_default(request, "Referer", referer_of(page != NULL ? page : request->url));
}

void journey_pages_clear(struct journey_pages *pages)
{
	while (pages->n > 0)
		free(pages->url[--pages->n]);
}
