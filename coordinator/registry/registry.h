// SPDX-License-Identifier: MIT
/*
 * The registry holds the objects that operators have registered: regions, probes, monitors and API keys.
 * They are structs in memory and documents in the store. A change takes effect only after its commit;
 * listeners (verdicts, fleet, door) are notified afterwards.
 */
#ifndef QUORATE_REGISTRY_H
#define QUORATE_REGISTRY_H

#include "coordinator/registry/organizations/quota.h"
#include "coordinator/store/store.h"
#include "proto/schema/schema.h"
#include "proto/capabilities.h"
#include "proto/joinstring.h"
#include "proto/monitor/monitor.h"

#include <uthash.h>

struct region {
	struct id id;
	char *name;     /* ap-northeast-1 */
	char *title;    /* "Tokyo"; NULL */
	char *provider; /* default failure domain of its probes; NULL */
	/* The one organization that may use the region; "*" never means it; NULL: shared. */
	char *organization;
	struct strings sets; /* "@japan" in monitors means every region with the set "japan" */
	char *source;        /* see SOURCE_FIELD() */
};
extern const struct schema region_schema;

struct probe {
	struct id id;
	/* Number of the probe in this run of the coordinator, never 0; core/ knows probes by it. */
	uint32_t key;
	char *name;
	char *region;
	char *provider; /* NULL: its region's */
	/* The only organization that the probe serves; it never changes. NULL: the probe is shared. */
	char *organization;
	char *token_hash; /* hex SHA-256 of the token; SECRET */
	bool drained;     /* has a seat only where no other probe can have it */
	char *join_hash;  /* hex SHA-256 of its join string's secret; SECRET; NULL: none */
	int64_t join_expires_wall_ms;
	bool join_used;      /* by the token in token_hash */
	char *enrolment_key; /* the name of the key with which it enrolled; NULL: it was registered */
	int64_t created_wall_ms;
	/* When the probe was first seen; UNSET: never, so its silence opens no alert yet. */
	int64_t joined_wall_ms;
	struct capabilities announced; /* the capabilities that it last announced */
	int64_t announced_wall_ms;     /* UNSET: never */
	struct policy policy;          /* of announced */
	/* Pin of the door's next key, as the probe last confirmed it; NULL: none. */
	char *known_pin;
	/* The probe's last location: the host in its hello, and the source address of its connection to
	 * the door; NULL: unknown. */
	char *host, *source_address;
	UT_hash_handle hh; /* by name */
	UT_hash_handle hh_key;
};
extern const struct schema probe_schema;

/*
 * A pause of a monitor. It is stored beside the monitor's definition, so that applying a file
 * again does not end it.
 */
struct pause {
	int64_t at_wall_ms;
	int64_t until_wall_ms; /* UNSET: until somebody resumes it */
	char *by;              /* name of an API key */
	char *reason;          /* NULL: none given */
	bool lapsed;           /* over by the wall clock, but not yet by the retention clock */
};
#define PAUSES_MAX 100 /* of one monitor */
/* All pauses of a monitor, as they are stored and as the API shows them. */
extern const struct schema pause_schema;

/* A registered monitor; `m` is the definition that operators wrote. */
struct registered {
	struct monitor m;
	/* The edit that gave it its revision in this run; NULL: none has changed what is checked. */
	struct monitor_edit {
		int64_t at_ms;
		char options[]; /* monitor_edited_options(), as JSON text */
	} * edit;
	struct list pauses;                             /* struct pause, oldest first */
	struct list tenures;                            /* struct tenure, see former.h */
	struct registered *prev_changed, *next_changed; /* those with tenures */
	struct reference *references;                   /* see references.h */
	UT_hash_handle hh;                              /* by id */
	/* The lookup keys of monitor_index.c: "ORGANIZATION/NAME"; the same with the external_id (NULL:
	 * there is none); and the same with the normalized name, for a name stored before names were
	 * normalized (NULL: it is normalized), see names.h; and with the name as it is shown (NULL: it
	 * has no key). */
	struct monitor_key *key_name, *key_external, *key_form, *key_shown;
};

/*
 * A value that monitors refer to as {secret: NAME}. It leaves the coordinator only for the probes
 * that check such a monitor.
 */
struct secret {
	struct id id;
	char *name;         /* "NAME" or "ORGANIZATION/NAME", see secret_name_short() */
	char *organization; /* derived from the name */
	char *value;
	int64_t revision; /* +1 with every new value */
	int64_t created_wall_ms, changed_wall_ms;
};
extern const struct schema secret_schema, secret_value_schema; /* the latter: {"value"} */

/*
 * Each role includes the permissions of the roles before it. An admin manages the keys and secrets of
 * organizations; only an operator manages the objects that all organizations share.
 */
enum role : int { ROLE_VIEWER, ROLE_RESPONDER, ROLE_EDITOR, ROLE_ADMIN, ROLE_OPERATOR };
extern const char *const role_names[];

struct api_key {
	struct id id;
	char *name;
	char *owner, *purpose; /* NULL: not given */
	char *user; /* the key's single sign-on user, as the proxy reports it; NULL: none */
	char *subject; /* digests of the OpenID issuer and of `user`'s subject there; NULL: no login yet */
	char *group; /* the group for which single sign-on created the key; NULL: a person created it */
	enum role role;     /* as it was given */
	enum role rights;   /* effective role: the admin of all organizations is an operator */
	char *organization; /* the only organization whose objects the key sees … */
	struct strings organizations; /* … or several; neither: all */
	char *scope;                  /* both, see registry_sees(); NULL: all */
	struct strings networks;      /* allowed client networks; empty: any */
	char *hash;                   /* hex SHA-256; SECRET */
	int64_t created_wall_ms;
	int64_t expires_wall_ms; /* UNSET: never */
	int64_t used_wall_ms;    /* last use, with a precision of KEY_USE_MS; UNSET: never */
};
extern const struct schema api_key_schema;

extern const char *const language_names[]; /* "en", "ja" */

/* An organization, such as a customer. Monitors may belong to an organization that is not registered, see
 * organizations.c. */
struct organization {
	struct id id;
	char *name;              /* acme */
	char *title;             /* display name: "ACME Ltd."; NULL */
	int language;            /* of language_names */
	char *time_zone;         /* IANA name; NULL: UTC */
	struct strings contacts; /* whom to ask */
	int64_t people_days; /* how long names and comments of people are kept; UNSET: as everything else */
	struct quotas quotas; /* UNSET: the one for all organizations */
	json_t *defaults;     /* for its monitors, as in a file of monitors; NULL */
	int64_t created_wall_ms;
	char *source; /* see SOURCE_FIELD() */
};
extern const struct schema organization_schema;

enum registry_change {
	CHANGED_REGION,
	CHANGED_PROBE,
	CHANGED_MONITOR,
	CHANGED_SECRET,      /* it is new, or has another value */
	CHANGED_MAINTENANCE, /* it is new, is gone, begins or ends */
	CHANGED_RECEIVERS,   /* those of an organization */
	CHANGED_OBJECTIVE,
	CHANGED_ORGANIZATION,
	REMOVED_REGION,
	REMOVED_PROBE,
	REMOVED_MONITOR,
	REMOVED_OBJECTIVE,
	CHANGED_STATUS_PAGE,
	REMOVED_STATUS_PAGE,
	RENAMED_ORGANIZATION, /* the object of both is a struct former_organization, see past.h */
	PURGED_ORGANIZATION   /* comes when a purge begins, and when it has ended */
};
/* OBJECT is the struct for the kind of change (for a monitor, struct registered). A removed object is
 * still valid during the call. */
typedef void (*registry_listener_fn)(void *arg, enum registry_change change, void *object);

struct registry;
/* Loads the whole registry from STORE, blocking. On failure, logs the error and returns NULL. */
struct registry *registry_open(struct store *store, int64_t per_target);
void registry_close(struct registry *r);
/* Spreads long operations over several iterations of LOOP. Without a loop, they run to completion at once. */
void registry_set_loop(struct registry *r, struct loop *loop);
/* Sets the links, so that the links to an object are removed with the object. */
struct secret_urls;
void registry_set_links(struct registry *r, struct secret_urls *links);
void registry_set_per_target(struct registry *r, int64_t per_target);
void registry_set_quotas(struct registry *r, const struct quotas *quotas);
void registry_listen(struct registry *r, registry_listener_fn listener, void *arg); /* at most 8 */
/* The number of changes that listeners were called for. */
uint64_t registry_count_changes(const struct registry *r);

/* ---- lookups. Each returns NULL if nothing matches. Results are borrowed until the next loop iteration. */
struct region *registry_region(struct registry *r, const char *name);
struct probe *registry_probe(struct registry *r, const char *name);
struct probe *registry_probe_by_key(struct registry *r, uint32_t key);
struct probe *registry_probe_by_id(struct registry *r, const struct id *id);
struct registered *registry_monitor(struct registry *r, const struct id *id);
/* These lookups search the organizations of SCOPE, see registry_sees(). They return NULL if several
 * organizations have a match. */
/* Finds the monitor with exactly this name, or else with a name that is equivalent according to names.h. */
struct registered *registry_monitor_by_name(
	struct registry *r, const char *scope, const char *name);
struct registered *registry_monitor_by_external_id(
	struct registry *r, const char *scope, const char *external_id);
/* Finds a monitor by user input: an id, an external_id, a name, also as it is shown, or ORGANIZATION/NAME. */
struct registered *registry_monitor_find(struct registry *r, const char *scope, const char *text);
/* Whether TEXT, by which ENTRY was found, has one of its keys. */
bool registry_text_has_key(struct registry *r, const struct registered *entry, const char *text);
/* Counts the organizations of SCOPE that have a monitor matching TEXT. OUT lists the matches:
 * "acme/website, globex/website". */
int registry_namesakes(
	struct registry *r, const char *scope, const char *text, char *out, size_t room);
/* Suggests the name closest to the unknown NAME, among the monitors, regions, probes or secrets visible in
 * SCOPE. */
const char *registry_nearest(
	struct registry *r, enum store_kind kind, const char *name, const char *scope);
struct organization *registry_organization(struct registry *r, const char *name);
/* The IANA name of ORGANIZATION's time zone, which defines its months and days. */
const char *registry_time_zone(struct registry *r, const char *organization);
const struct api_key *registry_key(struct registry *r, const char *secret);
const struct api_key *registry_key_by_hash(struct registry *r, const char *hash);
/* The key of the person USER. */
const struct api_key *registry_key_of_user(struct registry *r, const char *user);
const struct secret *registry_secret(struct registry *r, const char *name);

/* ---- iteration, in order of name (monitors: in order of id), continuing after AFTER; NULL: from the
 * first. */
struct probe *registry_next_probe(struct registry *r, const struct probe *after);
struct registered *registry_next_monitor(struct registry *r, const struct id *after);
/* Like registry_next_monitor(), but without a search. Only for an iteration that ends within one turn of
 * the loop. */
struct registered *registry_follow_monitor(struct registry *r, const struct registered *after);
/* Like the two above, but a SCOPE of one organization yields only the monitors of that one. Any
 * other scope yields all monitors, so the caller still has to test each. */
struct registered *registry_next_monitor_in(
	struct registry *r, const char *scope, const struct id *after);
struct registered *registry_follow_monitor_in(
	struct registry *r, const char *scope, const struct registered *after);
size_t registry_count_monitors(const struct registry *r);

/* ---- changes. Each function validates first. On -1, PROBLEMS has the errors, nothing has changed, and
 * DONE is not called. On 0, the change was submitted; DONE is called with STORE_OK once it is committed
 * and applied, or with an error if nothing changed. */
typedef void (*registry_done_fn)(void *arg, enum store_error error, const struct id *id);

#define TOKEN_TEXT_SIZE 49 /* "qpt_" + 44 */
#define JOIN_TEXT_SIZE  48 /* "qj_" + 44 */
struct probe_secrets {
	int64_t valid_ms; /* input: lifetime of the join secret; 0: none is created */
	int64_t expires_wall_ms;
	char token[TOKEN_TEXT_SIZE];
	char join[JOIN_TEXT_SIZE];
};
/*
 * Registers a probe. IN: {"name", "region", "provider", "organization"}. SECRETS receives the credential,
 * which is shown only once: a token or, with valid_ms, the secret of a join string.
 */
MUST_CHECK int registry_admit_probe(struct registry *r, const json_t *in,
	struct probe_secrets *secrets, struct problems *p, registry_done_fn done, void *arg);
/* Issues new credentials for an existing probe, and invalidates the old ones. */
MUST_CHECK int registry_renew_probe(struct registry *r, const char *name,
	struct probe_secrets *secrets, struct problems *p, registry_done_fn done, void *arg);
/* Revokes the probe's credentials. It cannot connect until it gets new ones. */
MUST_CHECK int registry_revoke_probe(
	struct registry *r, const char *name, struct problems *p, registry_done_fn done, void *arg);
enum join_outcome {
	JOIN_TAKEN,   /* submitted: DONE will be called; the request's token applies */
	JOIN_AGAIN,   /* the probe has already joined with this secret and token */
	JOIN_REFUSED, /* unknown probe or wrong secret; the response does not say which */
	JOIN_USED,    /* the secret was already used with another token */
	JOIN_EXPIRED,
	JOIN_BUSY /* the probe is being changed just now */
};
/* DONE is called only after JOIN_TAKEN. */
MUST_CHECK enum join_outcome registry_join_probe(
	struct registry *r, const struct join_request *request, registry_done_fn done, void *arg);
/* The seats of a drained probe go to other probes at once, and its absence is no alert. */
MUST_CHECK int registry_drain_probe(struct registry *r, const char *name, bool drained,
	struct problems *p, registry_done_fn done, void *arg);
/* Remembers that PROBE was seen for the first time. */
void registry_probe_joined(struct registry *r, struct probe *probe, int64_t wall_ms);
/* Notes that PROBE has stored PIN, and so will recognise the door when that key is in use. */
void registry_probe_pinned(struct registry *r, struct probe *probe, const char *pin);
/* Whether TOKEN is PROBE's token. The comparison takes constant time. */
bool registry_token_fits(const struct probe *probe, const char *token);
MUST_CHECK int registry_remove_probe(
	struct registry *r, const char *name, struct problems *p, registry_done_fn done, void *arg);
MUST_CHECK int registry_remove_monitor(
	struct registry *r, const struct id *id, registry_done_fn done, void *arg);
/* Adds an API key. SECRET receives the key string ("qk_…"), which is shown only once. */
#define KEY_TEXT_SIZE 48 /* "qk_" + 44 */
MUST_CHECK int registry_add_key(struct registry *r, const json_t *in, char secret[KEY_TEXT_SIZE],
	struct problems *p, registry_done_fn done, void *arg);
/* Only generates the key string, for a caller that has to save it before the key is valid; see struct put. */
void registry_key_text(char secret[KEY_TEXT_SIZE]);
/* Whether the removal of an object has been submitted but not yet committed. Such an object counts as
 * removed. */
bool registry_is_leaving(const struct registry *r, enum store_kind kind, const struct id *id);
/* Whether KEY may be used now from the address CLIENT (IPv4 is mapped; ::1: this machine). If not, WHY
 * receives the reason. */
#define KEY_WHY_SIZE 256
bool registry_key_permits(const struct api_key *key, const struct in6_addr *client, int64_t wall_ms,
	char why[KEY_WHY_SIZE]);
/* Whether ADDRESS is in one of NETWORKS, which are strings for cidr_parse(). */
bool networks_have(const struct strings *networks, const struct in6_addr *address);
/* Remembers that KEY was used; stored at most once in KEY_USE_MS. */
#define KEY_USE_MS INT64_C(3600000)
void registry_key_used(struct registry *r, const struct api_key *key, int64_t wall_ms);

/* ---- organizations (organizations.c) */

/* Removes an organization. Fails while any object belongs to it. */
MUST_CHECK int registry_remove_organization(
	struct registry *r, const char *name, struct problems *p, registry_done_fn done, void *arg);
/* Whether the organization NAME is registered or owns any object. */
bool registry_knows_organization(struct registry *r, const char *name);
/* Adds to P the error that the organization NAME does not exist, and suggests the closest name. */
void registry_organization_problem(
	struct registry *r, const char *path, const char *name, struct problems *p);

/* ---- counts of monitors by month (census.c) */

/* Called when an organization has far more or far fewer monitors than a day before. */
typedef void (*census_fn)(void *arg, const char *organization, int64_t before, int64_t now);
/* Updates the monthly counts. Call it about once an hour. */
void registry_take_census(struct registry *r, int64_t wall_ms, census_fn fn, void *arg);
/* The months in which ORGANIZATION had something: [{"month", "monitors", "probes"}], oldest first. A new reference. */
json_t *registry_months(struct registry *r, const char *organization);

/* ---- people (person.c) */

/* Lists the objects of the registry that name PERSON: [{"what", "name"}]. A new reference. */
json_t *registry_person(struct registry *r, const char *person);
/* Removes the name PERSON where possible, and replaces it with SOMEBODY elsewhere. The changes are added
 * to B. */
void registry_forget_person(
	struct registry *r, const char *person, const char *somebody, struct store_batch *b);

/* ---- secrets (secrets.c) */

/*
 * Returns M in its wire format, including the values of its secrets. Send it only to the probes that check
 * M. A new reference.
 */
json_t *registry_monitor_for_voters(struct registry *r, struct monitor *m);

/*
 * One plan for one or many monitors (POST, PUT, apply): each input is matched with what exists (by
 * `id` given by the caller, else external_id, else name), validated (schema, known regions with the
 * nearest suggestion, per-target ceiling, a policy that its registered domains can fulfil) and
 * marked. All or nothing.
 */
enum plan_kind { PLAN_CREATE, PLAN_UPDATE, PLAN_UNCHANGED, PLAN_REMOVE };
extern const char *const plan_kind_names[]; /* create update unchanged remove */

struct plan_item {
	enum plan_kind kind;
	/* Owned by the plan; id and revision already as they would be. Of a removed one: id, name and organization. */
	struct monitor m;
	struct tenure *ended; /* by the update; owned; NULL: none */
	struct id moved_from; /* its id in the former organization, if this creation is a move */
	struct mute *mute;    /* that continues its mute after a move; owned; NULL: none */
	bool empty;           /* `m` was taken, or cleared */
};

struct plan {
	struct plan_item *item;
	size_t n;
	uint64_t generation; /* of the registry for which the plan was made */
};
/* INPUTS: json array. ID: of the one monitor to be replaced (PUT), or NULL. BASE_PATH: what error
 * paths begin with ("" or "monitors"). 0 and *OUT, or -1 and PROBLEMS. */
MUST_CHECK int registry_plan(struct registry *r, const json_t *inputs, const struct id *id,
	const char *base_path, struct plan **out, struct problems *p);
void registry_plan_free(struct plan *plan);
/* Frees the contents of one item, so that a large plan can be freed incrementally. */
void registry_plan_empty(struct plan_item *item);
/*
 * The incremental form of registry_plan(), for many inputs; each step takes less than a millisecond.
 * INPUTS, ID and BASE_PATH are borrowed until the end. registry_plan_step() returns whether work remains.
 * Afterwards, if there are no PROBLEMS, registry_plan_end() returns the plan. registry_planning_free()
 * cancels the planning at any time.
 */
struct planning;
struct planning *registry_plan_begin(
	struct registry *r, const json_t *inputs, const struct id *id, const char *base_path);
/*
 * The source of a plan's inputs. Pass it to registry_plan_from() before the first step; it is borrowed
 * until the end. With `prune`, monitors of the same source that are missing from the inputs are removed,
 * but only those visible in `scope`, and at most `prune_max` (UNSET: a tenth of the source's monitors, or
 * 10). With `own_only`, an input that matches a monitor of another source, or of none, is an error.
 */
struct plan_source {
	const char *name, *scope;
	bool prune, own_only;
	int64_t prune_max;
};
void registry_plan_from(struct planning *g, const struct plan_source *source);
MUST_CHECK bool registry_plan_step(struct planning *g, struct problems *p);
struct plan *registry_plan_end(struct planning *g);
void registry_planning_free(struct planning *g);
/* Whether PLAN is still valid: nothing that its validation may depend on has changed since it was made. */
bool registry_plan_is_current(const struct registry *r, const struct plan *plan);
/* Whether a large change is currently being applied in memory. */
bool registry_is_changing(const struct registry *r);
/* Takes ownership of PLAN and commits it in one transaction. Returns -1 and changes nothing if an affected
 * object has changed since the planning; plan again then. */
MUST_CHECK int registry_commit(
	struct registry *r, struct plan *plan, registry_done_fn done, void *arg);

/* The differences between two versions of a monitor: [{"path", "from", "to"}], with secrets as
 * "[redacted]". A new reference. */
json_t *monitor_changes(const struct monitor *old, const struct monitor *now);

/* ---- the audit log (audit.c) */

/*
 * The author of the changes submitted from now on; NULL: none, and the changes are not audited. The
 * strings are borrowed until the next call of registry_set_author(). SCOPE is that of the author's key,
 * see registry_sees().
 */
struct author {
	const char *name, *client, *scope;
};
void registry_set_author(struct registry *r, const struct author *author);

/* A change of an object that another part of the coordinator keeps. OLD or NOW is NULL if there was, or will be, none. */
struct audited {
	const char *what, *name, *organization;
	struct id id;
	const struct schema *schema;
	const void *old, *now;
};
/* Adds an audit entry for the change to B. Does nothing if no author is set. */
void registry_audit(struct registry *r, struct store_batch *b, const struct audited *a);

/*
 * Records that the author has sent the secrets named in SECRETS (borrowed) to a target or receiver without
 * changing anything. The fields `schema`, `old` and `now` of A are unused. Takes ownership of DEFINITION,
 * the tested definition without credentials.
 */
void registry_audit_trial(
	struct registry *r, const struct audited *a, json_t *secrets, json_t *definition);

/* ---- pauses (pause.c) */

/* Whether the monitor is checked: it is neither disabled in its definition nor paused. */
bool registry_is_checked(const struct registered *entry);
/* Of the pauses in effect, the one that ends last; NULL: ENTRY is not paused. */
const struct pause *registry_longest_pause(const struct registered *entry);
/* The start of the oldest pause in effect, or UNSET. */
int64_t registry_paused_since(const struct registered *entry);
/* The pauses in effect, as pause_schema describes them. A new reference, or NULL. */
json_t *registry_pauses_json(const struct registered *entry);
/*
 * Adds a copy of PAUSE that starts now. It replaces a pause with the same author and reason; with KEEP_LONGER, the later of their
 * ends applies. -1: ENTRY already has PAUSES_MAX other pauses.
 */
MUST_CHECK int registry_pause(struct registry *r, const struct registered *entry,
	const struct pause *pause, bool keep_longer, registry_done_fn done, void *arg);
/* Ends the pauses with REASON (NULL: all). DONE is called even if there was none. */
void registry_resume(struct registry *r, const struct registered *entry, const char *by,
	const char *reason, registry_done_fn done, void *arg);
/*
 * Ends the pauses whose time is over at WALL_MS. They end at once even when the store is broken,
 * since a monitor must not stay unwatched because of a disk. They are deleted by the retention clock, and
 * apply again if the wall clock returns before that. To be called about once a second.
 */
void registry_end_pauses(struct registry *r, int64_t wall_ms);

/* ---- eligibility.c: which probe may check which monitor */

/*
 * Whether an object of the organization OWNER (NULL: a shared object) is visible in SCOPE. A scope is a
 * list of organization names, one per line; NULL: all organizations.
 */
bool registry_sees(const char *scope, const char *owner);
/* Like registry_sees(), but an object whose OWNER is NULL belongs to all organizations together. */
bool registry_owns(const char *scope, const char *owner);
/* Like registry_owns(), for the organization in NAME, "ORGANIZATION/…". A name without a slash belongs to
 * OTHERWISE, which may be NULL. */
bool registry_owns_named(const char *scope, const char *name, const char *otherwise);
/* Whether SCOPE is more than one organization. */
bool scope_is_wide(const char *scope);
/* Formats SCOPE for display: "acme, globex". */
char *scope_words(const char *scope);
/* Adds the error that the organization in the field MEMBER of the object at PATH is not in SCOPE, or is
 * MISSING. */
void scope_refuse(
	const char *scope, bool missing, const char *path, const char *member, struct problems *p);
/* Whether PROBE serves M's organization and is in one of M's regions. */
bool registry_serves(struct registry *r, const struct probe *probe, const struct monitor *m);
/*
 * The reason why PROBE would not check M, according to its announced capabilities. RESTRICTION_NONE: it would,
 * or it has announced nothing yet.
 */
enum restriction registry_restriction(const struct probe *probe, const struct monitor *m);
/* The monitor with which that restriction is described: see capabilities_restricted_host(). */
const struct monitor *registry_restricted_host(
	const struct probe *probe, const struct monitor *m, struct one_host *room);
/* Whether both registry_serves() and registry_restriction() allow PROBE to check M. */
bool registry_eligible(struct registry *r, const struct probe *probe, const struct monitor *m);
/* Stores the capabilities that PROBE announced. Returns whether they have changed. */
bool registry_announce(
	struct registry *r, struct probe *probe, const struct capabilities *can, int64_t wall_ms);

/* The monitor that M names as its parent by TEXT; NULL when there is none. */
const struct registered *registry_parent(
	struct registry *r, const struct monitor *m, const char *text);
/* The provider of PROBE, or else that of its region; NULL: none is declared. */
const char *registry_provider_of(struct registry *r, const struct probe *probe);
/* Stores the host and the source address of PROBE; NULL: unknown. Returns whether one of them has changed. */
bool registry_locate_probe(
	struct registry *r, struct probe *probe, const char *host, const char *source_address);
/* The level of failure domain that holds M's seats now: the one chosen when M was saved, or the region if
 * M's default policy finds three. */
enum failure_domain registry_seat_domain(struct registry *r, const struct monitor *m);
/* How many seats M gets from the registered failure domains: as many as it asks for, or fewer. */
int registry_count_seats(struct registry *r, const struct monitor *m);
/* The failure domain of PROBE at LEVEL, as a hash for core/assign. */
uint64_t registry_domain(struct registry *r, const struct probe *probe, enum failure_domain level);

#endif
