// SPDX-License-Identifier: MIT
#include "coordinator/core/tolerance.h"

bool tolerance_no_false_alert(const struct quorum_rule *rule, const struct seat_faults *f)
{
	bool disputed = f->lying + f->broken + f->silent < rule->seats;

	return rule->down >= f->lying + f->broken - (disputed ? f->cleared : 0) + 1;
}

bool tolerance_no_missed_alert(const struct quorum_rule *rule, const struct seat_faults *f)
{
	int overruled = f->lying > 0 ? f->lying_opinions : 0;

	return rule->down <= rule->seats - f->lying - f->silent - overruled;
}

bool tolerance_no_false_recovery(const struct quorum_rule *rule, const struct seat_faults *f)
{
	return rule->up >= f->lying + 1 || rule->down <= rule->seats - f->lying - f->silent;
}

bool tolerance_possible(int seats, const struct seat_faults *f)
{
	return seats >= 2 * f->lying + f->broken + f->silent + 1;
}

struct seat_faults tolerance_of(const struct quorum_rule *rule)
{
	int max_broken = rule->down - 1, max_silent = rule->seats - rule->down;

	return (struct seat_faults){
		.lying = max_broken < max_silent ? max_broken : max_silent,
		.broken = max_broken,
		.silent = max_silent,
	};
}

int tolerance_margin(const struct quorum_rule *rule, const struct tally *tally)
{
	return rule->seats - tally->absent - rule->down;
}
