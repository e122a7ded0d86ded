// SPDX-License-Identifier: MIT
/*
 * Authenticates probes. A probe's token opens a session, and a message is trusted only for the
 * probe whose session it carries. When the same probe logs in again, the first session ends.
 */
#include "coordinator/fleet/internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void session_reply_stale(struct link_held *held)
{
	session_reply(held, MESSAGE_ORDERS, &(struct orders){.stale_session = true});
}

void session_end(struct connected_probe *m)
{
	if (!m->session[0])
		return;
	HASH_DELETE(hh_session, m->fleet->sessions, m);
	explicit_bzero(m->session, sizeof(m->session));
	timer_stop(&m->answer);
	timer_stop(&m->silence);
	if (m->poll)
		session_reply_stale(m->poll);
	m->poll = NULL;
	m->fleet->counts.sessions--;
}

void session_timeout_cb(void *arg)
{
	struct connected_probe *m = arg;
	struct fleet *f = m->fleet;
	const struct probe *probe = registry_probe_by_key(f->c->registry, m->key);

	log_warning(
		"probe.silent name=%s silent_ms=%d detail=\"no heartbeat: its session has ended\"",
		log_quote(probe ? probe->name : NULL), SESSION_SILENT_MS);
	f->counts.silent_sessions++;
	/*
	 * With no connection left at the door, the probe has closed it, or it is local. Neither is
	 * a network failure.
	 */
	m->hung_up = m->links == 0;
	session_end(m);
	if (f->wire.cut_silent)
		f->wire.cut_silent(f->wire.arg, m->key);
}

/* ---- hello */

void session_reply(struct link_held *held, enum message_type type, const void *message)
{
	size_t size_bytes;
	char *text = message_encode(type, message, &size_bytes);

	link_reply(held, text, size_bytes);
	free(text);
}

static void reject_hello(
	struct link_held *held, const char *code, const char *detail, const struct hello *hello)
{
	char code_text[32], detail_text[256];
	struct refused refused = {.code = code_text, .detail = detail_text};

	snprintf(code_text, sizeof(code_text), "%s", code);
	snprintf(detail_text, sizeof(detail_text), "%s", detail);
	if (log_ratelimit("probe.refused", 10000) >= 0)
		log_warning("probe.refused name=%s code=%s", log_quote(hello->probe), code);
	session_reply(held, MESSAGE_REFUSED, &refused);
}

static void begin_session(struct connected_probe *m, struct hello *hello)
{
	session_end(m);
	if (!id_equal(&m->hello.boot, &hello->boot)) {
		memset(m->window, 0, sizeof(m->window));
		m->window_top = 0;
	}
	schema_clear(&hello_schema, &m->hello);
	m->hello = *hello;
	memset(hello, 0, sizeof(*hello));
	explicit_bzero(m->hello.token, strlen(m->hello.token));
	rand_hex(m->session, (SESSION_TEXT_SIZE - 1) / 2);
	memcpy(m->session_index, m->session, SESSION_INDEX_BYTES);
	HASH_ADD(hh_session, m->fleet->sessions, session_index, SESSION_INDEX_BYTES, m);
	m->fleet->counts.sessions++;
	m->seen = true;
	m->hung_up = false;
	m->opened_at_ms = m->reported_at_ms = clock_now_ms();
	m->searches_applied = m->fleet->searches_requested;
	m->reset = m->snapshot = true;
	timer_set(&m->silence, SESSION_SILENT_MS);
	order_log_forget(&m->orders, m->orders.revision);
	fleet_drop_requests(m);
}

/*
 * Records BOOT, and returns whether another process had replaced it before. A probe that keeps
 * restarting has a new boot each time, whereas two processes with one token alternate.
 */
static bool record_boot(struct connected_probe *m, const struct id *boot)
{
	bool has_returned = false;

	if (id_equal(&m->boot, boot))
		return false;
	for (int i = 0; i < PAST_BOOTS; i++)
		if (id_equal(&m->past[i], boot))
			has_returned = true;
	m->past[m->next_past++ % PAST_BOOTS] = m->boot;
	m->boot = *boot;
	return has_returned;
}

/*
 * Rejects HELLO and returns true if two processes use its token. Neither is trusted until one of
 * them has stopped for a while.
 */
static bool reject_shared_token(struct fleet *f, struct connected_probe *m,
	const struct probe *probe, const struct hello *hello, struct link_held *held)
{
	if (record_boot(m, &hello->boot)) {
		f->counts.takeovers++;
		verdicts_record_session_takeover(f->c->verdicts, probe);
	}
	if (!verdicts_token_is_shared(f->c->verdicts, probe->key))
		return false;
	/* The connections may stay open, since their messages are rejected without a session. */
	session_end(m);
	reject_hello(held, "twins",
		"another program uses this probe's token too, so both are rejected; 'quorate probe token NAME' issues a new one",
		hello);
	return true;
}

void session_add_unsent_pins(
	struct connected_probe *m, struct strings *out, char *storage[FLEET_PINS])
{
	const struct fleet_wire *wire = &m->fleet->wire;
	size_t n = wire->pins ? wire->pins(wire->arg, m->key, storage) : 0;

	if (!m->session[0] || n == 0 || (m->pins_told && strcmp(m->pins_told, storage[n - 1]) == 0))
		return;
	mem_set(&m->pins_told, storage[n - 1]);
	*out = (struct strings){.item = storage, .n = n};
}

static void update_location(
	struct fleet *f, struct probe *probe, const char *host, const char *address)
{
	if (registry_locate_probe(f->c->registry, probe, host, address))
		verdicts_capabilities_changed(f->c->verdicts, probe);
}

void fleet_record_source_address(struct fleet *f, uint32_t probe_key, const char *address)
{
	struct probe *probe = registry_probe_by_key(f->c->registry, probe_key);

	if (probe)
		update_location(f, probe, probe->host, address);
}

void session_handle_hello(
	struct fleet *f, struct link_held *held, struct hello *hello, size_t size_bytes)
{
	struct probe *probe = registry_probe(f->c->registry, hello->probe);
	struct welcome welcome = {.heartbeat_ms = f->c->cluster ? HEARTBEAT_SHORT_MS : HEARTBEAT_MS,
		.now_wall_ms = clock_wall_ms()};
	char *pins[FLEET_PINS];
	struct connected_probe *m;

	if (hello->version != LINK_VERSION) {
		reject_hello(held, "version",
			"this coordinator speaks version 1 of the link; upgrade the older side",
			hello);
		return;
	}
	if (!probe || !registry_token_fits(probe, hello->token)) {
		reject_hello(held, "unauthorized",
			"no probe of this name is registered with this token; 'quorate probe add NAME' registers one, "
			"'quorate probe token NAME' issues a new token",
			hello);
		return;
	}
	m = fleet_member(f, probe->key);
	if (!limits_charge_message(m, size_bytes)) {
		reject_hello(held, "busy", limits_exceeded_text, hello);
		return;
	}
	if (reject_shared_token(f, m, probe, hello, held))
		return;
	begin_session(m, hello);
	m->pipe = link_pipe(held);
	mem_set(&m->token_hash, probe->token_hash);
	m->heard_wall_ms = welcome.now_wall_ms;
	log_info("probe.joined name=%s software=%s", probe->name, log_quote(m->hello.software));
	welcome.session = m->session;
	welcome.probe_id = probe->id;
	mem_set(&m->pins_told, NULL);
	session_add_unsent_pins(m, &welcome.pins, pins);
	if (f->c->cluster)
		welcome.addresses = f->c->conf.door_addresses;
	session_reply(held, MESSAGE_WELCOME, &welcome);
	if (probe->joined_wall_ms == UNSET)
		registry_probe_joined(f->c->registry, probe, welcome.now_wall_ms);
	if (registry_announce(f->c->registry, probe, &m->hello.capabilities, welcome.now_wall_ms)) {
		log_info("probe.announced name=%s", probe->name);
		verdicts_capabilities_changed(f->c->verdicts, probe);
	}
	/* Only the door knows the address of a probe. */
	update_location(f, probe, m->hello.host, m->links > 0 ? probe->source_address : NULL);
	verdicts_record_contact(f->c->verdicts, probe);
}

struct connected_probe *session_find_probe(struct fleet *f, const char *session)
{
	struct connected_probe *m;

	if (!session || strlen(session) != SESSION_TEXT_SIZE - 1)
		return NULL;
	HASH_FIND(hh_session, f->sessions, session, SESSION_INDEX_BYTES, m);
	return m && bytes_equal(m->session, session, SESSION_TEXT_SIZE - 1) ? m : NULL;
}
