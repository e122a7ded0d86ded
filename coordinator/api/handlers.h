// SPDX-License-Identifier: MIT
/* What the handlers of the API's resources share. */
#ifndef QUORATE_API_HANDLERS_H
#define QUORATE_API_HANDLERS_H

#include "coordinator/api/api.h"
#include "proto/base/buf.h"
#include "proto/base/task.h"

#define PAGE_DEFAULT 100
#define PAGE_MAX     500

/* ---- respond.c: queries and answers. Those that return bool answer the request themselves when
 * they return false. */

/* ?NAME= as a whole number; FALLBACK when absent. */
bool query_int(struct api_request *r, const char *name, int64_t min, int64_t max, int64_t fallback,
	int64_t *out);
/* ?NAME= as a time in the format of RFC 3339; FALLBACK when absent. */
bool query_time(struct api_request *r, const char *name, int64_t fallback, int64_t *out_wall_ms);
/* ?from= and ?to= as a period of at most MAX_DAYS. By default it is a day, and ends at NOW_WALL_MS. */
bool query_from_to(struct api_request *r, int64_t now_wall_ms, int max_days, int64_t *from_wall_ms,
	int64_t *to_wall_ms);
/* ?ids= as the ids of monitors, separated by commas; none when absent. */
#define QUERY_IDS_MAX 100
bool query_ids(struct api_request *r, struct id out[QUERY_IDS_MAX], size_t *n);
/* ?NAME= as one of NAMES (NULL-ended); -1 when absent. */
bool query_enum(struct api_request *r, const char *name, const char *const *names, int *out);
/* ?NAME=true or false; false when absent. */
bool query_bool(struct api_request *r, const char *name, bool *out);
/* ?audience=operator or customer, ?lang=en or ja: how an alert or an explanation is to be shown. */
extern const char *const audience_names[];
struct api_view {
	bool customer, japanese;
};
bool query_view(struct api_request *r, struct api_view *out);
/* ?cursor= as an id; zero when absent. */
void refuse_cursor(struct api_request *r, const char *text);
bool query_cursor(struct api_request *r, struct id *out);

/* {"items": ITEMS, "next_cursor": CURSOR or null} with status 200; takes ITEMS. */
void reply_list(struct api_request *r, json_t *items, const char *cursor);
/*
 * ---- listing.c: a list for which many objects have to be looked at. This is done step by step, while the
 * loop goes on. A handler has a struct of its own that begins with this one, from mem_alloc().
 */
struct listing {
	struct api_request *r;
	struct task task;
	json_t *items;             /* what NEXT adds to the list */
	size_t n;                  /* how many were added before */
	struct buf text;           /* the answer, so far */
	char *scope;               /* of the caller's key, see registry_sees() */
	char cursor[ID_TEXT_SIZE]; /* of the next page; "": there is none */
	struct id last;            /* for NEXT: the object that was looked at last */
	bool suspended; /* set by NEXT, which is not called again before listing_resume() */
	bool (*next)(struct listing *l);
	/* frees what the handler's struct has more; may be NULL */
	void (*clear)(struct listing *l);
};
#define LIST_MAX_BYTES (1 << 30) /* larger than any list can be */
/* Lets R keep L while the store is read, before listing_start(). */
void listing_keep(struct listing *l, struct api_request *r);
/* Takes L. Calls NEXT, which looks at one object and may add it to `items`, until it returns false. Then the
 * list is the answer. */
void listing_start(struct listing *l, struct api_request *r, bool (*next)(struct listing *l));
/* Continues a suspended listing, in a later turn of the loop. */
void listing_resume(struct listing *l);
/* The object ID as an item of the list; NULL if it no longer exists, or is not the caller's. */
typedef json_t *listing_item_fn(struct listing *l, const struct id *id);
/* Lists the objects with IDS, an array of struct id, which it takes. Objects may be removed or replaced between
 * two steps, so no step may depend on the object of the step before. */
void listing_start_ids(struct api_request *r, struct buf *ids, listing_item_fn *item);

/* 422 with what is wrong; nothing was stored. */
void reply_invalid(struct api_request *r, const struct problems *problems);
/* 404 for the WHAT ("monitor") named in the address. */
void reply_not_found(struct api_request *r, const char *what);
/* 503: the change was not stored, and has no effect. */
void reply_store_error(struct api_request *r);
/* Ends REQUEST once the registry has removed an object: 204, or what the store could not do. */
void reply_removed(void *request, enum store_error error, const struct id *id);
/* Looks up an alert that is not in memory, by id or case id: FN gets a list of one or none. */
void alert_query(struct api_request *r, store_list_fn fn);
/* The same, but an open alert comes from memory, and then FN is called at once. */
void alert_fetch(struct api_request *r, store_list_fn fn);
/* The alert in the LIST that FN gets, if it is of the caller's organizations. NULL after responding. */
const json_t *alert_found(struct api_request *r, const json_t *list);
/* The open alert with this id or case, a new reference; NULL: there is none. */
json_t *alert_find_open(struct alerts *alerts, const char *text);
/* ALERT as the caller may see it, a new reference; NULL: not at all. */
json_t *alert_for_caller(const struct api_request *r, const json_t *alert);
/* The scope of the caller's key, see registry_sees(); NULL: all organizations. */
const char *caller_scope(const struct api_request *r);
/* Sets NAME to TEXT, null for NULL. */
void json_set_text(json_t *object, const char *name, const char *text);
struct channel_facts;
json_t *channel_json(const struct channel_facts *facts);
/* CONVERT(TAKE), such as audience_japanese(); NULL if TAKE is NULL. */
json_t *json_convert(json_t *take, json_t *(*convert)(const json_t *document));

/* ---- monitors.c, monitor_input.c */
/* As answers show it; a new reference. */
json_t *monitor_json(const struct api_request *r, const struct registered *entry, bool effective);
/* The monitor named in the address; answers 404 itself. */
struct registered *find_monitor(struct api_request *r);
/*
 * Reads a monitor as a sender wrote it, ready for the registry. Where IN says "[redacted]",
 * the value is taken from STORED (may be NULL); a marker without a stored value is a problem. The
 * organization is the one of IN, else of STORED, else the only one of SCOPE, the sender's; it has to be in SCOPE. PATH as in
 * schema_decode_at. A new reference.
 */
json_t *monitor_input(struct registry *registry, const char *scope, const json_t *in,
	const struct monitor *stored, const char *path, struct problems *problems);
bool monitor_input_has_redacted(const json_t *in);
/* Plans the monitor in the body of R, which replaces STORED (NULL: a new one). NULL after responding with the problems. */
struct plan *monitor_plan_body(struct api_request *r, const struct monitor *stored);
/* The same for INPUT, which is taken, and already has PROBLEMS. */
struct plan *monitor_plan(struct api_request *r, json_t *input, const struct monitor *stored,
	struct problems *problems);

/* ---- channels.c */
/* Returns false after responding with 403, if the channel NAME of an organization has alerts that the caller may not read. */
bool may_test_channel(struct api_request *r, const char *name);
struct trial_result;
void reply_channel_test(struct api_request *r, const char *name, const struct trial_result *result);
/* Like notify_each_channel(), for the channels of the caller, and without anything about alerts that it may not read. */
void caller_each_channel(const struct api_request *r,
	void (*fn)(void *arg, const struct channel_facts *facts), void *arg);

/* ---- secrets.c */
/* In an organization only its admins change secrets. Returns false after responding. */
bool may_change_secrets(struct api_request *r);

/* ---- monitor_defaults.c */
/* TAKE with the defaults of its organization where it says nothing; takes it. A new reference. */
json_t *monitor_fill_in(struct registry *registry, json_t *take);
/* Adds to SHOWN what M has where its organization has a default. */
void monitor_restate(struct registry *registry, const struct monitor *m, json_t *shown);

/* Adds "warnings" to OUT, when M has credentials in the clear that should be secrets, or IN, what it was
 * made from, has values that are often meant otherwise. IS_NEW: M is being added. */
void monitor_set_warnings(struct registry *registry, json_t *out, const struct monitor *m,
	const json_t *in, bool is_new);

/* ---- missing_targets.c */
/* Adds `missing_targets` to STATUS, if SCOPE has such monitors. */
void missing_targets_add(struct registry *r, const char *scope, json_t *status);

/* ---- results.c */
/* The present and the next pin of the door's own key, separated by a semicolon; null without a door. */
json_t *door_pins_json(const struct coordinator *c);

/* ---- status.c, customer_status.c */
json_t *monitor_counts_json(const struct verdict_counts *counts, size_t total);
/* The status as a customer's key sees it. */
void reply_customer_status(struct api_request *r);

/* ---- rotas.c */
extern const struct schema take_over_schema; /* {"who", "from", "to", "for"} */

/* ---- organizations.c */
/* ?organization= as the name of one that the caller sees; NULL when absent. Returns false after answering. */
bool query_organization(struct api_request *r, const char **out);

/* ---- monitor_pause.c */
extern const struct schema pause_request_schema; /* {"for", "until", "reason", "keep_longer"} */
extern const struct schema resume_request_schema;

/* ---- maintenances.c */
extern const struct schema maintenance_selection_schema;
struct coverage;
/* Adds to OUT the names of the monitors that C names, and how many it covers. */
void coverage_describe(const struct api_request *r, const struct coverage *c, json_t *out);
/* If an operator's request R has left the organization of C to its default, adds to OUT the others that C would match. */
void coverage_describe_others(struct api_request *r, const struct coverage *c, json_t *out);

/* ---- alerts.c, alert_people.c, alert_many.c, template_preview.c */
extern const struct schema alert_note_schema; /* {"comment"} */
extern const struct schema alert_selection_schema;
int alert_check_comment(const void *value, const char **why); /* for struct field */
extern const struct schema template_preview_schema;
extern const char *const alert_choice_names[]; /* open closed any */

#endif
