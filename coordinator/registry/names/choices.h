// SPDX-License-Identifier: MIT
/*
 * The values that a field with `.refers` can have, for the pickers of forms. A kind only proposes
 * candidates. Whether one is offered is decided by the function that validates a save, so no rule
 * is written twice.
 */
#ifndef QUORATE_REGISTRY_CHOICES_H
#define QUORATE_REGISTRY_CHOICES_H

#include "coordinator/registry/registry.h"

/* What a choice is. Choices that match equally well are listed in this order. */
enum choice_type {
	CHOICE_ALL,
	CHOICE_PERSON,
	CHOICE_ROTA,
	CHOICE_GROUP,
	CHOICE_CHANNEL,
	CHOICE_WAY,
	CHOICE_MONITOR,
	CHOICE_SERVICE,
	CHOICE_LABEL,
	CHOICE_REGION,
	CHOICE_SET,
	CHOICE_ORGANIZATION,
	CHOICE_SECRET,
	CHOICE_TIME_ZONE
};
extern const char *const choice_type_names[];

/* All texts are borrowed during choices_offer(). */
struct choice {
	enum choice_type type;
	const char *value; /* what a request contains */
	const char *text;  /* the name that people know; NULL: the value */
	const char *note;  /* is shown beside the text and searched too; may be NULL */
	bool unusual;      /* is listed only by a search */
};

/* All texts are borrowed until choices_free(). */
struct choice_query {
	const struct choice_kind *kind;
	struct registry *registry;
	const char *scope;        /* of the key, see registry_sees() */
	const char *organization; /* of the object that has the field; NULL: it names none */
	const char *object;       /* the name or id of that object; NULL: it is new */
	const char *search;       /* words that a choice has to contain; may be NULL */
	bool hides_keys;          /* monitors are offered as shown_monitor() has them */
	size_t limit;
	const void *arg; /* for a kind that is defined outside of the registry */
};

struct choices;
struct choice_kind {
	const char *name; /* as in `.refers` */
	enum role role;   /* the lowest that has a form with such a field */
	bool owned;       /* the object always has an organization, by default that of the key */
	/* One of these calls choices_offer() for each candidate: of the whole registry, or of one
	 * monitor that the query covers. */
	void (*propose)(struct choices *c, const struct choice_query *q);
	void (*propose_of)(
		struct choices *c, const struct choice_query *q, const struct monitor *m);
	/* Whether a save would accept VALUE. NULL: the field takes any text. */
	bool (*accepts)(const struct choice_query *q, const char *value);
};
extern const struct choice_kind choice_kinds[]; /* the last one has no name */

struct choices *choices_new(const struct choice_query *query);
/* Does a short piece of the work, and returns whether there is more. The registry may change
 * between two steps. */
MUST_CHECK bool choices_step(struct choices *c);
/* {"items", "more"}: the best `limit` choices, and whether there are others. A new reference. */
json_t *choices_json(const struct choices *c);
void choices_free(struct choices *c);

/* Keeps CHOICE if it matches the search, is among the best, and is accepted. A repeated one is kept
 * once. */
void choices_offer(struct choices *c, const struct choice *choice);

#endif
