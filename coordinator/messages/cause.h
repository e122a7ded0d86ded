// SPDX-License-Identifier: MIT
/*
 * The one definition of the cause of an alert. Pure. It reads only the document, so it also applies
 * to a message in the outbox.
 *
 * A failure belongs to its host, and to a parent that is down (alerts/causes.h, which has the
 * index). All monitors that lack votes have one cause: the probes. A wake-up and its incident also
 * group an organization's unresolved names by domain. Each user of a cause selects among its
 * members:
 *
 *   user                  selects
 *   --------------------  ------------------------------------------------------------------------
 *   a wake-up             the outages; for any other alert, those of its organization, kind and
 *                         reason
 *   a shared incident     the outages of one wake-up
 *   an acknowledgement    the alerts of one organization, and on a host those with one reason
 *   a call, a digest      the alerts whose messages wait for the channel
 *   the dashboard         the outages, and the objectives that only they affect
 *                         (alerts/shown_cause.h)
 */
#ifndef QUORATE_MESSAGES_CAUSE_H
#define QUORATE_MESSAGES_CAUSE_H

#include "proto/alert.h"
#include "proto/base/url.h"

struct monitor;

/* Whether the address in a result of M is that of its target. A proxy, a resolver or a registry
 * serves unrelated monitors. */
bool cause_is_at_address(const struct monitor *m);
/* The address that the probes have contacted, without its port; or else the host of the target. "":
 * there is neither. M is the monitor of ALERT, or NULL if that is not known. */
void cause_host(const struct alert *alert, const struct monitor *m, char out[URL_HOST_SIZE]);
/* The domain of the target, if ALERT reports that its name does not resolve; otherwise "". */
void cause_unresolved_domain(const struct alert *alert, char out[URL_HOST_SIZE]);
/* The reason code of the failure that ALERT reports, borrowed; NULL: it has none. */
const char *cause_reason(const struct alert *alert);
/* Whether ALERT says that its monitor is down. */
bool cause_is_outage(const struct alert *alert);
/* Whether ALERT only says that too few seats vote. */
bool cause_is_lack_of_votes(const struct alert *alert);

#endif
