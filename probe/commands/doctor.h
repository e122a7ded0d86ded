// SPDX-License-Identifier: MIT
/*
 * `quorate-probe doctor`: examines everything that a probe needs, and says what to do about each
 * problem. It does not disturb a running probe, and writes nothing. All steps have a time limit, so
 * that it ends within DOCTOR_MS.
 */
#ifndef QUORATE_PROBE_DOCTOR_H
#define QUORATE_PROBE_DOCTOR_H

#include <stdio.h>

#define DOCTOR_MS 28000

struct enrolment;
struct doctor_options {
	struct enrolment *enrolment; /* NULL: the probe has a token file */
	const char *conf_path;
	bool conf_given; /* false: the file may be missing */
	bool json;       /* false: prints text */
	bool quiet;      /* prints failures only, and warnings do not change the exit status */
	const char *resolv_conf; /* NULL: the system's; for tests */
	int dns_port;            /* 0: 53 */
};

enum doctor_exit { DOCTOR_FINE, DOCTOR_WARNED, DOCTOR_BROKEN, DOCTOR_USAGE };

/* Writes its findings to OUT, and returns the exit status. */
int doctor_run(const struct doctor_options *options, FILE *out);

#endif
