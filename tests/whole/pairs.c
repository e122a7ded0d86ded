// SPDX-License-Identifier: MIT
#include "tests/whole/pairs.h"

#include "proto/base/mem.h"
#include "tests/whole/scenes.h"

#define ESCALATION_S 335 /* from the opening to the second step, and its delivery */
#define CLOSING_S    170

enum order { ALONE, AFTER_CHANGE, BEFORE_CHANGE, ORDERS };

// clang-format off
static const struct deed {
	enum verb verb;
	bool handles; /* it is also played before the change */
	const char *script, *name; /* the latter is NULL if it is the verb */
	const char *needs;         /* NULL: only the shop */
} deeds[] = {
	{DO_ACK, true, "ack ALERT", NULL, NULL},
	{DO_CLOSE, true, "close ALERT", NULL, NULL},
	{DO_REOPEN, false, "close ALERT; wait 20; reopen ALERT", NULL, NULL},
	{DO_COMMENT, false, "comment ALERT", NULL, NULL},
	{DO_MUTE, true, "mute shop 280", NULL, NULL},
	{DO_UNMUTE, false, "mute shop 900; wait 30; unmute shop", NULL, NULL},
	{DO_WINDOW, true, "window shop 280", NULL, NULL},
	{DO_END_WINDOW, false, "window shop 900; wait 30; end-window shop", NULL, NULL},
	{DO_RESUME, false, "pause shop; wait 90; look; resume shop", "pause", NULL},
	{DO_TAKE, true, "wait 300; ack ALERT; take ken 900", NULL, NULL},
	{DO_SET, false, "set remind on", NULL, NULL},
	{DO_ROUTE, false, "route shop off; wait 20; route shop on", NULL, NULL},
	{DO_EDIT, false, "edit shop", NULL, NULL},
	{DO_RETIME, false, "wait 100; ack ALERT; retime shop", NULL, NULL},
	{DO_RENAME, false, "rename shop", NULL, NULL},
	{DO_RENAME_CHANNEL, false, "rename-channel chat", NULL, NULL},
	{DO_MOVE, false, "move shop", NULL, NULL},
	{DO_STOP, false, "stop 30; wait 30", NULL, NULL},
	{DO_KILL, false, "kill 30; wait 30", NULL, NULL},
	{DO_CRASH, false, "crash 30; comment ALERT; wait 40", NULL, NULL},
	{DO_RESTORE, false, "backup 2; wait 20; restore 10; wait 10", NULL, NULL},
	{DO_PROBE, false, "probe virginia silent", NULL, NULL},
	{DO_LIMIT, false, "limit shop on", NULL, NULL},
	{DO_SITE, false, "site shop refuses", "outage", NULL},
	{DO_MUTE, true, "mute switch 900; site switch 503", "parent", "set parent on"},
};
// clang-format on

int pairs_count(void)
{
	return (int)(n_scenes * ARRAY_LEN(deeds) * ORDERS);
}

static bool is_wanted(const struct scene *s, const struct deed *d, enum order order)
{
	bool few = d->handles || d->verb == DO_COMMENT;

	if (order == ALONE)
		return s->pairs != FEW_ACTIONS || few;
	if (order == AFTER_CHANGE)
		return s->changes && (s->pairs == ALL_AFTER_CHANGE || few);
	return s->changes && d->handles;
}

static bool is_possible(const struct history *h, enum verb verb)
{
	struct world w;

	world_begin(&w, h);
	return world_allows(&w, &(struct action){.verb = verb, .object = SHOP}) || verb == DO_SET;
}

void pairs_make(struct pair_history *out, int index)
{
	const struct scene *s = &scenes[index / ORDERS / (int)ARRAY_LEN(deeds)];
	const struct deed *d = &deeds[index / ORDERS % (int)ARRAY_LEN(deeds)];
	enum order order = (enum order)(index % ORDERS);
	struct history *h = &out->history;

	*out = (struct pair_history){
		.verb = d->verb, .kind = order == AFTER_CHANGE ? s->changed_kind : s->kind};
	/* A probe that has no results at all gets an alert of its own, in place of the monitor. */
	history_append(h, d->needs                       ? d->needs
			  : s->kind == KIND_UNDETERMINED ? ""
							 : "with one-monitor");
	history_append(h, s->needs);
	if (!is_wanted(s, d, order) || !is_possible(h, d->verb))
		return;
	snprintf(out->name, sizeof(out->name), "%s/%s%s%s", s->name,
		order == AFTER_CHANGE ? "change/" : "",
		d->name ? d->name : verb_forms[d->verb].name,
		order == BEFORE_CHANGE ? "/change" : "");
	history_append(h, "route all on; route critical on; route shop on; wait 40");
	history_append(h, s->opens);
	int opened_s = h->end_s;
	if (order == AFTER_CHANGE)
		history_append(h, s->changes);
	scenes_append(h, d->script, out->kind);
	if (order == BEFORE_CHANGE) {
		history_append(h, "wait 20");
		history_append(h, s->changes);
	}
	h->end_s =
		h->end_s + 60 > opened_s + ESCALATION_S ? h->end_s + 60 : opened_s + ESCALATION_S;
	history_append(h, s->ends);
	h->end_s += CLOSING_S;
	history_append(h, "look; wait 1");
}
