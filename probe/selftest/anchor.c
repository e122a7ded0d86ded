// SPDX-License-Identifier: MIT
#include "probe/selftest/anchor.h"

#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/monitor/target_defaults.h"

#include <string.h>

/* The type of A's check, or -1 when A has no target or several. */
static int kind_of(const struct anchor *a)
{
	int found = -1, n = 0;
	for (int kind = 0; kind < CHECK_PROBED_COUNT; kind++) {
		if (a->target[kind] == NULL)
			continue;
		found = kind;
		n++;
	}
	return n == 1 ? found : -1;
}

const char *anchor_target(const struct anchor *a)
{
	return a->target[kind_of(a)];
}

static int make_monitor(const struct anchor *a, int64_t every_ms, const char *path,
	struct monitor *out, struct problems *problems)
{
	int kind = kind_of(a);
	json_t *request =
		json_loads(check_type_find((enum check_kind)kind)->anchor_request, 0, NULL);
	if (a->family > FAMILY_AUTO)
		json_object_set_new(
			request, "family", json_string(address_family_names[a->family]));
	if (a->proxy)
		json_object_set_new(request, "proxy", json_string(a->proxy));
	json_t *m = json_pack("{s:s, s:s, s:o}", "name", "anchor", check_kind_names[kind],
		anchor_target(a), "request", request);
	target_defaults_turn_off(m); /* any response proves that the network works */
	int status = monitor_decode(m, SCHEMA_STRICT, path, out, problems);
	json_decref(m);
	if (status == 0) {
		out->id = id_new();
		out->interval_ms = every_ms;
		out->timeout_ms = ANCHOR_TIMEOUT_MS;
	}
	return status;
}

/* ---- the table */

static void check_anchor(const void *object, const char *path, struct problems *problems)
{
	const struct anchor *a = object;
	struct monitor m = {0};
	struct problems found = {0};
	if (kind_of(a) == -1) {
		problems_add(problems, path,
			"an anchor is one host; accepted: one of ping: HOST, tcp: HOST:PORT, http: "
			"URL");
		return;
	}
	if (a->proxy && check_traits(kind_of(a))->target != TARGET_URL) {
		problems_add_at(
			problems, path, "proxy", "only an anchor of http: can go through a proxy");
		return;
	}
	(void)!make_monitor(a, INTERVAL_MIN_MS, "", &m, &found);
	monitor_clear(&m);
	for (size_t i = 0; i < found.n; i++) {
		const char *at = strcmp(found.item[i].path, "request.proxy") == 0 ? "proxy"
				 : strcmp(found.item[i].path, "request.family") == 0
					 ? "family"
					 : check_kind_names[kind_of(a)];
		problems_add_at(problems, path, at, "%s", found.item[i].message);
	}
	enum address_family own = FAMILY_AUTO;
	char name[MONITOR_HOST_SIZE];
	if (found.n == 0 && !anchor_name(a, name))
		own = address_family_of(name);
	if (own != FAMILY_AUTO && a->family > FAMILY_AUTO && (int)own != a->family)
		problems_add_at(problems, path, "family", "'%s' is an address of the other family",
			anchor_target(a));
}

// clang-format off
#define TARGET(kind) offsetof(struct anchor, target[kind])
static const char *const family_names[] = {"auto", "ipv4", "ipv6", NULL};

static const struct field anchor_fields[] = {
	{.name = "ping", .type = FIELD_STRING, .offset = TARGET(CHECK_PING), .min = 1, .max = URL_MAX_BYTES,
	 .doc = "A host that responds to pings."},
	{.name = "tcp", .type = FIELD_STRING, .offset = TARGET(CHECK_TCP), .min = 1, .max = URL_MAX_BYTES,
	 .doc = "HOST:PORT that accepts connections."},
	{.name = "http", .type = FIELD_STRING, .offset = TARGET(CHECK_HTTP), .min = 1, .max = URL_MAX_BYTES,
	 .doc = "URL that responds with 2xx or 3xx; its certificate must be valid."},
	{.name = "family", .type = FIELD_ENUM, .offset = offsetof(struct anchor, family), .names = family_names,
	 .accepts = "ipv4 or ipv6", .doc = "The address family that it tests; default: that of its address, or ipv4 for a host name."},
	{.name = "proxy", .type = FIELD_STRING, .offset = offsetof(struct anchor, proxy), .min = 1, .max = NAME_MAX_BYTES,
	 .doc = "With http: the entry of proxies to use, if there is no direct route."},
};
// clang-format on

const struct schema anchor_schema = {.name = "anchor",
	.fields = anchor_fields,
	.n_fields = ARRAY_LEN(anchor_fields),
	.size_bytes = sizeof(struct anchor),
	.check = check_anchor};

/* ---- jobs and properties */

struct job *anchor_job(const struct anchor *a, int64_t every_ms)
{
	struct monitor m = {0};
	struct problems problems = {0};
	struct anchor wanted = *a;
	char name[MONITOR_HOST_SIZE];
	/* The address family is that of the connection to the target, so it is left open with a
	 * proxy. */
	if (anchor_name(a, name))
		wanted.family = anchor_family(a) == SELF_TEST_IPV6 ? FAMILY_IPV6 : FAMILY_IPV4;
	ensure(make_monitor(&wanted, every_ms, "", &m, &problems) == 0);
	struct job *job = job_new(&m, 0);
	job->own = true;
	return job;
}

bool anchor_name(const struct anchor *a, char out[MONITOR_HOST_SIZE])
{
	struct monitor m = {.type = kind_of(a), .target = a->target[kind_of(a)]};
	int port;
	monitor_named_host(&m, out, &port);
	return a->proxy == NULL && address_family_of(out) == FAMILY_AUTO;
}

int anchor_family(const struct anchor *a)
{
	char name[MONITOR_HOST_SIZE];
	enum address_family family = (enum address_family)a->family;
	if (a->family <= FAMILY_AUTO)
		family = anchor_name(a, name) ? FAMILY_IPV4 : address_family_of(name);
	return family == FAMILY_IPV6 ? SELF_TEST_IPV6 : SELF_TEST_IPV4;
}
