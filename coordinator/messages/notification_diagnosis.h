// SPDX-License-Identifier: MIT
/*
 * The rows that help to diagnose an outage: what changed, where connections stop, who does not see
 * the outage, and which server responded. They are optional (notification.h), so an SMS and a call
 * have none.
 */
#ifndef QUORATE_NOTIFICATION_DIAGNOSIS_H
#define QUORATE_NOTIFICATION_DIAGNOSIS_H

#include "coordinator/messages/notification.h"

/* Adds the error of a regional alert, the page and the address that have failed, what changed, and
 * where the network path ends. The alert of N is open. */
void notification_add_findings(struct notification *n);
/* Adds the regions that do not fail. The alert of N is open. */
void notification_add_other_regions(struct notification *n);
/* Adds the changes and the trace that the alerts of the digest N share. */
void notification_add_shared_findings(struct notification *n);
/* Where the connections of ALERT stop, as stop_words() says it. NULL: no trace applies any more. */
char *notification_path_end(
	const struct alert *alert, const char *known, enum notification_language language);
/* The failing regions of ALERT, as text that the caller frees; NULL: it does not list them. */
char *notification_failing_regions(const struct alert *alert);
/* The number of these regions; 0: ALERT does not list them. */
size_t notification_count_failing_regions(const struct alert *alert);
/* The identifying headers of the failed response as one line, which the caller frees. */
char *notification_response_headers(const struct notification *n);

#endif
