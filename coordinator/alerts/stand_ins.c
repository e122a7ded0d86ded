// SPDX-License-Identifier: MIT
#include "coordinator/alerts/stand_ins.h"

#include "coordinator/core/planner/stand_in.h"
#include "coordinator/messages/cause.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

struct channel_stand_in {
	char *channel;
	struct id alert;
	struct stand_in times;
	UT_hash_handle hh;
};

/*
 * Whether ALERT can be a stand-in, or be replaced by one. A monitor that some seat reports as down
 * needs its own page.
 */
static bool is_interchangeable(const struct open_alert *alert)
{
	return cause_is_lack_of_votes(&alert->doc) && alert->doc.state != ALERT_CLOSED;
}

static struct channel_stand_in *find_stand_in(const struct alerts *a, const char *channel)
{
	struct channel_stand_in *s;

	HASH_FIND_STR(a->stand_ins, channel, s);
	return s;
}

static bool stands_in_for(
	const struct channel_stand_in *s, const struct alert *doc, int64_t wall_ms)
{
	return s && !id_equal(&s->alert, &doc->id) &&
	       stand_in_covers(&s->times, doc->opened_wall_ms, wall_ms);
}

size_t stand_ins_find(const struct alerts *a, const struct open_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms, struct strings *out)
{
	size_t n = 0;

	for (size_t i = 0; is_interchangeable(alert) && i < routing->n_targets; i++) {
		const struct planner_target *target = &routing->targets[i];
		if (!target->is_pager ||
			!stands_in_for(find_stand_in(a, target->name), &alert->doc, wall_ms))
			continue;
		n++;
		if (out)
			strings_add(out, (char *)(uintptr_t)target->name);
	}
	return n;
}

static void update_stand_in(
	struct alerts *a, const struct open_alert *alert, const char *channel, int64_t wall_ms)
{
	struct channel_stand_in *s = find_stand_in(a, channel);

	if (!is_interchangeable(alert) || !history_has_notified(alert->history, channel)) {
		if (s && id_equal(&s->alert, &alert->doc.id) && s->times.ended_wall_ms == 0)
			s->times.ended_wall_ms = wall_ms;
		return;
	}
	if (stands_in_for(s, &alert->doc, wall_ms) && s->times.ended_wall_ms == 0)
		return;
	if (!s) {
		s = mem_alloc(sizeof(*s));
		s->channel = mem_strdup(channel);
		HASH_ADD_KEYPTR(hh, a->stand_ins, s->channel, strlen(s->channel), s);
	}
	s->alert = alert->doc.id;
	s->times = (struct stand_in){.opened_wall_ms = alert->doc.opened_wall_ms};
}

void stand_ins_update(struct alerts *a, const struct open_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms)
{
	for (size_t i = 0; alert->kind == ALERT_UNDETERMINED && i < routing->n_targets; i++)
		if (routing->targets[i].is_pager)
			update_stand_in(a, alert, routing->targets[i].name, wall_ms);
}

void stand_ins_clear(struct alerts *a)
{
	struct channel_stand_in *s, *next;

	HASH_ITER (hh, a->stand_ins, s, next) {
		HASH_DEL(a->stand_ins, s);
		free(s->channel);
		free(s);
	}
}
