// SPDX-License-Identifier: MIT
/*
 * Tries channels: those of coordinator.yml, and those of organizations, see receivers.c. And receivers that ask back are answered
 * here.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/registry/receivers.h"
#include "proto/base/chore.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static void tried_cb(void *arg, const char *problem)
{
	struct api_request *r = arg;

	api_reply_json(r, 200,
		json_pack("{s:s, s:b, s:s?}", "channel", r->params[0], "delivered", problem == NULL,
			"problem", problem));
}

/* The whole name of the channel that the address names, a new text: without an organization, it is one of the caller's own. */
static char *whole_name(const struct api_request *r)
{
	const char *name = r->params[0], *scope = caller_scope(r);

	return strchr(name, '/')
		       ? mem_strdup(name)
		       : mem_printf("%s/%s", scope_is_wide(scope) ? ORGANIZATION_DEFAULT : scope,
				 name);
}

/* Whether NAME, "ORGANIZATION/…", is for the caller. */
static bool may_use(const struct api_request *r, const char *name)
{
	char *owner = mem_strndup(name, strcspn(name, "/"));
	bool own = registry_owns(caller_scope(r), owner);

	free(owner);
	return own;
}

static void add_secret(void *names, const char *member UNUSED, const char *name)
{
	json_array_append_new(names, json_string(name));
}

/* A test of the channel NAME, "ORGANIZATION/…", sends its secrets to the receiver. */
static void audit_secrets(struct registry *registry, const char *name)
{
	size_t slash = strcspn(name, "/"), i;
	char *owner = mem_strndup(name, slash);
	const struct receivers *rc = registry_receivers(registry, owner);
	json_t *names = json_array(), *channel;

	json_array_foreach (rc ? rc->channels : NULL, i, channel) {
		if (strcmp(value_text(channel, "name", ""), name + slash + 1) != 0)
			continue;
		const struct audited tried = {.what = "channel",
			.name = name + slash + 1,
			.organization = owner,
			.id = rc->id};
		channel_each_secret(channel, add_secret, names);
		if (json_array_size(names) > 0)
			registry_audit_trial(registry, &tried, names, json_incref(channel));
	}
	json_decref(names);
	free(owner);
}

/* False: the caller has no channel NAME. */
static bool try_registered(struct api_request *r, const char *name)
{
	if (!may_use(r, name))
		return false;
	audit_secrets(r->coordinator->registry, name);
	return notify_try(r->coordinator->notify, name, tried_cb, r);
}

/* To an operator, a name means a channel of coordinator.yml first. */
static void handle_channel_test(struct api_request *r)
{
	struct notify *notify = r->coordinator->notify;
	char *name = whole_name(r);

	if (!(!caller_scope(r) && !strchr(r->params[0], '/') &&
		    notify_try(notify, r->params[0], tried_cb, r)) &&
		!try_registered(r, name))
		api_problem(r, 404, "not-found",
			caller_scope(r) ? "your organization has no channel with this name"
					: "no channel of coordinator.yml or of an organization has "
					  "this name",
			NULL);
	free(name);
}

/* ---- calls */

/* The alerts that a person on the phone acknowledges together, some at a time: there may be thousands. Twilio gets its answer
 * when all are done, and waits for 15 s. */
struct many {
	struct chore chore;
	struct api_request *r;
	struct callback_reaction reaction;
	size_t next; /* of reaction.more */
};

#define ALERTS_AT_ONCE 5

static void answer_call(struct api_request *r, const struct callback_reaction *reaction)
{
	api_reply_text(r, 200, "text/xml",
		reaction->text ? reaction->text : "<Response><Hangup/></Response>");
}

static void forget_many(void *arg)
{
	struct many *m = arg;

	chore_stop(&m->chore);
	free(m->reaction.text);
	free(m->reaction.alert);
	json_decref(m->reaction.more);
	free(m);
}

static void acknowledge(struct alerts *alerts, const char *alert, const char *by)
{
	const struct alert_act act = {.by = by, .verb = VERB_ACKNOWLEDGE};
	char why[ALERT_WHY_SIZE];
	json_t *document = NULL;

	(void)!alerts_act(alerts, alert, &act, &document, why, NULL, NULL);
	json_decref(document);
}

static bool acknowledge_some(void *arg)
{
	struct many *m = arg;

	for (int i = 0; i < ALERTS_AT_ONCE && m->next < json_array_size(m->reaction.more); i++)
		acknowledge(m->r->coordinator->alerts,
			json_string_value(json_array_get(m->reaction.more, m->next++)),
			m->reaction.by);
	if (m->next < json_array_size(m->reaction.more))
		return true;
	answer_call(m->r, &m->reaction);
	return false;
}

/* Does what a person on the phone wants. An alert that has closed meanwhile needs nothing any more. */
static void carry_out(struct alerts *alerts, const struct callback_reaction *reaction)
{
	const struct alert_act act = {.by = reaction->by,
		.verb = reaction->act == CALLBACK_ACKNOWLEDGE ? VERB_ACKNOWLEDGE
							      : VERB_REQUEST_ACTION};
	char why[ALERT_WHY_SIZE];
	json_t *alert = NULL;

	if (reaction->act == CALLBACK_NOTHING || !reaction->alert)
		return;
	(void)!alerts_act(alerts, reaction->alert, &act, &alert, why, NULL, NULL);
	json_decref(alert);
}

/* Twilio also tells of the end of calls that are over for us. These are told to end, and that is no error. */
static void handle_call(struct api_request *r)
{
	const struct callback callback = {.secret = r->params[0],
		.signature = api_header(r, "X-Twilio-Signature"),
		.form = r->body};
	struct callback_reaction reaction;
	enum callback_verdict verdict = notify_answer(r->coordinator->notify, &callback, &reaction);

	if (verdict == CALLBACK_FORGED) {
		api_problem(r, 403, "wrong-signature",
			"the request does not have the signature of the Twilio account", NULL);
		return;
	}
	if (verdict == CALLBACK_GENUINE)
		carry_out(r->coordinator->alerts, &reaction);
	if (reaction.more) {
		struct many *m = mem_alloc(sizeof(*m));

		m->r = r;
		m->reaction = reaction;
		r->context = m;
		r->context_free = forget_many;
		api_start_chore(r, &m->chore, acknowledge_some, m);
		return;
	}
	answer_call(r, &reaction);
	free(reaction.text);
	free(reaction.alert);
}

static const struct route routes[] = {
	{"POST", API_V1 "/channels/{channel}/test", "testChannel", ROLE_EDITOR, handle_channel_test,
		.by_organization = true, .gives = "channel_test",
		.summary = "Sends a test message through a channel, and waits for the answer of "
			   "its receiver."},
	{"POST", API_V1 "/calls/{call}", "answerCall", NO_KEY, handle_call, .form = true,
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "xml",
		.summary = "For Twilio: what a person on the phone hears, and which key was "
			   "pressed. Requests must have the account's signature."},
	{0},
};
const struct api_resource channels_resource = {"channels", routes};
