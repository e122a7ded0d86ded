// SPDX-License-Identifier: MIT
/*
 * A limit for the checks of confirmation bursts. It keeps a large outage from making probes and
 * targets work much harder than usual. A budget is a token bucket of checks. Pure.
 */
#ifndef QUORATE_CORE_BUDGET_H
#define QUORATE_CORE_BUDGET_H

#include <stdint.h>

/*
 * A full budget holds the checks of this time. A deeper one would confirm more outages at once,
 * with a higher peak load.
 */
#define BUDGET_DEPTH_MS 10000

/* A zeroed struct is a full budget. */
struct budget {
	int64_t full_at_us; /* when it will be full again if nothing more is taken */
};

/* Whether N checks can be taken together at NOW_MS from a budget of PER_1000_S checks per 1,000
 * s. */
bool budget_has(const struct budget *b, int64_t per_1000_s, int64_t n, int64_t now_ms);
/* Takes N checks, even if the budget does not have so many. */
void budget_take(struct budget *b, int64_t per_1000_s, int64_t n, int64_t now_ms);
bool budget_is_full(const struct budget *b, int64_t now_ms);

/*
 * The purpose of a burst's checks. Confirmations follow every failure of a single target, so they
 * must add little load to a probe. Mass flips are rare, and no alert opens until their checks are
 * done.
 */
enum budget_purpose { BUDGET_CONFIRMATION, BUDGET_MASS_FLIP, BUDGET_SAMPLE, BUDGET_PURPOSE_COUNT };

/*
 * The rate for one probe: 20 % of its SCHEDULED_PER_1000_S, or 300 % in a mass flip, and at least 5
 * checks per second.
 */
int64_t budget_rate_of_probe(int64_t scheduled_per_1000_s, enum budget_purpose purpose);
/*
 * The rate for one target, over all probes: 10 checks a second. It trades the load on a failing
 * host against the time to confirm all its monitors.
 */
#define BUDGET_OF_TARGET_PER_1000_S 10000

#endif
