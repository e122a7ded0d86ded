// SPDX-License-Identifier: MIT
/* Compares status, version, headers and body with the expectations, in this order. */
#include "probe/http/http_judge.h"

#include "probe/engine/difference.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "quorate/sentence.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define SHOWN_MAX 80

/* ---- status and version */

static bool status_is_expected(const struct expect *expect, int64_t status)
{
	if (!status_set_is_empty(&expect->status))
		return status_set_has(&expect->status, status);
	return status >= 200 && status < (expect->follow > 0 ? 300 : 400);
}

static bool version_is_expected(const struct expect *expect, const struct http_hop *hop)
{
	return expect->http_version <= HTTP_ANY ||
	       (hop->http_version != NULL &&
		       strcmp(hop->http_version, http_version_names[expect->http_version]) == 0);
}

/* ---- headers */

static enum pattern_found match(const char *regex, const char *text, int64_t *left_us)
{
	char why[PATTERN_WHY_SIZE];
	struct pattern *p = pattern_new(regex, why);
	enum pattern_found found = PATTERN_GAVE_UP;
	if (p != NULL)
		found = pattern_find(p, text, strlen(text), left_us, NULL, 0);
	pattern_free(p);
	return found;
}

/* Servers write "text/html; charset=UTF-8" and "text/html;charset=utf-8" (RFC 9110, section
 * 8.3.1). */
static bool same_type(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, " \t\"");
		b += strspn(b, " \t\"");
		if (*a == '\0' || tolower((unsigned char)*a) != tolower((unsigned char)*b))
			return *a == *b;
	}
}

static bool line_equals(const struct header_rule *rule, const char *value)
{
	return strcasecmp(rule->name, "Content-Type") == 0 ? same_type(rule->equals, value)
							   : strcmp(rule->equals, value) == 0;
}

static enum pattern_found header_line_matches(
	const struct header_rule *rule, const char *value, int64_t *left_us)
{
	if (rule->equals != NULL && !line_equals(rule, value))
		return PATTERN_ABSENT;
	return rule->matches != NULL ? match(rule->matches, value, left_us) : PATTERN_FOUND;
}

static enum reason evaluate_header(
	const struct http_hop *hop, const struct header_rule *rule, int64_t *left_us, char *detail)
{
	const size_t room = RESULT_DETAIL_MAX_BYTES;
	const char *wanted = rule->equals != NULL ? rule->equals : rule->matches;
	struct curl_header *line = NULL;
	char place[DIFFERENCE_SIZE];
	size_t n = 0;
	while (curl_easy_header(hop->easy, rule->name, n, CURLH_HEADER, -1, &line) == CURLHE_OK) {
		n++;
		if (rule->absent) {
			snprintf(detail, room, "the header %s is present (%.*s) and must not be",
				rule->name, SHOWN_MAX, http_header_value(line));
			return REASON_HTTP_HEADER;
		}
		enum pattern_found found =
			header_line_matches(rule, http_header_value(line), left_us);
		if (found == PATTERN_FOUND)
			return REASON_OK;
		if (found == PATTERN_GAVE_UP) {
			snprintf(detail, room,
				"the header %.*s could not be searched " PATTERN_WITHIN_LIMITS,
				SHOWN_MAX, rule->name);
			return REASON_INTERNAL_LIMIT;
		}
	}
	if (rule->absent)
		return REASON_OK;
	if (n == 0)
		snprintf(detail, room, "the response has no header %s", rule->name);
	else if (rule->equals != NULL &&
		 difference_is_far(line->value, strlen(line->value), rule->equals, place))
		snprintf(detail, room, "the header %.*s %s", SHOWN_MAX, rule->name, place);
	else
		snprintf(detail, room, "the header %s is \"%.*s\", which %s \"%.*s\"", rule->name,
			SHOWN_MAX, http_header_value(line),
			rule->equals != NULL ? "is not" : "does not match", SHOWN_MAX, wanted);
	return REASON_HTTP_HEADER;
}

static enum reason evaluate_headers(
	const struct http_hop *hop, const struct expect *expect, char *detail)
{
	int64_t left_us = PATTERN_BUDGET_US;
	enum reason reason = REASON_OK;
	for (size_t i = 0; reason == REASON_OK && i < expect->headers.n; i++)
		reason = evaluate_header(hop, (const struct header_rule *)expect->headers.item + i,
			&left_us, detail);
	return reason;
}

/* ---- the number */

static void apply_value_thresholds(
	struct check *check, const struct value_rule *rule, double value, bool above)
{
	const struct threshold_number *t = above ? &rule->above : &rule->below;
	bool critical = above ? value >= t->critical : value <= t->critical;
	bool warning = above ? value >= t->warning : value <= t->warning;
	const char *where = rule->json != NULL ? rule->json : SAY_NUMBER;
	if (critical || warning)
		check_cross(check, THRESHOLD_VALUE, critical ? SEVERITY_CRITICAL : SEVERITY_WARNING,
			REASON_CONTENT_VALUE, SAY_VALUE, SHOWN_MAX,
			*where != '\0' ? where : SAY_NUMBER, value,
			critical ? "critical" : "warning", critical ? t->critical : t->warning,
			above ? "up" : "down");
}

/* The body of a redirect is rarely the one that a monitor's author had in mind. The note comes
 * first, so it is never cut off. */
static void note_redirect(const struct http_hop *hop, char *detail)
{
	char finding[RESULT_DETAIL_MAX_BYTES];
	if (!http_status_redirects(hop->status) || hop->location == NULL)
		return;
	snprintf(finding, sizeof(finding), "%s", detail);
	snprintf(detail, RESULT_DETAIL_MAX_BYTES, SAY_UNFOLLOWED "%.160s", (long long)hop->status,
		finding);
}

static enum reason evaluate_response_body(struct http_chain *chain, char *detail)
{
	struct check *check = chain->check;
	const struct value_rule *rule = &chain->rules.expect->value;
	double value;
	if (chain->hop.unreadable) {
		http_coding_explain(&chain->hop, detail);
		return REASON_HTTP_MALFORMED;
	}
	enum reason reason = http_body_judge(&chain->hop.body, &value, detail);
	if (reason_class(reason) == REASON_CLASS_DOWN)
		note_redirect(&chain->hop, detail);
	if (isnan(value))
		return reason;
	check->result.value = value;
	check_trace(check, "the number in the body is %.10g", value);
	apply_value_thresholds(check, rule, value, true);
	apply_value_thresholds(check, rule, value, false);
	return reason;
}

/* The URL of the last response, as results show it. */
static const char *shown_url(const struct http_chain *chain)
{
	const char *shown = chain->request.shown;
	return shown != NULL && strcmp(chain->url, chain->request.url) == 0 ? shown : chain->url;
}

/* The statuses with which servers reject a client certificate, or its absence. 495 and 496 are
 * those of nginx. */
static bool may_concern_identity(int64_t status)
{
	return status == 400 || status == 401 || status == 403 || status == 495 || status == 496;
}

enum reason http_judge(struct http_chain *chain, char detail[RESULT_DETAIL_MAX_BYTES])
{
	const struct expect *expect = chain->rules.expect;
	const struct http_hop *hop = &chain->hop;
	enum reason reason;
	if (!status_is_expected(expect, hop->status)) {
		char note[CERT_IDENTITY_NOTE_SIZE] = "";
		const char *withheld = http_chain_withheld_note(chain);
		if (may_concern_identity(hop->status))
			cert_check_identity_note(&hop->cert, note);
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, SAY_STATUS, (long long)hop->status,
			*withheld != '\0' ? 100 : 200, shown_url(chain),
			*withheld != '\0' ? withheld : note);
		return REASON_HTTP_STATUS;
	}
	if (!version_is_expected(expect, hop)) {
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "HTTP/%s was used instead of HTTP/%s",
			hop->http_version != NULL ? hop->http_version : "?",
			http_version_names[expect->http_version]);
		return REASON_HTTP_VERSION;
	}
	reason = evaluate_headers(hop, expect, detail);
	return reason != REASON_OK ? reason : evaluate_response_body(chain, detail);
}
