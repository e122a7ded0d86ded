// SPDX-License-Identifier: MIT
/*
 * To whom alerts of an organization go: its own channels, groups of them, rotas of people on call,
 * and routes that lead alerts there. They refer to each other, so each organization has one
 * document with all of them, which is checked and stored as a whole. (Channels in coordinator.yml
 * belong to the operator and are no part of it.)
 *
 * A credential, such as a URL with a token, is in a secret, so the document can be shown and kept
 * in git. For its people and senders, see receivers_people.h.
 */
#ifndef QUORATE_RECEIVERS_H
#define QUORATE_RECEIVERS_H

#include "coordinator/registry/registry.h"

#define RECEIVERS_MAX      100 /* channels, groups, or routes of one organization */
#define ROUTE_AFTER_MAX_MS (INT64_C(7) * 86400000)

/* An override: somebody replaces the member who would be on call. */
struct rota_exception {
	char *who; /* a channel or a group */
	int64_t from_wall_ms, to_wall_ms;
	struct id id; /* of a take-over; zero: the exception is part of the rota's definition */
};
#define ROTA_EXCEPTIONS_MAX 200

/* People who are on call in turn. */
struct rota {
	char *name;
	char *title;            /* NULL: none */
	struct strings members; /* names of channels and groups, in the order of their turns */
	char *from;             /* the day on which a turn of the first one begins: "2026-01-05" */
	int64_t turn_ms;        /* whole days */
	char *at;               /* when turns begin: "09:00" */
	char *zone;             /* of this time; NULL: that of the organization */
	struct list exceptions; /* of struct rota_exception */
	/* The members were changed at kept_wall_ms, and the turn of that instant stays with
	 * kept_member (NULL: with nobody). */
	char *kept_member;
	int64_t kept_wall_ms;
};
extern const struct schema rota_schema;

struct channel_group {
	char *name;
	char *title;            /* NULL: none */
	struct strings members; /* names of channels and groups */
};

/* A later step of a route: more receivers, if nobody has acknowledged the alert by then. */
struct route_step {
	struct strings to;
	int64_t after_ms; /* after the step before */
};

struct alert_route {
	char *name;
	char *title;                  /* NULL: none */
	bool fallback;                /* `default`: for alerts that no other route matches */
	struct strings organizations; /* see customer_routes.h; empty: only its own */
	/* What it matches. An empty list matches everything. */
	struct strings services, kinds, severities;
	/* codes and "CLASS.*", for the reason at the opening of the alert */
	struct strings reasons;
	struct pairs labels; /* a monitor has to have all of them */
	/* Alerts of these times only, as in a maintenance; `every` is empty: always. */
	struct strings every;
	char *at, *zone;       /* zone NULL: that of the organization */
	int64_t for_ms;        /* by the local clock */
	struct strings to;     /* names of channels, groups and rotas */
	int64_t after_ms;      /* they are notified if the alert is still open after this time */
	struct list then;      /* of struct route_step */
	int64_t wake_after_ms; /* UNSET: that of the installation */
	bool silent;           /* see silent_routes.h */
	bool recoveries, reminders;
	bool shared_ack;     /* a customer's acknowledgement stops it, too */
	bool customer_links; /* messages to customers have a link that acknowledges the alert */
};

struct receivers {
	struct id id;
	char *organization;
	int64_t revision; /* +1 with each change */
	int64_t format;   /* of the stored document; see receivers.c */
	json_t *channels; /* a list of objects as in coordinator.yml, with secrets by their names */
	/* Of struct channel_group, struct alert_route, struct rota. */
	struct list groups, routes, rotas;
	struct list people; /* of struct receiver_person */
	json_t *senders;    /* a list like `channels`, without recipients; may be NULL */
	/* {"routes/NAME": SOURCE} for the items that were applied with a source; may be NULL */
	json_t *sources;
	struct strings follow_language; /* names of channels; see receivers_language.h */
	/* of the organization, borrowed; NULL: UTC. registry_receivers() sets it. */
	const char *zone;
};
extern const struct schema receivers_schema;

/* NULL: the organization has none. Borrowed until the loop turns. */
const struct receivers *registry_receivers(struct registry *r, const char *organization);
/* In no order. */
const struct receivers *registry_next_receivers(struct registry *r, const struct receivers *after);

/*
 * IN: {"channels", "groups", "routes", "rotas", "people", "senders"}, which replace all that
 * ORGANIZATION has; with "revision", only if this is the present one. Rotas, people and senders
 * stay if IN has no member for them, so that a script for channels removes nobody. The caller
 * has checked the keys of the channels. With ONLY_CHECK nothing is stored, and DONE is not called.
 */
MUST_CHECK int registry_set_receivers(struct registry *r, const char *organization,
	const json_t *in, bool only_check, struct problems *p, registry_done_fn done, void *arg);
/* The same for a key with SCOPE. */
MUST_CHECK int registry_set_receivers_as(struct registry *r, const char *scope,
	const char *organization, const json_t *in, bool only_check, struct problems *p,
	registry_done_fn done, void *arg);

/* Decodes IN into OUT, with all that it keeps of OLD (may be NULL): lists that IN leaves out,
 * take-overs and running turns. The caller clears OUT, also after a failure. */
MUST_CHECK int receivers_decode(
	const json_t *in, const struct receivers *old, struct receivers *out, struct problems *p);
/* Whether RC (may be NULL) has a channel or a sender. */
bool receivers_can_send(const struct receivers *rc);
/* Whether NAME is a channel, a group or a person of RC. */
bool receivers_have(const struct receivers *rc, const char *name);
/* NULL: RC has no group NAME. */
const struct channel_group *group_find(const struct receivers *rc, const char *name);
/* What people call the person, channel, group or rota NAME of RC: its title, or else NAME. */
const char *receivers_title(const struct receivers *rc, const char *name);
/* The time zone of a route or a rota of RECEIVERS whose own is ZONE (NULL: it names none). */
const char *receivers_zone(const struct receivers *receivers, const char *zone);

/* Calls FN with each {"secret": NAME} in CHANNEL. MEMBER is its key. */
void channel_each_secret(const json_t *channel,
	void (*fn)(void *arg, const char *member, const char *name), void *arg);
/* CHANNEL with the values of its secrets in their places; a new reference. */
json_t *registry_fill_channel(struct registry *r, const json_t *channel);
/* The same as if the secret NAME had VALUE. */
json_t *registry_fill_channel_with(
	struct registry *r, const json_t *channel, const char *name, const char *value);

/* ---- rota.c */

/* A time in which WHO, a member of a rota, is on call. */
struct rota_shift {
	const char *who;
	int64_t from_wall_ms, to_wall_ms; /* the end is exclusive */
};
/* Who is on call at WALL_MS. (rota.c, pure) */
struct rota_shift rota_at(const struct rota *rota, const char *zone, int64_t wall_ms);
/* Whether both instants are in one turn of the schedule, regardless of exceptions. */
bool rota_same_turn(
	const struct rota *rota, const char *zone, int64_t a_wall_ms, int64_t b_wall_ms);
/* NULL: RECEIVERS, which may be NULL, have no rota NAME. */
const struct rota *rota_find(const struct receivers *receivers, const char *name);
/* The time zone of ROTA, which is one of RECEIVERS. */
const char *rota_zone(const struct rota *rota, const struct receivers *receivers);

#endif
