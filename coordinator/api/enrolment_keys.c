// SPDX-License-Identifier: MIT
/* Enrolment keys: created (the text is shown once), listed and revoked. Probes use them in
 * join.c. */
#include "coordinator/api/objects.h"

#include "coordinator/door/enrolment_line.h"
#include "coordinator/registry/access/enrolment.h"
#include "coordinator/verdicts/probes/drain.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

struct issued {
	char secret[JOIN_TEXT_SIZE];
	int64_t latest_wall_ms; /* when the API key of the request expires; UNSET: never */
};

static void add_losses_of_key(struct coordinator *c, const struct enrolment_key *key, json_t *out)
{
	uint32_t *probes = NULL;
	size_t n = 0;

	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));)
		if (text_same(p->enrolment_key, key->name)) {
			probes = mem_resize(probes, n + 1, sizeof(*probes));
			probes[n++] = p->key;
		}
	drain_list_affected_monitors(c->verdicts, probes, n, out);
	free(probes);
}

static json_t *key_json(struct api_request *r, const void *key, bool listed UNUSED)
{
	json_t *out = schema_encode(&enrolment_key_schema, SCHEMA_REDACT | SCHEMA_FULL, key);

	json_object_set_new(
		out, "probes", json_integer(enrolment_count_probes(r->coordinator->registry, key)));
	if (r->variant)
		add_losses_of_key(r->coordinator, key, out);
	return out;
}

static void handle_enrolment_list(struct api_request *r)
{
	bool losses;

	if (!query_bool(r, "losses", &losses))
		return;
	r->variant = losses;
	object_list(r);
}

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct issued *issued = r->context;
	const struct enrolment_key *key = object_stored(r, error, id);

	if (!key)
		return;
	json_t *out = key_json(r, key, false);
	char *line = enrolment_line(r->coordinator->join, &(struct join_who){.probe = key->name,
								  .organization = key->organization,
								  .secret = issued->secret});

	json_object_set_new(out, "join", json_string(line));
	mem_free_secret(line);
	if (key->expires_wall_ms != UNSET && key->expires_wall_ms == issued->latest_wall_ms)
		json_add_warning(out, "expires_at",
			json_string("the enrolment key expires with the API key that created it"));
	api_reply_json(r, 201, out);
}

/* An enrolment key does not outlive the API key that creates it. */
static enum plan_kind limit_expiry(const void *arg, const struct draft *draft, enum plan_kind kind)
{
	const struct issued *issued = arg;
	struct enrolment_key *key = draft->object;

	if (issued->latest_wall_ms != UNSET &&
		(key->expires_wall_ms == UNSET || key->expires_wall_ms > issued->latest_wall_ms))
		key->expires_wall_ms = issued->latest_wall_ms;
	return kind;
}

static void handle_create(struct api_request *r)
{
	struct issued *issued;

	if (!r->coordinator->join) {
		api_refuse(r, 409, "no-door",
			"this coordinator has no door, so it cannot create join strings; see "
			"'door' in quorate-coordinator(8)");
		return;
	}
	issued = api_keep_secret(r, sizeof(*issued));
	enrolment_secret_make(issued->secret);
	issued->latest_wall_ms = r->key->expires_wall_ms;
	object_put(r,
		&(struct put){.type = &enrolment_key_type,
			.in = r->body,
			.name = issued->secret,
			.fresh = true,
			.finish = limit_expiry,
			.finish_arg = issued},
		created_cb);
}

static const struct object_view view = {.type = &enrolment_key_type, .to_json = key_json};

static const struct route routes[] = {
	{"GET", API_V1 "/enrolment-keys", "listEnrolmentKeys", ROLE_OPERATOR, handle_enrolment_list,
		.query = "losses", .gives = "[enrolment_key]", .view = &view,
		.summary = "The enrolment keys, without their secrets."},
	{"POST", API_V1 "/enrolment-keys", "createEnrolmentKey", ROLE_OPERATOR, handle_create,
		.takes = "enrolment_key", .body_max_bytes = BODY_SMALL_BYTES,
		.gives = "enrolment_key", .status = 201, .statuses = "409 422 503", .view = &view,
		.summary =
			"Creates a key with which probes register themselves in one region. Only this response has its text."},
	{"DELETE", API_V1 "/enrolment-keys/{enrolment_key}", "deleteEnrolmentKey", ROLE_OPERATOR,
		object_delete, .statuses = "412 422 503", .view = &view,
		.summary = "Revokes an enrolment key, and disconnects and removes its probes."},
	{0},
};
const struct api_resource enrolment_keys_resource = {"probes", routes};
