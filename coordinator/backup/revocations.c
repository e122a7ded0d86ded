// SPDX-License-Identifier: MIT
/*
 * What the replaced state lacks is only reported: the restore may be meant to undo the removal, or
 * the backup may be the newer of the two.
 */
#include "coordinator/backup/revocations.h"

#include "coordinator/backup/backup.h"
#include "coordinator/store/sqlite/archive.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

/* ARGUMENT is a member that is safe in a shell. */
static const struct revocable {
	enum store_kind kind;
	const char *noun, *title, *hash, *command, *argument;
} credentials[] = {
	{STORE_PROBE, "Probe", "name", "token_hash", "probe remove", "name"},
	{STORE_KEY, "API key", "name", "hash", "key remove", "id"},
	{STORE_ENROLMENT_KEY, "Enrolment key", "name", "hash", "enrolment revoke", "name"},
	{STORE_SHARED_GRAPH, "Graph link", "id", "hash", "graph revoke", "id"},
};

static int compare_probe(const char *prepared, json_t *saved, const json_t *present, json_t *steps)
{
	static const char *const secrets[] = {
		"token_hash", "join_hash", "join_expires_at", "join_used"};
	const char *name = value_text(saved, "name", "?");
	const char *hash = value_text(present, "token_hash", NULL);
	char why[WHY_SIZE];

	if (hash) {
		if (!text_same(hash, value_text(saved, "token_hash", "")))
			json_array_append_new(steps,
				json_sprintf(
					"Probe %s has the token of the backup again. To revoke that, and let it join again: quorate probe token %s",
					name, name));
		return 0;
	}
	for (size_t i = 0; i < ARRAY_LEN(secrets); i++)
		json_object_del(saved, secrets[i]);
	json_array_append_new(
		steps, json_sprintf("Probe %s stays revoked, unless you let it join again.", name));
	return archive_update_object(prepared, STORE_PROBE, saved, why) == 0
		       ? 0
		       : backup_fail("%s", why);
}

static int compare(
	const struct revocable *c, const char *replaced, const char *prepared, json_t *steps)
{
	json_t *present = archive_read_objects(replaced, prepared, c->kind), *one;
	json_t *saved = present ? archive_read_objects(prepared, prepared, c->kind) : NULL;
	const char *id;
	int rc = 0;

	json_object_foreach (saved, id, one) {
		const json_t *other = json_object_get(present, id);

		if (!value_text(one, c->hash, NULL))
			continue;
		if (!other)
			json_array_append_new(steps,
				json_sprintf(
					"%s %s is valid again. If it was removed on purpose: quorate %s %s",
					c->noun, value_text(one, c->title, "?"), c->command,
					value_text(one, c->argument, "?")));
		else if (c->kind == STORE_PROBE &&
			 (rc = compare_probe(prepared, one, other, steps)) == -1)
			break;
	}
	json_decref(saved);
	json_decref(present);
	return rc;
}

int revocations_keep(const char *replaced, const char *prepared, json_t *steps)
{
	for (size_t i = 0; i < ARRAY_LEN(credentials); i++)
		if (compare(&credentials[i], replaced, prepared, steps) == -1)
			return -1;
	return 0;
}
