// SPDX-License-Identifier: MIT
/* Recognizes the challenge of a web firewall by the header that its vendor sets. The site behind it
 * got no request. */
#ifndef QUORATE_PROBE_HTTP_CHALLENGE_H
#define QUORATE_PROBE_HTTP_CHALLENGE_H

#include "probe/http/http_hop.h"

/* Returns REASON_HTTP_CHALLENGE with a DETAIL, or OK if the response in HOP is no challenge, or if
 * EXPECT asks for one: by its header, or by its status of 400 or more. */
enum reason http_challenge_judge(const struct http_hop *hop, const struct expect *expect,
	char detail[RESULT_DETAIL_MAX_BYTES]);

#endif
