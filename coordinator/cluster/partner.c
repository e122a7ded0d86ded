// SPDX-License-Identifier: MIT
#include "coordinator/cluster/partner.h"

#include "proto/base/clock.h"
#include "proto/base/thread_task.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "quorate/minmax.h"

#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#define LOOKUP_RETRY_MS 5000 /* between two lookups of one name */

struct partner {
	struct loop *loop;
	char *wanted; /* "": nobody */
	struct timer retry;
	/* The running lookup; NULL: none. Its thread owns the next two members meanwhile. */
	struct thread_task *thread;
	char *lookup_name;
	struct addrinfo *found; /* NULL: nothing was found */
	/* The resolved addresses of `known`, valid while that equals `wanted`. */
	char *known;
	struct addrinfo *addresses;
	const struct addrinfo *current; /* the one of them that connections use */
	int64_t chosen_at_ms;
	bool needs_lookup; /* a connection has failed, so the name is resolved again */
	int64_t lookup_at_ms;
};

struct addrinfo *partner_resolve(const char *address)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
	const struct url url = url_split(address);
	char *host = mem_strndup(url.host.at, url.host.n);
	struct addrinfo *found;

	if (getaddrinfo(host, url.port.at, &hints, &found) != 0)
		found = NULL;
	free(host);
	return found;
}

/* Runs in its own thread. */
static void look_up(void *partner)
{
	struct partner *p = partner;

	p->found = partner_resolve(p->lookup_name);
}

static void start_lookup(void *partner);

/* The entry of LIST with the address of ONE, which may be NULL; otherwise the first. */
static const struct addrinfo *find_address(const struct addrinfo *list, const struct addrinfo *one)
{
	for (const struct addrinfo *a = list; one && a; a = a->ai_next)
		if (a->ai_addrlen == one->ai_addrlen &&
			memcmp(a->ai_addr, one->ai_addr, a->ai_addrlen) == 0)
			return a;
	return list;
}

static void on_looked_up(void *partner)
{
	struct partner *p = partner;

	p->thread = NULL;
	if (p->found) {
		mem_set(&p->known, p->lookup_name);
		p->current = find_address(p->found, p->current);
		if (p->addresses)
			freeaddrinfo(p->addresses);
		p->addresses = p->found;
		p->found = NULL;
		p->needs_lookup = false;
		p->chosen_at_ms = clock_now_ms();
	} else {
		timer_set(&p->retry, LOOKUP_RETRY_MS);
	}
	if (strcmp(p->lookup_name, p->wanted) != 0)
		start_lookup(p);
}

static void start_lookup(void *partner)
{
	struct partner *p = partner;

	if (p->thread || !p->wanted[0] ||
		(p->known && strcmp(p->known, p->wanted) == 0 && !p->needs_lookup))
		return;
	p->lookup_at_ms = clock_now_ms();
	mem_set(&p->lookup_name, p->wanted);
	p->thread = thread_task_start(p->loop, look_up, on_looked_up, p);
}

struct partner *partner_new(struct loop *loop)
{
	struct partner *p = mem_alloc(sizeof(*p));

	p->loop = loop;
	p->wanted = mem_strdup("");
	timer_init(&p->retry, loop, start_lookup, p);
	return p;
}

void partner_free(struct partner *p)
{
	if (p->thread)
		thread_task_join(p->thread);
	timer_clear(&p->retry);
	if (p->found)
		freeaddrinfo(p->found);
	if (p->addresses)
		freeaddrinfo(p->addresses);
	free(p->wanted);
	free(p->lookup_name);
	free(p->known);
	free(p);
}

void partner_set(struct partner *p, const char *address)
{
	mem_set(&p->wanted, address);
	start_lookup(p);
}

bool partner_find(void *partner, struct sockaddr_storage *out, socklen_t *size_bytes)
{
	const struct partner *p = partner;

	if (!p->wanted[0] || !p->known || strcmp(p->known, p->wanted) != 0)
		return false;
	memcpy(out, p->current->ai_addr, p->current->ai_addrlen);
	*size_bytes = p->current->ai_addrlen;
	return true;
}

void partner_failed(void *partner, int64_t found_at_ms)
{
	struct partner *p = partner;

	/* When several connections fail at one address, only the first advances to the next. */
	if (!p->current || found_at_ms < p->chosen_at_ms)
		return;
	p->current = p->current->ai_next ? p->current->ai_next : p->addresses;
	p->chosen_at_ms = clock_now_ms();
	p->needs_lookup = true;
	timer_set(&p->retry, max_i64(p->lookup_at_ms + LOOKUP_RETRY_MS - clock_now_ms(), 0));
}
