// SPDX-License-Identifier: MIT
/*
 * Filters and translates documents for their readers. A customer sees everything about the
 * monitor and nothing about the operator: no probe names, other tenants or names of staff, no
 * addresses that may belong to the operator's proxies, and no internal problems. audience.c has
 * an allowlist of fields; all others are omitted.
 */
#ifndef QUORATE_AUDIENCE_H
#define QUORATE_AUDIENCE_H

#include "proto/alert.h"

/* An alert, or the explanation of a monitor (verdicts_explain()), for a customer; new references.
 * NULL for an alert about a probe, which customers do not see. */
json_t *audience_alert(const json_t *alert);
json_t *audience_explanation(const json_t *explanation);
bool audience_is_about_probe(const json_t *alert);

/*
 * What a customer may read of its own alert, by the API, the event stream and its channels alike; a
 * new reference. This is audience_alert() with the link and the memo, which the customer's key
 * reads in the monitor, too. Alerts about the customer's private probes are included. NULL: the
 * alert is about a shared probe.
 */
json_t *audience_own_alert(const json_t *alert);
/* ALERT for a channel that is meant for other alerts. The result borrows from ALERT. */
struct alert audience_without_details(const struct alert *alert);
/* Removes from RESULTS, an array of the results of a customer's monitors, the headers that
 * customers do not see. */
void audience_own_results(json_t *results);
/* Whether EVENT says only that an alert has a new comment. Customers see no comments. */
bool audience_is_comment(const struct alert_event *event);
/* Whether the organizations in SCOPE (registry_owns()) may read EVENT, an event of the stream or a
 * message about one. */
bool audience_may_read(const json_t *event, const char *scope);
/* The part of such an event, or of a message that lists several, that they may read; a new
 * reference. */
json_t *audience_event(const json_t *event);
/* DATA, that of a message which lists alerts, with each alert reduced by VIEW, and without
 * addresses; a new reference. */
json_t *audience_list(const json_t *data, json_t *(*view)(const json_t *alert));

/* Whether the text of REASON has details. For some reasons, a customer gets only their fixed
 * sentence. */
bool audience_has_details(const struct alert_reason *reason);

/* The Japanese text of REASON, that of an alert, with every figure of the English one. The caller
 * frees it. NULL: there is none. */
char *audience_reason_japanese(const json_t *reason);
/* The same from the members of a reason, each of which may be NULL. NOUN: see facts_ja.h. */
char *audience_reason_in_japanese(
	const char *code, const char *ja, const char *english, const char *noun);
/* The same for a message. It omits details that exist only in English, except for quotations and
 * addresses. */
char *audience_reason_only_japanese(const struct alert_reason *reason, const char *noun);
/* Puts the Japanese sentence of each reason in the place of its English one, at any depth. A new
 * reference. */
json_t *audience_japanese(const json_t *document);
/* Like audience_japanese(), in place. The recursion is bounded because the coordinator has built
 * VALUE. */
void audience_translate_to_japanese(json_t *value);

#endif
