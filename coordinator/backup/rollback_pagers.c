// SPDX-License-Identifier: MIT
/* Names the webhooks that keep an older version out because they are pagers. Removing their option
 * would let that version start, but would also page for every event, so the user has to decide. */
#include "coordinator/backup/rollback.h"

#include "coordinator/store/min_version.h"
#include "coordinator/store/releases.h"
#include "coordinator/store/sql.h"
#include "proto/base/text.h"

#include <stdio.h>

#define ADVICE                                                                                     \
	"Remove or replace the channel: without that option it would page for every alert at once."

static bool lacks_format(const struct release *release)
{
	return release->reads.min_version < SINCE_0_10_0;
}

static bool is_pager(const json_t *channel)
{
	return text_same(value_text(channel, "format", ""), "pager");
}

bool rollback_print_file_pagers(const struct coordinator_conf *conf, const struct release *release)
{
	json_t *file = schema_encode(&coordinator_conf_schema, SCHEMA_REDACT, conf), *channel;
	bool found = false;
	size_t i;

	json_array_foreach (json_object_get(file, "channels"), i, channel) {
		if (!lacks_format(release) || !is_pager(channel))
			continue;
		printf("%s would not start, because the channel '%s' in coordinator.yml has format: pager.\n" ADVICE
		       "\n",
			release->name, value_text(channel, "name", ""));
		found = true;
	}
	json_decref(file);
	return found;
}

static void print_pagers_of(void *arg, const struct id *id UNUSED, const json_t *receivers)
{
	const struct rollback_pagers *pagers = arg;
	const json_t *channel;
	size_t i;

	json_array_foreach (json_object_get(receivers, "channels"), i, channel)
		if (is_pager(channel))
			printf("%s cannot use the channel '%s/%s', which has format: pager.\n" ADVICE
			       "\n",
				pagers->release->name,
				value_text(receivers, "organization", "default"),
				value_text(channel, "name", ""));
}

int rollback_print_stored_pagers(void *arg, const struct sql_reader *content)
{
	const struct rollback_pagers *pagers = arg;

	return lacks_format(pagers->release)
		       ? sql_each_object(content, STORE_RECEIVERS, NULL, print_pagers_of, arg)
		       : 0;
}
