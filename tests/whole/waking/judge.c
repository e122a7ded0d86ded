// SPDX-License-Identifier: MIT
/* Compares what the shop has done to each seat with the incidents that PagerDuty has opened. No law reads an alert. */
#include "tests/whole/waking/guarantees.h"

#include "proto/base/text.h"

#include <string.h>
#include <sys/param.h>

#define CHECKS_S 60 /* for jitter, timeouts, the confirmation and the check before the page */
#define RETURN_S                                                                                   \
	30 /* after it was unavailable, until probes have connected or a message is retried */
#define SHARED_S 900

/* Numbers of the seats whose probes run. */
struct tally {
	int running, failing, banned;
	bool certain; /* one has an error that no path causes */
	bool shared;  /* all that fail have one provider */
};

/* The page that a guarantee demands. */
struct debt {
	int waited_s, bound_s;
	int seen_s;   /* for how long the checks have shown the outage, in total */
	int steady_s; /* and without a break */
};

/* What a failure has been so far, and what an acknowledgement therefore covers. */
enum { WAS_OUTAGE = 1, WAS_NO_BAN = 2, WAS_UNDISPUTED = 4 };

struct bench {
	struct ruling *ruling;
	struct world world;
	int now_s;
	enum finding found[PROBES_MAX]; /* by the last check */
	json_t *incidents; /* the open ones about the shop, by key; true: not acknowledged */
	struct debt total, majority;
	int blind_until_s, stopped_until_s, refused_until_s;
	int cut_off_until_s; /* from all probes and channels */
	unsigned was, acknowledged;
	int healthy_s;
	bool hindered; /* this failure has met something that must not hold its page back */
	int trouble_from_s, trouble_until_s,
		calm_s; /* of failures that follow each other closely */
};

static PRINTF_LIKE(4, 5) void require(
	struct bench *b, enum law law, bool holds, const char *rule, ...)
{
	va_list args;

	va_start(args, rule);
	ruling_require(b->ruling, b->now_s, law, holds, rule, args);
	va_end(args);
}

static struct tally count(const struct world *w, const enum finding *findings)
{
	struct tally t = {.shared = w->with[WITH_SHARED]};

	for (int p = 0; p < w->given[GIVEN_PROBES]; p++) {
		if (w->probe[p] == PROBE_SILENT)
			continue;
		t.running++;
		t.failing += findings[p] >= FINDS_503;
		t.certain |= findings[p] == FINDS_503;
		t.banned += findings[p] == FINDS_403;
		t.shared &= findings[p] < FINDS_503 || p < world_seats(w, EXTENT_MOST);
	}
	return t;
}

static bool is_outage(const struct world *w, const enum finding *findings, enum law law)
{
	struct tally t = count(w, findings);

	return t.failing >= (law == LAW_TOTAL ? MAX(t.running, 1) : world_seats(w, EXTENT_MOST));
}

int guarantees_bound_s(const struct world *w, enum law law)
{
	struct tally t = count(w, w->finds);
	int interval_s = w->given[GIVEN_INTERVAL_S], wait_s = w->given[GIVEN_WAKE_AFTER_S];

	if (law == LAW_MAJORITY)
		wait_s = MAX(4 * wait_s, t.shared ? SHARED_S : 0);
	return wait_s + interval_s + CHECKS_S;
}

/* ---- guarantee 4: what may hold a page back */

static unsigned traits_of(const struct world *w, const enum finding *findings)
{
	struct tally t = count(w, findings);

	if (2 * t.failing <= t.running)
		return 0;
	return WAS_OUTAGE | (t.banned < t.failing ? WAS_NO_BAN : 0) |
	       (t.failing == t.running || t.certain ? WAS_UNDISPUTED : 0);
}

/* A failure is over when most seats have reached the shop for long enough to confirm that. */
static void follow_failure(struct bench *b)
{
	const struct world *w = &b->world;
	struct tally t = count(w, b->found);
	bool healthy = t.running - t.failing >= world_seats(w, EXTENT_MOST) &&
		       !traits_of(w, w->finds) && b->now_s >= b->stopped_until_s;

	b->was |= traits_of(w, b->found);
	b->healthy_s = healthy ? b->healthy_s + 1 : 0;
	if (b->healthy_s > RETURN_S) {
		b->was = b->acknowledged = 0;
		b->hindered = false;
	}
}

static bool needs_no_page(const struct bench *b)
{
	const struct world *w = &b->world;
	bool ban = count(w, w->finds).banned > 0;
	unsigned traits = traits_of(w, w->finds) & (ban ? ~(unsigned)WAS_NO_BAN : ~0U);
	const char *key;
	json_t *rings;

	json_object_foreach (b->incidents, key, rings)
		if (json_is_true(rings))
			return true;
	return (ban && w->with[WITH_BANS_TO_CHAT]) ||
	       (b->acknowledged && !(traits & ~b->acknowledged));
}

/* ---- guarantees 1 and 2 */

static void demand_page(struct bench *b, struct debt *d, enum law law)
{
	const struct world *w = &b->world;
	bool real = is_outage(w, w->finds, law), seen = is_outage(w, b->found, law);
	bool unwatched = b->now_s < MAX(b->blind_until_s, b->stopped_until_s);
	bool ended = law == LAW_TOTAL ? !real : d->waited_s < 0;

	if (ended || needs_no_page(b) || (d->seen_s < RETURN_S && (unwatched || !real))) {
		*d = (struct debt){0};
		return;
	}
	d->bound_s = MAX(d->bound_s, real ? guarantees_bound_s(w, law) : 0);
	d->seen_s += seen;
	d->steady_s = real && (seen || !d->seen_s) && b->now_s >= w->set.monitor[SHOP].muted_until_s
			      ? d->steady_s + 1
			      : 0;
	/* A second of recovery postpones the page by three: by itself, and by two that it takes back. */
	if (law == LAW_MAJORITY && d->seen_s && !seen)
		d->waited_s -= 2;
	else if (!unwatched && b->now_s >= b->refused_until_s)
		d->waited_s++;
	if (d->steady_s > CHECKS_S && !unwatched && b->now_s >= b->refused_until_s)
		require(b, b->hindered ? LAW_UNHINDERED : law, d->waited_s <= d->bound_s,
			law == LAW_TOTAL ? "all seats fail, and nobody is paged within %d s"
					 : "most seats fail, and nobody is paged within %d s",
			d->bound_s);
}

/* ---- guarantee 3 */

/* Time without any probe counts as trouble, since no check can then refute a page. */
static void follow_trouble(struct bench *b)
{
	const struct world *w = &b->world;
	int failing = 0;

	for (int p = 0; p < w->given[GIVEN_PROBES]; p++)
		failing += w->finds[p] >= FINDS_503;
	if (!traits_of(w, w->finds) && failing < world_seats(w, EXTENT_MOST) &&
		b->now_s >= b->blind_until_s) {
		b->calm_s += !traits_of(w, b->found) && b->now_s >= b->stopped_until_s;
		return;
	}
	if (b->calm_s > 4 * w->given[GIVEN_WAKE_AFTER_S] + CHECKS_S)
		b->trouble_from_s = b->now_s;
	b->trouble_until_s = b->now_s + 1;
	b->calm_s = 0;
}

static void take_event(struct bench *b, const json_t *event)
{
	const char *key = value_text(event, "dedup_key", ""),
		   *action = value_text(event, "event_action", "");
	bool open = json_object_get(b->incidents, key);
	int lasted_s = b->trouble_until_s - b->trouble_from_s;

	if (strcmp(action, "resolve") == 0) {
		json_object_del(b->incidents, key);
	} else if (open && strcmp(action, "acknowledge") == 0) {
		json_object_set_new(b->incidents, key, json_false());
	} else if (!open &&
		   strcmp(value_text(event, "payload.source", ""), monitor_names[SHOP]) == 0) {
		json_object_set_new(b->incidents, key, json_true());
		require(b, LAW_BRIEF, lasted_s >= b->world.given[GIVEN_WAKE_AFTER_S],
			"an outage of %d s pages", lasted_s);
		require(b, LAW_BRIEF,
			b->now_s >= b->cut_off_until_s || traits_of(&b->world, b->world.finds),
			"the return of the coordinator's network pages for a working target");
		require(b, LAW_BRIEF,
			b->now_s > b->refused_until_s || b->now_s < b->stopped_until_s ||
				b->now_s - b->trouble_until_s <= INTERVAL_S + CHECKS_S,
			"a retry pages %d s after the recovery", b->now_s - b->trouble_until_s);
	}
}

/* ---- the record */

static void take_action(struct bench *b, const struct action *a)
{
	struct world *w = &b->world;

	if (a->verb == DO_ACK)
		b->acknowledged |= b->was;
	if (a->verb == DO_POWER && !a->value &&
		(b->found[a->object] < FINDS_503 ||
			count(w, b->found).running == world_seats(w, EXTENT_MOST)) &&
		count(w, b->found).running > 1)
		b->total = (struct debt){0}; /* the last vote of this seat has to expire */
	if (a->verb == DO_STALL || a->verb >= DO_STOP)
		b->stopped_until_s = b->now_s + a->value + RETURN_S;
	b->hindered |= a->verb == DO_FINDS ? a->value == FINDS_403
					   : a->verb > DO_GIVEN && a->verb != DO_POWER;
	world_apply(w, a);
}

static void take_entry(struct bench *b, const struct history *h, const json_t *entry)
{
	if (json_object_get(entry, "action"))
		take_action(b, &h->action[value_int(entry, "action", 0)]);
	else if (json_object_get(entry, "seat"))
		b->found[value_int(entry, "seat", 0)] = (enum finding)value_int(entry, "finds", 0);
	else if (json_object_get(entry, "event") && value_int(entry, "service", 0) == SERVICE_WORKS)
		take_event(b, json_object_get(entry, "event"));
}

static void trace(const struct history *h, const json_t *entry, int now_s)
{
	if (json_object_get(entry, "action")) {
		printf("#");
		history_print_action(stdout, &h->action[value_int(entry, "action", 0)]);
	} else if (json_object_get(entry, "seat")) {
		printf("#%4d   %s: %s\n", now_s, seat_names[value_int(entry, "seat", 0)],
			finding_details[value_int(entry, "finds", 0)]);
	} else if (json_object_get(entry, "event")) {
		printf("#%4d     pager %s: %s %s\n", now_s,
			service_names[value_int(entry, "service", 0)],
			value_text(entry, "event.event_action", ""),
			value_text(entry, "event.payload.summary", ""));
	} else if (json_object_get(entry, "to")) {
		printf("#%4d     log: %s %s %s\n", now_s, value_text(entry, "body.type", ""),
			value_text(entry, "body.data.kind", ""),
			value_text(entry, "body.data.severity", ""));
	}
}

void guarantees_judge(
	const struct history *h, const json_t *record, bool traces, struct ruling *out)
{
	struct bench b = {.ruling = out, .incidents = json_object(), .calm_s = HISTORY_MAX_S};
	const json_t *entry;

	world_begin(&b.world, h);
	for (size_t next = 0; b.now_s < h->end_s && !out->broken; b.now_s++) {
		for (; (entry = json_array_get(record, next)) &&
			value_int(entry, "at_ms", 0) / 1000 <= b.now_s;
			next++) {
			if (traces)
				trace(h, entry, b.now_s);
			take_entry(&b, h, entry);
		}
		if (count(&b.world, b.found).running == 0)
			b.blind_until_s = b.now_s + RETURN_S;
		if (b.world.service[WAY_PAGER] != SERVICE_WORKS)
			b.refused_until_s = b.now_s + RETURN_S;
		if (MIN(b.blind_until_s, b.refused_until_s) == b.now_s + RETURN_S &&
			b.world.service[WAY_CHAT] != SERVICE_WORKS)
			b.cut_off_until_s = b.now_s + RETURN_S + CHECKS_S;
		follow_failure(&b);
		follow_trouble(&b);
		demand_page(&b, &b.total, LAW_TOTAL);
		demand_page(&b, &b.majority, LAW_MAJORITY);
	}
	json_decref(b.incidents);
}
