// SPDX-License-Identifier: MIT
/* Probes: registering them (the token is shown once), and how each one is doing. */
#include "coordinator/api/actions.h"
#include "coordinator/api/handlers.h"
#include "coordinator/api/reloads.h"

#include "coordinator/explain/json.h"
#include "coordinator/verdicts/probes/drain.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* What the probe last said about itself; null when it has never connected. */
static json_t *announced_json(const struct probe *probe)
{
	if (probe->announced_wall_ms == UNSET)
		return json_null();
	return schema_encode(&capabilities_schema, SCHEMA_FULL, &probe->announced);
}

/* What a customer learns of a probe that several organizations use: where it is, and whether it votes. The rest would say
 * how many monitors others have, who they are, and which networks the probe may reach for them. */
static json_t *shared_json(json_t *whole)
{
	static const char *const shown[] = {"id", "name", "region", "provider", "drained",
		"standing", "excluded_because", "heard_at", "software", "self_test", "created_at",
		"joined_at", NULL};
	json_t *out = json_pick(whole, shown);

	json_decref(whole);
	return out;
}

static json_t *probe_json(struct coordinator *c, const struct probe *probe)
{
	json_t *out = schema_encode(&probe_schema, SCHEMA_REDACT, probe);
	struct fleet_facts facts;

	fleet_facts(c->fleet, probe, &facts);
	json_object_set_new(out, "drained", json_boolean(probe->drained));
	json_object_set_new(out, "standing", json_string(standing_names[facts.standing]));
	json_set_text(out, "excluded_because",
		facts.obstacle == REASON_OK ? NULL : reason_code(facts.obstacle));
	json_object_set_new(out, "session_age_ms", json_integer(facts.session_age_ms));
	json_object_set_new(out, "heard_at", json_time(facts.heard_wall_ms));
	json_set_text(out, "software", facts.software);
	json_object_set_new(out, "monitors", json_integer(facts.monitors));
	json_object_set_new(out, "results", json_integer(facts.results));
	json_object_set_new(out, "spooled", json_integer(facts.spooled));
	json_object_set_new(out, "dropped", json_integer(facts.dropped));
	json_set_text(out, "spool_error", facts.spool_error);
	json_object_set_new(out, "self_test", json_string(self_test_names[facts.self_test]));
	json_object_set_new(out, "held_back", json_boolean(facts.held));
	json_object_set_new(out, "held_back_ms", json_integer(facts.held_ms));
	json_object_set_new(out, "refused_messages", json_integer(facts.refused));
	json_object_set_new(out, "loop_lag_ms", json_integer(facts.loop_lag_us / 1000));
	json_object_set_new(out, "capabilities", announced_json(probe));
	return out;
}

static json_t *probe_for(const struct api_request *r, const struct probe *probe)
{
	json_t *whole = probe_json(r->coordinator, probe);
	json_t *reload = caller_scope(r) ? NULL : reloads_of_probe(r->coordinator, probe);

	if (reload)
		json_object_set_new(whole, "reload", reload);
	if (api_permits(r, "drainProbe"))
		json_set_text(whole, "address", probe->source_address);
	return caller_scope(r) && !probe->organization ? shared_json(whole) : whole;
}

static void handle_probes_list(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	const char *region = api_query(r, "region");
	struct fleet_facts facts;
	json_t *items;
	int standing;

	if (!query_enum(r, "standing", standing_names, &standing))
		return;
	items = json_array();
	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		if (registry_sees(caller_scope(r), p->organization) &&
			(!region || strcmp(p->region, region) == 0) &&
			(standing < 0 || facts.standing == (enum probe_standing)standing))
			json_array_append_new(items, probe_for(r, p));
	}
	reply_list(r, items, NULL);
}

static struct probe *find_probe(struct api_request *r)
{
	struct probe *probe = registry_probe(r->coordinator->registry, r->params[0]);

	if (probe && !registry_sees(caller_scope(r), probe->organization))
		probe = NULL;
	if (!probe)
		reply_not_found(r, "probe");
	return probe;
}

static void handle_probe_get(struct api_request *r)
{
	const struct probe *probe;
	bool losses;

	if (!query_bool(r, "losses", &losses) || !(probe = find_probe(r)))
		return;
	json_t *out = probe_for(r, probe);

	if (losses && !caller_scope(r)) /* they name monitors of all organizations */
		drain_list_affected_monitors(r->coordinator->verdicts, &probe->key, 1, out);
	api_reply_json(r, 200, out);
}

/* ---- a token, made before the commit and told after it */

struct issued {
	struct probe_secrets secrets;
	bool shortened; /* to the lifetime of the key */
};

/* A join string does not outlive the key that creates it. At least 1, since 0 means that there is no join string. */
static int64_t key_remaining_ms(const struct api_key *key)
{
	int64_t left_ms;

	if (key->expires_wall_ms == UNSET)
		return INT64_MAX;
	left_ms = key->expires_wall_ms - clock_wall_ms();
	return left_ms > 0 ? left_ms : 1;
}

/* Reads ?valid= and returns the place for the new secrets; NULL after answering what is wrong. */
static struct probe_secrets *new_secrets(struct api_request *r)
{
	const char *valid = api_query(r, "valid");
	struct problems problems = {0};
	struct issued *issued;
	int64_t valid_ms = JOIN_VALID_MS, key_ms = key_remaining_ms(r->key);

	if (valid && (duration_parse(valid, &valid_ms) == -1 || valid_ms < JOIN_VALID_MIN_MS ||
			     valid_ms > JOIN_VALID_MAX_MS))
		problems_add(
			&problems, "valid", "'%s'; accepted: a duration from 1s to 30d", valid);
	else if (valid && !r->coordinator->join)
		problems_add(&problems, "valid",
			"this coordinator has no door, so it cannot create join strings; see "
			"'door' in quorate-coordinator(8)");
	if (problems.total) {
		reply_invalid(r, &problems);
		return NULL;
	}
	issued = api_keep_secret(r, sizeof(*issued));
	if (r->coordinator->join) {
		issued->shortened = key_ms < valid_ms;
		issued->secrets.valid_ms = issued->shortened ? key_ms : valid_ms;
	}
	return &issued->secrets;
}

static void set_join(json_t *out, const struct coordinator *c, const struct probe *probe,
	const struct probe_secrets *secrets)
{
	char *line;

	if (!c->join || secrets->valid_ms == 0)
		return;
	line = join_place_line(c->join, &(struct join_who){.probe = probe->name,
						.organization = probe->organization,
						.secret = secrets->join,
						.expires_wall_ms = secrets->expires_wall_ms});
	json_object_set_new(out, "join", json_string(line));
	mem_free_secret(line);
}

static void token_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	struct probe *probe =
		error == STORE_OK ? registry_probe_by_id(r->coordinator->registry, id) : NULL;
	const struct issued *issued = r->context;
	const struct probe_secrets *secrets = &issued->secrets;
	char *location, at[TIME_TEXT_SIZE];
	json_t *out;

	if (!probe) {
		reply_store_error(r);
		return;
	}
	out = probe_json(r->coordinator, probe);
	json_object_set_new(out, "token", json_string(secrets->token));
	set_join(out, r->coordinator, probe, secrets);
	if (issued->shortened)
		json_add_warning(out, "valid",
			json_sprintf("the join string expires at %s, with the key that created it",
				time_format(secrets->expires_wall_ms, at)));
	if (r->status == 201) {
		location = mem_printf("/api/v1/probes/%s", probe->name);
		api_set_header(r, "Location", location);
		free(location);
	} else {
		drain_list_affected_monitors(r->coordinator->verdicts, &probe->key, 1, out);
	}
	api_reply_json(r, r->status, out);
}

static void handle_probes_create(struct api_request *r)
{
	struct probe_secrets *secrets = new_secrets(r);
	struct problems problems = {0};

	if (secrets && registry_admit_probe(r->coordinator->registry, r->body, secrets, &problems,
			       token_cb, r) == -1)
		reply_invalid(r, &problems);
}

static void handle_probe_token(struct api_request *r)
{
	struct probe *probe = find_probe(r);
	struct probe_secrets *secrets = probe ? new_secrets(r) : NULL;
	struct problems problems = {0};

	if (secrets && registry_renew_probe(r->coordinator->registry, probe->name, secrets,
			       &problems, token_cb, r) == -1)
		reply_invalid(r, &problems);
}

/* ---- out of service and back */

/* The variant says whether the probe goes out of service. */
static void changed_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct probe *probe =
		error == STORE_OK ? registry_probe_by_id(r->coordinator->registry, id) : NULL;

	if (!probe) {
		reply_store_error(r);
		return;
	}
	json_t *out = probe_json(r->coordinator, probe);
	if (r->variant)
		drain_list_affected_monitors(r->coordinator->verdicts, &probe->key, 1, out);
	api_reply_json(r, 200, out);
}

static void handle_drain(struct api_request *r)
{
	struct problems problems = {0};

	if (find_probe(r) && registry_drain_probe(r->coordinator->registry, r->params[0],
				     r->variant, &problems, changed_cb, r) == -1)
		reply_invalid(r, &problems);
}

static void handle_probe_revoke(struct api_request *r)
{
	struct problems problems = {0};

	if (find_probe(r) && registry_revoke_probe(r->coordinator->registry, r->params[0],
				     &problems, changed_cb, r) == -1)
		reply_invalid(r, &problems);
}

static void handle_probe_delete(struct api_request *r)
{
	struct problems problems = {0};

	if (find_probe(r) && registry_remove_probe(r->coordinator->registry, r->params[0],
				     &problems, reply_removed, r) == -1)
		reply_invalid(r, &problems);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/probes", "listProbes", ROLE_VIEWER, handle_probes_list, .by_organization = true,
		.query = "region standing", .gives = "[probe]", .summary = "All probes with their status."},
	{"POST", API_V1 "/probes", "createProbe", ROLE_OPERATOR, handle_probes_create, .query = "valid", .takes = "probe",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "probe", .status = 201, .statuses = "422 503",
		.summary = "Registers a probe; only this response has its token and, with a door, its join string, which is valid for ?valid= (1h)."},
	{"GET", API_V1 "/probes/{probe}", "getProbe", ROLE_VIEWER, handle_probe_get,
		.by_organization = true, .query = "losses", .gives = "probe", .summary = "One probe, by name."},
	{"POST", API_V1 "/probes/{probe}/token", "renewProbeToken", ROLE_OPERATOR, handle_probe_token, .query = "valid",
		.gives = "probe", .statuses = "422 503",
		.summary = "Issues a new token, and with a door a join string; the old ones are revoked, and the probe's session ends."},
	{"POST", API_V1 "/probes/{probe}/revoke", "revokeProbe", ROLE_OPERATOR, handle_probe_revoke, .variant = true, .gives = "probe",
		.statuses = "422 503",
		.summary = "Revokes a probe's token and join string: it is disconnected, and its votes no longer count."},
	{"POST", API_V1 "/probes/{probe}/drain", "drainProbe", ROLE_OPERATOR, handle_drain, .variant = true, .gives = "probe",
		.statuses = "422 503",
		.summary = "Takes a probe out of service: other probes take over its seats where they can, and its absence raises no alert."},
	{"POST", API_V1 "/probes/{probe}/undrain", "undrainProbe", ROLE_OPERATOR, handle_drain, .variant = false, .gives = "probe",
		.statuses = "422 503", .summary = "Puts a drained probe back into service."},
	{"DELETE", API_V1 "/probes/{probe}", "deleteProbe", ROLE_OPERATOR, handle_probe_delete,
		.statuses = "422 503", .summary = "Removes a probe."},
	{0},
};
// clang-format on
const struct api_resource probes_resource = {"probes", routes};
