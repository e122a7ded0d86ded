// SPDX-License-Identifier: MIT
#include "probe/checks/journey_request.h"

#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/slot.h"
#include "proto/base/utf8.h"
#include "proto/monitor/credential_hosts.h"
#include "proto/monitor/url_secrets.h"
#include "proto/percent.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static enum reason too_long(const char *what, char *detail)
{
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"%.100s would have more than %d bytes with the saved values in it", what,
		JOURNEY_FILLED_MAX_BYTES);
	return REASON_INTERNAL_LIMIT;
}

/* ---- the URL */

/* Whether the URL of STEP begins with a placeholder, so that a response has chosen its host. */
static bool url_is_placeholder(const struct journey_step *step)
{
	struct slot slot;
	return step->url != NULL && slot_next(step->url, &slot) && slot.from == step->url;
}

static bool has_secret_pair(const struct pairs *pairs)
{
	for (size_t i = 0; i < pairs->n; i++)
		if (pairs->item[i].secret != NULL)
			return true;
	return false;
}

static enum reason make_url(struct journey_request *r, const struct monitor *m,
	const struct journey_step *step, const char *target, const struct http_hsts *hsts,
	const struct journey_values *values, char *detail)
{
	const char *why = "";
	r->url_from_response = url_is_placeholder(step);
	r->body_is_secret = step->json_secrets.n > 0 || step->body.secret != NULL ||
			    has_secret_pair(&step->form);
	char *url =
		url_secrets_fill(m, step->url != NULL ? step->url : target, percent_encode_once);
	char *filled = journey_fill_url(values, url);
	mem_free_secret(url);
	if (filled == NULL)
		return too_long("the URL", detail);
	r->url = http_url_normalize(target, filled, &why);
	free(filled);
	if (r->url == NULL) {
		snprintf(detail, RESULT_DETAIL_MAX_BYTES,
			"the URL %.100s cannot be used with its saved values: %s", step->url, why);
		return REASON_CONTENT_UNSAVED;
	}
	/* A step that follows no redirects may be meant to check the redirect to https. */
	if (step->expect.follow > 0)
		(void)http_hsts_upgrade(hsts, &r->url, clock_now_ms());
	if (!r->url_from_response || !(r->body_is_secret || has_secret_pair(&step->headers)) ||
		credentials_may_go(target, &m->request->credential_hosts, r->url, false))
		return REASON_OK;
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"the URL %.100s is not on the target's host, which alone may receive the credentials of this step; "
		"request.credential_hosts names others",
		step->url);
	return REASON_HTTP_REDIRECT_FOREIGN;
}

/* ---- headers */

bool journey_request_has(const struct journey_request *r, const char *header)
{
	return pairs_have_header(&r->headers, header);
}

void journey_request_default(struct journey_request *r, const char *name, char *take)
{
	if (pairs_have_header(&r->headers, name))
		free(take);
	else
		pairs_add(&r->headers, name, take);
}

static enum reason add_filled(struct journey_request *r, const struct pair *h,
	const struct journey_values *values, char *detail)
{
	char *value = h->secret != NULL ? mem_strdup(h->value) : journey_fill(values, h->value);
	if (value == NULL)
		return too_long(h->name, detail);
	pairs_add(&r->headers, h->name, value);
	r->headers.item[r->headers.n - 1].secret = mem_strdup(h->secret);
	if (!utf8_has_control(value))
		return REASON_OK;
	snprintf(detail, RESULT_DETAIL_MAX_BYTES,
		"a saved value in the header %.100s has a line break or another control "
		"character",
		h->name);
	return REASON_CONTENT_UNSAVED;
}

static enum reason add_own(struct journey_request *r, const struct journey_step *step,
	const struct journey_values *values, char *detail)
{
	enum reason reason = REASON_OK;
	for (size_t i = 0; reason == REASON_OK && i < step->headers.n; i++)
		reason = add_filled(r, &step->headers.item[i], values, detail);
	return reason;
}

/* Adds the headers that all steps have. Not every host gets those that may be credentials. One that
 * uses a saved value is sent from the step after the one that saves it. */
static enum reason add_common(struct journey_request *r, const struct monitor *m,
	const char *target, const struct journey_values *values, char *detail)
{
	bool own = credentials_may_go(target, &m->request->credential_hosts, r->url, false);
	enum reason reason = REASON_OK;
	for (size_t i = 0; reason == REASON_OK && i < m->request->headers.n; i++) {
		const struct pair *h = &m->request->headers.item[i];
		if (!pairs_have_header(&r->headers, h->name) &&
			(own || http_header_is_harmless(h->name)) &&
			(h->secret != NULL || journey_values_suffice(values, m, h->value)))
			reason = add_filled(r, h, values, detail);
	}
	return reason;
}

/* ---- the body */

/* The type that all steps have, if it is one of JSON, such as application/vnd.api+json. */
static const char *type_of_json(const struct pairs *common)
{
	for (size_t i = 0; i < common->n; i++) {
		const struct pair *h = &common->item[i];
		if (strcasecmp(h->name, "Content-Type") == 0 && h->secret == NULL &&
			strcasestr(h->value, "json") != NULL)
			return h->value;
	}
	return "application/json";
}

static enum reason make_body(struct journey_request *r, const struct monitor *m,
	const struct journey_step *step, const struct journey_values *values, char *detail)
{
	const char *type = NULL;
	if (step->json != NULL) {
		r->body = journey_fill_json(values, step->json, &step->json_secrets);
		type = type_of_json(&m->request->headers);
	} else if (step->form.n > 0) {
		r->body = journey_fill_form(values, &step->form);
		type = "application/x-www-form-urlencoded";
	} else if (step->body.secret != NULL) {
		r->body = mem_strdup(step->body.value);
	} else if (step->body.value != NULL) {
		r->body = journey_fill(values, step->body.value);
	} else {
		return REASON_OK;
	}
	if (type != NULL && !pairs_have_header(&r->headers, "Content-Type"))
		pairs_add(&r->headers, "Content-Type", mem_strdup(type));
	return r->body != NULL ? REASON_OK : too_long("the body", detail);
}

enum reason journey_request_make(struct journey_request *r, const struct monitor *m,
	const struct journey_step *step, const char *target, const struct http_hsts *hsts,
	const struct journey_values *values, char detail[RESULT_DETAIL_MAX_BYTES])
{
	enum reason reason = make_url(r, m, step, target, hsts, values, detail);
	if (reason == REASON_OK)
		reason = add_own(r, step, values, detail);
	if (reason == REASON_OK)
		reason = make_body(r, m, step, values, detail);
	if (reason == REASON_OK)
		reason = add_common(r, m, target, values, detail);
	return reason;
}

void journey_request_clear(struct journey_request *r)
{
	mem_free_secret(r->url);
	mem_free_secret(r->body);
	r->url = r->body = NULL;
	pairs_clear(&r->headers);
}
