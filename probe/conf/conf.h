// SPDX-License-Identifier: MIT
/* The probe's own configuration (probe.yml): where the coordinator is, who the probe is, and what
 * it is willing to do. The coordinator can change nothing in it. */
#ifndef QUORATE_PROBE_CONF_H
#define QUORATE_PROBE_CONF_H

#include "proto/schema/schema.h"
#include "quorate/list.h"

#include <stdio.h>

/* Where the coordinator's port (the door) is, and how the probe recognizes it: by a pin, by a CA,
 * or by both. With neither, the system's CAs must confirm the host name. */
struct door_address {
	/* HOST:PORT, [V6]:PORT or HOST, tried in turn; none: there is no door. */
	struct strings addresses;
	struct strings pin; /* sha256//BASE64 of the public key; one of them must match */
	char *ca;           /* PEM file with the accepted CAs */
	char *name;         /* the name in the certificate; NULL: the host of the address */
	char *proxy;        /* http://HOST:PORT or "none"; NULL: as the environment says */
	char *proxy_password_file;
};

struct probe_conf {
	/* As registered at the coordinator; NULL: as in the join string. */
	char *name;
	char *report_address;            /* link.report, for example tcp://127.0.0.1:7444 */
	char *orders_address;            /* link.orders, for example tcp://127.0.0.1:7445 */
	struct door_address coordinator; /* if this has addresses, the two above are not used */
	char *token_file; /* the file with the token; rejected if others can read it */
	char *state_dir;  /* directory for persistent state, such as the spool */
	int log_level;
	struct strings allow; /* networks (CIDR) that are allowed besides public addresses */
	struct strings types; /* check types that the probe runs; default: all */
	struct strings ports, methods, organizations; /* each: none means all */
	struct strings name_servers;                  /* for checks; none: those of resolv.conf */
	struct list anchors;  /* of struct anchor, probe/selftest/anchor.h */
	struct pairs proxies; /* proxies for checks: name -> http://HOST:PORT */
	struct list programs; /* of struct program, probe/programs/program.h */
	int64_t programs_at_once;
	char *browser_socket;
	int64_t browsers_at_once; /* 0: no browser checks */
	int64_t browser_checks_per_minute;
	int64_t min_interval_ms;
	int64_t in_flight_max, per_second, per_destination, body_max_bytes;
	/* The body limit while an expectation is undecided. It has no configuration key: an
	 * explicit body_max limits every response. */
	int64_t extended_body_max_bytes;
	/* How long a verified certificate chain is not verified again; 0: it always is. */
	int64_t certificate_memo_ms;
	/* How many results are kept in memory while the coordinator is unreachable. */
	int64_t results_max;
	int64_t spool_max_bytes; /* how many bytes of results are kept on disk; 0: none */
};

extern const struct schema probe_conf_schema;

/* Reads PATH, and sets the keys whose default depends on other keys. Returns 0, or -1 after
 * printing every problem. CONF is then clear. */
MUST_CHECK int probe_conf_load(const char *path, bool missing_ok, struct probe_conf *conf);
/* Like probe_conf_load(), but logs the problems. */
MUST_CHECK int probe_conf_reload(const char *path, bool missing_ok, struct probe_conf *conf);
/* Like probe_conf_load(), but prints the problems to OUT. */
MUST_CHECK int probe_conf_load_to(
	const char *path, bool missing_ok, struct probe_conf *conf, FILE *out);
/* After a reload, resets the keys of WANTED that a running probe cannot change to their current
 * values in NOW. Logs the keys that need a restart, and puts only them into NEEDS_RESTART. */
void probe_conf_keep(
	struct probe_conf *wanted, struct probe_conf *now, struct strings *needs_restart);
/* Whether A and B are the same probe of the same coordinator, so that a token of A is one of B. */
bool probe_conf_same_identity(const struct probe_conf *a, const struct probe_conf *b);
extern const struct schema door_address_schema; /* of the part `coordinator:` alone */

#endif
