// SPDX-License-Identifier: MIT
/*
 * What a server says before it is trusted: the first byte chooses a protocol's STARTTLS or one of a few
 * dialogues, the second how long the pieces are in which the rest arrives. Whatever comes: bounded
 * memory, an end with a reason, and little said.
 */
#include "probe/dialogue/dialogue.h"
#include "probe/dialogue/goodbye.h"
#include "proto/base/mem.h"
#include "proto/monitor/login_services.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define OUT_MAX 4096
#define TEXT(t) ((char *)(uintptr_t)(t))

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static const struct dialogue_step talks[][5] = {
	{{.expect = TEXT("220")}, {.send = {.value = TEXT("QUIT\r\n")}}, {.expect = TEXT("221")}},
	{{.expect_regex = TEXT("^220 ")}, {.send = {.value = TEXT("EHLO x\r\n")}},
		{.expect_regex = TEXT("^250[ -]STARTTLS$")}, {.starttls = true},
		{.expect = TEXT("x")}},
	{{.expect_regex = TEXT("(\\w+\\s?)+:$")}, {.expect = TEXT("aab")}},
	{{.expect_regex = TEXT("在庫|\xc3\xa9+")}, {.expect_regex = TEXT("^$")}},
};
static const size_t steps_of[] = {3, 5, 2, 2};

static void check_starttls(const struct starttls *s, enum starttls_state state)
{
	ensure(s->in.size_bytes <= STARTTLS_MAX_BYTES);
	ensure(state != STARTTLS_READY || s->in.size_bytes == 0);
	if (state != STARTTLS_FAILED)
		return;
	ensure(s->reason == REASON_TLS_STARTTLS_REFUSED ||
		s->reason == REASON_TLS_STARTTLS_UNEXPECTED ||
		s->reason == REASON_TCP_SERVICE_REFUSED);
	ensure(*s->detail != '\0' && memchr(s->detail, '\0', sizeof(s->detail)) != NULL);
}

static void run_goodbye(struct goodbye *g, const uint8_t *data, size_t n, size_t piece)
{
	for (size_t at = 0; at < n; at += piece)
		goodbye_feed(g, data + at, n - at < piece ? n - at : piece);
	ensure(g->out_bytes <= GOODBYE_MAX_BYTES);
}

static void run_starttls(enum starttls_protocol p, const uint8_t *data, size_t n, size_t piece)
{
	struct starttls s;
	struct buf out;
	buf_init(&out, OUT_MAX);
	starttls_init(&s, p, "host.test", "[192.0.2.1]");
	enum starttls_state state = starttls_feed(&s, NULL, 0, &out);
	for (size_t at = 0; at < n && state == STARTTLS_WAIT; at += piece) {
		size_t more = n - at < piece ? n - at : piece;
		uint8_t *copy =
			mem_alloc(more); /* of its exact size, so that a byte too far is seen */
		memcpy(copy, data + at, more);
		state = starttls_feed(&s, copy, more, &out);
		ensure(login_service_of_greeting(copy, more) < LOGIN_SERVICE_COUNT);
		free(copy);
		check_starttls(&s, state);
	}
	ensure(out.size_bytes < 512);
	struct goodbye g;
	goodbye_after_starttls(&g, &s, state != STARTTLS_FAILED);
	run_goodbye(&g, data, n, piece);
	goodbye_at_port(&g, 25, false);
	ensure(g.state == GOODBYE_GREETING);
	run_goodbye(&g, data, n, piece);
	starttls_clear(&s);
	buf_clear(&out);
}

static void run_dialogue(size_t talk, const uint8_t *data, size_t n, size_t piece)
{
	struct list steps = {.item = (void *)(uintptr_t)talks[talk], .n = steps_of[talk]};
	struct dialogue d;
	struct buf out;
	buf_init(&out, OUT_MAX);
	dialogue_init(&d, &steps, 5000);
	enum dialogue_state state = dialogue_feed(&d, NULL, 0, &out);
	for (size_t at = 0; at < n && (state == DIALOGUE_WAIT || state == DIALOGUE_TLS);
		at += piece) {
		size_t more = n - at < piece ? n - at : piece;
		uint8_t *copy = mem_alloc(more);
		memcpy(copy, data + at, more);
		state = dialogue_feed(&d, copy, more, &out);
		free(copy);
		ensure(d.in.size_bytes <= 5000 && d.searched_bytes <= d.in.size_bytes &&
			d.at <= d.n_steps);
	}
	ensure(state != DIALOGUE_DONE || d.at == d.n_steps);
	if (state == DIALOGUE_WAIT || state == DIALOGUE_TLS)
		(void)dialogue_give_up(&d, n % 2 == 0);
	if (state != DIALOGUE_DONE)
		ensure(d.reason != REASON_OK && *d.detail != '\0' &&
			d.reason != REASON_INTERNAL_ERROR);
	dialogue_clear(&d);
	buf_clear(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	if (size_bytes < 2)
		return 0;
	size_t which = data[0] % (STARTTLS_COUNT + ARRAY_LEN(talks));
	size_t piece = data[1] == 0 ? size_bytes : data[1];
	if (which < STARTTLS_COUNT)
		run_starttls((enum starttls_protocol)which, data + 2, size_bytes - 2, piece);
	else
		run_dialogue(which - STARTTLS_COUNT, data + 2, size_bytes - 2, piece);
	return 0;
}
