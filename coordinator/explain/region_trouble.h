// SPDX-License-Identifier: MIT
/* Decides whether a region has a problem of its own, for display. Pure. It causes no alert. */
#ifndef QUORATE_EXPLAIN_REGION_TROUBLE_H
#define QUORATE_EXPLAIN_REGION_TROUBLE_H

#include <stddef.h>
#include <stdint.h>

/*
 * The response times of one monitor from one region. The regions check at different instants, so
 * their newest times differ whenever the target slows down or recovers. Two in a row overlap.
 */
struct time_change {
	int64_t usual_us, newest_us, previous_us;
};

enum region_speed {
	SPEED_UNKNOWN,
	SPEED_USUAL,
	SPEED_SLOWER_EVERYWHERE, /* as in other regions, so the target is the likely cause */
	SPEED_SLOWER
};
extern const char *const region_speed_names[];

/* The speed of one monitor from the region I, given the CHANGES in all its N regions. */
enum region_speed region_trouble_speed_of_monitor(
	const struct time_change *changes, size_t n, size_t i);
/* The speed of a region, given how many of its monitors have each speed. */
enum region_speed region_trouble_speed(const int monitors[SPEED_SLOWER + 1]);

struct region_facts {
	/* Its probes that send results, and those that should but do not. */
	int reporting_probes, silent_probes;
	int64_t monitors, failing_only_here;
	enum region_speed speed;
	int64_t without_result;
};

/* In ascending order of importance. */
enum region_trouble {
	TROUBLE_NONE,
	TROUBLE_SLOW,
	TROUBLE_PARTLY_SILENT,
	TROUBLE_FAILING,
	TROUBLE_SILENT
};
extern const char *const region_trouble_names[];

enum region_trouble region_trouble_of(const struct region_facts *f);

#endif
