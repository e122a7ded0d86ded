// SPDX-License-Identifier: MIT
/*
 * What the files of the judge share. The judge goes through a history second by second. It does not
 * predict messages: it keeps bounds of what the coordinator could know (knowledge.c), and of how far an
 * escalation could be (duty.c). A law applies only where these bounds leave no doubt.
 */
#ifndef QUORATE_TESTS_WHOLE_LAWS_H
#define QUORATE_TESTS_WHOLE_LAWS_H

#include "quorate/attr.h"
#include "tests/whole/judge.h"
#include "tests/whole/message.h"

/* A change is known after two intervals (docs/quorum.md), the timeout and the confirmation. */
#define DETECT_S            (2 * INTERVAL_S + 30)
#define SLACK_S             3 /* for things that the coordinator does once a second */
#define NEVER               (-100000)
#define CASES_MAX           256
#define FLAPPING_CALM_MAX_S 600

enum sure { NO, MAYBE, YES };

struct case_file {
	char id[CASE_SIZE];
	int subject;
	enum kind kind;
	unsigned open, closed; /* channels that have its opening, or its closing */

	bool restored;      /* it is older than a restore, which may repeat or omit its messages */
	int acknowledged_s; /* NEVER: it is not, or it may have got worse since */
	int opened_s, commented_s, reopened_s, closed_s;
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
	int suppressed_s; /* a parent, a window, a pause or a stop may have kept an alert from opening */
	bool alerted;    /* a down alert has to be open */
	enum sure taken; /* a person has acknowledged or closed the alert of the outage */
	char taken_case[CASE_SIZE];
	bool flapping_taken; /* the same for a flapping alert, since the last down alert */
	int maybe_unhandled_s, maybe_handled_s, unsilenced_s, unmuted_s;
	int renamed_s;
	unsigned char timeline[HISTORY_MAX_S + 1]; /* enum sure: whether the ledger has downtime */
};

/* The escalation of one monitor, and what the channels have of it. */
struct duty {
	int least_for_s[ROUTES], most_for_s[ROUTES]; /* bounds of the route's clock */
	int matched_s[ROUTES];                       /* the route may have matched */
	int on_duty_s[CHANNELS];                     /* it may have been due an alert of any kind */
	int due_s[CHANNELS];                         /* the same for the kind down */
	int owed_for_s[CHANNELS],
		reminded_for_s[CHANNELS]; /* it has surely been due, and with reminders */
	int woken_s[CHANNELS];
	bool relieved[CHANNELS];  /* its last message about the monitor is good news */
	unsigned without_closing; /* channels that a route without recoveries may have named */
};

struct judge {
	struct world world;
	int now_s, restored_s;
	/* For which every probe has seen both the shop and its parent down, while the parent was muted or in maintenance. */
	int explained_for_s;
	bool killed[HISTORY_MAX_S + 1]; /* in each second */
	struct knowledge of[MONITORS];
	struct duty duty[MONITORS];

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

/* ---- knowledge.c and duty.c; the steps are taken each second, in this order */
void knowledge_init(struct judge *j);
void knowledge_act(struct judge *j, const struct action *a, const json_t *saw);
void knowledge_step(struct judge *j, int monitor);
void duty_init(struct judge *j);
void duty_step(struct judge *j, int monitor);

/* ---- laws_*.c */
void laws_each_second(struct judge *j, int monitor);
/* C is as it was before M. */
void laws_of_message(struct judge *j, const struct message *m, const struct case_file *c);
void laws_of_look(struct judge *j, int monitor, const json_t *saw, const json_t *record);

#endif
