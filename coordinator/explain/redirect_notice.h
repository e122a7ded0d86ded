// SPDX-License-Identifier: MIT
/*
 * Says that a monitor does not check the page that its author probably meant. It stops at a
 * redirect, which is a success, or follows one to another site, such as a parked domain or a login
 * provider. Either way, it stays up whatever the site's visitors get.
 */
#ifndef QUORATE_REDIRECT_NOTICE_H
#define QUORATE_REDIRECT_NOTICE_H

#include "proto/base/text.h"
#include "quorate/monitor.h"

#include <jansson.h>

/*
 * Sets "foreign_redirect" in OUT, unless the options of M show that the
 * redirect is intended. Sets "insecure_redirect" if a redirect from https to http was followed.
 * Sets "left_address" if one has led away from the address that M chose, or from HTTP/3.
 * FINDINGS are the votes of an explanation, or the results of a trial.
 */
void redirect_notice_add(json_t *out, const struct monitor *m, const json_t *findings);

/* The text of the most important notice that OUT has, borrowed; NULL: it has none. */
static inline const char *redirect_notice_words(const json_t *out)
{
	return value_text(out, "left_address.words",
		value_text(out, "foreign_redirect.words",
			value_text(out, "insecure_redirect.words", NULL)));
}

#endif
