// SPDX-License-Identifier: MIT
/* Finds anchors that were copied from an example. They fail the self-test, and so exclude the
 * probe. */
#ifndef QUORATE_PROBE_PLACEHOLDER_H
#define QUORATE_PROBE_PLACEHOLDER_H

#include "probe/selftest/anchor.h"

#include <stdio.h>

/* Writes a warning to OUT for each of the ANCHORS (of struct anchor) in the file PATH whose host is
 * reserved for documentation. */
void placeholder_warn(FILE *out, const char *path, const struct list *anchors);

#endif
