// SPDX-License-Identifier: MIT
/*
 * Laws of the messages, on random ones:
 *   what is encoded decodes to the same values (numbers compared one by one, texts by the second
 * encoding); damaged bytes are refused with a sentence, or decode to a message that keeps the first
 * law. Reports and results, which wire.h reads and writes as text, are the same as by way of a tree
 * of JSON values. The seed is printed; it is 1 unless SEED or the first argument gives another.
 */
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/messages.h"
#include "proto/monitor/monitor.h"
#include "proto/result_text.h"
#include "proto/schema/wire.h"
#include "tests/unit/size.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RUNS test_runs(test_size(500, 3000))

static uint64_t state;

static uint64_t next(void) /* splitmix64: the same everywhere */
{
	uint64_t z = (state += UINT64_C(0x9e3779b97f4a7c15));
	z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
	return z ^ (z >> 31);
}

static int64_t below(int64_t limit)
{
	return (int64_t)(next() % (uint64_t)limit);
}

/* Small, large and the limits. */
static int64_t number(int64_t max)
{
	switch (below(4)) {
	case 0:
		return 0;
	case 1:
		return max;
	case 2:
		return below(max < 10 ? max + 1 : 10);
	default:
		return below(max) + 1;
	}
}

#define BIG INT64_C(9007199254740991)

static char *text(int64_t max)
{
	static const char *const bits[] = {
		"a", "0", " ", "\"", "\\", "/", "\n", "\t", "\x01", "é", "日", "😀", "{", "]"};
	char *out = mem_alloc((size_t)max + 8);
	int64_t wanted = below(max) + 1;
	size_t n = 0;
	while ((int64_t)n < wanted) {
		const char *bit = bits[below(ARRAY_LEN(bits))];
		if ((int64_t)(n + strlen(bit)) > max)
			bit = "x";
		strcpy(out + n, bit);
		n += strlen(bit);
	}
	return out;
}

static char *hex32(void)
{
	return mem_printf("%016" PRIx64 "%016" PRIx64, next(), next());
}

static struct id id(void)
{
	struct id out;
	for (size_t i = 0; i < sizeof out.byte; i++)
		out.byte[i] = (uint8_t)next();
	return out;
}

static struct strings texts(int64_t n_max, int64_t max)
{
	struct strings out = {.n = (size_t)below(n_max + 1)};
	out.item = mem_array(out.n + 1, sizeof *out.item);
	for (size_t i = 0; i < out.n; i++)
		out.item[i] = text(max);
	return out;
}

/* ---- one of each */

static void make_hello(struct hello *h)
{
	h->version = below(1000) + 1;
	h->probe = text(128);
	h->token = hex32();
	h->boot = id();
	h->software = text(128);
	h->capabilities = (struct capabilities){.ipv4 = next() & 1,
		.ipv6 = next() & 1,
		.icmp = next() & 1,
		.types = texts(4, 20),
		.allow = texts(4, 40),
		.min_interval_ms = number(86400000)};
}

static void make_result(struct result *r)
{
	schema_defaults(&result_schema, r);
	static const enum reason reasons[] = {[VERDICT_NONE] = REASON_INTERNAL_POLICY,
		[VERDICT_UP] = REASON_OK,
		[VERDICT_WARNING] = REASON_SLOW_RTT,
		[VERDICT_DOWN] = REASON_TCP_REFUSED};
	r->monitor = id();
	r->monitor_revision = number(BIG);
	r->assignment = number(BIG);
	r->round = number(BIG);
	r->sequence = 1 + number(BIG - 1);
	r->started_wall_ms = below(4102444800000);
	r->duration_ms = number(60000);
	r->age_ms = number(86400000);
	r->verdict = (int)below(4);
	r->reason = (int)reasons[r->verdict];
	r->detail = next() & 1 ? text(RESULT_DETAIL_MAX_BYTES) : NULL;
	r->body_excerpt = next() & 1 ? text(BODY_EXCERPT_MAX_BYTES) : NULL;
	r->phases.total_us = number(60000000);
	r->status = next() & 1 ? below(500) + 100 : UNSET;
	r->decoded_bytes = next() & 1 ? number(BIG) : UNSET;
	r->ping.sent = next() & 1 ? number(100) : UNSET;
}

/* Facts of other kinds of checks. */
static void add_facts(struct result *r)
{
	struct hop *hop = mem_array(1, sizeof *hop);
	*hop = (struct hop){
		.url = text(100), .status = number(999), .certificate_days = -3, .total_us = UNSET};
	r->hops = (struct list){.item = hop, .n = 1};
	r->certificate.subject = text(100);
	r->certificate.not_after_wall_ms = below(4102444800000);
	r->certificate.days = -below(100);
	r->certificate.ocsp.status = (int)below(4);
	r->dns.flags = texts(4, 20);
	r->dns.answers = texts(4, 40);
	r->dns.ttl_s = number(2147483647);
	r->value = (double)below(1000) / 8;
	r->severity[0] = (int)below(3);
	r->boot = id();
}

static void make_report(struct report *r)
{
	r->session = hex32();
	r->sent_wall_ms = number(BIG);
	r->loop_lag_us = number(BIG);
	r->spooled = number(BIG);
	r->dropped = number(BIG);
	r->results.n = (size_t)below(20);
	struct result *results = mem_array(r->results.n + 1, sizeof *results);
	for (size_t i = 0; i < r->results.n; i++)
		make_result(&results[i]);
	for (size_t i = 0; i < r->results.n; i += 3)
		add_facts(&results[i]);
	r->results.item = results;
}

static void make_orders(struct orders *o)
{
	o->revision = number(BIG);
	o->reset = next() & 1;
	o->complete = next() & 1;
	o->stale_session = next() & 1;
	o->drop = texts(5, 36);
	o->assign.n = (size_t)below(10);
	struct assignment *assign = mem_array(o->assign.n + 1, sizeof *assign);
	for (size_t i = 0; i < o->assign.n; i++) {
		char *name = text(100);
		assign[i] = (struct assignment){
			.monitor = json_pack("{s:s, s:[i, b, n]}", "name", name, "x", 1, 0),
			.assignment = number(BIG),
			.next_in_ms = number(86400000)};
		free(name);
	}
	o->assign.item = assign;
	o->bursts.n = (size_t)below(10);
	struct burst_order *bursts = mem_array(o->bursts.n + 1, sizeof *bursts);
	for (size_t i = 0; i < o->bursts.n; i++)
		bursts[i] = (struct burst_order){.monitor = id(),
			.monitor_revision = number(BIG),
			.first_round = number(BIG - 1) + 1,
			.rounds = below(5) + 1,
			.gap_ms = number(60000)};
	o->bursts.item = bursts;
}

static struct message *make(void)
{
	struct message *m = mem_alloc(sizeof *m);
	m->type = (enum message_type)below(MESSAGE_TYPE_COUNT);
	switch (m->type) {
	case MESSAGE_HELLO:
		make_hello(&m->u.hello);
		break;
	case MESSAGE_WELCOME:
		m->u.welcome = (struct welcome){.session = hex32(),
			.probe_id = id(),
			.heartbeat_ms = below(59001) + 1000,
			.now_wall_ms = number(BIG)};
		break;
	case MESSAGE_REFUSED:
		m->u.refused = (struct refused){.code = text(64), .detail = text(512)};
		break;
	case MESSAGE_REPORT:
		make_report(&m->u.report);
		break;
	case MESSAGE_RECEIPT:
		m->u.receipt = (struct receipt){
			.status = (int)below(4), .detail = text(512), .now_wall_ms = number(BIG)};
		break;
	case MESSAGE_POLL:
		m->u.poll = (struct poll){.session = hex32(), .revision = number(BIG)};
		break;
	case MESSAGE_ORDERS:
		make_orders(&m->u.orders);
		break;
	case MESSAGE_TYPE_COUNT:
		break;
	}
	return m;
}

/* ---- the laws */

static void same_numbers(const struct message *a, const struct message *b)
{
	ensure(a->type == b->type);
	if (a->type == MESSAGE_ORDERS) {
		const struct orders *x = &a->u.orders, *y = &b->u.orders;
		ensure(x->revision == y->revision && x->reset == y->reset &&
			x->complete == y->complete);
		ensure(x->assign.n == y->assign.n && x->bursts.n == y->bursts.n &&
			x->drop.n == y->drop.n);
		const struct burst_order *p = x->bursts.item, *q = y->bursts.item;
		for (size_t i = 0; i < x->bursts.n; i++)
			ensure(p[i].first_round == q[i].first_round && p[i].rounds == q[i].rounds &&
				p[i].gap_ms == q[i].gap_ms &&
				id_equal(&p[i].monitor, &q[i].monitor));
	} else if (a->type == MESSAGE_REPORT) {
		const struct report *x = &a->u.report, *y = &b->u.report;
		ensure(x->dropped == y->dropped && x->spooled == y->spooled &&
			x->results.n == y->results.n);
		const struct result *p = x->results.item, *q = y->results.item;
		for (size_t i = 0; i < x->results.n; i++)
			ensure(p[i].sequence == q[i].sequence && p[i].verdict == q[i].verdict &&
				p[i].age_ms == q[i].age_ms && p[i].status == q[i].status &&
				p[i].started_wall_ms == q[i].started_wall_ms);
	} else if (a->type == MESSAGE_POLL) {
		ensure(a->u.poll.revision == b->u.poll.revision);
	} else if (a->type == MESSAGE_HELLO) {
		ensure(a->u.hello.capabilities.min_interval_ms ==
			b->u.hello.capabilities.min_interval_ms);
		ensure(a->u.hello.capabilities.ipv6 == b->u.hello.capabilities.ipv6);
	}
}

/* A blank before the message makes its decoder go by way of a tree. */
static void same_by_tree(const char *bytes, size_t size_bytes)
{
	struct problems problems = {0}, others = {0};
	struct message *quick = message_decode(bytes, size_bytes, &problems), *slow;
	char *text = mem_alloc(size_bytes + 1), *first, *second;
	size_t first_bytes, second_bytes;
	text[0] = ' ';
	memcpy(text + 1, bytes, size_bytes);
	slow = message_decode(text, size_bytes + 1, &others);
	ensure(!quick == !slow || size_bytes == MESSAGE_MAX_BYTES);
	if (quick && slow) {
		first = message_encode(quick->type, &quick->u, &first_bytes);
		second = message_encode(slow->type, &slow->u, &second_bytes);
		ensure(!first == !second && (!first || strcmp(first, second) == 0));
		free(first);
		free(second);
	}
	message_free(quick);
	message_free(slow);
	free(text);
}

static void round_trip(const struct message *m)
{
	size_t first_bytes, second_bytes;
	char *first = message_encode(m->type, &m->u, &first_bytes);
	if (!first)
		return; /* too large, which is an answer */
	struct problems problems = {0};
	struct message *again = message_decode(first, first_bytes, &problems);
	if (!again) {
		fprintf(stderr, "%s: %s\n%s\n", problems.item[0].path, problems.item[0].message,
			first);
		ensure(again);
	}
	same_numbers(m, again);
	same_by_tree(first, first_bytes);
	char *second = message_encode(again->type, &again->u, &second_bytes);
	ensure(second && first_bytes == second_bytes && memcmp(first, second, first_bytes) == 0);
	free(second);
	message_free(again);
	free(first);
}

static void same_text(const struct message *m)
{
	const struct result *results = m->u.report.results.item;
	for (size_t i = 0; m->type == MESSAGE_REPORT && i < m->u.report.results.n; i++) {
		json_t *tree = schema_encode(&result_schema, SCHEMA_WIRE, &results[i]);
		char *expected = dump_json(tree, JSON_COMPACT), *found = result_text(&results[i]);
		if (strcmp(expected, found) != 0) {
			fprintf(stderr, "%s\n%s\n", expected, found);
			ensure(false);
		}
		free(expected);
		free(found);
		json_decref(tree);
	}
}

static void damaged(const struct message *m)
{
	size_t size_bytes;
	char *bytes = message_encode(m->type, &m->u, &size_bytes);
	ensure(bytes);
	for (int64_t n = below(4) + 1; n > 0; n--)
		bytes[below((int64_t)size_bytes)] =
			next() & 1 ? (char)next() : "0{}[]\",:-1e9\\"[below(13)];
	if (next() % 8 == 0)
		size_bytes = (size_t)below((int64_t)size_bytes);
	struct problems problems = {0};
	struct message *got = message_decode(bytes, size_bytes, &problems);
	ensure(got || problems.total > 0);
	same_by_tree(bytes, size_bytes);
	if (got)
		round_trip(got);
	message_free(got);
	free(bytes);
}

static void same_by_jansson(const json_t *value)
{
	char *expected = dump_json(value, JSON_COMPACT | JSON_ENCODE_ANY), *got = wire_tree(value);

	if (strcmp(expected, got) != 0) {
		printf("wire_tree() differs:\n%s\n%s\n", expected, got);
		exit(1);
	}
	free(expected);
	free(got);
}

/* A message says the same as its tree of JSON values, and a tree becomes the text that jansson makes of it. */
static void same_tree(const struct message *m)
{
	size_t size_bytes;
	char *bytes = message_encode(m->type, &m->u, &size_bytes);
	json_t *tree = bytes ? json_loadb(bytes, size_bytes, 0, NULL) : NULL;

	ensure(tree || !bytes); /* no bytes: the message is too large */
	if (tree) {
		json_t *expected = schema_encode(message_schema(m->type), SCHEMA_WIRE, &m->u);
		same_by_jansson(tree);
		ensure(json_object_del(tree, "type") == 0 && json_equal(tree, expected));
		json_decref(expected);
	}
	json_decref(tree);
	free(bytes);
}

static void unusual_trees(void)
{
	static const char *const texts[] = {"{}", "[]", "[[],{}]", "null", "-0.5", "1e300", "\"\"",
		"{\"a \\\"b\\\" \\\\\":true,\"\\n\":[false,null,0.1,-9223372036854775808]}",
		"\"\\u007f \\u2028 \\ud83d\\ude00 \\u0001 </script>\""};

	for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
		json_t *tree = json_loads(texts[i], JSON_DECODE_ANY, NULL);
		ensure(tree != NULL);
		same_by_jansson(tree);
		json_decref(tree);
	}
}

/* Numbers at the edge of what fits are read, or refused, as by way of a tree. */
static void edges(void)
{
	static const char *const numbers[] = {"999999999999999999", "1000000000000000000",
		"9223372036854775807", "9223372036854775808", "-9223372036854775808",
		"18446744073709551616", "99999999999999999999999", "-1", "-0", "01", "1.0", "1e3",
		""};
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++) {
		char text[200];
		int n = snprintf(text, sizeof(text),
			"{\"type\":\"report\",\"session\":\"0123456789abcdef0123456789abcdef\","
			"\"spooled\":%s,\"results\":[]}",
			numbers[i]);
		same_by_tree(text, (size_t)n);
	}
}

int main(int argc, char **argv)
{
	const char *given = argc > 1 ? argv[1] : getenv("SEED");
	uint64_t seed = given && *given ? strtoull(given, NULL, 10) : 1;
	printf("seed %" PRIu64 "\n", seed);
	fflush(stdout);
	state = seed;
	for (int i = 0; i < RUNS; i++) {
		struct message *m = make();
		round_trip(m);
		same_text(m);
		same_tree(m);
		damaged(m);
		schema_clear(message_schema(m->type), &m->u);
		free(m);
	}
	edges();
	unusual_trees();
	printf("[  PASSED  ] 6 test(s): %d messages each\n", RUNS);
	return 0;
}
