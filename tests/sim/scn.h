// SPDX-License-Identifier: MIT
/*
 * A scenario: what the world looks like, what happens when, and what is expected of it. One
 * statement a line; the world:
 *
 *   probes 3 regions
 *   probes 6 in 3 regions
 *   provider 1 2   or   host 1 2   these probes share one
 *   monitor NAME [interval 60s] [timeout 10s] [after 0s] [rounds 2] [gap 3s]
 *                [seats 5] [per_seat 1] [down Q] [up U] [undetermined_after 2m]
 *                [recovered_after 0s] [wake_after 2m] [flapping CHANGES WINDOW] (default 6 1h)
 *                [failures WINDOW WARNING% CRITICAL%] [slow_is_down] [parent NAME]
 *                [organization NUMBER] (1 is the default one) [network NUMBER] (default: its own) [canary]
 *                [second_opinion|no_second_opinion] [dispute 1m] [same_seats] (as the first monitor)
 *                [hosts 3] (listed in the monitor) [port 22] (a tcp check instead of http) [domain NAME] (of its host; default: its own)
 *   monitors N [the same]          named m1 to mN; Q and U: majority, a number or a percentage
 *   webhook                        coordinator.yml has the channel "ops"
 *   latency 80ms                   of a check
 *   end 30m                        default: ten minutes after the last step
 *
 * what happens (VIEW: up, down [refused|status|404|403|429|nxdomain|timeout] [[except] one in N [round-robin]],
 * slow|paints_late warning|critical; one in N: of the checks only, by chance; "down … above one per 1s": the
 * target serves one check in that time, and fails the others; "beyond 12 a minute": the same for all
 * targets of its network together, and after "sees" a proxy that passes so many checks on):
 *
 *   at 10m target NAME|all VIEW
 *   at 10m target NAME host 2 VIEW|redirects|unchecked     one of its listed hosts
 *   at 10m probe 2 sees NAME|all VIEW|again          a broken path, only from there; "again" ends it
 *   at 10m probe 2 lies VIEW                         about everything
 *   at 10m probe 2 flaps|honest
 *   at 10m probe 2 cut|back|stop|cont|blind|sighted
 *   at 10m probe 2 excluded|included                 its clock is off, so it discards what it finds
 *   at 10m probe 2 fails|passes                      its self-test
 *   at 10m probe 2 link 300ms                        each way (default 20ms); 0ms: on the same host
 *   at 10m probe 2 clock ahead|back 1h               its wall clock jumps
 *   at 10m probe 2 busy|idle                         cannot keep its schedule
 *   at 10m probe 2 deaf|hears                        burst orders to it are lost
 *   at 10m voter 2 ...  or  spare 2 ...              as after "probe 2", for the first probe of
 *                                                    region 2 with, or without, a seat on the first monitor
 *   at 10m monitor NAME revise                       a new revision
 *   at 10m maintenance NAME|all for 20m
 *   at 10m channels fail|err|work                    deliveries to all inboxes time out, or get status 503
 *   at 10m coordinator restart [for 20s]
 *   at 10m coordinator hold 30s                      its loop has stalled, which delays all decisions for so long
 *
 * what is expected (KINDS: down|regional|...; SUBJECT: a monitor, or "of probe 2"):
 *
 *   expect no alert KINDS [SUBJECT]
 *   expect exactly|at least|at most N alert KINDS [SUBJECT] [open at 20m]
 *   expect exactly|at least|at most N explained KINDS [SUBJECT]
 *   expect exactly|at least|at most N bursts|opinions|samples [MONITOR]
 *   expect alert|close KINDS [SUBJECT] within 10s    of the last step above
 *   expect state MONITOR|all STATE at 20m
 *   expect quarantine|no quarantine 2 from MONITOR|all at 20m      (probe 2's votes)
 *   expect seat|no seat 2 on MONITOR|all at 20m      probe 2 has one that counts
 *   expect severity SEVERITY [KINDS]                 some alert had it
 *   expect promoted MONITOR                          a regional alert went on as down
 *
 * what a user does, which must succeed. Probes are named p1 to pN, regions r1 to rN, and organizations
 * customer2 to customerN. A word in double quotes may contain blanks.
 *
 *   at 10m quorate probe list                        any command
 *   at 10m api METHOD PATH [JSON]                    PATH follows /api/v1, or is /metrics
 *   at 10m customer METHOD PATH [JSON]               the same with a key of customer2. In PATH, CASE is the newest alert
 *   at 10m press NAME yes|causes                     a button behind the first link in that inbox; shows the page
 *   at 10m job NAME start|STATUS                     a heartbeat reports
 *   at 10m inbox NAME                                reads all that was sent to https://inbox.example/NAME
 *
 * what the last step above has shown. Its items are those of a list, the messages of an inbox, or
 * a single response. A CONDITION is FIELD=VALUE or FIELD~PART, such as reason.code=tcp.refused; a
 * missing field has the value "none", and an empty FIELD is the whole item.
 *
 *   expect [no] output "TEXT"                        a run of white space counts as one blank
 *   expect item CONDITION...                         exactly one
 *   expect exactly|at least|at most N items [by FIELD] [CONDITION...]     by: equal values count once
 */
#ifndef QUORATE_TESTS_SCN_H
#define QUORATE_TESTS_SCN_H

#include "quorate/attr.h"
#include "quorate/reason.h"

#include <jansson.h>
#include <stdint.h>

#define SCN_PROBES_MAX   20
#define SCN_MONITORS_MAX 60
#define SCN_STEPS_MAX    100
#define SCN_EXPECTS_MAX  60
#define SCN_RATE_MAX     100
#define SCN_LINE_SIZE    1024
#define SCN_HOLD_MS      30000
#define SCN_ALL          (-1) /* every probe, every monitor */

struct scn_monitor {
	char name[32], domain[32];
	json_t *options; /* as in the API */
	int network;     /* 0: its own */
	int port;
	int hosts; /* 0: it lists none */
	bool same_seats;
};

/* What a check finds. */
struct scn_view {
	int verdict;
	int reason;
	int status;
	int64_t limit_ms; /* down only if the target served another check less than this before; 0: no limit */
	int per_minute; /* down only if its network has served so many checks in the last minute; 0: no limit */
	bool hangs;       /* and takes its whole timeout for it */
	int slow;         /* enum severity of THRESHOLD_SLOW */
	int every;        /* down at one of so many checks, by chance; 0: always */
	bool in_turn;     /* not by chance, but by the number of the probe's check */
	bool redirects;   /* to another server */
	bool is_inverted; /* up at that check, and down at the others */
};

enum scn_what {
	AT_TARGET,  /* monitor: view */
	AT_SIGHT,   /* probe, monitor: view */
	AT_INSIGHT, /* probe, monitor: sees what there is again */
	AT_LIES,    /* probe: view */
	AT_FLAPS,
	AT_HONEST,
	AT_CUT,
	AT_BACK,
	AT_STOP,
	AT_CONT,
	AT_BLIND,
	AT_SIGHTED,
	AT_FAILS,
	AT_PASSES,
	AT_EXCLUDED,
	AT_INCLUDED,
	AT_LINK,  /* probe, duration */
	AT_CLOCK, /* probe, duration: negative is back */
	AT_BUSY,
	AT_IDLE,
	AT_DEAF,
	AT_HEARS,
	AT_RESTART, /* duration */
	AT_HOLD,
	AT_REVISE,      /* monitor */
	AT_MAINTENANCE, /* monitor, duration */
	AT_COMMAND,     /* words */
	AT_REQUEST,     /* words */
	AT_INBOX,       /* words */
	AT_CUSTOMER,    /* words */
	AT_PRESS,       /* words */
	AT_JOB,         /* words */
	AT_CHANNELS_FAIL,
	AT_CHANNELS_ERR,
	AT_CHANNELS_WORK,
};

/* What the number after "probe", "voter" or "spare" means. For the last two it is a region. */
enum scn_role { ROLE_PROBE, ROLE_VOTER, ROLE_SPARE };

struct scn_step {
	enum scn_role role;
	int64_t at_ms;
	enum scn_what what;
	int probe, monitor;
	int host; /* of the monitor, from 1; 0: the whole target */
	struct scn_view view;
	int64_t duration_ms;
	json_t *words;
};

enum scn_relation { EXACTLY, AT_LEAST, AT_MOST };

enum scn_expectation {
	EXPECT_ALERTS,    /* relation, number, kinds: opened during the whole run */
	EXPECT_OPEN,      /* number, kinds: open at at_ms */
	EXPECT_EXPLAINED, /* relation, number, kinds: reported as explained by probe alerts */
	EXPECT_OPENS,     /* kinds: opened within [after_ms, after_ms + within_ms] */
	EXPECT_CLOSES,
	EXPECT_STATE,      /* monitor, state, at_ms */
	EXPECT_SEVERITY,   /* severity, kinds: some alert had it */
	EXPECT_BURSTS,     /* relation, number */
	EXPECT_OPINIONS,   /* the same: requests for a second opinion */
	EXPECT_SAMPLES,    /* the same */
	EXPECT_PROMOTED,   /* monitor */
	EXPECT_QUARANTINE, /* number: 1 or 0; probe, monitor, at_ms */
	EXPECT_SEAT,       /* the same */
	EXPECT_OUTPUT,     /* number: 1 or 0; step, words: the text */
	EXPECT_ITEMS,      /* relation, number, step, by, words: the conditions */
};

struct scn_expect {
	int line;
	char text[SCN_LINE_SIZE];
	enum scn_expectation what;
	enum scn_relation relation;
	int number;
	unsigned kinds; /* bit per enum alert_kind */
	int monitor, probe;
	int state, severity;
	int64_t at_ms, after_ms, within_ms;
	const struct scn_step *step;
	json_t *words;
	char *by; /* NULL: each item counts */
};

struct scn {
	const char *file;
	int probes, regions;
	bool at_provider[SCN_PROBES_MAX], on_host[SCN_PROBES_MAX];
	bool has_webhook;
	int64_t latency_ms;
	int64_t end_ms;
	struct scn_monitor monitor[SCN_MONITORS_MAX];
	int n_monitors;
	struct scn_step step[SCN_STEPS_MAX];
	int n_steps;
	struct scn_expect expect[SCN_EXPECTS_MAX];
	int n_expects;
};

/* Reads FILE. Returns 0, or -1 after saying file, line and what is wrong on stderr. */
MUST_CHECK int scn_read(const char *file, struct scn *out);
/* Has to follow scn_read(), also if that has failed. */
void scn_clear(struct scn *s);
/* Whether SEEN has the relation of E to its number. */
bool scn_allows(const struct scn_expect *e, int seen);

#endif
