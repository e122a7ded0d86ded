// SPDX-License-Identifier: MIT
/*
 * The resources of the API. Each has its routes at the end of its file. The server dispatches by
 * them, openapi.json is generated from them, and the tests walk them.
 */
#include "coordinator/api/actions.h"
#include "coordinator/api/api.h"
#include "coordinator/api/http/server.h"
#include "coordinator/api/pages/pages.h"
#include "coordinator/statuspages/statuspages.h"
#include "proto/base/mem.h"

#include <pthread.h>
#include <string.h>

/* In the order of openapi.json. */
#define RESOURCES(X)                                                                               \
	X(monitors_resource)                                                                       \
	X(monitor_pause_resource)                                                                  \
	X(actions_resource)                                                                        \
	X(first_results_resource)                                                                  \
	X(trial_resource)                                                                          \
	X(receivers_resource)                                                                      \
	X(results_resource)                                                                        \
	X(monitor_regions_resource)                                                                \
	X(regional_outages_resource)                                                               \
	X(outages_resource)                                                                        \
	X(ledger_resource)                                                                         \
	X(history_resource)                                                                        \
	X(usual_times_resource)                                                                    \
	X(graph_resource)                                                                          \
	X(enrolment_keys_resource)                                                                 \
	X(shared_graphs_resource)                                                                  \
	X(recent_availability_resource)                                                            \
	X(monthly_report_resource)                                                                 \
	X(availability_resource)                                                                   \
	X(apply_resource)                                                                          \
	X(yaml_resource)                                                                           \
	X(choices_resource)                                                                        \
	X(lists_resource)                                                                          \
	X(regions_resource)                                                                        \
	X(region_status_resource)                                                                  \
	X(probes_resource)                                                                         \
	X(coordinators_resource)                                                                   \
	X(door_resource)                                                                           \
	X(join_resource)                                                                           \
	X(secrets_resource)                                                                        \
	X(maintenances_resource)                                                                   \
	X(mutes_resource)                                                                          \
	X(exclusions_resource)                                                                     \
	X(seals_resource)                                                                          \
	X(objectives_resource)                                                                     \
	X(organizations_resource)                                                                  \
	X(subscriptions_resource)                                                                  \
	X(status_pages_resource)                                                                   \
	X(status_notices_resource)                                                                 \
	X(keys_resource)                                                                           \
	X(people_resource)                                                                         \
	X(audit_resource)                                                                          \
	X(alerts_resource)                                                                         \
	X(alert_picture_resource)                                                                  \
	X(stream_resource)                                                                         \
	X(deadletters_resource)                                                                    \
	X(template_preview_resource)                                                               \
	X(alert_many_resource)                                                                     \
	X(alert_people_resource)                                                                   \
	X(rotas_resource)                                                                          \
	X(calendar_resource)                                                                       \
	X(next_run_resource)                                                                       \
	X(channel_draft_resource)                                                                  \
	X(channels_resource)                                                                       \
	X(calls_resource)                                                                          \
	X(figures_resource)                                                                        \
	X(latest_checks_resource)                                                                  \
	X(overview_resource)                                                                       \
	X(status_resource)                                                                         \
	X(openapi_resource)                                                                        \
	X(metrics_resource)                                                                        \
	X(invitations_resource)                                                                    \
	X(sessions_resource)                                                                       \
	X(session_resource)                                                                        \
	X(sign_on_resource)                                                                        \
	X(beats_resource)                                                                          \
	X(dashboard_resource)                                                                      \
	X(alert_links_resource)                                                                    \
	X(ack_resource)

#define DECLARE(name) extern const struct api_resource name;
#define ADDRESS(name) &(name),
RESOURCES(DECLARE)
static const struct api_resource *const resources[] = {RESOURCES(ADDRESS)};

static struct route *all_routes; /* kept until the program exits */

static struct route with_defaults(const struct api_resource *resource, struct route route)
{
	if (!route.tag)
		route.tag = resource->tag;
	if (!route.status)
		route.status = route.gives ? 200 : 204;
	return route;
}

static void collect_routes(void)
{
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_LEN(resources); i++)
		for (const struct route *route = resources[i]->routes; route->method; route++)
			n++;
	struct route *next = all_routes = mem_alloc((n + 1) * sizeof(*all_routes));
	for (size_t i = 0; i < ARRAY_LEN(resources); i++)
		for (const struct route *route = resources[i]->routes; route->method; route++)
			*next++ = with_defaults(resources[i], *route);
	*next = (struct route){0};
}

const struct route *api_routes(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	ensure(pthread_once(&once, collect_routes) == 0);
	return all_routes;
}

bool api_permits(const struct api_request *r, const char *operation)
{
	const struct route *route = api_routes();

	while (route->method && strcmp(route->id, operation) != 0)
		route++;
	ensure(route->method);
	return r->rights >= route->role && (!r->scope || route->by_organization);
}

static char *mount(const struct api_request *r, const char *path)
{
	return statuspages_mount(r->coordinator->statuspages, api_header(r, "Host"), path);
}

int api_open(struct api **out, struct coordinator *coordinator)
{
	struct api_setup setup = api_setup_default;

	setup.routes = api_routes();
	setup.mount = mount;
	setup.not_found = page_not_found;
	setup.problem_page = page_problem;
	return api_open_with(out, coordinator, &setup);
}
