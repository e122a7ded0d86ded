// SPDX-License-Identifier: MIT
/* After SIGHUP: finds the changes in probe.yml that have to wait for the next start. */
#include "probe/conf/conf.h"

#include "proto/base/lists.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

static void add_key(struct strings *needs_restart, const char *key)
{
	log_warning("probe.conf key=%s note=\"takes effect at the next start\"", key);
	strings_add(needs_restart, mem_strdup(key));
}

static void keep_coordinator(
	struct door_address *wanted, struct door_address *now, struct strings *needs_restart)
{
	json_t *a = schema_encode(&door_address_schema, SCHEMA_STRICT, wanted);
	json_t *b = schema_encode(&door_address_schema, SCHEMA_STRICT, now);
	if (!json_equal(a, b))
		add_key(needs_restart, "coordinator");
	json_decref(a);
	json_decref(b);
	struct door_address read = *wanted;
	*wanted = *now;
	*now = read;
}

void probe_conf_keep(
	struct probe_conf *wanted, struct probe_conf *now, struct strings *needs_restart)
{
	char **pairs[][2] = {{&wanted->name, &now->name},
		{&wanted->report_address, &now->report_address},
		{&wanted->orders_address, &now->orders_address},
		{&wanted->token_file, &now->token_file}, {&wanted->state_dir, &now->state_dir}};
	static const char *const keys[] = {
		"name", "link.report", "link.orders", "token_file", "state_dir"};
	strings_clear(needs_restart);
	for (size_t i = 0; i < ARRAY_LEN(pairs); i++) {
		if (!text_same(*pairs[i][1], *pairs[i][0]))
			add_key(needs_restart, keys[i]);
		/* The agent has borrowed the old text, so that one stays. */
		char *text = *pairs[i][0];
		*pairs[i][0] = *pairs[i][1];
		*pairs[i][1] = text;
	}
	keep_coordinator(&wanted->coordinator, &now->coordinator, needs_restart);
	/* Only the start decides whether there is a spool. */
	if ((wanted->spool_max_bytes == 0) != (now->spool_max_bytes == 0)) {
		add_key(needs_restart, "spool_max");
		wanted->spool_max_bytes = now->spool_max_bytes;
	}
}

static bool overlap(const struct strings *a, const struct strings *b)
{
	return a->n + b->n == 0 || strings_count_shared(a, b) > 0;
}

/* Pins and addresses change one at a time, so one in common is enough. */
bool probe_conf_same_identity(const struct probe_conf *a, const struct probe_conf *b)
{
	const struct door_address *x = &a->coordinator, *y = &b->coordinator;

	return text_same(a->name, b->name) && text_same(a->token_file, b->token_file) &&
	       overlap(&x->pin, &y->pin) && (x->pin.n > 0 || overlap(&x->addresses, &y->addresses));
}
