// SPDX-License-Identifier: MIT
/*
 * A link at the door. The preface names the probe and the stream. The door then exchanges
 * nanomsg's greeting with our own endpoint on the probe's behalf, and only then responds
 * "accepted". After that the bytes are forwarded without decoding; the fleet manages the
 * sessions. A probe has one connection per stream. A newer one replaces the older, whose peer
 * may have vanished without closing it; but not one that is only seconds old, so that two
 * programs with the same token do not replace each other forever. `quorate-probe doctor` sends a
 * preface of its own. The door validates it like the others and responds with the probe's
 * status, but creates no link, so that the running probe is not disturbed.
 */
#include "coordinator/door/internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/messages.h"
#include "proto/link/thin_stream.h"
#include "proto/policy.h"

#include <arpa/inet.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <string.h>
#include <utlist.h>

#define PREFACE_MS       5000
#define GREETING_MS      2000
#define REPLACE_AFTER_MS 2000
#define METER_PARTS      8

/*
 * The longest silence of a live probe: a long poll for orders, and the time to send the next
 * one. A session without a heartbeat times out earlier, which gives the more precise reason.
 */
#define SILENT_MS (ORDERS_HOLD_MS + HEARTBEAT_MS)

/* ---- rejecting */

#define STANDBY_DETAIL                                                                             \
	"this coordinator is a standby; another one is active, or this one takes over within seconds"

static const struct {
	enum door_end end;
	const char *code, *detail;
} rejections[] = {
	{DOOR_END_MALFORMED, "malformed",
		"the first line is not a preface of the link; is this another program's port?"},
	{DOOR_END_VERSION, "version",
		"this coordinator speaks version 1 of the link; upgrade the older side"},
	{DOOR_END_UNAUTHORIZED, "unauthorized",
		"no probe of this name is registered with this token; 'quorate probe token NAME' issues a new token"},
	{DOOR_END_BUSY, "busy",
		"the coordinator cannot accept this connection now, or has just accepted another one from this probe"},
	{DOOR_END_STANDBY, PREFACE_STANDBY, STANDBY_DETAIL},
};

static void respond_and_close(
	struct visitor *v, const struct preface_answer *response, enum door_end why)
{
	char line[PREFACE_MAX_BYTES + 1];
	int size = preface_answer_encode(response, line, sizeof(line));

	ensure(size > 0);
	visitor_leave(v, line, (size_t)size, why);
}

static void reject_preface(struct visitor *v, enum door_end why)
{
	char code[16], detail[160];
	struct preface_answer response = {.code = code, .detail = detail};
	int skipped = why == DOOR_END_STANDBY ? -1 : log_ratelimit("door.refused", 10000);

	for (size_t i = 0; i < ARRAY_LEN(rejections); i++) {
		if (rejections[i].end != why)
			continue;
		snprintf(code, sizeof(code), "%s", rejections[i].code);
		snprintf(detail, sizeof(detail), "%s", rejections[i].detail);
	}
	if (skipped >= 0)
		log_warning("door.refused probe=%s address=%s code=%s skipped=%d",
			log_quote(v->probe), visitor_address(v), code, skipped);
	respond_and_close(v, &response, why);
}

/* ---- joining nanomsg's end */

static void replace_older(struct visitor *newer)
{
	struct visitor *v, *next;

	DL_FOREACH_SAFE (newer->door->visitors, v, next)
		if (v != newer && v->probe_key == newer->probe_key && v->stream == newer->stream)
			visitor_end(v, DOOR_END_REPLACED);
}

/* ---- linked */

void link_hold(struct visitor *v, int64_t wait_ms)
{
	splice_hold(&v->splice, true);
	timer_set(&v->hold, wait_ms);
}

void link_resume(void *visitor)
{
	struct visitor *v = visitor;

	v->heard_at_ms = clock_now_ms();
	splice_hold(&v->splice, false);
}

void link_check_silence(struct visitor *v)
{
	int64_t now_ms = clock_now_ms(), left_ms = v->heard_at_ms + SILENT_MS - now_ms;

	if (timer_is_set(&v->hold)) /* we have paused reading, so the probe is not at fault */
		left_ms = SILENT_MS;
	if (left_ms > 0)
		timer_set(&v->deadline, left_ms);
	else
		visitor_end(v, DOOR_END_SILENT);
}

/*
 * Counts the messages and bytes that pass, and stops reading from a probe that exceeds its limits.
 */
static bool meter(void *arg, struct evbuffer *in)
{
	struct visitor *v = arg;
	struct evbuffer_iovec part[METER_PARTS];
	size_t size = evbuffer_get_length(in);
	int64_t messages = 0, more = 0;
	int n = evbuffer_peek(in, -1, NULL, part, METER_PARTS);

	if (size == 0)
		return true;
	if (n > METER_PARTS) {
		evbuffer_pullup(in, -1);
		n = evbuffer_peek(in, -1, NULL, part, METER_PARTS);
	}
	for (int i = 0; i < n && more != -1; i++, messages += more)
		more = frames_count(&v->frames, part[i].iov_base, part[i].iov_len);
	if (more == -1) {
		visitor_end(v, DOOR_END_MALFORMED);
		return false;
	}
	v->heard_at_ms = clock_now_ms();
	fleet_charge(v->door->c->fleet, v->probe_key, messages, (int64_t)size);
	return true;
}

static void write_accepted(struct visitor *v)
{
	struct preface_answer yes = {.accepted = true, .facts = {.now_wall_ms = UNSET}};
	char line[PREFACE_MAX_BYTES + 1];
	int size = preface_answer_encode(&yes, line, sizeof(line));

	ensure(size > 0);
	bufferevent_write(v->near, line, (size_t)size);
}

/* A loopback address is that of a tunnel or a proxy, unless the probe runs here, which its host
 * shows. */
static void note_source(const struct visitor *v)
{
	bool is_loopback = policy_address_is_loopback(&v->address);

	fleet_record_source_address(
		v->door->c->fleet, v->probe_key, is_loopback ? NULL : visitor_address(v));
}

static void accept_link(struct visitor *v)
{
	struct fleet *f = v->door->c->fleet;

	replace_older(v);
	if (v->stream == LINK_REPORT) {
		thin_stream_set(bufferevent_getfd(v->near));
		note_source(v);
	}
	write_accepted(v);
	v->linked_at_ms = v->heard_at_ms = clock_now_ms();
	log_info("door.linked probe=%s stream=%s address=%s", log_quote(v->probe),
		link_stream_names[v->stream], visitor_address(v));
	fleet_link_opened(f, v->probe_key);
	if (!visitor_splice(v, VISITOR_LINKED, meter))
		return;
	timer_set(&v->deadline, SILENT_MS);
	/* A new connection does not cancel the debt of the old one. */
	if (fleet_wait_ms(f, v->probe_key) > 0)
		link_hold(v, fleet_wait_ms(f, v->probe_key));
}

static void greeting_read_cb(struct bufferevent *far, void *arg)
{
	struct visitor *v = arg;
	unsigned char greeting[GREETING_BYTES];

	if (evbuffer_get_length(bufferevent_get_input(far)) < sizeof(greeting))
		return;
	bufferevent_read(far, greeting, sizeof(greeting));
	if (greeting_is(greeting, GREETING_REP))
		accept_link(v);
	else
		reject_preface(v, DOOR_END_BUSY);
}

static void greeting_event_cb(struct bufferevent *far UNUSED, short what, void *arg)
{
	if (!(what & BEV_EVENT_CONNECTED))
		reject_preface(arg, DOOR_END_BUSY);
}

static void near_gone_cb(struct bufferevent *near, short what UNUSED, void *arg)
{
	struct visitor *v = arg;

	if (v->phase == VISITOR_PREFACE && evbuffer_get_length(bufferevent_get_input(near)) == 0)
		/* A probe compares the pin after the handshake. */
		visitor_rejected_certificate(v, false);
	visitor_end(v, DOOR_END_CLOSED);
}

static void join(struct visitor *v)
{
	unsigned char greeting[GREETING_BYTES];

	v->far = visitor_connect(v, v->door->endpoint[v->stream]);
	if (!v->far) {
		reject_preface(v, DOOR_END_BUSY);
		return;
	}
	visitor_set_phase(v, VISITOR_JOINING);
	timer_set(&v->deadline, GREETING_MS);
	bufferevent_disable(v->near, EV_READ);
	bufferevent_setcb(v->near, NULL, NULL, near_gone_cb, v);
	bufferevent_setcb(v->far, greeting_read_cb, NULL, greeting_event_cb, v);
	bufferevent_enable(v->far, EV_READ | EV_WRITE);
	greeting_make(greeting, GREETING_REQ);
	bufferevent_write(v->far, greeting, sizeof(greeting));
}

/* ---- the query of `quorate-probe doctor` */

static void respond_to_doctor(struct visitor *v, const struct probe *probe)
{
	struct fleet_facts facts;
	char standing[32];
	struct preface_answer yes = {.accepted = true};

	fleet_facts(v->door->c->fleet, probe, &facts);
	snprintf(standing, sizeof(standing), "%s", standing_names[facts.standing]);
	yes.facts = (struct preface_facts){.now_wall_ms = clock_wall_ms(), .standing = standing};
	respond_and_close(v, &yes, DOOR_END_CLOSED);
}

/* ---- an API client that a standby proxies */

static bool is_coordinator(const struct visitor *v, const struct preface *preface)
{
	const char *secret = v->door->c->cluster_secret;

	return secret && strlen(secret) == strlen(preface->token) &&
	       CRYPTO_memcmp(secret, preface->token, strlen(secret)) == 0;
}

static enum door_end validate_partner(struct visitor *v, const struct preface *preface)
{
	if (!is_coordinator(v, preface))
		return DOOR_END_UNAUTHORIZED;
	return preface->client && inet_pton(AF_INET6, preface->client, &v->address) == 1
		       ? DOOR_END_CLOSED
		       : DOOR_END_MALFORMED;
}

static void join_api(struct visitor *v)
{
	v->far = visitor_connect(v, v->door->api_path);
	if (!v->far) {
		reject_preface(v, DOOR_END_BUSY);
		return;
	}
	write_accepted(v);
	(void)visitor_splice(v, VISITOR_API, NULL);
}

/* ---- the preface */

static bool has_recent_link(const struct door *d, uint32_t probe_key, enum link_stream stream)
{
	const struct visitor *v;

	DL_FOREACH (d->visitors, v)
		if (v->phase == VISITOR_LINKED && v->probe_key == probe_key &&
			v->stream == stream && clock_now_ms() - v->linked_at_ms < REPLACE_AFTER_MS)
			return true;
	return false;
}

/*
 * Validates PREFACE. Returns DOOR_END_CLOSED if it is accepted, and otherwise the reason for
 * rejecting it. Sets *OUT if it comes from a probe.
 */
static enum door_end validate_preface(
	struct visitor *v, const struct preface *preface, struct probe **out)
{
	struct probe *probe;

	v->probe = mem_strdup(preface->probe);
	if (preface->version != PREFACE_VERSION)
		return DOOR_END_VERSION;
	if (preface->stream == PREFACE_MEMOS)
		return is_coordinator(v, preface) ? DOOR_END_CLOSED : DOOR_END_UNAUTHORIZED;
	if (v->door->handover)
		return DOOR_END_STANDBY;
	if (preface->stream == PREFACE_API)
		return validate_partner(v, preface);
	*out = probe = registry_probe(v->door->c->registry, preface->probe);
	if (!probe || !registry_token_fits(probe, preface->token))
		return DOOR_END_UNAUTHORIZED;
	if (preface->stream == PREFACE_DOCTOR)
		return DOOR_END_CLOSED;
	v->stream = (enum link_stream)preface->stream;
	if (has_recent_link(v->door, probe->key, v->stream))
		return DOOR_END_BUSY;
	v->probe_key = probe->key;
	v->token_hash = mem_strdup(probe->token_hash);
	return DOOR_END_CLOSED;
}

static void handle_preface(struct visitor *v, const char *line, size_t size_bytes)
{
	struct problems problems = {0};
	struct preface preface;
	struct probe *probe = NULL;
	enum door_end end = DOOR_END_MALFORMED;

	if (preface_decode(line, size_bytes, &preface, &problems) == 0)
		end = validate_preface(v, &preface, &probe);
	if (end != DOOR_END_CLOSED)
		reject_preface(v, end);
	else if (preface.stream == PREFACE_DOCTOR)
		respond_to_doctor(v, probe);
	else if (preface.stream == PREFACE_API)
		join_api(v);
	else if (preface.stream == PREFACE_MEMOS)
		snapshot_link_receive(v);
	else
		join(v);
	preface_clear(&preface);
}

int link_read_line(struct bufferevent *from, char line[PREFACE_MAX_BYTES])
{
	struct evbuffer *in = bufferevent_get_input(from);
	ev_ssize_t n = evbuffer_copyout(in, line, PREFACE_MAX_BYTES);
	const char *end = n > 0 ? memchr(line, '\n', (size_t)n) : NULL;

	if (!end)
		return n == PREFACE_MAX_BYTES ? -1 : 0;
	evbuffer_drain(in, (size_t)(end + 1 - line));
	return (int)(end + 1 - line);
}

static void preface_cb(struct bufferevent *near, void *arg)
{
	char line[PREFACE_MAX_BYTES];
	int size = link_read_line(near, line);

	if (size > 0)
		handle_preface(arg, line, (size_t)size);
	else if (size == -1)
		reject_preface(arg, DOOR_END_MALFORMED);
	explicit_bzero(line, sizeof(line)); /* the token */
}

void link_await_preface(struct visitor *v)
{
	visitor_set_phase(v, VISITOR_PREFACE);
	timer_set(&v->deadline, PREFACE_MS);
	bufferevent_setcb(v->near, preface_cb, NULL, near_gone_cb, v);
}
