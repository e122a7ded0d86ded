// SPDX-License-Identifier: MIT
#include "probe/rootless.h"

#include "proto/base/log.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The initial namespace maps all user IDs in one line; see user_namespaces(7). */
static bool is_in_user_namespace(void)
{
	char line[64];
	FILE *map = fopen("/proc/self/uid_map", "re");
	if (map == NULL)
		return false;
	bool is_partial = fgets(line, sizeof(line), map) != NULL && !strstr(line, " 4294967295");
	fclose(map);
	return is_partial;
}

bool rootless_detect(void)
{
	return (access("/run/.containerenv", F_OK) == 0 || access("/.dockerenv", F_OK) == 0) &&
	       is_in_user_namespace();
}

void rootless_warn(void)
{
	if (rootless_detect())
		log_warning(
			"probe.rootless detail=\"the network of a rootless container completes every connection, "
			"so MySQL, MariaDB, VNC and fail2ban may block this host for its tcp checks; "
			"use the host's network, or exempt its address on those servers\"");
}
