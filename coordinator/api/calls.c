// SPDX-License-Identifier: MIT
/*
 * Twilio's requests during a call. A person on the phone cannot repeat a request that has failed,
 * so a key is confirmed also when it is in effect in memory only.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/alerts/acknowledge.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

/* Twilio waits for 15 s. A large outage or an absent database may take longer, and the work then
 * goes on after the response. */
#define RESPONSE_MAX_MS 3000

/* The request and a commit may end in either order, so both hold a reference. */
struct call {
	int refs;
	struct api_request *r; /* NULL: it has its response, or has ended */
	struct callback_reaction reaction;
	struct acknowledgement *job; /* NULL: none is under way */
	struct timer deadline;
};

static void call_unref(struct call *call)
{
	if (--call->refs == 0)
		free(call);
}

static void request_ended(void *arg)
{
	struct call *call = arg;

	call->r = NULL;
	acknowledge_detach(call->job);
	timer_clear(&call->deadline);
	free(call->reaction.text);
	free(call->reaction.channel);
	json_decref(call->reaction.alerts);
	call_unref(call);
}

static void respond(void *arg)
{
	struct call *call = arg;
	struct api_request *r = call->r;
	const char *text = call->reaction.text;

	acknowledge_detach(call->job);
	call->job = NULL;
	call->r = NULL;
	timer_stop(&call->deadline);
	api_reply_text(r, 200, "text/xml", text ? text : "<Response><Hangup/></Response>");
}

static void stored_cb(void *arg, enum store_error error UNUSED)
{
	struct call *call = arg;

	if (call->r)
		respond(call);
	call_unref(call);
}

static void respond_when_stored(struct call *call)
{
	struct store *store = call->r->coordinator->store;

	call->refs++;
	store_submit(store, store_batch_new(store), STORE_OR_FAIL, stored_cb, call);
}

static void done_cb(void *arg, const struct acknowledge_result *result UNUSED)
{
	struct call *call = arg;

	call->job = NULL;
	respond_when_stored(call);
}

/* The person whose phone was called. Other channels know only a number. */
static const char *name_person(const struct call *call)
{
	const char *channel = call->reaction.channel,
		   *slash = channel ? strchr(channel, '/') : NULL;

	if (!slash)
		return call->reaction.by;
	char *organization = mem_strndup(channel, (size_t)(slash - channel));
	const struct receivers *rc =
		registry_receivers(call->r->coordinator->registry, organization);
	const struct receiver_person *people = rc ? rc->people.item : NULL;

	free(organization);
	for (size_t i = 0; people && i < rc->people.n; i++)
		if (way_of(slash + 1, people[i].name))
			return people[i].name;
	return call->reaction.by;
}

/* An alert that has closed meanwhile needs nothing any more. */
static void request_action(struct call *call)
{
	const struct alert_act act = {.verb = VERB_REQUEST_ACTION, .by = name_person(call)};
	const char *alert = json_string_value(json_array_get(call->reaction.alerts, 0));
	char why[ALERT_WHY_SIZE];

	if (alert)
		(void)alerts_apply_action(
			call->r->coordinator->alerts, alert, &act, NULL, why, NULL, NULL);
	respond_when_stored(call);
}

static void act_on_alerts(struct call *call)
{
	const struct callback_reaction *reaction = &call->reaction;
	struct coordinator *c = call->r->coordinator;
	const struct acknowledge_request request = {.alerts = reaction->alerts,
		.causes = reaction->act == CALLBACK_ACKNOWLEDGE,
		.passed_on_by = reaction->act == CALLBACK_PASS_ON ? reaction->channel : NULL,
		.only_own = true,
		.by_customer =
			reaction->channel && !registry_owns_named(ORGANIZATION_DEFAULT,
						     reaction->channel, ORGANIZATION_DEFAULT),
		.by = name_person(call),
		.done = done_cb,
		.arg = call};

	call->job = acknowledge_start(c->alerts, c->loop, &request);
}

/* Twilio also reports the end of calls that are over for us. These get a hang-up, and that is no
 * error. */
static void handle_call(struct api_request *r)
{
	const struct callback callback = {.secret = r->params[0],
		.signature = api_header(r, "X-Twilio-Signature"),
		.form = r->body};
	struct callback_reaction reaction;

	if (notify_answer(r->coordinator->notify, &callback, &reaction) == CALLBACK_FORGED) {
		api_refuse(r, 403, "wrong-signature",
			"the request does not have the signature of the Twilio account");
		return;
	}
	struct call *call = api_keep(r, mem_alloc(sizeof(*call)), request_ended);

	*call = (struct call){.refs = 1, .r = r, .reaction = reaction};
	timer_init(&call->deadline, r->coordinator->loop, respond, call);
	timer_set(&call->deadline, RESPONSE_MAX_MS);
	if (reaction.act == CALLBACK_NOTHING)
		respond(call);
	else if (reaction.act == CALLBACK_REQUEST_ACTION)
		request_action(call);
	else
		act_on_alerts(call);
}

static const struct route routes[] = {
	{"POST", API_V1 "/calls/{call}", "answerCall", NO_KEY, handle_call, .form = true,
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "xml",
		.summary = "For Twilio: what a person on the phone hears, and which key was "
			   "pressed. Requests must have the account's signature."},
	{0},
};
const struct api_resource calls_resource = {"channels", routes};
