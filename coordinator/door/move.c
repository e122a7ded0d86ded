// SPDX-License-Identifier: MIT
#include "coordinator/door/move.h"

#include "coordinator/door/internal.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/joinstring.h"
#include "proto/policy.h"

#include <event2/listener.h>
#include <stdlib.h>
#include <utlist.h>

static int port_at(const struct strings *ports, size_t i)
{
	return (int)strtol(ports->item[i], NULL, 10);
}

static bool is_wanted(const struct strings *ports, int port)
{
	for (size_t i = 0; i < ports->n; i++)
		if (port_at(ports, i) == port)
			return true;
	return false;
}

static void open_port(struct door *d, int port)
{
	struct former_port *unused = NULL;

	for (size_t i = 0; i < ARRAY_LEN(d->former); i++) {
		if (!d->former[i].listener)
			unused = &d->former[i];
		else if (d->former[i].port == port)
			return;
	}
	if (!unused || port == d->port)
		return;
	char *address = mem_printf("%s:%d", d->host, port);
	*unused = (struct former_port){.port = port, .listener = door_listen(d, address)};
	if (unused->listener)
		log_info("door.former_port_opened port=%d", port);
	free(address);
}

void door_set_former_ports(struct door *d, const struct strings *ports)
{
	for (size_t i = 0; i < ARRAY_LEN(d->former); i++) {
		struct former_port *former = &d->former[i];
		if (!former->listener || is_wanted(ports, former->port))
			continue;
		evconnlistener_free(former->listener);
		former->listener = NULL;
		log_info("door.former_port_closed port=%d", former->port);
	}
	for (size_t i = 0; i < ports->n; i++)
		open_port(d, port_at(ports, i));
}

static bool has_moved(const struct door *d, const struct probe *p, bool has_former_port)
{
	const struct coordinator_conf *conf = &d->c->conf;
	const char *address = fleet_probe_address(d->c->fleet, p->key);
	const struct visitor *v;
	bool linked = false;

	DL_FOREACH (d->visitors, v) {
		if (v->phase != VISITOR_LINKED || v->probe_key != p->key)
			continue;
		if (v->at_former_port)
			return false;
		linked = true;
	}
	/* The probe is of an older version, or has not reported since the start. */
	if (!address)
		return linked || !has_former_port;
	return conf->door_addresses.n == 0 || strings_have(&conf->door_addresses, address) ||
	       policy_host_is_loopback(address);
}

void door_move_status(const struct door *d, json_t *status)
{
	json_t *ports = json_array(), *names = json_array();

	for (size_t i = 0; i < ARRAY_LEN(d->former); i++)
		if (d->former[i].listener)
			json_array_insert_new(ports, 0, json_integer(d->former[i].port));
	for (const struct probe *p = NULL; (p = registry_next_probe(d->c->registry, p));)
		if (p->joined_wall_ms != UNSET && p->token_hash &&
			!has_moved(d, p, json_array_size(ports) > 0))
			json_array_append_new(names, json_string(p->name));
	json_object_set_new(status, "former_ports", ports);
	json_object_set_new(status, "not_moved", names);
}
