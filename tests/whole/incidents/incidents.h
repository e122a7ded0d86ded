// SPDX-License-Identifier: MIT
/*
 * Histories "with incidents": people edit, rename, unroute and remove pagers while sites fail. They
 * have the monitors of waking/, and two channels that lead to one of two services of PagerDuty.
 */
#ifndef QUORATE_TESTS_INCIDENTS_H
#define QUORATE_TESTS_INCIDENTS_H

#include "tests/whole/judge.h"

#define ROUTING_KEY_SIZE 33

/* Whether A changes anything in W. */
bool pagers_allow(const struct world *w, const struct action *a);
void pagers_apply(struct world *w, const struct action *a);
/* The service that PAGER leads to: 0 or 1. */
int pagers_service(const struct world *w, int pager);
/* The present key of SERVICE. Its first character names the service. Returns OUT. */
char *pagers_routing_key(const struct world *w, int service, char out[ROUTING_KEY_SIZE]);
/* Makes the secrets and the channels of the coordinator those of W. */
void pagers_configure(const struct world *w);

void incidents_draw(struct history *h, uint64_t seed);
/* Like judge_record(). */
void incidents_judge(
	const struct history *h, const json_t *record, bool traces, struct ruling *out);

#endif
