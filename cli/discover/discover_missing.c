// SPDX-License-Identifier: MIT
/*
 * The monitors with STEP_VERIFY. Many sources list only hosts that run, so too large a loss may be
 * an outage. A target that still works after it has left was taken out on purpose.
 */
#include "cli/discover/discover.h"

#include "cli/commands/checks_now.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/discovery_pause.h"

#include <stdio.h>
#include <stdlib.h>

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

static void checked_cb(void *arg, size_t index, const json_t *trial)
{
	struct scan *scan = arg;

	if (!finds_it_up(trial))
		return;
	scan->known[index].step = STEP_PAUSE;
	if (!scan->options->dry_run)
		log_warning("discover.large_loss source=%s monitor=%s action=pause",
			log_quote(scan->source->conf->name), log_quote(scan->known[index].name));
}

/* Like an empty list, one that lacks most targets is probably broken, although they are up. */
static bool lacks_most_targets(const struct scan *scan)
{
	size_t missing = 0, listed = 0;

	for (size_t i = 0; i < scan->n_known; i++) {
		missing += scan->known[i].step == STEP_VERIFY;
		listed += scan->known[i].wanted;
	}
	return missing > listed;
}

void scan_verify_missing(struct scan *scan)
{
	if (lacks_most_targets(scan))
		return;
	json_t *ids = json_array();

	for (const struct known_monitor *k = scan->known; k < scan->known + scan->n_known; k++)
		json_array_append_new(
			ids, is_worth_checking(scan, k) ? json_string(k->id) : json_null());
	checks_now(scan->options->api->client, ids, checked_cb, scan);
	json_decref(ids);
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
		"alert; to accept the loss: quorate discover "
		"--once --only %s --any-loss",
		scan->source->conf->max_loss, n, scan->source->conf->name);
	return -1;
}
