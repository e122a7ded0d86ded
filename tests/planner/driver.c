// SPDX-License-Identifier: MIT
#include "tests/planner/driver.h"

#include "proto/base/mem.h"

#define NAME_SIZE 16

/* The routing, and all that it points to. Each change replaces it, so ASan finds stale pointers. */
struct input {
	int revision;
	struct planner_routing routing;
	size_t place[TARGETS]; /* of each target in `targets` */
	struct planner_target targets[TARGETS];
	char names[CHANNELS][RENAMES_MAX + 1][NAME_SIZE];
	char *formerly[CHANNELS][RENAMES_MAX];
	size_t members[GROUPS][TARGETS];
	struct planner_span shifts[ROTAS][MINUTES];
	struct planner_route routes[ROUTES];
	struct route_parts {
		char name[NAME_SIZE];
		char *services[SERVICES];
		struct pair labels[LABELS];
		struct planner_span hours[MINUTES];
		struct planner_step steps[STEPS];
		size_t to[STEPS][TARGETS];
	} parts[ROUTES];
};

/* A history with its arrays and texts. A mutant may take each name of a channel for a recipient. */
#define RECIPIENTS_MAX (CHANNELS * (RENAMES_MAX + 1) + TARGETS)
struct memory {
	struct planner_history history;
	struct planner_recipient recipients[RECIPIENTS_MAX];
	struct planner_clock clocks[2 * ROUTES];
	char channels[RECIPIENTS_MAX][NAME_SIZE], routes[2 * ROUTES][NAME_SIZE];
};

struct driver {
	planner_fn *planner;
	struct input *input;
	struct memory *memory;
};

/* ---- the input */

static struct strings list_services(unsigned set, char *room[SERVICES])
{
	static char names[SERVICES][NAME_SIZE] = {"shop", "wiki"};
	struct strings out = {room, 0};

	for (int i = 0; i < SERVICES; i++)
		if (set & BIT(i))
			room[out.n++] = names[i];
	return out;
}

/* The labels of SET have the value "yes". Of the others, those of NEGATED have the value "no". */
static struct pairs list_labels(unsigned set, unsigned negated, struct pair room[LABELS])
{
	static char names[LABELS][NAME_SIZE] = {"gold", "public"}, yes[] = "yes", no[] = "no";
	struct pairs out = {room, 0};

	for (int i = 0; i < LABELS; i++)
		if ((set | negated) & BIT(i))
			room[out.n++] = (struct pair){names[i], set & BIT(i) ? yes : no, NULL};
	return out;
}

static struct strings list_reasons(enum selection selection)
{
	static char dns[] = "dns.*", dns_timeout[] = "dns.timeout", tcp_timeout[] = "tcp.timeout";
	static char *patterns[] = {dns, dns_timeout, tcp_timeout};

	if (selection == SELECTS_TIMEOUTS)
		return (struct strings){patterns + 1, 2};
	return (struct strings){patterns, selection == SELECTS_DNS_CLASS};
}

static bool exists(const struct world *w, int target)
{
	return target != NOBODY && (target >= CHANNELS || !w->channels[target].removed);
}

static struct planner_indexes list_targets(
	const struct input *in, const struct world *w, unsigned set, size_t room[TARGETS])
{
	size_t n = 0;

	for (int i = 0; i < TARGETS; i++)
		if (set & BIT(i) && exists(w, i))
			room[n++] = in->place[i];
	return (struct planner_indexes){room, n};
}

/* Appends MINUTE to the N spans of ROOM, and returns their new number. */
static size_t add_minute(struct planner_span *room, size_t n, int minute, size_t target)
{
	int64_t from_wall_ms = ORIGIN_WALL_MS + minute * MINUTE_MS;

	if (n == 0 || room[n - 1].to_wall_ms != from_wall_ms || room[n - 1].target != target)
		room[n++] = (struct planner_span){.from_wall_ms = from_wall_ms, .target = target};
	room[n - 1].to_wall_ms = from_wall_ms + MINUTE_MS;
	return n;
}

static struct planner_target make_channel(struct input *in, const struct world *w, int i)
{
	const struct world_channel *channel = &w->channels[i];

	for (int k = 0; k <= channel->renames; k++)
		snprintf(in->names[i][k], NAME_SIZE, "%c-%c", '0' + i, 'a' + k);
	for (int k = 0; k < channel->renames; k++)
		in->formerly[i][k] = in->names[i][k];
	return (struct planner_target){.type = TARGET_CHANNEL,
		.name = in->names[i][channel->renames],
		.formerly = {in->formerly[i], (size_t)channel->renames},
		.ignored_kinds = channel->ignored_kinds,
		.unrouted = channel->unrouted,
		.waits = channel->waits};
}

static struct planner_target make_target(struct input *in, const struct world *w, int i)
{
	int rota = i - FIRST_ROTA, group = i - FIRST_GROUP;
	size_t n = 0;

	if (i < FIRST_GROUP)
		return make_channel(in, w, i);
	if (i < FIRST_ROTA)
		return (struct planner_target){.type = TARGET_GROUP,
			.name = "group",
			.members = list_targets(in, w, w->groups[group], in->members[group])};
	for (int minute = 0; minute < MINUTES; minute++) {
		int who = w->on_call[rota][minute];
		if (exists(w, who))
			n = add_minute(in->shifts[rota], n, minute, in->place[who]);
	}
	return (struct planner_target){
		.type = TARGET_ROTA, .name = "rota", .shifts = {in->shifts[rota], n}};
}

static void add_route(struct input *in, const struct world *w, const struct world_route *route)
{
	struct route_parts *parts = &in->parts[in->routing.n_routes];
	size_t n_hours = 0;

	snprintf(parts->name, NAME_SIZE, "%d", route->name);
	for (int minute = 0; minute < MINUTES && route->has_hours; minute++)
		if (route->hours[minute])
			n_hours = add_minute(parts->hours, n_hours, minute, 0);
	for (int i = 0; i < route->n_steps; i++)
		parts->steps[i] = (struct planner_step){route->steps[i].delay_ms,
			list_targets(in, w, route->steps[i].to, parts->to[i])};
	in->routes[in->routing.n_routes++] = (struct planner_route){.name = parts->name,
		.fallback = route->fallback,
		.kinds = route->kinds,
		.severities = route->severities,
		.services = list_services(route->services, parts->services),
		.labels = list_labels(route->labels, 0, parts->labels),
		.reasons = list_reasons(route->reasons),
		.has_hours = route->has_hours,
		.hours = {parts->hours, n_hours},
		.steps = parts->steps,
		.n_steps = (size_t)route->n_steps,
		.recoveries = route->recoveries,
		.reminders = route->reminders};
}

static struct input *input_new(const struct world *w)
{
	struct input *in = mem_array(1, sizeof(*in));

	in->revision = w->revision;
	in->routing = (struct planner_routing){.targets = in->targets,
		.routes = in->routes,
		.regional_delay_ms = w->regional_delay_ms};
	/* The order of the targets differs in each revision, since it must not matter. */
	for (int k = 0; k < TARGETS; k++)
		if (exists(w, (k + w->revision) % TARGETS))
			in->place[(k + w->revision) % TARGETS] = in->routing.n_targets++;
	for (int i = 0; i < TARGETS; i++)
		if (exists(w, i))
			in->targets[in->place[i]] = make_target(in, w, i);
	for (int i = 0; i < ROUTES; i++)
		if (w->routes[i].name)
			add_route(in, w, &w->routes[i]);
	return in;
}

/* ---- the history */

/* A copy of FROM that owns its texts. The planner does not read the route of a recipient. */
static struct memory *memory_new(const struct planner_history *from)
{
	struct memory *m = mem_array(1, sizeof(*m));

	m->history = *from;
	m->history.recipients = m->recipients;
	m->history.clocks = m->clocks;
	for (size_t i = 0; i < from->n_recipients; i++) {
		m->recipients[i] = from->recipients[i];
		m->recipients[i].channel = strcpy(m->channels[i], from->recipients[i].channel);
		m->recipients[i].route = NULL;
	}
	for (size_t i = 0; i < from->n_clocks; i++) {
		m->clocks[i] = from->clocks[i];
		m->clocks[i].route = strcpy(m->routes[i], from->clocks[i].route);
	}
	return m;
}

void driver_restart(struct driver *d)
{
	struct planner_history *h = &d->memory->history;
	size_t kept = 0;

	for (size_t i = 0; i < h->n_recipients; i++) {
		const struct planner_recipient one = h->recipients[i];
		if (one.notified)
			h->recipients[kept++] = (struct planner_recipient){.channel = one.channel,
				.notified = true,
				.at_wall_ms = one.at_wall_ms,
				.recoveries = one.recoveries,
				.reminders = one.reminders,
				.customer_links = one.customer_links};
	}
	h->n_recipients = kept;
	free(d->input);
	d->input = NULL;
}

/* ---- runs */

static struct outcome observe(const struct planner_history *h, const struct planner_result *result)
{
	struct outcome out = {.lapsed = result->lapsed,
		.restored = result->restored,
		.announces_lapse = result->caught_up_lapse,
		.reminded = result->reminded,
		.reaches_nobody = result->reaches_nobody,
		.next_wall_ms = result->next_wall_ms};

	for (size_t i = 0; i < h->n_recipients; i++) {
		int channel = h->recipients[i].channel[0] - '0';
		if (h->recipients[i].due == MESSAGE_NONE)
			continue;
		if (out.message[channel] != MESSAGE_NONE)
			out.twice |= BIT(channel);
		out.message[channel] = h->recipients[i].due;
		out.on_duty |= h->recipients[i].on_duty ? BIT(channel) : 0;
	}
	return out;
}

static struct outcome run(struct driver *d, const struct world *w, struct planner_history *h,
	bool has_news, int64_t wall_ms)
{
	static const char *const codes[CODE_COUNT] = {
		NULL, "dns.timeout", "dns.refused", "tcp.timeout"};
	char *services[SERVICES];
	struct pair labels[LABELS];
	struct planner_mark marks[TARGETS];
	struct planner_alert alert = {.state = w->state,
		.kind = w->kind,
		.severity = w->severity,
		.reason = codes[w->reason],
		.services = list_services(w->services, services),
		.labels = list_labels(w->labels, BIT(0), labels),
		.outage = {.phase = w->down ? OUTAGE_DOWN : OUTAGE_NONE,
			.severity = w->down ? SEVERITY_CRITICAL : SEVERITY_NONE,
			/* Routes select by this reason too, and the world has only one. */
			.reason = w->down ? codes[w->reason] : NULL,
			.unconfirmed = w->unconfirmed,
			.in_maintenance = w->in_maintenance,
			.muted = w->muted,
			.parent_handled = w->parent_handled},
		.by_person = w->by_person,
		.remind_ms = w->remind_ms,
		.has_news = has_news};

	for (int i = 0; i < CAUSES; i++) {
		alert.causes.handled += w->causes[i] == CAUSE_HANDLED;
		alert.causes.unhandled += w->causes[i] == CAUSE_UNHANDLED;
	}
	if (!d->input || d->input->revision != w->revision) {
		free(d->input);
		d->input = input_new(w);
	}
	memset(marks, 1, sizeof(marks));
	struct planner_result result = d->planner(&alert, &d->input->routing, h, marks, wall_ms);
	return observe(h, &result);
}

struct outcome driver_run(struct driver *d, const struct world *w, bool has_news)
{
	struct memory *old = d->memory;
	struct outcome out = run(d, w, &old->history, has_news, w->now_wall_ms);

	d->memory = memory_new(&old->history);
	free(old);
	return out;
}

struct outcome driver_try(struct driver *d, const struct world *w, int64_t wall_ms)
{
	struct memory *copy = memory_new(&d->memory->history);
	struct outcome out = run(d, w, &copy->history, false, wall_ms);

	free(copy);
	return out;
}

struct driver *driver_new(planner_fn *planner)
{
	struct driver *d = mem_array(1, sizeof(*d));

	d->planner = planner;
	d->memory = memory_new(&(struct planner_history){0});
	return d;
}

void driver_free(struct driver *d)
{
	free(d->input);
	free(d->memory);
	free(d);
}
