// SPDX-License-Identifier: MIT
/* Compares the objects of two states. The audit log would not do: it expires, and a restore
 * replaces it. */
#include "coordinator/backup/rollback.h"

#include "coordinator/store/sql.h"
#include "coordinator/store/sqlite/archive.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>

#define LOSSES_NAMED_MAX 20

/* What people create. The other kinds are the coordinator's own records. */
static const struct loss_kind {
	const char *noun;
	enum store_kind kind;
	const char *member; /* only this is compared; a list counts as separate objects */
} loss_kinds[] = {
	{"monitors", STORE_MONITOR, NULL}, /* first, because pauses and jobs take their names */
	{"pauses", STORE_PAUSE, NULL},
	{"heartbeat URLs", STORE_JOB, "token"},
	{"regions", STORE_REGION, NULL},
	{"probes", STORE_PROBE, NULL},
	{"enrolment keys", STORE_ENROLMENT_KEY, NULL},
	{"API keys", STORE_KEY, NULL},
	{"secrets", STORE_SECRET, NULL},
	{"organizations", STORE_ORGANIZATION, NULL},
	{"channels", STORE_RECEIVERS, "channels"},
	{"senders", STORE_RECEIVERS, "senders"},
	{"people", STORE_RECEIVERS, "people"},
	{"groups", STORE_RECEIVERS, "groups"},
	{"rotas", STORE_RECEIVERS, "rotas"},
	{"routes", STORE_RECEIVERS, "routes"},
	{"maintenances", STORE_MAINTENANCE, NULL},
	{"mutes", STORE_MUTE, NULL},
	{"objectives", STORE_OBJECTIVE, NULL},
	{"exclusions", STORE_EXCLUSION, NULL},
	{"sealed months", STORE_SEAL, NULL},
	{"status pages", STORE_STATUS_PAGE, NULL},
	{"subscribers", STORE_SUBSCRIBER, NULL},
	{"shared graphs", STORE_SHARED_GRAPH, NULL},
};

/* A group maps the identity of each object to {"name", "content"}. */
struct inventory {
	json_t *group[ARRAY_LEN(loss_kinds)], *alerts;
	size_t at; /* the group that is being read */
};

/* A new reference; NULL: ITEM has no name. */
static json_t *qualified_name(const json_t *owner, const json_t *item)
{
	const char *organization = value_text(owner, "organization", "default"),
		   *name = value_text(item, "name", NULL);

	if (!name)
		return NULL;
	return text_same(organization, "default") ? json_string(name)
						  : json_sprintf("%s/%s", organization, name);
}

/* NAME is taken. */
static void add_entry(json_t *group, const char *identity, json_t *name, const json_t *content)
{
	/* Probes and keys change these by being used. */
	static const char *const observed[] = {"announced", "announced_at", "joined_at",
		"known_pin", "host", "source_address", "used_at"};
	json_t *kept = json_deep_copy(content);

	for (size_t i = 0; i < ARRAY_LEN(observed); i++)
		json_object_del(kept, observed[i]);
	json_object_set_new(
		group, identity, json_pack("{s:o*, s:o?}", "name", name, "content", kept));
}

static void enter_object(void *arg, const struct id *id, const json_t *document)
{
	struct inventory *all = arg;
	const char *member = loss_kinds[all->at].member;
	const json_t *content = member ? json_object_get(document, member) : document;
	json_t *group = all->group[all->at], *item;
	char text[ID_TEXT_SIZE];
	size_t i;

	id_format(id, text);
	json_array_foreach (content, i, item) {
		char *identity = mem_printf("%s %s", text, value_text(item, "name", ""));

		add_entry(group, identity, qualified_name(document, item), item);
		free(identity);
	}
	if (!content || json_is_array(content))
		return;
	json_t *monitor = json_object_get(json_object_get(all->group[0], text), "name");

	add_entry(group, text, monitor ? json_incref(monitor) : qualified_name(document, document),
		content);
}

static void enter_alert(void *alerts, const struct id *id, const json_t *document)
{
	char text[ID_TEXT_SIZE];

	add_entry(
		alerts, id_format(id, text), json_incref(json_object_get(document, "case")), NULL);
}

static int fill_inventory(void *arg, const struct sql_reader *content)
{
	struct inventory *all = arg;

	for (all->at = 0; all->at < ARRAY_LEN(loss_kinds); all->at++) {
		all->group[all->at] = json_object();
		if (sql_each_object(content, loss_kinds[all->at].kind, NULL, enter_object, all) ==
			-1)
			return -1;
	}
	all->alerts = json_object();
	return sql_each_open_alert(content, enter_alert, all->alerts);
}

static int read_inventory(const char *store, const char *name, struct inventory *out)
{
	struct archive_facts facts;
	char why[WHY_SIZE];

	return archive_inspect(store, name, &facts, fill_inventory, out, why) == 0
		       ? 0
		       : backup_fail("%s/%s: %s", store, name, why);
}

static void clear_inventory(struct inventory *all)
{
	for (size_t i = 0; i < ARRAY_LEN(all->group); i++)
		json_decref(all->group[i]);
	json_decref(all->alerts);
}

static bool lacks_entry(const json_t *entry UNUSED, const json_t *other)
{
	return !other;
}

static bool has_changed_entry(const json_t *entry, const json_t *other)
{
	return other &&
	       !json_equal(json_object_get(entry, "content"), json_object_get(other, "content"));
}

static void print_difference(const char *noun, const char *verb, json_t *group,
	const json_t *others, bool (*differs)(const json_t *entry, const json_t *other))
{
	json_t *names = json_array(), *entry;
	const char *identity;
	size_t n = 0;

	json_object_foreach (group, identity, entry)
		if (differs(entry, json_object_get(others, identity)) && n++ < LOSSES_NAMED_MAX)
			json_array_append(names, json_object_get(entry, "name"));
	char *list = value_join(names, ", ");

	if (n > 0) {
		printf("  %s: %zu %s", noun, n, verb);
		if (list[0])
			text_printf(
				stdout, " (%s%s)", list, n > json_array_size(names) ? ", ..." : "");
		putchar('\n');
	}
	free(list);
	json_decref(names);
}

static void print_differences(const struct inventory *newer, const struct inventory *older)
{
	for (size_t i = 0; i < ARRAY_LEN(loss_kinds); i++) {
		const char *noun = loss_kinds[i].noun;

		print_difference(noun, "added", newer->group[i], older->group[i], lacks_entry);
		print_difference(
			noun, "changed", newer->group[i], older->group[i], has_changed_entry);
		print_difference(noun, "removed", older->group[i], newer->group[i], lacks_entry);
	}
	print_difference("alerts", "opened", newer->alerts, older->alerts, lacks_entry);
	print_difference("alerts", "closed", older->alerts, newer->alerts, lacks_entry);
	puts("  the alert history, availability records and audit log since the copy");
}

int rollback_print_losses(const char *store, const char *copy)
{
	struct inventory newer = {0}, older = {0};
	int rc = read_inventory(store, "state.db", &newer);

	if (rc == 0)
		rc = read_inventory(store, copy, &older);
	if (rc == 0)
		print_differences(&newer, &older);
	clear_inventory(&newer);
	clear_inventory(&older);
	return rc;
}
