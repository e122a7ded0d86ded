// SPDX-License-Identifier: MIT
/*
 * Shared graphs: created, listed and revoked with a key, and viewed without one. Each view reads
 * the store, so each link has a rate limit, and only a few views of all links are served at a time.
 */
#include "coordinator/api/graph.h"
#include "coordinator/api/objects.h"
#include "coordinator/api/pages/pages.h"

#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/access/shared_graphs.h"
#include "proto/base/clock.h"
#include "proto/base/leaky_bucket.h"
#include "proto/base/rand.h"

#define VIEW_EVERY_MS INT64_C(2000)
#define VIEWS_BURST   30
#define VIEWS_AT_ONCE 4

static size_t views_in_flight;

/* ---- with a key */

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct shared_graph *g = object_stored(r, error, id);
	json_t *out;

	if (!g)
		return;
	out = object_json(r, g, false);
	json_object_set_new(out, "url",
		json_sprintf("%s/shared/%s", r->coordinator->conf.url, (const char *)r->context));
	api_reply_json(r, 201, out);
}

static void handle_create(struct api_request *r)
{
	char *secret = api_keep_secret(r, LINK_SECRET_SIZE);

	rand_hex(secret, LINK_SECRET_BYTES);
	object_put(r,
		&(struct put){
			.type = &shared_graph_type, .in = r->body, .name = secret, .fresh = true},
		created_cb);
}

/* ---- without a key */

static int64_t clamp(int64_t value, int64_t least, int64_t most)
{
	return value < least ? least : value > most ? most : value;
}

static void handle_view(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	struct shared_graph *g = shared_graph_find(registry, r->params[0]);
	int64_t now_ms = clock_wall_ms();
	const struct registered *found = g ? shared_graph_monitor(registry, g, now_ms) : NULL;

	if (!found) {
		api_refuse(r, 404, "not-found",
			"this link is not valid: it was revoked, or it has expired");
		return;
	}
	shared_graph_hide_target(g, &found->m); /* older versions stored the whole URL */
	const int64_t from_ms = g->last_ms == UNSET ? g->from_wall_ms : now_ms - g->last_ms,
		      to_ms = g->last_ms == UNSET ? g->to_wall_ms : now_ms;
	struct graph_query q = {&found->m, from_ms, to_ms, g->title, false, &views_in_flight};

	if (!graph_query_period(r, &q))
		return;
	if (views_in_flight >= VIEWS_AT_ONCE ||
		!leaky_bucket_admit(&g->rested_at_ms, clock_now_ms(), VIEWS_BURST, VIEW_EVERY_MS)) {
		api_set_header(r, "Retry-After", "2");
		api_refuse(r, 429, "too-many",
			"this graph is requested too often; try again in a few seconds");
		return;
	}
	/* Visitors can zoom in, but not leave the period of the link. */
	q.from_wall_ms = clamp(q.from_wall_ms, from_ms, to_ms - GRAPH_MIN_MS);
	q.to_wall_ms = clamp(q.to_wall_ms, q.from_wall_ms + GRAPH_MIN_MS, to_ms);
	graph_reply(r, &q);
}

static void handle_page(struct api_request *r)
{
	api_set_header(r, "X-Robots-Tag", "noindex");
	if (!page_answers(r))
		api_refuse(r, 404, "not-found", "a shared graph is a page for browsers");
}

static bool has_expired(const void *object, int64_t wall_ms)
{
	const struct shared_graph *g = object;

	return g->expires_wall_ms != UNSET && g->expires_wall_ms <= wall_ms;
}

static const struct object_view view = {.type = &shared_graph_type, .has_expired = has_expired};

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/shared-graphs", "listSharedGraphs", ROLE_VIEWER, object_list, .by_organization = true,
		.gives = "[shared_graph]", .view = &view, .summary = "The links to graphs, without their URLs."},
	{"POST", API_V1 "/shared-graphs", "createSharedGraph", ROLE_EDITOR, handle_create, .by_organization = true,
		.takes = "shared_graph", .body_max_bytes = BODY_SMALL_BYTES, .gives = "shared_graph", .status = 201,
		.statuses = "422 503", .view = &view,
		.summary = "Creates a link that shows the graph of a monitor without a login. Only this response has its URL."},
	{"DELETE", API_V1 "/shared-graphs/{shared_graph}", "deleteSharedGraph", ROLE_EDITOR, object_delete, .by_organization = true,
		.statuses = "412 422 503", .view = &view, .summary = "Revokes a link to a graph."},
	{"GET", API_V1 "/shared/{graph_secret}", "viewSharedGraph", NO_KEY, handle_view, .private_path = true,
		.query = "from to region", .gives = "graph", .statuses = "429 503",
		.summary = "The data of a shared graph, within the period of its link."},
	{"GET", "/shared/{graph_secret}", "showSharedGraph", NO_KEY, handle_page, .private_path = true, .query = ANY_QUERY,
		.gives = "page", .tag = "pages", .summary = "The page of a shared graph."},
	{0},
};
// clang-format on
const struct api_resource shared_graphs_resource = {"monitors", routes};
