// SPDX-License-Identifier: MIT
/*
 * One table of the members that name a monitor or a channel from outside, with the changes that
 * each of them prevents. Removal, pruning, moving and renaming follow it. Organizations, regions
 * and secrets are protected by `refuse_removal` (object.h), and the names within the receivers of
 * one organization by receivers_check.c.
 */
#ifndef QUORATE_REGISTRY_REFERRERS_H
#define QUORATE_REGISTRY_REFERRERS_H

#include "coordinator/registry/object.h"

/* What happens to the object that is named. Pruning is a removal. */
enum referent_fate { FATE_REMOVED = 1, FATE_MOVED = 2, FATE_RENAMED = 4 };

struct referrer {
	const struct object_type *from, *to; /* to receivers_type: a channel */
	const char *member;                  /* for messages */
	size_t names; /* the offset of a struct strings, or with `single` of a char * */
	bool single;
	size_t list, item_bytes; /* if not 0, `names` is within each item of this struct list */
	unsigned prevents;       /* of enum referent_fate */
	bool shows_past;         /* see listings.h */
};
extern const struct referrer referrers[]; /* ends with from NULL */
/* Calls FN with each name that OBJECT, of the type ROW->from, has in the member of ROW. */
void referrer_each_name(const struct referrer *row, const void *object,
	void (*fn)(void *arg, const char *name), void *arg);

/* ---- each of these adds a problem for each reference that prevents the change */

/* The removal of the registered monitor M alone. */
void referrers_check_removal(struct registry *r, const struct monitor *m, struct problems *p);
/* The FATE of the registered monitor OLD in the plan with MARKS (may be NULL), with regard to other
 * monitors. */
struct mark;
void referrers_check_monitors(struct registry *r, const struct monitor *old,
	enum referent_fate fate, struct mark *marks, const char *path, struct problems *p);
/* The FATE of those of the N ITEMS of a plan that are PLAN_REMOVE, with regard to all other
 * types. */
void referrers_check_objects(struct registry *r, const struct plan_item *items, size_t n,
	enum referent_fate fate, const char *path, struct problems *p);
/* The change of an organization's receivers from OLD to NOW (NULL: they are removed). */
struct receivers;
void referrers_check_channels(struct registry *r, const struct receivers *old,
	const struct receivers *now, struct problems *p);

/* The monitors that have PARENT as a parent: a new object with their names by their ids. */
json_t *referrers_children(struct registry *r, const struct monitor *parent);
/* Whether NAME, as ORGANIZATION/NAME, leads to an email channel of RC (may be NULL), possibly
 * through `formerly`. */
bool referrers_find_email(const struct receivers *rc, const char *name);
/* As an `email_channel`: the email sender of the page's own organization. No channel can have this
 * name. */
#define EMAIL_SENDER "sender:email"

#endif
