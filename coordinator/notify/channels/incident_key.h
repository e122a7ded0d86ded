// SPDX-License-Identifier: MIT
/* The key by which a receiver that keeps incidents finds the one that a message is about. */
#ifndef QUORATE_NOTIFY_INCIDENT_KEY_H
#define QUORATE_NOTIFY_INCIDENT_KEY_H

#include "coordinator/messages/notification.h"

/*
 * The key of a shared cause, of an alert, of one test, or of a part of the coordinator such as
 * "channel-chat". It is the same in all messages about its subject. The caller frees it.
 */
char *incident_key_of(const struct notification *notification);

#endif
