// SPDX-License-Identifier: MIT
/* The keys of coordinator.yml that a reload cannot apply, because they name what the start has
 * opened. */
#include "coordinator/conf.h"

#include "proto/base/lists.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#define CONF(member) offsetof(struct coordinator_conf, member)

static const struct fixed_key {
	const char *name;
	size_t offset; /* of a string */
	/*
	 * The end of the members that describe the same listener; 0: there are none. They stay too
	 * if the key is added or removed, or an open door would lose its certificate, and a proxy's
	 * socket would trust the default header.
	 */
	size_t section_end;
} fixed_keys[] = {
	{"store", CONF(store), 0},
	{"store_password_file", CONF(store_password_file), 0},
	{"cluster_address", CONF(cluster_address), 0},
	{"state_dir", CONF(state_dir), 0},
	{"link.report", CONF(report_address), 0},
	{"link.orders", CONF(orders_address), 0},
	{"api.listen", CONF(api_listen), 0},
	{"api.socket", CONF(api_socket), 0},
	{"single_sign_on.socket", CONF(sign_on.socket), CONF(sign_on.issuer)},
	{"door.listen", CONF(door_listen), CONF(limits)},
};

static const char *value_of(const struct coordinator_conf *conf, const struct fixed_key *key)
{
	return *(char *const *)(const void *)((const char *)conf + key->offset);
}

static void swap_bytes(char *a, char *b, size_t size_bytes)
{
	for (size_t i = 0; i < size_bytes; i++) {
		char byte = a[i];
		a[i] = b[i];
		b[i] = byte;
	}
}

void coordinator_conf_warn_of_restart(const char *key, const char *now, const char *wanted)
{
	if (!text_same(now, wanted))
		log_warning("config.needs_restart key=%s now=%s wanted=%s", key, log_quote(now),
			log_quote(wanted));
}

void coordinator_conf_keep_fixed(struct coordinator_conf *wanted, struct coordinator_conf *running)
{
	for (size_t i = 0; i < ARRAY_LEN(fixed_keys); i++) {
		const struct fixed_key *key = &fixed_keys[i];
		const char *now = value_of(running, key), *next = value_of(wanted, key);
		bool keeps_section = key->section_end != 0 && (now == NULL) != (next == NULL);

		coordinator_conf_warn_of_restart(key->name, now, next);
		if (!text_same(now, next))
			strings_add(&wanted->needs_restart, mem_strdup(key->name));
		swap_bytes((char *)wanted + key->offset, (char *)running + key->offset,
			keeps_section ? key->section_end - key->offset : sizeof(char *));
	}
}
