// SPDX-License-Identifier: MIT
/* Any bytes as a file of each system that `quorate import` knows: an error with a sentence, or monitors that `quorate apply` accepts. */
#include "cli/import/import.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char *const formats[] = {"mackerel", "zabbix", "gatus", "uptime-kuma", "blackbox"};

/* All monitors of FILE, with its defaults, pass the schema. */
static void check_monitors(const json_t *file)
{
	json_t *defaults = json_object_get(file, "defaults"), *monitor;
	size_t i;

	json_array_foreach (json_object_get(file, "monitors"), i, monitor) {
		struct problems problems = {0};
		struct monitor m;

		if (defaults != NULL)
			json_object_update_missing(monitor, defaults);
		ensure(monitor_decode(monitor, SCHEMA_STRICT, "", &m, &problems) == 0);
		monitor_clear(&m);
	}
}

static void import_as(const char *format, const char *text, size_t size, bool all, FILE *out)
{
	const struct import_options options = {
		.organization = "acme", .zone = "Asia/Tokyo", .all = all};
	struct import *im = import_new(format, &options);

	ensure(im != NULL);
	if (import_read_text(im, "fuzz", text, size, out) == 0 && import_convert(im, out) == 0) {
		import_print_report(im, out, 0, &(struct import_files){0});
		import_print_secrets(im, out);
		for (size_t i = 0; i < import_parts(im); i++) {
			json_t *file = import_part(im, i);

			check_monitors(file);
			json_decref(file);
		}
	}
	import_free(im);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	for (size_t i = 0; i < ARRAY_LEN(formats); i++) {
		char *said = NULL;
		size_t said_bytes = 0;
		FILE *out = open_memstream(&said, &said_bytes);

		import_as(formats[i], (const char *)data, size, false, out);
		if (strcmp(formats[i], "uptime-kuma") == 0)
			import_as(formats[i], (const char *)data, size, true, out);
		fclose(out);
		ensure(said_bytes > 0);
		free(said);
	}
	return 0;
}
