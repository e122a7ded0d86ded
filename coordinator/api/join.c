// SPDX-License-Identifier: MIT
/*
 * POST /api/v1/join and /leave, which need no API key. A probe sends the secret of its join string
 * or enrolment key, and the token that it will use. Wrong guesses get the same answer whether the
 * probe exists or not.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/registry/access/enrolment.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/enrolment_string.h"

#include <stdlib.h>
#include <string.h>

static void reply_joined(struct api_request *r, const char *probe)
{
	api_reply_json(r, 200, json_pack("{s:s}", "probe", probe));
}

static void joined_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct api_request *r = arg;

	if (error == STORE_OK)
		reply_joined(r, r->context);
	else
		reply_store_error(r);
}

static void refuse(
	struct api_request *r, const char *probe, int status, const char *type, const char *detail)
{
	if (log_ratelimit("join.refused", 10000) >= 0)
		log_warning("join.refused client=%s name=%s why=%s", r->client_text,
			log_quote(probe), type);
	api_problem(r, status, type, detail, NULL);
}

static void answer(struct api_request *r, const char *probe, enum join_outcome outcome)
{
	switch (outcome) {
	/* joined_cb */
	case JOIN_TAKEN:
		break;
	case JOIN_AGAIN:
		reply_joined(r, probe);
		break;
	case JOIN_REFUSED:
		refuse(r, probe, 403, "join-refused",
			"this join string is not valid for a probe of this name; 'quorate probe "
			"add NAME' or 'quorate probe token NAME' prints a join string");
		break;
	case JOIN_USED:
		refuse(r, probe, 409, "join-used",
			"this join string was used already, with another token; 'quorate probe "
			"token NAME' prints a new one");
		break;
	case JOIN_EXPIRED:
		refuse(r, probe, 410, "join-expired",
			"this join string has expired; 'quorate probe token NAME' prints a new "
			"one");
		break;
	case JOIN_BUSY:
		api_set_header(r, "Retry-After", "1");
		refuse(r, probe, 503, "busy",
			"the probe is being changed by another request; try again");
		break;
	}
}

static void enrol(struct api_request *r, const struct join_request *request)
{
	bool full;
	enum join_outcome outcome =
		enrolment_join(r->coordinator->registry, request, &full, joined_cb, r);

	if (outcome == JOIN_REFUSED)
		refuse(r, request->probe, 403, "join-refused",
			"this enrolment key is revoked, or not valid for this probe; 'quorate enrolment create' prints a new one");
	else if (outcome == JOIN_EXPIRED)
		refuse(r, request->probe, 410, "join-expired",
			"this enrolment key has expired; 'quorate enrolment create' prints a new one");
	else if (outcome == JOIN_USED)
		refuse(r, request->probe, 409, "join-used",
			"a probe of this name is registered with another token");
	else if (full)
		refuse(r, request->probe, 409, "enrolment-full",
			"this enrolment key has reached its limit of probes; try again when one has left");
	else
		answer(r, request->probe, outcome);
}

static void join(struct api_request *r, const struct join_request *request)
{
	api_keep(r, mem_strdup(request->probe), free);
	if (strncmp(request->secret, ENROLMENT_SECRET_PREFIX, strlen(ENROLMENT_SECRET_PREFIX)) == 0)
		enrol(r, request);
	else
		answer(r, request->probe,
			registry_join_probe(r->coordinator->registry, request, joined_cb, r));
}

static void leave(struct api_request *r, const struct join_request *request)
{
	struct problems problems = {0};

	if (!enrolment_proves(r->coordinator->registry, request)) {
		refuse(r, request->probe, 403, "join-refused",
			"no probe of this name is enrolled with this key and token");
		return;
	}
	log_info("probe.left name=%s", request->probe);
	ensure(registry_remove_probe(
		       r->coordinator->registry, request->probe, &problems, reply_removed, r) == 0);
}

/* Calls ACT with the decoded body, within the rate limits. */
static void handle(struct api_request *r,
	void (*act)(struct api_request *r, const struct join_request *request))
{
	struct problems problems = {0};
	struct join_request request;

	if (!join_gate_admit(api_join_gate(r->coordinator->api), &r->client, clock_now_ms())) {
		api_set_header(r, "Retry-After", "1");
		if (log_ratelimit("join.too_many", 10000) >= 0)
			log_warning("join.too_many client=%s", r->client_text);
		api_refuse(r, 429, "too-many", "too many probes are joining; try again");
		return;
	}
	if (schema_decode(&join_request_schema, SCHEMA_STRICT, r->body, &request, &problems) == -1)
		reply_invalid(r, &problems);
	else
		act(r, &request);
	join_request_clear(&request);
}

static void handle_join(struct api_request *r)
{
	handle(r, join);
}

static void handle_leave(struct api_request *r)
{
	handle(r, leave);
}

static const struct route routes[] = {
	{"POST", API_V1 "/join", "joinProbe", NO_KEY, handle_join, .takes = "join",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "joined",
		.statuses = "403 409 410 422 429 503",
		.summary =
			"Exchanges the single-use secret of a join string for a token that the probe has generated."},
	{"POST", API_V1 "/leave", "leaveProbe", NO_KEY, handle_leave, .takes = "join",
		.body_max_bytes = BODY_SMALL_BYTES, .statuses = "403 422 429 503",
		.summary = "A probe that registered itself with an enrolment key removes itself."},
	{0},
};
const struct api_resource join_resource = {"probes", routes};
