// SPDX-License-Identifier: MIT
/* The page behind the link that acknowledges an alert, as HTML without scripts. It is made for a
 * phone at night. */
#ifndef QUORATE_PAGES_ACK_PAGE_H
#define QUORATE_PAGES_ACK_PAGE_H

#include "coordinator/messages/notification.h"

#include <jansson.h>

/* The values of the form field "confirm". */
#define ACK_PAGE_ONE    "yes"
#define ACK_PAGE_CAUSES "causes"

struct ack_page {
	enum notification_language language;
	const json_t *alert; /* NULL: the link is unknown or has expired; or there is a list */
	/* The alerts of a digest that are not over; each has a button of its own. NULL: the link is
	 * about one alert. */
	const json_t *list;
	size_t over; /* how many alerts of the digest are over */
	/* Of a closed alert: the one that reports a failure of its monitor now, or NULL. */
	const char *other_case;
	const char *secret;        /* of the link; NULL: no screenshot is shown */
	struct registry *registry; /* has the time zones of organizations; may be NULL */
	const char *by;            /* in whose name the link acknowledges */
	/* The acknowledgement is in effect, and has to be repeated until it is stored. */
	bool not_stored;
	/* The link may acknowledge the causes of its alerts; with not_stored: it has done so. */
	bool causes;
	bool customer; /* the link was sent to a customer, who sees no names of people */
};
/* Renders PAGE as HTML. The caller frees the result. */
char *ack_page_html(const struct ack_page *page);
/* The page's Content-Security-Policy, which permits only its own style, form and screenshot. */
const char *ack_page_policy(void);
/* The style sheet that this policy permits, for other pages without scripts. */
const char *ack_page_style(void);

#endif
