// SPDX-License-Identifier: MIT
/*
 * Hides credentials in results. If the target echoes a credential that the check sent, in a body, a
 * redirect or anywhere else, the result shows [redacted] instead. The engine does it for every
 * check before its result is delivered.
 *
 * A credential is found as a whole, and by any six bytes of it, in upper or lower case,
 * percent-encoded, or escaped as in JSON or HTML. The user and password of Basic authentication are
 * found, too. A target that encodes it otherwise (in base64, reversed, hashed) cannot be
 * recognized.
 */
#ifndef QUORATE_PROBE_REDACT_H
#define QUORATE_PROBE_REDACT_H

#include "quorate/monitor.h"
#include "quorate/result.h"

/*
 * Hides the credentials of M in all texts of RESULT: values of secrets, of headers that usually
 * carry credentials, and a request body or a key in the target that comes back as a whole; and the
 * texts that the check has LEARNED. Texts keep within their limits.
 */
void redact_result(struct result *result, const struct monitor *m, const struct strings *learned);
/* The same for *TEXT alone, which is replaced. */
void redact_words(char **text, const struct monitor *m, const struct strings *learned);

#endif
