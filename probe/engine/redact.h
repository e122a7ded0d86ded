// SPDX-License-Identifier: MIT
/*
 * Hides credentials in results. If the target echoes a credential that the check sent, in a body, a
 * redirect or anywhere else, the result shows [redacted] instead. The engine does it for every
 * check before its result is delivered.
 *
 * A credential is found as a whole, and by any six bytes of it, in the encodings of needles.h. The
 * user and password of Basic authentication are found, too.
 */
#ifndef QUORATE_PROBE_REDACT_H
#define QUORATE_PROBE_REDACT_H

#include "quorate/monitor.h"
#include "quorate/result.h"

/*
 * Hides the credentials of M in all texts of RESULT: values of secrets, of headers that usually
 * carry credentials, a request body that comes back as a whole, the keys in its URLs, and the
 * texts that the check has LEARNED. Texts keep within their limits.
 */
void redact_result(struct result *result, const struct monitor *m, const struct strings *learned);
/* The same for *TEXT alone, which is replaced. */
void redact_words(char **text, const struct monitor *m, const struct strings *learned);
/* The same, but only for credentials that could be guessed from a hash of *TEXT. */
void redact_guessable(char **text, const struct monitor *m);
/* Whether TEXT has the whole value of one of the secrets of M. */
bool redact_finds_secret(const struct monitor *m, const char *text);

#endif
