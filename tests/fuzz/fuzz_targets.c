// SPDX-License-Identifier: MIT
/* Any bytes as the answer of a source: targets and their monitors, or a sentence that names the place. No value of a target
 * adds an option to a monitor. */
#include "cli/discover/monitors.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void complain(void *arg, const char *name, const char *why)
{
	(void)arg;
	ensure(name && *why);
}

static json_t *template(void)
{
	return json_pack("{s:s, s:s, s:s, s:{s:s}}", "name", "{label name}", "tcp", "{host}:{port}",
		"memo", "{address}", "labels", "a", "{label a}");
}

static void check(const json_t *monitor)
{
	static const char *const allowed[] = {"name", "external_id", "tcp", "memo", "labels"};
	const char *name;
	json_t *value;

	json_object_foreach ((json_t *)(uintptr_t)monitor, name, value) {
		bool known = false;
		for (size_t i = 0; i < ARRAY_LEN(allowed); i++)
			known = known || strcmp(name, allowed[i]) == 0;
		ensure(known && (json_is_string(value) || strcmp(name, "labels") == 0));
	}
	ensure(json_object_size(json_object_get(monitor, "labels")) <= 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct discover_source source = {.name = mem_strdup("fuzz"), .template = template()};
	char why[DISCOVER_WHY_SIZE] = "";
	struct made_monitors made;
	struct texts texts = {0};
	struct targets targets;

	if (buf_add(&texts_add(&texts, "fuzz")->content, data, size) == 0)
		texts_end(&texts);
	if (targets_parse(&texts, 100, &targets, why) == 0) {
		monitors_make(&source, &targets, &made, complain, NULL);
		for (size_t i = 0; i < made.n; i++)
			check(made.item[i].monitor);
		monitors_clear(&made);
	} else {
		ensure(strncmp(why, "fuzz:", 5) == 0);
	}
	targets_clear(&targets);
	texts_clear(&texts);
	json_decref(source.template);
	free(source.name);
	return 0;
}
