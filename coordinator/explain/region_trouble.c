// SPDX-License-Identifier: MIT
#include "coordinator/explain/region_trouble.h"

#include "quorate/minmax.h"

/* Less than this is ordinary jitter, however fast the target usually is. */
#define SLOWER_MIN_US 100000
/* One monitor cannot show whether its target or the region is the cause. */
#define MONITORS_MIN 2
/* Among thousands of sites, some always block a region. */
#define FAILING_MIN_PERCENT 1

const char *const region_speed_names[] = {"unknown", "usual", "slower_everywhere", "slower", NULL};
const char *const region_trouble_names[] = {
	"none", "slow", "partly_silent", "failing", "silent", NULL};

static int64_t highest_growth_us(const struct time_change *c)
{
	return max_i64(c->newest_us, c->previous_us) - c->usual_us;
}

enum region_speed region_trouble_speed_of_monitor(
	const struct time_change *changes, size_t n, size_t i)
{
	int64_t own_us =
		min_i64(changes[i].newest_us, changes[i].previous_us) - changes[i].usual_us;
	size_t similar = 0;

	if (own_us < SLOWER_MIN_US || 2 * own_us < changes[i].usual_us)
		return SPEED_USUAL;
	for (size_t other = 0; other < n; other++)
		similar += other != i && 2 * highest_growth_us(&changes[other]) >= own_us;
	return 2 * similar > n - 1 ? SPEED_SLOWER_EVERYWHERE : SPEED_SLOWER;
}

enum region_speed region_trouble_speed(const int monitors[SPEED_SLOWER + 1])
{
	int slower = monitors[SPEED_SLOWER] + monitors[SPEED_SLOWER_EVERYWHERE];
	int compared = slower + monitors[SPEED_USUAL];

	if (compared < MONITORS_MIN)
		return SPEED_UNKNOWN;
	if (2 * monitors[SPEED_SLOWER] > compared)
		return SPEED_SLOWER;
	return 2 * slower > compared ? SPEED_SLOWER_EVERYWHERE : SPEED_USUAL;
}

enum region_trouble region_trouble_of(const struct region_facts *f)
{
	if (f->silent_probes > 0 && f->reporting_probes == 0)
		return TROUBLE_SILENT;
	if (f->failing_only_here >= MONITORS_MIN &&
		100 * f->failing_only_here >= FAILING_MIN_PERCENT * f->monitors)
		return TROUBLE_FAILING;
	/* Another probe of the region takes over these monitors only after some minutes. */
	if (f->silent_probes > 0 && f->without_result > 0)
		return TROUBLE_PARTLY_SILENT;
	return f->speed == SPEED_SLOWER ? TROUBLE_SLOW : TROUBLE_NONE;
}
