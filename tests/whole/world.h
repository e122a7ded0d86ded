// SPDX-License-Identifier: MIT
/*
 * The world: three sites, three probes, and what people have configured. The driver and the judge each
 * have one, and apply the same actions to it. Times are seconds since the start of the history.
 */
#ifndef QUORATE_TESTS_WHOLE_WORLD_H
#define QUORATE_TESTS_WHOLE_WORLD_H

#include "tests/whole/history.h"

#define BIT(n)          (1U << (n))
#define WORKING_ADDRESS "192.0.2.1:443"
#define PARTLY_CHECKS   5
#define JOINED_S        20 /* by then, each probe has joined and checked */
#define NAME_SIZE       32

/* Defaults of the product. */
#define INTERVAL_S       60
#define LATE_S           (4 * INTERVAL_S) /* the age of the results of a late probe */
#define UNDETERMINED_S   120
#define DISPUTE_S        60
#define DIGEST_S         60
#define REGIONAL_DELAY_S 900
#define UNBROKEN_S       600 /* after which an unsteady failure has become worse */
#define WAVE_S           90  /* each half of a response time that alternates between two levels */
#define FORECAST_ROUND_S 600
/* Values of the options. */
#define WAKE_AFTER_S      120
#define REMIND_S          600
#define AFTER_S           120
#define RECOVERED_AFTER_S 180
#define DIFFERS_AFTER_S   120
#define FAILURES_WINDOW_S 720
#define MONTH_END_S       1800 /* with the variant month-end */
/* Hours of the route "night", and the handover of the rota from yuki to ken. */
#define NIGHT_FROM_S 900
#define NIGHT_TO_S   2400
#define HANDOVER_S   1500

/* The subjects of alerts: monitors, an objective that covers the shop, and any of the probes. */
enum { SWITCH, SHOP, WIKI, MONITORS, SLO = MONITORS, FLEET, SUBJECTS };
enum { PROBES = 3, PROBES_MAX = 5 };
extern const char *const monitor_names[], *const subject_names[], *const probe_names[];
extern const char *const seat_names[]; /* of PROBES_MAX probes */

/* Only the histories of waking/ change these. The first monitor is the shop, and the second the wiki. */
enum figure {
	GIVEN_PROBES,
	GIVEN_INTERVAL_S,
	GIVEN_WAKE_AFTER_S,
	GIVEN_MONITORS,
	GIVEN_SEED,
	FIGURES
};
enum handling { PAGERDUTY_ACKNOWLEDGE, PAGERDUTY_RESOLVE };
/* The first seat, the smallest majority that begins with it, or all seats. */
enum extent { EXTENT_ONE, EXTENT_MOST, EXTENT_ALL };

enum variant {
	WITH_ONE_MONITOR, /* only the shop */
	WITH_PING,        /* the type of the shop's monitor; otherwise it is http */
	WITH_JOB,
	WITH_MONTH_END,
	/* The configuration and the judge of last_mile/. The next four variants need it. */
	WITH_PEOPLE,
	WITH_WAKE_AFTER,
	WITH_CUSTOMER, /* the wiki belongs to another organization */
	WITH_PROVIDER, /* the routes select the alerts of all organizations */
	WITH_CUSTOMER_ACKS, /* the customer, not the provider, acknowledges the wiki's alerts in the API */
	/* The configuration and the judge of waking/. The variants after this one need it. */
	WITH_GUARANTEES,
	WITH_SHARED,        /* the seats of EXTENT_MOST have one provider */
	WITH_ONLY_DOWN,     /* the pager has `kinds: [down]` */
	WITH_ONLY_CRITICAL, /* its route has `severities: [critical]` */
	WITH_BANS_TO_CHAT,  /* its route is the default, and `blocked` goes to the chat */
	WITH_PER_CAUSE,     /* the pager has `incidents: per_cause` */
	WITH_PUSH,          /* ntfy has the route of the pager, and fails when the chat does */
	WITH_REMINDERS,
	WITH_ONE_SERVER,  /* the switch is on the server of the shop and the wiki */
	WITH_STEPS,       /* ntfy is an escalation step behind the pager; no judge knows that */
	WITH_INCIDENTS,   /* the pagers and the judge of incidents/ */
	WITH_ONE_SERVICE, /* both of those pagers lead to the same service */
	VARIANTS
};
extern const char *const variant_names[];

/* The kinds of alerts, as in docs/alerts.md. */
enum kind {
	KIND_DOWN,
	KIND_SLOW,
	KIND_CERTIFICATE,
	KIND_LOSS,
	KIND_VALUE,
	KIND_ADDRESSES,
	KIND_FAILURES,
	KIND_REGIONAL,
	KIND_UNDETERMINED,
	KIND_FLAPPING,
	KIND_PROBE,
	KIND_OBJECTIVE,
	KIND_FORECAST,
	KIND_DIFFERS,
	KIND_CHANGED,
	KINDS /* also: the message does not say */
};
extern const char *const kind_names[];

/* How far a threshold is crossed, and the severity of an alert. */
enum level { LEVEL_NONE, LEVEL_WARNING, LEVEL_CRITICAL, LEVELS, LEVEL_UNSEEN = LEVELS };
/* The detail of a check that has crossed the threshold of a kind; NULL: there is no such check. */
extern const char *const level_details[KINDS][LEVELS];

/* The state of a certificate, of the packet loss, of a value or of the addresses. The first three are levels. */
enum grade {
	GRADE_FINE,
	GRADE_WARNING,
	GRADE_CRITICAL,
	GRADE_FORESEEN,    /* it will reach the warning threshold within days */
	GRADE_INTERCEPTED, /* only the first probe sees the certificate that has the warning */
	GRADE_PARTLY /* every probe sees that one in one of PARTLY_CHECKS minutes, and never all at once */
};
/* The version that a site serves. With CONTENT_DIFFERS, the first probe gets one of its own, and the others the first. */
enum content { CONTENT_FIRST, CONTENT_DIFFERS, CONTENT_SECOND, CONTENT_THIRD };

enum site {
	SITE_UP,
	SITE_503,
	SITE_REFUSES,
	SITE_SLOW,      /* beyond the warning threshold */
	SITE_CRAWLS,    /* beyond the critical one */
	SITE_CUT_ONCE,  /* the first probe cannot reach it */
	SITE_CUT_TWICE, /* the first two cannot */
	SITE_UNCHECKED, /* the first two have no results for it */
	SITE_FLAKY,     /* every eighth scheduled check fails, and no other one */
	SITE_SHAKY      /* every third one */
};
enum conduct {
	PROBE_WORKS,
	PROBE_SILENT,
	PROBE_LATE,    /* its results arrive too late to vote */
	PROBE_BLOCKED, /* it sees every site as down */
	PROBE_LIES     /* it sees every site as up */
};
extern const char *const site_names[], *const conduct_names[];

/* What a check finds. Those from FINDS_503 on vote down. */
enum finding {
	FINDS_UP,
	FINDS_SLOW,
	FINDS_CRAWLING,
	FINDS_503,
	FINDS_REFUSAL,
	FINDS_TIMEOUT,
	FINDS_403,
	FINDS_429,
	FINDS_NO_REPLY,
	FINDS_FAILED_JOB,
	FINDINGS
};
extern const char *const finding_details[FINDINGS];

enum option {
	OPTION_PARENT, /* the switch is the parent of the shop */
	OPTION_SLO,
	OPTION_REMIND,
	OPTION_AFTER,
	OPTION_RECOVERED_AFTER,
	OPTION_FLAPPING, /* fewer changes count as flapping */
	OPTION_FAILURES,
	OPTIONS
};
extern const char *const option_names[];

/* Channels, and then what else a route can name. A set of them is a bit mask. */
enum addressee {
	TO_CHAT,  /* Slack, with digests */
	TO_BOSS,  /* ntfy, without digests; the text begins with the subject that a mail has */
	TO_PAGER, /* PagerDuty, for the kind down */
	TO_HOOK,  /* this channel and the following ones are webhooks */
	TO_YUKI,
	TO_KEN,
	TO_LOG, /* in coordinator.yml, so it gets every alert */
	CHANNELS,
	TO_TEAM = CHANNELS, /* a group of yuki and ken */
	TO_ONCALL,          /* a rota of both */
	RECIPIENTS
};
extern const char *const recipient_names[], *const channel_names[]; /* the latter without the log */

enum { ROUTE_ALL, ROUTE_CRITICAL, ROUTE_SHOP, ROUTE_NIGHT, ROUTE_REST, ROUTES };
enum { STEPS_MAX = 3 };
struct route_form {
	bool only_critical, only_down, only_shop, only_night, fallback, no_recoveries, no_reminders;
	struct {
		int delay_s; /* since the route began to match */
		unsigned to; /* 0: there is no such step */
	} step[STEPS_MAX];
};
extern const struct route_form route_forms[ROUTES];
extern const char *const route_names[];

/* The recipients of the last mile. The first six are the ways of yuki and ken. */
enum way {
	WAY_YUKI_EMAIL,
	WAY_YUKI_SMS,
	WAY_YUKI_PHONE,
	WAY_KEN_EMAIL,
	WAY_KEN_SMS,
	WAY_KEN_PHONE,
	WAY_CHAT,
	WAY_PAGER,
	WAY_CLINIC, /* the customer's own chat */
	WAYS
};
enum { PERSONS = 2 };
enum service {
	SERVICE_WORKS,
	SERVICE_FAILS,
	SERVICE_HANGS,
	SERVICE_DENIES, /* it refuses the account */
	SERVICE_REJECTS /* it refuses the address */
};
/* The name of each later habit is the keys that are pressed. */
enum habit { HABIT_ABSENT, HABIT_LISTENS };
extern const char *const way_names[], *const service_names[], *const habit_names[];

/* The pagers of incidents/. At first, only the first one is configured. */
enum { PAGERS = 2 };
extern const char *const pager_names[];
enum pager_change {
	CHANGE_ADD,
	CHANGE_REMOVE,
	CHANGE_TOKEN,   /* its service gets another routing key, and the secret is replaced */
	CHANGE_RENAME,  /* with `formerly` */
	CHANGE_REPLACE, /* a rename without it */
	CHANGE_ROUTE,   /* the route ceases to name it, or names it again */
	CHANGE_GROUPING /* the other value of `incidents` */
};
struct pager {
	bool is_configured, is_unrouted, is_regrouped, has_formerly;
	int renames;
};

/* What the coordinator stores, and a restore therefore takes back. */
struct settings {
	bool option[OPTIONS], route[ROUTES];
	struct {
		int renames, edits, muted_until_s, window_until_s;
		int gap_s; /* in which a mute or a window ended, just before the next one began */
		bool moved, paused, retimed;
	} monitor[MONITORS];
	int channel_renames[CHANNELS];
	enum addressee substitute; /* is on call until substitute_until_s */
	int substitute_until_s;
};

struct world {
	bool with[VARIANTS];
	int given[FIGURES];
	enum grade grade[MONITORS][KINDS];
	enum content content[MONITORS];
	unsigned came_true
		[MONITORS]; /* the kinds whose threshold was foreseen, and is crossed now */
	enum site site[MONITORS];
	bool limited[MONITORS];
	int error_percent[MONITORS];
	enum conduct probe[PROBES_MAX];
	enum finding finds[MONITORS][PROBES_MAX];
	enum service service[WAYS];
	enum habit habit[PERSONS];
	struct pager pager[PAGERS];
	int tokens[PAGERS]; /* how often each service has got a new key */
	struct settings set, backup;
	bool has_backup;
	int started_s; /* of the coordinator; in the future while it is stopped */
};

/* Also sets the date of second 0 for this process. */
void world_begin(struct world *w, const struct history *h);
int64_t world_origin_wall_ms(void);
/* Whether W has the monitor, and its type has the measure, that A is about. */
bool world_allows(const struct world *w, const struct action *a);
int world_seats(const struct world *w, enum extent extent);
bool world_has(const struct world *w, int monitor);
/* Whether a mute or a maintenance covers the whole second NOW_S. */
bool world_is_silenced(const struct world *w, int monitor, int now_s);
/* The number of the server; that of the shop and the wiki is 0. */
int world_server(const struct world *w, int monitor);
bool world_is(const struct world *w, int monitor, enum variant type);
/* Whether the results of PROBE for MONITOR arrive in time. A job counts as three probes that agree. */
bool world_reports(const struct world *w, int probe, int monitor);
/* What a check finds of the threshold of KIND, but never less than any other check of this probe. */
enum level world_level(const struct world *w, int probe, int monitor, enum kind kind);
/* What is served to PROBE, even if its check fails. */
enum content world_content(const struct world *w, int probe, int monitor);
void world_apply(struct world *w, const struct action *a);
/* Without the rate limit, which depends on the other checks. */
enum finding world_finding(const struct world *w, int probe, int monitor);
bool world_in_shop_service(const struct world *w, int monitor);
/* The channels that the set TO stands for. */
unsigned world_channels(const struct world *w, unsigned to, int now_s);
/* Each rename raises a number: "shop", "shop-1". Returns OUT. */
char *world_name(char out[NAME_SIZE], const char *base, int renames);
/* The index of the one of NAMES that TEXT begins with; -1: there is none. */
int world_find(const char *const *names, const char *text);

#endif
