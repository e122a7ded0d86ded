// SPDX-License-Identifier: MIT
/* What messages say about the hosts of a monitor with request.other_hosts. */
#ifndef QUORATE_MESSAGES_NOTIFICATION_HOSTS_H
#define QUORATE_MESSAGES_NOTIFICATION_HOSTS_H

#include "coordinator/messages/notification_words.h"
#include "proto/alert.h"

/* The caller frees each of these texts. They are NULL for a monitor of one host. */

/* "ntp1.example.com and 2 more hosts" */
char *notification_hosts_target(const struct alert *alert, enum notification_language language);
/* "ntp1.example.com: up; ntp2.example.com: down (no response)" */
char *notification_hosts_list(const struct alert *alert, enum notification_language language);
/* "ntp2.example.com and ntp3.example.com fail". NULL if the alert is not about failed hosts. */
char *notification_hosts_failing(const struct alert *alert, enum notification_language language);
/* "ntp3.example.com still fails", after a recovery. It also names addresses. */
char *notification_hosts_still_failing(
	const struct alert *alert, enum notification_language language);

/* Copies what these two texts need from the DOCUMENT of an alert to its ENTRY in a digest. */
void notification_hosts_copy(json_t *entry, const json_t *document);

#endif
