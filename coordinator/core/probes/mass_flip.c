// SPDX-License-Identifier: MIT
#include "coordinator/core/probes/mass_flip.h"

void mass_flip_record(struct mass_flip *f, int64_t now_ms)
{
	int64_t second = now_ms / 1000;
	int i = (int)(second % MASS_FLIP_WINDOW_S);

	if (f->second[i] != second)
		f->count[i] = 0; /* the old count is from a minute ago or earlier */
	f->second[i] = second;
	f->count[i]++;
}

int mass_flip_count(const struct mass_flip *f, int64_t now_ms)
{
	int sum = 0;

	for (int i = 0; i < MASS_FLIP_WINDOW_S; i++)
		if (f->second[i] > now_ms / 1000 - MASS_FLIP_WINDOW_S)
			sum += f->count[i];
	return sum;
}

bool mass_flip_is_reached(int changed, int enabled)
{
	return changed >= MASS_FLIP_MONITORS_MIN && MASS_FLIP_SHARE * (int64_t)changed >= enabled;
}
