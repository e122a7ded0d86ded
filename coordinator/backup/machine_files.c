// SPDX-License-Identifier: MIT
#include "coordinator/backup/machine_files.h"

#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/schema/yaml.h"

#include <errno.h>
#include <fts.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define EXAMPLE       "/usr/share/quorate-coordinator/coordinator.yml"
#define PROBE_EXAMPLE "/usr/share/quorate-probe/probe.yml"

/* Makes the folders above PATH that are missing, each with MODE despite the umask: the coordinator
 * must get through those of root. */
static int make_folders(const char *path, size_t from, mode_t mode)
{
	char *copy = mem_strdup(path);
	int rc = 0;

	for (char *slash = copy + from; rc == 0 && (slash = strchr(slash + 1, '/'));) {
		*slash = '\0';
		if (mkdir(copy, mode) == 0 ? chmod(copy, mode) == -1 : errno != EEXIST)
			rc = backup_fail_file(copy);
		*slash = '/';
	}
	free(copy);
	return rc;
}

/* ---- into a backup */

static int save(const char *folder, const char *path)
{
	char *to = mem_printf("%s/files%s", folder, path);
	int rc = backup_is_there(to) ? 0 : make_folders(to, strlen(folder), 0700);

	if (rc == 0 && !backup_is_there(to))
		rc = backup_copy_file(path, to);
	free(to);
	return rc == -1 ? -1 : 0;
}

static bool is_file(const char *path)
{
	struct stat st;

	return path[0] == '/' && stat(path, &st) == 0 && S_ISREG(st.st_mode);
}

/* Each text below VALUE that is the absolute path of a file. */
static int save_named(const char *folder, json_t *value)
{
	const char *key;
	json_t *part;
	size_t i;
	int rc = 0;

	if (json_is_string(value) && is_file(json_string_value(value)))
		return save(folder, json_string_value(value));
	json_object_foreach (value, key, part)
		rc = rc == 0 ? save_named(folder, part) : rc;
	json_array_foreach (value, i, part)
		rc = rc == 0 ? save_named(folder, part) : rc;
	return rc;
}

static int save_drop_ins(const char *folder)
{
	glob_t found;
	int rc = 0;

	if (glob(MACHINE_DROP_INS "/*.conf", 0, NULL, &found) != 0)
		return 0;
	for (size_t i = 0; rc == 0 && i < found.gl_pathc; i++)
		rc = save(folder, found.gl_pathv[i]);
	globfree(&found);
	return rc;
}

int machine_files_save(const struct backup_options *o, const char *folder)
{
	char *copy = mem_printf("%s/coordinator.yml", folder);
	struct yaml_error error;
	struct yaml_doc *doc;
	int rc = backup_copy_file(o->config, copy);

	if (rc == 0 && yaml_load_file(copy, &doc, &error) == 0) {
		rc = save_named(folder, yaml_root(doc));
		yaml_doc_free(doc);
	}
	if (rc != -1 && o->of_unit)
		rc = save_drop_ins(folder);
	if (rc != -1 && o->of_unit)
		rc = local_probe_save(folder);
	free(copy);
	return rc == -1 ? -1 : 0;
}

void machine_files_remove(const char *folder)
{
	char *copy = mem_printf("%s/coordinator.yml", folder),
	     *tree = mem_printf("%s/files", folder);
	char *const roots[] = {tree, NULL};
	FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);

	(void)unlink(copy);
	local_probe_remove(folder);
	for (FTSENT *at; walk && (at = fts_read(walk));) {
		if (at->fts_info == FTS_DP)
			(void)rmdir(at->fts_path);
		else if (at->fts_info != FTS_D)
			(void)unlink(at->fts_path);
	}
	if (walk)
		fts_close(walk);
	free(copy);
	free(tree);
}

/* ---- out of a backup */

static bool same_content(const char *a, const char *b)
{
	FILE *one = fopen(a, "re"), *two = fopen(b, "re");
	int x = 0, y = one && two ? 0 : 1;

	while (x == y && x != EOF) {
		x = getc(one);
		y = getc(two);
	}
	if (one)
		fclose(one);
	if (two)
		fclose(two);
	return x == y;
}

/*
 * The unit's drop-ins are root's, and systemd wants them to be readable by all, as probe.yml is.
 * The configuration is root's, and the coordinator's group may read it. The coordinator owns its
 * secrets.
 */
static int give(const char *part, const char *path, bool is_config, const struct stat *owner)
{
	bool is_public = strcmp(path, LOCAL_PROBE_CONFIG) == 0 ||
			 strncmp(path, MACHINE_DROP_INS "/", sizeof(MACHINE_DROP_INS)) == 0;
	mode_t mode = is_public ? 0644 : is_config ? 0640 : 0600;
	int rc = chmod(part, mode);

	if (rc == 0 && geteuid() == 0 && !is_public)
		rc = chown(part, is_config ? 0 : owner->st_uid, owner->st_gid);
	return rc == 0 ? 0 : backup_fail_file(path);
}

/* Complete, or not there: the file gets its name last. */
static int put(const char *from, const char *path, bool is_config, const struct stat *owner)
{
	char *part = mem_printf("%s.new", path);
	int rc = make_folders(path, 0, 0755);

	(void)unlink(part);
	if (rc == 0)
		rc = backup_copy_file(from, part);
	if (rc == 0)
		rc = give(part, path, is_config, owner);
	if (rc == 0 && rename(part, path) == -1)
		rc = backup_fail_file(path);
	free(part);
	return rc;
}

static int keep_aside(const char *path, struct machine_files *out)
{
	char *aside = mem_printf("%s" MACHINE_ASIDE, path);

	(void)unlink(aside);
	int rc = link(path, aside) == 0 ? 0 : backup_fail_file(aside);

	strings_add(&out->displaced, mem_strdup(path));
	free(aside);
	return rc;
}

static int consider(const char *from, const char *path, bool is_config, const struct stat *owner,
	struct machine_files *out)
{
	if (same_content(from, path))
		return 0;
	if (backup_is_there(path) && !(is_config && same_content(path, EXAMPLE))) {
		/* Other files, such as certificates, may also serve other programs. */
		if (!is_config || !out->displaces) {
			strings_add(&out->different, mem_strdup(path));
			return 0;
		}
		if (keep_aside(path, out) == -1)
			return -1;
	}
	strings_add(&out->placed, mem_strdup(path));
	return put(from, path, is_config, owner);
}

/* The drop-ins are those of the unit, which reads the default configuration. */
static bool is_wanted(const struct backup_options *o, const char *path)
{
	return o->of_unit || strncmp(path, MACHINE_DROP_INS, strlen(MACHINE_DROP_INS)) != 0;
}

static int put_tree(const struct backup_options *o, char *tree, const struct stat *owner,
	struct machine_files *out)
{
	char *const roots[] = {tree, NULL};
	FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	int rc = 0;

	for (FTSENT *at; rc == 0 && walk && (at = fts_read(walk));) {
		const char *path = at->fts_path + strlen(tree);

		if (at->fts_info == FTS_F && is_wanted(o, path))
			rc = consider(at->fts_path, path, false, owner, out);
	}
	if (walk)
		fts_close(walk);
	return rc;
}

static int put_probe(const char *folder, const struct stat *owner, struct machine_files *out)
{
	char *copy = mem_printf("%s/probe.yml", folder);
	int rc = local_probe_restore(folder, out->displaces, &out->probe);

	if (rc == 0 && out->probe.name && backup_is_there(copy) &&
		!same_content(copy, LOCAL_PROBE_CONFIG)) {
		bool is_edited = backup_is_there(LOCAL_PROBE_CONFIG) &&
				 !same_content(LOCAL_PROBE_CONFIG, PROBE_EXAMPLE);

		out->lacks_probe_config =
			is_edited || !out->probe.is_from_setup || !out->probe.is_config_public;
		if (!out->lacks_probe_config) {
			strings_add(&out->placed, mem_strdup(LOCAL_PROBE_CONFIG));
			rc = put(copy, LOCAL_PROBE_CONFIG, false, owner);
		}
	}
	free(copy);
	return rc;
}

int machine_files_put(
	const struct backup_options *o, const struct stat *owner, struct machine_files *out)
{
	char *copy = mem_printf("%s/coordinator.yml", o->folder),
	     *tree = mem_printf("%s/files", o->folder);
	int rc = backup_is_there(tree) ? put_tree(o, tree, owner, out) : 0;

	if (rc == 0 && backup_is_there(copy))
		rc = consider(copy, o->config, true, owner, out);
	if (rc == 0 && o->of_unit)
		rc = put_probe(o->folder, owner, out);
	free(copy);
	free(tree);
	return rc;
}

void machine_files_clear(struct machine_files *files)
{
	free(files->probe.name);
	strings_clear(&files->placed);
	strings_clear(&files->displaced);
	strings_clear(&files->different);
}
