// SPDX-License-Identifier: MIT
/* What the registry's files share: its tables, and the change that waits for the store. */
#ifndef QUORATE_REGISTRY_INTERNAL_H
#define QUORATE_REGISTRY_INTERNAL_H

#include "coordinator/registry/collection.h"
#include "proto/base/task.h"

#define REGISTRY_LISTENERS_MAX 8

struct listener {
	registry_listener_fn fn;
	void *arg;
};

struct change;

struct registry {
	struct store *store;
	struct secret_urls *links; /* may be NULL */
	struct collection collection[STORE_KIND_COUNT];
	uint64_t version;            /* +1 with each change of a collection */
	struct transaction *entered; /* see transaction_enter() */
	int64_t per_target;
	char *setup_file;            /* see remedies.h; may be NULL */
	struct probe *probes;        /* by name, sorted */
	struct probe *probe_keys;    /* by key */
	struct registered *monitors; /* by id, in the order of ids */
	struct registered *changed;  /* those with tenures, see former.h */
	struct monitor_key *monitor_names;
	struct monitor_key *monitor_externals;
	struct monitor_key *monitor_forms, *monitor_shown_names;
	struct shared_options *options;
	struct referred *referred; /* see references.h */
	struct owner *owners;      /* the organizations that have monitors */
	struct census *censuses;   /* of all organizations, by name */
	struct past *past;         /* see past.h; NULL: it is not opened */
	struct check_rates *loads; /* of all monitors */
	struct use *uses;          /* of their organizations */
	struct quotas quotas;
	struct trial_bucket *trial_buckets; /* see quota_trials.c */
	uint64_t generation;      /* +1 with each change of monitors, regions or secrets */
	struct loop *loop;        /* for work that is too long for one turn; NULL: none is */
	struct change *committed; /* the oldest that is not in memory yet, or not as a whole */
	struct task applying;
	int64_t pauses_due_wall_ms; /* until then, registry_end_pauses() has nothing to do */
	json_t *listed; /* by id, the monitors of listings.h; the value is the last name of one that is gone */
	json_t *reports; /* what coverage_report() has found for wide selectors; may be NULL */
	uint32_t last_key;
	struct listener listener[REGISTRY_LISTENERS_MAX];
	int n_listeners;
	uint64_t n_told;        /* changes that listeners were called for */
	struct change *changes; /* submitted, not yet committed, oldest first */
	json_t *author;         /* of the next changes, as in struct change */
};

/* A change on its way to the disk. `apply` makes it true in memory once it is committed. */
struct change {
	struct registry *registry;
	json_t *author; /* {"by", "client", "operator"}, for the audit log; NULL: nobody */
	void (*apply)(struct change *change);
	void (*drop)(struct change *change); /* frees what apply would have taken */
	registry_done_fn done;
	void *arg;
	struct id id;                    /* of the object, told to done */
	char *name;                      /* of a probe, reserved meanwhile; NULL: none */
	enum store_kind kind;            /* STORE_KIND_COUNT: a transaction without monitors */
	struct transaction *transaction; /* NULL: none */
	void *object;                    /* the parsed object, or the plan */
	/* Of a plan: the items that still have to be put into the batch; and after the commit, those that
	 * are not in memory yet. `apply` is called for each. */
	size_t left;
	struct store_batch *batch; /* of a plan, before it is submitted */
	struct task task;          /* fills the batch */
	bool reserved;             /* it is in the registry's list */
	enum store_error error;    /* of the commit */
	struct change *next_committed;
	struct change *prev, *next;
};

struct change *change_new(struct registry *r, enum store_kind kind, const struct id *id,
	registry_done_fn done, void *arg);
/* Whether a plan with the monitor ID is being prepared for the disk. What is submitted now would be overtaken
 * by it. */
bool change_gathers(const struct registry *r, const struct id *id);
/* From now on other changes collide with it. */
void change_reserve(struct change *change);
/* Takes B and CHANGE. */
void change_submit(struct change *change, struct store_batch *b);
void change_free(struct change *change);
/* Calls STEP(arg) until it returns false: at once, or in slices when there are more than a few steps (SIZE). */
void registry_work(
	struct registry *r, struct task *task, size_t size, bool (*step)(void *arg), void *arg);
/* Whether a change in flight has reserved NAME among objects of KIND. */
bool change_reserves(const struct registry *r, enum store_kind kind, const char *name);

void registry_tell(struct registry *r, enum registry_change what, void *object);

struct probe *registry_insert_probe(struct registry *r, struct probe *take);
struct registered *registry_insert_monitor(struct registry *r, struct monitor *take);
void registry_forget_probe(struct registry *r, struct probe *probe);
void registry_forget_monitor(struct registry *r, struct registered *monitor);
/* Tells the listeners first. */
void registry_drop_monitor(struct registry *r, const struct id *id);
/* ---- options.c */
/* Replaces the `request` and `expect` of M by shared ones, which options_release() takes away before M is cleared. */
void options_share(struct registry *r, struct monitor *m);
void options_release(struct registry *r, struct monitor *m);
/* ---- monitor_index.c */
void registry_index_monitor(struct registry *r, struct registered *entry);
void registry_unindex_monitor(struct registry *r, struct registered *entry);
/* As registry_monitor_by_name(), but with exactly this name. */
struct registered *registry_monitor_exactly(
	struct registry *r, const char *organization, const char *name);
/* Logs which texts mean two monitors of one organization. */
void registry_tell_ambiguities(struct registry *r);

/* Calls FN with each organization that has monitors, until it returns true; returns whether it did. */
bool owners_each(struct registry *r, bool (*fn)(void *arg, const char *name), void *arg);

/* The same with the number of its monitors. */
bool owners_count(
	struct registry *r, bool (*fn)(void *arg, const char *name, int monitors), void *arg);

/* ---- census.c */
void census_load(struct registry *r, const struct id *id, const json_t *document);
void census_clear(struct registry *r);
void census_each(struct registry *r, void (*fn)(void *arg, const char *name), void *arg);
/* The months of FROM until that of UNTIL_WALL_MS become those of TO; B gets the changes. */
void census_rename(struct registry *r, const char *from, const char *to, int64_t until_wall_ms,
	struct store_batch *b);
/* The record of last_settings.c, borrowed; NULL: there is none. Setting it replaces the members that TAKE has. */
json_t *census_last_settings(struct registry *r, const char *name);
void census_set_last_settings(
	struct registry *r, const char *name, json_t *take, struct store_batch *b);
/* Remove the months of NAME: from the store, and from memory. */
void census_remove(struct registry *r, const char *name, struct store_batch *b);
void census_forget(struct registry *r, const char *name);

/* ---- past.c */
/*
 * To be called before a change of something that belongs to NAME (may be NULL) is submitted, and never for a dry run. ADDS: the
 * change brings the organization into existence if it does not exist, so the history of a namesake is renamed first.
 */
void past_use_name(struct registry *r, const char *name, bool adds);
void past_close(struct registry *r);

/* Calls FN with the name of each organization that something belongs to, perhaps several times, until it returns true. */
bool organizations_each(struct registry *r, bool (*fn)(void *arg, const char *name), void *arg);
/* Adds a problem for everything that prevents the removal of the organization NAME. */
void registry_refuse_organization_removal(struct registry *r, const char *name, struct problems *p);
/* Organizations are registered, and NAME (may be NULL) is none: a problem. */
void registry_check_organization(
	struct registry *r, const char *path, const char *name, struct problems *p);

/* ---- changes.c: the same as monitor_changes() for what SCHEMA describes. Without OLD or NOW, the one change has the whole object. */
json_t *object_changes(const struct schema *schema, const void *old, const void *now);
/* The same for two documents without secrets. */
json_t *document_changes(json_t *old, json_t *now);

/* ---- audit.c */
/* Notes who makes CHANGE, in its batch; nothing for a change that nobody makes, and for a plan. */
void audit_change(const struct change *change, struct store_batch *b);
void audit_object(
	struct registry *r, json_t *author, struct store_batch *b, const struct staged *staged);
/* The same for the monitor ID, which becomes NOW (NULL: it is removed). To be called before it is in the registry. */
void audit_monitor(const struct change *change, struct store_batch *b, const struct monitor *now,
	const struct id *id);
/* The same for a pause of M. OLD or NOW is NULL if it is added or ended; without both, nothing has changed. */
void audit_pause(const struct change *change, struct store_batch *b, const struct monitor *m,
	const struct pause *old, const struct pause *now);

/* ---- pause.c */
/* Gives ENTRY the pauses of its stored document DOC. */
MUST_CHECK int pauses_load(
	struct registry *r, struct registered *entry, const json_t *doc, struct problems *problems);
void pauses_clear(struct registry *r, struct registered *entry);
/* A moved monitor keeps the pauses of FROM: in the store, and after the commit in memory. */
void pauses_store_moved(struct registry *r, const struct registered *from, const struct monitor *to,
	struct store_batch *b);
void pauses_copy(struct registry *r, const struct registered *from, struct registered *to);
bool pauses_have_author(const struct registered *entry, const char *person);
void pauses_forget_author(
	struct registry *r, const char *person, const char *somebody, struct store_batch *b);

/* ---- secrets.c */
/* Whether NAME is a secret of ORGANIZATION. */
bool secret_is_of(const char *name, const char *organization);
/* A problem when there is no secret NAME, or when it is being changed. */
void registry_check_secret(struct registry *r, const char *organization, const char *name,
	const char *path, struct problems *p);

/* ---- receivers.c, receivers_check.c, rota_change.c */
struct receivers;
/* Problems of the name for channels that use the secret NAME. */
void registry_refuse_channel_secret(struct registry *r, const char *name, struct problems *p);
/* Gives the rotas of RC, decoded from IN, the take-overs and running turns that they have in OLD (may be NULL). */
void rotas_carry_over(
	struct receivers *rc, const json_t *in, const struct receivers *old, int64_t wall_ms);
/* The rules for single names, which receivers_check() and the choices of forms share. */
bool receivers_have_channel(const struct receivers *rc, const char *name);
bool receivers_have_recipient(const struct receivers *rc, const char *name);
/* Whether NAME can be a member of OWNER, which is a group, a rota, or NULL for a new one. */
bool receivers_accept_member(const struct receivers *rc, const char *owner, const char *name);
/* NAMES are the `organizations` of a route of OWNER, whose receivers are OLD (may be NULL). */
void route_check_organizations(struct registry *r, const char *owner, const struct receivers *old,
	const struct strings *names, const char *path, struct problems *p);
/* Whether the parts of RC, which replaces OLD (may be NULL), fit together. */
void receivers_check(struct registry *r, const struct receivers *rc, const struct receivers *old,
	struct problems *p);

/* A field rule: a name that stands in URLs, labels and host names. */
int registry_check_name(const void *value, const char **why);
/* 176 random bits in hex behind PREFIX; being random, they need no slow hash. */
void registry_secret_make(const char *prefix, char *out, size_t room);
char *registry_secret_hash(const char *secret); /* hex SHA-256, allocated */
/* Whether HASH is that of SECRET. It takes the same time if HASH is NULL. */
bool registry_secret_fits(const char *hash, const char *secret);
/* For a probe or an enrolment key in the region NAME. In a private region it is private, too, so *ORGANIZATION may be set. */
void registry_check_place(
	struct registry *r, const char *name, char **organization, struct problems *p);
/* A rule for fields: the days of a recurrence. */
int registry_check_days(const void *value, const char **why);
/* For custom fields that hold a json_t. */
json_t *json_field_encode(const void *in);
void json_field_unset(void *out);
void json_field_clear(void *out);
/* Of a probe or a monitor. */
void registry_submit_removal(struct registry *r, enum store_kind kind, const struct id *id,
	const char *name, registry_done_fn done, void *arg);

/* Whether M's secrets are there and fit where they stand; BASE as in registry_plan. */
void registry_check_secrets(
	struct registry *r, struct monitor *m, const char *base, struct problems *p);
/* The monitors of a plan that is not committed yet; NULL: CHANGE is none. */
const struct plan *change_plan(const struct change *change);
/* Whether a change in flight touches what PLAN touches: its ids or its names. */
bool plan_collides(const struct registry *r, const struct plan *plan);
/* Makes CHANGE the commit of PLAN, with what B has already. Takes all three. */
void plan_submit(struct change *change, struct plan *plan, struct store_batch *b);

/* "not a registered region", with the nearest that is and that ORGANIZATION (NULL: all) sees. */
void registry_region_problem(struct registry *r, const char *path, const char *name,
	const char *organization, struct problems *p);

/* What PLAN's items are found by; NULL: none. KIND: 'i' an id, 'n' a name, 'e' an external_id,
 * 'r' the id of one that the plan removes. Names and external_ids are
 * those of ORGANIZATION. */
struct mark;
const struct plan_item *plan_marked(
	struct mark *marks, char kind, const char *organization, const char *text);
/* Notes that ITEM is found by TEXT. Returns another item that is found by it already, and then notes nothing. */
const struct plan_item *plan_mark_text(struct mark **marks, char kind, const char *organization,
	const char *text, const struct plan_item *item);
/* The same in the organization of ITEM. */
const struct plan_item *plan_mark(
	struct mark **marks, char kind, const char *text, const struct plan_item *item);
void plan_mark_all(struct mark **marks, const struct plan *plan);
void plan_marks_clear(struct mark **marks);

/* ---- check_rates.c; LOADS begins as NULL */
struct check_rates;
/* Adds (SIGN 1) or takes away (-1) what M's checks are for its host. */
void check_rates_change(struct check_rates **loads, const struct monitor *m, int sign);
/* How many checks one check of M counts as at each host. The number of a name's addresses is not
 * known here. */
int check_rates_weight(const struct monitor *m);
void check_rates_clear(struct check_rates **loads);
/* Problems when the host of M would be checked more often than its probes or per_target allow, after the
 * CHANGES of a plan. */
void check_rates_check(struct registry *r, struct check_rates *changes, const struct monitor *m,
	const char *base, struct problems *p);

/* ---- quota.c; USES begins as NULL */
struct use;
/* Adds (SIGN 1) or takes away (-1) the most that M can use: it may get fewer seats than it asks for. */
void uses_change(struct use **uses, const struct monitor *m, int sign);
/* The same for what M uses with the probes that are registered now. */
void uses_change_seated(struct registry *r, struct use **uses, const struct monitor *m, int sign);
void uses_clear(struct use **uses);
/* Problems when the organization of M would use more than it may, after the CHANGES of a plan, which keeps SEATED. */
void quota_check(struct registry *r, const struct use *changes, struct use **seated,
	const struct monitor *m, const char *base, struct problems *p);

/* The same for MORE objects of TYPE, of which OWNER (NULL: nobody) has NOW. */
void quota_check_objects(struct registry *r, const struct object_type *type, const char *owner,
	int64_t now, int64_t more, struct problems *p);

/* ---- quota_trials.c */
/* Frees the oldest buckets that are full at NOW_MS; INT64_MAX: all. */
void quota_forget_trials(struct registry *r, int64_t now_ms);

/* ---- prune.c */
struct pruning {
	struct id after; /* the monitor that was looked at last */
	size_t seen;     /* monitors of the source */
	struct plan_item *item;
	size_t n, room; /* those that are removed */
};
bool prune_concerns(const struct plan_source *source, const struct monitor *m);
void prune_add(struct pruning *pruning, const struct monitor *m);
/* How many of the OF_SOURCE objects of SOURCE may be removed at once. */
int64_t prune_limit(const struct plan_source *source, size_t of_source);
/* A problem if too many would be removed. */
void prune_check(
	const struct pruning *pruning, const struct plan_source *source, struct problems *p);
/* Moves the removals to the end of PLAN. */
void prune_append(struct pruning *pruning, struct plan *plan);
void prune_clear(struct pruning *pruning);

/* ---- parents.c; MARKS: of the plan that M is in */
void registry_check_parents(struct registry *r, const struct monitor *m, struct mark *marks,
	const char *base, struct problems *p);
/* The monitor that M names by TEXT once the plan with MARKS is committed; NULL: none. */
const struct monitor *registry_parent_after(
	struct registry *r, struct mark *marks, const struct monitor *m, const char *text);

/* ---- failure_domains.c */
#define REGISTRY_PATH_BYTES 160
/* "BASE.MEMBER" */
void registry_path(char out[REGISTRY_PATH_BYTES], const char *base, const char *member);
/* Adds a problem for each monitor that uses a set which is empty without GONE, whose removal is staged. */
void registry_check_sets_remain(struct registry *r, const struct region *gone, struct problems *p);
void registry_check_regions(
	struct registry *r, const struct monitor *m, const char *base, struct problems *p);
/* The level that M asks for; else the coarsest with at least the requested seats; when none has,
 * the one with the most domains. */
enum failure_domain registry_choose_domain(struct registry *r, const struct monitor *m);
/* For a monitor that states `seats`. A stated default is not stored, so this states the domain that yields these seats. */
void registry_keep_stated_seats(struct monitor *m);
/* A policy that M's registered domains cannot fulfil. SEATS_GIVEN: somebody asked for their number. */
void registry_check_policy(struct registry *r, const struct monitor *m, bool seats_given,
	const char *base, struct problems *p);

/* PROBE as it is now, eventually; unless a change of it is on its way, which then does it. */
void registry_store_probe(struct registry *r, const struct probe *probe);
/* Makes what probe->policy is from probe->announced. */
void registry_set_policy(struct probe *probe);
/* A problem when probes would take M, by its organization and regions, but none would check it. */
void registry_judge(
	struct registry *r, const struct monitor *m, const char *base, struct problems *p);

#endif
