// SPDX-License-Identifier: MIT
/*
 * Finds the targets and receivers of an import that a new installation may not contact. No name is
 * resolved, so a public name with a private address is left to the warnings of `quorate apply`.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/policy.h"
#include "quorate/check_kind.h"
#include "proto/monitor/monitor.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#define NETWORKS_MAX 4 /* more are merged into wider ones */

/* The prefix length of the widest network that is offered. These have none, because they would be
 * those of the probe's own machine. */
#define NOT_OFFERED (-1)
static const struct {
	const char *cidr;
	int widest_bits;
} ranges[] = {{"10.0.0.0/8", 8}, {"172.16.0.0/12", 12}, {"192.168.0.0/16", 16},
	{"100.64.0.0/10", 10}, {"fc00::/7", 48}, {"127.0.0.0/8", NOT_OFFERED},
	{"::1/128", NOT_OFFERED}, {"169.254.0.0/16", NOT_OFFERED}, {"fe80::/10", NOT_OFFERED}};

/* 0: HOST is no address, or one that needs no permission. */
static int widest_bits(const char *host, struct in6_addr *address)
{
	bool is_ipv4 = !strchr(host, ':');
	char *mapped = mem_printf("%s%s", is_ipv4 ? "::ffff:" : "", host);
	bool is_address = inet_pton(AF_INET6, mapped, address) == 1;
	struct sockaddr_in ipv4 = {.sin_family = AF_INET};
	struct cidr range;
	const char *why;

	free(mapped);
	if (!is_address)
		return 0;
	for (size_t i = 0; i < ARRAY_LEN(ranges); i++)
		if (cidr_parse(ranges[i].cidr, &range, &why) == 0 && cidr_has(&range, address))
			return ranges[i].widest_bits;
	const struct sockaddr_in6 ipv6 = {.sin6_family = AF_INET6, .sin6_addr = *address};

	memcpy(&ipv4.sin_addr, address->s6_addr + 12, sizeof(ipv4.sin_addr));
	if (policy_permits(&(struct policy){0},
		    is_ipv4 ? (const struct sockaddr *)&ipv4 : (const struct sockaddr *)&ipv6))
		return 0;
	return is_ipv4 ? 24 : 64;
}

static bool is_private_name(const char *host)
{
	static const char *const domains[] = {
		"lan", "local", "localdomain", "internal", "intranet", "home", "home.arpa", "corp"};

	for (size_t i = 0; i < ARRAY_LEN(domains); i++)
		if (host_ends_in(host, domains[i]))
			return true;
	return *host && !strpbrk(host, ".:{");
}

static void add_host(struct import_private *p, json_t *hosts, const char *target)
{
	char host[URL_HOST_SIZE];
	struct in6_addr address;

	url_host(target, host);
	int bits = widest_bits(host, &address);

	if (bits == NOT_OFFERED || host_ends_in(host, "localhost"))
		json_object_set_new(p->local, host, json_null());
	else if (bits > 0 || is_private_name(host))
		json_object_set_new(hosts, host, json_null());
}

static void add_targets(struct import_private *p, const json_t *monitor)
{
	const json_t *step;
	size_t i;

	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		const char *type = check_kind_names[kind], *target = member_text(monitor, type);

		if (target && !text_same(type, "heartbeat") && !text_same(type, "dns"))
			add_host(p, p->targets, target);
	}
	add_host(p, p->targets, value_text(monitor, "request.server", ""));
	json_array_foreach (json_object_get(monitor, "steps"), i, step)
		add_host(p, p->targets, member_text_or_empty(step, "url"));
}

static const char *text_or_secret_value(const struct import *im, const json_t *value)
{
	const char *name = member_text(value, "secret");

	for (size_t i = 0; name && i < im->n_secrets; i++)
		if (text_same(im->secret[i].name, name))
			return im->secret[i].value;
	return json_is_string(value) ? json_string_value(value) : "";
}

static void add_receiver(const struct import *im, struct import_private *p, json_t *channel)
{
	const char *key;
	json_t *value;

	json_object_foreach (channel, key, value) {
		const char *text = text_or_secret_value(im, value);

		if (text_same(key, "title") || (!url_is_http(text) && !text_same(key, "server")))
			continue;
		const struct url url = url_split(text);
		int port = url_port(&url, 587);
		char number[16];

		add_host(p, p->receivers, text);
		snprintf(number, sizeof(number), "%d", port);
		if (port > 0 && name_index(policy_receiver_ports, number, -1) == -1)
			json_object_set_new(p->ports, number, json_null());
	}
}

/* Adds the network of each address in HOSTS: a /24 or /64, less FEWER_BITS. */
static void add_networks(json_t *networks, json_t *hosts, int fewer_bits)
{
	char text[INET6_ADDRSTRLEN];
	struct in6_addr address;
	const char *host;
	json_t *unused;

	json_object_foreach (hosts, host, unused) {
		int widest = widest_bits(host, &address);

		if (widest == 0)
			continue;
		bool is_ipv4 = IN6_IS_ADDR_V4MAPPED(&address);
		int bits = (is_ipv4 ? 24 : 64) - fewer_bits;

		bits = bits < widest ? widest : bits;
		for (int bit = bits + (is_ipv4 ? 96 : 0); bit < 128; bit++)
			address.s6_addr[bit / 8] &= (unsigned char)~(0x80 >> bit % 8);
		inet_ntop(is_ipv4 ? AF_INET : AF_INET6, address.s6_addr + (is_ipv4 ? 12 : 0), text,
			sizeof(text));
		char *network = mem_printf("%s/%d", text, bits);
		json_object_set_new(networks, network, json_null());
		free(network);
	}
}

void import_private_init(struct import_private *p, const struct import *im)
{
	json_t *one;
	size_t i;

	*p = (struct import_private){
		json_object(), json_object(), json_object(), json_object(), json_object()};
	json_array_foreach (im->monitors, i, one)
		if (!json_is_false(json_object_get(one, "enabled")))
			add_targets(p, one);
	json_array_foreach (json_object_get(im->objects, "channels"), i, one)
		add_receiver(im, p, one);
	for (int fewer_bits = 0; fewer_bits <= 16; fewer_bits += 8) {
		json_object_clear(p->networks);
		add_networks(p->networks, p->targets, fewer_bits);
		add_networks(p->networks, p->receivers, fewer_bits);
		if (json_object_size(p->networks) <= NETWORKS_MAX)
			break;
	}
}

void import_private_clear(struct import_private *p)
{
	json_decref(p->targets);
	json_decref(p->receivers);
	json_decref(p->networks);
	json_decref(p->ports);
	json_decref(p->local);
}
