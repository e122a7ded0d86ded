// SPDX-License-Identifier: MIT
/*
 * Shared by the files that read configurations of Zabbix. They convert the format of an export;
 * zabbix_translate.c gives the responses of the API that form.
 */
#ifndef QUORATE_CLI_IMPORT_ZABBIX_INTERNAL_H
#define QUORATE_CLI_IMPORT_ZABBIX_INTERNAL_H

#include "cli/import/import_internal.h"

#define ZABBIX_LEVELS_MAX 16  /* of templates, and of dependent items */
#define ZABBIX_DISCOVERED "4" /* in the flags of an item */

/* The context of an import. It owns the members that are not const. */
struct zabbix {
	bool is_complete;  /* all is from the API, so a trigger that is absent does not exist */
	bool has_actions;  /* an enabled action is known to reach somebody */
	json_t *templates; /* by their names */
	const json_t *global_macros;
	json_t *triggers, *derived; /* see zabbix_index.c */
	json_t *triggers_met;       /* the ids, or addresses, of those that belong to a check */
	json_t *macro_users;        /* the first host that uses each secret macro of its own */
	/* For each monitor: {"monitor", "host", "triggers": {ID: {ID of a dependency: its name}}},
	 * with its outage triggers only. */
	json_t *made;
	size_t n_metric_triggers;
	json_t *lost;  /* triggers: [{"trigger", "place", "why", "pages"}] */
	json_t *parts; /* the same by the key of a trigger's part; null: a monitor has that part */

	/* The host that is being converted. */
	const json_t *host;
	json_t *owners; /* the host and then its templates, by their technical names */
	json_t *checks; /* see zabbix_index_checks() */
	json_t *place;  /* see zabbix_set_place() */
	char *why_left; /* see zabbix_leave() */
};

static inline struct zabbix *zabbix_of(const struct import *im)
{
	return im->context;
}

/* ---- zabbix_macro.c: {$NAME} and {HOST.CONN} have their values in im->notes */
/* LEVELS has lists of templates: those linked to HOST, then those linked to these, and so on. */
void zabbix_set_macros(struct import *im, const json_t *host, const json_t *levels);
/* TEXT with the values of its macros. The caller frees it. */
char *zabbix_expand(struct import *im, const char *text);
/* The same for the name of a monitor, which must not depend on the source or the version of the
 * import. Only macros that an export has with a value are replaced. */
char *zabbix_expand_name(struct import *im, const char *text);
/* Makes {HOST.CONN} that of the host's interface with this reference; "": the default one. */
void zabbix_use_interface(struct import *im, const char *reference);
bool zabbix_has_macro(const char *text);
/* Whether TEXT has a macro. If so, the monitor will be paused. */
bool zabbix_pause_for_macro(struct import *im, const char *text);
/* A valid host in place of one that has a macro. */
#define ZABBIX_UNKNOWN_HOST "replace-the-macro.invalid"
/* Pauses the finished monitor if it has a macro, and reports what is uncertain about others. */
void zabbix_finalize_macros(struct import *im);

/* ---- zabbix_field.c */
/* Whether the flag NAME of OBJECT is YES, which old exports write as 1. */
bool zabbix_flag(const json_t *object, const char *name, bool otherwise);
/* Whether OBJECT has the status DISABLED. */
bool zabbix_is_disabled(const json_t *object);
/* Whether ITEM has the TYPE, which old exports write as NUMBER. */
bool zabbix_is_type(const json_t *item, const char *type, const char *number);
/* Whether the host group NAME is GROUP, or is nested in it. */
bool zabbix_is_in_group(const char *name, const char *group);
/* TEXT, which may have macros, as a duration in milliseconds, or -1. A number alone means
 * seconds. */
int64_t zabbix_duration_ms(struct import *im, const char *text);

/* The constant TEXT, with its macros and its suffix; NAN: it is no number. */
double zabbix_number(struct import *im, const char *text);
/* The member NAME of OBJECT, which the API gives as a string; 0: it is no natural number. */
int64_t zabbix_integer(const json_t *object, const char *name);
/* From 0 (not classified) to ZABBIX_DISASTER. */
#define ZABBIX_DISASTER 5
int zabbix_severity(const json_t *trigger);
const char *zabbix_severity_name(int severity);
/* The host groups of OBJECT as the API gives it, borrowed. */
json_t *zabbix_groups_of(const json_t *object);
/* Adds the objects of LIST to INDEX by their member NAME, and returns INDEX. */
json_t *zabbix_index_by(json_t *index, const json_t *list, const char *name);

/* Fields that items and web scenarios have: "1m;50s/1-5", and ENABLED. */
void zabbix_delay(struct import *im, const char *field, const json_t *value);
void zabbix_status(struct import *im, const char *field, const json_t *value);

/* ---- zabbix_expression.c: the syntax of keys and expressions. All results are new references. */
/* The parameters of KEY, "icmpping[,4]", without their quotes. */
json_t *zabbix_parameters(const char *key);
/* [{"host", "key"}] for each item that EXPRESSION names. */
json_t *zabbix_references(const char *expression);
/*
 * The alternatives of EXPRESSION, each a list of comparisons that must all hold:
 * {"function", "host", "key", "arguments": [], "operator", "constant"}. A constant keeps its
 * quotes, and macros are not replaced. NULL: the expression has another form.
 */
json_t *zabbix_clauses(const char *expression);
/* TEXT without the quotes around it, if it has any. The caller frees it. */
char *zabbix_unquoted(const char *text, size_t n);

/* ---- zabbix_index.c */
/* Adds the triggers and the derived items of EXPORT to the context. */
void zabbix_index(struct zabbix *z, const json_t *export);
/* Returns a key that all items of one scenario share, and any other KEY unchanged. The caller
 * frees it. */
char *zabbix_index_key(const char *key);
#define ZABBIX_SCENARIO_KEY "web.test\n" /* precedes the name of the scenario in such a key */
/* What decides whether a monitor alerts. The members are owned. */
struct zabbix_scope {
	/* The checks and their dependent items by zabbix_index_key(): {"item", "master"}, in which
	 * the master is the entry of the item that this one depends on. */
	json_t *items;
	json_t *triggers; /* all enabled ones that use these items, or items calculated from them */
	bool is_cut;      /* too many items are derived, so triggers may be missing */
};
/* Finds the scope of the current host's CHECKS. */
void zabbix_scope_init(struct zabbix_scope *s, struct zabbix *z, const json_t *checks);
void zabbix_scope_clear(struct zabbix_scope *s);
/* The entry of s->items that the comparison TERM uses, borrowed, or NULL. */
const json_t *zabbix_scope_entry(
	const struct zabbix_scope *s, const struct zabbix *z, const json_t *term);
/* Identifies TRIGGER, or a dependency on it, among those of all hosts. The caller frees it. */
char *zabbix_trigger_id(const struct zabbix *z, const json_t *trigger);
/* Whether a monitor has accounted for TRIGGER. */
bool zabbix_trigger_is_met(const struct zabbix *z, const json_t *trigger);

/* ---- zabbix_item.c */
/* Makes z->checks from the lists of items GROUPS: the items that share a monitor, by its target. */
void zabbix_index_checks(struct import *im, const json_t *groups);
/* Converts an item of GROUPS[GROUP]: simple checks and HTTP agents only. */
void zabbix_item(struct import *im, const char *host, size_t group, const json_t *item);

/* ---- zabbix_trigger.c */
/* What the triggers of a monitor have decided. */
struct zabbix_decision {
	json_t *outage_triggers; /* owned: those that now make the monitor down */
	json_t *converted;       /* owned: these, and those that have become thresholds */
};
/* Makes expectations from the triggers in SCOPE, which is that of CHECKS, the items that the
 * current monitor stands for. */
struct zabbix_decision zabbix_triggers(
	struct import *im, const struct zabbix_scope *scope, const json_t *checks);

/* ---- zabbix_window.c: functions of an item's last values */
/* The time from the first BAD value until all comparisons of CLAUSE hold, in milliseconds, if the
 * values were GOOD before. -1: they never hold, hold without it, or cannot be evaluated. */
int64_t zabbix_wait_ms(
	struct import *im, const json_t *clause, int64_t delay_ms, double good, double bad);
/* Sets FIRES[VALUE] to whether CLAUSE holds if all values are VALUE, for N values from 0 on.
 * Returns false if it cannot be evaluated. */
bool zabbix_evaluate(struct import *im, const json_t *clause, int64_t delay_ms, bool *fires, int n);

/* ---- zabbix_content.c */
enum zabbix_outcome { ZABBIX_LEFT, ZABBIX_THRESHOLD, ZABBIX_OUTAGE };
/* Converts the comparison TERM of what an HTTP agent has fetched. ENTRY is its item in the
 * scope. */
enum zabbix_outcome zabbix_content(
	struct import *im, const json_t *entry, const json_t *term, bool is_critical);

/* ---- zabbix_lost.c */
/* Notes why the current alternative of a trigger is left, unless z->why_left has a reason already.
 * The text follows "because". Returns ZABBIX_LEFT. */
enum zabbix_outcome zabbix_leave(struct import *im, const char *format, ...) PRINTF_LIKE(2, 3);
#define ZABBIX_NO_NUMBER "its constant is no known number"
/* Sets the check, or the host, that the triggers of the following calls belong to. */
void zabbix_set_place(struct zabbix *z, const char *name, bool is_enabled);
void zabbix_lose_trigger(struct zabbix *z, const json_t *trigger, const char *why);
/* A PART of a trigger is the index of an alternative, or ZABBIX_WHOLE. One that is passed, because
 * it needs the item ITEM_KEY, is lost unless some monitor takes it, before or afterwards. */
#define ZABBIX_WHOLE (-1)
void zabbix_pass_part(struct zabbix *z, const json_t *trigger, int part, const char *item_key);
void zabbix_take_part(struct zabbix *z, const json_t *trigger, int part);
/* Reports the lost triggers, with those of HOST_TRIGGERS that belong to no check. */
void zabbix_report_lost(struct import *im, const json_t *host_triggers);

/* ---- zabbix_event.c, zabbix_action.c: who is notified */
enum zabbix_truth { ZABBIX_NO, ZABBIX_MAYBE, ZABBIX_YES };

static inline enum zabbix_truth zabbix_and(enum zabbix_truth a, enum zabbix_truth b)
{
	return a < b ? a : b;
}

static inline enum zabbix_truth zabbix_or(enum zabbix_truth a, enum zabbix_truth b)
{
	return a > b ? a : b;
}

static inline enum zabbix_truth zabbix_not(enum zabbix_truth a)
{
	return (enum zabbix_truth)(ZABBIX_YES - a);
}

/* The objects of RESPONSES that conditions refer to, a new reference. */
json_t *zabbix_event_index(const json_t *responses);
/* Whether the problem of TRIGGER meets CONDITION. Both are as the API gives them. */
enum zabbix_truth zabbix_event_meets(
	const json_t *index, const json_t *trigger, const json_t *condition);
bool zabbix_is_tag_condition(const json_t *condition);
/* Adds the member "notifies" to each trigger in RESPONSES. Returns whether an enabled action
 * reaches somebody. */
bool zabbix_judge_triggers(const json_t *responses);
/* Whether Zabbix notifies anybody when the translated TRIGGER fires. */
enum zabbix_truth zabbix_notifies(const struct zabbix *z, const json_t *trigger);

/* ---- zabbix_silence.c */
/* Silences the current monitor if Zabbix notifies of no trigger in its SCOPE, and reports where it
 * may notify more than Zabbix. Returns whether Zabbix notifies. */
enum zabbix_truth zabbix_decide_silence(
	struct import *im, const struct zabbix_scope *scope, const json_t *converted);

/* ---- zabbix_monitor.c */
/* Gives the current monitor what the triggers of CHECKS and its host decide, and ends it. */
void zabbix_end_monitor(struct import *im, const json_t *checks);

/* ---- zabbix_parents.c, zabbix_maintenance.c: both need all monitors */
void zabbix_set_parents(struct import *im);
void zabbix_maintenance(struct import *im, const json_t *export);

/* ---- zabbix_web.c */
/* Converts a web scenario: to an http monitor if it has one step, and else to a journey. */
void zabbix_scenario(struct import *im, const char *host, const json_t *scenario);
/* Converts the request of an item of the type HTTP_AGENT, and removes the fields for it from
 * ITEM. */
void zabbix_http_agent(struct import *im, json_t *item);

/* ---- zabbix_api.c */
/* Reads a running Zabbix. Returns {"zabbix_api": {…}} with its responses, a new reference, or NULL
 * after printing the error to ERR. */
json_t *zabbix_fetch(const struct import_server *server, FILE *err);

/* ---- zabbix_timeout.c */
/* Adds the member "resolved_timeout" to the items in RESPONSES, if these have global timeouts. */
void zabbix_resolve_timeouts(const json_t *responses);

/* ---- zabbix_translate.c */
/*
 * RESPONSES in the form of an export, a new reference. A host has the checks of each template in
 * "inherited", with its own changes, and those from discovery in "discovered". Further members:
 * "derived" (all hosts, with their dependent and calculated items), "macros", "maintenances", the
 * number "metrics", and "host_triggers": all enabled ones, each with its "host" and an item's
 * "key". "unread" has the error for each part that the API has refused.
 */
json_t *zabbix_translate(const json_t *responses);

#endif
