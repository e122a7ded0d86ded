// SPDX-License-Identifier: MIT
/* Applies the probe's own configuration to checks: the address policy, the limits of the engine,
 * and whether a monitor may be checked at all. */
#ifndef QUORATE_PROBE_BOUNDS_H
#define QUORATE_PROBE_BOUNDS_H

#include "probe/engine/check.h"
#include "probe/conf/conf.h"
#include "proto/capabilities.h"

/* Writes the policy of CONF to OUT. Only the addresses that OUT has learned stay. */
void bounds_policy(const struct probe_conf *conf, struct policy *out);
/* Reads QUORATE_EGRESS, once at the start. Returns 0, or prints an error and returns -1. */
MUST_CHECK int bounds_load_egress(void);
struct engine_limits bounds_limits(const struct probe_conf *conf);
/* The names of the configured proxies. The texts are borrowed, and so is the array NAMES. */
struct strings bounds_proxies(const struct probe_conf *conf, char *names[PROXIES_MAX]);
/* The same for the programs. */
struct strings bounds_programs(const struct probe_conf *conf, char *names[PROGRAMS_MAX]);
/* Returns a runner for the programs of CONF, which is borrowed. They cannot read the files with
 * this probe's secrets. */
struct programs *bounds_open_programs(const struct probe_conf *conf, struct loop *loop);
/* Whether the configuration allows checking M. Nothing that a coordinator sends can change the
 * result. Whether the machine can check M is found out by trying. */
enum restriction bounds_check(
	const struct probe_conf *conf, const struct policy *policy, const struct monitor *m);
/* Writes to R the result of a check of JOB that bounds_check() forbids. */
void bounds_forbidden_result(const struct probe_conf *conf, const struct policy *policy,
	struct result *r, const struct job *job, int64_t round);

#endif
