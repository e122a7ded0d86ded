// SPDX-License-Identifier: MIT
/*
 * The monitors with STEP_VERIFY. Many sources list only hosts that run, so too large a loss may be
 * an outage. A target that still works after it has left was taken out on purpose.
 */
#include "cli/discover/discover.h"

#include "cli/client/pool.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/discovery_pause.h"
#include "quorate/limits.h"

#include <stdlib.h>

constexpr int CHECKS_AT_ONCE = 4;       /* the coordinator runs five for one organization */
constexpr int64_t BEGIN_FOR_MS = 60000; /* the next scan goes on with the others */
constexpr int64_t CHECK_WAIT_MS = TIMEOUT_MAX_MS + BROWSER_DELAY_MAX_MS + 30000;

static const json_t *item_of(const struct scan *scan, const struct known_monitor *known)
{
	return json_array_get(value_at(scan->list, "items"), (size_t)(known - scan->known));
}

static int mark(struct scan *scan, const struct known_monitor *known, char why[DISCOVER_WHY_SIZE])
{
	char *path = mem_printf("/api/v1/monitors/%s", known->id);
	json_t *monitor = json_deep_copy(item_of(scan, known)), *response = nullptr;

	json_object_set_new(member_or_add(monitor, "labels", json_object), DISCOVERY_MISSING_LABEL,
		json_string(DISCOVERY_MISSING_VALUE));
	int status =
		discover_client_request(scan->options->api, "PUT", path, monitor, &response, why);

	if (status == 422)
		scan_reject_step(scan, known, why);
	json_decref(response);
	json_decref(monitor);
	free(path);
	return status == 200 || status == 404 || status == 422 ? 0 : -1;
}

int scan_mark_missing(struct scan *scan, char why[DISCOVER_WHY_SIZE])
{
	for (size_t i = 0; i < scan->n_known && !scan->options->dry_run; i++)
		if (scan->known[i].step == STEP_VERIFY && !scan->known[i].missing &&
			mark(scan, &scan->known[i], why) == -1)
			return -1;
	return 0;
}

/* The scheduled checks of a monitor that is down show when another attempt is worthwhile. */
static bool is_worth_checking(const struct scan *scan, const struct known_monitor *known)
{
	return known->step == STEP_VERIFY &&
	       !text_same(value_text(item_of(scan, known), "state", nullptr), "down");
}

static bool finds_it_up(const json_t *trial)
{
	const json_t *vote;
	int64_t up = 0;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		const char *verdict = value_text(vote, "verdict", nullptr);

		up += text_same(verdict, "up") || text_same(verdict, "warning");
	}
	return up > 0 && up >= value_int(trial, "quorum.up", 0);
}

void scan_verify_missing(struct scan *scan)
{
	struct pool *pool = pool_new(scan->options->api->client, CHECK_WAIT_MS);
	int64_t begin_until_ms = clock_now_ms() + BEGIN_FOR_MS;
	struct pool_response response;
	size_t next = 0;

	for (int running = 0;;) {
		for (; next < scan->n_known && running < CHECKS_AT_ONCE &&
			clock_now_ms() < begin_until_ms;
			next++) {
			if (!is_worth_checking(scan, &scan->known[next]))
				continue;
			char *path = mem_printf("/api/v1/monitors/%s/check", scan->known[next].id);

			pool_post(pool, path, nullptr, &scan->known[next]);
			running++;
			free(path);
		}
		if (running == 0)
			break;
		if (!pool_wait(pool, 1000, &response))
			continue;
		running--;
		if (response.status == 200 && finds_it_up(response.body))
			((struct known_monitor *)response.arg)->step = STEP_PAUSE;
		json_decref(response.body);
		free(response.error);
	}
	pool_free(pool);
}

int scan_check_none_missing(const struct scan *scan, char why[DISCOVER_WHY_SIZE])
{
	size_t n = 0;

	for (size_t i = 0; i < scan->n_known; i++)
		n += scan->known[i].step == STEP_VERIFY;
	if (n == 0)
		return 0;
	snprintf(why, DISCOVER_WHY_SIZE,
		"more targets than max_loss (%g %%) have left at once, and %zu of them can still "
		"alert, because no check has found them up; to accept the loss: quorate discover "
		"--once --only %s --any-loss",
		scan->source->conf->max_loss, n, scan->source->conf->name);
	return -1;
}
