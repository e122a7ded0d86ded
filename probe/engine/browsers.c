// SPDX-License-Identifier: MIT
#include "probe/engine/browsers.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utlist.h>

static struct browser_turn *next_turn(const struct browsers *b)
{
	for (struct browser_turn *turn = b->waiting; turn != NULL; turn = turn->next)
		if (turn->check->result.round != 0)
			return turn;
	return b->waiting;
}

static void give_turns(struct browsers *b)
{
	while (b->waiting != NULL && b->running < b->at_once) {
		struct browser_turn *turn = next_turn(b);
		DL_DELETE(b->waiting, turn);
		turn->has_come = true;
		b->running++;
		check_wake_at(turn->check, clock_now_us());
	}
}

void browsers_set(struct browsers *b, const char *socket, int64_t at_once)
{
	mem_set(&b->socket, socket);
	b->at_once = at_once;
	give_turns(b);
}

void browsers_clear(struct browsers *b)
{
	free(b->socket);
	*b = (struct browsers){0};
}

bool browsers_usable(const struct browsers *b)
{
	struct stat st;
	return b->at_once > 0 && stat(b->socket, &st) == 0 && S_ISSOCK(st.st_mode) &&
	       access(b->socket, W_OK) == 0;
}

void browsers_join(struct browsers *b, struct browser_turn *turn, struct check *check)
{
	*turn = (struct browser_turn){.check = check};
	DL_APPEND(b->waiting, turn);
	give_turns(b);
}

void browsers_leave(struct browsers *b, struct browser_turn *turn)
{
	if (turn->has_come)
		b->running--;
	else if (turn->check != NULL)
		DL_DELETE(b->waiting, turn);
	*turn = (struct browser_turn){0};
	give_turns(b);
}
