// SPDX-License-Identifier: MIT
/*
 * Takes over what changes under the running probe: probe.yml at a reload, a new token, and a new
 * permission to ping. The coordinator and `doctor` are told what could not be taken over.
 */
#include "probe/daemon_internal.h"

#include "probe/conf/bounds.h"
#include "probe/conf/enrolment.h"
#include "probe/conf/join_state.h"
#include "probe/conf/reload_file.h"
#include "probe/conf/token.h"
#include "probe/engine/browsers.h"
#include "probe/engine/memory.h"
#include "probe/instance_lock.h"
#include "probe/link/uplinks.h"
#include "probe/programs/programs.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define NOTICE_MS 5000

/* ---- the token */

/* The token in the file if it is valid and not KNOWN, otherwise NULL. The caller frees it. */
static char *read_other_token(const struct daemon *d, const char *known)
{
	char why[TOKEN_WHY_SIZE], *token = NULL;

	if (d->enrolment || token_read(d->conf.token_file, &token, why) == -1)
		return NULL;
	if (!text_same(token, known))
		return token;
	mem_free_secret(token);
	return NULL;
}

static void adopt_token(struct daemon *d)
{
	char *token = read_other_token(d, d->token);

	if (token && instance_lock_acquire(&d->conf, token, 0) == 0) {
		explicit_bzero(d->token, sizeof d->token);
		snprintf(d->token, sizeof d->token, "%s", token);
		log_info("probe.token note=\"the new token is in use\"");
		if (d->uplinks)
			uplinks_retry(d->uplinks);
		agent_retry(d->agent);
	}
	mem_free_secret(token);
}

/* Only the whole configuration says whose token it is, so a new one causes a reload. */
static void notice_token(struct daemon *d)
{
	char *token = read_other_token(d, d->noticed_token ? d->noticed_token : d->token);

	if (!token)
		return;
	mem_free_secret(d->noticed_token);
	d->noticed_token = token;
	if (!text_same(token, d->token))
		daemon_reload(d);
}

/* ---- probe.yml */

/* Anchors replace the test of the line. */
void daemon_set_self_test(struct daemon *d)
{
	anchors_set(d->anchors, &d->conf.anchors);
	connectivity_guard_enable(d->connectivity_guard, !anchors_suffice(d->anchors));
}

static void apply_conf(struct daemon *d)
{
	log_set_level((enum log_level)d->conf.log_level);
	bounds_policy(&d->conf, &d->policy);
	struct engine_limits limits = bounds_limits(&d->conf);
	limits.memory_bytes = memory_for_checks(
		d->memory_limit_bytes, d->schedule ? schedule_count(d->schedule) : 0);
	engine_set_limits(d->engine, &limits);
	resolver_set_servers(engine_resolver(d->engine), &d->conf.name_servers);
	programs_set(d->programs, &d->conf.programs, d->conf.programs_at_once);
	browsers_set(engine_browsers(d->engine), d->conf.browser_socket, d->conf.browsers_at_once);
	if (d->schedule)
		schedule_set_min_interval(d->schedule, d->conf.min_interval_ms);
	daemon_set_self_test(d);
	agent_set_results_max(d->agent, d->conf.results_max);
	agent_set_spool_max(d->agent, d->conf.spool_max_bytes);
}

/* The file may be missing, but not disappear: the defaults would then lift its limits. */
static int read_conf(struct daemon *d, struct probe_conf *out)
{
	char why[TOKEN_WHY_SIZE] = "the file has errors";

	d->has_conf_file |= access(d->conf_path, F_OK) == 0;
	if (probe_conf_reload(d->conf_path, d->enrolment || !d->has_conf_file, out) == 0 &&
		(d->enrolment ? enrolment_complete(d->enrolment, out, why)
			      : join_state_complete(out, why)) == 0)
		return 0;
	log_error("probe.conf note=\"not changed\" error=%s", log_quote(why));
	schema_clear(&probe_conf_schema, out);
	return -1;
}

/* The next hello tells the coordinator what the probe allows now, and what is pending. */
static void announce(struct daemon *d, bool refused)
{
	d->reload.refused = refused;
	reload_file_write(d->conf.state_dir, &d->reload);
	agent_renew(d->agent);
}

void daemon_reload(struct daemon *d)
{
	struct probe_conf wanted;

	if (read_conf(d, &wanted) == -1) {
		if (!d->reload.refused)
			announce(d, true);
		return;
	}
	bool is_same_probe = probe_conf_same_identity(&wanted, &d->conf);

	probe_conf_keep(&wanted, &d->conf, &d->reload.needs_restart);
	schema_clear(&probe_conf_schema, &d->conf);
	d->conf = wanted;
	apply_conf(d);
	if (d->uplinks)
		uplinks_reread_password(d->uplinks);
	if (is_same_probe)
		adopt_token(d);
	(void)engine_retry_ping(d->engine);
	announce(d, false);
	log_info("probe.conf note=\"read again\"");
}

/* ---- without a reload */

void daemon_notice_changes(struct daemon *d)
{
	int64_t now_ms = clock_now_ms();

	if (!d->agent || d->stopping || now_ms < d->notice_at_ms)
		return;
	d->notice_at_ms = now_ms + NOTICE_MS;
	/* A new token revokes the old one, so a probe that is heard has the right one. */
	if (!agent_is_heard(d->agent))
		notice_token(d);
	if (engine_retry_ping(d->engine))
		agent_renew(d->agent);
}
