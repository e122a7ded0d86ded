// SPDX-License-Identifier: MIT
/*
 * Lets the outbox resolve the incidents of a pager that is edited or removed.
 *
 * A removed pager may have open incidents, which no other channel can resolve. So the outbox keeps
 * a copy of its options until they have ended. Such a channel sends only resolves. It is not
 * listed, and its failures notify nobody, because its service may have been deleted too: a resolve
 * that cannot be sent becomes a dead letter. The copy of an organization's pager is stored,
 * encrypted like its secrets, so it outlives them and a restart. The credentials of coordinator.yml
 * are never stored, so such a pager's remaining resolves become dead letters at a restart.
 */
#ifndef QUORATE_NOTIFY_PAGERS_H
#define QUORATE_NOTIFY_PAGERS_H

#include "coordinator/notify/notify_internal.h"

/* Call when C is opened. Returns whether its options differ from those of the last call. */
bool pager_note_options(struct channel *c);
/* Logs a warning if C has incidents, and is about to become a TYPE that cannot resolve them. */
void pager_warn_of_new_type(const struct channel *c, const struct channel_type *type);
/* WRITTEN is C as its organization has written it, with the names of its secrets. */
void pager_note_secrets(struct channel *c, const json_t *written);

/* REPORT was queued for C. If it is about the coordinator itself, it opens or ends an incident. */
void pager_note_problem(struct channel *c, const struct content *report);
/* Whether MESSAGE ends such an incident. C then gets it, whatever its filters say by now. */
bool pager_awaits_recovery(const struct channel *c, const struct alert_event *message);
/* C is renamed to TO, and is about to be freed. */
void pager_hand_over_problems(struct channel *c, struct channel *to);

/* Copies the options of C, which is still configured, to c->kept. */
void removed_pager_keep(struct channel *c);
/* Stores that copy, if C needs it after a restart. */
void removed_pager_store(struct channel *c);
/* Opens the stored pagers, after the configured channels. Blocks; -1: the store cannot be read. */
MUST_CHECK int removed_pagers_load(struct notify *n);
/* Closes C and frees that copy, if there is one. The second function removes the stored one too. */
void removed_pager_close(struct channel *c);
void removed_pager_forget(struct channel *c);
/* Whether the removed pager C has an incident left to resolve. */
bool removed_pager_is_needed(const struct channel *c);
/*
 * Delays the head of QUEUE, and returns true, if it would resolve a key that a current channel has
 * triggered since, or trigger a key whose resolve is in flight. Both channels may lead to the
 * same service.
 */
bool removed_pager_postpones(struct delivery_queue *queue);
/* Why C must send nothing; NULL: it may. */
const char *removed_pager_obstacle(const struct channel *c);

#endif
