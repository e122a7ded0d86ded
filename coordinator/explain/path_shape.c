// SPDX-License-Identifier: MIT
#include "coordinator/explain/path_shape.h"

#include "coordinator/explain/paths.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/policy.h"

#include <arpa/inet.h>
#include <string.h>

/* The position of the last hop that has responded; 0: none has. */
static size_t last_place(const json_t *path)
{
	size_t place = json_array_size(json_object_get(path, "hops"));

	while (place > 0 && !path_address_at(path, place))
		place--;
	return place;
}

/* ---- the probe's own network */

static bool is_public(const char *text)
{
	static const char *const private_ranges[] = {"10.0.0.0/8", "100.64.0.0/10",
		"169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7", "fe80::/10"};
	struct in6_addr address = {.s6_addr = {[10] = 0xff, [11] = 0xff}};
	struct cidr range;
	const char *why;

	if (!text || (inet_pton(AF_INET, text, &address.s6_addr[12]) != 1 &&
			     inet_pton(AF_INET6, text, &address) != 1))
		return false;
	for (size_t i = 0; i < ARRAY_LEN(private_ranges); i++)
		if (cidr_parse(private_ranges[i], &range, &why) == 0 && cidr_has(&range, &address))
			return false;
	return true;
}

bool path_shape_is_local_hop(const json_t *path, size_t place)
{
	if (place <= 1)
		return true;
	for (; place > 0; place--)
		if (is_public(path_address_at(path, place)))
			return false;
	return is_public(member_text(path, "address"));
}

bool path_shape_is_local(const json_t *path)
{
	return !member_is_true(path, "reached") && path_shape_is_local_hop(path, last_place(path));
}

/* ---- loops */

/* How often PATH comes to ADDRESS. Adjacent hops count once, as a NAT can give them one address. */
static int count_visits(const json_t *path, size_t n_hops, const char *address)
{
	int visits = 0;

	for (size_t place = 1; address && place <= n_hops; place++)
		visits += text_same(path_address_at(path, place), address) &&
			  (place == 1 || !text_same(path_address_at(path, place - 1), address));
	return visits;
}

static void add_router(struct path_loop *loop, const char *address)
{
	if (text_same(address, loop->router[0]))
		return;
	if (!loop->router[0] || strcmp(address, loop->router[0]) < 0)
		*loop = (struct path_loop){{address, loop->router[0]}};
	else if (!loop->router[1] || strcmp(address, loop->router[1]) < 0)
		loop->router[1] = address;
}

/*
 * Routers limit their ICMP errors, so the trace of a loop has gaps, and rarely reaches the last
 * hop. Parallel paths of unequal length also show a router twice, which alone is no loop.
 */
struct path_loop path_shape_find_loop(const json_t *path)
{
	size_t n = last_place(path);
	int visits = n > 0 ? count_visits(path, n, path_address_at(path, n)) : 0;
	struct path_loop loop = {0};

	if (visits < 2 || member_is_true(path, "reached"))
		return loop;
	for (size_t place = path_place_of(path, path_address_at(path, n)); place <= n; place++)
		if (count_visits(path, n, path_address_at(path, place)) > 1)
			add_router(&loop, path_address_at(path, place));
	return loop.router[1] || visits > 2 ? loop : (struct path_loop){0};
}
