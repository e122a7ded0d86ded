// SPDX-License-Identifier: MIT
/* What a file cannot carry to another coordinator, so that nobody finds out only after the move. */
#ifndef QUORATE_API_OMISSIONS_H
#define QUORATE_API_OMISSIONS_H

#include "coordinator/coordinator.h"

#include <jansson.h>

/* [{"what", "count", "names"}] for the export of SCOPE, see registry_sees(). A new reference. */
json_t *omissions_list(struct coordinator *c, const char *scope);

#endif
