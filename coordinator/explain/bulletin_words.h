// SPDX-License-Identifier: MIT
/* The words of bulletins in all languages. No sentence is put together here. */
#ifndef QUORATE_BULLETIN_WORDS_H
#define QUORATE_BULLETIN_WORDS_H

#include "coordinator/explain/bulletin.h"
#include "quorate/verdict.h"

/* What is said of a monitor, or a probe, whose alert has a certain kind. The English words follow the name after a blank,
 * the Japanese ones directly. */
struct kind_words {
	const char *lasts[BULLETIN_LANGUAGES]; /* the alert is open: "has been down" */
	const char *over[BULLETIN_LANGUAGES];  /* it has closed: "works again" */
	const char *noun[BULLETIN_LANGUAGES];  /* for the subject: "down" */
};
/* The words for the kind of ALERT, or more exact ones for its reason. */
const struct kind_words *bulletin_words_of(const json_t *alert);
/* Whether ALERT has closed without a recovery: by hand, or because its monitor was paused, changed or removed. */
bool bulletin_is_withdrawn(const json_t *alert);
/* The "closed_because" of an alert, such as `flapping`, that has ended although its monitor is down. */
#define CLOSED_WHILE_DOWN "the monitor is down"
/* The same for `slow` and `loss`, which also end like this while the monitor flaps or is recovering. */
#define CLOSED_IN_OUTAGE "the monitor is down or unstable"
/* Whether ALERT has closed because its new value was accepted. That is its regular end, although it is withdrawn. */
bool bulletin_is_accepted(const json_t *alert);
bool closing_is_acceptance(enum alert_kind kind, const char *because);
/* Why ALERT was withdrawn, in LANGUAGE; NULL: it was not. */
const char *bulletin_closed_because(const json_t *alert, enum bulletin_language language);

enum bulletin_label {
	LABEL_TARGET,
	LABEL_REASON,
	LABEL_REGIONS,
	LABEL_CONFIRMED,
	LABEL_OVERRULED,
	LABEL_SEVERITY,
	LABEL_CASE,
	LABEL_BY,
	LABEL_COMMENT,
	LABEL_SERVICE,
	LABEL_MONITORS,
	LABEL_MEMO,
	LABEL_RESPONSE,
	LABEL_REQUESTS,
	LABEL_LINK,
	LABEL_COMMON,
	LABEL_CRITICAL,
	LABEL_NEW,
	LABEL_CHANGED,
	LABEL_BRIEF,
	LABEL_CLOSED,
	LABEL_WITHDRAWN,
	LABEL_NOTICES,
	LABEL_LIST,
	LABEL_ACKNOWLEDGE,
	LABEL_COUNT
};
extern const char *const bulletin_labels[LABEL_COUNT][BULLETIN_LANGUAGES];
extern const char *const bulletin_severities[][BULLETIN_LANGUAGES]; /* by enum severity */
/* The name of what ALERT is about: a monitor, a probe or an objective. OTHERWISE, if it has none. */
const char *bulletin_name(const json_t *alert, const char *otherwise);
extern const char *const bulletin_repeated[BULLETIN_LANGUAGES];
/* The same of a message that is told without the database. */
extern const char *const bulletin_from_memory[BULLETIN_LANGUAGES];

#endif
