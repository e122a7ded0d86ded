// SPDX-License-Identifier: MIT
/*
 * Alerts as documents: case ids, evidence, the event sequence and the live stream. A transition and its
 * outgoing messages are one transaction of the store. If the store is broken, they continue from memory,
 * and the operator is notified.
 */
#ifndef QUORATE_ALERTS_H
#define QUORATE_ALERTS_H

#include "coordinator/alerts/routing.h"
#include "coordinator/core/outage/outage.h"
#include "coordinator/notify/notify.h"
#include "coordinator/store/store.h"
#include "proto/alert.h"

struct alerts;
struct registry;
struct alert_listener;

/* An event of the stream. */
struct published_event {
	enum event_type type;
	const char *organization; /* of an alert; NULL: the event is about something else */
	bool urgent;              /* it wakes people for a critical alert */
	const char *text;         /* {"type": "alert.opened", "timestamp", "data": {alert}} */
};
/* EVENT is borrowed. SEQUENCE is its number; 0: it has none yet, since the store is broken. */
typedef void (*alert_event_fn)(void *arg, int64_t sequence, const struct published_event *event);
/* Subscribes FN to future events. Each is delivered after its commit, or once the store is found to be
 * degraded. Read earlier events with store_query_events(after): there is no gap if the listener is
 * registered first (drop duplicates by sequence). */
struct alert_listener *alerts_listen(struct alerts *a, alert_event_fn fn, void *arg);
void alerts_unlisten(struct alerts *a, struct alert_listener *l);
/* Whether listeners have got events that store_query_events() may not find yet. */
bool alerts_ahead_of_store(const struct alerts *a);
/* Whether so many events await their commit that another one would only use memory: nobody is notified
 * before the commit. */
#define ALERTS_BACKLOG_EVENTS 2000
bool alerts_has_backlog(const struct alerts *a);

/* ---- for the verdicts: transitions of one monitor or probe */

/* The contents of an alert. All JSON is borrowed; NULL leaves the field unchanged (or null in a new
 * alert). */
struct alert_facts {
	enum alert_kind kind;
	enum severity severity;
	struct id subject;        /* the monitor's, probe's or objective's id */
	const char *organization; /* NULL: nobody's in particular */
	json_t *monitor;          /* {id, name, type, target, service}; NULL for a probe's */
	json_t *probe;            /* {id, name, region, fault}; NULL for a monitor's */
	json_t *objective; /* {id, name, target, period, services, exhausted}; NULL for others */
	const char *reason_code, *reason_text;
	bool blocked;        /* with a reason: the target refuses all seats */
	bool unconfirmed;    /* with a reason: the alert only informs, see struct alert_reason */
	bool packet_loss;    /* with a reason: see struct alert_reason */
	const char *pattern; /* with a reason: see struct alert_reason */
	json_t *certificate; /* struct alert_certificate */
	int64_t started_wall_ms; /* UNSET: as it was */
	int64_t ended_wall_ms;   /* for alerts_resolve(): when the cause ended; 0: not known */
	int64_t held_ms;         /* of a new one: how long it was held back */
	int64_t worse_wall_ms; /* for alerts_change(): since then the failure is a worse one; 0: it is not */
	bool has_several_hosts; /* or addresses, of which each vote has the findings */
	bool is_relapse;        /* it is worse only in that the monitor had worked before */
	json_t *observed, *quorum, *votes, *labels;
	json_t *regions, *changes; /* an empty value removes the field */
	json_t *monitors;          /* names listed in a probe's alert */
	json_t *mass_flip; /* that held this transition back, see mass_flips_json; NULL: none */
};

MUST_CHECK struct alerts *alerts_new(
	struct store *store, struct notify *notify, const char *url); /* NULL after logging why */
void alerts_free(struct alerts *a);
/* Also sends alerts to the channels that organizations have in REGISTRY (borrowed). Call it before the
 * first event, because it completes alerts stored by an earlier release. */
void alerts_set_registry(struct alerts *a, struct registry *registry);
/* Opens an alert, unless one with this kind and subject is already open. Returns its case id. */
const char *alerts_raise(struct alerts *a, const struct alert_facts *facts);
void alerts_change(struct alerts *a, const struct alert_facts *facts);
/* Updates the open alert with the reason, objective and monitors of FACTS, whose figures change
 * constantly. Sends no message. */
void alerts_refresh(struct alerts *a, const struct alert_facts *facts);
/* Changes the open alert of kind FROM to facts->kind, keeping its case. */
void alerts_promote(struct alerts *a, enum alert_kind from, const struct alert_facts *facts);
void alerts_resolve(struct alerts *a, const struct alert_facts *facts);
/* Closes the alert of an object that is gone. WHY becomes the alert's "closed_because". */
void alerts_withdraw(
	struct alerts *a, enum alert_kind kind, const struct id *subject, const char *why);
/* Notes in the open alert of SUBJECT that it holds back the alerts of the monitor NAME; no message.
 * False: there is no such alert. */
bool alerts_hold_back(
	struct alerts *a, enum alert_kind kind, const struct id *subject, const char *name);
/* Stores PATHS (borrowed; see paths_compare()) in the open down or regional alert of the monitor SUBJECT,
 * without sending a message. alerts_paths() returns them as a new reference; NULL: there are none. */
void alerts_add_paths(struct alerts *a, const struct id *subject, json_t *paths);
json_t *alerts_paths(struct alerts *a, const struct id *subject);
/* The changes that the open alert names, as a new reference; NULL: there are none. */
json_t *alerts_changes(const struct alerts *a, enum alert_kind kind, const struct id *subject);
/* The certificate in SUBJECT's certificate alert, even if that was closed manually; borrowed. NULL: there
 * is no such alert. */
const struct alert_certificate *alerts_certificate(
	const struct alerts *a, const struct id *subject);
/* Replaces the certificate and stores the alert, without sending a message. With NULL, the alert keeps its
 * certificate. */
void alerts_set_certificate(struct alerts *a, const struct id *subject, const json_t *certificate);
/* What the verdicts know about the subject of an alert. */
struct alert_condition {
	struct outage outage;    /* of what handles it, only in_maintenance is set */
	const struct id *parent; /* the ancestor whose outage explains it; NULL: none is down */
	int64_t remind_ms;       /* 0: never */
	const char *name; /* of the monitor now; NULL: the subject is no monitor, or is gone */
	const char *memo;
};
typedef struct alert_condition (*alert_condition_fn)(void *arg, const struct id *subject);
/* Called before a message that no event has caused, such as a reminder. It may call alerts_update_evidence() with
 * the current facts. */
typedef void (*alert_restate_fn)(void *arg, enum alert_kind kind, const struct id *subject);
/* Called when somebody is to be woken once checks from AT_MS on have confirmed the alert of SUBJECT. */
typedef void (*alert_recheck_fn)(void *arg, const struct id *subject, int64_t at_ms);
/* The functions may be NULL. */
void alerts_set_conditions(struct alerts *a, alert_condition_fn condition, alert_restate_fn restate,
	alert_recheck_fn recheck, void *arg);
/* Called when the outage of MONITOR wakes somebody. Before it returns, it raises or changes the alerts of the other outages of that
 * host, so that they can join. It gets the ARG of alerts_set_conditions(). */
typedef void (*alert_invite_fn)(void *arg, const struct id *monitor, bool all_organizations);
void alerts_set_host_outages_callback(struct alerts *a, alert_invite_fn invite);
/* The outage of MONITOR as the verdicts report it. */
struct outage alerts_outage(const struct alerts *a, const struct id *monitor);
/* Whether a wake-up has been planned for the unacknowledged alert of KIND about MONITOR, but no attempt has begun. */
bool alerts_has_pending_page(
	const struct alerts *a, enum alert_kind kind, const struct id *monitor);
/* Gives the open alert the evidence of FACTS, if their reason or their monitor is new. The message that follows stores it. */
void alerts_update_evidence(struct alerts *a, const struct alert_facts *facts);
/* The same if no message follows. */
void alerts_update_evidence_and_save(struct alerts *a, const struct alert_facts *facts);
/* The options of coordinator.yml; REGIONAL_DELAY_DEFAULT_MS and 0 until this is called. */
void alerts_set_delays(struct alerts *a, int64_t regional_ms, int64_t wake_after_ms);
struct routing_delays alerts_delays(const struct alerts *a);
/* The wake_after of M itself, or else of the coordinator. */
struct monitor;
int64_t alerts_wake_after_ms(const struct alerts *a, const struct monitor *m);
/* Records whether MONITOR is DOWN, with or without an alert. Call it before the monitor's alerts are
 * updated for a change, and periodically while a parent holds them back. */
void alerts_record_outage(struct alerts *a, const struct id *monitor, bool down);
/* Sends the notifications that become due without an event: later steps, reminders, and openings for
 * recipients that the routes name now. Each call reviews a few alerts, and returns whether more remain.
 * After the last alert it starts over; a pass should begin about once a second. */
bool alerts_review(struct alerts *a, int64_t wall_ms);
/* Calls FN for each open alert that can carry the page for an outage. ALERT is its id. */
void alerts_each_outage(const struct alerts *a,
	void (*fn)(void *arg, const struct id *monitor, const char *alert, enum alert_kind kind),
	void *arg);
/* The state that another run needs to continue MONITOR's open down alert; a new reference. NULL: there is
 * no such alert. */
json_t *alerts_snapshot(struct alerts *a, const struct id *monitor);
/* Commits the alert in SNAPSHOT, which the store lacks, and sends its undelivered messages. The alert is
 * closed at once unless GOES_ON is set, which is possible only before the verdicts start. Returns false if
 * SNAPSHOT is unusable. */
bool alerts_adopt(struct alerts *a, const json_t *snapshot, bool goes_on);
/* The case id of the open alert with this kind and subject, or NULL. */
const char *alerts_case(const struct alerts *a, enum alert_kind kind, const struct id *subject);
/* Iterates over the alerts to restore at startup for the kind of subject ABOUT: open alerts, and manually
 * closed ones whose cause persists. FN may withdraw the alert that it receives. */
void alerts_each_lasting(const struct alerts *a, enum alert_subject about,
	void (*fn)(void *arg, const struct alert *alert), void *arg);
/* Sends an event about the coordinator itself (EVENT_DEGRADED) to the stream and every channel. Takes
 * ownership of DATA. */
void alerts_publish_coordinator_event(struct alerts *a, enum event_type type, json_t *data);
/* The same, but it wakes nobody: pushes are quiet, and pagers, calls and SMS get nothing. */
void alerts_publish_quiet_coordinator_event(struct alerts *a, enum event_type type, json_t *data);
/* Sends such a message only to the channels that can wake, and without an event. */
void alerts_post_coordinator_page(struct alerts *a, enum event_type type, json_t *data);
/* Reports to the outbox that the coordinator has been offline since FROM_AT_MS, and that it no longer is. */
void alerts_report_offline(struct alerts *a, int64_t from_at_ms);
void alerts_report_online(struct alerts *a);

/* ---- for people (people.c) */

/* Replaces the name PERSON with SOMEBODY in the alerts in memory. For stored alerts, see
 * store_rename_person(). */
void alerts_rename_person(struct alerts *a, const char *person, const char *somebody);

/* These limits keep a message below 20 kB, as receivers expect. */
#define COMMENT_MAX_BYTES 500
#define COMMENTS_MAX      20
#define PAST_ACTS_MAX     20

enum alert_verb {
	VERB_ACKNOWLEDGE,
	VERB_COMMENT,
	VERB_CLOSE,
	VERB_REOPEN,
	VERB_REQUEST_ACTION /* notifies the channels, so that one of them runs its configured action */
};
struct alert_act {
	enum alert_verb verb;
	const char *by;      /* who: the name of an API key */
	const char *comment; /* NULL: none; VERB_COMMENT has one */
	bool by_customer;    /* see provider.h */
};
enum alert_outcome {
	ALERT_ACTED,   /* DONE will be called */
	ALERT_SAME,    /* already in that state; nobody is notified again */
	ALERT_REFUSED, /* WHY has the reason */
	ALERT_UNKNOWN  /* neither open nor closed by hand with its cause lasting: ask the store */
};
#define ALERT_WHY_SIZE 256
/* STORE_OK: stored; STORE_DEGRADED: done, and kept in memory until the store works again. */
typedef void (*alert_done_fn)(void *arg, enum store_error error);
/*
 * Applies a person's action to the alert ID_OR_CASE. With ALERT_ACTED and ALERT_SAME, *DOCUMENT receives
 * the resulting alert as a new reference; DOCUMENT may be NULL. A manually closed alert stays closed until
 * its cause has ended, and may be reopened until then; only a worsening opens another one.
 */
MUST_CHECK enum alert_outcome alerts_apply_action(struct alerts *a, const char *id_or_case,
	const struct alert_act *act, json_t **document, char why[ALERT_WHY_SIZE],
	alert_done_fn done, void *arg);
/* Whether a later step of the escalation of an alert reaches somebody other than the person of CHANNEL. */
bool alerts_has_next_step(struct alerts *a, const char *id_or_case, const char *channel);
/* Makes the next escalation step due now, and stores the change. */
void alerts_escalate_now(struct alerts *a, const char *id_or_case, const char *channel);
/* The alert in memory with this id or case, which may be closed by hand; borrowed until it changes. NULL: ask the store. */
const struct alert *alerts_get(const struct alerts *a, const char *id_or_case);
/* Like alerts_get(), but returns the document as a new reference. */
json_t *alerts_find(const struct alerts *a, const char *id_or_case);
/* All channels that have got this alert, or are going to, as a new array. It is empty if the alert is not in memory. */
json_t *alerts_recipients(const struct alerts *a, const char *id_or_case);
/* The case id of the dismissed alert of this kind and subject, closed by hand; or NULL. */
const char *alerts_dismissed_case(
	const struct alerts *a, enum alert_kind kind, const struct id *subject);

/* The ids of the newest F->limit open alerts that F selects, newest first, in a new array. (Closed ones: store_query_alerts.) */
json_t *alerts_open_ids(const struct alerts *a, const struct alert_filter *f);
/* The ids of all *N open alerts, unordered. The caller frees them. A JSON array of so many would hold the loop. */
struct id *alerts_all_open_ids(const struct alerts *a, size_t *n);
/* The case ids of the open alerts whose opening CHANNEL has received (NULL: of all open alerts),
 * unordered, in a new array. */
json_t *alerts_open_cases(const struct alerts *a, const char *channel);
/* Lets the outbox read the open alerts, which it repeats to receivers that forget them. */
void alerts_register_with_outbox(struct alerts *a);
/* The number of alerts that have an incident at the pager CHANNEL. This scans all alerts. */
size_t alerts_count_incidents(const struct alerts *a, const char *channel);
/* For notify_set_planner(). */
struct notify_planner alerts_outbox_callbacks(struct alerts *a);
/* An unhandled critical alert of which CHANNEL has got an opening, and that should wake somebody by now but does not;
 * if possible the case PREFERRED. Borrowed, or NULL. */
const struct alert *alerts_find_needing_fallback(
	struct alerts *a, const char *channel, const char *preferred);
/* The channels of the organization `default` that are recipients of open alerts from outside of SCOPE, as the keys of a new object. */
json_t *alerts_provider_channels(const struct alerts *a, const char *scope);
/* The number of open alerts that SCOPE owns, and how many of them reach nobody. */
size_t alerts_count_owned(const struct alerts *a, const char *scope, size_t *unreached);
size_t alerts_count_open(const struct alerts *a);
/* The open alerts that no channel has got or is going to get. */
size_t alerts_count_unreached(const struct alerts *a);

#endif
