// SPDX-License-Identifier: MIT
#include "coordinator/backup/invalid_config.h"

#include "coordinator/backup/backup.h"
#include "coordinator/backup/outcome.h"
#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <stdlib.h>
#include <string.h>

#define CONFIG_MAX_BYTES  ((size_t)4 * 1024 * 1024)
#define DEFAULT_STATE_DIR "/var/lib/quorate-coordinator"

/* Returns whether TEXT is YAML. */
static bool add_keys(json_t *keys, const char *text)
{
	struct yaml_doc *doc;
	struct yaml_error error;

	if (yaml_load_text("", text, strlen(text), &doc, &error) == -1)
		return false;
	json_object_update_missing(keys, yaml_root(doc));
	yaml_doc_free(doc);
	return true;
}

/* After a syntax error, each line is parsed alone. In braces, a line of JSON is valid too. */
static json_t *readable_keys(char *text)
{
	json_t *keys = json_object();

	if (add_keys(keys, text))
		return keys;
	for (const char *line; (line = strsep(&text, "\n"));) {
		char *mapping = mem_printf("{ %s\n}", line);

		if (!add_keys(keys, line))
			(void)add_keys(keys, mapping);
		free(mapping);
	}
	return keys;
}

void backup_outcome_invalid_config(const char *path)
{
	char *text = file_read_text(path, 0, CONFIG_MAX_BYTES);

	if (!text)
		return;
	json_t *keys = readable_keys(text);
	const char *state_dir = value_text(keys, "state_dir", DEFAULT_STATE_DIR);
	/* The errors themselves may quote secrets, and this text goes to the channels. */
	char *problem = mem_printf(
		"%s is invalid; 'quorate-coordinator --check-config' shows the errors", path);

	/* With another store, no later backup would clear the record. */
	if (strncmp(value_text(keys, "store", "sqlite:"), "sqlite:", 7) == 0 &&
		backup_is_there(state_dir))
		backup_outcome_write(state_dir, clock_wall_ms(), problem);
	free(problem);
	json_decref(keys);
	free(text);
}
