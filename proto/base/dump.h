// SPDX-License-Identifier: MIT
/* JSON as text, with each decimal in its shortest form. jansson 2.14 writes 17 digits: 19.99
 * becomes 19.989999999999998. */
#ifndef QUORATE_BASE_DUMP_H
#define QUORATE_BASE_DUMP_H

#include <jansson.h>

/* Like json_dumps(). Each number is read back as the same one, and a real stays a real. */
char *dump_json(const json_t *value, size_t flags);

#endif
