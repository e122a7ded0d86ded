// SPDX-License-Identifier: MIT
#include "probe/checks/browser_judge.h"

#include "probe/net/url.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/browser.h"
#include "quorate/sentence.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

static char *clean(const char *text, size_t max_bytes)
{
	return text != NULL ? utf8_replace_controls(utf8_clean(text, strlen(text), max_bytes), ' ')
			    : NULL;
}

static const struct journey_step *step_of(const struct check *check, size_t action)
{
	const struct list *steps = &check->monitor->steps;
	return action > 0 && action <= steps->n
		       ? (const struct journey_step *)steps->item + action - 1
		       : NULL;
}

/* ---- evidence */

static void add_measure(struct result *r, const char *name, const char *unit, double value)
{
	if (value < 0)
		return;
	r->measures.item = mem_resize(r->measures.item, r->measures.n + 1, sizeof(struct measure));
	((struct measure *)r->measures.item)[r->measures.n++] =
		(struct measure){.name = mem_strdup(name),
			.unit = mem_strdup(unit),
			.value = value,
			.min = NAN,
			.max = NAN};
}

static void add_measures(struct result *r, const struct browser_outcome *o)
{
	add_measure(r, "first_byte", "s", (double)o->first_byte_us / 1e6);
	add_measure(r, "largest_paint", "s", (double)o->largest_paint_us / 1e6);
	add_measure(r, "layout_shift", NULL, round(o->layout_shift * 1e4) / 1e4);
}

/* Returns the time of all actions, with that of the target's page. */
static int64_t add_steps(struct check *check, const struct browser_outcome *o)
{
	const struct browser_request *action = o->actions.item;
	struct step_facts *facts =
		o->actions.n > 1 ? mem_array(o->actions.n, sizeof(*facts)) : NULL;
	int64_t sum_us = 0;
	check->result.steps.item = facts;
	for (size_t i = 0; i < o->actions.n; i++) {
		sum_us += action[i].total_us != UNSET ? action[i].total_us : 0;
		check->result.status = action[i].status;
		if (facts != NULL && step_of(check, i) != NULL)
			facts[check->result.steps.n++] =
				(struct step_facts){.name = mem_strdup(step_of(check, i)->name),
					.url = clean(action[i].url, FAILED_URL_MAX_BYTES),
					.status = action[i].status,
					.redirects = UNSET,
					.bytes = UNSET,
					.total_us = action[i].total_us,
					.phases = {UNSET, UNSET, UNSET, UNSET, UNSET, UNSET}};
	}
	return sum_us;
}

/* Returns a failure of the probe itself that has affected a request, or REASON_OK. */
static enum reason add_failed_requests(
	const struct browser_connections *all, const struct browser_outcome *o)
{
	const struct browser_request *from = o->failures.item;
	struct failed_request *to =
		o->failures.n > 0 ? mem_array(o->failures.n, sizeof(*to)) : NULL;
	enum reason own = REASON_OK;
	for (size_t i = 0; i < o->failures.n; i++) {
		struct browser_refusal refusal = browser_connections_explain(all, from[i].url);
		const char *error = refusal.reason != REASON_OK ? refusal.summary : from[i].error;
		to[i].url = clean(from[i].url != NULL ? from[i].url : "", FAILED_URL_MAX_BYTES);
		to[i].error = from[i].status >= 400 || error == NULL
				      ? mem_printf("status %d", (int)from[i].status)
				      : clean(error, FAILED_ERROR_MAX_BYTES);
		if (reason_class(refusal.reason) == REASON_CLASS_INTERNAL &&
			refusal.reason != REASON_INTERNAL_POLICY)
			own = refusal.reason;
	}
	all->check->result.failed_requests = (struct list){to, o->failures.n};
	return own;
}

/* ---- success */

static void evaluate_step_times(
	struct check *check, const struct browser_outcome *o, int64_t took_us)
{
	const struct step_facts *facts = check->result.steps.item;
	char what[JOURNEY_NAME_MAX_BYTES + 16];
	if (o->largest_paint_us != UNSET)
		check_judge_time(check, THRESHOLD_SLOW, &check->monitor->expect->largest_paint,
			o->largest_paint_us, REASON_SLOW_PAINT, SAY_THE_PAINT);
	for (size_t i = 0; i < check->result.steps.n; i++) {
		snprintf(what, sizeof(what), SAY_STEP, facts[i].name);
		check_judge_time(check, THRESHOLD_SLOW,
			&step_of(check, i + 1)->expect.response_time, facts[i].total_us,
			REASON_SLOW_RESPONSE, what);
	}
	check_judge_response(check, took_us, true, "the visit");
}

/* Returns "; Uncaught ..." or "". The caller frees it. */
static char *exception_suffix(const struct browser_outcome *o)
{
	char *text = clean(o->exception, FAILED_ERROR_MAX_BYTES);
	char *words = text != NULL ? mem_printf("; %s", text) : mem_strdup("");
	free(text);
	return words;
}

static void succeed(struct check *check, const struct browser_outcome *o, int64_t took_us,
	const char *exception)
{
	const struct browser_request *action = o->actions.item;
	size_t steps = check->monitor->steps.n, failed = o->failures.n, skipped = 0;
	char done[96] = "the page has loaded", requests[48] = "";
	if (!o->busy)
		evaluate_step_times(check, o, took_us);
	for (size_t i = 1; i < o->actions.n && i <= steps; i++)
		skipped += action[i].skipped;
	if (skipped > 0)
		snprintf(done, sizeof(done), "%zu of %zu steps done, %zu skipped", steps - skipped,
			steps, skipped);
	else if (steps > 0)
		snprintf(done, sizeof(done), "%zu step%s done", steps, steps == 1 ? "" : "s");
	if (failed > 0)
		snprintf(requests, sizeof(requests), "; %zu%s request%s failed", failed,
			failed == FAILED_REQUESTS_MAX ? " or more" : "", failed == 1 ? "" : "s");
	check_end(check, REASON_OK, "%s%s%s%s", done, requests,
		o->busy ? "; times are not evaluated, because the probe is busy" : "", exception);
}

/* ---- failure */

static enum reason reason_of_error(const char *error)
{
	static const struct {
		const char *begins;
		enum reason reason;
	} errors[] = {
		{"net::ERR_CERT_DATE_INVALID", REASON_TLS_EXPIRED},
		{"net::ERR_CERT_COMMON_NAME_INVALID", REASON_TLS_WRONG_NAME},
		{"net::ERR_CERT_AUTHORITY_INVALID", REASON_TLS_UNKNOWN_ISSUER},
		{"net::ERR_CERT", REASON_TLS_UNTRUSTED},
		{"net::ERR_SSL_", REASON_TLS_HANDSHAKE},
		{"net::ERR_EMPTY_RESPONSE", REASON_HTTP_NO_RESPONSE},
		{"net::ERR_TOO_MANY_REDIRECTS", REASON_HTTP_TOO_MANY_REDIRECTS},
		{"net::ERR_UNSAFE_REDIRECT", REASON_HTTP_REDIRECT_BAD},
		{"net::ERR_UNSAFE_PORT", REASON_INTERNAL_UNSUPPORTED},
		{"net::ERR_INSUFFICIENT_RESOURCES", REASON_INTERNAL_BROWSER},
		{"net::ERR_OUT_OF_MEMORY", REASON_INTERNAL_BROWSER},
		{"net::ERR_PROXY_CONNECTION_FAILED", REASON_INTERNAL_BROWSER},
	};
	for (size_t i = 0; i < ARRAY_LEN(errors); i++)
		if (strncmp(error, errors[i].begins, strlen(errors[i].begins)) == 0)
			return errors[i].reason;
	return REASON_BROWSER_PAGE;
}

static bool is_on_own_host(const struct check *check, const char *url)
{
	char host[NET_HOST_SIZE];
	int port;
	if (http_url_split(url, host, &port) == -1)
		return false;
	host[strcspn(host, "]")] = '\0';
	return browser_is_own_host(check->monitor, host + (host[0] == '['));
}

/* The reason why the page at URL did not load. The probe's connection knows more than the browser,
 * whose *DETAIL it replaces. */
static enum reason reason_of_page(const struct browser_connections *all,
	const struct browser_outcome *o, const char *url, const char **detail)
{
	struct browser_refusal refusal = browser_connections_explain(all, url);
	if (o->cause == BROWSER_CAUSE_CHALLENGE)
		return REASON_HTTP_CHALLENGE;
	if (o->cause == BROWSER_CAUSE_DOWNGRADE)
		return REASON_HTTP_REDIRECT_DOWNGRADE;
	if (o->end == BROWSER_END_STATUS)
		return REASON_HTTP_STATUS;
	if (refusal.reason == REASON_OK)
		return o->end == BROWSER_END_TIMEOUT ? REASON_BROWSER_TIMEOUT
						     : reason_of_error(*detail);
	*detail = refusal.detail;
	/* As for http checks, a target that leads to a forbidden address is at fault itself. */
	if (refusal.reason == REASON_INTERNAL_POLICY && all->n_tried < BROWSER_CONNECTIONS_MAX &&
		!is_on_own_host(all->check, url))
		return REASON_DNS_FORBIDDEN_ADDRESS;
	return refusal.reason;
}

static void fail(const struct browser_connections *all, const struct browser_outcome *o,
	enum reason own, const char *exception)
{
	static const enum reason reasons[] = {[BROWSER_END_TEXT_MISSING] = REASON_CONTENT_MISSING,
		[BROWSER_END_TEXT_UNWANTED] = REASON_CONTENT_UNWANTED,
		[BROWSER_END_ELEMENT] = REASON_BROWSER_ELEMENT,
		[BROWSER_END_FOREIGN] = REASON_BROWSER_FOREIGN_HOST,
		[BROWSER_END_SELECTOR] = REASON_INTERNAL_SELECTOR,
		[BROWSER_END_BROKEN] = REASON_INTERNAL_BROWSER};
	struct check *check = all->check;
	const struct browser_request *actions = o->actions.item;
	const struct failed_request *first = check->result.failed_requests.item;
	const struct journey_step *step = step_of(check, o->actions.n - 1);
	const char *url = o->actions.n > 0 ? actions[o->actions.n - 1].url : NULL;
	const char *detail = o->detail != NULL ? o->detail : "";
	enum reason reason = reasons[o->end];
	char where[JOURNEY_NAME_MAX_BYTES + 16] = "";
	if (step != NULL)
		snprintf(where, sizeof(where), "step '%s': ", step->name);
	if (reason == REASON_OK) { /* the page itself has failed */
		reason = reason_of_page(all, o, url, &detail);
		check_end(check, reason, "%s%.120s: %s", where, url != NULL ? url : "", detail);
	} else if (first == NULL || reason_class(reason) == REASON_CLASS_INTERNAL) {
		check_end(check, reason, "%s%s%s", where, detail, exception);
	} else {
		check_end(check, own != REASON_OK ? own : reason, "%s%s; %.120s failed: %s%s",
			where, detail, first->url, first->error, exception);
	}
}

void browser_judge(const struct browser_connections *all, const struct browser_outcome *o)
{
	struct check *check = all->check;
	struct result *r = &check->result;
	int64_t took_us = add_steps(check, o);
	enum reason own = add_failed_requests(all, o);
	add_measures(r, o);
	mem_set(&r->address, all->address);
	r->phases.resolve_us = all->resolve_us;
	r->phases.connect_us = all->connect_us;
	r->body_excerpt = clean(o->excerpt, BODY_EXCERPT_MAX_BYTES);
	/* The picture and the browser's exit are not the target's time. */
	if (took_us > 0 && check->started_at_us + took_us < clock_now_us())
		check->ended_at_us = check->started_at_us + took_us;
	char *exception = exception_suffix(o);
	if (o->end == BROWSER_END_DONE)
		succeed(check, o, took_us, exception);
	else
		fail(all, o, own, exception);
	free(exception);
}
