// SPDX-License-Identifier: MIT
/*
 * What the judge of the last mile knows. It takes the alerts from the webhook "log", which the general judge compares
 * with the world, and works out by itself who needs them. So its bounds contain no detection time.
 */
#ifndef QUORATE_TESTS_LAST_MILE_LAWS_H
#define QUORATE_TESTS_LAST_MILE_LAWS_H

#include "tests/whole/last_mile/last_mile.h"
#include "tests/whole/last_mile/setting.h"

#define NEVER         (-100000)
#define SLACK_S       3 /* the judge counts whole seconds */
#define COVER_S       180
#define CALLS_EACH    3
#define INCIDENTS_MAX 64
#define COVERS_MAX    64

/*
 * The time of a route. The two bounds differ if a suspension ends while the coordinator is stopped,
 * or if a stop delays the first page.
 */
struct span {
	int least_s, most_s;
};

/* What one way has to do with the alert of one monitor. */
struct tie {
	int needed_s;         /* the last second in which the way could be notified */
	int needing_s;        /* for how long that has been so without a break */
	int step;             /* by which it is due; 0: none */
	bool has;             /* it has received the alert, with its present severity */
	bool knows;           /* it has received the alert at all */
	bool may_know;        /* the same, but perhaps */
	bool owed, may_close; /* the closing of an earlier alert must come, or may */
	int waiting_s;        /* for how long a message has been due while it could be sent */
	bool missed;  /* an attempt has failed, so the way may learn of the outage after its end */
	bool refused; /* the provider has refused the account or the address for this alert */
	int calls, counts_s; /* calls since this time */
	bool stays_woken;    /* by an earlier alert of the failure that this one resumes */
	bool declined;       /* the person has passed the alert on */
};

struct trouble {
	bool may_join; /* it was open when somebody was about to be woken for its server */
	char case_id[8];
	bool open, down, acknowledged;
	bool seen;    /* the customer has acknowledged it, which counts only for her own chat */
	bool covered; /* it was acknowledged from its start */
	int opened_s, started_s, closed_s, worse_s;
	int earlier_s;    /* so much of earlier outages may count towards wake_after */
	unsigned reasons; /* a bit for each finding that it has had */
	int ack_may_s;    /* when somebody acknowledged it in the API */
	int ack_due_s; /* when a key acknowledged it; NEVER: the log has shown that, or no key did */
	int delay_s;   /* what has passed of the regional delay */
	struct span informing, waking;
	bool passed, may_be_passed; /* the second step is due before its time */
	bool handled_at_stop;
	bool interrupted; /* by a restart, so it may have outlasted its wait without waking */
	/* With wake_after, a failure that has woken can outlast its alert. The judge of waking/ tests for how long. */
	int calm_s;                     /* for which the monitor may have to work */
	int over_s;                     /* by when those who were woken are told of the end */
	bool resumes, was_acknowledged; /* this alert may continue such a failure */
	struct tie tie[WAYS];
};

struct line {
	int accepted_s; /* when the provider last accepted a message */
	int working_s;  /* since when the provider works */
	int failed_s;   /* of the last attempt that failed, or of the success after it */
	bool informed;  /* the last accepted message may have woken nobody */
	bool failing;   /* no message has been accepted since then */
	bool repeats;   /* the outcome of the last attempt is unknown to the coordinator */
	/* The present call. The sets are of monitors. */
	bool calling, answered, pressed, offers_2, offers_9, nine;
	int placed_s;
	unsigned next_surely, next_perhaps; /* what had a next person when it rang */
	unsigned about, surely, named; /* what needed the person when it rang, perhaps and surely */
};

/* A press of key 1, for each alert that the call named. */
struct cover {
	int at_s, monitor;
	unsigned reasons;
	bool down, sure;                      /* sure: the alert was still what the call said */
	unsigned surely_woken, perhaps_woken; /* the people up to its current step */
};

struct incident {
	const char *key; /* borrowed from the record */
	int monitor;     /* -1: it is about no alert */
	enum { INCIDENT_TRIGGERED, INCIDENT_ACKNOWLEDGED, INCIDENT_RESOLVED } state;
};

struct court {
	struct ruling *ruling;
	struct world world;
	int now_s;
	struct trouble trouble[MONITORS];
	int worked_s[MONITORS]; /* the last second in which at most one probe failed */
	int unreported_s
		[MONITORS];      /* of failures without an alert since the end of a maintenance */
	bool has_partial_outage; /* its alert can replace the others, which ends the judgement */
	int passed_on_s;         /* when somebody last pressed key 2 */
	struct line line[WAYS];
	struct cover cover[COVERS_MAX];
	struct incident incident[INCIDENTS_MAX];
	int n_covers, n_incidents;
	int actions_due,
		action_s; /* requests with 9 9 that the log has not shown yet, and the time of the last */
};

/* judge.c */
void court_require(struct court *c, enum law law, bool holds, const char *rule, ...)
	PRINTF_LIKE(4, 5);

/* needs.c: who needs an alert */
bool needs_wakes(enum way way);
bool needs_is_handled(const struct court *c, int monitor);
/* Whether the routes of the operator select the alerts of MONITOR. */
bool needs_is_routed(const struct court *c, int monitor);
/* The step by which WAY is due, surely or perhaps, if the alert is not handled; 0: none. */
int needs_step(const struct court *c, int monitor, enum way way, bool surely);
/* Whether WAY has needed the alert of MONITOR just now. */
bool needs_lately(const struct court *c, int monitor, enum way way);
/* Whether a report about a failing channel may be on its way. */
bool needs_has_report(const struct court *c);
int needs_on_call(const struct court *c);
int needs_backup(const struct court *c);
void needs_take_event(struct court *c, const json_t *body);
void needs_follow(struct court *c);
void needs_pass_second(struct court *c);

/* reading.c: facts in texts for people, whatever their wording */
unsigned reading_monitors(const char *text);
bool reading_is_about_channel(const char *text);
/* Whether an SMS reports a problem that nobody has taken. */
bool reading_alarms(const char *text);
bool reading_says_over(const char *text);
bool reading_offers(const char *text, char key);

/* laws_delivery.c */
void delivery_take(struct court *c, const json_t *entry);
void delivery_each_second(struct court *c);

/* laws_keys.c */
void keys_take_call(struct court *c, const json_t *entry);
void keys_begin_call(struct court *c, enum way way);
void keys_end_call(struct court *c, enum way way);
void keys_take_acknowledgement(struct court *c, int monitor);
void keys_take_opening(struct court *c, int monitor);
void keys_each_second(struct court *c);

#endif
