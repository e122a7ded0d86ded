// SPDX-License-Identifier: MIT
#include "coordinator/cluster/shared_files.h"

#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_MAX (2 << 20)

/* The present key and the next one, for which each coordinator makes the certificate itself, and
 * the state of ACME. */
static const char *const names[SHARED_FILES] = {"door.key", "door.next.key", "acme.json"};
#define REQUIRED_FILES 2

static void replace(struct shared_files *f, int i, char *owned_text)
{
	mem_free_secret(f->text[i]);
	f->text[i] = owned_text;
}

void shared_files_clear(struct shared_files *f)
{
	for (int i = 0; i < SHARED_FILES; i++)
		replace(f, i, NULL);
}

/* NULL: there is no such file, or it is empty. The caller frees the text. */
static char *read_file(const char *path)
{
	char *text = file_read_text(path, O_NOFOLLOW, TEXT_MAX);

	if (text && *text)
		return text;
	free(text);
	return NULL;
}

static bool same(const char *a, const char *b)
{
	return a && b && strcmp(a, b) == 0;
}

bool shared_files_upload(struct shared_files *f, struct runs *runs)
{
	bool complete = true;

	for (int i = 0; i < SHARED_FILES; i++) {
		char *path = mem_printf("%s/%s", f->folder, names[i]), *text = read_file(path);
		char why[WHY_SIZE];
		free(path);
		if (text && !same(text, f->text[i]) &&
			runs_put_file(runs, names[i], text, why) == 0) {
			replace(f, i, text);
		} else {
			complete = complete &&
				   (same(text, f->text[i]) || (!text && i >= REQUIRED_FILES));
			free(text);
		}
	}
	return complete;
}

static bool write_local_copy(struct shared_files *f, int i, char *text)
{
	char *path = mem_printf("%s/%s", f->folder, names[i]), *own = read_file(path);
	bool written = same(own, text) || file_replace_text(path, text, 0600, 0) == 0;

	if (written && !same(own, text))
		log_info("cluster.file_taken file=%s from=database", log_quote(path));
	free(own);
	free(path);
	if (written)
		replace(f, i, text);
	return written;
}

bool shared_files_download(struct shared_files *f, struct runs *runs)
{
	bool changed = false;

	for (int i = 0; i < SHARED_FILES; i++) {
		char *text = runs_get_file(runs, names[i]);
		if (text && !same(text, f->text[i]) && write_local_copy(f, i, text))
			changed = true;
		else
			free(text);
	}
	return changed;
}

bool shared_files_are_loaded(const struct shared_files *f)
{
	return f->text[0] != NULL;
}
