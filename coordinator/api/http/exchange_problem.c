// SPDX-License-Identifier: MIT
/* Refusals: problem documents (RFC 9457), in English or Japanese. Outside of the API, a browser
 * gets a page instead. */
#include "coordinator/api/http/server.h"

#include "coordinator/coordinator.h"
#include "coordinator/i18n/forms.h"
#include "coordinator/i18n/ja.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <event2/http.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool api_is_browser(const struct api_request *r)
{
	const char *accept = api_header(r, "Accept");

	return accept && strstr(accept, "text/html");
}

bool api_prefers_japanese(const struct api_request *r)
{
	const char *accepted = api_header(r, "Accept-Language");
	const char *ja = accepted ? strstr(accepted, "ja") : NULL,
		   *en = accepted ? strstr(accepted, "en") : NULL;

	return ja && (!en || ja < en);
}

const struct translation *api_catalog(const struct api_request *r)
{
	const char *accepted = api_header(r, "Accept-Language");

	if (accepted && strstr(accepted, "-x-form"))
		return catalog_forms(api_prefers_japanese(r));
	return api_prefers_japanese(r) ? catalog_ja : NULL;
}

static json_t *problem_list(const struct problems *problems)
{
	json_t *list = json_array();

	for (size_t i = 0; i < problems->n; i++) {
		const struct problem *p = &problems->item[i];
		json_t *item = json_pack("{s:s, s:s, s:s*}", "path", p->path, "message", p->message,
			"code", p->kind == PROBLEM_QUOTA ? "quota" : NULL);

		/*
		 * DETAIL may be cut in the middle of a character, or quote something that is not
		 * UTF-8; it is then left out.
		 */
		json_array_append_new(list,
			item ? item
			     : json_pack("{s:s, s:s}", "path", "", "message",
				       "the input has a problem that cannot be shown as UTF-8"));
	}
	return list;
}

static bool wants_page(const struct api_request *r)
{
	/* A URL that cannot be decoded has no path. */
	const char *path = r->path ? r->path : evhttp_request_get_uri(exchange_of(r)->ev);

	return api_is_browser(r) && strncmp(path, "/api/", 5) != 0;
}

void api_problem(struct api_request *r, int status, const char *type, const char *detail,
	const struct problems *problems)
{
	const struct api_setup *setup = &exchange_of(r)->api->setup;

	if (setup->problem_page && wants_page(r)) {
		setup->problem_page(r, status, i18n_lookup(api_catalog(r), detail));
		return;
	}
	char *uri = mem_printf("urn:quorate:problem:%s", type);
	json_t *body =
		json_pack("{s:s, s:s, s:i, s:s}", "type", uri, "title", exchange_phrase(status),
			"status", status, "detail", i18n_lookup(api_catalog(r), detail));

	if (!body) /* DETAIL quotes something that is not UTF-8 */
		body = json_pack("{s:s, s:s, s:i}", "type", uri, "title", exchange_phrase(status),
			"status", status);
	if (problems && problems->n > 0)
		json_object_set_new(body, "errors", problem_list(problems));
	free(uri);
	exchange_send_json(r, status, "application/problem+json", body);
}

PRINTF_LIKE(4, 0)
static void refuse(
	struct api_request *r, int status, const char *type, const char *format, va_list args)
{
	char detail[640];

	vsnprintf(detail, sizeof(detail), i18n_lookup(api_catalog(r), format), args);
	api_problem(r, status, type, utf8_trim(detail), NULL);
}

void api_refuse(struct api_request *r, int status, const char *type, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	refuse(r, status, type, format, args);
	va_end(args);
}

void exchange_refuse(struct exchange *rq, int status, const char *type, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	refuse(&rq->r, status, type, format, args);
	va_end(args);
}

void reply_not_stored(struct api_request *r)
{
	if (store_needs_restore(r->coordinator->store_problem[STORE_PART_HISTORY])) {
		api_refuse(r, 503, "not-stored",
			"this is in effect until the next restart, but cannot be stored, because the database is damaged; restore a backup");
		return;
	}
	api_refuse(r, 503, "not-stored",
		"this is in effect, but the store could not commit it yet, so a restart or a "
		"failover would lose it; repeat the request until it succeeds");
}

bool require_rows(struct api_request *r, const json_t *rows)
{
	if (!rows)
		api_refuse(r, 503, "store", "the store cannot be read now");
	return rows != NULL;
}

/* Batches are committed in their order, so an empty one follows all that wait. */
void when_stored(struct api_request *r, store_done_fn done)
{
	struct store *store = r->coordinator->store;

	store_submit(store, store_batch_new(store), STORE_OR_FAIL, done, r);
}
