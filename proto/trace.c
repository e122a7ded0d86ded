// SPDX-License-Identifier: MIT
#include "proto/trace.h"

#include "quorate/limits.h"

#define ADDRESS_MAX 64
#define RTT_MAX_US  INT64_C(60000000)

const char *const trace_outcome_names[] = {
	"silent", "open", "refused", "unreachable", "prohibited", NULL};
const char *const trace_ping_names[] = {"unknown", "responds", "silent", NULL};

// clang-format off
#define OF(member) offsetof(struct trace_order, member)
static const struct field order_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_REQUIRED, .doc = "Of the request; the response carries it back."},
	{.name = "host", .type = FIELD_STRING, .offset = OF(host), .flags = FIELD_REQUIRED, .min = 1, .max = HOST_NAME_MAX_BYTES,
	 .doc = "A name or an address, which the probe's configuration has to allow."},
	{.name = "family", .type = FIELD_ENUM, .offset = OF(family), .names = address_family_names, .fallback = "\"auto\"",
	 .doc = "Address family to use."},
	{.name = "port", .type = FIELD_INT, .offset = OF(port), .min = 0, .max = 65535, .fallback = "0",
	 .doc = "Trace by TCP to this port, which the probe's configuration has to allow; 0: by ICMP."},
	{.name = "source", .type = FIELD_STRING, .offset = OF(source), .min = 1, .max = ADDRESS_MAX,
	 .doc = "The source address of a trace by TCP."},
};
#undef OF
const struct schema trace_order_schema = {.name = "trace request", .fields = order_fields, .n_fields = ARRAY_LEN(order_fields),
	.size_bytes = sizeof(struct trace_order)};

#define OF(member) offsetof(struct trace_hop, member)
static const struct field hop_fields[] = {
	{.name = "address", .type = FIELD_STRING, .offset = OF(address), .min = 1, .max = ADDRESS_MAX,
	 .doc = "Of the router that responded, or of the host; absent: none did."},
	{.name = "rtt_us", .type = FIELD_INT, .offset = OF(rtt_us), .min = 0, .max = RTT_MAX_US, .doc = "Its round trip."},
};
#undef OF
static const struct schema hop_schema = {.name = "hop of a trace", .fields = hop_fields, .n_fields = ARRAY_LEN(hop_fields),
	.size_bytes = sizeof(struct trace_hop)};

#define OF(member) offsetof(struct trace, member)
static const struct field trace_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_REQUIRED, .doc = "Of the request."},
	{.name = "address", .type = FIELD_STRING, .offset = OF(address), .min = 1, .max = ADDRESS_MAX, .doc = "Where the path leads."},
	{.name = "reached", .type = FIELD_BOOL, .offset = OF(reached), .doc = "The host itself responded: it is the last hop."},
	{.name = "hops", .type = FIELD_LIST, .offset = OF(hops), .sub = &hop_schema, .max = TRACE_HOPS_MAX,
	 .doc = "The nearest first, up to the last one that responded."},
	{.name = "error", .type = FIELD_STRING, .offset = OF(error), .max = TRACE_ERROR_BYTES,
	 .doc = "Why there is no path, or why it ends early."},
	{.name = "port", .type = FIELD_INT, .offset = OF(port), .min = 0, .max = 65535, .fallback = "0",
	 .doc = "Of a trace by TCP; 0: it used ICMP."},
	{.name = "outcome", .type = FIELD_ENUM, .offset = OF(outcome), .names = trace_outcome_names, .fallback = "\"silent\"",
	 .doc = "The final response to a trace by TCP."},
	{.name = "ping", .type = FIELD_ENUM, .offset = OF(ping), .names = trace_ping_names, .fallback = "\"unknown\"",
	 .doc = "Whether the host responded to ping during a trace by TCP."},
};
#undef OF
const struct schema trace_schema = {.name = "trace", .fields = trace_fields, .n_fields = ARRAY_LEN(trace_fields),
	.size_bytes = sizeof(struct trace)};
// clang-format on

void trace_clear(struct trace *trace)
{
	schema_clear(&trace_schema, trace);
}
