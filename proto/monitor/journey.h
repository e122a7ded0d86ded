// SPDX-License-Identifier: MIT
/* What a journey's requests send: bodies as JSON, in which places are filled in and credentials stand by their names. */
#ifndef QUORATE_PROTO_JOURNEY_H
#define QUORATE_PROTO_JOURNEY_H

#include "quorate/monitor.h"

#include <jansson.h>

/* The name in {"secret": NAME}, borrowed; NULL: VALUE is something else. */
const char *journey_secret_of(const json_t *value);
/* The method of STEP, also when its monitor leaves it out (enum http_method). */
int journey_method(const struct journey_step *step);
#endif
