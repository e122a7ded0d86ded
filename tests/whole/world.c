// SPDX-License-Identifier: MIT
#include "tests/whole/world.h"

#include "proto/base/mem.h"
#include "quorate/alert_kind.h"
#include "tests/whole/incidents/incidents.h"

#include <string.h>
#include <sys/param.h>

const char *const monitor_names[] = {"switch", "shop", "wiki", NULL};
const char *const subject_names[] = {"switch", "shop", "wiki", "slo", "probes", NULL};
const char *const variant_names[] = {"one-monitor", "ping", "job", "month-end", "people",
	"wake-after", "customer", "provider", "customer-acks", "guarantees", "shared", "only-down",
	"only-critical", "bans-to-chat", "per-cause", "push", "reminders", "one-server", "steps",
	"incidents", "one-service", NULL};
const char *const pager_names[] = {"first", "second", NULL};
const char *const kind_names[] = {"down", "slow", "certificate", "loss", "value", "addresses",
	"failures", "regional", "undetermined", "flapping", "probe", "objective", "forecast",
	"differs", "changed", NULL};
static_assert((int)KINDS == (int)ALERT_KIND_COUNT,
	"a new kind of alert needs a row in causes.c and in scenes.c");
const char *const probe_names[] = {"tokyo", "frankfurt", "virginia", NULL};
const char *const seat_names[] = {"tokyo", "frankfurt", "virginia", "sydney", "mumbai", NULL};
const char *const site_names[] = {"up", "503", "refuses", "slow", "crawls", "cut-once", "cut-twice",
	"unchecked", "flaky", "shaky", NULL};
const char *const conduct_names[] = {"works", "silent", "late", "blocked", "lies", NULL};
const char *const option_names[] = {
	"parent", "slo", "remind", "after", "recovered-after", "flapping", "failures", NULL};
const char *const channel_names[] = {"chat", "boss", "pager", "hook", "yuki", "ken", NULL};
const char *const recipient_names[] = {
	"chat", "boss", "pager", "hook", "yuki", "ken", "log", "team", "oncall", NULL};
const char *const route_names[] = {"all", "critical", "shop", "night", "rest", NULL};
const char *const way_names[] = {"yuki.email", "yuki.sms", "yuki.phone", "ken.email", "ken.sms",
	"ken.phone", "chat", "pager", "clinic", NULL};
const char *const service_names[] = {"works", "fails", "hangs", "denies", "rejects", NULL};
const char *const habit_names[] = {"absent", "listens", "1", "2", "99", "991", "992", NULL};

const char *const finding_details[FINDINGS] = {"status 200", "took 1500 ms", "took 6000 ms",
	"status 503", "connection refused", "no connection in time", "status 403", "status 429",
	"no reply to 10 pings", "the job reported a failure"};
const char *const level_details[KINDS][LEVELS] = {
	[KIND_SLOW] = {NULL, "took 1500 ms", "took 6000 ms"},
	[KIND_CERTIFICATE] = {NULL, "the certificate expires in 15 days",
		"the certificate expires in 5 days"},
	[KIND_LOSS] = {NULL, "lost 3 of 10 pings", "lost 7 of 10 pings"},
	[KIND_VALUE] = {NULL, "the value is 85", "the value is 95"},
	[KIND_ADDRESSES] = {NULL, "1 of 2 addresses fails", NULL},
};

const struct route_form route_forms[ROUTES] = {
	[ROUTE_ALL] = {.step = {{0, BIT(TO_CHAT)}, {300, BIT(TO_ONCALL)}, {900, BIT(TO_BOSS)}}},
	[ROUTE_CRITICAL] = {.only_critical = true,
		.step = {{0, BIT(TO_PAGER)}, {420, BIT(TO_ONCALL)}}},
	[ROUTE_SHOP] = {.only_shop = true,
		.step = {{0, BIT(TO_HOOK) | BIT(TO_BOSS)}, {240, BIT(TO_HOOK) | BIT(TO_PAGER)}}},
	[ROUTE_NIGHT] = {.only_down = true,
		.only_night = true,
		.no_reminders = true,
		.step = {{0, BIT(TO_TEAM)}}},
	[ROUTE_REST] = {.fallback = true, .no_recoveries = true, .step = {{120, BIT(TO_HOOK)}}},
};

static int64_t origin_wall_ms;

void world_begin(struct world *w, const struct history *h)
{
	*w = (struct world){
		.given = {PROBES, INTERVAL_S, WAKE_AFTER_S, 1}, .pager = {{.is_configured = true}}};
	for (int i = 0; i < h->n; i++)
		if (h->action[i].verb == DO_WITH)
			w->with[h->action[i].object] = true;
		else if (h->action[i].verb == DO_GIVEN)
			w->given[h->action[i].object] = h->action[i].value;
	ensure(w->given[GIVEN_PROBES] <= PROBES_MAX);
	w->with[WITH_GUARANTEES] |= w->with[WITH_INCIDENTS];
	w->with[WITH_PING] &= !w->with[WITH_JOB];
	/* 2026-02-01 00:00 UTC, or 2026-01-05 10:00 UTC */
	origin_wall_ms = 1000 * (w->with[WITH_MONTH_END] ? INT64_C(1769904000) - MONTH_END_S
							 : INT64_C(1767607200));
}

int64_t world_origin_wall_ms(void)
{
	return origin_wall_ms;
}

int world_seats(const struct world *w, enum extent extent)
{
	int n = w->given[GIVEN_PROBES];

	return extent == EXTENT_ALL ? n : extent == EXTENT_MOST ? n / 2 + 1 : 1;
}

bool world_has(const struct world *w, int monitor)
{
	if (w->with[WITH_GUARANTEES])
		return (monitor + MONITORS - SHOP) % MONITORS < w->given[GIVEN_MONITORS];
	return monitor == SHOP || !w->with[WITH_ONE_MONITOR];
}

int world_server(const struct world *w, int monitor)
{
	return monitor == SWITCH && !w->with[WITH_ONE_SERVER];
}

bool world_is(const struct world *w, int monitor, enum variant type)
{
	return monitor == SHOP && w->with[type];
}

bool world_allows(const struct world *w, const struct action *a)
{
	const char *const *names = verb_forms[a->verb].object.names;
	bool ping = world_is(w, a->object, WITH_PING), job = world_is(w, a->object, WITH_JOB);

	if (a->verb == DO_PAGER)
		return pagers_allow(w, a);
	if (a->verb == DO_SET && a->object == OPTION_PARENT)
		return world_has(w, SWITCH);
	if ((names != monitor_names && names != subject_names) || a->object >= MONITORS)
		return true;
	if (!world_has(w, a->object))
		return false;
	if (a->verb == DO_SITE && job)
		return a->value <= SITE_REFUSES;
	if (a->verb == DO_SITE && ping)
		return a->value != SITE_SLOW && a->value != SITE_CRAWLS;
	if (a->verb == DO_LOSS)
		return ping;
	if (a->verb == DO_EDIT || a->verb == DO_RETIME)
		return !job;
	return a->verb < DO_LIMIT || a->verb > DO_CONTENT || (!ping && !job);
}

static void set_grade(struct world *w, const struct action *a, enum kind kind)
{
	enum grade *grade = &w->grade[a->object][kind];
	bool crossed = a->value != GRADE_FINE && a->value != GRADE_FORESEEN;

	if (crossed && *grade == GRADE_FORESEEN)
		w->came_true[a->object] |= BIT(kind);
	else if (!crossed)
		w->came_true[a->object] &= ~BIT(kind);
	*grade = (enum grade)a->value;
}

static void set_findings(struct world *w, int monitor, int extent, int finding)
{
	w->error_percent[monitor] = 0;
	for (int p = 0; p < world_seats(w, (enum extent)extent); p++)
		w->finds[monitor][p] = (enum finding)finding;
}

bool world_is_silenced(const struct world *w, int monitor, int now_s)
{
	return (now_s < w->set.monitor[monitor].muted_until_s ||
		       now_s < w->set.monitor[monitor].window_until_s) &&
	       (now_s == 0 || now_s != w->set.monitor[monitor].gap_s);
}

static void extend(struct settings *s, int *until_s, const struct action *a)
{
	if (a->at_s ==
		MAX(s->monitor[a->object].muted_until_s, s->monitor[a->object].window_until_s))
		s->monitor[a->object].gap_s = a->at_s;
	if (*until_s < a->at_s + a->value)
		*until_s = a->at_s + a->value;
}

static void apply_to_settings(struct settings *s, const struct action *a)
{
	switch (a->verb) {
	case DO_MUTE:
		extend(s, &s->monitor[a->object].muted_until_s, a);
		break;
	case DO_UNMUTE:
		s->monitor[a->object].muted_until_s = 0;
		break;
	case DO_WINDOW:
		extend(s, &s->monitor[a->object].window_until_s, a);
		break;
	case DO_END_WINDOW:
		s->monitor[a->object].window_until_s = 0;
		break;
	case DO_PAUSE:
	case DO_RESUME:
		s->monitor[a->object].paused = a->verb == DO_PAUSE;
		break;
	case DO_TAKE:
		s->substitute = a->object ? TO_KEN : TO_YUKI;
		extend(s, &s->substitute_until_s, a);
		break;
	case DO_SET:
		s->option[a->object] = a->value;
		break;
	case DO_ROUTE:
		s->route[a->object] = a->value;
		break;
	case DO_EDIT:
		s->monitor[a->object].edits++;
		break;
	case DO_RETIME:
		s->monitor[a->object].retimed ^= true;
		break;
	case DO_RENAME:
		s->monitor[a->object].renames++;
		break;
	case DO_RENAME_CHANNEL:
		s->channel_renames[a->object]++;
		break;
	case DO_MOVE:
		s->monitor[a->object].moved ^= true;
		break;
	default:
		break;
	}
}

void world_apply(struct world *w, const struct action *a)
{
	if (a->verb >= DO_STOP)
		w->started_s = a->at_s + a->value;
	switch (a->verb) {
	case DO_SITE:
		w->site[a->object] = (enum site)a->value;
		break;
	case DO_PAGER:
		pagers_apply(w, a);
		break;
	case DO_LIMIT:
		w->limited[a->object] = a->value;
		break;
	case DO_CERTIFICATE:
	case DO_LOSS:
	case DO_VALUE:
	case DO_ADDRESSES:
		set_grade(w, a, KIND_CERTIFICATE + (a->verb - DO_CERTIFICATE));
		break;
	case DO_CONTENT:
		w->content[a->object] = (enum content)a->value;
		break;
	case DO_PRESSES:
		w->habit[a->object] = (enum habit)a->value;
		break;
	case DO_RECEIVER:
		w->service[a->object] = (enum service)a->value;
		break;
	case DO_FINDS:
		set_findings(w, SHOP, a->object, a->value);
		break;
	case DO_SERVER:
		for (int m = 0; m < MONITORS; m++)
			if (world_server(w, m) == world_server(w, SHOP))
				set_findings(w, m, a->object, a->value);
		break;
	case DO_SERVES:
		set_findings(w, a->object, EXTENT_ALL, a->value);
		break;
	case DO_FAILS:
		set_findings(w, a->object, EXTENT_ALL, FINDS_UP);
		w->error_percent[a->object] = a->value;
		break;
	case DO_POWER:
		w->probe[a->object] = a->value ? PROBE_WORKS : PROBE_SILENT;
		break;
	case DO_PROBE:
		w->probe[a->object] = (enum conduct)a->value;
		break;
	case DO_BACKUP:
		w->backup = w->set;
		w->has_backup = true;
		break;
	case DO_RESTORE:
		w->set = w->backup;
		break;
	default:
		apply_to_settings(&w->set, a);
	}
}

bool world_reports(const struct world *w, int probe, int monitor)
{
	return world_is(w, monitor, WITH_JOB) ||
	       (w->probe[probe] != PROBE_SILENT && w->probe[probe] != PROBE_LATE &&
		       (w->site[monitor] != SITE_UNCHECKED || probe == PROBES - 1));
}

enum finding world_finding(const struct world *w, int probe, int monitor)
{
	static const enum finding of_site[] = {[SITE_503] = FINDS_503,
		[SITE_REFUSES] = FINDS_REFUSAL,
		[SITE_SLOW] = FINDS_SLOW,
		[SITE_CRAWLS] = FINDS_CRAWLING,
		[SITE_SHAKY] = FINDS_UP};
	enum site site = w->site[monitor];
	enum finding finding = of_site[site];

	if (w->with[WITH_GUARANTEES])
		return w->finds[monitor][probe];
	if (world_is(w, monitor, WITH_JOB))
		return site == SITE_UP ? FINDS_UP : FINDS_FAILED_JOB;
	if (w->probe[probe] == PROBE_LIES)
		return FINDS_UP;
	if (w->probe[probe] == PROBE_BLOCKED || (site == SITE_CUT_ONCE && probe < 1) ||
		(site == SITE_CUT_TWICE && probe < 2))
		finding = FINDS_TIMEOUT;
	return finding >= FINDS_503 && world_is(w, monitor, WITH_PING) ? FINDS_NO_REPLY : finding;
}

enum level world_level(const struct world *w, int probe, int monitor, enum kind kind)
{
	enum finding finding = world_finding(w, probe, monitor);
	enum grade grade = w->grade[monitor][kind];

	if (finding >= FINDS_503 && (kind != KIND_CERTIFICATE || finding != FINDS_503))
		return LEVEL_UNSEEN;
	if (kind == KIND_SLOW)
		return (enum level)finding;
	if (grade == GRADE_PARTLY || (grade == GRADE_INTERCEPTED && probe == 0))
		return LEVEL_WARNING;
	return grade <= GRADE_CRITICAL ? (enum level)grade : LEVEL_NONE;
}

enum content world_content(const struct world *w, int probe, int monitor)
{
	return w->content[monitor] == CONTENT_DIFFERS && probe > 0 ? CONTENT_FIRST
								   : w->content[monitor];
}

bool world_in_shop_service(const struct world *w, int monitor)
{
	return (monitor == SHOP) != w->set.monitor[monitor].moved;
}

unsigned world_channels(const struct world *w, unsigned to, int now_s)
{
	enum addressee on_call = now_s < HANDOVER_S ? TO_YUKI : TO_KEN;

	if (now_s < w->set.substitute_until_s)
		on_call = w->set.substitute;
	if (to & BIT(TO_TEAM))
		to |= BIT(TO_YUKI) | BIT(TO_KEN);
	if (to & BIT(TO_ONCALL))
		to |= BIT(on_call);
	return to & (BIT(CHANNELS) - 1);
}

char *world_name(char out[NAME_SIZE], const char *base, int renames)
{
	snprintf(out, NAME_SIZE, renames ? "%s-%d" : "%s", base, renames);
	return out;
}

int world_find(const char *const *names, const char *text)
{
	for (int i = 0; names[i]; i++)
		if (strncmp(text, names[i], strlen(names[i])) == 0)
			return i;
	return -1;
}
