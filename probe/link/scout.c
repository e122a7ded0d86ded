// SPDX-License-Identifier: MIT
#include "probe/link/scout.h"

#include "probe/link/preface_exchange.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define ANSWER_MS 3000 /* of one address */

struct scout {
	struct loop *loop;
	struct curl_loop *cl;
	const struct dial_config *config;
	const char *probe, *token;
	void (*found)(void *arg, size_t address);
	void *arg;
	struct timer timer; /* the end of ANSWER_MS */
	struct dial *dial;  /* NULL: it asks nobody */
	struct preface_exchange *question;
	size_t present, address;
};

static void hang_up(struct scout *s)
{
	timer_stop(&s->timer);
	preface_exchange_free(s->question);
	dial_free(s->dial);
	s->question = NULL;
	s->dial = NULL;
}

static void ask_next(void *scout);

static void on_answer(void *arg, const struct preface_answer *answer, const char *error)
{
	struct scout *s = arg;
	bool works = !error && answer->accepted;

	hang_up(s);
	if (!works) {
		ask_next(s);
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
		ask_next(s);
	else
		s->question = preface_exchange_start(
			s->loop, s->dial, PREFACE_DOCTOR, s->probe, s->token, on_answer, s);
}

static void ask_next(void *scout)
{
	struct scout *s = scout;
	const struct strings *addresses = &s->config->coordinator->addresses;

	hang_up(s);
	s->address = (s->address + 1) % addresses->n;
	if (s->address == s->present % addresses->n)
		return;
	s->dial = dial_start(s->cl, s->config, addresses->item[s->address], on_dialled, s);
	timer_set(&s->timer, ANSWER_MS);
}

void scout_ask(struct scout *s, size_t present)
{
	if (s->dial)
		return;
	s->present = s->address = present % s->config->coordinator->addresses.n;
	ask_next(s);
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
	timer_init(&s->timer, loop, ask_next, s);
	return s;
}

void scout_free(struct scout *s)
{
	if (!s)
		return;
	hang_up(s);
	timer_clear(&s->timer);
	free(s);
}
