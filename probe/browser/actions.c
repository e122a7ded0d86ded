// SPDX-License-Identifier: MIT
#include "probe/browser/actions.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/monitor.h"

#include <stdlib.h>

/* After these times a page counts as loaded, although an advertisement or a long poll is still in flight. */
#define LOAD_MS  15000
#define QUIET_MS 2000
/* A page without any request is given up after this time and this many attempts. The attempts keep a busy
 * machine from giving up too early. */
#define IDLE_MS       10000
#define IDLE_ATTEMPTS 30

struct performance {
	struct page *page;
	const struct browser_order *order;
	struct browser_outcome *out;
	int64_t deadline_at_ms;
	bool is_measured;
	char *url; /* of the page, or of the one that is being opened */
};

/* Records what is wrong at present. It is the outcome unless a later attempt succeeds. Returns false. */
static PRINTF_LIKE(3, 4) bool object(
	struct performance *p, enum browser_end end, const char *format, ...)
{
	char text[BROWSER_TEXT_MAX_BYTES];
	va_list args;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	p->out->end = (int)end;
	free(p->out->detail);
	p->out->detail = utf8_clean(text, strlen(text), sizeof(text));
	return false;
}

static void set_url(struct performance *p, const char *url)
{
	free(p->url);
	p->url = requests_shown_url(url);
}

/* ---- waiting */

static bool document_is_good(struct performance *p)
{
	const struct browser_request *document = &p->page->requests.document;
	if (document->status < 400 && document->error == NULL)
		return true;
	set_url(p, document->url);
	if (document->status >= 400)
		return object(p, BROWSER_END_STATUS, "status %d", (int)document->status);
	return object(p, BROWSER_END_NOT_LOADED, "%s", document->error);
}

enum readiness { PARSING, PARSED, LOADED };

static enum readiness readiness(struct performance *p)
{
	json_t *state = page_call(p->page, "state", json_array());
	const char *ready = value_text(state, "ready", ""), *url = value_text(state, "url", "");
	enum readiness found = text_same(ready, "complete")      ? LOADED
			       : text_same(ready, "interactive") ? PARSED
								 : PARSING;
	if (strncmp(url, "http", 4) == 0)
		set_url(p, url);
	json_decref(state);
	return found;
}

/* Waits for what a navigation or a click has set off. Otherwise the page before it could meet an expectation. */
static bool settle(struct performance *p)
{
	const struct requests *requests = &p->page->requests;
	int64_t now_ms = clock_now_ms(), half_ms = (p->deadline_at_ms - now_ms) / 2;
	int64_t until_ms = now_ms + (half_ms < LOAD_MS ? half_ms : LOAD_MS);
	int64_t loading_at_ms = now_ms, events = -1;
	object(p, BROWSER_END_TIMEOUT, "the page did not load");
	do {
		enum readiness ready = readiness(p);
		page_follow_requests(p->page);
		if (requests_next_document(requests) != NULL) {
			set_url(p, requests_next_document(requests));
			ready = PARSING;
		}
		now_ms = clock_now_ms();
		if (ready != LOADED)
			loading_at_ms = now_ms;
		bool is_quiet =
			requests->events == events && requests_in_flight(requests, false) == 0;
		if ((ready == LOADED && (is_quiet || now_ms >= loading_at_ms + QUIET_MS)) ||
			(ready != PARSING && now_ms >= until_ms))
			return document_is_good(p);
		events = requests->events;
	} while (driver_pause(p->page->driver));
	return false;
}

typedef bool (*attempt_fn)(struct performance *p, const void *what);

static bool wait_for(struct performance *p, attempt_fn attempt, const void *what)
{
	const struct requests *requests = &p->page->requests;
	int64_t active_at_ms = clock_now_ms();
	object(p, BROWSER_END_TIMEOUT, "the page did not respond");
	for (int idle = 0; !attempt(p, what); idle++) {
		int64_t events = requests->events;
		page_follow_requests(p->page);
		if (requests->events != events || requests_in_flight(requests, true) > 0) {
			active_at_ms = clock_now_ms();
			idle = 0;
		}
		if (!document_is_good(p) ||
			(idle >= IDLE_ATTEMPTS && clock_now_ms() - active_at_ms >= IDLE_MS) ||
			!driver_pause(p->page->driver))
			return false;
	}
	return true;
}

/* ---- attempts */

/* Whether a method has succeeded for the element NAME, by its result TAKE. */
static bool element_agrees(
	struct performance *p, enum browser_end end, const char *name, json_t *take)
{
	const char *why = value_text(take, "why", NULL);
	bool agrees = take != NULL && (why == NULL || object(p, end, "'%.100s' %.100s", name, why));
	json_decref(take);
	return agrees;
}

static bool try_visible(struct performance *p, const void *selector)
{
	return element_agrees(p, BROWSER_END_ELEMENT, selector,
		page_call(p->page, "visible", json_pack("[s]", selector)));
}

static bool try_text(struct performance *p, const char *text, bool wanted)
{
	json_t *result = page_call(p->page, "contains", json_pack("[s]", text));
	bool is_known = result != NULL, found = json_is_true(json_object_get(result, "found"));
	json_decref(result);
	if (!is_known || found == wanted)
		return is_known;
	return wanted ? object(p, BROWSER_END_TEXT_MISSING, "the page does not show '%.100s'", text)
		      : object(p, BROWSER_END_TEXT_UNWANTED, "the page shows '%.100s'", text);
}

/* All expectations have to hold in the same attempt. */
static bool try_expectations(struct performance *p, const void *what)
{
	const struct browser_action *a = what;
	bool holds = true;
	for (size_t i = 0; holds && i < a->contains.n; i++)
		holds = try_text(p, a->contains.item[i], true);
	for (size_t i = 0; holds && i < a->visible.n; i++)
		holds = try_visible(p, a->visible.item[i]);
	for (size_t i = 0; holds && i < a->not_contains.n; i++)
		holds = try_text(p, a->not_contains.item[i], false);
	return holds;
}

static bool try_fill(struct performance *p, const void *what)
{
	const struct browser_field *field = what;
	const char *origin = page_origin(p->page);
	if (origin == NULL)
		return false;
	if (field->is_secret && !strings_have(&p->order->secret_origins, origin)) {
		object(p, BROWSER_END_FOREIGN,
			"the page is on %.100s; secrets are filled in only on the target's host",
			origin);
		readiness(p); /* notices when this document has gone */
		return false;
	}
	return element_agrees(p, BROWSER_END_ELEMENT, field->selector,
		page_call(p->page, "fill",
			json_pack("[ssb]", field->selector, field->value, field->is_secret)));
}

static void measure(struct performance *p);

static bool try_click(struct performance *p, const void *what)
{
	const struct browser_action *a = what;
	const char *name = a->click != NULL ? a->click : a->click_text;
	json_t *point =
		page_call(p->page, a->click != NULL ? "aim" : "aimAtText", json_pack("[s]", name));
	bool can = element_agrees(p, BROWSER_END_ELEMENT, name, json_incref(point));
	if (can) {
		measure(p);
		page_click(p->page, value_int(point, "x", 0), value_int(point, "y", 0));
	}
	json_decref(point);
	return can;
}

/* ---- actions */

static int64_t time_us(const json_t *measures, const char *name)
{
	const json_t *ms = json_object_get(measures, name);
	return json_is_number(ms) ? (int64_t)(json_number_value(ms) * 1000) : UNSET;
}

/* Measures the first page as late as possible, because a script may paint it long after it has loaded. */
static void measure(struct performance *p)
{
	if (p->is_measured)
		return;
	p->is_measured = true;
	json_t *measures = page_call(p->page, "measures", json_array());
	p->out->first_byte_us = time_us(measures, "firstByte");
	p->out->largest_paint_us = time_us(measures, "largestPaint");
	if (measures != NULL)
		p->out->layout_shift = json_number_value(json_object_get(measures, "layoutShift"));
	json_decref(measures);
}

static bool open_url(struct performance *p, const char *url)
{
	struct requests *requests = &p->page->requests;
	if (p->url != NULL)
		measure(p);
	set_url(p, url);
	requests->document.status = UNSET;
	json_t *result =
		driver_devtools(p->page->driver, "Page.navigate", json_pack("{ss}", "url", url));
	const char *error = value_text(result, "errorText", "");
	bool has_failed = error[0] != '\0';
	if (has_failed) {
		object(p, BROWSER_END_NOT_LOADED, "%s", error);
		page_follow_requests(p->page);
		document_is_good(p); /* knows more: the status, or the URL after redirects */
	}
	json_decref(result);
	return !has_failed && settle(p);
}

static bool perform(struct performance *p, const struct browser_action *a)
{
	const struct browser_field *fields = a->fill.item;
	if (a->url != NULL && !open_url(p, a->url))
		return false;
	for (size_t i = 0; i < a->fill.n; i++)
		if (!wait_for(p, try_fill, &fields[i]))
			return false;
	if ((a->click != NULL || a->click_text != NULL) &&
		!(wait_for(p, try_click, a) && settle(p)))
		return false;
	return wait_for(p, try_expectations, a);
}

/* ---- the order */

static bool is_readable(struct performance *p, const char *selector)
{
	if (selector != NULL)
		element_agrees(p, BROWSER_END_SELECTOR, selector,
			page_call(p->page, "readable", json_pack("[s]", selector)));
	return p->out->end != BROWSER_END_SELECTOR;
}

/* A mistake in the monitor is found before the target is contacted, so that it never counts as an outage. */
static bool selectors_are_readable(struct performance *p)
{
	const struct browser_action *a = p->order->actions.item;
	bool are = true;
	for (size_t i = 0; are && i < p->order->actions.n; i++) {
		const struct browser_field *fields = a[i].fill.item;
		are = is_readable(p, a[i].click);
		for (size_t k = 0; are && k < a[i].fill.n; k++)
			are = is_readable(p, fields[k].selector);
		for (size_t k = 0; are && k < a[i].visible.n; k++)
			are = is_readable(p, a[i].visible.item[k]);
	}
	return are;
}

void actions_perform(
	struct page *page, const struct browser_order *order, struct browser_outcome *out)
{
	const struct browser_action *actions = order->actions.item;
	struct browser_request *facts = mem_array(order->actions.n + 1, sizeof(*facts));
	struct performance p = {.page = page,
		.order = order,
		.out = out,
		.deadline_at_ms = clock_now_ms() + order->timeout_ms};
	driver_set_deadline(page->driver, p.deadline_at_ms);
	out->actions.item = facts;
	bool succeeds = selectors_are_readable(&p);
	for (size_t i = 0; succeeds && i < order->actions.n; i++) {
		int64_t began_at_us = clock_now_us();
		succeeds = perform(&p, &actions[i]);
		facts[out->actions.n++] = (struct browser_request){.url = mem_strdup(p.url),
			.status = page->requests.document.status,
			.total_us = clock_now_us() - began_at_us};
	}
	if (succeeds) {
		measure(&p);
		out->end = BROWSER_END_DONE;
		mem_set(&out->detail, NULL);
	} else if (driver_is_broken(page->driver)) {
		object(&p, BROWSER_END_BROKEN, "the browser has failed, or run out of memory: %s",
			driver_error(page->driver));
	}
	free(p.url);
}
