// SPDX-License-Identifier: MIT
#include "tests/whole/uplink.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/link/link.h"
#include "tests/whole/machine.h"

#include <stdlib.h>
#include <utlist.h>

/* A request, and later its reply. It is in transit, or the coordinator holds it. */
struct link_held {
	struct uplink *uplink;
	uint32_t pipe;
	enum message_type type; /* of the request */
	char *text;
	size_t size_bytes;
	struct message *reply;
	struct timer arrival;
	struct link_held *prev, *next;
};

static struct link_server {
	link_request_fn request;
	void *arg;
	struct link_held *held;
} server;

static uint32_t last_pipe;

static void held_free(struct link_held *held)
{
	message_free(held->reply);
	free(held->text);
	free(held);
}

static void hand_over(struct link_held *held)
{
	char *text = held->text;

	held->text = NULL;
	DL_APPEND(server.held, held);
	server.request(server.arg, held->type == MESSAGE_POLL ? LINK_ORDERS : LINK_REPORT, held,
		text, held->size_bytes);
	free(text);
}

static void travel(struct link_held *held, void (*arrive)(void *arg))
{
	DL_APPEND(held->uplink->in_transit, held);
	timer_init(&held->arrival, held->uplink->loop, arrive, held);
	timer_set(&held->arrival, held->uplink->delay_ms);
}

static void request_arrives(void *arg)
{
	struct link_held *held = arg;

	DL_DELETE(held->uplink->in_transit, held);
	hand_over(held);
}

static void send_message(struct uplink *u, enum message_type type, const void *message)
{
	struct link_held *held = mem_alloc(sizeof(*held));

	*held = (struct link_held){.uplink = u, .pipe = u->pipe, .type = type};
	held->text = message_encode(type, message, &held->size_bytes);
	if (u->delay_ms == 0)
		hand_over(held);
	else
		travel(held, request_arrives);
}

void uplink_report(struct uplink *u, struct report report)
{
	report.session = u->session;
	report.sent_wall_ms = clock_wall_ms();
	report.self_test = u->fails_self_test ? SELF_FAILED : SELF_OK;
	timer_set(&u->contact, HEARTBEAT_MS);
	send_message(u, MESSAGE_REPORT, &report);
}

static void contact_cb(void *arg)
{
	struct uplink *u = arg;
	struct hello hello = {.version = LINK_VERSION,
		.probe = (char *)(uintptr_t)u->name,
		.token = (char *)(uintptr_t)u->token,
		.host = (char *)(uintptr_t)u->host,
		.boot = u->boot,
		.software = (char[]){"quorate-probe/" QUORATE_VERSION}};

	if (u->session) {
		uplink_report(u, (struct report){0});
		return;
	}
	json_t *abilities = json_pack("{s:b, s:b, s:b, s:i}", "ipv4", true, "icmp", true,
		"compares", true, "release", INT32_MAX);

	/* By name, because this file is also compiled with the previous release. */
	ensure(schema_decode(&capabilities_schema, SCHEMA_WIRE, abilities, &hello.capabilities,
		       &(struct problems){}) == 0);
	json_decref(abilities);
	if (u->announce)
		u->announce(&hello.capabilities);
	send_message(u, MESSAGE_HELLO, &hello);
}

static void follow_reply(struct uplink *u, const struct message *reply)
{
	struct poll poll = {0};

	if (reply->type == MESSAGE_WELCOME) {
		u->session = mem_strdup(reply->u.welcome.session);
		timer_set(&u->contact, 0);
		if (u->welcomed)
			u->welcomed(u->arg);
	} else if (reply->type != MESSAGE_ORDERS || reply->u.orders.stale_session) {
		ensure(u->may_be_rejected);
		uplink_disconnect(u);
		uplink_connect(u, HEARTBEAT_MS);
		return;
	} else {
		u->take_orders(u->arg, &reply->u.orders);
		poll.revision = reply->u.orders.revision;
	}
	poll.session = u->session;
	send_message(u, MESSAGE_POLL, &poll);
}

static void take_reply(void *arg)
{
	struct link_held *held = arg;

	if (held->pipe == held->uplink->pipe)
		follow_reply(held->uplink, held->reply);
	held_free(held);
}

static void reply_arrives(void *arg)
{
	struct link_held *held = arg;

	DL_DELETE(held->uplink->in_transit, held);
	take_reply(held);
}

void uplink_init(struct uplink *u, struct loop *loop)
{
	u->loop = loop;
	u->pipe = ++last_pipe;
	timer_init(&u->contact, loop, contact_cb, u);
}

void uplink_connect(struct uplink *u, int64_t in_ms)
{
	timer_set(&u->contact, in_ms);
}

void uplink_disconnect(struct uplink *u)
{
	struct link_held *held, *next;

	u->pipe = ++last_pipe;
	mem_set(&u->session, NULL);
	timer_stop(&u->contact);
	DL_FOREACH_SAFE (u->in_transit, held, next) {
		timer_clear(&held->arrival);
		held_free(held);
	}
	u->in_transit = NULL;
}

/* ---- the coordinator's end */

REPLACES void link_drop(struct link_held *held)
{
	DL_DELETE(server.held, held);
	held_free(held);
}

REPLACES void link_reply(struct link_held *held, const void *data, size_t size_bytes)
{
	struct problems problems = {0};

	if (held->type == MESSAGE_REPORT || held->pipe != held->uplink->pipe) {
		link_drop(held);
		return;
	}
	DL_DELETE(server.held, held);
	held->reply = message_decode(data, size_bytes, &problems);
	ensure(held->reply);
	if (held->uplink->delay_ms == 0)
		loop_defer(held->uplink->loop, take_reply, held);
	else
		travel(held, reply_arrives);
}

REPLACES uint32_t link_pipe(const struct link_held *held)
{
	return held->pipe;
}

REPLACES int link_server_open(struct link_server **out, struct loop *loop UNUSED,
	const char *report_address UNUSED, const char *orders_address UNUSED,
	link_request_fn request, void *arg)
{
	server = (struct link_server){.request = request, .arg = arg};
	*out = &server;
	return 0;
}

REPLACES void link_server_close(struct link_server *closed)
{
	while (closed->held)
		link_drop(closed->held);
}
