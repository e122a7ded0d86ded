// SPDX-License-Identifier: MIT
/*
 * The links in messages that acknowledge an alert. Opening one changes nothing, because programs
 * that look for harmful mails open links, too: a person has to press the button, which sends a
 * form. The address is the permission, so it is sent to no other site.
 */
#include "coordinator/api/pages/ack_page.h"

#include "coordinator/alerts/acknowledge.h"
#include "coordinator/alerts/people.h"
#include "coordinator/api/pages/picture.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/receivers/people_names.h"
#include "coordinator/registry/shown.h"
#include "proto/alert_view.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* The context of a request. */
struct visit {
	json_t *details;             /* of the link; NULL: there is no such link */
	struct acknowledgement *job; /* of its causes, while that is under way */
};

static void visit_free(void *arg)
{
	struct visit *visit = arg;
	acknowledge_detach(visit->job);
	json_decref(visit->details);
	free(visit);
}

static const json_t *details_of(const struct api_request *r)
{
	return ((const struct visit *)r->context)->details;
}

static bool is_customers_link(const struct api_request *r)
{
	return json_is_true(json_object_get(details_of(r), "customer"));
}

/* A new reference; NULL: the alert is not in memory. */
static json_t *find_alert(const struct api_request *r, const char *id)
{
	return people_name_authors(r->coordinator->registry, r->scope,
		alerts_find_current(r->coordinator->alerts, id, is_customers_link(r)));
}

/* Links of earlier releases, and those for customers, may not acknowledge causes. */
static bool offers_causes(const struct api_request *r)
{
	return json_is_true(json_object_get(details_of(r), "causes"));
}

static bool wants_causes(const struct api_request *r)
{
	return offers_causes(r) && !r->params[1] &&
	       strcmp(value_text(r->body, "confirm", ""), ACK_PAGE_CAUSES) == 0;
}

/* Answers with PAGE, of which only what it is about is set. */
static void reply_html(struct api_request *r, struct ack_page *page)
{
	const json_t *details = details_of(r);
	bool found = page->alert || page->list;
	int status = page->not_stored ? 503 : found ? 200 : 404;
	if (!found && !api_is_browser(r)) {
		api_refuse(r, 404, "not-found", "there is no such link, or it has expired");
		return;
	}
	json_t *alert = shown_alerts(r->coordinator->registry,
		       json_incref((json_t *)(uintptr_t)page->alert), false),
	       *list = shown_alerts(r->coordinator->registry,
		       json_incref((json_t *)(uintptr_t)page->list), false);

	page->alert = alert;
	page->list = list;
	page->language = api_prefers_japanese(r) ? NOTIFICATION_JAPANESE : NOTIFICATION_ENGLISH;
	page->registry = r->coordinator->registry;
	page->causes = page->not_stored ? wants_causes(r) : offers_causes(r);
	page->by = value_text(details, "by", "");
	page->customer = is_customers_link(r);
	char *html = ack_page_html(page);
	api_set_header(r, "Content-Security-Policy", ack_page_policy());
	api_set_header(r, "Referrer-Policy", "no-referrer");
	api_reply_text(r, status, "text/html; charset=utf-8", html);
	free(html);
	json_decref(alert);
	json_decref(list);
}

/* See `other_case` of the page. A monitor that has moved to another organization is no business of
 * the link. */
static const char *find_other_case(const struct api_request *r, const json_t *alert)
{
	static const enum alert_kind kinds[] = {
		ALERT_DOWN, ALERT_FLAPPING, ALERT_FAILURES, ALERT_REGIONAL, ALERT_UNDETERMINED};
	const char *found = NULL;
	struct id id;

	if (!alert || alert_view_of(alert).state != ALERT_CLOSED ||
		id_parse(value_text(alert, "monitor.id", ""), &id) == -1)
		return NULL;
	const struct registered *entry = registry_monitor(r->coordinator->registry, &id);
	if (!entry || !text_same(entry->m.organization, value_text(alert, "organization", NULL)))
		return NULL;
	for (size_t i = 0; !found && i < ARRAY_LEN(kinds); i++)
		found = alerts_case(r->coordinator->alerts, kinds[i], &id);
	return found;
}

/* Answers with the page about ALERT; NULL: there is none for this link. */
static void reply_page(struct api_request *r, const json_t *alert)
{
	reply_html(r, &(struct ack_page){.alert = alert,
			      .other_case = find_other_case(r, alert),
			      .secret = r->params[0]});
}

/* Answers with the alerts of a digest, whose cases are CASES. Those that are not in memory any more
 * are over. */
static void reply_digest(struct api_request *r, const json_t *cases, bool not_stored)
{
	struct ack_page page = {.secret = r->params[0], .not_stored = not_stored};
	json_t *list = json_array();
	const json_t *one;
	size_t i;
	json_array_foreach (cases, i, one) {
		json_t *alert = find_alert(r, json_string_value(one));
		if (alert && alert_view_of(alert).state != ALERT_CLOSED)
			json_array_append(list, alert);
		else
			page.over++;
		json_decref(alert);
	}
	page.list = list;
	reply_html(r, &page);
	json_decref(list);
}

static void found_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	if (require_rows(arg, list))
		reply_page(arg, json_array_get(list, 0));
}

/* Keeps the details of the link as the request's context. Returns false after answering. */
static bool knows_link(struct api_request *r)
{
	json_t *details = secret_urls_find(r->coordinator->links, "ack", r->params[0]);
	struct visit *visit = api_keep(r, mem_alloc(sizeof(*visit)), visit_free);
	visit->details = details;
	if (!details)
		reply_page(r, NULL);
	return details != NULL;
}

static void handle_ack_page(struct api_request *r)
{
	if (!knows_link(r))
		return;
	const json_t *cases = json_object_get(details_of(r), "cases");
	if (cases) {
		reply_digest(r, cases, false);
		return;
	}
	const char *id = value_text(details_of(r), "alert", "");
	json_t *alert = find_alert(r, id);
	if (alert)
		reply_page(r, alert);
	else
		store_query_alert(r->coordinator->store, id, found_cb, r);
	json_decref(alert);
}

/* The page says what has become of the alert, also when somebody else was faster. */
static void show_result(struct api_request *r)
{
	api_redirect(r, 303, mem_printf("/ack/%s", r->params[0]));
}

/* The id or the case of the alert that R acknowledges. */
static const char *subject_of(const struct api_request *r)
{
	return r->params[1] ? r->params[1] : value_text(details_of(r), "alert", "");
}

static void acted_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	json_t *alert = find_alert(r, subject_of(r));
	const json_t *cases = json_object_get(details_of(r), "cases");
	if (error == STORE_OK)
		show_result(r);
	else if (cases && wants_causes(r) && api_is_browser(r))
		reply_digest(r, cases, true);
	else if (alert && api_is_browser(r))
		reply_html(r, &(struct ack_page){.alert = alert, .not_stored = true});
	else
		reply_not_stored(r);
	json_decref(alert);
}

static void acknowledge(struct api_request *r)
{
	char why[ALERT_WHY_SIZE];
	json_t *alert = NULL;
	const struct alert_act act = {.verb = VERB_ACKNOWLEDGE,
		.by = value_text(details_of(r), "by", "?"),
		.by_customer = is_customers_link(r)};
	enum alert_outcome outcome = alerts_apply_action(
		r->coordinator->alerts, subject_of(r), &act, &alert, why, acted_cb, r);
	if (outcome == ALERT_SAME)
		when_stored(r, acted_cb);
	else if (outcome != ALERT_ACTED)
		show_result(r);
	json_decref(alert);
}

static void progress_cb(void *r)
{
	api_still_working(r);
}

static void causes_done_cb(void *arg, const struct acknowledge_result *result UNUSED)
{
	struct api_request *r = arg;
	((struct visit *)r->context)->job = NULL;
	when_stored(r, acted_cb);
}

static void acknowledge_causes(struct api_request *r)
{
	struct visit *visit = r->context;
	json_t *counted = json_object_get(visit->details, "counted"),
	       *cases = counted ? counted : json_object_get(visit->details, "cases");
	const struct acknowledge_request request = {
		.alerts = cases ? json_incref(cases) : json_pack("[s]", subject_of(r)),
		.causes = true,
		.only_own = true,
		.by_customer = is_customers_link(r),
		.by = value_text(visit->details, "by", "?"),
		.progress = progress_cb,
		.done = causes_done_cb,
		.arg = r};
	visit->job = acknowledge_start(r->coordinator->alerts, r->coordinator->loop, &request);
	json_decref(request.alerts);
}

static void handle_ack(struct api_request *r)
{
	if (!knows_link(r))
		return;
	if (wants_causes(r))
		acknowledge_causes(r);
	else
		acknowledge(r);
}

/* Whether the link of R is about the alert CASE_ID or its episode, alone or among others. */
static bool is_about(const struct api_request *r, const char *case_id)
{
	const struct alerts *alerts = r->coordinator->alerts;
	const json_t *one;
	size_t i;
	json_array_foreach (json_object_get(details_of(r), "cases"), i, one)
		if (strcmp(json_string_value(one), case_id) == 0 ||
			alerts_resolve_to_same(alerts, json_string_value(one), case_id))
			return true;
	return alerts_resolve_to_same(alerts, value_text(details_of(r), "alert", ""), case_id);
}

static void handle_ack_one(struct api_request *r)
{
	if (!knows_link(r))
		return;
	if (is_about(r, r->params[1]))
		acknowledge(r);
	else
		reply_page(r, NULL);
}

/* The path has the alert's id, by which the link of one alert works also after that has closed. */
static void handle_ack_picture(struct api_request *r)
{
	if (!knows_link(r))
		return;
	json_t *alert = find_alert(r, r->params[1]);
	if (strcmp(r->params[1], value_text(details_of(r), "alert", "")) == 0 ||
		(alert && is_about(r, value_text(alert, "case", ""))))
		reply_alert_picture(r, r->params[1], true);
	else
		reply_page(r, NULL);
	json_decref(alert);
}

// clang-format off
static const struct route routes[] = {
	{"GET", "/ack/{link}", "showAcknowledgement", NO_KEY, handle_ack_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "503", .summary = "The page that the acknowledgement link of a notification opens."},
	{"GET", "/ack/{link}/{alert}/picture", "showAcknowledgementPicture", NO_KEY, handle_ack_picture, .private_path = true,
		.gives = "jpeg", .statuses = "503", .summary = "The screenshot that the acknowledgement page shows."},
	{"POST", "/ack/{link}", "acknowledgeByLink", NO_KEY, handle_ack, .query = ANY_QUERY, .form = true,
		.body_max_bytes = BODY_SMALL_BYTES, .status = 303, .statuses = "503",
		.summary = "The form of the acknowledgement page: acknowledges the alert, or with confirm=causes its causes, and redirects back."},
	{"POST", "/ack/{link}/{case}", "acknowledgeOneByLink", NO_KEY, handle_ack_one, .query = ANY_QUERY, .form = true,
		.body_max_bytes = BODY_SMALL_BYTES, .status = 303, .statuses = "503",
		.summary = "Acknowledges one of the alerts of a link; the link of a digest covers several."},
	{0},
};
// clang-format on
const struct api_resource ack_resource = {"pages", routes};
