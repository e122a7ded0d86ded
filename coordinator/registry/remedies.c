// SPDX-License-Identifier: MIT
#include "coordinator/registry/remedies.h"

#include "coordinator/registry/internal.h"
#include "proto/base/file.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "proto/policy.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

void remedies_set_config(struct registry *r, const char *config)
{
	free(r->setup_file);
	r->setup_file = mem_printf("%s.setup", config);
}

/* The file is read each time, because setup writes it after it has started the coordinator. */
const struct probe *remedies_local_probe(struct registry *r)
{
	char *name = r->setup_file ? file_read_text(r->setup_file, O_NONBLOCK, 512) : NULL;
	const struct probe *probe = NULL;

	if (name) {
		name[strcspn(name, "\r\n")] = '\0';
		probe = registry_probe(r, name);
	}
	free(name);
	return probe;
}

/* Loopback would open the services of the coordinator's own host, and setup rejects link-local
 * addresses. */
static bool is_for_setup(const char *address)
{
	static const char *const prefixes[] = {"0.", "169.254.", "::", "fe80:"};

	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		if (strncasecmp(address, prefixes[i], strlen(prefixes[i])) == 0)
			return false;
	return !policy_host_is_loopback(address);
}

/* Whether other regions than that of LOCAL would check M too. */
static bool has_other_regions(
	struct registry *r, const struct probe *local, const struct monitor *m)
{
	for (const struct probe *p = NULL; (p = registry_next_probe(r, p));)
		if (!text_same(p->region, local->region) && registry_serves(r, p, m))
			return true;
	return false;
}

char *remedy_for_target(struct registry *r, const struct monitor *m, const char *address,
	char out[RESTRICTION_REMEDY_SIZE])
{
	const struct probe *local =
		text_same(m->organization, ORGANIZATION_DEFAULT) && is_for_setup(address)
			? remedies_local_probe(r)
			: NULL;

	if (!local || !registry_serves(r, local, m))
		return restriction_remedy_for_address(address, out);
	if (has_other_regions(r, local, m))
		tr_format(out, RESTRICTION_REMEDY_SIZE,
			"run 'sudo quorate setup --allow %.46s', and give the monitor '--region %.64s'",
			address, local->region);
	else
		tr_format(out, RESTRICTION_REMEDY_SIZE, "run 'sudo quorate setup --allow %.46s'",
			address);
	return out;
}

char *remedy_for_restriction(struct registry *r, enum restriction restriction,
	const struct monitor *m, char out[RESTRICTION_REMEDY_SIZE])
{
	char host[MONITOR_HOST_SIZE];
	int port;

	if (restriction != RESTRICTION_ADDRESS)
		return restriction_remedy(restriction, m, out);
	monitor_destination(m, host, &port);
	return remedy_for_target(r, m, host, out);
}

char *remedy_for_receiver(
	struct registry *r, const char *address, int port, char out[RESTRICTION_REMEDY_SIZE])
{
	const size_t size = RESTRICTION_REMEDY_SIZE;

	if (is_for_setup(address) && remedies_local_probe(r)) {
		char *command = mem_strdup("sudo quorate setup");

		if (address[0])
			mem_append(&command, " --allow %s", address);
		if (port)
			mem_append(&command, " --receiver-port %d", port);
		tr_format(out, size, "run '%s'", command);
		free(command);
	} else if (address[0] && port) {
		tr_format(out, size,
			"add \"%s\" to receivers.allow and %d to receivers.ports in coordinator.yml, and reload the coordinator",
			address, port);
	} else if (address[0]) {
		tr_format(out, size,
			"add \"%s\" to receivers.allow in coordinator.yml, and reload the coordinator",
			address);
	} else {
		tr_format(out, size,
			"add %d to receivers.ports in coordinator.yml, and reload the coordinator",
			port);
	}
	return out;
}
