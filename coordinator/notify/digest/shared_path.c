// SPDX-License-Identifier: MIT
#include "coordinator/notify/digest/shared_path.h"

#include "coordinator/messages/notification_diagnosis.h"

void shared_path_read(const struct alert *alert, struct digest_facts *out)
{
	/* The reader of a digest has seen no address, so the words have to name it. */
	for (enum notification_language language = 0; language < NOTIFICATION_LANGUAGES; language++)
		out->path_end[language] = notification_path_end(alert, "", language);
}

void shared_path_add(json_t *data, const struct digest_item *items, size_t n)
{
	json_t *counts = json_object();
	const struct digest_facts *best = NULL;
	json_int_t most = n > 1 ? 1 : 0;

	for (size_t i = 0; i < n; i++) {
		const char *words = items[i].last->path_end[NOTIFICATION_ENGLISH];
		if (!words)
			continue;
		json_int_t count = json_integer_value(json_object_get(counts, words)) + 1;
		json_object_set_new(counts, words, json_integer(count));
		if (count > most) {
			most = count;
			best = items[i].last;
		}
	}
	if (best)
		json_object_set_new(data, "path",
			json_pack("{s:s, s:s, s:I, s:I}", "words",
				best->path_end[NOTIFICATION_ENGLISH], "ja",
				best->path_end[NOTIFICATION_JAPANESE], "alerts", most, "of",
				(json_int_t)n));
	json_decref(counts);
}
