// SPDX-License-Identifier: MIT
/*
 * Texts that operators and organizations write for their receivers, as templates
 * (coordinator/messages/mustache.h). A template gets its values from a notification, so it sees
 * exactly what the audience of the channel may see.
 */
#ifndef QUORATE_NOTIFICATION_TEMPLATE_H
#define QUORATE_NOTIFICATION_TEMPLATE_H

#include "coordinator/messages/notification.h"

/*
 * The names that templates may use; NULL-terminated. docs/templates.md explains them. A name
 * "alerts.monitor" exists only inside of the section "alerts". Besides, there is "label.NAME" for
 * each label of a monitor.
 */
extern const char *const notification_names[];

/* Validates TEMPLATE, the value of the key NAME of the channel at PATH. Adds the line, column and
 * cause of an error to PROBLEMS. */
void notification_check_template(
	const char *template, const char *path, const char *name, struct problems *problems);

/* Where the text goes, which decides how values are escaped. */
enum notification_place {
	NOTIFICATION_PLAIN, /* no escaping */
	/* Each value is enclosed in NOTIFICATION_VALUE and NOTIFICATION_VALUE_END, so that the
	 * channel can escape it for its own markup. */
	NOTIFICATION_HTML,
	NOTIFICATION_MARKED
};
#define NOTIFICATION_VALUE     '\001'
#define NOTIFICATION_VALUE_END '\002'
/* Renders TEMPLATE for N; the caller frees the result. Returns NULL if the default text must be
 * used: TEMPLATE is NULL or does not apply to this message, or the result would be empty or too
 * long. */
char *notification_fill(
	const struct notification *n, const char *template, enum notification_place place);

#endif
