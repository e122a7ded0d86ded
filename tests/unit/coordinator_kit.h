// SPDX-License-Identifier: MIT
/*
 * A coordinator without the door and the API, for tests and measurements: store, registry, outbox,
 * alerts, verdicts, objectives and fleet on one loop. Each new part of the coordinator is opened here.
 */
#ifndef QUORATE_TESTS_COORDINATOR_KIT_H
#define QUORATE_TESTS_COORDINATOR_KIT_H

#include "coordinator/core/watch.h"
#include "coordinator/coordinator.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/door/door.h"
#include "coordinator/door/join.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/reports/objectives.h"
#include "coordinator/registry/registry.h"
#include "coordinator/verdicts/verdicts.h"
#include "coordinator/notify/notify.h"
#include "proto/messages.h"
#include "proto/link/link.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "tests/unit/registry_shortcuts.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define KIT_DIR_SIZE 32

/*
 * Opens the parts of C, which is zeroed, with the store at LOCATION. DIR receives the name of a new
 * folder for sockets. HEALTH is called with ARG when the store has a problem. CHANNEL may be NULL.
 */
static inline void kit_open_parts(struct coordinator *c, char dir[KIT_DIR_SIZE],
	const char *location, const struct channel_conf *channel, store_health_fn health, void *arg)
{
	strcpy(dir, "/tmp/qcXXXXXX");
	ensure(mkdtemp(dir));
	c->conf.report_address = mem_printf("ipc://%s/report", dir);
	c->conf.orders_address = mem_printf("ipc://%s/orders", dir);
	c->started_wall_ms = clock_wall_ms();
	c->loop = loop_new();
	c->curl = curl_loop_new(c->loop);
	ensure(store_open(&c->store, c->loop, location, health, arg) == 0);
	c->registry = registry_open(c->store, 1000);
	registry_set_loop(c->registry, c->loop);
	ensure(notify_open(&c->notify, c->loop, c->store, c->curl, channel, channel != NULL) == 0);
	c->alerts = alerts_new(c->store, c->notify, "http://here");
	c->verdicts = verdicts_new(c);
	c->fleet = fleet_open(c);
	ensure(c->registry && c->alerts && c->fleet);
	verdicts_start(c->verdicts);
	c->objectives = objectives_new(c);
}

/* Closes the parts again, and removes DIR with its files. */
static inline void kit_close_parts(struct coordinator *c, const char *dir)
{
	struct dirent *entry;
	DIR *folder;

	fleet_close(c->fleet);
	objectives_free(c->objectives);
	verdicts_free(c->verdicts);
	notify_close(c->notify);
	store_close(c->store);
	alerts_free(c->alerts);
	registry_close(c->registry);
	curl_loop_free(c->curl);
	loop_free(c->loop);
	folder = opendir(dir);
	while (folder && (entry = readdir(folder)))
		(void)unlinkat(dirfd(folder), entry->d_name, 0);
	if (folder)
		closedir(folder);
	(void)rmdir(dir);
	coordinator_conf_clear(&c->conf);
}

struct coordinator_kit {
	struct coordinator c;
	char dir[KIT_DIR_SIZE];
};

static inline void kit_health(void *arg, enum store_part part, const char *detail)
{
	(void)arg;
	(void)part;
	fprintf(stderr, "store: %s\n", detail ? detail : "works again");
}

/* CHANNEL may be NULL. */
static inline void kit_open(
	struct coordinator_kit *k, const char *location, const struct channel_conf *channel)
{
	memset(k, 0, sizeof(*k));
	kit_open_parts(&k->c, k->dir, location, channel, kit_health, k);
}

static inline void kit_close(struct coordinator_kit *k)
{
	kit_close_parts(&k->c, k->dir);
}

static inline void kit_done(void *arg, enum store_error error, const struct id *id)
{
	struct coordinator_kit *k = arg;

	(void)id;
	ensure(error == STORE_OK);
	loop_stop(k->c.loop);
}

/* "probe-N" in "region-N", joined already. */
static inline void kit_add_probe(struct coordinator_kit *k, int n)
{
	char token[TOKEN_TEXT_SIZE], name[32], region_name[32];
	struct problems p = {0};

	snprintf(name, sizeof(name), "probe-%d", n);
	snprintf(region_name, sizeof(region_name), "region-%d", n);
	json_t *region = json_pack("{s:s}", "name", region_name);
	json_t *probe = json_pack("{s:s, s:s}", "name", name, "region", region_name);
	ensure(registry_add_region(k->c.registry, region, &p, kit_done, k) == 0);
	loop_run(k->c.loop);
	ensure(registry_add_probe(k->c.registry, probe, false, token, &p, kit_done, k) == 0);
	loop_run(k->c.loop);
	registry_probe_joined(k->c.registry, registry_probe(k->c.registry, name), clock_wall_ms());
	json_decref(region);
	json_decref(probe);
}

/* N monitors "monitor 0" …; OPTIONS (taken) are what they all have. */
static inline void kit_add_monitors(struct coordinator_kit *k, int n, json_t *options)
{
	json_t *list = json_array();
	struct problems p = {0};
	struct plan *plan;

	for (int i = 0; i < n; i++) {
		json_t *m = json_deep_copy(options);
		json_object_set_new(m, "name", json_sprintf("monitor %d", i));
		json_object_set_new(m, "tcp", json_sprintf("host-%d.example.com:443", i));
		json_array_append_new(list, m);
	}
	ensure(registry_plan(k->c.registry, list, NULL, "", &plan, &p) == 0);
	ensure(registry_commit(k->c.registry, plan, kit_done, k) == 0);
	json_decref(list);
	json_decref(options);
	loop_run(k->c.loop);
}

/* Lets each voter of W count as one that has reached the target before. */
static inline void kit_prove_voters(struct watch *w)
{
	for (int i = 0; i < w->n_voters; i++)
		proof_set(w, i, PROOF_REACHED);
	proof_apply(w);
}

/* What probe-PROBE says about MONITOR in ROUND (0: scheduled), just now. */
static inline void kit_report(struct coordinator_kit *k, int probe, const struct monitor *monitor,
	int64_t round, enum verdict verdict)
{
	struct result r = {.monitor = monitor->id,
		.monitor_revision = monitor->revision,
		.round = round,
		.verdict = verdict,
		.reason = verdict == VERDICT_DOWN ? REASON_TCP_REFUSED : REASON_OK,
		.duration_ms = 1};
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", probe);
	(void)verdicts_handle_result(k->c.verdicts, registry_probe(k->c.registry, name), &r,
		"{\"address\":\"192.0.2.1:443\",\"duration_ms\":1,\"detail\":"
		"\"connection refused by 192.0.2.1:443\"}");
}

#endif
