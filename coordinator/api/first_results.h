// SPDX-License-Identifier: MIT
/*
 * The first results of the checks that a change creates or alters (docs/warnings.md). They are the
 * monitors' ordinary votes, so waiting for them causes no checks.
 */
#ifndef QUORATE_API_FIRST_RESULTS_H
#define QUORATE_API_FIRST_RESULTS_H

#include "coordinator/api/handlers.h"

/* Whether ITEM creates a check, or changes an option that can make it fail. */
bool first_results_are_due(struct registry *registry, const struct plan_item *item);
/*
 * Waits for the monitors in IDS, an array of struct id, and responds with the member
 * "first_results". HEAD is the text of the response up to that member: "{", or members with a comma
 * after them. Takes HEAD and IDS, and replaces the context of R.
 */
void first_results_reply(struct api_request *r, int status, struct buf *head, struct buf *ids);
/* The same for the monitor ID (NULL: none), with the members of BODY, which it takes. */
void first_results_reply_json(struct api_request *r, int status, json_t *body, const struct id *id);
/* Call it when C has begun to stop or to hand over, so that those who wait get their responses
 * soon. Returns whether anybody waits. */
bool first_results_hurry(struct coordinator *c);

extern const struct schema first_results_request_schema; /* {"monitors"} */

#endif
