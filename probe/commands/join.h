// SPDX-License-Identifier: MIT
/* `quorate-probe join`: exchanges a join string, which is valid once, for a token that the probe
 * creates and keeps. */
#ifndef QUORATE_PROBE_JOIN_H
#define QUORATE_PROBE_JOIN_H

#include "probe/conf/conf.h"

struct join_options {
	const char *file; /* file with the join string; NULL: standard input */
	bool force;       /* replaces the token of another probe */
};

/* CONF is borrowed. Its name may be NULL. Blocks until it is done. Returns the exit status: 0; 1
 * after printing an error; 2 if the join string or the local files are wrong, so
 * that nothing was sent. */
int join_run(const struct probe_conf *conf, const struct join_options *options);

#endif
