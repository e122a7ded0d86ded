// SPDX-License-Identifier: MIT
/*
 * The kinds of alerts: the only table of their properties. The enum, the names, the lists in
 * messages and the dashboard's list (through openapi.json) are derived from it. CONTRIBUTING.md has
 * the recipe for a new kind.
 */
#ifndef QUORATE_ALERT_KIND_H
#define QUORATE_ALERT_KIND_H

enum alert_subject { SUBJECT_MONITOR, SUBJECT_PROBE, SUBJECT_OBJECTIVE };

/* How an alert relates to an outage of its monitor. */
enum alert_relation {
	RELATION_NONE,   /* it has a cause of its own, which needs attention in any case */
	RELATION_OUTAGE, /* it is the outage */
	RELATION_PART,   /* it shows a part of an outage, so its end during one is no recovery */
	/* It is about a responding target, so its end during an outage means nothing. */
	RELATION_SYMPTOM,
};

/*
 * The properties in which the life cycles of the alert kinds differ. Acknowledgements, mutes,
 * maintenance, parents, reminders and renames apply to every kind alike. The source of an alert
 * only reports when its cause begins, changes and ends.
 */
struct alert_traits {
	/* The subject and the evidence of the alert. */
	enum alert_subject subject;
	bool counts_down;   /* its evidence is the number of seats that vote down */
	bool outage;        /* the target is down, everywhere or in some regions */
	bool crosses_limit; /* a quorum of seats measured a number beyond a threshold */
	bool compares;      /* it is about the values that seats see (expect.same) */
	/* How the alert interacts with outages, and when it notifies. */
	bool yields;          /* an outage of its monitor suspends it */
	bool stands_for_down; /* it reports the outages of its monitor in the place of `down` */
	bool follows_outages; /* it escalates only while an unhandled outage causes it */
	bool delayed;         /* people are notified only after the regional delay */
	/* How the start of the cause is determined. */
	bool cause_is_reason; /* another reason code is another cause, with a start of its own */
	/* How the alert ends. */
	enum alert_relation relation;
	bool replaced_by_down; /* it closes when the down alert opens */
	bool close_accepts;    /* closing it by hand accepts its cause as the new normal */
};

// clang-format off
#define SYMPTOM_ .relation = RELATION_SYMPTOM, .yields = true
/* X(enum, name, its struct alert_traits); FIRST is X of the first row, for lists with separators.
 * THRESHOLD_x maps to ALERT_SLOW + x, so those rows stay together and in that order. */
#define ALERT_KIND_ROWS(FIRST, X) \
	FIRST(DOWN, "down", .counts_down = true, .outage = true, .relation = RELATION_OUTAGE) \
	X(SLOW, "slow", .crosses_limit = true, SYMPTOM_) \
	X(CERTIFICATE, "certificate", .crosses_limit = true) \
	X(LOSS, "loss", .crosses_limit = true, SYMPTOM_) \
	X(VALUE, "value", .crosses_limit = true, SYMPTOM_) \
	X(ADDRESSES, "addresses", SYMPTOM_) \
	X(FAILURES, "failures", .relation = RELATION_PART, .yields = true) \
	X(REGIONAL, "regional", .counts_down = true, .outage = true, .relation = RELATION_PART, .delayed = true) \
	X(UNDETERMINED, "undetermined", .counts_down = true, .relation = RELATION_PART, .replaced_by_down = true) \
	X(FLAPPING, "flapping", .relation = RELATION_PART, .replaced_by_down = true, .stands_for_down = true) \
	X(PROBE, "probe", .subject = SUBJECT_PROBE, .cause_is_reason = true) \
	X(OBJECTIVE, "objective", .subject = SUBJECT_OBJECTIVE, .follows_outages = true) /* an error budget is spent too fast */ \
	X(FORECAST, "forecast", SYMPTOM_)                 /* a threshold will be reached */ \
	X(DIFFERS, "differs", .compares = true, SYMPTOM_) /* seats see different values */ \
	X(CHANGED, "changed", .compares = true, .close_accepts = true, SYMPTOM_) /* most seats see a new value */
// clang-format on

#define ALERT_KIND_ENUM(e, name, ...) ALERT_##e,
enum alert_kind { ALERT_KIND_ROWS(ALERT_KIND_ENUM, ALERT_KIND_ENUM) ALERT_KIND_COUNT };
#undef ALERT_KIND_ENUM
/* Alert kinds below this number are about a monitor, whose watch decides them by votes. */
#define ALERT_VOTED_COUNT ALERT_PROBE

/* All names as one literal, for messages: "down, slow, …". */
#define ALERT_KIND_FIRST(e, name, ...) name
#define ALERT_KIND_NEXT(e, name, ...)  ", " name
#define ALERT_KIND_NAMES               ALERT_KIND_ROWS(ALERT_KIND_FIRST, ALERT_KIND_NEXT)

extern const char *const alert_kind_names[]; /* by enum alert_kind; NULL-terminated */
/* KIND may be ALERT_KIND_COUNT, which stands for an unknown kind and has empty traits. */
const struct alert_traits *alert_traits(enum alert_kind kind);

#endif
