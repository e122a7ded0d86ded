// SPDX-License-Identifier: MIT
/*
 * The lock protects `news`, `members`, `heir`, `settings`, `profiles` and `stopping`. What is atomic is read by both threads. All else belongs to the thread of the beats, or, from
 * `told` on, to the loop.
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

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TURN_MS     250  /* the loop says that it turns more often than there are beats */
#define MOMENT_MS   300  /* enough for a turn */
#define END_MS      1500 /* the thread gets so long for its last call */
#define FILES_BEATS 4    /* the files are looked at with each fourth beat */

/* What the thread tells the loop. */
struct news {
	/* where the coordinator that works is reached; "": this one works, or nobody */
	char address[RUNS_ADDRESS_SIZE];
	char trouble[WHY_SIZE]; /* why there is no answer; "": there is one */
	int door_keys;          /* how often they have come from the database */
};

struct cluster {
	struct store_place place; /* with copies of its texts */
	char *address;
	struct lease lease;
	struct runs *runs;
	struct runs_answer answer;
	struct shared_files files;
	int door_keys, beats;
	int64_t answered_after_ms; /* how long the database took for the last beat */
	char *folder, secret[RUNS_SECRET_SIZE];
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t stop;
	bool stopping;
	bool soon; /* the next beat follows at once, since it shows the success of a move */
	struct news news;
	struct members members;
	/* the coordinator that would get the work; "": there is none */
	char heir[RUNS_ADDRESS_SIZE];
	char *settings, *profiles; /* JSON texts, see profiles.h; the latter may be NULL */
	atomic_bool works;
	atomic_int others;
	atomic_llong valid_until_ms, answered_at_ms, keys_stored_at_ms;
	atomic_llong turned_at_ms; /* the loop's last turn; 0: nobody watches it */
	/* the loop's */
	struct timer turn;
	struct news told;
	bool told_works;
	struct loop_waker *waker;
	void (*changed)(void *arg);
	void *arg;
};

/* ---- in the loop */

static void tell(void *cluster)
{
	struct cluster *m = cluster;
	bool works = atomic_load(&m->works), moved;
	struct news news;

	pthread_mutex_lock(&m->lock);
	news = m->news;
	pthread_mutex_unlock(&m->lock);
	moved = strcmp(news.address, m->told.address) != 0 || works != m->told_works ||
		news.door_keys != m->told.door_keys;
	if (works && !m->told_works)
		log_info("cluster.takes_over others=%d", cluster_others(m));
	else if (strcmp(news.address, m->told.address) != 0 && news.address[0])
		log_info("cluster.stands_by working=%s", log_quote(news.address));
	if (news.trouble[0] && !m->told.trouble[0])
		log_warning("cluster.no_answer error=%s", log_quote(news.trouble));
	else if (!news.trouble[0] && m->told.trouble[0])
		log_info("cluster.answered");
	m->told = news;
	m->told_works = works;
	if (moved && m->changed)
		m->changed(m->arg);
}

/* ---- in the thread of the beats */

static void set_news(struct cluster *m, const struct news *news)
{
	pthread_mutex_lock(&m->lock);
	bool same = strcmp(news->address, m->news.address) == 0 &&
		    news->door_keys == m->news.door_keys &&
		    !news->trouble[0] == !m->news.trouble[0];
	m->news = *news;
	pthread_mutex_unlock(&m->lock);
	if (!same)
		loop_waker_wake(m->waker);
}

static bool is_mine(const struct cluster *m, const struct id *boot)
{
	return id_equal(boot, &m->lease.boot);
}

/* The run BOOT among those that have answered; -1: it is not there. */
static int place_of(const struct runs_answer *answer, const struct id *boot)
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

	members_take(&members, &m->answer, &m->lease, now_ms);
	if (lease_hand_over(&m->lease, &m->answer.table, now_ms, &moves))
		heir = m->answer.facts[place_of(&m->answer, &moves.to)].address;
	pthread_mutex_lock(&m->lock);
	m->members = members;
	snprintf(m->heir, sizeof(m->heir), "%s", heir);
	pthread_mutex_unlock(&m->lock);
}

/* Who works: the owner of the first slot, since all of them are with one coordinator. */
static void tell_answer(struct cluster *m)
{
	const struct lease_table *t = &m->answer.table;
	struct news news = {.door_keys = m->door_keys};
	int owner = place_of(&m->answer, &t->slot[0].owner);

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
	if (m->answered_after_ms > lease_rules_standard.timely_beat_ms)
		snprintf(words, RUNS_OBSTACLE_SIZE,
			"the database responds to it only after %" PRId64 " ms",
			m->answered_after_ms);
	else if (!shared_files_are_there(&m->files))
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

/* The row of this run is gone. */
static void begin_anew(struct cluster *m)
{
	if (atomic_load(&m->works))
		postgres_end_replaced();
	runs_leave(m->runs);
	m->runs = NULL;
}

/* The next answer says whether this run works now. */
static void carry_out(struct cluster *m)
{
	struct lease_moves moves;
	char why[WHY_SIZE];

	if (lease_decide(&m->lease, &m->answer.table, clock_boot_ms(), &moves) &&
		runs_move(m->runs, &moves, why) == 0 && moves.n_slots > 0)
		m->soon = true;
}

/* Whoever takes over looks at the database once more before it is the one whose files count. */
static void follow_files(struct cluster *m, bool works)
{
	int64_t now_ms = clock_now_ms();

	if (!works)
		m->door_keys += shared_files_take(&m->files, m->runs);
	else if (shared_files_give(&m->files, m->runs))
		atomic_store(&m->keys_stored_at_ms, now_ms);
}

/* If this run has worked and is not the owner, a failover of the database has forgotten that it took over. */
static void follow_owner(struct cluster *m, bool owner)
{
	bool works = atomic_load(&m->works);

	if (works && !owner)
		postgres_end_replaced();
	/* The door of a new installation makes its keys after the takeover. Without them a successor would lock the probes out. */
	if (works != owner || m->beats++ % FILES_BEATS == 0 ||
		(works && atomic_load(&m->keys_stored_at_ms) == 0))
		follow_files(m, works);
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

	if ((!m->runs && join(m, news.trouble) == -1) ||
		runs_beat(m->runs, lease_may_increment(&m->lease), obstacle(m, words), &m->answer,
			news.trouble) == -1) {
		lease_forget_observations(&m->lease);
		set_news(m, &news);
		return;
	}
	now_ms = clock_boot_ms();
	m->answered_after_ms = now_ms - sent_ms;
	if (!lease_record_beat(&m->lease, &m->answer.table, sent_ms, now_ms)) {
		begin_anew(m);
		return;
	}
	atomic_store(&m->valid_until_ms, m->lease.valid_until_ms);
	atomic_store(&m->answered_at_ms, sent_ms);
	follow_owner(m, is_mine(m, &m->answer.table.slot[0].owner));
	tell_answer(m);
	carry_out(m);
	/* Warnings must not delay a takeover, nor the beats of a slow database. */
	if (!m->soon && m->beats % FILES_BEATS == 0 &&
		clock_boot_ms() - sent_ms < lease_rules_standard.beat_ms)
		exchange_profiles(m);
}

/* Before the loop is watched, it counts as one that turns. */
static bool sees_loop(struct cluster *m)
{
	int64_t turned_at_ms = atomic_load(&m->turned_at_ms), now_ms = clock_boot_ms();

	return lease_check_main_loop(&m->lease, turned_at_ms ? turned_at_ms : now_ms, now_ms);
}

/*
 * The loop decides nothing any more, and will not end this program either. Its sockets have to close, too, or else probes would wait for
 * answers here.
 */
static void end_if_hung(struct cluster *m)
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
		m->soon = false;
		pthread_mutex_unlock(&m->lock);
		if (sees_loop(m)) {
			end_if_hung(m);
			beat(m);
		} else {
			next_at_ms = clock_now_ms() + MOMENT_MS;
		}
		pthread_mutex_lock(&m->lock);
		if (m->soon)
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
	m->waker = loop_waker_new(setup->loop, tell, m);
	pthread_mutex_init(&m->lock, NULL);
	store_cond_init(&m->stop);
	cluster_set_settings(m, setup->conf);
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

static void turn_cb(void *cluster)
{
	struct cluster *m = cluster;

	atomic_store(&m->turned_at_ms, clock_boot_ms());
	timer_set(&m->turn, TURN_MS);
}

void cluster_watch_loop(struct cluster *m, struct loop *loop)
{
	timer_init(&m->turn, loop, turn_cb, m);
	timer_set(&m->turn, 0);
}

void cluster_unwatch_loop(struct cluster *m)
{
	timer_clear(&m->turn);
	atomic_store(&m->turned_at_ms, 0);
}

void cluster_forget(struct cluster *m)
{
	m->changed = NULL;
}

/* Whether the thread has ended. One that waits for a database that does not answer is left alone with M: the program is about to end. */
static bool end_thread(struct cluster *m)
{
	int64_t until_ms = clock_now_ms() + END_MS;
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
			log_quote(m->answer.facts[place_of(&m->answer, &moves.to)].address));
	else
		log_warning("cluster.not_handed_over error=%s", log_quote_long(why));
	cluster_free(m);
}

/* ---- for others */

bool cluster_works(const struct cluster *m)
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
	return !m->told.trouble[0];
}

int64_t cluster_answered_at_ms(const struct cluster *m)
{
	return atomic_load(&m->answered_at_ms);
}

const char *cluster_working_address(const struct cluster *m)
{
	return m->told.address;
}

int cluster_door_keys(const struct cluster *m)
{
	return m->told.door_keys;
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

void cluster_set_settings(struct cluster *m, const struct coordinator_conf *conf)
{
	json_t *digests = settings_digests(conf);
	char *text = dump_json(digests, JSON_COMPACT);

	pthread_mutex_lock(&m->lock);
	mem_set(&m->settings, text);
	pthread_mutex_unlock(&m->lock);
	free(text);
	json_decref(digests);
}

json_t *cluster_warnings(struct cluster *m, const struct coordinator_conf *conf)
{
	if (!m)
		return json_array();
	pthread_mutex_lock(&m->lock);
	const struct members members = m->members;
	json_t *profiles = m->profiles ? json_loads(m->profiles, 0, NULL) : NULL;
	pthread_mutex_unlock(&m->lock);
	json_t *list = failover_warnings_find(conf, &members, profiles);

	json_decref(profiles);
	return list;
}

/* Writes why none of the others can take over. */
static void say_obstacles(const struct members *members, char why[CLUSTER_WHY_SIZE])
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

bool cluster_heir(struct cluster *m, char address[RUNS_ADDRESS_SIZE], char why[CLUSTER_WHY_SIZE])
{
	pthread_mutex_lock(&m->lock);
	memcpy(address, m->heir, RUNS_ADDRESS_SIZE);
	if (!address[0])
		say_obstacles(&m->members, why);
	pthread_mutex_unlock(&m->lock);
	return address[0] != '\0';
}
