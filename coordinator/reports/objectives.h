// SPDX-License-Identifier: MIT
/*
 * Counts how much of their error budgets the service level objectives have spent, and raises an
 * alert when it goes too fast. core/availability/objective.h has the arithmetic. The figures are
 * those of `quorate report availability`.
 *
 * The ledger of each monitor that an objective covers is read once. After that the verdicts tell
 * what is added to it, so that counting needs no disk, and costs the same while everything changes.
 */
#ifndef QUORATE_OBJECTIVES_H
#define QUORATE_OBJECTIVES_H

#include "coordinator/registry/reporting/objectives.h"

struct coordinator;
struct objectives;

/* COORDINATOR is borrowed, and must have its store, registry, alerts and verdicts; the verdicts
 * have started. */
struct objectives *objectives_new(struct coordinator *coordinator);
void objectives_free(struct objectives *os);

/*
 * How the objective O stands, as a new reference: {"at", "from", "to", "monitors", "available",
 * "observed", "budget": {"seconds", "spent_seconds", "left_seconds", "left"}, "paces": [{"window",
 * "limit", "spent"}], "alert", "sentence"}. JSON null: it was not counted yet.
 */
json_t *objectives_describe(const struct objectives *os, const struct objective *o);

#endif
