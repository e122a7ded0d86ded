// SPDX-License-Identifier: MIT
/* The coordinator's connections go on to the next address of a name. The resolver is a stub with addresses on loopback. */
#include "tests/unit/notify_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/cluster/partner.h"

#include <netdb.h>

#define ADDRESSES 3 /* 127.0.0.3, 127.0.0.2 and 127.0.0.1 */

static struct sockaddr_in address_at(int index, int port)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
		.sin_port = htons((uint16_t)port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK + (uint32_t)(ADDRESSES - 1 - index))};
}

int getaddrinfo(const char *name UNUSED, const char *port, const struct addrinfo *hints UNUSED,
	struct addrinfo **out)
{
	struct {
		struct addrinfo info;
		struct sockaddr_in address;
	} *list = mem_alloc(ADDRESSES * sizeof(*list));

	for (int i = 0; i < ADDRESSES; i++) {
		list[i].address = address_at(i, atoi(port));
		list[i].info = (struct addrinfo){.ai_family = AF_INET,
			.ai_socktype = SOCK_STREAM,
			.ai_addr = (struct sockaddr *)&list[i].address,
			.ai_addrlen = sizeof(list[i].address),
			.ai_next = i + 1 < ADDRESSES ? &list[i + 1].info : NULL};
	}
	*out = &list->info;
	return 0;
}

void freeaddrinfo(struct addrinfo *list)
{
	free(list);
}

/* The first address is silent, because its accept queue is full. The second refuses the connection. */
static void a_message_arrives_in_its_first_attempt(void **state)
{
	struct stage *s = *state;
	const struct sockaddr_in first = address_at(0, s->receiver.port);
	int listener = socket(AF_INET, SOCK_STREAM, 0), filler = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(bind(listener, (const struct sockaddr *)&first, sizeof(first)), 0);
	assert_int_equal(listen(listener, 0), 0);
	assert_int_equal(connect(filler, (const struct sockaddr *)&first, sizeof(first)), 0);
	snprintf(s->url[0], sizeof(s->url[0]), "http://receiver.test:%d/", s->receiver.port);
	SCRIPT(s, OK200);
	send_one(s, 1, 1);
	test_advance_until(s->f->loop, has_sent(s) || has_failed(s));
	assert_counts(s, 0, 1, 0, 0);
	close(filler);
	close(listener);
}

static void the_addresses_of_another_coordinator_take_turns(void **state)
{
	struct stage *s = *state;
	struct partner *p = partner_new(s->f->loop);
	struct sockaddr_storage found;
	socklen_t size_bytes;

	partner_set(p, "other.test:7443");
	for (int i = 0; i <= ADDRESSES; i++) {
		const struct sockaddr_in expected = address_at(i % ADDRESSES, 7443);
		test_wait(s->f->loop, partner_find(p, &found, &size_bytes));
		assert_memory_equal(&found, &expected, sizeof(expected));
		int64_t found_at_ms = clock_now_ms();
		test_advance(s->f->loop, SECOND_MS);
		for (int connection = 0; connection < 2; connection++)
			partner_failed(p, found_at_ms);
	}
	partner_free(p);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			a_message_arrives_in_its_first_attempt, setup, teardown),
		cmocka_unit_test_setup_teardown(
			the_addresses_of_another_coordinator_take_turns, setup, teardown),
	};
	setenv("no_proxy", "*", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
