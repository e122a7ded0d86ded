// SPDX-License-Identifier: MIT
/*
 * Many probes in one process. They speak the link like real ones, but check nothing: the results are made up, so
 * that the coordinator is the only program that works hard. A message is written as text, without the tables of
 * proto/messages.c, since these would take as long here as in the coordinator.
 *
 *   played_probes REPORT ORDERS INTERVAL_MS <PROBES       two addresses; a line "NAME TOKEN" for each probe
 *
 * Each monitor has a result every INTERVAL_MS, at the time that its order names. With 0, full reports are sent as fast as
 * receipts arrive. After
 * SIGUSR1 all monitors are down, after SIGUSR2 they are up again. Once a second a line of JSON says what has
 * happened since the start. At the end there is a line for each probe, with the numbers of all results that the
 * coordinator said it has stored.
 *
 * After SIGHUP, the file that the variable FAILING names says which single monitors are down. Each line is a target, or
 * the beginning of many. A monitor that this changes has an extra result: at once if its whole target is listed, and
 * otherwise within SPREAD_MS. With FAILING, a new monitor also has its first result within FIRST_MS.
 */
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/loop.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/link/link.h"
#include "proto/messages.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>
#include <utlist.h>

#define TICK_MS           20
#define REPORT_TIMEOUT_MS 5000
#define POLL_TIMEOUT_MS   (ORDERS_HOLD_MS + 10000)
#define RESULT_MAX_BYTES  450
#define CHECK_MAX_MS      100 /* more than a result's duration_ms and age_ms together */
#define SPREAD_MS         10000
#define FIRST_MS          3000
#define FAILING_MAX       512

struct played_probe;

/* A monitor that a probe has to check. */
struct target {
	char id[ID_TEXT_SIZE];
	json_int_t revision, assignment;
	char *address; /* the monitor's `target` */
	bool down;     /* by the file FAILING */
	struct played_probe *probe;
	int place; /* in the probe's array */
	/* The confirmation burst under way: its next round is due when the timer ends. */
	struct timer round_due;
	json_int_t round, rounds_left, gap_ms;
	bool round_ready; /* in the probe's list of rounds, to be reported before all else */
	struct target *prev, *next;
	/* Scheduled checks: the target is in one slot of the interval, and in the list of those that are due. */
	int slot;
	bool is_due;
	struct target *slot_prev, *slot_next, *due_prev, *due_next;
	UT_hash_handle hh;
};

struct played_probe {
	char name[NAME_MAX_BYTES + 1], token[129], boot[ID_TEXT_SIZE], session[SESSION_TEXT_SIZE];
	struct link_client *link;
	json_int_t revision; /* of the orders that it has */
	bool complete;       /* has got all its orders since the session began */
	struct target *by_id, **targets, *rounds;
	int n_targets, next_target;
	struct target **slots; /* one list for each TICK_MS of the interval */
	struct target *due;    /* scheduled results that are not sent yet */
	int n_due;
	int64_t sequence, reported_at_ms;
	int in_flight; /* results of the report that has no receipt yet */
	/* The numbers of the stored results, as ranges without gaps. */
	struct range {
		int64_t first, last;
	} * stored;
	size_t n_stored;
};

static struct {
	struct loop *loop;
	struct played_probe *probes;
	int n_probes, n_slots;
	int64_t interval_ms, ticked_at_ms, told_at_ms;
	struct timer tick;
	bool down;
	char text[MESSAGE_MAX_BYTES + 1];
	int64_t sent, stored, seen, other, assigned, rounds, sessions;
} all;

/* ---- scheduled checks */

static void leave_slot(struct target *t)
{
	if (t->slot >= 0)
		DL_DELETE2(t->probe->slots[t->slot], t, slot_prev, slot_next);
	t->slot = -1;
}

static void schedule(struct target *t, int64_t in_ms)
{
	if (all.n_slots == 0)
		return;
	leave_slot(t);
	t->slot = (int)((clock_now_ms() + in_ms) / TICK_MS % all.n_slots);
	DL_APPEND2(t->probe->slots[t->slot], t, slot_prev, slot_next);
}

static void leave_due(struct target *t)
{
	if (!t->is_due)
		return;
	DL_DELETE2(t->probe->due, t, due_prev, due_next);
	t->is_due = false;
	t->probe->n_due--;
}

/* A real probe checks a monitor once at a time, too. */
static void slot_is_due(struct played_probe *p, int slot)
{
	struct target *t;

	DL_FOREACH2 (p->slots[slot], t, slot_next) {
		if (t->is_due)
			continue;
		DL_APPEND2(p->due, t, due_prev, due_next);
		t->is_due = true;
		p->n_due++;
	}
}

/* ---- monitors come and go */

static void round_due_cb(void *arg)
{
	struct target *t = arg;

	if (!t->round_ready)
		DL_APPEND(t->probe->rounds, t);
	t->round_ready = true;
}

static struct target *target_of(struct played_probe *p, const char *id)
{
	struct target *t;

	HASH_FIND_STR(p->by_id, id, t);
	if (t)
		return t;
	t = mem_alloc(sizeof(*t));
	snprintf(t->id, sizeof(t->id), "%s", id);
	t->probe = p;
	t->slot = -1;
	t->place = p->n_targets;
	timer_init(&t->round_due, all.loop, round_due_cb, t);
	HASH_ADD_STR(p->by_id, id, t);
	if ((p->n_targets & (p->n_targets - 1)) == 0) /* the array is full: it doubles */
		p->targets = mem_resize(
			p->targets, p->n_targets ? 2 * (size_t)p->n_targets : 1, sizeof(void *));
	p->targets[p->n_targets++] = t;
	all.assigned++;
	return t;
}

static void drop_target(struct played_probe *p, const char *id)
{
	struct target *t, *last = p->n_targets ? p->targets[p->n_targets - 1] : NULL;

	HASH_FIND_STR(p->by_id, id, t);
	if (!t)
		return;
	HASH_DEL(p->by_id, t);
	last->place = t->place;
	p->targets[t->place] = last;
	p->n_targets--;
	all.assigned--;
	if (t->round_ready)
		DL_DELETE(p->rounds, t);
	leave_slot(t);
	leave_due(t);
	timer_clear(&t->round_due);
	free(t->address);
	free(t);
}

/* ---- what a probe says */

static void say(
	struct played_probe *p, enum link_stream stream, size_t size_bytes, int64_t timeout_ms)
{
	ensure(link_client_send(p->link, stream, all.text, size_bytes, timeout_ms) == 0);
}

static void say_hello(struct played_probe *p)
{
	int n = snprintf(all.text, sizeof(all.text),
		"{\"type\":\"hello\",\"version\":1,\"probe\":\"%s\",\"token\":\"%s\",\"boot\":\"%"
		"s\","
		"\"software\":\"played\",\"capabilities\":{\"ipv4\":true,\"icmp\":true,\"types\":["
		"\"ping\","
		"\"tcp\",\"http\",\"redirect\"],\"allow\":[\"127.0.0.0/"
		"8\"],\"min_interval_ms\":1000}}",
		p->name, p->token, p->boot);

	p->session[0] = '\0';
	say(p, LINK_REPORT, (size_t)n, REPORT_TIMEOUT_MS);
}

static void ask_for_orders(struct played_probe *p)
{
	int n = snprintf(all.text, sizeof(all.text),
		"{\"type\":\"poll\",\"session\":\"%s\",\"revision\":%lld}", p->session,
		(long long)p->revision);

	if (!link_client_busy(p->link, LINK_ORDERS))
		say(p, LINK_ORDERS, (size_t)n, POLL_TIMEOUT_MS);
}

/* Like a result of a check over HTTP, and as long. Returns its end. */
static char *write_result(
	struct played_probe *p, char *to, const struct target *t, json_int_t round)
{
	static const char up[] =
		"\"verdict\":\"up\",\"detail\":\"status 200\",\"status\":200,\"bytes\":4820",
			  down[] = "\"verdict\":\"down\",\"reason\":\"tcp.refused\","
				   "\"detail\":\"connection refused by 198.51.100.7:443\"";
	char started[TIME_TEXT_SIZE], number[40] = "";
	int us = (int)(++p->sequence % 1000);

	if (round)
		snprintf(number, sizeof(number), "\"round\":%lld,", (long long)round);
	return to + sprintf(to,
			    "{\"monitor\":\"%s\",\"monitor_revision\":%lld,\"assignment\":%lld,%s"
			    "\"sequence\":%lld,\"started_at\":\"%s\",\"duration_ms\":42,\"age_ms\":"
			    "%d,%s,"
			    "\"phases\":{\"resolve_us\":%d,\"connect_us\":%d,\"first_byte_us\":%d,"
			    "\"transfer_us\":%d,\"total_us\":%d},\"address\":\"198.51.100.7:443\"}",
			    t->id, (long long)t->revision, (long long)t->assignment, number,
			    (long long)p->sequence,
			    time_format(clock_wall_ms() - 42 - us / 20, started), us / 20,
			    all.down || t->down ? down : up, 290 + us, 8630 + us, 12997 + us,
			    130 + us, 42328 + us);
}

/* The next result that P has to tell; *ROUND is 0 for a scheduled check. NULL: there is none. */
static struct target *take_due(struct played_probe *p, json_int_t *round)
{
	struct target *t = p->rounds;

	if (t) {
		DL_DELETE(p->rounds, t);
		t->round_ready = false;
		*round = t->round++;
		if (--t->rounds_left > 0)
			timer_set(&t->round_due, t->gap_ms);
		all.rounds++;
		return t;
	}
	*round = 0;
	if (all.interval_ms) {
		t = p->due;
		if (t)
			leave_due(t);
		return t;
	}
	if (p->n_targets == 0)
		return NULL;
	p->next_target = (p->next_target + 1) % p->n_targets;
	return p->targets[p->next_target];
}

static bool has_something_to_say(const struct played_probe *p, int64_t now_ms)
{
	bool many =
		p->n_targets > 0 && (all.interval_ms == 0 || p->n_due >= RESULTS_PER_REPORT_MAX);

	return many || p->rounds ||
	       now_ms - p->reported_at_ms >= (p->n_due > 0 ? 1000 : HEARTBEAT_MS);
}

static void say_report(struct played_probe *p)
{
	int64_t now_ms = clock_now_ms();
	char *to = all.text;
	json_int_t round;
	struct target *t;

	if (!p->session[0] || link_client_busy(p->link, LINK_REPORT) ||
		!has_something_to_say(p, now_ms))
		return;
	to += sprintf(to,
		"{\"type\":\"report\",\"session\":\"%s\",\"sent_wall_ms\":%lld,\"results\":[",
		p->session, (long long)clock_wall_ms());
	for (p->in_flight = 0;
		p->in_flight < RESULTS_PER_REPORT_MAX &&
		to + RESULT_MAX_BYTES < all.text + MESSAGE_MAX_BYTES && (t = take_due(p, &round));
		p->in_flight++) {
		if (p->in_flight)
			*to++ = ',';
		to = write_result(p, to, t, round);
	}
	to += sprintf(to, "]}");
	p->reported_at_ms = now_ms;
	all.sent += p->in_flight;
	say(p, LINK_REPORT, (size_t)(to - all.text), REPORT_TIMEOUT_MS);
}

/* ---- what a probe is told */

/* An extra scheduled result, unless a confirmation is about to give one. */
static void add_result(struct target *t, uint64_t within_ms)
{
	if (t->rounds_left > 0)
		return;
	t->round = 0;
	t->rounds_left = 1;
	timer_set(&t->round_due, (int64_t)(hash_text(t->id) % within_ms));
}

static void take_assignment(struct played_probe *p, const json_t *assignment)
{
	const json_t *m = json_object_get(assignment, "monitor");
	struct target *t = target_of(p, json_string_value(json_object_get(m, "id")));

	t->revision = json_integer_value(json_object_get(m, "revision"));
	if (!t->address && getenv("FAILING"))
		add_result(t, FIRST_MS);
	mem_set(&t->address, json_string_value(json_object_get(m, "target")));
	t->assignment = json_integer_value(json_object_get(assignment, "assignment"));
	schedule(t, json_integer_value(json_object_get(assignment, "next_in_ms")));
}

/* The result comes after the time that it says its check has taken: otherwise the check would have begun before it was asked for. */
static void take_burst(struct played_probe *p, const json_t *burst)
{
	struct target *t;

	HASH_FIND_STR(p->by_id, json_string_value(json_object_get(burst, "monitor")), t);
	if (!t)
		return;
	t->round = json_integer_value(json_object_get(burst, "first_round"));
	t->rounds_left = json_integer_value(json_object_get(burst, "rounds"));
	t->gap_ms = json_integer_value(json_object_get(burst, "gap_ms"));
	timer_set(&t->round_due, CHECK_MAX_MS);
}

static void take_orders(struct played_probe *p, const json_t *orders)
{
	const json_t *one;
	size_t i;

	if (json_is_true(json_object_get(orders, "stale_session"))) {
		if (!link_client_busy(p->link, LINK_REPORT))
			say_hello(p); /* otherwise the receipt says the same */
		return;
	}
	json_array_foreach (json_object_get(orders, "assign"), i, one)
		take_assignment(p, one);
	json_array_foreach (json_object_get(orders, "drop"), i, one)
		drop_target(p, json_string_value(one));
	json_array_foreach (json_object_get(orders, "bursts"), i, one)
		take_burst(p, one);
	p->revision = json_integer_value(json_object_get(orders, "revision"));
	p->complete |= json_is_true(json_object_get(orders, "complete"));
	ask_for_orders(p);
}

static void take_welcome(struct played_probe *p, const json_t *welcome)
{
	snprintf(p->session, sizeof(p->session), "%s",
		json_string_value(json_object_get(welcome, "session")));
	p->revision = 0;
	p->complete = false;
	all.sessions++;
	link_client_cancel(p->link, LINK_ORDERS);
	ask_for_orders(p);
}

/* Results are numbered in the order in which reports have them, and one report follows the other. */
static void note_stored(struct played_probe *p)
{
	struct range now = {p->sequence - p->in_flight + 1, p->sequence};
	struct range *before = p->n_stored ? &p->stored[p->n_stored - 1] : NULL;

	all.stored += p->in_flight;
	if (p->in_flight == 0)
		return;
	if (before && before->last + 1 == now.first) {
		before->last = now.last;
		return;
	}
	p->stored = mem_resize(p->stored, p->n_stored + 1, sizeof(now));
	p->stored[p->n_stored++] = now;
}

static void take_receipt(struct played_probe *p, const json_t *receipt)
{
	const char *status = json_string_value(json_object_get(receipt, "status"));

	if (status && strcmp(status, "stored") == 0)
		note_stored(p);
	else if (status && strcmp(status, "seen") == 0)
		all.seen += p->in_flight;
	else
		all.other++;
	if (status && strcmp(status, "stale_session") == 0)
		say_hello(p);
	else
		say_report(p);
}

static void reply_cb(
	void *arg, enum link_stream stream, int error, const void *data, size_t size_bytes)
{
	struct played_probe *p = arg;
	json_t *reply = error ? NULL : json_loadb(data, size_bytes, 0, NULL);
	const char *type = json_string_value(json_object_get(reply, "type"));

	if (!type && stream == LINK_REPORT)
		say_hello(p);
	else if (!type)
		ask_for_orders(p);
	else if (strcmp(type, "welcome") == 0)
		take_welcome(p, reply);
	else if (strcmp(type, "orders") == 0)
		take_orders(p, reply);
	else if (strcmp(type, "receipt") == 0)
		take_receipt(p, reply);
	else
		log_fatal("played.refused reply=%.*s", (int)size_bytes, (const char *)data);
	json_decref(reply);
}

/* ---- all together */

static void tell(void)
{
	int complete = 0;

	for (int i = 0; i < all.n_probes; i++)
		complete += all.probes[i].complete;
	printf("{\"sent\": %lld, \"stored\": %lld, \"seen\": %lld, \"other\": %lld, \"assigned\": "
	       "%lld, "
	       "\"complete\": %d, \"rounds\": %lld, \"sessions\": %lld}\n",
		(long long)all.sent, (long long)all.stored, (long long)all.seen,
		(long long)all.other, (long long)all.assigned, complete, (long long)all.rounds,
		(long long)all.sessions);
	fflush(stdout);
}

static void tell_stored(const struct played_probe *p)
{
	printf("{\"probe\": \"%s\", \"boot\": \"%s\", \"stored\": [", p->name, p->boot);
	for (size_t i = 0; i < p->n_stored; i++)
		printf("%s[%lld, %lld]", i ? ", " : "", (long long)p->stored[i].first,
			(long long)p->stored[i].last);
	printf("]}\n");
}

static void tick_cb(void *arg UNUSED)
{
	int64_t now_ms = clock_now_ms();

	for (int i = 0; i < all.n_probes; i++) {
		struct played_probe *p = &all.probes[i];
		for (int64_t tick = all.ticked_at_ms / TICK_MS;
			all.n_slots && tick < now_ms / TICK_MS; tick++)
			slot_is_due(p, (int)(tick % all.n_slots));
		say_report(p);
	}
	all.ticked_at_ms = now_ms;
	if (now_ms - all.told_at_ms >= 1000) {
		tell();
		all.told_at_ms = now_ms;
	}
	timer_set(&all.tick, TICK_MS);
}

/* LINE is the line of the file FAILING that selects T, or NULL. */
static void set_down(struct target *t, const char *line)
{
	if (t->down == (line != NULL))
		return;
	t->down = line != NULL;
	add_result(t, line && strcmp(line, t->address) == 0 ? 1 : SPREAD_MS);
}

static void read_failing(void)
{
	static char lines[FAILING_MAX][128];
	FILE *file = getenv("FAILING") ? fopen(getenv("FAILING"), "r") : NULL;
	int n = 0;

	ensure(file);
	while (n < FAILING_MAX && fscanf(file, "%127s", lines[n]) == 1)
		n++;
	fclose(file);
	for (const struct played_probe *p = all.probes; p < all.probes + all.n_probes; p++)
		for (int i = 0; i < p->n_targets; i++) {
			struct target *t = p->targets[i];
			int k = 0;

			while (k < n && strncmp(t->address, lines[k], strlen(lines[k])) != 0)
				k++;
			set_down(t, k < n ? lines[k] : NULL);
		}
}

static void signal_cb(void *arg UNUSED, int number)
{
	if (number == SIGHUP) {
		read_failing();
		return;
	}
	all.down = number == SIGUSR1;
	if (number == SIGTERM)
		loop_stop(all.loop);
}

static void read_probes(void)
{
	struct played_probe p = {0};

	while (scanf("%128s %128s", p.name, p.token) == 2) {
		struct id boot = id_new();
		id_format(&boot, p.boot);
		all.probes = mem_resize(all.probes, (size_t)all.n_probes + 1, sizeof(p));
		p.slots = all.n_slots ? mem_alloc((size_t)all.n_slots * sizeof(void *)) : NULL;
		all.probes[all.n_probes++] = p;
	}
}

int main(int argc, char **argv)
{
	static const int signals[] = {SIGUSR1, SIGUSR2, SIGHUP, SIGTERM};
	struct loop_signal watch[ARRAY_LEN(signals)] = {0};

	if (argc != 4)
		log_fatal("usage: played_probes REPORT ORDERS INTERVAL_MS <PROBES");
	all.loop = loop_new();
	all.interval_ms = atoll(argv[3]);
	all.n_slots = (int)(all.interval_ms / TICK_MS);
	read_probes();
	for (size_t i = 0; i < ARRAY_LEN(signals); i++)
		loop_signal_start(&watch[i], all.loop, signals[i], signal_cb, NULL);
	for (int i = 0; i < all.n_probes; i++) {
		struct played_probe *p = &all.probes[i];
		if (link_client_open(&p->link, all.loop, argv[1], argv[2], reply_cb, p) == -1)
			return 1;
		say_hello(p);
	}
	all.ticked_at_ms = all.told_at_ms = clock_now_ms();
	timer_init(&all.tick, all.loop, tick_cb, NULL);
	timer_set(&all.tick, TICK_MS);
	loop_run(all.loop);
	tell();
	for (int i = 0; i < all.n_probes; i++)
		tell_stored(&all.probes[i]);
	return 0; /* the kernel cleans up: closing thousands of sockets in order would only take time */
}
