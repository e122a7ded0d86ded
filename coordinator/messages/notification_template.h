// SPDX-License-Identifier: MIT
/*
 * Texts that operators and organizations write for their receivers, as templates (coordinator/messages/mustache.h). A template
 * gets its values from a notification, so it sees exactly what the audience of the channel may see.
 */
#ifndef QUORATE_NOTIFICATION_TEMPLATE_H
#define QUORATE_NOTIFICATION_TEMPLATE_H

#include "coordinator/messages/notification.h"

/* The names that templates may use; NULL behind the last. docs/templates.md explains them. A name "alerts.monitor" exists only inside
 * of the section "alerts". Besides, there is "label.NAME" for each label of a monitor. */
extern const char *const notification_names[];

/* Problems with TEMPLATE, the value of the key NAME of the channel at PATH: the line and the column, and why. */
void notification_check_template(
	const char *template, const char *path, const char *name, struct problems *problems);

/* Where the text goes, which decides how values are escaped. */
enum notification_place {
	NOTIFICATION_PLAIN, /* nothing acts upon the text */
	NOTIFICATION_HTML,
	NOTIFICATION_MARKED /* each value stands between NOTIFICATION_VALUE and NOTIFICATION_VALUE_END, for places with a markup of their own */
};
#define NOTIFICATION_VALUE     '\001'
#define NOTIFICATION_VALUE_END '\002'
/* What TEMPLATE makes of N; the caller frees it. NULL: the usual text has to do. TEMPLATE is NULL, or the message is none that it
 * can describe, or the result would be empty or too long. */
char *notification_fill(
	const struct notification *n, const char *template, enum notification_place place);

#endif
