// SPDX-License-Identifier: MIT
/* Formats the enrolment keys of this coordinator. */
#ifndef QUORATE_DOOR_ENROLMENT_LINE_H
#define QUORATE_DOOR_ENROLMENT_LINE_H

#include "coordinator/door/join.h"

/* As join_place_line(). `probe` of WHO is the name of the key. */
char *enrolment_line(const struct join_place *place, const struct join_who *who);

#endif
