// SPDX-License-Identifier: MIT
#include "probe/link/scout.h"

#include "probe/link/preface_exchange.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define RESPONSE_MS 3000 /* the timeout for one address */

struct scout {
	struct loop *loop;
	struct curl_loop *cl;
	const struct dial_config *config;
	const char *probe, *token;
	void (*found)(void *arg, size_t address);
	void *arg;
	struct timer timer; /* expires after RESPONSE_MS */
	struct dial *dial;  /* NULL: no query is running */
	struct preface_exchange *exchange;
	size_t present, address;
};

static void close_query(struct scout *s)
{
	timer_stop(&s->timer);
	preface_exchange_free(s->exchange);
	dial_free(s->dial);
	s->exchange = NULL;
	s->dial = NULL;
}

static void query_next_address(void *scout);

static void on_scout_response(void *arg, const struct preface_answer *answer, const char *error)
{
	struct scout *s = arg;
	bool works = !error && answer->accepted;

	close_query(s);
	if (!works) {
		query_next_address(s);
		return;
	}
	s->address %= s->config->coordinator->addresses.n; /* the list may have changed */
	log_info("scout.found address=%s",
		log_quote(s->config->coordinator->addresses.item[s->address]));
	s->found(s->arg, s->address);
}

static void on_dialled(void *arg, const char *error)
{
	struct scout *s = arg;

	if (error)
		query_next_address(s);
	else
		s->exchange = preface_exchange_start(
			s->loop, s->dial, PREFACE_DOCTOR, s->probe, s->token, on_scout_response, s);
}

static void query_next_address(void *scout)
{
	struct scout *s = scout;
	const struct strings *addresses = &s->config->coordinator->addresses;

	close_query(s);
	s->address = (s->address + 1) % addresses->n;
	if (s->address == s->present % addresses->n)
		return;
	s->dial = dial_start(s->cl, s->config, addresses->item[s->address], on_dialled, s);
	timer_set(&s->timer, RESPONSE_MS);
}

void scout_search(struct scout *s, size_t present)
{
	if (s->dial)
		return;
	s->present = s->address = present % s->config->coordinator->addresses.n;
	query_next_address(s);
}

struct scout *scout_new(struct loop *loop, struct curl_loop *cl, const struct dial_config *config,
	const char *probe, const char *token, void (*found)(void *arg, size_t address), void *arg)
{
	struct scout *s = mem_alloc(sizeof *s);

	*s = (struct scout){.loop = loop,
		.cl = cl,
		.config = config,
		.probe = probe,
		.token = token,
		.found = found,
		.arg = arg};
	timer_init(&s->timer, loop, query_next_address, s);
	return s;
}

void scout_free(struct scout *s)
{
	if (!s)
		return;
	close_query(s);
	timer_clear(&s->timer);
	free(s);
}
