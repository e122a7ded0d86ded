// SPDX-License-Identifier: MIT
/*
 * How the coordinator is. /healthz: its loop turns. /readyz: 200 "ok"; 200 "degraded: store" while
 * the store cannot commit (votes are taken and alerts go out, changes are refused); 503 "starting"
 * during the hold after a start, when no alert is opened or closed yet. None of the two needs a key
 * or tells more than this.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/cluster/cluster.h"
#include "coordinator/door/acme.h"
#include "coordinator/door/move.h"
#include "coordinator/api/reach.h"
#include "coordinator/api/reloads.h"
#include "coordinator/explain/json.h"
#include "coordinator/installation/installation.h"
#include "coordinator/notify/deadman.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/statuspages/mail_delays.h"
#include "coordinator/registry/zones.h"
#include "coordinator/signon/provider.h"
#include "coordinator/store/store_clock.h"
#include "coordinator/store/releases.h"
#include "coordinator/verdicts/probes/places.h"
#include "proto/base/version.h"
#include "quorate/duration.h"

#include <string.h>

static void handle_healthz(struct api_request *r)
{
	api_reply_json(r, 200, json_pack("{s:s}", "status", "ok"));
}

/* A disk that fills up is a warning: nothing is lost yet. */
static bool store_works(const struct coordinator *c)
{
	return !c->store_problem[STORE_PART_STATE] && !c->store_problem[STORE_PART_RESULTS];
}

static void handle_readyz(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct verdict_counts counts;

	verdicts_counts(c->verdicts, &counts);
	if (counts.held)
		api_reply_json(r, 503, json_pack("{s:s}", "status", "starting"));
	else
		api_reply_json(r, 200,
			json_pack("{s:s}", "status", store_works(c) ? "ok" : "degraded: store"));
}

json_t *monitor_counts_json(const struct verdict_counts *counts, size_t total)
{
	json_t *out = json_pack("{s:I}", "total", (json_int_t)total);

	for (int state = 0; state <= STATE_MAINTENANCE; state++)
		json_object_set_new(
			out, monitor_state_names[state], json_integer(counts->by_state[state]));
	return out;
}

static json_t *margin_json(const struct verdict_counts *counts)
{
	return json_pack("{s:I, s:I, s:I, s:I, s:I, s:I}", "chosen",
		(json_int_t)counts->margin_chosen, "unproven", (json_int_t)counts->unproven,
		"blind", (json_int_t)counts->blind, "none", (json_int_t)counts->margin_0, "one",
		(json_int_t)counts->margin_1, "more", (json_int_t)counts->margin_more);
}

static json_t *probes_json(struct coordinator *c)
{
	int64_t n[STANDING_COUNT] = {0}, total = 0, private = 0;
	struct fleet_facts facts;
	json_t *out = json_object();

	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p)); total++) {
		fleet_facts(c->fleet, p, &facts);
		n[facts.standing]++;
		private += p->organization != NULL;
	}
	json_object_set_new(out, "total", json_integer(total));
	json_object_set_new(out, "private", json_integer(private));
	for (int standing = 0; standing < STANDING_COUNT; standing++)
		json_object_set_new(out, standing_names[standing], json_integer(n[standing]));
	return out;
}

/* Such a probe keeps its seat, because a fleet that is refused would report no outage. */
static json_t *untested_probes_json(struct coordinator *c)
{
	json_t *out = json_array();
	struct fleet_facts facts;

	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		const char *version = releases_untested_probe(facts.software);

		if (version)
			json_array_append_new(
				out, json_pack("{s:s, s:s}", "name", p->name, "version", version));
	}
	return out;
}

static json_t *results_room_json(const struct results_room *room)
{
	return json_pack("{s:I, s:I, s:I, s:o}", "used_bytes", (json_int_t)room->used_bytes,
		"limit_bytes", (json_int_t)room->limit.size_bytes, "limit_days",
		(json_int_t)(room->limit.age_ms / DAY_MS), "oldest_at",
		room->oldest_wall_ms ? json_time(room->oldest_wall_ms) : json_null());
}

static json_t *standby_json(const struct coordinator *c)
{
	return json_pack("{s:s?, s:b, s:o}", "problem", c->standby_problem, "from_memory",
		c->tells_from_memory, "warnings", cluster_warnings(c->cluster, &c->conf));
}

/* null while the retention clock agrees with the wall clock. */
static json_t *retention_clock_json(const struct coordinator *c)
{
	const struct retention_status s = store_clock_status(store_clock_of(c->store));

	if (s.adopt_in_ms == 0)
		return json_null();
	return json_pack("{s:o, s:I}", "wall_ahead_ms",
		s.is_set ? json_integer(s.ahead_ms) : json_null(), "adopt_in_ms",
		(json_int_t)s.adopt_in_ms);
}

static json_t *store_json(struct coordinator *c)
{
	struct results_room room = store_results_room(c->store);
	struct disk_space disk = store_disk(c->store);

	return json_pack("{s:b, s:s?, s:s?, s:s?, s:s?, s:s?, s:s?, s:I, s:I, s:I, s:o, s:o}", "ok",
		store_works(c), "problem", c->store_problem[STORE_PART_STATE], "results_problem",
		c->store_problem[STORE_PART_RESULTS], "disk_problem",
		c->store_problem[STORE_PART_DISK], "speed_problem",
		c->store_problem[STORE_PART_SPEED], "history_problem",
		c->store_problem[STORE_PART_HISTORY], "backlog_problem",
		c->store_problem[STORE_PART_BACKLOG], "disk_free_bytes",
		(json_int_t)disk.free_bytes, "disk_total_bytes", (json_int_t)disk.total_bytes,
		"results_queued", (json_int_t)store_results_queued(c->store), "results",
		results_room_json(&room), "retention_clock", retention_clock_json(c));
}

static void add_channel(void *list, const struct channel_facts *facts)
{
	json_array_append_new(list, channel_json(facts));
}

static json_t *outbox_json(struct coordinator *c)
{
	json_t *channels = json_array();
	struct notify_counts n;

	notify_counts(c->notify, &n);
	notify_each_channel(c->notify, add_channel, channels);
	return json_pack("{s:I, s:I, s:I, s:I, s:s?, s:o}", "pending", (json_int_t)n.pending,
		"sent", (json_int_t)n.sent, "failed_attempts", (json_int_t)n.failed_attempts,
		"dead", (json_int_t)n.dead, "overdue", c->overdue_problem, "channels", channels);
}

static void add_heartbeat(void *list, const struct deadman_facts *facts)
{
	json_array_append_new(
		list, json_pack("{s:s?, s:o, s:s?}", "host", facts->host, "taken_at",
			      facts->taken_wall_ms ? json_time(facts->taken_wall_ms) : json_null(),
			      "problem", facts->problem));
}

static json_t *heartbeats_json(const struct coordinator *c)
{
	json_t *list = json_array();

	if (c->deadman)
		deadman_each(c->deadman, add_heartbeat, list);
	return list;
}

static json_t *link_json(struct coordinator *c)
{
	struct fleet_counts n;

	fleet_counts(c->fleet, &n);
	return json_pack("{s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "sessions",
		(json_int_t)n.sessions, "messages", (json_int_t)n.messages, "invalid_messages",
		(json_int_t)n.invalid_messages, "results", (json_int_t)n.results,
		"duplicate_results", (json_int_t)n.duplicate_results, "late_results",
		(json_int_t)n.late_results, "unstored_results", (json_int_t)n.unstored_results,
		"foreign_results", (json_int_t)n.foreign_results, "refused_messages",
		(json_int_t)n.refused_messages, "silent_sessions", (json_int_t)n.silent_sessions);
}

/* null without a door. */
static json_t *door_json(struct coordinator *c)
{
	struct door_counts n;
	json_t *ended;

	if (!c->door)
		return json_null();
	door_counts(c->door, &n);
	ended = json_object();
	for (int i = 0; i < DOOR_END_COUNT; i++)
		json_object_set_new(ended, door_end_names[i], json_integer(n.ended[i]));
	json_t *out = json_pack("{s:i, s:s, s:s?, s:I, s:I, s:I, s:I, s:o, s:o*}", "port",
		door_port(c->door), "pin", door_pin(c->door), "certificate_problem",
		door_certificate_problem(c->door), "strangers", (json_int_t)n.strangers, "links",
		(json_int_t)n.links, "api", (json_int_t)n.api, "accepted", (json_int_t)n.accepted,
		"ended", ended, "acme",
		c->conf.door_acme.directory ? door_acme_status(c->door) : NULL);
	door_move_status(c->door, out);
	return out;
}

/* null without an OpenID provider. */
static json_t *sign_on_json(const struct coordinator *c)
{
	return oidc_is_enabled(c->oidc) ? json_pack("{s:s?}", "problem", oidc_problem(c->oidc))
					: json_null();
}

static json_t *installation_json(void)
{
	return json_pack("{s:s?, s:b, s:s?}", "id", installation_id(), "empty",
		installation_is_empty(), "problem", installation_problem());
}

/* An empty installation is normal at first, but not one that is configured to report to a dead man's switch. */
static bool installation_is_suspect(const struct coordinator *c)
{
	return installation_problem() || (installation_is_empty() && c->conf.heartbeats.n > 0);
}

static void handle_status(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct verdict_counts counts;
	const char *status = "ok";

	if (caller_scope(r)) {
		reply_customer_status(r);
		return;
	}
	verdicts_counts(c->verdicts, &counts);
	if (counts.held)
		status = "starting";
	else if (!store_works(c))
		status = "degraded: store";
	else if (installation_is_suspect(c))
		status = "degraded: installation";
	else if (counts.blind > 0)
		status = "degraded: quorum";
	else if (c->overdue_problem)
		status = "degraded: notifications";
	reach_reply(r,
		json_pack(
			"{s:s, s:o, s:s, s:o, s:o, s:o, s:o, s:b, s:o, s:{s:I, s:I}, s:b, s:I, s:o, s:{s:s?}, "
			"s:o, s:o, s:o, s:o, s:o, s:{s:I, s:I, s:I, s:I, s:b}, s:o, s:o, s:o, s:o, s:o*, s:o*, s:o*}",
			"status", status, "single_sign_on", sign_on_json(c), "version",
			version_of_build, "unknown_time_zones", zones_unknown(c->registry),
			"started_at", json_time(c->started_wall_ms), "monitors",
			monitor_counts_json(&counts, registry_count_monitors(c->registry)),
			"margin", margin_json(&counts), "sight_lost", counts.sight_lost, "probes",
			probes_json(c), "alerts", "open", (json_int_t)alerts_count_open(c->alerts),
			"reach_nobody", (json_int_t)alerts_count_unreached(c->alerts), "hold",
			counts.held, "loop_lag_ms", (json_int_t)(counts.lag_us / 1000), "store",
			store_json(c), "backup", "problem", c->backup_problem, "standby",
			standby_json(c), "outbox", outbox_json(c), "heartbeats", heartbeats_json(c),
			"link", link_json(c), "door", door_json(c), "verdicts", "votes",
			(json_int_t)counts.votes, "bursts", (json_int_t)counts.bursts,
			"bursts_denied", (json_int_t)counts.bursts_denied, "transitions",
			(json_int_t)counts.transitions, "mass_flip", counts.mass_flip,
			"shared_places", places_list_all(c->verdicts), "installation",
			installation_json(), "untested_probes", untested_probes_json(c),
			"door_pins", door_pins_json(c), "reloads", reloads_list(c),
			"endless_maintenances", maintenances_list_endless(c->registry, NULL),
			"waiting_mails", mail_delays_list(c->statuspages, nullptr)));
}

static const struct route routes[] = {
	{"GET", API_V1 "/status", "getStatus", ROLE_VIEWER, handle_status, .by_organization = true,
		.gives = "status",
		.summary =
			"The numbers of monitors, probes and alerts by state, and the health of the coordinator."},
	{"GET", "/healthz", "getHealth", NO_KEY, handle_healthz, .gives = "health",
		.summary = "Liveness check: 200 while the event loop is running."},
	{"GET", "/readyz", "getReadiness", NO_KEY, handle_readyz, .gives = "health",
		.statuses = "503",
		.summary = "200 when ready (\"ok\", or \"degraded: store\"), 503 \"starting\" "
			   "during the hold after a start."},
	{0},
};
const struct api_resource status_resource = {"coordinator", routes};
