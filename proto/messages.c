// SPDX-License-Identifier: MIT
/*
 * The field tables of the link's messages, and the envelope around them: size and depth are judged
 * before the JSON parser sees a byte, then UTF-8 and syntax (jansson), then types and bounds
 * (schema). A decoded message owns its content. The tables are printed into docs/protocol.md.
 */
#include "proto/messages.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/joinstring.h"
#include "proto/monitor/monitor.h"
#include "proto/schema/wire.h"

#include <stdlib.h>
#include <string.h>

/*
 * Deeper than any message of ours needs (orders: assign, monitor, expect, hops, status is 9), and
 * harmless for a recursive parser.
 */
#define DEPTH_MAX 24

#define BIG           INT64_C(9007199254740991) /* 2^53-1: exact in every JSON implementation */
#define SESSION_BYTES (SESSION_TEXT_SIZE - 1)

const char *const message_type_names[] = {
	"hello", "welcome", "refused", "report", "receipt", "poll", "orders", NULL};
const char *const self_test_names[] = {"not_judged", "ok", "failed", NULL};
static const char *const receipt_status_names[] = {
	"stored", "seen", "stale_session", "invalid", "busy", NULL};

static int check_session(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "32 lower-case hex digits";
	if (!text)
		return 0;
	return strlen(text) == SESSION_BYTES && strspn(text, "0123456789abcdef") == SESSION_BYTES
		       ? 0
		       : -1;
}

// clang-format off
#define SESSION_FIELD(s) \
	{.name = "session", .type = FIELD_STRING, .offset = offsetof(struct s, session), \
	 .flags = FIELD_REQUIRED | FIELD_SECRET, .min = SESSION_BYTES, .max = SESSION_BYTES, .check = check_session, \
	 .accepts = "32 lower-case hex digits", .doc = "Of the probe's open session, as welcome gave it."}

#define PINS_FIELD(s) \
	{.name = "pins", .type = FIELD_STRINGS, .offset = offsetof(struct s, pins), .max = JOIN_PINS_MAX, \
	 .check = join_check_pins, .doc = "The keys of the coordinator's door, now and next: sha256//BASE64; none: no change."}

/* ---- hello */

static const struct field hello_fields[] = {
	{.name = "version", .type = FIELD_INT, .offset = offsetof(struct hello, version), .flags = FIELD_REQUIRED,
	 .min = 1, .max = 1000000, .doc = "Of the protocol; this page describes version 1."},
	{.name = "probe", .type = FIELD_STRING, .offset = offsetof(struct hello, probe), .flags = FIELD_REQUIRED,
	 .min = 1, .max = NAME_MAX_BYTES, .doc = "Name of the probe as registered."},
	{.name = "token", .type = FIELD_STRING, .offset = offsetof(struct hello, token),
	 .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 16, .max = 256, .doc = "The probe's secret. Never logged by either side."},
	{.name = "boot", .type = FIELD_ID, .offset = offsetof(struct hello, boot), .flags = FIELD_REQUIRED,
	 .doc = "Generated at each start of the probe: (probe, boot, sequence) identifies a result permanently."},
	{.name = "software", .type = FIELD_STRING, .offset = offsetof(struct hello, software), .max = 128,
	 .doc = "Program and version, for people."},
	{.name = "host", .type = FIELD_STRING, .offset = offsetof(struct hello, host), .min = 1, .max = 64,
	 .doc = "A salted hash of the kernel's boot id, equal for the probes of one host. Without it, the host is unknown."},
	{.name = "capabilities", .type = FIELD_OBJECT, .offset = offsetof(struct hello, capabilities),
	 .sub = &capabilities_schema, .doc = "What the probe can and is willing to do."},
	{.name = "reload", .type = FIELD_OBJECT, .offset = offsetof(struct hello, reload), .sub = &reload_state_schema,
	 .doc = "What the probe has not taken over from its configuration file. It is only shown. Without it, nothing is pending."},
};

const struct schema hello_schema = {
	.name = "hello", .fields = hello_fields, .n_fields = ARRAY_LEN(hello_fields), .size_bytes = sizeof(struct hello)};

static const struct field welcome_fields[] = {
	SESSION_FIELD(welcome),
	{.name = "probe_id", .type = FIELD_ID, .offset = offsetof(struct welcome, probe_id), .flags = FIELD_REQUIRED,
	 .doc = "Id of the probe at the coordinator."},
	{.name = "heartbeat_ms", .type = FIELD_INT, .offset = offsetof(struct welcome, heartbeat_ms), .min = 1000,
	 .max = 60000, .fallback = "10000", .doc = "The maximum time between two reports; an empty one is sent if there are no results."},
	{.name = "now_wall_ms", .type = FIELD_INT, .offset = offsetof(struct welcome, now_wall_ms), .min = 0, .max = BIG,
	 .doc = "The coordinator's wall clock, milliseconds since 1970."},
	PINS_FIELD(welcome),
	{.name = "addresses", .type = FIELD_STRINGS, .offset = offsetof(struct welcome, addresses), .max = JOIN_ADDRESSES_MAX,
	 .check = join_check_addresses, .doc = "HOST:PORT of the doors of all coordinators that share the work; none: no change."},
};

const struct schema welcome_schema = {
	.name = "welcome", .fields = welcome_fields, .n_fields = ARRAY_LEN(welcome_fields), .size_bytes = sizeof(struct welcome)};

static const struct field refused_fields[] = {
	{.name = "code", .type = FIELD_STRING, .offset = offsetof(struct refused, code), .flags = FIELD_REQUIRED,
	 .min = 1, .max = 64, .doc = "For programs: unauthorized, version, twins, busy; others may come."},
	{.name = "detail", .type = FIELD_STRING, .offset = offsetof(struct refused, detail), .max = 512,
	 .doc = "A message for the probe's operator."},
};

const struct schema refused_schema = {
	.name = "refused", .fields = refused_fields, .n_fields = ARRAY_LEN(refused_fields), .size_bytes = sizeof(struct refused)};

/* ---- report */

static const struct field suspicion_fields[] = {
	{.name = "monitor", .type = FIELD_ID, .offset = offsetof(struct suspicion, monitor), .flags = FIELD_REQUIRED,
	 .doc = "Id of an assigned monitor."},
	{.name = "monitor_revision", .type = FIELD_INT, .offset = offsetof(struct suspicion, monitor_revision),
	 .flags = FIELD_REQUIRED, .min = 0, .max = BIG, .doc = "That the check was made for."},
	{.name = "waited_ms", .type = FIELD_INT, .offset = offsetof(struct suspicion, waited_ms), .min = 0,
	 .max = TIMEOUT_MAX_MS, .doc = "How long it has waited so far."},
};

static const struct schema suspicion_schema = {
	.name = "suspicion", .fields = suspicion_fields, .n_fields = ARRAY_LEN(suspicion_fields),
	.size_bytes = sizeof(struct suspicion)};

static const struct field report_fields[] = {
	SESSION_FIELD(report),
	{.name = "sent_wall_ms", .type = FIELD_INT, .offset = offsetof(struct report, sent_wall_ms), .min = 0, .max = BIG,
	 .doc = "The probe's wall clock at sending."},
	{.name = "loop_lag_us", .type = FIELD_INT, .offset = offsetof(struct report, loop_lag_us), .min = 0, .max = BIG,
	 .doc = "The probe's worst scheduling delay since its last report."},
	{.name = "spooled", .type = FIELD_INT, .offset = offsetof(struct report, spooled), .min = 0, .max = BIG,
	 .doc = "Results that wait on the probe, those of this report not counted."},
	{.name = "dropped", .type = FIELD_INT, .offset = offsetof(struct report, dropped), .min = 0, .max = BIG,
	 .doc = "Results lost to the probe's bounds since its start."},
	{.name = "spool_error", .type = FIELD_STRING, .offset = offsetof(struct report, spool_error), .max = 256,
	 .doc = "Why the probe cannot keep results on its disk, if so."},
	{.name = "results", .type = FIELD_LIST, .offset = offsetof(struct report, results), .sub = &result_schema,
	 .max = RESULTS_PER_REPORT_MAX, .doc = "Failures first, then the newest first. Empty: a heartbeat."},
	{.name = "suspicions", .type = FIELD_LIST, .offset = offsetof(struct report, suspicions), .sub = &suspicion_schema,
	 .max = SUSPICIONS_PER_REPORT_MAX,
	 .doc = "Scheduled checks that have waited for much longer than their targets usually take, and still do; reported once each, without delay."},
	{.name = "traces", .type = FIELD_LIST, .offset = offsetof(struct report, traces), .sub = &trace_schema, .max = TRACES_MAX,
	 .doc = "Paths that the coordinator has asked for."},
	{.name = "pictures", .type = FIELD_LIST, .offset = offsetof(struct report, pictures), .sub = &picture_schema, .max = 1,
	 .doc = "A screenshot that the coordinator has asked for."},
	{.name = "address", .type = FIELD_STRING, .offset = offsetof(struct report, address), .max = 300,
	 .doc = "HOST:PORT through which the probe is connected to the door."},
	{.name = "pins_kept", .type = FIELD_BOOL, .offset = offsetof(struct report, pins_kept),
	 .doc = "The latest pins are on the probe's disk, or it needs none: a dial to the next key will succeed."},
	{.name = "self_test", .type = FIELD_ENUM, .offset = offsetof(struct report, self_test), .names = self_test_names,
	 .fallback = "\"not_judged\"", .doc = "Whether the probe's own network works, by its anchors or else by control queries."},
};

const struct schema report_schema = {
	.name = "report", .fields = report_fields, .n_fields = ARRAY_LEN(report_fields), .size_bytes = sizeof(struct report)};

static const struct field receipt_fields[] = {
	{.name = "status", .type = FIELD_ENUM, .offset = offsetof(struct receipt, status), .flags = FIELD_REQUIRED,
	 .names = receipt_status_names, .doc = "What became of the report, see below."},
	{.name = "detail", .type = FIELD_STRING, .offset = offsetof(struct receipt, detail), .max = 512,
	 .doc = "A message for the probe's log."},
	{.name = "now_wall_ms", .type = FIELD_INT, .offset = offsetof(struct receipt, now_wall_ms), .min = 0, .max = BIG,
	 .doc = "The coordinator's wall clock."},
};

const struct schema receipt_schema = {
	.name = "receipt", .fields = receipt_fields, .n_fields = ARRAY_LEN(receipt_fields), .size_bytes = sizeof(struct receipt)};

/* ---- poll and orders */

static const struct field poll_fields[] = {
	SESSION_FIELD(poll),
	{.name = "revision", .type = FIELD_INT, .offset = offsetof(struct poll, revision), .min = 0, .max = BIG,
	 .fallback = "0", .doc = "Of the last orders that the probe applied in this session; 0: none."},
};

const struct schema poll_schema = {
	.name = "poll", .fields = poll_fields, .n_fields = ARRAY_LEN(poll_fields), .size_bytes = sizeof(struct poll)};

/*
 * The monitor stays JSON here, since one that this probe cannot decode must not spoil the orders
 * around it.
 */
static int monitor_json_decode(const json_t *in, void *out, const char **why)
{
	if (!json_is_object(in)) {
		*why = "a monitor: an object";
		return -1;
	}
	*(json_t **)out = json_deep_copy(in);
	return 0;
}

static json_t *monitor_json_encode(const void *in)
{
	return json_incref(*(json_t *const *)in);
}

static void monitor_json_unset(void *out)
{
	*(json_t **)out = NULL;
}

static void monitor_json_clear(void *out)
{
	json_decref(*(json_t **)out);
	*(json_t **)out = NULL;
}

static const struct field_custom monitor_json = {
	.decode = monitor_json_decode, .encode = monitor_json_encode, .unset = monitor_json_unset,
	.clear = monitor_json_clear, .json_schema = "{\"type\": \"object\"}"};

static const struct field assignment_fields[] = {
	{.name = "monitor", .type = FIELD_CUSTOM, .offset = offsetof(struct assignment, monitor), .flags = FIELD_REQUIRED,
	 .custom = &monitor_json, .doc = "The monitor in its wire form (the API's object with id and revision, and the values of its secrets)."},
	{.name = "assignment", .type = FIELD_INT, .offset = offsetof(struct assignment, assignment), .flags = FIELD_REQUIRED,
	 .min = 0, .max = BIG, .doc = "Revision of the assignment: results carry it back."},
	{.name = "next_in_ms", .type = FIELD_INT, .offset = offsetof(struct assignment, next_in_ms), .min = 0,
	 .max = INTERVAL_MAX_MS, .fallback = "0", .doc = "The first check starts so long from now, then one per interval."},
	{.name = "early_in_ms", .type = FIELD_INT, .offset = offsetof(struct assignment, early_in_ms), .flags = FIELD_SPARSE,
	 .min = 0, .max = INTERVAL_MAX_MS, .fallback = "0",
	 .doc = "The delay of the early check. A new value other than 0 repeats that check."},
};

static const struct schema assignment_schema = {
	.name = "assignment", .fields = assignment_fields, .n_fields = ARRAY_LEN(assignment_fields),
	.size_bytes = sizeof(struct assignment)};

static const struct field burst_fields[] = {
	{.name = "monitor", .type = FIELD_ID, .offset = offsetof(struct burst_order, monitor), .flags = FIELD_REQUIRED,
	 .doc = "Id of an assigned monitor."},
	{.name = "monitor_revision", .type = FIELD_INT, .offset = offsetof(struct burst_order, monitor_revision),
	 .flags = FIELD_REQUIRED, .min = 0, .max = BIG, .doc = "A probe that has another revision ignores the burst."},
	{.name = "first_round", .type = FIELD_INT, .offset = offsetof(struct burst_order, first_round),
	 .flags = FIELD_REQUIRED, .min = 1, .max = BIG, .doc = "Number of the first round; results carry theirs."},
	{.name = "rounds", .type = FIELD_INT, .offset = offsetof(struct burst_order, rounds), .min = 1, .max = ROUNDS_MAX,
	 .fallback = "1", .doc = "How many checks."},
	{.name = "gap_ms", .type = FIELD_INT, .offset = offsetof(struct burst_order, gap_ms), .min = 0,
	 .max = TIMEOUT_MAX_MS, .fallback = "3000", .doc = "Between the starts of two rounds, whatever the earlier one does."},
};

static const struct schema burst_schema = {
	.name = "burst", .fields = burst_fields, .n_fields = ARRAY_LEN(burst_fields), .size_bytes = sizeof(struct burst_order)};

#define ASSIGN_MAX 2000 /* a reply reaches its size limit long before */
static const struct field orders_fields[] = {
	{.name = "revision", .type = FIELD_INT, .offset = offsetof(struct orders, revision), .min = 0, .max = BIG,
	 .fallback = "0", .doc = "Of the last change in this reply: the next poll repeats it."},
	{.name = "reset", .type = FIELD_BOOL, .offset = offsetof(struct orders, reset),
	 .doc = "First part of a snapshot: what the probe had before is unconfirmed."},
	{.name = "complete", .type = FIELD_BOOL, .offset = offsetof(struct orders, complete),
	 .doc = "Last part of a snapshot: what was not confirmed since reset is dropped."},
	{.name = "stale_session", .type = FIELD_BOOL, .offset = offsetof(struct orders, stale_session),
	 .doc = "The session has ended; nothing else in this reply counts."},
	{.name = "assign", .type = FIELD_LIST, .offset = offsetof(struct orders, assign), .sub = &assignment_schema,
	 .max = ASSIGN_MAX, .doc = "Assignments, new or changed or confirmed."},
	{.name = "drop", .type = FIELD_STRINGS, .offset = offsetof(struct orders, drop), .max = 5000,
	 .doc = "Ids of monitors that are no longer this probe's."},
	{.name = "bursts", .type = FIELD_LIST, .offset = offsetof(struct orders, bursts), .sub = &burst_schema,
	 .max = ASSIGN_MAX, .doc = "Confirmation bursts to start at once."},
	{.name = "traces", .type = FIELD_LIST, .offset = offsetof(struct orders, traces), .sub = &trace_order_schema, .max = TRACES_MAX,
	 .doc = "Hosts to which the probe shall trace the path, once."},
	{.name = "pictures", .type = FIELD_LIST, .offset = offsetof(struct orders, pictures), .sub = &picture_order_schema,
	 .max = PICTURE_ORDERS_MAX, .doc = "Monitors for which the probe shall send the screenshot of their last failure."},
	PINS_FIELD(orders),
	{.name = "door_addresses", .type = FIELD_STRINGS, .offset = offsetof(struct orders, door_addresses), .max = JOIN_ADDRESSES_MAX,
	 .check = join_check_addresses, .doc = "HOST:PORT at which the probe should reach the door; none: no change."},
};
// clang-format on

const struct schema orders_schema = {.name = "orders",
	.fields = orders_fields,
	.n_fields = ARRAY_LEN(orders_fields),
	.size_bytes = sizeof(struct orders)};

const struct schema *message_schema(enum message_type type)
{
	static const struct schema *const schemas[MESSAGE_TYPE_COUNT] = {
		[MESSAGE_HELLO] = &hello_schema,
		[MESSAGE_WELCOME] = &welcome_schema,
		[MESSAGE_REFUSED] = &refused_schema,
		[MESSAGE_REPORT] = &report_schema,
		[MESSAGE_RECEIPT] = &receipt_schema,
		[MESSAGE_POLL] = &poll_schema,
		[MESSAGE_ORDERS] = &orders_schema,
	};
	ensure((unsigned)type < MESSAGE_TYPE_COUNT);
	return schemas[type];
}

/* ---- encoding */

char *message_encode(enum message_type type, const void *message, size_t *size_bytes)
{
	struct buf text;
	/* The limit applies at the end, because wire_write() takes back members that have their default. */
	buf_init(&text, SIZE_MAX / 2);
	ensure(buf_printf(&text, "{\"type\":\"%s\"", message_type_names[type]) == 0);
	size_t body_at = text.size_bytes;
	ensure(wire_write(&text, message_schema(type), message) == 0);
	if (text.data[body_at + 1] == '}') /* no other member */
		memcpy(text.data + --text.size_bytes - 1, "}", 2);
	else
		text.data[body_at] = ','; /* in place of the body's brace */
	if (text.size_bytes > MESSAGE_MAX_BYTES) {
		buf_clear(&text);
		return NULL;
	}
	*size_bytes = text.size_bytes;
	return buf_take(&text);
}

/* ---- decoding */

/* The nesting that a JSON parser would meet in DATA; brackets inside of strings do not count. */
static int depth_of(const char *data, size_t size_bytes)
{
	int depth = 0, deepest = 0;
	bool in_string = false;
	for (size_t i = 0; i < size_bytes; i++) {
		char c = data[i];
		if (in_string) {
			if (c == '\\')
				i++;
			else if (c == '"')
				in_string = false;
		} else if (c == '"') {
			in_string = true;
		} else if (c == '{' || c == '[') {
			if (++depth > deepest)
				deepest = depth;
		} else if (c == '}' || c == ']') {
			depth--;
		}
	}
	return deepest;
}

static json_t *parse(const void *data, size_t size_bytes, struct problems *problems)
{
	if (size_bytes > MESSAGE_MAX_BYTES) {
		problems_add(problems, "", "a message of %zu bytes; accepted: at most %d",
			size_bytes, MESSAGE_MAX_BYTES);
		return NULL;
	}
	if (depth_of(data, size_bytes) > DEPTH_MAX) {
		problems_add(
			problems, "", "nested too deep; accepted: at most %d levels", DEPTH_MAX);
		return NULL;
	}
	json_error_t error;
	json_t *root = json_loadb(data, size_bytes, JSON_REJECT_DUPLICATES, &error);
	if (!root) {
		/*
		 * jansson's text quotes the input, which may hold a secret, so only the place is
		 * named
		 */
		problems_add(problems, "", "not valid JSON (at byte %d)", error.position);
		return NULL;
	}
	if (!json_is_object(root)) {
		problems_add(problems, "", "not a message; accepted: an object");
		json_decref(root);
		return NULL;
	}
	return root;
}

static int type_of(const json_t *root, struct problems *problems)
{
	const char *name = json_string_value(json_object_get(root, "type"));
	if (!name) {
		problems_add(problems, "type", "missing; accepted: the name of a message");
		return -1;
	}
	for (int type = 0; type < MESSAGE_TYPE_COUNT; type++)
		if (strcmp(name, message_type_names[type]) == 0)
			return type;
	problems_add(
		problems, "type", "'%.40s' is not a message of version %d", name, LINK_VERSION);
	return -1;
}

/* What message_decode() allocates. */
struct decoded {
	struct message message;
	struct wire_memory memory; /* if it was read by wire_read() */
};

/* Reports make up most of what a coordinator reads. Returns NULL for another message, and for a report that is not
 * written as probes write it: it is decoded like every other message, and the problems in it are found there. */
static struct message *read_report(const char *data, size_t size_bytes)
{
	static const char begin[] = "{\"type\":\"report\",";
	const size_t n = sizeof begin - 1;
	if (size_bytes < n || size_bytes > MESSAGE_MAX_BYTES || memcmp(data, begin, n) != 0)
		return NULL;
	struct decoded *d = mem_alloc(sizeof *d);
	d->message.type = MESSAGE_REPORT;
	if (wire_read(&report_schema, data + n, size_bytes - n, &d->message.u.report, &d->memory) ==
		0)
		return &d->message;
	free(d);
	return NULL;
}

static struct message *decode_tree(
	enum message_type type, const json_t *root, struct problems *problems)
{
	struct message *message = mem_alloc(sizeof(struct decoded));
	message->type = type;
	if (schema_decode(message_schema(type), SCHEMA_WIRE, root, &message->u, problems) == 0)
		return message;
	message_free(message);
	return NULL;
}

struct message *message_decode(const void *data, size_t size_bytes, struct problems *problems)
{
	return message_decode_repairing(data, size_bytes, NULL, NULL, problems);
}

struct message *message_decode_repairing(const void *data, size_t size_bytes,
	message_repair_fn repair, void *arg, struct problems *problems)
{
	struct message *message = read_report(data, size_bytes);
	if (message)
		return message;
	json_t *root = parse(data, size_bytes, problems);
	if (!root)
		return NULL;
	int type = type_of(root, problems);
	if (type >= 0)
		message = decode_tree((enum message_type)type, root, problems);
	if (!message && type == MESSAGE_REPORT && repair) {
		repair(arg, root);
		problems->n = problems->total = 0;
		message = decode_tree(MESSAGE_REPORT, root, problems);
	}
	json_decref(root);
	return message;
}

void message_free(struct message *message)
{
	struct decoded *d = (struct decoded *)message;

	if (!message)
		return;
	if (d->memory.texts)
		wire_memory_clear(&d->memory);
	else
		schema_clear(message_schema(message->type), &message->u);
	free(d);
}
