// SPDX-License-Identifier: MIT
/*
 * The text of an enrolment key: a join string (joinstring.h) with its own prefix and without
 * "expires". Any number of probes use it. Its member "probe" is the name of the key, with which the
 * names of these probes begin.
 */
#ifndef QUORATE_PROTO_ENROLMENT_STRING_H
#define QUORATE_PROTO_ENROLMENT_STRING_H

#include "proto/joinstring.h"

#define ENROLMENT_STRING_PREFIX  "quorate-enrol-1:"
#define ENROLMENT_SECRET_PREFIX  "qe_"
#define ENROLMENT_NAME_MAX_BYTES 48

/* As join_string_encode() and join_string_decode(). */
char *enrolment_string_encode(const struct join_string *j);
MUST_CHECK int enrolment_string_decode(
	const char *text, size_t size_bytes, struct join_string *out, struct problems *p);

#endif
