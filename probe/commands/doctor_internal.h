// SPDX-License-Identifier: MIT
/* Private to the doctor: findings, and what its steps share. */
#ifndef QUORATE_PROBE_DOCTOR_INTERNAL_H
#define QUORATE_PROBE_DOCTOR_INTERNAL_H

#include "probe/conf/conf.h"
#include "probe/link/dial.h"
#include "probe/commands/doctor.h"
#include "probe/link/preface_exchange.h"
#include "probe/net/resolver.h"
#include "probe/selftest/control_query.h"
#include "proto/curl_loop.h"

#include <sys/types.h>

enum doctor_mark {
	MARK_OK,
	MARK_NOTE, /* a fact that is neither good nor bad */
	MARK_WARN,
	MARK_FAIL,
	MARK_COUNT
};

struct finding {
	enum doctor_mark mark;
	const char *step;    /* static, for example "token" */
	char *group;         /* for example "configuration" or "coordinator.example.net:443" */
	char *text, *remedy; /* `remedy` NULL: there is nothing to do */
};

enum reach { REACH_UNTRIED, REACH_WORKS, REACH_FAILS };

struct visit;          /* defined below */
struct dns_server;     /* doctor_dns.c */
struct doctor_anchors; /* doctor_anchors.c */

struct doctor {
	const struct doctor_options *options;
	struct finding *finding;
	size_t n_findings, n_printed;
	const char *group; /* the group of the next findings */

	struct probe_conf conf;
	bool readable;  /* the configuration could be read; otherwise `conf` is clear */
	bool seen;      /* this user can read the state directory */
	bool hidden;    /* this user has no access to the state directory */
	bool joined;    /* the name of the probe and its coordinator are known */
	char *token;    /* NULL: there is none, or it cannot be read */
	char *password; /* the password of the proxy */
	/* The owner of the state directory, who is the user that runs the probe. Without that
	 * directory, the current user. */
	uid_t owner;
	gid_t owner_group;
	char owner_name[64], our_name[64];

	struct loop *loop;
	struct curl_loop *cl;
	struct resolver *resolver; /* uses resolv.conf, as the link to the coordinator does */
	struct resolver *checks_resolver; /* by `name_servers`, if the file has them */
	struct control_query control;
	struct control_outcome control_outcome;
	struct visit *visits;
	size_t n_visits;
	struct dns_server *servers;
	int n_servers;
	struct doctor_anchors *anchors; /* NULL: none */
	int pending;                    /* number of tasks that the loop waits for */
};

/* Adds a finding. The text may contain untrusted data. */
void doctor_add_finding(struct doctor *d, enum doctor_mark mark, const char *step,
	const char *format, ...) PRINTF_LIKE(4, 5);
/* Adds a remedy to the newest finding. */
void doctor_advise(struct doctor *d, const char *format, ...) PRINTF_LIKE(2, 3);
/* A task that the loop was waiting for has ended. */
void doctor_done(struct doctor *d);
/* Whether this is neither root nor the user that runs the probe. */
bool doctor_is_other_user(const struct doctor *d);

/* ---- the steps: `begin` starts what takes time, and `report` adds the findings */
void doctor_conf_report(struct doctor *d);
void doctor_machine_report(struct doctor *d);
void doctor_browser_report(struct doctor *d);
void doctor_dns_begin(struct doctor *d);
void doctor_network_report(struct doctor *d);
void doctor_dns_report(struct doctor *d);
void doctor_dns_free(struct doctor *d);
void doctor_anchors_begin(struct doctor *d);
void doctor_anchors_report(struct doctor *d);
void doctor_anchors_free(struct doctor *d);
void doctor_visits_begin(struct doctor *d);
void doctor_visits_free(struct doctor *d);
void doctor_door_report(struct doctor *d);
void doctor_link_report(struct doctor *d);

/* Whether the coordinator's addresses, or the name servers, could be reached by IPv6. */
enum reach doctor_visits_ipv6(const struct doctor *d, const char **address);
enum reach doctor_dns_ipv6(const struct doctor *d, const char **address);

/* ---- doctor_visit.c: connects to an address of the coordinator in the same way as the link */

struct visit {
	struct doctor *d;
	const char *address;      /* as in the configuration */
	char host[NET_HOST_SIZE]; /* without brackets */
	int port;
	bool literal;

	struct resolver_query *query;
	bool resolved; /* `reason` and `addresses` are valid */
	enum reason reason;
	struct addresses addresses;

	struct dial *dial;
	bool dialled; /* `facts` and `error` are valid; `error` is "" if the connection is open */
	struct dial_facts facts;
	char error[256];

	struct preface_exchange *introduction;
	struct timer timeout;
	int64_t sent_at_us;
	bool introduced, accepted; /* the members below are valid */
	char silence[128];         /* why there is no response; "": there is one */
	char code[64], detail[512], standing[32];
	/* now_wall_ms is -1 if the coordinator has not sent its time. */
	int64_t now_wall_ms, offset_ms, rtt_ms;

	int fd6; /* a connection that only tests IPv6; -1: none */
	struct loop_fd watch6;
	struct timer timeout6;
	char address6[NET_ADDRESS_SIZE];
	enum reach reach6;
};

/* Whether a proxy was used, or is configured. */
bool visit_is_proxied(const struct visit *v);

/* ---- doctor_print.c: prints the findings */
/* Prints, as text, the findings that are new since the last call. */
void doctor_print_text(struct doctor *d, FILE *out);
void doctor_print_end(const struct doctor *d, FILE *out);
void doctor_print_json(const struct doctor *d, FILE *out);
int doctor_exit(const struct doctor *d);

#endif
