// SPDX-License-Identifier: MIT
/* What a file cannot carry to another coordinator, so that nobody finds out only after the move. */
#ifndef QUORATE_API_OMISSIONS_H
#define QUORATE_API_OMISSIONS_H

#include "coordinator/coordinator.h"

#include <jansson.h>

/* Zeroed at first. omissions_step() examines the monitors, which is most of the work. */
struct omissions {
	json_t *found;
	struct id last; /* the monitor that was examined last */
};
/* Examines one monitor for the export of SCOPE, see registry_sees(). False: none is left. */
bool omissions_step(struct omissions *o, struct coordinator *c, const char *scope);
/* After the last step: [{"what", "count", "names"}], as a new reference. */
json_t *omissions_list(struct omissions *o, struct coordinator *c, const char *scope);
void omissions_clear(struct omissions *o);

#endif
