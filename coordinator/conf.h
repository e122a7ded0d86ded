// SPDX-License-Identifier: MIT
/* coordinator.yml: defaults for everything; `quorate-coordinator --check-config` prints problems with their place. */
#ifndef QUORATE_COORDINATOR_CONF_H
#define QUORATE_COORDINATOR_CONF_H

#include "coordinator/core/probes/allowance.h"
#include "coordinator/registry/organizations/quota.h"
#include "proto/schema/schema.h"
#include "proto/policy.h"
#include "proto/proxy/proxy.h"

enum role : int;          /* registry/registry.h */
enum secret_method : int; /* signon/conf.h */

struct metrics_conf {
	struct strings labels; /* of monitors, that all their metrics have */
	int64_t series;        /* about monitors, in one scrape */
};

/* What the channels of organizations may contact beside public addresses and the ports 443, 465 and 587, and how. */
struct receivers_conf {
	struct strings allow, ports;
	char *proxy; /* http://HOST:PORT, http://USER@HOST:PORT or "none", which is the same as NULL */
	char *proxy_password_file;
};

/* The rights of the members of a group at the OpenID provider. */
struct sign_on_group {
	char *group;
	enum role role;
	struct strings organizations; /* none: all */
};

/* Who authenticates people: a proxy that names the user in a header, or an OpenID provider. */
struct sign_on_conf {
	char *socket; /* path of the unix socket that only this proxy can open; NULL: there is no such proxy */
	char *header;  /* Remote-User */
	char *log_out; /* where a browser goes to log out of it; NULL: nowhere */
	char *issuer;  /* of the OpenID provider; NULL: there is none */
	char *client_id, *client_secret_file;
	char *ca_file;         /* NULL: the system's authorities */
	struct strings scopes; /* besides "openid" */
	char *user_claim, *groups_claim;
	char *name_claim; /* NULL: keys are named by `user_claim` */
	enum secret_method client_secret_method;
	struct list groups; /* of struct sign_on_group; the first match applies */
};

/* What happens to messages while the database that coordinators share does not answer for long. */
enum without_database_choice : int { WITHOUT_DATABASE_REPORT, WITHOUT_DATABASE_WAIT };

/* Certificates from a certificate authority; the table is in acme/conf.c. */
struct acme_conf {
	char *directory; /* NULL: ACME is off */
	bool agree_to_terms, status_pages;
	char *email, *ca_file;           /* may be NULL */
	char *eab_key_id, *eab_key_file; /* both NULL: no external account binding */
	struct strings names;
};

enum door_tls_min : int { DOOR_TLS_13, DOOR_TLS_12 };

struct coordinator_conf {
	char *store; /* "sqlite:/var/lib/quorate-coordinator", "postgresql://…" or "memory:" */
	char *store_password_file; /* of PostgreSQL; NULL: it needs no password */
	char *cluster_address; /* where others that share the database reach this one; NULL: it works alone */
	enum without_database_choice without_database;
	char *state_dir; /* admin.key, sockets; 0700 */
	struct {         /* link: */
		char *report_address;
		char *orders_address;
	};
	struct {                  /* api: */
		char *api_listen; /* listen: "127.0.0.1:7443"; loopback only; NULL: none (with a door) */
		char *api_socket; /* socket: path of the unix socket; NULL: none */
	};
	struct {                        /* door: */
		char *door_listen;      /* listen: "0.0.0.0:7443"; NULL: no door */
		char *door_certificate; /* certificate: PEM file; NULL: one of its own, in state_dir */
		char *door_key;         /* key: PEM file */
		struct strings door_addresses;    /* addresses: host:port as probes reach it */
		struct strings door_former_ports; /* former_ports: still open after a move */
		int64_t door_connections, door_per_address;
		struct strings door_proxy_from; /* proxy_protocol_from: networks of fronts */
		enum door_tls_min door_tls_min; /* tls_min: for clients that see door_certificate */
		struct acme_conf door_acme;
	};
	struct allowance_rates limits; /* limits: of each probe */
	struct quotas quotas;          /* quotas: of each organization */
	struct metrics_conf metrics;
	struct sign_on_conf sign_on; /* single_sign_on: */
	char *url;                   /* what alert links begin with */
	int log_level;
	int64_t per_target; /* checks per minute and target address over all monitors, at most */
	int64_t retention_days;    /* of raw results */
	int64_t results_gib;       /* the disk space that they may take */
	int64_t outbox_mib;        /* for the messages that wait for one channel */
	int64_t regional_delay_ms; /* until a regional alert is sent to people */
	int64_t wake_after_ms;
	struct list channels;   /* of struct channel_conf */
	struct list heartbeats; /* of struct deadman_conf */
	struct receivers_conf receivers;
	/* This is no key: it lists those that have kept their running values at a reload. */
	struct strings needs_restart;
};

extern const struct schema coordinator_conf_schema;

/* Reads PATH (a missing default file gives the defaults), checks what spans several fields, fills in the paths that
 * depend on state_dir. 0, or -1 after every problem was printed with file and line. */
MUST_CHECK int coordinator_conf_load(
	const char *path, bool missing_ok, struct coordinator_conf *conf);
/* Like coordinator_conf_load(), but prints the problems to OUT. For a reload, RUNNING is the configuration in
 * effect, and success includes coordinator_conf_keep_fixed(); otherwise it is NULL. */
MUST_CHECK int coordinator_conf_load_to(const char *path, bool missing_ok,
	struct coordinator_conf *conf, struct coordinator_conf *running, FILE *out);
/* Exchanges the values of the keys that need a restart, and logs and lists those that differ. WANTED then has to replace RUNNING. */
void coordinator_conf_keep_fixed(struct coordinator_conf *wanted, struct coordinator_conf *running);
/* Logs that KEY needs a restart, if its values differ. */
void coordinator_conf_warn_of_restart(const char *key, const char *now, const char *wanted);
/* Warns on OUT of each secret file that cannot be used. PATH is that of coordinator.yml. */
void coordinator_conf_warn_of_files(
	FILE *out, const char *path, const struct coordinator_conf *conf);
void coordinator_conf_clear(struct coordinator_conf *conf);
/* Puts what the channels of organizations may contact into OUT, whose old content is cleared. */
void coordinator_conf_policy(const struct coordinator_conf *conf, struct policy *out);
/* The same for the proxy on the way there. */
void coordinator_conf_proxy(const struct coordinator_conf *conf, struct proxy *out);

#endif
