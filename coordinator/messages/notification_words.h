// SPDX-License-Identifier: MIT
/* The words of notifications in all languages. No sentence is put together here. */
#ifndef QUORATE_NOTIFICATION_WORDS_H
#define QUORATE_NOTIFICATION_WORDS_H

#include "coordinator/messages/notification.h"
#include "quorate/verdict.h"

/* The phrases that describe a monitor or a probe, for one kind of alert. The English words follow
 * the name after a blank, the Japanese ones directly. */
struct kind_words {
	const char *lasts[NOTIFICATION_LANGUAGES]; /* the alert is open: "has been down" */
	const char *over[NOTIFICATION_LANGUAGES];  /* it has closed: "works again" */
	const char *noun[NOTIFICATION_LANGUAGES];  /* for the subject: "down" */
	/* The rest is optional. */
	const char *was[NOTIFICATION_LANGUAGES]; /* the past of `lasts`, if it is not regular */
	const char *written;                     /* replaces the English `lasts` in an SMS */
	const char *timeless; /* replaces it in an SMS and a call, which then omit the time */
};
/* The words for the kind of ALERT, or more exact ones for its reason. */
const struct kind_words *notification_words_of(const struct alert *alert);
/* The phrase `over` for ALERT, or another one if a partial outage continues. */
const char *notification_words_over(const struct alert *alert, enum notification_language language);
/* Whether the reason CODE (may be NULL) has its own phrases, which replace those of KIND. */
bool notification_has_own_words(enum alert_kind kind, const char *code);
/* The past tense of `lasts`: "was down". The caller frees it. */
char *notification_past(const struct kind_words *words, enum notification_language language);
/* Whether ALERT is about the probes as a whole. */
bool notification_is_about_fleet(const struct alert *alert);
bool notification_is_about_job(const struct alert *alert);
/* The name of the monitor, probe or objective of ALERT, or "?". */
const char *notification_name_of(const struct alert *alert, enum notification_language language);
/* Whether ALERT has closed without its regular end, which is a recovery or the acceptance of its
 * new value. */
bool notification_is_withdrawn(const struct alert *alert);
/* Why ALERT has closed without a recovery, in LANGUAGE; NULL: it has not. */
const char *notification_closed_because(
	const struct alert *alert, enum notification_language language);
/* When the cause of ALERT began; UNSET: it has no times. */
int64_t notification_began_wall_ms(const struct alert *alert);
/* The start time for the phrase `lasts`: for a flapping monitor that is down, that of the current
 * outage. */
int64_t notification_since_wall_ms(const struct alert *alert);
/* When the cause ended or, if that is not known, when ALERT closed; UNSET: it is open. */
int64_t notification_ended_wall_ms(const struct alert *alert);
/* Writes how long ALERT has lasted to TEXT, and returns TEXT. NULL: it has not closed. */
char *notification_lasted(
	char text[TEXT_SIZE], const struct alert *alert, enum notification_language language);
/* TEXT, or "?" in the place of NULL. */
static inline const char *notification_or_unknown(const char *text)
{
	return text ? text : "?";
}

enum notification_label {
	LABEL_TARGET,
	LABEL_SCHEDULE,
	LABEL_CERTIFICATE,
	LABEL_REASON,
	LABEL_HOSTS,
	LABEL_ERROR,
	LABEL_PAGE_TITLE,
	LABEL_ADDRESS,
	LABEL_CHANGES,
	LABEL_PATH,
	LABEL_REGIONS,
	LABEL_WORKING,
	LABEL_PENDING,
	LABEL_CONFIRMED,
	LABEL_OVERRULED,
	LABEL_SEVERITY,
	LABEL_CASE,
	LABEL_BY,
	LABEL_COMMENT,
	LABEL_SERVICE,
	LABEL_MONITORS,
	LABEL_UNCHECKED,
	LABEL_ROUTING,
	LABEL_MEMO,
	LABEL_HEADERS,
	LABEL_RESPONSE,
	LABEL_OUTPUT,
	LABEL_CHILDREN,
	LABEL_REQUESTS,
	LABEL_LINK,
	LABEL_ORGANIZATIONS,
	LABEL_CAUSES,
	LABEL_COMMON,
	LABEL_CRITICAL,
	LABEL_NEW,
	LABEL_WORSE,
	LABEL_CHANGED,
	LABEL_BRIEF,
	LABEL_CLOSED,
	LABEL_WITHDRAWN,
	LABEL_NOTICES,
	LABEL_LIST,
	LABEL_ACKNOWLEDGE,
	LABEL_COUNT
};
extern const char *const notification_labels[LABEL_COUNT][NOTIFICATION_LANGUAGES];
extern const char *const notification_severities[][NOTIFICATION_LANGUAGES]; /* by enum severity */
/* Ends the sentence about an alert whose recheck has timed out. */
extern const char *const notification_unchecked[NOTIFICATION_LANGUAGES];
extern const char *const notification_repeated[NOTIFICATION_LANGUAGES];
/* The note for a message that is sent while the database is unavailable. */
extern const char *const notification_from_memory[NOTIFICATION_LANGUAGES];

#endif
