// SPDX-License-Identifier: MIT
#include "probe/conf/reload_file.h"

#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define FILE_NAME      "reload.json"
#define FILE_MAX_BYTES 4096

void reload_file_write(const char *state_dir, const struct reload_state *state)
{
	json_t *json = reload_state_json(state);
	char *path = mem_printf("%s/" FILE_NAME, state_dir);
	char *text = json ? dump_json(json, JSON_COMPACT) : NULL;

	if (!text)
		(void)unlink(path);
	else if (file_replace_text(path, text, 0600, FILE_NO_SYNC | FILE_FOLDER_OWNER) == -1)
		log_debug("probe.reload_not_recorded file=%s", log_quote(path));
	free(text);
	free(path);
	json_decref(json);
}

void reload_file_read(const char *state_dir, struct reload_state *out)
{
	char *path = mem_printf("%s/" FILE_NAME, state_dir);
	char *text = file_read_text(path, O_NONBLOCK, FILE_MAX_BYTES);
	json_t *json = text ? json_loads(text, 0, NULL) : NULL;
	struct problems problems = {0};

	*out = (struct reload_state){0};
	if (json && schema_decode(&reload_state_schema, SCHEMA_WIRE, json, out, &problems) == -1)
		schema_clear(&reload_state_schema, out);
	json_decref(json);
	free(text);
	free(path);
}
