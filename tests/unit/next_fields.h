// SPDX-License-Identifier: MIT
/*
 * Replaces the table of stored fields with one in which existing fields count as additions of the
 * next release. The real table is empty after each release, and the tests of raised versions must
 * not depend on it.
 */
#ifndef QUORATE_TESTS_NEXT_FIELDS_H
#define QUORATE_TESTS_NEXT_FIELDS_H

#include "coordinator/store/min_version.h"

#define SINCE_NEXT ((enum min_version)(SINCE_FLOOR + 1))

const struct stored_field *stored_fields(void)
{
	static const struct stored_field rows[] = {
		{STORE_PAUSE, "others", SINCE_NEXT},
		{STORE_MUTE, "match", SINCE_NEXT},
		{STORE_MONITOR, "retargeted_at", SINCE_ANY},
		{STORE_MONITOR, "alert.wake_after", SINCE_NEXT},
		{STORE_MONITOR, "request.auth.user~:", SINCE_NEXT},
		{STORE_RECEIVERS, "routes.kinds=differs", SINCE_NEXT},
		{STORE_STATUS_PAGE, "notices.title>3", SINCE_NEXT},
		{0},
	};

	return rows;
}

#endif
