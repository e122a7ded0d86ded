// SPDX-License-Identifier: MIT
/* Describes a quorum rule for people: what it requires, which faults it tolerates, and what
 * would change its decision. */
#ifndef QUORATE_RULE_WORDS_H
#define QUORATE_RULE_WORDS_H

#include "coordinator/core/views/outlook.h"
#include "coordinator/registry/registry.h"

#define RULE_WORDS_SIZE 256
/* "DOWN when 2 of 3 seats say down, UP when 2 say up; tolerates 1 wrong vote, …" Returns WORDS. */
const char *rule_words(const struct quorum_rule *rule, char words[RULE_WORDS_SIZE]);
/* UP, DOWN … by enum decision. */
extern const char *const decision_words[];

/* What would change the decision at TALLY, the fewest seats first: [{"to", "seats", "say", "of",
 * "whoever", "words"}]; DEGRADED only where somebody warns. A new reference. */
json_t *outlook_json(const struct quorum_rule *rule, const struct tally *tally);
/* RULE of monitor M; a new reference. */
json_t *rule_json(
	const struct quorum_rule *rule, const struct monitor *m, enum failure_domain domain);
/* The rule that M has with what is registered now; a new reference. */
json_t *rule_of_monitor(struct registry *r, const struct monitor *m);

#endif
