// SPDX-License-Identifier: MIT
/*
 * Finds the triggers that use a check. Both indexes have the keys "OWNER\nITEM KEY", in which the
 * owner is a host or a template. z->triggers has the enabled triggers that name the item, and
 * z->derived the enabled items that depend on it or are calculated from it.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define DERIVED_MAX 1000 /* of one monitor */
#define ANY_OWNER   "*"

char *zabbix_index_key(const char *key)
{
	if (strncmp(key, "web.test.", 9) != 0)
		return mem_strdup(key);
	json_t *parameters = zabbix_parameters(key);
	char *shared = mem_printf(
		ZABBIX_SCENARIO_KEY "%s", value_text(json_array_get(parameters, 0), "", ""));

	json_decref(parameters);
	return shared;
}

/* The caller frees it. All items with one name share the place of ANY_OWNER. */
static char *place_of(const char *owner, const char *key)
{
	char *shared = zabbix_index_key(key), *place;

	if (text_same(owner, ANY_OWNER))
		shared[strcspn(shared, "[\n")] = '\0';
	place = mem_printf("%s\n%s", owner, shared);
	free(shared);
	return place;
}

/* Takes ownership of VALUE. */
static void index_add(json_t *index, const char *owner, const char *key, json_t *value)
{
	char *place = place_of(owner, key);

	json_array_append_new(member_or_add(index, place, json_array), value);
	free(place);
}

static const json_t *index_get(const json_t *index, const char *owner, const char *key)
{
	char *place = place_of(owner, key);
	const json_t *list = json_object_get(index, place);

	free(place);
	return list;
}

/* ---- building */

/* Before version 5.4, a trigger within its item was written "{max(#3)}=0". Returns a new
 * reference. */
static json_t *in_current_syntax(json_t *trigger, const char *owner, const char *key)
{
	const char *text = member_text_or_empty(trigger, "expression");
	char function[16], arguments[64], *out = NULL;
	int n = 0;

	for (int i = 0; i < 8; i++, text += n) {
		size_t plain = strcspn(text, "{");

		arguments[0] = '\0';
		n = 0;
		if (sscanf(text + plain, "{%15[a-z]()}%n", function, &n) == 1 && n == 0)
			(void)sscanf(
				text + plain, "{%15[a-z](%63[^)])}%n", function, arguments, &n);
		if (n == 0 && strncmp(text + plain, "{$", 2) != 0)
			break;
		if (n == 0)
			mem_append(&out, "%.*s", (int)plain + (n = 2), text);
		else
			mem_append(&out, "%.*s%s(/%s/%s,%s)", (int)plain, text, function, owner,
				key, arguments);
		text += plain;
	}
	if (!out)
		return json_incref(trigger);
	trigger = json_copy(trigger);
	json_object_set_new(trigger, "expression", json_sprintf("%s%s", out, text));
	free(out);
	return trigger;
}

/* Takes ownership of TRIGGER. OWNER and KEY are those of the item that has it, or NULL. */
static void index_trigger(struct zabbix *z, json_t *trigger, const char *owner, const char *key)
{
	json_t *references = zabbix_references(member_text_or_empty(trigger, "expression")), *one;
	size_t i;

	if (owner)
		json_array_append_new(
			references, json_pack("{s:s, s:s}", "host", owner, "key", key));
	json_array_foreach (references, i, one)
		if (!zabbix_is_disabled(trigger))
			index_add(z->triggers, member_text_or_empty(one, "host"),
				member_text_or_empty(one, "key"), json_incref(trigger));
	json_decref(references);
	json_decref(trigger);
}

static void index_formula(struct zabbix *z, const char *owner, json_t *item)
{
	json_t *references = zabbix_references(member_text_or_empty(item, "params")), *one;
	size_t i;

	json_array_foreach (references, i, one) {
		const char *host = member_text_or_empty(one, "host"),
			   *key = member_text_or_empty(one, "key");

		if (strchr(key, '*'))
			host = ANY_OWNER;
		else if (!*host || *host == '{') /* {HOST.HOST} */
			host = owner;
		index_add(z->derived, host, key,
			json_pack("{s:s, s:O}", "owner", owner, "item", item));
	}
	json_decref(references);
}

static void index_items(struct zabbix *z, const char *owner, const json_t *items)
{
	json_t *item, *trigger;
	size_t i, k;

	json_array_foreach (items, i, item) {
		const char *key = member_text_or_empty(item, "key");

		json_array_foreach (json_object_get(item, "triggers"), k, trigger)
			index_trigger(z, in_current_syntax(trigger, owner, key), owner, key);
		if (zabbix_is_disabled(item))
			continue;
		if (zabbix_is_type(item, "DEPENDENT", "18"))
			index_add(z->derived, owner, value_text(item, "master_item.key", ""),
				json_pack("{s:s, s:O}", "owner", owner, "item", item));
		else if (zabbix_is_type(item, "CALCULATED", "15"))
			index_formula(z, owner, item);
	}
}

void zabbix_index(struct zabbix *z, const json_t *export)
{
	static const struct {
		const char *list, *name;
	} owners[] = {{"hosts", "host"}, {"derived", "host"}, {"templates", "template"}};
	json_t *one;
	size_t i;

	for (size_t k = 0; k < ARRAY_LEN(owners); k++)
		json_array_foreach (json_object_get(export, owners[k].list), i, one) {
			char *owner = mem_strdup(value_text(one, owners[k].name, "?"));

			index_items(z, owner, json_object_get(one, "items"));
			free(owner);
		}
	json_array_foreach (json_object_get(export, "triggers"), i, one)
		index_trigger(z, json_incref(one), NULL, NULL);
}

/* ---- the scope of a monitor */

struct search {
	struct zabbix_scope *scope;
	struct zabbix *z;
	json_t *seen;  /* the addresses of items and triggers */
	json_t *queue; /* {"item", "owner": another host, "entry": in scope->items} */
};

#define IDENTITY_SIZE 32

/* The API gives a trigger in several lists, so its id counts if it has one. */
static const char *identity_of(const json_t *value, char out[IDENTITY_SIZE])
{
	snprintf(out, IDENTITY_SIZE, "%p", (const void *)value);
	return member_text(value, "triggerid") ? member_text(value, "triggerid") : out;
}

/* Adds VALUE to SET. Returns whether it is new. */
static bool mark(json_t *set, const json_t *value)
{
	char address[IDENTITY_SIZE];
	const char *identity = identity_of(value, address);

	return !json_object_get(set, identity) &&
	       json_object_set_new(set, identity, json_null()) == 0;
}

bool zabbix_trigger_is_met(const struct zabbix *z, const json_t *trigger)
{
	char address[IDENTITY_SIZE];

	return json_object_get(z->triggers_met, identity_of(trigger, address)) != NULL;
}

/* Returns the new entry, borrowed. */
static json_t *add_entry(struct zabbix_scope *s, json_t *item, json_t *master)
{
	char *key = zabbix_index_key(member_text_or_empty(item, "key"));
	json_t *entry = json_pack("{s:O, s:O*}", "item", item, "master", master);

	json_object_set_new(s->items, key, entry);
	free(key);
	return entry;
}

static void enqueue_derived(struct search *s, const json_t *list, json_t *master)
{
	json_t *one;
	size_t i;

	json_array_foreach (list, i, one) {
		json_t *item = json_object_get(one, "item");
		const char *owner = member_text_or_empty(one, "owner");

		if ((s->scope->is_cut |= json_array_size(s->queue) >= DERIVED_MAX))
			return;
		if (!mark(s->seen, item))
			continue;
		bool depends = master && zabbix_is_type(item, "DEPENDENT", "18");

		json_array_append_new(s->queue,
			json_pack("{s:O, s:s*, s:O*}", "item", item, "owner",
				json_object_get(s->z->owners, owner) ? NULL : owner, "entry",
				depends ? add_entry(s->scope, item, master) : NULL));
	}
}

static void visit_item(struct search *s, const char *owner, const json_t *next)
{
	const char *key = value_text(next, "item.key", "");
	const json_t *triggers = index_get(s->z->triggers, owner, key);
	json_t *trigger;
	size_t i;

	json_array_foreach (triggers, i, trigger)
		if (mark(s->seen, trigger)) {
			mark(s->z->triggers_met, trigger);
			json_array_append(s->scope->triggers, trigger);
		}
	enqueue_derived(s, index_get(s->z->derived, owner, key), json_object_get(next, "entry"));
}

void zabbix_scope_init(struct zabbix_scope *scope, struct zabbix *z, const json_t *checks)
{
	struct search s = {scope, z, json_object(), json_array()};
	json_t *next, *unused;
	const char *owner;
	size_t i;

	*scope = (struct zabbix_scope){.items = json_object(), .triggers = json_array()};
	json_array_foreach (checks, i, next)
		json_array_append_new(s.queue, json_pack("{s:O, s:O}", "item", next, "entry",
						       add_entry(scope, next, NULL)));
	json_array_foreach (s.queue, i, next) {
		if (member_text(next, "owner"))
			visit_item(&s, member_text(next, "owner"), next);
		else
			json_object_foreach (z->owners, owner, unused)
				visit_item(&s, owner, next);
		visit_item(&s, ANY_OWNER, next);
	}
	json_decref(s.seen);
	json_decref(s.queue);
}

void zabbix_scope_clear(struct zabbix_scope *s)
{
	json_decref(s->items);
	json_decref(s->triggers);
}

const json_t *zabbix_scope_entry(
	const struct zabbix_scope *s, const struct zabbix *z, const json_t *term)
{
	char *key = zabbix_index_key(member_text_or_empty(term, "key"));
	const json_t *entry = json_object_get(s->items, key);

	free(key);
	return json_object_get(z->owners, member_text_or_empty(term, "host")) ? entry : NULL;
}

char *zabbix_trigger_id(const struct zabbix *z, const json_t *trigger)
{
	json_t *references = zabbix_references(member_text_or_empty(trigger, "expression"));
	const json_t *first = json_array_get(references, 0);
	const char *host = member_text_or_empty(first, "host");
	/* The trigger of a template exists once for each of its hosts. */
	char *id = mem_printf("%s\n%s\n%s",
		json_object_get(z->owners, host) ? value_text(z->host, "host", "?") : host,
		member_text_or_empty(first, "key"), value_text(trigger, "name", ""));

	json_decref(references);
	return id;
}
