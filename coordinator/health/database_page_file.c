// SPDX-License-Identifier: MIT
#include "coordinator/health/database_page_file.h"

#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/schema.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* PostgreSQL often stops because the disk is full. So the file is padded, and written in place. */
#define PAGE_FILE_MIN_BYTES 4096
#define PAGE_FILE_MAX_BYTES ((size_t)1 << 20)
/* A longer time between two starts means that somebody had stopped the coordinator on purpose. */
#define GAP_MAX_MS MINUTE_MS

static char *page_path(const char *state_dir)
{
	return mem_printf("%s/database-page.json", state_dir);
}

/* The caller frees the text, which is "" if the id is unknown. The systemd unit hides /proc/sys,
 * and passes the id instead. */
static char *read_boot_id(void)
{
	const char *passed = getenv("QUORATE_BOOT_ID");
	char *id = passed ? mem_strdup(passed)
			  : file_read_text("/proc/sys/kernel/random/boot_id", 0, 64);

	return id ? id : mem_strdup("");
}

/* The time since DOCUMENT was written; negative if the host has booted meanwhile. */
static int64_t age_ms(const json_t *document)
{
	char *boot = read_boot_id();
	bool is_same_boot = text_same(boot, value_text(document, "boot", NULL));

	free(boot);
	return is_same_boot ? clock_boot_ms() - max_i64(value_int(document, "written_at_ms", 0), 0)
			    : -1;
}

static json_t *member_or(const json_t *document, const char *name, json_t *empty)
{
	json_t *member = json_object_get(document, name);

	if (!member || json_typeof(member) != json_typeof(empty))
		return empty;
	json_decref(empty);
	return json_incref(member);
}

/* A file that is damaged, as by a power failure, counts as one without a wait. The end of a longer,
 * earlier content may follow the document. */
bool database_page_read(const char *state_dir, struct database_page *out)
{
	char *path = page_path(state_dir),
	     *text = file_read_text(path, O_NONBLOCK, PAGE_FILE_MAX_BYTES);
	json_t *document = text ? json_loads(text, JSON_DISABLE_EOF_CHECK, NULL) : NULL;
	int64_t passed_ms = age_ms(document),
		waited_ms = min_i64(value_int(document, "waited_ms", UNSET), INT64_MAX / 2);
	bool exists = text != NULL || access(path, F_OK) == 0;

	*out = (struct database_page){.waited_ms = UNSET,
		.is_of_start = json_is_true(json_object_get(document, "of_start")),
		.progress = member_or(document, "progress", json_object()),
		.peers = member_or(document, "peers", json_object()),
		.informed = member_or(document, "informed", json_object())};
	if (passed_ms >= 0 && waited_ms >= 0) {
		out->waited_ms =
			waited_ms + (out->is_of_start ? min_i64(passed_ms, GAP_MAX_MS) : 0);
		out->retry_in_ms =
			max_i64(value_int(document, "retry_in_ms", 0), passed_ms) - passed_ms;
	}
	if (id_parse(value_text(document, "incident", ""), &out->incident) == -1)
		out->incident = (struct id){{0}};
	json_decref(document);
	free(text);
	free(path);
	return exists;
}

int database_page_write(const char *state_dir, const struct database_page *page)
{
	char incident[ID_TEXT_SIZE], *path = page_path(state_dir), *boot = read_boot_id();
	json_t *document = json_pack("{s:s, s:I, s:o*, s:s*, s:O, s:I, s:O, s:O, s:b}", "boot",
		boot, "written_at_ms", (json_int_t)clock_boot_ms(), "waited_ms",
		page->waited_ms == UNSET ? NULL : json_integer(page->waited_ms), "incident",
		id_is_zero(&page->incident) ? NULL : id_format(&page->incident, incident),
		"progress", page->progress, "retry_in_ms", (json_int_t)page->retry_in_ms, "peers",
		page->peers, "informed", page->informed, "of_start", page->is_of_start);
	char *text = dump_json(document, JSON_COMPACT),
	     *padded = mem_printf("%-*s\n", PAGE_FILE_MIN_BYTES - 1, text ? text : "");
	int rc = file_overwrite(path, padded, strlen(padded), 0600);

	if (rc == 0)
		rc = truncate(path, (off_t)strlen(padded));
	if (rc == -1 && log_ratelimit("database_page.write", MINUTE_MS) >= 0)
		log_errno("database_page.write_failed path=%s", log_quote(path));
	free(padded);
	free(text);
	json_decref(document);
	free(boot);
	free(path);
	return rc;
}

void database_page_remove(const char *state_dir)
{
	char *path = page_path(state_dir);

	if (unlink(path) == -1 && errno != ENOENT)
		log_errno("database_page.remove_failed path=%s", log_quote(path));
	free(path);
}

void database_page_clear(struct database_page *page)
{
	json_decref(page->progress);
	json_decref(page->peers);
	json_decref(page->informed);
	*page = (struct database_page){0};
}
