// SPDX-License-Identifier: MIT
/*
 * The parts of a running coordinator, for code that needs several of them (API handlers, main).
 * Everything is borrowed.
 */
#ifndef QUORATE_COORDINATOR_H
#define QUORATE_COORDINATOR_H

#include "coordinator/conf.h"

#include "coordinator/store/store.h"

struct alerts;
struct api;
struct curl_loop;
struct door;
struct fleet;
struct hand_over;
struct deadman;
struct jobs;
struct join_place;
struct secret_urls;
struct loop;
struct cluster;
struct apply;
struct notify;
struct objectives;
struct oidc_provider;
struct registry;
struct statuspages;
struct verdicts;
struct versions;

/*
 * A running coordinator. coordinator/main.c opens the parts at the start, and closes them at the
 * end. Each part changes only its own state, and the others call its functions.
 */
struct coordinator {
	struct loop *loop;            /* events and timers of the main thread */
	struct coordinator_conf conf; /* coordinator.yml */
	bool reload_refused; /* the file had errors at the last reload, so `conf` is an earlier one */
	/* The url with which the outbox was opened, and which the links in alerts keep; NULL: it is not open. */
	char *links_url;
	/* among the coordinators that share a database; NULL: it works alone */
	struct cluster *cluster;
	struct store *store;           /* the databases, with threads of their own */
	struct registry *registry;     /* what operators registered: monitors, probes, keys, … */
	struct secret_urls *links;     /* URLs with a secret, which need no API key */
	struct alerts *alerts;         /* open alerts, and the events about them */
	struct verdicts *verdicts;     /* votes and decisions */
	struct objectives *objectives; /* service levels, and their error budgets */
	struct fleet *fleet;           /* the connected probes */
	struct jobs *jobs;             /* heartbeats, whose jobs report by themselves */
	struct notify *notify;         /* the outbox: messages to channels */
	struct deadman *deadman; /* outgoing requests that signal that the coordinator works */
	struct statuspages *statuspages; /* what customers see without a key */
	struct curl_loop *curl;          /* outgoing HTTP requests */
	struct api *api;                 /* the HTTP server */
	struct oidc_provider *oidc;      /* logins with OpenID Connect; may be NULL */
	struct door *door;               /* the TLS port; NULL: none is configured */
	struct join_place *join;         /* what join strings contain; NULL: there is no door */
	/* The present problem of each part of the store, for /status; NULL: there is none. */
	char *store_problem[STORE_PART_COUNT];
	int64_t damaged_event; /* the event at which damage has ended a replay; 0: none */
	/* The secret with which coordinators that share a database authenticate each other; NULL: this one
	 * runs alone. */
	const char *cluster_secret;
	/* The present problem of the regular backups; NULL: there is none. */
	const char *backup_problem;
	/* Which notification the watchdog finds overdue; NULL: none. */
	const char *overdue_problem;
	/* The shared database has not responded for a long time, so confirmed outages are notified
	 * from memory. */
	bool tells_from_memory;
	/* Why no other coordinator would take over; NULL: one would, or this one works alone on purpose. */
	const char *standby_problem;
	int64_t started_wall_ms;
	struct apply *applying;     /* the requests of api/apply.c that are under way */
	struct waiting *waiting;    /* the requests that wait in api/first_results.c */
	bool is_stopping;           /* a signal has asked for that */
	struct follower *followers; /* the readers of api/stream.c */
	struct versions *overviews; /* the versions sent to readers of api/overview */
	json_t *usual_times;        /* the cache of api/overview/usual.c */
	/* Set while this coordinator is about to hand over to another one, and starts no new delivery;
	 * otherwise NULL. */
	struct hand_over *handing_over;
	bool drained; /* another coordinator is active; this one becomes a standby once its parts are closed */
};

/*
 * Updates the contents of future join strings. Call it after the door was opened or has new keys. Join
 * strings carry the pins of the door's self-generated keys, or the name of an operator's certificate.
 * Defined in door/join.c.
 */
void coordinator_set_join(struct coordinator *c);

#endif
