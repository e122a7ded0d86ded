// SPDX-License-Identifier: MIT
/*
 * The door's own keys: the present one, the next one, and which probes do not know the next one
 * yet. A rotation before they know it would shut them out until they join anew, so the client has
 * to confirm it.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/cluster/cluster.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define NAMES_MAX_BYTES 400
#define POLL_MS         100
#define PATIENCE_MS     8000

/* Lists the probes that have connected before, may connect again, and have not stored NEXT_PIN. */
static json_t *unaware_json(
	struct registry *registry, const struct door *door, const char *next_pin)
{
	json_t *out = json_array();

	for (const struct probe *p = NULL; (p = registry_next_probe(registry, p));)
		if (p->joined_wall_ms != UNSET && p->token_hash &&
			!door_probe_uses_ca(door, p->key) &&
			!(p->known_pin && strcmp(p->known_pin, next_pin) == 0))
			json_array_append_new(out, json_string(p->name));
	return out;
}

/* Returns NULL after answering that the door has no key of its own. */
static json_t *door_json(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	char *pins[DOOR_PINS], *certificate;
	json_t *out;

	if (!c->door) {
		api_refuse(r, 404, "not-found",
			"this coordinator has no door; see 'door' in quorate-coordinator(8)");
		return NULL;
	}
	(void)door_pins(c->door, pins);
	certificate = door_certificate(c->door);
	out = json_pack("{s:i, s:s, s:s, s:b, s:s, s:s?, s:o}", "port", door_port(c->door), "pin",
		pins[0], "next_pin", pins[1], "own", 1, "certificate", certificate, "public_pin",
		door_public_pin(c->door), "unaware", unaware_json(c->registry, c->door, pins[1]));
	free(certificate);
	return out;
}

static void handle_door_get(struct api_request *r)
{
	json_t *out = door_json(r);

	if (out)
		api_reply_json(r, 200, out);
}

static void refuse_unaware(struct api_request *r, const json_t *unaware)
{
	struct buf names;
	char *detail;
	size_t i;
	json_t *name;

	buf_init(&names, NAMES_MAX_BYTES);
	json_array_foreach (unaware, i, name)
		if (buf_printf(&names, "%s%s", i ? ", " : "", json_string_value(name)))
			break;
	detail = mem_printf(
		"%zu probes do not know the next key, and would have to join again: "
		"%s%s. A connected probe receives it within seconds; to rotate without the "
		"others, run 'quorate door rotate --force'",
		json_array_size(unaware), buf_text(&names),
		i < json_array_size(unaware) ? ", …" : "");
	api_problem(r, 409, "probes-unaware", detail, NULL);
	free(detail);
	buf_clear(&names);
}

/* A rotation whose keys are on their way to the database, from which a standby gets them. */
struct rotation {
	struct timer timer;
	int64_t at_ms;
};

static void rotation_free(void *arg)
{
	struct rotation *rotation = arg;

	timer_clear(&rotation->timer);
	free(rotation);
}

static void await_keys(void *arg)
{
	struct api_request *r = arg;
	struct rotation *rotation = r->context;
	const struct cluster *cluster = r->coordinator->cluster;

	if (!cluster || cluster_keys_stored_at_ms(cluster) > rotation->at_ms)
		api_reply_json(r, 200, door_json(r));
	else if (clock_now_ms() < rotation->at_ms + PATIENCE_MS)
		timer_set(&rotation->timer, POLL_MS);
	else
		api_refuse(r, 503, "door",
			"the key was rotated, but the database does not have it yet, so a standby "
			"would use the former one; do not rotate again");
}

static void announce(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct rotation *rotation = api_keep(r, mem_alloc(sizeof(*rotation)), rotation_free);

	coordinator_set_join(c);
	fleet_tell_pins(c->fleet);
	rotation->at_ms = clock_now_ms();
	timer_init(&rotation->timer, c->loop, await_keys, r);
	await_keys(r);
}

static void rotate(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	struct coordinator *c = r->coordinator;
	const json_t *unaware;
	json_t *before;
	bool force;

	if (!query_bool(r, "force", &force) || !(before = door_json(r)))
		return;
	unaware = json_object_get(before, "unaware");
	if (json_array_size(unaware) > 0 && !force)
		refuse_unaware(r, unaware);
	else if (error != STORE_OK)
		reply_store_error(r);
	else if (door_rotate(c->door, &c->conf) == -1)
		api_refuse(r, 503, "door", "the new key could not be installed; see the log");
	else
		announce(r);
	json_decref(before);
}

/* A rotation cannot be undone, so it begins only while the store commits. */
static void handle_door_rotate(struct api_request *r)
{
	when_stored(r, rotate);
}

static const struct route routes[] = {
	{"GET", API_V1 "/door", "getDoor", ROLE_OPERATOR, handle_door_get, .gives = "door",
		.statuses = "404",
		.summary =
			"The current and the next key of the door, and which probes do not know the next one yet."},
	{"POST", API_V1 "/door/rotate", "rotateDoor", ROLE_OPERATOR, handle_door_rotate,
		.query = "force", .gives = "door", .statuses = "404 409 503",
		.summary =
			"Rotates to the next key; rejected while probes do not know it, unless ?force=true."},
	{0},
};
const struct api_resource door_resource = {"coordinator", routes};
