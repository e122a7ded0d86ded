// SPDX-License-Identifier: MIT
/* Polls once a second for the two files that `join` writes, of which the token is the last. A
 * join string in a file is passed to `quorate-probe join`, which runs as a separate process, so
 * that a slow coordinator delays neither signals nor the watchdog. */
#include "probe/wait_for_join.h"

#include "probe/conf/join_state.h"
#include "probe/conf/token.h"
#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/log_switch.h"
#include "proto/base/loop.h"
#include "proto/base/service.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define POLL_MS      1000
#define PAUSE_MIN_MS 2000 /* after the first attempt that failed; it doubles each time */
#define PAUSE_MAX_MS 60000

struct waiting {
	const char *path;
	const char *join_file; /* NULL: somebody runs `join` */
	pid_t join;            /* the running attempt; 0: none */
	int64_t pause_ms, again_at_ms;
	struct probe_conf *conf;
	struct stat seen, read; /* the file at the last poll, and when it was last read */
	bool refused;           /* it had errors then */
	struct loop *loop;
	struct timer poll_timer;
	struct service service;
	struct loop_signal on_term, on_int, on_hup;
	struct log_switch log_switch;
	int status;
};

bool wait_for_join_is_over(const struct probe_conf *conf)
{
	struct join_state joined;
	char why[TOKEN_WHY_SIZE];
	if (access(conf->token_file, F_OK) == -1)
		return false;
	if (conf->name)
		return true;
	int found = join_state_read(conf->state_dir, &joined, why);
	if (found == 0)
		schema_clear(&join_state_schema, &joined);
	return found != JOINED_ABSENT; /* a damaged file is reported when the probe starts */
}

/* ---- joining with the string in join_file */

/* A file that cannot be read is not missing: `join` gets it, and says what is wrong with it. */
static bool is_missing(const char *path)
{
	return access(path, F_OK) == -1 && errno == ENOENT;
}

static void start_join(struct waiting *w)
{
	bool has_conf = access(w->path, F_OK) == 0;
	const char *argv[] = {"quorate-probe", "join", "--file", w->join_file,
		has_conf ? "-c" : NULL, w->path, NULL};
	int error = posix_spawn(
		&w->join, "/proc/self/exe", NULL, NULL, (char *const *)(uintptr_t)argv, environ);
	if (error) {
		w->join = 0;
		log_warning("probe.join_failed error=%s", log_quote(strerror(error)));
	}
}

/* Whether an attempt is still running. After one that has failed, the next one has to wait. */
static bool is_joining(struct waiting *w)
{
	int status;
	if (!w->join || waitpid(w->join, &status, WNOHANG) == 0)
		return w->join != 0;
	w->join = 0;
	if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) {
		w->again_at_ms = clock_now_ms() + w->pause_ms;
		log_warning("probe.join_failed file=%s again_in_ms=%" PRId64,
			log_quote(w->join_file), w->pause_ms);
		w->pause_ms = w->pause_ms < PAUSE_MAX_MS / 2 ? 2 * w->pause_ms : PAUSE_MAX_MS;
	}
	return false;
}

static void end_join(struct waiting *w)
{
	if (!w->join)
		return;
	(void)kill(w->join, SIGTERM);
	while (waitpid(w->join, NULL, 0) == -1 && errno == EINTR)
		;
}

/* ---- waiting */

static void read_conf(struct waiting *w)
{
	struct probe_conf fresh;
	w->refused = probe_conf_reload(w->path, true, &fresh) == -1;
	if (w->refused)
		return;
	schema_clear(&probe_conf_schema, w->conf);
	*w->conf = fresh;
	log_set_level((enum log_level)fresh.log_level);
}

/*
 * The file is usually edited between installation and `join`, and says where the token will be.
 * Returns false if it has changed since the last poll, because an editor may still be writing it.
 */
static bool follow_conf(struct waiting *w)
{
	struct stat now;
	if (stat(w->path, &now) == -1)
		return true;
	bool is_settled = file_is_unchanged(&now, &w->seen);
	w->seen = now;
	if (is_settled && !file_is_unchanged(&now, &w->read)) {
		w->read = now;
		read_conf(w);
	}
	return is_settled;
}

static void poll_cb(void *arg)
{
	struct waiting *w = arg;
	bool joining = is_joining(w);
	if (follow_conf(w) && !joining && wait_for_join_is_over(w->conf)) {
		loop_stop(w->loop);
		return;
	}
	if (!joining && w->join_file && clock_now_ms() >= w->again_at_ms &&
		!wait_for_join_is_over(w->conf) && !is_missing(w->join_file))
		start_join(w);
	timer_set(&w->poll_timer, POLL_MS);
}

static void stop_cb(void *arg, int signal)
{
	struct waiting *w = arg;
	log_info("probe.stopping signal=%d", signal);
	w->status = 1;
	loop_stop(w->loop);
}

static void reload_cb(void *arg, int signal)
{
	struct waiting *w = arg;
	(void)signal;
	service_reloading();
	read_conf(w);
	service_reloaded(&w->service);
}

static void status_cb(void *arg, char text[SERVICE_STATUS_SIZE])
{
	(void)arg;
	snprintf(text, SERVICE_STATUS_SIZE,
		"waiting to join: 'quorate-probe join' reads the line that 'quorate probe add' prints");
}

int wait_for_join_run(
	const char *path, const char *join_file, struct probe_conf *conf, bool *is_outdated)
{
	struct waiting w = {.path = path,
		.join_file = join_file,
		.pause_ms = PAUSE_MIN_MS,
		.conf = conf,
		.loop = loop_new()};
	(void)stat(path, &w.seen);
	if (join_file)
		log_info(
			"probe.waiting file=%s detail=\"the line that 'quorate probe add' prints belongs in this file\"",
			log_quote(join_file));
	else
		log_info(
			"probe.waiting token=%s detail=\"'quorate-probe join' reads the line that 'quorate probe add' prints\"",
			log_quote(conf->token_file));
	loop_signal_start(&w.on_term, w.loop, SIGTERM, stop_cb, &w);
	loop_signal_start(&w.on_int, w.loop, SIGINT, stop_cb, &w);
	loop_signal_start(&w.on_hup, w.loop, SIGHUP, reload_cb, &w);
	log_switch_start(&w.log_switch, w.loop, &conf->log_level);
	timer_init(&w.poll_timer, w.loop, poll_cb, &w);
	timer_set(&w.poll_timer, join_file ? 0 : POLL_MS);
	service_start(&w.service, w.loop, status_cb, &w);
	loop_run(w.loop);
	signals_keep();
	end_join(&w);
	service_stop(&w.service);
	timer_clear(&w.poll_timer);
	loop_signal_stop(&w.on_term);
	loop_signal_stop(&w.on_int);
	loop_signal_stop(&w.on_hup);
	log_switch_stop(&w.log_switch);
	loop_free(w.loop);
	*is_outdated = w.refused;
	return w.status;
}
