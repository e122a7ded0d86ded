// SPDX-License-Identifier: MIT
/*
 * The lock protects `news`, `members`, `heir`, `settings`, `profiles` and `stopping`. Both
 * threads read the atomic members. The rest belongs to the beat thread, or, from `turn` on, to
 * the loop.
 */
#include "coordinator/cluster/cluster.h"

#include "coordinator/cluster/failover_warnings.h"
#include "coordinator/cluster/profiles.h"
#include "coordinator/cluster/settings.h"
#include "coordinator/cluster/shared_files.h"
#include "coordinator/store/postgres/postgres.h"
#include "coordinator/store/postgres/runs.h"
#include "coordinator/store/writer.h"

#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/log_long.h"
#include "proto/base/mem.h"
#include "proto/reload_state.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LOOP_REPORT_MS  250  /* the loop reports that it is alive more often than beats are sent */
#define LOOP_WAIT_MS    300  /* enough for the loop to report once */
#define JOIN_TIMEOUT_MS 1500 /* how long the thread may take to finish at shutdown */
#define FILES_BEATS     4    /* the shared files are synchronized at every fourth beat */

/* The state that the beat thread reports to the loop. */
struct news {
	/* the address of the active coordinator; "": it is this one, or there is none */
	char address[RUNS_ADDRESS_SIZE];
	char error[WHY_SIZE]; /* why the database does not respond; "": it does */
	int door_keys;        /* how often they were loaded from the database */
};

struct cluster {
	struct store_place place; /* with copies of its texts */
	char *address;
	struct lease lease;
	struct runs *runs;
	struct runs_response answer;
	struct shared_files files;
	int door_keys, beats;
	int64_t beat_latency_ms; /* how long the database took for the last beat */
	char *folder, secret[RUNS_SECRET_SIZE];
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t stop;
	bool stopping;
	bool beat_at_once; /* send the next beat at once, to confirm a change of the slots' owner */
	struct news news;
	struct members members;
	/* the coordinator that would take over; "": there is none */
	char heir[RUNS_ADDRESS_SIZE];
	char *settings, *profiles; /* JSON texts, see profiles.h; the latter may be NULL */
	atomic_bool works;
	atomic_int others;
	atomic_llong valid_until_ms, answered_at_ms, keys_stored_at_ms;
	atomic_llong loop_alive_at_ms; /* when the loop last reported; 0: it is not watched */
	/* owned by the loop */
	struct timer turn;
	struct news applied;
	bool applied_active;
	struct loop_waker *waker;
	void (*changed)(void *arg);
	void *arg;
};

/* ---- in the loop */

static void apply_news_cb(void *cluster)
{
	struct cluster *m = cluster;
	bool works = atomic_load(&m->works), moved;
	struct news news;

	pthread_mutex_lock(&m->lock);
	news = m->news;
	pthread_mutex_unlock(&m->lock);
	moved = strcmp(news.address, m->applied.address) != 0 || works != m->applied_active ||
		news.door_keys != m->applied.door_keys;
	if (works && !m->applied_active)
		log_info("cluster.takes_over others=%d", cluster_others(m));
	else if (strcmp(news.address, m->applied.address) != 0 && news.address[0])
		log_info("cluster.stands_by working=%s", log_quote(news.address));
	if (news.error[0] && !m->applied.error[0])
		log_warning("cluster.no_answer error=%s", log_quote(news.error));
	else if (!news.error[0] && m->applied.error[0])
		log_info("cluster.answered");
	m->applied = news;
	m->applied_active = works;
	if (moved && m->changed)
		m->changed(m->arg);
}

/* ---- in the beat thread */

static void set_news(struct cluster *m, const struct news *news)
{
	pthread_mutex_lock(&m->lock);
	bool same = strcmp(news->address, m->news.address) == 0 &&
		    news->door_keys == m->news.door_keys && !news->error[0] == !m->news.error[0];
	m->news = *news;
	pthread_mutex_unlock(&m->lock);
	if (!same)
		loop_waker_wake(m->waker);
}

static bool is_mine(const struct cluster *m, const struct id *boot)
{
	return id_equal(boot, &m->lease.boot);
}

/* The index of the run BOOT in ANSWER; -1: it is not there. */
static int index_of_run(const struct runs_response *answer, const struct id *boot)
{
	for (int i = 0; i < answer->table.n_runs; i++)
		if (id_equal(&answer->table.run[i].boot, boot))
			return i;
	return -1;
}

static void set_members(struct cluster *m, int64_t now_ms)
{
	struct lease_moves moves;
	struct members members;
	const char *heir = "";

	members_from_response(&members, &m->answer, &m->lease, now_ms);
	if (lease_hand_over(&m->lease, &m->answer.table, now_ms, &moves))
		heir = m->answer.facts[index_of_run(&m->answer, &moves.to)].address;
	pthread_mutex_lock(&m->lock);
	m->members = members;
	snprintf(m->heir, sizeof(m->heir), "%s", heir);
	pthread_mutex_unlock(&m->lock);
}

/* The active coordinator is the owner of the first slot, since one coordinator owns all slots. */
static void publish_response(struct cluster *m)
{
	const struct lease_table *t = &m->answer.table;
	struct news news = {.door_keys = m->door_keys};
	int owner = index_of_run(&m->answer, &t->slot[0].owner);

	atomic_store(&m->others, t->n_runs - 1);
	if (owner >= 0 && !is_mine(m, &t->slot[0].owner))
		memcpy(news.address, m->answer.facts[owner].address, sizeof(news.address));
	set_members(m, clock_boot_ms());
	set_news(m, &news);
}

/* Why this run could not take over now, in WORDS; NULL: it could. */
static const char *obstacle(const struct cluster *m, char words[RUNS_OBSTACLE_SIZE])
{
	if (atomic_load(&m->works))
		return NULL;
	if (m->beat_latency_ms > lease_rules_standard.timely_beat_ms)
		snprintf(words, RUNS_OBSTACLE_SIZE,
			"the database responds to it only after %" PRId64 " ms",
			m->beat_latency_ms);
	else if (!shared_files_are_loaded(&m->files))
		snprintf(words, RUNS_OBSTACLE_SIZE,
			"it has not received the keys of the door yet, which the active coordinator stores in the database");
	else
		return NULL;
	return words;
}

static int join(struct cluster *m, char why[WHY_SIZE])
{
	if (runs_join(&m->runs, &m->place, m->address, why) == -1) {
		m->runs = NULL;
		return -1;
	}
	lease_init(&m->lease, &lease_rules_standard, &runs_me(m->runs)->boot);
	if (!m->secret[0])
		runs_secret(m->runs, m->secret);
	return 0;
}

/* Handles the removal of this run's row: the active coordinator exits, and a standby rejoins. */
static void handle_eviction(struct cluster *m)
{
	if (atomic_load(&m->works))
		postgres_end_replaced();
	runs_leave(m->runs);
	m->runs = NULL;
}

/* Applies the lease's decision. The response to the next beat shows whether this run has become
 * active. */
static void apply_lease_decision(struct cluster *m)
{
	struct lease_moves moves;
	char why[WHY_SIZE];

	if (lease_decide(&m->lease, &m->answer.table, clock_boot_ms(), &moves) &&
		runs_move(m->runs, &moves, why) == 0 && moves.n_slots > 0)
		m->beat_at_once = true;
}

/* A standby loads the shared files, and the active coordinator stores them. At a takeover they are
 * loaded once more first. */
static void sync_shared_files(struct cluster *m, bool works)
{
	int64_t now_ms = clock_now_ms();

	if (!works)
		m->door_keys += shared_files_download(&m->files, m->runs);
	else if (shared_files_upload(&m->files, m->runs))
		atomic_store(&m->keys_stored_at_ms, now_ms);
}

/* If this run was active and is not the owner, a failover of the database has lost its takeover. */
static void update_role(struct cluster *m, bool owner)
{
	bool works = atomic_load(&m->works);

	if (works && !owner)
		postgres_end_replaced();
	/* The door of a new installation makes its keys after the takeover. Without them a
	 * successor would lock the probes out. */
	if (works != owner || m->beats++ % FILES_BEATS == 0 ||
		(works && atomic_load(&m->keys_stored_at_ms) == 0))
		sync_shared_files(m, works);
	if (works == owner)
		return;
	atomic_store(&m->works, true);
	loop_waker_wake(m->waker);
}

static void exchange_profiles(struct cluster *m)
{
	pthread_mutex_lock(&m->lock);
	char *settings = mem_strdup(m->settings);
	pthread_mutex_unlock(&m->lock);
	char *profiles = profiles_exchange(m->runs, m->address, settings);

	pthread_mutex_lock(&m->lock);
	if (profiles)
		mem_set(&m->profiles, profiles);
	pthread_mutex_unlock(&m->lock);
	free(profiles);
	free(settings);
}

static void beat(struct cluster *m)
{
	int64_t sent_ms = clock_boot_ms(), now_ms;
	struct news news = {.door_keys = m->door_keys};
	char words[RUNS_OBSTACLE_SIZE];

	if ((!m->runs && join(m, news.error) == -1) ||
		runs_beat(m->runs, lease_may_increment(&m->lease), obstacle(m, words), &m->answer,
			news.error) == -1) {
		lease_forget_observations(&m->lease);
		/* The active coordinator goes on without the database, and needs its requests. */
		memcpy(news.address, m->news.address, sizeof(news.address));
		set_news(m, &news);
		return;
	}
	now_ms = clock_boot_ms();
	m->beat_latency_ms = now_ms - sent_ms;
	if (!lease_record_beat(&m->lease, &m->answer.table, sent_ms, now_ms)) {
		handle_eviction(m);
		return;
	}
	atomic_store(&m->valid_until_ms, m->lease.valid_until_ms);
	atomic_store(&m->answered_at_ms, sent_ms);
	update_role(m, is_mine(m, &m->answer.table.slot[0].owner));
	publish_response(m);
	apply_lease_decision(m);
	/* Warnings must not delay a takeover, nor the beats of a slow database. */
	if (!m->beat_at_once && m->beats % FILES_BEATS == 0 &&
		clock_boot_ms() - sent_ms < lease_rules_standard.beat_ms)
		exchange_profiles(m);
}

/* Until the loop is watched, it counts as responsive. */
static bool is_loop_responsive(struct cluster *m)
{
	int64_t loop_alive_at_ms = atomic_load(&m->loop_alive_at_ms), now_ms = clock_boot_ms();

	return lease_check_main_loop(
		&m->lease, loop_alive_at_ms ? loop_alive_at_ms : now_ms, now_ms);
}

/*
 * A hung loop makes no decisions, and cannot end the process. The process exits so that its
 * sockets close, too; otherwise probes would wait for responses here.
 */
static void exit_if_hung(struct cluster *m)
{
	if (!lease_is_loop_hung(&m->lease) || !m->runs || atomic_load(&m->others) == 0 ||
		!cluster_may_act(m))
		return;
	atomic_store(&m->valid_until_ms, INT64_MIN / 2);
	log_error(
		"cluster.hangs error=\"the main thread of this program is frozen; it exits, and another coordinator takes over\"");
	runs_leave(m->runs);
	_exit(1);
}

static void *run(void *cluster)
{
	struct cluster *m = cluster;

	pthread_mutex_lock(&m->lock);
	while (!m->stopping) {
		int64_t next_at_ms = clock_now_ms() + lease_rules_standard.beat_ms;
		m->beat_at_once = false;
		pthread_mutex_unlock(&m->lock);
		if (is_loop_responsive(m)) {
			exit_if_hung(m);
			beat(m);
		} else {
			next_at_ms = clock_now_ms() + LOOP_WAIT_MS;
		}
		pthread_mutex_lock(&m->lock);
		if (m->beat_at_once)
			continue;
		while (!m->stopping && clock_now_ms() < next_at_ms)
			store_cond_wait_until(&m->stop, &m->lock, next_at_ms);
	}
	pthread_mutex_unlock(&m->lock);
	return NULL;
}

/* ---- start and end */

static void copy_place(struct store_place *to, const struct store_place *from)
{
	const char *location = from->location;
	const char *const prefix = "postgresql:";

	if (strncmp(location, prefix, strlen(prefix)) == 0)
		location += strlen(prefix);
	*to = (struct store_place){.location = mem_strdup(location),
		.password_file = mem_strdup(from->password_file),
		.key_file = mem_strdup(from->key_file)};
}

static void cluster_free(struct cluster *m)
{
	if (m->runs)
		runs_leave(m->runs);
	loop_waker_free(m->waker);
	pthread_cond_destroy(&m->stop);
	pthread_mutex_destroy(&m->lock);
	free((char *)(uintptr_t)m->place.location);
	free((char *)(uintptr_t)m->place.password_file);
	free((char *)(uintptr_t)m->place.key_file);
	shared_files_clear(&m->files);
	explicit_bzero(m->secret, sizeof(m->secret));
	free(m->settings);
	free(m->profiles);
	free(m->address);
	free(m->folder);
	free(m);
}

int cluster_start(struct cluster **out, const struct cluster_setup *setup)
{
	struct cluster *m = mem_alloc(sizeof(*m));
	char why[WHY_SIZE] = "";

	copy_place(&m->place, setup->place);
	m->address = mem_strdup(setup->address);
	m->files.folder = m->folder = mem_strdup(setup->folder);
	m->changed = setup->changed;
	m->arg = setup->arg;
	m->waker = loop_waker_new(setup->loop, apply_news_cb, m);
	pthread_mutex_init(&m->lock, NULL);
	store_cond_init(&m->stop);
	cluster_set_settings(m, setup->conf, setup->reload_refused);
	if (join(m, why) == -1) {
		log_error("cluster.join store=%s error=%s", log_quote(setup->place->location),
			log_quote_long(why));
		cluster_free(m);
		return -1;
	}
	store_thread_start(&m->thread, run, m);
	*out = m;
	return 0;
}

static void loop_alive_cb(void *cluster)
{
	struct cluster *m = cluster;

	atomic_store(&m->loop_alive_at_ms, clock_boot_ms());
	timer_set(&m->turn, LOOP_REPORT_MS);
}

void cluster_watch_loop(struct cluster *m, struct loop *loop)
{
	timer_init(&m->turn, loop, loop_alive_cb, m);
	timer_set(&m->turn, 0);
}

void cluster_unwatch_loop(struct cluster *m)
{
	timer_clear(&m->turn);
	atomic_store(&m->loop_alive_at_ms, 0);
}

void cluster_forget(struct cluster *m)
{
	m->changed = NULL;
}

/* Returns whether the thread has ended. If it is blocked on the database, it is detached and keeps
 * M, since the process is about to exit. */
static bool end_thread(struct cluster *m)
{
	int64_t until_ms = clock_now_ms() + JOIN_TIMEOUT_MS;
	const struct timespec until = {until_ms / 1000, until_ms % 1000 * 1000000};

	pthread_mutex_lock(&m->lock);
	m->stopping = true;
	pthread_cond_signal(&m->stop);
	pthread_mutex_unlock(&m->lock);
	if (pthread_clockjoin_np(m->thread, NULL, CLOCK_MONOTONIC, &until) == 0)
		return true;
	log_warning(
		"cluster.left error=\"the database does not respond, so others notice only after some seconds that "
		"this coordinator has stopped\"");
	pthread_detach(m->thread);
	return false;
}

void cluster_stop(struct cluster *m)
{
	if (m && end_thread(m))
		cluster_free(m);
}

void cluster_hand_over(struct cluster *m)
{
	struct lease_moves moves;
	char why[WHY_SIZE] = "no other coordinator remains";

	if (!end_thread(m))
		return;
	if (m->runs && lease_hand_over(&m->lease, &m->answer.table, clock_boot_ms(), &moves) &&
		runs_move(m->runs, &moves, why) == 0)
		log_info("cluster.handed_over to=%s",
			log_quote(m->answer.facts[index_of_run(&m->answer, &moves.to)].address));
	else
		log_warning("cluster.not_handed_over error=%s", log_quote_long(why));
	cluster_free(m);
}

/* ---- accessors */

bool cluster_is_active(const struct cluster *m)
{
	return atomic_load(&m->works);
}

const struct store_run *cluster_run(const struct cluster *m)
{
	return runs_me(m->runs);
}

bool cluster_may_act(const struct cluster *m)
{
	return clock_boot_ms() < atomic_load(&m->valid_until_ms);
}

bool cluster_has_database(const struct cluster *m)
{
	return !m->applied.error[0];
}

int64_t cluster_acknowledged_at_ms(const struct cluster *m)
{
	return atomic_load(&m->answered_at_ms);
}

const char *cluster_active_address(const struct cluster *m)
{
	return m->applied.address;
}

int cluster_door_keys(const struct cluster *m)
{
	return m->applied.door_keys;
}

int64_t cluster_keys_stored_at_ms(const struct cluster *m)
{
	return atomic_load(&m->keys_stored_at_ms);
}

const char *cluster_secret(const struct cluster *m)
{
	return m->secret;
}

int cluster_others(const struct cluster *m)
{
	return atomic_load(&m->others);
}

void cluster_members(struct cluster *m, struct members *out)
{
	pthread_mutex_lock(&m->lock);
	*out = m->members;
	pthread_mutex_unlock(&m->lock);
}

void cluster_set_settings(
	struct cluster *m, const struct coordinator_conf *conf, bool reload_refused)
{
	const struct reload_state reload = {reload_refused, conf->needs_restart};
	json_t *own = json_pack("{s:o, s:o?}", "settings", settings_digests(conf), "reload",
		reload_state_json(&reload));
	char *text = dump_json(own, JSON_COMPACT);

	pthread_mutex_lock(&m->lock);
	mem_set(&m->settings, text);
	pthread_mutex_unlock(&m->lock);
	free(text);
	json_decref(own);
}

/* Returns the profiles, or NULL, and the MEMBERS of the same moment. */
static json_t *load_profiles(struct cluster *m, struct members *members)
{
	pthread_mutex_lock(&m->lock);
	*members = m->members;
	json_t *profiles = m->profiles ? json_loads(m->profiles, 0, NULL) : NULL;
	pthread_mutex_unlock(&m->lock);
	return profiles;
}

json_t *cluster_standby_reloads(struct cluster *m)
{
	struct members members = {0};
	json_t *profiles = m ? load_profiles(m, &members) : NULL, *out = json_object();

	for (int i = 0; i < members.n; i++) {
		const char *address = members.one[i].run.address;
		json_t *reload = json_object_get(json_object_get(profiles, address), "reload");

		if (!members.one[i].works && json_is_object(reload))
			json_object_set(out, address, reload);
	}
	json_decref(profiles);
	return out;
}

json_t *cluster_warnings(struct cluster *m, const struct coordinator_conf *conf)
{
	if (!m)
		return json_array();
	struct members members;
	json_t *profiles = load_profiles(m, &members);
	json_t *list = failover_warnings_find(conf, &members, profiles);

	json_decref(profiles);
	return list;
}

/* Writes why none of the others can take over. */
static void format_obstacles(const struct members *members, char why[CLUSTER_WHY_SIZE])
{
	size_t n = (size_t)snprintf(why, CLUSTER_WHY_SIZE, "there is no standby");

	for (int i = 0; i < members->n && n < CLUSTER_WHY_SIZE; i++) {
		const struct member_facts *one = &members->one[i];
		const char *obstacle = one->silent_ms ? "it does not respond" : one->run.obstacle;
		if (!one->works && obstacle[0])
			n += (size_t)snprintf(why + n, CLUSTER_WHY_SIZE - n,
				" that could take over; %.120s: %s", one->run.address, obstacle);
	}
}

bool cluster_successor(
	struct cluster *m, char address[RUNS_ADDRESS_SIZE], char why[CLUSTER_WHY_SIZE])
{
	pthread_mutex_lock(&m->lock);
	memcpy(address, m->heir, RUNS_ADDRESS_SIZE);
	if (!address[0])
		format_obstacles(&m->members, why);
	pthread_mutex_unlock(&m->lock);
	return address[0] != '\0';
}
