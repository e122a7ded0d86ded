// SPDX-License-Identifier: MIT
#include "tests/planner/judge.h"

const struct premise_name premise_names[PREMISE_COUNT] = {
	[FIRST_STEP] = {1, "a first step is due"},
	[LATER_STEP] = {1, "a later step is due"},
	[HOURS_BEGIN] = {1, "an alert lasts into the hours of a route"},
	[HAND_OVER] = {1, "time alone makes a finished step name somebody new"},
	[CHANGED_ROUTING] = {1, "a change of the configuration names somebody new"},
	[CLOSING] = {2, "a closing is owed"},
	[NO_RECOVERIES] = {2, "no route wants the closing"},
	[CLOSING_RENAMED] = {2, "a closing is owed to a renamed channel"},
	[CLOSING_REMOVED] = {2, "a closing is owed to a removed channel"},
	[NEWS_AFTER_CLOSING] = {2, "a closed alert has an event"},
	[REOPENED] = {2, "a recipient gets a reopened alert"},
	[COVERED_CHANGE] = {3, "an acknowledged alert changes, and stays covered"},
	[LAPSED] = {3, "an acknowledged alert gets worse"},
	[RESTORED] = {3, "it gets better again before its recipients know that"},
	[WORSE_ROUTE] = {3, "a route with several steps matches only the worse alert"},
	[STILL_ACKNOWLEDGED] = {4, "a step waits during an acknowledgement"},
	[STILL_IN_MAINTENANCE] = {4, "a step waits during a maintenance"},
	[CLOCK_BACK] = {4, "a step waits while the wall clock is set back"},
	[STEP_DROPPED] = {4, "a route ceases to match while its clock runs"},
	[REMINDER] = {4, "a periodic reminder is owed"},
	[OFF_DUTY] = {4, "a recipient is off duty at a reminder"},
	[NAMED_AGAIN] = {4, "a step names a recipient again"},
	[OFF_DUTY_UPDATE] = {4, "a recipient is off duty at an update"},
	[STILL_IN_OUTAGE] = {4, "a step of a slow alert waits during an outage"},
	[CAUSES_HANDLED] = {5, "all causes of an open alert are handled"},
	[CAUSES_ENDED] = {5, "an open alert outlasts its handled causes"},
	[CAUSES_OUTGROWN] = {5, "it gets worse, or has a new cause"},
	[CAUSES_ENDED_UNHANDLED] = {5, "an active alert has no cause any more"},
	[REACHES_NOBODY] = {6, "an alert reaches nobody"},
	[ONLY_PLANNED] = {6, "nobody has the alert, but a step is going to send it"},
	[MUTED_CHANGE] = {7, "a muted alert that somebody has got changes"},
	[MUTED_ACTION] = {7, "a person acts on a muted alert that somebody has got"},
	[MUTED_CLOSING] = {7, "a closing is owed during a mute"},
	[CAUGHT_UP] = {7, "a mute ends during which a recipient has missed a change"},
	[MISSED_LAPSE] = {7, "the acknowledgement has lapsed during that mute"},
	[DELAYED] = {8, "only the regional delay keeps an alert from a channel"},
	[DELAY_OVER] = {8, "a channel gets the alert at the end of the regional delay"},
	[DELAY_CUT_SHORT] = {8, "a delayed alert becomes another kind"},
	[CLOSED_UNHEARD] = {8, "an alert closes during the regional delay"},
	[AWAITS_VOTES] = {9, "a step is overdue while votes are missing"},
	[EARLY_RUN] = {LAW_OF_NEXT_RUN, "the planner runs before its time"},
};

/* Sets of channels that the matching routes name at one instant. */
struct duty {
	unsigned due;          /* by a step whose delay is over */
	unsigned fresh;        /* by a step whose delay is over for the first time */
	unsigned again;        /* the same, and the step is not the first one */
	unsigned maybe_again;  /* by a later step that was edited after its time: either is right */
	unsigned reminded;     /* as `due`, by a route with reminders */
	unsigned closed;       /* as `due`, by a route with recoveries */
	unsigned maybe_closed; /* by any step of a route with recoveries, at any time */
	unsigned planned;      /* by a step that is still to come, at its time */
	unsigned possible;     /* by any step, at any time */
	unsigned too_soon;     /* by a step still to come, of a route of the worse alert only */
	unsigned delayed;      /* by a step that would be due without the regional delay */
	bool awaits_first_step;
};

static void count(struct judge *j, enum premise premise, bool occurs)
{
	j->premises[premise] += occurs;
}

static void require(struct judge *j, int law, bool holds, const char *otherwise)
{
	if (holds || j->broken)
		return;
	j->broken = law;
	snprintf(j->why, sizeof(j->why), "%s", otherwise);
}

/* The set CHANNELS has to be empty. */
static void forbid(struct judge *j, int law, unsigned channels, const char *what)
{
	if (!channels || j->broken)
		return;
	j->broken = law;
	snprintf(j->why, sizeof(j->why), "channel %d %s", __builtin_ctz(channels), what);
}

static unsigned who_gets(const struct outcome *o, enum planner_message message)
{
	unsigned set = 0;

	for (int i = 0; i < CHANNELS; i++)
		set |= o->message[i] == message ? BIT(i) : 0;
	return set;
}

static unsigned who_gets_any(const struct outcome *o)
{
	return (BIT(CHANNELS) - 1) & ~who_gets(o, MESSAGE_NONE);
}

/* ---- whom the configuration names */

#define ANY_MINUTE (-1)

static unsigned on_call(const struct world *w, int rota, int minute)
{
	if (minute == ANY_MINUTE)
		return BIT(FIRST_ROTA) - 1;
	if (minute >= MINUTES || w->on_call[rota][minute] == NOBODY)
		return 0;
	return BIT(w->on_call[rota][minute]);
}

static unsigned removed_channels(const struct world *w)
{
	unsigned set = 0;

	for (int i = 0; i < CHANNELS; i++)
		set |= w->channels[i].removed ? BIT(i) : 0;
	return set;
}

/* A flapping alert is a down alert, too, while its monitor is down. */
static unsigned kinds_of(const struct world *w)
{
	return BIT(w->kind) | (w->kind == ALERT_FLAPPING && w->down ? BIT(ALERT_DOWN) : 0);
}

/* A confirmed outage stays critical, whatever its alert shows. */
static enum severity worst_of(const struct world *w)
{
	return w->kind == ALERT_DOWN && w->down ? SEVERITY_CRITICAL : w->severity;
}

/* The channels behind TARGETS at MINUTE that take the alert. */
static unsigned channels_of(const struct world *w, unsigned targets, int minute)
{
	for (unsigned before = 0; before != targets;) {
		before = targets;
		for (int i = 0; i < GROUPS; i++)
			targets |= targets & BIT(FIRST_GROUP + i) ? w->groups[i] : 0;
		for (int i = 0; i < ROTAS; i++)
			targets |= targets & BIT(FIRST_ROTA + i) ? on_call(w, i, minute) : 0;
	}
	for (int i = 0; i < CHANNELS; i++)
		if (w->channels[i].removed || !(kinds_of(w) & ~w->channels[i].ignored_kinds))
			targets &= ~BIT(i);
	return targets & (BIT(CHANNELS) - 1);
}

static unsigned waiting_channels(const struct world *w)
{
	unsigned set = 0;

	for (int i = 0; i < CHANNELS; i++)
		set |= w->channels[i].waits ? BIT(i) : 0;
	return set;
}

static unsigned unrouted_channels(const struct world *w)
{
	bool has_routes = false;
	unsigned set = 0;

	for (int i = 0; i < ROUTES; i++)
		has_routes |= w->routes[i].name != 0;
	for (int i = 0; i < CHANNELS; i++)
		set |= w->channels[i].unrouted || !has_routes ? BIT(i) : 0;
	return channels_of(w, set, ANY_MINUTE);
}

static bool has_hours_until(const struct world *w, const struct world_route *route, int last)
{
	for (int minute = world_minute(w->now_wall_ms); route->has_hours && minute <= last;
		minute++)
		if (minute >= MINUTES || !route->hours[minute])
			return false;
	return true;
}

static bool selects(const struct world *w, const struct world_route *route)
{
	static const unsigned codes[SELECTION_COUNT] = {[SELECTS_ANY] = ~0U,
		[SELECTS_DNS_CLASS] = BIT(CODE_DNS_TIMEOUT) | BIT(CODE_DNS_REFUSED),
		[SELECTS_TIMEOUTS] = BIT(CODE_DNS_TIMEOUT) | BIT(CODE_TCP_TIMEOUT)};

	return route->name && !route->fallback && (!route->kinds || route->kinds & kinds_of(w)) &&
	       (!route->severities || route->severities & (BIT(w->severity) | BIT(worst_of(w)))) &&
	       (!route->services || route->services & w->services) &&
	       !(route->labels & ~w->labels) && codes[route->reasons] & BIT(w->reason) &&
	       has_hours_until(w, route, world_minute(w->now_wall_ms));
}

static bool matches(const struct world *w, const struct world_route *route)
{
	if (!route->name || !route->fallback)
		return selects(w, route);
	for (int i = 0; i < ROUTES; i++)
		if (selects(w, &w->routes[i]))
			return false;
	return true;
}

/* ---- laws 3 and 5: whether the alert is active */

static bool is_suspended(const struct world *w)
{
	return w->in_maintenance || w->muted || w->parent_handled ||
	       (w->kind == ALERT_SLOW && w->down);
}

static struct level level_of(const struct world *w)
{
	return (struct level){true, w->kind, w->severity};
}

static bool is_beyond(const struct world *w, struct level level)
{
	return level.valid && (w->kind != level.kind || w->severity > level.severity);
}

/* Returns whether an acknowledgement covers the alert. */
static bool judge_acknowledgement(struct judge *j, const struct world *w, const struct outcome *o)
{
	bool given = w->state == ALERT_ACKNOWLEDGED;
	bool lapses = given && is_beyond(w, j->acknowledged);
	bool returns = w->state == ALERT_OPEN && j->missed_lapse && j->lapsed.valid &&
		       !is_beyond(w, j->lapsed);

	count(j, RESTORED, returns);
	require(j, 3, returns == o->restored,
		"a change that no recipient gets has the wrong effect on the acknowledgement");
	if (returns) {
		j->acknowledged = j->lapsed;
		j->lapsed.valid = j->missed_lapse = false;
		return true;
	}
	if (w->state != ALERT_OPEN || !j->missed_lapse)
		j->lapsed = lapses ? j->acknowledged : (struct level){0};
	count(j, LAPSED, lapses);
	count(j, COVERED_CHANGE,
		given && !lapses && j->acknowledged.valid && w->severity != j->last.severity);
	require(j, 3, !lapses || o->lapsed, "the acknowledgement hides a worse alert");
	require(j, 3, lapses || !o->lapsed,
		"the acknowledgement lapses although it covers the alert");
	if (!given || lapses)
		j->acknowledged.valid = false;
	else if (!j->acknowledged.valid)
		j->acknowledged = (struct level){true, w->kind, worst_of(w)};
	return j->acknowledged.valid;
}

/* Returns whether the alert ceases to follow its causes now. */
static bool judge_causes(struct judge *j, const struct world *w)
{
	bool handled = false, unhandled = false, followed = j->follows;
	bool open = w->state == ALERT_OPEN && !w->in_maintenance;

	for (int i = 0; i < CAUSES; i++) {
		handled |= w->causes[i] == CAUSE_HANDLED;
		unhandled |= w->causes[i] == CAUSE_UNHANDLED;
	}
	j->outlasts = w->kind == ALERT_OBJECTIVE && !handled && !unhandled;
	if (handled)
		j->handled = level_of(w);
	j->follows = !unhandled && (handled || (followed && !is_beyond(w, j->handled)));
	count(j, CAUSES_HANDLED, open && j->follows && !followed);
	count(j, CAUSES_ENDED, open && j->follows && !handled);
	count(j, CAUSES_OUTGROWN, open && followed && !j->follows);
	return followed && !j->follows;
}

/* ---- law 4: escalations */

/* Afterwards the escalation of each route is at the place of that route. */
static void follow_matches(struct judge *j, const struct world *w, bool by_time)
{
	struct escalation old[ROUTES];

	memcpy(old, j->escalations, sizeof(old));
	for (int i = 0; i < ROUTES; i++) {
		const struct world_route *route = &w->routes[i];
		struct escalation *e = &j->escalations[i];
		*e = (struct escalation){.name = matches(w, route) ? route->name : 0,
			.judged_ms = -1,
			.since_worse = is_beyond(w, j->last)};
		for (int k = 0; k < ROUTES && e->name; k++) {
			if (old[k].name == e->name) {
				*e = old[k];
				old[k].name = 0;
			}
		}
		bool begins = e->name && e->judged_ms < 0 && j->active;
		count(j, HOURS_BEGIN, begins && by_time && route->has_hours);
		count(j, WORSE_ROUTE, begins && e->since_worse && route->n_steps > 1);
	}
	for (int k = 0; k < ROUTES; k++)
		count(j, STEP_DROPPED, old[k].name && j->active);
}

/* The step concerns only the channels in PART, and is LATE_MS late for them. */
static void add_step(struct duty *d, const struct judge *j, const struct world *w, int at, int step,
	unsigned part, int64_t late_ms)
{
	const struct world_route *route = &w->routes[at];
	const struct escalation *e = &j->escalations[at];
	int64_t delay_ms = late_ms + route->steps[step].delay_ms,
		left_ms = delay_ms - e->elapsed_ms;
	int minute = world_minute(w->now_wall_ms + (left_ms > 0 ? left_ms : 0));
	unsigned named = part & channels_of(w, route->steps[step].to, minute);
	unsigned ever = part & channels_of(w, route->steps[step].to, ANY_MINUTE);

	d->possible |= ever;
	d->maybe_closed |= route->recoveries ? ever : 0;
	d->awaits_first_step |= step == 0 && left_ms > 0 && has_hours_until(w, route, minute);
	if (j->outlasts && delay_ms > route->steps[0].delay_ms)
		return;
	if (left_ms > 0) {
		d->planned |= has_hours_until(w, route, minute) ? named : 0;
		d->too_soon |= e->since_worse ? named : 0;
		d->delayed |= left_ms <= late_ms ? named : 0;
		return;
	}
	d->due |= named;
	d->reminded |= route->reminders ? named : 0;
	d->closed |= route->recoveries ? named : 0;
	d->fresh |= delay_ms > e->judged_ms ? named : 0;
	d->again |= step > 0 && delay_ms > e->judged_ms ? named : 0;
	d->maybe_again |= step > 0 && e->revision != route->revision ? named : 0;
}

/* Law 8: how much later than the others the waiting channels get the steps of the route AT. */
static int64_t lateness_ms(const struct judge *j, const struct world *w, int at)
{
	int64_t late_ms = j->escalations[at].elapsed_ms + j->quiet_ms;

	return late_ms > 0 && !(w->routes[at].kinds & BIT(ALERT_REGIONAL)) ? late_ms : 0;
}

static void judge_quiet(struct judge *j, const struct world *w)
{
	if (!j->last.valid && w->kind == ALERT_REGIONAL)
		j->quiet_ms = w->regional_delay_ms;
	j->was_quiet |= j->quiet_ms > 0;
	count(j, CLOSED_UNHEARD, j->quiet_ms > 0 && j->closed);
	if (j->quiet_ms > 0 && w->kind != ALERT_REGIONAL) {
		count(j, DELAY_CUT_SHORT, true);
		j->quiet_ms = 0;
	}
}

static struct duty find_duty(struct judge *j, const struct world *w)
{
	unsigned all = unrouted_channels(w), waiting = waiting_channels(w);
	unsigned later = j->quiet_ms > 0 ? all & waiting : 0, now = all & ~later;
	struct duty d = {.due = now,
		.reminded = now,
		.closed = now,
		.maybe_closed = all,
		.possible = all,
		.planned = later,
		.delayed = later};

	for (int i = 0; i < ROUTES; i++) {
		struct escalation *e = &j->escalations[i];
		for (int step = 0; e->name && step < w->routes[i].n_steps; step++) {
			add_step(&d, j, w, i, step, ~waiting, 0);
			add_step(&d, j, w, i, step, waiting, lateness_ms(j, w, i));
		}
		int64_t first_ms = w->routes[i].steps[0].delay_ms;
		if (j->wakes && j->outlasts) {
			if (e->elapsed_ms >= first_ms && e->judged_ms < first_ms)
				e->judged_ms = first_ms;
		} else if (j->wakes) {
			e->judged_ms = e->elapsed_ms;
			e->revision = w->routes[i].revision;
		}
	}
	return d;
}

void judge_wait(struct judge *j, const struct world *w, int64_t ms)
{
	for (int i = 0; i < ROUTES && !j->closed; i++) {
		const struct world_route *route = &w->routes[i];
		struct escalation *e = &j->escalations[i];
		bool waits = e->name && route->steps[route->n_steps - 1].delay_ms > e->elapsed_ms;
		count(j, STILL_ACKNOWLEDGED, waits && ms > 0 && j->acknowledged.valid);
		count(j, STILL_IN_MAINTENANCE, waits && ms > 0 && w->in_maintenance);
		count(j, STILL_IN_OUTAGE, waits && ms > 0 && w->kind == ALERT_SLOW && w->down);
		count(j, CLOCK_BACK, waits && ms < 0);
		e->elapsed_ms += j->active && ms > 0 ? ms : 0;
	}
	j->quiet_ms -= j->active && ms > 0 ? ms : 0;
	j->since_reminder_ms += ms > 0 ? ms : 0;
	j->silent_ms += j->wakes && !j->outlasts && ms > 0 ? ms : 0;
}

static void judge_reminders(
	struct judge *j, const struct world *w, const struct outcome *o, const struct duty *d)
{
	unsigned owed = j->opened & (d->again | (o->reminded ? d->reminded : 0));
	unsigned got = who_gets(o, MESSAGE_REMINDER);

	count(j, NAMED_AGAIN, j->opened & d->again);
	count(j, REMINDER, o->reminded && j->opened & d->reminded);
	count(j, OFF_DUTY, o->reminded && j->opened & ~d->due);
	forbid(j, 4, got & ~d->due, "gets a reminder while it is not on duty");
	forbid(j, 4, got & ~(owed | d->maybe_again), "gets a reminder that nothing asks for");
	forbid(j, 4, owed & ~(got | who_gets(o, MESSAGE_UPDATE)), "misses a step or a reminder");
	require(j, 4, !o->reminded || (w->remind_ms && j->since_reminder_ms >= w->remind_ms),
		"the periodic reminder is early");
	require(j, 5, !o->reminded || !j->outlasts, "it reminds of outages that have ended");
	if (o->reminded)
		j->since_reminder_ms = j->silent_ms = 0;
}

static void judge_updates(struct judge *j, const struct outcome *o, const struct duty *d)
{
	unsigned got = who_gets(o, MESSAGE_UPDATE);

	count(j, OFF_DUTY_UPDATE, got & ~d->due);
	forbid(j, 4, got & o->on_duty & ~d->due, "may be woken by an update while it is off duty");
	forbid(j, 4, got & ~o->on_duty & d->due, "is on duty, but the update may not wake it");
}

/* ---- laws 1 and 2: openings and closings */

static void judge_openings(
	struct judge *j, const struct outcome *o, const struct duty *d, int law_of_silence)
{
	unsigned got = who_gets(o, MESSAGE_OPENING), owed = d->due & ~j->opened;

	count(j, FIRST_STEP, owed & d->fresh & ~d->again);
	count(j, LATER_STEP, owed & d->again);
	count(j, REOPENED, owed & j->ever_opened);
	count(j, DELAYED, d->delayed & ~d->due & ~j->opened);
	count(j, DELAY_OVER, owed && j->was_quiet && j->quiet_ms == 0);
	forbid(j, 8, got & ~d->due & d->delayed, "gets a regional alert before the delay is over");
	forbid(j, 3, got & ~d->due & d->too_soon, "gets the worse alert before its step");
	forbid(j, 4, got & ~d->due, "gets an opening, but no step that is due names it");
	forbid(j, law_of_silence, owed & ~got, "is named now, and has not got the alert");
}

static void judge_sequence(
	struct judge *j, const struct world *w, const struct outcome *o, bool has_news)
{
	unsigned openings = who_gets(o, MESSAGE_OPENING), updates = who_gets(o, MESSAGE_UPDATE);
	unsigned closings = who_gets(o, MESSAGE_CLOSING), removed = removed_channels(w);
	unsigned any = who_gets_any(o);
	bool closed = w->state == ALERT_CLOSED;

	forbid(j, 2, o->twice, "gets two messages at once");
	forbid(j, 2, openings & j->opened, "gets a second opening");
	forbid(j, 2, any & ~openings & ~j->opened, "gets a message about an alert that it has not");
	forbid(j, 2, any & ~closings & removed, "was removed, and gets more than its closing");
	forbid(j, 2, closed ? any & ~closings : 0, "gets a message about a closed alert");
	forbid(j, 2, closed ? 0 : closings, "gets a closing of an alert that is not closed");
	forbid(j, 2, has_news ? 0 : updates, "gets an update without an event");
	forbid(j, 2, has_news && !closed ? j->opened & ~removed & ~updates : 0, "misses an event");
}

static void judge_closings(struct judge *j, const struct world *w, const struct outcome *o)
{
	unsigned got = who_gets(o, MESSAGE_CLOSING);

	count(j, CLOSING, j->owed);
	count(j, NO_RECOVERIES, j->opened & ~j->may_close);
	count(j, CLOSING_REMOVED, j->owed & removed_channels(w));
	for (int i = 0; i < CHANNELS; i++)
		count(j, CLOSING_RENAMED,
			j->owed & BIT(i) && j->renames[i] != w->channels[i].renames);
	forbid(j, 2, j->owed & ~got, "gets no closing");
	forbid(j, 2, got & ~j->may_close, "gets a closing that none of its routes wants");
	j->opened = j->owed = j->may_close = 0;
}

static void note_openings(
	struct judge *j, const struct world *w, const struct outcome *o, const struct duty *d)
{
	unsigned got = who_gets(o, MESSAGE_OPENING);

	for (int i = 0; i < CHANNELS; i++)
		if (got & BIT(i))
			j->renames[i] = w->channels[i].renames;
	j->opened |= got;
	j->ever_opened |= got;
	j->owed |= j->active ? j->opened & d->closed : 0;
	j->may_close |= j->opened & d->maybe_closed;
}

/* ---- law 6 */

/* While the clocks stand still, nobody knows who will be on call: only the clear cases count. */
static void judge_reach(struct judge *j, const struct outcome *o, const struct duty *d)
{
	bool somebody = j->opened || (j->active && d->planned | d->due);
	bool nobody = !j->opened && !(j->active ? d->planned | d->due : d->possible);

	count(j, REACHES_NOBODY, nobody);
	count(j, ONLY_PLANNED, somebody && !j->opened);
	require(j, 6, !nobody || o->reaches_nobody,
		"the alert reaches nobody, and does not say so");
	require(j, 6, !somebody || !o->reaches_nobody,
		"the alert wrongly says that it reaches nobody");
}

/* ---- law 7 */

/* Returns whether the recipients are owed an update. */
static bool judge_mute(
	struct judge *j, const struct world *w, const struct outcome *o, bool has_news)
{
	unsigned present = j->closed ? 0 : j->opened & ~removed_channels(w);
	unsigned updates = who_gets(o, MESSAGE_UPDATE);
	bool action = has_news && w->by_person, missed = j->missed && !j->closed;

	if (!is_suspended(w) && j->supported) {
		bool lapsed = j->missed_lapse && missed && !j->acknowledged.valid;
		count(j, MISSED_LAPSE, lapsed && present);
		require(j, 7, lapsed == o->announces_lapse,
			"the update is wrong about the acknowledgement");
		count(j, CAUGHT_UP, missed && present);
		forbid(j, 7, missed ? present & ~updates : 0, "gets no update after the mute");
		j->missed = j->missed_lapse = false;
		return has_news || missed;
	}
	count(j, MUTED_CHANGE, has_news && !action && present);
	count(j, MUTED_ACTION, action && present);
	count(j, MUTED_CLOSING, j->closed && j->owed);
	forbid(j, is_suspended(w) ? 7 : 9,
		who_gets_any(o) & ~who_gets(o, MESSAGE_CLOSING) & ~(action ? updates : 0),
		"is notified during a mute, or without votes");
	j->missed = !j->closed && (missed || (has_news && !action));
	j->missed_lapse = j->missed && (j->missed_lapse || (o->lapsed && !w->by_person));
	return action;
}

/* ---- one instant */

static void judge_open_alert(struct judge *j, const struct world *w, const struct outcome *o,
	bool has_news, bool outgrown)
{
	bool changed = j->last.valid && j->revision != w->revision;
	bool by_time = j->last.valid && !changed && !has_news;

	follow_matches(j, w, by_time);
	struct duty d = find_duty(j, w);
	count(j, AWAITS_VOTES, j->active && !j->wakes && d.due & ~j->opened);
	if (j->wakes) {
		count(j, HAND_OVER, by_time && j->silent_ms > 0 && d.due & ~d.fresh & ~j->opened);
		count(j, CHANGED_ROUTING, changed && d.due & ~j->opened);
		judge_openings(j, o, &d, outgrown ? 5 : 1);
		judge_reminders(j, w, o, &d);
		judge_updates(j, o, &d);
		require(j, 4,
			has_news || !w->remind_ms || j->outlasts || j->silent_ms < w->remind_ms,
			"the periodic reminder is late");
	} else {
		int law = j->acknowledged.valid ? 3 : is_suspended(w) ? 4 : 5;
		forbid(j, law, who_gets(o, MESSAGE_OPENING) | who_gets(o, MESSAGE_REMINDER),
			"is paged while the alert is not active");
	}
	note_openings(j, w, o, &d);
	judge_reach(j, o, &d);
	if (!j->wakes || !j->outlasts || d.awaits_first_step)
		return;
	count(j, CAUSES_ENDED_UNHANDLED, true);
	j->handled = level_of(w);
	j->follows = true;
	j->active = j->wakes = false;
}

void judge_outcome(struct judge *j, const struct world *w, const struct outcome *o, bool has_news)
{
	bool covered = judge_acknowledgement(j, w, o), outgrown = judge_causes(j, w);

	count(j, NEWS_AFTER_CLOSING, j->closed && w->state == ALERT_CLOSED && has_news);
	j->closed = w->state == ALERT_CLOSED;
	j->active = !j->closed && !covered && !is_suspended(w) && !j->follows;
	j->supported = !w->unconfirmed || (has_news && !w->by_person);
	j->wakes = j->active && j->supported;
	if (!j->wakes)
		j->silent_ms = 0;
	require(j, LAW_OF_NEXT_RUN, o->next_wall_ms > w->now_wall_ms, "the next run is not later");
	judge_quiet(j, w);
	has_news = judge_mute(j, w, o, has_news);
	judge_sequence(j, w, o, has_news);
	if (j->closed) {
		judge_closings(j, w, o);
		require(j, 6, !o->reaches_nobody, "a closed alert says that it reaches nobody");
	} else {
		judge_open_alert(j, w, o, has_news, outgrown);
	}
	j->last = level_of(w);
	j->revision = w->revision;
}

void judge_early_run(struct judge *j, const struct outcome *last, const struct outcome *early)
{
	count(j, EARLY_RUN, true);
	forbid(j, LAW_OF_NEXT_RUN, who_gets_any(early), "would get a message from an earlier run");
	require(j, LAW_OF_NEXT_RUN, !early->reminded, "an earlier run would count a reminder");
	require(j, LAW_OF_NEXT_RUN, early->reaches_nobody == last->reaches_nobody,
		"an earlier run would change whether the alert reaches nobody");
}
