// SPDX-License-Identifier: MIT
/* With coordinator/main.c, this makes a coordinator that stores what the previous release would misread. */
#include "tests/unit/next_fields.h"
