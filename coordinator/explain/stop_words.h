// SPDX-License-Identifier: MIT
/*
 * Says where traces by TCP stop (paths.h), in all languages. The words are made from the data
 * alone, and name no cause: a trace cannot tell the last router from the host's own firewall.
 */
#ifndef QUORATE_EXPLAIN_STOP_WORDS_H
#define QUORATE_EXPLAIN_STOP_WORDS_H

#include "coordinator/explain/language.h"
#include "coordinator/explain/path_shape.h"

#include <jansson.h>

/*
 * "from tokyo and frankfurt, the last router that responds is 198.18.9.2 (hop 3); the host responds
 * to ping, but not on port 443". The words name the destinations if these differ from each other,
 * or from KNOWN, the "address:port" that the reader has seen, which may be NULL. The caller frees
 * the text. NULL: PATHS, which may be NULL, has no complete trace by TCP, or only
 * traces that disagree with its member "reported" (alert_paths.h).
 */
char *stop_words(const json_t *paths, const char *known, enum notification_language language);
/* Says why the traces of PATHS, which has the member "reported", are not described. */
char *stop_words_inconclusive(const json_t *paths, enum notification_language language);
/* Appends "the packets go in a loop through 192.0.2.1 and 192.0.2.2" to *WORDS. */
void stop_words_add_loop(char **words, const struct path_loop *loop, bool ja);

#endif
