// SPDX-License-Identifier: MIT
/*
 * What the files of the judge share. The judge goes through a history second by second. It does not
 * predict messages: it keeps bounds of what the coordinator could know of outages (knowledge.c) and of all
 * other causes (causes.c), and of how far an escalation could be (cases.c, duty.c). A law applies only where these bounds leave no doubt.
 */
#ifndef QUORATE_TESTS_WHOLE_LAWS_H
#define QUORATE_TESTS_WHOLE_LAWS_H

#include "quorate/attr.h"
#include "tests/whole/judge.h"
#include "tests/whole/message.h"

/* A change is known after two intervals (docs/quorum.md), the timeout and the confirmation. */
#define DETECT_S   (2 * INTERVAL_S + 30)
#define SLACK_S    3 /* for things that the coordinator does once a second */
#define QUORUM     2
#define VOTE_S     (DETECT_S - 5) /* for which a vote may count */
#define DELIVERY_S 15
#define RECHECK_S  15 /* for the check before a page */
#define RESEND_S                                                                                   \
	65 /* after a start, for a message that was in flight; only webhooks have its time */
#define NEVER               (-100000)
#define CASES_MAX           256
#define FLAPPING_CALM_MAX_S 600

enum sure { NO, MAYBE, YES };

/* The escalation of one alert, or of all alerts about the outage of a monitor. */
struct duty {
	int unselected_s; /* when it may last have been an outage that no route selects */
	/* Bounds of each route's clock. The last one runs whatever matches. */
	int least_for_s[ROUTES + 1], most_for_s[ROUTES + 1];
	int matched_s[ROUTES + 1]; /* the route may have matched */
	int due_s[CHANNELS];       /* a step that names it may have been due */
	int owed_for_s[CHANNELS],
		reminded_for_s[CHANNELS]; /* it has surely been due, and with reminders */
	int woken_s[CHANNELS];
	unsigned without_closing; /* channels that a route without recoveries may have named */
};

/* What routes see of an alert. */
struct selectors {
	enum sure down, critical;
	bool shop;
};

/* What the escalation depends on, in this second. */
struct standing {
	struct selectors owed_as, due_as; /* for the lower bounds, and for the upper ones */
	enum sure open;
	enum sure runs;   /* it is not handled */
	bool owed;        /* it is surely open and unhandled, and the votes support it */
	bool first_steps; /* no later step is due */
	bool reminds;
	int delay_s;    /* for people */
	bool may_hurry; /* people may get it before that, but need not */
};

struct case_file {
	char id[CASE_SIZE];
	int subject;
	enum kind kind;
	unsigned open, closed;         /* channels that have its opening, or its closing */
	unsigned awaits_page;          /* push channels whose last message was quiet */
	bool has_paged;                /* a push channel has got a loud message */
	bool exhausted;                /* its error budget was spent when a person handled it */
	int read_s[CHANNELS];          /* when each has got its last message */
	enum level severity[CHANNELS]; /* the last one that each has read */
	int since_s,
		logged_s; /* the start in the last message to the log, and the time of that message */
	enum kind logged_kind;
	bool logged_unconfirmed;
	unsigned
		threshold; /* of a forecast: the bit of the kind that its reason names; 0: unknown */

	bool restored; /* it is older than a restore, which may repeat or omit its messages */
	enum sure
		taken;  /* a person has acknowledged or closed it, and it has not got worse since */
	bool dismissed; /* by closing it */
	enum level taken_level;
	int worse_s; /* since when it may have been worse than its acknowledgement; 0: not so */
	bool unconfirmed;       /* when it was taken, only one seat had seen its certificate */
	int taken_s, touched_s; /* the latter is the last action of a person on it */
	int opened_s, reopened_s, closed_s;
	struct duty duty; /* of every kind but `down` */
};

/* Bounds of the cause of one kind of alert about one subject. Arrays are by level, which means that one or a higher one. */
struct cause {
	enum level least, most; /* that the votes support */
	enum level shown; /* the most that an alert may have, since an improvement can be damped */
	int vote_s[PROBES][LEVELS + 1]; /* the vote of the probe may have had exactly this level */
	int sure_for_s[LEVELS], gone_for_s[LEVELS];
	int most_s[LEVELS], shown_s[LEVELS];
	int below_s[LEVELS];         /* `least` was lower */
	int reported_s[LEVELS];      /* a vote may have had exactly this level */
	int fine_s;                  /* a recovery may have been true */
	int falls, fell_s;           /* at least as many as the damping has counted */
	enum level last[PROBES + 1]; /* in the previous second: of each probe, and of the quorum */
	int unsuspended_s, maybe_suspended_s;
	int age_s;                                 /* for which its alert may have been active */
	int owed_for_s;                            /* for which its alert has had to be open */
	unsigned char timeline[HISTORY_MAX_S + 1]; /* enum sure: whether checks could see it */
};

/* What the checks of a monitor find in one second. */
enum {
	SOME_WORK = 1,
	QUORUM_WORKS = 2,
	QUORUM_MAY_FAIL = 4,
	QUORUM_FAILS = 8,
	EXEMPT = 16,     /* maintenance or a pause */
	INTERRUPTED = 32 /* votes are missing, or have become invalid */
};

/* Members that end in _s are the last second at which something was true, or NEVER; those in _for_s are durations. */
struct knowledge {
	int found_s[FINDINGS];     /* by any probe that reports */
	int stands_s[FINDINGS];    /* the finding was not refuted yet */
	int voted_s[PROBES][2];    /* up and down */
	enum finding last[PROBES]; /* that each probe may have reported */
	int blind_s, disputed_s, limited_s, troubled_s;
	int down_for_s, up_for_s; /* for which a quorum has seen it so */
	enum sure down;           /* for a coordinator that works */
	int maybe_down_s, maybe_up_s;
	int late_failure_s; /* a late probe may have seen a failure */
	int suppressed_s; /* a parent, a window, a pause or a stop may have kept an alert from opening */
	bool alerted;    /* a down alert has to be open */
	enum sure taken; /* a person has acknowledged or closed the alert of the outage */
	char taken_case[CASE_SIZE];
	bool flapping_taken; /* the same for a flapping alert, since the last down alert */
	int maybe_unhandled_s, maybe_handled_s, unsilenced_s;
	int renamed_s, edited_s, revised_s;
	bool proven;       /* all seats have reached the present host */
	int unsuspended_s; /* neither silenced, nor below a parent whose outage is handled */
	int content_s;     /* the content has changed */
	int contents;      /* how often */
	unsigned accepted; /* the contents that may be the accepted one */
	bool only_partly;
	int partly_for_s;           /* for which all probes have got two certificates in turn */
	bool certificate_confirmed; /* two probes may have seen one that expires */
	int compared_for_s;         /* for which a quorum has seen the content of this check */
	bool relieved[CHANNELS];    /* its last message about the outage is good news */
	unsigned
		woken_by_partial; /* channels whose incident began with a partial outage; it outlasts that alert */
	unsigned char checks[HISTORY_MAX_S + 1];
	unsigned char timeline[HISTORY_MAX_S + 1]; /* enum sure: whether the ledger has downtime */
};

struct judge {
	struct world world;
	int now_s, restored_s;
	int fleet_changed_s; /* the last action that may have given a probe votes, or taken its checks */
	int stopped_s; /* the last time that the coordinator may have left messages in its outbox */
	/* For which every probe has seen both the shop and its parent down, while the parent was muted or in maintenance. */
	int explained_for_s;
	bool killed[HISTORY_MAX_S + 1]; /* in each second */
	struct knowledge of[MONITORS];
	struct duty duty[MONITORS];
	struct cause cause[SUBJECTS][KINDS];

	struct case_file cases[CASES_MAX];
	int n_cases;
	struct ruling *ruling;
};

/* ---- judge.c */
/* Counts that LAW has applied, and rules that it is broken unless it HOLDS. RULE is the format of the reason. */
void judge_require(struct judge *j, enum law law, bool holds, const char *rule, ...)
	PRINTF_LIKE(4, 5);
struct case_file *judge_case(struct judge *j, const char *id);
/* The alert of MONITOR and KIND that CHANNEL has, and has not seen closed; NULL: there is none. */
const struct case_file *judge_open_alert(
	const struct judge *j, int monitor, enum kind kind, int channel);
/* The coordinator runs, and has had the time to get votes or to do without them. */
bool judge_is_settled(const struct judge *j);

/* ---- knowledge.c, causes.c and cases.c; the steps are taken each second, in this order */
void knowledge_init(struct judge *j);
void knowledge_act(struct judge *j, const struct action *a, const json_t *saw);
void knowledge_step(struct judge *j, int monitor);
/* The coordinator runs, and the monitor is not paused. */
bool knowledge_is_checked(const struct judge *j, int monitor);
void causes_init(struct judge *j);
void causes_act(struct judge *j, const struct action *a);
void causes_step(struct judge *j);
/* For which a cause of KIND has to last until it is surely known. */
int causes_detect_s(enum kind kind);
/* Whether an alert about a probe may explain its votes. */
bool causes_suspect_probe(const struct judge *j);
void cases_act(struct judge *j, const struct action *a, const json_t *saw);
void cases_step(struct judge *j);
/* Whether the outage of C was disputed and no longer is, or has returned before its alert closed. */
bool cases_may_have_worsened(const struct judge *j, const struct case_file *c);
/* To be called when the subject and the kind of C have become known. */
void cases_begin(struct judge *j, struct case_file *c);
void cases_take(struct judge *j, const struct message *m, struct case_file *c);

/* ---- duty.c */
/* The alert may have been active for AGE_S. */
void duty_init(struct duty *d, int age_s);
void duty_step(const struct judge *j, struct duty *d, const struct standing *s);

/* ---- laws_*.c */
void laws_each_second(struct judge *j);
/* C is as it was before M. */
void laws_of_message(struct judge *j, const struct message *m, const struct case_file *c);
void laws_of_times(struct judge *j, const struct message *m, const struct case_file *c);
/* DOWN: whether the ledger has downtime, for each second. */
void laws_of_ledger(struct judge *j, int monitor, const bool *down);
void laws_of_look(struct judge *j, int subject, const json_t *saw, const json_t *record);

#endif
