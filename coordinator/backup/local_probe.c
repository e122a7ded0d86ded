// SPDX-License-Identifier: MIT
#include "coordinator/backup/local_probe.h"

#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define STATE_DIR      "/var/lib/quorate-probe"
#define RESTORED       "/etc/quorate/probe.restored" /* read by cli/commands/setup_probe.c */
#define LOOPBACK       "127.0.0.1:"
#define JSON_MAX_BYTES 16384

/* The probe's user controls its state, and the name becomes part of a command for root. */
static bool is_name(const char *name)
{
	return name[0] && name[0] != '-' &&
	       !name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789._-")];
}

/* Returns a new reference to a document with a valid member "probe", or NULL. */
static json_t *read_probe(const char *folder, const char *file)
{
	char *path = mem_printf("%s/%s", folder, file);
	char *text = file_read_text(path, O_NOFOLLOW | O_NONBLOCK, JSON_MAX_BYTES);
	json_t *json = text ? json_loads(text, 0, NULL) : NULL;

	free(text);
	free(path);
	if (is_name(value_text(json, "probe", "")))
		return json;
	json_decref(json);
	return NULL;
}

/* Returns what 'quorate-probe join' has stored on this machine, or NULL. */
static json_t *read_join_state(void)
{
	struct yaml_error error;
	struct yaml_doc *doc;

	if (yaml_load_file(LOCAL_PROBE_CONFIG, &doc, &error) != 0)
		return read_probe(STATE_DIR, "coordinator.json");
	json_t *state =
		read_probe(value_text(yaml_root(doc), "state_dir", STATE_DIR), "coordinator.json");
	yaml_doc_free(doc);
	return state;
}

static bool is_from_setup(const json_t *state)
{
	const char *address = json_string_value(json_array_get(value_at(state, "addresses"), 0));

	return address && strncmp(address, LOOPBACK, strlen(LOOPBACK)) == 0;
}

static int write_json(const char *path, const json_t *json)
{
	char *text = dump_json(json, JSON_COMPACT);
	int rc = text && file_replace_text(path, text, 0600, 0) == 0 ? 0 : backup_fail_file(path);

	free(text);
	return rc;
}

int local_probe_save(const char *folder)
{
	json_t *state = read_join_state();
	struct stat st;

	if (!state)
		return 0;
	json_t *record = json_pack("{s:O, s:b, s:b}", "probe", value_at(state, "probe"),
		"from_setup", is_from_setup(state), "config_public",
		stat(LOCAL_PROBE_CONFIG, &st) == 0 && (st.st_mode & S_IROTH));
	char *path = mem_printf("%s/probe.json", folder),
	     *config = mem_printf("%s/probe.yml", folder);
	int rc = write_json(path, record);

	if (rc == 0 && access(LOCAL_PROBE_CONFIG, R_OK) == 0)
		rc = backup_copy_file(LOCAL_PROBE_CONFIG, config);
	free(config);
	free(path);
	json_decref(record);
	json_decref(state);
	return rc == -1 ? -1 : 0;
}

void local_probe_remove(const char *folder)
{
	static const char *const names[] = {"probe.json", "probe.yml"};

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		char *path = mem_printf("%s/%s", folder, names[i]);

		(void)unlink(path);
		free(path);
	}
}

int local_probe_restore(const char *folder, bool displaces, struct local_probe *out)
{
	json_t *present = read_join_state();
	bool is_orphan = displaces && is_from_setup(present);
	json_t *record = present && !is_orphan ? NULL : read_probe(folder, "probe.json");

	if (is_orphan) {
		if (!record)
			record = json_pack("{s:O}", "probe", value_at(present, "probe"));
		json_object_set_new(record, "from_setup", json_true());
		json_object_set_new(
			record, "replaced_pin", json_deep_copy(value_at(present, "pin")));
	}
	*out = (struct local_probe){
		.name = mem_strdup(value_text(record, "probe", NULL)),
		.is_from_setup = json_is_true(value_at(record, "from_setup")) && geteuid() == 0,
		.is_config_public = json_is_true(value_at(record, "config_public")),
	};
	int rc = out->is_from_setup ? write_json(RESTORED, record) : 0;

	json_decref(record);
	json_decref(present);
	return rc;
}
