// SPDX-License-Identifier: MIT
#include "probe/engine/race.h"

#include "probe/engine/pinned.h"
#include "probe/net/resolver.h"
#include "probe/net/unit_filter.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define DELAY_MIN_US 10000 /* RFC 8305, section 5 */

static void stop_attempt(struct race_attempt *a)
{
	if (!a->is_pending)
		return;
	a->is_pending = false;
	a->race->client->stop(a);
}

static int count_pending(const struct race *race)
{
	int n = 0;
	for (int i = 0; i < race->started; i++)
		n += race->attempt[i]->is_pending;
	return n;
}

/* ---- failures */

/*
 * The failure with the highest rank is reported. An address that the probe could not check may
 * work, so the others are no evidence of an outage. An address that this probe can never reach does
 * not count.
 */
static int rank_of(enum reason reason)
{
	if (reason == REASON_INTERNAL_NETWORK)
		return 0;
	if (reason == REASON_INTERNAL_PERMISSION || reason == REASON_INTERNAL_SOURCE)
		return 1;
	if (reason == REASON_DNS_TIMEOUT) /* another server's response says more than silence */
		return 2;
	return reason_class(reason) == REASON_CLASS_INTERNAL ? 4 : 3;
}

static void record_failure(struct race_attempt *a, enum reason reason, char *detail)
{
	struct race *race = a->race;
	stop_attempt(a);
	a->reason = reason;
	a->detail = detail;
	check_trace(race->check, "%s", detail);
	if (race->reported == NULL || a == race->winner ||
		rank_of(reason) >= rank_of(race->reported->reason))
		race->reported = a;
}

static void give_up(struct race_attempt *a)
{
	char *detail;
	if (!a->is_pending)
		return;
	enum reason reason = a->race->client->explain(a, &detail);
	record_failure(a, reason, detail);
}

/* ---- the outcome */

/* Makes A the address of the result, and lists the other ones that have failed. */
static void publish(const struct race_attempt *a)
{
	const struct race *race = a->race;
	if (a->reason != REASON_INTERNAL_NETWORK)
		mem_set(&race->check->result.address, a->at);
	for (int i = 0; i < race->started && !race->is_third_party; i++) {
		const struct race_attempt *other = race->attempt[i];
		if (other != a && reason_class(other->reason) == REASON_CLASS_DOWN)
			check_pass_over(race->check, other->to, other->reason);
	}
}

static bool has_one_family(const struct race *race)
{
	for (int i = 1; i < race->n; i++)
		if (race->address[i].any.sa_family != race->address[0].any.sa_family)
			return false;
	return true;
}

static void lose(struct race *race)
{
	struct race_attempt *a = race->reported;
	char detail[RESULT_DETAIL_MAX_BYTES];
	timer_stop(&race->next);
	publish(a);
	mem_set(&race->check->result.reported_by, a->by[0] != '\0' ? a->by : NULL);
	if (a->reason == REASON_INTERNAL_NETWORK && has_one_family(race) &&
		net_explain_family(a->to, detail, sizeof(detail)))
		mem_set(&a->detail, detail);
	if (race->client->lost != NULL)
		race->client->lost(a);
	else
		check_end(race->check, a->reason, "%s", a->detail);
}

void race_fail(struct race_attempt *a, enum reason reason, char *detail)
{
	struct race *race = a->race;
	record_failure(a, reason, detail);
	if (race->winner == NULL && race->started < race->n)
		timer_set_us(&race->next, 0); /* the caller may be in the middle of its own I/O */
	else if (count_pending(race) == 0)
		lose(race);
}

bool race_fail_if_filtered(struct race_attempt *a)
{
	/* An anchor that cannot be reached must fail the self-test, whatever the cause. */
	if (a->race->check->job->own || unit_filter_permits(a->to))
		return false;
	race_fail(a, REASON_INTERNAL_PERMISSION,
		mem_printf(
			"%s is not in this probe's egress list (%s)", a->at, UNIT_FILTER_VARIABLE));
	return true;
}

bool race_has_alternative(const struct race_attempt *a)
{
	const struct race *race = a->race;
	return race->winner == NULL && (race->started < race->n || count_pending(race) > 1);
}

void race_win(struct race_attempt *a)
{
	struct race *race = a->race;
	if (race->winner != NULL)
		return;
	race->winner = a;
	timer_stop(&race->next);
	for (int i = 0; i < a->index; i++)
		give_up(race->attempt[i]);
	/* An attempt that started after the winner has had less time, and is not reported as a
	 * timeout. */
	for (int i = a->index + 1; i < race->started; i++)
		stop_attempt(race->attempt[i]);
	race->lost_us = a->began_at_us - race->attempt[0]->began_at_us;
	if (!race->is_concurrent)
		race->check->lost_us += race->lost_us;
	publish(a);
}

/* ---- attempts */

/* Many silent addresses of one family do not displace those of the other. */
static void make_room(struct race *race, int family)
{
	for (int any = 0; any < 2; any++)
		for (int i = 0; i < race->started && count_pending(race) == RACE_PENDING_MAX; i++)
			if (any || race->attempt[i]->to->sa_family == family)
				give_up(race->attempt[i]);
}

/* The delay is shorter than WANTED_US if the last address would otherwise not be tried before the
 * deadline. */
static void schedule_next(struct race *race, int64_t wanted_us)
{
	if (race->started == race->n || race->winner != NULL || race->delay_us == 0)
		return;
	int64_t share_us = check_left_us(race->check) / (race->n - race->started + 1);
	int64_t us = share_us < wanted_us ? share_us : wanted_us;
	timer_set_us(&race->next, us > DELAY_MIN_US ? us : DELAY_MIN_US);
}

static void start_next(void *arg)
{
	struct race *race = arg;
	const struct sockaddr *to = &race->address[race->started].any;
	if (race->check->ended)
		return;
	make_room(race, to->sa_family);
	struct race_attempt *a = mem_alloc(race->client->attempt_bytes);
	a->race = race;
	a->to = to;
	a->index = race->started++;
	a->began_at_us = clock_now_us();
	a->is_pending = true;
	net_format(to, a->at);
	race->attempt[a->index] = a;
	schedule_next(race, race->delay_us);
	race->client->start(a);
}

void race_hold(struct race_attempt *a)
{
	schedule_next(a->race, INT64_MAX);
}

static void keep_addresses(struct race *race, const struct sockaddr_storage *addresses, int n)
{
	ensure(n > 0 && n <= ADDRESSES_MAX);
	for (race->n = 0; race->n < n; race->n++)
		memcpy(&race->address[race->n], &addresses[race->n], sizeof(race->address[0]));
}

void race_enter(struct race *race, const struct addresses *permitted, int port)
{
	struct addresses ordered;
	if (permitted->n > 2) { /* most checks are spared the copy */
		ordered = *permitted;
		addresses_interleave(&ordered);
		permitted = &ordered;
	}
	keep_addresses(race, permitted->item, permitted->n);
	for (int i = 0; i < race->n; i++)
		net_set_port(&race->address[i].any, port);
}

void race_run(struct race *race)
{
	start_next(race);
}

void race_start(struct race *race, const struct sockaddr_storage *addresses, int n)
{
	keep_addresses(race, addresses, n);
	race_run(race);
}

/* ---- the lookup */

static void end_lookup(struct race *race)
{
	race->check->result.phases.resolve_us = clock_now_us() - race->check->started_at_us;
}

static void start_with_addresses(
	struct race *race, enum reason reason, const struct addresses *found)
{
	const struct check_way way = {.host = race->host, .port = race->port};
	struct addresses permitted;
	char detail[RESULT_DETAIL_MAX_BYTES];
	if (reason != REASON_OK) {
		check_end(race->check, reason, "%s%s: %s", race->role, race->host,
			reason_text_en(reason));
		return;
	}
	reason = check_police(race->check, &way, found, &permitted, detail);
	if (reason != REASON_OK) {
		check_end(race->check, reason, "%s", detail);
		return;
	}
	race_enter(race, &permitted, race->port);
	race_run(race);
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct race *race = arg;
	race->lookup = NULL;
	end_lookup(race);
	start_with_addresses(race, reason, found);
}

void race_resolve(struct race *race, const char *role, const char *host, int port)
{
	struct check *check = race->check;
	struct addresses found;
	race->role = role;
	race->host = host;
	race->port = port;
	if (check_pinned(check, host, &found)) {
		end_lookup(race);
	} else if (net_parse_literal(host, &found.item[0])) {
		check->result.phases.resolve_us = 0;
	} else {
		check_trace_lookup(check, host);
		race->lookup = resolver_find_within(engine_resolver(check->engine), host,
			check->family, check->monitor->timeout_ms, on_resolved, race);
		return;
	}
	found.n = 1;
	bool fits = check_wants_family(check, found.item[0].ss_family);
	start_with_addresses(race, fits ? REASON_OK : REASON_DNS_NO_ADDRESS, &found);
}

/* ---- start, stop */

void race_init(struct race *race, struct check *check, const struct race_client *client, void *arg)
{
	race->delay_us = ADDRESSES_ATTEMPT_DELAY_MS * INT64_C(1000);
	race->check = check;
	race->client = client;
	race->arg = arg;
	timer_init(&race->next, check->loop, start_next, race);
}

enum reason race_expire(struct race *race)
{
	if (race->lookup != NULL) {
		end_lookup(race);
		return resolver_expired(race->lookup);
	}
	for (int i = 0; i < race->started; i++)
		give_up(race->attempt[i]);
	enum reason reason = race->reported->reason;
	lose(race);
	return reason;
}

void race_stop(struct race *race)
{
	if (race->check == NULL)
		return;
	resolver_cancel(race->lookup);
	timer_clear(&race->next);
	for (int i = 0; i < race->started; i++) {
		stop_attempt(race->attempt[i]);
		free(race->attempt[i]->detail);
		free(race->attempt[i]);
	}
	race->check = NULL;
}
