// SPDX-License-Identifier: MIT
/* Reads all of a backup, or of the coordinator's own folder, and says what is in it. */
#include "coordinator/backup/backup.h"

#include "coordinator/store/sqlite/archive.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/plural.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define NAME_COLUMNS 16

static const char *const object_names[] = {"regions", "probes", "monitors", "API keys", "secrets",
	"pauses", "alerts closed manually", "maintenances", "probes in quarantine", "organizations",
	"counts of organizations", "former monitors", "periods excluded from reports",
	"organizations with receivers", "objectives", "status pages", "heartbeats",
	"links with a secret", "problems of the coordinator", "notification histories",
	"former organizations", "earlier versions of monitors", "sealed months", "digest windows",
	"mutes", "shared graphs", "subscribers", "status pages with subscribers", "enrolment keys",
	"screenshots", "accepted values", "budgets of emails to subscribers",
	"records of proven seats", "outage clocks", "removed pagers"};
static_assert(ARRAY_LEN(object_names) == STORE_KIND_COUNT, "each kind has a name");

static bool has_bytes(const char *folder, const char *name)
{
	char *path = mem_printf("%s/%s", folder, name);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool found = fd != -1 && lseek(fd, 0, SEEK_END) > 0;

	if (fd != -1)
		close(fd);
	free(path);
	return found;
}

static void print_state(const struct archive_state *s)
{
	printf("%-*swhole, schema %d: ", NAME_COLUMNS, "state.db", s->schema);
	for (size_t i = 0; s->key == KEY_FITS && i < ARRAY_LEN(object_names); i++)
		printf("%" PRId64 " %s, ", s->objects[i], object_names[i]);
	printf("%" PRId64 " alert%s (%" PRId64 " open), %" PRId64 " message%s waiting, %" PRId64
	       " undeliverable\n",
		s->alerts, PLURAL_S(s->alerts), s->open_alerts, s->pending, PLURAL_S(s->pending),
		s->dead);
}

static void print_results(const struct archive_results *r)
{
	char since[TIME_TEXT_SIZE] = "";

	printf("%-*swhole, schema %d: %" PRId64 " results", NAME_COLUMNS, "results.db", r->schema,
		r->results);
	if (r->results > 0)
		printf(" since %s", time_format(r->oldest_wall_ms, since));
	printf(", %" PRId64 " hourly and %" PRId64 " daily roll-ups\n", r->hours, r->days);
}

static void print_keys(const char *folder, const char *door, enum archive_key key)
{
	static const char *const fits[] = {
		[KEY_FITS] = "fits", [KEY_ABSENT] = "absent", [KEY_WRONG] = "of another state.db"};

	for (size_t i = 0; i < backup_files_n; i++) {
		const struct backup_file *f = &backup_files[i];

		if (!f->is_key || !has_bytes(f->in_store ? folder : door, f->name))
			continue;
		printf("%-*s%s%s%s\n", NAME_COLUMNS, f->name, f->what, f->in_store ? "; " : "",
			f->in_store ? fits[key] : "");
	}
}

int backup_describe(const char *folder, const char *door, bool *secret_key, bool *link_key)
{
	char why[WHY_SIZE] = "";
	struct archive_state state;
	struct archive_results results;
	int64_t recent;
	int rc = 0;

	if (archive_read_state(folder, &state, why) == -1)
		return backup_fail("%s: %s", folder, why);
	print_state(&state);
	if (!has_bytes(folder, "results.db"))
		printf("%-*sabsent\n", NAME_COLUMNS, "results.db");
	else if (archive_read_results(folder, &results, why) == -1)
		rc = backup_fail("%s: %s", folder, why);
	else
		print_results(&results);
	if (archive_read_recent(folder, &recent, why) == -1)
		rc = backup_fail("%s: %s", folder, why);
	else if (recent > 0)
		printf("%-*swhole: %" PRId64 " recent result%s\n", NAME_COLUMNS, "results.db-log",
			recent, PLURAL_S(recent));
	print_keys(folder, door, state.key);
	*secret_key = state.key == KEY_FITS;
	*link_key = has_bytes(door, "door.key");
	if (state.key == KEY_WRONG)
		return backup_fail("%s/state.key is not the key of state.db", folder);
	return rc;
}
