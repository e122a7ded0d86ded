// SPDX-License-Identifier: MIT
/* Scripts that raise each kind of alert about the shop, and change it. Random histories and the pairs are made of them. */
#ifndef QUORATE_TESTS_WHOLE_SCENES_H
#define QUORATE_TESTS_WHOLE_SCENES_H

#include "tests/whole/world.h"

#include <stddef.h>

/* The texts are for history_append(). */
struct scene {
	const char *name;
	enum kind kind, changed_kind; /* of the alert after `opens`, and after `changes` */
	enum {
		FEW_ACTIONS,
		ALL_ACTIONS,
		ALL_AFTER_CHANGE
	} pairs;           /* the last one includes the second */
	const char *needs; /* at second 0 */
	const char *opens;
	const char *
		changes; /* its severity, or the state of the monitor; NULL: the scene has no change */
	const char *ends;
};
extern const struct scene scenes[];
extern const size_t n_scenes;

/* Adds SCRIPT, in which "ALERT" stands for the subject of an alert of KIND. */
void scenes_append(struct history *h, const char *script, enum kind kind);

#endif
