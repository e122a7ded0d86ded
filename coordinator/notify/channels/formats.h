// SPDX-License-Identifier: MIT
/* The payload formats of webhooks. A program that accepts one of them needs no adapter. */
#ifndef QUORATE_NOTIFY_FORMATS_H
#define QUORATE_NOTIFY_FORMATS_H

#include "quorate/attr.h"

#include <jansson.h>

enum webhook_format : int {
	FORMAT_STANDARD,     /* the message as Standard Webhooks have it */
	FORMAT_CLOUDEVENTS,  /* CloudEvents 1.0, structured */
	FORMAT_ALERTMANAGER, /* as Alertmanager sends to its webhooks, version 4 */
	FORMAT_MACKEREL,     /* as Mackerel sends to its webhooks */
	FORMAT_PUSHOVER,     /* the Message API of Pushover; the custom body adds the credentials */
	FORMAT_PAGER,        /* incidents for an on-call tool: webhook_pager.h */
	FORMATS
};
extern const char *const webhook_formats[]; /* their names; NULL-terminated */

/*
 * Converts MESSAGE with this ID to FORMAT, which is not FORMAT_PAGER; the caller frees the result.
 * NULL: the format cannot represent it. Takes ownership of OWN, the custom body for Pushover; it is
 * NULL for the other formats.
 */
char *format_message(enum webhook_format format, const char *id, json_t *message, json_t *own);
const char *format_content_type(enum webhook_format format);
/* Whether messages of the FORMAT are about one alert each. */
bool format_is_single(enum webhook_format format);

#endif
