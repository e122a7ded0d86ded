// SPDX-License-Identifier: MIT
/* The table has a file of its own, so that tests can replace it with that of a later release. */
#include "coordinator/store/min_version.h"

/* stored_documents_test fails for an addition to a stored document that has no row. */
const struct stored_field *stored_fields(void)
{
	// clang-format off
	static const struct stored_field rows[] = {
		{STORE_ALERT_KIND, "picture.public", SINCE_ANY},
		{STORE_PICTURE, "public", SINCE_ANY},
		{STORE_ALERT_KIND, "lacks_details", SINCE_ANY},
		{STORE_NOTIFIED, "outsider", SINCE_ANY},
		{STORE_NOTIFIED, "early", SINCE_ANY},
		{STORE_MAINTENANCE, "origin", SINCE_ANY},
		{STORE_REMOVED_PAGER, "", SINCE_ANY},
		{STORE_SEAL, "by_provider", SINCE_ANY},
		{STORE_EXCLUSION, "by_provider", SINCE_ANY},
		{STORE_ALERT_KIND, "reason.status", SINCE_ANY},
		{STORE_ALERT_KIND, "reason.packet_loss", SINCE_ANY},
		{STORE_ALERT_KIND, "probe.silent", SINCE_ANY},
		{STORE_ALERT_KIND, "probe.total", SINCE_ANY},
		{STORE_PROBE, "announced.release", SINCE_ANY},
		{0},
	};
	// clang-format on

	return rows;
}
