// SPDX-License-Identifier: MIT
/* Searches and orders choices. Only the best ones are kept and validated, so memory does not grow
 * with the number of monitors. */
#include "coordinator/registry/names/choices.h"

#include "coordinator/registry/names/names.h"
#include "coordinator/registry/shown.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

const char *const choice_type_names[] = {"all", "person", "rota", "group", "channel", "way",
	"monitor", "service", "label", "region", "set", "organization", "secret", "time_zone",
	NULL};

/* How well a choice matches the search, the best first. */
enum match { MATCH_WHOLE, MATCH_START, MATCH_NAME, MATCH_NOTE, MATCH_NONE };

struct kept {
	enum match match;
	enum choice_type type;
	char *folded;      /* its text */
	const char *value; /* belongs to `item` */
	json_t *item;
};

struct choices {
	struct choice_query query;
	char *search;         /* folded */
	char *split;          /* the same, with a NUL after each word */
	struct strings words; /* point into `split` */
	struct id last;       /* the monitor of the previous step; zero at first */
	struct kept *kept;    /* in order; one beyond the limit shows that there are more */
	size_t n;
};

struct choices *choices_new(const struct choice_query *query)
{
	struct choices *c = mem_alloc(sizeof(*c));
	char *rest;

	c->query = *query;
	if (!query->organization && query->kind->owned)
		c->query.organization =
			scope_is_wide(query->scope) ? ORGANIZATION_DEFAULT : query->scope;
	c->search = name_fold(query->search ? query->search : "");
	c->split = mem_strdup(c->search);
	c->words.item = mem_array(strlen(c->split) / 2 + 1, sizeof(*c->words.item));
	for (char *word = strtok_r(c->split, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
		c->words.item[c->words.n++] = word;
	c->kept = mem_array(query->limit + 2, sizeof(*c->kept));
	return c;
}

static void kept_clear(struct kept *k)
{
	free(k->folded);
	json_decref(k->item);
}

void choices_free(struct choices *c)
{
	if (!c)
		return;
	for (size_t i = 0; i < c->n; i++)
		kept_clear(&c->kept[i]);
	free(c->kept);
	free(c->words.item);
	free(c->split);
	free(c->search);
	free(c);
}

/* ---- searching */

static bool has_words(const struct choices *c, const char *a, const char *b, const char *more)
{
	for (size_t i = 0; i < c->words.n; i++) {
		const char *word = c->words.item[i];

		if (!strstr(a, word) && !strstr(b, word) && !strstr(more, word))
			return false;
	}
	return true;
}

/* TEXT is the folded text of CHOICE. Any digit is in the id of a monitor, so only the whole id
 * matches. */
static enum match match_of(const struct choices *c, const struct choice *choice, const char *text)
{
	if (c->words.n == 0)
		return choice->unusual ? MATCH_NONE : MATCH_NAME;
	if (strcmp(text, c->search) == 0 || strcmp(choice->value, c->query.search) == 0)
		return MATCH_WHOLE;
	if (strncmp(text, c->search, strlen(c->search)) == 0)
		return MATCH_START;
	char *value = name_fold(choice->type == CHOICE_MONITOR ? "" : choice->value);
	char *note = name_fold(choice->note ? choice->note : "");
	enum match match = has_words(c, text, value, "")     ? MATCH_NAME
			   : has_words(c, text, value, note) ? MATCH_NOTE
							     : MATCH_NONE;

	free(value);
	free(note);
	return match;
}

static int compare(const struct kept *a, const struct kept *b)
{
	if (a->match != b->match)
		return a->match < b->match ? -1 : 1;
	if (a->type != b->type)
		return a->type < b->type ? -1 : 1;
	int order = strverscmp(a->folded, b->folded);

	return order ? order : strcmp(a->value, b->value);
}

/* The index at which K belongs among the kept choices; SIZE_MAX if it is there already. */
static size_t insertion_index(const struct choices *c, const struct kept *k)
{
	size_t low = 0, high = c->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = compare(k, &c->kept[middle]);

		if (order == 0)
			return SIZE_MAX;
		if (order < 0)
			high = middle;
		else
			low = middle + 1;
	}
	return low;
}

void choices_offer(struct choices *c, const struct choice *choice)
{
	const struct choice_query *q = &c->query;
	const char *text = choice->text && *choice->text ? choice->text : choice->value;
	struct kept k = {.type = choice->type, .folded = name_fold(text), .value = choice->value};

	k.match = match_of(c, choice, k.folded);
	size_t at = k.match == MATCH_NONE ? SIZE_MAX : insertion_index(c, &k);

	if (at > q->limit || (q->kind->accepts && !q->kind->accepts(q, choice->value))) {
		kept_clear(&k);
		return;
	}
	k.item = json_pack("{s:s, s:s, s:s, s:s*}", "value", choice->value, "text", text, "type",
		choice_type_names[choice->type], "note", choice->note);
	k.value = json_string_value(json_object_get(k.item, "value"));
	memmove(&c->kept[at + 1], &c->kept[at], (c->n++ - at) * sizeof(k));
	c->kept[at] = k;
	if (c->n > q->limit + 1)
		kept_clear(&c->kept[--c->n]);
}

bool choices_step(struct choices *c)
{
	const struct choice_query *q = &c->query;

	if (!registry_sees(q->scope, q->organization))
		return false;
	if (q->kind->propose) {
		q->kind->propose(c, q);
		return false;
	}
	const char *scope = q->organization ? q->organization : q->scope;
	const struct registered *entry = registry_next_monitor_in(q->registry, scope, &c->last);

	if (!entry)
		return false;
	c->last = entry->m.id;
	if (registry_sees(scope, entry->m.organization))
		q->kind->propose_of(c, q, q->hides_keys ? shown_monitor(&entry->m) : &entry->m);
	return true;
}

json_t *choices_json(const struct choices *c)
{
	json_t *items = json_array();

	for (size_t i = 0; i < c->n && i < c->query.limit; i++)
		json_array_append(items, c->kept[i].item);
	return json_pack("{s:o, s:b}", "items", items, "more", c->n > c->query.limit);
}
