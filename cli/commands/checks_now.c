// SPDX-License-Identifier: MIT
#include "cli/commands/checks_now.h"

#include "cli/client/pool.h"
#include "proto/base/clock.h"
#include "quorate/limits.h"

#include <stdint.h>
#include <stdlib.h>

constexpr int CHECKS_AT_ONCE = 4; /* the coordinator runs five for one organization */
constexpr int64_t BEGIN_FOR_MS = 60000;
constexpr int64_t CHECK_WAIT_MS = TIMEOUT_MAX_MS + BROWSER_DELAY_MAX_MS + 30000;

/* Returns whether there is such a monitor. */
static bool begin_check(struct pool *pool, const json_t *monitors, size_t index)
{
	const char *monitor = json_string_value(json_array_get(monitors, index));

	if (!monitor)
		return false;
	char *path = client_path("/api/v1/monitors/%s/check", monitor);

	pool_post(pool, path, nullptr, (void *)(uintptr_t)index);
	free(path);
	return true;
}

void checks_now(struct client *client, const json_t *monitors, checks_now_fn fn, void *arg)
{
	struct pool *pool = pool_new(client, CHECK_WAIT_MS);
	int64_t begin_until_ms = clock_now_ms() + BEGIN_FOR_MS;
	struct pool_response response;
	size_t next = 0;

	for (int running = 0;;) {
		while (next < json_array_size(monitors) && running < CHECKS_AT_ONCE &&
			clock_now_ms() < begin_until_ms)
			running += begin_check(pool, monitors, next++);
		if (running == 0)
			break;
		if (!pool_wait(pool, 1000, &response))
			continue;
		running--;
		if (response.status == 200)
			fn(arg, (uintptr_t)response.arg, response.body);
		json_decref(response.body);
		free(response.error);
	}
	pool_free(pool);
}
