// SPDX-License-Identifier: MIT
/*
 * Detects a mass flip: so many monitors change their state at once that the cause may be a common
 * fault of the probes. Changes are counted over the last minute. From MASS_FLIP_MONITORS_MIN
 * monitors and a quarter of all monitors on, each change is checked once more before an alert opens
 * or closes (see watch_doubt()). Pure.
 */
#ifndef QUORATE_CORE_MASS_FLIP_H
#define QUORATE_CORE_MASS_FLIP_H

#include <stdint.h>

/* The default interval, within which all monitors notice a common fault. */
#define MASS_FLIP_WINDOW_S 60
/*
 * The least number of monitors, and their least share (1/4). Lower limits would also delay the
 * alerts of an ordinary server failure; higher ones would miss more faults of the probes.
 */
#define MASS_FLIP_MONITORS_MIN 20
#define MASS_FLIP_SHARE        4

/* A zeroed struct means that no monitor has changed. */
struct mass_flip {
	/* One entry for each second of the window: the number of the second, and the changes in it.
	 * The index is the number of the second modulo MASS_FLIP_WINDOW_S. */
	int64_t second[MASS_FLIP_WINDOW_S];
	int32_t count[MASS_FLIP_WINDOW_S];
};

void mass_flip_record(struct mass_flip *f, int64_t now_ms);
/* The number of monitors that changed during the last minute. */
int mass_flip_count(const struct mass_flip *f, int64_t now_ms);
/* Whether CHANGED of ENABLED monitors are a mass flip. */
bool mass_flip_is_reached(int changed, int enabled);

#endif
