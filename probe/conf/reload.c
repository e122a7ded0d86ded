// SPDX-License-Identifier: MIT
/* After SIGHUP: finds the changes in probe.yml that have to wait for the next start. */
#include "probe/conf/conf.h"

#include "proto/base/log.h"

#include <string.h>

static void warn_fixed(const char *key, const char *now, const char *wanted)
{
	if (strcmp(now, wanted) != 0)
		log_warning("probe.conf key=%s note=\"takes effect at the next start\"", key);
}

static void keep_coordinator(struct door_address *wanted, struct door_address *now)
{
	json_t *a = schema_encode(&door_address_schema, SCHEMA_STRICT, wanted);
	json_t *b = schema_encode(&door_address_schema, SCHEMA_STRICT, now);
	warn_fixed("coordinator", "", json_equal(a, b) ? "" : "changed");
	json_decref(a);
	json_decref(b);
	struct door_address read = *wanted;
	*wanted = *now;
	*now = read;
}

void probe_conf_keep(struct probe_conf *wanted, struct probe_conf *now)
{
	char **pairs[][2] = {{&wanted->name, &now->name},
		{&wanted->report_address, &now->report_address},
		{&wanted->orders_address, &now->orders_address},
		{&wanted->token_file, &now->token_file}, {&wanted->state_dir, &now->state_dir}};
	static const char *const keys[] = {
		"name", "link.report", "link.orders", "token_file", "state_dir"};
	for (size_t i = 0; i < ARRAY_LEN(pairs); i++) {
		warn_fixed(keys[i], *pairs[i][1], *pairs[i][0]);
		/* The agent has borrowed the old text, so that one stays. */
		char *text = *pairs[i][0];
		*pairs[i][0] = *pairs[i][1];
		*pairs[i][1] = text;
	}
	keep_coordinator(&wanted->coordinator, &now->coordinator);
}
