// SPDX-License-Identifier: MIT
/*
 * A monitor of several hosts (request.other_hosts). Each further host takes the place of the host
 * that the check connects to. monitor_at_host() gives the monitor of one of them, so that code
 * which is written for one host serves each.
 */
#ifndef QUORATE_PROTO_HOST_LIST_H
#define QUORATE_PROTO_HOST_LIST_H

#include "proto/monitor/monitor.h"
#include "quorate/limits.h"

/* The types that have request.other_hosts and expect.working_hosts. */
#define OF_HOST_LIST                                                                               \
	(OF_PING | OF_TCP | OF_TLS | OF_HTTP | OF_GRPC | OF_WEBSOCKET | OF_DNS | OF_NTP | OF_UDP)

static inline bool monitor_has_other_hosts(const struct monitor *m)
{
	return m->request->other_hosts.n > 0;
}

static inline int monitor_count_hosts(const struct monitor *m)
{
	return 1 + (int)m->request->other_hosts.n;
}

/* Writes host I of M, without brackets. Host 0 is that of monitor_destination(). */
void monitor_host(const struct monitor *m, int i, char out[MONITOR_HOST_SIZE]);
/* The canonical names under which the limits of each target count the checks of a monitor. */
struct limited_hosts {
	int n;
	char name[HOST_LIST_MAX][MONITOR_HOST_SIZE];
};
void monitor_limited_hosts(const struct monitor *m, struct limited_hosts *out);

/* The storage of monitor_at_host(). */
struct one_host {
	struct monitor m;
	struct request request;
	char text[URL_MAX_BYTES + MONITOR_HOST_SIZE + 2];
};
/* M as a monitor of only its host I, or M itself if it has one host. The result borrows from M and
 * ROOM. */
const struct monitor *monitor_at_host(const struct monitor *m, int i, struct one_host *room);
/* Makes OUT a complete copy of that monitor, and validates it. Returns 0, or -1 with PROBLEMS. OUT
 * has to be cleared in both cases. */
MUST_CHECK int monitor_copy_at_host(
	const struct monitor *m, int i, struct monitor *out, struct problems *problems);

/* Validates request.other_hosts, a struct strings. */
int other_hosts_check(const void *value, const char **why);
/* A part of monitor_check(). */
void host_list_check(const struct monitor *m, const char *path, struct problems *problems);
/* Validates the monitor of each host. M is valid otherwise, and its names are in ASCII. */
void host_list_check_input(const struct monitor *m, const char *path, struct problems *problems);

#endif
