// SPDX-License-Identifier: MIT
/*
 * Traces the path to a host: sends packets with a TTL of 1, 2, 3 …, and learns the routers from
 * their errors. The packets are pings, or TCP SYNs to a port (probe/net/syn.h). A trace by TCP also
 * pings the host twice, if the probe may. A trace sends at most 62 small packets. It takes at
 * most four seconds by ICMP, and 18 by TCP, where it also waits for earlier traces to its address.
 * Only a few run at a time, and in a minute.
 */
#ifndef QUORATE_PROBE_TRACER_H
#define QUORATE_PROBE_TRACER_H

#include "proto/base/loop.h"
#include "proto/trace.h"

struct engine;
struct tracer;

/* Receives a finished TRACE. The callee may take ownership of the content, and zeroes *TRACE then;
 * what is left is freed. */
typedef void (*tracer_done_fn)(void *arg, struct trace *trace);

/* ENGINE is borrowed: its resolver, its address policy and its ping sockets are used. */
struct tracer *tracer_new(struct loop *loop, struct engine *engine, tracer_done_fn done, void *arg);
void tracer_free(struct tracer *t); /* to be called before the engine is freed */
/*
 * Starts the trace of ORDER, which is borrowed. One by TCP is declined unless MAY_USE_TCP. DONE is
 * called once, and never before this has returned.
 */
void tracer_start(struct tracer *t, const struct trace_order *order, bool may_use_tcp);

#endif
