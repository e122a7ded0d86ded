// SPDX-License-Identifier: MIT
/*
 * On-call schedules. Rotas are registered with the other receivers of an organization
 * (receivers.c). This file has the shifts that follow from them, and the changes that people make
 * by themselves: a take-over, its cancellation, and a new address for the calendar.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/explain/json.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "quorate/duration.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <string.h>

#define SHOWN_MS         (28 * DAY_MS)
#define KEPT_MS          (31 * DAY_MS) /* take-overs that ended longer ago are forgotten */
#define TAKE_OVER_MAX_MS (366 * DAY_MS)

/* ---- somebody takes over */

struct take_over {
	char *who;
	int64_t from_wall_ms, to_wall_ms, for_ms;
};

#define OF(member) offsetof(struct take_over, member)
// clang-format off
static const struct field take_over_fields[] = {
	{.name = "who", .type = FIELD_STRING, .refers = "member", .offset = OF(who), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
		.doc = "The channel or group that is on call instead."},
	{.name = "from", .type = FIELD_TIME, .offset = OF(from_wall_ms), .doc = "When this begins; the default is now."},
	{.name = "to", .type = FIELD_TIME, .offset = OF(to_wall_ms), .doc = "When it ends."},
	{.name = "for", .type = FIELD_DURATION, .offset = OF(for_ms), .min = 60000, .max = TAKE_OVER_MAX_MS,
		.doc = "Or how long it lasts."},
};
const struct schema take_over_schema = {.name = "take_over", .fields = take_over_fields, .n_fields = ARRAY_LEN(take_over_fields),
	.size_bytes = sizeof(struct take_over)};
// clang-format on

/* ---- finding */

struct found {
	const struct receivers *receivers;
	const struct rota *rota;
};

/* The rota that the address names: ORGANIZATION/NAME, or one of the caller's own organization.
 * False after answering 404. */
static bool find_rota(struct api_request *r, struct found *out)
{
	const char *name = r->params[0], *slash = strchr(name, '/'), *scope = caller_scope(r);
	char *owner = slash                  ? mem_strndup(name, (size_t)(slash - name))
		      : scope_is_wide(scope) ? mem_strdup(ORGANIZATION_DEFAULT)
					     : mem_strdup(scope);
	*out = (struct found){NULL, NULL};
	if (registry_owns(scope, owner))
		out->receivers = registry_receivers(r->coordinator->registry, owner);
	if (out->receivers)
		out->rota = rota_find(out->receivers, slash ? slash + 1 : name);
	free(owner);
	if (!out->rota)
		reply_not_found(r, "rota");
	return out->rota != NULL;
}

/* ---- showing */

static json_t *shift_json(const struct rota_shift *s)
{
	return json_pack("{s:s, s:o, s:o}", "who", s->who, "from", json_time(s->from_wall_ms), "to",
		json_time(s->to_wall_ms));
}

static json_t *rota_json(const struct found *f)
{
	const char *zone = rota_zone(f->rota, f->receivers);
	struct rota_shift now = rota_at(f->rota, zone, clock_wall_ms()),
			  next = rota_at(f->rota, zone, now.to_wall_ms);
	json_t *out = schema_encode(&rota_schema, SCHEMA_FULL, f->rota);
	json_object_set_new(out, "zone", json_string(zone));
	json_object_set_new(out, "organization", json_string(f->receivers->organization));
	json_object_set_new(out, "on_call", shift_json(&now));
	json_object_set_new(out, "next", shift_json(&next));
	return out;
}

static void handle_rotas_list(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	json_t *items = json_array();
	for (const struct receivers *rc = NULL; (rc = registry_next_receivers(registry, rc));) {
		if (!registry_owns(caller_scope(r), rc->organization))
			continue;
		const struct receivers *zoned = registry_receivers(registry, rc->organization);
		for (size_t i = 0; i < rc->rotas.n; i++) {
			const struct found f = {zoned, (const struct rota *)rc->rotas.item + i};
			json_array_append_new(items, rota_json(&f));
		}
	}
	reply_list(r, items, NULL);
}

/* With its turns between ?from and ?to. */
static void handle_rota_get(struct api_request *r)
{
	int64_t from_wall_ms, to_wall_ms, limit;
	struct found f;
	if (!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_time(r, "from", clock_wall_ms(), &from_wall_ms) ||
		!query_time(r, "to", from_wall_ms + SHOWN_MS, &to_wall_ms) || !find_rota(r, &f))
		return;
	const char *zone = rota_zone(f.rota, f.receivers);
	json_t *out = rota_json(&f), *shifts = json_array();
	for (int64_t at_ms = from_wall_ms;
		at_ms < to_wall_ms && json_array_size(shifts) < (size_t)limit;) {
		struct rota_shift s = rota_at(f.rota, zone, at_ms);
		json_array_append_new(shifts, shift_json(&s));
		at_ms = s.to_wall_ms;
	}
	json_object_set_new(out, "shifts", shifts);
	api_reply_json(r, 200, out);
}

/* ---- changing */

/* When T ends; -1 after a problem. */
static int64_t end_of(const struct take_over *t, int64_t from_wall_ms, struct problems *p)
{
	int64_t to_wall_ms = t->for_ms != UNSET ? from_wall_ms + t->for_ms : t->to_wall_ms;
	if ((t->for_ms == UNSET) == (t->to_wall_ms == UNSET))
		problems_add(p, "to", "accepted: either to or for");
	else if (to_wall_ms <= from_wall_ms)
		problems_add(p, "to", "must be later than 'from'");
	else if (to_wall_ms <= clock_wall_ms())
		problems_add(p, "to", "is in the past; accepted: a future time");
	else
		return to_wall_ms;
	return -1;
}

static void taken_over_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct api_request *r = arg;
	struct found f;
	if (error != STORE_OK)
		reply_store_error(r);
	else if (find_rota(r, &f))
		api_reply_json(r, 200, rota_json(&f));
}

/* LIST without the take-overs that ended long ago. Other exceptions are part of the rota's
 * definition, which a file may hold. */
static void forget_old(json_t *list)
{
	int64_t before_wall_ms = clock_wall_ms() - KEPT_MS, to_wall_ms;
	for (size_t i = json_array_size(list); i-- > 0;) {
		const json_t *one = json_array_get(list, i);
		const char *to = json_string_value(json_object_get(one, "to"));
		if (json_object_get(one, "id") && to && time_parse(to, &to_wall_ms) == 0 &&
			to_wall_ms < before_wall_ms)
			json_array_remove(list, i);
	}
}

/* The document of the organization, to be changed; a new reference. *EXCEPTIONS is the list of the
 * rota in it. */
static json_t *editable(const struct found *f, json_t **exceptions)
{
	json_t *document = schema_encode(&receivers_schema, SCHEMA_FULL, f->receivers);
	size_t number = (size_t)(f->rota - (const struct rota *)f->receivers->rotas.item);
	json_t *rota = json_array_get(json_object_get(document, "rotas"), number);

	*exceptions = member_or_add(rota, "exceptions", json_array);
	json_object_del(document, "id");
	json_object_del(document, "organization");
	return document;
}

static void add_exception(
	struct api_request *r, const struct found *f, const struct take_over *t, struct problems *p)
{
	int64_t from_wall_ms = t->from_wall_ms == UNSET ? clock_wall_ms() : t->from_wall_ms,
		to_wall_ms = end_of(t, from_wall_ms, p);
	if (p->total)
		return;
	const struct id id = id_new();
	json_t *list, *document = editable(f, &list);
	forget_old(list);
	json_array_append_new(list,
		json_pack("{s:s, s:o, s:o, s:o}", "who", t->who, "from", json_time(from_wall_ms),
			"to", json_time(to_wall_ms), "id", json_id(&id)));
	(void)registry_set_receivers_as(r->coordinator->registry, caller_scope(r),
		f->receivers->organization, document, false, p, taken_over_cb, r);
	json_decref(document);
}

static void handle_rota_take_over(struct api_request *r)
{
	struct problems problems = {0};
	struct take_over t;
	struct found f;
	if (!find_rota(r, &f))
		return;
	if (schema_decode(&take_over_schema, SCHEMA_STRICT, r->body, &t, &problems) == 0)
		add_exception(r, &f, &t, &problems);
	if (problems.total)
		reply_invalid(r, &problems);
	schema_clear(&take_over_schema, &t);
}

/* The take-over with the id TEXT; NULL: there is none, or it has ended. */
static const struct rota_exception *find_take_over(
	const struct rota *rota, const char *text, int64_t wall_ms)
{
	const struct rota_exception *e = rota->exceptions.item;
	struct id id;
	if (id_parse(text, &id) == -1 || id_is_zero(&id))
		return NULL;
	for (size_t i = 0; i < rota->exceptions.n; i++)
		if (id_equal(&e[i].id, &id) && e[i].to_wall_ms > wall_ms)
			return &e[i];
	return NULL;
}

/* A running take-over ends now instead of being removed, so the calendar still shows who was on
 * call. */
static void handle_rota_cancel(struct api_request *r)
{
	int64_t now_wall_ms = clock_wall_ms();
	struct problems problems = {0};
	struct found f;
	if (!find_rota(r, &f))
		return;
	const struct rota_exception *e = find_take_over(f.rota, r->params[1], now_wall_ms);
	if (!e) {
		api_refuse(r, 404, "not-found",
			"the rota has no current or future override with this id");
		return;
	}
	size_t number = (size_t)(e - (const struct rota_exception *)f.rota->exceptions.item);
	json_t *list, *document = editable(&f, &list);
	if (e->from_wall_ms < now_wall_ms)
		json_object_set_new(json_array_get(list, number), "to", json_time(now_wall_ms));
	else
		json_array_remove(list, number);
	if (registry_set_receivers_as(r->coordinator->registry, caller_scope(r),
		    f.receivers->organization, document, false, &problems, taken_over_cb, r) == -1)
		reply_invalid(r, &problems);
	json_decref(document);
}

/* ---- the calendar */

static void feed_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	const char *secret = r->context;
	if (error != STORE_OK)
		reply_not_stored(r);
	else
		api_reply_json(r, 201,
			json_pack("{s:o}", "url",
				json_sprintf(
					"%s/calendar/%s.ics", r->coordinator->conf.url, secret)));
}

/* The address that the rota had before ends. */
static void handle_rota_feed(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct found f;
	if (!find_rota(r, &f))
		return;
	json_t *details = json_pack(
		"{s:s, s:s}", "organization", f.receivers->organization, "rota", f.rota->name);
	const struct secret_url_use use = {"calendar", details, UNSET, f.receivers->organization};
	struct store_batch *b = store_batch_new(c->store);
	char *secret = api_keep_secret(r, LINK_SECRET_SIZE);
	secret_urls_remove(c->links, b, "calendar", details);
	if (secret_urls_add(c->links, b, &use, secret)) {
		/* Only this batch removes the former link from the store. */
		store_submit(c->store, b, STORE_EVENTUALLY, feed_cb, r);
	} else {
		store_batch_free(b);
		api_refuse(r, 503, "links", "there are too many links now; try again later");
	}
	json_decref(details);
}

static const struct route routes[] = {
	{"GET", API_V1 "/rotas", "listRotas", ROLE_VIEWER, handle_rotas_list,
		.by_organization = true, .gives = "[rota]",
		.summary = "The rotas of organizations, and who is on call now."},
	{"GET", API_V1 "/rotas/{rota}", "getRota", ROLE_VIEWER, handle_rota_get,
		.by_organization = true, .query = "from to limit", .gives = "rota",
		.summary = "One rota (on-call schedule), with its next shifts."},
	{"POST", API_V1 "/rotas/{rota}/exceptions", "takeOverRota", ROLE_RESPONDER,
		handle_rota_take_over, .by_organization = true, .takes = "take_over",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "rota", .statuses = "422 503",
		.summary = "Adds an on-call override."},
	{"DELETE", API_V1 "/rotas/{rota}/exceptions/{exception}", "cancelTakeOver", ROLE_RESPONDER,
		handle_rota_cancel, .by_organization = true, .gives = "rota", .statuses = "422 503",
		.summary = "Cancels an override. One that is in effect ends now."},
	{"POST", API_V1 "/rotas/{rota}/feed", "createRotaFeed", ROLE_EDITOR, handle_rota_feed,
		.by_organization = true, .gives = "rota_feed", .status = 201, .statuses = "503",
		.summary =
			"Creates the URL of a rota's calendar feed, and revokes the previous one."},
	{0},
};
const struct api_resource rotas_resource = {"channels", routes};
