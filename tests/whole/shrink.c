// SPDX-License-Identifier: MIT
/* Removes actions from a history that breaks a law: first many at a time, then single ones (delta debugging). */
#include "tests/whole/trial.h"

#include <string.h>

static void cut_after(struct history *h, int last_s)
{
	while (h->n > 0 && h->action[h->n - 1].at_s > last_s)
		h->n--;
	if (h->end_s > last_s + 1)
		h->end_s = last_s + 1;
}

static bool try_without(struct history *h, int first, int n, const struct ruling *wanted)
{
	struct history less = *h;

	less.n -= n;
	memmove(less.action + first, less.action + first + n,
		(size_t)(less.n - first) * sizeof(*less.action));
	struct ruling got = trial_run(&less, 0).ruling;
	if (got.broken != wanted->broken || got.rule != wanted->rule)
		return false;
	*h = less;
	cut_after(h, got.at_s);
	return true;
}

void trial_shrink(struct history *h, const struct ruling *ruling)
{
	cut_after(h, ruling->at_s);
	for (int n = (h->n + 1) / 2; n > 0; n /= 2)
		for (int first = h->n - n; first >= 0; first -= n)
			if (first + n <= h->n)
				(void)try_without(h, first, n, ruling);
}
