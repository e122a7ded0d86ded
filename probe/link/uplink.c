// SPDX-License-Identifier: MIT
/*
 * The state of a connection. Only change() changes it:
 *
 *   IDLE --> DIALLING --connected--> PREFACE --accepted--> ACCEPTED --nanomsg connects--> SPLICED
 *
 * A failure in any state leads to BACK_OFF, and after a pause to DIALLING.
 *
 * Invariants: a dial exists from DIALLING to SPLICED, a relay from ACCEPTED to SPLICED. The only
 * timer is the deadline of the state, or the end of BACK_OFF.
 */
#include "probe/link/uplink.h"

#include "probe/link/agent.h"
#include "probe/link/preface_exchange.h"
#include "probe/link/relay.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/link/thin_stream.h"

#include <stdlib.h>
#include <string.h>

#define GUARD_MS    (DIAL_MS + 1000) /* libcurl itself ends the attempt after DIAL_MS */
#define ACCEPTED_MS 10000            /* nanomsg tries several times a second */
#define SETTLED_MS  2000             /* a connection that lasted so long was a good one */
/* A request to cut a younger connection may concern the previous one, and is ignored. */
#define CUT_AFTER_MS  5000
#define REFUSED_ROUND 3 /* index in the table of pauses: 1 s, then longer */
/* Without a connection, pauses are 4 s at most. TCP sends nothing in the last 8 s of an attempt, so
 * a probe is back within 15 s. */
#define FAILED_ROUND 5
/* 16 s at most. A new host has another key until its backup is restored, and reports a probe as
 * lost 30 s later. */
#define DISTRUSTED_ROUND 7
/* While a coordinator is a standby, pauses are 1 s at most; 4 s if none has taken over for a
 * while. */
#define STANDBY_ROUND      3
#define STANDBY_LATE_ROUND 5
#define STANDBY_ROUNDS     30
/* With several addresses, one that does not respond must not delay the others for long. */
#define GUARD_SHORT_MS 6000

enum uplink_state { IDLE, DIALLING, PREFACE, ACCEPTED, SPLICED, BACK_OFF };
static const char *const state_names[] = {
	"idle", "dialling", "preface", "accepted", "spliced", "back-off"};

struct uplink {
	struct loop *loop;
	struct curl_loop *cl;
	struct uplink_config config;
	enum uplink_state state;
	struct timer timer;
	struct uplink_turn turn;
	char *dialled; /* the address of the last attempt, which may have left the list since */
	/* The address and the IP of the last direct connection. After a failed lookup of that
	 * address, the next attempt uses the IP, so that an outage of DNS loses no probe. */
	char *known_address, *known_ip;
	bool is_unresolved, uses_ip;
	struct dial *dial;
	struct relay *relay;
	int half_closed;                       /* see relay_open() */
	struct preface_exchange *introduction; /* valid in PREFACE */
	int64_t spliced_at_ms;
	char *logged[UPLINK_ADDRESSES_MAX]; /* the last failure that was logged, for each address */
};

static void dial_now(struct uplink *u);

/* Keeps the pauses short after a standby was seen, which does not respond while it takes over. */
static void limit_standby_pause(struct uplink_turn *t)
{
	int most = ++t->standbys > STANDBY_ROUNDS ? STANDBY_LATE_ROUND : STANDBY_ROUND;

	t->standby = false;
	if (t->rounds > most)
		t->rounds = most;
}

int64_t uplink_next_ms(struct uplink_turn *t, size_t n, enum uplink_end end, uint64_t random)
{
	if (end == UPLINK_LOST) { /* the same address is tried first */
		*t = (struct uplink_turn){.address = t->address};
		return agent_backoff_ms(0, random);
	}
	/*
	 * The door now has its other certificate ready for our network
	 * (coordinator/door/unpinned.c). During a pause, another probe of this network might make
	 * it change back.
	 */
	t->second_try = end == UPLINK_DISTRUSTED && !t->second_try;
	if (t->second_try)
		return 0;
	t->address = (t->address + 1) % n;
	t->tried++;
	t->standby |= end == UPLINK_STANDBY;
	if (end != UPLINK_REFUSED && t->tried < n)
		return 0;
	t->tried = 0;
	t->rounds++;
	if (end == UPLINK_REFUSED && t->rounds < REFUSED_ROUND)
		t->rounds = REFUSED_ROUND;
	if (end == UPLINK_DISTRUSTED && t->rounds > DISTRUSTED_ROUND)
		t->rounds = DISTRUSTED_ROUND;
	if (t->standby || t->standbys > 0)
		limit_standby_pause(t);
	return agent_backoff_ms(
		end == UPLINK_FAILED && t->rounds > FAILED_ROUND ? FAILED_ROUND : t->rounds,
		random);
}

static const char *address(const struct uplink *u)
{
	const struct strings *addresses = &u->config.dial->coordinator->addresses;
	return addresses->item[u->turn.address % addresses->n]; /* the list may have changed */
}

static void change(struct uplink *u, enum uplink_state state, const char *why)
{
	const char *stream = u->config.stream == LINK_REPORT ? "report" : "orders";
	if (u->state == SPLICED || state == SPLICED)
		log_info("uplink.state stream=%s old=%s new=%s address=%s why=%s", stream,
			state_names[u->state], state_names[state], log_quote(address(u)),
			log_quote(why));
	else
		log_debug("uplink.state stream=%s old=%s new=%s address=%s why=%s", stream,
			state_names[u->state], state_names[state], log_quote(address(u)),
			log_quote(why));
	u->state = state;
}

/* Whether two messages are the same except for their numbers, which are milliseconds and ports. */
static bool same_except_numbers(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, "0123456789");
		b += strspn(b, "0123456789");
		if (*a != *b)
			return false;
		if (!*a)
			return true;
	}
}

/* Logs a failure of an address once, until it changes or a connection has worked. */
static void log_uplink_failure(struct uplink *u, enum uplink_end end, const char *why)
{
	char **logged = &u->logged[u->turn.address];
	if (*logged && same_except_numbers(*logged, why))
		return;
	mem_set(logged, why);
	const char *stream = u->config.stream == LINK_REPORT ? "report" : "orders";
	if (end == UPLINK_STANDBY)
		log_info("uplink.standby stream=%s address=%s", stream, log_quote(address(u)));
	else if (end == UPLINK_REFUSED)
		log_error("uplink.refused stream=%s address=%s error=%s", stream,
			log_quote(address(u)), log_quote(why));
	else
		log_warning("uplink.failed stream=%s address=%s error=%s", stream,
			log_quote(address(u)), log_quote(why));
}

static void close_connection(struct uplink *u)
{
	timer_stop(&u->timer);
	preface_exchange_free(u->introduction);
	relay_close(u->relay);
	dial_free(u->dial);
	u->introduction = NULL;
	u->relay = NULL;
	u->dial = NULL;
}

static void note_failed_lookup(struct uplink *u)
{
	struct dial_facts facts;
	dial_facts(u->dial, &facts);
	if (text_same(u->dialled, u->known_address) && !u->uses_ip)
		u->is_unresolved = facts.code == CURLE_COULDNT_RESOLVE_HOST || !facts.looked_up;
}

/* Ends everything that is under way. WHY may belong to the dial, so it is logged first. */
static void give_up(struct uplink *u, enum uplink_end end, const char *why)
{
	bool spliced = u->state == SPLICED;
	bool settled = spliced && clock_now_ms() - u->spliced_at_ms >= SETTLED_MS;
	if (u->state == DIALLING)
		note_failed_lookup(u);
	if (!spliced)
		log_uplink_failure(u, end, why);
	change(u, BACK_OFF, why);
	close_connection(u);
	int64_t ms = uplink_next_ms(&u->turn, u->config.dial->coordinator->addresses.n,
		settled ? UPLINK_LOST : end, rand_below(UINT32_MAX));
	timer_set(&u->timer, ms);
}

static void on_timer(void *arg)
{
	struct uplink *u = arg;
	switch (u->state) {
	case IDLE:
	case BACK_OFF:
		dial_now(u);
		break;
	case DIALLING:
		give_up(u, UPLINK_FAILED, "no connection in time");
		break;
	case PREFACE:
		give_up(u, UPLINK_FAILED, "no response to the preface in time");
		break;
	case ACCEPTED:
		give_up(u, UPLINK_FAILED, "the local side did not connect in time");
		break;
	case SPLICED:
		break;
	}
}

/* ---- spliced */

static void on_spliced(void *arg)
{
	struct uplink *u = arg;
	timer_stop(&u->timer);
	u->spliced_at_ms = clock_now_ms();
	for (size_t i = 0; i < UPLINK_ADDRESSES_MAX; i++)
		mem_set(&u->logged[i], NULL);
	change(u, SPLICED, "accepted");
}

static void on_ended(void *arg, const char *why)
{
	give_up(arg, UPLINK_FAILED, why);
}

static void accepted(struct uplink *u)
{
	struct relay_hooks hooks = {.spliced = on_spliced, .ended = on_ended, .arg = u};
	preface_exchange_free(u->introduction); /* from now on the relay watches the connection */
	u->introduction = NULL;
	u->relay = relay_open(u->loop, u->config.path, &u->half_closed, u->dial, &hooks);
	if (!u->relay) {
		give_up(u, UPLINK_FAILED, "the local socket could not be created");
		return;
	}
	change(u, ACCEPTED, "accepted");
	timer_set(&u->timer, ACCEPTED_MS);
}

/* ---- preface */

static void refused(struct uplink *u, const struct preface_answer *answer)
{
	char *why = mem_printf("refused: %s: %s", answer->code ? answer->code : "",
		answer->detail ? answer->detail : "");
	bool standby = answer->code && strcmp(answer->code, PREFACE_STANDBY) == 0;
	give_up(u, standby ? UPLINK_STANDBY : UPLINK_REFUSED, why);
	free(why);
}

static void on_preface_response(void *arg, const struct preface_answer *answer, const char *error)
{
	struct uplink *u = arg;
	if (error)
		give_up(u, UPLINK_FAILED, error);
	else if (answer->accepted)
		accepted(u);
	else
		refused(u, answer);
}

static void report_connected_address(struct uplink *u)
{
	struct dial_facts facts;
	struct sockaddr_storage address;
	dial_facts(u->dial, &facts);
	if (facts.proxy_status || !net_parse_literal(facts.address, &address))
		return;
	mem_set(&u->known_address, u->dialled);
	mem_set(&u->known_ip, facts.address);
	if (u->config.connected)
		u->config.connected(u->config.arg, (const struct sockaddr *)&address);
}

static void on_dialled(void *arg, const char *error)
{
	struct uplink *u = arg;
	if (error) {
		give_up(u, dial_distrusts(u->dial) ? UPLINK_DISTRUSTED : UPLINK_FAILED, error);
		return;
	}
	report_connected_address(u);
	if (u->config.stream == LINK_REPORT)
		thin_stream_set(dial_fd(u->dial));
	change(u, PREFACE, "connected");
	timer_set(&u->timer, PREFACE_MS);
	u->introduction =
		preface_exchange_start(u->loop, u->dial, (enum preface_stream)u->config.stream,
			u->config.probe, u->config.token, on_preface_response, u);
}

static void dial_now(struct uplink *u)
{
	change(u, DIALLING, "attempt");
	mem_set(&u->dialled, address(u));
	u->uses_ip = u->is_unresolved && text_same(u->dialled, u->known_address);
	if (u->uses_ip)
		u->is_unresolved = false;
	u->dial = dial_start_at(
		u->cl, u->config.dial, address(u), u->uses_ip ? u->known_ip : NULL, on_dialled, u);
	timer_set(&u->timer,
		u->config.dial->coordinator->addresses.n > 1 ? GUARD_SHORT_MS : GUARD_MS);
}

/* ---- the uplink */

struct uplink *uplink_new(
	struct loop *loop, struct curl_loop *cl, const struct uplink_config *config)
{
	struct uplink *u = mem_alloc(sizeof *u);
	*u = (struct uplink){.loop = loop, .cl = cl, .config = *config, .half_closed = -1};
	ensure(config->dial->coordinator->addresses.n >= 1 &&
		config->dial->coordinator->addresses.n <= UPLINK_ADDRESSES_MAX);
	timer_init(&u->timer, loop, on_timer, u);
	timer_set(&u->timer, 0);
	return u;
}

void uplink_free(struct uplink *u)
{
	if (!u)
		return;
	close_connection(u);
	relay_release(&u->half_closed);
	timer_clear(&u->timer);
	for (size_t i = 0; i < UPLINK_ADDRESSES_MAX; i++)
		free(u->logged[i]);
	free(u->known_address);
	free(u->known_ip);
	free(u->dialled);
	free(u);
}

void uplink_cut(struct uplink *u)
{
	if (u->state == SPLICED && clock_now_ms() - u->spliced_at_ms >= CUT_AFTER_MS)
		give_up(u, UPLINK_FAILED, "the coordinator does not respond");
}

size_t uplink_address(const struct uplink *u)
{
	return u->turn.address;
}

const char *uplink_working_address(const struct uplink *u)
{
	return u->state == SPLICED ? u->dialled : NULL;
}

void uplink_relist(struct uplink *u)
{
	const struct strings *addresses = &u->config.dial->coordinator->addresses;
	size_t i = 0;

	if (u->state == IDLE || u->state == BACK_OFF)
		return;
	while (i + 1 < addresses->n && strcmp(addresses->item[i], u->dialled) != 0)
		i++;
	u->turn.address = i;
}

void uplink_move(struct uplink *u, size_t address)
{
	if (u->state == SPLICED && u->turn.address == address)
		return;
	change(u, BACK_OFF, "the coordinator is at another address");
	close_connection(u);
	u->turn = (struct uplink_turn){.address = address};
	timer_set(&u->timer, 0);
}
