// SPDX-License-Identifier: MIT
/*
 * While an alert is open, a voter that stops reporting counts with its last vote
 * (core/remembered.c). This file stores those votes with the alert, restores them after a restart,
 * and lists the silent regions to explain why the alert stays open.
 */
#include "coordinator/verdicts/internal.h"

#include "proto/base/clock.h"
#include "proto/base/member.h"

#include <stdio.h>
#include <string.h>

/* ---- stored with the alert */

/* The severities that V has reported by kind of alert, for example {"slow": "warning", "failures":
 * "critical"}; NULL: none. */
static json_t *crossed_severities(const struct watch_voter *v)
{
	json_t *out = NULL;

	for (enum alert_kind kind = ALERT_SLOW; kind <= ALERT_FAILURES; kind++) {
		int severity = kind == ALERT_FAILURES ? (int)v->last_failing
						      : v->last_counted.severity[kind - ALERT_SLOW];
		if (severity < SEVERITY_WARNING)
			continue;
		if (!out)
			out = json_object();
		json_object_set_new(
			out, alert_kind_names[kind], json_string(severity_names[severity]));
	}
	return out;
}

static bool is_silent(enum fate fate)
{
	return fate == FATE_STALE || fate == FATE_ABSENT || fate == FATE_OUTDATED ||
	       fate == FATE_EXCLUDED;
}

void silent_votes_write(const struct watch_voter *v, enum fate fate, json_t *vote)
{
	const struct vote *last = &v->last_counted;
	json_t *crossed = last->present ? crossed_severities(v) : NULL;

	if (crossed)
		json_object_set_new(vote, "crossed", crossed);
	if (last->present && is_silent(fate) && (crossed || last->verdict == VERDICT_DOWN))
		json_object_set_new(vote, "last_said", json_string(verdict_names[last->verdict]));
}

static bool was_excluded(const json_t *stored)
{
	const char *fate = json_string_value(json_object_get(stored, "fate"));

	return fate && strcmp(fate, fate_names[FATE_EXCLUDED]) == 0;
}

static void load_vote(struct watched_monitor *wd, const json_t *stored)
{
	const char *name = json_string_value(json_object_get(stored, "probe"));
	const char *at = json_string_value(json_object_get(stored, "at"));
	const struct probe *probe = name ? registry_probe(wd->v->c->registry, name) : NULL;
	const json_t *last_verdict = json_object_get(stored, "last_said"),
		     *crossed = json_object_get(stored, "crossed");
	struct clock_pair now = clock_read_both();
	int64_t now_ms = now.now_us / 1000, now_wall_ms = now.wall_us / 1000, at_wall_ms;
	struct vote vote = {.present = true};

	vote.verdict = name_index(verdict_names,
		last_verdict ? json_string_value(last_verdict) : member_text(stored, "verdict"),
		VERDICT_NONE);
	if (!probe || vote.verdict == VERDICT_NONE || (!last_verdict && was_excluded(stored)))
		return;
	if (!at || time_parse(at, &at_wall_ms) == -1 || at_wall_ms > now_wall_ms)
		at_wall_ms = now_wall_ms;
	vote.started_at_ms = vote.ended_at_ms = now_ms - (now_wall_ms - at_wall_ms);
	for (int t = 0; t < THRESHOLD_COUNT; t++)
		vote.severity[t] = (uint8_t)member_enum(
			crossed, alert_kind_names[ALERT_SLOW + t], severity_names, SEVERITY_NONE);
	watch_restore_vote(wd->w, probe->key, &vote,
		(enum severity)member_enum(
			crossed, alert_kind_names[ALERT_FAILURES], severity_names, SEVERITY_NONE));
}

void silent_votes_load(struct watched_monitor *wd, const json_t *votes)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (votes, i, vote)
		load_vote(wd, vote);
}

/* ---- for `quorate explain` */

static const char *region_of(const struct watched_monitor *wd, int voter)
{
	const struct probe *probe = verdicts_voter(wd->v, wd->w->voter[voter].key);

	return probe ? probe->region : "?";
}

int silent_votes_format_regions(
	const struct watched_monitor *wd, int64_t now_ms, char *text, size_t text_size)
{
	enum fate fates[VOTERS_MAX];
	struct tally tally;
	size_t used = 0;
	int n = 0;

	text[0] = '\0';
	watch_explain(wd->w, now_ms, fates, &tally);
	for (int i = 0; i < wd->n_seated; i++) {
		if (!is_silent(fates[i]))
			continue;
		if (used < text_size)
			used += (size_t)snprintf(text + used, text_size - used, "%s%s",
				n > 0 ? ", " : "", region_of(wd, i));
		n++;
	}
	return n;
}
