// SPDX-License-Identifier: MIT
/* Explains why an alert opened, what happened meanwhile, and why it closed. It reads only the
 * alert's document, so it also works for alerts that closed long ago. */
#ifndef QUORATE_ALERT_STORY_H
#define QUORATE_ALERT_STORY_H

#include <jansson.h>

/*
 * {"alert": {id, case, kind, state, severity, monitor, probe, …}, "story": [{"at", "words"}] in the
 * order of time, "sentence": why it opened, "display": the same with "region" or "location" for
 * "seat", "opening": {quorum, votes, …}, "latest": the same as of its last change, or null,
 * "closing": the same of its recovery, or null, "outlook": which votes would have changed the
 * decision at the opening}; a new reference. It reveals nothing that DOCUMENT lacks, so that may be
 * a customer's view.
 */
json_t *alert_story(const json_t *document);

#endif
