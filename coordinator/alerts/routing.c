// SPDX-License-Identifier: MIT
#include "coordinator/alerts/routing.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/notify/channel.h"
#include "coordinator/registry/names/names.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/on_call/rota_ways.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* A routing with all the memory that it points to. */
struct translation {
	struct planner_routing routing; /* must be first: routing_free() casts it */
	struct planner_target *targets;
	struct planner_route *routes;
	void **blocks; /* allocations that routing_free() releases */
	size_t n_blocks;
	/* The remaining fields are used only while the routing is built. */
	const struct notify *notify;
	const struct receivers *receivers;
	const char *owner; /* the organization that owns `receivers` */
	/* While a provider's receivers are added: the set of names to translate. Otherwise NULL. */
	json_t *wanted;
	json_t *indexes;                  /* maps a name to its index in `targets` */
	int64_t from_wall_ms, to_wall_ms; /* the range in which hours and shifts are expanded */
};

/* Registers BLOCK to be freed with the routing, and returns it. */
static void *pool_add(struct translation *t, void *block)
{
	if ((t->n_blocks & (t->n_blocks - 1)) == 0)
		t->blocks = mem_resize(t->blocks, 2 * t->n_blocks + 1, sizeof(*t->blocks));
	t->blocks[t->n_blocks++] = block;
	return block;
}

static void *pool_array(struct translation *t, size_t n, size_t size_bytes)
{
	return pool_add(t, mem_array(n + 1, size_bytes));
}

/* ---- names */

/* The planner compares bytes, so equivalent spellings of a name are normalized. */
static char *normalized_name(const char *name)
{
	char *form = name_form(name);

	return form ? form : mem_strdup(name);
}

static struct strings normalized_strings(const struct strings *list)
{
	struct strings out = {mem_array(list->n + 1, sizeof(*out.item)), list->n};

	for (size_t i = 0; i < list->n; i++)
		out.item[i] = normalized_name(list->item[i]);
	return out;
}

static struct pairs normalized_pairs(const struct pairs *list)
{
	struct pairs out = {mem_array(list->n + 1, sizeof(*out.item)), list->n};

	for (size_t i = 0; i < list->n; i++) {
		out.item[i].name = mem_strdup(list->item[i].name);
		out.item[i].value = normalized_name(list->item[i].value);
	}
	return out;
}

static struct strings pool_add_strings(struct translation *t, struct strings list)
{
	for (size_t i = 0; i < list.n; i++)
		pool_add(t, list.item[i]);
	pool_add(t, list.item);
	return list;
}

static struct pairs pool_add_pairs(struct translation *t, struct pairs list)
{
	for (size_t i = 0; i < list.n; i++) {
		pool_add(t, list.item[i].name);
		pool_add(t, list.item[i].value);
	}
	pool_add(t, list.item);
	return list;
}

static unsigned bit_of(const char *const *names, const char *name)
{
	return 1U << name_index(names, name, 31); /* an unknown name matches no alert */
}

static unsigned bits_of(const char *const *names, const struct strings *list)
{
	unsigned bits = 0;

	for (size_t i = 0; i < list->n; i++)
		bits |= bit_of(names, list->item[i]);
	return bits;
}

static bool find_target(const struct translation *t, const char *name, size_t *index)
{
	const json_t *found = json_object_get(t->indexes, name);

	*index = (size_t)json_integer_value(found);
	return found != NULL;
}

static bool is_wanted(const struct translation *t, const char *name)
{
	return !t->wanted || json_object_get(t->wanted, name);
}

static struct planner_indexes indexes_of(struct translation *t, const struct strings *names)
{
	size_t *item = pool_array(t, names->n, sizeof(*item)), n = 0;

	for (size_t i = 0; i < names->n; i++)
		n += find_target(t, names->item[i], &item[n]);
	return (struct planner_indexes){item, n};
}

/* ---- periods */

static struct planner_spans hours_of(struct translation *t, const struct alert_route *route)
{
	const struct recurrence hours = {.every = route->every,
		.minute = route->at ? recurrence_minute(route->at) : 0,
		.for_ms = route->for_ms,
		.zone = receivers_zone(t->receivers, route->zone),
		.from_wall_ms = -1,
		.to_wall_ms = -1};
	struct planner_span *item = NULL;
	struct window w = {.to_wall_ms = t->from_wall_ms};
	size_t n = 0;

	while (w.to_wall_ms <= t->to_wall_ms && recurrence_window(&hours, w.to_wall_ms, &w)) {
		if (n == 0 || w.from_wall_ms > item[n - 1].to_wall_ms) {
			item = mem_resize(item, n + 1, sizeof(*item));
			item[n++] = (struct planner_span){.from_wall_ms = w.from_wall_ms};
		}
		item[n - 1].to_wall_ms = w.to_wall_ms;
	}
	return (struct planner_spans){pool_add(t, item), n};
}

static bool find_rota_member(
	struct translation *t, const char *who, const struct way *way, size_t *index);

/* Expands ROTA into shifts. WAY, if not NULL, selects one contact method, such as SMS. */
static struct planner_spans shifts_of(
	struct translation *t, const struct rota *rota, const struct way *way)
{
	struct planner_span *item = NULL;
	size_t n = 0;

	for (int64_t at_wall_ms = t->from_wall_ms; at_wall_ms <= t->to_wall_ms;) {
		struct rota_shift s = rota_at(rota, rota_zone(rota, t->receivers), at_wall_ms);
		item = mem_resize(item, n + 1, sizeof(*item));
		item[n] = (struct planner_span){.from_wall_ms = n > 0 ? at_wall_ms : s.from_wall_ms,
			.to_wall_ms = s.to_wall_ms};
		n += find_rota_member(t, s.who, way, &item[n].target);
		at_wall_ms = s.to_wall_ms;
	}
	return (struct planner_spans){pool_add(t, item), n};
}

static int64_t longest_delay_ms(const struct receivers *rc)
{
	const struct alert_route *routes = rc->routes.item;
	int64_t longest_ms = 0;

	for (size_t i = 0; i < rc->routes.n; i++) {
		const struct route_step *then = routes[i].then.item;
		int64_t delay_ms = routes[i].after_ms;
		for (size_t k = 0; k < routes[i].then.n; k++)
			delay_ms += then[k].after_ms;
		if (delay_ms > longest_ms)
			longest_ms = delay_ms;
	}
	return longest_ms;
}

/* ---- targets */

/* Takes ownership of NAME. The returned pointer is valid until the next call. */
static struct planner_target *add_target(
	struct translation *t, enum planner_target_type type, char *name)
{
	size_t n = t->routing.n_targets++;

	t->targets = mem_resize(t->targets, n + 1, sizeof(*t->targets));
	t->targets[n] = (struct planner_target){
		.type = type, .name = pool_add(t, name), .foreign = t->wanted != NULL};
	t->routing.targets = t->targets;
	return &t->targets[n];
}

static void set_channel_traits(const struct translation *t, struct planner_target *channel,
	const struct channel_type *type, unsigned named_kinds)
{
	enum planner_reach reach = type ? type->reach : REACH_PROGRAM;

	channel->reach = reach;
	channel->is_pager = reach == REACH_WAKES && type->is_pager;
	channel->named_kinds = named_kinds;
	channel->waits = reach != REACH_PROGRAM && !(named_kinds & 1U << ALERT_REGIONAL);
	channel->address = t->notify ? notify_address(t->notify, channel->name) : 0;
}

static void add_operator_channel(void *arg, const struct channel_conf *conf, unsigned ignored_kinds)
{
	struct translation *t = arg;
	struct planner_target *target = add_target(t, TARGET_CHANNEL, mem_strdup(conf->name));
	char **formerly = pool_array(t, conf->formerly.n, sizeof(*formerly));

	for (size_t i = 0; i < conf->formerly.n; i++)
		formerly[i] = pool_add(t, mem_strdup(conf->formerly.item[i]));
	target->formerly = (struct strings){formerly, conf->formerly.n};
	target->ignored_kinds = ignored_kinds;
	target->unrouted = true;
	set_channel_traits(t, target, conf->to.schema ? channel_type_of(conf) : NULL,
		bits_of(alert_kind_names, &conf->kinds));
}

/* A list in a channel's configuration may be written as a single string. */
static size_t count_strings(const json_t *list)
{
	return json_is_string(list) ? 1 : json_array_size(list);
}

static const char *string_at(const json_t *list, size_t i)
{
	const char *text = json_string_value(json_is_string(list) ? list : json_array_get(list, i));

	return text ? text : "";
}

static unsigned named_kinds_of(const json_t *channel)
{
	const json_t *kinds = json_object_get(channel, "kinds");
	unsigned named = 0;

	for (size_t i = 0; i < count_strings(kinds); i++)
		named |= bit_of(alert_kind_names, string_at(kinds, i));
	return named;
}

static bool is_for_customer(const json_t *channel)
{
	return member_is_true(channel, "customer") ||
	       strcmp(member_text_or_empty(channel, "audience"), "customer") == 0;
}

static unsigned ignored_kinds_of(const json_t *channel)
{
	unsigned named = named_kinds_of(channel), accepted = named ? named : ~0U;

	if (is_for_customer(channel))
		accepted &= ~(1U << ALERT_PROBE);
	return ~accepted;
}

static struct planner_target *add_indexed_target(
	struct translation *t, enum planner_target_type type, const char *name, char *display_name)
{
	json_object_set_new(t->indexes, name, json_integer((json_int_t)t->routing.n_targets));
	return add_target(t, type, display_name);
}

static void add_channel(struct translation *t, const json_t *channel)
{
	const char *name = member_text_or_empty(channel, "name");
	const json_t *names = json_object_get(channel, "formerly");
	struct planner_target *target =
		add_indexed_target(t, TARGET_CHANNEL, name, mem_printf("%s/%s", t->owner, name));
	char **formerly = pool_array(t, count_strings(names), sizeof(*formerly));

	for (size_t i = 0; i < count_strings(names); i++)
		formerly[i] = pool_add(t, mem_printf("%s/%s", t->owner, string_at(names, i)));
	target->formerly = (struct strings){formerly, count_strings(names)};
	target->ignored_kinds = ignored_kinds_of(channel);
	if (member_is_true(channel, "customer"))
		target->optional_kinds = 1U << ALERT_OBJECTIVE & ~named_kinds_of(channel);
	set_channel_traits(t, target, channel_type_written(channel), named_kinds_of(channel));
	target->is_last_resort =
		!target->foreign && target->reach != REACH_PROGRAM && !is_for_customer(channel);
}

/*
 * Finds the target for WHO, a member of a rota. With a contact method WAY, the target is a group of
 * WHO's channels of that type, which is created on first use.
 */
static bool find_rota_member(
	struct translation *t, const char *who, const struct way *way, size_t *index)
{
	if (!way)
		return find_target(t, who, index);
	char *key = pool_add(t, mem_printf("%s/%s", who, way->type)); /* no name has a slash */
	if (find_target(t, key, index))
		return true;
	json_t *names = rota_way_recipients(t->receivers, who, way), *value;
	size_t *item = pool_array(t, json_object_size(names), sizeof(*item)), n = 0;
	const char *name;

	json_object_foreach (names, name, value)
		n += find_target(t, name, &item[n]);
	json_decref(names);
	add_indexed_target(t, TARGET_GROUP, key, mem_strdup(who))->members =
		(struct planner_indexes){item, n};
	return find_target(t, key, index);
}

/* NAME refers to ROTA as a whole, or to its contact method WAY. */
static void add_rota(
	struct translation *t, const char *name, const struct rota *rota, const struct way *way)
{
	const struct planner_spans shifts = shifts_of(t, rota, way);

	add_indexed_target(t, TARGET_ROTA, name, mem_strdup(rota->name))->shifts = shifts;
}

/* Whether CHANNEL, one of PERSON's channels, reaches nobody else. A chat may be shared. */
static bool is_personal(const struct planner_target *channel, const struct receiver_person *person)
{
	const char *slash = strchr(channel->name, '/');

	return channel->reach >= REACH_BOTH || (slash && way_of(slash + 1, person->name));
}

/* Only a route may wake a person, or a member of a rota. */
static void spare_from_last_resort(struct translation *t, size_t index, bool *seen)
{
	struct planner_target *target = &t->targets[index];

	if (seen[index])
		return;
	seen[index] = true;
	if (target->reach == REACH_WAKES)
		target->is_last_resort = false;
	for (size_t i = 0; i < target->members.n; i++)
		spare_from_last_resort(t, target->members.item[i], seen);
}

static void spare_people_and_rotas(struct translation *t)
{
	const struct receivers *rc = t->receivers;
	const struct receiver_person *people = rc->people.item;
	const struct rota *rotas = rc->rotas.item;
	bool *seen = pool_array(t, t->routing.n_targets, sizeof(*seen));
	size_t index;

	for (size_t i = 0; i < rc->people.n; i++)
		if (find_target(t, people[i].name, &index))
			spare_from_last_resort(t, index, seen);
	for (size_t i = 0; i < rc->rotas.n; i++)
		for (size_t k = 0; k < rotas[i].members.n; k++)
			if (find_target(t, rotas[i].members.item[k], &index))
				spare_from_last_resort(t, index, seen);
}

static void mark_routed(struct translation *t)
{
	const struct alert_route *routes = t->receivers->routes.item;
	json_t *names = json_object(), *value;
	const char *name;
	size_t index;

	for (size_t i = 0; i < t->receivers->routes.n; i++)
		route_add_names(&routes[i], t->receivers, names);
	json_object_foreach (names, name, value)
		if (find_target(t, name, &index))
			t->targets[index].is_routed = true;
	json_decref(names);
}

static void add_targets(struct translation *t)
{
	const struct receivers *rc = t->receivers;
	const struct channel_group *groups = rc->groups.item;
	const struct rota *rotas = rc->rotas.item;
	const struct receiver_person *people = rc->people.item;
	json_t *channels = receivers_channels(rc);

	for (size_t i = 0; i < json_array_size(channels); i++)
		if (is_wanted(t, member_text_or_empty(json_array_get(channels, i), "name")))
			add_channel(t, json_array_get(channels, i));
	json_decref(channels);
	for (size_t i = 0; i < rc->people.n; i++) {
		const struct strings members = pool_add_strings(t, person_members(&people[i]));
		const struct planner_indexes indexes = indexes_of(t, &members);
		if (t->wanted && indexes.n == 0)
			continue;
		for (size_t k = 0; k < indexes.n; k++)
			if (is_personal(&t->targets[indexes.item[k]], &people[i]))
				t->targets[indexes.item[k]].person = t->routing.n_targets;
		add_indexed_target(t, TARGET_GROUP, people[i].name, mem_strdup(people[i].name))
			->members = indexes;
	}
	for (size_t i = 0; i < rc->groups.n; i++)
		if (is_wanted(t, groups[i].name))
			add_indexed_target(
				t, TARGET_GROUP, groups[i].name, mem_strdup(groups[i].name));
	for (size_t i = 0, index; i < rc->groups.n; i++)
		if (find_target(t, groups[i].name, &index))
			t->targets[index].members = indexes_of(t, &groups[i].members);
	for (size_t i = 0; i < rc->rotas.n; i++)
		if (is_wanted(t, rotas[i].name))
			add_rota(t, rotas[i].name, &rotas[i], NULL);
	spare_people_and_rotas(t);
	if (!t->wanted) /* the provider's channels are no last resort */
		mark_routed(t);
}

/* ---- routes */

static struct planner_wake wake_of(int64_t after_ms)
{
	return (struct planner_wake){after_ms != UNSET, after_ms};
}

/*
 * Resolves NAMES to target indexes. The target for one contact method of a rota is created on first
 * use.
 */
static struct planner_indexes recipients_of(struct translation *t, const struct strings *names)
{
	for (size_t i = 0, index; i < names->n; i++) {
		if (find_target(t, names->item[i], &index))
			continue;
		const struct rota_way found = rota_way_find(t->receivers, names->item[i]);
		if (found.rota)
			add_rota(t, names->item[i], found.rota, found.way);
	}
	return indexes_of(t, names);
}

static const struct planner_step *steps_of(struct translation *t, const struct alert_route *route)
{
	const struct route_step *then = route->then.item;
	struct planner_step *steps = pool_array(t, route->then.n + 1, sizeof(*steps));

	steps[0] = (struct planner_step){route->after_ms, recipients_of(t, &route->to)};
	for (size_t i = 0; i < route->then.n; i++)
		steps[i + 1] = (struct planner_step){
			steps[i].delay_ms + then[i].after_ms, recipients_of(t, &then[i].to)};
	return steps;
}

static struct planner_route route_of(struct translation *t, const struct alert_route *route)
{
	char *name =
		t->wanted ? mem_printf("%s/%s", t->owner, route->name) : mem_strdup(route->name);
	struct planner_route out = {.name = pool_add(t, name),
		.foreign = t->wanted != NULL,
		.fallback = route->fallback,
		.kinds = bits_of(alert_kind_names, &route->kinds),
		.severities = bits_of(severity_names, &route->severities),
		.has_hours = route->every.n > 0,
		.n_steps = route->then.n + 1,
		.wake = wake_of(route->wake_after_ms),
		.recoveries = route->recoveries,
		.reminders = route->reminders,
		.shared_ack = route->shared_ack,
		.customer_links = route->customer_links};

	out.services = pool_add_strings(t, normalized_strings(&route->services));
	out.reasons = pool_add_strings(t, normalized_strings(&route->reasons));
	out.labels = pool_add_pairs(t, normalized_pairs(&route->labels));
	out.steps = steps_of(t, route);
	if (out.has_hours)
		out.hours = hours_of(t, route);
	return out;
}

/*
 * Adds the targets of RC, which belong to OWNER, and those of its routes that select ORGANIZATION.
 */
static void add_receivers(struct translation *t, const struct receivers *rc, const char *owner,
	const char *organization)
{
	const struct alert_route *routes = rc->routes.item;

	t->receivers = rc;
	t->owner = owner;
	t->indexes = json_object();
	t->to_wall_ms = t->from_wall_ms + ROUTING_LIFE_MS + t->routing.regional_delay_ms +
			longest_delay_ms(rc);
	add_targets(t);
	t->routes =
		mem_resize(t->routes, t->routing.n_routes + rc->routes.n + 1, sizeof(*t->routes));
	for (size_t i = 0; i < rc->routes.n; i++)
		if (!routes[i].silent && route_selects(&routes[i], owner, organization))
			t->routes[t->routing.n_routes++] = route_of(t, &routes[i]);
	json_decref(t->indexes);
	t->routing.routes = t->routes;
}

struct planner_routing *routing_new(const struct notify *notify, const char *organization,
	const struct receivers *receivers, struct routing_delays delays, int64_t wall_ms)
{
	struct translation *t = mem_alloc(sizeof(*t));

	t->notify = notify;
	t->from_wall_ms = wall_ms;
	t->routing.regional_delay_ms = delays.regional_ms;
	t->routing.wake_after_ms = delays.wake_after_ms;
	if (notify)
		notify_each_operator_channel(notify, organization, add_operator_channel, t);
	if (receivers)
		add_receivers(t, receivers, organization, organization);
	return &t->routing;
}

/*
 * Only the recipients of the selected routes are added. The planner treats any other channel of the
 * provider as removed, so it gets at most a closing.
 */
void routing_add_provider(
	struct planner_routing *routing, const char *organization, const struct receivers *provider)
{
	struct translation *t = (struct translation *)routing;

	if (!provider)
		return;
	const struct alert_route *routes = provider->routes.item;
	t->wanted = json_object();
	for (size_t i = 0; i < provider->routes.n; i++)
		if (route_selects(&routes[i], ORGANIZATION_DEFAULT, organization))
			route_add_names(&routes[i], provider, t->wanted);
	add_receivers(t, provider, ORGANIZATION_DEFAULT, organization);
	json_decref(t->wanted);
}

void routing_free(struct planner_routing *routing)
{
	struct translation *t = (struct translation *)routing;

	if (!t)
		return;
	for (size_t i = 0; i < t->n_blocks; i++)
		free(t->blocks[i]);
	free(t->blocks);
	free(t->targets);
	free(t->routes);
	free(t);
}

/* ---- the alert */

void routing_set_attributes(
	struct planner_alert *alert, const struct strings *services, const struct pairs *labels)
{
	alert->services = normalized_strings(services);
	alert->labels = normalized_pairs(labels);
}

void routing_set_monitor_attributes(struct planner_alert *alert, const struct monitor *m)
{
	char *service = m->service;

	routing_set_attributes(alert, &(struct strings){&service, service != NULL}, &m->labels);
	alert->wake = wake_of(m->alert.wake_after_ms);
}

void routing_set_silence(struct planner_alert *alert, struct silent_routes silence)
{
	alert->is_silent[0] = silence.own != NULL;
	alert->is_silent[1] = silence.providers != NULL;
}

/* The alert of an objective is about all services that the objective covers. */
void routing_set_document_attributes(struct planner_alert *out, const struct alert *doc)
{
	json_t *list = doc ? json_block_load(&doc->objective.services) : NULL,
	       *object = doc ? json_block_load(&doc->labels) : NULL, *one;
	const char *service = doc ? doc->monitor.service : NULL, *name;
	struct strings services = {mem_array(json_array_size(list) + 1, sizeof(char *)), 0};
	struct pairs labels = {mem_array(json_object_size(object) + 1, sizeof(struct pair)), 0};
	size_t i;

	if (service)
		services.item[services.n++] = (char *)(uintptr_t)service;
	json_array_foreach (list, i, one)
		if (json_is_string(one))
			services.item[services.n++] = (char *)(uintptr_t)json_string_value(one);
	json_object_foreach (object, name, one)
		if (json_is_string(one))
			labels.item[labels.n++] = (struct pair){.name = (char *)(uintptr_t)name,
				.value = (char *)(uintptr_t)json_string_value(one)};
	routing_set_attributes(out, &services, &labels);
	free(services.item);
	free(labels.item);
	json_decref(object);
	json_decref(list);
}

void routing_clear_alert(struct planner_alert *alert)
{
	for (size_t i = 0; i < alert->services.n; i++)
		free(alert->services.item[i]);
	for (size_t i = 0; i < alert->labels.n; i++) {
		free(alert->labels.item[i].name);
		free(alert->labels.item[i].value);
	}
	free(alert->spared.item);
	free(alert->awake.item);
	free(alert->failed_wall_ms);
	free(alert->services.item);
	free(alert->labels.item);
}
