// SPDX-License-Identifier: MIT
/* Getters and setters of the engine, for check types and the program; and the steps of checks, with
 * credentials hidden. */
#include "probe/engine/engine_internal.h"

#include "probe/engine/dual_stack.h"
#include "probe/net/net.h"
#include "probe/net/pinger.h"
#include "probe/engine/redact.h"
#include "probe/net/resolver.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdlib.h>

void engine_on_late(struct engine *engine, engine_late_fn fn, void *arg)
{
	engine->on_late = fn;
	engine->on_late_arg = arg;
}

void engine_on_idle(struct engine *engine, engine_idle_fn fn, void *arg)
{
	engine->on_idle = fn;
	engine->on_idle_arg = arg;
}

void engine_trace(struct engine *engine, engine_trace_fn fn, void *arg)
{
	engine->trace = fn;
	engine->trace_arg = arg;
}

void engine_tell_step(const struct check *check, const char *text)
{
	const struct run *run = (const struct run *)check;
	char address[NET_ADDRESS_SIZE];
	char *shown;
	if (run->address != NULL)
		shown = mem_printf("%s: %s", net_format(run->address, address), text);
	else if (run->parts != NULL)
		shown = mem_printf("%s: %s", dual_stack_label(check->family), text);
	else
		shown = mem_strdup(text);
	redact_words(&shown, check->monitor, &check->learned);
	check->engine->trace(check->engine->trace_arg, check, shown);
	free(shown);
}

void engine_set_memory(struct engine *engine, int64_t memory_bytes)
{
	engine->limits.memory_bytes = memory_bytes;
	timer_set_us(&engine->pump, 0);
}

size_t *engine_extended_bytes(struct engine *engine)
{
	return &engine->extended_bytes;
}

int64_t engine_in_flight(const struct engine *engine)
{
	return engine->runs[STATE_RUNNING].n;
}

void engine_use_resolver(struct engine *engine, struct resolver *take)
{
	resolver_free(engine->resolver);
	engine->resolver = take;
}

struct resolver *engine_resolver(struct engine *engine)
{
	return engine->resolver;
}

struct curl_loop *engine_curl(struct engine *engine)
{
	return engine->curl;
}

struct curl_handles *engine_http_handles(struct engine *engine)
{
	return engine->handles;
}

struct certs *engine_certs(struct engine *engine)
{
	return engine->certs;
}

struct pinger *engine_pinger(struct engine *engine)
{
	return engine->pinger;
}

const struct policy *engine_policy(const struct engine *engine)
{
	return engine->policy;
}

const struct engine_limits *engine_limits(const struct engine *engine)
{
	return &engine->limits;
}

void engine_set_proxies(struct engine *engine, const struct pairs *proxies)
{
	engine->proxies = proxies;
}

const char *engine_proxy(const struct engine *engine, const char *name)
{
	return pairs_value(engine->proxies, name);
}

void engine_set_programs(struct engine *engine, struct programs *programs)
{
	engine->programs = programs;
}

struct programs *engine_programs(const struct engine *engine)
{
	return engine->programs;
}

struct browsers *engine_browsers(struct engine *engine)
{
	return &engine->browsers;
}

bool engine_can_ping(const struct engine *engine, int family)
{
	return pinger_works(engine->pinger, family);
}

bool engine_retry_ping(struct engine *engine)
{
	return pinger_retry(engine->pinger, engine->loop);
}
