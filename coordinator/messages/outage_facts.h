// SPDX-License-Identifier: MIT
/* Facts about the outage behind an alert, which its kind and reason do not give. */
#ifndef QUORATE_EXPLAIN_OUTAGE_FACTS_H
#define QUORATE_EXPLAIN_OUTAGE_FACTS_H

#include "proto/alert.h"

/* A member of an alert's quorum, which is present only if it is true. */
#define RECHECK_TIMED_OUT "recheck_timed_out"

/* Whether ALERT is a flapping alert whose monitor is down now; and whether it is one that has
 * changed and whose monitor is up. */
bool outage_facts_is_down_again(const struct alert *alert);
bool outage_facts_works_again(const struct alert *alert);
/* Whether EVENT only reports that a flapping monitor works again. */
bool outage_facts_is_recovery(const struct alert_event *event);
/* Whether ALERT opened because the probes were blocked, and has another error now. */
bool outage_facts_follows_ban(const struct alert *alert);
/* Whether the reason of ALERT is a share of failing requests, which names its regions itself. */
bool outage_facts_is_partial(const struct alert *alert);
/* Whether it is the failures alert about lasting packet loss. */
bool outage_facts_is_loss(const struct alert *alert);
/* Whether no probe has responded when ALERT was to be rechecked. */
bool outage_facts_is_unchecked(const struct alert *alert);
/* The vote among VOTES that gives the reason of an outage; borrowed. NULL: none says down. */
const json_t *outage_facts_vote(const json_t *votes);
/* Copies the fields that these functions read from DOCUMENT, an alert, to its ENTRY in a digest. */
void outage_facts_copy(json_t *entry, const json_t *document);

/* A member of the quorum of a critical undetermined alert. */
#define FAILING_SINCE "failing_since"
/* Its value; UNSET: ALERT has none, or is closed. */
int64_t outage_facts_failing_wall_ms(const struct alert *alert);

#endif
