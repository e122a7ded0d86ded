// SPDX-License-Identifier: MIT
/* The mail server, Twilio, Slack and PagerDuty. Each records the text of a request, and responds as the world says. */
#ifndef QUORATE_TESTS_LAST_MILE_PROVIDERS_H
#define QUORATE_TESTS_LAST_MILE_PROVIDERS_H

#include "tests/whole/world.h"

struct response {
	long status;      /* 0: there is no response */
	const char *text; /* static */
};

/* PATH follows RECIPIENTS_URL. */
struct response providers_take_request(const struct world *w, const char *path, const char *body);
struct response providers_take_mail(const struct world *w, const char *address, const char *mail);

#endif
