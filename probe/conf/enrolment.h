// SPDX-License-Identifier: MIT
/*
 * The identity of a probe that has an enrolment key in QUORATE_JOIN. Name and token are made at
 * each start, and exist in memory only. This takes the place of join_state.h; probe/link/enroller.h
 * makes the requests.
 */
#ifndef QUORATE_PROBE_ENROLMENT_H
#define QUORATE_PROBE_ENROLMENT_H

#include "probe/conf/conf.h"
#include "probe/conf/token.h"
#include "proto/enrolment_string.h"

#define ENROLMENT_VARIABLE "QUORATE_JOIN"

struct enrolment {
	struct join_string key;
	char *name;
	char *token; /* SECRET */
};

/*
 * Reads the variable, and erases it from the environment, also as /proc shows it. Returns 0 and
 * *OUT, which is NULL if the variable is unset or empty; or -1 and WHY, which never has the value.
 */
MUST_CHECK int enrolment_from_environment(struct enrolment **out, char why[TOKEN_WHY_SIZE]);
void enrolment_free(struct enrolment *e); /* accepts NULL */
/* As join_state_complete(). It also turns the spool off, since a later start has another name. */
MUST_CHECK int enrolment_complete(
	struct enrolment *e, struct probe_conf *conf, char why[TOKEN_WHY_SIZE]);
/* As join_state_repin() and join_state_readdress(), in memory. */
MUST_CHECK int enrolment_repin(struct enrolment *e, struct probe_conf *conf,
	const struct strings *pins, char why[TOKEN_WHY_SIZE]);
void enrolment_readdress(
	struct enrolment *e, struct probe_conf *conf, const struct strings *addresses);

#endif
