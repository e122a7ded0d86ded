// SPDX-License-Identifier: MIT
/*
 * A memo records an outage that is reported from memory (alerts_memo()), since the database cannot. It is a file in the folder
 * from-memory of the state directory, and the other coordinators get a copy. The coordinator that works with the database next
 * adopts the alert, unless the database has it by then, and removes its file.
 *
 * A coordinator also passes on the files that it finds at its start. So an outage gets its closing even if no other coordinator
 * could be reached when it was reported.
 */
#ifndef QUORATE_CLUSTER_MEMOS_H
#define QUORATE_CLUSTER_MEMOS_H

#include "coordinator/coordinator.h"

#include <jansson.h>

struct memos;

/* Reads the files. C (borrowed) has a cluster; memos are adopted while it has alerts. */
struct memos *memos_open(struct coordinator *c);
void memos_close(struct memos *m); /* after the door; M may be NULL */
/* From now on the door of the coordinator accepts memos. M may be NULL. */
void memos_listen(struct memos *m);
/* Keeps the memos in LINE, a JSON list from another coordinator. Returns whether all of them were kept. */
bool memos_take_line(struct memos *m, const char *line, size_t size_bytes);
/* Adopts the alerts of all memos, so that they go on. To be called before the verdicts start; runs the loop until the store has
 * responded. M may be NULL. */
void memos_adopt(struct memos *m);

/* Records MEMO (taken) about an alert of this run, in place of an earlier one. */
void memos_record(struct memos *m, json_t *memo);
bool memos_have(const struct memos *m, const char *alert);
/* Whether each other coordinator has a memo about ALERT, or cannot be reached. */
bool memos_are_spread(const struct memos *m, const char *alert);

#endif
