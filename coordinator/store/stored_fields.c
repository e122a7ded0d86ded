// SPDX-License-Identifier: MIT
/* The table has a file of its own, so that tests can replace it with that of a later release. */
#include "coordinator/store/min_version.h"

/* stored_documents_test fails for an addition to a stored document that has no row. */
const struct stored_field *stored_fields(void)
{
	// clang-format off
	static const struct stored_field rows[] = {
		{STORE_ALERT_KIND, "observed.excerpt_public", SINCE_ANY},
		{STORE_ALERT_KIND, "lacks_route", SINCE_ANY},
		{STORE_NOTIFIED, "withheld_own_side", SINCE_ANY},
		{STORE_MONITOR, "request.url_secrets", SINCE_0_11_0},
		{STORE_PROBE, "announced.url_secrets", SINCE_ANY},
		{STORE_MONITOR, "request.other_hosts", SINCE_0_11_0},
		{STORE_MONITOR, "expect.working_hosts", SINCE_0_11_0},
		{STORE_PROBE, "announced.other_hosts", SINCE_ANY},
		{STORE_ALERT_KIND, "monitor.other_hosts", SINCE_ANY},
		{STORE_MONITOR, "request.post_quantum", SINCE_0_11_0},
		{STORE_PROBE, "announced.post_quantum", SINCE_ANY},
		{STORE_MONITOR, "request.http_version=3", SINCE_0_11_0},
		{STORE_PROBE, "announced.http3", SINCE_ANY},
		{STORE_MUTE, "own_side", SINCE_ANY},
		{0},
	};
	// clang-format on

	return rows;
}
