// SPDX-License-Identifier: MIT
/* What check types have in common: the finding at the end, thresholds, steps for --explain, and the
 * address policy. */
#include "probe/engine/check.h"

#include "probe/engine/average.h"
#include "probe/engine/engine.h"
#include "probe/engine/lookups.h"
#include "probe/net/net.h"
#include "probe/net/resolver.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- findings */

/* Whether TEXT is printable ASCII that fits into a result's detail. Each check asks this once or
 * more, so eight bytes are compared at a time. */
static bool is_plain(const char *text)
{
	const uint64_t each = 0x0101010101010101;
	size_t n = strlen(text);
	/* The top bit of a byte is set when the byte is below ' ' or above '~'. */
	uint64_t eight, outside = 0;
	if (n > RESULT_DETAIL_MAX_BYTES)
		return false;
	for (; n >= 8; n -= 8, text += 8) {
		memcpy(&eight, text, 8);
		outside |= (eight - ' ' * each) | (eight + each) | eight;
	}
	for (; n > 0; n--, text++)
		if (*text < ' ' || *text > '~')
			return false;
	return (outside & 0x80 * each) == 0;
}

/* The formatted detail, valid UTF-8 on one line and cut to its limit, since texts of servers are
 * part of it. The caller frees it. */
static PRINTF_LIKE(1, 0) char *detail_text(const char *format, va_list args)
{
	/* Room for the rest of a character that begins before the limit; utf8_clean() drops it. */
	char raw[RESULT_DETAIL_MAX_BYTES + 4];
	const char *text = raw;
	if (strcmp(format, "%s") == 0) /* the text is complete already, which is the usual case */
		text = va_arg(args, const char *);
	else if (vsnprintf(raw, sizeof(raw), format, args) < 0)
		return NULL;
	if (is_plain(text))
		return mem_strdup(text);
	return utf8_replace_controls(utf8_clean(text, strlen(text), RESULT_DETAIL_MAX_BYTES), ' ');
}

void check_cross(struct check *check, enum threshold threshold, enum severity severity,
	enum reason reason, const char *format, ...)
{
	int worst = SEVERITY_NONE;
	if (check->ended)
		return;
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		if (check->result.severity[i] > worst)
			worst = check->result.severity[i];
	if ((int)severity > check->result.severity[threshold])
		check->result.severity[threshold] = (int)severity;
	if ((int)severity <= worst)
		return;
	va_list args;
	va_start(args, format);
	free(check->crossed_detail);
	check->crossed_detail = detail_text(format, args);
	check->crossed_reason = (int)reason;
	va_end(args);
}

void check_warn(struct check *check, enum reason reason, const char *format, ...)
{
	if (check->ended || check->crossed_reason != REASON_OK)
		return;
	va_list args;
	va_start(args, format);
	check->crossed_detail = detail_text(format, args);
	check->crossed_reason = (int)reason;
	va_end(args);
}

void check_judge_time(struct check *check, enum threshold threshold,
	const struct threshold_ms *limits, int64_t took_us, enum reason reason, const char *what)
{
	bool critical = limits->critical_ms != UNSET && took_us >= limits->critical_ms * 1000;
	bool warning = limits->warning_ms != UNSET && took_us >= limits->warning_ms * 1000;
	if (!critical && !warning)
		return;
	check_cross(check, threshold, critical ? SEVERITY_CRITICAL : SEVERITY_WARNING, reason,
		SAY_SLOW, what, (long long)took_us / 1000, critical ? "critical" : "warning",
		(long long)(critical ? limits->critical_ms : limits->warning_ms));
}

static struct average *average_of(struct check *check)
{
	struct job *job = check->job;
	if (job->average == NULL) {
		job->average = mem_alloc(sizeof(*job->average));
		average_init(job->average, check->monitor->expect->average_over_ms);
	}
	return job->average;
}

void check_judge_response(struct check *check, int64_t took_us, bool answered, const char *what)
{
	const struct expect *expect = check->monitor->expect;
	char over[DURATION_TEXT_SIZE], on_average[96];
	int64_t now_ms = clock_now_ms(), n;
	took_us -= check->lost_us;
	if (expect->average_over_ms <= 0) {
		check_judge_time(check, THRESHOLD_SLOW, &expect->response_time, took_us,
			REASON_SLOW_RESPONSE, what);
		return;
	}
	struct average *average = average_of(check);
	if (answered)
		average_add(average, now_ms, took_us);
	int64_t average_took_us = average_us(average, now_ms, &n);
	if (n == 0)
		return;
	snprintf(on_average, sizeof(on_average), SAY_AVERAGE, what,
		duration_format(expect->average_over_ms, over), (long long)n, n == 1 ? "" : "s");
	check_judge_time(check, THRESHOLD_SLOW, &expect->response_time, average_took_us,
		REASON_SLOW_RESPONSE, on_average);
}

void check_tell_step(const struct check *check, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	char *text = detail_text(format, args);
	va_end(args);
	if (text != NULL)
		engine_tell_step(check, text);
	free(text);
}

void check_trace_lookup(const struct check *check, const char *host)
{
	struct sockaddr_storage literal;
	if (check->traced && !net_parse_literal(host, &literal))
		check_trace(check, "looking up %s", host);
}

void check_hide(struct check *check, const char *text)
{
	if (!strings_have(&check->learned, text))
		strings_add(&check->learned, mem_strdup(text));
}

void check_forget(struct check *check)
{
	for (size_t i = 0; i < check->learned.n; i++)
		mem_free_secret(check->learned.item[i]);
	free(check->learned.item);
	check->learned = (struct strings){0};
	free(check->passed_over);
	check->passed_over = NULL;
}

void check_pass_over(struct check *check, const struct sockaddr *address, enum reason reason)
{
	char at[NET_ADDRESS_SIZE], entry[NET_ADDRESS_SIZE + 64], *before = check->passed_over;
	snprintf(entry, sizeof(entry), " %s (%s)", net_format(address, at), reason_code(reason));
	if (before != NULL &&
		(strstr(before, entry) != NULL || strlen(before) > RESULT_DETAIL_MAX_BYTES))
		return;
	check->passed_over = mem_printf(
		"%s%s%s", before != NULL ? before : "", before != NULL ? "," : "", entry);
	free(before);
}

/* Appends the addresses of check_pass_over() to the detail. An address is never cut. */
static void add_passed_over(struct check *check)
{
	struct result *r = &check->result;
	char *before = r->detail;
	char *all = mem_printf("%s%s addresses:%s,", before != NULL ? before : "",
		before != NULL ? "; failed" : "failed", check->passed_over);
	size_t own = before != NULL ? strlen(before) : 0;
	size_t n = strnlen(all, RESULT_DETAIL_MAX_BYTES + 1);
	while (n > own && all[n - 1] != ',')
		n--;
	all[n > own ? n - 1 : own] = '\0';
	r->detail = all;
	free(before);
}

/* Other programs on this machine may resolve the name, so the user would not suspect it. */
static void add_search_list(struct check *check)
{
	static const char note[] = "; the probe ignores its DNS search list: use the full name";
	char *before = check->result.detail;
	if (before == NULL || !resolver_has_search_list(engine_resolver(check->engine)))
		return;
	size_t n = utf8_whole(before, strnlen(before, RESULT_DETAIL_MAX_BYTES - strlen(note)));
	check->result.detail = mem_printf("%.*s%s", (int)n, before, note);
	free(before);
}

/* After a redirect, the page or the server that has failed is not the target. A query is omitted, because it may hold a token. */
static void add_final_url(struct result *r)
{
	const struct hop *hops = r->hops.item;
	const char *url = hops[r->hops.n - 1].url;
	if (r->detail == NULL || text_same(url, hops[0].url) ||
		strstr(r->detail, "redirect") != NULL || strstr(r->detail, " http") != NULL)
		return;
	char *all = mem_printf("%s; after a redirect to %.*s", r->detail,
		(int)(url_split(url).path.at + url_split(url).path.n - url), url);
	if (strlen(all) <= RESULT_DETAIL_MAX_BYTES - 1)
		mem_set(&r->detail, all);
	free(all);
}

static enum verdict verdict_of(const struct check *check, enum reason reason)
{
	switch (reason_class(reason)) {
	case REASON_CLASS_OK:
		return check->crossed_reason != REASON_OK ? VERDICT_WARNING : VERDICT_UP;
	case REASON_CLASS_WARNING:
		return VERDICT_WARNING;
	case REASON_CLASS_DOWN:
		return VERDICT_DOWN;
	case REASON_CLASS_INTERNAL:
		break;
	}
	return VERDICT_NONE;
}

void check_end(struct check *check, enum reason reason, const char *format, ...)
{
	char *detail = NULL;
	if (check->ended)
		return;
	if (format != NULL) {
		va_list args;
		va_start(args, format);
		detail = detail_text(format, args);
		va_end(args);
	} else if (reason != REASON_OK) {
		detail = mem_strdup(reason_text_en(reason));
	}
	check_end_taking(check, reason, detail);
}

void check_end_taking(struct check *check, enum reason reason, char *detail)
{
	struct result *r = &check->result;
	if (check->ended) {
		free(detail);
		return;
	}
	check->ended = true;
	r->verdict = (int)verdict_of(check, reason);
	r->reason = (int)reason;
	r->detail = detail;
	if (reason == REASON_OK && check->crossed_reason != REASON_OK) {
		free(detail);
		r->reason = check->crossed_reason;
		r->detail = check->crossed_detail;
		check->crossed_detail = NULL;
	}
	if (reason == REASON_DNS_NXDOMAIN)
		add_search_list(check);
	if (r->verdict == VERDICT_DOWN && check->monitor->type == CHECK_HTTP && r->hops.n > 1)
		add_final_url(r);
	if (check->passed_over != NULL)
		add_passed_over(check);
	if (r->verdict == VERDICT_DOWN || r->severity[THRESHOLD_SLOW] >= SEVERITY_WARNING)
		lookups_write(check->lookups, r);
	check_trace(check, "ends: %s, %s%s%s", verdict_names[r->verdict],
		reason_code((enum reason)r->reason), r->detail != NULL ? ": " : "",
		r->detail != NULL ? r->detail : "");
	engine_check_ended(check);
}

int64_t check_left_us(const struct check *check)
{
	int64_t left_us = check->deadline_at_us - clock_now_us();
	return left_us > 0 ? left_us : 0;
}

bool check_wants_family(const struct check *check, int family)
{
	return check->family == FAMILY_AUTO ||
	       (check->family == FAMILY_IPV6) == (family == AF_INET6);
}

bool check_permits(const struct check *check, const struct sockaddr *address)
{
	return check->job->own || policy_permits(engine_policy(check->engine), address);
}

bool check_permits_port(const struct check *check, int port)
{
	return check->job->own || policy_permits_port(engine_policy(check->engine), port);
}

/* The reason for refusing WAY, which leads to ADDRESS. The probe's own policy says nothing about
 * the target; a redirect to a forbidden address is the target's fault. */
static enum reason refuse_way(
	const struct check_way *way, const char *address, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct sockaddr_storage literal;
	bool is_literal = net_parse_literal(way->host, &literal);
	const char *from = is_literal ? "a redirect" : way->host;
	if (way->redirect)
		snprintf(detail, RESULT_DETAIL_MAX_BYTES,
			"%.150s resolves to %s, which must not be contacted", from, address);
	else if (is_literal)
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "this probe may not contact %s", address);
	else
		snprintf(detail, RESULT_DETAIL_MAX_BYTES,
			"%.100s resolves to %s, which this probe may not contact", from, address);
	return way->redirect ? REASON_DNS_FORBIDDEN_ADDRESS : REASON_INTERNAL_POLICY;
}

/* Tells --explain each address of HOST, and whether the policy refuses it. */
static void trace_police(const struct check *check, const char *host, const struct addresses *found)
{
	char text[NET_ADDRESS_SIZE];
	for (int i = 0; i < found->n && check->traced; i++) {
		const struct sockaddr *a = (const struct sockaddr *)&found->item[i];
		check_trace(check, "%.150s is %s%s", host, net_format(a, text),
			check_permits(check, a) ? "" : ", refused by the address policy");
	}
}

enum reason check_police(struct check *check, const struct check_way *way,
	const struct addresses *found, struct addresses *permitted,
	char detail[RESULT_DETAIL_MAX_BYTES])
{
	char text[NET_ADDRESS_SIZE];
	permitted->n = 0;
	if (way->port && !check_permits_port(check, way->port)) {
		snprintf(detail, RESULT_DETAIL_MAX_BYTES, "this probe may not connect to port %d%s",
			way->port, way->redirect ? ", to which a redirect leads" : "");
		return REASON_INTERNAL_POLICY;
	}
	trace_police(check, way->host, found);
	/* With `addresses: all`, each part of the check has only its own address. */
	if (!way->is_proxied && check->monitor->request->addresses != ADDRESSES_ALL)
		lookups_add(&check->lookups, way->host, found);
	for (int i = 0; i < found->n; i++)
		if (check_permits(check, (const struct sockaddr *)&found->item[i]))
			permitted->item[permitted->n++] = found->item[i];
	if (permitted->n > 0)
		return REASON_OK;
	net_format((const struct sockaddr *)&found->item[0], text);
	if (!way->redirect && !net_parse_literal(way->host, &(struct sockaddr_storage){}))
		mem_set(&check->result.forbidden, text);
	return refuse_way(way, text, detail);
}

static void add_us(int64_t *sum, int64_t one)
{
	if (one != UNSET)
		*sum = (*sum != UNSET ? *sum : 0) + one;
}

void phases_add(struct phases *sum, const struct phases *one)
{
	add_us(&sum->resolve_us, one->resolve_us);
	add_us(&sum->connect_us, one->connect_us);
	add_us(&sum->tls_us, one->tls_us);
	add_us(&sum->first_byte_us, one->first_byte_us);
	add_us(&sum->transfer_us, one->transfer_us);
}
