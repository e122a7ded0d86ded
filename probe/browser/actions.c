// SPDX-License-Identifier: MIT
#include "probe/browser/actions.h"

#include "probe/browser/headers.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "proto/monitor/credential_hosts.h"
#include "quorate/monitor.h"

#include <stdlib.h>

/* After these times a page counts as loaded, although an advertisement or a long poll is still in
 * flight. */
#define LOAD_MS  15000
#define QUIET_MS 2000
/* A page without any request is given up after this time and this many attempts. The attempts keep
 * a busy machine from giving up too early. */
#define IDLE_MS       10000
#define IDLE_ATTEMPTS 30
/* The element of an optional step has this time to appear on a page that has loaded. */
#define OPTIONAL_MS 3000
/* A wait that may time out leaves this much of the check's timeout for its last attempt. */
#define RESERVE_MS 1000

struct action_run {
	struct page *page;
	const struct browser_order *order;
	struct browser_outcome *out;
	int64_t deadline_at_ms;
	size_t actions_left; /* including the current one */
	int64_t extra_us; /* the part of the present action that is not the page's response time */
	/* what is left for the waits before steps; the rest of the timeout belongs to the steps */
	int64_t spare_ms;
	bool is_measured;
	bool sends_headers;
	char *url; /* of the page, or of the one that is being opened */
};

/* Records the current failure. It becomes the outcome unless a later attempt succeeds. Returns
 * false. */
static PRINTF_LIKE(3, 4) bool record_failure(
	struct action_run *p, enum browser_end end, const char *format, ...)
{
	char text[BROWSER_TEXT_MAX_BYTES];
	va_list args;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	p->out->end = (int)end;
	p->out->cause = BROWSER_CAUSE_NONE;
	free(p->out->detail);
	p->out->detail = utf8_clean(text, strlen(text), sizeof(text));
	return false;
}

/* Adds a cause to the last record_failure(). Returns false. */
static bool set_failure_cause(struct action_run *p, enum browser_cause cause)
{
	p->out->cause = (int)cause;
	return false;
}

static void set_url(struct action_run *p, const char *url)
{
	free(p->url);
	p->url = requests_shown_url(url);
}

/* ---- the document */

static bool is_no_challenge(struct action_run *p)
{
	const struct requests *requests = &p->page->requests;
	const struct challenge *c = requests->challenge;
	if (c == NULL)
		return true;
	record_failure(p, BROWSER_END_STATUS,
		"%s sent a challenge instead of the page (status %d, %s: %s)", c->vendor,
		(int)requests->document.status, c->header, c->value);
	return set_failure_cause(p, BROWSER_CAUSE_CHALLENGE);
}

static bool is_blocked(const struct action_run *p)
{
	return p->sends_headers && text_same(p->page->requests.document.error, HEADERS_BLOCKED);
}

static bool navigate(struct action_run *p, const char *url);

/* Repeats the request that was blocked, now that no header can follow it. */
static bool follow_downgrade(struct action_run *p)
{
	struct requests *requests = &p->page->requests;
	char *url = mem_strdup(requests->url);
	p->sends_headers = false;
	bool has_stopped = headers_stop(p->page->driver) == 0;
	page_follow_requests(p->page);
	requests_open(requests, url);
	requests->downgraded = true;
	bool is_open = has_stopped ? navigate(p, url)
				   : record_failure(p, BROWSER_END_BROKEN,
					     "request.headers could not be turned off");
	free(url);
	return is_open;
}

/* A challenge with a status below 400 is not final, because its script may solve it and load the
 * page. */
static bool document_is_good(struct action_run *p)
{
	const struct browser_request *document = &p->page->requests.document;
	if (document->status < 400 && document->error == NULL)
		return true;
	set_url(p, document->url);
	if (is_blocked(p) && p->order->allow_downgrade)
		return follow_downgrade(p);
	if (is_blocked(p)) {
		record_failure(p, BROWSER_END_NOT_LOADED,
			"a redirect leads from https to http, where request.headers are not sent; see expect.allow_downgrade");
		return set_failure_cause(p, BROWSER_CAUSE_DOWNGRADE);
	}
	if (document->status >= 400)
		return is_no_challenge(p) &&
		       record_failure(p, BROWSER_END_STATUS, "status %d", (int)document->status);
	return record_failure(p, BROWSER_END_NOT_LOADED, "%s", document->error);
}

static bool navigate(struct action_run *p, const char *url)
{
	set_url(p, url);
	json_t *result =
		driver_devtools(p->page->driver, "Page.navigate", json_pack("{ss}", "url", url));
	const char *error = value_text(result, "errorText", "");
	bool is_open = error[0] == '\0' || record_failure(p, BROWSER_END_NOT_LOADED, "%s", error);
	json_decref(result);
	if (is_open)
		return true;
	/* The document's request has more details: the status, or the URL after redirects. */
	page_follow_requests(p->page);
	bool was_blocked = is_blocked(p);
	return document_is_good(p) && was_blocked;
}

/* ---- waiting */

enum readiness { ABSENT, PARSING, PARSED, LOADED };

static enum readiness readiness(struct action_run *p)
{
	json_t *state = page_call(p->page, "state", json_array());
	const char *ready = value_text(state, "ready", ""), *url = value_text(state, "url", "");
	enum readiness found = text_same(ready, "complete")      ? LOADED
			       : text_same(ready, "interactive") ? PARSED
			       : text_same(ready, "loading")     ? PARSING
								 : ABSENT;
	if (strncmp(url, "http", 4) == 0)
		set_url(p, url);
	json_decref(state);
	return found;
}

static bool expects_presence(const struct browser_action *a)
{
	return a->contains.n > 0 || a->visible.n > 0;
}

static bool try_expectations(struct action_run *p, const void *what);

/* Whether A ends the visit, and expects only what proves success as soon as it appears. */
static bool is_conclusive(const struct action_run *p, const struct browser_action *a)
{
	return p->actions_left == 1 && expects_presence(a) && a->not_contains.n == 0;
}

/* Whether the visit can end on a page that still loads: the site's part is done, and shows what is
 * expected. An earlier action waits, because the next click may need a script from another host. */
static bool can_end_early(struct action_run *p, const struct browser_action *a)
{
	bool can = is_conclusive(p, a) && try_expectations(p, a);
	record_failure(p, BROWSER_END_TIMEOUT, "the page did not load");
	return can;
}

/* Waits for the loading that a navigation or a click has triggered. Otherwise the previous page
 * could meet an expectation. FINAL is the action whose expectations come next, or NULL. */
static bool wait_for_load(struct action_run *p, const struct browser_action *final)
{
	const struct requests *requests = &p->page->requests;
	int64_t now_ms = clock_now_ms(), half_ms = (p->deadline_at_ms - now_ms) / 2;
	int64_t until_ms = now_ms + (half_ms < LOAD_MS ? half_ms : LOAD_MS);
	int64_t loading_at_ms = now_ms, working_at_ms = now_ms, events = -1;
	record_failure(p, BROWSER_END_TIMEOUT, "the page did not load");
	do {
		enum readiness ready = readiness(p);
		page_follow_requests(p->page);
		if (requests_next_document(requests) != NULL) {
			set_url(p, requests_next_document(requests));
			ready = ABSENT;
		}
		now_ms = clock_now_ms();
		bool site_works = ready == ABSENT || requests_own_in_flight(requests) > 0;
		loading_at_ms = ready != LOADED ? now_ms : loading_at_ms;
		working_at_ms = site_works ? now_ms : working_at_ms;
		bool is_quiet =
			requests->events == events && requests_in_flight(requests, false) == 0;
		/* A page whose parser still waits for the site itself is incomplete, unless the
		 * monitor expects specific content. */
		bool is_usable = ready >= PARSED ||
				 (ready == PARSING &&
					 (!site_works || final == NULL || expects_presence(final)));
		if ((ready == LOADED && (is_quiet || now_ms >= loading_at_ms + QUIET_MS)) ||
			(is_usable && now_ms >= until_ms) ||
			(final != NULL && now_ms >= working_at_ms + QUIET_MS &&
				can_end_early(p, final)))
			return true;
		events = requests->events;
	} while (driver_pause(p->page->driver));
	return false;
}

static bool load(struct action_run *p, const struct browser_action *final)
{
	if (!wait_for_load(p, final))
		return false;
	bool was_blocked = is_blocked(p);
	return document_is_good(p) &&
	       (!was_blocked || (wait_for_load(p, final) && document_is_good(p)));
}

/* The deadline of a wait of at most LIMIT_MS that may time out. It gets at most one of SHARES equal
 * parts of the time left. */
static int64_t wait_deadline_ms(const struct action_run *p, int64_t limit_ms, size_t shares)
{
	int64_t now_ms = clock_now_ms(),
		share_ms = (p->deadline_at_ms - RESERVE_MS - now_ms) / (int64_t)shares;
	return now_ms + (share_ms < limit_ms ? share_ms : limit_ms);
}

typedef bool (*attempt_fn)(struct action_run *p, const void *what);

static bool wait_for(struct action_run *p, attempt_fn attempt, const void *what)
{
	const struct requests *requests = &p->page->requests;
	int64_t active_at_ms = clock_now_ms();
	record_failure(p, BROWSER_END_TIMEOUT, "the page did not respond");
	for (int idle = 0; !(is_no_challenge(p) && attempt(p, what)); idle++) {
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

/* Whether a method of page.js has succeeded for the element NAME. Takes ownership of its result
 * TAKE. */
static bool check_element_result(
	struct action_run *p, enum browser_end end, const char *name, json_t *take)
{
	const char *why = value_text(take, "why", NULL);
	bool agrees = take != NULL &&
		      (why == NULL || record_failure(p, end, "'%.100s' %.100s", name, why));
	json_decref(take);
	return agrees;
}

static bool try_visible(struct action_run *p, const void *selector)
{
	return check_element_result(p, BROWSER_END_ELEMENT, selector,
		page_call(p->page, "visible", json_pack("[s]", selector)));
}

static bool try_text(struct action_run *p, const char *text, bool wanted)
{
	json_t *result = page_call(p->page, "contains", json_pack("[sb]", text, wanted));
	bool is_known = result != NULL, found = json_is_true(json_object_get(result, "found"));
	json_decref(result);
	if (!is_known || found == wanted)
		return is_known;
	return wanted ? record_failure(p, BROWSER_END_TEXT_MISSING,
				"the page does not show '%.100s'", text)
		      : record_failure(
				p, BROWSER_END_TEXT_UNWANTED, "the page shows '%.100s'", text);
}

/* An expected text or element proves that there is content. */
static bool try_painted(struct action_run *p, const struct browser_action *a)
{
	json_t *result = page_call(p->page, "painted", json_pack("[b]", !expects_presence(a)));
	bool is_known = result != NULL, found = json_is_true(json_object_get(result, "found"));
	json_decref(result);
	return is_known &&
	       (found || record_failure(p, BROWSER_END_TEXT_MISSING, "the page is blank"));
}

/* All expectations have to hold in the same attempt. */
static bool try_expectations(struct action_run *p, const void *what)
{
	const struct browser_action *a = what;
	bool holds = true;
	for (size_t i = 0; holds && i < a->contains.n; i++)
		holds = try_text(p, a->contains.item[i], true);
	for (size_t i = 0; holds && i < a->visible.n; i++)
		holds = try_visible(p, a->visible.item[i]);
	for (size_t i = 0; holds && i < a->not_contains.n; i++)
		holds = try_text(p, a->not_contains.item[i], false);
	return holds && try_painted(p, a);
}

/*
 * Waits until the page's own requests have ended, or UNTIL_MS, because a long poll never ends. The
 * expectations of KEPT, which may be NULL, must hold at the end too. The time since they last began
 * to hold is not part of the response time.
 */
static bool await_requests(
	struct action_run *p, const struct browser_action *kept, int64_t until_ms)
{
	const struct requests *requests = &p->page->requests;
	int64_t held_at_us = clock_now_us(), events = -1;
	while (clock_now_ms() < until_ms) {
		page_follow_requests(p->page);
		if (requests->own_events == events && requests_own_in_flight(requests) == 0)
			break;
		events = requests->own_events;
		if (!driver_pause(p->page->driver) || !document_is_good(p))
			return false;
		readiness(p); /* returns when the page's scripts have handled the responses */
		if (kept == NULL || (is_no_challenge(p) && try_expectations(p, kept)))
			continue;
		if (!wait_for(p, try_expectations, kept))
			return false;
		held_at_us = clock_now_us();
	}
	p->extra_us += clock_now_us() - held_at_us;
	return true;
}

/* A control may be shown before the script that handles it has arrived. */
static bool prepare_for_step(struct action_run *p, const struct browser_action *kept)
{
	int64_t began_at_ms = clock_now_ms();
	bool is_ready = await_requests(
		p, kept, wait_deadline_ms(p, p->spare_ms < LOAD_MS ? p->spare_ms : LOAD_MS, 2));
	p->spare_ms -= clock_now_ms() - began_at_ms;
	return is_ready;
}

/*
 * An unwanted text is absent from every page at first, and a placeholder may give way to a blank
 * page. So both are checked again after the page's requests. An expected text alone may disappear
 * again, as a confirmation does.
 */
static bool meet_expectations(struct action_run *p, const struct browser_action *a)
{
	if (!wait_for(p, try_expectations, a))
		return false;
	if (is_conclusive(p, a))
		return true;
	if (a->not_contains.n > 0 || p->actions_left == 1)
		return await_requests(p, a, wait_deadline_ms(p, LOAD_MS, p->actions_left + 1));
	return prepare_for_step(p, expects_presence(a) ? NULL : a);
}

static bool may_get_secret(struct action_run *p, const char *origin)
{
	const struct browser_action *first = p->order->actions.item;
	page_follow_requests(p->page);
	if (credentials_may_go(
		    first->url, &p->order->credential_hosts, origin, p->page->requests.downgraded))
		return true;
	return record_failure(p, BROWSER_END_FOREIGN, "the page is on %.100s; secrets are %s",
		origin,
		p->page->requests.downgraded
			? "not filled in after a redirect from https to http"
			: "filled in only on the target's origin and on request.credential_hosts");
}

static bool try_fill(struct action_run *p, const void *what)
{
	const struct browser_field *field = what;
	const char *origin = page_origin(p->page);
	if (origin == NULL)
		return false;
	if (field->is_secret && !may_get_secret(p, origin)) {
		readiness(p); /* notices when this document has gone */
		return false;
	}
	return check_element_result(p, BROWSER_END_ELEMENT, field->selector,
		page_call(p->page, "fill",
			json_pack("[ssb]", field->selector, field->value, field->is_secret)));
}

/* Measures the first page as late as possible, because a script may paint it long after it has
 * loaded. */
static void measure(struct action_run *p)
{
	if (!p->is_measured)
		page_measure(p->page, p->out);
	p->is_measured = true;
}

static bool try_click(struct action_run *p, const void *what)
{
	const struct browser_action *a = what;
	const char *name = a->click != NULL ? a->click : a->click_text;
	json_t *point =
		page_call(p->page, a->click != NULL ? "aim" : "aimAtText", json_pack("[s]", name));
	bool can = check_element_result(p, BROWSER_END_ELEMENT, name, json_incref(point));
	if (can) {
		measure(p);
		page_click(p->page, value_int(point, "x", 0), value_int(point, "y", 0));
	}
	json_decref(point);
	return can;
}

/* ---- actions */

static bool open_url(struct action_run *p, const char *url)
{
	if (p->url != NULL)
		measure(p);
	page_follow_requests(p->page);
	requests_open(&p->page->requests, url);
	return navigate(p, url);
}

/* Whether the first element of the optional action A appears. */
static bool optional_element_appears(struct action_run *p, const struct browser_action *a)
{
	const struct browser_field *fields = a->fill.item;
	const char *selector = a->fill.n > 0 ? fields[0].selector : a->click;
	int64_t began_at_us = clock_now_us(),
		until_ms = wait_deadline_ms(p, OPTIONAL_MS, p->actions_left + 1);
	bool found;
	do {
		json_t *result = page_call(p->page, "offers",
			json_pack("[s?b]", selector != NULL ? selector : a->click_text,
				selector == NULL));
		found = json_is_true(json_object_get(result, "found"));
		json_decref(result);
	} while (!found && clock_now_ms() < until_ms && driver_pause(p->page->driver));
	if (!found)
		p->extra_us += clock_now_us() - began_at_us;
	return found;
}

static bool perform(struct action_run *p, const struct browser_action *a, bool *skipped)
{
	const struct browser_field *fields = a->fill.item;
	bool clicks = a->click != NULL || a->click_text != NULL;
	bool acts = clicks || a->fill.n > 0;
	if (a->url != NULL && !(open_url(p, a->url) && load(p, acts ? NULL : a) &&
				      (!acts || prepare_for_step(p, NULL))))
		return false;
	*skipped = a->optional && !optional_element_appears(p, a);
	/* A blank page or a challenge has no such element either. */
	if (*skipped)
		return wait_for(p, try_expectations, &(struct browser_action){0});
	for (size_t i = 0; i < a->fill.n; i++)
		if (!wait_for(p, try_fill, &fields[i]))
			return false;
	if (clicks && !(wait_for(p, try_click, a) && load(p, a)))
		return false;
	return meet_expectations(p, a);
}

/* ---- the order */

static bool is_valid_selector(struct action_run *p, const char *selector)
{
	if (selector != NULL)
		check_element_result(p, BROWSER_END_SELECTOR, selector,
			page_call(p->page, "readable", json_pack("[s]", selector)));
	return p->out->end != BROWSER_END_SELECTOR;
}

/* A mistake in the monitor is found before the target is contacted, so that it never counts as an
 * outage. */
static bool selectors_are_valid(struct action_run *p)
{
	const struct browser_action *a = p->order->actions.item;
	bool are = true;
	for (size_t i = 0; are && i < p->order->actions.n; i++) {
		const struct browser_field *fields = a[i].fill.item;
		are = is_valid_selector(p, a[i].click);
		for (size_t k = 0; are && k < a[i].fill.n; k++)
			are = is_valid_selector(p, fields[k].selector);
		for (size_t k = 0; are && k < a[i].visible.n; k++)
			are = is_valid_selector(p, a[i].visible.item[k]);
	}
	return are;
}

void actions_perform(
	struct page *page, const struct browser_order *order, struct browser_outcome *out)
{
	const struct browser_action *actions = order->actions.item;
	struct browser_request *facts = mem_array(order->actions.n + 1, sizeof(*facts));
	struct action_run p = {.page = page,
		.order = order,
		.out = out,
		.sends_headers = order->headers.n > 0,
		.spare_ms = order->timeout_ms / 3,
		.deadline_at_ms = clock_now_ms() + order->timeout_ms};
	driver_set_deadline(page->driver, p.deadline_at_ms);
	out->actions.item = facts;
	bool succeeds = selectors_are_valid(&p);
	for (size_t i = 0; succeeds && i < order->actions.n; i++) {
		int64_t began_at_us = clock_now_us();
		bool skipped = false;
		p.actions_left = order->actions.n - i;
		p.extra_us = 0;
		succeeds = perform(&p, &actions[i], &skipped);
		facts[out->actions.n++] = (struct browser_request){.url = mem_strdup(p.url),
			.status = page->requests.document.status,
			.total_us = clock_now_us() - began_at_us - p.extra_us,
			.skipped = skipped};
		if (succeeds)
			page_follow_exceptions(page);
	}
	if (succeeds) {
		measure(&p);
		out->end = BROWSER_END_DONE;
		out->cause = BROWSER_CAUSE_NONE;
		mem_set(&out->detail, NULL);
	} else if (driver_is_broken(page->driver)) {
		record_failure(&p, BROWSER_END_BROKEN,
			"the browser has failed, or run out of memory: %s",
			driver_error(page->driver));
	}
	free(p.url);
}
