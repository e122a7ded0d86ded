// SPDX-License-Identifier: MIT
#include "coordinator/api/first_report.h"

#include "coordinator/api/handlers.h"
#include "coordinator/core/quorum.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/host_findings.h"
#include "coordinator/explain/json.h"
#include "coordinator/explain/redirect_notice.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/host_list.h"

#include <stdlib.h>

#define NAMED_MAX 20
#define LINE_SIZE 1536

const char *const first_result_names[] = {
	"up", "degraded", "down", "undetermined", "pending", NULL};

struct first_report {
	const char *scope;
	bool japanese;
	size_t n[FIRST_RESULT_COUNT];
	size_t n_unnamed[FIRST_RESULT_COUNT]; /* that would have a warning */
	size_t n_repaired, n_unnamed_notices;
	json_t *items, *warnings, *notices;
};

struct first_report *first_report_new(const char *scope, bool japanese)
{
	struct first_report *f = mem_alloc(sizeof(*f));

	*f = (struct first_report){.scope = scope,
		.japanese = japanese,
		.items = json_array(),
		.warnings = json_array(),
		.notices = json_array()};
	return f;
}

void first_report_free(struct first_report *f)
{
	json_decref(f->items);
	json_decref(f->warnings);
	json_decref(f->notices);
	free(f);
}

static json_t *line(const char *format, ...) PRINTF_LIKE(1, 2);

static json_t *line(const char *format, ...)
{
	char text[LINE_SIZE];
	va_list args;

	va_start(args, format);
	tr_vformat(text, sizeof(text), format, args);
	va_end(args);
	return json_string(text);
}

/* ---- votes */

bool first_report_has_result(const json_t *vote)
{
	return member_text(vote, "at") &&
	       member_enum(vote, "fate", fate_names, FATE_ABSENT) != FATE_OUTDATED;
}

/* The first vote with a result of each kind; NULL: there is none. */
struct samples {
	const json_t *works, *warns, *fails, *forbidden, *abstains;
};

static struct samples sample_votes(const json_t *explanation)
{
	const json_t *votes = json_object_get(explanation, "votes");
	struct samples s = {0};

	for (size_t i = json_array_size(votes); i-- > 0;) {
		const json_t *vote = json_array_get(votes, i);
		int verdict = member_enum(vote, "verdict", verdict_names, VERDICT_NONE);

		if (!first_report_has_result(vote))
			continue;
		if (verdict == VERDICT_WARNING)
			s.warns = vote;
		if (verdict == VERDICT_UP || verdict == VERDICT_WARNING)
			s.works = vote;
		else if (verdict == VERDICT_DOWN)
			s.fails = vote;
		else if (text_same(
				 member_text(vote, "reason"), reason_code(REASON_INTERNAL_POLICY)))
			s.forbidden = vote;
		else
			s.abstains = vote;
	}
	return s;
}

/* Probes that are lost or throttled can prevent a quorum, but do not show a mistake in the monitor,
 * so the other votes decide then. Sets *VOTE to a vote that shows the result, or to NULL. */
static enum first_result classify(
	const json_t *explanation, const struct samples *s, bool is_awaited, const json_t **vote)
{
	int decision = member_enum(explanation, "decision", decision_names, DECISION_UNDETERMINED);

	if (decision == DECISION_DOWN || (s->fails && !s->works)) {
		*vote = s->fails;
		return FIRST_DOWN;
	}
	if (decision == DECISION_DEGRADED) {
		*vote = s->warns;
		return FIRST_DEGRADED;
	}
	if (decision == DECISION_UP || (s->works && !s->fails && !s->forbidden)) {
		*vote = s->works;
		return FIRST_UP;
	}
	*vote = s->fails ? s->fails : s->forbidden ? s->forbidden : s->abstains;
	return s->fails || s->forbidden || (s->abstains && !is_awaited) ? FIRST_UNDETERMINED
									: FIRST_PENDING;
}

/* The regions whose checks succeed, separated by commas; NULL: none. The caller frees the text. */
static char *working_regions(const json_t *explanation)
{
	json_t *seen = json_array(), *vote;
	char *text = NULL;
	size_t i;

	json_array_foreach (json_object_get(explanation, "votes"), i, vote) {
		int verdict = member_enum(vote, "verdict", verdict_names, VERDICT_NONE);
		const char *region = member_text_or_empty(vote, "region");

		if (!first_report_has_result(vote) || list_has_text(seen, region) ||
			(verdict != VERDICT_UP && verdict != VERDICT_WARNING))
			continue;
		json_array_append_new(seen, json_string(region));
		if (text)
			mem_append(&text, ", %s", region);
		else
			text = mem_strdup(region);
	}
	json_decref(seen);
	return text;
}

/* ---- words */

static void add_notice(struct first_report *f, json_t *take)
{
	if (!list_has(f->notices, take) && json_array_size(f->notices) < NAMED_MAX)
		json_array_append(f->notices, take);
	else if (!list_has(f->notices, take))
		f->n_unnamed_notices++;
	json_decref(take);
}

/* Says how to get a quorum for a target that some or all probes cannot reach. */
static void add_remedy(struct first_report *f, const char *name, const json_t *explanation,
	const struct samples *s, enum first_result result)
{
	const json_t *refusal = json_array_get(json_object_get(explanation, "refusals"), 0);
	const char *remedy = value_text(explanation, "address_remedy",
		tr("add the address to 'allow' in probe.yml and reload the probe"));
	char *regions = working_regions(explanation);

	if (regions && s->forbidden)
		add_notice(f,
			line("%s: only some regions may contact its address; give the monitor 'regions: [%s]'. If the others should reach it too, %s",
				name, regions, remedy));
	else if (regions && s->fails && result >= FIRST_DOWN)
		add_notice(f,
			line("%s: only some regions reach the target; if that is intended, give the monitor 'regions: [%s]'",
				name, regions));
	else if (s->forbidden && !s->fails)
		add_notice(f,
			line("no probe may contact this target, so its monitor has no verdict; %s, or remove the monitor",
				remedy));
	/* A probe that cannot reach the target loses its seat together with its vote. */
	else if (result >= FIRST_UNDETERMINED && *member_text_or_empty(refusal, "remedy"))
		add_notice(f, line("%s: probe %s %s; %s", name, member_text(refusal, "probe"),
				      member_text(refusal, "why"), member_text(refusal, "remedy")));
	free(regions);
}

/* The check fails at the end of a redirect, which may be no fault of the target: a login page has
 * the status 401, and a back end leads to its public name. */
static void add_redirect_remedy(
	struct first_report *f, const struct monitor *m, const char *name, const json_t *vote)
{
	const json_t *hops = json_object_get(vote, "hops");
	size_t n = json_array_size(hops);
	char first[URL_HOST_SIZE], last[URL_HOST_SIZE];

	if (m->type != CHECK_HTTP || n < 2)
		return;
	long long status = value_int(json_array_get(hops, n - 1), "status", 0);

	url_host(member_text_or_empty(json_array_get(hops, 0), "url"), first);
	url_host(member_text_or_empty(json_array_get(hops, n - 1), "url"), last);
	if (status == 401 || status == 405)
		add_notice(f,
			line("%s: a redirect ends in status %lld; if that is intended, accept it with --status %lld (expect.status), or check only the redirect with --no-follow (expect.follow)",
				name, status, status));
	else if (!host_same(first, last))
		add_notice(f,
			line("%s: it fails behind a redirect to %s; to check only the target itself, use --no-follow (expect.follow), or expect its redirect with --status (expect.status)",
				name, last));
}

/* The region of a vote in which host I fails (FAILS) or works; NULL: there is none. */
static const char *region_of_host(const json_t *votes, size_t i, bool fails)
{
	const json_t *vote;
	size_t k;

	json_array_foreach (votes, k, vote) {
		enum verdict verdict = host_verdict(json_array_get(host_findings(vote), i));

		if (first_report_has_result(vote) && verdict != VERDICT_NONE &&
			(verdict == VERDICT_DOWN) == fails)
			return member_text(vote, "region");
	}
	return NULL;
}

/* Any working host proves a seat, so a region that can never reach another one still votes. */
static void add_unreached_hosts(
	struct first_report *f, const struct monitor *m, const char *name, const json_t *votes)
{
	char host[MONITOR_HOST_SIZE];

	for (int i = 0; monitor_has_other_hosts(m) && i < monitor_count_hosts(m); i++) {
		const char *fails = region_of_host(votes, (size_t)i, true),
			   *works = region_of_host(votes, (size_t)i, false);

		monitor_host(m, i, host);
		if (fails && works)
			add_notice(f,
				line("%s: %s fails from %s but works from %s, so that region reports an outage too early; let its probes reach the host, or leave it out of 'regions'",
					name, host, fails, works));
	}
}

static json_t *warning_of(const char *name, enum first_result result, const char *detail)
{
	switch (result) {
	case FIRST_DEGRADED:
		return line("%s: is degraded: %s", name, detail);
	case FIRST_DOWN:
		return line("%s: is down: %s", name, detail);
	case FIRST_UNDETERMINED:
		return line("%s: cannot be checked: %s", name, detail);
	default:
		return line("%s: has no result yet; 'quorate explain' shows it later", name);
	}
}

static json_t *warning_of_unnamed(enum first_result result, size_t n)
{
	switch (result) {
	case FIRST_DEGRADED:
		return line("further monitors that are degraded: %zu", n);
	case FIRST_DOWN:
		return line("further monitors that are down: %zu", n);
	case FIRST_UNDETERMINED:
		return line("further monitors that cannot be checked: %zu", n);
	default:
		return line("further monitors without a result yet: %zu", n);
	}
}

static void describe(struct first_report *f, const struct monitor *m, const char *name,
	const json_t *explanation, bool is_awaited)
{
	const struct samples s = sample_votes(explanation);
	const json_t *vote;
	enum first_result result = classify(explanation, &s, is_awaited, &vote);
	const char *detail = value_text(vote, "detail",
		value_text(vote, "reason", member_text_or_empty(explanation, "sentence")));
	const char *redirect = redirect_notice_words(explanation);
	/* The change itself has warned of a monitor without a probe. */
	bool warns =
		result != FIRST_UP && json_array_size(json_object_get(explanation, "votes")) > 0;
	/* Its state follows only after a confirmation, so a client could not tell otherwise. */
	bool is_repaired = result == FIRST_UP &&
			   member_enum(explanation, "state", monitor_state_names, -1) == STATE_DOWN;
	bool is_named = f->n[result]++ < NAMED_MAX || (is_repaired && f->n_repaired++ < NAMED_MAX);

	if (is_named)
		json_array_append_new(
			f->items, json_pack("{s:o, s:s, s:s, s:s, s:s}", "id", json_id(&m->id),
					  "name", m->name, "organization", m->organization,
					  "result", first_result_names[result], "detail", detail));
	if (warns && is_named)
		json_array_append_new(f->warnings, warning_of(name, result, detail));
	f->n_unnamed[result] += warns && !is_named;
	add_remedy(f, name, explanation, &s, result);
	if (result == FIRST_DOWN)
		add_redirect_remedy(f, m, name, vote);
	add_unreached_hosts(f, m, name, json_object_get(explanation, "votes"));
	if (redirect)
		add_notice(f, line("%s: %s", name, redirect));
}

void first_report_add(
	struct first_report *f, const struct monitor *m, const json_t *explanation, bool is_awaited)
{
	json_t *shown = f->scope ? audience_explanation(explanation) : json_deep_copy(explanation);
	char *name = scope_is_wide(f->scope) && !text_same(m->organization, ORGANIZATION_DEFAULT)
			     ? mem_printf("%s/%s", m->organization, m->name)
			     : mem_strdup(m->name);

	/* A customer does not see why a probe has cast no vote. */
	if (f->scope && sample_votes(explanation).forbidden)
		json_object_set_new(shown, "sentence",
			line("the probes may not contact this target, for example because its address is private"));
	if (f->japanese)
		audience_translate_to_japanese(shown);
	describe(f, m, name, shown, is_awaited);
	free(name);
	json_decref(shown);
}

json_t *first_report_json(struct first_report *f)
{
	json_t *counts = json_object();

	for (enum first_result result = 0; result < FIRST_RESULT_COUNT; result++) {
		json_object_set_new(
			counts, first_result_names[result], json_integer((json_int_t)f->n[result]));
		if (f->n_unnamed[result] > 0)
			json_array_append_new(
				f->warnings, warning_of_unnamed(result, f->n_unnamed[result]));
	}
	if (f->n_unnamed_notices > 0)
		json_array_append_new(
			f->notices, line("further notices: %zu", f->n_unnamed_notices));
	return json_pack("{s:o, s:O, s:O, s:O}", "counts", counts, "items", f->items, "warnings",
		f->warnings, "notices", f->notices);
}
