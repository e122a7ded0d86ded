// SPDX-License-Identifier: MIT
/*
 * Tests a channel before it is stored. The caller can do nothing here that saving and then testing
 * the channel would not permit: the same rules validate it, a value in the place of a secret needs
 * the right to set secrets, and the test is audited.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/api/keep_open.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

static void reply_tried(void *arg, const struct trial_result *result)
{
	struct api_request *r = arg;
	char *name = mem_printf("%s/%s", r->params[0], member_text(r->body, "name"));

	reply_channel_test(r, name, result);
	free(name);
}

/* The document RC (may be NULL) with CHANNEL in the place of its namesake, or else added; a new
 * reference. */
static json_t *document_with(const struct receivers *rc, const json_t *channel)
{
	json_t *out = rc ? schema_encode(&receivers_schema, SCHEMA_FULL, rc) : json_object(),
	       *channels = json_pack("[o]", json_deep_copy(channel)), *other;
	size_t i;

	json_array_foreach (json_object_get(out, "channels"), i, other)
		if (!json_equal(json_object_get(other, "name"), json_object_get(channel, "name")))
			json_array_append(channels, other);
	json_object_set_new(out, "channels", channels);
	json_object_del(out, "id");
	return out;
}

/* Validates the name, the organization and the named secrets. */
static int check_references(struct api_request *r, struct problems *p)
{
	struct registry *registry = r->coordinator->registry;
	const json_t *channel = r->body;

	if (!member_text(channel, "name")) {
		problems_add(p, "channel.name", "missing");
		return -1;
	}
	json_t *document = document_with(registry_receivers(registry, r->params[0]), channel);
	int result = registry_set_receivers_as(
		registry, caller_scope(r), r->params[0], document, true, p, NULL, NULL);

	json_decref(document);
	return result;
}

/* The validators name a field of the document, such as channels[0].from, and the body is the
 * channel alone. */
static void reply_problems(struct api_request *r, struct problems *p)
{
	for (size_t i = 0; i < p->n; i++) {
		char *path = p->item[i].path;
		const char *dot = strchr(path, '.'), *field = dot ? dot + 1 : "";

		memmove(path, field, strlen(field) + 1);
	}
	reply_invalid(r, p);
}

static void add_name(void *names, const char *member UNUSED, const char *name)
{
	json_array_append_new(names, json_string(name));
}

/* Also a test without stored secrets is recorded, because nothing else shows who has sent a message
 * to its receiver. */
static void audit(const struct api_request *r, const struct receivers *rc, const json_t *channel)
{
	const struct audited tried = {.what = "channel",
		.name = member_text(channel, "name"),
		.organization = r->params[0],
		.id = rc ? rc->id : (struct id){{0}}};
	json_t *names = json_array();

	channel_each_secret(channel, add_name, names);
	registry_audit_trial(r->coordinator->registry, &tried, names, notify_redact_draft(channel));
	json_decref(names);
}

static void try_channel(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	const struct receivers *rc = registry_receivers(c->registry, r->params[0]);
	json_t *channel = receivers_complete_channel(rc, r->body);
	struct problems problems = {0};
	struct channel_conf conf;

	if (check_references(r, &problems) == -1 ||
		notify_decode_draft(c->registry, r->params[0], channel, &conf, &problems) == -1) {
		reply_problems(r, &problems);
	} else {
		audit(r, rc, channel);
		api_keep_open(r);
		notify_try_draft(c->notify, &conf, reply_tried, r);
	}
	json_decref(channel);
}

/* Whether CHANNEL has a value where a stored channel would have a secret. */
static bool has_credentials(const json_t *channel)
{
	json_t *redacted = notify_redact_draft(channel);
	bool found = !json_equal(redacted, channel);

	json_decref(redacted);
	return found;
}

static void handle_draft_test(struct api_request *r)
{
	char *name = mem_printf("%s/%s", r->params[0], member_text_or_empty(r->body, "name"));

	if (!registry_owns(caller_scope(r), r->params[0]))
		reply_not_found(r, "organization");
	else if (may_test_channel(r, name) && (!has_credentials(r->body) || may_change_secrets(r)))
		try_channel(r);
	free(name);
}

static const struct route routes[] = {
	{"POST", API_V1 "/receivers/{organization}/test", "testChannelDraft", ROLE_EDITOR,
		handle_draft_test, .by_organization = true, .takes = "channel_draft",
		.body_max_bytes = BODY_LARGE_BYTES, .gives = "channel_test", .statuses = "422",
		.summary =
			"Sends a test notification through a channel that is not stored, and waits for the receiver's response."},
	{0},
};
const struct api_resource channel_draft_resource = {"channels", routes};
