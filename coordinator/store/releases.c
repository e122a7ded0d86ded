// SPDX-License-Identifier: MIT
#include "coordinator/store/releases.h"

#include "coordinator/store/min_version.h"
#include "proto/base/mem.h"
#include "proto/base/version.h"

#include <limits.h>
#include <string.h>

/* 0.1.0 has no row, because it cannot read the results.db of any later version. */
const struct release releases[] = {
	{"0.1.1", {8, 6}},
	{"0.2.0", {11, 7}},
	{"0.2.1", {SINCE_0_2_1, 7}},
	{"0.3.0", {SINCE_0_3_0, 7}},
	{"0.4.0", {SINCE_0_4_0, 8}},
	{"0.5.0", {SINCE_0_5_0, 8}},
	{"0.6.0", {SINCE_0_6_0, 8}},
	{"0.7.0", {SINCE_0_6_0, 8}},
	{"0.8.0", {SINCE_0_8_0, 8}},
	{"0.9.0", {SINCE_0_9_0, 8}},
	{"0.10.0", {SINCE_0_10_0, 8}},
};
const size_t releases_n = ARRAY_LEN(releases);

static bool names_release(const char *version, const struct release *release)
{
	size_t length = strlen(release->name);

	return strncmp(version, release->name, length) == 0 &&
	       (version[length] == '\0' || version[length] == '+' || version[length] == '-');
}

const struct release *releases_find(const char *version)
{
	/* This program reads every store whose level it can determine. */
	static const struct release own = {version_of_build, {INT_MAX, INT_MAX}};

	version += version[0] == 'v';
	if (names_release(version, &own))
		return &own;
	for (size_t i = 0; i < releases_n; i++)
		if (names_release(version, &releases[i]))
			return &releases[i];
	return NULL;
}

bool releases_can_read(const struct release *release, struct store_level demanded)
{
	return release->reads.min_version >= demanded.min_version &&
	       release->reads.postgres_steps >= demanded.postgres_steps;
}
