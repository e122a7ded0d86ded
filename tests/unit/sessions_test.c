// SPDX-License-Identifier: MIT
/* Stored sessions: how long each kind lasts, and when its use is recorded. */
#include "tests/unit/store_fixture.h"

#include "coordinator/api/http/cookie.h"
#include "proto/base/clock.h"
#include "proto/base/rand.h"

#include <string.h>

#define HOUR_MS INT64_C(3600000)

static void test_lifetimes(void **state UNUSED)
{
	struct api_key key = {.expires_wall_ms = UNSET};
	struct browser_session s = sessions_make(&key, SESSION_SHORT, NULL);

	assert_int_equal(s.until_wall_ms - s.used_wall_ms, 12 * HOUR_MS);
	s = sessions_make(&key, SESSION_LONG, NULL);
	assert_int_equal(s.until_wall_ms - s.used_wall_ms, HOUR_MS * 24 * 30);
	assert_int_equal(sessions_make(&key, SESSION_WALL, NULL).until_wall_ms, UNSET);
	key.expires_wall_ms = clock_wall_ms() + HOUR_MS;
	for (enum session_kind kind = SESSION_SHORT; kind <= SESSION_WALL; kind++)
		assert_int_equal(
			sessions_make(&key, kind, NULL).until_wall_ms, key.expires_wall_ms);
}

static void test_use_and_end(void **state UNUSED)
{
	struct fixture *f = fixture_new("sqlite:FOLDER");
	struct secret_urls *links = secret_urls_open(f->loop, f->store);
	struct store_batch *b = store_batch_new(f->store);
	struct api_key key = {.id = id_new(), .expires_wall_ms = UNSET};
	struct browser_session s = sessions_make(&key, SESSION_WALL, "(iPhone) CriOS/1 Safari/6");
	const char *cookies = "__Host-quorate=0123";
	char header[COOKIE_HEADER_SIZE];

	s.used_wall_ms -= SESSION_USE_MS;
	sessions_put(links, b, &s, "0123");
	assert_true(cookie_used(links, f->store, cookies, &s, header));
	assert_string_equal(header,
		"__Host-quorate=0123; Path=/; Max-Age=34560000; HttpOnly; SameSite=Strict; Secure");
	assert_true(cookie_stored(links, cookies, &s));
	assert_string_equal(s.device, "Chrome, iPhone");
	assert_false(cookie_used(links, f->store, cookies, &s, header));
	assert_int_equal(sessions_of(links, &key, NULL), 1);

	s.until_wall_ms = clock_wall_ms() - 1;
	sessions_put(links, b, &s, "0123");
	assert_false(cookie_stored(links, cookies, &s));
	assert_int_equal(sessions_of(links, &key, NULL), 0);
	store_batch_free(b);
	secret_urls_close(links);
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_lifetimes), cmocka_unit_test(test_use_and_end)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
