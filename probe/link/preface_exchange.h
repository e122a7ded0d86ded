// SPDX-License-Identifier: MIT
/* The first exchange on a connection to the coordinator: the probe sends its preface, and the door
 * responds. Used by the link and by `doctor`. The caller has to set a deadline. */
#ifndef QUORATE_PROBE_PREFACE_EXCHANGE_H
#define QUORATE_PROBE_PREFACE_EXCHANGE_H

#include "probe/link/dial.h"
#include "proto/link/preface.h"

#define PREFACE_MS 10000 /* limit for the response */

struct preface_exchange;

/* ERROR NULL: the door has responded with ANSWER, which is borrowed. Otherwise ERROR is a static
 * sentence that says why there is no response. */
typedef void (*introduced_fn)(void *arg, const struct preface_answer *answer, const char *error);

/* PROBE and TOKEN are copied. DIAL is an open connection, borrowed. DONE is called exactly once,
 * from the loop, unless preface_exchange_free() is called before. It may call that function
 * itself. */
struct preface_exchange *preface_exchange_start(struct loop *loop, struct dial *dial,
	enum preface_stream stream, const char *probe, const char *token, introduced_fn done,
	void *arg);
void preface_exchange_free(struct preface_exchange *i); /* overwrites the token; accepts NULL */

#endif
