// SPDX-License-Identifier: MIT
/*
 * A history: what targets, probes, people and the operator do, and when. Every subset of a history
 * is a history too, which the shrinker relies on: an action that is impossible is skipped.
 *
 * As text, each action is a line "SECOND VERB [OBJECT] [VALUE]". The table in history.c has the words.
 */
#ifndef QUORATE_TESTS_WHOLE_HISTORY_H
#define QUORATE_TESTS_WHOLE_HISTORY_H

#include <stdint.h>
#include <stdio.h>

#define ACTIONS_MAX   160
#define HISTORY_MAX_S 7200

enum verb {
	DO_WITH,  /* a variant of the world, for the whole history */
	DO_GIVEN, /* a figure of the world, likewise */
	/* Targets, receivers and probes. These actions also happen while the coordinator is stopped. */
	DO_SITE,
	DO_LIMIT, /* the site serves one request in two seconds */
	DO_CERTIFICATE,
	DO_LOSS,
	DO_VALUE,
	DO_ADDRESSES,
	DO_CONTENT,
	DO_PRESSES,  /* the keys that a person presses in each call from now on */
	DO_RECEIVER, /* how the provider of a way responds from now on */
	DO_FINDS,    /* what the checks of some seats find at the shop from now on */
	DO_SERVER,   /* the same for all sites on the shop's server */
	DO_SERVES,   /* what all seats find at one site */
	DO_FAILS, /* the percentage of its requests that a site fails, until one of those three */
	DO_PAGERDUTY, /* a person handles all open incidents there, which the coordinator cannot see */
	DO_POWER,     /* of a probe, which forgets its schedule when it is off */
	DO_STALL,     /* the coordinator and the probes stand still */
	DO_PROBE,
	/* Responders. */
	DO_ACK,
	DO_CLOSE,
	DO_REOPEN,
	DO_COMMENT,
	DO_MUTE,
	DO_UNMUTE,
	DO_WINDOW,
	DO_END_WINDOW,
	DO_PAUSE,
	DO_RESUME,
	DO_TAKE, /* an override of the rota */
	DO_LOOK, /* reads explain, the status page, the ledger and the report */
	/* Changes of the file, which is then applied. */
	DO_SET,
	DO_ROUTE,
	DO_EDIT,   /* a change that invalidates the votes */
	DO_RETIME, /* a change of the interval, which keeps them */
	DO_RENAME,
	DO_RENAME_CHANNEL,
	DO_MOVE,  /* into the service "shop", or out of it */
	DO_PAGER, /* a change of a pager or of its secret */
	/* The operator. The value is the time for which the coordinator is stopped. */
	DO_STOP,
	DO_KILL,
	DO_CRASH, /* a kill as soon as a message is in flight */
	DO_BACKUP,
	DO_RESTORE,
	VERBS
};

struct action {
	int at_s;
	enum verb verb;
	int object, value;
};

struct history {
	struct action action[ACTIONS_MAX]; /* in the order of time */
	int n;
	int end_s;
};

/* An object or a value is one of `names`, or else a number up to `max`. All zero: the verb has none. */
struct operand {
	const char *const *names;
	int max;
};
struct verb_form {
	const char *name;
	struct operand object, value;
};
extern const struct verb_form verb_forms[VERBS];

/* False for the verbs that only last_mile/, waking/ and incidents/ use. */
static inline bool verb_is_general(enum verb verb)
{
	return verb != DO_GIVEN && verb != DO_PAGER && (verb < DO_PRESSES || verb > DO_STALL);
}

/* Adds A, but not before the last action. */
void history_add(struct history *h, struct action a);
/* Adds the actions of SCRIPT, such as "mute shop 600; wait 90; unmute shop", from the end of H on. */
void history_append(struct history *h, const char *script);
void history_draw(struct history *h, uint64_t seed);
void history_print_action(FILE *out, const struct action *a);
void history_print(FILE *out, const struct history *h);
/* Returns 0, or -1 after printing the error. */
int history_read(struct history *h, const char *path);

#endif
