// SPDX-License-Identifier: MIT
/*
 * A problem is a difference between the record and the files of this start. The record then stays
 * as it is, so the problem survives restarts. It ends when the files are repaired, or when the
 * operator accepts them by deleting the record. A problem with the door's key also ends when a
 * probe connects.
 */
#include "coordinator/installation/installation.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/coordinator.h"
#include "coordinator/door/door.h"
#include "coordinator/installation/identity.h"
#include "coordinator/registry/registry.h"
#include "proto/base/thread_task.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/log_long.h"
#include "proto/base/loop.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/tick.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

/* A period in which nothing has changed does not touch the disk, unless there is a problem. */
#define PERIOD_MS 1000
/* The probes get this long to connect before the channels are notified of the door's key. */
#define RECONNECT_MS 20000

static struct {
	struct coordinator *c;
	struct timer timer;
	char *id, *path, *problem;
	bool announced;   /* the channels know the problem */
	bool doubts_door; /* the problem is about the door's key */
	int64_t started_at_ms;
	json_t *record; /* as on the disk; NULL: there is none */
	/* A thread does the periodic work on the disk, because a disk that hangs must not stop the
	 * loop. It sets `error`. */
	struct thread_task *work;
	int error;
} watch;

const char *installation_id(void)
{
	return watch.id;
}

const char *installation_problem(void)
{
	return watch.problem;
}

bool installation_is_empty(void)
{
	return watch.c && registry_count_monitors(watch.c->registry) == 0 &&
	       !registry_next_probe(watch.c->registry, NULL);
}

static void announce(void)
{
	watch.announced = watch.problem != NULL;
	if (watch.problem)
		log_error("installation.file_lost error=%s", log_quote_long(watch.problem));
	alerts_publish_coordinator_event(watch.c->alerts,
		watch.problem ? EVENT_DEGRADED : EVENT_RECOVERED,
		json_pack("{s:s, s:s?}", "store", INSTALLATION_PART, "detail", watch.problem));
}

/* Whether probes have confirmed a next key, and none of them one of PINS. */
static bool probes_know_other_keys(char *const pins[DOOR_PINS])
{
	bool found = false;

	for (const struct probe *p = NULL; (p = registry_next_probe(watch.c->registry, p));) {
		if (text_same(p->known_pin, pins[0]) || text_same(p->known_pin, pins[1]))
			return false;
		found = found || p->known_pin;
	}
	return found;
}

/* Coordinators that share a database take the door's keys from there, so their records may be
 * behind. */
static const char *door_problem(void)
{
	const char *pin = value_text(watch.record, "pin", NULL),
		   *next = value_text(watch.record, "next_pin", NULL);
	char *pins[DOOR_PINS];

	if (watch.c->cluster || door_pins(watch.c->door, pins) < 2)
		return NULL;
	if (!pin && identity_has(watch.record, "adopted") && probes_know_other_keys(pins))
		return "door.key is not the key that the probes trust: copy door.key and door.next.key "
		       "from the coordinator that was active last and restart; or, if this host has missed "
		       "only one rotation, rename door.next.key to door.key and restart; or let the probes "
		       "join again";
	if (pin && !text_same(pins[0], pin) && !text_same(pins[0], next))
		return "door.key was lost or replaced, so the probes do not trust this coordinator: restore "
		       "door.key and door.next.key from a backup and restart, or let the probes join again";
	if (next && text_same(pins[0], pin) && !text_same(pins[1], next))
		log_warning(
			"installation.next_key_changed hint=\"door.next.key was lost or replaced, and the "
			"probes learn the new one; restore it from a backup, or wait with a rotation until "
			"'quorate door show' lists no probe that lacks it\"");
	return NULL;
}

static const char *store_problem(void)
{
	if (identity_has(watch.record, "on_postgresql") &&
		identity_sqlite_directory(&watch.c->conf))
		return "this installation last ran on PostgreSQL, but now uses state.db, which lacks all "
		       "changes since the move: correct the key store and restart, or copy the data back "
		       "(quorate-coordinator import)";
	return NULL;
}

static const char *results_problem(void)
{
	if (identity_has(watch.record, "results_lost"))
		return "results.db was missing or empty, so earlier results and their history are lost: "
		       "restore a backup to get the history back";
	return NULL;
}

/* TEXT is NULL if there is no problem any more. */
static void set_problem(const char *text, bool is_about_door)
{
	if (watch.announced) {
		mem_set(&watch.problem, NULL);
		announce();
	}
	free(watch.problem);
	watch.problem =
		text ? mem_printf("%s; to clear this warning, delete %s", text, watch.path) : NULL;
	watch.doubts_door = is_about_door;
	if (text && !is_about_door)
		announce();
}

static void find_problem(void)
{
	const char *store = store_problem(), *door = store ? NULL : door_problem();

	set_problem(store ? store : door ? door : results_problem(), door != NULL);
}

/* The record misses the rotations of a version that does not know it. A probe that connects is
 * better evidence. */
static void review_door(void)
{
	struct door_counts counts;

	door_counts(watch.c->door, &counts);
	if (counts.links > 0)
		set_problem(results_problem(), false);
	else if (!watch.announced && clock_now_ms() - watch.started_at_ms >= RECONNECT_MS)
		announce();
}

/* Returns whether the record has to be written. */
static bool update_record(void)
{
	char *pins[DOOR_PINS];

	if (!watch.id || watch.problem || (!watch.record && installation_is_empty()))
		return false;
	json_t *record = watch.record ? json_copy(watch.record) : json_object();

	json_object_set_new(record, "id", json_string(watch.id));
	json_object_del(record, "adopted");
	if (!identity_sqlite_directory(&watch.c->conf))
		json_object_set_new(record, "on_postgresql", json_true());
	if (door_pins(watch.c->door, pins) >= 2) {
		json_object_set_new(record, "pin", json_string(pins[0]));
		json_object_set_new(record, "next_pin", json_string(pins[1]));
	}
	bool changed = !json_equal(record, watch.record);

	json_decref(watch.record);
	watch.record = record;
	return changed;
}

static void use_disk(void *arg UNUSED)
{
	if (watch.problem)
		watch.error = access(watch.path, F_OK) == 0 ? 0 : errno;
	else
		watch.error = identity_write(watch.path, watch.record);
}

static void used_disk_cb(void *arg UNUSED)
{
	watch.work = NULL;
	tick_set(&watch.timer, PERIOD_MS);
	if (!watch.problem) {
		identity_log(watch.path, watch.error);
	} else if (watch.error == ENOENT) {
		json_decref(watch.record);
		watch.record = NULL;
		set_problem(NULL, false);
	}
}

static void tick_cb(void *arg UNUSED)
{
	if (watch.doubts_door)
		review_door();
	if (watch.problem || update_record())
		watch.work = thread_task_start(watch.c->loop, use_disk, used_disk_cb, NULL);
	else
		tick_set(&watch.timer, PERIOD_MS);
}

void installation_watch_start(struct coordinator *c)
{
	watch.c = c;
	watch.id = identity_present_id(&c->conf);
	watch.path = identity_path(&c->conf);
	watch.record = watch.id ? identity_read(&c->conf) : NULL;
	watch.started_at_ms = clock_now_ms();
	watch.announced = false;
	find_problem();
	timer_init(&watch.timer, c->loop, tick_cb, NULL);
	tick_cb(NULL);
}

void installation_watch_stop(void)
{
	if (!watch.c)
		return;
	if (watch.work)
		thread_task_join(watch.work);
	if (watch.work && !watch.problem)
		identity_log(watch.path, watch.error);
	watch.work = NULL;
	if (update_record())
		identity_log(watch.path, identity_write(watch.path, watch.record));
	timer_clear(&watch.timer);
	watch.c = NULL;
	json_decref(watch.record);
	watch.record = NULL;
	mem_set(&watch.id, NULL);
	mem_set(&watch.path, NULL);
	mem_set(&watch.problem, NULL);
}
